"""The template context for the Word list of commissions."""

from collections.abc import Iterable
from datetime import date

from app.association.organisation.domain import Letterhead, build_letterhead
from app.decisions.assignments.domain import STATE_WORDS, CommissionRow, CommissionState
from app.documents.word import Value
from app.kernel.text.swedish import capfirst, pluralize

Context = dict[str, Value]


def list_context(
    rows: Iterable[CommissionRow], association: Letterhead, *, body: str, today: date
) -> Context:
    """Build the context for UPPDRAGSLISTA, leaving out commissions not yet attested."""
    standing = [row for row in rows if row.stands]
    done = [row for row in standing if row.reported_on is not None]
    left = [row for row in standing if row.reported_on is None]
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Uppdragslista",
        "organ": body,
        "datum": today.isoformat(),
        "dnr": "",
        "rubrik": f"Uppdrag per den {today.isoformat()}",
        "inledning": _summary(left, today),
        "oppna": [_left(row, today) for row in left],
        "redovisade": [_reported(row) for row in done],
    }


def _summary(left: list[CommissionRow], today: date) -> str:
    late = sum(row.state(today) is CommissionState.LATE for row in left)
    if not left:
        return "Alla uppdrag är redovisade."
    words = pluralize(len(left), "ett uppdrag är öppet", "uppdrag är öppna")
    of_them = f", varav {pluralize(late, 'ett försenat', 'försenade')}" if late else ""
    return capfirst(f"{words}{of_them}.")


def _left(row: CommissionRow, today: date) -> Context:
    return {
        **_what(row),
        "senast": row.due_on.isoformat() if row.due_on else "",
        "lage": STATE_WORDS[row.state(today)],
    }


def _reported(row: CommissionRow) -> Context:
    day = row.reported_on
    return {**_what(row), "redovisat": day.isoformat() if day else "", "redovisning": row.report}


def _what(row: CommissionRow) -> Context:
    return {"uppdrag": capfirst(row.what), "till": row.whom, "beslut": row.listed_at}
