"""A Word file or template as it is read: its automatic numbers written out, and what is bold."""

import re
import zipfile
from collections.abc import Iterator

from app.documents.word.ooxml import Element
from app.documents.word.reader import extract_text, iter_nearest
from app.kernel.text.safe_xml import parse_untrusted_xml
from app.site.imports.domain import source

_W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_OFF = {"0", "false", "off"}
_ROMAN = ((10, "x"), (9, "ix"), (5, "v"), (4, "iv"), (1, "i"))
_DEEPEST = 10  # styles that build on each other


def read(name: str, archive: zipfile.ZipFile) -> source.Source | None:
    """Return the paragraphs and tables in order; None for an archive that is not Word's."""
    names = archive.namelist()
    main = next((one for one in names if re.fullmatch(r"word/document\d*\.xml", one)), None)
    if main is None:
        return None

    def part(path: str) -> Element:
        return parse_untrusted_xml(archive.read(path) if path in names else b"<none/>")

    reader = _Reader(part("word/styles.xml"), part("word/numbering.xml"))
    blocks = tuple(reader.blocks(part(main)))
    margins = (
        one
        for path in sorted(names)
        if re.fullmatch(r"word/(header|footer)\d*\.xml", path)
        for one in reader.paragraphs(part(path))
    )
    return source.Source(name, source.SourceFormat.WORD, blocks, margins=tuple(margins))


def _value(element: Element | None, path: str) -> str | None:
    """Return the value at a path of Word's names; "1" for a switch that is only there."""
    found = None if element is None else element.find(re.sub(r"(^|/)", rf"\1{_W}", path))
    return None if found is None else found.get(f"{_W}val", "1")


def _by(root: Element, tag: str, attribute: str) -> dict[str | None, Element]:
    return {one.get(_W + attribute): one for one in root.iterfind(_W + tag)}


class _Reader:
    """Goes through a document once, since every number follows from those before it."""

    def __init__(self, styles: Element, numbering: Element) -> None:
        self._styles = _by(styles, "style", "styleId")
        self._lists = _by(numbering, "num", "numId")
        self._abstract = _by(numbering, "abstractNum", "abstractNumId")
        self._counts: dict[str | None, dict[int, int]] = {}
        self._begun: set[tuple[str | None, int]] = set()

    def blocks(self, parent: Element) -> Iterator[source.SourceParagraph | source.SourceTable]:
        for one in iter_nearest(parent, f"{_W}p", f"{_W}tbl"):
            if one.tag == f"{_W}tbl":
                if (table := source.table_of(self._rows(one))).lines:
                    yield table
            elif (paragraph := self._paragraph(one)).whole:
                yield paragraph

    def paragraphs(self, parent: Element) -> Iterator[source.SourceParagraph]:
        """Yield a table inside as lines with tabs."""
        for block in self.blocks(parent):
            if isinstance(block, source.SourceParagraph):
                yield block
            else:
                yield from (source.SourceParagraph("\t".join(line.filled)) for line in block.lines)

    def _rows(self, table: Element) -> Iterator[list[source.SourceCell]]:
        above: list[source.SourceCell] = []
        for row in iter_nearest(table, f"{_W}tr"):
            cells = [source.SourceCell()] * min(int(_value(row, "trPr/gridBefore") or 0), 63)
            for cell in iter_nearest(row, f"{_W}tc"):
                goes_on = _value(cell, "tcPr/vMerge") not in {None, "restart"}
                cells.append(
                    above[len(cells)] if goes_on and above[len(cells) :] else self._cell(cell)
                )
                cells += [source.SourceCell()] * (
                    min(int(_value(cell, "tcPr/gridSpan") or 1), 63) - 1
                )
            above = cells
            yield cells

    def _cell(self, cell: Element) -> source.SourceCell:
        found = tuple(self.paragraphs(cell))
        bold = bool(found) and all(one.bold for one in found)
        runs = [run for run in cell.iter(f"{_W}r") if run.findtext(f"{_W}t", "").strip()]
        struck = all(_value(run, "rPr/strike") not in {None, *_OFF} for run in runs)
        text = "\n".join(one.whole for one in found)
        return source.SourceCell(text, bold=bold, struck=struck and bool(runs), paragraphs=found)

    def _paragraph(self, paragraph: Element) -> source.SourceParagraph:
        styles = self._chain(_value(paragraph, "pPr/pStyle"))
        runs = [
            run for run in iter_nearest(paragraph, f"{_W}r") if run.findtext(f"{_W}t", "").strip()
        ]
        names = [(_value(style, "name") or "").lower() for style in styles]
        return source.SourceParagraph(
            source.kept(extract_text(paragraph)),
            label=self._label([paragraph, *styles]),
            bold=bool(runs) and all(self._is_bold(run, styles) for run in runs),
            heading=any(name.startswith(("heading", "rubrik", "title")) for name in names),
        )

    def _chain(self, style_id: str | None) -> list[Element]:
        found: list[Element] = []
        while style_id in self._styles and len(found) < _DEEPEST:
            found.append(self._styles[style_id])
            style_id = _value(found[-1], "basedOn")
        return found

    def _is_bold(self, run: Element, styles: list[Element]) -> bool:
        said = _nearest([run, *self._chain(_value(run, "rPr/rStyle")), *styles], "rPr/b")
        return said is not None and said not in _OFF

    def _label(self, holders: list[Element]) -> str:
        """Count the paragraph in its list, and return what Word writes in front of it."""
        list_id = _nearest(holders, "pPr/numPr/numId")
        if list_id not in self._lists:
            return ""
        own, depth = self._lists[list_id], int(_nearest(holders, "pPr/numPr/ilvl") or 0)
        abstract_id = _value(own, "abstractNumId")
        levels = _by(self._abstract.get(abstract_id, own), "lvl", "ilvl")
        overrides = _by(own, "lvlOverride", "ilvl")
        levels |= {n: lvl for n, one in overrides.items() for lvl in one.iterfind(f"{_W}lvl")}
        level, counts = levels.get(str(depth)), self._counts.setdefault(abstract_id, {})
        if _value(level, "numFmt") == "bullet":
            text = (_value(level, "lvlText") or "").strip()
            return text if text.lower() == "att" else "-"
        anew = _value(overrides.get(str(depth)), "startOverride")
        if anew and (list_id, depth) not in self._begun:
            counts[depth] = int(anew) - 1
        self._begun.add((list_id, depth))
        counts[depth] = counts.get(depth, int(_value(level, "start") or 1) - 1) + 1
        for deeper in [one for one in counts if one > depth]:
            del counts[deeper]

        def written(found: re.Match[str]) -> str:
            at = int(found[1]) - 1
            return _number(counts.get(at, 1), _value(levels.get(str(at)), "numFmt") or "")

        return source.kept(re.sub(r"%(\d)", written, _value(level, "lvlText") or ""))


def _nearest(holders: list[Element], path: str) -> str | None:
    return next((said for one in holders if (said := _value(one, path)) is not None), None)


def _number(count: int, form: str) -> str:
    text = "" if form == "none" else str(count).zfill(2 if form == "decimalZero" else 1)
    if form.endswith("Letter"):
        text = chr(ord("a") + (count - 1) % 26)
    elif form.endswith("Roman"):
        text, left = "", min(count, 39)
        for worth, sign in _ROMAN:
            times, left = divmod(left, worth)
            text += sign * times
    return text.upper() if form.startswith("upper") else text
