"""The three versions of a § that are compared when minutes come back from Word (ADR 82). Pure.

* *printed*: the lines that the file had when it was downloaded. Only their keys (hashes) are stored, so a line that
  has since been changed both in Word and in Klubba has no known text.
* *returned*: the lines of the uploaded file.
* *today*: the lines that Klubba would print now.

:class:`SectionVersions` holds all three, and looks up which field of the § a printed line came from. A *field* is a
text that can be edited from Word. A *part* is any labelled piece of the §, such as "Närvaro" or "Beslut". To *fold*
a line is to normalise its spaces and hyphens for comparison.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from app.kernel.text.rich.apply_edits import ITEM, fold_line, measure_likeness
from app.kernel.text.word.word_lines import Line
from app.meetings.review.domain import word_clauses
from app.meetings.review.domain.rebasing import SAME_LINE, iter_rebased
from app.meetings.review.domain.word_edits import Comparison, Present, Target
from app.meetings.review.domain.word_layout import Section

_ATTENDANCE_LABELS = {"Närvaro", "Jäv"}
_PRESENTER = "Föredragande"  # printed among the sentences on attendance, but typed in the §
_OPENING_LABELS = {*_ATTENDANCE_LABELS, _PRESENTER, "Diarienummer"}


class LinePair(NamedTuple):
    """The indexes of a printed line and of the returned line that it became."""

    printed: int | None  # None if the line was added
    returned: int | None  # None if the line was deleted

    @property
    def has_both(self) -> bool:
        return self.printed is not None and self.returned is not None


class FieldLine(NamedTuple):
    """The field that a printed line came from, and the line as it is stored there."""

    target: Target
    text: str = ""


class SectionVersions:
    """The versions of one §, or of the cover.

    ``printed`` and ``returned`` are rebased: a rewording that was made in Klubba after the download is merged into
    both (see ``rebasing.py``), so that they differ only by the edits made in Word. ``section.keys`` and ``file_lines``
    are the same two versions before that. ``self.keys.of(line)`` computes a line's key.
    """

    def __init__(self, comparison: Comparison, section: Section, file_lines: Sequence[Line]) -> None:
        self.section = section
        self.keys = comparison.keys
        self.decision_words = comparison.decision_words
        self.file_lines = file_lines

        self.today = comparison.present.get(section.paragraph_id, Present())
        self.today_keys = [self.keys.of(line) for line in self.today.lines]
        in_proposal = self._find_proposal(self.today.lines)
        self.today_without_proposal = [line for at, line in enumerate(self.today.lines) if at not in in_proposal]

        self.printed = [comparison.known.get(key) for key in section.keys]  # None where the text is unknown
        self.printed_keys = list(section.keys)
        self.printed_proposal = self._find_proposal(self.printed)

        self.returned = list(file_lines)
        self._rebase(comparison.known)
        self.returned_keys = [self.keys.of(line) for line in self.returned]

    def _find_proposal(self, lines: Sequence[Line | None]) -> range:
        """Return the indexes of the proposal's lines, to keep them apart from identical lines in the decision."""
        texts = [fold_line(line.text).removesuffix(":") if line else None for line in lines]
        proposal = [fold_line(text) for text in self.today.proposal]
        if not proposal or proposal[0] not in texts:
            return range(0)
        start = texts.index(proposal[0])
        end = start + 1
        while end < len(texts) and texts[end] in proposal:
            end += 1
        return range(start, end)

    def _rebase(self, known: Mapping[str, Line]) -> None:
        for rebased in iter_rebased(self.section.keys, known, self.today_without_proposal, self.file_lines, self.keys):
            if self.today.fields and rebased.printed_index not in self.printed_proposal:
                self.printed_keys[rebased.printed_index] = self.keys.of(rebased.today)
                self.printed[rebased.printed_index] = rebased.today
                self.returned[rebased.returned_index] = rebased.merged

    def get_printed(self, index: int | None) -> Line | None:
        return None if index is None else self.printed[index]

    def find_field(self, index: int | None) -> FieldLine:
        """Return the field that has a printed line today. PARAGRAPH and ATTENDANCE mean none: edit by hand."""
        line = self.get_printed(index)
        if index is None or line is None or index in self.printed_proposal:
            return FieldLine(Target.PARAGRAPH)
        if self.section.paragraph_id and index == self.section.heading_at:  # the cover has no id and no heading field
            headings = self.today.fields.get(Target.HEADING)
            is_unchanged_in_klubba = self.printed_keys[index] in self.today_keys
            if headings and is_unchanged_in_klubba:
                return FieldLine(Target.HEADING, headings[0])
            return FieldLine(Target.PARAGRAPH)
        if field_line := self._find_in_text_fields(line):
            return field_line
        is_attendance = self.find_part(fold_line(line.text)) in _ATTENDANCE_LABELS
        return FieldLine(Target.ATTENDANCE if is_attendance else Target.PARAGRAPH)

    def _find_in_text_fields(self, line: Line) -> FieldLine | None:
        """Return the field and the stored line that a printed line came from, or None if that is uncertain.

        Each stored line is looked up among today's printed lines: as a whole line, or else within one, since the
        template may add words. It is the source if this line is its only match.
        """
        today_texts = [fold_line(today_line.text) for today_line in self.today_without_proposal]
        for target, stored_lines in self.today.fields.items():
            if target is Target.HEADING:
                continue
            for stored in stored_lines:
                words = fold_as_printed(stored, line)
                matches = [text for text in today_texts if text == words]
                if not matches:
                    matches = [text for text in today_texts if words in text]
                if matches == [fold_line(line.text)]:
                    return FieldLine(target, stored)
        return None

    def find_part(self, text: str) -> str:
        """Return the label of the part of today's § that contains a line, such as "Beslut", or ""."""
        if text.startswith(_PRESENTER):
            return _PRESENTER
        cells = [cell for cell in fold_line(text).split("\t") if cell]
        for label, part in self.today.parts.items():
            if cells and all(cell in fold_line(part) for cell in cells):
                return label
        return ""

    def is_opening(self, index: int | None) -> bool:
        """Return whether a printed line is the heading, or is printed between the heading and the background."""
        line = self.get_printed(index)
        if line is None:
            return False
        return index == self.section.heading_at or self.find_part(line.text) in _OPENING_LABELS

    def is_in_decision(self, index: int | None) -> bool:
        """Return whether a printed line is part of the decision, whether or not it is editable."""
        target = self.find_field(index).target
        if target is Target.CLAUSE:
            return True
        line = self.get_printed(index)
        if line is None or index in self.printed_proposal or target is not Target.PARAGRAPH:
            return False
        return fold_line(line.text) in fold_line(self.today.parts.get("Beslut", ""))

    def is_lead_in(self, line: Line) -> bool:
        """Return whether a line has only the words that introduce a decision, such as "Styrelsen beslutar"."""
        return not word_clauses.strip_lead_in(line.text, self.decision_words)

    def list_similar_new_today(self, lines: Sequence[Line]) -> list[Line]:
        """List the lines that Klubba has got since the download and that resemble any of these."""
        similar = []
        for today_line, key in zip(self.today.lines, self.today_keys, strict=True):
            if key in self.printed_keys:
                continue
            if any(measure_likeness(today_line.text, line.text) >= SAME_LINE for line in lines):
                similar.append(today_line)
        return similar


def get_printed_index(pairs: Sequence[LinePair], position: int) -> int | None:
    """Return the printed index of the pair at a position, or None if the position is outside the list."""
    return pairs[position].printed if 0 <= position < len(pairs) else None


def fold_as_printed(stored: str, printed: Line) -> str:
    """Fold a stored line for comparison with a printed one. Word keeps a list item's bullet outside its text."""
    return fold_line(stored.removeprefix(ITEM) if printed.label else stored)


def is_sentence_in_place_of(old: Line, new: Line) -> bool:
    """Return whether a lead-in or an att-sats has been replaced by running text, rather than reworded."""
    if word_clauses.is_clause(new) or not new.text.endswith((".", "!", "?")):
        return False
    return new.style != old.style or measure_likeness(old.text, new.text) < SAME_LINE
