"""Saving the accessibility statement."""

from dataclasses import asdict

from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log, edit_conflicts
from app.site.accessibility import domain, queries
from app.site.accessibility.models import AccessibilityStatement

_LABELS = domain.REASON_HEADINGS | {"method_note": "Mer om bedömningen"}


def save_statement(session: Session, *, actor: Actor, version: int, statement: domain.Statement) -> None:
    """Publish the statement, dated today if anything in it changed.

    Raises:
        DomainError: it contradicts itself.
        EditConflict: somebody else saved first.
    """
    domain.check_statement(statement, clock.today())
    stored = queries.find_stored(session)
    if stored is None:
        stored = AccessibilityStatement(id=1, **asdict(statement))
        session.add(stored)
    elif edit_conflicts.save(session, stored, asdict(statement), version=version, labels=_LABELS) is None:
        return
    stored.updated_on = clock.today()
    session.flush()
    audit_log.record(
        session,
        actor=actor,
        action="accessibility.saved",
        subject=stored,
        sentence="uppdaterade tillgänglighetsredogörelsen",
    )
