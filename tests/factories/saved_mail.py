"""Saved e-mail in the register."""

from sqlalchemy.orm import Session

from app.association.register.models import Record
from app.association.saved_mail import services
from app.kernel.core.actor import Actor
from app.kernel.text.emails import read_message


def register(session: Session, actor: Actor, content: bytes, case_id: int | None = None) -> Record:
    """Register a message as its headers propose; its first file is the original."""
    original = services.store_original(session, actor=actor, content=content)
    facts = services.propose_record(session, read_message(content)).facts
    record = services.register_message(session, actor=actor, file_version_id=original.id, case_id=case_id, facts=facts)
    session.flush()
    return record
