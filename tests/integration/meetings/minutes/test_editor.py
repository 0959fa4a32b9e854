"""The minutes editor: saving, autosave, conflicts, ordering and keeping unsaved text."""

from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.database import audit_log
from app.meetings.minutes.models import Paragraph, UnsavedText
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories.minutes import SeedMeeting, seed_minutes_closed
from tests.support.html_client import HtmlClient, Page, get_version_number

WRITE = "/sammantraden/2016-11-18/protokoll/skriv"
JSON = {"Accept": "application/json"}
STATEMENT_BUDGET = 22


def list_unsaved_texts(session: Session) -> list[UnsavedText]:
    """Return the editors' texts that have not been saved into the minutes."""
    return list(session.scalars(select(UnsavedText)))


def get_paragraph_form(page: Page, place: int) -> dict[str, Any]:
    """Return what a browser would send from the §'s form."""
    return page.form(f"{WRITE}/{place}")


def test_the_link_for_a_new_paragraph_leads_to_its_row(office: HtmlClient) -> None:
    assert office.get(f"{WRITE}/ny").location == f"{WRITE}#ny-rubrik"


def test_save_and_next_stores_the_paragraph_and_opens_the_next(office: HtmlClient, opened: SeedMeeting) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=5"), 5)
    form |= {
        "background": "Ny text med åäö",
        "clauses-0": "att godkänna budgeten",
        "clauses-1": "  ",
        "clauses-2": "uppdra till kansliet att redigera",
        "dispatch_to": "Medlemmarna",
        "do": "next",
    }
    page = office.post(f"{WRITE}/5", data=form)
    assert page.status_code == 303
    assert page.location.endswith("#rad-6")
    paragraph = opened.facts.at(5)
    assert paragraph.clauses == ("godkänna budgeten", "uppdra till kansliet att redigera")
    assert (paragraph.background, paragraph.dispatch_to) == ("Ny text med åäö", "Medlemmarna")
    assert not paragraph.from_proposal
    last = office.post(f"{WRITE}/14", data={**get_paragraph_form(office.get(f"{WRITE}?oppen=14"), 14), "do": "next"})
    assert last.location.endswith("#rad-14")


def test_autosave_answers_with_time_and_version_and_keeps_the_mark_of_the_proposal(
    office: HtmlClient, opened: SeedMeeting, clock: Any
) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6)
    first = office.post(f"{WRITE}/6", data=form | {"notes": "En anteckning"}, headers=JSON)
    assert first.json.keys() == {"saved_at", "version", "parts", "hidden"}
    assert (first.json["saved_at"], get_version_number(first.json)) == ("12.00", get_version_number(form) + 1)
    assert opened.facts.at(6).from_proposal
    again = office.post(
        f"{WRITE}/6", data=form | {"version": first.json["version"], "clauses-0": "avslå"}, headers=JSON
    )
    assert get_version_number(first.json) < get_version_number(again.json) == opened.facts.at(6).version
    assert not opened.facts.at(6).from_proposal


def test_manual_save_clears_the_from_proposal_mark(office: HtmlClient, opened: SeedMeeting) -> None:
    page = office.get(f"{WRITE}?oppen=6")
    assert page.text.count("Från förslaget") == 3
    office.post(f"{WRITE}/6", data={**get_paragraph_form(page, 6), "do": "save"})
    assert not opened.facts.at(6).from_proposal
    assert "Från förslaget" not in office.get(f"{WRITE}?oppen=6").text


def test_unchanged_paragraph_keeps_its_version(office: HtmlClient, opened: SeedMeeting) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6)
    for _ in range(2):
        response = office.post(f"{WRITE}/6", data=form, headers=JSON)
        assert response.json["version"] == form["version"]


def test_autosave_saves_valid_fields_and_reports_invalid_ones(
    office: HtmlClient, opened: SeedMeeting, db_session: Session
) -> None:
    before = opened.facts.at(6).heading
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6) | {"heading": "", "background": "Ny text"}
    response = office.post(f"{WRITE}/6", data=form, headers=JSON)
    assert response.status_code == 200
    expected_error = {"name": "heading", "label": "Rubrik", "text": "Skriv en rubrik för paragrafen."}
    assert response.json["wrong"] == [expected_error]
    assert (opened.facts.at(6).heading, opened.facts.at(6).background) == (before, "Ny text")
    assert [row.text.startswith("Ny text") for row in list_unsaved_texts(db_session)] == [True]
    form |= {"heading": before, "version": response.json["version"]}
    assert "wrong" not in office.post(f"{WRITE}/6", data=form, headers=JSON).json
    assert not list_unsaved_texts(db_session)


def test_invalid_manual_save_keeps_the_input(office: HtmlClient) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6) | {"heading": ""}
    page = office.post(f"{WRITE}/6", data=form | {"notes": "kvar"})
    assert page.status_code == 422
    assert page.value("notes") == "kvar"


def test_control_characters_are_shown_and_nothing_is_saved(office: HtmlClient, opened: SeedMeeting) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6)
    form |= {"background": "Klocka\x07 här", "clauses-0": "förlänga\x02tiden"}
    page = office.post(f"{WRITE}/6", data=form)
    assert page.status_code == 422
    assert page.value("background") == "Klocka␇ här"
    assert page.value("clauses-0") == "förlänga␂tiden"
    assert "osynliga styrtecken" in page.words
    assert "Klocka" not in opened.facts.at(6).background


def test_two_people_who_save_the_same_paragraph_both_see_both_texts(
    office: HtmlClient, new_client: Any, sign_in: Any, opened: SeedMeeting
) -> None:
    chair = new_client()
    sign_in(chair, opened.user("ingrid"))
    office_form, chair_form = (get_paragraph_form(c.get(f"{WRITE}?oppen=6"), 6) for c in (office, chair))
    first_edit = chair_form | {"background": "Ordförandens text", "clauses-3": "ordförandens sats"}
    assert chair.post(f"{WRITE}/6", data=first_edit).status_code == 303
    conflicting_edit = office_form | {"background": "Kansliets text", "notes": "Bara min"}
    assert office.post(f"{WRITE}/6", data=conflicting_edit, headers=JSON).status_code == 409
    page = office.post(f"{WRITE}/6", data=conflicting_edit)
    assert page.status_code == 409
    assert [heading.text for heading in page.tree.findall(".//section/h2")] == ["Bakgrund"]
    assert (page.value("background"), "Ordförandens text" in page.words) == ("Kansliets text", True)
    assert "Ingrid Sandahl" in page.words
    paragraph = opened.facts.at(6)
    assert (paragraph.background, paragraph.notes) == ("Ordförandens text", "")
    settled = page.form() | {"background": "Båda"}
    assert office.post(f"{WRITE}/6", data=settled).status_code == 303
    assert opened.facts.at(6).background == "Båda"
    assert opened.facts.at(6).notes == "Bara min"
    events = office.get(f"{WRITE}?oppen=6").words.partition("Händelser i paragrafen")[2]
    assert "Tidigare lydelse" in events
    assert "Ordförandens text" in events
    assert opened.facts.at(6).clauses[3] == "ordförandens sats"


def test_the_same_text_twice_is_no_conflict(office: HtmlClient, opened: SeedMeeting) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6) | {"background": "Samma"}
    for _ in range(2):
        assert office.post(f"{WRITE}/6", data=form).status_code == 303


def test_a_lapsed_login_keeps_what_was_written(
    client: HtmlClient, office: HtmlClient, new_client: Any, opened: SeedMeeting
) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6) | {"background": "Halvvägs genom en mening"}
    stranger = new_client()
    assert stranger.post(f"{WRITE}/6", data=form, headers=JSON).status_code == 401
    page = stranger.post(f"{WRITE}/6", data=form)
    assert page.status_code == 401
    assert "Halvvägs genom en mening" in page.text
    assert f'value="{WRITE}/6"' in page.text


def test_rows_are_added_removed_and_moved_without_script(office: HtmlClient, opened: SeedMeeting) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6)
    page = office.post(f"{WRITE}/6", data=form | {"do": "add", "notes": "inte sparat än"})
    assert page.value("clauses-3") == ""
    assert page.value("notes") == "inte sparat än"
    page = office.post(f"{WRITE}/6", data=form | {"do": "down:0"})
    assert page.value("clauses-1") == form["clauses-0"]
    page = office.post(f"{WRITE}/6", data=form | {"do": "up:2"})
    assert page.value("clauses-1") == form["clauses-2"]
    page = office.post(f"{WRITE}/6", data=form | {"do": "remove:1"})
    assert page.value("clauses-1") == form["clauses-2"]
    assert opened.facts.at(6).clauses == opened.facts.at(6).proposal


def test_the_form_follows_its_paragraph_when_the_order_has_changed(office: HtmlClient, opened: SeedMeeting) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6) | {"notes": "om förlängningen"}
    page = office.post(f"{WRITE}/6/flytta", data={"do": "up"})
    assert page.location.endswith("#rad-5")
    office.post(f"{WRITE}/6", data=form)
    assert opened.facts.at(5).notes == "om förlängningen"
    down = {"do": "down", "paragraph": form["paragraph"]}
    assert office.post(f"{WRITE}/6/flytta", data=down).location.endswith("#rad-6")


def test_saving_a_removed_paragraph_shows_the_unsaved_text(office: HtmlClient, opened: SeedMeeting) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6) | {"background": "Det jag skrev"}
    assert office.get(f"{WRITE}/6/ta-bort").location == f"{WRITE}?oppen=6#rad-6"
    removal_form = {"paragraph": form["paragraph"]}
    assert office.post(f"{WRITE}/6/ta-bort", data=removal_form).location.endswith("#rad-5")
    again = office.post(f"{WRITE}/6/ta-bort", data=removal_form, follow_redirects=True)
    assert "redan borttagen" in again.words
    assert len(opened.facts.paragraphs) == 13
    page = office.post(f"{WRITE}/6", data=form)
    assert page.status_code == 409
    assert page.value("background") == "Det jag skrev"
    assert office.post(f"{WRITE}/6", data=form, headers=JSON).status_code == 409
    logged = audit_log.list_entries(opened.session, opened.meeting, limit=1)[0]
    assert logged.action == "minutes.paragraph_removed"
    assert logged.details["clauses"]


def test_an_item_that_came_up_is_added_where_it_belongs_and_named_in_the_agenda(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    page = office.get(WRITE)
    assert office.post(f"{WRITE}/ny", data={"heading": ""}).status_code == 422
    form = page.form(f"{WRITE}/ny") | {"heading": "Studiebesök i Halmstad"}
    assert form["after"] == str(opened.facts.at(13).id)  # before Övriga frågor, unless it is raised there
    response = office.post(f"{WRITE}/ny", data=form | {"after": str(opened.facts.at(14).id)})
    assert response.location.endswith("#rad-15")
    agenda = office.get(f"{WRITE}?oppen=2")
    assert "Skriv in tilläggen i beslutet" in agenda.words
    assert office.post(f"{WRITE}/tillagg").location.endswith("#rad-2")
    (clause,) = opened.facts.at(2).clauses
    assert clause == (
        "godkänna dagordningen med tilläggen att ”Ansökan om medel till mötesplats för nyanlända” "
        "tas upp som eget ärende och att ”Studiebesök i Halmstad” tas upp under Övriga frågor"
    )
    assert "Skriv in tilläggen i beslutet" not in office.get(f"{WRITE}?oppen=2").words


def test_a_place_outside_the_minutes_is_not_found(office: HtmlClient) -> None:
    for address in (f"{WRITE}/99/ta-bort", f"{WRITE}/0/ta-bort"):
        assert office.get(address).status_code == 404


def test_editor_shows_quorum_presence_annexes_and_the_proposal(
    client: HtmlClient, sign_in: Any, db_session: Session
) -> None:
    seed_meeting = seed_minutes_closed(db_session)
    sign_in(client, seed_meeting.user("helena"))
    page = client.get(f"{WRITE}?oppen=5")
    assert "5 av 5, beslutsför" in page.words
    assert "Östen Forsmark anländer kl. 10.15, före § 61." in page.words
    assert "Bilaga 2, Verksamhetsplan och budget 2017" in page.words
    assert "för Anneli Nyhlén" in page.words
    assert "Förslaget i kallelsen" in page.words
    assert "strateg" in client.get(f"{WRITE}?oppen=7").words


def test_the_editor_costs_a_fixed_number_of_statements(
    client: HtmlClient, sign_in: Any, db_session: Session, counting: Any
) -> None:
    seed_meeting = seed_minutes_closed(db_session)
    sign_in(client, seed_meeting.user("helena"))
    client.get(f"{WRITE}?oppen=5")
    with counting() as statements:
        client.get(f"{WRITE}?oppen=5")
    assert len(statements) <= STATEMENT_BUDGET, "\n".join(statements)


def test_the_log_has_one_row_per_person_and_sitting(office: HtmlClient, opened: SeedMeeting, clock: Any) -> None:
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6)
    for number in range(3):
        answer = office.post(f"{WRITE}/6", data=form | {"notes": f"rad {number}"}, headers=JSON)
        form["version"] = answer.json["version"]
    row = opened.session.get_one(Paragraph, opened.paragraph(62))
    assert len(audit_log.list_entries(opened.session, row)) == 1
    clock.move(minutes=20)
    office.post(f"{WRITE}/6", data=form | {"notes": "senare"}, headers=JSON)
    assert len(audit_log.list_entries(opened.session, row)) == 2


def test_frozen_minutes_cannot_be_edited(client: HtmlClient, sign_in: Any, db_session: Session) -> None:
    seed_meeting = seed_minutes_closed(db_session)
    row = seed_meeting.facts.at(6)
    minutes_lock.freeze_minutes(
        db_session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        version=minutes_lock.compute_fingerprint(db_session, seed_meeting.facts),
    )
    sign_in(client, seed_meeting.user("helena"))
    assert client.get(f"{WRITE}?oppen=6").status_code == 303
    assert client.get("/sammantraden/2016-11-18/narvaro").status_code == 303
    fields = {"paragraph": row.id, "version": row.version, "heading": "Ny", "kind": "decision"}
    response = client.post(f"{WRITE}/6", data=fields, headers=JSON)
    assert response.status_code == 422
    assert "Protokollet kan inte ändras nu" in response.json["sentences"][0]
    page = client.post(f"{WRITE}/6", data=fields | {"background": "Skicka formuläret igen"})
    assert page.value("background") == "Skicka formuläret igen"


def test_a_form_that_names_an_impossible_paragraph_saves_nothing(office, opened):
    form = get_paragraph_form(office.get(f"{WRITE}?oppen=6"), 6) | {"notes": "om förlängningen", "paragraph": 10**20}

    assert office.post(f"{WRITE}/6", data=form).status_code == 409
    assert "om förlängningen" not in [paragraph.notes for paragraph in opened.facts.paragraphs]
