"""Outages of real disks and databases get an accurate explanation."""

from __future__ import annotations

import errno
import os
import socket
import sqlite3
from contextlib import closing

import pytest
from sqlalchemy import text
from sqlalchemy.exc import OperationalError, SQLAlchemyError

from app.kernel.core.actor import Role
from app.kernel.database import db, outages
from app.kernel.database.storage import get_storage
from app.kernel.http.authz import PUBLIC, SIGNED_IN, requires
from app.kernel.jobs import worker
from tests.conftest import browser_of
from tests.support import people, postgres
from tests.support.database import create_postgresql, drop_postgresql

UPGRADE = "uppgradering"


@pytest.fixture
def small(make_app):
    """An application with a page that saves a file, and one that asks the database anything."""
    app = make_app()
    with app.app_context():
        people.make_association(db.session())
        db.session().commit()

    @requires(SIGNED_IN)
    def keep() -> str:
        get_storage().put(b"handling")
        return "sparat"

    @requires(PUBLIC)
    def ask(words: str) -> str:
        db.session().execute(text(words))
        return "svar"

    app.add_url_rule("/behall", "keep", keep, methods=["POST"])
    app.add_url_rule("/fraga/<words>", "ask", ask)
    return app


def refuse_with(monkeypatch, number):
    """Make ``os.fsync`` fail with this errno."""

    def refuse(_handle):
        raise OSError(number, os.strerror(number))

    monkeypatch.setattr(os, "fsync", refuse)


@pytest.mark.parametrize(
    ("number", "everybody", "office"),
    [
        (errno.ENOSPC, "ingen plats kvar", "Disken är full."),
        (errno.EROFS, "kan inte spara på sin disk", "Disken går bara att läsa."),
        (errno.EACCES, "kan inte spara på sin disk", "Programmet får inte läsa eller skriva där."),
    ],
)
def test_a_disk_that_refuses_is_told_to_each_as_they_need_it(
    small, monkeypatch, number, everybody, office
):
    with small.app_context():
        pages = {}
        for role in (Role.DIRECTOR, Role.REGULAR):
            browser = browser_of(small, db.session())
            people.sign_in(db.session(), browser, role)
            with monkeypatch.context() as patch:
                refuse_with(patch, number)
                answer = browser.post("/behall", headers={"Accept": "text/html"})
            assert answer.status_code == 503
            pages[role] = answer.text

    for page in pages.values():
        assert everybody in page
        assert UPGRADE not in page
    assert office in pages[Role.DIRECTOR]
    assert "Hör av dig till förbundets kansli" not in pages[Role.DIRECTOR]
    assert office not in pages[Role.REGULAR]
    assert "Hör av dig till förbundets kansli" in pages[Role.REGULAR]


def test_tables_of_another_version_are_not_called_a_closed_service_for_minutes(small):
    answer = small.test_client().get("/fraga/SELECT * FROM finns_inte")

    assert answer.status_code == 503
    assert "db upgrade" in answer.text


def test_a_program_that_asks_wrongly_is_our_own_fault(small):
    assert small.test_client().get("/fraga/SELEKTERA").status_code == 500


@pytest.fixture
def unserved(make_app):
    """Yield an app whose database port has no listener."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))  # ours, and nobody listens
        port = held.getsockname()[1]
        yield make_app(database_url=f"postgresql+psycopg://klubba@127.0.0.1:{port}/klubba")


def test_a_database_that_nobody_serves_says_so(unserved):
    answer = unserved.test_client().get("/")

    assert answer.status_code == 503
    assert "databasservern är igång" in answer.text


def test_the_worker_says_once_in_a_line_what_every_round_meets(unserved, caplog):
    settings = unserved.extensions["settings"]
    with unserved.app_context():
        for _round in range(2):
            worker.run_round(settings, worker.create_mailer(settings))

    (line,) = caplog.records
    assert "databasservern är igång" in line.getMessage()
    assert "\n" not in line.getMessage()
    assert line.exc_info is None


@pytest.mark.postgres
def test_a_server_that_lets_nobody_in_is_not_called_silent(make_app):
    """PostgreSQL gives no error code while connecting, only a message."""
    answer = make_app(database_url=postgres.url("finns_inte")).test_client().get("/")

    assert answer.status_code == 503
    assert "Rätta användare, lösenord och databasens namn" in answer.text


def test_a_database_that_another_program_holds_is_busy(make_app, tmp_path, monkeypatch):
    monkeypatch.setattr(db, "PRAGMAS", ("busy_timeout=1",))
    file = tmp_path / "k.sqlite3"
    app = make_app(database_url=f"sqlite:///{file}")
    with closing(sqlite3.connect(file, isolation_level=None)) as other:
        other.execute("BEGIN EXCLUSIVE")
        answer = app.test_client().get("/")

    assert answer.status_code == 503
    assert "Databasen är låst." in answer.text


def test_what_people_wrote_does_not_follow_a_fault_into_the_log(small, caplog):
    small.test_client().get("/fraga/SELECT 'ett brev' FROM finns_inte")

    assert "Databasen saknar något" in caplog.text
    assert not any(isinstance(r.exc_info, SQLAlchemyError) for r in caplog.records)
    assert "ett brev" not in caplog.text


@pytest.mark.postgres
@pytest.mark.parametrize("encoding", ["SQL_ASCII", "LATIN1"])
def test_a_database_that_lacks_signs_of_swedish_text_is_refused_at_once(encoding):
    name = f"klubba_{encoding}_{os.environ.get('PYTEST_XDIST_WORKER', 'main')}".lower()
    engine = db.make_engine(
        create_postgresql(name, f"ENCODING '{encoding}' LOCALE 'C' TEMPLATE template0")
    )
    with pytest.raises(OperationalError) as refused:
        engine.connect()
    engine.dispose()
    drop_postgresql(name)

    said = outages.explain_error(refused.value, None)
    assert said.startswith("Databasens teckenkodning saknar tecken som svensk text behöver.")
    assert f"server_encoding={encoding}" in said
