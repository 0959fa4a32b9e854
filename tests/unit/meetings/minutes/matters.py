"""Builders for a § with a proposal and its motions, propositions and ballots."""

from dataclasses import replace

from app.association.register.domain.rulings import MatterRuling, Verdict
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_draft import draft_from_proposal
from app.meetings.minutes.domain.facts import BallotFacts, Deliberation, MotionFacts, Option, PropositionFacts
from app.meetings.minutes.domain.terms import MotionKind, OptionKind
from tests.unit.meetings.minutes.people import KARIN, board, minutes, paragraph

PLAN, BUDGET, STAFF = POINTS = ("godkänna planen", "anta budgeten", "anställa en samordnare")
REFUSAL = MatterRuling(Verdict.REJECT, {}, ("avslå ansökan",))


def grant(kronor):
    return MatterRuling(Verdict.ADOPT, {"ore": kronor * 100}, (f"bevilja {kronor} kr",))


def motion(number, kind: MotionKind, text="", *, by=KARIN, **values):
    return MotionFacts(number, kind, (by,), text, **values)


def option(side):
    """Return a motion as an option; any other option as it is."""
    return Option(OptionKind.MOTION, side.id) if isinstance(side, MotionFacts) else side


def finding(winner, loser, **values):
    return PropositionFacts(0, winner=option(winner), loser=option(loser), **values)


def ballot(yes, no, yes_count, no_count, **values):
    counts = {"yes_count": yes_count, "no_count": no_count}
    return BallotFacts(0, secret=True, yes=option(yes), no=option(no), **counts, **values)


def matter(*acts, proposal=POINTS, ruling=None, draft=None, **values):
    """Build minutes with one § where these acts took place in order, and return both.

    The decision is stored as the services would store it.
    """
    motions, propositions, ballots = [], [], []
    for number, act in enumerate(acts, start=1):
        if isinstance(act, MotionFacts):
            motions.append(act)
        elif isinstance(act, PropositionFacts):
            propositions.append(replace(act, id=number))
        else:
            ballots.append(replace(act, id=number, put_before=len(propositions)))
    proposal = (*(ruling.clauses if ruling else ()), *proposal)
    entered = paragraph(
        1,
        proposal=proposal,
        proposed_ruling=ruling,
        stored_draft=draft or draft_from_proposal(proposal, ruling),
        deliberation=Deliberation(tuple(motions), tuple(propositions), tuple(ballots)),
        **values,
    )
    decision = compute_decision(minutes(board(), paragraphs=[entered]), entered)
    stored = replace(
        entered,
        clauses=decision.texts,
        ruling=decision.ruling,
        outcome=decision.ending.outcome,
        outcome_reason=decision.ending.reason,
        tabled_until=decision.ending.until,
    )
    return minutes(board(), paragraphs=[stored]), stored
