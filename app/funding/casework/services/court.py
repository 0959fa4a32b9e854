"""Subscribers to the appeal hooks that e-mail an applicant when a court's stay or annulment begins or is lifted."""

from sqlalchemy.orm import Session

from app.decisions.matters.domain import Doubt
from app.funding.applications import notifications, queries
from app.kernel.mail.templates import render_email


def list_recipient_names(session: Session, case_id: int) -> list[str]:
    application = queries.find_application_for_case(session, case_id)
    recipients = notifications.list_recipients(session, application) if application else []
    return [recipient.name or recipient.email for recipient in recipients if recipient.email]


def on_hold_changed(session: Session, case_id: int, hold: Doubt | None) -> None:
    """Queue the e-mail. ``hold`` is the court's stay or annulment, or None when that has been lifted."""
    application = queries.find_application_for_case(session, case_id)
    if application is None:  # the case is about something else
        return
    email = render_email(
        "funding/casework/email/court.txt",
        application=application,
        sentence=hold.sentence if hold else "",
        link=notifications.build_application_url(application),
    )
    notifications.queue_emails(session, application, email)
