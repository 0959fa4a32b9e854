"""Telling those who are called when an adjourned meeting goes on."""

from datetime import date, time

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain import format_genitive
from app.kernel.core.actor import Actor
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log
from app.kernel.mail.templating import queue_rendered, render_email
from app.kernel.text.swedish import format_time, pluralize
from app.meetings.agenda.domain import format_day_with_weekday
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import sending
from app.meetings.agenda.services.summoning import MEETING_PATH


def tell_of_resumption(session: Session, *, actor: Actor | None, meeting: Meeting, day: date, at: time) -> None:
    """E-mail the new day to everybody who is called and has an address."""
    email = render_email(
        "meetings/agenda/email/resumed.txt",
        meeting=f"{format_genitive(meeting.body.name)} sammanträde",
        first_day=format_day_with_weekday(meeting.held_on),
        resumed_at=f"{format_day_with_weekday(day)} kl. {format_time(at)}",
        link=absolute_url(MEETING_PATH.format(day=meeting.day.slug)),
    )
    sender = organisation_queries.get_association(session).name
    called = sending.load_convened(session, meeting).everybody
    people = [person for person in called if organisation_queries.may_email(session, person.email)]
    for person in people:
        queue_rendered(
            session,
            email,
            sender=sender,
            address=person.email,
            name=person.name,
            subject_type=Meeting.__tablename__,
            subject_id=meeting.id,
        )
    sentence = f"meddelade {pluralize(len(people), 'en person', 'personer')} när sammanträdet återupptas"
    audit_log.Recorder("meeting")(session, actor, meeting, "resumption_told", sentence)
