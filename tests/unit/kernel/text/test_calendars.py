"""A calendar is read by its own time zones, alike in e-mail and in an import."""

from datetime import time

import pytest

from app.imports.existing_data.domain.icalendar_file import parse_icalendar
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.services.calendar import KIND
from app.kernel.text.emails.events import read_event
from tests.factories.moving import read_pasted_text

START = "DTSTART:20270610T070000Z"


def build_calendar(*lines: str, zone: str = "", offset: str = "") -> str:
    rule = f"BEGIN:STANDARD\nDTSTART:16010101T000000\nTZOFFSETFROM:{offset}\nTZOFFSETTO:{offset}\nEND:STANDARD"
    definition = [f"BEGIN:VTIMEZONE\nTZID:{zone}\n{rule}\nEND:VTIMEZONE"] if offset else []
    event = ["BEGIN:VEVENT", "UID:1", "SUMMARY:Styrelsemöte", *lines, "END:VEVENT"]
    return "\n".join(["BEGIN:VCALENDAR", "VERSION:2.0", *event, *definition, "END:VCALENDAR\n"])


def build_meeting(zone: str, offset: str = "", *lines: str) -> str:
    hours = (f"DTSTART;TZID={zone}:20270610T090000", f"DTEND;TZID={zone}:20270610T120000")
    return build_calendar(*hours, *lines, zone=zone, offset=offset)


def read_both(text: str) -> tuple[str, str]:
    """Return the hours and the doubt, on which the e-mail and the import must agree."""
    rows = dict(read_event(text.encode()).rows)
    [row] = KIND.rows(read_pasted_text(text), Context())
    hours = "–".join(f"{row[name]:%H.%M}" for name in ("starts_at", "ends_at") if row[name])
    assert (rows["Mötets tid"], rows["Osäkert"]) == (f"2027-06-10 kl. {hours}", row.doubts.get("", ""))
    return hours, rows["Osäkert"]


@pytest.mark.parametrize("zone", ["Egen zon", "Romance Standard Time"])
def test_one_files_zone_does_not_change_anothers(zone):
    assert read_both(build_meeting(zone, "+0000")) == ("11.00–14.00", "")
    assert read_both(build_meeting(zone, "+0200")) == ("09.00–12.00", "")
    assert read_both(build_meeting(zone, "+0300")) == ("08.00–11.00", "")


def test_a_zone_that_only_an_earlier_file_defined_is_flagged():
    read_both(build_meeting("Lånad zon", "+0000"))

    hours, doubt = read_both(build_meeting("Lånad zon"))

    assert hours == "09.00–12.00"
    assert doubt == "Filen förklarar inte sin tidszon. Tiden läses som svensk tid. Kontrollera den."


@pytest.mark.parametrize("zone", ["Europe/Helsinki", "FLE Standard Time"])
def test_a_standard_name_needs_no_definition_and_borrows_none(zone):
    read_both(build_meeting(zone, "+0000"))

    assert read_both(build_meeting(zone)) == ("08.00–11.00", "")


def test_added_days_and_joined_calendars_follow_their_own_zones():
    first = build_meeting("Delad zon", "+0000").replace("UID:1", "UID:2")
    second = build_meeting("Delad zon", "+0200", "RDATE;TZID=Delad zon:20270611T100000,20270612T130000")

    starts = [entry.starts_at for entry in parse_icalendar("a.ics", first + second)]

    assert starts == [time(11), time(9), time(10), time(13)]


@pytest.mark.parametrize(
    "end",
    [
        "DTEND:snart",
        "DTEND:",
        "DTEND;TZID=Europe/Stockholm:20270610T250000",
        "DTEND:20270610T060000Z",
        "DTEND;VALUE=DATE:20270611",
        "DTEND:20270610T080000Z\nDTEND:20270610T090000Z",
        "DURATION:tre timmar",
        "DURATION:-PT1H",
    ],
)
def test_a_malformed_end_is_left_out_and_flagged(end):
    assert read_both(build_calendar(START, end)) == (
        "09.00",
        "Sluttiden går inte att läsa. Kontrollera när mötet slutar.",
    )


def test_a_meeting_may_lack_an_end():
    assert read_both(build_calendar(START)) == ("09.00", "")
