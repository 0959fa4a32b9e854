"""An agreement's report dates are chosen once for the association, or taken from a condition for every year."""

from datetime import date

import pytest

from app.association.organisation.queries.settings import get_charter
from app.funding.agreements import queries
from app.kernel.text.named_days import find_yearly_days
from tests.factories import board
from tests.factories.meetings import director
from tests.factories.reports import create_initiative
from tests.integration.funding.agreements import test_notes
from tests.integration.funding.agreements.test_notes import answer
from tests.support.paper import map_notes

world = test_notes.world
FINAL = "2020-05-30"


@pytest.fixture
def granted(db_session, world):
    application = board.create_decided_application(db_session, world)
    application.ends_on = date(2020, 3, 31)
    return application


@pytest.fixture
def url(granted, office):
    path = f"/ansokningar/{granted.id}/overenskommelse"
    answer(office, path, "payment_rhythm", "Varje år i förskott")
    terms = "Lägesrapport lämnas till styrelsen senast 1 november varje år."
    office.post(path, data=office.get(f"{path}?andra=villkor").form() | {"terms": terms})
    return path


def send_and_list_dates(session, office, url, application):
    assert "report_dates" not in map_notes(office.get(url).text)
    office.post(f"{url}/steg", data=office.get(url).form(f"{url}/steg"))
    session.expire_all()
    agreement = queries.find_agreement(session, application.id)
    printed = [row["dag"] for row in agreement.file_version.data["rapporter"]]
    assert printed == [report.due_on.isoformat() for report in agreement.reports]
    return printed


def test_a_yearly_date_replaces_the_default_for_this_grant_only(db_session, granted, office, url):
    page = answer(office, url, "yearly_days", "Använd 1 november varje år i stället")

    assert list(map_notes(page.text)) == ["general_clauses", "our_signatory"]
    assert send_and_list_dates(db_session, office, url, granted) == ["2017-11-01", "2018-11-01", "2019-11-01", FINAL]
    assert get_charter(db_session).report_dates == "01-15, 08-15"


def test_added_dates_leave_the_question_open_and_survive_its_answer(db_session, granted, office, url):
    page = answer(office, url, "yearly_days", "Lägg till 1 november varje år")
    assert not page.tree.xpath("//main//*[@value='offer']")
    action, stale_answer = map_notes(page.text)["report_dates"].presses["Bara slutrapport, för alla insatser"]

    answer(office, url, "report_dates", "En gång om året, 15 januari")

    assert office.post(action, data=stale_answer).status_code == 422
    expected = ["2017-11-01", "2018-01-15", "2018-11-01", "2019-01-15", "2019-11-01", "2020-01-15", FINAL]
    assert send_and_list_dates(db_session, office, url, granted) == expected
    assert get_charter(db_session).report_dates == "01-15"


def test_an_earlier_agreement_is_no_answer(db_session, world, office, url):
    earlier = create_initiative(db_session, director(world))
    queries.find_agreement(db_session, earlier.application_id).our_signatory = "Ingrid Sandahl, ordförande"
    db_session.commit()

    assert not office.get(url).tree.xpath("//main//*[@value='offer']")


@pytest.mark.parametrize(
    ("label", "last_dates"),
    [("Bara slutrapport, för alla insatser", [FINAL]), ("15 januari och 15 augusti", ["2020-01-15", FINAL])],
)
def test_one_answer_settles_the_dates(db_session, granted, office, url, label, last_dates):
    answer(office, url, "report_dates", label)

    assert send_and_list_dates(db_session, office, url, granted)[-2:] == last_dates


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Rapport årligen den 1 mars och den 1 oktober", ["2027-10-01", "2028-03-01"]),
        ("Rapport 1 november varje kalenderår och slutrapport 1 mars 2030", ["2027-11-01"]),
        ("Rapport en gång per år, första gången 2028-05-31", ["2028-05-31"]),
        ("Rapport senast 1 november", []),
        ("Rapport varje halvår, första gången 1 november", []),
    ],
)
def test_recurring_dates_are_found(text, expected):
    days = find_yearly_days([text], not_before=date(2027, 4, 1), ends_on=date(2030, 12, 31))

    assert [day.isoformat() for day in days] == expected
