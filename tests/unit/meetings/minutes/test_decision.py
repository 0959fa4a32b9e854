"""The decision of a §: the draft with the winners of its questions applied (rules K3, DEC)."""

from dataclasses import replace
from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.association.register.domain.rulings import CONDITIONS, Verdict
from app.kernel.core.errors import DomainError
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import decision_problems
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY, Confirmation, draft_from_proposal
from app.meetings.minutes.domain.decision.outcomes import describe_outcome
from app.meetings.minutes.domain.decision.postponed_matters import list_returning
from app.meetings.minutes.domain.decision.ruling_entry import with_ruling
from app.meetings.minutes.domain.decision.standard_clauses import (
    FILED_CLAUSE,
    IMMEDIATE_CLAUSE,
    NOTED_CLAUSE,
    REJECTED_CLAUSE,
    Ending,
)
from app.meetings.minutes.domain.terms import ClauseSource, MotionKind, Outcome
from app.meetings.minutes.domain.voting import motions
from app.meetings.minutes.domain.voting.deliberation_context import build_deliberation_context
from app.meetings.minutes.domain.voting.question_results import list_pending
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION, TODAY, motion_of
from tests.unit.meetings.minutes.matters import (
    BUDGET,
    PLAN,
    POINTS,
    REFUSAL,
    STAFF,
    ballot,
    finding,
    grant,
    matter,
    motion,
)

JUNE = date(2017, 6, 4)
TABLED = Ending(Outcome.TABLED, until=JUNE)
REFERRED_BACK = Ending(Outcome.REFERRED_BACK, "för ny beredning")
TABLING = "bordlägga ärendet till sammanträdet den 4 juni 2017"
DRAFT = draft_from_proposal(POINTS)
GRANT = grant(600)
GRANT_DRAFT = draft_from_proposal([*GRANT.clauses, *POINTS], GRANT)
LESS = motion(1, MotionKind.AMENDMENT, keys=(RULING_KEY,), ruling=grant(200))


def decided(*acts, **values):
    return compute_decision(*matter(*acts, **values))


def test_clause_wording_does_not_affect_ruling_or_outcome():
    decision = decided(proposal=[TABLING, REJECTED_CLAUSE], ruling=GRANT)

    assert (decision.ruling, decision.ending) == (GRANT, Ending())
    assert decision.has_free_text


def test_an_amendment_replaces_only_the_parts_that_it_names():
    amendment = motion(1, MotionKind.AMENDMENT, "vänta ett år", keys=(2, 3))

    decision = decided(amendment, finding(amendment, PROPOSAL), ruling=GRANT)

    assert decision.texts == (*GRANT.clauses, PLAN, "vänta ett år")
    assert (decision.ruling, decision.ruling_motion) == (GRANT, None)


def test_a_condition_on_a_ruling_that_takes_none_becomes_a_clause_of_its_own():
    condition = replace(GRANT, terms={CONDITIONS: "Rapport lämnas"}, clauses=("ställa villkoret att rapport lämnas",))
    addition = motion(1, MotionKind.ADDITION, "begära en rapport", ruling=condition)

    decision = decided(addition, finding(addition, REJECTION), ruling=GRANT)

    assert (decision.ruling, decision.texts) == (GRANT, (*GRANT.clauses, *POINTS, addition.text))


def test_a_condition_joins_the_ruling_and_leaves_the_other_clauses():
    ruling = replace(GRANT, terms={**GRANT.terms, CONDITIONS: ""})
    condition = replace(GRANT, terms={CONDITIONS: "Rapport lämnas"}, clauses=("ställa villkoret att rapport lämnas",))
    addition = motion(1, MotionKind.ADDITION, "begära en rapport", ruling=condition)

    decision = decided(addition, finding(addition, REJECTION), ruling=ruling)

    assert decision.ruling.terms == {"ore": 600_00, CONDITIONS: "Rapport lämnas"}
    assert decision.texts == ("bevilja 600 kr", "ställa villkoret att rapport lämnas", *POINTS)


def test_an_amendment_of_the_ruling_brings_its_own():
    decision = decided(LESS, finding(LESS, PROPOSAL), ruling=GRANT)

    assert (decision.ruling, decision.ruling_motion) == (grant(200), LESS)
    assert decision.texts == ("bevilja 200 kr", *POINTS)


def test_a_rejection_of_one_part_leaves_the_others():
    against = motion(1, MotionKind.REJECTION, keys=(2,))

    assert decided(against, finding(against, PROPOSAL)).texts == (
        PLAN,
        f"avslå förslaget i den del som gäller att {BUDGET}",
        STAFF,
    )


def test_a_rejected_proposal_has_no_ruling_until_one_is_entered():
    fell = finding(REJECTION, PROPOSAL)
    decision = decided(fell, ruling=GRANT)
    assert (decision.texts, decision.ruling) == ((REJECTED_CLAUSE,), None)

    draft = with_ruling(GRANT_DRAFT, decision, REFUSAL)

    assert decided(fell, ruling=GRANT, draft=draft).ruling == REFUSAL
    assert decided(ruling=GRANT, draft=draft).ruling == GRANT


def test_a_ruling_that_a_motion_has_set_is_changed_in_the_motion():
    decision = decided(LESS, finding(LESS, PROPOSAL), ruling=GRANT)

    with pytest.raises(DomainError, match="set_by_motion"):
        with_ruling(GRANT_DRAFT, decision, grant(300))


def test_saving_a_ruling_touches_no_other_clause_and_ends_its_postponement():
    tabled = with_ruling(GRANT_DRAFT, decided(ruling=GRANT), TABLED.to_ruling())
    decision = decided(draft=tabled)
    assert (decision.texts, decision.ending) == ((TABLING,), TABLED)

    assert with_ruling(tabled, decision, grant(300)) == replace(GRANT_DRAFT, ruling=grant(300))


def test_what_is_postponed_whole_keeps_only_what_was_added_beside_it():
    draft = (
        GRANT_DRAFT.with_clause("uppdra åt kansliet att räkna", ClauseSource.ASSIGNMENT)
        .with_postponement(TABLED)
        .with_clause("tacka", ClauseSource.FREE, additional=True)
    )

    decision = decided(draft=draft, at_once=True)

    assert decision.texts == (TABLING, "tacka", "uppdra åt kansliet att räkna", IMMEDIATE_CLAUSE)
    assert decision.ruling.verdict is Verdict.TABLE


def test_several_tabled_points_share_one_clause_and_leave_the_ruling():
    decision = decided(draft=GRANT_DRAFT.with_postponement(TABLED, [2, 3]))

    tabled = f"{TABLING} i de delar som gäller att {BUDGET} och att {STAFF}"
    assert (decision.texts, decision.ruling) == ((*GRANT.clauses, PLAN, tabled), GRANT)


def test_tabled_and_referred_points_return_separately():
    facts, paragraph = matter(draft=DRAFT.with_postponement(REFERRED_BACK, [3]).with_postponement(TABLED, [2]))

    returning = list_returning(facts, paragraph)

    assert [(each.ending, each.clauses) for each in returning] == [(TABLED, (BUDGET,)), (REFERRED_BACK, (STAFF,))]
    assert describe_outcome(facts, paragraph) == (
        "En del av ärendet bordläggs till sammanträdet den 4 juni 2017. "
        "En del av ärendet återremitteras för ny beredning."
    )


@pytest.mark.parametrize(("ending", "clauses"), [(TABLED, POINTS), (REFERRED_BACK, ())])
def test_a_tabled_matter_returns_with_its_proposal_and_a_referred_one_without(ending, clauses):
    (returning,) = list_returning(*matter(draft=DRAFT.with_postponement(ending)))

    assert (returning.clauses, returning.partly) == (clauses, False)


@pytest.mark.parametrize(
    ("outcome", "texts", "takes_note"),
    [
        (Outcome.NOTED, (*POINTS, NOTED_CLAUSE), True),
        (Outcome.FILED, (*POINTS, FILED_CLAUSE), True),
        (Outcome.WITHDRAWN, (), False),
    ],
)
def test_what_is_noted_filed_or_withdrawn_has_no_ruling(outcome, texts, takes_note):
    decision = decided(draft=GRANT_DRAFT.with_outcome(outcome))

    assert (decision.texts, decision.ruling, decision.takes_note) == (texts, None, takes_note)


def test_a_proposal_to_take_note_is_printed_once():
    draft = draft_from_proposal([NOTED_CLAUSE]).with_outcome(Outcome.NOTED)

    assert decided(draft=draft).texts == (NOTED_CLAUSE,)


def test_rule_f13_only_tabling_and_taking_note_need_no_quorum():
    assert not decided(draft=DRAFT.with_postponement(TABLED)).needs_quorum
    assert not decided(proposal=[NOTED_CLAUSE]).needs_quorum
    assert decided(draft=DRAFT.with_postponement(TABLED, [2])).needs_quorum
    assert decided(draft=DRAFT.with_postponement(REFERRED_BACK)).needs_quorum


@st.composite
def motions_on_a_grant(draw):
    drawn = []
    for number, kind in enumerate(draw(st.lists(st.sampled_from(MotionKind), max_size=5)), start=1):
        names_parts = kind not in {MotionKind.APPROVAL, MotionKind.ADDITION}
        keys = GRANT_DRAFT.narrow(draw(st.sets(st.integers(0, 3)))) if names_parts else ()
        if kind is MotionKind.REJECTION:  # the ruling alone is rejected by an amendment
            keys = tuple(key for key in keys if key != RULING_KEY)
        amends_ruling = kind is MotionKind.AMENDMENT and motions.overlap(keys, [RULING_KEY])
        text = f"följa yrkande {number}" if kind in motions.NEEDS_TEXT else ""
        ruling = grant(number) if amends_ruling else None
        drawn.append(motion(number, kind, text, keys=keys, ruling=ruling))
    return drawn


def get_motion_texts(moved_motion):
    return set(moved_motion.ruling.clauses if moved_motion.ruling else filter(None, [moved_motion.text]))


def assert_decision_follows_winner(before, after, question, winner, paragraph):
    """Assert that one answer has changed the decision as the winner says, and no further."""
    won, lost = (motion_of(paragraph, side) for side in (winner, question.opposite(winner)))
    if lost:
        assert get_motion_texts(lost).isdisjoint(after.texts)
        assert lost.ruling is None or after.ruling != lost.ruling
    if won is None and question.sides == (PROPOSAL, REJECTION) and winner == REJECTION:
        assert {*POINTS, *GRANT.clauses}.isdisjoint(after.texts)
        assert after.ruling is None or after.ruling.verdict.postpones
    elif won is None and lost not in before.standing.adopted:
        assert (after.texts, after.ruling) == (before.texts, before.ruling)
    elif won and won.kind is MotionKind.ADDITION:
        assert (after.texts, after.ruling) == ((*before.texts, won.text), before.ruling)
    elif won:
        named = {text for key, text in GRANT_DRAFT.parts.items() if key in (won.keys or [key])}
        assert named.isdisjoint(after.texts)
        assert set(before.texts) & set(GRANT_DRAFT.parts.values()) - named <= set(after.texts)
        if won.kind in motions.POSTPONING:
            assert after.postponements[-1].keys == won.keys
        elif not after.postponements:
            assert get_motion_texts(won) <= set(after.texts)
            assert won.ruling is None or after.ruling == won.ruling


@given(motions_on_a_grant(), st.data())
def test_rule_dec_decision_follows_each_winner_and_reverts_on_undo(moved, data):
    facts, paragraph = matter(*moved, ruling=GRANT)
    acts = []
    while pending := list_pending(facts, paragraph):
        before, earlier = compute_decision(facts, paragraph), paragraph.deliberation
        winner, loser = data.draw(st.permutations(pending[0].sides))
        equivalent_acts = [finding(winner, loser), ballot(winner, loser, 3, 2), ballot(loser, winner, 1, 4)]
        acts.append(data.draw(st.sampled_from(equivalent_acts)))
        assert len(acts) <= 2 * len(moved) + 1

        facts, paragraph = matter(*moved, *acts, ruling=GRANT)

        after = compute_decision(facts, paragraph)
        assert_decision_follows_winner(before, after, pending[0], winner, paragraph)
        ruled = tuple(c.text for c in after.clauses if c.source is ClauseSource.RULING)
        is_settling = after.ruling and not after.ruling.verdict.postpones
        assert ruled == (after.ruling.clauses if is_settling else ())
        assert compute_decision(facts, replace(paragraph, deliberation=earlier)) == before
    assert list(decision_problems(facts, paragraph)) == []


def test_a_matter_is_decided_when_its_last_question_is_answered():
    referral = motion(1, MotionKind.REFERRAL_BACK, ending=REFERRED_BACK)
    acts = (referral, motion(2, MotionKind.REJECTION), finding(TODAY, referral))

    assert decided(*acts).ending == Ending()
    assert decided(*acts, finding(PROPOSAL, REJECTION)).ending == Ending(Outcome.DECIDED)
    assert decided(*acts, ballot(referral, TODAY, 3, 2)).ending == REFERRED_BACK


def test_a_ruling_can_be_entered_under_an_amendment_of_a_proposal_in_words():
    amendment = motion(1, MotionKind.AMENDMENT, "sänka beloppet")
    acts = (amendment, finding(amendment, PROPOSAL))
    facts, paragraph = matter(*acts)

    draft = with_ruling(paragraph.draft, compute_decision(facts, paragraph), grant(175))

    problems = decision_problems(*matter(*acts, draft=draft))
    assert [problem.code for problem in problems] == ["freeze.motion_without_ruling"]


def test_a_part_that_is_tabled_by_a_motion_and_as_the_outcome_is_tabled_once():
    tabling = motion(1, MotionKind.TABLING, keys=(2,), ending=TABLED)

    decision = decided(tabling, finding(tabling, TODAY), draft=DRAFT.with_postponement(TABLED, [2]))

    assert decision.texts == (PLAN, f"{TABLING} i den del som gäller att {BUDGET}", STAFF)


def test_the_words_of_a_motion_about_another_motion_count_when_its_side_wins():
    addition = motion(1, MotionKind.ADDITION, "följa upp")
    support = motion(2, MotionKind.APPROVAL, "det sker i maj", target_id=addition.id)
    against = motion(3, MotionKind.REJECTION, "det får vänta", target_id=addition.id)

    assert decided(addition, support, against, finding(addition, REJECTION)).unprinted_motions == (support,)
    assert decided(addition, support, against, finding(REJECTION, addition)).unprinted_motions == (against,)


def test_a_fallen_reconsideration_that_is_worded_as_proposed_is_not_printed_again():
    upheld = Confirmation("", "Helena", "Det tidigare beslutet står fast", upholds=True)

    fallen = matter(finding(REJECTION, PROPOSAL), draft=replace(DRAFT, confirmation=upheld))

    assert build_deliberation_context(*fallen)["yrkanden"] == []


def test_the_minutes_say_that_the_proposal_of_the_summons_was_withdrawn():
    context = build_deliberation_context(*matter(proposal=(), summoned_proposal=POINTS))

    assert context["yrkanden"] == ["Förslaget i kallelsen har dragits tillbaka före sammanträdet."]
