"""What a service leaves behind besides its own rows: audit entries, e-mail and records."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

import pytest
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.association.register.models import Record
from app.kernel.core.errors import DomainError
from app.kernel.database.audit_log import AuditEntry
from app.kernel.mail.outbox import OutboxMessage


@dataclass
class Effects:
    """Texts have ordinary spaces, also inside amounts."""

    audit: list[tuple[str, str]] = field(default_factory=list)  # action and sentence
    actors: set[str] = field(default_factory=set)
    mail: list[str] = field(default_factory=list)  # each subject once, up to its colon
    records: list[Record] = field(default_factory=list)


@contextmanager
def record_effects(session: Session, *parts: str) -> Iterator[Effects]:
    """Fill the result when the block ends; of the audit log, with the actions that begin with ``parts``."""
    last_ids = {kind: session.scalar(select(func.max(kind.id))) or 0 for kind in (AuditEntry, OutboxMessage, Record)}
    effects = Effects()
    yield effects
    entries, messages, records = (
        session.scalars(select(kind).where(kind.id > last_id).order_by(kind.id)).all()
        for kind, last_id in last_ids.items()
    )
    entries = [entry for entry in entries if entry.action.startswith(parts)]
    effects.audit = [(entry.action, " ".join(entry.sentence.split())) for entry in entries]
    effects.actors = {entry.actor_name for entry in entries}
    effects.mail = list(dict.fromkeys(message.heading.partition(":")[0] for message in messages))
    effects.records = list(records)


@contextmanager
def refused(session: Session, code: str) -> Iterator[None]:
    """Expect exactly this DomainError, and undo the block as a request would."""
    with pytest.raises(DomainError) as raised, session.begin_nested():
        yield
    assert raised.value.code == code
