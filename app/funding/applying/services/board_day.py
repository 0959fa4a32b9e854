"""Subscribers to the agenda's hooks that e-mail applicants when their meeting is moved, cancelled or adjourned."""

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.applications import notifications
from app.funding.applying import queries
from app.kernel.core.actor import Actor
from app.kernel.mail.templates import render_email
from app.meetings.agenda.domain.meeting.change_notices import Audience, Channel, Recipient, Resumption
from app.meetings.agenda.domain.meeting.states import MeetingState

if TYPE_CHECKING:
    from app.funding.applications.models import Application
    from app.meetings.agenda.models import Meeting


def list_notice_recipients(session: Session, meeting: Meeting) -> list[Recipient]:
    """List the applicants, for the page on which the office chooses whom to notify of the change."""
    return [
        Recipient(
            Audience.APPLICANTS,
            f"{application.organisation} ({application.name})",
            is_emailed=any(recipient.email for recipient in notifications.list_recipients(session, application)),
        )
        for application in queries.list_applications_before(session, meeting)
    ]


def on_change_notice(session: Session, _actor: Actor | None, meeting: Meeting, channel: Channel) -> None:
    """E-mail the applicants of a moved or cancelled meeting, if the office has chosen to notify them by e-mail."""
    audience, is_emailed = channel
    if audience != Audience.APPLICANTS or not is_emailed:
        return
    for application in queries.list_applications_before(session, meeting):
        _email_applicant(session, application, meeting.held_on, is_cancelled=meeting.state is MeetingState.CANCELLED)


def _email_applicant(session: Session, application: Application, day: date, *, is_cancelled: bool) -> None:
    email = render_email(
        "funding/applying/email/board_day.txt",
        application=application,
        day=day,
        is_cancelled=is_cancelled,
        link=notifications.build_application_url(application),
    )
    notifications.queue_emails(session, application, email)


def on_resumption(session: Session, _actor: Actor | None, meeting: Meeting, resumption: Resumption) -> None:
    """E-mail the day on which an adjourned meeting resumes, or that it will not, to applicants whose items remain."""
    if not resumption.is_emailed:
        return
    case_ids = {item.case_id for item in meeting.items if item.id in resumption.item_ids}
    for application in queries.list_applications_before(session, meeting):
        if application.case_id in case_ids:
            _email_applicant(session, application, resumption.day, is_cancelled=resumption.is_called_off)
