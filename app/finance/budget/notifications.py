"""E-mails to the members about their contributions and the samråd on the budget."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries.departures import may_email
from app.association.reminders.services import ReminderEmail, queue_reminder_email
from app.finance.budget.models import ContributionEntry, ContributionYear, MemberView
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import absolute_url
from app.kernel.mail.outbox import to_attachment
from app.kernel.mail.templates import render_email

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def _require_reachable(session: Session, address: str) -> None:
    """Refuse an address that the office has given and that gets no e-mail, so that nothing is recorded as sent."""
    if address and not may_email(session, address):
        raise DomainError("budget.recipient_gone", address=address)


def queue_contribution_request(
    session: Session, contributions: ContributionYear, entry: ContributionEntry, file: FileVersion
) -> None:
    """Queue the e-mail that asks a member to pay, with the request letter attached.

    The amounts and dates are read from the attached document, so that the two agree.
    """
    request = file.data or {}
    email = render_email(
        "finance/budget/email/contribution_request.txt",
        request=request,
        year=contributions.year,
        giro=contributions.giro,
    )
    _require_reachable(session, entry.sent_to)
    people = [(request["mottagare"], entry.sent_to)]
    queue_reminder_email(session, ReminderEmail(people, email, attachments=[to_attachment(file)]), contributions)


def queue_contribution_reminder(
    session: Session, contributions: ContributionYear, address: str, file: FileVersion, ore: int
) -> None:
    """Queue a payment reminder for the ``ore`` still owed, attaching the request again."""
    request = file.data or {}
    email = render_email(
        "finance/budget/email/contribution_reminder.txt",
        request=request,
        year=contributions.year,
        giro=contributions.giro,
        ore=ore,
        is_attached=not file.is_erased,
    )
    _require_reachable(session, address)
    people, attachments = [(request["mottagare"], address)], [] if file.is_erased else [to_attachment(file)]
    queue_reminder_email(session, ReminderEmail(people, email, attachments=attachments), contributions)


def queue_contribution_withdrawn(
    session: Session, contributions: ContributionYear, entry: ContributionEntry, member: str
) -> None:
    """Queue an e-mail telling a member that a payment request has been voided."""
    email = render_email(
        "finance/budget/email/contribution_withdrawn.txt", year=contributions.year, entry=entry, member=member
    )
    queue_reminder_email(session, ReminderEmail([(member, entry.sent_to)], email), contributions)


def queue_consultation(session: Session, view: MemberView, token: str) -> None:
    """Send a member the budget proposal and its link for answering."""
    _require_reachable(session, view.email)
    consultation = view.consultation
    email = render_email(
        "finance/budget/email/consultation.txt",
        consultation=consultation,
        member=view.member.name,
        is_late=consultation.due_on < clock.today(),
        link=absolute_url(f"/samrad/svar/{token}"),
    )
    people, attachments = [(view.member.name, view.email)], [to_attachment(consultation.proposal)]
    queue_reminder_email(session, ReminderEmail(people, email, attachments=attachments), consultation)


def queue_consultation_receipt(session: Session, view: MemberView, answer: str) -> None:
    """Tell a member what was answered in its name, since the link may have been passed on."""
    email = render_email(
        "finance/budget/email/consultation_receipt.txt",
        year=view.consultation.year,
        member=view.member.name,
        answer=answer,
    )
    queue_reminder_email(session, ReminderEmail([(view.member.name, view.email)], email), view.consultation)
