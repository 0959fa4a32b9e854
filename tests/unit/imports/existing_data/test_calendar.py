"""Board meetings are distinguished from other days, however the calendar is written."""

from datetime import date

import pytest

from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.times import lacks_year
from app.imports.existing_data.services.calendar import KIND
from app.kernel.core.errors import DomainError
from tests.factories.moving import read_pasted_text

MEETINGS = [
    ("2026-02-13", "09:00", "12:00", "Kansliet, Storgatan 4"),
    ("2026-06-12", "13:00", "15:30", "Tallviks kommunhus"),
]
CALENDAR_FORMATS = {
    "Outlook in English": """"Subject","Start Date","Start Time","End Date","End Time","Location"
"Styrelsemöte","2/13/2026","9:00:00 AM","2/13/2026","12:00:00 PM","Kansliet, Storgatan 4"
"Presidiet","5/29/2026","12:00:00 AM","5/30/2026","12:00:00 AM",""
"Styrelsemöte","6/12/2026","1:00:00 PM","6/12/2026","3:30:00 PM","Tallviks kommunhus"
""",
    "pasted from Outlook": """Ämne\tPlats\tStart\tSlut
Styrelsemöte och konferens\tKansliet, Storgatan 4\tfre 2026-02-13 09:00\tfre 2026-02-13 12:00
Presidiet\tTeams\tfre 2026-05-29 09:00\tfre 2026-05-29 10:00
Sammanträde\tTallviks kommunhus\tfre 2026-06-12 13:00\tfre 2026-06-12 15:30""",
    "a column for each body": """Mötesdagar 2026
Presidiet;Styrelse;Tid;Lokal
;13/2;9-12;Kansliet, Storgatan 4
29/5;12/6;kl. 13.00–15.30;Tallviks kommunhus""",
    "a list under headings": """Sammanträdesdagar 2026
Fastställd av styrelsen 28 november 2025, § 60
Styrelsen
Fredag den 13 februari kl. 09.00–12.00, Kansliet, Storgatan 4
12 juni 13:00-15:30 Tallviks kommunhus
Presidiet
29 maj kl 9–10""",
    "month and remark in columns": """Plan 2026
Månad;Dag;Tid;Plats;Anmärkning
Februari;fre 13;9–12;Kansliet, Storgatan 4;Bokslut
Maj;29;;;Presidiet
Juni;12;13–15.30;Tallviks kommunhus;""",
    "an invitation and a letter": """Ämne: Styrelsemöte
När: den 13 februari 2026 09:00-12:00 (UTC+01:00) Amsterdam, Berlin
Plats: Kansliet, Storgatan 4
Styrelsen sammanträder 12/6 2026 i Tallviks kommunhus kl 13–15.30. Presidiet träffas 29/5 2026.""",
    "what first": """Styrelsemöte 2026-02-13 kl 9-12 på Kansliet, Storgatan 4
Presidiet: 2026-05-29
v. 24 Styrelsemöte 2026-06-12, 13.00 - 15.30, Tallviks kommunhus""",
    "hours and place said once": """Plan för 2026
13/2 styrelse
29/5 Presidiet
12/6 styrelse kl 13–15.30, Tallviks kommunhus
Mötena hålls kl 9–12 på Kansliet, Storgatan 4 om inget annat anges.""",
}


def parse_days(text):
    parsed = KIND.as_json(KIND.rows(read_pasted_text(text), Context()))
    return [[tuple(day_json.values()) for day_json in parsed[name]] for name in ("meetings", "other_days")]


@pytest.mark.parametrize("way", CALENDAR_FORMATS)
def test_every_calendar_format_gives_the_same_days(way):
    assert parse_days(CALENDAR_FORMATS[way]) == [MEETINGS, [("2026-05-29", "Presidiet")]]


def test_several_days_in_a_line_and_a_meeting_over_two_days():
    meetings, others = parse_days(
        "Styrelsen 2026: 13/2, 24/4 och 18/9 kl 9–12, Teams\n"
        "11–12 juni styrelsemöte kl 12–13, Fjällgården\n"
        "6 feb Kallelse till styrelsemötet\n27 november kl 12–14 Julbord"
    )
    assert [meeting[0][5:] for meeting in meetings] == ["02-13", "04-24", "06-11", "09-18"]
    assert meetings[2] == ("2026-06-11", "12:00", "13:00", "Fjällgården", "2026-06-12")
    assert [title for _, title in others] == ["Kallelse till styrelsemötet", "Julbord"]


def test_missing_facts_are_not_guessed_and_cancelled_days_are_left_out():
    text = "tor 13 februari 2026 styrelse\n24 april 2026 kl 9–12 Styrelse, inställt"
    cancelled, invalid = KIND.rows(read_pasted_text(text), Context())
    assert cancelled.left_out
    assert "är en fredag" in invalid.faults["held_on"]
    assert set(invalid.faults) == {"held_on", "starts_at", "ends_at", "place"}


def build_icalendar(*events):
    body = "".join(f"BEGIN:VEVENT\n{event}\nEND:VEVENT\n" for event in events)
    return f"BEGIN:VCALENDAR\nVERSION:2.0\n{body}END:VCALENDAR\n"


def test_a_series_is_followed_in_swedish_time_with_its_exceptions():
    zone = "TZID=W. Europe Standard Time"
    meetings, _ = parse_days(
        build_icalendar(
            f"UID:a\nSUMMARY:Styrelse\n möte\nLOCATION:Kansliet\nDTSTART;{zone}:20260213T090000\n"
            f"DURATION:PT3H\nRRULE:FREQ=MONTHLY;INTERVAL=2;BYDAY=2FR;UNTIL=20260814T070000Z\n"
            f"EXDATE;{zone}:20260410T090000",
            f"UID:a\nRECURRENCE-ID;{zone}:20260612T090000\nSUMMARY:Styrelsemöte\nLOCATION:Teams\n"
            "DTSTART:20260615T110000Z\nDTEND:20260615T133000Z",
            "UID:b\nSUMMARY:Styrelsemöte\nSTATUS:CANCELLED\nDTSTART:20261015T110000",
        )
    )
    assert meetings == [
        ("2026-02-13", "09:00", "12:00", "Kansliet"),
        ("2026-06-15", "13:00", "15:30", "Teams"),
        ("2026-08-14", "09:00", "12:00", "Kansliet"),
    ]


def test_a_series_without_an_end_is_followed_through_next_year():
    _, others = parse_days(build_icalendar("SUMMARY:Bokslut\nDTSTART:20900131\nRRULE:FREQ=YEARLY"))
    assert [day for day, _ in others] == ["2090-01-31", "2091-01-31"]


@pytest.mark.parametrize("text", ["BEGIN:VCALENDAR\nBEGIN:VEVENT", build_icalendar("DTSTART:i morgon")])
def test_a_damaged_calendar_is_named(text):
    with pytest.raises(DomainError) as refused:
        parse_days(text)
    assert refused.value.code == "moving_in.damaged_calendar"


def test_overnight_meeting_that_does_not_name_the_board_is_doubted():
    rows = KIND.rows(
        read_pasted_text(
            "Ämne;Datum;Tid;Slutdatum;Plats\nHösten 2026;;;;\n"
            "Förbundet;17/9;12–13;18/9;Fjällgården\nFörbundet;ej bestämt;9–12;;Kansliet"
        ),
        Context(),
    )
    assert [(str(row["held_on"]), str(row["ends_on"])) for row in rows] == [("2026-09-17", "2026-09-18")]
    assert "inte att det är styrelsen" in rows[0].doubts[""]


def test_a_house_number_is_no_hour_and_a_counted_series_ends():
    meetings, _ = parse_days("13 februari 2026 Styrelse, Storgatan 4-6, kl 9-12")
    assert meetings == [("2026-02-13", "09:00", "12:00", "Storgatan 4-6")]
    _, others = parse_days(build_icalendar("SUMMARY:Lön\nDTSTART:20260125\nRRULE:FREQ=MONTHLY;COUNT=2"))
    assert [day for day, _ in others] == ["2026-01-25", "2026-02-25"]


def test_a_calendar_of_more_than_twenty_thousand_days_is_refused():
    events = ["SUMMARY:Lunch\nDTSTART:20260101\nRRULE:FREQ=DAILY;COUNT=200"] * 101
    with pytest.raises(DomainError, match="too_long"):
        parse_days(build_icalendar(*events))


@pytest.mark.parametrize(
    "text",
    [
        "Ämne;Datum;Tid;Plats\nStyrelsemöte;2026-02-13;9-12;Teams\nStyrelsemöte Finsam Norr;2026-03-13;9-12;Teams",
        "Ämne;Datum;Tid;Plats;Status\nStyrelsemöte;2026-02-13;9-12;Teams;Bokat\nStyrelsemöte;2026-03-13;9-12;Teams;",
    ],
    ids=["the name of an association that is not set up yet", "confirmed"],
)
def test_words_that_cast_no_doubt_on_a_meeting(text):
    rows = KIND.rows(read_pasted_text(text), Context())

    assert [(row.group, row.doubts, row.left_out) for row in rows] == [("meeting", {}, False)] * 2


def test_a_day_without_a_year_that_fits_nowhere_in_the_order_is_doubted():
    text = "Datum;Tid;Plats\n2026-01-13;9-12;Kansliet\n2026-11-13;9-12;Kansliet\n29 februari;9-12;Kansliet"

    rows = KIND.rows(read_pasted_text(text), Context())

    assert ["inte i ordning" in " ".join(row.doubts.values()) for row in rows] == [False, False, True]


def test_only_a_day_and_a_month_lack_a_year():
    assert [lacks_year(text) for text in ("29 februari", "2026-02-13", "ej bestämt")] == [True, False, False]


def test_a_week_number_is_not_taken_for_a_day():
    text = "Datum;Tid;Plats\n2026-01-13;9-12;Kansliet\nv. 12;9-12;Kansliet"

    rows = KIND.rows(read_pasted_text(text), Context())

    assert [row["held_on"] for row in rows] == [date(2026, 1, 13), None]
