"""Queries about records in the register that the office reports to the board, for its information.

Each such record has a ``WaitingMatter``, which waits for a meeting and then points at the agenda item "Meddelanden".
If the report is cancelled, the row stays and gets ``dropped_at``.
"""

from collections.abc import Collection, Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation.queries import get_board
from app.association.register.models import Record, RecordFile
from app.kernel.core import clock
from app.meetings.agenda.domain.items.reported_records import describe_report
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, WaitingMatter, WithdrawnAnnex
from app.meetings.agenda.queries.meeting.meetings import list_meetings_where


def lock_reports(session: Session, record_ids: Collection[int]) -> Sequence[WaitingMatter]:
    """Lock and return the records' waiting matters, including those whose report has been cancelled."""
    statement = select(WaitingMatter).where(WaitingMatter.record_id.in_(record_ids)).order_by(WaitingMatter.id)
    return session.scalars(statement.with_for_update().execution_options(populate_existing=True)).all()


def list_records_of_file(session: Session, file_id: int) -> Sequence[Record]:
    statement = select(Record).join(RecordFile).where(RecordFile.file_version_id == file_id)
    return session.scalars(statement.order_by(Record.id)).all()


def map_meetings(session: Session, record_ids: Collection[int]) -> dict[int, Meeting | None]:
    """Map each reported record's id to the meeting that has it on its agenda, or to None while it waits for one."""
    statement = (
        select(WaitingMatter.record_id, Meeting)
        .outerjoin(AgendaItem, AgendaItem.id == WaitingMatter.agenda_item_id)
        .outerjoin(Meeting, Meeting.id == AgendaItem.meeting_id)
        .where(WaitingMatter.record_id.in_(record_ids), WaitingMatter.dropped_at.is_(None))
    )
    return {row.record_id: row.Meeting for row in session.execute(statement)}


def map_notes(session: Session, record_ids: Collection[int]) -> dict[int, str]:
    """Map each reported record's id to a sentence on its status."""
    meetings = map_meetings(session, record_ids)
    return {record_id: describe_report(meeting.held_on if meeting else None) for record_id, meeting in meetings.items()}


def list_coming_meetings(session: Session) -> Sequence[Meeting]:
    is_coming = Meeting.state.in_(sorted(AGENDA_OPEN)) & (Meeting.held_on >= clock.today())
    return list_meetings_where(session, Meeting.body_id == get_board(session).id, is_coming)


def list_own_annexes(session: Session, item: AgendaItem, matter: WaitingMatter) -> Sequence[Annex]:
    """List the item's annexes that belong to the matter's record, and to no other record reported in the item."""
    others = select(WaitingMatter.record_id).filter_by(agenda_item_id=item.id).where(WaitingMatter.id != matter.id)
    file_ids = select(RecordFile.file_version_id)
    statement = select(Annex).where(
        Annex.agenda_item_id == item.id,
        Annex.file_version_id.in_(file_ids.where(RecordFile.record_id == matter.record_id)),
        Annex.file_version_id.not_in(file_ids.where(RecordFile.record_id.in_(others))),
    )
    return session.scalars(statement.order_by(Annex.number)).all()


def is_withdrawn_annex(session: Session, file_id: int) -> bool:
    """Return whether the office has withdrawn the file from an agenda that still lists it."""
    statement = select(Annex.id).join(WithdrawnAnnex, WithdrawnAnnex.meeting_id == Annex.meeting_id)
    is_file = (Annex.file_version_id == file_id) & (WithdrawnAnnex.file_version_id == file_id)
    return session.scalar(statement.where(is_file).limit(1)) is not None
