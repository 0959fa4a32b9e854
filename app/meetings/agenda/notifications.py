"""E-mails about a meeting. Their calendar parts have the same UIDs as the feed's events."""

from collections.abc import Container, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any

from icalendar import Event, vCalAddress, vText
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import format_genitive, format_mid_sentence
from app.kernel.core import clock, days
from app.kernel.core.settings import reads_mail_to
from app.kernel.database.secrecy import Approval
from app.kernel.http.ui import clock_time, long_date
from app.kernel.mail.outbox import OutboxMessage, queue_mail, to_attachment
from app.kernel.mail.templates import Email, OwnLines, format_body, render_email, render_text
from app.kernel.text.calendars import read_events
from app.meetings.agenda.domain.meeting.change_notices import Occasion, name_change
from app.meetings.agenda.domain.meeting.hours import format_day_with_weekday
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.kinds import SUMMONS_WORDS, SummonsKind
from app.meetings.agenda.models import Meeting, Reply, Summons
from app.meetings.agenda.queries.meeting.meetings import Convenee
from app.meetings.agenda.queries.meeting.time_and_place import get_present_occasion
from app.meetings.agenda.queries.summons.replies import find_reply

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

TO_THE_PAPERS = "/las-handlingar/kallelse"
"""Follows the address of a meeting's page, and leads to its papers."""
_SHORTEST_SITTING = timedelta(hours=1)  # in a calendar, when the planned end is earlier in the day


@dataclass(frozen=True, slots=True)
class Mailing:
    """What all e-mails of one summons have in common; ``link`` may be empty."""

    kind: SummonsKind
    association: str
    organiser: str  # the e-mail address that calendars know the meeting by
    link: str
    announced_day: str = ""  # the day that people were last told, if there is a previous summons
    told: Container[str] = ()  # the changes since that summons that a notice has already e-mailed
    asks_again: bool = False  # the answers so far no longer count
    context: Mapping[str, Any] = field(default_factory=dict)
    file: FileVersion | None = None  # the attachment
    closed: bool = False  # something in it may be secret: it is read after logging in
    own_link: bool = False  # the link is this reader's own, and needs no login
    own_lines: OwnLines | None = None
    approval: Approval | None = None  # of what is secret in it

    @property
    def papers_link(self) -> str:
        return self.link if self.own_link else self.link + TO_THE_PAPERS

    @property
    def reads_replies(self) -> bool:
        """Whether a calendar's reply, which goes to the organiser, reaches Inkommet."""
        return reads_mail_to(self.organiser)


def _build_calendar(meeting: Meeting, mailing: Mailing, person: Convenee, reply_link: str = "") -> tuple[str, str]:
    """Return the method and the iCalendar object for one recipient (RFC 5546, ADR 37).

    The UID is the meeting's own through all versions; SEQUENCE grows with each.
    """
    event = _build_event(meeting, mailing, reply_link, cancelled=mailing.kind is SummonsKind.CANCELLATION)
    return address_event(event, mailing, person, asks_reply=bool(reply_link) and mailing.reads_replies)


def address_event(event: Event, mailing: Mailing, person: Convenee, *, asks_reply: bool) -> tuple[str, str]:
    """Add the association, organiser and recipient to an event, and return the method and the iCalendar object."""
    name_association(event, mailing.association)
    invited = person.email.casefold() != mailing.organiser.casefold()
    method = "REQUEST" if invited else "PUBLISH"  # an organiser cannot be invited
    if mailing.kind is SummonsKind.CANCELLATION:
        method = "CANCEL"
    calendar = days.new_calendar("sammantraden", method)
    event.add("organizer", f"mailto:{mailing.organiser}", parameters={"CN": mailing.association})
    if invited:
        event.add("attendee", _build_attendee(person, asks_reply=asks_reply), encode=False)
    calendar.add_component(event)
    return method, days.serialize_calendar(calendar)


def name_association(event: Event, association: str) -> None:
    """End an event's title with the association's name, since a ledamot often sits on several boards."""
    event["summary"] = vText(f"{event['summary']}, {association}")


def read_organiser(event: str | None) -> str:
    """Return the organiser's address in a calendar that has been sent."""
    events = list(read_events(event.encode())) if event else []
    return str(events[0].properties["organizer"]).removeprefix("mailto:") if events else ""


def build_calendar_event(meeting: Meeting, summary: str, *, cancelled: bool) -> Event:
    """Build the event that e-mails and calendar feeds have in common."""
    event = Event()
    event.add("uid", meeting.calendar_uid)
    event.add("sequence", meeting.calendar_sequence)
    event.add("dtstamp", clock.now())
    event.add("dtstart", meeting.hours.begins)
    event.add("dtend", meeting.hours.ends)
    event.add("summary", summary)
    event.add("location", meeting.place)
    event.add("status", "CANCELLED" if cancelled else "CONFIRMED")
    return event


def build_resumed_event(
    meeting: Meeting, day_number: int, begins: datetime, *, cancelled: bool, private: bool
) -> Event:
    """Build the event of a day that the meeting is adjourned to. A ``private`` one has the video link."""
    event = build_calendar_event(meeting, f"{meeting.body.name} återupptar sammanträdet", cancelled=cancelled)
    for name in ("uid", "dtstart", "dtend", "location"):
        event.pop(name)
    event.add("uid", f"day-{day_number}-{meeting.calendar_uid}")
    event.add("dtstart", begins)
    event.add("dtend", max(meeting.hours.ends, begins + _SHORTEST_SITTING))
    event.add("location", "På distans" if meeting.is_remote else meeting.place)
    if private and meeting.digital_link:
        event.add("description", meeting.digital_link)
    return event


def _build_event(meeting: Meeting, mailing: Mailing, reply_link: str, *, cancelled: bool) -> Event:
    """Build the e-mail's calendar event, with description and links.

    The recipient's own link to the papers is left out, since calendars are shared.
    """
    event = build_calendar_event(meeting, f"{meeting.body.name} sammanträder", cancelled=cancelled)
    reply = reply_link and render_text(
        "meetings/agenda/email/_calendar_reply.txt", reply_link=reply_link, mailing=mailing
    )
    link = "" if mailing.own_link else mailing.link  # calendars are shared
    if description := "\n\n".join(filter(None, [reply, meeting.announced_details, meeting.digital_link, link])):
        event.add("description", description)
    event.add("transp", "OPAQUE")
    if link:
        event.add("url", link)
    return event


def _build_attendee(person: Convenee, *, asks_reply: bool) -> vCalAddress:
    attendee = vCalAddress(f"mailto:{person.email}")
    attendee.params["CN"] = vText(person.name)
    attendee.params["ROLE"] = vText("REQ-PARTICIPANT" if person.required else "OPT-PARTICIPANT")
    attendee.params["PARTSTAT"] = vText("NEEDS-ACTION")
    attendee.params["RSVP"] = vText("TRUE" if asks_reply else "FALSE")
    return attendee


def queue_summons(
    session: Session, *, meeting: Meeting, mailing: Mailing, person: Convenee, summons: Summons, reply_link: str = ""
) -> OutboxMessage:
    """Queue one person's summons or cancellation, with the document and the calendar part.

    ``reply_link`` is where the person answers; empty for those who are not asked. A cancellation of
    a meeting that still takes place goes to someone who is no longer called.
    """
    if mailing.kind is SummonsKind.CANCELLATION:
        email = _render_cancellation(meeting, mailing)
    else:
        reply = find_reply(session, meeting_id=meeting.id, person_id=person.person_id) if reply_link else None
        email = replace(_render_summons(meeting, mailing, person, reply, reply_link), own_lines=mailing.own_lines)
    method, event = _build_calendar(meeting, mailing, person, reply_link)
    return queue_mail(
        session,
        recipient=person.email,
        heading=email.subject,
        body=format_body(email, sender=mailing.association, name=person.name),
        subject_type=Summons.__tablename__,
        subject_id=summons.id,
        attachments=[to_attachment(mailing.file)] if mailing.file else (),
        calendar=event,
        calendar_method=method,
        is_neutral=mailing.closed or mailing.kind is SummonsKind.CANCELLATION,
        approval=mailing.approval,
    )


def queue_change(
    session: Session,
    *,
    meeting: Meeting,
    mailing: Mailing,
    person: Convenee,
    summons: Summons,
    known: Occasion,
    reply_link: str,
) -> None:
    """Queue one person's notice of a new time or place, with the calendar part and nothing of the agenda."""
    present = get_present_occasion(meeting)
    email = render_email(
        "meetings/agenda/email/changed.txt",
        body_genitive=format_genitive(meeting.body.name),
        change=name_change(known, present),
        known=known,
        present=present,
        mailing=mailing,
        reply_link=reply_link,
    )
    method, event = _build_calendar(meeting, mailing, person, reply_link)
    queue_mail(
        session,
        recipient=person.email,
        heading=email.subject,
        body=format_body(email, sender=mailing.association, name=person.name),
        subject_type=Summons.__tablename__,
        subject_id=summons.id,
        calendar=event,
        calendar_method=method,
        is_neutral=True,
    )


def _render_summons(
    meeting: Meeting, mailing: Mailing, person: Convenee, reply: Reply | None, reply_link: str
) -> Email:
    return render_email(
        "meetings/agenda/email/summons.txt",
        meeting=meeting,
        mailing=mailing,
        summons=mailing.context,
        kind=SUMMONS_WORDS[mailing.kind],
        body_genitive=format_genitive(meeting.body.name),
        body_in_sentence=format_genitive(format_mid_sentence(meeting.body.name)),
        when=_format_time(meeting),
        news=[change for change in mailing.context.get("andringar", ()) if change not in mailing.told],
        is_revised=mailing.kind is SummonsKind.REVISED,
        is_required=person.required,
        attached=_describe_attachments(with_packet=False),
        reply=reply,
        reply_link=reply_link,
    )


def _render_cancellation(meeting: Meeting, mailing: Mailing) -> Email:
    """Render the e-mail that the meeting is cancelled, or the person no longer called."""
    is_moved = mailing.announced_day not in {"", format_day_with_weekday(meeting.held_on)}
    when = mailing.announced_day if is_moved else meeting.day.text  # the day that people have
    if meeting.state is MeetingState.CANCELLED:
        return render_email(
            "meetings/agenda/email/cancelled.txt",
            body_genitive=format_genitive(meeting.body.name),
            when=when,
            cause=meeting.cancelled_because,
            link=mailing.link,
        )
    return render_email(
        "meetings/agenda/email/no_longer_called.txt",
        body_genitive=format_genitive(format_mid_sentence(meeting.body.name)),
        when=when,
        is_moved=is_moved,
    )


def _format_time(meeting: Meeting) -> str:
    return f"{format_day_with_weekday(meeting.held_on)} {meeting.hours.text}"


def _describe_attachments(*, with_packet: bool) -> str:
    return render_text("meetings/agenda/email/_attached.txt", with_packet=with_packet)


def attach_packet(message: OutboxMessage, packet: FileVersion) -> None:
    """Attach the packet to a queued summons e-mail, and mention it in the body."""
    message.attachments = [*message.attachments, to_attachment(packet)]
    message.body = message.body.replace(
        _describe_attachments(with_packet=False), _describe_attachments(with_packet=True)
    )


def detach_packet(message: OutboxMessage, sha256: str) -> None:
    """Take a packet off a queued summons e-mail again."""
    message.attachments = [attachment for attachment in message.attachments if attachment["sha256"] != sha256]
    message.body = message.body.replace(
        _describe_attachments(with_packet=True), _describe_attachments(with_packet=False)
    )


def render_reminder(meeting: Meeting, summons: Summons, *, asks_for_reply: bool = False) -> Email:
    """Render the reminder of an unopened or unanswered summons; the recipient's link is added after it."""
    return render_email(
        "meetings/agenda/email/summons_reminder.txt",
        asks_for_reply=asks_for_reply,
        meeting=meeting,
        title=summons.data.get("rubrik", "Kallelse"),
        when=_format_time(meeting),
    )


def render_substitute_request(meeting: Meeting, *, regular: str, former: str, has_answered: bool, link: str) -> Email:
    return render_email(
        "meetings/agenda/email/substitute_request.txt",
        meeting=meeting,
        body_genitive=format_genitive(format_mid_sentence(meeting.body.name)),
        when=_format_start(meeting),
        regular=regular,
        former=former,
        has_answered=has_answered,
        link=link,
    )


def render_substitute_released(meeting: Meeting, *, regular: str, regular_attends: bool) -> Email:
    return render_email(
        "meetings/agenda/email/substitute_released.txt",
        meeting=meeting,
        body_genitive=format_genitive(format_mid_sentence(meeting.body.name)),
        when=_format_start(meeting),
        regular=regular,
        regular_attends=regular_attends,
    )


def render_absence_receipt(meeting: Meeting, *, substitute: str, link: str) -> Email:
    """Render the receipt for a reported absence; ``substitute`` is empty if none is left."""
    return render_email(
        "meetings/agenda/email/absence_receipt.txt",
        meeting=meeting,
        body_genitive=format_genitive(format_mid_sentence(meeting.body.name)),
        when=_format_start(meeting),
        substitute=substitute,
        link=link,
    )


def _format_start(meeting: Meeting) -> str:
    return f"{long_date(meeting.day)} kl. {clock_time(meeting.starts_at)}"
