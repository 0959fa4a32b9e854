"""Opinions counted and put in words, who sees them, what can be sent."""

from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.funding.applications.domain.access import Access
from app.funding.applications.domain.opinions import (
    UNITY_WORDS,
    CountedOpinion,
    Unity,
    describe_past_position,
    propose_position,
    tally_opinions,
)
from app.funding.applications.domain.states import ApplicationState, OpinionState, Stance
from app.funding.applications.policies import GIVE_OPINION, READ_GROUPS
from app.funding.preparation.domain import (
    GROUND_WORDS,
    OPINION_MACHINE,
    OPINION_WORDS,
    Ground,
    OpinionEvent,
    can_see_opinions,
    validate_due_date,
    validate_stance,
)
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError

GROUP, OTHER = 7, 8
OPEN = CountedOpinion(OpinionState.OPEN)
RECUSED = CountedOpinion(OpinionState.RECUSED)
WAY = {
    (OpinionState.OPEN, OpinionEvent.SEND): OpinionState.SENT,
    (OpinionState.OPEN, OpinionEvent.RECUSE): OpinionState.RECUSED,
}
MAY_GIVE = {Role.MEMBER}  # which every seat in a group is loaded as


def sent_voice(stance: Stance, ore: int | None = None) -> CountedOpinion:
    return CountedOpinion(OpinionState.SENT, stance, ore)


def somebody(role: Role, body_id: int | None) -> Actor:
    return Actor(1, 1, "Någon", frozenset({(role, body_id)}))


def partial_grant_voice(ore: int) -> CountedOpinion:
    return sent_voice(Stance.GRANT_IN_PART, ore)


@pytest.mark.parametrize("state", list(OpinionState))
@pytest.mark.parametrize("event", list(OpinionEvent))
@pytest.mark.parametrize("role", list(Role))
def test_rule_prep_an_opinion_is_given_once_and_only_from_within_its_group(state, event, role):
    access = Access(1, ApplicationState.IN_PREPARATION, body_ids=frozenset({GROUP}))

    assert somebody(role, GROUP).may(GIVE_OPINION, access) is (role in MAY_GIVE)
    assert not somebody(role, OTHER).may(GIVE_OPINION, access)
    if (state, event) in WAY:
        assert OPINION_MACHINE.next_state(state, event, None) is WAY[state, event]
    elif event is OpinionEvent.UNDO and state is not OpinionState.OPEN:
        with pytest.raises(DomainError, match=r"transition\.blocked"):
            OPINION_MACHINE.next_state(state, event, None)
    else:
        with pytest.raises(DomainError, match=r"transition\.not_allowed"):
            OPINION_MACHINE.next_state(state, event, None)


def test_a_draft_is_nobodys_to_give_an_opinion_about():
    access = Access(1, ApplicationState.DRAFT, body_ids=frozenset({GROUP}))

    assert not somebody(Role.MEMBER, GROUP).may(GIVE_OPINION, access)


def test_a_groups_meetings_are_read_by_the_group_the_office_and_the_auditor():
    assert somebody(Role.MEMBER, GROUP).may(READ_GROUPS, GROUP)
    assert somebody(Role.DIRECTOR, None).may(READ_GROUPS, GROUP)
    assert somebody(Role.AUDITOR, None).may(READ_GROUPS, GROUP)
    assert not somebody(Role.MEMBER, OTHER).may(READ_GROUPS, GROUP)
    assert not READ_GROUPS.allows(None, GROUP)


def test_five_of_seven_that_differ_are_divided():
    voices = [sent_voice(Stance.GRANT)] * 4 + [sent_voice(Stance.REJECT)] + [OPEN] * 2

    assert tally_opinions(voices).unity is Unity.DIVIDED
    assert tally_opinions(voices).summary == "5 av 7 har svarat, delade meningar"
    assert tally_opinions(voices).progress == "5 av 7 har svarat"


@pytest.mark.parametrize(
    ("voices", "unity", "words"),
    [
        ([], Unity.INCOMPLETE, "0 av 0 har svarat"),
        ([OPEN, OPEN], Unity.INCOMPLETE, "0 av 2 har svarat"),
        ([RECUSED], Unity.INCOMPLETE, "1 av 1 har svarat (1 med jäv)"),
        ([sent_voice(Stance.GRANT), OPEN], Unity.INCOMPLETE, "1 av 2 har svarat"),
        ([sent_voice(Stance.GRANT)] * 2, Unity.AGREED, "2 av 2 har svarat, eniga"),
        ([sent_voice(Stance.GRANT), RECUSED], Unity.AGREED, "2 av 2 har svarat (1 med jäv), eniga"),
        ([partial_grant_voice(100), partial_grant_voice(100)], Unity.AGREED, "2 av 2 har svarat, eniga"),
        ([partial_grant_voice(100), partial_grant_voice(200)], Unity.DIVIDED, "2 av 2 har svarat, delade meningar"),
        (
            [sent_voice(Stance.GRANT), sent_voice(Stance.REFER_BACK)],
            Unity.DIVIDED,
            "2 av 2 har svarat, delade meningar",
        ),
    ],
)
def test_opinions_are_agreed_divided_or_incomplete(voices, unity, words):
    assert tally_opinions(voices).unity is unity
    assert tally_opinions(voices).summary == words


ANY_VOICE = st.one_of(
    st.just(OPEN),
    st.just(RECUSED),
    st.sampled_from([sent_voice(s) for s in Stance if s is not Stance.GRANT_IN_PART]),
    st.integers(1, 5).map(partial_grant_voice),
)


@given(st.lists(ANY_VOICE, max_size=9))
def test_nobody_is_counted_twice_and_agreement_needs_everybody(voices):
    counted = tally_opinions(voices)

    assert counted.expected + counted.recused == len(voices)
    assert counted.answered <= counted.expected
    if counted.unity is Unity.AGREED:
        assert counted.answered == counted.expected > 0


@pytest.mark.parametrize(
    ("voices", "proposed"),
    [
        ([], (None, None)),
        ([OPEN, RECUSED], (None, None)),
        ([sent_voice(Stance.GRANT), sent_voice(Stance.GRANT), sent_voice(Stance.REJECT)], (Stance.GRANT, None)),
        ([sent_voice(Stance.GRANT), sent_voice(Stance.REJECT)], (None, None)),
        ([partial_grant_voice(300), partial_grant_voice(200), sent_voice(Stance.GRANT)], (Stance.GRANT_IN_PART, 200)),
    ],
)
def test_most_of_those_who_answered_make_the_proposal_with_the_lowest_amount(voices, proposed):
    assert propose_position(voices) == proposed


@pytest.mark.parametrize(
    ("stance", "ore", "text", "field"),
    [
        (None, None, "", "stance"),
        (Stance.GRANT_IN_PART, None, "Skäl", "ore"),
        (Stance.GRANT_IN_PART, 0, "Skäl", "ore"),
        (Stance.GRANT_IN_PART, -1, "Skäl", "ore"),
        (Stance.GRANT_IN_PART, 1_000, "Skäl", "ore"),
        (Stance.GRANT_IN_PART, 999, " ", "text"),
        (Stance.REJECT, None, "", "text"),
        (Stance.REFER_BACK, None, "", "text"),
    ],
)
def test_rule_part_what_is_missing_or_impossible_is_refused_beside_its_field(stance, ore, text, field):
    with pytest.raises(DomainError) as refusal:
        validate_stance(stance, ore, text, 1_000)

    assert refusal.value.field == field


def test_an_amount_belongs_to_a_grant_in_part_only():
    assert validate_stance(Stance.GRANT, 500, "", 1_000) is None
    assert validate_stance(Stance.REJECT, 500, "Skäl", 1_000) is None
    assert validate_stance(Stance.GRANT_IN_PART, 999, "Skäl", 1_000) == 999


@pytest.mark.parametrize(
    ("due_on", "meets_on", "code"),
    [
        (date(2017, 2, 14), None, "preparation.due_passed"),
        (date(2017, 2, 25), date(2017, 2, 24), "preparation.due_after_meeting"),
    ],
)
def test_a_last_day_that_nobody_could_keep_is_refused(due_on, meets_on, code):
    with pytest.raises(DomainError) as refusal:
        validate_due_date(due_on, meets_on, today=date(2017, 2, 15))

    assert refusal.value.code == code


@pytest.mark.parametrize("due_on", [None, date(2017, 2, 15), date(2017, 2, 24)])
def test_a_last_day_until_the_groups_meeting_is_taken(due_on):
    validate_due_date(due_on, date(2017, 2, 24), today=date(2017, 2, 15))


@pytest.mark.parametrize(
    ("own_states", "others_open", "sees"),
    [
        ([OpinionState.OPEN], False, False),
        ([OpinionState.SENT, OpinionState.OPEN], False, False),
        ([OpinionState.SENT], True, True),
        ([OpinionState.RECUSED], True, False),
        ([OpinionState.RECUSED, OpinionState.SENT], False, False),
        ([], True, False),
        ([], False, True),
    ],
)
def test_rule_prep_others_opinions_are_seen_after_ones_own(own_states, others_open, sees):
    assert can_see_opinions(own_states=own_states, others_open=others_open) is sees


def test_rule_k12_who_is_recused_sees_them_when_the_matter_is_decided():
    kwargs = {"own_states": [OpinionState.RECUSED], "others_open": False}

    assert not can_see_opinions(**kwargs)
    assert can_see_opinions(**kwargs, decided=True)


def test_every_kind_has_its_word():
    assert set(UNITY_WORDS) == {Unity.AGREED, Unity.DIVIDED}
    assert set(OPINION_WORDS) == set(OpinionState)
    assert set(GROUND_WORDS) == set(Ground)


def test_a_round_without_opinions_takes_no_last_day_for_them():
    with pytest.raises(DomainError, match=r"preparation\.due_without_opinions"):
        validate_due_date(date(2017, 2, 20), None, today=date(2017, 2, 15), meeting_only=True)


def test_a_past_position_names_no_amount_if_none_was_applied_for():
    assert describe_past_position("LSG", Stance.GRANT, None, applied_ore=0) == "LSG tillstyrkte ansökan."
