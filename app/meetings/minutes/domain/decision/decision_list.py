"""The rows of the list of decisions (Beslutsförteckning)."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from app.meetings.minutes.domain.terms import ParagraphNote

# A filter shows the rows whose kind begins with its key.
KIND_FILTERS = {
    "minutes": "Beslut vid sammanträde",
    "delegation": "Delegations- och ordförandebeslut",
    "delegation-delegated": "Delegationsbeslut",
    "delegation-urgent": "Ordförandebeslut",
    "per-capsulam": "Beslut per capsulam",
}
_MAX_CLAUSE_CHARS = 160


@dataclass(frozen=True, slots=True)
class ListedDecision:
    """A §, a decision between meetings, or a gap in the numbering, which has no link."""

    kind: str
    name: str
    href: str = ""
    source: str = ""  # the body, or the kind and number of a decision between meetings
    day: date | None = None
    status: tuple[str, str] | None = None
    lines: Sequence[str] = ()
    case_number: str = ""
    case_id: int | None = None
    corrections: Sequence[ParagraphNote] = ()
    is_formality: bool = False
    is_finished: bool = True  # not while it waits for answers, or to be notified


def shorten_clause(text: str) -> str:
    """Return the beginning of a long att-sats, cut between words."""
    if len(text) <= _MAX_CLAUSE_CHARS:
        return text
    return text[:_MAX_CLAUSE_CHARS].rsplit(" ", 1)[0].rstrip(" ,;:") + " …"
