"""Files in the index: which are to be read, and how far the worker has come."""

from collections.abc import Collection, Sequence
from datetime import date
from itertools import groupby
from operator import attrgetter
from typing import NamedTuple

from sqlalchemy import CompoundSelect, Select, and_, func, select, union
from sqlalchemy.orm import Session

from app.association.register.models import Case, Record, RecordFile
from app.documents.file_text.domain.uploads import MAX_PASSAGES, Passage, ScannedText
from app.documents.files.models import FileVersion
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.meetings.agenda.models import Annex
from app.site.search.domain import FileState
from app.site.search.models import SearchFile, SearchPassage

MAX_LISTED = 200


class UnreadFile(NamedTuple):
    """A file that cannot be searched whole. An annex that is not sent has no case number."""

    filename: str
    case_number: str
    problem: str
    scans_left: int


class Progress(NamedTuple):
    files_waiting: int
    scanned_pages_left: int
    incomplete: int  # files with a problem or with scanned pages left


def select_registered_file_ids() -> Select[int]:
    """Select the files of records that are not voided, including imported minutes."""
    struck = select(Record.id).where(Record.struck_at.is_not(None))
    return select(RecordFile.file_version_id).where(RecordFile.record_id.not_in(struck))


def _select_unindexed_file_ids() -> CompoundSelect[int]:
    return union(
        *(
            statement.where(~select(SearchFile.id).where(SearchFile.id == column).exists())
            for statement, column in (
                (select_registered_file_ids(), RecordFile.file_version_id),
                (select(Annex.file_version_id), Annex.file_version_id),
            )
        )
    )


def find_due_file(session: Session, state: FileState) -> int | None:
    """Find the newest file in a state that no worker has leased."""
    due = SearchFile.state == state, SearchFile.due_at <= clock.now()
    file_id = session.scalar(select(func.max(SearchFile.id)).where(*due))
    if file_id is None and state is FileState.WAITING:
        file_id = session.scalar(select(func.max(_select_unindexed_file_ids().subquery().c[0])))
    return file_id


def lock_version(session: Session, file_id: int) -> FileVersion:
    """Get a file version under a shared lock."""
    return session.get_one(FileVersion, file_id, with_for_update={"read": True})


def get_file_date(session: Session, file_id: int) -> date:
    """Return the date of a file's first record, or else the day that it was stored."""
    dated = select(func.min(Record.dated)).join(Record.files)
    day = session.scalar(dated.where(RecordFile.file_version_id == file_id))
    return day or clock.local_date(session.get_one(FileVersion, file_id).created_at)


def count_scanned_pages_left(session: Session) -> int:
    return session.scalar(_select_scanned_pages_left()) or 0


def _select_scanned_pages_left() -> Select[int]:
    pages = func.sum(func.json_array_length(SearchFile.scans_left))
    return select(func.coalesce(pages, 0)).where(SearchFile.state == FileState.SCANNING)


_IS_INCOMPLETE = and_(
    (SearchFile.problem != "") | (SearchFile.state == FileState.SCANNING),
    SearchFile.id.in_(select_registered_file_ids()) | SearchFile.id.in_(select(Annex.file_version_id)),
)
_COUNT = select(func.count()).select_from(SearchFile)
_PROGRESS = select(
    select(func.count()).select_from(_select_unindexed_file_ids().subquery()).scalar_subquery()
    + _COUNT.where(SearchFile.state == FileState.WAITING).scalar_subquery(),
    _select_scanned_pages_left().scalar_subquery(),
    _COUNT.where(_IS_INCOMPLETE).scalar_subquery(),
)


def get_progress(session: Session) -> Progress:
    return Progress(*session.execute(_PROGRESS).one())


def list_incomplete(session: Session) -> list[UnreadFile]:
    """List the newest files that cannot be searched whole, those with a problem first."""
    case_number = (
        select(func.min(Case.number))
        .join_from(RecordFile, Record)
        .join(Record.case)
        .where(RecordFile.file_version_id == SearchFile.id)
        .scalar_subquery()
    )
    rows = session.execute(
        select(FileVersion.filename, case_number.label("number"), SearchFile.problem, SearchFile.scans_left)
        .join_from(SearchFile, FileVersion, FileVersion.id == SearchFile.id)
        .where(_IS_INCOMPLETE)
        .order_by(SearchFile.problem == "", SearchFile.id.desc())
        .limit(MAX_LISTED)
    )
    return [
        UnreadFile(mask_personal_numbers(row.filename), row.number or "", row.problem, len(row.scans_left))
        for row in rows
    ]


@prepared
def _select_scanned_texts(*, file_ids: Sequence[int]) -> Statement:
    position = func.row_number().over(partition_by=SearchPassage.file_id, order_by=SearchPassage.id)
    passages = (
        select(SearchPassage.file_id, SearchPassage.page, SearchPassage.text)
        .add_columns(position.label("position"))
        .where(SearchPassage.file_id.in_(file_ids), SearchPassage.is_scanned.is_not(False))
        .subquery()
    )
    # One more than is shown tells that the text goes on.
    is_shown = and_(passages.c.file_id == SearchFile.id, passages.c.position <= MAX_PASSAGES + 1)
    return (
        select(SearchFile.id, SearchFile.state, SearchFile.problem)
        .add_columns(passages.c.page, passages.c.text)
        .outerjoin(passages, is_shown)
        .where(SearchFile.id.in_(file_ids))
        .order_by(SearchFile.id, passages.c.position)
    )


def map_scanned_texts(session: Session, file_ids: Sequence[int]) -> dict[int, ScannedText]:
    """Return the text of the files' scanned pages. The caller has checked who may read them.

    What was indexed before scans were noted comes too; the caller takes only the pages that are scans.
    """
    texts = {}
    for file_id, group in groupby(db.fetch_rows(session, _select_scanned_texts(file_ids=file_ids)), attrgetter("id")):
        rows = list(group)
        passages = tuple(Passage(row.page, row.text) for row in rows if row.text)
        texts[file_id] = ScannedText(passages, rows[0].state is FileState.DONE, rows[0].problem)
    return texts


def map_indexed_texts(session: Session, checksums: Collection[str]) -> dict[str, str]:
    """Return the text of the files that have been read to the end, by SHA-256."""
    is_read = (SearchFile.id == FileVersion.id) & (SearchFile.state == FileState.DONE)
    newest = select(func.max(FileVersion.id)).where(is_read, FileVersion.sha256.in_(checksums))
    rows = session.execute(
        select(FileVersion.sha256, SearchPassage.text)
        .join(SearchPassage, SearchPassage.file_id == FileVersion.id)
        .where(FileVersion.id.in_(newest.group_by(FileVersion.sha256).correlate(None)))
        .order_by(FileVersion.id, SearchPassage.id)
    )
    return {sha256: "\n".join(row.text for row in group) for sha256, group in groupby(rows, attrgetter("sha256"))}
