"""Warnings before a summons is sent, and changes since a reader last read it."""

from datetime import date, time

import pytest

from app.meetings.agenda.domain.meeting.progress import AgendaFacts, ItemFacts, check_before_sending
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.revision_text import describe_changes, mark_changes_since_read


def build_facts(**values):
    defaults = {
        "held_on": date(2017, 2, 24),
        "today": date(2017, 2, 15),
        "summons_days": 7,
        "starts_at": time(9),
        "place": "Kansliet",
        "state": MeetingState.DRAFTING,
        "items": [ItemFacts(1, "1")],
        "regulars": 5,
    }
    return AgendaFacts(**{**defaults, **values})


def list_warnings(**values):
    return [(lack.text, lack.place, lack.kind) for lack in check_before_sending(build_facts(**values))]


def test_a_whole_summons_in_time_lacks_nothing():
    item_with_annex = ItemFacts(1, "1", text="Se bilaga 1.", has_annex=True)
    assert list_warnings(items=[item_with_annex, ItemFacts(2, "2", text="Inget mer.")]) == []


def test_rule_sum_late_summons_warning_links_to_the_send_button():
    assert list_warnings(today=date(2017, 2, 17)) == []
    (late,) = list_warnings(today=date(2017, 2, 18))
    assert late == ("Kallelsen skulle ha skickats senast 2017-02-17. Den kan skickas ändå", "send", "late")


def test_place_and_hour_must_be_filled_in():
    assert list_warnings(place="  ", starts_at=time(0)) == [
        ("Platsen är inte ifylld", "edit", "missing"),
        ("Klockslaget är inte ifyllt", "edit", "missing"),
    ]


@pytest.mark.parametrize("text", ["Se bilaga 3.", "Bilagan visar", "Budgeten bifogas"])
def test_an_annex_that_is_named_but_not_there_is_pointed_out(text):
    (lack,) = list_warnings(items=[ItemFacts(7, "5 a", text=text)])

    assert lack == ("Ärende 5 a nämner en bilaga, men ingen fil är tillagd", "annexes:7", "warning")


def test_everybody_without_an_address_is_named():
    assert list_warnings(without_address=[(4, "Rut Boman")]) == [
        ("Rut Boman saknar e-postadress och får kallelsen på papper", "person:4", "info")
    ]


def test_blocking_problems_are_listed_first():
    lacking = ItemFacts(1, "1", numbered=True)

    kinds = [kind for *_, kind in list_warnings(items=[lacking], regulars=0, today=date(2017, 2, 20))]

    assert kinds == ["missing", "late", "warning"]


def test_items_are_marked_relative_to_the_summons_last_read():
    old = {"arenden": [{"id": 1, "nr": "1", "rubrik": "A"}, {"id": 2, "nr": "2", "rubrik": "B"}]}
    now = {
        "rubrik": "Kallelse",
        "arenden": [
            {"id": 1, "nr": "1", "rubrik": "A", "andrad": "Ändrat"},
            {"id": 2, "nr": "2", "rubrik": "B2", "andrad": ""},
            {"id": 3, "nr": "3", "rubrik": "C", "andrad": "Nytt"},
        ],
    }

    news = mark_changes_since_read(old, now)

    assert [item["andrad"] for item in news["arenden"]] == ["", "Ändrat sedan du läste", "Nytt sedan du läste"]
    assert describe_changes(old, now) == ["Ärende 2, B2: rubriken är ändrad.", "Ärende 3, C, är nytt."]
    assert news["rubrik"] == "Kallelse"
    assert now["arenden"][0]["andrad"] == "Ändrat"
