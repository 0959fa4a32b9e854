"""A meeting's life: every state and event, the times, the link, and when a summons is late."""

from datetime import date

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.hours import validate_digital_link
from app.meetings.agenda.domain.meeting.states import (
    AGENDA_OPEN,
    MEETING_MACHINE,
    STATE_WORDS,
    MeetingEvent,
    MeetingFacts,
    MeetingState,
    is_agenda_shared,
)
from app.meetings.agenda.domain.summons.deadline import is_summons_late, last_summons_day

S, E = MeetingState, MeetingEvent
READY = MeetingFacts(items=13, recipients=12)

TRANSITIONS = {
    (S.PLANNED, E.BEGIN_AGENDA): S.DRAFTING,
    (S.DRAFTING, E.SUMMON): S.SUMMONED,
    (S.SUMMONED, E.SUMMON): S.SUMMONED,
    (S.SUMMONED, E.OPEN): S.IN_SESSION,
    (S.DRAFTING, E.RECORD_HELD): S.IN_SESSION,
    (S.IN_SESSION, E.CLOSE): S.MINUTES_DRAFTING,
    (S.MINUTES_DRAFTING, E.FREEZE): S.FROZEN,
    (S.FROZEN, E.UNLOCK): S.MINUTES_DRAFTING,
    (S.FROZEN, E.ATTEST): S.ATTESTED,
    (S.ATTESTED, E.POST): S.POSTED,
    (S.POSTED, E.FINISH): S.FINAL,
    (S.PLANNED, E.CANCEL): S.CANCELLED,
    (S.DRAFTING, E.CANCEL): S.CANCELLED,
    (S.SUMMONED, E.CANCEL): S.CANCELLED,
    (S.CANCELLED, E.REINSTATE): S.DRAFTING,
    (S.IN_SESSION, E.TAKE_BACK_OPENING): S.SUMMONED,
    (S.MINUTES_DRAFTING, E.TAKE_BACK_OPENING): S.SUMMONED,
    (S.IN_SESSION, E.TAKE_BACK_RECORD): S.DRAFTING,
    (S.MINUTES_DRAFTING, E.TAKE_BACK_RECORD): S.DRAFTING,
    (S.PLANNED, E.RECORD_NOT_HELD): S.CANCELLED,
    (S.DRAFTING, E.RECORD_NOT_HELD): S.CANCELLED,
    (S.SUMMONED, E.RECORD_NOT_HELD): S.CANCELLED,
    (S.IN_SESSION, E.RECORD_NOT_HELD): S.CANCELLED,
    (S.MINUTES_DRAFTING, E.RECORD_NOT_HELD): S.CANCELLED,
    (S.CANCELLED, E.UNDO_NOT_HELD): S.SUMMONED,
}


@pytest.mark.parametrize("state", list(S))
@pytest.mark.parametrize("event", list(E))
def test_an_event_leads_where_the_table_says_or_is_refused(state, event):
    if (state, event) in TRANSITIONS:
        assert MEETING_MACHINE.next_state(state, event, READY) is TRANSITIONS[state, event]
    else:
        with pytest.raises(DomainError) as refusal:
            MEETING_MACHINE.next_state(state, event, READY)
        assert refusal.value.code == "transition.not_allowed"


def test_a_summons_without_items_and_recipients_is_refused_with_both_reasons():
    with pytest.raises(DomainError) as refusal:
        MEETING_MACHINE.next_state(S.DRAFTING, E.SUMMON, MeetingFacts())

    assert refusal.value.details["reasons"] == ["meeting.no_items", "meeting.no_recipients"]


def test_every_state_has_a_label():
    assert set(STATE_WORDS) == set(S)


def test_the_agenda_is_open_until_the_meeting_begins():
    assert {S.PLANNED, S.DRAFTING, S.SUMMONED} == AGENDA_OPEN


@pytest.mark.parametrize("link", ["", "https://mote.example/a?b=c", "http://mote.example"])
def test_http_url_is_accepted_as_a_link(link):
    assert validate_digital_link(link) == link


@pytest.mark.parametrize("link", ["mote.example", "javascript:alert(1)", "https://a b", "ftp://a"])
def test_non_http_url_is_refused_as_a_link(link):
    with pytest.raises(DomainError) as refusal:
        validate_digital_link(link)

    assert refusal.value.field == "digital_link"


class TestRuleSUM:
    """Rule SUM: the summons at least N days before the meeting."""

    def test_rule_sum_a_summons_on_the_last_day_is_in_time(self):
        assert not is_summons_late(date(2017, 2, 24), date(2017, 2, 17), 7)

    def test_rule_sum_a_summons_the_day_after_the_last_is_late(self):
        assert is_summons_late(date(2017, 2, 24), date(2017, 2, 18), 7)

    def test_rule_sum_a_summons_after_the_meeting_is_late_even_with_no_days_asked(self):
        assert is_summons_late(date(2017, 2, 24), date(2017, 2, 25), 0)

    def test_rule_sum_days_are_counted_from_the_sending_to_the_meeting(self):
        assert not is_summons_late(date(2017, 2, 24), date(2017, 2, 16), 8)
        assert is_summons_late(date(2017, 2, 24), date(2017, 2, 16), 9)

    def test_rule_sum_the_last_day_is_so_many_days_before(self):
        assert last_summons_day(date(2017, 2, 24), 7) == date(2017, 2, 17)


@pytest.mark.parametrize("state", list(S))
def test_rule_o5_a_draft_agenda_is_not_shared_and_a_sent_one_is(state):
    """Rule O5: before it is sent the agenda is working material."""
    drafts = {S.PLANNED, S.DRAFTING, S.CANCELLED}

    assert is_agenda_shared(state, 0) is (state not in drafts)


def test_the_agenda_of_a_meeting_that_was_cancelled_after_its_summons_stays_shared():
    assert is_agenda_shared(S.CANCELLED, 1)
