"""What the services share: the lock, the log, and files that come in."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.annual_report import queries
from app.annual_report.domain.life import DOCUMENT_MACHINE, DocumentEvent, DocumentState
from app.annual_report.models import YearDocument
from app.documents import services as documents
from app.kernel import clock, db, history
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.kernel.words import day_words
from app.registry import services as registry
from app.registry.domain import Direction

if TYPE_CHECKING:
    from app.documents.models import FileVersion

note = history.Noting("year_document")


def locked_in(session: Session, document_id: int, state: DocumentState) -> YearDocument:
    """Return a draft or a proposal, locked until the commit.

    Raises:
        DomainError: ``year_document.frozen`` or ``.not_proposed`` when it is in another state.
    """
    found = queries.document(session, document_id, locked=True)
    if found.state is state:
        return found
    if state is DocumentState.DRAFTING:
        raise DomainError("year_document.frozen")
    raise DomainError("year_document.not_proposed")


def advance(
    session: Session,
    actor: Actor | None,
    found: YearDocument,
    event: DocumentEvent,
    sentence: str,
    **details: Any,
) -> None:
    """Take a document one step further."""
    history.advance(
        session,
        actor=actor,
        subject=found,
        machine=DOCUMENT_MACHINE,
        event=event,
        facts=None,
        sentence=sentence,
        **details,
    )


def check_day(day: date, first: date) -> None:
    """Refuse a day before the first possible one, or one that has not been.

    Raises:
        DomainError: ``year_document.day_outside`` on ``day``.
    """
    if not first <= day <= clock.today():
        raise DomainError("year_document.day_outside", field="day", first=day_words(first))


@dataclass(frozen=True, slots=True)
class Upload:
    """A file as it was handed in."""

    filename: str
    content: bytes


def take_in(
    session: Session,
    actor: Actor | None,
    found: YearDocument,
    file: Upload,
    *,
    what: str,
    sender: str,
) -> FileVersion:
    """Keep a file and register it as come in today, in the document's case (rule O1).

    Raises:
        DomainError: on ``file`` when it is not what its name says.
    """
    stored = documents.store(
        session,
        actor=actor,
        kind="bilaga",
        title=what,
        filename=file.filename,
        media_type=documents.check_upload(file.filename, file.content),
        content=file.content,
    )
    registry.register_record(
        session,
        actor=actor,
        case_id=db.required(found.case_id),
        content=what,
        direction=Direction.IN,
        counterpart=sender,
        file_version_ids=[stored.id],
    )
    return stored
