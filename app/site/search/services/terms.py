"""Keep the list of terms equal to the words in the index, in the transaction that changes them."""

from collections.abc import Iterable

from sqlalchemy import delete, exists, func, insert, select, union
from sqlalchemy.orm import Session

from app.kernel.database import db
from app.kernel.text.search_keys import MAX_TOKEN_LENGTH
from app.site.search.models import SearchFileWord, SearchTerm, SearchWord
from app.site.search.queries.terms import build_parameter, select_keys

_ENTRIES, _REMOVED = "search.entries_with_new_words", "search.removed_words"


def note_changes(session: Session, *, entry_ids: Iterable[int] = (), removed_words: Iterable[str] = ()) -> None:
    """Remember the entries that have been given words, and the words that some entry has lost."""
    session.info.setdefault(_ENTRIES, set()).update(entry_ids)
    session.info.setdefault(_REMOVED, set()).update(removed_words)


def write_changes(session: Session) -> None:
    """Bring the terms up to date. What was noted and then rolled back does no harm: the index decides."""
    entry_ids, removed_words = session.info.pop(_ENTRIES, ()), session.info.pop(_REMOVED, ())
    if (entry_ids or removed_words) and session.get_bind().dialect.name == "postgresql":
        # Two that each remove one of a word's last two uses would both leave it. This is the last lock that a
        # transaction takes, so it cannot be part of a deadlock.
        session.execute(select(func.pg_advisory_xact_lock(db.lock_key(SearchTerm.__tablename__))))
    if removed_words:
        _remove_unused(session, removed_words)
    if entry_ids:
        _add_missing(session, entry_ids)


def _remove_unused(session: Session, words: Iterable[str]) -> None:
    in_files = SearchFileWord.shared.in_(range(MAX_TOKEN_LENGTH)), SearchFileWord.word == SearchTerm.word
    unused = delete(db.get_table(SearchTerm)).where(
        SearchTerm.word.in_(select_keys(build_parameter(words))),
        ~exists().where(SearchWord.word == SearchTerm.word),
        ~exists().where(*in_files),
    )
    session.execute(unused)


def _add_missing(session: Session, entry_ids: Iterable[int]) -> None:
    ids = select_keys(build_parameter(entry_ids), as_numbers=True)
    words = (
        select(table.word).where(table.entry_id.in_(ids), ~exists().where(SearchTerm.word == table.word))
        for table in (SearchWord, SearchFileWord)
    )
    new = union(*words).subquery()
    # Numbers sort before the letters. Appending nothing keeps a database from reading the index by word.
    letters = select(new.c.word).where(new.c.word.concat("") >= "a", ~new.c.word.startswith("§"))
    session.execute(insert(db.get_table(SearchTerm)).from_select(["word"], letters))
