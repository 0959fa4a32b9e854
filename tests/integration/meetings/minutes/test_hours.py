"""Meetings past midnight and over two days, from the plan to the minutes."""

from datetime import date, time
from io import BytesIO

import docx
import pytest
from icalendar import Calendar

from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import exchange, queries
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services.lifecycle.breaks import adjourn
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import NEW

PAGE = "/sammantraden/2017-02-24"


@pytest.fixture
def office(as_user, world, clock):
    clock.stop("2017-02-01T12:00")
    return as_user(world.director)


@pytest.fixture
def office_at(as_user, world, clock):
    """Return a function that sets the clock and gives the director's browser."""

    def sign_in_at(moment):
        clock.stop(moment)
        return as_user(world.director)

    return sign_in_at


def plan_meeting(office, session, **values):
    response = office.post("/sammantraden/nytt", data=NEW | values)
    assert response.status_code == 303
    return agenda_queries.get_meeting_on(session, date(2017, 2, 24))


def summon_and_open(office, session, world, meeting):
    make.send_summons(session, world, meeting)
    session.commit()
    office.post(f"{PAGE}/narvaro/oppna", data={"opened_at": f"{meeting.starts_at:%H.%M}"})


def read_minutes_text(office):
    content = office.get(f"{PAGE}/protokoll.docx").data
    word_document = docx.Document(BytesIO(content))
    cells = [cell.text for table in word_document.tables for row in table.rows for cell in row.cells]
    return "\n".join([*cells, *(paragraph.text for paragraph in word_document.paragraphs)])


def test_a_meeting_past_midnight(office, db_session, world, outbox, office_at):
    meeting = plan_meeting(office, db_session, starts_at="18.00", ends_at="01.30")
    assert meeting.ends_on == date(2017, 2, 25)
    assert "kl. 18.00–01.30 nästa dag" in office.get(PAGE).words
    assert office.get(f"{PAGE}/andra").form()["ends_on"] == ""

    summon_and_open(office, db_session, world, meeting)
    event = next(iter(Calendar.from_ical(outbox()[-1].calendar).walk("VEVENT")))
    assert event["dtend"].dt.isoformat() == "2017-02-25T01:30:00+01:00"
    first = queries.load_minutes(db_session, meeting.id).at(1).id
    adjourn(db_session, actor=None, meeting=meeting, paragraph_id=first, starts_at=time(23, 50), ends_at=time(0, 10))
    db_session.commit()
    office = office_at("2017-02-25T01:15")
    office.post(f"{PAGE}/narvaro/avsluta", data={"closed_at": "01.10"})

    text = read_minutes_text(office)
    assert "kl. 18.00–01.10 nästa dag" in text
    assert "avslutar sammanträdet kl. 01.10" in text


def test_a_meeting_of_two_days(office, db_session, world, office_at):
    meeting = plan_meeting(office, db_session, starts_at="10.00", ends_at="15.00", ends_on="25 februari 2017")
    summon_and_open(office, db_session, world, meeting)
    office = office_at("2017-02-25T15:20")
    assert office.get(f"{PAGE}/narvaro/avsluta").form()["closed_on"] == "2017-02-25"
    first = queries.load_minutes(db_session, meeting.id).at(1).id
    adjourn(db_session, actor=None, meeting=meeting, paragraph_id=first, starts_at=time(16), ends_at=time(9))
    db_session.commit()
    office.post(f"{PAGE}/narvaro/avsluta", data={"closed_at": "15.10", "closed_on": "2017-02-25"})

    text = read_minutes_text(office)
    assert "den 24 februari kl. 10.00–16.00 och den 25 februari kl. 09.00–15.10" in text
    assert "avslutar sammanträdet den 25 februari 2017 kl. 15.10." in text
    written = exchange.export_meeting(db_session, date(2017, 2, 24))
    assert b'"ends_on": "2017-02-25"' in written
    assert b'"closed_on": "2017-02-25"' in written

    # Rule K7: the fortnight is counted from the last day, wherever it is shown.
    assert queries.get_attestation_dates(db_session, meeting.id).last_day == date(2017, 3, 11)
    assert draft_rows.map_unfinished_minutes(db_session) == {date(2017, 2, 24): date(2017, 2, 25)}


def test_moving_a_two_day_meeting_keeps_its_length(office, db_session):
    plan_meeting(office, db_session, starts_at="10.00", ends_at="15.00", ends_on="2017-02-25")
    form = office.get(f"{PAGE}/andra").form()

    office.post(f"{PAGE}/andra", data=form | {"held_on": "2017-03-03"})

    moved = agenda_queries.get_meeting_on(db_session, date(2017, 3, 3))
    assert moved.ends_on == date(2017, 3, 4)


def test_meeting_cannot_be_closed_at_a_future_time(office, db_session, world, office_at):
    meeting = plan_meeting(office, db_session, starts_at="09.00", ends_at="15.00", ends_on="")
    summon_and_open(office, db_session, world, meeting)
    page = f"{PAGE}/narvaro/avsluta"
    office = office_at("2017-02-24T11:30")
    assert office.get(page).form()["closed_at"] == "11.30"

    early = office.post(page, data={"closed_at": "11.31"})
    assert early.status_code == 422
    assert "Nu är det 2017-02-24 kl. 11.30." in early.words
    assert office.post(page, data={"closed_at": "11.30"}).status_code == 303


def test_closing_time_defaults_to_the_planned_end_once_it_has_passed(office, db_session, world, office_at):
    meeting = plan_meeting(office, db_session, starts_at="09.00", ends_at="15.00", ends_on="")
    summon_and_open(office, db_session, world, meeting)
    office = office_at("2017-02-24T15:20")
    assert office.get(f"{PAGE}/narvaro/avsluta").form()["closed_at"] == "15.00"
