"""Another spelling for a search without hits. Only words in entries that the user may read are offered."""

from collections.abc import Collection
from difflib import SequenceMatcher, get_close_matches

from sqlalchemy import case, func, or_, select, union_all
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.text.search_keys import MAX_TOKEN_LENGTH, WordToken, tokenize
from app.site.search.domain import Kind, join_divided_words, tokenize_query
from app.site.search.models import SearchEntry, SearchFileWord, SearchTerm, SearchWord
from app.site.search.queries import results
from app.site.search.queries.readable import build_readable_condition, list_body_ids
from app.site.search.queries.terms import build_parameter, select_keys

_MIN_LENGTH, _MAX_LENGTH_DIFFERENCE = 4, 2  # letters
_MIN_LIKENESS = 0.75  # one wrong letter in four
_MAX_TRIED = 3  # near words, and hits on each


def suggest_query(session: Session, actor: Actor | None, text: str) -> str | None:
    """Respell the words that find nothing; None unless that gives the actor hits. Call it for a search without any."""
    words = list(tokenize_query(text))[: results.MAX_WORDS]
    suggestion = text
    for word in reversed(words):
        typed = word.keys[0]
        if not typed.isalpha() or len(typed) < _MIN_LENGTH:
            continue
        if len(words) > 1 and results.has_hits(session, actor, [word._replace(phrase="")]):
            continue
        if nearest := _find_nearest(session, actor, typed):
            spelling = nearest.capitalize() if text[word.start].isupper() else nearest
            suggestion = f"{suggestion[: word.start]}{spelling}{suggestion[word.end :]}"
    if suggestion != text and results.has_hits(session, actor, results.parse_query(session, suggestion)):
        return suggestion
    return None


def _find_nearest(session: Session, actor: Actor | None, typed: str) -> str | None:
    """No near word is left out before the rights are checked, so a hidden one cannot change the answer."""
    end_length = max(2, len(typed) // 3)  # a slip seldom reaches both ends of a word
    alike = select(SearchTerm.word).where(
        or_(SearchTerm.word.like(f"{typed[:end_length]}%"), SearchTerm.word.like(f"%{typed[-end_length:]}")),
        func.length(SearchTerm.word).between(len(typed) - _MAX_LENGTH_DIFFERENCE, len(typed) + _MAX_LENGTH_DIFFERENCE),
        SearchTerm.word != typed,
    )
    terms = session.scalars(alike).all()
    near = get_close_matches(typed, terms, n=len(terms) + 1, cutoff=_MIN_LIKENESS)
    readable = _filter_readable(session, actor, near) if near else set()
    # The longer of two equally near words comes first: the shorter may be only a stem.
    for term in sorted(readable, key=lambda term: (_count_differences(typed, term), -len(term), term))[:_MAX_TRIED]:
        spelling = _find_spelling(session, actor, term)
        if spelling and SequenceMatcher(None, typed, spelling).ratio() >= _MIN_LIKENESS:
            return spelling
    return None


def _find_spelling(session: Session, actor: Actor | None, term: str) -> str | None:
    """Return a term as its hits spell it. The index also has stems such as "medl", which are no words."""
    words = [WordToken(0, len(term), (term,))]
    inflected = None
    for _, document in results.search_index(session, actor, words, page_size=_MAX_TRIED).hits:
        text = join_divided_words(f"{document.heading}\n{document.name}\n{document.note}\n{document.text}")
        for token in tokenize(text):
            if term == token.keys[0]:
                return text[token.start : token.end].lower()
            if term in token.keys:
                inflected = inflected or text[token.start : token.end].lower()
    return inflected


def _count_differences(typed: str, term: str) -> int:
    in_common = sum(block.size for block in SequenceMatcher(None, typed, term).get_matching_blocks())
    return max(len(typed), len(term)) - in_common


def _filter_readable(session: Session, actor: Actor | None, terms: Collection[str]) -> set[str]:
    """Keep the terms that are, letter for letter, a word of something that the actor may read."""
    wanted = select_keys(build_parameter(terms))
    uses = union_all(
        select(SearchWord.word, SearchWord.entry_id).where(SearchWord.word.in_(wanted)),
        select(SearchFileWord.word, SearchFileWord.entry_id).where(
            SearchFileWord.shared.in_(range(MAX_TOKEN_LENGTH)), SearchFileWord.word.in_(wanted)
        ),
    ).subquery()
    rows = session.execute(
        select(uses.c.word, case((SearchEntry.kind == Kind.CALL, SearchEntry.subject_id)).label("call_id"))
        .distinct()
        .join_from(uses, SearchEntry, SearchEntry.id == uses.c.entry_id)
        .where(build_readable_condition(actor, list_body_ids(session), clock.today()))
    ).all()
    masked_calls = results.mask_calls(session, actor, {row.call_id for row in rows if row.call_id})
    words_by_call = {
        call.id: {key for token in tokenize(f"{call.heading}\n{call.text}") for key in token.keys}
        for call in masked_calls.values()
    }
    return {row.word for row in rows if row.call_id not in words_by_call or row.word in words_by_call[row.call_id]}
