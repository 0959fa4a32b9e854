"""The data that the document of a delegated decision is filled with."""

from typing import Any

from sqlalchemy.orm import Session

from app.association import queries as association_queries
from app.association.domain import in_text, letterhead
from app.delegation.domain import DecisionKind
from app.delegation.models import DelegatedDecision
from app.documents.engine import prose
from app.kernel.ui import long_date


def decision_context(
    session: Session, made: DelegatedDecision, *, case_number: str, body_name: str
) -> dict[str, Any]:
    """Return the data of the document, in the vocabulary of DELEGATIONSBESLUT."""
    urgent = made.kind is DecisionKind.URGENT
    return {
        "forbund": letterhead(association_queries.get_association(session)),
        "dokumenttyp": "Ordförandens brådskande beslut" if urgent else "Beslut på delegation",
        "organ": body_name,
        "datum": made.decided_on.isoformat(),
        "dnr": case_number,
        "rubrik": made.heading,
        "beteckning": made.label,
        "beslutsdag": long_date(made.decided_on),
        "beslutsfattare": made.decided_by,
        "stod": made.ground,
        "bakgrund": prose(made.background, marked=True),
        "bradska": prose(made.urgency, marked=True),
        "beslut_inledning": "Ordföranden beslutar" if urgent else f"{made.decided_by} beslutar",
        "att": list(made.clauses),
        "anmals": f"Beslutet anmäls vid nästa sammanträde i {in_text(body_name)}.",
    }
