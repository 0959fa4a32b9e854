"""Applicants who have seen the day of the meeting that is to consider their application."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.applications import notifications
from app.funding.applying import queries
from app.kernel.core.actor import Actor
from app.kernel.mail.templating import render_email
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.domain.telling import Audience, Channel, Holder

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def list_holders(session: Session, meeting: Meeting) -> list[Holder]:
    return [
        Holder(
            Audience.APPLICANTS,
            f"{application.organisation} ({application.name})",
            is_emailed=any(recipient.email for recipient in notifications.list_recipients(session, application)),
        )
        for application in queries.list_applications_before(session, meeting)
    ]


def on_told(session: Session, _actor: Actor | None, meeting: Meeting, channel: Channel) -> None:
    if channel != (Audience.APPLICANTS, True):
        return
    for application in queries.list_applications_before(session, meeting):
        email = render_email(
            "funding/applying/email/board_day.txt",
            application=application,
            day=meeting.held_on,
            is_cancelled=meeting.state is MeetingState.CANCELLED,
            link=notifications.build_application_url(application),
        )
        notifications.queue_emails(session, application, email)
