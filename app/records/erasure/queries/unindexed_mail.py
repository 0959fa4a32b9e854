"""Searches for a passage to erase in the e-mail that the search index does not cover.

That is messages that were uploaded but not registered, those that the worker has yet to index, and personnummer, which
the index masks. What still cannot be searched is counted, so that the page can say that its result is incomplete.

A passage has ``bare_numbers`` if it is only personnummer. Those are looked up in the "scans": the stored results of
screening files for sensitive data.
"""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import Session

from app.association.inbox import queries as inbox
from app.association.inbox.models import InboxMessage
from app.association.register.models import RecordFile
from app.documents.files.domain import EMAIL_ATTACHMENT_KIND, EMAIL_KIND, ERASED_SHA256
from app.documents.files.models import Document, FileVersion
from app.documents.screening.queries.numbers import awaits_scan, map_places_of_numbers
from app.kernel.database.storage import get_storage
from app.kernel.text import emails
from app.records.erasure.domain.passages import Excerpt, Passage
from app.records.erasure.queries.links import FILE, Ref
from app.site.search.domain import FileState
from app.site.search.models import SearchFile
from app.site.search.queries.files import select_registered_file_ids

_MAX_WAITING_READ = 20  # messages
_MAX_WAITING_SIZE = 2_000_000  # bytes, of each


class UnsearchedMail(NamedTuple):
    waiting_count: int  # messages and attachments that the worker has yet to read
    inbox_count: int = 0  # messages in Inkommet, whose attachments are searched only for personnummer
    dropped_count: int = 0  # uploaded but unregistered messages, with the same limit


def _select_files(*kinds: str) -> Select[int]:
    return select(FileVersion.id).join(Document).where(Document.kind.in_(kinds), FileVersion.sha256 != ERASED_SHA256)


def select_dropped_ids() -> Select[int]:
    """Select the messages that were uploaded by drag and drop, and are neither registered nor erased."""
    return _select_files(EMAIL_KIND).where(FileVersion.id.not_in(select(RecordFile.file_version_id)))


def _is_waiting(passage: Passage) -> ColumnElement[bool]:
    """Build the condition that the worker has yet to index a file or, for a personnummer, to screen it."""
    if passage.bare_numbers:
        return awaits_scan(FileVersion.sha256)
    indexed = select(SearchFile.id).where(SearchFile.state != FileState.WAITING)
    return FileVersion.id.in_(select_registered_file_ids()) & FileVersion.id.not_in(indexed)


def search_messages(session: Session, passage: Passage) -> Iterator[tuple[Ref, Excerpt]]:
    """Search the text of the unregistered uploads, which are kept for a day, and of the newest unindexed messages."""
    waiting = _select_files(EMAIL_KIND).where(_is_waiting(passage), FileVersion.size <= _MAX_WAITING_SIZE)
    newest = waiting.order_by(FileVersion.id.desc()).limit(_MAX_WAITING_READ)
    file_ids = [*session.scalars(select_dropped_ids()), *session.scalars(newest)]
    statement = select(FileVersion.id, FileVersion.sha256).where(FileVersion.id.in_(file_ids))
    for file_id, sha256 in session.execute(statement.order_by(FileVersion.id.desc())).all():
        try:
            text = emails.read_message(get_storage().get(sha256)).full_text
        except FileNotFoundError, ValueError, emails.UnreadableMessage:  # the nightly check reports a damaged file
            continue
        if excerpt := passage.find(text):
            yield Ref(FILE, file_id), excerpt


def search_scans(session: Session, passage: Passage) -> Iterator[tuple[Ref, Excerpt]]:
    """Find a bare personnummer in every screened file and fetched message. The index has only its mask."""
    if not passage.bare_numbers:
        return
    places = map_places_of_numbers(session, passage.bare_numbers)
    for model in (FileVersion, InboxMessage):
        statement = select(model.id, model.sha256).where(model.sha256.in_(places)).order_by(model.id.desc())
        for row_id, sha256 in session.execute(statement).all():
            yield Ref(model.__tablename__, row_id), _build_excerpt(passage, places[sha256])


def _build_excerpt(passage: Passage, places: Collection[str]) -> Excerpt:
    """A scan keeps no surrounding words, so say where in the file the number is."""
    where = "; ".join(place or "i texten" for place in places)
    return Excerpt(before="", found=passage.text, after=f" ({where})", sentence="")


def count_unsearched(session: Session, passage: Passage) -> UnsearchedMail:
    waiting_count = _count(session, _select_files(EMAIL_KIND, EMAIL_ATTACHMENT_KIND).where(_is_waiting(passage)))
    if passage.bare_numbers:
        fetched = select(InboxMessage.id).where(awaits_scan(InboxMessage.sha256))
        return UnsearchedMail(waiting_count + _count(session, fetched))
    return UnsearchedMail(
        waiting_count=waiting_count,
        inbox_count=inbox.count_with_unread_content(session),
        dropped_count=_count(session, select_dropped_ids()),
    )


def _count(session: Session, rows: Select[int]) -> int:
    return session.execute(select(func.count()).select_from(rows.subquery())).scalar_one()
