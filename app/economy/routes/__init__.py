"""Pages about money, and what they have in common."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.economy import queries
from app.economy.models import PaymentRequest
from app.economy.policies import APPROVE_REQUEST, HANDLE_MONEY, WRITE_REQUEST
from app.kernel import db
from app.kernel.actor import Actor
from app.kernel.authz import acting
from app.registry.domain import DecisionCited
from app.registry.services import places_of
from app.reports import queries as reports

if TYPE_CHECKING:
    from app.applications.models import Application
    from app.followup.models import Initiative


def writes(session: Session, actor: Actor, found: Initiative) -> bool:
    """Say whether somebody may request; one who may only comment on the application may not."""
    return actor.may(WRITE_REQUEST, reports.writers(session, found))


def approves(session: Session, actor: Actor) -> bool:
    """Say whether somebody is of the office, or presides over the board itself."""
    return actor.may(HANDLE_MONEY) or (
        actor.may(APPROVE_REQUEST)
        and any(one.person_id == actor.person_id for one in queries.presidium(session))
    )


def address(row: PaymentRequest) -> str:
    """Return where a request is read."""
    return url_for("requisitions.show", initiative_id=row.initiative_id, number=row.number)


def places(grants: Iterable[Application]) -> dict[int, str]:
    """Return where this reader reads the § about each application, by its id."""
    cited = {one.id: one.decision_cited for one in grants}
    found = places_of(db.session(), acting(), set(cited.values()))
    return {application_id: found.get(one, "") for application_id, one in cited.items()}
