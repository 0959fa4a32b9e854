"""Insert margin notes into a rendered HTML document, and highlight the passages that they are about (ADR 77). Pure.

A passage may span several elements, and its white space may differ from the document's. So the document is flattened
into a string without white space, in which each position leads back to its text node (a run). Passages are searched for
in that string. Each note is then inserted after the block with its first passage, and the runs are split to wrap the
passages in ``<mark>``.
"""

import re
from bisect import bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate, groupby
from typing import NamedTuple

from lxml import etree, html
from markupsafe import Markup

from app.kernel.text.margin_notes import Note, NoteKind

type Element = etree._Element  # noqa: SLF001 -- lxml has no public name for it

_HEADINGS = ("h1", "h2", "h3", "h4")
# A note must be a direct child of one of these, since only they are wide enough to have a margin.
_FULL_WIDTH = frozenset({"article", "section"})
_SKIPPED_TAGS = frozenset({"svg", "form", "textarea", "select"})
_IGNORED_CHARACTER = re.compile(r"[\s\u00ad\u200b\u2060]")
_NOT_IN_XML = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]")


@dataclass(frozen=True, slots=True)
class AnnotatedDocument:
    """A document with its marks and notes, and those notes in reading order."""

    html: Markup
    notes: tuple[Note, ...]


@dataclass(frozen=True, slots=True, eq=False)
class _Run:
    """A text node: in lxml, an element's ``text`` or its ``tail``."""

    element: Element
    is_tail: bool
    text: str

    @property
    def parent(self) -> Element:
        parent = self.element.getparent() if self.is_tail else None
        return self.element if parent is None else parent


class _Letter(NamedTuple):
    run: _Run
    offset: int


class _FlatText:
    """Some runs' text as one string without white space. A run is indexed only when a match falls in it."""

    def __init__(self, runs: Sequence[_Run]) -> None:
        parts = [_IGNORED_CHARACTER.sub("", run.text) for run in runs]
        self.text = "".join(parts)
        self._runs = runs
        self._starts = list(accumulate(map(len, parts), initial=0))
        self._offsets: dict[_Run, list[int]] = {}  # of the characters that are kept

    def get_letter(self, position: int) -> _Letter:
        index = bisect_right(self._starts, position) - 1
        run = self._runs[index]
        if run not in self._offsets:
            self._offsets[run] = [offset for offset, char in enumerate(run.text) if not _IGNORED_CHARACTER.match(char)]
        return _Letter(run, self._offsets[run][position - self._starts[index]])


@dataclass(frozen=True, slots=True)
class _Place:
    """Where a note belongs: at its passages' letters, or else at a heading, or else above the document."""

    note: Note
    passages: Sequence[Sequence[_Letter]] = ()
    heading: Element | None = None

    @property
    def first_letter(self) -> _Letter:
        return self.passages[0][0]


def annotate(document: str, notes: Sequence[Note], render_note: Callable[[Note, int], str]) -> AnnotatedDocument:
    """Mark the notes' passages in ``document``, which is escaped HTML, and number the notes in reading order.

    ``render_note`` returns one element. A note whose passage is not found is still shown.
    """
    if not notes:
        return AnnotatedDocument(Markup(document), ())  # noqa: S704 -- rendered by a template
    root = _parse(f"<div>{document}</div>")
    runs = list(_list_runs(root))
    places = _sort_in_reading_order([_find_place(root, runs, note) for note in notes], root, runs)
    places.sort(key=lambda place: place.note.kind is NoteKind.REMARK)  # last, so that the questions are 1, 2, 3 …
    # Backwards, since each note is put directly after its block.
    for number, place in reversed(list(enumerate(places, start=1))):
        _insert_note(root, place, _parse(render_note(place.note, number)))
    _mark_passages(places)
    for number, place in enumerate(places, start=1):
        if place.heading is not None:
            place.heading.append(_build_number(number, place.note))
    text = etree.tostring(root, method="html", encoding="unicode").removeprefix("<div>").removesuffix("</div>")
    return AnnotatedDocument(Markup(text), tuple(place.note for place in places))  # noqa: S704 -- lxml escapes


def _parse(fragment: str) -> Element:
    element: Element = html.fragment_fromstring(_NOT_IN_XML.sub(" ", str(fragment)).strip())
    return element


def _list_runs(element: Element) -> Iterator[_Run]:
    is_hidden = "visually-hidden" in (element.get("class") or "")
    tag: object = element.tag  # a comment's is a function
    if not isinstance(tag, str) or tag in _SKIPPED_TAGS or is_hidden:
        return
    if element.text:
        yield _Run(element, is_tail=False, text=element.text)
    for child in element:
        yield from _list_runs(child)
        if child.tail:
            yield _Run(child, is_tail=True, text=child.tail)


def _find_place(root: Element, runs: Sequence[_Run], note: Note) -> _Place:
    """Locate a note's passages. ``note.within`` limits the search to the element with that id."""
    if not note.within:
        return _Place(note, _find_passages(runs, note.passages))
    scope = root.find(".//*[@id='{}']".format(note.within.replace("'", "")))
    if scope is None:
        return _Place(note)
    heading = next(scope.iter(*_HEADINGS), scope)
    if scope.tag in _HEADINGS:  # an id on a heading stands for the element around it
        scope = next(scope.iterancestors())
    inside = set(scope.iter())
    passages = _find_passages([run for run in runs if run.parent in inside], note.passages)
    return _Place(note, passages, None if passages else heading)


def _find_passages(runs: Sequence[_Run], passages: Sequence[str]) -> list[list[_Letter]]:
    """Find one occurrence of each passage, as whole words. One after the previous passage is preferred."""
    if not passages:
        return []
    flat = _FlatText(runs)
    spans: list[tuple[int, int]] = []
    for passage in passages:
        compact_passage = _IGNORED_CHARACTER.sub("", passage)
        if not compact_passage:
            continue
        candidates = []
        for match in re.finditer(re.escape(compact_passage), flat.text):
            start, end = match.span()
            if (start, end) not in spans and _is_whole_words(flat.get_letter(start), flat.get_letter(end - 1)):
                candidates.append((start, end))
        later = [span for span in candidates if spans and span > spans[-1]]
        if candidates:
            spans.append((later or candidates)[0])
    return [[flat.get_letter(position) for position in range(start, end)] for start, end in spans]


def _is_whole_words(first: _Letter, last: _Letter) -> bool:
    return not _splits_word(first.run.text, first.offset) and not _splits_word(last.run.text, last.offset + 1)


def _splits_word(text: str, position: int) -> bool:
    return 0 < position < len(text) and text[position - 1 : position + 1].isalnum()


def _sort_in_reading_order(places: Sequence[_Place], root: Element, runs: Sequence[_Run]) -> list[_Place]:
    element_order = {element: index for index, element in enumerate(root.iter())}
    run_order = {run: index for index, run in enumerate(runs)}

    def position(place: _Place) -> tuple[int, int, int]:
        block = _find_block(root, place)
        if block is None:
            return (-1, 0, 0)
        if not place.passages:
            return (element_order[block], -1, 0)
        return (element_order[block], run_order[place.first_letter.run], place.first_letter.offset)

    return sorted(places, key=position)


def _find_block(root: Element, place: _Place) -> Element | None:
    """Return the paragraph, list or table that the note follows."""
    block = place.first_letter.run.parent if place.passages else place.heading
    if block is None or block is root:
        return None
    for ancestor in block.iterancestors():
        if ancestor is root or ancestor.tag in _FULL_WIDTH:
            break
        block = ancestor
    return block


def _insert_note(root: Element, place: _Place, note_element: Element) -> None:
    block = _find_block(root, place)
    if block is None:
        root.insert(0, note_element)
    else:
        block.addnext(note_element)


def _mark_passages(places: Sequence[_Place]) -> None:
    """Wrap the passages in ``<mark>``, and put each note's number before its first passage."""
    keys_by_run: dict[_Run, dict[int, list[str]]] = defaultdict(lambda: defaultdict(list))
    numbers: dict[_Letter, list[Element]] = defaultdict(list)
    for number, place in enumerate(places, start=1):
        if place.passages:
            numbers[place.first_letter].append(_build_number(number, place.note))
        for passage in place.passages:
            for run, letters in groupby(passage, lambda letter: letter.run):
                offsets = [letter.offset for letter in letters]
                for offset in range(offsets[0], offsets[-1] + 1):  # with the spaces between them
                    keys_by_run[run][offset].append(place.note.key)
    for run, keys in keys_by_run.items():
        _mark_run(run, keys, numbers)


def _mark_run(run: _Run, keys: dict[int, list[str]], numbers: dict[_Letter, list[Element]]) -> None:
    """Split the run where its marks begin and end. Passages that overlap share a mark."""
    unmarked_start = ""
    elements: list[Element] = []
    for note_keys, group in groupby(range(len(run.text)), keys.get):
        indexes = list(group)
        words = run.text[indexes[0] : indexes[-1] + 1]
        if note_keys:
            mark = etree.Element("mark", {"data-marks": " ".join(note_keys)})
            mark.text = words
            for index in indexes:
                elements += numbers.get(_Letter(run, index), ())
            elements.append(mark)
        elif elements:
            elements[-1].tail = words
        else:
            unmarked_start = words
    parent = run.parent
    if run.is_tail:
        run.element.tail = unmarked_start
    else:
        run.element.text = unmarked_start
    start = parent.index(run.element) + 1 if run.is_tail else 0
    for offset, element in enumerate(elements):
        parent.insert(start + offset, element)


def _build_number(number: int, note: Note) -> Element:
    """Build the number before a mark. The stylesheet prints it, so that it is not copied with the text."""
    attributes = {"class": "note-number", "data-number": str(number), "data-kind": note.kind, "aria-hidden": "true"}
    return etree.Element("span", attributes)
