"""Private notes are autosaved, never lost and visible only to their owner."""

import threading

import pytest
from sqlalchemy import select

from app.kernel.core.errors import EditConflict
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes.services.lifecycle import open_and_close
from app.meetings.reader import queries, services
from app.meetings.reader.models import PrivateNote
from tests.factories import meetings as make

DAY = "/sammantraden/2017-02-24"
PAGE = f"{DAY}/las-handlingar"
JSON = {"Accept": "application/json"}


@pytest.fixture
def item(db_session, meeting):
    return item_queries.load_agenda(db_session, meeting.id)[5]


@pytest.fixture
def note_url(item):
    return f"{PAGE}/anteckning/{item.id}"


def autosave_note(browser, url, text, version=0):
    response = browser.post(url, data={"text": text, "version": str(version)}, headers=JSON)
    return response.status_code, response.get_json()


def test_note_is_autosaved_and_shown_on_the_next_visit(member, note_url, item):
    status, answer = autosave_note(member, note_url, "Fråga om budgeten")
    assert status == 200
    assert set(answer) == {"saved_at", "version"}
    assert autosave_note(member, note_url, "Fråga om budgeten 2018", answer["version"])[0] == 200

    page = member.get(PAGE)
    assert "Fråga om budgeten 2018" in page.text
    form = page.form(note_url)
    assert form["text"] == "Fråga om budgeten 2018"
    assert int(form["version"]) == answer["version"] + 1


def test_button_saves_and_redirects_without_javascript(member, note_url, item):
    response = member.post(note_url, data=member.get(PAGE).form(note_url) | {"text": "Min tanke"})

    assert response.location == f"{PAGE}#anteckning-{item.id}"
    assert "Anteckningen är sparad." in member.get(PAGE).words
    member.post(note_url, data=member.get(PAGE).form(note_url) | {"text": ""})
    assert member.get(PAGE).form(note_url)["text"] == ""


def test_note_is_hidden_from_everyone_else_including_the_office(member, as_user, world, note_url):
    autosave_note(member, note_url, "Hemlig tanke om jäv")

    for user in (world.chair, world.director, world.auditor, world.board_users[7]):
        browser = as_user(user)
        assert "Hemlig tanke" not in browser.get(PAGE).text
        assert "Hemlig tanke" not in browser.get(DAY).text
    assert "Hemlig tanke" not in as_user(world.director).get("/diarium?text=Hemlig").text


def test_note_is_neither_logged_nor_exported(member, db_session, world, meeting, note_url):
    from app.meetings.minutes.exchange import export_meeting

    before = len(db_session.scalars(select(AuditEntry)).all())
    autosave_note(member, note_url, "Hemlig tanke om jäv")
    assert len(db_session.scalars(select(AuditEntry)).all()) == before
    open_and_close.open_meeting(db_session, actor=make.director(world), meeting=meeting)

    assert b"Hemlig tanke" not in export_meeting(db_session, meeting.held_on)


@pytest.mark.both_databases
def test_two_devices_never_lose_text(member, as_user, world, note_url):
    other = as_user(world.board_users[2])
    version = autosave_note(member, note_url, "Från telefonen")[1]["version"]
    status, answer = autosave_note(other, note_url, "Från plattan", 0)
    assert (status, answer["version"]) == (409, version)

    page = other.post(note_url, data={"text": "Från plattan", "version": "0"})
    assert page.status_code == 409
    assert "En annan av dina enheter sparade före dig" in page.words
    assert "Från telefonen" in page.words
    assert "Från plattan" in page.text
    assert autosave_note(other, note_url, "Från båda", version)[0] == 200


def test_a_save_whose_answer_was_lost_can_be_sent_again(member, note_url):
    first = autosave_note(member, note_url, "Samma text")
    assert autosave_note(member, note_url, "Samma text", 0) == first


def test_blank_text_creates_no_note(member, db_session, note_url):
    assert autosave_note(member, note_url, "   ")[1]["version"] == 0
    assert db_session.scalars(select(PrivateNote)).all() == []


def test_too_long_note_shows_an_error_and_keeps_the_input(member, note_url):
    page = member.post(note_url, data={"text": "x" * 100_001, "version": "0"})

    assert page.status_code == 422
    assert "högst 100000 tecken" in page.words
    assert "x" * 100_001 in page.text


@pytest.mark.both_databases
def test_a_note_stays_when_its_item_is_taken_off_the_agenda(member, db_session, world, meeting, item, note_url):
    autosave_note(member, note_url, "Kom ihåg detta")
    agenda.remove_item(db_session, actor=make.director(world), meeting=meeting, item_id=item.id)

    page = member.get(PAGE)
    assert "Mina anteckningar om ärenden som har utgått" not in page.words, "the summons has it"
    assert "Kom ihåg detta" in page.words
    assert autosave_note(member, note_url, "Kom ihåg det här", version=1)[0] == 200
    assert "Kom ihåg det här" in member.get(PAGE).words

    make.send_summons(db_session, world, meeting)
    words = member.get(PAGE).words
    assert "Mina anteckningar om ärenden som har utgått" in words
    assert "Kom ihåg det här" in words
    assert item.heading in words


def test_offline_note_on_a_removed_item_is_stored_once(member, db_session, world, meeting, item, note_url):
    agenda.remove_item(db_session, actor=make.director(world), meeting=meeting, item_id=item.id)
    for _ in range(2):
        assert autosave_note(member, note_url, "Skrivet på tåget")[0] == 200

    assert len(db_session.scalars(select(PrivateNote)).all()) == 1
    assert "Skrivet på tåget" in member.get(PAGE).words


def test_note_on_another_meetings_item_is_stored_without_an_item(member, db_session, world, meeting):
    from datetime import date

    other = make.create_meeting(db_session, world, held_on=date(2017, 6, 2))
    foreign = item_queries.load_agenda(db_session, other.id)[0]
    for _ in range(2):  # sent again, as when the answer is lost
        autosave_note(member, f"{PAGE}/anteckning/{foreign.id}", "Fel dag")

    (row,) = db_session.scalars(select(PrivateNote)).all()
    assert (row.agenda_item_id, row.meeting_id) == (None, meeting.id)


@pytest.mark.both_databases
def test_two_devices_that_begin_at_once_make_one_note(app, db_session, world, meeting, item):
    user = world.board_users[2]
    actor = world.actor(user)
    db_session.commit()
    outcomes = []

    def write(text):
        with app.app_context(), db.new_session() as thread_session:
            try:
                with db.committing(thread_session):
                    outcomes.append(
                        services.save_note(
                            thread_session,
                            actor=actor,
                            meeting=agenda_queries.get_meeting(thread_session, meeting.id),
                            item_id=item.id,
                            text=text,
                            version=0,
                        )
                    )
            except EditConflict as conflict:
                outcomes.append(conflict)

    threads = [threading.Thread(target=write, args=(text,)) for text in ("ett", "två")]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    (conflict,) = [outcome for outcome in outcomes if isinstance(outcome, EditConflict)]
    (row,) = queries.list_notes(db_session, meeting_id=meeting.id, person_id=user.person_id)
    assert {row.text, conflict.fields[0][2]} == {"ett", "två"}
