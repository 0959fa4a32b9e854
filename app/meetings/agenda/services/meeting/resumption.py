"""Notify people of the day on which an adjourned meeting resumes, or that it does not resume."""

from datetime import datetime

from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import format_genitive
from app.association.organisation.queries import departures as departure_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log
from app.kernel.mail.templates import queue_rendered, render_email
from app.kernel.text.swedish import format_time, pluralize
from app.meetings.agenda.domain.meeting.change_notices import Resumption
from app.meetings.agenda.domain.meeting.hours import format_day_with_weekday
from app.meetings.agenda.domain.summons.kinds import SummonsKind
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.notifications import address_event, build_resumed_event
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.summons.send_summons import MEETING_PATH, build_summons_email

resumption_changed: Hook[[Session, Actor | None, Meeting, Resumption], None] = Hook()
"""Subscribers notify recipients outside the summons whose item remains, by e-mail if ``is_emailed`` is set."""


def announce_resumption(session: Session, *, actor: Actor | None, meeting: Meeting, resumption: Resumption) -> None:
    """Inform other packages of the resumption, and e-mail the summoned if ``resumption.is_emailed`` is set."""
    resumption_changed(session, actor, meeting, resumption)
    if resumption.is_emailed:
        _email_summoned(session, actor, meeting, resumption)


def _email_summoned(session: Session, actor: Actor | None, meeting: Meeting, resumption: Resumption) -> None:
    """Queue an e-mail with a calendar event for the new day to each summoned person, and log that."""
    email = render_email(
        "meetings/agenda/email/resumed.txt",
        meeting=f"{format_genitive(meeting.body.name)} sammanträde",
        first_day=format_day_with_weekday(meeting.held_on),
        resumed_at=f"{format_day_with_weekday(resumption.day)} kl. {format_time(resumption.at)}",
        is_called_off=resumption.is_called_off,
        has_items=bool(resumption.item_ids),
        remote_link=meeting.digital_link,
        link=absolute_url(MEETING_PATH.format(day=meeting.day.slug)),
    )
    kind = SummonsKind.CANCELLATION if resumption.is_called_off else SummonsKind.REVISED
    # This e-mail is not sent. It only supplies the sender and the details for addressing the calendar event.
    mailing = build_summons_email(session, meeting, kind, link="", previous_summons=None)
    begins = datetime.combine(resumption.day, resumption.at, clock.STOCKHOLM)
    summoned = deliveries.load_convened(session, meeting).everybody
    people = [person for person in summoned if departure_queries.may_email(session, person.email)]
    for person in people:
        message = queue_rendered(
            session,
            email,
            sender=mailing.association,
            address=person.email,
            name=person.name,
            subject_type=Meeting.__tablename__,
            subject_id=meeting.id,
        )
        event = build_resumed_event(
            meeting, resumption.day_number, begins, cancelled=resumption.is_called_off, private=True
        )
        # The event asks for no reply, since Klubba stores replies only for a meeting's first day.
        message.calendar_method, message.calendar = address_event(event, mailing, person, asks_reply=False)
    news = "att sammanträdet inte återupptas" if resumption.is_called_off else "när sammanträdet återupptas"
    sentence = f"meddelade {pluralize(len(people), 'en person', 'personer')} {news}"
    audit_log.Recorder("meeting")(session, actor, meeting, "resumption_told", sentence)
