"""The notes in the margin of the summons, and their stored answers."""

from datetime import date

import pytest

from app.kernel.text.margin_notes import format_unanswered
from app.meetings.agenda.models import AgendaItem
from app.meetings.agenda.queries.items.agenda import list_item_annexes, list_item_entities
from tests.factories import meetings as make
from tests.support.paper import map_answered, map_notes

SUMMONS = "/sammantraden/2017-02-24/kallelse"


def read_notes(office, path=SUMMONS):
    return map_notes(office.get(path).text)


def press(browser, button, **changes):
    url, fields = button
    return browser.post(url, data=fields | changes)


def test_the_convener_is_remarked_on_until_the_bodys_first_summons_is_sent(office, db_session, world, meeting):
    page = office.get(SUMMONS)
    convener = map_notes(page.text)[f"convener:{meeting.body_id}"]
    assert (convener.kind, convener.presses) == ("remark", {})
    assert convener.marked

    make.send_summons(db_session, world, meeting)

    later = make.create_meeting(db_session, world, held_on=date(2017, 4, 7))
    assert list(read_notes(office, f"/sammantraden/{later.day.slug}/kallelse")) == ["agenda:1"]


def test_an_answer_holds_until_the_value_changes_or_it_is_taken_back(office, db_session, seed):
    item = next(item for item in list_item_entities(db_session, seed.id)[4:] if not list_item_annexes(db_session, item))
    item.background = "Planen finns i bilagan."
    item_id = item.id
    key = f"annexes:{item_id}:1"
    note = read_notes(office)[key]

    for _ in range(2):
        assert press(office, note.presses["Det stämmer"]).status_code == 303
    page = office.get(SUMMONS)
    assert key not in map_notes(page.text)

    press(office, map_answered(page.text)[key])
    assert key in read_notes(office)

    press(office, note.presses["Det stämmer"])
    db_session.get(AgendaItem, item_id).background = "Budgeten finns i bilagan."
    assert key in read_notes(office)


@pytest.mark.parametrize("target", ["//example.org", "https://example.org/", "/\\example.org"])
def test_an_answer_returns_only_to_this_site(office, meeting, target):
    button = read_notes(office)["agenda:1"].presses["Det stämmer"]

    assert press(office, button, next=target).location == "/"


def test_a_member_cannot_answer_and_an_unknown_subject_is_refused(office, as_user, world, meeting):
    url, fields = read_notes(office)["agenda:1"].presses["Det stämmer"]

    assert office.post(url, data=fields | {"subject": "budget:1"}).status_code == 422
    del fields["csrf_token"]
    assert as_user(world.board_users[2]).post(url, data=fields).status_code == 403
    assert "agenda:1" in read_notes(office)


def test_the_button_says_how_many_questions_are_open(office, meeting):
    page = office.get(SUMMONS)
    notes = map_notes(page.text)

    (count,) = page.tree.find_class("paper-unanswered")

    assert count.findtext("strong") == format_unanswered(1)
    assert sorted(note.kind for note in notes.values()) == ["remark", "warning"]
    assert count.getnext().tag == "button"
    assert page.tree.get_element_by_id(count.find("a").get("href")[1:]).get("data-note") == "agenda:1"
