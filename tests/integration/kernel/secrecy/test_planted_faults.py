"""The markers find a fault at each door, a new source, and what a person has let out."""

from types import SimpleNamespace

import pytest
from sqlalchemy import Column, MetaData, Table, Text

from app.association.register.models import Case
from app.kernel.database import db, holds, secrecy
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.mail import outbox
from app.records.record_requests.services import answers
from tests.integration.kernel.secrecy.journey import Journey
from tests.integration.kernel.secrecy.markers import Door
from tests.integration.kernel.secrecy.sources import SCENARIOS, find_source_columns

pytestmark = [pytest.mark.slow, pytest.mark.sqlite_only]


def prepare(app, session, clock) -> Journey:
    """Mark a case with a record and two decisions, and stop before the summons."""
    journey = Journey(app, session, clock, [SCENARIOS["case-betweenmeetings-first"]])
    journey.prepare()
    return journey


def list_leaks(journey: Journey) -> set[tuple[Door, str]]:
    return {(leak.door, leak.marker.text) for leak in journey.markers.leaks}


def test_an_outbox_that_does_not_ask_is_caught(app, db_session, clock, monkeypatch):
    blind = SimpleNamespace(list_grounds_of=lambda *_: [], map_file_grounds=lambda *_: {})
    monkeypatch.setattr(outbox, "secrecy", blind)

    journey = prepare(app, db_session, clock)

    assert (Door.OUTBOX, "per capsulam heading") in list_leaks(journey)


def test_a_careless_public_page_that_nothing_links_to_is_caught(make_app, clock):
    app = make_app()

    @app.get("/slarv/<int:case_id>")
    @requires(PUBLIC)
    def careless(case_id):
        return db.or_404(db.session().get(Case, case_id)).heading

    with app.app_context():
        journey = prepare(app, db.session(), clock)
        journey.outside.read_the_web()

    assert list_leaks(journey) == {(Door.WEB, "case heading")}


def test_a_release_that_does_not_ask_is_caught(app, db_session, clock, monkeypatch):
    journey = prepare(app, db_session, clock)
    monkeypatch.setattr(answers, "list_findings", lambda *_: [])
    monkeypatch.setattr(answers.secret_files, "find_approval", lambda *_: secrecy.Approval(("",)))

    journey.release_records()

    assert {(Door.RELEASE, "record's file contents"), (Door.RELEASE, "delegated att-sats")} <= list_leaks(journey)


def test_a_marker_leaves_where_a_person_gave_a_reason_and_only_there(app, db_session, clock):
    journey = prepare(app, db_session, clock)
    journey.release_records()
    assert list_leaks(journey) == set()

    journey.release_records(reason="Prövat: den som frågar är den som uppgifterna gäller.")
    journey.outside.read_the_web()

    assert (Door.RELEASE, "record's file contents") in list_leaks(journey)
    assert {door for door, _ in list_leaks(journey)} == {Door.RELEASE}


def test_a_new_source_is_found_by_its_name_or_its_label():
    metadata = MetaData()
    labelled = Column("ground", Text, info=holds.typed("Grund för sekretess"))
    Table("note", metadata, Column("is_confidential", Text), labelled, Column("text", Text))

    assert find_source_columns(metadata) == {"note.is_confidential", "note.ground"}
