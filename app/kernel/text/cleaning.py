"""Normalize typed and pasted text, and split it into att-satser (decision clauses). Pure.

All text input passes through here. Invisible characters are dropped, letters are composed (NFC, so
å is one character on every platform), and every kind of line break becomes a newline. Non-breaking
spaces and hyphens are kept, since they are typography; search folds them (``fold_for_search``).
"""

import re
import unicodedata
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import pairwise

# A zero-width joiner is kept between symbols, as in some emoji, but not next to a letter or digit.
_INVISIBLE = re.compile("[\u00ad\u200b\u200c\u200e\u200f\u202a-\u202e\u2060-\u2064\ufeff]|\u200d\\b|\\b\u200d")
_PLAIN_LATIN = re.compile("[ -~À-ÿ]*")
_LINE_BREAK = re.compile("\r\n|[\r\v\f\x85\u2028\u2029]")
# A line that ends like this was wrapped in the middle of an att-sats.
MID_SENTENCE_END = re.compile(r"(?:,|\b(?:att|av|den|det|eller|en|ett|för|från|i|med|och|om|på|samt|som|till|vid))$")
_CONTROL = re.compile("[\x00-\x1f\x7f]")
_XML_LINE_BREAK = re.compile("\r\n|[\r\x0b\x85\u2028\u2029]")
_ILLEGAL_IN_XML = re.compile("[^\t\n\x20-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")
_WHITESPACE_RUN = re.compile(r"\s{2,}|[\t\n\u2000-\u2006\u3000]")  # a single no-break or thin space stays
BULLET = re.compile("(?:[-–—*•·‣▪▫■□●○◦\uf000-\uf0ff][ \t\u00a0]+|o(?:\t|[ \u00a0]{2})[ \t\u00a0]*|[§Øüqv]\t+(?!\\d))")
"""A list bullet from any program. The letters are what Word's symbol fonts paste as."""
_LIST_NUMBER = re.compile(r"(?:\(?(?:\d{1,2}|[a-zåäö])\)|\d{1,2}\.)\s+|[a-z]\.\t\s*")
_ATT = re.compile(r"^(?:att\s*:?(?:\s+|$))+", re.IGNORECASE)
_HEADING = re.compile(r"(?:förslag till beslut|beslutsförslag|förslag|beslut)\s*:?", re.IGNORECASE)
# "Styrelsen beslutar": pages and documents add this themselves before the att-satser.
_PREAMBLE = re.compile(
    r"(?:(?:\w+s )?\w*(?:styrelsen?|utskottet|nämnden|gruppen|förbundet|chefen|ordföranden)"
    r"(?: [^\W\d_]+){0,3}? )?(?:föreslås (?:att )?besluta|beslutar|beslutade)"
    r"(?: för egen del| följande)*(?:\s*:|\s*\n|\s+(?=att\b))\s*(?:att\s*:\s*)?",
    re.IGNORECASE,
)
# What joins an att-sats to the next one. A long line may merely have been wrapped after "och".
_TRAILING_CONJUNCTION = re.compile(r"(?:[,;]|[,;]?\s+samt|[,;]\s+och|(?<!.{60})\s+och)$")
_FULL_STOP = re.compile(r"(?<=[^\W\d_]{4})\.$")  # after a whole word, and not "m.m."
_MAX_QUERY_LENGTH = 100
SPACES, HYPHENS = "\u00a0\u2007\u2009\u202f", "‐‑‒–—−"  # besides the ASCII ones
SEARCH_FOLDING = str.maketrans(dict.fromkeys(SPACES, " ") | dict.fromkeys(HYPHENS, "-"))
"""Translation table from every space and hyphen to the ASCII one. Preserves string offsets."""


def clean_text(text: str) -> str:
    """Normalize multi-line text for storage."""
    stripped = text.strip()
    if _PLAIN_LATIN.fullmatch(stripped):  # fast path for the common case
        return stripped
    return unicodedata.normalize("NFC", _INVISIBLE.sub("", _LINE_BREAK.sub("\n", stripped))).strip()


def remove_unprintable(text: str) -> str:
    """Remove characters that are illegal in XML and normalise line breaks to newlines."""
    if text.isprintable():  # fast path for most text
        return text
    return _ILLEGAL_IN_XML.sub("", _XML_LINE_BREAK.sub("\n", text))


def clean_inline(text: str) -> str:
    """Normalize a part of a line. Spaces at its ends stay, and line breaks become spaces."""
    visible = remove_unprintable(_INVISIBLE.sub("", text)).replace("\n", " ")
    return unicodedata.normalize("NFC", visible)


def clean_line(text: str) -> str:
    """Normalize a single-line field: line breaks, tabs and runs of spaces become one space."""
    return _WHITESPACE_RUN.sub(" ", clean_text(text))


def fold_for_search(text: str) -> str:
    """Normalize text for comparison: every kind of space and hyphen becomes the ASCII one."""
    return clean_text(text).translate(SEARCH_FOLDING)


def normalize_name(name: str) -> str:
    """Normalize a name for comparison: fold case and variants of spaces and hyphens."""
    return " ".join(fold_for_search(name).casefold().split())


def clean_query(text: str | None) -> str:
    """Normalize a search query: one line, no control characters, limited length."""
    return _CONTROL.sub("", clean_line(text or "")).strip()[:_MAX_QUERY_LENGTH]


def split_att_clauses(texts: Iterable[str]) -> tuple[str, ...]:
    """Normalize att-satser for storage: one string each, without "att", bullets or numbering.

    Several clauses pasted into one field are split. A line that starts with neither "att" nor a
    list marker continues the previous line if other lines do start that way, or if the previous
    line ends with a colon or in mid-sentence.
    """
    clauses: list[str] = []
    for text in texts:
        parts = [clause for clause in _split_clauses(_strip_preamble(clean_text(text))) if clause]
        clauses += [_FULL_STOP.sub("", clause) for clause in parts] if len(parts) > 1 else parts
    return tuple(clauses)


def _strip_preamble(text: str) -> str:
    """Remove a heading and an introduction such as "Styrelsen beslutar"."""
    first_line, _, rest = text.partition("\n")
    if rest and _HEADING.fullmatch(first_line.strip()):
        return _strip_preamble(rest.strip())
    preamble = _PREAMBLE.match(text)
    return _strip_preamble(text[preamble.end() :]) if preamble else text


def _split_clauses(text: str) -> Iterator[str]:
    lines = [line for line in map(str.strip, text.split("\n")) if line]
    starts_clause = _clause_start_predicate(lines)
    clause, in_sublist = "", False
    for previous, line in pairwise(["", *lines]):
        in_sublist = (in_sublist or previous.endswith(":")) and not _starts_with_att(line)
        if not clause or (starts_clause(line) and not in_sublist and not _is_continuation(previous, line)):
            yield _TRAILING_CONJUNCTION.sub("", clause)
            clause = _ATT.sub("", strip_list_marker(line))
        else:
            clause += f"\n{line}" if in_sublist or line != strip_list_marker(line) else f" {line}"
    yield clause


def _is_continuation(previous: str, line: str) -> bool:
    """Whether ``line`` is the wrapped rest of ``previous`` rather than a new att-sats."""
    if line != strip_list_marker(line):
        return False
    if _starts_with_att(line) and _TRAILING_CONJUNCTION.search(previous):
        return False
    return MID_SENTENCE_END.search(previous) is not None


def _clause_start_predicate(lines: Sequence[str]) -> Callable[[str], bool]:
    """Choose the predicate that recognizes the first line of an att-sats in this text."""
    if any(map(_starts_with_att, lines[1:])):
        return _starts_with_att
    if any(line != strip_list_marker(line) for line in lines):
        return lambda line: line != strip_list_marker(line)
    return lambda _line: True


def _starts_with_att(line: str) -> bool:
    return _ATT.match(strip_list_marker(line)) is not None


def strip_list_marker(line: str) -> str:
    """Remove a leading bullet or list number."""
    marker = BULLET.match(line) or _LIST_NUMBER.match(line)
    return line[marker.end() :] if marker else line
