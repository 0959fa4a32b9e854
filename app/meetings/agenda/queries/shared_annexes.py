"""Every file that a meeting has shared as an annex, in any version of the summons or after it."""

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from app.association.register.models import Record, RecordFile
from app.documents.files.domain import ERASED_SHA256
from app.documents.files.models import FileVersion
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.swedish import join_words
from app.meetings.agenda.domain import AGENDA_OPEN, is_agenda_shared
from app.meetings.agenda.domain.withdrawing import Standing
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, Summons, WithdrawnAnnex
from app.meetings.agenda.queries.agenda import list_annexes
from app.meetings.agenda.queries.meetings import AnnexRow, list_meetings_where
from app.meetings.agenda.queries.sent import find_sent_papers

Rows = Mapping[str, Collection[int]]


class SharedAnnex(NamedTuple):
    """A file as it was last shared. ``row.is_withdrawn`` also holds where a mark has closed a removed one."""

    row: AnnexRow
    standing: Standing
    versions: tuple[int, ...]  # of the summonses that have it
    is_in_newest: bool

    @property
    def is_left_readable(self) -> bool:
        return self.standing is not Standing.CURRENT and not self.row.is_withdrawn

    @property
    def version_words(self) -> str:
        return join_words(map(str, self.versions))

    def is_among(self, rows: Rows) -> bool:
        is_file = self.row.file_version_id in rows.get(FileVersion.__tablename__, ())
        return is_file or self.row.item_id in rows.get(AgendaItem.__tablename__, ())


def list_shared_annexes(session: Session, meeting: Meeting, *, leaving: Collection[int] = ()) -> list[SharedAnnex]:
    """List them by number. The annexes with the ids in ``leaving`` count as removed."""
    if not is_agenda_shared(meeting.state, meeting.calendar_sequence):
        return []
    rows: dict[int, AnnexRow] = {}
    versions: dict[int, list[int]] = {}
    sent_versions = session.scalars(
        select(Summons.version)
        .where(Summons.meeting_id == meeting.id, Summons.file_version_id.is_not(None))
        .order_by(Summons.version)
    ).all()
    for sent in filter(None, (find_sent_papers(session, meeting, version) for version in sent_versions)):
        for file_id, row in {row.file_version_id: row for row in (*sent.annexes, *sent.withdrawn)}.items():
            rows[file_id] = row
            versions.setdefault(file_id, []).append(sent.version)
    current = {row.file_version_id: row for row in list_annexes(session, meeting.id) if row.id not in leaving}
    if meeting.state not in AGENDA_OPEN or not sent_versions:
        rows |= current
    documents = _map_document_ids(session, {*rows, *current}) if rows.keys() - current.keys() else {}
    current_documents = {documents.get(file_id) for file_id in current}
    shared = []
    for file_id, row in rows.items():
        if file_id in current:
            standing = Standing.CURRENT
        else:
            standing = Standing.REPLACED if documents[file_id] in current_documents else Standing.REMOVED
        own_versions = tuple(versions.get(file_id, ()))
        is_in_newest = bool(own_versions) and own_versions[-1] == sent_versions[-1]
        if row.sha256 != ERASED_SHA256:
            shared.append(SharedAnnex(row, standing, own_versions, is_in_newest))
    return sorted(shared, key=lambda annex: (annex.row.number, annex.row.file_version_id))


def _map_document_ids(session: Session, file_ids: Collection[int]) -> dict[int, int]:
    statement = select(FileVersion.id, FileVersion.document_id).where(FileVersion.id.in_(file_ids))
    return {row.id: row.document_id for row in session.execute(statement)}


def list_withdrawn_file_ids(session: Session, meeting_id: int) -> set[int]:
    """Return the files that the office has withdrawn, and so can share again."""
    return set(session.scalars(select(WithdrawnAnnex.file_version_id).filter_by(meeting_id=meeting_id)))


def list_meetings_with(session: Session, rows: Rows) -> Sequence[Meeting]:
    """List the meetings that have, or have sent, any of these items or files."""
    file_ids = rows.get(FileVersion.__tablename__, ())
    registered = select(Record.case_id).join(RecordFile).where(RecordFile.file_version_id.in_(file_ids))
    holders = (
        select(AgendaItem.meeting_id).where(AgendaItem.id.in_(rows.get(AgendaItem.__tablename__, ()))),
        select(Annex.meeting_id).where(Annex.file_version_id.in_(file_ids)),
    )
    return list_meetings_where(session, or_(Meeting.case_id.in_(registered), *map(Meeting.id.in_, holders)))


def lock_unsent_summons_emails(session: Session, meeting_id: int) -> Sequence[OutboxMessage]:
    """Lock the e-mails of a meeting's summonses that have not left. A failed one can be tried again."""
    statement = select(OutboxMessage).where(
        OutboxMessage.subject_type == Summons.__tablename__,
        OutboxMessage.subject_id.in_(select(Summons.id).filter_by(meeting_id=meeting_id)),
        OutboxMessage.sent_at.is_(None),
    )
    return session.scalars(statement.order_by(OutboxMessage.id).with_for_update()).all()
