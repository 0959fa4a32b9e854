"""The association's own notes, which follow the computed ones and continue their numbers. Pure."""

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from app.funding.figures.domain.exhibits import Caption, Chapter, Part, iter_tables
from app.kernel.text.rich.notation import Block
from app.kernel.text.rich.rich_text import RichText, has_own_blocks

_LABEL = re.compile(r"not\s*(\d+)\b[\s.:–—-]*", re.IGNORECASE)
_HEADING = re.compile(r"\s*(?:#{1,6}\s+(.+)|\*\*(not\s*\d.*)\*\*\s*)", re.IGNORECASE)
_REFERENCE = re.compile(r"\bnot\s+(\d{1,3})\b", re.IGNORECASE)
COMMENT_HEADING = "Kommentar till noterna"


class OwnNote(NamedTuple):
    heading: str
    parts: tuple[Part, ...]


def has_note_label(heading: str) -> bool:
    """Tell whether a heading begins with "Not" and a number."""
    return _LABEL.match(heading.strip("* ")) is not None


def split_notes(text: str) -> tuple[str, list[OwnNote]]:
    """Return the text before the first heading, and a note for each heading."""
    if has_own_blocks(text):
        return _split_blocks(text.blocks)
    headings: list[str] = []
    bodies: list[list[str]] = [[]]
    for line in text.split("\n"):
        if match := _HEADING.fullmatch(line):
            headings.append((match[1] or match[2]).strip("* \r"))
            bodies.append([])
        else:
            bodies[-1].append(line)
    comment, *texts = ("\n".join(lines).strip("\r\n") for lines in bodies)
    return comment, [
        OwnNote(heading, (body,) if body.strip() else ()) for heading, body in zip(headings, texts, strict=True)
    ]


def _split_blocks(blocks: Iterable[Block]) -> tuple[str, list[OwnNote]]:
    headings: list[str] = []
    bodies: list[list[Block]] = [[]]
    for block in blocks:
        paragraph_text = "" if "tabell" in block else block.get("stycke", "")
        is_bold = {"fran": 0, "till": len(paragraph_text), "fet": True} in block.get("utseende", ())
        if "mellanrubrik" in block or (is_bold and has_note_label(paragraph_text)):
            headings.append(block.get("mellanrubrik") or paragraph_text)
            bodies.append([])
        else:
            bodies[-1].append(block)
    comment, *texts = map(RichText.from_blocks, bodies)
    return comment, [OwnNote(heading, (body,) if body else ()) for heading, body in zip(headings, texts, strict=True)]


def number_notes(notes: Iterable[OwnNote], computed: Iterable[Part]) -> Iterator[Part]:
    """Yield the notes under the numbers that follow the computed ones, whatever was typed."""
    labels = (_LABEL.match(table.caption) for table in iter_tables([Chapter("", tuple(computed))]))
    last_number = max((int(label[1]) for label in labels if label), default=0)
    for number, note in enumerate(notes, start=last_number + 1):
        typed_label = _LABEL.match(note.heading)
        name = note.heading[typed_label.end() :] if typed_label else note.heading
        yield Caption(f"Not {number}. {name}" if name else f"Not {number}")
        yield from note.parts


def has_references(text: str) -> bool:
    """Return whether a text refers to a note by number, such as "not 3"."""
    return _REFERENCE.search(text) is not None


def describe_references(text: str, notes: Sequence[Part]) -> Iterator[str]:
    """Yield a reminder of what each note number in a text now refers to; numbers can shift."""
    captions = [table.caption for table in iter_tables([Chapter("", tuple(notes))])]
    captions += [part.text for part in notes if isinstance(part, Caption)]
    names = {int(label[1]): label.string[label.end() :] for label in map(_LABEL.match, captions) if label}
    lines = (line for line in text.split("\n") if not _HEADING.fullmatch(line))
    for number in dict.fromkeys(map(int, _REFERENCE.findall("\n".join(lines)))):
        description = f"som nu är ”{names[number]}”" if number in names else "som inte finns"
        yield f"Texten hänvisar till not {number}, {description}. Kontrollera att numret stämmer."
