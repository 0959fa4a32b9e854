"""Choosing the records whose content everybody may read."""

from collections.abc import Collection

from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.association.register.services.records import set_record_public
from app.kernel.core.actor import Actor
from app.records.web_register import queries


def choose_public_records(session: Session, *, actor: Actor, year: int, record_ids: Collection[int]) -> None:
    """Make these of a year's records public and hide the rest, logging each change.

    A record that is erased, marked or has a personnummer is left as it is.
    """
    changed_ids = [
        row.id
        for row in queries.list_rows(session, year)
        if not row.obstacle and row.is_public != (row.id in record_ids)
    ]
    for record in register.list_records_by_ids(session, changed_ids):
        set_record_public(session, actor, record, is_public=not record.is_public)
