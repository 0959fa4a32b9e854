"""Pass an application from a group that has taken its position to the next group."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Preparation
from app.funding.applications.queries import get_application_for_update
from app.funding.preparation import queries
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.board import agenda, send_to_board
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain.ruling import normalise_ruling
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import memo

if TYPE_CHECKING:
    from app.association.organisation.models import Body

_PASSABLE = frozenset({ApplicationState.IN_PREPARATION, ApplicationState.READY_FOR_BOARD, ApplicationState.ON_AGENDA})


def list_next_groups(session: Session, latest: Preparation | None) -> list[Body]:
    """List the groups that can follow the ``latest`` round. Its own group can if the application has changed since."""
    if latest is None or latest.position is None or latest.application.state not in _PASSABLE:
        return []
    groups = memo.memoize(session, "preparatory groups", lambda: queries.list_groups(session))
    return [group for group in groups if group.id != latest.body_id or latest.is_outdated]


def pass_on(session: Session, *, actor: Actor, application_id: int, body_id: int) -> Preparation:
    """Start a round at the group's next planned meeting, with written opinions if the last round had them.

    Raises:
        DomainError: ``preparation.cannot_pass_on``, ``board.meeting_begun``; as ``rounds.assign_to_group``.
    """
    application = get_application_for_update(session, application_id)
    latest = queries.find_latest_round(session, application_id)
    if latest is None or body_id not in [group.id for group in list_next_groups(session, latest)]:
        raise DomainError("preparation.cannot_pass_on")
    # Step the application back, one state at a time, until it is in preparation.
    if application.state is ApplicationState.ON_AGENDA:
        agenda.take_off_agenda(session, actor=actor, application_id=application_id)
    if application.state is ApplicationState.READY_FOR_BOARD:
        rounds.reopen_preparation(session, actor=actor, application_id=application_id)
    _drop_drafted_proposal(session, latest)
    planned = meeting_queries.list_meetings_since(session, [body_id], clock.today())
    # Skip the meeting that took the last position, and any that already has its report (``file_version_id``).
    days = [meeting.held_on for meeting in planned if meeting is not latest.meeting and not meeting.file_version_id]
    (round_,) = rounds.assign_together(
        session,
        actor=actor,
        application_ids=[application_id],
        body_id=body_id,
        meets_on=min(days, default=None),
        due_on=None,
        meeting_only=latest.meeting_only,
    )
    return round_


def _drop_drafted_proposal(session: Session, round_: Preparation) -> None:
    """Delete a proposed ruling that only repeats the group's position.

    If it stayed, it would count as the office's own proposal, and the next group's position would not replace it.
    """
    proposal = ruling_queries.find_proposal(session, round_.application_id)
    lines = ruling_queries.list_applied_lines(session, round_.application_id)
    drafted = normalise_ruling(send_to_board.draft_ruling(session, round_), lines)
    if proposal and ruling_queries.read_ruling(proposal) == drafted:
        session.delete(proposal)
