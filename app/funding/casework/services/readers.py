"""Warn that a grant is listed by name on the public web, on the pages that mark a case as confidential."""

from sqlalchemy.orm import Session

from app.association.register.services.readers import Exposure, Rows
from app.funding.applications.models import Application
from app.funding.figures.domain.secrecy import UNNAMED
from app.funding.rulings.queries.open_data import list_public_grants

_READERS = (
    "Alla kan läsa om det på webben, också utan publicerat protokoll. En markering döljer namnet och den sökande."
)


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the grants that are public by name. Subscribes to the register's ``exposures``."""
    ids = sorted(rows.get(Application.__tablename__, ()))
    grants = list_public_grants(session, among=ids) if ids else []
    return [
        Exposure(f"Beslutet att bevilja {grant.name}", _READERS, None, "grants.index", {"ar": grant.decided_on.year})
        for grant in grants
        if grant.name != UNNAMED  # the name under which a confidential grant is listed
    ]
