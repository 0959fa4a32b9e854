"""Split text into words and sentences, and separate distinctive words from common ones. Pure.

The search for copies of confidential text compares only distinctive words. The common ones are listed in
``standard_words.txt``, where a trailing + stands for the usual Swedish endings.
"""

import re
import unicodedata
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

_LETTERS = r"[^\W_][\w\u0300-\u036f]*"  # a Mac may write å as a letter and a ring
# A hyphen or an invisible character within a word. A line break may follow it, as in text from a PDF.
_JOINER = re.compile(r"[\u00ad\u200b-\u200d\u2060\u2010\u2011-](?:\r?\n)?")
_WORD = re.compile(rf"{_LETTERS}(?:{_JOINER.pattern}{_LETTERS})*")
# The key of a word that stands beside a personnummer or in its place, such as "pnr", "maskat" or "ÅÅMMDD-XXXX".
_NUMBER_WORD = re.compile(
    r"\d*x{2,}\d*|(åå|yy)+mmdd\w*|född|p(ers|erson)?nr|(person|samordnings)num(mer|ret)"
    r"|borttaget|dolt|maskat|maskerat|raderat|struket"
)
_SENTENCE_END = re.compile(r"(?<=[.!?])\s+(?=[A-ZÅÄÖ”\"])|\n| \| ")
_ENDINGS = ("", "a", "ar", "arna", "d", "de", "e", "en", "er", "erna", "et", "n", "na", "r", "t", "te")


class Word(NamedTuple):
    key: str  # the form in which words are compared: lower case, without hyphens and a final (genitive) s
    start: int
    end: int


def split_words(text: str) -> list[Word]:
    """Leave out the words around a personnummer, which differ between a text and a copy without the number."""
    words = (Word(_to_key(match[0]), *match.span()) for match in _WORD.finditer(text))
    return [word for word in words if not _NUMBER_WORD.fullmatch(word.key)]


def list_keys(text: str) -> list[str]:
    return [key for key in map(_to_key, _WORD.findall(text)) if not _NUMBER_WORD.fullmatch(key)]


def _to_key(word: str) -> str:
    if not word.isalnum():
        word = unicodedata.normalize("NFC", _JOINER.sub("", word))
    return word.casefold().removesuffix("s")


def split_sentences(text: str) -> list[str]:
    return [sentence.strip() for sentence in _SENTENCE_END.split(text) if sentence.strip()]


def is_distinctive(key: str) -> bool:
    """Return whether a word is neither a number nor common in any association's documents."""
    return len(key) > 1 and not key[0].isdigit() and key not in _load_standard_words()


@cache
def _load_standard_words() -> frozenset[str]:
    keys: set[str] = set()
    for line in Path(__file__).with_name("standard_words.txt").read_text("utf-8").splitlines():
        for word in line.partition("#")[0].split():
            endings = _ENDINGS if word.endswith("+") else ("",)
            keys.update(_to_key(word.removesuffix("+") + ending) for ending in endings)
    return frozenset(keys)


def iter_strings(data: Any) -> Iterator[str]:
    """Yield every string in nested dictionaries and lists."""
    if isinstance(data, str):
        yield data
    elif isinstance(data, dict | list | tuple):
        for value in data.values() if isinstance(data, dict) else data:
            yield from iter_strings(value)
