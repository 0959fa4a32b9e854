"""Decide whether the minutes print a §'s proposal above its decision, which they do when the two differ. Pure."""

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts


def list_printed_proposal(paragraph: ParagraphFacts) -> list[str]:
    """Return the proposed att-satser that the decision does not repeat word for word.

    Routine items, such as the opening, print none. Nor does a § where the secretary says that only the wording differs.
    ``summoned_proposal`` is set only if the proposal was changed after the summons. It has the summons's att-satser,
    which are then all printed.
    """
    if paragraph.draft.is_reworded and not _is_contested(paragraph):
        return []
    if paragraph.summoned_proposal is not None:
        return [*paragraph.summoned_proposal]
    if not paragraph.clauses or paragraph.standing is not StandingPart.NONE:
        return []
    return [clause for clause in paragraph.proposal if clause not in paragraph.clauses]


def may_be_reworded(facts: MinutesFacts, paragraph: ParagraphFacts) -> bool:
    """Return whether the decision might be just the proposal in other words, so that the secretary should be asked.

    That needs a hand-typed att-sats that is not in the proposal. A postponement, rejection or withdrawal
    (``replaces_all``) is no rewording. Nor is a changed *ruling*, the structured outcome and amount of an application.
    """
    printed = list_printed_proposal(paragraph)
    decision = compute_decision(facts, paragraph)
    if not printed or _is_contested(paragraph) or decision.postponements or decision.replaces_all:
        return False
    proposal = paragraph.summoned_proposal or paragraph.proposal
    rulings = filter(None, (paragraph.proposed_ruling, decision.ruling))
    for ruling in rulings:
        if not all(text in proposal and text in decision.texts for text in ruling.clauses):
            return False
    return any(clause.text not in proposal for clause in decision.typed)


def _is_contested(paragraph: ParagraphFacts) -> bool:
    """Return whether motions, votes or reservations refer to the proposal, which must then be printed."""
    acts = paragraph.deliberation
    return bool(acts.active_motions or acts.ballots or any(dissent.is_for_proposal for dissent in acts.dissents))
