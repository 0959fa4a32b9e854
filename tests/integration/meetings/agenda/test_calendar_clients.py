"""Calendar attachments parsed by another library: updates and cancellations match."""

import re
from dataclasses import replace
from datetime import date, datetime, time
from email import message_from_bytes, policy
from zoneinfo import ZoneInfo

import pytest
import vobject
from icalendar import Calendar
from lxml import html
from sqlalchemy import text

from app.association.organisation.queries import get_association
from app.config import ImapSettings
from app.kernel.database.storage import get_storage
from app.kernel.mail.message import build_message
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make

STOCKHOLM = ZoneInfo("Europe/Stockholm")


class CalendarClient:
    """A fake calendar client: one event per UID, updated only by a higher sequence."""

    def __init__(self) -> None:
        self.events = {}

    def receive(self, mail: bytes) -> None:
        """Apply the e-mail's calendar part as RFC 5546 requires of a recipient."""
        part = next(
            part
            for part in message_from_bytes(mail, policy=policy.default).walk()
            if part.get_content_type() == "text/calendar"
        )
        calendar = vobject.readOne(part.get_content())
        assert part.get_param("method") == calendar.method.value
        event = calendar.vevent
        uid, sequence = event.uid.value, int(event.sequence.value)
        stored_event = self.events.get(uid)
        assert stored_event is None or sequence > int(stored_event.sequence.value)
        if calendar.method.value == "CANCEL":
            assert event.status.value == "CANCELLED"
            del self.events[uid]
        else:
            self.events[uid] = event


@pytest.fixture
def member_emails(outbox, world):
    """Return a function listing one board member's e-mails as bytes, oldest first."""
    address = world.board_users[4].person.email

    def read() -> list[bytes]:
        return [
            bytes(build_message(row, sender="kansli@alvbygden.example", storage=get_storage()))
            for row in outbox()
            if row.recipient == address
        ]

    return read


def test_invitation_has_time_place_and_attendee(db_session, world, seed, member_emails):
    make.send_summons(db_session, world, seed, link="https://klubba.example/sammantraden")
    calendar_client = CalendarClient()
    calendar_client.receive(member_emails()[0])

    (event,) = calendar_client.events.values()
    assert event.dtstart.value.astimezone(STOCKHOLM) == datetime(2017, 2, 24, 9, tzinfo=STOCKHOLM)
    assert event.dtend.value.astimezone(STOCKHOLM) == datetime(2017, 2, 24, 15, tzinfo=STOCKHOLM)
    assert event.summary.value == "Styrelsen sammanträder, Samordningsförbundet Älvbygden"
    assert event.location.value == seed.place
    assert event.status.value == "CONFIRMED"
    assert event.attendee.value == f"mailto:{world.board_users[4].person.email}"
    assert event.attendee.params["PARTSTAT"] == ["NEEDS-ACTION"]
    assert event.attendee.params["RSVP"] == ["FALSE"]
    assert event.organizer.value.startswith("mailto:")


def test_an_update_moves_the_same_event_and_a_cancellation_takes_it_away(
    db_session, world, director, seed, member_emails, clock
):
    make.send_summons(db_session, world, seed)
    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=seed,
        held_on=date(2017, 3, 28),
        starts_at=time(13),
        ends_at=time(16),
        place="Folkets hus, Älvby",
        details=seed.details,
        digital_link=seed.digital_link,
        convener_id=seed.convener_id,
        version=seed.version_id,
    )
    clock.move(days=1)
    make.send_summons(db_session, world, seed)
    clock.move(days=1)
    send_summons.cancel_meeting(db_session, actor=director, meeting=seed, reason="För få kan komma")
    first, moved, cancelled = member_emails()
    calendar_client = CalendarClient()

    calendar_client.receive(first)
    calendar_client.receive(moved)
    (event,) = calendar_client.events.values()
    starts = event.dtstart.value.astimezone(STOCKHOLM)
    assert starts == datetime(2017, 3, 28, 13, tzinfo=STOCKHOLM)  # summer time since the 26th
    assert event.location.value == "Folkets hus, Älvby"
    calendar_client.receive(cancelled)
    assert calendar_client.events == {}


def test_two_meetings_are_two_events(db_session, world, seed, member_emails):
    other = make.create_meeting(db_session, world, held_on=date(2017, 3, 24))
    make.send_summons(db_session, world, seed)
    make.send_summons(db_session, world, other)
    calendar_client = CalendarClient()

    for email in member_emails():
        calendar_client.receive(email)

    assert len(calendar_client.events) == 2


def parse_calendars(messages):
    return [Calendar.from_ical(message.calendar) for message in messages]


def get_event(calendar):
    return next(iter(calendar.walk("VEVENT")))


def build_reply_url(token):
    return f"https://klubba.example/svar/{token}"


def test_calendar_has_the_reply_link_which_is_unreadable_in_the_database(db_session, world, seed, outbox):
    make.send_summons(db_session, world, seed, reply_link=build_reply_url)

    message = outbox()[0]
    description = str(get_event(parse_calendars([message])[0])["description"])
    link = re.search(r"https://klubba.example/svar/[\w-]{43}", description)[0]
    assert link in message.body
    assert "Ett svar från kalendern kommer inte fram" in description
    (stored_calendar,) = db_session.execute(
        text("SELECT calendar FROM outbox_message WHERE id = :id"), {"id": message.id}
    ).one()
    assert link not in stored_calendar
    raw_email = bytes(build_message(message, sender="kansli@alvbygden.example", storage=get_storage()))
    (part,) = [
        mime_part.get_content()
        for mime_part in message_from_bytes(raw_email, policy=policy.default).walk()
        if mime_part.get_content_type() == "text/calendar"
    ]
    assert max(len(line.encode()) for line in part.splitlines()) <= 75
    assert link in str(get_event(Calendar.from_ical(part))["description"])


def test_organizer_is_not_listed_as_an_attendee(db_session, world, seed, outbox):
    world.chair.person.email = world.association.email
    db_session.flush()

    make.send_summons(db_session, world, seed)

    organizer_email, *others = outbox()
    assert organizer_email.recipient == world.association.email
    assert organizer_email.calendar_method == "PUBLISH"
    assert "attendee" not in get_event(parse_calendars([organizer_email])[0])
    assert {message.calendar_method for message in others} == {"REQUEST"}


def test_cancellation_keeps_the_original_organizer(db_session, world, director, seed, outbox):
    make.send_summons(db_session, world, seed)
    original_organizer = "helena.bergvall@medlem.example"  # Older versions used the convener.
    for message in outbox():
        message.calendar = message.calendar.replace(world.association.email, original_organizer)
    sent_count = len(outbox())
    send_summons.cancel_meeting(db_session, actor=director, meeting=seed, reason="Sjukdom")

    organisers = {str(get_event(c)["organizer"]) for c in parse_calendars(outbox()[sent_count:])}
    assert organisers == {f"mailto:{original_organizer}"}


@pytest.mark.parametrize(("mailbox", "rsvp"), [("Kansli@forbund.example", "TRUE"), ("annan@forbund.example", "FALSE")])
def test_a_reply_is_asked_for_only_if_it_reaches_inkommet(
    db_session, world, seed, outbox, app, monkeypatch, mailbox, rsvp
):
    imap = ImapSettings("127.0.0.1", mailbox, "x")  # never connected to
    monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], imap=imap))
    get_association(db_session).email = "kansli@forbund.example"

    make.send_summons(db_session, world, seed, reply_link=build_reply_url)

    message = outbox()[0]
    event = vobject.readOne(message.calendar).vevent
    assert event.attendee.params["RSVP"] == [rsvp]
    assert {"kommer inte fram" in text for text in (message.body, event.description.value)} == {rsvp == "FALSE"}


def test_an_invitations_html_has_the_same_words_and_links(db_session, world, seed, outbox):
    make.send_summons(db_session, world, seed)
    row = outbox()[0]
    row.body = "Rum <b> & café\nSvara: https://klubba.example/svar/a_-?b=1&c=-"

    message = build_message(row, sender="kansli@alvbygden.example", storage=get_storage())

    page = html.fromstring(message.get_body(("html",)).get_content())
    assert (page.text_content().strip(), page.xpath("//a/@href")) == (row.body, [row.body.split()[-1]])
    row.body = "https://klubba.internal/svar"
    assert build_message(row, sender="kansli@alvbygden.example", storage=get_storage()).get_body(("html",)) is None
