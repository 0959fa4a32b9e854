"""Match a search query against the application's own pages, settings and handbook sections (destinations). Pure.

A destination has short phrases: its title, and the tasks that it is used for, such as "ny ledamot". A query word
matches a phrase's word fully if they are forms of the same word, and partly as a synonym, a misspelling or a part of a
compound. Rare words weigh more than common ones.

A match has two measures. Its coverage is the share of the query's weight that the destination matches anywhere, and
decides whether it is listed. Its score decides the order, and adds the best single phrase, so that a destination with
both words in one phrase beats one that has them in two. Words in the title add a little more.
"""

import math
import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from difflib import get_close_matches
from typing import NamedTuple

from app.kernel.text.search_keys import find_inside, stem, tokenize

# How well a word matches, where another form of the word itself is 1.
_SYNONYM, _NEAR_SPELLING, _PART, _IN_TEXT = 0.85, 0.8, 0.6, 0.4
_WEAK_WORD_WEIGHT, _UNKNOWN_WORD_WEIGHT = 0.8, 3.0  # other words weigh from about 1.5 to 6
_MIN_PART_LENGTH, _MIN_MISSPELT_LENGTH = 4, 6  # letters
_TITLE_SHARE = 0.3  # what a word adds to the score by being in the title
_MIN_WHOLE_LENGTH = 6  # a shorter word often begins an unrelated one
_MIN_LIKENESS = 0.87
_MAX_WORDS = 8
_WORD = re.compile(r"[^\W\d_]{2,}")


class Destination(NamedTuple):
    """A page, a setting or a handbook section. It is offered to those who may open the endpoint ``view``."""

    title: str
    view: str
    phrases: tuple[str, ...] = ()
    setting: str = ""  # its name, if this is one of the settings
    subject: str = ""  # "next meeting", "latest minutes", "this year" or "last year", if the URL needs one
    note: str = ""  # where it is: the menu entry or the chapter
    help_path: str = ""
    text: str = ""  # of a handbook section
    anchor: str = ""  # of a section of a page


class Match(NamedTuple):
    destination: Destination
    coverage: float
    score: float


class _Phrase(NamedTuple):
    destination_number: int
    number: int  # the title is 0
    word_count: int


def _split_words(text: str) -> list[str]:
    return _WORD.findall(re.sub(r"\be-", "e", text.lower()))  # "e-post" is one word


def _list_forms(word: str) -> tuple[str, ...]:
    """Return a word's search keys, such as its base form. Inflections of the same word share a key."""
    token = next(tokenize(word), None)
    return token.keys if token else (word,)  # ``tokenize`` drops stop words, but they matter here, as in "lämna ut"


def _score_best_phrases(weights_by_phrase: dict[_Phrase, list[float]], total_weight: float) -> dict[int, float]:
    """Score each destination's best phrase: its share of the query, reduced by up to half for its unmatched words."""
    scores: dict[int, float] = defaultdict(float)
    for phrase, weights in weights_by_phrase.items():
        share_of_query = sum(weights) / total_weight
        share_of_phrase = min(1, len(weights) / phrase.word_count)
        score = share_of_query * (1 + share_of_phrase) / 2
        scores[phrase.destination_number] = max(scores[phrase.destination_number], score)
    return scores


class DestinationIndex:
    """An inverted index from word forms to destinations.

    Each of ``synonyms`` is a line of equivalent words. A weak word counts a little, but finds no destination by itself
    unless the query has only such words.
    """

    def __init__(
        self, destinations: Sequence[Destination], synonyms: Iterable[str], ignored_words: str, weak_words: str
    ) -> None:
        self.destinations = destinations
        self._ignored_words, self._weak_words = set(ignored_words.split()), set(weak_words.split())
        self._phrases: dict[str, list[_Phrase]] = defaultdict(list)
        self._texts: dict[str, list[int]] = defaultdict(list)  # destination numbers, by the stems in their text
        self._synonyms: dict[str, set[str]] = defaultdict(set)
        for number, destination in enumerate(destinations):
            self._add(number, destination)
        for line in synonyms:
            forms = {form for word in _split_words(line) for form in _list_forms(word)}
            for form in forms:
                self._synonyms[form] |= forms
        self._vocabulary = {*self._phrases, *self._synonyms} - self._weak_words

    def _add(self, destination_number: int, destination: Destination) -> None:
        for number, text in enumerate((destination.title, *destination.phrases)):
            words = self._list_words(text)
            phrase = _Phrase(destination_number, number, len(words))
            for word in words:
                for form in _list_forms(word):
                    self._phrases[form].append(phrase)
        # Stems will do for the text. Looking up all of the handbook in the dictionary would delay the first search.
        for word in self._list_words(destination.text):
            self._texts[stem(word)].append(destination_number)

    def _list_words(self, text: str) -> list[str]:
        return [word for word in dict.fromkeys(_split_words(text)) if word not in self._ignored_words]

    def find(self, query: str, *, allow_typos: bool = False, is_unfinished: bool = False) -> list[Match]:
        """List the destinations that match any of the words, in no order. An unfinished query may end within a word."""
        words = self._list_words(query)[:_MAX_WORDS]
        if not is_unfinished:
            words = [part for word in words for part in self._split_compound(word)]
        # Each word has a weight by its rarity. A destination or a phrase gets that weight times its match's quality.
        total_weight = 0.0
        candidates: set[int] = set()
        weight_by_destination: dict[int, float] = defaultdict(float)
        weights_by_phrase: dict[_Phrase, list[float]] = defaultdict(list)
        for word in words:
            forms = self._map_forms(word, allow_typos=allow_typos, is_unfinished=is_unfinished and word == words[-1])
            phrases, destinations = self._look_up(word, forms)
            weight = self._weigh(word, destinations.values())
            total_weight += weight
            for phrase, quality in phrases.items():
                weights_by_phrase[phrase].append(weight * quality)
            for number, quality in destinations.items():
                weight_by_destination[number] += weight * quality
            if word not in self._weak_words or self._weak_words.issuperset(words):
                candidates.update(destinations)

        best_phrase = _score_best_phrases(weights_by_phrase, total_weight)
        titles = [phrase for phrase in weights_by_phrase if phrase.number == 0]
        in_title = {title.destination_number: sum(weights_by_phrase[title]) / total_weight for title in titles}
        matches = []
        for number in sorted(candidates):
            coverage = weight_by_destination[number] / total_weight
            score = coverage + best_phrase[number] + _TITLE_SHARE * in_title.get(number, 0)
            matches.append(Match(self.destinations[number], coverage, score))
        return matches

    def list_unknown_words(self, query: str) -> list[str]:
        """List the words that no phrase has. They may be names, or misspelt."""
        return [word for word in self._list_words(query) if word not in self._weak_words and not self._is_known(word)]

    def _is_known(self, word: str) -> bool:
        return not self._vocabulary.isdisjoint(_list_forms(word))

    def _split_compound(self, word: str) -> tuple[str, ...]:
        """Split an unknown word into two known ones, if it can be: "lösenordsbyte"."""
        if not self._is_known(word):
            for position in range(len(word) - _MIN_PART_LENGTH, _MIN_PART_LENGTH - 1, -1):  # longest first part first
                first, last = word[:position], word[position:]
                is_first_known = first in self._vocabulary or first.removesuffix("s") in self._vocabulary  # a joining s
                if is_first_known and self._is_known(last):
                    return first, last
        return (word,)

    def _map_forms(self, word: str, *, allow_typos: bool, is_unfinished: bool) -> dict[str, float]:
        """Map the indexed forms that a word matches to the quality of the match."""
        # Each step overwrites the ones before it, so the best kinds of match come last.
        own_forms = _list_forms(word)
        qualities: dict[str, float] = {}
        root = stem(word)
        if len(root) >= _MIN_PART_LENGTH:  # indexed compounds that contain the word
            qualities = dict.fromkeys(self._list_compounds(root), _PART)
        if is_unfinished:
            qualities |= dict.fromkeys(self._list_completions(word), _NEAR_SPELLING)
        if not qualities and len(word) >= _MIN_MISSPELT_LENGTH and not self._is_known(word):
            # Nothing matches so far. Try indexed words that are parts of this one, and then similar spellings.
            parts = [form for form in self._vocabulary if form in word and len(form) >= _MIN_MISSPELT_LENGTH]
            qualities = dict.fromkeys(parts, _PART)
            if allow_typos:
                alike = [form for form in self._vocabulary if form[0] == word[0]]
                qualities |= dict.fromkeys(get_close_matches(word, alike, cutoff=_MIN_LIKENESS), _NEAR_SPELLING)
        for form in own_forms:
            qualities |= dict.fromkeys(self._synonyms.get(form, ()), _SYNONYM)
        return qualities | dict.fromkeys(own_forms, 1.0)

    def _list_compounds(self, root: str) -> list[str]:
        """List the indexed words that contain a root, with their synonyms: "mejl" leads to "e-postadress"."""
        compounds = [form for form in self._vocabulary if root in form and find_inside(form, [root])]
        return compounds + [synonym for form in compounds for synonym in self._synonyms.get(form, ())]

    def _list_completions(self, beginning: str) -> list[str]:
        """List the words that a beginning may become, but not their compounds: "protokoll", not "protokollsmall"."""
        forms = [form for form in self._vocabulary if form.startswith(beginning)]
        words = [form for form in forms if len(form) >= _MIN_WHOLE_LENGTH]
        return [form for form in forms if not any(form != word and form.startswith(word) for word in words)]

    def _look_up(self, word: str, forms: dict[str, float]) -> tuple[dict[_Phrase, float], dict[int, float]]:
        """Return the quality of a word's best match in each phrase, and in each destination."""
        phrases: dict[_Phrase, float] = {}
        destinations = {number: _IN_TEXT for form in _list_forms(word) for number in self._texts.get(form, ())}
        for form in sorted(forms, key=forms.__getitem__):  # a better match overwrites a worse
            for phrase in self._phrases.get(form, ()):
                phrases[phrase] = destinations[phrase.destination_number] = forms[form]
        return phrases, destinations

    def _weigh(self, word: str, qualities: Iterable[float]) -> float:
        """Return the word's inverse document frequency, given how well it matches each destination."""
        if word in self._weak_words:
            return _WEAK_WORD_WEIGHT
        count = len([quality for quality in qualities if quality > _PART])  # weaker matches do not make a word common
        return math.log1p(len(self.destinations) / count) if count else _UNKNOWN_WORD_WEIGHT
