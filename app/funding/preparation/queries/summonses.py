"""Queries about the summons to a group's meeting: its points (agenda items), guests and recipients.

A *sending* (``GroupSending``) is one e-mailed version of a meeting's summons, cancellation, notes or report.
"""

from collections.abc import Sequence
from datetime import date, timedelta

from sqlalchemy import Select, and_, exists, or_, select
from sqlalchemy.orm import Session, joinedload

from app.association.register.models import Case
from app.funding.applications.models import Application, GroupMeeting, Preparation
from app.funding.preparation.domain import SendingKind
from app.funding.preparation.models import GroupGuest, GroupPoint, GroupRecipient, GroupSending, PointFile
from app.funding.preparation.queries import is_confidential
from app.funding.preparation.queries.group_meetings import HAS_NOTES, select_meetings
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.mail.outbox import OutboxMessage

NOTES_TASK_TERM = timedelta(days=30)  # for this long after a meeting, the office is reminded to send the notes


def list_points(session: Session, meeting_id: int) -> list[GroupPoint]:
    with_files = joinedload(GroupPoint.files).joinedload(PointFile.file_version)
    statement = select(GroupPoint).filter_by(meeting_id=meeting_id).order_by(GroupPoint.position)
    return list(session.scalars(statement.options(with_files)).unique())


def list_point_files(session: Session, meeting_id: int) -> list[PointFile]:
    return [
        file for point in list_points(session, meeting_id) for file in point.files if not file.file_version.is_erased
    ]


def select_point_file_ids() -> Select[int]:
    return select(PointFile.file_version_id)


def list_case_numbers(session: Session, meeting_id: int) -> Sequence[str]:
    """List the case numbers of a meeting's applications."""
    statement = select(Case.number).select_from(Preparation).join(Preparation.application).join(Application.case)
    return session.scalars(statement.where(Preparation.meeting_id == meeting_id).order_by(Preparation.id)).all()


def list_guests(session: Session, meeting_id: int) -> Sequence[GroupGuest]:
    return session.scalars(select(GroupGuest).filter_by(meeting_id=meeting_id).order_by(GroupGuest.id)).all()


def find_sending(session: Session, meeting_id: int, *kinds: SendingKind) -> GroupSending | None:
    """Return a meeting's latest sending of any of these kinds."""
    statement = select(GroupSending).where(GroupSending.meeting_id == meeting_id, GroupSending.kind.in_(kinds))
    return session.scalar(statement.order_by(GroupSending.id.desc()).limit(1))


def find_summons(session: Session, meeting_id: int) -> GroupSending | None:
    """Return the latest summons that was sent, or None if a cancellation was sent after it."""
    latest = find_sending(session, meeting_id, SendingKind.SUMMONS, SendingKind.CANCELLATION)
    return latest if latest and latest.kind is SendingKind.SUMMONS else None


def is_email_outdated(session: Session, message: OutboxMessage) -> bool:
    """Return whether something newer has been sent about the e-mail's meeting, or the meeting has changed day."""
    if message.subject_type != GroupSending.__tablename__:
        return False
    sending = session.get_one(GroupSending, message.subject_id)
    kinds = {*SendingKind} - {SendingKind.REPORT} | {sending.kind}  # the report does not replace the notes
    return (
        sending is not find_sending(session, sending.meeting_id, *kinds) or sending.held_on != sending.meeting.held_on
    )


def names_confidential_application(session: Session, message: OutboxMessage) -> bool:
    """Return whether a summons names an application that has been marked as confidential since it was queued."""
    if message.subject_type != GroupSending.__tablename__:
        return False
    prepared_now = session.scalars(select(Application).join(Preparation).where(Preparation.closed_at.is_(None)))
    return any(is_confidential(session, row) for row in prepared_now if f". {row.title}, dnr " in message.body)


def find_recipient(session: Session, token_hash: str) -> GroupRecipient | None:
    return session.scalar(select(GroupRecipient).filter_by(token_hash=token_hash))


def list_summoned_meetings(session: Session, today: date) -> Sequence[GroupMeeting]:
    """List the summoned meetings that are still to come, and the recent ones whose notes have yet to be sent."""
    return execute(session, _select_summoned(today=today, since=today - NOTES_TASK_TERM)).scalars().all()


@prepared
def _select_summoned(*, today: date, since: date) -> Statement:
    """Select each summoned meeting that is coming, or was held lately with points and has no notes sent."""
    lacks_notes = and_(
        GroupMeeting.held_on >= since,
        ~GroupMeeting.is_cancelled,
        exists().where(GroupPoint.meeting_id == GroupMeeting.id),
        ~HAS_NOTES,
    )
    is_summoned = GroupMeeting.calendar_sequence > 0  # it grows with each calendar invitation or cancellation
    return select_meetings().where(is_summoned, or_(GroupMeeting.held_on >= today, lacks_notes))
