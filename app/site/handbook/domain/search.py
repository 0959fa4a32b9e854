"""Finds the sections of the handbook that match a query."""

import math
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from app.kernel.text.search_keys import WordToken, find_inside, list_inner_forms, tokenize
from app.site.handbook.domain.chapters import Section
from app.site.search.domain import Span, TextPiece, build_excerpt

_HEADING_WEIGHT, _EXACT_FORM_WEIGHT, _TITLE_WEIGHT = 6, 2, 1
_MIN_PREFIX_LENGTH = 4
# People ask whole questions: "hur skickar jag kallelsen?"
_QUESTION_WORDS = frozenset({"hur", "vad", "vem", "varför", "jag", "vi", "min", "mitt", "mina", "gör", "vill"})


class IndexEntry(NamedTuple):
    section: Section
    chapter_title: str
    title_keys: frozenset[str]
    heading_keys: frozenset[str]
    spans_by_key: dict[str, list[Span]]


class Hit(NamedTuple):
    section: Section
    chapter_title: str
    excerpt: list[TextPiece]


def index_section(section: Section, chapter_title: str) -> IndexEntry:
    spans_by_key: dict[str, list[Span]] = {}
    for token in tokenize(section.text):
        for key in (*token.keys, *token.parts):
            spans_by_key.setdefault(key, []).append((token.start, token.end))
    return IndexEntry(
        section, chapter_title, _collect_keys(chapter_title), _collect_keys(section.heading), spans_by_key
    )


def find_sections(index: Sequence[IndexEntry], query: str) -> list[Hit]:
    """Return the sections that have the most of the query's words, best first."""
    words = [token for token in tokenize(query) if token.keys[0] not in _QUESTION_WORDS]
    vocabulary = {key for entry in index for key in (*entry.spans_by_key, *entry.heading_keys, *entry.title_keys)}
    word_counts: Counter[int] = Counter()
    scores = [0.0] * len(index)
    spans: list[set[Span]] = [set() for _ in index]
    for word in words:
        keys = _expand_word(word, vocabulary)
        for position, entry in enumerate(index):
            in_text = {span for key in keys for span in entry.spans_by_key.get(key, ())}
            score = (
                math.log1p(len(in_text))
                + _HEADING_WEIGHT * bool(keys & entry.heading_keys)
                + _EXACT_FORM_WEIGHT * (word.keys[0] in entry.section.heading.lower().split())
                + _TITLE_WEIGHT * bool(keys & entry.title_keys)
            )
            if score:
                word_counts[position] += 1
                scores[position] += score
                spans[position] |= in_text
    most = max(word_counts.values(), default=0)
    best = sorted(position for position, count in word_counts.items() if count == most)
    return [
        Hit(
            index[position].section,
            index[position].chapter_title,
            build_excerpt(index[position].section.text, sorted(spans[position])),
        )
        for position in sorted(best, key=lambda position: -scores[position])
    ]


def _collect_keys(text: str) -> frozenset[str]:
    return frozenset(key for token in tokenize(text) for key in (*token.keys, *token.parts))


def _expand_word(word: WordToken, vocabulary: set[str]) -> set[str]:
    """Return the word's own keys, its compounds, and all that begin with a key: "justera" finds "justering"."""
    forms = list_inner_forms(word)
    prefixes = tuple(key for key in word.keys if word.begins and len(key) >= _MIN_PREFIX_LENGTH)
    return {*word.keys, *(key for key in vocabulary if key.startswith(prefixes) or find_inside(key, forms))}
