"""A register is saved many cases at a time, with the same result as one by one."""

import sqlite3

import pytest
from sqlalchemy import select
from sqlalchemy.exc import OperationalError

from app.association.register import queries as register
from app.association.register.domain.case_numbers import build_counter_name
from app.association.register.models import Case
from app.association.register.services import records as register_records
from app.imports.existing_data.domain import drafts
from app.imports.existing_data.models import Move
from app.imports.existing_data.queries import load_import_context
from app.imports.existing_data.services import KINDS, progress, save, undo
from app.imports.existing_data.services import drafts as draft_services
from app.imports.existing_data.services import register as register_import
from app.imports.existing_data.services.file_reader import read_file
from app.kernel.core.settings import settings
from app.kernel.database import audit_log, counters, outages
from app.kernel.database.storage import get_storage
from tests.factories.grants import import_grant
from tests.factories.moving import upload_for_import
from tests.factories.people import create_world

FILE = """Dnr;Ärendemening;Datum;In/Ut;Från/Till;Innehåll;Avslutat;Sekretess
2015/1;Lokal;2015-01-05;In;Älvby kommun;Offert;2015-02-01;
2015/1;Lokal;2015-01-09;Ut;Älvby kommun;Svar;2015-02-01;
2015/2;Revision;2015-02-05;In;Revisorn;Rapport;;
2015/3;Resor;2015-03-05;In;Regionen;Fråga;;
2015/4;Personal;2015-04-05;In;Facket;Skrivelse;;OSL 39:1
2015/17;Avtal;2015-05-05;In;Regionen;Utkast;;
"""


def import_register(session):
    reading = read_file("diarium.csv", FILE.encode(), load_import_context(session), KINDS["register"])
    move = draft_services.add_to_draft(session, actor=None, readings=[reading])
    save.save_import(session, actor=None, move=move)
    return move


@pytest.mark.both_databases
def test_batched_cases_get_records_log_and_counters_and_can_be_undone(db_session, office, monkeypatch):
    monkeypatch.setattr(register_import, "_BATCH_SIZE", 2)

    move = import_register(db_session)

    cases = db_session.scalars(select(Case).order_by(Case.id)).all()
    assert [(case.number, case.state, bool(case.confidentiality_provision)) for case in cases] == [
        ("2015/1", "closed", False),
        ("2015/2", "open", False),
        ("2015/3", "open", False),
        ("2015/4", "open", True),
        ("2015/17", "open", False),
    ]
    entries = audit_log.list_entries(db_session, cases[0])[::-1]
    actions = [entry.action.partition(".")[2] for entry in entries]
    assert actions == ["open_case", "move_in", "close", "register_record", "register_record"]
    assert {entry.id for entry in entries} <= set(move.made["audit_entry"])
    assert len(audit_log.list_state_changes(db_session, cases[0])) == 1
    assert counters.get_last(db_session, build_counter_name(2015)) == 17
    with db_session.begin_nested() as attempt:
        record = register_records.register_record(db_session, actor=None, case_id=cases[0].id, content="Anteckning")
        assert record.serial == 3
        attempt.rollback()

    undo.undo_import(db_session, actor=None, move_id=move.id)

    assert register.list_case_numbers(db_session) == []
    assert counters.get_last(db_session, build_counter_name(2015)) == 0


@pytest.mark.sqlite_only
def test_a_long_import_blocks_others_on_sqlite(db_session, office, monkeypatch):
    upload_for_import(office, ("diarium.csv", FILE.encode()), kind="register")
    move = db_session.scalars(select(Move)).one()
    assert "får andra vänta" not in office.get(f"/forbundet/flytta-in/{move.id}").words

    monkeypatch.setattr(drafts, "MAX_SYNCHRONOUS_ROWS", 5)

    assert "får andra vänta" in office.get(f"/forbundet/flytta-in/{move.id}").words


def test_a_request_that_times_out_names_the_import_while_it_is_saved(app, db_session, office):
    locked = sqlite3.OperationalError("database is locked")
    locked.sqlite_errorcode = sqlite3.SQLITE_BUSY
    counter = progress.Progress(db_session, 1, 5000)
    for _ in range(1200):
        counter.advance()

    def explain():
        with app.test_request_context(method="POST", headers={"Accept": "application/json"}):
            error = OperationalError("BEGIN IMMEDIATE", (), locked)
            return app.make_response(app.handle_user_exception(error)).json["sentence"]

    assert explain() == "En import sparas just nu och har kommit till rad 1 200 av 5 000."
    db_session.commit()
    assert explain() == outages.DATABASE_LOCKED.words


def test_the_note_of_a_killed_import_is_passed_over(db_session):
    get_storage().write_note(".move-1", b"25 5000 0")

    assert (progress.count_done(1), progress.describe_running()) == (25, "")


def test_an_import_goes_on_and_stops_writing_its_note_when_that_fails(db_session):
    obstacle = settings().storage_dir / ".move-1"
    obstacle.mkdir(parents=True)
    counter = progress.Progress(db_session, 1, 5000)
    for _ in range(25):
        counter.advance()
    obstacle.rmdir()
    for _ in range(25):
        counter.advance()

    assert (counter.done, progress.count_done(1)) == (50, 0)


def import_cases(session, *rows):
    content = "\n".join([FILE.splitlines()[0], *(f"{row};In;Regionen;Brev;;" for row in rows)]).encode()
    reading = read_file("fler.csv", content, load_import_context(session), KINDS["register"])
    save.save_import(session, actor=None, move=draft_services.add_to_draft(session, actor=None, readings=[reading]))


def test_a_number_with_another_spelling_is_the_same_case_only_with_the_same_heading(db_session, office):
    import_register(db_session)

    import_cases(db_session, "2015-02;Revision;2015-02-05", "2015-03;Försäkringar;2015-03-09")

    headings = dict(db_session.execute(select(Case.number, Case.heading)).all())
    assert [headings.get(number) for number in ("2015-02", "2015/3", "2015-03")] == [None, "Resor", "Försäkringar"]


def test_the_register_names_a_case_that_came_with_its_initiative(db_session):
    initiative = import_grant(db_session, create_world(db_session), "Bron", {2016: 300_000})
    case = db_session.get_one(Case, initiative.case_id)
    case.heading = "Medfinansiering av Bron"
    import_cases(db_session, f"{case.number};{case.heading};2016-01-11")  # so that only the heading is new below

    import_cases(db_session, f"{case.number};Ansökan från Bron;2016-01-11")

    assert case.heading == "Ansökan från Bron"
