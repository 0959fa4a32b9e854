"""Send a decision letter or an agreement again, to a contact whose address has been corrected."""

from collections.abc import Iterator, Sequence
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.bounces.services import Misaddressed
from app.association.register.domain.records import RecordDirection
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.queries import find_agreement
from app.funding.applications import notifications
from app.funding.applications.models import Application
from app.funding.applications.queries.doubts import require_no_doubt
from app.funding.applications.services import record_audit, register_in_case
from app.funding.rulings.queries import find_decision_in_effect, find_letter
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templates import render_email

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

_AGREEMENT = "Överenskommelse att underteckna"


def list_misaddressed(session: Session) -> Iterator[Misaddressed]:
    """Yield the documents that were recently attached to an e-mail to somebody who is no longer a recipient."""
    is_recent = OutboxMessage.sent_at > clock.now() - outbox.UNDELIVERED_MAX_AGE
    mailed_ids = select(OutboxMessage.subject_id).filter_by(subject_type=notifications.SUBJECT_TYPE).where(is_recent)
    for application in session.scalars(select(Application).where(Application.id.in_(mailed_ids))).all():
        recipients = {
            row.email.lower(): row for row in notifications.list_recipients(session, application) if row.email
        }
        mailed = outbox.messages_about(session, subject_type=notifications.SUBJECT_TYPE, subject_id=application.id)
        for name, file in _list_documents(session, application):
            sent = {
                each.recipient.lower(): each
                for each in mailed
                if each.attachments and each.attachments[0]["sha256"] == file.sha256
            }
            astray = next((message for address, message in sent.items() if address not in recipients), None)
            lacking = [row for address, row in recipients.items() if address not in sent]
            if astray and lacking and not outbox.has_become_secret(session, astray):
                send = partial(_send, session, application, name, file, astray.attachments, lacking)
                yield Misaddressed(f"{name}, dnr {application.case_number}", [row.email for row in lacking], send)


def _list_documents(session: Session, application: Application) -> Iterator[tuple[str, FileVersion]]:
    """Yield the letter about the decision in effect, and the agreement that waits to be signed."""
    decision = find_decision_in_effect(session, application.id)
    if letter := decision and find_letter(session, decision.id):
        yield "Beslutsmeddelande", letter.file_version
    agreement = find_agreement(session, application.id)
    if agreement and agreement.state is AgreementState.OFFERED and agreement.file_version:
        yield _AGREEMENT, agreement.file_version


def _send(
    session: Session,
    application: Application,
    name: str,
    file: FileVersion,
    attachments: Sequence[dict[str, str]],
    recipients: Sequence[notifications.Recipient],
    *,
    actor: Actor,
) -> None:
    """Attach the same files to a new e-mail, since the first one may have had its recipient's personal link."""
    require_no_doubt(session, application.id)
    link = notifications.build_application_url(application)
    email = render_email(
        "funding/casework/email/sent_again.txt",
        application=application,
        name=name,
        link=link,
        is_agreement=name == _AGREEMENT,
    )
    notifications.queue_emails(session, application, email, to=recipients, attachments=attachments)
    register_in_case(session, actor, application, RecordDirection.OUT, f"{name}, till ny adress", [file.id])
    record_audit(session, actor, application, "sent_again", f"skickade {name.lower()} till en ny adress")
