"""Text that could not be saved is kept and must be confirmed before freezing (rule K6)."""

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle

DAY = "/sammantraden/2016-11-18"
UNSAVED_TEXT = "Ordföranden berättar om mötet i Norsjö."


@pytest.fixture
def drafted_meeting(db_session, world):
    """A meeting with complete draft minutes."""
    return cycle.create_closed_meeting(db_session, world)


def save_paragraph(browser, **values):
    page = browser.get(f"{DAY}/protokoll/skriv?oppen=2")
    data = {**page.form(), "background": UNSAVED_TEXT, **values}
    return browser.post(f"{DAY}/protokoll/skriv/2", data=data)


def test_unsaved_text_needs_confirmation_before_freezing(db_session, world, drafted_meeting, as_user):
    office = as_user(world.director)
    assert save_paragraph(office, heading="").status_code == 422

    page = office.get(f"{DAY}/las")
    assert "har skrivit text som inte är sparad" in page.words
    assert UNSAVED_TEXT in page.words
    with pytest.raises(DomainError, match=r"freeze\.unsaved"):
        minutes_lock.freeze_minutes(db_session, actor=None, meeting=drafted_meeting)
    fields = {"version": page.value("version")}
    refused = office.post(f"{DAY}/las", data=fields)
    assert (refused.status_code, "Fråga först" in refused.words) == (422, True)

    response = office.post(f"{DAY}/las", data={**fields, "without_unsaved": "y"})
    assert response.status_code == 303


def test_successful_save_clears_the_unsaved_text(db_session, world, drafted_meeting, as_user):
    office = as_user(world.director)
    save_paragraph(office, heading="")
    assert len(queries.list_unsaved_texts(db_session, drafted_meeting.id)) == 1

    assert save_paragraph(office).status_code == 303

    assert queries.list_unsaved_texts(db_session, drafted_meeting.id) == []


def test_meeting_mode_also_keeps_unsaved_text(db_session, world, drafted_meeting, as_user):
    office = as_user(world.director)
    sheet = office.get(f"{DAY}/motet").form(f"{DAY}/motet")
    json_headers = {"Accept": "application/json"}

    refused = {**sheet, "heading": "", "kind": "", "background": UNSAVED_TEXT}
    office.post(f"{DAY}/motet", data=refused, headers=json_headers)

    (unsaved,) = queries.list_unsaved_texts(db_session, drafted_meeting.id)
    assert UNSAVED_TEXT in unsaved.text
    office.post(f"{DAY}/motet", data=office.get(f"{DAY}/motet").form(f"{DAY}/motet"))
    assert queries.list_unsaved_texts(db_session, drafted_meeting.id) == []


def test_text_that_comes_when_the_minutes_are_locked_is_kept_and_shown(db_session, world, drafted_meeting, as_user):
    office = as_user(world.director)
    page = office.get(f"{DAY}/protokoll/skriv?oppen=2")
    minutes_lock.freeze_minutes(db_session, actor=None, meeting=drafted_meeting)

    late = office.post(f"{DAY}/protokoll/skriv/2", data={**page.form(), "background": UNSAVED_TEXT})

    assert late.status_code == 422
    attestation_page = office.get(f"{DAY}/justering")
    assert UNSAVED_TEXT in attestation_page.words
    (unsaved,) = queries.list_unsaved_texts(db_session, drafted_meeting.id)
    office.post(f"{DAY}/osparat/{unsaved.id}")
    assert UNSAVED_TEXT not in office.get(f"{DAY}/justering").words


def test_nothing_is_kept_of_an_empty_text_and_only_the_chosen_one_is_dismissed(db_session, world, drafted_meeting):
    actor = cycle.office(world)
    for paragraph, text in zip(queries.list_paragraphs(db_session, drafted_meeting.id), ("A", " ", "B"), strict=False):
        paragraph_edits.store_unsaved_text(db_session, actor=actor, paragraph_id=paragraph.id, text=text)
    _, second = queries.list_unsaved_texts(db_session, drafted_meeting.id)

    paragraph_edits.dismiss_unsaved_text(db_session, actor=actor, meeting=drafted_meeting, unsaved_id=second.id)

    assert [unsaved.text for unsaved in queries.list_unsaved_texts(db_session, drafted_meeting.id)] == ["A"]
