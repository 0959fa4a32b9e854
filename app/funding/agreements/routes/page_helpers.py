"""Helpers shared by the pages of the decision letter and the agreement."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from app.association.accounts.services.send_check import SendCheck, check_before_send
from app.documents import kinds
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.documents.sealing.services.email_pdfs import can_convert
from app.documents.signed_papers.queries import describe_scans
from app.funding.agreements import queries
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.forms import ApproveFindingsForm
from app.funding.agreements.models import Agreement
from app.funding.applications import documents, notifications, routes
from app.funding.applications.domain.access import Access
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.kernel.core import settings
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import ViewResponse
from app.kernel.mail import outbox
from app.kernel.mail.statuses import MailState
from app.kernel.text.sensitive_content import SensitiveFinding

AGREEMENT = f"{routes.ONE}/overenskommelse"
RELEASE = "release"


def check_send(recipients: Sequence[notifications.Recipient], *, is_held_back: bool) -> SendCheck:
    """Run the pre-send check; recipients need a login only if the attachment is held back."""
    names = {person.email: person.name for person in recipients} if is_held_back else None
    return check_before_send(db.session(), names_by_address=names)


def describe_secrecy(application: Application) -> dict[str, Any]:
    """Return the template values that say whether the agreement is kept out of e-mail, and who then needs paper."""
    is_secret = notifications.is_secret(db.session(), application)
    by_post = notifications.split_by_delivery(db.session(), application, is_withheld=True)[1] if is_secret else []
    return {"is_secret": is_secret, "by_post": by_post}


def list_mail_states(application: Application, since: datetime, until: datetime) -> set[MailState]:
    """Return the delivery states of the application's e-mails created in a period.

    Without a mail server, a waiting e-mail also counts as kept.
    """
    messages = outbox.messages_about(db.session(), subject_type=notifications.SUBJECT_TYPE, subject_id=application.id)
    states = {outbox.get_status(message).state for message in messages if since <= message.created_at <= until}
    if MailState.COMING in states and not settings.settings().smtp_host:
        states.add(MailState.KEPT)
    return states


def list_unapproved_findings(application: Application, context: documents.Context) -> list[SensitiveFinding]:
    findings = notifications.list_letter_findings(db.session(), application, context)
    return screening_queries.list_unapproved_findings(db.session(), findings)


def approve_findings(application: Application, context: documents.Context) -> None:
    """Record the posted reason why a letter's sensitive findings may go by plain e-mail."""
    form = ApproveFindingsForm()
    if form.validate_on_submit():
        findings = notifications.list_letter_findings(db.session(), application, context)
        reason = form.release_reason.data or ""
        form.run_service(screening.approve_findings, actor=require_actor(), findings=findings, reason=reason)
    form.flash_errors()


def download_preview(access: Access, kind: kinds.DocumentKind, context: documents.Context) -> ViewResponse:
    """Render an unsent document for download; 404 for anyone but the office."""
    if not require_actor().may(HANDLE_APPLICATION, access):
        raise NotFound
    return routes.render_and_download(kind, context)


def get_agreement_or_404(application: Application) -> Agreement:
    """Return the application's agreement. A change that applies by its letter has none to show."""
    return db.or_404(None if application.letter_suffices else queries.find_agreement(db.session(), application.id))


def describe_paper(agreement: Agreement) -> dict[str, Any]:
    """Return whether a PDF to print is offered, and what the comparison of the signed paper showed."""
    scan_id = agreement.signed_file_version_id if agreement.state is AgreementState.SIGNED else None
    return {
        "offers_pdf": agreement.state is AgreementState.OFFERED and can_convert(),
        "compared": describe_scans(db.session(), [scan_id])[scan_id] if scan_id else "",
    }
