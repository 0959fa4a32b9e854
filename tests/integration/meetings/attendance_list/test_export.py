"""The workbook has what the signed minutes say, and names what it leaves out."""

from dataclasses import replace
from datetime import time, timedelta
from io import BytesIO

import openpyxl
import pytest

from app.meetings.agenda.domain.meeting.not_held import NotHeldCause
from app.meetings.attendance_list.domain import count_minutes, iter_rows
from app.meetings.minutes.domain.attendance.presence import Change
from app.meetings.minutes.domain.facts import Break, DayBreak
from app.meetings.minutes.domain.terms import ChangeKind, Mode
from app.meetings.minutes.services.lifecycle.not_held import record_not_held
from tests.factories import cycle

FIRST = cycle.HELD
SECOND = FIRST + timedelta(days=1)


def download(client, **query):
    content = client.get("/narvaro", query_string={"first": "1/1 2016", "last": "2017-12-31"} | query).data
    header, *rows = openpyxl.load_workbook(BytesIO(content)).active.values
    return [dict(zip(header, row, strict=True)) for row in rows if any(row)]


def test_a_meeting_is_listed_once_it_is_signed(db_session, world, clock, as_user):
    clock.stop(f"{FIRST}T15:00")
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.director)
    assert [row["Namn"] for row in download(office)] == ["Ingår inte: saknar justerat protokoll"]

    cycle.sign_all(db_session, world, meeting, version)

    rows = {row["Namn"]: row for row in download(office, body_id=meeting.body_id)}
    chair = rows[world.chair.person.name]
    assert (chair["Datum"].date(), chair["Roll"], chair["Tjänstgjorde"], chair["Avslutat kl."]) == (
        FIRST,
        "ordförande",
        "Ja",
        "14.00",
    )
    assert rows[world.director.person.name]["Tjänstgjorde"] == "Nej"
    assert [name for name, row in rows.items() if row["Justerare"] == "Ja"] == [world.board_users[2].person.name]
    assert download(office, last=str(FIRST - timedelta(days=1))) == []
    assert office.get("/narvaro?first=2017-02-02&last=2017-02-01").tree.xpath("//*[@aria-invalid]/@name") == ["last"]


@pytest.fixture
def facts(db_session, world, clock):
    clock.stop(f"{FIRST}T15:00")
    return replace(
        cycle.load_minutes_facts(db_session, cycle.create_closed_meeting(db_session, world)), opened_at=time(9)
    )


def test_nights_are_no_meeting_time_and_an_unrecorded_one_is_not_guessed(facts):
    two_days = replace(facts, closed_on=SECOND)

    assert count_minutes(replace(facts, breaks=(Break(1, 2, time(12), time(12, 45)),))) == (300, 45)
    assert count_minutes(replace(two_days, day_breaks=(DayBreak(1, 3, FIRST, time(11), SECOND, time(13)),))) == (180, 0)
    assert count_minutes(replace(two_days, breaks=(Break(1, 2, time(17), time(8)),))) == (840, 0)
    assert count_minutes(two_days) == (None, None)


def test_one_who_leaves_early_is_noted_and_one_who_is_absent_has_no_row(facts):
    chair, other, *_ = facts.attendees
    early = replace(chair, mode=Mode.VIDEO, changes=(Change(ChangeKind.LEFT, 2, clock=time(10, 15)),))

    (row,) = iter_rows(replace(facts, attendees=(early, replace(other, present=False))), is_corrected=True)

    assert (*row[5:7], row[-1]) == ("Ja, §§ 1–2", "På distans", "Gick efter § 2 kl. 10.15; protokollet har en rättelse")


def test_those_who_came_to_a_meeting_that_could_not_be_held_are_listed(db_session, world, clock, as_user):
    meeting = cycle.create_summoned_meeting(db_session, world)
    clock.stop(f"{FIRST}T15:00")
    chair = world.chair.person
    record_not_held(db_session, actor=None, meeting=meeting, cause=NotHeldCause.NO_QUORUM, came_ids=[chair.id])

    (row,) = download(as_user(world.director))

    assert (row["Datum"].date(), row["Namn"], row["Roll"]) == (FIRST, chair.name, "ordförande")
    assert (row["Sammanträdets minuter"], row["Anmärkning"]) == (None, "Kom, men sammanträdet kunde inte hållas")
