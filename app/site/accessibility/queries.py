"""Reading the accessibility statement."""

from dataclasses import fields
from datetime import date

from sqlalchemy.orm import Session

from app.site.accessibility.domain import KLUBBAS_OWN, Statement
from app.site.accessibility.models import AccessibilityStatement


def find_stored(session: Session) -> AccessibilityStatement | None:
    return session.get(AccessibilityStatement, 1)


def get_statement(session: Session) -> tuple[Statement, date]:
    """Return the statement that the public sees, and the day when it was last updated."""
    stored = find_stored(session)
    if stored is None:
        return KLUBBAS_OWN, KLUBBAS_OWN.assessed_on
    return Statement(**{field.name: getattr(stored, field.name) for field in fields(Statement)}), stored.updated_on
