"""Text as people type and paste it, on its only way in: cleaned, and parted into att-satser. Pure.

What cannot be seen is dropped, letters are composed (å is one sign, whichever computer wrote it),
and every kind of line break is a newline. Hard spaces and hyphens stay: they are typography, and
searching folds them (``folded``).
"""

import re
import unicodedata
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import pairwise

# A joiner between signs, as in some emoji, is kept; beside a letter or a digit it is a left-over.
_UNSEEN = re.compile(
    "[\u00ad\u200b\u200c\u200e\u200f\u202a-\u202e\u2060-\u2064\ufeff]|\u200d\\b|\\b\u200d"
)
_BREAK = re.compile("\r\n|[\r\v\f\x85\u2028\u2029]")
# How a line ends that was broken by its width, and not where an att-sats ends.
_UNFINISHED = re.compile(
    r"(?:,|\b(?:att|av|den|det|eller|en|ett|för|från|i|med|och|om|på|samt|som|till|vid))$"
)
_CONTROL = re.compile("[\x00-\x1f\x7f]")
_GAP = re.compile(r" *[\t\n]+ *| {2,}")
BULLET = re.compile(
    "(?:[-–—*•·‣▪▫■□●○◦\uf000-\uf0ff][ \t\u00a0]+"
    "|o(?:\t|[ \u00a0]{2})[ \t\u00a0]*|[§Øüqv]\t+(?!\\d))"
)
"""How a point in a list begins, whichever program wrote it: the letters are Word's symbols."""
_NUMBER = re.compile(r"(?:\(?(?:\d{1,2}|[a-zåäö])\)|\d{1,2}\.)\s+|[a-z]\.\t\s*")
_ATT = re.compile(r"^(?:att\s*:?(?:\s+|$))+", re.IGNORECASE)
_TITLE = re.compile(r"(?:förslag till beslut|beslutsförslag|förslag|beslut)\s*:?", re.IGNORECASE)
# "Styrelsen beslutar": page and paper say so themselves in front of the att-satser.
_DECIDES = re.compile(
    r"(?:(?:\w+s )?\w*(?:styrelsen?|utskottet|nämnden|gruppen|förbundet|chefen|ordföranden)"
    r"(?: [^\W\d_]+){0,3}? )?(?:föreslås (?:att )?besluta|beslutar|beslutade)"
    r"(?: för egen del| följande)*(?:\s*:|\s*\n|\s+(?=att\b))\s*(?:att\s*:\s*)?",
    re.IGNORECASE,
)
# How an att-sats leads on to the next one; a long line may have been broken after "och".
_LEADS_ON = re.compile(r"(?:[,;]|[,;]?\s+samt|[,;]\s+och|(?<!.{60})\s+och)$")
_STOP = re.compile(r"(?<=[^\W\d_]{4})\.$")  # after a whole word, and not "m.m."
_LONGEST_SEARCH = 100
SPACES, HYPHENS = "\u00a0\u2007\u2009\u202f", "‐‑‒–—−"  # beside the usual ones
SEARCHABLE = str.maketrans(dict.fromkeys(SPACES, " ") | dict.fromkeys(HYPHENS, "-"))
"""What makes every space a space and every hyphen a hyphen, sign for sign."""


def clean(text: str) -> str:
    """Return text of several lines as it is kept."""
    plain = text.strip()
    if plain.isascii() and plain.isprintable():  # most of it
        return plain
    return unicodedata.normalize("NFC", _UNSEEN.sub("", _BREAK.sub("\n", plain))).strip()


def one_line(text: str) -> str:
    """Return text for a field of one line: what parts lines, cells or words is one space."""
    return _GAP.sub(" ", clean(text))


def folded(text: str) -> str:
    """Return text as searching compares it: every space is a space, every hyphen a hyphen."""
    return clean(text).translate(SEARCHABLE)


def searched(text: str | None) -> str:
    """Return what is looked for, as typed in a search field; nobody looks for what is unseen."""
    return _CONTROL.sub("", one_line(text or "")).strip()[:_LONGEST_SEARCH]


def att_clauses(texts: Iterable[str]) -> tuple[str, ...]:
    """Return att-satser as they are kept: one for each, without "att", bullets and numbers.

    Several that were pasted into one field are parted. Lines that begin neither with "att" nor as
    points go on from the line before when others do, or when it ends with a colon or in the middle.
    """
    found: list[str] = []
    for text in texts:
        parted = [clause for clause in _parted(_own(clean(text))) if clause]
        found += [_STOP.sub("", clause) for clause in parted] if len(parted) > 1 else parted
    return tuple(found)


def _own(text: str) -> str:
    """Return the att-satser without a heading and without who decides."""
    first, _, rest = text.partition("\n")
    if rest and _TITLE.fullmatch(first.strip()):
        return _own(rest.strip())
    led = _DECIDES.match(text)
    return _own(text[led.end() :]) if led else text


def _parted(text: str) -> Iterator[str]:
    lines = [line for line in map(str.strip, text.split("\n")) if line]
    begins = _beginning(lines)
    clause, listed = "", False
    for before, line in pairwise(["", *lines]):
        listed = (listed or before.endswith(":")) and not _begins_with_att(line)
        if not clause or (begins(line) and not listed and not _goes_on(before, line)):
            yield _LEADS_ON.sub("", clause)
            clause = _ATT.sub("", unmarked(line))
        else:
            clause += f"\n{line}" if listed or line != unmarked(line) else f" {line}"
    yield clause


def _goes_on(before: str, line: str) -> bool:
    """Say whether a line was broken by its width, and not where the next att-sats begins."""
    if line != unmarked(line):
        return False
    if _begins_with_att(line) and _LEADS_ON.search(before):
        return False
    return _UNFINISHED.search(before) is not None


def _beginning(lines: Sequence[str]) -> Callable[[str], bool]:
    """Return what tells the first line of an att-sats from those that go on."""
    if any(map(_begins_with_att, lines[1:])):
        return _begins_with_att
    if any(line != unmarked(line) for line in lines):
        return lambda line: line != unmarked(line)
    return lambda _line: True


def _begins_with_att(line: str) -> bool:
    return _ATT.match(unmarked(line)) is not None


def unmarked(line: str) -> str:
    """Return a line without the bullet or the number that it begins with."""
    point = BULLET.match(line) or _NUMBER.match(line)
    return line[point.end() :] if point else line
