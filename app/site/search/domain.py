"""What can be searched for, and the passage that shows a hit. Pure."""

import re
from collections.abc import Iterable, Iterator, Sequence
from datetime import date
from enum import IntEnum, StrEnum
from typing import Any, NamedTuple

from app.kernel.text.cleaning import SEARCH_FOLDING, clean_text, remove_unprintable
from app.kernel.text.search_keys import CONJUNCTIONS, WordToken, find_matches, tokenize
from app.kernel.text.sensitive_content import MASKED, mask_personal_numbers, personal_number_spans


class Kind(StrEnum):
    """The type of a hit; values are plain letters, which both databases sort alike."""

    MEETING = "meeting"
    PARAGRAPH = "paragraph"
    DELEGATED = "delegated"
    PER_CAPSULAM = "capsulam"
    ITEM = "item"  # of an agenda as the office writes it
    SUMMONS = "summons"  # an agenda as it was sent
    CASE = "case"
    RECORD = "record"
    APPLICATION = "application"
    INITIATIVE = "initiative"
    REPORT = "report"
    REQUISITION = "requisition"
    CALL = "call"
    PERSON = "person"
    PUBLISHED = "published"
    EARLIER_MEETING = "earliermeeting"  # from before Klubba
    EARLIER_PARAGRAPH = "earlierparagraph"
    FILE = "file"  # the text of a stored file, which the worker reads
    GOVERNING = "governing"
    GROUP_MEETING = "groupmeeting"
    DUTY = "duty"


HitKey = tuple[Kind, int]
NAMED_KINDS = (Kind.PERSON, Kind.INITIATIVE, Kind.APPLICATION, Kind.GOVERNING)  # their headings are names
DATED_KINDS = (Kind.MEETING, Kind.EARLIER_MEETING, Kind.GROUP_MEETING)  # their headings have a date


class FileState(StrEnum):
    """How far the worker has come with a file."""

    WAITING = "waiting"
    SCANNING = "scanning"  # its text is in, but scanned pages are left
    DONE = "done"


class Holder(StrEnum):
    """Where a reader opens a file."""

    RECORD = "record"
    ANNEX = "annex"
    EARLIER_MINUTES = "earlier"


class Group(NamedTuple):
    """Kinds that are shown as one filter: its URL key and its labels."""

    key: str
    singular: str
    plural: str
    kinds: tuple[Kind, ...]


GROUPS = (
    Group("moten", "Möte", "Möten", DATED_KINDS),
    Group(
        "beslut",
        "Beslut",
        "Beslut och paragrafer",
        (Kind.PARAGRAPH, Kind.EARLIER_PARAGRAPH, Kind.DELEGATED, Kind.PER_CAPSULAM),
    ),
    Group("dagordning", "Dagordning", "Dagordningar", (Kind.ITEM, Kind.SUMMONS)),
    Group("arenden", "Ärende", "Ärenden", (Kind.CASE,)),
    Group("handlingar", "Handling", "Handlingar", (Kind.RECORD,)),
    Group("filer", "Fil", "Text i filer", (Kind.FILE,)),
    Group("ansokningar", "Ansökan", "Ansökningar", (Kind.APPLICATION,)),
    Group("insatser", "Insats", "Insatser", (Kind.INITIATIVE,)),
    Group("rapporter", "Rapport", "Rapporter", (Kind.REPORT,)),
    Group("rekvisitioner", "Rekvisition", "Rekvisitioner", (Kind.REQUISITION,)),
    Group("utlysningar", "Utlysning", "Utlysningar", (Kind.CALL,)),
    Group("styrdokument", "Styrdokument", "Styrdokument", (Kind.GOVERNING,)),
    Group("uppgifter", "Uppgift", "Egna uppgifter", (Kind.DUTY,)),
    Group("personer", "Person", "Personer", (Kind.PERSON,)),
    Group("protokoll", "Protokoll", "Publicerade protokoll", (Kind.PUBLISHED,)),
)
GROUP_OF = {kind: group for group in GROUPS for kind in group.kinds}


class SearchDocument(NamedTuple):
    """The searchable text of one object, used both to index it and to show a hit.

    ``name`` is its own number or label, ``note`` where it belongs, and ``place`` the parts of its
    URL.
    """

    id: int
    heading: str
    day: date | None = None
    name: str = ""
    note: str = ""
    text: str = ""
    place: tuple[Any, ...] = ()
    draft: bool = False  # it may still be the proposal, and is not to be called a decision
    page: str = ""  # of a file: "sidan 3", "bladet Budget"
    label: str = ""  # Overrides the group's label when that would be misleading
    warning: str = ""  # shown before the excerpt, and not indexed


class Weight(IntEnum):
    """A word's rank by the field that it is in.

    One more for an exact match, one less when it is only part of a word.
    """

    TEXT, HEADING, NAME = 3, 6, 9


class TextPiece(NamedTuple):
    """A piece of text, and whether it matched the search."""

    text: str
    hit: bool = False


Span = tuple[int, int]
LINE_SEPARATOR = " · "  # an excerpt is shown on one line
_BEFORE, _LONGEST = 20, 140  # letters before the first hit, and in all
_DATE_KEY = re.compile(r"\d+(-\d\d)+")  # a day, a month, or a day without its year
_QUOTATION = re.compile('["”“„]([^"”“„]*)["”“]')


def tokenize_query(text: str) -> Iterator[WordToken]:
    """Yield the words of a search. Those in quotation marks belong to a phrase."""
    quotations = list(_QUOTATION.finditer(text))
    for word in tokenize(text):
        phrase = next((match[1] for match in quotations if match.start() < word.start < match.end()), "")
        yield word._replace(begins=False, phrase=phrase.strip(" .,;:!?")) if phrase else word


def list_phrases(words: Iterable[WordToken]) -> list[str]:
    return list(dict.fromkeys(word.phrase for word in words if word.phrase))


def find_phrase(text: str, phrase: str) -> list[Span]:
    """Return where a text has the phrase as whole words, whatever the case, spaces and line breaks."""
    pattern = r"\s+".join(map(re.escape, phrase.translate(SEARCH_FOLDING).split()))
    matches = re.finditer(rf"(?<!\w){pattern}(?!\w)", text.translate(SEARCH_FOLDING), re.IGNORECASE)
    return [match.span() for match in matches]


def find_match_spans(text: str, words: Sequence[WordToken]) -> list[Span]:
    """Return the spans of a text that match any of the words or their phrases, in order and apart."""
    spans = find_matches(text, [word for word in words if not word.phrase])
    for phrase in list_phrases(words):
        spans += find_phrase(text, phrase)
    merged: list[Span] = []
    for start, end in sorted(spans):
        if merged and start < merged[-1][1]:
            merged[-1] = merged[-1][0], max(end, merged[-1][1])
        else:
            merged.append((start, end))
    return merged


def find_excerpt_spans(text: str, words: Sequence[WordToken]) -> list[Span]:
    """Return the matches that an excerpt can show, without reading the rest of a long text."""
    spans: list[Span] = []
    position = 0
    for line in text.split(LINE_SEPARATOR):
        if spans and position > spans[0][1] + _LONGEST:
            break
        spans += [(position + start, position + end) for start, end in find_match_spans(line, words)]
        position += len(line) + len(LINE_SEPARATOR)
    return spans


def is_named_by(kind: Kind, document: SearchDocument, words: Sequence[WordToken]) -> bool:
    """Say whether every search word is a whole word in the name of a person, a grant or a styrdokument."""
    return kind in NAMED_KINDS and len(list_words_in_heading(document, words)) == len(words)


def list_words_in_heading(document: SearchDocument, words: Iterable[WordToken]) -> list[WordToken]:
    """List the search words that are whole words of the heading. "16 mars" is one in "2027-03-16"."""
    keys = {key for token in tokenize(document.heading) for key in (*token.keys, *token.parts)}
    return [word for word in words if keys.intersection(word.keys)]


def is_mentioned(
    kind: Kind, document: SearchDocument, words: Sequence[WordToken], rare_words: Sequence[WordToken], *, has_hits: bool
) -> bool:
    """Say whether a search names a thing, whatever other words it has. ``rare_words`` are those that no page has.

    A meeting is named by its date, and the ``NAMED_KINDS`` by their whole name. One rare word is enough if it is a
    person's name or begins a name. If the search finds nothing else, any rare word of a heading will do, also a case's.
    """
    if kind in DATED_KINDS:
        return any(_DATE_KEY.fullmatch(word.keys[0]) for word in list_words_in_heading(document, words))
    name = list(tokenize(document.heading))
    is_typed = [any(set(token.keys) & set(word.keys) for word in words) for token in name]
    if kind in NAMED_KINDS and name and all(is_typed):
        return True
    if not list_words_in_heading(document, rare_words):
        return False
    return not has_hits or kind is Kind.PERSON or (kind in NAMED_KINDS and is_typed[0])


def highlight_hits(text: str, hits: Iterable[Span]) -> list[TextPiece]:
    """Split a text into pieces, with each hit as a piece of its own."""
    pieces, position = [], 0
    for start, end in hits:
        pieces += [TextPiece(text[position:start]), TextPiece(text[start:end], hit=True)]
        position = end
    return [piece for piece in [*pieces, TextPiece(text[position:])] if piece.text]


def build_excerpt(text: str, hits: Sequence[Span]) -> list[TextPiece]:
    """Build a highlighted excerpt around the first hit, or from the start if none."""
    first_hit = hits[0][0] if hits else 0
    start = text.rfind(" ", 0, first_hit - _BEFORE) + 1 if first_hit > _BEFORE else 0
    cut = text.rfind(" ", start, start + _LONGEST) if len(text) > start + _LONGEST else len(text)
    end = max(cut, hits[0][1] if hits else start + _LONGEST // 2)
    excerpt_hits = [
        (hit_start - start, hit_end - start) for hit_start, hit_end in hits if start <= hit_start and hit_end <= end
    ]
    pieces = highlight_hits(text[start:end], excerpt_hits)
    return [*([TextPiece("… ")] if start else []), *pieces, *([TextPiece(" …")] if end < len(text) else [])]


_PASSAGE_LENGTH = 500  # characters
_PASSAGE_ENDS = tuple(map(re.compile, (r"(?s).*(?<!-)\n(?!\d{3}\b)", r"(?s).*[^\d§] (?!\d)", r"(?s).*\s")))


def split_passages(text: str) -> Iterator[str]:
    """Mask a page's personnummer and split it into passages, keeping numbers whole."""
    lines = (" ".join(line.split()) for line in clean_text(text).splitlines())
    text = mask_personal_numbers(remove_unprintable("\n".join(filter(None, lines))))
    for start, end in reversed(personal_number_spans(text.replace("\n", " "))):  # over two lines
        text = f"{text[:start]}{MASKED}{text[end:]}"
    position = 0
    while position < len(text):
        end = position + _PASSAGE_LENGTH
        if end < len(text):
            matches = (pattern.match(text, position, end) for pattern in _PASSAGE_ENDS)
            end = next((match.end() for match in matches if match), end)
        if part := text[position:end].strip():
            yield part
        position = end


_DIVIDED_WORD = re.compile(rf"([^\W\d_]+)[-‐]\n(?!(?:{'|'.join(CONJUNCTIONS)})\b)(?=([^\W\d_]))")


def join_divided_words(passage: str) -> str:
    """Put words that are divided at a line's end on one line: "hälsopedagog", but "ESF-projekt" and "e-post"."""

    def join(match: re.Match[str]) -> str:
        first, next_letter = match.groups()
        return first if first[1:].islower() and next_letter.islower() else f"{first}-"

    return _DIVIDED_WORD.sub(join, passage) if "-\n" in passage or "‐\n" in passage else passage
