"""Phrases. The index knows only that a hit has the words, so its text is read to see if they stand together."""

import re
from collections.abc import Collection, Iterator, Sequence

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session, aliased

from app.documents.files.models import FileVersion
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.site.search.domain import Kind, find_phrase
from app.site.search.models import SearchPassage
from app.site.search.queries import sources

MAX_READ = 1000  # hits, the best first


def filter_documents(session: Session, kind: Kind, ids: Collection[int], phrases: Sequence[str]) -> Iterator[int]:
    """Yield the ids of the rows that have every phrase."""
    for document in sources.load_documents(session, kind, ids).values():
        text = " | ".join((f"{document.name} {document.heading}", document.note, document.text))
        if all(find_phrase(text, phrase) for phrase in phrases):
            yield document.id


def map_passages(session: Session, file_ids: Collection[int], phrases: Sequence[str]) -> dict[int, int | None]:
    """Map the files that have every phrase to a passage with the last one; None if that is in the file's name."""
    names = select(FileVersion.id, FileVersion.filename).where(FileVersion.id.in_(file_ids))
    filenames = {row.id: mask_personal_numbers(row.filename) for row in session.execute(names)}
    passage_ids: dict[int, int | None] = dict.fromkeys(filenames)
    for phrase in phrases:
        by_name = dict.fromkeys(file_id for file_id in passage_ids if find_phrase(filenames[file_id], phrase))
        passage_ids = by_name | _find_first_passages(session, list(passage_ids), phrase)
    return passage_ids


def _find_first_passages(session: Session, file_ids: Collection[int], phrase: str) -> dict[int, int]:
    later = aliased(SearchPassage)
    following = select(later.text).where(later.file_id == SearchPassage.file_id, later.id > SearchPassage.id)
    rows = session.execute(
        select(SearchPassage.file_id, SearchPassage.id, SearchPassage.text)
        .add_columns(following.order_by(later.id).limit(1).scalar_subquery().label("following"))
        .where(SearchPassage.file_id.in_(file_ids), _may_begin(session, phrase))
        .order_by(SearchPassage.file_id, SearchPassage.id)
    )
    passage_ids: dict[int, int] = {}
    for row in rows:
        if row.file_id not in passage_ids:
            spans = find_phrase(f"{row.text} {(row.following or '')[: len(phrase) + 1]}", phrase)
            if spans and spans[0][0] < len(row.text):
                passage_ids[row.file_id] = row.id
    return passage_ids


def _may_begin(session: Session, phrase: str) -> ColumnElement[bool]:
    """Build a loose filter: a passage has the phrase, or ends with its first words."""
    words = [re.sub("[^a-zA-Z0-9]", "_", word) for word in phrase.split()]  # SQLite folds only these letters
    patterns = [f"%{'_'.join(words)}%", *(f"%{'_'.join(words[:count])}" for count in range(1, len(words)))]
    like = SearchPassage.text.ilike if session.get_bind().dialect.name == "postgresql" else SearchPassage.text.like
    return or_(*map(like, patterns))
