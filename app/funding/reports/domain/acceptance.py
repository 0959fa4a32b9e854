"""What the association accepts of the costs that a report states (ADR 75). Pure, in öre."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from hashlib import sha256
from typing import NamedTuple

from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.text.sensitive import truncated_personal_numbers

Line = tuple[str, int]  # a cost and its year


class Refusal(NamedTuple):
    """What the office does not accept on one line, and why."""

    ore: int
    reason: str = ""


def compute_accepted(reported: int, disallowed: int) -> int:
    return max(reported - disallowed, 0)


@dataclass(frozen=True, slots=True)
class ReportedCosts:
    """The amounts of the accepted report that applies, and what is not accepted of them."""

    reported: Mapping[Line, int]
    disallowed: Mapping[Line, int]
    covers_to: date = date.min
    is_final: bool = False

    def get_accepted(self, line: Line) -> int:
        return compute_accepted(self.reported.get(line, 0), self.disallowed.get(line, 0))

    def covers(self, year: int) -> bool:
        return self.is_final or date(year, 12, 31) <= self.covers_to


class ClaimedCost(NamedTuple):
    """A cost that a claim of an earlier release disallows. The claim names only the year, so the line is assumed."""

    line: Line
    ore: int
    made_on: date
    is_in_doubt: bool  # a later report was accepted, and nobody has said whether it includes the cost


def count_claimed_cost(disallowed: int, standing: int, repaid: int) -> int:
    """Return how much of a claim's disallowed costs count: of a withdrawn claim, only what was repaid."""
    return min(disallowed, max(standing, repaid))


def place_claimed_cost(ore: int, rooms_by_preference: Iterable[Mapping[Line, int]]) -> Counter[Line]:
    """Spread a year's amount over its lines, filling each set of limits before the next."""
    placed = Counter[Line]()
    for rooms in rooms_by_preference:
        for line, room in rooms.items():
            placed[line] += max(min(room - placed[line], ore - placed.total()), 0)
    return +placed


class EarlierStatement(NamedTuple):
    """What was not accepted on a line of an earlier report or version, or by a claim."""

    source: str
    reported: int | None
    refusal: Refusal


@dataclass(frozen=True, slots=True)
class CostQuestion:
    """One line that the office takes a stand on. With ``earlier`` statements, oldest first, it must answer."""

    line: Line
    reported: int
    earlier: Sequence[EarlierStatement] = ()
    stated: Refusal | None = None  # about this very version

    @property
    def label(self) -> str:
        return f"{self.line[0]} {self.line[1]}"

    @property
    def proposal(self) -> Refusal | None:
        """What the form is filled with. It is empty unless the amount is one that the office has already judged."""
        if self.stated or not self.earlier:
            return self.stated
        for _, reported, refusal in reversed(self.earlier):
            if reported is None:
                break
            if self.reported == reported:
                return refusal
            if self.reported == compute_accepted(reported, refusal.ore):
                return Refusal(0)
        return None if self.reported else Refusal(0)


def validate_statement(questions: Sequence[CostQuestion], statement: Mapping[Line, Refusal]) -> None:
    """Refuse a statement that skips an earlier refusal, exceeds the report or lacks a reason."""
    if statement.keys() - {question.line for question in questions}:
        raise DomainError("report.changed")
    for question in questions:
        refusal = statement.get(question.line)
        if refusal is None:
            if question.earlier:
                raise DomainError("report.cost_unanswered", field=name_amount(question.line), line=question.label)
            continue
        if not 0 <= refusal.ore <= question.reported:
            most = format_kronor(question.reported)
            raise DomainError("report.cost_amount", field=name_amount(question.line), line=question.label, most=most)
        if refusal.ore and not refusal.reason:
            raise DomainError("report.cost_reason", field=name_reason(question.line), line=question.label)
        for number in truncated_personal_numbers(refusal.reason):
            raise DomainError("report.personal_number", field=name_reason(question.line), number=number)


def validate_nothing_after(
    last_day: date, questions: Sequence[CostQuestion], statement: Mapping[Line, Refusal]
) -> None:
    """Refuse to accept a cost in a year after an early end, as a report that was sent before the end may state."""
    for question in questions:
        refusal = statement.get(question.line) or question.stated or Refusal(0)
        if question.line[1] > last_day.year and question.reported > refusal.ore:
            field = name_amount(question.line)
            raise DomainError("report.cost_after_end", field=field, line=question.label, day=last_day)


def name_amount(line: Line) -> str:
    return f"refused-{line[1]}-{_hash_text(line)}"


def name_reason(line: Line) -> str:
    return f"refusal-{line[1]}-{int(_hash_text(line), 16)}"


def _hash_text(line: Line) -> str:
    return sha256(line[0].encode()).hexdigest()[:10]
