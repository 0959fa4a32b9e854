"""Splits minutes into front page, §§ and what follows. Every line lands in one of the parts."""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from typing import NamedTuple

from app.imports.existing_data.domain.flow import ends_mid_word, join_wrapped_lines
from app.imports.existing_data.domain.source import (
    Source,
    SourceCell,
    SourceFormat,
    SourceParagraph,
    SourceTable,
    build_table,
    comparison_key,
)

Block = SourceParagraph | SourceTable

_PARAGRAPH_START_PATTERN = re.compile(
    r"(?:(?:[A-ZÅÄÖ]\w{0,4}|\w*[Ss]tyrelsen|\w+utskottet)\s+)?"
    r"(?:(?:§|Paragraf|Punkt)\s*(?:20\d\d[/:])?(\d{1,4})|(\d{1,4})\s*§)(?:[/:]\d{2,4})?"
    r"(?!\d|\s*[-–,]\s*\d)(?: ?(?P<letter>[a-h])\)?(?=\s+[A-ZÅÄÖ]))?"
    r"[.:]?\s*(?:[-–]\s+)?(?P<rest>.*)",
    re.DOTALL,
)
_NUMBERED_HEADING_PATTERN = re.compile(r"(\d{1,3})[.)]?\s+(?P<rest>[A-ZÅÄÖ].*)", re.DOTALL)
_DECIDES = re.compile(
    r"(?P<label>(?P<owner>\w+(?=s ))?(?:s )?beslut(?:\s*[:\t]\s*|\.?$))?"
    r"(?P<lead>(?P<subject>styrelsen (?:för|i) (?:[\w–-]+ ){1,3}|(?:[\w-]+ ){0,2})"
    r"besl(?:utar|utade|öt|utas|utades|öts)\b(?! (?:den )?\d| tidigare| vid )"
    r"(?: enhälligt| därför| följande| enligt förslag(?:et)?(?=:?$))*\s*:?\s*)?",
    re.IGNORECASE,
)
BULLET = re.compile(r"(?:[•·▪◦●\ue000-\uf8ff]\s*|[-–*]\s+)")
LIST_NUMBER_PATTERN = re.compile(r"(?:\d{1,2}|[a-h])[.)]\s+")
ATT = re.compile(r"att(?:\s+|:\s*)", re.IGNORECASE)
BACKGROUND_LABEL_PATTERN = re.compile(
    r"(?:ärendet|ärende|ärendebeskrivning|bakgrund|sammanfattning(?: av ärendet)?)(?::\s*|$)", re.IGNORECASE
)
_IN_A_SERIES = re.compile(r"^§\s*(\d{1,2})[:.](\d{1,3})\b")
_SIGN_LAST = re.compile(r"^(?!\w*(?i:styrelsen|utskottet)\t)([^§\t]*[a-zåäö]{2}[^§\t]*)\t+§\s*(\d{1,4})$")
_ANNEX = re.compile(r"bilaga\b", re.IGNORECASE)
_SIGNATURES = re.compile(
    r"(?:vid protokollet|underskrifter|justeras|justerat|justerare|justerande|sekreterare"
    r"|justeringsdatum"
    r"|ordförande|anslag(?:sbevis|et|sdatum)?|bevis om anslag|anslag ?/ ?bevis)"
    r"(?:\s*[:\t_…]|$| \d| den \d)|"
    r"(?:protokollet|dokumentet) (?:är |har )?(?:\w+t )?(?:justera|ansl[ao]g|signera)"
    r"|signaturer$|[_.…]{8,}\s+[_.…]{8,}|\w+,? (?:den \d\d? \w+ \d{4}|som ovan)$",
    re.IGNORECASE,
)
_NUMBER_HEADS = {"§", "§nr", "paragraf", "punkt", "nr"}
_CASE_LABEL = re.compile(r"(?i)(?:d\.?nr\.?|(?:diarie|ärende)n(?:umme)?r):?")
COLUMN_HEADS = "column heads"  # the name of the first row of a table that has a row for each §
_MARGIN = re.compile(
    r"(?:sida?n?\.?\s*)?\d+\s*(?:\(\d+\)|av \d+)$|sida?n?\.? ?\d+$|.*utdragsbestyrkande"
    r"|.* (?-i:PROTOKOLL) \d\d?(?: ?\(\d+ ?\))?$"
    r"|juster\w+ \(?sign|(?:forts\w*\.? § ?\d+|§ ?\d+,? \(?forts)\b",
    re.IGNORECASE,
)
_RUNNING_HEAD = re.compile(r"\d{1,3}$|.*(?:PROTOKOLL\b|[Pp]rotokoll\b.*\t|\t\w*[Pp]rotokoll\b)")
_ISO_DATE_PATTERN = re.compile(r"\d{4}-\d\d-\d\d")
_FIRST, _LAST = 6, 4  # lines of a page among which its header and footer are written
_FULL_LINE = 55  # letters, in text that was copied out of a PDF


@dataclass(frozen=True, slots=True)
class Section:
    """A § as written, its own line first; ``rest`` is what follows the number on that line."""

    number: int
    rest: SourceParagraph
    blocks: Sequence[Block]


class Layout(NamedTuple):
    """The parts of minutes. ``strays`` look like §§ but come after the last one."""

    front: Sequence[Block]
    sections: list[Section]
    signatures: Sequence[Block]
    annexes: Sequence[Block]
    margins: list[str]
    strays: list[str]


class _Start(NamedTuple):
    # The index of the block where the § starts.
    place: int
    number: int
    rest: str


def split_minutes(source: Source) -> Layout:
    """Split minutes into front page, §§, signatures, annexes and page margins."""
    blocks, margins = _strip_headers_and_footers(list(_flatten_layout_tables(source.blocks)))
    candidates = _find_candidates(blocks, source)
    starts = _pick_series(candidates, blocks)
    last = starts[-1].place if starts else len(blocks)
    later = [start for start in candidates if start.place > last]
    below = range(last + 1, len(blocks))
    annexes = (n for n in below if later or _is_emphasised(blocks[n]))
    annex = next((n for n in annexes if _ANNEX.match(_get_first_line(blocks[n]))), len(blocks))
    end = min([annex, *(n for n in below if _SIGNATURES.match(_get_first_line(blocks[n])))])
    if end < annex or (later and later[0].number == 1):  # then the annex is surely one
        later = [start for start in later if start.place < annex]
    ends = [*(start.place for start in starts), end]
    has_lines = source.form in (SourceFormat.PDF, SourceFormat.TEXT)  # instead of paragraphs
    sections = []
    for start, stop in zip(starts, ends[1:], strict=True):
        section_blocks = (
            _join_wrapped(blocks[start.place : stop], _continues_paragraph) if has_lines else blocks[start.place : stop]
        )
        rest = start.rest + _get_first_line(section_blocks[0])[len(_get_first_line(blocks[start.place])) :]
        sections.append(
            Section(start.number, SourceParagraph(rest, bold=_is_emphasised(section_blocks[0])), section_blocks)
        )
    return Layout(
        _join_wrapped(blocks[: ends[0]], _continues_front_page_line, by_lines=True) if has_lines else blocks[: ends[0]],
        sections,
        blocks[end:annex],
        blocks[annex:],
        list(dict.fromkeys([*(line.whole for line in source.margins), *margins])),
        [_get_first_line(blocks[start.place]) for start in later],
    )


def _find_candidates(blocks: Sequence[Block], source: Source) -> list[_Start]:
    """Find the possible § starts; use numbered headings if §§ occur only in an annex.

    Numbered headings are also used when there are no §§ at all.
    """
    starts = _skip_table_of_contents(_find_paragraph_starts(blocks), blocks)
    first = next((n for n, start in enumerate(starts) if _is_emphasised(blocks[start.place])), 0)
    is_cited = first and {s.number for s in starts[:first]} <= {s.number for s in starts[first:]}
    if is_cited and not _count_endings(blocks[starts[0].place : starts[first].place]):
        starts = starts[first:]  # "§ 22 Siv Lind ersätter Bo Alm" on the front page
    above = blocks[: starts[0].place] if starts else blocks
    numbered_starts = _find_numbered_headings(above, source)
    if not starts or (numbered_starts and _count_endings(above[numbered_starts[-1].place :]) > 1):
        return [*numbered_starts, *starts]
    return starts


def _count_endings(blocks: Sequence[Block]) -> int:
    """Count how many of two end markers occur (0–2): signatures and an annex title."""
    return sum(any(map(sign.match, map(_get_first_line, blocks))) for sign in (_SIGNATURES, _ANNEX))


def ends_with_signature(section: Section) -> bool:
    """Say whether a § has a signature followed by a title, as if an annex begins."""
    has_signature = False
    for block in section.blocks[1:]:
        if _SIGNATURES.match(_get_first_line(block).rpartition(", ")[2]) or _SIGNATURES.match(_get_first_line(block)):
            has_signature = True
        elif match_decision_opening(_get_first_line(block)):
            has_signature = False
        elif has_signature and _is_emphasised(block):
            return True
    return False


def _get_first_line(block: Block) -> str:
    return block.text if isinstance(block, SourceParagraph) else "\t".join(block.lines[0].filled)


def _is_emphasised(block: Block) -> bool:
    return isinstance(block, SourceParagraph) and (block.bold or block.heading)


def _find_paragraph_starts(blocks: Sequence[Block]) -> list[_Start]:
    """Find "§ 3 Rubrik", "Rubrik § 3" and "§ 25:03", where 25 is the year or the meeting."""
    texts = {n: block.text for n, block in enumerate(blocks) if isinstance(block, SourceParagraph)}
    halves = [match.groups() for match in map(_IN_A_SERIES.match, texts.values()) if match]
    if len({first for first, _ in halves}) == 1 and len({last for _, last in halves}) > 1:
        texts = {n: _IN_A_SERIES.sub(r"§ \2", text) for n, text in texts.items()}
    others = [text for text in texts.values() if not _SIGN_LAST.fullmatch(text)]
    if len(texts) - len(others) > sum(map(bool, map(match_paragraph_start, others))):
        texts = {n: _SIGN_LAST.sub(r"§ \2\t\1", text) for n, text in texts.items()}
    return [
        _Start(n, int(match[1] or match[2]), match["rest"])
        for n, text in texts.items()
        if (
            match := _PARAGRAPH_START_PATTERN.fullmatch(text)
            if _is_emphasised(blocks[n])
            else match_paragraph_start(text)
        )
        and match["letter"] in {None, "a"}  # § 53 b stays a part of § 53
    ]


def _find_numbered_headings(blocks: Sequence[Block], source: Source) -> list[_Start]:
    """Find "3. Rubrik" in minutes that have no §."""
    starts = [
        _Start(n, int(match[1]), match["rest"])
        for n, block in enumerate(blocks)
        if isinstance(block, SourceParagraph) and (match := _NUMBERED_HEADING_PATTERN.fullmatch(block.text))
    ]
    emphasised = [start for start in starts if _is_emphasised(blocks[start.place])]
    return emphasised or (starts if "protokoll" in source.text[:_FULL_LINE].lower() else [])


def _skip_table_of_contents(starts: list[_Start], blocks: Sequence[Block]) -> list[_Start]:
    """Skip a list of contents: lines close together, after which the first of them comes again."""
    count = next((n for n in range(1, len(starts)) if starts[n].number == starts[0].number), 0)
    if not count or starts[count - 1].place - starts[0].place > (count - 1) * 1.5:
        return starts
    later_text = " ".join(map(_get_first_line, blocks[starts[count].place :][:3]))
    first_words = starts[0].rest.split()[:1]
    return starts[count:] if first_words and first_words[0].rstrip(".") in later_text else starts


def _pick_series(candidates: Sequence[_Start], blocks: Sequence[Block]) -> list[_Start]:
    """Return the first series of rising numbers, without §§ that are quoted or appended."""
    series = list(candidates[:1])
    quoted = None  # the last number of another series that has begun inside this one
    for n, start in enumerate(candidates[1:], start=1):
        expected = series[-1].number + 1
        endings = _count_endings(blocks[candidates[n - 1].place : start.place])
        if endings > (start.number == expected):
            break
        if start.number < expected - 1 or quoted == start.number - 1:
            quoted = start.number
        elif start.number == expected or (
            start.number > expected and all(c.number != expected for c in candidates[n:][:3])
        ):
            series.append(start)
            quoted = None
    return series


def match_decision_opening(text: str) -> re.Match[str] | None:
    """Match the opening of a decision: ``label`` ("Beslut") and/or ``lead`` ("… beslutar")."""
    match = _DECIDES.match(text)
    return match if match and match[0] else None


def match_paragraph_start(text: str) -> re.Match[str] | None:
    """Match a line that starts a §; "6 § förvaltningslagen" does not."""
    match = _PARAGRAPH_START_PATTERN.fullmatch(text)
    return match if match and not match["rest"][:1].islower() else None


def _flatten_layout_tables(blocks: Iterable[Block]) -> Iterator[Block]:
    """Yield one block per text line, also unpacking tables that only lay out §§."""
    for block in blocks:
        if isinstance(block, SourceParagraph):
            for text in filter(str.strip, block.whole.split("\n")):
                yield replace(block, text=text.strip(), label="")
        elif _has_row_per_item(block):
            yield SourceTable(block.lines[:1], COLUMN_HEADS)
            yield from _flatten_layout_tables(_flatten_paragraph_table(block))
        elif any(
            match_paragraph_start(first := line.filled[0].split("\n")[0]) or match_decision_opening(first)
            for line in block.lines
        ):
            for line in block.lines:
                if _CASE_LABEL.fullmatch(line.filled[0]):
                    yield SourceParagraph(" ".join(line.filled))
                else:
                    yield from _flatten_layout_tables(
                        p for cell in line.cells if cell.text for p in _get_cell_paragraphs(cell)
                    )
        else:
            yield block


def _has_row_per_item(table: SourceTable) -> bool:
    """Say whether a table has a row per §; a "Nr" column counts only beside "Ärende"."""
    heads = [comparison_key(text) for text in table.lines[0].filled]
    is_numbered = heads[0] in _NUMBER_HEADS and (heads[0] != "nr" or "ärende" in heads)
    return is_numbered and len(table.lines) > 1


def _flatten_paragraph_table(table: SourceTable) -> Iterator[SourceParagraph]:
    """Flatten a table with a row per §, repeating a "Beslut" header before each cell."""
    head, *lines = table.lines
    for line in (row for row in lines if row.filled != head.filled):
        for column, cell in enumerate(line.cells):
            name = head.at(column).text
            if not column and cell.text.rstrip(".").isdecimal():
                yield SourceParagraph(f"§ {cell.text.rstrip('.')}")
            elif cell.text:
                yield from [SourceParagraph(name)] if match_decision_opening(name) else ()
                yield from _get_cell_paragraphs(cell)


def _get_cell_paragraphs(cell: SourceCell) -> Sequence[SourceParagraph]:
    return cell.paragraphs or (SourceParagraph(cell.text),)


def _strip_headers_and_footers(blocks: list[Block]) -> tuple[list[Block], list[str]]:
    """Split blocks into the body and the header and footer lines of a PDF's pages."""
    lines = [(place, block) for place, block in enumerate(blocks) if isinstance(block, SourceParagraph)]
    pages = [list(page_lines) for page, page_lines in groupby(lines, key=lambda line: line[1].page) if page]
    edges = [dict(page[:_FIRST] + page[-_LAST:]) for page in pages]
    shape_counts = Counter(
        shape for edge in edges for shape in {_strip_page_number(paragraph) for paragraph in edge.values()}
    )
    margin_places = {place for place, paragraph in lines if _MARGIN.match(paragraph.text)}
    margin_places |= {
        place
        for place, paragraph in lines
        if place + 1 in margin_places and _ISO_DATE_PATTERN.fullmatch(paragraph.text)
    }
    for edge in edges:
        for place, paragraph in edge.items():
            is_repeated = shape_counts[_strip_page_number(paragraph)] >= max(2, len(pages) - 1)
            running = paragraph.page > 1 and _RUNNING_HEAD.match(paragraph.text)
            if (is_repeated or running) and not _starts_new_paragraph(paragraph.text):
                margin_places.add(place)
    margins = [paragraph.text for place, paragraph in lines if place in margin_places]
    return [block for place, block in enumerate(blocks) if place not in margin_places], margins


def _strip_page_number(line: SourceParagraph) -> str:
    """Return a line without what may be the number of its page."""
    return re.sub(r"(?<![\d-])\d{1,3}(?![\d-])|\s", "", line.text)


def _starts_new_paragraph(text: str) -> bool:
    marked = (
        BULLET.match(text)
        or LIST_NUMBER_PATTERN.match(text)
        or re.match(r"att(?:\t|  )|Exp\b|\w+(?:(?: skickas)? till)?: ", text)
    )
    return bool(
        marked
        or match_paragraph_start(text)
        or match_decision_opening(text)
        or (text[0].isupper() and BACKGROUND_LABEL_PATTERN.match(text))
    )


def _join_wrapped(
    blocks: Sequence[Block],
    continues: Callable[[Sequence[SourceParagraph], SourceParagraph], bool],
    *,
    by_lines: bool = False,
) -> list[Block]:
    """Join lines that were only wrapped by the page width."""
    joined: list[Block] = []
    run: list[SourceParagraph] = []
    for line in blocks:
        if isinstance(line, SourceTable):
            joined, run = [*joined, *run, _split_cells_into_names(line) if by_lines else line], []
        elif run and continues(run[-2:], line):
            run[-1] = replace(line, text=join_wrapped_lines(run[-1].text, line.text), starts=run[-1].starts)
        else:
            run.append(line)
    return [*joined, *run]


def _split_cells_into_names(table: SourceTable) -> SourceTable:
    """Return a table of a PDF's front page with a line for each name, however full it is."""

    def format_cell(cell: SourceCell) -> str:
        lines = _join_wrapped(_get_cell_paragraphs(cell), _continues_front_page_line)
        return "\n".join(paragraph.text for paragraph in lines if isinstance(paragraph, SourceParagraph))

    return build_table(map(format_cell, line.cells) for line in table.lines)


def _continues_front_page_line(above: Sequence[SourceParagraph], following: SourceParagraph) -> bool:
    """Say whether a front-page line continues the last; a full line may be a whole name."""
    starts_lowercase = re.match(r"(?!kl)[a-zåäö\d]", following.text) and not LIST_NUMBER_PATTERN.match(following.text)
    in_a_name = above[-1].wrapped and re.search(r":.*, .*(?:,| och) [A-ZÅÄÖ][\w-]+$", above[-1].text)
    continues = starts_lowercase or ends_mid_word(above[-1].text) or (in_a_name and ":" not in following.text)
    return "\t" not in following.text and bool(continues)


def _continues_paragraph(above: Sequence[SourceParagraph], following: SourceParagraph) -> bool:
    """Say whether a line is only a wrapped continuation of the line above."""
    line = above[-1]
    if _starts_new_paragraph(following.text) or "\t" in following.text or line.bold != following.bold:
        return False
    ended = re.search(r"[.:;!?]$", line.text)
    if ATT.match(following.text) and (ended or re.search(r"(?:,|\bsamt|\boch)$", line.text)):
        return False
    if line.page and following.text[0].islower() and not (ended or ATT.match(following.text)):
        return True
    if line.page and line.page == following.page:
        return line.wrapped or ends_mid_word(line.text)
    is_full_line = len(line.text) > _FULL_LINE and not ended
    number = match_paragraph_start(above[0].text)
    heading = match_paragraph_start(line.text) or (number and not number["rest"])
    return is_full_line and not (heading and following.text[0].isupper())
