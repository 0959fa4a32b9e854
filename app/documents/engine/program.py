"""The laid-out template as a small program: literal XML between steps that write data.

A program is made once per template and run once per document, which costs little more than
joining the strings.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from lxml import etree

from app.documents.engine import exhibits, vocabulary
from app.documents.engine.package import Element, Parts, find, name, parsed, value
from app.documents.engine.prose import inside_run, pieces, table_xml
from app.documents.engine.vocabulary import Look, NewList, Run, Shape, Value, ValuePath

CUT = re.compile(r"<\?klubba ([^?]*)\?>|klubba:(id|num:\d+:[\w.]+)")


Step = Callable[[Run], None]
"""Writes a piece of XML to ``run.out``."""

Places = tuple[ValuePath, ...]


def write(steps: Iterable[Step], run: Run) -> None:
    """Write the steps once."""
    for step in steps:
        step(run)


def _literal(xml: str, run: Run) -> None:
    """Write XML as it stands in the template."""
    run.out.append(xml)


def _field(place: ValuePath, run: Run) -> None:
    """Write the present line of a long text, else the value or a visible gap."""
    xml = run.text(place) if run.line is None else run.line
    if (bookmark := run.block(place).get("bokmarke")) and bookmark not in run.bookmarks:
        run.bookmarks.add(bookmark)
        xml = exhibits.bookmarked(bookmark, xml)
    run.out.append(xml)


def _words(place: ValuePath, look: str, run: Run) -> None:
    """Write a block of running text in as many runs as it has looks.

    ``look`` are the properties of the run around it.
    """
    text, block = run.get(place), run.block(place)
    if (
        not isinstance(text, str)
        or vocabulary.empty(text)
        or (run.line is not None and "\n" in text)
    ):
        _field(place, run)
        return
    if "nummer" in block and not run.has_lists:
        run.out.append(f"{block['nummer']}. ")
    run.out.append(inside_run(pieces(vocabulary.clean(text), block.get("utseende", ())), look, run))


def _new_id(run: Run) -> None:
    """Write a number that no other picture of the document has."""
    run.pictures += 1
    run.out.append(str(run.pictures))


def _list_number(instance: int, path: str, run: Run) -> None:
    """Write the list instance of a numbered paragraph: a new one for each repetition of a path."""
    run.out.append(str(run.list_number(path, instance)))


def _each(places: Places, steps: list[Step], run: Run) -> None:
    """``{{#list}}``: once per item; nothing for an empty list, which may be a gap."""
    [place] = places
    found = vocabulary.items(run.get(place))
    for number, item in enumerate(found, start=1):
        _bind(place.path, steps, run, item, number)
    if not found:
        run.gap(place)
    run.lists.pop(place.path, None)


def _bind(
    path: str, steps: list[Step], run: Run, item: Mapping[str, Value] | None, number: int
) -> None:
    """Write the steps with one item as the present one."""
    before = run.bound.get(path), run.index.get(path)
    run.bound[path], run.index[path] = item, number
    write(steps, run)
    run.bound[path], run.index[path] = before  # type: ignore[assignment]


def _rows(places: Places, steps: list[Step], run: Run) -> None:
    """A row or paragraph that names a list: one row of gaps where the list should not be empty."""
    [place] = places
    if vocabulary.items(run.get(place)):
        _each(places, steps, run)
    elif run.gap(place):
        _bind(place.path, steps, run, None, 0)
        run.lists.pop(place.path, None)


def _any(places: Places, steps: list[Step], run: Run) -> None:
    """``{{?path}}``, ``{{#path}}`` of something that is no list, a row of optional fields only."""
    if not all(vocabulary.empty(run.get(place)) for place in places):
        write(steps, run)


def _unless(places: Places, steps: list[Step], run: Run) -> None:
    """``{{^path}}``."""
    if vocabulary.empty(run.get(places[0])):
        write(steps, run)


def _point(places: Places, steps: list[Step], run: Run) -> None:
    """Which list a paragraph of running text belongs to: its own, unless the point says more."""
    block = run.block(places[0])
    level, number = block.get("niva", 0), block.get("nummer")
    if run.has_lists and ("niva" in block or number is not None):
        instance = run.point(level, number)
        run.out.append(f'<w:numPr><w:ilvl w:val="{level}"/><w:numId w:val="{instance}"/></w:numPr>')
    else:
        write(steps, run)


def _lines(places: Places, steps: list[Step], run: Run) -> None:
    """A paragraph of one field only: each line that is not blank becomes such a paragraph.

    A table among running text takes the paragraph's place, and so do the contents; an exhibit
    follows the paragraph that names it.
    """
    if "tabell" in (block := run.block(places[0])):
        run.out.append(table_xml(block, run))
        return
    if "poster" in block:
        run.out.append(exhibits.contents_xml(block["poster"], run))
        return
    text, exhibit = vocabulary.as_text(run.get(places[0])), block.get("uppstallning", {})
    lines: list[str | None] = [vocabulary.escape(line) for line in text.split("\n") if line.strip()]
    for run.line in [] if exhibit.get("utan_rubrik") else lines or [None]:
        write(steps, run)
    run.line = None
    if exhibit:
        run.out.append(exhibits.exhibit_xml(exhibit, run))


def _container(_places: Places, steps: list[Step], run: Run) -> None:
    """A cell, header or text box, which has to end with a paragraph though all others went away."""
    start = len(run.out)
    write(steps, run)
    if not "".join(run.out[start:][-1:]).endswith("</w:p>"):
        run.out.append("<w:p/>")


def _table(_places: Places, steps: list[Step], run: Run) -> None:
    """A table, which goes away when it has got no other rows than header rows."""
    outer, run.kept, start = run.kept, False, len(run.out)
    write(steps, run)
    if not run.kept:
        del run.out[start:]
    run.kept = outer


def _row(_places: Places, steps: list[Step], run: Run) -> None:
    """Whatever one row of the template becomes, if anything."""
    start = len(run.out)
    write(steps, run)
    run.kept = run.kept or len(run.out) > start


# What an instruction does with the steps inside it: whether and how often they are written.
_BRANCHES: Mapping[str, Callable[[Places, list[Step], Run], None]] = {
    "each": _each,
    "rows": _rows,
    "when": _any,
    "unless": _unless,
    "any": _any,
    "lines": _lines,
    "point": _point,
    "container": _container,
    "table": _table,
    "row": _row,
}


def read(xml: str, shape: Shape) -> list[Step]:
    """Cut marked XML at its instructions."""
    literal, *rest = CUT.split(xml)
    program: list[Step] = [partial(_literal, literal)]
    stack = [program]
    look = _look(literal, "")
    for order, word, after in zip(rest[::3], rest[1::3], rest[2::3], strict=True):
        _obey(order or word, stack, shape, look)
        if after:
            stack[-1].append(partial(_literal, after))
            look = _look(after, look)
    return program


def _look(literal: str, before: str) -> str:
    """Return the properties of the run that is open where a literal ends."""
    _, begins, run = literal.rpartition("<w:r>")
    properties, ends, _ = run.partition("</w:rPr>")
    if not begins:
        return before
    return f"{properties}{ends}" if properties.startswith("<w:rPr>") else ""


def _obey(order: str, stack: list[list[Step]], shape: Shape, look: str) -> None:
    """Carry out one instruction while reading: a step, or the start or end of a branch."""
    word, *rest = order.split(" ")
    if word == "close":
        stack.pop()
    elif word == "open":
        places = tuple(ValuePath.of(path, shape.lists) for path in rest[1:])
        inside: list[Step] = []
        stack[-1].append(partial(_BRANCHES[rest[0]], places, inside))
        stack.append(inside)
    elif word == "field":
        place = ValuePath.of(rest[0], shape.lists)
        running = place.keys[-1] in vocabulary.BLOCKS or place.path in shape.running
        stack[-1].append(partial(_words, place, look) if running else partial(_field, place))
    elif word == "id":
        stack[-1].append(_new_id)
    else:
        _, instance, path = word.split(":")
        stack[-1].append(partial(_list_number, int(instance), path))


_POSITION = name("w:pos")
# LibreOffice writes the names of the styles with a capital letter.
_TABS = (
    "./w:style[contains('|header|footer|', concat('|', translate(w:name/@w:val, 'HF', 'hf'), '|'))]"
    "/w:pPr/w:tabs/w:tab[@w:val='right']"
)


def keep_within(parts: Parts) -> Parts:
    """Move right tab stops of headers and footers that lie beyond the text to its edge.

    Word writes such text in the margin; LibreOffice leaves page numbers out of the PDF.
    """
    width = min(_widths(parts), default=None)
    names = parts.named("styles+xml")
    if width is None or not names:
        return parts
    styles = parsed(parts.blobs[names[0]])
    beyond = [tab for tab in find(styles, _TABS) if int(tab.get(_POSITION, 0)) > width]
    if not beyond:
        return parts
    for tab in beyond:
        tab.set(_POSITION, str(width))
    return replace(parts, blobs={**parts.blobs, names[0]: etree.tostring(styles)})


def look_of(parts: Parts) -> Look:
    """Return the styles of a template by name, its font, and how wide its text is."""
    root = parsed(parts.first("styles+xml"))
    styles = {value(one, "w:name/@w:val").lower(): one for one in find(root, "./w:style")}
    colours = {key: value(one, "w:rPr/w:color/@w:val") for key, one in styles.items()}
    fonts = [
        *find(root, "./w:style[w:name/@w:val = 'Diagram']/w:rPr/w:rFonts[@w:ascii]"),
        *find(root, "./w:style[@w:default]/w:rPr/w:rFonts[@w:ascii]"),
        *find(root, "./w:docDefaults//w:rFonts[@w:ascii]"),
    ]
    usual = Look()
    return Look(
        {key: one.get(name("w:styleId"), "") for key, one in styles.items()},
        {key: one for key, one in colours.items() if re.fullmatch("[0-9A-Fa-f]{6}", one)},
        fonts[0].get(name("w:ascii"), "") if fonts else usual.font,
        min(_widths(parts), default=usual.width),
    )


def _widths(parts: Parts) -> Iterator[int]:
    """Yield how wide the text of each section is, in twentieths of a point."""
    for section in find(parsed(parts.first("document.main+xml")), ".//w:sectPr[w:pgSz][w:pgMar]"):
        margins = (_number(section, f"w:pgMar/@w:{side}") for side in ("left", "right", "gutter"))
        yield _number(section, "w:pgSz/@w:w") - sum(margins)


def _number(element: Element, path: str) -> int:
    return int(value(element, path) or 0)


_NUM_END = "</w:num>"
_LABELS = {
    vocabulary.POINTS: ("bullet", "•", "–", "•"),
    vocabulary.NUMBERS: ("decimal", "%1.", "%2.", "%3."),
}
_STEP = 340  # twips that each level is moved in


class Numbering:
    """What the styles and the numbering part of a template say about its lists."""

    def __init__(self, styles: bytes | None, numbering: bytes | None) -> None:
        root = parsed(numbering)
        self._styles = _lists_of_styles(parsed(styles))
        self._abstract = {
            _number(one, "@w:numId"): value(one, "w:abstractNumId/@w:val")
            for one in find(root, "./w:num")
        }
        self._formats = {
            (value(one, "../@w:abstractNumId"), _number(one, "@w:ilvl")): value(
                one, "w:numFmt/@w:val"
            )
            for one in find(root, "./w:abstractNum/w:lvl")
        }
        self._xml = etree.tostring(root, encoding="unicode") if numbering else ""

    @property
    def first_free(self) -> int:
        """The first number that no list instance has."""
        return max(self._abstract, default=0) + 1

    def of(self, paragraph: Element) -> tuple[int, int] | None:
        """List instance and level of a paragraph in a list that counts, None for others."""
        own = find(paragraph, "./w:pPr/w:numPr")
        style = value(paragraph, "w:pPr/w:pStyle/@w:val")
        found = _instance(own[0]) if own else self._styles.get(style)
        return found if found and self._counts(*found) else None

    def part(self, new: Sequence[NewList]) -> bytes:
        """The numbering part with an instance more for each of ``new``, from first_free on."""
        head, end, tail = self._xml.rpartition(_NUM_END)
        made = "".join(self._made(n, one) for n, one in enumerate(new, start=self.first_free))
        own = {one.instance for one in new} & _LABELS.keys()
        if own:
            first, num, rest = head.partition("<w:num ")
            lists = "".join(_own_list(self._own(kind), *_LABELS[kind]) for kind in sorted(own))
            head = f"{first}{lists}{num}{rest}"
        return f"{head}{end}{made}{tail}".encode()

    def _made(self, number: int, new: NewList) -> str:
        abstract = self._abstract.get(new.instance) or self._own(new.instance)
        return (
            f'<w:num w:numId="{number}"><w:abstractNumId w:val="{abstract}"/>'
            f'<w:lvlOverride w:ilvl="{new.level}"><w:startOverride w:val="{new.start}"/>'
            "</w:lvlOverride></w:num>"
        )

    def _own(self, kind: int) -> int:
        """The identity of a list of the engine's own, which no list of the template has."""
        return max((int(key or 0) for key, _ in self._formats), default=0) - kind

    def _counts(self, instance: int, level: int) -> bool:
        return self._formats.get((self._abstract.get(instance, ""), level), "bullet") != "bullet"


def _own_list(identity: int, kind: str, *labels: str) -> str:
    levels = "".join(
        f'<w:lvl w:ilvl="{level}"><w:start w:val="1"/><w:numFmt w:val="{kind}"/>'
        f'<w:lvlText w:val="{label}"/><w:lvlJc w:val="left"/>'
        f'<w:pPr><w:ind w:left="{_STEP * (level + 1)}" w:hanging="{_STEP}"/></w:pPr></w:lvl>'
        for level, label in enumerate(labels)
    )
    return (
        f'<w:abstractNum w:abstractNumId="{identity}"><w:multiLevelType w:val="multilevel"/>'
        f"{levels}</w:abstractNum>"
    )


def _instance(properties: Element) -> tuple[int, int]:
    return _number(properties, "w:numId/@w:val"), _number(properties, "w:ilvl/@w:val")


def _lists_of_styles(root: Element) -> dict[str, tuple[int, int]]:
    """List instance and level by style id, inherited from the style it is based on."""
    styles = {style.get(name("w:styleId")) or "": style for style in find(root, "./w:style")}
    found: dict[str, tuple[int, int]] = {}
    for identity in styles:
        style, seen = identity, set[str]()
        while style in styles and style not in seen:
            seen.add(style)
            own = find(styles[style], "./w:pPr/w:numPr")
            if own:
                found[identity] = _instance(own[0])
                break
            style = value(styles[style], "w:basedOn/@w:val")
    return found
