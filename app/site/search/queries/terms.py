"""Words inside other words: found in the list of terms, and then looked up in the index like any word."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from sqlalchemy import JSON, CompoundSelect, Integer, Select, cast, func, or_, select, type_coerce
from sqlalchemy.orm import Session

from app.kernel.text.search_keys import WordToken, find_inside, list_inner_forms
from app.site.search.domain import Kind
from app.site.search.models import SearchEntry, SearchFileWord, SearchTerm

MAX_COMPOUNDS = 2000  # for one search word; what is in more is an ending, such as "ning"
_FEW_FILES = 20


def build_parameter(values: Iterable[object]) -> dict[str, int]:
    """Make one parameter of any number of values. Both databases list a JSON object's keys in the same way."""
    return dict.fromkeys(map(str, values), 0)


def select_keys(parameter: Any, *, as_numbers: bool = False) -> Select[Any]:
    """Select the values that were given to ``build_parameter``."""
    key = func.json_each(type_coerce(parameter, JSON)).table_valued("key").c.key
    return select(cast(key, Integer) if as_numbers else key)


def map_compounds(session: Session, words: Sequence[WordToken]) -> list[dict[str, int]]:
    """For each search word, map the other terms that contain it to where in them it ends."""
    forms_by_word = [list_inner_forms(word) for word in words]
    forms = {form for forms in forms_by_word for form in forms}
    shortest = sorted(form for form in forms if not any(other in form for other in forms - {form}))
    if not shortest:
        return [{} for _ in words]
    # The forms are letters only, so they need no escaping.
    containing = select(SearchTerm.word).where(or_(*(SearchTerm.word.like(f"%{form}%") for form in shortest)))
    terms = sorted(session.scalars(containing), key=lambda term: (len(term), term))
    return [_pick_compounds(terms, word, forms) for word, forms in zip(words, forms_by_word, strict=True)]


def _pick_compounds(terms: Iterable[str], word: WordToken, forms: Sequence[str]) -> dict[str, int]:
    ends: dict[str, int] = {}
    for term in terms:
        is_found_anyway = term in word.keys or term.startswith(word.keys[0])
        if not is_found_anyway and (end := find_inside(term, forms)):
            ends[term] = end
            if len(ends) == MAX_COMPOUNDS:
                break
    return ends


def list_compound_files(session: Session, compounds: Mapping[str, int], having_word: CompoundSelect[int]) -> list[int]:
    """List the entries of the files that have any of the compounds, apart from those that have the word itself."""
    others = select(SearchEntry.id).where(SearchEntry.kind == Kind.FILE, SearchEntry.id.not_in(having_word))
    entry_ids = session.scalars(others.limit(_FEW_FILES + 1)).all()
    files = select(SearchFileWord.entry_id).distinct()
    if len(entry_ids) <= _FEW_FILES:
        # A word that nearly every file has is also in many compounds in each. Reading the other files is quicker.
        is_compound = SearchFileWord.word.concat("").in_(select_keys(build_parameter(compounds)))
        return list(session.scalars(files.where(SearchFileWord.entry_id.in_(entry_ids), is_compound)))
    # Of a file's words that are alike up to the end of the search word, only the first is read: "07insatsbudget".
    pairs = (f"{shared:02d}{term}" for term, end in compounds.items() for shared in range(end))
    keys = select_keys(build_parameter(pairs)).subquery()
    shared, word = cast(func.substr(keys.c.key, 1, 2), Integer), func.substr(keys.c.key, 3)
    files = files.join_from(keys, SearchFileWord, (SearchFileWord.shared == shared) & (SearchFileWord.word == word))
    return list(session.scalars(files.where(SearchFileWord.entry_id.not_in(having_word))))
