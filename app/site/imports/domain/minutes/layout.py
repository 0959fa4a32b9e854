"""Minutes as one run of lines, whatever tables and pages they were laid out in, and their §§."""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from typing import NamedTuple

from app.site.imports.domain.flow import is_cut, together
from app.site.imports.domain.source import (
    Source,
    SourceCell,
    SourceFormat,
    SourceLine,
    SourceParagraph,
    SourceTable,
    key,
    table_of,
)

Block = SourceParagraph | SourceTable

_SIGNED = re.compile(
    r"(?:(?:[A-ZÅÄÖ]\w{0,4}|\w*[Ss]tyrelsen|\w+utskottet)\s+)?"
    r"(?:(?:§|Paragraf|Punkt)\s*(?:20\d\d[/:])?(\d{1,4})|(\d{1,4})\s*§)(?:[/:]\d{2,4})?"
    r"(?!\d|\s*[-–,]\s*\d)(?: ?(?P<letter>[a-h])\)?(?=\s+[A-ZÅÄÖ]))?"
    r"[.:]?\s*(?:[-–]\s+)?(?P<rest>.*)",
    re.DOTALL,
)
_COUNTED = re.compile(r"(\d{1,3})()[.)]?\s+(?P<rest>[A-ZÅÄÖ].*)", re.DOTALL)
DECIDES = re.compile(
    r"(?:(?:\w+s )?beslut(?:\s*[:\t]\s*|\.?$))?"
    r"(?P<verb>(?:styrelsen (?:för|i) (?:[\w–-]+ ){1,3})?(?:[\w-]+ ){0,2}"
    r"(?:beslutar|beslutade|beslöt|beslutas|beslutades|beslöts)\b"
    r"(?! (?:den )?\d\d? (?-i:[a-z]{3,9}) (?:\d{4} )?att| \d{4}-| tidigare| vid (?:förra|föreg))"
    r"(?: enhälligt| därför| följande| enligt förslag(?:et)?(?=:?$))*\s*:?\s*)?",
    re.IGNORECASE,
)
BULLET = re.compile(r"(?:[•·▪◦●\ue000-\uf8ff]\s*|[-–*]\s+)")
COUNTED = re.compile(r"(?:\d{1,2}|[a-h])[.)]\s+")
ATT = re.compile(r"att(?:\s+|:\s*)", re.IGNORECASE)
ABOUT = re.compile(
    r"(?:ärendet|ärende|ärendebeskrivning|bakgrund|sammanfattning(?: av ärendet)?)(?::\s*|$)",
    re.IGNORECASE,
)
_IN_A_SERIES = re.compile(r"^§\s*(\d{1,2})[:.](\d{1,3})\b")
_SIGN_LAST = re.compile(
    r"^(?!\w*(?i:styrelsen|utskottet)\t)([^§\t]*[a-zåäö]{2}[^§\t]*)\t+§\s*(\d{1,4})$"
)
_NOT_OURS = re.compile(  # decisions of others, and those that nobody has taken yet
    r"(?i)^(?:om|när|innan|ifall) |fullmäktige|(?:kommun|region)(?:styrelse|en\b)|nämnd|regeringen"
)
_ANNEX = re.compile(r"bilaga\b", re.IGNORECASE)
_WRITTEN_BY = re.compile(r"vid protokollet", re.IGNORECASE)
_MARGIN = re.compile(
    r"(?:sida?n?\.?\s*)?\d+\s*(?:\(\d+\)|av \d+)$|sida?n?\.? ?\d+$|.*utdragsbestyrkande"
    r"|.* (?-i:PROTOKOLL) \d\d?(?: ?\(\d+ ?\))?$"
    r"|juster\w+ \(?sign|(?:forts\w*\.? § ?\d+|§ ?\d+,? \(?forts)\b",
    re.IGNORECASE,
)
_RUNNING_HEAD = re.compile(r"\d{1,3}$|.*(?:PROTOKOLL\b|[Pp]rotokoll\b.*\t|\t\w*[Pp]rotokoll\b)")
_A_DAY = re.compile(r"\d{4}-\d\d-\d\d")
_FIRST, _LAST = 6, 4  # lines of a page among which its header and footer are written
_FULL_LINE = 55  # letters, in text that was copied out of a PDF
_LOOKED_BACK = 60  # lines that begin like a §
_LEAP = 1.2  # what a leap in the numbers costs: more than a line that only begins like a § gives


@dataclass(frozen=True, slots=True)
class Section:
    """A § with what stands after its number, and below it."""

    number: int
    rest: str
    blocks: tuple[Block, ...]


class Laid(NamedTuple):
    """The parts of minutes; the signatures are still in the last §."""

    front: tuple[Block, ...]
    sections: list[Section]
    margins: list[str]


def laid_out(source: Source) -> Laid:
    """Part minutes into what stands before the §§, the §§, and their headers and footers."""
    blocks, margins = _without_margins(_without_annexes(_plainly(list(_unboxed(source.blocks)))))
    starts = _starts(blocks, _SIGNED) or _starts(blocks, _COUNTED, bold=True)
    if not starts and "protokoll" in source.text[:_FULL_LINE].lower():
        starts = _starts(blocks, _COUNTED)
    ends = [*(start.place for start in starts), len(blocks)]
    broken = source.form in (SourceFormat.PDF, SourceFormat.TEXT)  # which have lines for paragraphs
    front, sections = blocks[: ends[0]], []
    for start, end in zip(starts, ends[1:], strict=True):
        own = blocks[start.place : end]
        first, *below = _joined(own, _goes_on) if broken else own
        rest = first.text[start.length :] if isinstance(first, SourceParagraph) else ""
        sections.append(Section(start.number, rest, tuple(below)))
    return Laid(
        tuple(_joined(front, _goes_on_in_a_cell, by_lines=True) if broken else front),
        sections,
        [one.text for one in source.margins] + margins,
    )


def decides(text: str) -> re.Match[str] | None:
    """Return the words that open a decision: "Beslut", "Styrelsen beslutar"."""
    found = DECIDES.match(text)
    return found if found and found[0] and not _NOT_OURS.search(found[0]) else None


def signed(text: str) -> re.Match[str] | None:
    """Return how a line begins like a §; "6 § förvaltningslagen" does not."""
    found = _SIGNED.fullmatch(text)
    return found if found and not found["rest"][:1].islower() else None


def _unboxed(blocks: Sequence[Block]) -> Iterator[Block]:
    """Yield a line for each line of a paragraph, also of tables that only lay §§ out."""
    for block in blocks:
        if isinstance(block, SourceParagraph):
            for text in filter(str.strip, block.whole.split("\n")):
                yield replace(block, text=text.strip(), label="")
        elif key(block.lines[0].filled[0]) in {"§", "paragraf", "§nr"} and block.lines[1:]:
            yield from _unboxed(list(_under_their_heads(block)))
        elif any(_opens(line.cells) for line in block.lines):
            yield from _unboxed([one for line in block.lines for one in _of_a_row(line)])
        else:
            yield block


def _under_their_heads(table: SourceTable) -> Iterator[SourceParagraph]:
    """Yield a table with a row for each §: "Beslut" above a column stands before its every cell."""
    head, *lines = table.lines
    for line in (one for one in lines if one.filled != head.filled):
        for column, cell in enumerate(line.cells):
            name = head.at(column).text
            if not column and cell.text.rstrip(".").isdecimal():
                yield SourceParagraph(f"§ {cell.text}")
            elif cell.text:
                yield from [SourceParagraph(name)] if decides(name) else ()
                yield from _inside(cell)


def _of_a_row(line: SourceLine) -> Sequence[SourceParagraph]:
    if re.fullmatch(r"(?i)d\.?nr\.?|(?:diarie|ärende)n(?:umme)?r", line.filled[0].rstrip(":")):
        return [SourceParagraph(" ".join(line.filled))]
    return [one for cell in line.cells if cell.text for one in _inside(cell)]


def _inside(cell: SourceCell) -> Sequence[SourceParagraph]:
    return cell.paragraphs or (SourceParagraph(cell.text),)


def _opens(cells: Sequence[SourceCell]) -> bool:
    first = next(cell.text for cell in cells if cell.text).split("\n")[0]
    return bool(signed(first) or decides(first))


def _plainly(blocks: list[Block]) -> list[Block]:
    """Write "§ 3 Rubrik" for "Rubrik § 3", and for "§ 25:03", where 25 is year or meeting."""
    texts = [one.text for one in blocks if isinstance(one, SourceParagraph)]
    halves = [found.groups() for found in map(_IN_A_SERIES.match, texts) if found]
    series = len({first for first, _ in halves}) == 1 and len({last for _, last in halves}) > 1
    others = [text for text in texts if not _SIGN_LAST.fullmatch(text)]
    last = len(texts) - len(others) > sum(map(bool, map(signed, others)))

    def plain(text: str) -> str:
        text = _SIGN_LAST.sub(r"§ \2\t\1", text) if last else text
        return _IN_A_SERIES.sub(r"§ \2", text) if series else text

    return [replace(b, text=plain(b.text)) if isinstance(b, SourceParagraph) else b for b in blocks]


def _without_annexes(blocks: list[Block]) -> list[Block]:
    """Leave out what is appended after the signatures, which may have §§ of its own."""
    decided = signatures = False
    for place, one in enumerate(blocks):
        text = one.text if isinstance(one, SourceParagraph) else one.lines[0].text
        if signatures and _ANNEX.match(text):
            return blocks[:place]
        decided = decided or decides(text) is not None
        signatures = signatures or (decided and _WRITTEN_BY.match(text) is not None)
    return blocks


def _without_margins(blocks: list[Block]) -> tuple[list[Block], list[str]]:
    """Take out what comes again at the edges of a PDF's pages, and what only stands there."""
    lines = [(place, one) for place, one in enumerate(blocks) if isinstance(one, SourceParagraph)]
    pages = [list(own) for page, own in groupby(lines, key=lambda line: line[1].page) if page]
    edges = [dict(page[:_FIRST] + page[-_LAST:]) for page in pages]
    times = Counter(shape for edge in edges for shape in {_shape(one) for one in edge.values()})
    out = {place for place, one in lines if _MARGIN.match(one.text)}
    out |= {place for place, one in lines if place + 1 in out and _A_DAY.fullmatch(one.text)}
    for edge in edges:
        for place, one in edge.items():
            again = times[_shape(one)] >= max(2, len(pages) - 1)
            running = one.page > 1 and _RUNNING_HEAD.match(one.text)
            if (again or running) and not _begins_anew(one.text):
                out.add(place)
    margins = [one.text for place, one in lines if place in out]
    return [one for place, one in enumerate(blocks) if place not in out], margins


def _shape(line: SourceParagraph) -> str:
    """Return a line without what may be the number of its page."""
    return re.sub(r"(?<![\d-])\d{1,3}(?![\d-])|\s", "", line.text)


def _begins_anew(text: str) -> bool:
    marked = (
        BULLET.match(text)
        or COUNTED.match(text)
        or re.match(r"att(?:\t|  )|Exp\b|\w+(?:(?: skickas)? till)?: ", text)
    )
    return bool(
        marked or signed(text) or decides(text) or (text[0].isupper() and ABOUT.match(text))
    )


def _joined(
    blocks: Sequence[Block],
    goes_on: Callable[[Sequence[SourceParagraph], SourceParagraph], bool],
    *,
    by_lines: bool = False,
) -> list[Block]:
    """Put together again what only the width of the page has parted."""
    found: list[Block] = []
    run: list[SourceParagraph] = []
    for line in blocks:
        if isinstance(line, SourceTable):
            found, run = [*found, *run, _by_lines(line) if by_lines else line], []
        elif run and goes_on(run[-2:], line):
            run[-1] = replace(line, text=together(run[-1].text, line.text), starts=run[-1].starts)
        else:
            run.append(line)
    return [*found, *run]


def _by_lines(table: SourceTable) -> SourceTable:
    """Return a table of a PDF's front page with a line for each name, however full it is."""

    def parted(cell: SourceCell) -> str:
        lines = _joined(_inside(cell), _goes_on_in_a_cell)
        return "\n".join(one.text for one in lines if isinstance(one, SourceParagraph))

    return table_of(map(parted, line.cells) for line in table.lines)


def _goes_on_in_a_cell(above: Sequence[SourceParagraph], following: SourceParagraph) -> bool:
    """Say it of the front page, where a full line is as often a whole name as half a sentence."""
    small = re.match(r"(?!kl)[a-zåäö\d]", following.text) and not COUNTED.match(following.text)
    in_a_name = above[-1].wrapped and re.search(
        r":.*, .*(?:,| och) [A-ZÅÄÖ][\w-]+$", above[-1].text
    )
    goes_on = small or is_cut(above[-1].text) or (in_a_name and ":" not in following.text)
    return "\t" not in following.text and bool(goes_on)


def _goes_on(above: Sequence[SourceParagraph], following: SourceParagraph) -> bool:
    line = above[-1]
    if _begins_anew(following.text) or "\t" in following.text or line.bold != following.bold:
        return False
    ended = re.search(r"[.:;!?]$", line.text)
    if ATT.match(following.text) and (ended or re.search(r"(?:,|\bsamt|\boch)$", line.text)):
        return False
    if line.page and following.text[0].islower() and not (ended or ATT.match(following.text)):
        return True
    if line.page and line.page == following.page:
        return line.wrapped or is_cut(line.text)
    long = len(line.text) > _FULL_LINE and not ended
    number = signed(above[0].text)
    heading = signed(line.text) or (number and not number["rest"])
    return long and not (heading and following.text[0].isupper())


class _Start(NamedTuple):
    place: int
    number: int
    length: int  # of the number with its signs


def _starts(blocks: Sequence[Block], shape: re.Pattern[str], *, bold: bool = False) -> list[_Start]:
    """Return the likeliest run of rising numbers: not a list of contents, nor a § that is cited."""
    found = {
        place: (one, match)
        for place, one in enumerate(blocks)
        if isinstance(one, SourceParagraph)
        and (match := shape.fullmatch(one.text))
        and (one.bold or one.heading or not (bold or match["rest"][:1].islower()))
        and match.groupdict().get("letter") in {None, "a"}  # § 53 b stays a part of § 53
    }
    best: list[tuple[float, list[_Start]]] = []
    for place, (one, match) in found.items():
        worth = 1 + (one.bold or one.heading) / 2 + (place + 1 not in found) / 2
        start = _Start(place, int(match[1] or match[2]), match.start("rest"))
        ways = [
            (total - _LEAP * (run[-1].number + 1 < start.number), run)
            for total, run in best[-_LOOKED_BACK:]
            if run[-1].number < start.number
        ]
        total, run = max([(0.0, []), *ways][::-1], key=lambda way: way[0])
        best.append((total + worth, [*run, start]))
    return max(best[::-1], key=lambda way: way[0], default=(0, []))[1]
