"""Find the §§ among the lines of minutes in Word, whatever the template (ADR 82). Pure.

A ``Layout`` is what was printed: a hash of every line, § by § after the cover. It holds none of the text.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise, takewhile
from typing import NamedTuple

from app.kernel.text.rewording import fold_line
from app.kernel.text.word_lines import Line

COVER = 0  # in place of a §'s id
_PAGE_NUMBER = re.compile(r"\t\d+$")
_ABOVE_HEADING = 3  # lines that a template may print between a §'s number and its heading


class Heading(NamedTuple):
    paragraph_id: int
    label: str  # "§ 57"
    words: str


class Section(NamedTuple):
    """The lines that were printed for one §, or for the cover."""

    paragraph_id: int
    label: str
    heading_at: int  # more than 0 if the number stands above the heading
    style: str  # of the heading
    keys: Sequence[str]


Layout = Sequence[Section]


@dataclass(frozen=True, slots=True)
class Keys:
    """Gives a line the same key when only its § number or its page number has changed."""

    label: re.Pattern[str]
    hash_text: Callable[[str], str]

    @classmethod
    def for_labels(cls, labels: Iterable[str], hash_text: Callable[[str], str]) -> "Keys":
        shapes = {re.sub(r"\d+", r"\\d+", r"\s*".join(map(re.escape, fold_line(label).split()))) for label in labels}
        return cls(re.compile(rf"(?:{'|'.join(sorted(shapes))})(?!\S)" if shapes else "(?!)"), hash_text)

    def find_label(self, line: Line) -> str:
        """Return the § number that begins a heading; none for a sentence such as "§ 5 i stadgarna gäller."."""
        text = fold_line(line.text)
        match = self.label.match(text)
        rest = text[match.end() :] if match else ""
        is_sentence = rest.startswith(" ") and not line.is_heading and (rest[1].islower() or rest.endswith("."))
        return match[0] if match and not is_sentence else ""

    def strip_label(self, line: Line) -> str:
        label, text = self.find_label(line), fold_line(line.text)
        return _PAGE_NUMBER.sub("", text.removeprefix(label).strip()) if label else text

    def of(self, line: Line) -> str:
        return self.hash_text(("§\t" if self.find_label(line) else "") + self.strip_label(line))


def build_layout(lines: Sequence[Line], headings: Sequence[Heading], keys: Keys) -> list[Section]:
    """Divide a file that Klubba has printed. A list of the §§, first or last, is not taken for the §§ themselves."""
    texts = [fold_line(line.text) for line in lines]
    candidates = [_list_heading_lines(lines, texts, heading) for heading in headings]
    found = max(_iter_series(candidates), key=lambda series: (len(series), _measure_span(series)), default={})
    starts, floor = [(0, Heading(COVER, "", ""), 0)], 1
    for number, at in sorted(found.items()):
        label = fold_line(headings[number].label)
        above = range(at, max(at - _ABOVE_HEADING, floor) - 1, -1)
        starts.append(
            (next((index for index in above if keys.find_label(lines[index]) == label), at), headings[number], at)
        )
        floor = at + 1
    ends = [*(start for start, _, _ in starts[1:]), len(lines)]
    return [
        Section(heading.paragraph_id, heading.label, at - start, lines[at].style, [*map(keys.of, lines[start:end])])
        for (start, heading, at), end in zip(starts, ends, strict=True)
    ]


def _list_heading_lines(lines: Sequence[Line], texts: Sequence[str], heading: Heading) -> list[int]:
    words, label = fold_line(heading.words), fold_line(heading.label)
    indexes = [index for index, text in enumerate(texts) if text == words or (words in text and label in text)]
    return [index for index in indexes if lines[index].is_heading] or indexes


def _iter_series(candidates: Sequence[Sequence[int]]) -> Iterator[dict[int, int]]:
    """Yield a line for each §, once for every time that the file goes through them."""
    last = 0
    while True:
        series = {}
        for number, indexes in enumerate(candidates):
            if later := [index for index in indexes if index > last]:
                series[number] = last = later[0]
        if not series:
            return
        yield series


def _measure_span(series: Mapping[int, int]) -> int:
    return max(series.values()) - min(series.values())


def map_owners(layout: Layout) -> dict[str, int]:
    """Return, by key, the § of each line that no other § has."""
    counts = Counter(key for section in layout for key in set(section.keys))
    return {key: section.paragraph_id for section in layout for key in section.keys if counts[key] == 1}


def measure_remainder(layout: Layout, lines: Sequence[Line], keys: Keys) -> float:
    """Return the share of lines that the file has in common with what was printed."""
    printed, returned = Counter(key for section in layout for key in section.keys), Counter(map(keys.of, lines))
    return 2 * (printed & returned).total() / (printed.total() + returned.total())


def divide(layout: Layout, lines: Sequence[Line], keys: Keys) -> dict[int, Sequence[Line]]:
    """Return an edited file's lines by §, in the file's order. A § that is gone is left out.

    A § is known by its heading, else by a changed heading above its text or with its number, else by its text.
    An added § stays among the lines of the one before it.
    """
    finder = _Finder(layout, lines, keys)
    finder.take_best(finder.score_same_heading)
    finder.take_best(finder.score_changed_heading)
    finder.take_best(finder.score_own_text)
    edges = sorted({0: COVER, **{start: paragraph_id for paragraph_id, start in finder.starts.items()}}.items())
    return {owner: lines[start:end] for (start, owner), (end, _) in pairwise([*edges, (len(lines), COVER)])}


_Score = tuple[float, ...] | None


class _Finder:
    """Finds where each § begins, the surest ones first."""

    def __init__(self, layout: Layout, lines: Sequence[Line], keys: Keys) -> None:
        self.starts: dict[int, int] = {}
        self._cover, *self._sections = layout
        self._lines = lines
        self._keys = [*map(keys.of, lines)]
        self._labels = ["".join(keys.find_label(line).split()) for line in lines]
        self._owners: Mapping[str, int] = map_owners(layout)
        self._headings = {section.keys[section.heading_at] for section in self._sections}
        self._printed = {key for section in layout for key in section.keys}
        self._taken = {0}

    def take_best(self, score: Callable[[Section, int], _Score]) -> None:
        scored = [
            (points, -at, section)
            for section in self._sections
            if section.paragraph_id not in self.starts
            for at in range(len(self._lines))
            if (points := score(section, at)) is not None
        ]
        for _, negated, section in sorted(scored, key=lambda each: each[:2], reverse=True):
            if section.paragraph_id not in self.starts and -negated not in self._taken:
                start = self._find_start(section, -negated)
                self.starts[section.paragraph_id] = start
                self._taken.update(range(start, -negated + 1))

    def _find_start(self, section: Section, at: int) -> int:
        above = takewhile(lambda index: index not in self._taken, range(at, at - section.heading_at - 2, -1))
        return next((index for index in above if self._labels[index]), at) if section.heading_at else at

    def _list_below(self, section: Section, at: int) -> list[str]:
        """Return the keys of the §'s own lines that follow before another heading."""
        below = self._keys[at + 1 : at + 1 + 2 * len(section.keys)]
        return [key for key in takewhile(lambda key: key not in self._headings, below) if key in section.keys]

    def _has_number(self, section: Section, at: int) -> bool:
        return "".join(fold_line(section.label).split()) in self._labels[max(at - section.heading_at, 0) : at + 1]

    def score_same_heading(self, section: Section, at: int) -> _Score:
        if self._keys[at] != section.keys[section.heading_at]:
            return None
        below, has_style = self._list_below(section, at), self._lines[at].style == section.style
        if not has_style and not below and self._keys[at] not in self._owners:
            return None  # its line in a list of the §§
        return has_style, len(below), self._has_number(section, at), at

    def score_changed_heading(self, section: Section, at: int) -> _Score:
        line = self._lines[at]
        is_heading = self._labels[at] or (line.is_heading and line.style == section.style)
        if self._keys[at] in self._printed or not (
            is_heading or (section.heading_at and self._has_number(section, at))
        ):
            return None
        own = sum(self._owners.get(key) == section.paragraph_id for key in self._list_below(section, at))
        has_number = self._has_number(section, at) and line.style == section.style
        return (own, has_number) if own or has_number else None

    def score_own_text(self, section: Section, at: int) -> _Score:
        return () if self._owners.get(self._keys[at]) == section.paragraph_id and not self._labels[at] else None
