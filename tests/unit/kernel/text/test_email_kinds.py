"""What a message's headers and parts say that it is."""

import struct
from datetime import UTC, datetime
from uuid import UUID

import pytest

from app.kernel.text.emails import read_message, reports
from tests.support.emails import build_compound_file, build_eml, build_msg, build_storage
from tests.support.post import build_bounce, build_calendar_mail, with_headers

EXCHANGE_RULE = {"Auto_Submitted": "auto-generated", "X_MS_Exchange_Inbox_Rules_Loop": "Asa@kommun.example"}


@pytest.mark.parametrize(
    ("headers", "values", "kind"),
    [
        ({"Auto_Submitted": "Auto-Replied (vacation)"}, {}, "automatic"),
        ({"X_Autoreply": "yes"}, {}, "automatic"),
        (EXCHANGE_RULE, {}, "automatic"),
        (EXCHANGE_RULE, {"subject": "VB: Remiss"}, "letter"),
        (EXCHANGE_RULE, {"sender": "bo@region.example"}, "letter"),
        ({"Auto_Submitted": "auto-generated"}, {}, "letter"),
        ({"Auto_Submitted": "auto-replied"}, {"files": {"Kvitto.txt": b"1"}}, "letter"),
        ({"Auto_Submitted": "auto-replied"}, {"sender": "mailer-daemon@post.example"}, "letter"),
        ({}, {"subject": "Autosvar: Kallelse"}, "letter"),
        ({"X_Failed_Recipients": "bo@region.example"}, {}, "bounce"),
    ],
)
def test_only_headers_make_a_reply_automatic(headers, values, kind):
    assert read_message(with_headers(build_eml(**values), **headers)).kind == kind


@pytest.mark.parametrize("returned", ["text/rfc822-headers", "message/rfc822"])
def test_a_bounce_names_the_message_and_the_address(returned):
    bounce = read_message(build_bounce("<1@klubba>", "Bo@region.example", returned=returned))

    assert [(failure.address, failure.status) for failure in bounce.failures] == [("bo@region.example", "5.1.1")]
    assert reports.list_returned_ids(bounce) == ["<1@klubba>"]


@pytest.mark.parametrize(("action", "address"), [("expired", "bo@region.example"), ("", ""), ("unheard-of", "")])
def test_any_report_but_a_delay_or_a_delivery_is_a_bounce(action, address):
    bounce = read_message(build_bounce("<1@klubba>", "bo@region.example", action=action))

    assert (bounce.kind, [failure.address for failure in bounce.failures]) == ("bounce", [address])


@pytest.mark.parametrize("action", ["delayed", "Delivered", "relayed"])
def test_a_delay_is_no_bounce(action):
    assert read_message(build_bounce("<1@klubba>", "bo@region.example", action=action)).kind == "automatic"


@pytest.mark.parametrize(
    ("lines", "time"),
    [
        (["DTSTART:20270211T080000Z", "DTEND:20270211T100000Z"], "2027-02-11 kl. 09.00–11.00"),
        (["DTSTART;TZID=W. Europe Standard Time:20270611T080000", "DURATION:PT1H"], "2027-06-11 kl. 08.00–09.00"),
        (["DTSTART:20270211T080000", "DTEND:20270212T120000"], "2027-02-11 kl. 08.00 – 2027-02-12 kl. 12.00"),
        (["DTSTART;VALUE=DATE:20270211", "DTEND;VALUE=DATE:20270213"], "2027-02-11 – 2027-02-12"),
        (["DTSTART;VALUE=DATE:20270211", "RRULE:FREQ=WEEKLY"], "2027-02-11, återkommande"),
    ],
)
def test_an_invitation_shows_its_time_and_place(lines, time):
    headers = dict(read_message(build_calendar_mail("REQUEST", "UID:1", r"LOCATION:Åsen\, plan 2", *lines)).headers)

    assert (headers["Mötets tid"], headers["Mötets plats"]) == (time, "Åsen, plan 2")


def test_a_damaged_invitation_is_only_a_file():
    message = read_message(build_calendar_mail("REQUEST", "DTSTART:snart"))

    assert (message.event, len(message.files)) == (None, 1)


def test_outlooks_calendar_item_is_read_through_its_map_of_names():
    start = datetime(2027, 2, 11, 8, tzinfo=UTC)
    names = {
        "__substg1.0_00020102": bytes(16) + UUID("00062002-0000-0000-c000-000000000046").bytes_le,
        "__substg1.0_00030102": struct.pack("<" + "IHH" * 3, 0x8208, 3 << 1, 0, 0x820D, 4 << 1, 1, 0x8208, 4 << 1, 2),
    }
    item = build_storage({0x001A: "IPM.Appointment", 0x8000: "Annat", 0x8001: start, 0x8002: "Åsen"})

    event = read_message(build_compound_file(item | {"__nameid_version1.0": names})).event

    assert (event.start, event.place) == (start, "Åsen")


@pytest.mark.parametrize(("creator", "address"), [("Maj Ek", "maj@forbund.example"), ("Bo Lind", "")])
def test_the_creators_address_is_the_senders_only_if_they_are_one(creator, address):
    content = build_msg(
        {0x0C1A: "Maj Ek", 0x0C1F: "/O=EXCHANGE/CN=MAJ", 0x3FF8: creator, 0x5D0A: "maj@forbund.example"}
    )

    assert read_message(content).sender.email == address
