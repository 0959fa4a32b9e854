"""Text that could not be saved is kept and must be confirmed before freezing (rule K6)."""

from __future__ import annotations

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries
from app.meetings.minutes.services import freezing, writing
from tests.factories import cycle

DAY = "/sammantraden/2016-11-18"
TYPED = "Ordföranden berättar om mötet i Norsjö."


@pytest.fixture
def written(db_session, world):
    """A meeting with complete draft minutes."""
    return cycle.drafted(db_session, world)


def write(browser, **values):
    page = browser.get(f"{DAY}/protokoll/skriv?oppen=2")
    data = {**page.form(), "background": TYPED, **values}
    return browser.post(f"{DAY}/protokoll/skriv/2", data=data)


def test_text_that_was_refused_is_asked_about_before_the_minutes_are_locked(
    db_session, world, written, as_user
):
    office = as_user(world.director)
    assert write(office, heading="").status_code == 422

    page = office.get(f"{DAY}/las")
    assert "har skrivit text som inte är sparad" in page.words
    assert TYPED in page.words
    with pytest.raises(DomainError, match=r"freeze\.unsaved"):
        freezing.freeze_minutes(db_session, actor=None, meeting=written)
    read = {"version": page.value("version")}
    refused = office.post(f"{DAY}/las", data=read)
    assert (refused.status_code, "Fråga först" in refused.words) == (422, True)

    done = office.post(f"{DAY}/las", data={**read, "without_unsaved": "y"})
    assert done.status_code == 303


def test_what_is_saved_after_all_is_no_longer_asked_about(db_session, world, written, as_user):
    office = as_user(world.director)
    write(office, heading="")
    assert len(queries.list_unsaved_texts(db_session, written.id)) == 1

    assert write(office).status_code == 303

    assert queries.list_unsaved_texts(db_session, written.id) == []


def test_what_meeting_mode_could_not_save_is_asked_about_too(db_session, world, written, as_user):
    office = as_user(world.director)
    sheet = office.get(f"{DAY}/motet").form(f"{DAY}/motet")
    as_a_script = {"Accept": "application/json"}

    refused = {**sheet, "heading": "", "kind": "", "background": TYPED}
    office.post(f"{DAY}/motet", data=refused, headers=as_a_script)

    (one,) = queries.list_unsaved_texts(db_session, written.id)
    assert TYPED in one.text
    office.post(f"{DAY}/motet", data=office.get(f"{DAY}/motet").form(f"{DAY}/motet"))
    assert queries.list_unsaved_texts(db_session, written.id) == []


def test_text_that_comes_when_the_minutes_are_locked_is_kept_and_shown(
    db_session, world, written, as_user
):
    office = as_user(world.director)
    page = office.get(f"{DAY}/protokoll/skriv?oppen=2")
    freezing.freeze_minutes(db_session, actor=None, meeting=written)

    late = office.post(f"{DAY}/protokoll/skriv/2", data={**page.form(), "background": TYPED})

    assert late.status_code == 422
    shown = office.get(f"{DAY}/justering")
    assert TYPED in shown.words
    (one,) = queries.list_unsaved_texts(db_session, written.id)
    office.post(f"{DAY}/osparat/{one.id}")
    assert TYPED not in office.get(f"{DAY}/justering").words


def test_nothing_is_kept_of_an_empty_text_and_only_the_chosen_one_is_dismissed(
    db_session, world, written
):
    actor = cycle.office(world)
    for one, text in zip(
        queries.list_paragraphs(db_session, written.id), ("A", " ", "B"), strict=False
    ):
        writing.store_unsaved_text(db_session, actor=actor, paragraph_id=one.id, text=text)
    _, second = queries.list_unsaved_texts(db_session, written.id)

    writing.dismiss_unsaved_text(db_session, actor=actor, meeting=written, unsaved_id=second.id)

    assert [one.text for one in queries.list_unsaved_texts(db_session, written.id)] == ["A"]
