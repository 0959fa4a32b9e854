"""Warn the office, when it marks a case as confidential, that the case's grant is listed by name on the public web.

The page for marking asks every package where the case's contents can be read. Each answer is an ``Exposure``.
"""

from sqlalchemy.orm import Session

from app.association.register.services.readers import Exposure, Rows
from app.funding.applications.models import Application
from app.funding.figures.domain.secrecy import UNNAMED
from app.funding.rulings.queries.open_data import list_public_grants

_READERS = (
    "Alla kan läsa om det på webben, också utan publicerat protokoll. En markering döljer namnet och den sökande."
)


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the publicly named grants among ``rows`` (ids by table). Subscribes to the register's ``exposures``."""
    ids = sorted(rows.get(Application.__tablename__, ()))
    grants = list_public_grants(session, among=ids) if ids else []
    return [
        Exposure(f"Beslutet att bevilja {grant.name}", _READERS, None, "grants.index", {"ar": grant.decided_on.year})
        for grant in grants
        if grant.name != UNNAMED  # the name under which a confidential grant is listed
    ]
