"""Rules for accepting or refusing the costs in a report from an initiative's owner (ADR 75). Pure, in öre.

The office gets one ``CostQuestion`` for each budget line. Its answers form a "statement": a ``Refusal`` for each line,
with the amount that it does not accept. Reports are cumulative, so a line with an earlier refusal must be answered
again on every later report.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from hashlib import sha256
from typing import NamedTuple

from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor

Line = tuple[str, int]  # a budget line: the name of a cost, and its year


class Refusal(NamedTuple):
    """The amount that the office does not accept on one line, and the reason."""

    ore: int
    reason: str = ""


def compute_accepted(reported: int, disallowed: int) -> int:
    return max(reported - disallowed, 0)


@dataclass(frozen=True, slots=True)
class ReportedCosts:
    """The reported and the disallowed amounts, by line, of the latest accepted report."""

    reported: Mapping[Line, int]
    disallowed: Mapping[Line, int]
    covers_to: date = date.min
    is_final: bool = False

    def get_accepted(self, line: Line) -> int:
        return compute_accepted(self.reported.get(line, 0), self.disallowed.get(line, 0))

    def covers(self, year: int) -> bool:
        return self.is_final or date(year, 12, 31) <= self.covers_to

    def list_restated(self, costs: Mapping[Line, int], last_year: int) -> list[Line]:
        """List the lines of closed years that a later report changes. It may leave out what was not accepted."""
        closed = [line for line in costs if self.covers(line[1]) and line[1] <= last_year]
        return [line for line in closed if costs[line] not in {self.reported.get(line, 0), self.get_accepted(line)}]


class ClaimedCost(NamedTuple):
    """A cost that was refused by a repayment claim, and not in a statement.

    Release 1.0.0 had no statements. It stored a refused amount only on the claim, with its year but without its budget
    line, so ``line`` is a guess.
    """

    line: Line
    ore: int
    made_on: date
    is_in_doubt: bool  # a later report was accepted, and nobody has said whether it includes the cost


def count_claimed_cost(disallowed: int, standing: int, repaid: int) -> int:
    """Return how much of a claim's ``disallowed`` costs still count as refused.

    That is at most the amount still claimed (``standing``, 0 if the claim is withdrawn) or, if more, the amount repaid.
    """
    return min(disallowed, max(standing, repaid))


def place_claimed_cost(ore: int, limits_by_preference: Iterable[Mapping[Line, int]]) -> Counter[Line]:
    """Spread an amount over lines. They are filled up to the first set of limits, then up to the next, and so on."""
    placed = Counter[Line]()
    for limits in limits_by_preference:
        for line, limit in limits.items():
            unplaced = ore - placed.total()
            placed[line] += max(min(limit - placed[line], unplaced), 0)
    return +placed  # the unary plus drops the lines that got nothing


class EarlierStatement(NamedTuple):
    """A refusal on an earlier report or version. One that comes from a claim has no ``reported`` amount."""

    source: str
    reported: int | None
    refusal: Refusal


@dataclass(frozen=True, slots=True)
class CostQuestion:
    """One line for the office to accept or refuse. It needs an answer if it has ``earlier`` refusals (oldest first)."""

    line: Line
    reported: int
    earlier: Sequence[EarlierStatement] = ()
    stated: Refusal | None = None  # the answer that is already stored for this version of the report

    @property
    def label(self) -> str:
        cost_name, year = self.line
        return f"{cost_name} {year}"

    @property
    def proposal(self) -> Refusal | None:
        """The answer to prefill the form with, or None if the office has to judge the reported amount anew."""
        if self.stated or not self.earlier:
            return self.stated
        for _, reported, refusal in reversed(self.earlier):
            if reported is None:  # it comes from a claim, so there is no amount to compare with
                break
            if self.reported == reported:  # the owner reports the refused cost again
                return refusal
            if self.reported == compute_accepted(reported, refusal.ore):  # the owner has removed it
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
                raise DomainError("report.cost_unanswered", field=name_amount_field(question.line), line=question.label)
            continue
        if not 0 <= refusal.ore <= question.reported:
            most = format_kronor(question.reported)
            raise DomainError(
                "report.cost_amount", field=name_amount_field(question.line), line=question.label, most=most
            )
        if refusal.ore and not refusal.reason:
            raise DomainError("report.cost_reason", field=name_reason_field(question.line), line=question.label)


def validate_nothing_after(
    last_day: date, questions: Sequence[CostQuestion], statement: Mapping[Line, Refusal]
) -> None:
    """Refuse to accept costs for the years after an early end. A report sent before the end may state such costs."""
    for question in questions:
        refusal = statement.get(question.line) or question.stated or Refusal(0)
        _, year = question.line
        if year > last_day.year and question.reported > refusal.ore:
            field = name_amount_field(question.line)
            raise DomainError("report.cost_after_end", field=field, line=question.label, day=last_day)


def name_amount_field(line: Line) -> str:
    """Return the name of the form field for a line's refused amount."""
    cost_name, year = line
    return f"refused-{year}-{_hash_text(cost_name)}"


def name_reason_field(line: Line) -> str:
    """Return the name of the form field for a line's reason."""
    cost_name, year = line
    return f"refusal-{year}-{int(_hash_text(cost_name), 16)}"


def _hash_text(text: str) -> str:
    return sha256(text.encode()).hexdigest()[:10]
