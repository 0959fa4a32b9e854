"""A search over 20 000 records and 50 000 pages of file text, and over a tenth of that.

The pages are invented: 250 words each, drawn by Zipf's law from some 6 000 word forms.
"""

import random
import time
from collections.abc import Iterator
from functools import partial
from itertools import product
from pathlib import Path

from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy import Text, cast, func, insert, select
from sqlalchemy.orm import Session

from app.association.register.models import RecordFile
from app.devtools import bench
from app.devtools.bench import BenchRow, budgets, pages, reference
from app.documents.files.domain import PDF
from app.documents.files.models import Document, FileVersion
from app.kernel.core import clock
from app.kernel.database import db
from app.records.erasure.queries.passage_search import map_typed_columns
from app.site.search.domain import FileState
from app.site.search.models import SearchFile, SearchPassage
from app.site.search.services.files import IndexedText, add_text, prepare_text

_ROUNDS = 3
_PASSAGES = (("a name that is nowhere", "Åsa Påhittsdotter"), ("a word in most things", "planering"))
_YEARS, _FILES_A_YEAR, _PAGES_A_FILE, _WORDS_A_PAGE, _DISTINCT_PAGES = 20, 250, 10, 250, 500
_FIRST_ID = 200_000
_STEMS = (
    "insats budget samverkan rehabilitering deltagare kommun region uppföljning verksamhet projekt "
    "arbete hälsa ungdom kostnad utbildning styrgrupp process resultat metod lokal avtal rapport "
    "kompetens behov stöd praktik studie myndighet period fråga grupp modell analys plan möte mål "
    "tjänst system"
)
_SEARCHES = (
    ("a word in some files", "praktikmodell"),
    ("a word in every file", "budget"),
    ("two words in every file", "budget samverkan"),
)


def measure(folder: Path) -> Iterator[BenchRow]:
    """Benchmark file searches after twenty years of data, compared with a tenth of it."""
    installations = [_build_installation(folder, years) for years in (_YEARS // 10, _YEARS)]
    for name, query in _SEARCHES:
        tenth, whole = pages.measure_page(name, f"/sok?q={query}", *installations)
        growth = whole.own_ms / tenth.own_ms
        yield BenchRow(
            f"search, 20 000 records and 50 000 pages: {name}",
            whole.floor_ms,
            whole.own_ms,
            budgets.FILE_SEARCH,
            f"{whole.note}; {growth:.2f} of its time with a tenth",
        )
    yield from _measure_finding_everywhere(*installations[-1])


def _measure_finding_everywhere(app: Flask, client: FlaskClient) -> Iterator[BenchRow]:
    """Time the page that finds a text to erase. Its floor reads the same columns with one LIKE each."""
    columns = [column for of_table in map_typed_columns().values() for column in of_table] + [SearchPassage.text]

    def read_all() -> None:
        with app.app_context(), db.new_session(read_only=True) as session:
            for column in columns:
                session.execute(select(func.count()).where(cast(column, Text).like("%saknas överallt%"))).one()

    def find(text: str) -> None:
        if (status := client.post("/diarium/text", data={"csrf_token": token, "text": text}).status_code) != 200:
            raise RuntimeError(f"the search answered {status}")

    def measure_scaled(work: pages.Call) -> float:
        return reference.measure_scaled(partial(bench.median_ms, work, _ROUNDS, time.process_time))

    token = bench.read_csrf_token(client, "/diarium/text")
    floor_ms = measure_scaled(read_all)
    for name, text in _PASSAGES:
        own_ms = measure_scaled(partial(find, text))
        label = f"finding a word everywhere, 20 years and 50 000 pages: {name}"
        yield BenchRow(label, floor_ms, own_ms, budgets.FINDING_EVERYWHERE)


def _build_installation(folder: Path, years: int) -> tuple[Flask, FlaskClient]:
    app, client = pages.build_after_years(folder / f"file-search-{years}", years, with_outcomes=False)
    with bench.seeding_session(app) as session:
        session.connection().exec_driver_sql("PRAGMA cache_size = -300000")  # only for the filling
        _add_files(session, years * _FILES_A_YEAR)
    return app, client


def _add_files(session: Session, count: int) -> None:
    """Add ``count`` invented files to records, with random text in the search index."""
    rng = random.Random(1)
    stems = _STEMS.split()
    words = [*stems, *map("".join, product(stems, stems, ("", "en", "er", "erna")))]
    weights = [1 / rank for rank in range(1, len(words) + 1)]
    texts = (" ".join(rng.choices(words, weights, k=_WORDS_A_PAGE)) for _ in range(_DISTINCT_PAGES))
    pool = [prepare_text([("sidan 1", text)]) for text in texts]
    session.execute(insert(Document).values(id=_FIRST_ID, kind="handling", title="Underlag"))
    for number in range(1, count + 1):
        file_id = _FIRST_ID + number
        _add_file(session, file_id, record_id=number * 4)
        indexed = IndexedText()
        for page in rng.sample(pool, _PAGES_A_FILE):
            indexed.passages += page.passages
            indexed.words |= page.words
        add_text(session, file_id, indexed)


def _add_file(session: Session, file_id: int, *, record_id: int) -> None:
    session.execute(
        insert(FileVersion).values(
            id=file_id,
            document_id=_FIRST_ID,
            number=file_id,
            sha256=f"{file_id:064}",
            size=100_000,
            media_type=PDF,
            filename=f"underlag-{file_id}.pdf",
            edited_by_hand=False,
            created_at=clock.now(),
            created_by="Kansliet",
        )
    )
    session.execute(insert(RecordFile).values(record_id=record_id, file_version_id=file_id))
    session.execute(insert(SearchFile).values(id=file_id, state=FileState.DONE, due_at=clock.now()))
