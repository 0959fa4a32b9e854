"""Maintain the search index: changed rows are reindexed in the same transaction.

A § that is being typed is only marked as stale, and indexed by the worker or before a search.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable
from functools import lru_cache
from itertools import batched
from typing import Any

from sqlalchemy import bindparam, delete, event, insert, inspect, select, tuple_, update
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.database import db, write_lock
from app.kernel.database.db import Base
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.text import search_keys
from app.site.search.domain import Kind, SearchDocument, Weight
from app.site.search.models import SearchEntry, SearchFilling, SearchWord
from app.site.search.queries import results, sources
from app.site.search.services import terms

_AT_ONCE, _IN_A_ROUND = 200, 2000  # things
_FIRST_STEP = 5  # things
_LINE = 100  # characters
_TOUCHED, _POSTPONED = "search.touched", "search.postponed"
_MARK_STALE = update(SearchEntry).where(
    SearchEntry.kind == Kind.PARAGRAPH, SearchEntry.subject_id == bindparam("paragraph_id")
)


@prepared
def _lock_entries(kind: Kind, *, ids: list[int]) -> Statement:
    return (
        select(SearchEntry)
        .where(SearchEntry.kind == kind, SearchEntry.subject_id.in_(ids))
        .order_by(SearchEntry.id)
        .with_for_update()
        .execution_options(populate_existing=True)
    )


@prepared
def _select_words(*, entry_ids: list[int]) -> Statement:
    columns = SearchWord.entry_id, SearchWord.word, SearchWord.weight
    return select(*columns).where(SearchWord.entry_id.in_(entry_ids))


def reindex(session: Session, kind: Kind, ids: Collection[int]) -> None:
    """Update the index entries of these rows, and remove those of deleted rows."""
    # Locked before anything is read: of two that change the same thing, the later one sees both.
    locked = execute(session, _lock_entries(kind, ids=list(ids))).scalars()
    entries = {entry.subject_id: entry for entry in locked}
    documents = sources.load_documents(session, kind, ids)
    removed_entry_ids = [entry.id for subject_id, entry in entries.items() if subject_id not in documents]
    if removed_entry_ids:
        removal = delete(SearchWord).where(SearchWord.entry_id.in_(removed_entry_ids))
        terms.note_changes(session, removed_words=session.scalars(removal.returning(SearchWord.word)))
        session.execute(delete(SearchEntry).where(SearchEntry.id.in_(removed_entry_ids)))
    for subject_id, document in documents.items():
        if subject_id not in entries:
            entries[subject_id] = SearchEntry(kind=kind, subject_id=subject_id)
            session.add(entries[subject_id])
        entries[subject_id].day = document.day
        entries[subject_id].stale_since = None
    session.flush()
    _write_word_changes(
        session, {entries[subject_id].id: compute_word_weights(document) for subject_id, document in documents.items()}
    )


def compute_word_weights(document: SearchDocument) -> dict[str, int]:
    """Map each word that a document is found by to its weight."""
    weights: dict[str, int] = {}
    texts = ((document.text, Weight.TEXT), (document.note, Weight.TEXT), (document.heading, Weight.HEADING))
    day = document.day.isoformat() if document.day else ""
    for text, weight in (*texts, (day, Weight.TEXT), (document.name, Weight.NAME)):
        tokens = _tokenize_line(text) if len(text) <= _LINE else tuple(search_keys.tokenize(text))
        # "2017/12" is all of a case's number, and a part of that of its records.
        penalty = min(len(tokens) - 1, 2) if weight is Weight.NAME else 0
        for token in tokens:
            first, *others = token.keys
            for words, bonus in (((first,), 1), (others, 0), (token.parts, -1)):
                for word in words:
                    weights[word] = max(weights.get(word, 0), weight + bonus - penalty)
    return weights


@lru_cache(maxsize=1024)
def _tokenize_line(text: str) -> tuple[search_keys.WordToken, ...]:
    """Tokenize a short text, cached since dates, senders and headings recur in imports."""
    return tuple(search_keys.tokenize(text))


def _write_word_changes(session: Session, words_by_entry: dict[int, dict[str, int]]) -> None:
    """Write only the words that differ from those stored for each entry."""
    before = {tuple(row) for row in execute(session, _select_words(entry_ids=list(words_by_entry)))}
    after = {(key, word, weight) for key, words in words_by_entry.items() for word, weight in words.items()}
    old, new = sorted(before - after), sorted(after - before)
    for keys in batched([(key, word) for key, word, _ in old], _AT_ONCE, strict=False):
        session.execute(delete(SearchWord).where(tuple_(SearchWord.entry_id, SearchWord.word).in_(keys)))
    if new:
        names = ("entry_id", "word", "weight")
        rows = [dict(zip(names, row, strict=True)) for row in new]
        session.execute(insert(db.get_table(SearchWord)), rows)
    terms.note_changes(session, entry_ids=(key for key, _, _ in new), removed_words=(word for _, word, _ in old))


def backfill(*, limit: int | None = None) -> int:
    """Index rows that predate the index, in batches; return how many.

    Each batch is its own transaction, so nobody waits long and it resumes where it stopped.
    """
    indexed_count = 0
    with db.new_session(read_only=True) as session:
        finished = set(session.scalars(select(SearchFilling.kind).filter_by(whole=True)))
    for kind in sources.SOURCES:
        while kind not in finished and (limit is None or indexed_count < limit):
            with db.new_transaction() as session:
                batch_count = _backfill_batch(session, kind)
            if not batch_count:
                break
            indexed_count += batch_count
    return indexed_count


def run_backfill_round() -> bool:
    """Reindex stale entries and backfill some more; return whether there may be more to backfill."""
    refresh_stale()
    return backfill(limit=_IN_A_ROUND) >= _IN_A_ROUND


def _backfill_batch(session: Session, kind: Kind) -> int:
    """Index a kind's next batch of old rows and save the progress; return its size."""
    state = session.get(SearchFilling, kind, with_for_update=True)
    if state is None:
        state = SearchFilling(kind=kind, reached=0, whole=False)
        session.add(state)
    if state.whole:
        return 0
    key = db.get_table(sources.SOURCES[kind].table).c.id
    ids = session.scalars(select(key).where(key > state.reached).order_by(key).limit(_AT_ONCE)).all()
    state.whole = not ids
    # A row may be a heading or a whole application, so the worker begins with a few and doubles while there is time.
    first_step = _FIRST_STEP if write_lock.is_paced(session) else _AT_ONCE
    count = 0
    while step_ids := ids[count : max(first_step, 2 * count)]:
        reindex(session, kind, step_ids)
        state.reached = step_ids[-1]
        count += len(step_ids)
        if write_lock.is_batch_over(session):
            break
    return count


def postpone_paragraph(session: Session, paragraph_id: int) -> None:
    """Let this transaction mark a § as stale instead of indexing it."""
    session.info.setdefault(_POSTPONED, set()).add(paragraph_id)


def refresh_stale() -> None:
    """Index what is marked as stale. One at a time, so that no two locks are held at once."""
    with db.new_session(read_only=True) as session:
        stale = results.list_stale(session)
    for kind, subject_id in stale:
        with db.new_transaction() as session:
            reindex(session, kind, [subject_id])


def _mark_stale(session: Session, paragraph_id: int) -> bool:
    """Mark a §'s entry as stale, which locks it; return False if it has no entry."""
    values = {"paragraph_id": paragraph_id, "stale_since": clock.now()}
    return bool(session.connection().execute(_MARK_STALE, values).rowcount)


def _record_flushed_changes(session: Session, _context: object) -> None:
    """Remember what a flush has changed."""
    touched: dict[Kind, set[Any]] = session.info.setdefault(_TOUCHED, defaultdict(set))
    for row in (*session.new, *session.dirty, *session.deleted):
        for kind, name, column in _AFFECTED_KINDS.get(type(row), ()):
            if column is None or not _has_only_new_state(row):
                touched[kind].add((column, getattr(row, name)))


def _has_only_new_state(row: Base) -> bool:
    """Tell whether a row, such as a meeting, has only moved to another state. That changes no word of its parts."""
    return {attribute.key for attribute in inspect(row).attrs if attribute.history.added} - {"version_id"} == {"state"}


def _index_touched(session: Session) -> None:
    """Index what the transaction has changed, just before it is committed."""
    session.flush()
    touched: dict[Kind, set[Any]] = session.info.pop(_TOUCHED, {})
    postponed = session.info.pop(_POSTPONED, ())
    for kind in sorted(touched):
        subjects = _resolve_subject_ids(session, kind, touched[kind])
        if kind is Kind.PARAGRAPH and set(subjects) == postponed:
            subjects = [key for key in subjects if not _mark_stale(session, key)]
        for ids in batched(subjects, _AT_ONCE, strict=False):
            reindex(session, kind, ids)
    session.info.pop(_TOUCHED, None)
    if not session.in_nested_transaction():
        terms.write_changes(session)


def _resolve_subject_ids(session: Session, kind: Kind, touched: Iterable[tuple[Any, int]]) -> list[int]:
    """Return the ids of the kind's rows that the changed (column, value) pairs affect."""
    id_column = db.get_table(sources.SOURCES[kind].table).c.id
    by_column: dict[Any, set[int]] = defaultdict(set)
    for column, value in touched:
        by_column[column].add(value)
    subject_ids = by_column.pop(None, set())
    for column, values in by_column.items():
        subject_ids.update(session.scalars(select(id_column).where(column.in_(values))))
    return sorted(subject_ids)


def _map_affected_kinds() -> dict[type[Base], list[tuple[Kind, str, Any]]]:
    """Return {model: [(kind, the row's attribute, the column on that kind's side)]}."""
    kinds_by_model: dict[type[Base], list[tuple[Kind, str, Any]]] = defaultdict(list)
    for kind, source in sources.SOURCES.items():
        kinds_by_model[source.table].append((kind, "id", None))
        for model, (name, column) in source.parts.items():
            is_own_id = column is getattr(source.table, "id", None)
            kinds_by_model[model].append((kind, name, None if is_own_id else column))
    return dict(kinds_by_model)


_AFFECTED_KINDS = _map_affected_kinds()
# On every session, so that services, commands and imports are all covered.
event.listen(Session, "after_flush", _record_flushed_changes)
event.listen(Session, "before_commit", _index_touched)
