"""Run a search, and load the hits that the user may read."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from datetime import date
from itertools import islice
from typing import Any, NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.funding.applications.policies import MANAGE_CALLS
from app.funding.figures.domain.secrecy import mask_names
from app.funding.initiatives.queries.names import list_secret_names
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.text.search_keys import MIN_PART_LENGTH, WordToken, list_inner_forms
from app.site.search.domain import (
    DATED_KINDS,
    NAMED_KINDS,
    HitKey,
    Kind,
    SearchDocument,
    Weight,
    find_match_spans,
    list_phrases,
    tokenize_query,
)
from app.site.search.models import SearchEntry, SearchFilling, SearchWord
from app.site.search.queries import grants, phrases, sources, statements
from app.site.search.queries.file_hits import WordPatterns, describe_files
from app.site.search.queries.readable import build_readable_condition, list_body_ids
from app.site.search.queries.statements import MatchMode

PAGE_SIZE = 30
MAX_WORDS = 8
_MAX_CALLS = 10_000  # rows of the index; far more than all public calls have
_MAX_HEADINGS = 40
_FORMS = 4  # An entry seldom has more forms than this of one word


class SearchResults(NamedTuple):
    """A page of hits, and how many there are of each kind."""

    hits: list[tuple[Kind, SearchDocument]]
    numbers: Counter[Kind]
    is_partial: bool = False  # a phrase was looked for only in the best hits on its words


def parse_query(session: Session, text: str) -> list[WordToken]:
    """Split a search text into words, normalizing a case number to the register's form."""
    return list(islice(tokenize_query(register.resolve_search_text(session, text)), MAX_WORDS))


def list_stale(session: Session) -> list[tuple[Kind, int]]:
    """List the (kind, id) of entries that have been saved since they were indexed."""
    stale = select(SearchEntry.kind, SearchEntry.subject_id)
    rows = session.execute(stale.where(SearchEntry.stale_since.is_not(None)))
    return [(row.kind, row.subject_id) for row in rows]


def search_index(
    session: Session,
    actor: Actor | None,
    words: Sequence[WordToken],
    kinds: Collection[Kind] = (),
    *,
    page: int = 1,
    page_size: int = PAGE_SIZE,
) -> SearchResults:
    """Return a page of readable hits that contain every word and phrase, best match first.

    Equal matches are ordered by latest date. ``kinds`` narrows the hits but not the counts.
    """
    if not words:
        return SearchResults([], Counter())
    search, end = _Search(session, actor, words), page * page_size
    counts, is_partial, passage_ids = search.counts, False, dict[int, int | None]()
    if quoted := list_phrases(words):
        is_partial = counts.total() > phrases.MAX_READ
        hit_keys, passage_ids = _filter_by_phrases(session, search.list_best((), phrases.MAX_READ), quoted)
        counts = Counter(kind for kind, _ in search.map_rows(hit_keys, ()))
    else:
        hit_keys = search.list_best(kinds, end)
    rows = dict(islice(search.map_rows(hit_keys, kinds).items(), end - page_size, end))
    documents = _load_hit_documents(session, actor, words, rows, passage_ids)
    hits = [(kind, search.masked_calls.get(hit.id, hit) if kind == Kind.CALL else hit) for kind, hit in documents]
    return SearchResults(hits, counts, is_partial)


def list_by_heading(session: Session, actor: Actor, words: Sequence[WordToken]) -> list[tuple[Kind, SearchDocument]]:
    """List readable things that may be named in a search: those with most of its words in their heading first.

    A grant is listed once. Among equals the latest comes first, and cases last.
    """
    keys = tuple(key for word in words for key in word.keys)
    statement = _select_by_heading(actor, list_body_ids(session), today=clock.today(), keys=keys)
    hit_keys = [(row.kind, row.subject_id) for row in db.fetch_rows(session, statement)]
    homes = grants.map_homes(session, actor, hit_keys) if hit_keys else {}
    rows = {homes.get(hit_key, hit_key): homes.get(hit_key, hit_key) for hit_key in hit_keys}
    return list(_load_hit_documents(session, actor, words, rows, {}))


@prepared
def _select_by_heading(actor: Actor, bodies: tuple[int, ...], *, today: date, keys: Any) -> Statement:
    entry = SearchEntry
    is_readable = build_readable_condition(actor, bodies, today, (*NAMED_KINDS, *DATED_KINDS, Kind.CASE))
    return (
        select(entry.kind, entry.subject_id)
        .join(SearchWord, SearchWord.entry_id == entry.id)
        .where(SearchWord.word.in_(keys), SearchWord.weight >= Weight.HEADING - 1, is_readable)  # one less for a part
        .group_by(entry.id)
        .order_by(entry.kind == Kind.CASE, func.count().desc(), entry.day.desc().nulls_last(), entry.id)
        .limit(_MAX_HEADINGS)
    )


def has_hits(session: Session, actor: Actor | None, words: Sequence[WordToken]) -> bool:
    if not words or list_phrases(words):
        return bool(search_index(session, actor, words).numbers)
    return bool(_Search(session, actor, words).counts)


class _Search:
    """The readable entries that have every word: how many there are of each kind, and the best of them."""

    def __init__(self, session: Session, actor: Actor | None, words: Sequence[WordToken]) -> None:
        self._session = session
        self._shape = actor, list_body_ids(session), tuple(map(statements.choose_match_mode, words))
        self._params = {"today": clock.today(), **statements.map_params(session, actor, words)}
        self._hidden: set[HitKey] = set()
        self.masked_calls: dict[int, SearchDocument] = {}
        ((kinds_text, grants_text),) = db.fetch_rows(session, statements.select_hit_kinds(*self._shape, **self._params))
        self.counts = Counter({Kind(kind): n for kind, n in Counter((kinds_text or "").split()).items()})
        self._homes: dict[HitKey, HitKey] = {}
        if actor and grants_text:
            self._merge_grants(actor, grants_text)
        if self.counts[Kind.CALL] and not MANAGE_CALLS.allows(actor) and list_secret_names(session):
            call_ids = [call_id for _, call_id in self.list_best((Kind.CALL,), _MAX_CALLS)]
            self.masked_calls = mask_calls(session, actor, call_ids)
            for call in self.masked_calls.values():
                if not all(find_match_spans(f"{call.heading}\n{call.text}", [word]) for word in words):
                    self._hidden.add((Kind.CALL, call.id))
            self.counts -= Counter({Kind.CALL: len(self._hidden)})

    def _merge_grants(self, actor: Actor, grants_text: str) -> None:
        """Count each grant once, under the kind of its home."""
        pairs = (pair.split(":") for pair in grants_text.split())
        hit_keys = {(Kind(kind), int(subject_id)) for kind, subject_id in pairs}
        self._homes = grants.map_homes(self._session, actor, hit_keys)
        self.counts += Counter(kind for kind, _ in set(self._homes.values()) - hit_keys)
        self.counts -= Counter(kind for kind, _ in self._homes)

    def map_rows(self, hit_keys: Iterable[HitKey], kinds: Collection[Kind]) -> dict[HitKey, HitKey]:
        """Map each row to show, in order, to its best hit. They differ when the hit is a part of a grant."""
        rows: dict[HitKey, HitKey] = {}
        for hit_key in hit_keys:
            kind, subject_id = self._homes.get(hit_key, hit_key)
            if kind in kinds or not kinds:
                rows.setdefault((kind, subject_id), hit_key)
        return rows

    def list_best(self, kinds: Collection[Kind], count: int) -> list[HitKey]:
        """List the hits behind the best ``count`` rows of these kinds."""
        has_grants = Kind.INITIATIVE in kinds or Kind.APPLICATION in kinds
        kinds_read = (*kinds, *grants.PARTS) if has_grants else tuple(kinds)
        limit = count
        while True:
            limit *= _FORMS
            statement = statements.select_best_hits(*self._shape, kinds_read, limit=limit, **self._params)
            matches = list(db.fetch_rows(self._session, statement))
            hit_keys = list(dict.fromkeys((match.kind, match.subject_id) for match in matches))
            hit_keys = [hit_key for hit_key in hit_keys if hit_key not in self._hidden]
            rows = set(islice(self.map_rows(hit_keys, kinds), count))
            if len(rows) == count or len(matches) < limit:
                return [hit_key for hit_key in hit_keys if self._homes.get(hit_key, hit_key) in rows]


def mask_calls(session: Session, actor: Actor | None, ids: Collection[int]) -> dict[int, SearchDocument]:
    """Return those of the calls that name a secret initiative, as the actor reads them (rule O3)."""
    masked_calls: dict[int, SearchDocument] = {}
    if ids and not MANAGE_CALLS.allows(actor) and (names := list_secret_names(session)):
        for call in sources.load_documents(session, Kind.CALL, list(ids)).values():
            heading, text = mask_names(call.heading, names), mask_names(call.text, names)
            if (heading, text) != (call.heading, call.text):
                masked_calls[call.id] = call._replace(heading=heading, text=text)
    return masked_calls


def _filter_by_phrases(
    session: Session, hit_keys: Sequence[HitKey], quoted: Sequence[str]
) -> tuple[list[HitKey], dict[int, int | None]]:
    """Return the hits that have every phrase, and the passage to show of each file."""
    ids_by_kind = _group_by_kind(hit_keys)
    file_ids = ids_by_kind.pop(Kind.FILE, None)
    passage_ids = phrases.map_passages(session, file_ids, quoted) if file_ids else {}
    ids_with_phrase = {
        kind: set(phrases.filter_documents(session, kind, ids, quoted)) for kind, ids in ids_by_kind.items()
    }
    ids_with_phrase[Kind.FILE] = set(passage_ids)
    return [(kind, subject_id) for kind, subject_id in hit_keys if subject_id in ids_with_phrase[kind]], passage_ids


def _group_by_kind(hit_keys: Iterable[HitKey]) -> dict[Kind, list[int]]:
    ids_by_kind: dict[Kind, list[int]] = defaultdict(list)
    for kind, subject_id in hit_keys:
        ids_by_kind[kind].append(subject_id)
    return ids_by_kind


def _load_hit_documents(
    session: Session,
    actor: Actor | None,
    words: Sequence[WordToken],
    rows: Mapping[HitKey, HitKey],
    passage_ids: Mapping[int, int | None],
) -> Iterator[tuple[Kind, SearchDocument]]:
    ids = _group_by_kind({*rows, *rows.values()})
    file_ids = ids.pop(Kind.FILE, None)
    documents_by_kind = {kind: sources.load_documents(session, kind, kind_ids) for kind, kind_ids in ids.items()}
    if file_ids and actor:
        patterns = list(map(_list_passage_patterns, words))
        with_phrase = list(filter(None, map(passage_ids.get, file_ids)))
        documents_by_kind[Kind.FILE] = describe_files(session, actor, file_ids, patterns, with_phrase)
    for (kind, subject_id), (part_kind, part_id) in rows.items():
        if document := documents_by_kind[kind].get(subject_id):
            if part_kind != kind and (part := documents_by_kind[part_kind].get(part_id)):
                document = document._replace(text=part.text or part.heading)  # for the passage that matched
            yield kind, document


def _list_passage_patterns(word: WordToken) -> WordPatterns:
    first = word.keys[0]
    if statements.choose_match_mode(word) is MatchMode.SAME:
        return WordPatterns([f" {key} " for key in word.keys], [])
    whole = [f" {first}", *(f" {key} " for key in word.keys if not key.startswith(first))]
    inside = [f"{form} " if len(form) == MIN_PART_LENGTH else form for form in list_inner_forms(word)]
    return WordPatterns(whole, inside)


def is_backfill_complete(session: Session) -> bool:
    """Say whether all rows that predate the index have been indexed."""
    done = select(func.count()).select_from(SearchFilling).where(SearchFilling.whole)
    return session.scalar(done) == len(sources.SOURCES)
