"""Export and import of later format additions: immediate attestation and corrections."""

from __future__ import annotations

import json
from dataclasses import replace

from sqlalchemy import select

from app.kernel.database.exchange.transfer import export_file
from app.meetings.corrections.models import Correction
from app.meetings.minutes import exchange
from app.meetings.minutes.exchange import MEETING
from tests.factories import cycle, immediately
from tests.integration.meetings.corrections.test_correction import correct
from tests.integration.meetings.minutes.exchange_help import emptied


def moved(app, session, database) -> tuple[bytes, bytes]:
    session.commit()
    first = exchange.export_meeting(session, cycle.HELD)
    session = emptied(app, session, database)
    exchange.import_meeting(session, actor=None, content=first)
    session.commit()
    return first, exchange.export_meeting(session, cycle.HELD)


def test_a_paragraph_attested_at_once_survives_the_move(app, db_session, shared_database, world):
    immediately.attested(db_session, world)

    first, second = moved(app, db_session, shared_database)

    assert first == second
    document = json.loads(first)
    assert document["version"] == 3
    [alone] = document["versions"]
    assert document["paragraphs"][alone["paragraph"] - 1]["heading"] == immediately.HEADING
    assert len(alone["attestations"]) == len(alone["signers"]) > 0


def test_a_rattelse_survives_the_move(app, db_session, shared_database, world):
    meeting, _ = cycle.attested(db_session, world)
    made = correct(db_session, world, meeting)
    said = (made.number, made.was, made.should_be, made.made_by, made.sha256, made.assurance)

    first, second = moved(app, db_session, shared_database)

    assert first == second
    assert json.loads(first)["version"] == 3
    there = db_session.scalars(select(Correction)).one()
    assert said == (
        there.number, there.was, there.should_be, there.made_by, there.sha256, there.assurance
    )  # fmt: skip


def test_who_knows_only_the_first_version_reads_a_meeting_without_them(db_session, world):
    cycle.summoned(db_session, world)

    document = json.loads(exchange.export_meeting(db_session, cycle.HELD))

    assert document["version"] == 1
    assert "corrections" not in document
    assert "ruling" not in document["agenda"][0]


def test_what_cases_and_people_got_later_is_left_out_when_it_says_nothing(db_session, world):
    meeting = cycle.summoned(db_session, world)
    later = {"case_file.counterpart": 2, "person.telephone": 2}
    form = replace(MEETING, later=MEETING.later | later)

    document = json.loads(export_file(db_session, form, meeting))

    assert [one for one in document["cases"] if "counterpart" in one] == []
    told = [one["telephone"] for one in document["people"] if "telephone" in one]
    assert "" not in told
    assert document["version"] == (2 if told else 1)
