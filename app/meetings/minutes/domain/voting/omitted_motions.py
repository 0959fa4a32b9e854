"""Find winning motions whose own words the decision leaves out. Pure."""

from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.facts import MotionFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import MotionKind
from app.meetings.minutes.domain.voting import motions
from app.meetings.minutes.domain.voting.question_results import Standing


def list_unprinted_motions(
    paragraph: ParagraphFacts, standing: Standing, *, is_set_aside: bool
) -> tuple[MotionFacts, ...]:
    """List the motions on the winning side whose text is not printed as an att-sats.

    "Bifall, om lokalen är klar" wins as a plain approval, so the secretary is asked about its words.
    """
    worded = [motion for motion in paragraph.deliberation.active_motions if motion.text]
    if is_set_aside:
        worded = [motion for motion in worded if motion.kind in motions.POSTPONING]
    return tuple(motion for motion in worded if _has_won_unprinted(motion, standing))


def _has_won_unprinted(motion: MotionFacts, standing: Standing) -> bool:
    """Check whether a motion has won, while the decision is worded without its text."""
    if motion.kind is MotionKind.ADDITION:
        return False  # its text is printed, as a condition or an att-sats
    if motion.kind is MotionKind.AMENDMENT and motion.ruling is None:
        return False  # its text is printed in the place of the parts that it amends
    return _has_won(motion, standing)


def _has_won(motion: MotionFacts, standing: Standing) -> bool:
    """Check whether the board has decided as a motion asked."""
    adopted_ids = {adopted.id for adopted in standing.adopted}
    if motion.kind in motions.POSTPONING or motion.kind is MotionKind.AMENDMENT:
        return motion.id in adopted_ids
    is_approval = motion.kind is MotionKind.APPROVAL
    if motion.target_id is not None:  # it approves or rejects another motion, and so shares or opposes its fate
        is_target_adopted = motion.target_id in adopted_ids
        return is_target_adopted if is_approval else not is_target_adopted
    if is_approval:  # it approves the proposal, whose ruling must then be left as it was
        is_ruling_replaced = any(motions.overlap(each.keys, [RULING_KEY]) for each in standing.replacing)
        return not standing.rejected and not is_ruling_replaced
    return standing.rejected or motion.id in adopted_ids  # it rejects the proposal, or parts of it
