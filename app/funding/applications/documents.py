"""The Word documents of an application; here, what all of them are made of."""

from collections.abc import Iterable, Sequence
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation.domain import letterhead
from app.association.organisation.queries import get_association
from app.documents.files.domain import clean_filename_part
from app.kernel.core import clock

Context = dict[str, Any]


def head(
    session: Session, kind: str, heading: str, number: str, *, by: str = "", day: date | None = None
) -> Context:
    """Return what every document begins with; it is the office's and today's unless given."""
    return {
        "forbund": letterhead(get_association(session)),
        "dokumenttyp": kind,
        "organ": by or "Kansliet",
        "datum": (day or clock.today()).isoformat(),
        "dnr": number,
        "rubrik": heading,
    }


def labelled(rows: Iterable[tuple[str, str]]) -> list[dict[str, str]]:
    """Return short facts under their labels; what is not known is left out."""
    return [{"etikett": label, "text": text} for label, text in rows if text]


def numbered(cells: Sequence[str]) -> dict[str, str]:
    """Return the cells of a row as k1, k2, …."""
    return {f"k{number}": cell for number, cell in enumerate(cells, start=1)}


def table(heads: Sequence[str], rows: Iterable[Sequence[str]]) -> Context:
    """Return a table under its headings."""
    return {**numbered(heads), "rader": [numbered(row) for row in rows]}


def board_filename(context: Context) -> str:
    """Return the name of the file: "Beslutsmeddelande Vägen vidare.docx"."""
    return f"{context['dokumenttyp']} {clean_filename_part(context['insats'])}".strip() + ".docx"
