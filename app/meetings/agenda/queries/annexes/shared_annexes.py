"""List the files that a meeting has shared as annexes, in any version of its summons or afterwards.

A sent summons never changes, so an annex that is later removed or replaced stays readable until it is withdrawn.
"""

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from app.association.register.models import Record, RecordFile
from app.documents.files.domain import ERASED_SHA256
from app.documents.files.models import FileVersion
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.swedish import join_words
from app.meetings.agenda.domain.annexes.annex_withdrawal import AnnexStatus
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, is_agenda_shared
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, Summons, WithdrawnAnnex
from app.meetings.agenda.queries.items.agenda import list_annexes
from app.meetings.agenda.queries.meeting.meetings import AnnexRow, list_meetings_where
from app.meetings.agenda.queries.summons.sent_papers import find_sent_papers

Rows = Mapping[str, Collection[int]]
"""Row ids by table name."""


class SharedAnnex(NamedTuple):
    """A file as it was last shared. ``row.is_withdrawn`` is also set for a removed annex whose file is secret."""

    row: AnnexRow
    status: AnnexStatus
    versions: tuple[int, ...]  # the versions of the summons that list it
    is_in_newest: bool  # the newest version lists it

    @property
    def is_left_readable(self) -> bool:
        """Whether the annex is off the agenda but can still be read."""
        return self.status is not AnnexStatus.CURRENT and not self.row.is_withdrawn

    @property
    def version_words(self) -> str:
        return join_words(map(str, self.versions))

    def is_among(self, rows: Rows) -> bool:
        """Return whether ``rows`` has the annex's file or its agenda item."""
        is_file = self.row.file_version_id in rows.get(FileVersion.__tablename__, ())
        return is_file or self.row.item_id in rows.get(AgendaItem.__tablename__, ())


def list_shared_annexes(session: Session, meeting: Meeting, *, leaving: Collection[int] = ()) -> list[SharedAnnex]:
    """List the shared annexes by number, without erased ones.

    The files of every sent summons are collected, and each gets its status by comparison with the present agenda.
    Annexes with an id in ``leaving`` count as removed, so that the office can see the effect before it removes them.
    """
    if not is_agenda_shared(meeting.state, meeting.calendar_sequence):
        return []
    sent_versions = session.scalars(
        select(Summons.version)
        .where(Summons.meeting_id == meeting.id, Summons.file_version_id.is_not(None))
        .order_by(Summons.version)
    ).all()
    rows_by_file, versions_by_file = _collect_sent_annexes(session, meeting, sent_versions)
    on_agenda = {row.file_version_id: row for row in list_annexes(session, meeting.id) if row.id not in leaving}
    # Readers see the present agenda once it is closed for editing, or if there is no summons document to show.
    if meeting.state not in AGENDA_OPEN or not sent_versions:
        rows_by_file |= on_agenda

    # A file that is off the agenda was replaced if another version of its document is on it.
    document_ids: dict[int, int] = {}
    if rows_by_file.keys() - on_agenda.keys():
        document_ids = _map_document_ids(session, {*rows_by_file, *on_agenda})
    documents_on_agenda = {document_ids.get(file_id) for file_id in on_agenda}

    shared = []
    for file_id, row in rows_by_file.items():
        if file_id in on_agenda:
            status = AnnexStatus.CURRENT
        elif document_ids[file_id] in documents_on_agenda:
            status = AnnexStatus.REPLACED
        else:
            status = AnnexStatus.REMOVED
        versions = tuple(versions_by_file.get(file_id, ()))
        is_in_newest = bool(versions) and versions[-1] == sent_versions[-1]
        if row.sha256 != ERASED_SHA256:
            shared.append(SharedAnnex(row, status, versions, is_in_newest))
    return sorted(shared, key=lambda annex: (annex.row.number, annex.row.file_version_id))


def _collect_sent_annexes(
    session: Session, meeting: Meeting, sent_versions: Sequence[int]
) -> tuple[dict[int, AnnexRow], dict[int, list[int]]]:
    """Return two maps by file id: the annex as it was last sent, and the versions of the summons that list it."""
    rows_by_file: dict[int, AnnexRow] = {}
    versions_by_file: dict[int, list[int]] = {}
    for version in sent_versions:
        if sent := find_sent_papers(session, meeting, version):
            sent_rows = {row.file_version_id: row for row in (*sent.annexes, *sent.withdrawn)}
            rows_by_file |= sent_rows
            for file_id in sent_rows:
                versions_by_file.setdefault(file_id, []).append(sent.version)
    return rows_by_file, versions_by_file


def _map_document_ids(session: Session, file_ids: Collection[int]) -> dict[int, int]:
    statement = select(FileVersion.id, FileVersion.document_id).where(FileVersion.id.in_(file_ids))
    return {row.id: row.document_id for row in session.execute(statement)}


def list_withdrawn_file_ids(session: Session, meeting_id: int) -> set[int]:
    """Return the files that the office has withdrawn, and so can share again."""
    return set(session.scalars(select(WithdrawnAnnex.file_version_id).filter_by(meeting_id=meeting_id)))


def list_meetings_with(session: Session, rows: Rows) -> Sequence[Meeting]:
    """List the meetings that have, or have sent, any of these items or files."""
    file_ids = rows.get(FileVersion.__tablename__, ())
    item_ids = rows.get(AgendaItem.__tablename__, ())
    # A sent summons is registered, with its annexes, in the meeting's own case.
    cases_with_file = select(Record.case_id).join(RecordFile).where(RecordFile.file_version_id.in_(file_ids))
    with_item = select(AgendaItem.meeting_id).where(AgendaItem.id.in_(item_ids))
    with_annex = select(Annex.meeting_id).where(Annex.file_version_id.in_(file_ids))
    return list_meetings_where(
        session, or_(Meeting.case_id.in_(cases_with_file), Meeting.id.in_(with_item), Meeting.id.in_(with_annex))
    )


def lock_unsent_summons_emails(session: Session, meeting_id: int) -> Sequence[OutboxMessage]:
    """Lock the unsent e-mails of a meeting's summonses. That includes failed ones, which can be retried."""
    statement = select(OutboxMessage).where(
        OutboxMessage.subject_type == Summons.__tablename__,
        OutboxMessage.subject_id.in_(select(Summons.id).filter_by(meeting_id=meeting_id)),
        OutboxMessage.sent_at.is_(None),
    )
    return session.scalars(statement.order_by(OutboxMessage.id).with_for_update()).all()
