"""Export and import of later format additions: immediate attestation and corrections."""

import json
from dataclasses import replace

from sqlalchemy import select

from app.kernel.database.exchange.transfer import export_file
from app.meetings.corrections.models import Correction
from app.meetings.minutes import exchange
from app.meetings.minutes.exchange import MEETING
from tests.factories import cycle, immediately
from tests.integration.meetings.corrections.test_correction import sign_correction
from tests.integration.meetings.minutes.exchange_help import reset_database


def export_round_trip(app, session, database) -> tuple[bytes, bytes]:
    session.commit()
    first = exchange.export_meeting(session, cycle.HELD)
    session = reset_database(app, session, database)
    exchange.import_meeting(session, actor=None, content=first)
    session.commit()
    return first, exchange.export_meeting(session, cycle.HELD)


def test_immediately_attested_paragraph_survives_export_and_import(app, db_session, shared_database, world):
    immediately.create_attested_paragraph(db_session, world)

    first, second = export_round_trip(app, db_session, shared_database)

    assert first == second
    document = json.loads(first)
    [paragraph_version] = document["versions"]
    assert document["paragraphs"][paragraph_version["paragraph"] - 1]["heading"] == immediately.HEADING
    assert len(paragraph_version["attestations"]) == len(paragraph_version["signers"]) > 0


def test_correction_survives_export_and_import(app, db_session, shared_database, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    correction = sign_correction(db_session, world, meeting)
    original_values = (
        correction.number,
        correction.was,
        correction.should_be,
        correction.made_by,
        correction.sha256,
        correction.assurance,
    )

    first, second = export_round_trip(app, db_session, shared_database)

    assert first == second
    imported = db_session.scalars(select(Correction)).one()
    assert original_values == (
        imported.number, imported.was, imported.should_be, imported.made_by, imported.sha256,
        imported.assurance
    )  # fmt: skip


def test_meeting_without_later_features_has_todays_version_and_not_their_keys(db_session, world):
    cycle.create_summoned_meeting(db_session, world)

    document = json.loads(exchange.export_meeting(db_session, cycle.HELD))

    assert document["version"] == MEETING.version
    assert "corrections" not in document
    assert "ruling" not in document["agenda"][0]


def test_later_case_and_person_fields_are_omitted_when_empty(db_session, world):
    meeting = cycle.create_summoned_meeting(db_session, world)
    later = {"case_file.counterpart": 2, "person.telephone": 2}
    form = replace(MEETING, later=MEETING.later | later)

    document = json.loads(export_file(db_session, form, meeting))

    assert [case for case in document["cases"] if "counterpart" in case] == []
    telephones = [person["telephone"] for person in document["people"] if "telephone" in person]
    assert "" not in telephones
