"""What an agreement assumes is marked and asked once, on every page that sends it."""

from datetime import date

import pytest

from app.association.organisation.queries.settings import get_charter
from app.funding.agreements import queries
from app.funding.agreements.domain.conditions import Conditions
from app.funding.agreements.forms import PARTS
from app.funding.agreements.queries import drafts
from app.funding.applications.queries import find_section_row
from tests.factories import board
from tests.factories.people import create_applicant
from tests.integration.decisions.after_meeting import test_press
from tests.integration.decisions.after_meeting.page import fill_press, map_rows, press
from tests.integration.decisions.after_meeting.test_press import PAGE, WAITING
from tests.support.html_client import form_values
from tests.support.paper import map_notes

world = test_press.world
FIRST_QUESTIONS = ["general_clauses", "payment_rhythm", "our_signatory"]
SETTINGS = "/forbundet/installningar"


@pytest.fixture
def granted(db_session, world):
    board.confirm_report_dates(db_session)  # test_report_dates.py has that question
    application = board.create_ready_application(db_session, world, applicant=create_applicant(db_session))
    return board.create_decided_application(db_session, world, application=application)


@pytest.fixture
def office(world, granted, as_user):
    return as_user(world.director)


@pytest.fixture
def url(granted):
    return f"/ansokningar/{granted.id}/overenskommelse"


def answer(office, path, key, label):
    action, fields = map_notes(office.get(path).text)[key].presses[label]
    return office.post(action, data=fields, follow_redirects=True)


def get_terms(session, application):
    session.expire_all()
    return drafts.get_draft_terms(session, application, queries.find_agreement(session, application.id))


def is_ticked(page):
    return any(choice.startswith("agreement") for choice in fill_press(page)["row"])


def test_an_agreement_is_not_ticked_until_its_assumptions_are_answered(db_session, granted, office, url):
    page, advance = office.get(PAGE), get_terms(db_session, granted).payments
    assert list(map_notes(page.text)) == list(map_notes(office.get(url).text)) == FIRST_QUESTIONS
    assert advance[0].due_on.isoformat() in map_notes(page.text)["payment_rhythm"].marked
    assert (is_ticked(page), "Hur betalar ni ut?" in map_rows(page, WAITING)[f"agreement-{granted.id}"]) == (
        False,
        True,
    )

    assert "Klart att skicka" not in page.words
    assert not is_ticked(answer(office, PAGE, "payment_rhythm", "Varje kvartal i efterskott"))
    assert not is_ticked(answer(office, PAGE, "our_signatory", "Det stämmer"))
    page = answer(office, PAGE, "general_clauses", "Villkoren stämmer")
    assert (page.request.path, map_notes(page.text), is_ticked(page)) == (PAGE, {}, True)
    press(office, PAGE)

    db_session.expire_all()
    agreement = queries.find_agreement(db_session, granted.id)
    assert len(agreement.payments) > len(advance)
    assert sum(payment.ore for payment in agreement.payments) == 60_000_000
    sentence = agreement.file_version.data["utbetalningsvillkor"]
    assert sentence.startswith(
        "Medlen betalas ut varje kvartal i efterskott, efter rekvisition från insatsägaren.\nInsatsägaren anger "
    )


def test_a_saved_plan_is_no_assumption_and_only_a_proposed_one_follows_the_setting(db_session, granted, office, url):
    def choose(rhythm):
        office.post(SETTINGS, data=office.get(SETTINGS).form() | {"payment_rhythm": rhythm})
        return get_terms(db_session, granted).payments

    advance = get_terms(db_session, granted).payments
    office.post(url, data=office.get(f"{url}?andra=underskrifter").form())
    assert list(map_notes(office.get(url).text)) == ["general_clauses", "payment_rhythm"]
    assert choose("half_year_in_arrears") != advance == choose("")

    office.post(url, data=office.get(f"{url}?andra=utbetalning").form())

    assert list(map_notes(office.get(url).text)) == ["general_clauses"]
    assert choose("quarter_in_arrears") == advance


def test_a_draft_that_was_saved_before_the_answer_is_offered_with_the_new_plan(db_session, granted, office, url):
    office.post(url, data=office.get(f"{url}?andra=underskrifter").form())
    stale = map_notes(office.get(url).text)["payment_rhythm"].presses["Varje år i förskott"]
    answer(office, url, "payment_rhythm", "Varje halvår i efterskott")
    assert office.post(stale[0], data=stale[1]).status_code == 422
    shown = get_terms(db_session, granted).payments

    office.post(f"{url}/steg", data=office.get(url).form(f"{url}/steg"))

    db_session.expire_all()
    agreement = queries.find_agreement(db_session, granted.id)
    assert (agreement.state, drafts.read_terms(agreement).payments) == ("offered", shown)


def test_a_day_in_the_conditions_is_added_to_the_plan_or_left(db_session, granted, office, monkeypatch):
    texts = ("delrapport lämnas senast den 31 oktober 2017", "lokalen är klar 2017-11-30")
    monkeypatch.setattr(drafts, "get_conditions", lambda *_: Conditions(texts, "Styrelsens"))
    assert map_notes(office.get(PAGE).text)["condition_day:2017-10-31"].marked == ("31 oktober 2017",)
    assert map_notes(office.get(PAGE).text)["condition_day:2017-11-30"].title == "Den 30 november 2017 saknas i planen"

    answer(office, PAGE, "condition_day:2017-10-31", "Lägg till 31 oktober")
    page = answer(office, PAGE, "condition_day:2017-11-30", "Låt vara")

    days = {report.due_on for report in get_terms(db_session, granted).reports}
    assert days & {date(2017, 10, 31), date(2017, 11, 30)} == {date(2017, 10, 31)}
    assert list(map_notes(page.text)) == FIRST_QUESTIONS


def test_the_settings_are_checked_and_saved(db_session, office):
    chosen = {"payment_rhythm": "quarter_in_arrears", "report_dates": "09-01", "final_report_days": "30"}
    chosen["clauses_audit"] = "Revisorn ser allt."
    for wrong in ({"report_dates": "02-30"}, {"final_report_days": ""}, {"payment_rhythm": "ofta"}):
        assert office.post(SETTINGS, data=office.get(SETTINGS).form() | wrong).status_code == 422
    office.post(SETTINGS, data=office.get(SETTINGS).form() | chosen)

    assert {name: str(getattr(get_charter(db_session), name)) for name in chosen} == chosen


@pytest.mark.slow
def test_the_note_names_the_plan_that_a_draft_keeps_when_the_setting_is_reset(office, url):
    page = answer(office, url, "payment_rhythm", "Varje kvartal i efterskott")
    assert "Du har valt att förbundet betalar ut varje kvartal i efterskott." in page.words
    office.post(url, data=office.get(f"{url}?andra=underskrifter").form())

    office.post(SETTINGS, data=office.get(SETTINGS).form() | {"payment_rhythm": ""})

    note = map_notes(office.get(url).text)["payment_rhythm"]
    assert "att ni betalar varje kvartal i efterskott." in note.text
    assert "varje kvartal i efterskott" in note.marked


def is_offered(session, application):
    session.expire_all()
    agreement = queries.find_agreement(session, application.id)
    return agreement is not None and agreement.state != "draft"


def press_every_button(office, path):
    """Tick every box, and send each form with each of its buttons, the one for Enter too. No way to pay is chosen."""
    presses = 0
    for form in office.get(path).tree.xpath("//main//form[@method='post'][not(.//input[@name='rhythm'])]"):
        values = form_values(form) | {"row": form.xpath(".//input[@name='row']/@value")}
        if "owner_signatory" in values:
            values["owner_signatory"] = "Bo Ek"
        for button in form.iter("button"):
            named = {button.get("name"): button.get("value")} if button.get("name") else {}
            office.post((button.get("formaction") or form.get("action")).partition("#")[0], data=values | named)
            presses += 1
    return presses


@pytest.mark.slow
@pytest.mark.parametrize("lacks_name", [False, True])
def test_no_page_sends_an_agreement_until_somebody_has_said_how_to_pay(db_session, granted, office, url, lacks_name):
    if lacks_name:  # the button then stands in the form with the names
        find_section_row(db_session, granted.id, "contacts").content = {}
    parts = [f"{url}?andra={part}" for part in PARTS if part != "utbetalning"]  # to save the plan is to choose it
    others = [f"{url}/underskrift", f"/ansokningar/{granted.id}/beslutsmeddelande"]
    presses = 0

    for path in (url, PAGE, *parts, url, f"{PAGE}?visa=agreement-{granted.id}"):
        assert "Skicka för underskrift" not in office.get(path).words
        presses += press_every_button(office, path)
        assert not is_offered(db_session, granted), path
    assert presses > 2 * len(parts)
    assert [office.get(path, follow_redirects=True).tree.xpath("//main//*[@value='offer']") for path in others] == [
        [],
        [],
    ]
    for page in map(office.get, (url, PAGE)):
        assert len(page.tree.xpath("//input[@name='rhythm']")) == 3
        assert page.tree.xpath("//a[.='hur ni betalar ut']/@href") == ["#utbetalning"]

    answer(office, url, "payment_rhythm", "Varje kvartal i efterskott")
    press_every_button(office, url)
    assert is_offered(db_session, granted)


@pytest.mark.slow
@pytest.mark.parametrize("is_after_meeting", [False, True])
def test_the_answer_returns_to_the_plan_and_is_taken_back_there(db_session, granted, office, url, is_after_meeting):
    path = PAGE if is_after_meeting else url
    action, fields = map_notes(office.get(path).text)["payment_rhythm"].presses["Varje år i förskott"]
    place, _, anchor = office.post(action, data=fields).location.partition("#")
    page = office.get(place)
    assert (page.request.path, anchor) == (path, "utbetalning")
    (setting,) = page.tree.xpath("//*[@id='utbetalning']//a[.='Ändra under Inställningar']/@href")
    assert setting.startswith(f"{SETTINGS}?visa=payment_rhythm&next={path}")
    (undo,) = page.tree.xpath("//*[@id='utbetalning']//form")
    old_button = office.get(url).form(f"{url}/steg")
    old_rows = fill_press(office.get(PAGE), tick="agreement")

    assert office.post(action, data=form_values(undo) | {"rhythm": "quarter_in_arrears"}).status_code == 422
    page = office.post(action, data=form_values(undo), follow_redirects=True)

    assert (page.request.path, "payment_rhythm" in map_notes(page.text)) == (path, True)
    office.post(f"{url}/steg", data=old_button)
    office.post(f"{PAGE}/utfor", data=old_rows)
    assert not is_offered(db_session, granted)


def test_an_agreement_is_not_sent_while_its_plan_is_assumed(db_session, granted, office, url):
    page = office.post(f"{url}/steg", data={"do": "offer"}, follow_redirects=True)

    assert "Svara först på frågan ”Hur betalar ni ut?”" in page.words
    assert not is_offered(db_session, granted)


@pytest.mark.slow
def test_adding_comes_first_only_for_a_day_about_a_report_and_own_terms_are_read_too(office, url, monkeypatch):
    texts = ("en samordnare är anställd senast den 1 juni 2017",)
    monkeypatch.setattr(drafts, "get_conditions", lambda *_: Conditions(texts, "Styrelsens"))
    terms = "En delrapport lämnas den 31 oktober 2017.\n\nLokalen hyrs till den 30 november 2017."
    office.post(url, data=office.get(f"{url}?andra=villkor").form() | {"terms": terms})

    notes = map_notes(office.get(url).text)

    assert {key: list(note.presses) for key, note in notes.items() if key.startswith("condition_day")} == {
        "condition_day:2017-06-01": ["Låt vara", "Lägg till 1 juni"],
        "condition_day:2017-10-31": ["Lägg till 31 oktober", "Låt vara"],
    }
