"""Counts of answers, which are all that is stored of them, and a closed survey's data."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from hashlib import sha256
from itertools import zip_longest

from app.funding.figures.domain.measures import Gender
from app.funding.figures.domain.small_groups import is_small
from app.reporting.surveys.domain.survey import AskedQuestion, Group, SurveyState

SHEETS = "sheets"  # in the place of a question's key: how many forms there are, as one number
MAX_REMEMBERED_TICKETS = 300  # Per link: a few seconds' worth at peak, and usually all its forms.
_MARK_LENGTH = 12  # hexadecimal digits
_MAX_WITHOUT_NUMBER = 500  # answers by a link for which the office has given no number
_SPARE_ANSWERS = 10

Counts = dict[str, dict[str, list[int]]]
"""By gender and question's key: how many gave each answer, from the lowest to the highest."""


def build_zero_counts(group: Group, questions: Iterable[AskedQuestion]) -> Counts:
    """Return zeroed counts for every gender, question and answer of a group."""
    widths = {SHEETS: 1} | {question.key: len(question.answers) for question in questions}
    return {gender.value: {key: [0] * width for key, width in widths.items()} for gender in group.genders}


def _sum_columns(rows: Iterable[Sequence[int]]) -> list[int]:
    return [sum(column) for column in zip_longest(*rows, fillvalue=0)]


def merge_counts(*parts: Counts) -> Counts:
    """Add up counts. The first decides the key order, so that it reveals nothing of the rest."""
    merged: Counts = {}
    for part in parts:
        for gender, rows in part.items():
            merged_rows = merged.setdefault(gender, {})
            merged_rows |= {key: _sum_columns([merged_rows.get(key, []), row]) for key, row in rows.items()}
    return merged


def parse_chosen_answers(formdata: Mapping[str, str], questions: Iterable[AskedQuestion]) -> dict[str, int]:
    """Map each validly answered question in a submitted form to its answer's index."""
    return {
        question.key: answer_index
        for question in questions
        for answer_index in range(len(question.answers))
        if formdata.get(question.key) == str(answer_index)
    }


def build_single_form_counts(gender: Gender, chosen: Mapping[str, int]) -> Counts:
    """Return the counts that one person's chosen answers add (rule ANON)."""
    return {gender.value: {SHEETS: [1]} | {key: [0] * answer_index + [1] for key, answer_index in chosen.items()}}


def add_ticket_mark(marks: str, ticket: str) -> str | None:
    """Prepend a ticket's hash to the recent marks; None if it has been submitted before."""
    mark = sha256(ticket.encode()).hexdigest()[:_MARK_LENGTH]
    return None if mark in marks else f"{mark} {marks}"[: MAX_REMEMBERED_TICKETS * (_MARK_LENGTH + 1)]


def count_forms(counts: Counts) -> int:
    """Return how many forms the counts come from."""
    return sum(sum(rows.get(SHEETS, ())) for rows in counts.values())


def max_web_answers(asked_by_office: int | None) -> int:
    """Return a link's ceiling: well above the number asked, since links are passed on."""
    return _MAX_WITHOUT_NUMBER if asked_by_office is None else 2 * asked_by_office + _SPARE_ANSWERS


def reveals_small_change(before: Counts, after: Counts, min_group_size: int) -> bool:
    """Return whether a change in counts exposes a small group of one gender (rule SMALL)."""

    def answered_rows(rows: Mapping[str, list[int]]) -> dict[str, list[int]]:
        return {key: row for key, row in rows.items() if key != SHEETS and any(row)}

    return any(
        is_small(abs(sum(new.get(SHEETS, ())) - sum(old.get(SHEETS, ()))), min_group_size)
        and answered_rows(new) != answered_rows(old)
        for old, new in ((before.get(gender, {}), after.get(gender, {})) for gender in {*before, *after})
    )


def find_invalid_rows(counts: Counts, questions: Sequence[AskedQuestion]) -> list[tuple[str, str]]:
    """Return (gender, key) of the rows that are malformed or have more answers than forms."""
    widths = {SHEETS: 1} | {question.key: len(question.answers) for question in questions}
    return [
        (gender, key)
        for gender, rows in counts.items()
        for key, row in rows.items()
        if len(row) != widths.get(key) or min(row) < 0 or sum(row) > sum(rows.get(SHEETS, ()))
    ]


@dataclass(frozen=True, slots=True)
class Answered:
    """The counts received through one link, on the web and on paper together."""

    group: str
    initiative_id: int | None
    name: str  # of the initiative; empty for a link to the whole group
    asked: int | None
    counts: Counts
    paper_counts: Counts = field(default_factory=dict)  # the part that is from bundles
    counts_at_closing: Counts | None = None  # None: nothing has changed since
    is_left_out: bool = False

    @property
    def paper_only(self) -> Answered:
        """A copy with only the counts from paper bundles."""
        return replace(self, counts=self.paper_counts)

    @property
    def as_closed(self) -> Answered:
        """The link as it was when its survey closed."""
        closing_counts = self.counts_at_closing
        return self if closing_counts is None else replace(self, counts=closing_counts)

    def _get_counts_row(self, key: str, gender: Gender | None) -> list[int]:
        if gender is None:
            return _sum_columns(rows.get(key, []) for rows in self.counts.values())
        return self.counts.get(gender, {}).get(key, [])

    def sheets(self, gender: Gender | None = None) -> int:
        """Return how many have answered, of one gender or of all."""
        return sum(self._get_counts_row(SHEETS, gender))

    def answers(self, question: AskedQuestion, gender: Gender | None = None) -> list[int]:
        """Return how many gave each answer, from the lowest to the highest."""
        row = self._get_counts_row(question.key, gender)
        return row + [0] * (len(question.answers) - len(row))


@dataclass(frozen=True, slots=True)
class Counted:
    """A survey that has closed, with all its counts; nothing small is hidden yet."""

    id: int
    year: int
    title: str
    state: SurveyState
    groups: tuple[Group, ...]
    questions: tuple[AskedQuestion, ...]
    links: tuple[Answered, ...]
