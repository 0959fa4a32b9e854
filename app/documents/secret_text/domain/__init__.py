"""Find copies of confidential passages in a text. Pure.

Common words and numbers are dropped from both the passages and the text, which leaves the distinctive words. A
confidential sentence is indexed by each run of four distinctive words, so a part of it is found too, regardless of
case, line breaks and small words in between. A sentence with three distinctive words must match all three, and one with
two must match word for word. One with fewer is ignored.

A passage with a personnummer is indexed without it too, since a sender removes the number before she sends a copy.

Names and masked passages are often shorter than that, so they are searched for literally. A word's *key* is its
normalised spelling, and a *mask* is a passage that the office has hidden in published minutes.
"""

import re
from collections.abc import Iterable, Iterator
from enum import Enum, auto
from typing import NamedTuple

from app.documents.secret_text.domain.words import is_distinctive, list_keys, split_words
from app.kernel.text.sensitive_content import MASKED, compile_names, mask_personal_numbers

_RUN = 4  # distinctive words
_SHORTEST_RUN = 2
_CONTEXT = 2  # words on each side of a masked passage
_TWO_CAPITALS = re.compile(r"\b([A-ZÅÄÖ]\w+) ([A-ZÅÄÖ]\w+)")
_MASKED_NUMBER = re.compile(rf",?\s*\(?{re.escape(MASKED)}\)?,?")  # with the commas or brackets around it


class PassageKind(Enum):
    SENTENCE = auto()  # of a confidential field
    ENCLOSED = auto()  # a sentence in a received file; not looked for in other files, which may share its template
    MASK = auto()  # masked by hand in minutes
    NAME = auto()  # of a confidential application or initiative
    COUNTERPART = auto()  # of a confidential case or record


class Passage(NamedTuple):
    """Confidential words, and the database row that they come from. ``before`` and ``after`` surround a mask."""

    kind: PassageKind
    text: str
    table: str = ""
    row_id: int = 0
    field: str = ""  # "table.column"; the table may be a part of the row, such as its clauses
    provision: str = ""  # the legal ground, set only for a mask; for other kinds it is looked up from the row
    before: str = ""
    after: str = ""
    senders: tuple[str, ...] = ()  # set only for a sentence in an e-mail: the addresses of all who wrote in it

    @property
    def is_unmistakable(self) -> bool:
        """Whether a match is certain enough to act on without asking. A name or two words may occur by chance."""
        if self.kind is not PassageKind.SENTENCE:
            return self.kind is PassageKind.MASK
        words = [word for word in split_words(self.text) if is_distinctive(word.key)]
        is_capitalised = all(self.text[word.start].isupper() for word in words)  # probably a person's name
        return len(words) > _SHORTEST_RUN or is_capitalised


class Match(NamedTuple):
    passage: Passage
    start: int
    end: int
    text: str
    has_context: bool = False  # it stands among the same words as the mask


class Index:
    """Some confidential passages, prepared for searching. It lives no longer than a transaction."""

    def __init__(self, passages: Iterable[Passage]) -> None:
        self.passages = tuple(dict.fromkeys(passages))
        self.fingerprint = hash(self.passages)
        self._sentences: dict[str, list[Passage]] = {}  # by their text
        self._literals: dict[str, list[tuple[str, Passage]]] = {}  # each wording, by its longest word
        self._runs: dict[tuple[str, ...], list[str]] = {}  # the sentences that have each run of words
        for passage in self.passages:
            for text in dict.fromkeys([passage.text, _drop_personal_numbers(passage.text)]):
                if passage.kind in {PassageKind.SENTENCE, PassageKind.ENCLOSED}:
                    self._sentences.setdefault(text, []).append(passage)
                elif text.strip():
                    longest_word = max(text.casefold().split(), key=len)
                    self._literals.setdefault(longest_word, []).append((text, passage))
        for sentence in self._sentences:
            for run in _list_runs(sentence) + _list_shortened_runs(sentence):
                self._runs.setdefault(run, []).append(sentence)

    def search(self, text: str) -> list[Match]:
        """List the matches in order. The same words match once for each row that has them."""
        matches = dict.fromkeys([*self._search_sentences(text), *self._search_literals(text)])
        return sorted(matches, key=lambda match: (match.start, -match.end))

    def _search_sentences(self, text: str) -> Iterator[Match]:
        """Yield the matches of sentences, merging the overlapping runs of each one."""
        if not self._runs:
            return
        spans_by_sentence: dict[str, list[range]] = {}
        for sentence, start, end in sorted(self._search_runs(text)):
            spans = spans_by_sentence.setdefault(sentence, [])
            if spans and start < spans[-1].stop:
                spans[-1] = range(spans[-1].start, max(spans[-1].stop, end))
            else:
                spans.append(range(start, end))
        for sentence, spans in spans_by_sentence.items():
            for span in spans:
                for passage in self._sentences[sentence]:
                    yield Match(passage, span.start, span.stop, text[span.start : span.stop])

    def _search_runs(self, text: str) -> Iterator[tuple[str, int, int]]:
        """Yield the sentence, start and end of each indexed run that occurs in the text."""
        all_words = split_words(text)
        wording = " ".join(word.key for word in all_words)
        words = [word for word in all_words if is_distinctive(word.key)]
        keys = tuple(word.key for word in words)
        for length in range(_SHORTEST_RUN, _RUN + 1):
            for first in range(len(keys) - length + 1):
                for sentence in self._runs.get(keys[first : first + length], ()):
                    # A run of two words counts only if the whole sentence is there, word for word.
                    if length > _SHORTEST_RUN or " ".join(list_keys(sentence)) in wording:
                        yield sentence, words[first].start, words[first + length - 1].end

    def _search_literals(self, text: str) -> Iterator[Match]:
        folded = text.casefold()
        for word, wordings in self._literals.items():
            if word not in folded:  # a cheap test before the regular expressions
                continue
            for wording, passage in wordings:
                sought = passage._replace(text=wording)
                for hit in compile_names([wording]).finditer(text):
                    has_context = _has_context(sought, text, *hit.span())
                    if has_context or not _is_ordinary_use(sought, hit[0]):
                        yield Match(passage, *hit.span(), hit[0], has_context)


def _drop_personal_numbers(text: str) -> str:
    masked = mask_personal_numbers(text)
    return _MASKED_NUMBER.sub("", masked).strip() if MASKED in masked else text


def _list_runs(sentence: str) -> list[tuple[str, ...]]:
    all_keys = list_keys(sentence)
    keys = tuple(filter(is_distinctive, all_keys))
    if len(keys) < _SHORTEST_RUN or (len(all_keys) == _SHORTEST_RUN and not sentence.istitle()):
        return []  # too ordinary, as is a two-word heading such as "Intern kontroll" that is not a name
    length = min(len(keys), _RUN)
    return [keys[first : first + length] for first in range(len(keys) - length + 1)]


def _list_shortened_runs(sentence: str) -> list[tuple[str, ...]]:
    """List the runs of the sentence as a colleague would repeat it, with only a given name or a family name."""
    if not _TWO_CAPITALS.search(sentence):
        return []
    runs = _list_runs(_TWO_CAPITALS.sub(r"\1", sentence)) + _list_runs(_TWO_CAPITALS.sub(r"\2", sentence))
    return [run for run in runs if len(run) > _SHORTEST_RUN]


def _has_context(passage: Passage, text: str, start: int, end: int) -> bool:
    """Return whether a match stands between the same words as the masked passage does in the minutes."""
    before = list_keys(passage.before)[-_CONTEXT:]
    after = list_keys(passage.after)[:_CONTEXT]
    if not (before or after):
        return False
    nearby = text[max(0, start - 100) : end + 100]
    return " ".join([*before, *list_keys(passage.text), *after]) in " ".join(list_keys(nearby))


def _is_ordinary_use(passage: Passage, written: str) -> bool:
    """Return whether a literal match is probably by chance, as for "nästa steg" or a masked "sjukdom"."""
    keys = list_keys(passage.text)
    distinctive_count = len([key for key in keys if is_distinctive(key)])
    if passage.kind is PassageKind.NAME:
        return distinctive_count == 0 and written.islower()
    if passage.kind is PassageKind.COUNTERPART:  # only distinctive words count: many cases have "Norsjö kommun"
        return distinctive_count < max(len(keys), _SHORTEST_RUN)
    # A mask counts if it is long, or has one distinctive word and a capital letter in both places, as a name does.
    if distinctive_count >= _SHORTEST_RUN or len(keys) > _RUN:
        return False
    return distinctive_count == 0 or passage.text.islower() or written.islower()
