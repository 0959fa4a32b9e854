"""The notes in the margin of the summons, and their stored answers."""

from datetime import date

import pytest

from app.kernel.text.notes import format_unanswered
from app.meetings.agenda.queries.agenda import list_item_entities
from tests.factories import meetings as make
from tests.support.paper import map_answered, map_notes

SUMMONS = "/sammantraden/2017-02-24/kallelse"


def read_notes(office, path=SUMMONS):
    return map_notes(office.get(path).text)


def press(browser, button, **changes):
    url, fields = button
    return browser.post(url, data=fields | changes)


def test_what_klubba_filled_in_is_marked_and_asked_about_once_for_all_meetings(office, db_session, world, meeting):
    notes = read_notes(office)
    convener = notes[f"convener:{meeting.body_id}"]
    proposals = notes["standing_proposals"]
    assert [note for note in notes.values() if note.kind == "assumed"] == [convener, proposals]
    assert "godkänna dagordningen" in proposals.marked
    assert convener.marked

    assert press(office, convener.presses["Det stämmer"]).location == SUMMONS
    press(office, proposals.presses["Använd förslagen"])

    later = make.create_meeting(db_session, world, held_on=date(2017, 4, 7))
    assert list(read_notes(office, f"/sammantraden/{later.day.slug}/kallelse")) == ["agenda:1"]


def test_an_answer_holds_until_the_value_changes_or_it_is_taken_back(office, db_session, seed):
    item = list_item_entities(db_session, seed.id)[5]
    item.clauses[0].text = "Styrelsen antar planen."
    key = f"sentence:{item.id}:1"
    note = read_notes(office)[key]
    assert note.marked == ("att", "Styrelsen antar planen.")

    for _ in range(2):
        assert press(office, note.presses["Låt det stå"]).status_code == 303
    page = office.get(SUMMONS)
    assert key not in map_notes(page.text)

    press(office, map_answered(page.text)[key])
    assert key in read_notes(office)

    press(office, note.presses["Låt det stå"])
    list_item_entities(db_session, seed.id)[5].clauses[0].text = "Styrelsen antar budgeten."
    assert key in read_notes(office)


@pytest.mark.parametrize("target", ["//example.org", "https://example.org/", "/\\example.org"])
def test_an_answer_returns_only_to_this_site(office, meeting, target):
    button = read_notes(office)["standing_proposals"].presses["Använd förslagen"]

    assert press(office, button, next=target).location == "/"


def test_a_member_cannot_answer_and_an_unknown_subject_is_refused(office, as_user, world, meeting):
    url, fields = read_notes(office)["standing_proposals"].presses["Använd förslagen"]

    assert office.post(url, data=fields | {"subject": "budget:1"}).status_code == 422
    del fields["csrf_token"]
    assert as_user(world.board_users[2]).post(url, data=fields).status_code == 403
    assert "standing_proposals" in read_notes(office)


def test_the_button_says_how_many_questions_are_open(office, meeting):
    page = office.get(SUMMONS)
    notes = map_notes(page.text)

    (count,) = page.tree.find_class("paper-unanswered")

    assert count.findtext("strong") == format_unanswered(len(notes))
    assert count.getnext().tag == "button"
    assert page.tree.get_element_by_id(count.find("a").get("href")[1:]).get("data-note") == next(iter(notes))
