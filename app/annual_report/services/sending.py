"""A final document on its way out: by mail to auditors and members, and on the web."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.annual_report import notifications, queries
from app.annual_report.models import YearDocument, YearSending
from app.annual_report.services.recording import note
from app.kernel import clock, db, outbox
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.kernel.words import listed
from app.registry import services as registry
from app.registry.domain import Direction

if TYPE_CHECKING:
    from app.documents.models import FileVersion


@dataclass(frozen=True, slots=True)
class Recipient:
    """A member, or an auditor, who has no ``member_id``."""

    name: str
    address: str
    member_id: int | None = None


def _final(session: Session, document_id: int) -> YearDocument:
    found = queries.document(session, document_id, locked=True)
    if found.final_id is None:
        raise DomainError("year_document.not_final")
    return found


def send(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    recipients: Iterable[Recipient],
    message: str = "",
) -> int:
    """Mail the document, with the revisionsberättelse once there is one; return to how many.

    Nobody gets the same papers at the same address twice in a day.

    Raises:
        DomainError: ``year_document.not_final``, ``.no_recipient``.
    """
    found, chosen, today = _final(session, document_id), list(recipients), clock.today()
    if not chosen:
        raise DomainError("year_document.no_recipient")
    same = [one for one in found.sendings if (one.sent_on, one.audit_id) == (today, found.audit_id)]
    had = {Recipient(one.name, one.address, one.member_id) for one in same}
    new = [one for one in dict.fromkeys(chosen) if one not in had]
    if not new:
        return 0
    files = [queries.best_file(session, found), *filter(None, [found.audit])]
    for one in new:
        found.sendings.append(_mail(session, found, one, files, message))
    what = f"{found.title} och revisionsberättelse" if found.audit else found.title
    registry.register_record(
        session,
        actor=actor,
        case_id=db.required(found.case_id),
        content=f"{what}, skickad med e-post",
        direction=Direction.OUT,
        counterpart="; ".join(one.name for one in new),
        file_version_ids=[file.id for file in files],
    )
    sentence = f"skickade {what.lower()} till {listed(one.name for one in new)}"
    note(session, actor, found, "sent", sentence)
    return len(new)


def _mail(
    session: Session, found: YearDocument, to: Recipient, files: list[FileVersion], message: str
) -> YearSending:
    heading, body = notifications.covering(
        session,
        found,
        db.required(found.adopted_on),
        member_id=to.member_id,
        message=message,
    )
    queued = outbox.queue_mail(
        session,
        recipient=to.address,
        heading=heading,
        body=body,
        subject_type=found.__tablename__,
        subject_id=found.id,
        attachments=[
            {"sha256": one.sha256, "filename": one.filename, "media_type": one.media_type}
            for one in files
        ],
    )
    return YearSending(
        member_id=to.member_id,
        name=to.name,
        address=to.address,
        audit_id=found.audit_id,
        sent_on=clock.today(),
        message=queued,
    )


def publish(session: Session, *, actor: Actor, document_id: int, public: bool) -> None:
    """Let everybody read a final document, or take it off the web again.

    Raises:
        DomainError: ``year_document.not_final``.
    """
    found = _final(session, document_id)
    if public != bool(found.published_on):
        found.published_on = clock.today() if public else None
        sentence = "publicerade dokumentet" if public else "tog bort dokumentet från webben"
        note(session, actor, found, "published" if public else "unpublished", sentence)
