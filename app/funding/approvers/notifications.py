"""E-mails that notify the approvers of a new or changed login."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_person_entity
from app.association.reminders.services import ReminderEmail, queue_reminder_email
from app.funding.approvers.domain import Approver
from app.kernel.core.settings import absolute_url
from app.kernel.mail.templates import Email, render_email, render_text

PATH = "/attestanter"


def _queue(
    session: Session,
    about: Approver,
    recipients: Sequence[Approver],
    email: Email,
    *,
    confirmers: Sequence[Approver] = (),
) -> None:
    person = get_person_entity(session, about.person_id)
    queue_reminder_email(session, _address(about, recipients, email, confirmers), person)


def _address(
    about: Approver, recipients: Sequence[Approver], email: Email, confirmers: Sequence[Approver]
) -> ReminderEmail:
    """Address an e-mail about an approver; only ``confirmers`` are asked to confirm."""
    request = render_text(
        "funding/approvers/email/_confirm.txt", approver=about, link=absolute_url(f"{PATH}/{about.person_id}")
    )
    people = [(recipient.name, recipient.email) for recipient in recipients]
    return ReminderEmail(people, email, issue_personal=lambda: {row.email.lower(): request for row in confirmers})


def queue_waiting(
    session: Session, candidate: Approver, approvers: Sequence[Approver], confirmers: Sequence[Approver]
) -> None:
    """E-mail the established approvers that a login awaits confirmation."""
    email = render_email("funding/approvers/email/waiting.txt", approver=candidate, confirmers=confirmers)
    recipients = [approver for approver in approvers if approver.is_established]
    _queue(session, candidate, recipients, email, confirmers=confirmers)


def build_reminder(candidate: Approver, confirmers: Sequence[Approver], _today: date) -> ReminderEmail:
    email = render_email("funding/approvers/email/reminder.txt", approver=candidate)
    return _address(candidate, confirmers, email, confirmers)


def queue_renamed(
    session: Session, renamed: Approver, approvers: Sequence[Approver], old_name: str, editor: str
) -> None:
    """E-mail the established approvers that an approver's name has changed."""
    email = render_email("funding/approvers/email/renamed.txt", approver=renamed, old_name=old_name, editor=editor)
    recipients = [approver for approver in approvers if approver.is_established]
    _queue(session, renamed, recipients, email)


def queue_confirmed(session: Session, candidate: Approver, approvers: Sequence[Approver], confirmer: str) -> None:
    """E-mail all approvers that a login has been confirmed."""
    email = render_email("funding/approvers/email/confirmed.txt", approver=candidate, confirmer=confirmer)
    _queue(session, candidate, approvers, email)
