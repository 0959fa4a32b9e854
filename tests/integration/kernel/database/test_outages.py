"""Outages of real disks and databases get an accurate explanation."""

import errno
import os
import socket
import sqlite3
from contextlib import closing

import pytest
from sqlalchemy import text
from sqlalchemy.exc import OperationalError, SQLAlchemyError

from app.kernel.core.actor import Role
from app.kernel.database import db, engines, outages
from app.kernel.database.storage import get_storage
from app.kernel.http.authz import PUBLIC, SIGNED_IN, requires
from app.kernel.jobs import worker
from tests.conftest import create_client
from tests.support import people, postgres
from tests.support.database import create_postgresql, drop_postgresql

UPGRADE = "uppgradering"


@pytest.fixture
def app_with_test_views(make_app):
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


def fail_disk_writes(monkeypatch, error_number):
    """Make ``os.fsync`` fail with this errno."""

    def refuse(_handle):
        raise OSError(error_number, os.strerror(error_number))

    monkeypatch.setattr(os, "fsync", refuse)


@pytest.mark.parametrize(
    ("number", "everybody", "office"),
    [
        (errno.ENOSPC, "ingen plats kvar", "Disken är full."),
        (errno.EROFS, "kan inte spara på sin disk", "Disken går bara att läsa."),
        (errno.EACCES, "kan inte spara på sin disk", "Programmet får inte läsa eller skriva där."),
    ],
)
def test_disk_error_details_are_shown_only_to_the_office(app_with_test_views, monkeypatch, number, everybody, office):
    with app_with_test_views.app_context():
        pages = {}
        for role in (Role.DIRECTOR, Role.REGULAR):
            browser = create_client(app_with_test_views, db.session())
            people.sign_in(db.session(), browser, role)
            with monkeypatch.context() as patch:
                fail_disk_writes(patch, number)
                response = browser.post("/behall", headers={"Accept": "text/html"})
            assert response.status_code == 503
            pages[role] = response.text

    for page in pages.values():
        assert everybody in page
        assert UPGRADE not in page
    assert office in pages[Role.DIRECTOR]
    assert "Hör av dig till förbundets kansli" not in pages[Role.DIRECTOR]
    assert office not in pages[Role.REGULAR]
    assert "Hör av dig till förbundets kansli" in pages[Role.REGULAR]


def test_missing_table_advises_db_upgrade(app_with_test_views):
    response = app_with_test_views.test_client().get("/fraga/SELECT * FROM finns_inte")

    assert response.status_code == 503
    assert "db upgrade" in response.text


def test_invalid_sql_gives_500(app_with_test_views):
    assert app_with_test_views.test_client().get("/fraga/SELEKTERA").status_code == 500


@pytest.fixture
def app_without_database(make_app):
    """Yield an app whose database port has no listener."""
    with socket.socket() as reserved_socket:
        reserved_socket.bind(("127.0.0.1", 0))  # ours, and nobody listens
        port = reserved_socket.getsockname()[1]
        yield make_app(database_url=f"postgresql+psycopg://klubba@127.0.0.1:{port}/klubba")


def test_unreachable_database_gives_503_with_advice(app_without_database):
    response = app_without_database.test_client().get("/")

    assert response.status_code == 503
    assert "databasservern är igång" in response.text


def test_worker_logs_a_repeated_outage_once_on_one_line(app_without_database, caplog):
    settings = app_without_database.extensions["settings"]
    with app_without_database.app_context():
        for _round in range(2):
            worker.run_round(settings, worker.create_mailer(settings))

    (line,) = caplog.records
    assert "databasservern är igång" in line.getMessage()
    assert "\n" not in line.getMessage()
    assert line.exc_info is None


@pytest.mark.postgres
def test_denied_connection_is_not_reported_as_unreachable(make_app):
    """PostgreSQL gives no error code while connecting, only a message."""
    response = make_app(database_url=postgres.url("finns_inte")).test_client().get("/")

    assert response.status_code == 503
    assert "Rätta användare, lösenord och databasens namn" in response.text


def test_a_database_that_another_program_holds_is_busy(make_app, tmp_path, monkeypatch):
    monkeypatch.setattr(engines, "PRAGMAS", ("busy_timeout=1",))
    file = tmp_path / "k.sqlite3"
    app = make_app(database_url=f"sqlite:///{file}")
    with closing(sqlite3.connect(file, isolation_level=None)) as other:
        other.execute("BEGIN EXCLUSIVE")
        answer = app.test_client().get("/")

    assert answer.status_code == 503
    assert "Databasen är låst." in answer.text


def test_what_people_wrote_does_not_follow_a_fault_into_the_log(app_with_test_views, caplog):
    app_with_test_views.test_client().get("/fraga/SELECT 'ett brev' FROM finns_inte")

    assert "Databasen saknar något" in caplog.text
    assert not any(isinstance(r.exc_info, SQLAlchemyError) for r in caplog.records)
    assert "ett brev" not in caplog.text


@pytest.mark.postgres
@pytest.mark.parametrize("encoding", ["SQL_ASCII", "LATIN1"])
def test_database_with_unsuitable_encoding_is_refused_on_connect(encoding):
    name = f"klubba_{encoding}_{os.environ.get('PYTEST_XDIST_WORKER', 'main')}".lower()
    engine = engines.make_engine(create_postgresql(name, f"ENCODING '{encoding}' LOCALE 'C' TEMPLATE template0"))
    with pytest.raises(OperationalError) as refused:
        engine.connect()
    engine.dispose()
    drop_postgresql(name)

    explanation = outages.explain_error(refused.value, None)
    assert explanation.startswith("Databasens teckenkodning saknar tecken som svensk text behöver.")
    assert f"server_encoding={encoding}" in explanation
