"""Terms, and when something is due for disposal. Pure."""

from collections.abc import Mapping
from datetime import date
from typing import NamedTuple

from app.kernel.core.actor import is_auditor, is_office, permission
from app.kernel.core.errors import DomainError
from app.records.retention.domain.kinds import DISPOSABLE_KINDS, Disposable, Disposal, RecordKind

MAX_YEARS = 100


class Term(NamedTuple):
    years: int
    decision: str
    decided_on: date

    @property
    def citation(self) -> str:
        return f"{self.decision}, {self.decided_on.isoformat()}"


Terms = Mapping[Disposable, Term]


class DueItem(NamedTuple):
    """What a person confirms with one tick: a record, a draft, or one year's e-mails."""

    id: int
    label: str
    note: str = ""


def require_valid_term(key: Disposable, term: Term, *, today: date) -> None:
    """Require years within the kind's limits and a decision date not in the future."""
    min_years = DISPOSABLE_KINDS[key][1].least_years
    if not min_years <= term.years <= MAX_YEARS:
        code = "retention.years_out_of_range"
        raise DomainError(code, field="years", least=min_years, most=MAX_YEARS)
    if term.decided_on > today:
        raise DomainError("retention.decided_in_future", field="decided_on", day=term.decided_on)


def compute_first_kept_day(years: int, today: date) -> date:
    """Return the cutoff: anything older has been kept ``years`` full calendar years."""
    return date(today.year - years, 1, 1)


def describe_years(disposal: Disposal, years: int) -> str:
    return f"Gallras {years} år efter utgången av året för {disposal.start}"


def find_term(kind: RecordKind, terms: Terms) -> Term | None:
    return terms.get(kind.disposal.key) if kind.disposal else None


def describe_term(kind: RecordKind, terms: Terms) -> str:
    """Describe the retention term in force for a kind; a proposed term is not in force."""
    term = find_term(kind, terms)
    return describe_years(kind.disposal, term.years) if kind.disposal and term else kind.fixed_term


def describe_plan_line(kind: RecordKind, terms: Terms) -> tuple[str, str]:
    """Return a kind's term in the plan, and its decision or why it has none."""
    if term := find_term(kind, terms):
        return describe_term(kind, terms), term.citation
    if kind.disposal and kind.disposal.proposed_years:
        return describe_years(kind.disposal, kind.disposal.proposed_years), "Förslag"
    return kind.fixed_term, "Gäller redan"


READ_RETENTION = permission("retention.read", is_office, is_auditor)
KEEP_RETENTION = permission("retention.keep", is_office)
