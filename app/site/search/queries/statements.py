"""The SQL statements that find and rank the documents which contain every word of a search."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from enum import Enum, auto
from functools import reduce
from operator import add
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy import ColumnElement, Select, Subquery, and_, case, func, or_, select, union_all
from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.text.search_keys import MIN_PART_LENGTH, WordToken
from app.site.search.domain import Kind
from app.site.search.models import SearchEntry, SearchFileWord, SearchWord
from app.site.search.queries import grants, terms
from app.site.search.queries.readable import build_readable_condition

_FILE_RANK, _FILE_COMPOUND_RANK = -1, -2  # below every word of other text


class MatchMode(Enum):
    """How a word is matched."""

    SAME = auto()  # in any of its forms
    BEGINS = auto()  # and in compounds and what begins with it, as all of its forms do
    EITHER = auto()  # the same, when some form does not


def choose_match_mode(word: WordToken) -> MatchMode:
    first = word.keys[0]
    if not word.begins or len(first) < MIN_PART_LENGTH:
        return MatchMode.SAME
    return MatchMode.BEGINS if all(key.startswith(first) for key in word.keys) else MatchMode.EITHER


def map_params(session: Session, actor: Actor | None, words: Sequence[WordToken]) -> dict[str, Any]:
    """Return the statements' bind parameters. The files with a compound are looked up here, once for both."""
    params: dict[str, Any] = {}
    for position, (word, compounds) in enumerate(zip(words, terms.map_compounds(session, words), strict=True)):
        params.update(_list_word_params(position, word))
        if (mode := choose_match_mode(word)) is not MatchMode.SAME:
            params[f"compounds_{position}"] = terms.build_parameter(compounds)
            ranges = _list_file_ranges(mode, position, params)
            having_word = union_all(*map(select(SearchFileWord.entry_id).correlate(None).where, ranges))
            entry_ids = terms.list_compound_files(session, compounds, having_word) if actor else []
            params[f"compound_files_{position}"] = terms.build_parameter(entry_ids)
    return params


def _list_word_params(position: int, word: WordToken) -> Iterator[tuple[str, Any]]:
    """Yield the statement's bind parameters for a search word."""
    first = word.keys[0]
    yield f"keys_{position}", word.keys
    yield f"any_shared_{position}", tuple(range(max(map(len, word.keys))))
    if choose_match_mode(word) is not MatchMode.SAME:
        yield f"less_shared_{position}", tuple(range(len(first)))
        yield f"from_{position}", first
        yield f"to_{position}", first[:-1] + chr(ord(first[-1]) + 1)


@prepared
def select_hit_kinds(
    actor: Actor | None, bodies: tuple[int, ...], ways: tuple[MatchMode, ...], *, today: date, **word_params: Any
) -> Statement:
    """Select the kind of every hit as one string; GROUP BY would sort them all.

    A second string has "kind:id" of the hits that may belong to a grant.
    """
    key = sa.cast(SearchEntry.kind, sa.Text).concat(":").concat(sa.cast(SearchEntry.subject_id, sa.Text))
    grant_key = case((SearchEntry.kind.in_((*grants.PARTS, Kind.INITIATIVE)), key))
    kinds = select(func.aggregate_strings(SearchEntry.kind, " "), func.aggregate_strings(grant_key, " "))
    return kinds.where(*_contains_all(ways, word_params), build_readable_condition(actor, bodies, today))


@prepared
def select_best_hits(
    actor: Actor | None,
    bodies: tuple[int, ...],
    ways: tuple[MatchMode, ...],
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
    statement = select(entry.kind, entry.subject_id).where(build_readable_condition(actor, bodies, today, kinds))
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


class _WordMatch(NamedTuple):
    """The index ranges that match a word, and the rank of a row in them."""

    stretches: list[ColumnElement[bool]]
    rank: ColumnElement[int]
    in_files: list[ColumnElement[bool]]
    compounds: Sequence[Select[Any]] = ()  # the terms that have it inside
    compound_files: Sequence[Select[Any]] = ()  # the entries of the files that have only such terms

    def list_ranges(self) -> list[ColumnElement[bool]]:
        return [*self.stretches, *map(SearchWord.word.in_, self.compounds)]


def _build_word_match(mode: MatchMode, position: int, word_params: Mapping[str, Any]) -> _WordMatch:
    word, weight = SearchWord.word, SearchWord.weight
    is_exact = word.in_(word_params[f"keys_{position}"])
    in_files = list(_list_file_ranges(mode, position, word_params))
    if mode is MatchMode.SAME:
        return _WordMatch([is_exact], weight.expression, in_files)
    begins = and_(word >= word_params[f"from_{position}"], word < word_params[f"to_{position}"])
    return _WordMatch(
        [begins] if mode is MatchMode.BEGINS else [is_exact, begins],
        case((is_exact, weight), (begins, weight - 1), else_=weight - 2),  # a beginning tells less, a middle least
        in_files,
        [terms.select_keys(word_params[f"compounds_{position}"])],
        [terms.select_keys(word_params[f"compound_files_{position}"], as_numbers=True)],
    )


def _list_file_ranges(mode: MatchMode, position: int, word_params: Mapping[str, Any]) -> Iterator[ColumnElement[bool]]:
    word, shared = SearchFileWord.word, SearchFileWord.shared
    if mode is not MatchMode.BEGINS:
        yield and_(shared.in_(word_params[f"any_shared_{position}"]), word.in_(word_params[f"keys_{position}"]))
    if mode is not MatchMode.SAME:
        begins = word >= word_params[f"from_{position}"], word < word_params[f"to_{position}"]
        yield and_(shared.in_(word_params[f"less_shared_{position}"]), *begins)


def _contains_all(modes: Iterable[MatchMode], word_params: Mapping[str, Any]) -> Iterator[ColumnElement[bool]]:
    """Yield one condition per search word: the entry or its file contains that word."""
    for place, mode in enumerate(modes):
        forms = _build_word_match(mode, place, word_params)
        ids = map(select(SearchWord.entry_id).where, forms.list_ranges())
        file_ids = map(select(SearchFileWord.entry_id).where, forms.in_files)
        yield SearchEntry.id.in_(union_all(*ids, *file_ids, *forms.compound_files))


def _select_best_rank(forms: _WordMatch) -> ColumnElement[int]:
    """Select a word's best rank within an entry; a lookup is cheaper than grouping."""
    is_same_entry = SearchWord.entry_id == SearchEntry.id
    # Appending nothing makes a database test the entry's few words, and not look up each of the many compounds.
    matches = or_(*forms.stretches, *map(SearchWord.word.concat("").in_, forms.compounds))
    best = select(func.max(forms.rank)).where(is_same_entry, matches).scalar_subquery()
    in_compounds = [(SearchEntry.id.in_(ids), _FILE_COMPOUND_RANK) for ids in forms.compound_files]
    return case((SearchEntry.kind != Kind.FILE, best), *in_compounds, else_=_FILE_RANK)


def _select_matches_newest_first(forms: _WordMatch) -> Subquery:
    """Select the entry id and rank of each match of one word, newest first.

    The index is read backwards, so that few rows push another off the page; OFFSET preserves that
    order.
    """
    order = SearchWord.word.desc(), SearchWord.entry_id.desc()
    rows = select(SearchWord.entry_id, forms.rank.label("rank")).order_by(*order).offset(0)
    subqueries = (rows.where(index_range).subquery() for index_range in forms.list_ranges())
    files = select(SearchFileWord.entry_id, sa.literal(_FILE_RANK))
    compound_files = (ids.add_columns(sa.literal(_FILE_COMPOUND_RANK)) for ids in forms.compound_files)
    return union_all(*map(select, subqueries), *map(files.where, forms.in_files), *compound_files).subquery()
