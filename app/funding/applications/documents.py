"""Shared building blocks for an application's Word documents."""

from collections.abc import Iterable, Sequence
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation.domain.letterhead import build_letterhead
from app.association.organisation.queries import get_association
from app.association.organisation.queries.departures import may_email
from app.documents.files.domain import clean_filename_part
from app.funding.applications import queries
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Application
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


def find_contact(session: Session, application: Application) -> Context:
    """Return the answers about the first contact person who has not left, or {}.

    If she has no part in the application, somebody who was made its submitter after it was sent takes her place.
    """
    people = queries.get_answers(session, application.id).get("contacts", {}).get("people") or ()
    contacts = (person for person in people if person.get("role") == "contact" and person.get("name"))
    named: Context = next(
        (person for person in contacts if not person.get("email") or may_email(session, person["email"])), {}
    )
    writers = queries.recall_remaining_collaborators(session, application.id)
    is_named_writing = any(row.person.email.lower() == (named.get("email") or "").lower() for row in writers)
    if is_named_writing or application.names_successor:
        return named
    sent = queries.find_last_submission(session, application.people_id if application.topic else application.id)
    successors = [row for row in writers if row.part is WriterPart.SUBMIT and sent and row.added_at > sent.submitted_at]
    return {"name": successors[-1].person.name, "email": successors[-1].person.email} if successors else named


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
