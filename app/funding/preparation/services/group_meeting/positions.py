"""The group's position on an application, from the amounts that are entered at its meeting (rule PREP)."""

from sqlalchemy.orm import Session

from app.funding.applications.domain.group_amounts import Share, derive_position, validate_share
from app.funding.applications.domain.states import Stance
from app.funding.applications.models import Preparation
from app.funding.preparation import queries
from app.funding.preparation.services.board.proposal_updates import following_position
from app.funding.preparation.services.group_meeting import meeting_page
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings.queries import find_proposal
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError


def save_share(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    version: int,
    share: Share,
    text: str = "",
    notes: str = "",
    is_final: bool = False,
    is_correction: bool = False,
) -> Preparation:
    """Store what was entered, and the position that follows from it.

    It is only a draft before the day of the meeting, and while it lacks the reasons that its stance
    needs. With ``is_final``, missing reasons are refused instead. So they are when a proposal follows the position.

    Raises:
        DomainError: on a year's amount; as ``rounds.set_position``.
    """
    round_ = rounds.lock_round_for_position(session, application_id, is_correction=is_correction)
    applied = queries.map_seen_years(session, [round_])[round_.id]
    validate_share(share, applied)
    stance, ore = derive_position(share, applied)
    if round_.position and round_.share == Share():  # from a release that stored no shares
        divisible = meeting_page.can_divide(round_.application, applied, round_.seen_answers)
        if share == meeting_page.read_share(round_, applied, divisible=divisible) and (
            text.strip() or stance is Stance.GRANT
        ):
            stance, ore, share = round_.position, round_.position_ore, Share()
    lacks_reasons = stance is not Stance.GRANT and not text.strip()
    is_followed = round_.position is not None and (is_correction or find_proposal(session, application_id) is not None)
    if _is_early(round_) or (lacks_reasons and not is_final and not is_followed):
        stance, ore = None, None
    if is_correction and stance is None:
        raise DomainError("preparation.position_missing")
    with following_position(session, actor, round_.application):
        return rounds.set_position(
            session,
            actor=actor,
            application_id=application_id,
            version=version,
            stance=stance,
            ore=ore,
            text=text,
            notes=notes,
            share=share,
            is_correction=is_correction,
        )


def is_stored(column: meeting_page.Column, share: Share, text: str, notes: str) -> bool:
    """Tell whether saving would change neither what was entered nor the position that follows from it."""
    round_ = column.round
    if (share, text.strip(), notes.strip()) != (column.share, round_.position_text, round_.notes):
        return False
    return _is_early(round_) or derive_position(share, column.applied) == (round_.position, round_.position_ore)


def _is_early(round_: Preparation) -> bool:
    return round_.position is None and (round_.meets_on or clock.today()) > clock.today()
