"""Calendars to subscribe to, read back with a second library."""

from datetime import date

import vobject
from sqlalchemy import select

from app.meetings.agenda.services.summons import send_summons
from app.meetings.calendar.models import CalendarFeed
from tests.factories import meetings as make
from tests.support.returned_links import quote_in_reply

PUBLIC = "/kalender/sammantraden.ics"


def fetch_events(browser, path):
    calendar = vobject.readOne(browser.get(path).text)
    return {event.uid.value: event for event in getattr(calendar, "vevent_list", [])}


def create_feed_url(browser):
    page = browser.post("/kalender")
    url = next(element.text for element in page.tree.iter("code") if "/egen/" in (element.text or ""))
    return url[url.index("/kalender/egen/") :]


def test_rule_o5_public_calendar_lists_only_summoned_meetings(new_client, db_session, world):
    meeting = make.create_meeting(db_session, world, digital_link="https://mote.example/1")
    assert fetch_events(new_client(), PUBLIC) == {}

    make.send_summons(db_session, world, meeting)

    event = fetch_events(new_client(), PUBLIC)[meeting.calendar_uid]
    assert event.dtstart.value.date() == meeting.held_on
    assert "mote.example" not in new_client().get(PUBLIC).text


def test_ones_own_calendar_has_the_meetings_and_the_offices_has_deadlines(office, new_client, db_session, world):
    planned = make.create_meeting(db_session, world)
    db_session.commit()
    feed_url = create_feed_url(office)

    events_by_uid = fetch_events(new_client(), feed_url)

    meeting = events_by_uid[planned.calendar_uid]
    assert meeting.summary.value == "Styrelsen sammanträder, Samordningsförbundet Älvbygden"
    assert meeting.dtstart.value.date() == planned.held_on
    deadline = events_by_uid[f"summons-{planned.calendar_uid}"]
    assert deadline.dtstart.value == date(2017, 2, 17)
    assert deadline.summary.value == "Kallelse senast: Styrelsen 2017-02-24"


def test_a_cancelled_meeting_says_so_in_the_calendar(office, new_client, db_session, world):
    planned = make.create_meeting(db_session, world)
    send_summons.cancel_meeting(db_session, actor=make.director(world), meeting=planned, reason="Förhinder", link="")
    db_session.commit()

    events_by_uid = fetch_events(new_client(), create_feed_url(office))

    assert events_by_uid[planned.calendar_uid].status.value == "CANCELLED"
    assert f"summons-{planned.calendar_uid}" not in events_by_uid


def test_a_member_has_the_meetings_without_deadlines(new_client, sign_in, db_session, world):
    planned = make.create_meeting(db_session, world, digital_link="https://mote.example/1")
    member = new_client()
    sign_in(member, world.chair)

    events_by_uid = fetch_events(new_client(), create_feed_url(member))

    assert set(events_by_uid) == {planned.calendar_uid}
    assert events_by_uid[planned.calendar_uid].description.value == "https://mote.example/1"


def test_former_member_has_an_empty_calendar(new_client, sign_in, db_session, world, clock):
    make.create_meeting(db_session, world)
    member = new_client()
    sign_in(member, world.chair)
    feed_url = create_feed_url(member)

    clock.stop("2030-01-01T09:00")

    assert fetch_events(new_client(), feed_url) == {}


def test_new_feed_url_revokes_the_old_one(office, new_client, db_session):
    first, second = create_feed_url(office), create_feed_url(office)

    assert new_client().get(first).status_code == 404
    assert new_client().get(second).status_code == 200
    assert "Du har en adress" in office.get("/kalender").words
    for _ in range(2):
        office.post("/kalender/sluta")
    assert new_client().get(second).status_code == 404
    assert db_session.scalars(select(CalendarFeed)).all() == []


def test_only_the_hash_of_the_secret_is_kept(office, db_session, world):
    token = create_feed_url(office).removeprefix("/kalender/egen/").removesuffix(".ics")

    (row,) = db_session.scalars(select(CalendarFeed)).all()
    assert token not in str(row.__dict__)
    assert len(token) >= 32


def test_personal_feed_ends_when_the_account_is_closed(office, new_client, sign_in, db_session, world):
    member = world.board_users[1]
    browser = new_client()
    sign_in(browser, member)
    feed_url = create_feed_url(browser)
    assert new_client().get(feed_url).status_code == 200

    office.post(f"/forbundet/personer/{member.person_id}/stang-inloggningen")

    assert new_client().get(feed_url).status_code == 404


def test_an_address_that_stands_in_received_post_is_stopped_and_its_owner_is_told(office, new_client, db_session):
    feed_url = create_feed_url(office)
    assert "är spärrad" not in office.get("/kalender").words

    quote_in_reply(db_session, feed_url)

    assert new_client().get(feed_url).status_code == 410
    assert "är spärrad" in office.get("/kalender").words
    assert new_client().get(create_feed_url(office)).status_code == 200
