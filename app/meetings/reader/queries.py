"""Queries on a person's own reading and notes; each is limited to that person."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Text, cast, select
from sqlalchemy.orm import Session

from app.association.accounts.models import LoginSession, User
from app.documents.file_text.domain.uploads import ScannedText
from app.documents.files.models import Document, FileVersion, PdfCopy
from app.documents.files.queries import CopyRow
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, prepared
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.reader.domain.read_state import Digests, compute_digests, describe_changes_since_read
from app.meetings.reader.models import PrivateNote, ReadMark


class NoteRow(NamedTuple):
    """One note; ``item_id`` is None when its item has been taken off the agenda, or its § never had one."""

    item_id: int | None
    heading: str
    text: str
    written_at: datetime | None
    version: int
    id: int
    paragraph_id: int | None


def list_notes(session: Session, *, meeting_id: int, person_id: int) -> tuple[NoteRow, ...]:
    """Return a person's own notes on a meeting, in the order they were begun."""
    return tuple(db.fetch_all(session, NoteRow, _select_notes(meeting_id=meeting_id, person_id=person_id)))


@prepared
def _select_notes(*, meeting_id: int, person_id: int) -> Statement:
    return (
        select(
            PrivateNote.agenda_item_id.label("item_id"),
            PrivateNote.heading,
            PrivateNote.text,
            PrivateNote.written_at,
            PrivateNote.version_id.label("version"),
            PrivateNote.id,
            PrivateNote.paragraph_id,
        )
        .where(PrivateNote.meeting_id == meeting_id, PrivateNote.person_id == person_id)
        .order_by(PrivateNote.id)
    )


def compute_item_digests(items: tuple[agenda_queries.ItemRow, ...]) -> Digests:
    """Return the digests of each item's parts by item id, for detecting later changes."""
    return {str(item.id): _digest_item(item) for item in items}


def _digest_item(item: agenda_queries.ItemRow) -> Mapping[str, str]:
    return compute_digests(
        heading=item.heading,
        presenter=item.presenter,
        text=item.blocks,
        proposal=item.clauses,
        annexes=[(annex.title, annex.sha256) for annex in item.annexes],
    )


class ReadingStatus(NamedTuple):
    """When a person last read the papers, what has changed since, and their note count."""

    read_at: datetime | None
    changed: tuple[str, ...]
    notes: int
    agenda: tuple[tuple[int, str], ...] = ()  # id and label of each item


def get_reading_status(session: Session, meeting: Meeting, person_id: int) -> ReadingStatus:
    """Return how far a person has come with the papers of a meeting."""
    owner_filter = {"meeting_id": meeting.id, "person_id": person_id}
    mark = find_read_mark(session, **owner_filter)
    if mark is None:
        return ReadingStatus(None, (), 0)
    items = agenda_queries.load_papers(session, meeting, as_draft=False).items
    changes_by_id = describe_changes_since_read(mark.digests, compute_item_digests(items))
    changed = tuple(f"{item.label}. {item.heading}" for item in items if str(item.id) in changes_by_id)
    agenda = tuple((item.id, item.label) for item in items)
    return ReadingStatus(mark.read_at, changed, len(list_notes(session, **owner_filter)), agenda)


class MarkRow(NamedTuple):
    """When a person last marked the papers as read, and the digests of what was shown."""

    read_at: datetime
    digests: dict[str, dict[str, str]]


def find_read_mark(session: Session, *, meeting_id: int, person_id: int) -> MarkRow | None:
    """Return what a person has read of a meeting, or None before the first time."""
    return db.fetch_first(session, MarkRow, _select_read_mark(meeting_id=meeting_id, person_id=person_id))


@prepared
def _select_read_mark(*, meeting_id: int, person_id: int) -> Statement:
    return select(ReadMark.read_at, ReadMark.digests).where(
        ReadMark.meeting_id == meeting_id, ReadMark.person_id == person_id
    )


class AnnexFile(NamedTuple):
    """The file behind an annex. ``data`` is the JSON that Klubba made it from, if it did."""

    id: int
    kind: str
    data: str | None
    edited_by_hand: bool
    source_sha256: str | None
    pdf_sha256: str | None
    failure: str | None
    provision: str | None  # of secrecy, as it is marked now, whatever the summons said

    @property
    def copy(self) -> CopyRow | None:
        """The outcome of its conversion to PDF."""
        return CopyRow(self.source_sha256, self.pdf_sha256, self.failure) if self.source_sha256 else None


@prepared
def _select_annex_files(*, file_ids: Sequence[int]) -> Statement:
    secret = secrecy.select_provisions(FileVersion)
    return (
        select(FileVersion.id, Document.kind, cast(FileVersion.data, Text).label("data"), FileVersion.edited_by_hand)
        .add_columns(PdfCopy.source_sha256, PdfCopy.pdf_sha256, PdfCopy.failure, secret.c.provision)
        .join(Document, Document.id == FileVersion.document_id)
        .outerjoin(PdfCopy, PdfCopy.source_sha256 == FileVersion.sha256)
        .outerjoin(secret, secret.c.id == FileVersion.id)
        .where(FileVersion.id.in_(file_ids))
    )


def map_annex_files(session: Session, file_ids: Sequence[int]) -> dict[int, AnnexFile]:
    return {file.id: file for file in db.fetch_all(session, AnnexFile, _select_annex_files(file_ids=file_ids))}


scanned_texts: QuestionHook[[Session, Sequence[int]], Mapping[int, ScannedText]] = QuestionHook()
"""Answers with what the search has read of the scanned pages of these file versions, in one statement."""


def map_scanned_texts(session: Session, file_ids: Sequence[int]) -> dict[int, ScannedText]:
    return dict(scanned_texts(session, file_ids)) if file_ids else {}


def find_person_of_login(session: Session, *, login_id: int, user_id: int) -> int | None:
    """Return whose session it is, also if it has lapsed; None if it or the account has been closed."""
    return session.scalar(
        select(User.person_id)
        .join(LoginSession, LoginSession.user_id == User.id)
        .where(LoginSession.id == login_id, User.id == user_id)
        .where(LoginSession.revoked_at.is_(None), User.closed_at.is_(None))
    )


def find_meeting(session: Session, meeting_id: int) -> Meeting | None:
    return session.get(Meeting, meeting_id)


def find_note(session: Session, **filters: object) -> PrivateNote | None:
    """Return the first PrivateNote that matches the filters, or None."""
    return session.scalar(select(PrivateNote).filter_by(**filters).order_by(PrivateNote.id).limit(1))


def find_item_heading(session: Session, *, meeting_id: int, item_id: int) -> str | None:
    """Return the heading of an item of this very meeting, or None when it is not there."""
    return session.scalar(
        select(AgendaItem.heading).where(AgendaItem.id == item_id, AgendaItem.meeting_id == meeting_id)
    )
