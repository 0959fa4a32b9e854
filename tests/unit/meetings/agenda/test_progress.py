"""A meeting's next step, and what is missing."""

from datetime import date, time

import pytest

from app.kernel.text.sensitive_content import MASKED, SensitiveFinding, SensitiveKind
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.progress import (
    AgendaFacts,
    ItemFacts,
    check_before_meeting,
    next_step,
    scan_summons,
    summarize_before_sending,
)
from app.meetings.agenda.domain.meeting.states import MeetingState

S = MeetingState


@pytest.mark.parametrize("state", list(S))
def test_the_office_has_a_next_step_until_the_end(state):
    step = next_step(state, is_office=True)

    assert (step is None) is (state in {S.FINAL, S.CANCELLED})


@pytest.mark.parametrize("state", list(S))
def test_readers_are_never_sent_to_the_offices_pages(state):
    step = next_step(state, is_office=False)

    office_only = {"meetings.agenda", "minutes.attendance", "minutes.edit"}
    assert step is None or step.endpoint not in office_only


def build_item(number, *, kind=ItemKind.DECISION, has_proposal=True, fixed=False):
    return ItemFacts(number, str(number), kind, has_proposal, fixed)


def build_facts(**values):
    defaults = {
        "state": S.DRAFTING,
        "held_on": date(2017, 2, 24),
        "today": date(2017, 2, 15),
        "summons_days": 7,
        "items": [build_item(1)],
        "starts_at": time(9),
        "place": "Kansliet",
        "regulars": 5,
    }
    return AgendaFacts(**{**defaults, **values})


def test_nothing_is_missing_in_a_whole_agenda_in_time():
    assert check_before_meeting(build_facts()) == ()


def test_a_decision_item_without_proposal_is_a_warning_only_on_the_agenda():
    facts = build_facts(items=[build_item(9), build_item(10, has_proposal=False)])

    (lack,) = summarize_before_sending(facts)

    assert check_before_meeting(facts) == ()
    assert lack.text == "Ärende 10 har inget förslag till beslut"
    assert (lack.place, lack.kind) == ("item:10", "warning")


def test_information_needs_no_proposal():
    assert (
        summarize_before_sending(build_facts(items=[build_item(1, kind=ItemKind.INFORMATION, has_proposal=False)]))
        == ()
    )


def test_empty_agenda_and_no_members_are_blocking():
    problems = check_before_meeting(build_facts(items=[], regulars=0))

    assert {lack.kind for lack in problems} == {"missing"}
    assert [lack.place for lack in problems] == ["seats", "agenda"]


def test_only_fixed_items_is_a_warning():
    (lack,) = check_before_meeting(build_facts(items=[build_item(1, fixed=True)]))

    assert lack.text == "Dagordningen har bara de fasta ärendena"


@pytest.mark.parametrize(("number", "words"), [(1, "En person saknar"), (2, "2 personer saknar")])
def test_recipients_without_email_are_counted_in_a_warning(number, words):
    (lack,) = check_before_meeting(build_facts(without_address=[(4, "Rut Boman")] * number))

    assert lack.text.startswith(words)


def test_rule_sum_a_late_summons_is_said_with_its_last_day():
    (lack,) = check_before_meeting(build_facts(today=date(2017, 2, 18)))

    assert (lack.kind, lack.text) == ("late", "Kallelsen skulle ha skickats senast 2017-02-17")


def test_a_sent_summons_is_not_late_but_may_be_out_of_date():
    sent = build_facts(state=S.SUMMONED, today=date(2017, 2, 20))
    assert check_before_meeting(sent) == ()

    (lack,) = check_before_meeting(build_facts(state=S.SUMMONED, changed_since=True))
    assert lack.place == "summons"


def test_without_the_rules_of_procedure_nothing_is_late():
    assert check_before_meeting(build_facts(today=date(2017, 2, 23), summons_days=None)) == ()


def test_once_the_meeting_began_the_agenda_lacks_nothing():
    assert check_before_meeting(build_facts(state=S.IN_SESSION, items=[], regulars=0)) == ()


def test_a_past_meeting_that_was_never_summoned_lacks_only_members():
    past = {"today": date(2017, 2, 25), "items": []}

    assert check_before_meeting(build_facts(**past)) == ()
    assert [lack.place for lack in check_before_meeting(build_facts(**past, regulars=0))] == ["seats"]


def test_a_heading_with_a_masked_personnummer_is_still_a_finding():
    item = {"id": 7, "nr": "5", "rubrik": f"Klagomål från Bo Alm {MASKED}", "bilagor": []}

    assert list(scan_summons({"arenden": [item]})) == [
        SensitiveFinding(SensitiveKind.PERSONAL_NUMBER, "agenda_item:7", "Ärende 5", MASKED)
    ]
