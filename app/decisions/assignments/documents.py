"""The template context for the Word list of commissions."""

from collections.abc import Container, Iterable
from dataclasses import replace
from datetime import date

from app.association.organisation.domain.letterhead import Letterhead, build_letterhead
from app.decisions.assignments.domain import STATE_WORDS, CommissionRow, CommissionState
from app.documents.word import Value
from app.kernel.text.swedish import capfirst, pluralize

Context = dict[str, Value]


def build_list_context(
    rows: Iterable[CommissionRow], association: Letterhead, *, body: str, today: date, secret_ids: Container[int] = ()
) -> Context:
    """Build the context for UPPDRAGSLISTA, leaving out commissions not yet attested."""
    attested_rows = [_withhold(row) if row.id in secret_ids else row for row in rows if row.stands]
    reported_rows = [row for row in attested_rows if row.reported_on is not None]
    open_rows = [row for row in attested_rows if row.reported_on is None]
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Uppdragslista",
        "organ": body,
        "datum": today.isoformat(),
        "dnr": "",
        "rubrik": f"Uppdrag per den {today.isoformat()}",
        "inledning": _describe_open_count(open_rows, today),
        "oppna": [_build_open_entry(row, today) for row in open_rows],
        "redovisade": [_build_reported_entry(row) for row in reported_rows],
    }


def _withhold(row: CommissionRow) -> CommissionRow:
    """The list is annexed and passed on, so it names a secret § and does not quote it (rule O3)."""
    return replace(
        row, what="sekretess, läses efter inloggning", to_words="–", person="", report="", pending_correction=""
    )


def _describe_open_count(open_rows: list[CommissionRow], today: date) -> str:
    late_count = sum(row.state(today) is CommissionState.LATE for row in open_rows)
    if not open_rows:
        return "Alla uppdrag är redovisade."
    count_text = pluralize(len(open_rows), "ett uppdrag är öppet", "uppdrag är öppna")
    late_text = f", varav {pluralize(late_count, 'ett försenat', 'försenade')}" if late_count else ""
    return capfirst(f"{count_text}{late_text}.")


def _build_open_entry(row: CommissionRow, today: date) -> Context:
    return {
        **_build_common_fields(row),
        "senast": row.due_on.isoformat() if row.due_on else "",
        "lage": STATE_WORDS[row.state(today)],
    }


def _build_reported_entry(row: CommissionRow) -> Context:
    day = row.reported_on
    return {**_build_common_fields(row), "redovisat": day.isoformat() if day else "", "redovisning": row.report}


def _build_common_fields(row: CommissionRow) -> Context:
    what = f"{row.what}. {row.pending_correction}" if row.pending_correction else row.what
    return {"uppdrag": capfirst(what), "till": row.whom, "beslut": row.listed_at}
