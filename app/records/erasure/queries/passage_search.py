"""Look for a passage in every column that declares typed text, and in the text of files."""

import json
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache
from typing import Any

from sqlalchemy import JSON, Column, ColumnElement, LargeBinary, Text, cast, func, or_, select, type_coerce
from sqlalchemy.orm import Session

from app.association.inbox.models import InboxMessage
from app.documents.files.domain import ERASED_SHA256, MESSAGE_KIND
from app.documents.files.models import Document, FileVersion
from app.documents.screening.models import FileScan
from app.kernel.database import db, holds
from app.kernel.database.encryption import ENCRYPTED_TOKEN, EmailBody
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.database.holds import Erased
from app.kernel.database.storage import get_storage
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.rich.stored_text import BLOCKS_SUFFIX
from app.kernel.text.sensitive_content import MASKED
from app.records.erasure.domain.passages import Excerpt, Passage
from app.records.erasure.queries import unindexed_mail
from app.records.erasure.queries.links import FILE, Ref, get_table, to_ref
from app.site.search.models import SearchPassage

MAX_ROWS = 200  # of one table
CONTENT = ""  # in place of a column: the bytes of a file
CALENDAR = db.get_table(OutboxMessage).c.calendar
_FOLDED_LINE = re.compile(r"\r?\n[ \t]")


@dataclass(frozen=True, slots=True)
class Match:
    """The first place in one cell, or in one file, that has the passage."""

    ref: Ref
    column: str
    excerpt: Excerpt


@dataclass
class Scan:
    matches: list[Match] = field(default_factory=list)
    crowded_tables: set[str] = field(default_factory=set)  # with more rows than were read


def scan(session: Session, passage: Passage) -> Scan:
    """Find the passage in at most ``MAX_ROWS`` rows of each table, newest first. Parts of words count apart."""
    found = Scan()
    sources = [_scan_table(session, name, passage) for name in map_typed_columns()]
    sources += [_scan_messages(session, passage), _scan_index(session, passage), _scan_findings(session, passage)]
    mail_searches = (unindexed_mail.search_messages, unindexed_mail.search_scans)
    sources += [_to_matches(search(session, passage)) for search in mail_searches]
    by_cell: dict[tuple[Ref, str], Match] = {}
    for source in sources:
        whole_refs: set[Ref] = set()
        part_refs: set[Ref] = set()
        for match in source:
            refs = part_refs if match.excerpt.longer_word else whole_refs
            refs.add(match.ref)
            if len(whole_refs) > MAX_ROWS:
                found.crowded_tables.add(match.ref.table)
                break
            earlier = by_cell.get((match.ref, match.column))
            if len(refs) <= MAX_ROWS and (earlier is None or (earlier.excerpt.longer_word and refs is whole_refs)):
                by_cell[match.ref, match.column] = match
    found.matches = list(by_cell.values())
    return found


def _to_matches(hits: Iterable[tuple[Ref, Excerpt]]) -> Iterator[Match]:
    """A hit anywhere in a message in Inkommet counts as one in its text, since the message goes whole."""
    return (Match(ref, CONTENT if ref.table == FILE else InboxMessage.text.key, excerpt) for ref, excerpt in hits)


@cache
def map_typed_columns() -> dict[str, list[Column[Any]]]:
    """Map each table to the columns that are searched. An index is not: its source is."""
    columns = defaultdict(list)
    for column, holding in holds.list_holdings(db.Base.metadata):
        is_searched = holding.blocks_of or (holding.is_typed and holding.erased is not Erased.WITH_SOURCE)
        if is_searched and not isinstance(column.type, LargeBinary):
            columns[column.table.name].append(column)
    return dict(columns)


def is_json(column: Column[Any]) -> bool:
    return isinstance(column.type, JSON) or holds.get_holding(column).is_json


def _scan_table(session: Session, name: str, passage: Passage) -> Iterator[Match]:
    table, columns = get_table(name), map_typed_columns()[name]
    keys = list(table.primary_key)
    statement = (
        select(*keys, *(_as_stored(column).label(None) for column in columns))
        .where(or_(*(_may_hold(session, column, passage.needle) for column in columns)))
        .order_by(*(key.desc() for key in keys))
    )
    with session.connection().execute(statement) as rows:
        for row in rows:
            for column, stored in zip(columns, row[len(keys) :], strict=True):
                if stored and (excerpt := _find_in_cell(column, stored, passage)):
                    yield Match(to_ref(table, row[: len(keys)]), column.name.removesuffix(BLOCKS_SUFFIX), excerpt)


def _as_stored(column: Column[Any]) -> ColumnElement[str]:
    """Read a column as text. The tokens of links in e-mail stay encrypted, so no excerpt shows one."""
    return cast(column, Text) if isinstance(column.type, JSON) else type_coerce(column, Text)


def _may_hold(session: Session, column: Column[Any], needle: str) -> ColumnElement[bool]:
    """Build a quick condition that every cell with a hit meets."""
    stored = _as_stored(column)
    if column is CALENDAR:  # its lines are broken anywhere
        return stored.is_not(None)
    conditions = [_contains(session, stored, needle)]
    if is_json(column) and not needle.isascii():
        conditions.append(_contains(session, stored, needle, other_letter=r"\u____"))
    if column.name + BLOCKS_SUFFIX in column.table.c:  # older text may have stars inside a word
        conditions.append(stored.like("%*%"))
    return or_(*conditions)


def _contains(session: Session, text: Any, needle: str, *, other_letter: str = "_") -> ColumnElement[bool]:
    """Match in any case. SQLite knows the case of ASCII only, so other letters become wildcards."""
    pattern = "".join(letter if letter.isascii() else other_letter for letter in needle).replace(" ", "%")
    like = text.ilike if session.get_bind().dialect.name == "postgresql" else text.like
    condition: ColumnElement[bool] = like(f"%{pattern}%", escape="/")
    return condition


def _find_in_cell(column: Column[Any], stored: str, passage: Passage) -> Excerpt | None:
    if is_json(column):
        with suppress(ValueError):  # an editor's tree is kept as it was posted
            return passage.find_in_json(json.loads(stored))
    if column is CALENDAR:
        stored = re.sub(r"\\(.)", r"\1", _FOLDED_LINE.sub("", stored).replace(r"\n", "\n"))
    if isinstance(column.type, EmailBody):
        stored = ENCRYPTED_TOKEN.sub("…", stored)
    return None if stored == ERASED_TEXT else passage.find(stored)


def _scan_messages(session: Session, passage: Passage) -> Iterator[Match]:
    """Read those of Klubba's own text files that the index points out, or has not read yet."""
    needles = [passage.needle, *([MASKED] if passage.has_personal_number else [])]
    messages = select(FileVersion.id).join(Document).where(Document.kind == MESSAGE_KIND)
    indexed = select(SearchPassage.file_id).where(SearchPassage.file_id.in_(messages))
    pointed_out = indexed.where(or_(*(_contains(session, SearchPassage.text, needle) for needle in needles)))
    passed_over = set(session.scalars(indexed)).difference(session.scalars(pointed_out))
    statement = messages.add_columns(FileVersion.sha256).where(FileVersion.sha256 != ERASED_SHA256)
    for file_id, sha256 in session.execute(statement.order_by(FileVersion.id.desc())).all():
        if file_id in passed_over:
            continue
        try:
            text = get_storage().get(sha256).decode("utf-8-sig")
        except FileNotFoundError, ValueError:  # the nightly check reports a missing or damaged file
            continue
        if excerpt := passage.find(text):
            yield Match(Ref(FILE, file_id), CONTENT, excerpt)


def _scan_index(session: Session, passage: Passage) -> Iterator[Match]:
    statement = select(SearchPassage.file_id, SearchPassage.text).where(
        _contains(session, SearchPassage.text, passage.needle)
    )
    with session.connection().execute(statement.order_by(SearchPassage.id.desc())) as rows:
        for file_id, text in rows:
            if excerpt := passage.find(text):
                yield Match(Ref(FILE, file_id), CONTENT, excerpt)


def _scan_findings(session: Session, passage: Passage) -> Iterator[Match]:
    """Look among what screening has found in files. Unlike the index, it has the dates of their personnummer."""
    statement = (
        select(FileVersion.id, FileScan.finds)
        .join(FileScan, FileScan.sha256 == FileVersion.sha256)
        .where(_may_hold(session, db.get_table(FileScan).c.finds, passage.needle))
    )
    for file_id, finds in session.execute(statement).all():
        if excerpt := passage.find_in_json([text for *_, text in finds]):
            yield Match(Ref(FILE, file_id), CONTENT, excerpt)


def count_unsearched_uploads(session: Session) -> int:
    """Count the uploaded files that have no text in the index: unsent ones, pictures and those that wait."""
    statement = select(func.count(FileVersion.id)).where(
        FileVersion.sha256 != ERASED_SHA256,
        FileVersion.id.not_in(unindexed_mail.select_dropped_ids().correlate(None)),
        FileVersion.document_id.in_(select(Document.id).where(Document.kind != MESSAGE_KIND)),
        or_(FileVersion.data.is_(None), cast(FileVersion.data, Text) == "null"),
        ~select(SearchPassage.id).where(SearchPassage.file_id == FileVersion.id).exists(),
    )
    return session.execute(statement).scalar_one()
