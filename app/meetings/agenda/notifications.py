"""The mails about a meeting, each with a calendar part that follows the same UID."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING, Any

from icalendar import Calendar, Event, vCalAddress, vText
from sqlalchemy.orm import Session

from app.association.organisation.domain import in_text, whose
from app.kernel.core import clock, days
from app.kernel.mail.outbox import OutboxMessage, queue_mail, to_attachment
from app.meetings.agenda.domain import SUMMONS_WORDS, MeetingState, SummonsKind, day_in_words
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.queries.meetings import Convenee

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

ABOUT = "meeting_reminder"  # what a reminder is filed under in the outbox

_SUMMONS = """Hej {name}

{opening}

{when}
{where}{link_line}{details}{changes}

Sammankallande: {convener}
{address}{reply}

{document} Filen kalender.ics lägger in sammanträdet i din kalender, \
om det inte redan ligger där.{calendar}

Med vänlig hälsning
{association}

--
Du får det här brevet för att du är kallad till sammanträdet eller får det för kännedom.
"""

_CLOSED = (
    "Kallelsen läses efter inloggning. Den är inte bifogad, eftersom något i den kan omfattas av "
    "sekretess."
)

_CLOSED_IN_PART = (
    "Kallelsen är inte bifogad, eftersom något i den kan omfattas av sekretess. Den delen läses "
    "efter inloggning."
)
_OWN_LINK = (
    "Länken till handlingarna är din egen och behöver ingen inloggning. Skicka den inte vidare."
)
_ATTACHED = "Kallelsen är bifogad som Word-dokument."

_NOT_BY_CALENDAR = "Ett svar från kalendern kommer inte fram till Klubba."

_CANCELLATION = """Hej {name}

{whose} sammanträde {when} är inställt.

Skäl: {reason}

Filen kalender.ics tar bort sammanträdet ur din kalender, om det inte redan är borta.
{address}

Med vänlig hälsning
{association}

--
Du får det här brevet för att du har fått kallelsen till sammanträdet.
"""

_REMOVED = """Hej {name}

Du är inte längre kallad till {whose} sammanträde {when}. Sammanträdet {held}, men du behöver inte \
komma.

Filen kalender.ics tar bort sammanträdet ur din kalender, om det inte redan är borta.

Med vänlig hälsning
{association}

--
Du får det här brevet för att du har fått kallelsen till sammanträdet.
"""

_REMINDER = """Hej {name}

{heading} {when} finns att läsa. Du har inte öppnat den i Klubba än.
{address}

Har du redan läst dokumentet som kom med kallelsen behöver du inte göra något.

Med vänlig hälsning
{association}

--
Du får det här brevet för att du är kallad till sammanträdet. Det skickas bara en gång.
"""


@dataclass(frozen=True, slots=True)
class Letter:
    """What all the mails of one sending have in common; ``link`` may be empty."""

    kind: SummonsKind
    association: str
    organiser: str  # the e-mail address that calendars know the meeting by
    link: str
    earlier: Mapping[str, Any]  # the summons that they have had
    context: Mapping[str, Any] = field(default_factory=dict)
    file: FileVersion | None = None  # what is attached
    closed: bool = False  # something in it may be secret: it is read after logging in
    own_link: bool = False  # the link is this reader's own, and needs no login


def calendar(
    meeting: Meeting, letter: Letter, person: Convenee, reply_link: str = ""
) -> tuple[str, str]:
    """Return the method and the iCalendar object for one recipient (RFC 5546, ADR 37).

    The UID is the meeting's own through all versions; SEQUENCE grows with each.
    """
    invited = person.email.casefold() != letter.organiser.casefold()
    method = "REQUEST" if invited else "PUBLISH"  # nobody is invited by herself
    if letter.kind is SummonsKind.CANCELLATION:
        method = "CANCEL"
    made = days.new_calendar("sammantraden", method)
    event = _event(meeting, letter, reply_link, cancelled=method == "CANCEL")
    if invited:
        event.add("attendee", _attendee(person), encode=False)
    made.add_component(event)
    return method, days.serialize_calendar(made)


def organiser_of(event: str | None) -> str:
    """Return the organiser's address in a calendar that has been sent."""
    found = Calendar.from_ical(event).walk("VEVENT") if event else ()
    return str(found[0]["organizer"]).removeprefix("mailto:") if found else ""


def calendar_event(meeting: Meeting, summary: str, *, cancelled: bool) -> Event:
    """Return what every calendar says of a meeting."""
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


def _event(meeting: Meeting, letter: Letter, reply_link: str, *, cancelled: bool) -> Event:
    event = calendar_event(meeting, f"{meeting.body.name} sammanträder", cancelled=cancelled)
    reply = f"Svara om du kommer: {reply_link}\n{_NOT_BY_CALENDAR}" if reply_link else ""
    link = "" if letter.own_link else letter.link  # calendars are shared
    if description := "\n\n".join(
        filter(None, [reply, meeting.details, meeting.digital_link, link])
    ):
        event.add("description", description)
    event.add("transp", "OPAQUE")
    if link:
        event.add("url", link)
    organiser = vCalAddress(f"mailto:{letter.organiser}")
    organiser.params["CN"] = vText(letter.association)
    event["organizer"] = organiser
    return event


def _attendee(person: Convenee) -> vCalAddress:
    attendee = vCalAddress(f"mailto:{person.email}")
    attendee.params["CN"] = vText(person.name)
    attendee.params["ROLE"] = vText("REQ-PARTICIPANT" if person.required else "OPT-PARTICIPANT")
    attendee.params["PARTSTAT"] = vText("NEEDS-ACTION")
    attendee.params["RSVP"] = vText("FALSE")  # Klubba has no mailbox that would read the reply
    return attendee


def send(
    session: Session,
    *,
    meeting: Meeting,
    letter: Letter,
    person: Convenee,
    sent: Summons,
    reply_link: str = "",
) -> OutboxMessage:
    """Put one person's mail in the outbox, with the document and the calendar part.

    ``reply_link`` is where the person answers; empty for those who are not asked. A cancellation of
    a meeting that is held goes to one who is called no more.
    """
    cancelled = letter.kind is SummonsKind.CANCELLATION
    text = _cancellation if cancelled else partial(_text, reply_link=reply_link)
    method, event = calendar(meeting, letter, person, reply_link)
    return queue_mail(
        session,
        recipient=person.email,
        heading=_heading(meeting, letter),
        body=text(meeting, letter, person),
        subject_type=Summons.__tablename__,
        subject_id=sent.id,
        attachments=[to_attachment(letter.file)] if letter.file else (),
        calendar=event,
        calendar_method=method,
    )


def _heading(meeting: Meeting, letter: Letter) -> str:
    what, day = SUMMONS_WORDS[letter.kind], meeting.day.text
    if letter.kind is SummonsKind.CANCELLATION:
        what = "Inställt" if meeting.state is MeetingState.CANCELLED else "Du kallas inte längre"
        day = _known_day(meeting, letter)
    return f"{what}: {whose(meeting.body.name)} sammanträde {day}"


def _known_day(meeting: Meeting, letter: Letter) -> str:
    """Return the day as those know it who were called before the meeting was moved."""
    known = str(letter.earlier.get("tid", {}).get("dag", ""))
    return meeting.day.text if known in {"", day_in_words(meeting.held_on)} else known


def _text(meeting: Meeting, letter: Letter, person: Convenee, reply_link: str) -> str:
    context = letter.context
    revised = letter.kind is SummonsKind.REVISED
    opening = "Kallelsen är ändrad." if revised else "Du kallas till sammanträde."
    if not person.required:
        opening = "Du får kallelsen till sammanträdet."
    news = context["andringar"] if revised and not letter.closed else ()
    changes = "".join(f"\n- {sentence}" for sentence in news)
    return _SUMMONS.format(
        name=person.name,
        opening=f"{opening} {meeting.body.name} sammanträder",
        when=_when(context),
        where=meeting.place,
        link_line=f"\nDelta digitalt: {meeting.digital_link}" if meeting.digital_link else "",
        details="".join(
            f"\n{line}" for line in (context.get("offentligt"), meeting.details) if line
        ),
        changes=f"\n\nDet här är nytt:{changes}" if changes else "",
        document=_about_papers(letter),
        convener=context["sammankallande"],
        address=_address("Läs handlingarna", letter.link),
        reply=_address("Svara om du kommer", reply_link),
        calendar=f" {_NOT_BY_CALENDAR}" if reply_link else "",
        association=letter.association,
    )


def _about_papers(letter: Letter) -> str:
    if letter.own_link:
        return f"{_OWN_LINK} {_CLOSED_IN_PART if letter.closed else _ATTACHED}"
    return _CLOSED if letter.closed else _ATTACHED


def enclose(message: OutboxMessage, packet: FileVersion) -> None:
    """Add the packet to a letter of the summons that has not left."""
    message.attachments = [*message.attachments, to_attachment(packet)]
    message.body = message.body.replace(
        _ATTACHED, f"{_ATTACHED[:-1]} och alla handlingar som en PDF."
    )


def _when(context: Mapping[str, Any]) -> str:
    time = context.get("tid", {})
    return f"{time.get('dag', '')} {time.get('klockslag', '')}".strip()


def _address(words: str, link: str) -> str:
    return f"\n{words}: {link}" if link else ""


def _cancellation(meeting: Meeting, letter: Letter, person: Convenee) -> str:
    off = meeting.state is MeetingState.CANCELLED
    body, when = meeting.body.name, _known_day(meeting, letter)
    return (_CANCELLATION if off else _REMOVED).format(
        name=person.name,
        whose=whose(body if off else in_text(body)),
        when=when,
        held="hålls" if when == meeting.day.text else "är flyttat till en annan dag",
        reason=meeting.cancelled_because,
        address=_address("Se sammanträdet", letter.link),
        association=letter.association,
    )


def remind(
    session: Session, *, meeting: Meeting, sent: Summons, person: Convenee, link: str
) -> None:
    """Put a reminder to read the summons in the outbox."""
    heading = str(sent.data.get("rubrik", "Kallelse"))
    queue_mail(
        session,
        recipient=person.email,
        heading=f"Påminnelse: {heading[:1].lower()}{heading[1:]} {meeting.day.text}",
        body=_REMINDER.format(
            name=person.name,
            heading=heading.replace("Kallelse", "Kallelsen", 1),
            when=_when(sent.data),
            address=_address("Läs handlingarna", link),
            association=sent.data.get("forbund", {}).get("namn", ""),
        ),
        subject_type=ABOUT,
        subject_id=meeting.id,
    )
