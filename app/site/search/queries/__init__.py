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
from app.site.search.domain import Kind, Span, Told
from app.site.search.models import SearchEntry, SearchFileWord, SearchFilling, SearchWord
from app.site.search.queries import sources
from app.site.search.queries.file_hits import describe_files
from app.site.search.queries.readable import readable

PAGE = 30
_MOST_WORDS = 8
_MOST_CALLS = 10_000  # rows of the index; far more than all public calls have
_SHORTEST_BEGINNING = 3
_FORMS = 4  # of one word that a thing seldom has more of
_FILE_RANK = 1  # below every word of other text


class Found(NamedTuple):
    """A page of hits, and how many there are of each kind."""

    hits: list[tuple[Kind, Told]]
    numbers: Counter[Kind]


def wanted(session: Session, text: str) -> list[WordToken]:
    """Split a search text into words, normalizing a case number to the register's form."""
    return list(islice(tokenize(register.resolve_search_text(session, text)), _MOST_WORDS))


def list_stale(session: Session) -> list[tuple[Kind, int]]:
    """List the (kind, id) of entries that have been saved since they were indexed."""
    stale = select(SearchEntry.kind, SearchEntry.subject_id)
    rows = session.execute(stale.where(SearchEntry.stale_since.is_not(None)))
    return [(row.kind, row.subject_id) for row in rows]


def find(
    session: Session,
    actor: Actor | None,
    words: Sequence[WordToken],
    kinds: Collection[Kind] = (),
    *,
    page: int = 1,
) -> Found:
    """Return a page of readable hits that contain every word, best match first.

    Equal matches are ordered by latest date. ``kinds`` narrows the hits but not the counts.
    """
    if not words:
        return Found([], Counter())
    bodies = tuple(session.scalars(select(Body.id).order_by(Body.id)))
    shape, today = (actor, bodies, tuple(map(_way, words))), clock.today()
    said = {name: value for place, word in enumerate(words) for name, value in _values(place, word)}
    ((every,),) = db.fetch_rows(session, _kinds_found(*shape, today=today, **said))
    numbers = Counter({Kind(kind): n for kind, n in Counter((every or "").split()).items()})
    masked_calls: dict[int, Told | None] = {}
    if numbers[Kind.CALL] and not MANAGE_CALLS.allows(actor) and list_secret_names(session):
        calls = _hits(*shape, (Kind.CALL,), today=today, most=_MOST_CALLS, **said)
        ids = {row.subject_id for row in db.fetch_rows(session, calls)}
        masked_calls = _mask_calls(session, ids, words)
    hidden = {(Kind.CALL, call_id) for call_id, call in masked_calls.items() if call is None}
    numbers -= Counter({Kind.CALL: len(hidden)})
    end = most = page * PAGE
    while True:
        most *= _FORMS
        rows = list(
            db.fetch_rows(session, _hits(*shape, tuple(kinds), today=today, most=most, **said))
        )
        things = list(dict.fromkeys((row.kind, row.subject_id) for row in rows))
        things = [thing for thing in things if thing not in hidden]
        if len(things) >= end or len(rows) < most:
            hits = [
                (kind, (masked_calls.get(hit.id) or hit) if kind == Kind.CALL else hit)
                for kind, hit in _summaries(session, actor, words, things[end - PAGE : end])
            ]
            return Found(hits, numbers)


def _mask_calls(
    session: Session, ids: Collection[int], words: Sequence[WordToken]
) -> dict[int, Told | None]:
    """Mask the calls that name a secret initiative; None if only the name is a hit (rule O3)."""
    names, masked_calls = list_secret_names(session), dict[int, Told | None]()
    for call in sources.read(session, Kind.CALL, list(ids)).values():
        heading, text = mask_names(call.heading, names), mask_names(call.text, names)
        if (heading, text) != (call.heading, call.text):
            is_hit = all(spans(f"{heading}\n{text}", [word]) for word in words)
            masked_calls[call.id] = call._replace(heading=heading, text=text) if is_hit else None
    return masked_calls


class _Way(Enum):
    """How a word is matched."""

    SAME = auto()  # in any of its forms
    BEGINS = auto()  # and in what begins with it, as all of its forms do
    EITHER = auto()  # the same, when some form does not


def _way(word: WordToken) -> _Way:
    first = word.keys[0]
    if not word.begins or len(first) < _SHORTEST_BEGINNING:
        return _Way.SAME
    return _Way.BEGINS if all(key.startswith(first) for key in word.keys) else _Way.EITHER


def _values(place: int, word: WordToken) -> Iterator[tuple[str, Any]]:
    """Yield the statement's bind parameters for a search word."""
    first = word.keys[0]
    yield f"keys_{place}", word.keys
    yield f"any_shared_{place}", tuple(range(max(map(len, word.keys))))
    if _way(word) is not _Way.SAME:
        yield f"less_shared_{place}", tuple(range(len(first)))
        yield f"from_{place}", first
        yield f"to_{place}", first[:-1] + chr(ord(first[-1]) + 1)


@prepared
def _kinds_found(
    actor: Actor | None,
    bodies: tuple[int, ...],
    ways: tuple[_Way, ...],
    *,
    today: date,
    **said: Any,
) -> Statement:
    """Select the kind of every hit as one string; GROUP BY would sort them all."""
    kinds = select(func.aggregate_strings(SearchEntry.kind, " "))
    return kinds.where(*_contains_all(ways, said), _may_read(actor, bodies, today))


@prepared
def _hits(
    actor: Actor | None,
    bodies: tuple[int, ...],
    ways: tuple[_Way, ...],
    kinds: tuple[Kind, ...],
    *,
    today: date,
    most: int,
    **said: Any,
) -> Statement:
    """Select the best hits.

    An entry with a single search word in several forms comes once per form: deduplicating here
    would sort all matches, which takes longer than the rest of the search.
    """
    entry = SearchEntry
    statement = select(entry.kind, entry.subject_id).where(_may_read(actor, bodies, today, kinds))
    forms = [_forms(way, place, said) for place, way in enumerate(ways)]
    rank: ColumnElement[int]
    if len(forms) == 1:
        found = _newest_first(forms[0])
        statement, rank = statement.join(found, found.c.entry_id == entry.id), found.c.rank
    else:
        statement, rank = (
            statement.where(*_contains_all(ways, said)),
            reduce(add, map(_best, forms)),
        )
    order = rank.desc(), entry.day.desc().nulls_last(), entry.kind, entry.subject_id.desc()
    return statement.order_by(*order).limit(most)


def _may_read(
    actor: Actor | None, bodies: tuple[int, ...], today: date, kinds: Collection[Kind] = ()
) -> ColumnElement[bool]:
    # As an OR, SQLite could look up all that may be read instead of checking what is found.
    ways = [
        (SearchEntry.kind == kind, sa.true() if ids is None else SearchEntry.subject_id.in_(ids))
        for kind, ids in readable(actor, bodies, today).items()
        if kind in kinds or not kinds
    ]
    return case(*ways, else_=sa.false()) if ways else sa.false()


class _Forms(NamedTuple):
    """The index ranges that match a word, and the rank of a row in them."""

    stretches: list[ColumnElement[bool]]
    rank: ColumnElement[int]
    in_files: list[ColumnElement[bool]]


def _forms(way: _Way, place: int, said: Mapping[str, Any]) -> _Forms:
    word, weight = SearchWord.word, SearchWord.weight
    same = word.in_(said[f"keys_{place}"])
    stretches: list[ColumnElement[bool]] = [] if way is _Way.BEGINS else [same]
    if way is not _Way.SAME:
        stretches.append(and_(word >= said[f"from_{place}"], word < said[f"to_{place}"]))
    rank = case((same, weight), else_=weight - 1)  # a beginning tells less
    return _Forms(stretches, rank, list(_file_stretches(way, place, said)))


def _file_stretches(
    way: _Way, place: int, said: Mapping[str, Any]
) -> Iterator[ColumnElement[bool]]:
    word, shared = SearchFileWord.word, SearchFileWord.shared
    if way is not _Way.BEGINS:
        yield and_(shared.in_(said[f"any_shared_{place}"]), word.in_(said[f"keys_{place}"]))
    if way is not _Way.SAME:
        begins = word >= said[f"from_{place}"], word < said[f"to_{place}"]
        yield and_(shared.in_(said[f"less_shared_{place}"]), *begins)


def _contains_all(ways: Iterable[_Way], said: Mapping[str, Any]) -> Iterator[ColumnElement[bool]]:
    for place, way in enumerate(ways):
        forms = _forms(way, place, said)
        ids = map(select(SearchWord.entry_id).where, forms.stretches)
        file_ids = map(select(SearchFileWord.entry_id).where, forms.in_files)
        yield SearchEntry.id.in_(union_all(*ids, *file_ids))


def _best(forms: _Forms) -> ColumnElement[int]:
    """Select a word's best rank within an entry; a lookup is cheaper than grouping."""
    own = SearchWord.entry_id == SearchEntry.id
    best = select(func.max(forms.rank)).where(own, or_(*forms.stretches)).scalar_subquery()
    return case((SearchEntry.kind == Kind.FILE, _FILE_RANK), else_=best)


def _newest_first(forms: _Forms) -> Subquery:
    """Read the index backwards, so that few rows push another off the page; OFFSET keeps it so."""
    order = SearchWord.word.desc(), SearchWord.entry_id.desc()
    rows = select(SearchWord.entry_id, forms.rank.label("rank")).order_by(*order).offset(0)
    each = (rows.where(one).subquery() for one in forms.stretches)
    files = select(SearchFileWord.entry_id, sa.literal(_FILE_RANK))
    return union_all(*map(select, each), *map(files.where, forms.in_files)).subquery()


def _summaries(
    session: Session,
    actor: Actor | None,
    words: Sequence[WordToken],
    things: Sequence[tuple[Kind, int]],
) -> Iterator[tuple[Kind, Told]]:
    ids: dict[Kind, list[int]] = defaultdict(list)
    for kind, subject_id in things:
        ids[kind].append(subject_id)
    file_ids = ids.pop(Kind.FILE, None)
    says = {kind: sources.read(session, kind, some) for kind, some in ids.items()}
    if file_ids and actor:
        says[Kind.FILE] = describe_files(session, actor, file_ids, list(map(_patterns, words)))
    for kind, subject_id in things:
        if one := says[kind].get(subject_id):
            yield kind, one


def _patterns(word: WordToken) -> list[str]:
    """List the substrings of a passage's ``words``, any of which matches the word."""
    first = word.keys[0]
    if _way(word) is _Way.SAME:
        return [f" {key} " for key in word.keys]
    return [f" {first}", *(f" {key} " for key in word.keys if not key.startswith(first))]


def spans(text: str, words: Sequence[WordToken]) -> list[Span]:
    """Return the spans of a text that match any of the words."""
    keys = {key for word in words for key in word.keys}
    beginnings = tuple(
        word.keys[0] for word in words if word.begins and len(word.keys[0]) >= _SHORTEST_BEGINNING
    )
    return [
        (one.start, one.end)
        for one in tokenize(text)
        if keys.intersection(one.keys + one.parts) or one.keys[0].startswith(beginnings)
    ]


def whole(session: Session) -> bool:
    """Say whether all rows that predate the index have been indexed."""
    done = select(func.count()).select_from(SearchFilling).where(SearchFilling.whole)
    return session.scalar(done) == len(sources.SOURCES)
