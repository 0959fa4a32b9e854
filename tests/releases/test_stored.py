"""What every release stored opens whole: rows, seals, files, pages and Word documents."""

import hashlib
import io
import json
import re
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from datetime import date, datetime
from pathlib import Path
from typing import Any

import lxml.html
import pytest
from docx import Document
from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy import select
from sqlalchemy.orm import Session
from werkzeug.test import TestResponse

from app.association.accounts.models import User
from app.association.organisation.models import Body, MemberOrganisation
from app.association.register.models import Record
from app.decisions.matters.queries import list_signed
from app.finance.books import queries as books
from app.finance.budget.domain.amendments import compute_digest
from app.finance.budget.models import Budget
from app.finance.budget.queries import load_plan
from app.funding.casework import exchange as of_applications
from app.funding.payments.queries import list_payments, list_with_missing_payments
from app.funding.reports.queries.schedules import list_schedules
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_applicant, is_office
from app.kernel.core.days import MeetingDate
from app.kernel.database import db
from app.kernel.ops import backup, backup_database, schema
from app.meetings.minutes import exchange as of_minutes
from tests.browser import samples
from tests.releases import facts_of_the_log
from tests.support import people, releases
from tests.support.installations import empty_app, run

pytestmark = pytest.mark.slow
WORD = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
OTHER_WAY = pytest.mark.thorough(reason="CI opens the same pages on PostgreSQL, and upgrades SQLite in test_upgrade.py")
WAYS = [  # where a backup was taken, and where it is put back
    pytest.param(("sqlite", "sqlite"), id="sqlite", marks=OTHER_WAY),
    pytest.param(("postgresql", "postgresql"), id="postgresql", marks=pytest.mark.postgres),
    pytest.param(("sqlite", "postgresql"), id="moved", marks=[pytest.mark.postgres, OTHER_WAY]),
]


@pytest.fixture(params=releases.EACH)
def unpacked(request: pytest.FixtureRequest, tmp_path: Path) -> Path:
    """What a release stored."""
    return releases.unpack(request.param, tmp_path / "release")


@pytest.fixture(params=WAYS)
def restored(request: pytest.FixtureRequest, unpacked: Path, tmp_path: Path) -> Iterator[tuple[Flask, backup.Manifest]]:
    """Today's program on the backup of a release, at the moment when that was taken."""
    taken_on, kind = request.param
    copy = unpacked / f"backup-{taken_on}"
    with empty_app(kind, tmp_path) as app:
        app.testing = True  # or the notice board is asked for at its public address
        cli_result = run(app, "restore", copy, "--verify")
        # A release's SECRET_KEY is not kept, so its authenticator apps are the one thing lost.
        marked = re.findall(r"^(STOPP|VARNING|FEL) +(\w+)", cli_result.output, re.MULTILINE)
        assert (cli_result.exit_code, marked) == (0, [("STOPP", "Kodappar")]), cli_result.output
        assert cli_result.output.strip().endswith("Allt annat är som det lämnades.")  # also the seal
        manifest = backup.read_manifest(copy)
        with clock.frozen_at(datetime.fromisoformat(manifest.taken_at)):
            yield app, manifest


def everybody(app: Flask) -> list[tuple[Actor, FlaskClient]]:
    """Sign in everyone who may, the office first."""
    with app.app_context(), Session(db.engine()) as session:
        users = session.scalars(select(User).order_by(User.id)).all()
        clients = [app.test_client() for _ in users]
        return [(people.sign_in(session, client, user), client) for user, client in zip(users, clients, strict=True)]


def assert_release_1_is_not_misread(session: Session) -> None:
    """Release 1 had neither reports nor payments; that must not read as late or as unpaid."""
    periods = [period for schedule in list_schedules(session) for period in schedule.periods]
    assert periods
    assert [period for period in periods if period.is_late(date(2026, 1, 1))] == []
    unknown = [initiative.name for initiative in list_with_missing_payments(session)]
    assert unknown == ["Stegen vidare", "Vägen vidare"]


def assert_budgets_keep_their_versions(session: Session) -> None:
    """A ruling that a release stored names a budget by its number and one checksum."""
    budgets = session.scalars(select(Budget)).all()
    assert budgets
    for budget in budgets:
        assert budget.digest_at_upgrade == compute_digest(load_plan(session, budget), budget.comment)


def assert_payments_and_reports_are_kept(session: Session, unpacked: Path) -> None:
    """Today's queries must give what plain SQL finds in the database that the release stored."""
    with closing(sqlite3.connect(unpacked / "backup-sqlite/database.sqlite3")) as stored:
        stored_payments = stored.execute(
            """SELECT i.name, p.paid_on, sum(part.ore) FROM initiative AS i
            JOIN payment AS p ON p.initiative_id = i.id
            JOIN payment_part AS part ON part.payment_id = p.id GROUP BY p.id"""
        ).fetchall()
        stored_reports = stored.execute(
            """SELECT i.name, r.due_on, r.state FROM initiative AS i
            JOIN progress_report AS r ON r.initiative_id = i.id"""
        ).fetchall()
    assert len(stored_payments) >= 13
    assert len(stored_reports) >= 20

    schedules = list_schedules(session)
    assert sorted(stored_payments) == sorted(
        (schedule.initiative.name, str(payment.paid_on), payment.ore)
        for schedule in schedules
        for payment in list_payments(session, schedule.initiative)
    )
    assert sorted(stored_reports) == sorted(
        (schedule.initiative.name, str(period.due_on), period.state.value)
        for schedule in schedules
        for period in schedule.periods
        if period.state
    )
    periods = [period for schedule in schedules for period in schedule.periods]
    assert [period for period in periods if period.is_late(date(2026, 1, 1))] == []
    assert list_with_missing_payments(session) == []  # and nobody is asked to enter them again


def assert_comparison_figures_are_kept(session: Session) -> None:
    """The year before the first file was over when that was made, so it is still shown."""
    first_year, _ = books.find_first_years(session)
    assert books.find_outcome(session, first_year - 1).compared


def assert_paragraphs_have_their_records(session: Session) -> None:
    """Migration 046 links by file and order; the record's own words must name the same §."""
    records = session.scalars(select(Record).where(Record.content.startswith("Beslut §"))).all()
    signed = [
        signed_paragraph
        for case_id in {record.case_id for record in records}
        for signed_paragraph in list_signed(session, case_id)
    ]
    assert len(signed) >= 10
    assert {record.id: record.content for record in records} == {
        signed_paragraph.record_id: (
            f"Beslut {signed_paragraph.paragraph_label}, {signed_paragraph.body_name} {signed_paragraph.meeting_on:%F}"
        )
        for signed_paragraph in signed
    }


def test_backup_of_every_release_restores_completely(restored: tuple[Flask, backup.Manifest], unpacked: Path):
    app, manifest = restored
    is_before_1_0 = (manifest.schema or "") < "082"
    with app.app_context(), db.engine().connect() as connection:
        row_counts = backup_database.count_rows(connection)
        if is_before_1_0:  # the upgrade makes an initiative of each own project
            row_counts["initiative"] -= connection.exec_driver_sql(
                "SELECT count(*) FROM activity WHERE application_id IS NULL"
            ).scalar_one()
        assert schema.current_revision(connection) == schema.head_revision()
    assert manifest.seal
    assert len(manifest.files) > 100
    assert {table: row_counts.get(table) for table in manifest.rows} == manifest.rows
    with app.app_context(), db.new_session(read_only=True) as session:
        if manifest.schema:  # release 1 recorded none
            assert_payments_and_reports_are_kept(session, unpacked)
            assert_comparison_figures_are_kept(session)
        else:
            assert_release_1_is_not_misread(session)
        if manifest.schema and is_before_1_0:
            assert_budgets_keep_their_versions(session)
        assert_paragraphs_have_their_records(session)
        if is_before_1_0:
            facts_of_the_log.assert_answers_agree(session, unpacked / "backup-sqlite/database.sqlite3")
    audited = run(app, "audit", "decisions")
    assert (audited.exit_code, audited.output) == (0, "")

    assert_corrections_and_delegations_print_as_stored(app, unpacked)
    responses = opened(app)
    assert [path for path, response in responses.items() if response.status_code >= 500] == []
    ok_responses = [response for response in responses.values() if response.status_code == 200]
    assert len(ok_responses) > len(responses) / 2  # the others are of another state, or taken down
    documents = [response for response in ok_responses if response.mimetype == WORD]
    assert len(documents) > 50
    assert all(Document(io.BytesIO(response.data)).element.body is not None for response in documents)


def assert_corrections_and_delegations_print_as_stored(app: Flask, unpacked: Path) -> None:
    """Their pages have the words, and their Word files the bytes, that the release's database has."""
    with closing(sqlite3.connect(unpacked / "backup-sqlite" / "database.sqlite3")) as stored:
        corrections = stored.execute(
            """SELECT m.held_on, c.number, f.sha256, f.data FROM correction AS c
            JOIN meeting AS m ON m.id = c.meeting_id JOIN file_version AS f ON f.id = c.file_version_id"""
        ).fetchall()
        delegations = stored.execute(
            """SELECT d.id, f.sha256, f.data FROM delegated_decision AS d
            JOIN file_version AS f ON f.id = d.file_version_id"""
        ).fetchall()
    assert (len(corrections), len(delegations)) == (1, 2)
    office = next(client for actor, client in everybody(app) if is_office(actor, None))

    def assert_prints(page: str, file: str, sha256: str, texts: list[str]) -> None:
        words = " ".join(lxml.html.fromstring(office.get(page).text).text_content().split())
        assert [text for text in texts if " ".join(text.split()) not in words] == []
        with office.get(file) as response:
            assert hashlib.sha256(response.data).hexdigest() == sha256

    for day, number, sha256, data in corrections:
        page, printed = f"/sammantraden/{day}/rattelser/{number}", json.loads(data)
        assert_prints(
            page, f"{page}.docx", sha256, [printed["mening"], printed["skal"], *printed["underskrift"].values()]
        )
    for number, sha256, data in delegations:
        page, printed = f"/delegationsbeslut/{number}", json.loads(data)
        assert_prints(
            page, f"{page}/beslut.docx", sha256, [printed["beslutsfattare"], printed["stod"], *printed["att"]]
        )


def opened(app: Flask) -> dict[str, TestResponse]:
    """Request every sample page as a permitted user, or anonymously; map path to response."""
    signed_in, responses = [*everybody(app), (None, app.test_client())], {}
    for address in samples.list_sample_urls(app):
        permission = app.view_functions[address.endpoint].permission  # test_rights.py tries it
        missing = False
        for actor, client in signed_in:
            # What is not there for the office can only be an applicant's own.
            if actor and (not permission.allows(actor) or (missing and not is_applicant(actor, None))):
                continue
            with client.get(address.path) as response:
                response.get_data()  # and let the file go that it may come from
            responses[address.path] = response
            if not 400 <= response.status_code < 500 and "/logga-in" not in (response.location or ""):
                break
            missing |= response.status_code in {404, 410} and is_office(actor, None)
    return responses


def lost(old: Any, new: Any, place: str = "") -> Iterator[str]:
    """Yield each value of the old JSON that the new one lacks; the new one may hold more."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            yield from lost(value, new.get(key), f"{place}.{key}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for number, (old_element, new_element) in enumerate(zip(old, new, strict=True)):
            yield from lost(old_element, new_element, f"{place}[{number}]")
    elif old != new and place not in {".format", ".version"}:
        yield f"{place}: {old!r} became {new!r}"


def test_export_files_of_every_release_import_without_loss(unpacked: Path, app: Flask, db_session: Session):
    with closing(sqlite3.connect(unpacked / "backup-sqlite/database.sqlite3")) as stored:
        bodies = stored.execute("SELECT name, kind FROM body").fetchall()
        members = stored.execute("SELECT name, party_type, position FROM member_organisation")
        db_session.add_all(Body(name=name, kind=kind) for name, kind in bodies)
        db_session.add_all(
            MemberOrganisation(name=name, party_type=kind, position=position)
            for name, kind, position in members.fetchall()
        )
    db_session.commit()
    application = (unpacked / "application.json").read_bytes()
    (meeting,) = unpacked.glob("meeting-*.json")
    day = MeetingDate.from_slug(meeting.stem.removeprefix("meeting-"))

    imported = of_applications.import_application(db_session, actor=None, content=application)
    name = imported.name
    db_session.commit()
    of_minutes.import_meeting(db_session, actor=None, content=meeting.read_bytes())
    db_session.commit()

    exported = of_applications.export_application(db_session, name)
    assert list(lost(json.loads(application), json.loads(exported))) == []
    exported = of_minutes.export_meeting(db_session, day)
    assert list(lost(json.loads(meeting.read_bytes()), json.loads(exported))) == []
