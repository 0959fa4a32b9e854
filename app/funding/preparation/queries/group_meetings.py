"""Queries about a preparatory group's meetings, and their reports (``file_version``), which queue for the board."""

from collections.abc import Collection, Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy import Select, exists, func, select
from sqlalchemy.orm import Session, joinedload

from app.funding.applications.models import Application, Collaborator, GroupMeeting, Preparation
from app.funding.applications.queries import WORKS_ON
from app.funding.preparation.domain import SendingKind
from app.funding.preparation.models import GroupSending, ReportMatter
from app.funding.preparation.queries import list_groups
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.models import AgendaItem, WaitingMatter

HAS_NOTES = exists().where(GroupSending.meeting_id == GroupMeeting.id, GroupSending.kind == SendingKind.NOTES)


def list_latest_reports(session: Session, *, until: date) -> list[GroupMeeting]:
    """Return each current group's latest meeting with a report, on or before a day."""
    with_report = select(GroupMeeting).where(GroupMeeting.file_version_id.is_not(None), GroupMeeting.held_on <= until)
    latest = (
        session.scalar(with_report.filter_by(body_id=body.id).order_by(GroupMeeting.held_on.desc()).limit(1))
        for body in list_groups(session)
    )
    return [meeting for meeting in latest if meeting is not None]


def list_report_provisions(session: Session, meeting: GroupMeeting) -> list[str]:
    """List the provisions by which a group's report is secret."""
    grounds = secrecy.list_grounds_of(session, secrecy.FILES, meeting.file_version_id or 0)
    return sorted({ground.provision for ground in grounds})


def list_group_meetings(session: Session, body_ids: Collection[int] | None = None) -> Sequence[GroupMeeting]:
    """Return the groups' meetings, the latest first; with ``body_ids``, only those groups'."""
    statement = select_meetings().order_by(GroupMeeting.held_on.desc(), GroupMeeting.id.desc())
    if body_ids is not None:
        statement = statement.where(GroupMeeting.body_id.in_(body_ids))
    return session.scalars(statement).all()


def select_meetings() -> Select[GroupMeeting]:
    return select(GroupMeeting).options(joinedload(GroupMeeting.body), joinedload(GroupMeeting.file_version))


class CalendarRow(NamedTuple):
    meeting: GroupMeeting
    matters: int  # the number of applications at the meeting
    has_notes: bool


def list_calendar_rows(session: Session, since: date) -> list[CalendarRow]:
    """List all groups' meetings from a day on, in one statement."""
    rows = execute(session, _select_calendar_rows(since=since))
    return [CalendarRow(row.GroupMeeting, row.matters, row.has_notes) for row in rows]


@prepared
def _select_calendar_rows(*, since: date) -> Statement:
    matters = select(func.count()).where(Preparation.meeting_id == GroupMeeting.id).scalar_subquery()
    statement = select(GroupMeeting, matters.label("matters"), HAS_NOTES.label("has_notes"))
    return statement.options(joinedload(GroupMeeting.body)).where(GroupMeeting.held_on >= since)


def get_group_meeting(session: Session, meeting_id: int) -> GroupMeeting:
    """Return one group meeting with its body; raises NotFound."""
    return db.or_404(session.scalar(select_meetings().where(GroupMeeting.id == meeting_id)))


def lock_group_meeting(session: Session, meeting_id: int) -> GroupMeeting:
    """Return one group meeting, locked until the commit; raises NotFound."""
    session.flush()
    statement = select(GroupMeeting).filter_by(id=meeting_id).with_for_update()
    return db.or_404(session.scalar(statement.execution_options(populate_existing=True)))


def list_meetings_since(session: Session, body_ids: Collection[int], day: date) -> Sequence[GroupMeeting]:
    """List some groups' meetings on or after a day, the earliest first."""
    statement = select_meetings().where(
        GroupMeeting.body_id.in_(body_ids), GroupMeeting.held_on >= day, ~GroupMeeting.is_cancelled
    )
    return session.scalars(statement.order_by(GroupMeeting.held_on, GroupMeeting.id)).all()


def map_writer_names(session: Session, application_ids: Collection[int]) -> dict[int, list[str]]:
    """Map each application's id to the names of the people who write it for the applicant."""
    statement = (
        select(Application.id, Collaborator).join(Collaborator, WORKS_ON).where(Application.id.in_(application_ids))
    )
    names: dict[int, list[str]] = {application_id: [] for application_id in application_ids}
    for application_id, row in session.execute(
        statement.order_by(Collaborator.id).options(joinedload(Collaborator.person))
    ):
        names[application_id].append(row.person.name)
    return names


def find_report_matter(session: Session, meeting_id: int) -> WaitingMatter | None:
    """Return the entry of a group meeting's report in the board's queue, also once it is taken up or dropped."""
    return session.scalar(select(WaitingMatter).join(ReportMatter).where(ReportMatter.group_meeting_id == meeting_id))


def find_meeting_of_report_matter(session: Session, waiting_id: int) -> GroupMeeting | None:
    return session.scalar(select(GroupMeeting).join(ReportMatter).where(ReportMatter.waiting_matter_id == waiting_id))


def list_reporting_meetings(session: Session, board_meeting_id: int) -> Sequence[GroupMeeting]:
    """List the group meetings whose reports are on an agenda."""
    query = select(GroupMeeting).join(ReportMatter).join(WaitingMatter)
    query = query.join(AgendaItem, WaitingMatter.agenda_item_id == AgendaItem.id)
    return session.scalars(query.where(AgendaItem.meeting_id == board_meeting_id).order_by(GroupMeeting.id)).all()


def find_report_item(session: Session, meeting_id: int) -> AgendaItem | None:
    """Return the agenda item that has taken up a group meeting's report."""
    return session.scalar(
        select(AgendaItem)
        .join(WaitingMatter, WaitingMatter.agenda_item_id == AgendaItem.id)
        .join(ReportMatter, ReportMatter.waiting_matter_id == WaitingMatter.id)
        .where(ReportMatter.group_meeting_id == meeting_id)
        .options(joinedload(AgendaItem.meeting))
    )


def find_group_meeting_on(session: Session, *, body_id: int, held_on: date) -> GroupMeeting | None:
    """Return a group's meeting of a day, or None."""
    return session.scalar(select(GroupMeeting).where(GroupMeeting.body_id == body_id, GroupMeeting.held_on == held_on))
