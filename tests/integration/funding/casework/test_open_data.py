"""What everybody may see of granted applications: a page, JSON and CSV by 360Giving's names."""

import csv
import io
import json

import pytest

from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.association.register.services.readers import list_exposures_of
from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState
from app.funding.casework.routes import open_data
from app.funding.rulings.domain.open_data import CSV_HEAD
from app.kernel.core import clock as now
from tests.factories.applications import create_application, full_answers
from tests.factories.people import create_world

S = ApplicationState


@pytest.fixture
def granted(db_session, clock):
    clock.stop("2017-02-24T12:00")
    create_world(db_session)
    return create_application(db_session, state=S.DECIDED, outcome=ApplicationOutcome.GRANTED_IN_PART)


def fetch_grants(client) -> list[dict[str, object]]:
    return json.loads(client.get("/beviljade-insatser.json").data)["grants"]


def test_everybody_sees_what_was_granted_to_whom_for_what_and_how_much(client, granted):
    page = client.get("/beviljade-insatser").text

    assert "Vägen vidare" in page
    assert "Medlefors folkhögskola" in page
    assert "300\u00a0000\u00a0kr" in page
    assert "§ 62" in page
    assert "Finansiera insatser" in page


def test_the_decision_leads_to_its_published_paragraph(client, granted, monkeypatch):
    cited = granted.decision_cited
    monkeypatch.setattr(open_data, "decisions_published", lambda *_: [{cited: "/protokoll#p-62"}])
    assert '<a href="/protokoll#p-62">§ 62</a>' in client.get("/beviljade-insatser").text


@pytest.mark.parametrize(
    ("state", "outcome"),
    [(S.DRAFT, None), (S.SUBMITTED, None), (S.ON_AGENDA, None), (S.DECIDED, ApplicationOutcome.REJECTED)],
)
def test_rule_dec_nothing_is_public_before_the_attested_decision_or_when_rejected(db_session, client, state, outcome):
    create_world(db_session)
    create_application(db_session, state=state, outcome=outcome or ApplicationOutcome.GRANTED)

    assert "Inget är beviljat ännu" in client.get("/beviljade-insatser").text
    assert fetch_grants(client) == []


def test_the_json_has_the_names_of_the_standard_and_no_persons(client, granted):
    (grant,) = fetch_grants(client)

    assert grant["title"] == "Vägen vidare"
    assert (grant["amountAppliedFor"], grant["amountAwarded"]) == (600_000, 300_000)
    assert (grant["currency"], grant["awardDate"]) == ("SEK", "2017-02-24")
    assert grant["plannedDates"] == [{"startDate": "2017-04-03", "endDate": "2020-03-31"}]
    assert grant["recipientOrganization"] == [{"id": "SE-8947018480", "name": "Medlefors folkhögskola"}]
    assert grant["fundingOrganization"][0]["id"] == "SE-2220000000"
    assert grant["id"] == f"SE-2220000000-{granted.case.number}"
    text = json.dumps(grant, ensure_ascii=False)
    assert "Hadad" not in text
    assert "@" not in text


def test_the_table_has_the_same_columns_and_amounts_in_kronor(client, granted):
    content = client.get("/beviljade-insatser.csv").data.decode("utf-8-sig")
    head, row = csv.reader(io.StringIO(content), delimiter=";")

    assert tuple(head) == CSV_HEAD
    assert row[CSV_HEAD.index("Amount Awarded")] == "300000"
    assert row[CSV_HEAD.index("Beneficiary Location:Name")] == "Skellefteå, Norsjö"


def test_ore_are_kept_in_the_open_data(db_session, client):
    create_world(db_session)
    budget = full_answers()["budget"] | {"applied": {"2017": 12_345_60}}
    create_application(
        db_session, state=S.DECIDED, outcome=ApplicationOutcome.GRANTED, answers=full_answers(budget=budget)
    )

    assert fetch_grants(client)[0]["amountAwarded"] == 12_345.6


def test_rule_o2_confidential_case_hides_recipient_and_title(db_session, client, granted):
    mark = Confidentiality("25 kap. 1 § OSL", "Förbundet", now.today())
    register_marks.mark_case(db_session, actor=None, case_id=granted.case_id, mark=mark)
    db_session.flush()

    page = client.get("/beviljade-insatser").text
    (grant,) = fetch_grants(client)

    assert "Insats med sekretess" in page
    for confidential_text in ("Vägen vidare", "Medlefors", "894701", "Skellefteå"):
        assert confidential_text not in page
        assert confidential_text not in json.dumps(grant, ensure_ascii=False)
    assert grant["amountAwarded"] == 300_000


def test_a_year_at_a_time_and_a_strange_year_shows_the_latest(db_session, client, granted, clock):
    clock.stop("2018-03-01T12:00")
    create_application(db_session, state=S.DECIDED, answers=full_answers(initiative={"name": "Steget fram"}))

    assert "Steget fram" in client.get("/beviljade-insatser").text
    earlier = client.get("/beviljade-insatser?ar=2017").text
    assert "Vägen vidare" in earlier
    assert "Steget fram" not in earlier
    assert "Steget fram" in client.get("/beviljade-insatser?ar=1999").text
    assert len(fetch_grants(client)) == 2


def test_the_mark_form_lists_a_grant_while_it_is_public(db_session, granted):
    def list_places():
        return [exposure.what for exposure in list_exposures_of(db_session, granted.case)]

    assert "Beslutet att bevilja Vägen vidare" in list_places()
    mark = Confidentiality("28 kap. 12 § OSL", "Förbundet", now.today())
    register_marks.mark_case(db_session, actor=None, case_id=granted.case_id, mark=mark)
    assert not [place for place in list_places() if "bevilja" in place]
