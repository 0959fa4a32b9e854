"""Checks and audit entries that the services for members, bodies, notice boards and seats share."""

from collections.abc import Mapping

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import models
from app.kernel.core.errors import DomainError
from app.kernel.database.db import Base


def require_unique_name(
    session: Session,
    model: type[models.MemberOrganisation | models.Body | models.NoticeBoard],
    name: str,
    code: str,
    row_id: int | None = None,
) -> None:
    """Raise the error ``code`` if another row has the name, ignoring case. ``row_id`` is the row being edited."""
    names = dict(session.execute(select(model.id, model.name)).all())
    current_name = names.pop(row_id or 0, None)  # None for a new row
    if name != current_name:
        for other_name in names.values():
            if other_name.casefold() == name.casefold():
                raise DomainError(code, field="name", name=other_name)


def apply_changes(row: Base, values: Mapping[str, object]) -> dict[str, str]:
    """Set attributes on a row and return the old values as strings for the audit log."""
    before = {name: str(getattr(row, name)) for name in values}
    for name, value in values.items():
        setattr(row, name, value)
    return before
