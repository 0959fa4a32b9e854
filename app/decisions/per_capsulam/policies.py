"""Who may read, prepare and answer questions per capsulam."""

from app.decisions.per_capsulam.domain import PcState, answers_for_place
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.kernel.core.actor import Actor, is_auditor, is_board, is_office, is_signed_in, permission


def is_sent(_actor: Actor | None, obj: object | None) -> bool:
    """Permission predicate: the question has been sent."""
    return not isinstance(obj, PerCapsulamDecision) or obj.sent_at is not None


def is_asked(actor: Actor | None, obj: object | None) -> bool:
    """Permission predicate: the actor holds a place on a question that awaits answers."""
    if actor is None or not isinstance(obj, PerCapsulamDecision):
        return actor is not None
    own_places = [voter for voter in obj.holders if voter.person_id == actor.person_id]
    roles = [role for role, body_id in actor.seats if body_id == obj.body_id]
    return obj.state is PcState.ASKED and any(answers_for_place(roles, called_in=voter.serves) for voter in own_places)


READ_PER_CAPSULAM = permission("per_capsulam.read", is_office, (is_board, is_sent), (is_auditor, is_sent))
# Follow the link in an e-mail; a voter whose seat has ended gets an explanation.
FOLLOW_PER_CAPSULAM = permission("per_capsulam.follow", is_signed_in)
PREPARE_PER_CAPSULAM = permission("per_capsulam.prepare", is_office)
ANSWER_PER_CAPSULAM = permission("per_capsulam.answer", (is_board, is_asked))
