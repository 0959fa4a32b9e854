"""Find and blank a passage in plain text, in running text with its look, and in JSON. Pure."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from textwrap import wrap
from typing import Any
from urllib.parse import unquote

from app.kernel.text.cleaning import HYPHENS
from app.kernel.text.rich.editor_tree import normalize_blocks
from app.kernel.text.rich.notation import Block
from app.kernel.text.rich.rich_text import format_words, has_words
from app.kernel.text.rich.stored_text import BLOCKS_SUFFIX
from app.kernel.text.sensitive_content import MASKED, possible_number_spans

MIN_LENGTH, MAX_LENGTH = 3, 2000
_CONTEXT = 70  # characters on each side of a hit
_BLOCK_KINDS = ("stycke", "mellanrubrik", "punkt")
_WORD = re.compile(r"[^\W_]+")
_SENTENCE_END = re.compile(r"[.!?](?=\s|$)|[\t\n]")
# In JSON, these strings are the program's own values: days, amounts, checksums.
_NEVER_TYPED = re.compile(r"\d{4}-\d\d-\d\d(?:T\S+)?|-?\d{1,9}|[0-9a-f]{32,}")
# This may be a key or one typed word. A short passage inside it is taken for chance: "ann" in "annex".
_IDENTIFIER = re.compile(r"[a-z][a-z0-9_.:/-]*")
_SHORT = 6
_LETTER = r"[^\W\d_]"
_WORD_START = WORD_END = rf"(?!(?<={_LETTER}){_LETTER})(?!(?<=\d)\d)"  # not between two letters or two digits
_NUMBER_GAP = r"[\W_]{0,9}"  # between two pairs of digits in a personnummer
_KEY_WORD = re.compile(rf"{_LETTER}{{2,}}|\d{{6,}}")
_COMMON_WORDS = re.compile(
    "att|av|de|den|det|där|efter|ej|eller|en|ett|från|för|ha|hade|han|har|hon|hos|inte|kan|med|men|mot|när|och|om|på|"
    "sig|sin|sitt|ska|som|så|till|under|ur|var|vi|vid|är",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class Excerpt:
    """A hit with the words around it, and the sentence that it stands in."""

    before: str
    found: str
    after: str
    sentence: str
    longer_word: str = ""  # if the hit is only a part of it, and so is not blanked


@dataclass(frozen=True)
class Passage:
    """Words to find, whatever their case, spaces, hyphens and look. A personnummer is found in all its forms.

    A part of a longer word is found, but never blanked.
    """

    text: str

    @cached_property
    def _parts(self) -> list[tuple[str, str]]:
        """The text as (words, "") and ("", the ten digits of a personnummer), in order."""
        parts, position = [], 0
        for start, end in possible_number_spans(self.text):
            parts += [(self.text[position:start], ""), ("", re.sub(r"\D", "", self.text[start:end])[-10:])]
            position = end
        return [*parts, (self.text[position:], "")]

    @property
    def has_personal_number(self) -> bool:
        return len(self._parts) > 1

    @property
    def bare_numbers(self) -> list[str]:
        """The ten digits of each personnummer, if the passage has no words."""
        return [] if self._longest_word else [digits for _, digits in self._parts if digits]

    @cached_property
    def _longest_word(self) -> str:
        return max((word for words, _ in self._parts for word in _WORD.findall(words)), key=len, default="")

    @property
    def needle(self) -> str:
        """What every hit has, for the database to narrow the rows by. A space stands for any characters."""
        return self._longest_word or (" ".join(wrap(self._parts[1][1][:6], 2)) if self.has_personal_number else "")

    @property
    def is_searchable(self) -> bool:
        return sum(map(len, _WORD.findall(self.text))) >= MIN_LENGTH

    @cached_property
    def key_words(self) -> list[str]:
        """The words that could tell something by themselves, those with a capital first."""
        words = (word for text, _ in self._parts for word in _KEY_WORD.findall(text))
        distinct = {word.lower(): word for word in words if not _COMMON_WORDS.fullmatch(word)}
        return sorted(distinct.values(), key=str.islower)

    def find_repeated_word(self, text: str) -> str:
        """Return a key word that the text has too: with or without a genitive s, and a long one also in a compound."""
        for word in self.key_words:
            stem = re.escape(word.removesuffix("s"))
            if re.search(stem if len(word) >= _SHORT else rf"{_WORD_START}{stem}s?{WORD_END}", text, re.IGNORECASE):
                return word
        return ""

    @cached_property
    def pattern(self) -> re.Pattern[str]:
        """Matches the passage as whole words."""
        return re.compile(f"{_WORD_START}{self._loose_pattern.pattern}{WORD_END}", re.IGNORECASE)

    @cached_property
    def _loose_pattern(self) -> re.Pattern[str]:
        # The log and the index have a mask for the number. The mask alone could be anybody's.
        mask = f"|{re.escape(MASKED)}" if self._longest_word else ""
        pieces = (
            f"(?:(?:1[89]|20)?{_NUMBER_GAP.join(wrap(digits, 2))}{mask})" if digits else _to_pattern(words)
            for words, digits in self._parts
        )
        return re.compile("".join(pieces), re.IGNORECASE)

    def find(self, text: str) -> Excerpt | None:
        """Return the first hit in a plain text; one in a longer word only if there is no other."""
        if (first := self._loose_pattern.search(text)) is None:
            return None
        if whole := self.pattern.search(text, first.start()):
            return _cut_excerpt(text, *whole.span())
        return replace(_cut_excerpt(text, *first.span()), longer_word=_widen_to_words(text, *first.span()))

    def find_in_json(self, value: Any) -> Excerpt | None:
        """Return the first hit of whole words, or else the first."""
        excerpts = filter(None, map(self.find, self._list_texts(value)))
        return min(excerpts, key=lambda excerpt: bool(excerpt.longer_word), default=None)

    def _list_texts(self, value: Any) -> Iterator[str]:
        if isinstance(value, str):
            yield from [value] if self._may_be_typed(value) else []
        elif isinstance(value, Mapping):
            yield from (key for key in value if not _IDENTIFIER.fullmatch(key) and self._may_be_typed(key))
            for item in value.values():
                yield from self._list_texts(item)
        elif _are_blocks(value):
            yield _join_blocks(value)
            yield from (unquote(fmt["lank"]) for block in value for fmt in block.get("utseende", ()) if "lank" in fmt)
        elif isinstance(value, list):
            for item in value:
                yield from self._list_texts(item)

    def _may_be_typed(self, text: str) -> bool:
        if _NEVER_TYPED.fullmatch(text):
            return False
        return len(self.text) >= _SHORT or not _IDENTIFIER.fullmatch(text) or bool(self.pattern.fullmatch(text))

    def _list_spans(self, text: str) -> list[tuple[int, int]]:
        """Return the hits, divided so that lines and cells keep their places."""
        pieces = re.compile(r"\S(?:[^\t\n]*\S)?")
        return [piece.span() for hit in self.pattern.finditer(text) for piece in pieces.finditer(text, *hit.span())]

    def blank(self, text: str, blank: str) -> str:
        return _replace_spans(text, self._list_spans(text), blank)

    def blank_running_text(self, words: str, look: Any, blank: str) -> tuple[str, Any]:
        """Blank stored words and their ``{"blocks": […]}`` alike, so that the two still belong together."""
        new_words = self.blank(words, blank)
        if not look:
            return new_words, look
        blocks = self._blank_blocks(look["blocks"], blank)
        if (new_words, blocks) == (words, look["blocks"]):
            return words, look
        blocks = normalize_blocks(blocks)
        if has_words(look["blocks"], words) and not has_words(blocks, new_words):
            new_words = format_words(blocks)
        return new_words, {"blocks": blocks}

    def blank_json(self, value: Any, blank: str) -> Any:
        if isinstance(value, str):
            return self.blank(value, blank) if self._may_be_typed(value) else value
        if isinstance(value, Mapping):
            return self._blank_object(value, blank)
        if _are_blocks(value):
            return self._blank_blocks(value, blank)
        return [self.blank_json(item, blank) for item in value] if isinstance(value, list) else value

    def _blank_object(self, value: Mapping[str, Any], blank: str) -> dict[str, Any]:
        blanked = {key: self.blank_json(item, blank) for key, item in value.items()}
        for key, words in value.items():
            look = value.get(key + BLOCKS_SUFFIX)
            if isinstance(words, str) and isinstance(look, Mapping) and "blocks" in look:
                blanked[key], blanked[key + BLOCKS_SUFFIX] = self.blank_running_text(words, look, blank)
        return {
            key if _IDENTIFIER.fullmatch(key) else self.blank_json(key, blank): item for key, item in blanked.items()
        }

    def _blank_blocks(self, blocks: Sequence[Block], blank: str) -> list[Block]:
        spans = self._list_spans(_join_blocks(blocks))
        blanked, offset = [], 0
        for block in blocks:
            end = offset + len(block[_find_kind(block)])
            own_spans = [(start - offset, stop - offset) for start, stop in spans if offset <= start < end]
            blanked.append(self._blank_block(block, own_spans, blank))
            offset = end + 1
        return blanked

    def _blank_block(self, block: Block, spans: Sequence[tuple[int, int]], blank: str) -> Block:
        """Replace the spans, move the formats along, and drop the links whose address has the passage."""

        def move(edge: int) -> int:
            return edge + sum(len(blank) - (min(end, edge) - start) for start, end in spans if start < edge)

        kind = _find_kind(block)
        blanked = block | {kind: _replace_spans(block[kind], spans, blank)}
        if "utseende" in block:
            blanked["utseende"] = [
                fmt | {"fran": move(fmt["fran"]), "till": move(fmt["till"])}
                for fmt in block["utseende"]
                if move(fmt["fran"]) < move(fmt["till"]) and not self.pattern.search(unquote(fmt.get("lank", "")))
            ]
        return blanked


def _widen_to_words(text: str, start: int, end: int) -> str:
    while start > 0 and text[start - 1].isalnum():
        start -= 1
    while end < len(text) and text[end].isalnum():
        end += 1
    return text[start:end]


def _to_pattern(words: str) -> str:
    """Match the words with any spaces and hyphens, and with the stars that older text has for bold."""
    any_hyphen = f"[-{HYPHENS}]"
    return r"\**".join(
        r"\s+" if piece.isspace() else any_hyphen if piece in f"-{HYPHENS}" else re.escape(piece)
        for piece in re.findall(r"\s+|[^*]", words)
    )


def _find_kind(block: Mapping[str, Any]) -> str:
    return next((kind for kind in _BLOCK_KINDS if isinstance(block.get(kind), str)), "")


def _are_blocks(value: Any) -> bool:
    return bool(value) and isinstance(value, list) and all(isinstance(b, dict) and _find_kind(b) for b in value)


def _join_blocks(blocks: Sequence[Block]) -> str:
    return "\n".join(block[_find_kind(block)] for block in blocks)


def _replace_spans(text: str, spans: Sequence[tuple[int, int]], blank: str) -> str:
    for start, end in reversed(spans):
        text = text[:start] + blank + text[end:]
    return text


def _cut_excerpt(text: str, start: int, end: int) -> Excerpt:
    first = max((match.end() for match in _SENTENCE_END.finditer(text, max(0, start - MAX_LENGTH), start)), default=0)
    last = _SENTENCE_END.search(text, end)
    sentence = " ".join(text[first : last.start() if last else len(text)].split())
    before, after = text[max(0, start - _CONTEXT) : start], text[end : end + _CONTEXT]
    return Excerpt(
        before=f"…{before.split(' ', 1)[-1]}" if start > _CONTEXT else before,
        found=text[start:end],
        after=f"{after.rsplit(' ', 1)[0]}…" if end + _CONTEXT < len(text) else after,
        sentence=sentence if len(sentence) <= MAX_LENGTH else "",
    )
