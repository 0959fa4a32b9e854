"""Store or remove the office's confirmation of a value that Klubba has assumed in a document.

A margin note asks for the confirmation. It is identified by ``subject`` (the document, such as "minutes:12") and
``key``. Only a hash of the value (``digest``) is stored, so the note opens again if the value changes.
"""

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.confirmations.domain import CONFIRM, is_confirmable
from app.documents.confirmations.models import NoteConfirmation
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.margin_notes import digest_value


def confirm(session: Session, *, actor: Actor, subject: str, key: str, value: str) -> None:
    confirm_digest(session, actor=actor, subject=subject, key=key, digest=digest_value(value))


def confirm_digest(session: Session, *, actor: Actor, subject: str, key: str, digest: str) -> None:
    """Confirm the value that a page showed. If it has changed since, its note stays open."""
    if _authorize_and_find(session, actor, subject, key, digest) is None:
        session.add(
            NoteConfirmation(subject=subject, key=key, digest=digest, confirmed_by=actor.name, confirmed_at=clock.now())
        )
        session.flush()


def take_back(session: Session, *, actor: Actor, subject: str, key: str, digest: str) -> None:
    if confirmation := _authorize_and_find(session, actor, subject, key, digest):
        session.delete(confirmation)
        session.flush()


def _authorize_and_find(session: Session, actor: Actor, subject: str, key: str, digest: str) -> NoteConfirmation | None:
    if not actor.may(CONFIRM) or not is_confirmable(subject, key, digest):
        raise DomainError("confirmation.refused")
    return session.scalar(select(NoteConfirmation).filter_by(subject=subject, key=key, digest=digest))
