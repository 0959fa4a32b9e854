"""Storing and removing the text of files. The worker reads them, in ``reading``."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from itertools import batched, pairwise, zip_longest

from sqlalchemy import delete, insert, select
from sqlalchemy.orm import Session

from app.documents.pdf import ocr
from app.kernel.database import db
from app.kernel.health import conditions
from app.kernel.health.checks import read_only_session
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.text.removed_text import count_shared_start
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.site.search.domain import Kind, SearchDocument, join_divided_words, split_passages
from app.site.search.models import SearchEntry, SearchFile, SearchFileWord, SearchPassage
from app.site.search.queries import files as queries
from app.site.search.queries.terms import build_parameter, select_keys
from app.site.search.services import compute_word_weights, terms

_DIGIT_AT_A_BREAK = re.compile(r"[\d§]\n|\n\d")
_PASSAGES_IN_A_BATCH = 200
_WORDS_IN_A_BATCH = 1000


@dataclass
class IndexedText:
    """Passages and their words, worked out before any lock is taken."""

    passages: list[dict[str, str]] = field(default_factory=list)
    words: set[str] = field(default_factory=set)

    def split(self) -> list[IndexedText]:
        """Divide the text into one or more batches that are each quick to store."""
        passages = batched(self.passages, _PASSAGES_IN_A_BATCH, strict=False)
        words = batched(sorted(self.words), _WORDS_IN_A_BATCH, strict=False)
        pairs = zip_longest(passages, words, fillvalue=())
        return [IndexedText(list(some_passages), set(some_words)) for some_passages, some_words in pairs] or [self]


def prepare_text(pages: Iterable[tuple[str, str]], filename: str = "") -> IndexedText:
    """Divide (label, text) into passages, and find their words and those of the file's name."""
    indexed = IndexedText(words=set(compute_word_weights(SearchDocument(0, mask_personal_numbers(filename)))))
    for label, text in pages:
        page = mask_personal_numbers(label)
        for passage in split_passages(text):
            joined = join_divided_words(passage)
            readings = [passage, joined]  # a divided word in parts, and whole
            if _DIGIT_AT_A_BREAK.search(passage):  # two numbers, or one amount or date
                readings.append(passage.replace("\n", " "))
            words: dict[str, int] = {}
            for reading in dict.fromkeys(readings):
                words |= compute_word_weights(SearchDocument(0, "", text=reading))
            indexed.passages.append({"page": page, "words": f" {' '.join(words)} ", "text": joined})
            indexed.words.update(words)
    return indexed if indexed.words else IndexedText()


def add_text(session: Session, file_id: int, indexed: IndexedText, *, is_scanned: bool = False) -> None:
    """Add passages and words to a file's search entry, creating it if needed."""
    if not indexed.words and not indexed.passages:
        return
    entry = session.scalar(select(SearchEntry).filter_by(kind=Kind.FILE, subject_id=file_id))
    if entry is None:
        day = queries.get_file_date(session, file_id)
        entry = SearchEntry(kind=Kind.FILE, subject_id=file_id, day=day)
        session.add(entry)
        session.flush()
    is_in_text = SearchFileWord.word.in_(select_keys(build_parameter(indexed.words)))
    indexed_words = set(session.scalars(select(SearchFileWord.word).filter_by(entry_id=entry.id).where(is_in_text)))
    words = [
        {"entry_id": entry.id, "word": word, "shared": count_shared_start(before, word)}
        for before, word in pairwise(["", *sorted(indexed.words - indexed_words)])
    ]
    if words:
        session.execute(insert(db.get_table(SearchFileWord)), words)
        terms.note_changes(session, entry_ids=[entry.id])
    if passages := [{"file_id": file_id, "is_scanned": is_scanned, **passage} for passage in indexed.passages]:
        session.execute(insert(db.get_table(SearchPassage)), passages)


def remove_text(session: Session, file_id: int) -> None:
    """Remove a file from the index, so that the worker reads its current bytes again."""
    session.execute(select(SearchFile.id).filter_by(id=file_id).with_for_update())
    clear_text(session, file_id)
    session.execute(delete(SearchFile).filter_by(id=file_id))


def clear_text(session: Session, file_id: int) -> None:
    """Remove a file's passages and words. The caller has locked its row."""
    entry = select(SearchEntry.id).filter_by(kind=Kind.FILE, subject_id=file_id)
    removal = delete(db.get_table(SearchFileWord)).where(SearchFileWord.entry_id.in_(entry))
    terms.note_changes(session, removed_words=session.scalars(removal.returning(SearchFileWord.word)))
    session.execute(delete(SearchEntry).filter_by(kind=Kind.FILE, subject_id=file_id))
    session.execute(delete(SearchPassage).filter_by(file_id=file_id))


def retry_failed(session: Session) -> None:
    """Have the worker read once more the files that it could not read whole."""
    for file_id in session.scalars(select(SearchFile.id).where(SearchFile.problem != "")).all():
        remove_text(session, file_id)


SCANS = "Skannade sidor"


@conditions.component(SCANS)
def check_scans() -> Iterator[CheckResult]:
    """Health check: Tesseract and its Swedish data are installed."""
    missing = ocr.list_missing_packages()
    with read_only_session() as session:
        pages = queries.count_scanned_pages_left(session)
    waiting = f" Sidor som väntar: {pages}." if pages else ""
    if missing:
        message = f"Tesseract med svenska saknas: skannade sidor går inte att söka i.{waiting}"
        yield CheckResult(SCANS, HealthState.WARNING, message, f"Installera {' och '.join(missing)}.")
    else:
        yield CheckResult(SCANS, HealthState.OK, f"Tesseract läser svenska.{waiting}")
