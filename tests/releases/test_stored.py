"""What every release stored opens whole: rows, seals, files, pages and Word documents."""

from __future__ import annotations

import io
import json
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from datetime import date, datetime
from pathlib import Path
from typing import Any

import pytest
from docx import Document
from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy import select
from sqlalchemy.orm import Session
from werkzeug.test import TestResponse

from app import create_app
from app.accounts.models import User
from app.applications import exchange as of_applications
from app.association.models import Body, MemberOrganisation
from app.economy.queries import payments_missing
from app.kernel import audit, backup, backup_database, clock, db
from app.minutes import exchange as of_minutes
from app.reports.queries import every_schedule
from tests.browser import samples
from tests.conftest import settings_for
from tests.support import people, postgres, releases
from tests.support.database import create_postgresql

pytestmark = pytest.mark.slow
WORD = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
KINDS = ["sqlite", pytest.param("postgresql", marks=pytest.mark.postgres)]


@pytest.fixture(params=releases.ALL, ids=lambda path: path.name)
def unpacked(request: pytest.FixtureRequest, tmp_path: Path) -> Path:
    """What a release stored."""
    return releases.unpack(request.param, tmp_path / "release")


@pytest.fixture(params=KINDS)
def restored(
    request: pytest.FixtureRequest, unpacked: Path, tmp_path: Path
) -> Iterator[tuple[Flask, backup.Manifest]]:
    """Today's program on the backup of a release, at the moment when that was taken."""
    url = f"sqlite:///{tmp_path}/restored.sqlite3"
    if request.param == "postgresql":
        if not postgres.available():
            pytest.skip(postgres.MISSING)
        url = create_postgresql("restored")
    app = create_app(settings_for(url, tmp_path))
    app.testing = True  # or the notice board is asked for at its public address
    with app.app_context():
        manifest = backup.restore(
            db.engine(), tmp_path / "files", unpacked / f"backup-{request.param}"
        )
    with clock.stopped_at(datetime.fromisoformat(manifest.taken_at)):
        yield app, manifest
    app.extensions["engine"].dispose()


def everybody(app: Flask) -> list[FlaskClient]:
    """Sign in everyone who may, the office first; the last one is nobody."""
    clients = []
    with app.app_context(), Session(db.engine()) as session:
        for user in session.scalars(select(User).order_by(User.id)).all():
            client = app.test_client()
            people.sign_in(session, client, user)
            clients.append(client)
    return [*clients, app.test_client()]


def test_a_backup_opens_whole(restored: tuple[Flask, backup.Manifest]):
    app, manifest = restored
    with app.app_context(), db.engine().connect() as connection:
        found = backup_database.rows(connection)
    assert {table: found.get(table) for table in manifest.rows} == manifest.rows
    with app.app_context(), db.new_session(read_only=True) as session:
        report = audit.verify(session)
        # Nobody is late with a report that the release could not take.
        owed = [one for own in every_schedule(session) for one in own.periods]
        unknown = payments_missing(session)
    assert owed
    assert unknown  # and no grant from then reads as if nothing had been paid
    assert not [one for one in owed if one.late(date(2026, 1, 1))]
    assert not report.findings
    assert report.head is not None
    assert report.head.sha256 == manifest.seal

    if app.extensions["engine"].dialect.name == "sqlite":  # pages are the same on both
        answers = opened(app)
        assert [path for path, answer in answers.items() if answer.status_code >= 500] == []
        whole = [answer for answer in answers.values() if answer.status_code == 200]
        assert len(whole) > len(answers) / 2  # the others are of another state, or taken down
        documents = [answer for answer in whole if answer.mimetype == WORD]
        assert len(documents) > 50
        assert all(
            Document(io.BytesIO(answer.data)).element.body is not None for answer in documents
        )


def opened(app: Flask) -> dict[str, TestResponse]:
    """Open every page as somebody who may, or else as nobody; return the answers by address."""
    clients, answers = everybody(app), {}
    for address in samples.addresses(app):
        for place, client in enumerate(clients):
            with client.get(address.path) as answer:
                answer.get_data()  # and let the file go that it may come from
            answers[address.path] = answer
            if answer.status_code < 400 and "/logga-in" not in (answer.location or ""):
                if place < len(clients) - 1:
                    clients.insert(0, clients.pop(place))  # who may see this may see the next
                break
    return answers


def lost(old: Any, new: Any, place: str = "") -> Iterator[str]:
    """Yield what stood in a file and does not stand in a newer one; that may hold more."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            yield from lost(value, new.get(key), f"{place}.{key}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for number, (one, other) in enumerate(zip(old, new, strict=True)):
            yield from lost(one, other, f"{place}[{number}]")
    elif old != new and place not in {".format", ".version"}:
        yield f"{place}: {old!r} became {new!r}"


def test_exchanged_files_are_read_whole(unpacked: Path, app: Flask, db_session: Session):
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
    day = date.fromisoformat(meeting.stem.removeprefix("meeting-"))

    made = of_applications.import_application(db_session, actor=None, content=application)
    name = made.name
    db_session.commit()
    of_minutes.import_meeting(db_session, actor=None, content=meeting.read_bytes())
    db_session.commit()

    again = of_applications.export_application(db_session, name)
    assert list(lost(json.loads(application), json.loads(again))) == []
    again = of_minutes.export_meeting(db_session, day)
    assert list(lost(json.loads(meeting.read_bytes()), json.loads(again))) == []
