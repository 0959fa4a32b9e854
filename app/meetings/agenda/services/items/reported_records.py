"""Report a record from the register to the board, cancel the report, and update it when the record changes.

A report is a ``WaitingMatter``, which waits in the queue until a meeting takes it up. A cancelled report keeps its row,
with ``dropped_at`` set. ``reported_item.py`` edits the agenda item that shows the reports.
"""

from collections.abc import Collection
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_board
from app.association.register.services.followers import FormerRecord
from app.association.register.services.records import set_record_public
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items import reported_records
from app.meetings.agenda.domain.items.agenda import ItemKind, Origin, WaitingReason
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, UNSENT
from app.meetings.agenda.models import AgendaItem, Meeting, WaitingMatter
from app.meetings.agenda.queries.items.reported_records import list_records_of_file, lock_reports
from app.meetings.agenda.services.items import reported_item, waiting_matters

if TYPE_CHECKING:
    from app.association.register.models import Record

_record_audit = audit_log.Recorder("reported")


def report_record(
    session: Session, *, actor: Actor | None, record: Record, meeting_id: int | None, approves_title: bool = False
) -> None:
    """Put a record on a meeting's agenda, or without a meeting in the queue. One already on an agenda stays there."""
    session.refresh(record, with_for_update={"of": type(record)})
    if record.erased_at or record.struck_at:
        raise DomainError("reported.record_gone")
    if approves_title:  # until the title is approved, the agenda cites the record only by its number
        set_record_public(session, actor, record, is_public=True)
    is_reported = any(matter.dropped_at is None for matter in lock_reports(session, [record.id]))
    # If the record has been reported before, this returns that matter, even if it has been dropped.
    matter = waiting_matters.enqueue_matter(
        session,
        actor=actor,
        body_id=get_board(session).id,
        reason=WaitingReason.NOTIFICATION,
        kind=ItemKind.NOTIFICATION,
        heading=reported_records.name_record(record.number),
        origin=Origin(record_id=record.id),
    )
    if not is_reported:
        matter.dropped_at = None
        _record_audit(session, actor, record.case, "added", f"anmälde handlingen {record.number} till styrelsen")
    if meeting_id and matter.waits:
        waiting_matters.take_up_matter(
            session, actor=actor, meeting=queries.get_meeting(session, meeting_id), waiting_id=matter.id
        )


def take_up_records(session: Session, *, actor: Actor | None, meeting: Meeting) -> None:
    """Put all waiting records on a meeting's agenda."""
    for matter in queries.list_waiting_matters(session, body_id=meeting.body_id, day=meeting.day):
        if matter.record_id:
            waiting_matters.take_up_matter(session, actor=actor, meeting=meeting, waiting_id=matter.id)


def take_back_report(session: Session, *, actor: Actor | None, record: Record) -> None:
    """Take a record off the agenda and out of the queue, unless its meeting has opened. Safe to call twice."""
    for matter in lock_reports(session, [record.id]):
        item = _lock_item(session, matter)
        if item and item.meeting.state not in AGENDA_OPEN:
            raise DomainError("reported.meeting_opened")
        if matter.dropped_at is None:
            _drop(session, actor, matter, item)
            _record_audit(
                session, actor, record.case, "taken_back", f"återkallade anmälan av handlingen {record.number}"
            )


def replace_unsent_report(session: Session, former_file_id: int, file_id: int) -> None:
    """Report a corrected file's record in place of the former one's, unless a summons has already carried that."""
    former_ids = [record.id for record in list_records_of_file(session, former_file_id)]
    for matter in lock_reports(session, former_ids):
        item = _lock_item(session, matter)
        if matter.dropped_at is None and (item is None or item.meeting.state in UNSENT):
            meeting_id = item.meeting_id if item else None
            report_record(session, actor=None, record=list_records_of_file(session, file_id)[0], meeting_id=meeting_id)
            _drop(session, None, matter, item)


def on_records_ended(session: Session, actor: Actor | None, record_ids: Collection[int]) -> None:
    """Drop the reports of records that have been erased or voided."""
    for matter in lock_reports(session, record_ids):
        _drop(session, actor, matter, _lock_item(session, matter))


def on_record_changed(session: Session, actor: Actor | None, record: Record, former: FormerRecord) -> None:
    """Point the report at a corrected or moved record, and update its agenda item if that may still change."""
    # A new number alone is not worth a revised summons, since the old number still leads to the record.
    has_same_title = record.content == former.content
    editable_states = UNSENT if has_same_title else AGENDA_OPEN  # the latter includes summoned meetings
    for matter in lock_reports(session, [former.id]):
        matter.record = record
        session.flush()
        item = _lock_item(session, matter)
        if item and item.meeting.state in editable_states:
            reported_item.reword_record(session, actor, item, matter, former)


def _lock_item(session: Session, matter: WaitingMatter) -> AgendaItem | None:
    if matter.agenda_item_id is None:
        return None
    item = session.get_one(AgendaItem, matter.agenda_item_id)
    queries.lock_meeting(session, item.meeting_id)
    return item


def _drop(session: Session, actor: Actor | None, matter: WaitingMatter, item: AgendaItem | None) -> None:
    """Mark a report as dropped and remove it from its item. The item of an opened meeting is left as it is."""
    matter.dropped_at = matter.dropped_at or clock.now()
    if item and item.meeting.state in AGENDA_OPEN:
        matter.agenda_item_id = None
        reported_item.strike_record(session, actor, item, matter)
        reported_item.remove_if_empty(session, actor, item)
