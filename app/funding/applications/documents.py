"""Shared building blocks for an application's Word documents."""

from collections.abc import Iterable, Sequence
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation.domain import build_letterhead
from app.association.organisation.queries import get_association
from app.documents.files.domain import clean_filename_part
from app.kernel.core import clock

Context = dict[str, Any]


def build_header(
    session: Session, kind: str, heading: str, case_number: str, *, issuer: str = "", day: date | None = None
) -> Context:
    """Build a document's header data; issuer and date default to the office and today."""
    return {
        "forbund": build_letterhead(get_association(session)),
        "dokumenttyp": kind,
        "organ": issuer or "Kansliet",
        "datum": (day or clock.today()).isoformat(),
        "dnr": case_number,
        "rubrik": heading,
    }


def build_labelled_rows(rows: Iterable[tuple[str, str]]) -> list[dict[str, str]]:
    """Build label and text rows for a template, omitting those without text."""
    return [{"etikett": label, "text": text} for label, text in rows if text]


def number_cells(cells: Sequence[str]) -> dict[str, str]:
    """Key a row's cells as k1, k2, … for a template."""
    return {f"k{number}": cell for number, cell in enumerate(cells, start=1)}


def build_table(headings: Sequence[str], rows: Iterable[Sequence[str]]) -> Context:
    """Build a template table from headings and rows."""
    return {**number_cells(headings), "rader": [number_cells(row) for row in rows]}


def build_filename(context: Context) -> str:
    """Build a document's file name, such as "Beslutsmeddelande Vägen vidare.docx"."""
    return f"{context['dokumenttyp']} {clean_filename_part(context['insats'])}".strip() + ".docx"
