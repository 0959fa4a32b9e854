"""Find the §§ among the lines of minutes in a Word file, whatever the template (ADR 82). Pure.

:func:`build_layout` runs on a file as Klubba printed it, and finds each § by its heading. The resulting ``Layout`` has
a hash (a *key*) of every line, § by § after the cover, and none of the text.

:func:`divide` runs on the same file after somebody has edited it, and uses the layout to find the §§ again, although
headings may have been changed, moved or deleted.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise, takewhile
from typing import NamedTuple

from app.kernel.text.rich.apply_edits import fold_line
from app.kernel.text.word.word_lines import Line

COVER = 0  # in place of a §'s id
_PAGE_NUMBER = re.compile(r"\t\d+$")
_ABOVE_HEADING = 3  # lines that a template may print between a §'s number and its heading


class Heading(NamedTuple):
    paragraph_id: int
    label: str  # "§ 57"
    words: str  # the heading's text


class Section(NamedTuple):
    """The lines that were printed for one §, or for the cover."""

    paragraph_id: int
    label: str
    heading_at: int  # the heading's index in ``keys``; more than 0 if the § number is on a line above it
    style: str  # of the heading
    keys: Sequence[str]


Layout = Sequence[Section]


class _Opening(NamedTuple):
    heading: Heading
    start: int  # the index of the §'s first line
    heading_line: int


@dataclass(frozen=True, slots=True)
class Keys:
    """Computes the key of a line. It stays the same when only the line's § number or page number changes."""

    label: re.Pattern[str]  # matches a § number
    hash_text: Callable[[str], str]

    @classmethod
    def for_labels(cls, labels: Iterable[str], hash_text: Callable[[str], str]) -> Keys:
        """Recognise § numbers that are written like these labels, with any digits and spacing."""
        patterns = set()
        for label in labels:
            any_spacing = r"\s*".join(re.escape(word) for word in fold_line(label).split())
            patterns.add(re.sub(r"\d+", r"\\d+", any_spacing))
        if not patterns:
            return cls(re.compile("(?!)"), hash_text)  # never matches
        return cls(re.compile(rf"(?:{'|'.join(sorted(patterns))})(?!\S)"), hash_text)

    def find_label(self, line: Line) -> str:
        """Return the § number that begins a heading, or "". A sentence such as "§ 5 i stadgarna gäller." has none."""
        text = fold_line(line.text)
        match = self.label.match(text)
        if match is None:
            return ""
        after = text[match.end() :]
        is_sentence = after.startswith(" ") and not line.is_heading and (after[1].islower() or after.endswith("."))
        return "" if is_sentence else match[0]

    def strip_label(self, line: Line) -> str:
        """Return the line's text without its § number, and without the page number that a table of contents adds."""
        label = self.find_label(line)
        text = fold_line(line.text)
        return _PAGE_NUMBER.sub("", text.removeprefix(label).strip()) if label else text

    def of(self, line: Line) -> str:
        prefix = "§\t" if self.find_label(line) else ""
        return self.hash_text(prefix + self.strip_label(line))


def build_layout(lines: Sequence[Line], headings: Sequence[Heading], keys: Keys) -> list[Section]:
    """Divide a file that Klubba has printed into the cover and its §§.

    A table of contents also lists the headings in order. The real headings are taken to be the series that has
    the most of them, and of those the one that spans the most lines.
    """
    texts = [fold_line(line.text) for line in lines]
    candidates = [_list_heading_lines(lines, texts, heading) for heading in headings]
    heading_lines = max(_iter_series(candidates), key=lambda series: (len(series), _measure_span(series)), default={})

    openings = [_Opening(Heading(COVER, "", ""), start=0, heading_line=0)]
    for heading_index, heading_line in sorted(heading_lines.items()):
        heading = headings[heading_index]
        # The § begins at its number, which may be a few lines above the heading.
        highest = max(heading_line - _ABOVE_HEADING, openings[-1].heading_line + 1)
        upwards = range(heading_line, highest - 1, -1)
        numbered = [index for index in upwards if keys.find_label(lines[index]) == fold_line(heading.label)]
        openings.append(_Opening(heading, numbered[0] if numbered else heading_line, heading_line))

    ends = [opening.start for opening in openings[1:]] + [len(lines)]
    sections = []
    for (heading, start, heading_line), end in zip(openings, ends, strict=True):
        line_keys = [keys.of(line) for line in lines[start:end]]
        style = lines[heading_line].style
        sections.append(Section(heading.paragraph_id, heading.label, heading_line - start, style, line_keys))
    return sections


def _list_heading_lines(lines: Sequence[Line], texts: Sequence[str], heading: Heading) -> list[int]:
    """List the indexes of the lines that may be this heading. Lines in a heading style are preferred."""
    words, label = fold_line(heading.words), fold_line(heading.label)
    indexes = [index for index, text in enumerate(texts) if text == words or (words in text and label in text)]
    return [index for index in indexes if lines[index].is_heading] or indexes


def _iter_series(candidates: Sequence[Sequence[int]]) -> Iterator[dict[int, int]]:
    """Yield each pass that the file makes through the headings in order, as a map from heading index to line index."""
    last_line = 0
    while True:
        series = {}
        for heading_index, indexes in enumerate(candidates):
            if later := [index for index in indexes if index > last_line]:
                last_line = later[0]
                series[heading_index] = last_line
        if not series:
            return
        yield series


def _measure_span(series: Mapping[int, int]) -> int:
    return max(series.values()) - min(series.values())


def map_owners(layout: Layout) -> dict[str, int]:
    """Map the key of each line that occurs in only one § to that §'s id."""
    counts = Counter(key for section in layout for key in set(section.keys))
    return {key: section.paragraph_id for section in layout for key in section.keys if counts[key] == 1}


def measure_remainder(layout: Layout, lines: Sequence[Line], keys: Keys) -> float:
    """Return the share of lines that the file has in common with what was printed."""
    printed = Counter(key for section in layout for key in section.keys)
    returned = Counter(map(keys.of, lines))
    return 2 * (printed & returned).total() / (printed.total() + returned.total())


def divide(layout: Layout, lines: Sequence[Line], keys: Keys) -> dict[int, Sequence[Line]]:
    """Return an edited file's lines by § id, in the file's order. A deleted § is left out.

    Each § is located by the surest sign that remains: its unchanged heading, else a changed heading that has its
    number or its text below, else a line of its text. An added § stays among the lines of the one before it.
    """
    finder = _Finder(layout, lines, keys)
    finder.assign_best(finder.score_same_heading)
    finder.assign_best(finder.score_changed_heading)
    finder.assign_best(finder.score_unique_text)
    ids_by_start = {0: COVER} | {start: paragraph_id for paragraph_id, start in finder.starts.items()}
    boundaries = [*sorted(ids_by_start), len(lines)]
    return {ids_by_start[start]: lines[start:end] for start, end in pairwise(boundaries)}


_Score = tuple[float, ...] | None
"""How well a line fits as a §'s heading: criteria, the most important first. Higher is better, None is no match."""


class _Match(NamedTuple):
    points: tuple[float, ...]
    at: int
    section: Section


class _Finder:
    """Finds the line where each § begins. Each ``score_`` method rates the line at index ``at`` for one §."""

    def __init__(self, layout: Layout, lines: Sequence[Line], keys: Keys) -> None:
        self.starts: dict[int, int] = {}  # line index by § id
        self._sections = layout[1:]  # without the cover
        self._lines = lines
        self._keys = [keys.of(line) for line in lines]
        self._labels = ["".join(keys.find_label(line).split()) for line in lines]
        self._owners = map_owners(layout)
        self._heading_keys = {section.keys[section.heading_at] for section in self._sections}
        self._printed_keys = {key for section in layout for key in section.keys}
        self._taken = {0}  # lines that begin a § or the cover

    def assign_best(self, score: Callable[[Section, int], _Score]) -> None:
        """Give lines to the §§ that are not yet found, the best scores first. The earlier line wins a tie."""
        matches = []
        for section in self._sections:
            if section.paragraph_id in self.starts:
                continue
            for at in range(len(self._lines)):
                points = score(section, at)
                if points is not None:
                    matches.append(_Match(points, at, section))
        for match in sorted(matches, key=lambda match: (match.points, -match.at), reverse=True):
            if match.section.paragraph_id not in self.starts and match.at not in self._taken:
                start = self._find_start(match.section, match.at)
                self.starts[match.section.paragraph_id] = start
                self._taken.update(range(start, match.at + 1))

    def _find_start(self, section: Section, at: int) -> int:
        """Return the line of the § number if the template prints it above the heading, else the heading's line."""
        if not section.heading_at:
            return at
        highest = at - section.heading_at - 1  # one line higher than it was printed, in case a line has been added
        for index in range(at, highest - 1, -1):
            if index in self._taken:
                break
            if self._labels[index]:
                return index
        return at

    def _list_below(self, section: Section, at: int) -> list[str]:
        """Return the keys of the §'s printed lines that follow this line before the next heading."""
        nearby = self._keys[at + 1 : at + 1 + 2 * len(section.keys)]  # the § may have grown to twice its length
        before_next_heading = takewhile(lambda key: key not in self._heading_keys, nearby)
        return [key for key in before_next_heading if key in section.keys]

    def _has_number(self, section: Section, at: int) -> bool:
        """Return whether the §'s number is on this line, or as far above it as it was printed."""
        label = "".join(fold_line(section.label).split())
        return label in self._labels[max(at - section.heading_at, 0) : at + 1]

    def score_same_heading(self, section: Section, at: int) -> _Score:
        if self._keys[at] != section.keys[section.heading_at]:
            return None
        below = self._list_below(section, at)
        has_style = self._lines[at].style == section.style
        if not has_style and not below and self._keys[at] not in self._owners:
            return None  # the §'s entry in a table of contents
        return has_style, len(below), self._has_number(section, at), at  # a table of contents comes earlier

    def score_changed_heading(self, section: Section, at: int) -> _Score:
        if self._keys[at] in self._printed_keys:  # the line is unchanged
            return None
        line = self._lines[at]
        has_style = line.style == section.style
        has_number = self._has_number(section, at)
        looks_like_heading = self._labels[at] or (line.is_heading and has_style) or (section.heading_at and has_number)
        if not looks_like_heading:
            return None
        unique_below = sum(self._owners.get(key) == section.paragraph_id for key in self._list_below(section, at))
        is_numbered_heading = has_number and has_style
        return (unique_below, is_numbered_heading) if unique_below or is_numbered_heading else None

    def score_unique_text(self, section: Section, at: int) -> _Score:
        """Match any line that only this § had. All score the same, so the first one wins."""
        is_unique = self._owners.get(self._keys[at]) == section.paragraph_id
        return () if is_unique and not self._labels[at] else None
