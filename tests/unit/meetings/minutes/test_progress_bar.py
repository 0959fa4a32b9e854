"""The five steps of a meeting: their states and facts."""

from datetime import date

import pytest

from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.domain.lifecycle.progress_bar import StepFacts, build_steps

S = MeetingState
HELD = date(2017, 2, 24)
SENT = date(2017, 2, 16)
SIGNS = {"done": "x", "current": ">", "coming": ".", "skipped": "-"}


def list_facts(state, **facts):
    return [f"{step.note} {step.date}".strip() for step in build_steps(StepFacts(state, HELD, **facts)).values()]


@pytest.mark.parametrize(
    ("state", "summoned_on", "signs"),
    [
        (S.PLANNED, None, ">...."),
        (S.DRAFTING, None, ">...."),
        (S.SUMMONED, SENT, "xx>.."),
        (S.IN_SESSION, SENT, "xx>.."),
        (S.MINUTES_DRAFTING, SENT, "xx>.."),
        (S.MINUTES_DRAFTING, None, "x->.."),
        (S.FROZEN, SENT, "xxx>."),
        (S.ATTESTED, SENT, "xxxx>"),
        (S.POSTED, SENT, "xxxx>"),
        (S.FINAL, SENT, "xxxxx"),
        (S.CANCELLED, SENT, "xx---"),
        (S.CANCELLED, None, "-----"),
    ],
)
def test_the_steps_follow_the_state(state, summoned_on, signs):
    steps = build_steps(StepFacts(state, HELD, summoned_on=summoned_on)).values()

    assert [step.label for step in steps] == ["Dagordning", "Kallelse", "Protokoll", "Justering", "Efter mötet"]
    assert "".join(SIGNS[step.state] for step in steps) == signs


def test_rule_sum_the_summons_shows_its_last_day_until_it_is_sent():
    draft = list_facts(S.DRAFTING, item_count=15, summon_by=date(2017, 2, 17))

    assert draft == ["15 ärenden", "senast 2017-02-17", "möte 2017-02-24", "", "anslag och brev"]
    assert list_facts(S.SUMMONED, item_count=1, summoned_on=SENT)[:2] == ["1 ärende", "skickad 2017-02-16"]


def test_later_steps_say_how_far_they_have_come():
    assert list_facts(S.IN_SESSION)[1:3] == ["inte registrerad", "mötet pågår"]
    assert list_facts(S.IN_SESSION, resumes_on=date(2017, 3, 3))[2] == "fortsätter 2017-03-03"
    assert list_facts(S.MINUTES_DRAFTING)[2:4] == ["skrivs", ""]
    assert list_facts(S.FROZEN)[2:4] == ["låst", "pågår"]
    assert list_facts(S.POSTED)[2:] == ["låst", "klar", "anslaget"]
    assert list_facts(S.CANCELLED) == ["", "inte skickad", "inget möte", "", ""]
