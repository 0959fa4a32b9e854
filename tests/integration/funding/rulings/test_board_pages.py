"""The pages around the board: proposal, agenda, decision, letter, agreement, frame."""

import re

import pytest
from sqlalchemy import select

from app.association.accounts.models import Person
from app.association.organisation.services.features import choose_features
from app.association.register.models import Record
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.funding.rulings import queries
from app.kernel.core.features import Feature
from app.kernel.text.parsing import parse_ore
from app.meetings.agenda import queries as agenda_queries
from tests.factories import board, cycle
from tests.factories.meetings import create_meeting, send_summons
from tests.factories.people import create_applicant, create_login, create_world
from tests.support.html_client import form_values
from tests.support.paragraphs import page_of


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


@pytest.fixture
def applicant(db_session) -> Person:
    return create_applicant(db_session)


@pytest.fixture
def application(db_session, world, applicant):
    return board.create_ready_application(db_session, world, applicant=applicant)


@pytest.fixture
def office(new_client, sign_in, world, db_session):
    browser = new_client()
    sign_in(browser, world.director)
    return browser


def _proposal_form(**values):
    return {"kind": "grant", "version": "0", "do": "save", **values}


def test_the_clauses_are_shown_before_the_proposal_is_saved(office, db_session, application):
    url = f"/ansokningar/{application.id}/forslag"
    page = office.get(url, follow_redirects=True).text
    assert "bevilja Medlefors folkhögskola medfinansiering" in page
    preview_html = office.post(
        url, data=_proposal_form(kind="reject", reasons="Insatsen ryms inte i ramen.", do="preview")
    ).text
    assert "avslå ansökan från Medlefors folkhögskola" in preview_html
    assert "Förslaget är inte sparat ännu." in preview_html
    assert queries.find_proposal(db_session, application.id) is None
    response = office.post(url, data=_proposal_form())
    assert response.headers["Location"].endswith(f"/ansokningar/{application.id}/dagordning")
    assert queries.find_proposal(db_session, application.id).kind is DecisionKind.GRANT


def test_no_frame_is_shown_to_an_association_without_a_budget(office, db_session, application):
    address = f"/ansokningar/{application.id}"
    office.post(f"{address}/forslag", data=_proposal_form())
    pages = [address, f"{address}/forslag", f"{address}/dagordning"]
    assert ["Ramen" in office.get(page).words for page in pages] == [True] * 3

    choose_features(db_session, actor=None, features={Feature.MEETINGS, Feature.APPLICATIONS})

    assert ["Ramen" in office.get(page).words for page in pages] == [False] * 3


def test_agenda_page_warns_when_proposal_changes_after_summons(office, db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    send_summons(db_session, world, meeting)
    db_session.commit()
    earlier = "Dagordningen har ett annat förslag"
    others = "Andra läser kallelsen som den skickades, tills du skickar en reviderad kallelse."

    proposal, agenda = (f"/ansokningar/{application.id}/{page}" for page in ("forslag", "dagordning"))
    version = office.get(proposal).form()["version"]
    rejected = _proposal_form(version=version, kind="reject", reasons="Insatsen ryms inte i ramen.")
    office.post(proposal, data=rejected)
    words = office.get(agenda).words
    assert earlier in words

    office.post(agenda, data=office.get(agenda).form())
    words = office.get(agenda).words
    assert "Ärendet står på dagordningen med förslaget." in words
    assert earlier not in words
    assert others in words


def test_a_lowered_amount_makes_the_grant_partial(office, db_session, application):
    address = f"/ansokningar/{application.id}/forslag"
    office.post(address, data=office.get(address).form() | _proposal_form(kind="grant", ore_2017_0="100 000"))
    ruling = queries.read_ruling(queries.find_proposal(db_session, application.id))
    assert (ruling.kind, ruling.amounts[2017, 0]) == (DecisionKind.GRANT_IN_PART, 10_000_000)


def test_rule_part_error_is_shown_at_cell(office, db_session, application):
    """Rule PART."""
    page = office.post(
        f"/ansokningar/{application.id}/forslag",
        data=_proposal_form(kind="grant_in_part", ore_2017_0="160 000", ore_2018_0="tio"),
    )
    assert page.status_code == 422
    assert "Skriv högst 150\xa0000\xa0kr." in page.text
    assert 'href="#ore_2017_0"' in page.text
    assert "Skriv beloppet i kronor" in page.text
    assert "160 000" in page.text
    assert queries.find_proposal(db_session, application.id) is None


@pytest.mark.parametrize(
    ("values", "error"),
    [
        ({"kind": "reject"}, "Skriv skälen till avslaget"),
        ({"kind": "refer_back"}, "Skriv till vem och för vad"),
        ({"kind": "table", "table_to": "2016-01-01"}, "Ange en dag efter den 15 februari 2017"),
        ({"kind": "grant_in_part"}, "Skriv minst ett belopp"),
        ({"kind": "reject", "reasons": "Se 19811218-9876."}, "personnummer"),
        ({"kind": "annat"}, "Välj ett av alternativen"),
    ],
)
def test_a_proposal_that_lacks_something_says_what(office, application, values, error):
    page = office.post(f"/ansokningar/{application.id}/forslag", data=_proposal_form(**values))
    assert page.status_code == 422
    assert error in page.text


def test_concurrent_proposal_edits_show_both_texts(office, db_session, world, application):
    board.propose(db_session, world, application)
    page = office.post(f"/ansokningar/{application.id}/forslag", data=_proposal_form(kind="reject", reasons="Nej."))
    assert page.status_code == 409
    assert "att avslå ansökan" in page.text
    assert "att bevilja Medlefors" in page.text


def test_the_official_letter_is_a_word_document(office, db_session, world, application):
    address = f"/ansokningar/{application.id}/forslag/tjansteskrivelse"
    assert office.get(address, follow_redirects=True).status_code == 422
    board.propose(db_session, world, application)
    answer = office.get(address, follow_redirects=True)
    assert answer.data[:2] == b"PK"
    assert "tjansteskrivelse" in answer.headers["Content-Disposition"].lower()


def test_one_click_puts_it_on_the_agenda_with_brief_and_application(office, db_session, world, application):
    meeting = create_meeting(db_session, world)
    board.propose(db_session, world, application)
    address = f"/ansokningar/{application.id}/dagordning"
    page = office.get(address, follow_redirects=True).text
    assert "Medlefors folkhögskola ansöker om 600\xa0000\xa0kr" in page
    office.post(
        address, data={"meeting_id": meeting.id, "background": "Bakgrund", "with_brief": "y", "with_application": "y"}
    )
    db_session.refresh(application)
    assert application.state is ApplicationState.ON_AGENDA
    item = next(
        row
        for row in office.get(f"/sammantraden/{meeting.held_on}/dagordning").text.split("<li")
        if "Vägen vidare" in row
    )
    assert re.findall(r"Bilaga (\d+)", item) == ["1", "2"]
    again = office.get(address, follow_redirects=True).text
    assert "Uppdatera ärendet på dagordningen" in again
    office.post(f"{address}/ta-av")
    db_session.refresh(application)
    assert application.state is ApplicationState.READY_FOR_BOARD


def test_the_agenda_page_says_what_is_missing(office, db_session, world, application):
    address = f"/ansokningar/{application.id}/dagordning"
    assert "Förslaget saknas" in office.get(address, follow_redirects=True).text
    board.propose(db_session, world, application)
    assert "Inget sammanträde är planerat" in office.get(address, follow_redirects=True).text
    application.state = ApplicationState.IN_PREPARATION
    db_session.flush()
    assert address.replace("/dagordning", "/beredning/ny") in office.get(address, follow_redirects=True).text


def test_item_and_minutes_show_the_application_and_who_may_be_recused(office, db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    item = agenda_queries.find_item_about_case(db_session, meeting_id=meeting.id, case_id=application.case_id)
    page = office.get(f"/sammantraden/{meeting.held_on}/dagordning?oppen={item.id}").text
    assert "Ansökan om medfinansiering" in page
    assert "Vägen vidare, Medlefors folkhögskola" in page
    assert "Bevilja, 600\xa0000\xa0kr" in page
    board.summon_and_open(db_session, world, meeting)
    place = next(
        paragraph.place
        for paragraph in cycle.load_minutes_facts(db_session, meeting).paragraphs
        if paragraph.case_id == application.case_id
    )
    url = f"/sammantraden/{meeting.held_on}/protokoll/skriv/{place}"
    editor = office.get(page_of(url))
    assert "Vägen vidare, Medlefors folkhögskola" in editor.words
    form = editor.form(url)
    assert (form["ruling_verdict"], parse_ore(form["ruling_ore_2017_0"])) == ("adopt", 150_000_00)


def test_the_lock_page_names_a_paragraph_until_its_decision_is_stated(office, db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    item = agenda_queries.find_item_about_case(db_session, meeting_id=meeting.id, case_id=application.case_id)
    item.ruling = None  # as releases 1 and 2 placed it
    item.clauses[0].text = "bevilja ansökan"
    board.summon_and_open(db_session, world, meeting)
    lock = f"/sammantraden/{meeting.held_on}/las"
    field = office.get(f"/ansokningar/{application.id}/beslut").location
    assert office.get(lock).tree.find(f".//a[@href='{field}']") is not None

    editor = field.partition("#")[0]
    amounts = {f"ruling_ore_{year}_0": "150 000" for year in range(2017, 2021)}
    stated = {"ruling_verdict": "adopt", "clauses-0": "", **amounts}
    office.post(editor.replace("?oppen=", "/"), data=office.get(editor).form() | stated)

    assert [link for link in office.get(lock).tree.iter("a") if link.get("href", "").startswith(editor)] == []
    assert len(board.get_case_clauses(db_session, meeting, application.case_id)) == 1


def test_before_the_board_there_is_nothing_to_decide(office, application):
    workspace = f"/ansokningar/{application.id}"
    assert office.get(f"{workspace}/beslut").location == f"{workspace}#styrelsen"


@pytest.mark.parametrize(
    ("kind", "values", "expected_text"),
    [
        (DecisionKind.GRANT, {}, "att bevilja er ansökan."),
        (DecisionKind.GRANT_IN_PART, {"amounts": board.HALF}, "att delvis bevilja er ansökan."),
        (DecisionKind.REJECT, {"reasons": "Insatsen ryms inte i ramen."}, "att avslå er ansökan."),
        (DecisionKind.REFER_BACK, {"refer_to": "till LSG för komplettering"}, "återremitterat"),
    ],
)
def test_rule_a5_decision_letter_states_outcome_and_is_registered_and_emailed(
    office, db_session, world, application, outbox, kind, values, expected_text
):
    """Rule A5."""
    board.create_decided_application(db_session, world, kind, application=application, **values)
    before = len(outbox())
    url = f"/ansokningar/{application.id}/beslutsmeddelande"
    page = office.get(url, follow_redirects=True).text
    assert expected_text in page
    assert ("Hur man överklagar" in page) == (kind is not DecisionKind.REFER_BACK)
    office.post(url, data={"version": "1"})  # of another text
    assert outbox()[before:] == []
    office.post(url, data=office.get(url, follow_redirects=True).form(url))
    (mail,) = outbox()[before:]
    assert mail.recipient == "fatima@medlefors.example"
    assert mail.attachments[0]["filename"].startswith("Beslutsmeddelande")
    record = db_session.scalars(
        select(Record).where(Record.case_id == application.case_id).order_by(Record.id.desc())
    ).first()
    assert record.content.startswith("Beslutsmeddelande, den 24 februari 2017, §")
    assert office.get(f"{url}/word").data[:2] == b"PK"
    assert "Registrerat" in office.get(url, follow_redirects=True).text
    assert office.post(url).status_code == 422
    db_session.refresh(application)
    rejected = kind is DecisionKind.REJECT
    assert (application.state is ApplicationState.CLOSED) == rejected


def test_rule_a5_rejected_applicant_learns_where_and_when_to_appeal(office, db_session, world, application, outbox):
    """Rule A5, rule K20."""
    board.create_decided_application(
        db_session, world, DecisionKind.REJECT, application=application, reasons="Ryms inte."
    )
    url = f"/ansokningar/{application.id}/beslutsmeddelande"
    until = "Sista dagen att överklaga det här beslutet är den 8 mars 2017."
    assert "Sista dagen att överklaga" not in office.get(url, follow_redirects=True).words
    board.post_decision(db_session, world, application)
    words = office.get(url, follow_redirects=True).words
    assert until in words
    assert "sparas som filer och når ingen" in words

    before = len(outbox())
    office.post(url)

    (mail,) = outbox()[before:]
    assert "ha kommit in till förvaltningsrätten inom tre veckor" in mail.body
    assert until in mail.body
    assert "och skickat till" not in office.get(url, follow_redirects=True).words


@pytest.mark.parametrize("reason", ["", "Det är ett beslutsnummer."])
def test_a_letter_with_what_looks_like_a_personnummer_is_attached_when_somebody_says_why(
    office, db_session, world, applicant, application, outbox, reason
):
    create_login(db_session, applicant)  # or a letter that is not attached goes by post
    board.create_decided_application(db_session, world, DecisionKind.GRANT, application=application)
    application.name = "Stöd enligt 811228-9874"
    address = f"/ansokningar/{application.id}/beslutsmeddelande"
    assert "Meddelandet skickas utan bilaga" in office.get(address, follow_redirects=True).words

    office.post(address, data={"do": "release", "release_reason": reason})
    before = len(outbox())
    office.post(address)

    (mail,) = outbox()[before:]
    assert bool(mail.attachments) is bool(reason)
    assert ("Har du ett konto kan du läsa det" in mail.body) is not bool(reason)


def test_nothing_decided_has_no_letter(office, application):
    assert office.get(f"/ansokningar/{application.id}/beslutsmeddelande").status_code == 404
    assert office.get(f"/ansokningar/{application.id}/overenskommelse/word").status_code == 404


def test_rule_frame_the_room_is_shown_and_warned_about(office, db_session, application):
    """Rule FRAME."""
    office.post("/ansokningar/ram", data={"year": "2017", "ore": "100 000", "source": "Budget 2017"})
    page = office.get("/ansokningar/ram").text
    assert "100\xa0000\xa0kr" in page
    proposal = office.get(f"/ansokningar/{application.id}/forslag").text
    assert "2017: 50\xa0000\xa0kr saknas om allt på dagordningen och det här beviljas." in proposal
    assert office.post("/ansokningar/ram", data={"year": "1900", "ore": "1"}).status_code == 422
    assert office.post("/ansokningar/ram", data={"year": "2017", "ore": "-1"}).status_code == 422
    assert office.post("/ansokningar/ram", data={"year": "2017", "ore": ""}).status_code == 422


def test_the_board_reads_the_frame_but_does_not_write_it(new_client, sign_in, world, db_session):
    browser = new_client()
    sign_in(browser, world.chair)
    assert "Registrera eller ändra" not in browser.get("/ansokningar/ram").text
    assert browser.post("/ansokningar/ram", data={"year": "2017", "ore": "1"}).status_code == 403


def test_the_workspace_shows_proposal_decision_and_agreement(office, db_session, world, application):
    address = f"/ansokningar/{application.id}"
    assert "Inget förslag till beslut är skrivet." in office.get(address, follow_redirects=True).text
    board.create_decided_application(db_session, world, application=application)
    page = office.get(address, follow_redirects=True).text
    assert "Beslutsmeddelandet" in page
    assert "Överenskommelsen" in page


def test_auditor_cannot_open_office_pages(new_client, sign_in, world, application):
    browser = new_client()
    sign_in(browser, world.auditor)
    for part in ("forslag", "beslut", "dagordning", "beslutsmeddelande", "overenskommelse"):
        assert browser.get(f"/ansokningar/{application.id}/{part}").status_code in {403, 404}


@pytest.mark.parametrize(("choice", "saved"), [(0, [150_000_00, 10_000_00]), (1, [100_000_00, 50_000_00])])
def test_two_who_lower_different_amounts_never_get_both_cuts(office, clock, application, choice, saved):
    url = f"/ansokningar/{application.id}/forslag"
    amounts = {"kind": "grant_in_part", "ore_2017_0": "150 000", "ore_2018_0": "50 000"}
    office.post(url, data=office.get(url, follow_redirects=True).form() | amounts | {"do": "save"})
    form = office.get(url, follow_redirects=True).form() | {"do": "save"}
    clock.move(minutes=1)
    office.post(url, data=form | {"ore_2017_0": "100 000"})

    conflict = office.post(url, data=form | {"ore_2018_0": "10 000", "conditions": "Rapport."})

    assert conflict.status_code == 409
    own_text, other_text = (
        side.text.replace("\xa0", " ") for side in conflict.tree.findall(".//div[@class='side-text']")[:2]
    )
    assert ("2017: 150 000" in own_text, "2018: 10 000" in own_text) == (True, True)
    assert ("2017: 100 000" in other_text, "2018: 50 000" in other_text) == (True, True)
    office.post(url, data=form_values(conflict.tree.findall(".//main//form")[choice]))
    page = office.get(url, follow_redirects=True)
    assert [parse_ore(page.value(f"ore_{year}_0")) for year in (2017, 2018)] == saved
    assert page.value("conditions") == "Rapport."


@pytest.mark.parametrize(
    ("kind", "field", "text"),
    [
        ("grant", "reasons", "Insatsen når en grupp som saknar stöd."),
        ("grant", "refer_to", "till gruppen"),
        ("grant", "table_to", "2017-05-05"),
        ("table", "conditions", "Insatsen redovisar varje kvartal."),
    ],
)
def test_a_text_that_the_outcome_does_not_use_is_refused_and_handed_back(
    office, db_session, application, kind, field, text
):
    url = f"/ansokningar/{application.id}/forslag"
    form = office.get(url).form() | {"do": "save"}

    refused = office.post(url, data=form | {"kind": kind, field: text})

    assert (refused.status_code, refused.form()[field]) == (422, text)
    assert refused.tree.xpath("//*[@aria-invalid]/@name") == [field]
    assert office.post(url, data=form | {"kind": kind}).status_code == 303


def test_stored_reasons_do_not_hold_up_a_change_of_outcome(office, db_session, application):
    url = f"/ansokningar/{application.id}/forslag"
    office.post(url, data=office.get(url).form() | {"do": "save", "kind": "reject", "reasons": "Medlen räcker inte."})

    assert office.post(url, data=office.get(url).form() | {"do": "save", "kind": "grant"}).status_code == 303
    assert (office.get(url).form()["kind"], office.get(url).form()["reasons"]) == ("grant", "")
