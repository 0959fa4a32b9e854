"""Search queries: a hit contains every word and is readable by the user."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from datetime import date
from enum import Enum, auto
from functools import reduce
from itertools import islice
from operator import add
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy import ColumnElement, Subquery, and_, case, func, or_, select, union_all
from sqlalchemy.orm import Session

from app.association.organisation.models import Body
from app.association.register import queries as register
from app.funding.applications.policies import MANAGE_CALLS
from app.funding.figures.domain.secrecy import mask_names
from app.funding.initiatives.queries import list_secret_names
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.database.db import Statement, prepared
from app.kernel.text.lemmas import WordToken, tokenize
from app.site.search.domain import Kind, SearchDocument, Span
from app.site.search.models import SearchEntry, SearchFileWord, SearchFilling, SearchWord
from app.site.search.queries import sources
from app.site.search.queries.file_hits import describe_files
from app.site.search.queries.readable import map_readable_ids

PAGE_SIZE = 30
_MAX_WORDS = 8
_MAX_CALLS = 10_000  # rows of the index; far more than all public calls have
_MIN_PREFIX_LENGTH = 3
_FORMS = 4  # An entry seldom has more forms than this of one word
_FILE_RANK = 1  # below every word of other text


class SearchResults(NamedTuple):
    """A page of hits, and how many there are of each kind."""

    hits: list[tuple[Kind, SearchDocument]]
    numbers: Counter[Kind]


def parse_query(session: Session, text: str) -> list[WordToken]:
    """Split a search text into words, normalizing a case number to the register's form."""
    return list(islice(tokenize(register.resolve_search_text(session, text)), _MAX_WORDS))


def list_stale(session: Session) -> list[tuple[Kind, int]]:
    """List the (kind, id) of entries that have been saved since they were indexed."""
    stale = select(SearchEntry.kind, SearchEntry.subject_id)
    rows = session.execute(stale.where(SearchEntry.stale_since.is_not(None)))
    return [(row.kind, row.subject_id) for row in rows]


def search_index(
    session: Session, actor: Actor | None, words: Sequence[WordToken], kinds: Collection[Kind] = (), *, page: int = 1
) -> SearchResults:
    """Return a page of readable hits that contain every word, best match first.

    Equal matches are ordered by latest date. ``kinds`` narrows the hits but not the counts.
    """
    if not words:
        return SearchResults([], Counter())
    bodies = tuple(session.scalars(select(Body.id).order_by(Body.id)))
    shape, today = (actor, bodies, tuple(map(_choose_match_mode, words))), clock.today()
    word_params = {name: value for place, word in enumerate(words) for name, value in _list_word_params(place, word)}
    ((kinds_text,),) = db.fetch_rows(session, _select_hit_kinds(*shape, today=today, **word_params))
    counts = Counter({Kind(kind): n for kind, n in Counter((kinds_text or "").split()).items()})
    masked_calls: dict[int, SearchDocument | None] = {}
    if counts[Kind.CALL] and not MANAGE_CALLS.allows(actor) and list_secret_names(session):
        calls = _select_best_hits(*shape, (Kind.CALL,), today=today, limit=_MAX_CALLS, **word_params)
        ids = {row.subject_id for row in db.fetch_rows(session, calls)}
        masked_calls = _mask_calls(session, ids, words)
    hidden = {(Kind.CALL, call_id) for call_id, call in masked_calls.items() if call is None}
    counts -= Counter({Kind.CALL: len(hidden)})
    end = limit = page * PAGE_SIZE
    while True:
        limit *= _FORMS
        rows = list(
            db.fetch_rows(session, _select_best_hits(*shape, tuple(kinds), today=today, limit=limit, **word_params))
        )
        hit_keys = list(dict.fromkeys((row.kind, row.subject_id) for row in rows))
        hit_keys = [hit_key for hit_key in hit_keys if hit_key not in hidden]
        if len(hit_keys) >= end or len(rows) < limit:
            hits = [
                (kind, (masked_calls.get(hit.id) or hit) if kind == Kind.CALL else hit)
                for kind, hit in _load_hit_documents(session, actor, words, hit_keys[end - PAGE_SIZE : end])
            ]
            return SearchResults(hits, counts)


def _mask_calls(session: Session, ids: Collection[int], words: Sequence[WordToken]) -> dict[int, SearchDocument | None]:
    """Mask secret initiative names in calls; None if it then stops matching (rule O3)."""
    names, masked_calls = list_secret_names(session), dict[int, SearchDocument | None]()
    for call in sources.load_documents(session, Kind.CALL, list(ids)).values():
        heading, text = mask_names(call.heading, names), mask_names(call.text, names)
        if (heading, text) != (call.heading, call.text):
            is_hit = all(find_match_spans(f"{heading}\n{text}", [word]) for word in words)
            masked_calls[call.id] = call._replace(heading=heading, text=text) if is_hit else None
    return masked_calls


class _MatchMode(Enum):
    """How a word is matched."""

    SAME = auto()  # in any of its forms
    BEGINS = auto()  # and in what begins with it, as all of its forms do
    EITHER = auto()  # the same, when some form does not


def _choose_match_mode(word: WordToken) -> _MatchMode:
    first = word.keys[0]
    if not word.begins or len(first) < _MIN_PREFIX_LENGTH:
        return _MatchMode.SAME
    return _MatchMode.BEGINS if all(key.startswith(first) for key in word.keys) else _MatchMode.EITHER


def _list_word_params(position: int, word: WordToken) -> Iterator[tuple[str, Any]]:
    """Yield the statement's bind parameters for a search word."""
    first = word.keys[0]
    yield f"keys_{position}", word.keys
    yield f"any_shared_{position}", tuple(range(max(map(len, word.keys))))
    if _choose_match_mode(word) is not _MatchMode.SAME:
        yield f"less_shared_{position}", tuple(range(len(first)))
        yield f"from_{position}", first
        yield f"to_{position}", first[:-1] + chr(ord(first[-1]) + 1)


@prepared
def _select_hit_kinds(
    actor: Actor | None, bodies: tuple[int, ...], ways: tuple[_MatchMode, ...], *, today: date, **word_params: Any
) -> Statement:
    """Select the kind of every hit as one string; GROUP BY would sort them all."""
    kinds = select(func.aggregate_strings(SearchEntry.kind, " "))
    return kinds.where(*_contains_all(ways, word_params), _build_readable_condition(actor, bodies, today))


@prepared
def _select_best_hits(
    actor: Actor | None,
    bodies: tuple[int, ...],
    ways: tuple[_MatchMode, ...],
    kinds: tuple[Kind, ...],
    *,
    today: date,
    limit: int,
    **word_params: Any,
) -> Statement:
    """Select the best hits.

    An entry with a single search word in several forms comes once per form: deduplicating here
    would sort all matches, which takes longer than the rest of the search.
    """
    entry = SearchEntry
    statement = select(entry.kind, entry.subject_id).where(_build_readable_condition(actor, bodies, today, kinds))
    forms = [_build_word_match(mode, place, word_params) for place, mode in enumerate(ways)]
    rank: ColumnElement[int]
    if len(forms) == 1:
        matches = _select_matches_newest_first(forms[0])
        statement, rank = statement.join(matches, matches.c.entry_id == entry.id), matches.c.rank
    else:
        statement, rank = (
            statement.where(*_contains_all(ways, word_params)),
            reduce(add, map(_select_best_rank, forms)),
        )
    order = rank.desc(), entry.day.desc().nulls_last(), entry.kind, entry.subject_id.desc()
    return statement.order_by(*order).limit(limit)


def _build_readable_condition(
    actor: Actor | None, bodies: tuple[int, ...], today: date, kinds: Collection[Kind] = ()
) -> ColumnElement[bool]:
    """Build the condition that an entry is readable by the actor and of these kinds."""
    # As an OR, SQLite could look up all that may be read instead of checking what is found.
    branches = [
        (SearchEntry.kind == kind, sa.true() if ids is None else SearchEntry.subject_id.in_(ids))
        for kind, ids in map_readable_ids(actor, bodies, today).items()
        if kind in kinds or not kinds
    ]
    return case(*branches, else_=sa.false()) if branches else sa.false()


class _WordMatch(NamedTuple):
    """The index ranges that match a word, and the rank of a row in them."""

    stretches: list[ColumnElement[bool]]
    rank: ColumnElement[int]
    in_files: list[ColumnElement[bool]]


def _build_word_match(mode: _MatchMode, position: int, word_params: Mapping[str, Any]) -> _WordMatch:
    word, weight = SearchWord.word, SearchWord.weight
    is_exact = word.in_(word_params[f"keys_{position}"])
    ranges: list[ColumnElement[bool]] = [] if mode is _MatchMode.BEGINS else [is_exact]
    if mode is not _MatchMode.SAME:
        ranges.append(and_(word >= word_params[f"from_{position}"], word < word_params[f"to_{position}"]))
    rank = case((is_exact, weight), else_=weight - 1)  # a beginning tells less
    return _WordMatch(ranges, rank, list(_list_file_ranges(mode, position, word_params)))


def _list_file_ranges(mode: _MatchMode, position: int, word_params: Mapping[str, Any]) -> Iterator[ColumnElement[bool]]:
    word, shared = SearchFileWord.word, SearchFileWord.shared
    if mode is not _MatchMode.BEGINS:
        yield and_(shared.in_(word_params[f"any_shared_{position}"]), word.in_(word_params[f"keys_{position}"]))
    if mode is not _MatchMode.SAME:
        begins = word >= word_params[f"from_{position}"], word < word_params[f"to_{position}"]
        yield and_(shared.in_(word_params[f"less_shared_{position}"]), *begins)


def _contains_all(modes: Iterable[_MatchMode], word_params: Mapping[str, Any]) -> Iterator[ColumnElement[bool]]:
    """Yield one condition per search word: the entry or its file contains that word."""
    for place, mode in enumerate(modes):
        forms = _build_word_match(mode, place, word_params)
        ids = map(select(SearchWord.entry_id).where, forms.stretches)
        file_ids = map(select(SearchFileWord.entry_id).where, forms.in_files)
        yield SearchEntry.id.in_(union_all(*ids, *file_ids))


def _select_best_rank(forms: _WordMatch) -> ColumnElement[int]:
    """Select a word's best rank within an entry; a lookup is cheaper than grouping."""
    is_same_entry = SearchWord.entry_id == SearchEntry.id
    best = select(func.max(forms.rank)).where(is_same_entry, or_(*forms.stretches)).scalar_subquery()
    return case((SearchEntry.kind == Kind.FILE, _FILE_RANK), else_=best)


def _select_matches_newest_first(forms: _WordMatch) -> Subquery:
    """Select the entry id and rank of each match of one word, newest first.

    The index is read backwards, so that few rows push another off the page; OFFSET preserves that
    order.
    """
    order = SearchWord.word.desc(), SearchWord.entry_id.desc()
    rows = select(SearchWord.entry_id, forms.rank.label("rank")).order_by(*order).offset(0)
    subqueries = (rows.where(index_range).subquery() for index_range in forms.stretches)
    files = select(SearchFileWord.entry_id, sa.literal(_FILE_RANK))
    return union_all(*map(select, subqueries), *map(files.where, forms.in_files)).subquery()


def _load_hit_documents(
    session: Session, actor: Actor | None, words: Sequence[WordToken], hit_keys: Sequence[tuple[Kind, int]]
) -> Iterator[tuple[Kind, SearchDocument]]:
    ids: dict[Kind, list[int]] = defaultdict(list)
    for kind, subject_id in hit_keys:
        ids[kind].append(subject_id)
    file_ids = ids.pop(Kind.FILE, None)
    documents_by_kind = {kind: sources.load_documents(session, kind, kind_ids) for kind, kind_ids in ids.items()}
    if file_ids and actor:
        documents_by_kind[Kind.FILE] = describe_files(
            session, actor, file_ids, list(map(_list_passage_patterns, words))
        )
    for kind, subject_id in hit_keys:
        if document := documents_by_kind[kind].get(subject_id):
            yield kind, document


def _list_passage_patterns(word: WordToken) -> list[str]:
    """List the substrings of a passage's ``words``, any of which matches the word."""
    first = word.keys[0]
    if _choose_match_mode(word) is _MatchMode.SAME:
        return [f" {key} " for key in word.keys]
    return [f" {first}", *(f" {key} " for key in word.keys if not key.startswith(first))]


def find_match_spans(text: str, words: Sequence[WordToken]) -> list[Span]:
    """Return the spans of a text that match any of the words."""
    keys = {key for word in words for key in word.keys}
    prefixes = tuple(word.keys[0] for word in words if word.begins and len(word.keys[0]) >= _MIN_PREFIX_LENGTH)
    return [
        (token.start, token.end)
        for token in tokenize(text)
        if keys.intersection(token.keys + token.parts) or token.keys[0].startswith(prefixes)
    ]


def is_backfill_complete(session: Session) -> bool:
    """Say whether all rows that predate the index have been indexed."""
    done = select(func.count()).select_from(SearchFilling).where(SearchFilling.whole)
    return session.scalar(done) == len(sources.SOURCES)
