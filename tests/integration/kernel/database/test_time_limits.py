"""PostgreSQL is never waited for without a limit, and long commands are not cut off."""

import time

import pytest
from sqlalchemy import text
from sqlalchemy.exc import OperationalError
from sqlalchemy.exc import TimeoutError as PoolTimeoutError

from app.kernel.database import db, engines, outages, time_limits
from app.kernel.database.time_limits import TimeLimits
from app.kernel.http.authz import PUBLIC, requires
from tests.support import postgres

pytestmark = pytest.mark.sqlite_only  # the tests name their own database
SHOW = text(
    "SELECT current_setting('lock_timeout'), current_setting('statement_timeout'), "
    "current_setting('idle_in_transaction_session_timeout')"
)


@pytest.fixture
def make_site(make_app):
    """Make an application on PostgreSQL whose page /halsa runs the given function."""

    def make(view, query=""):
        app = make_app(database_url=postgres.url("postgres") + query)
        app.view_functions["health"] = requires(PUBLIC)(view)
        return app

    return make


def show_limits():
    return list(db.session().execute(SHOW).one())


@pytest.mark.postgres
def test_one_connection_has_the_limits_of_whatever_borrows_it(make_site):
    app = make_site(show_limits)

    for _ in range(2):  # the second one follows a rollback
        assert app.test_client().get("/halsa").json == ["10s", "1min", "5min"]
    with app.app_context():
        assert show_limits() == ["10s", "0", "0"]
    with app.app_context():
        time_limits.use(time_limits.WORKER)
        assert show_limits() == ["10s", "10min", "1h"]


@pytest.mark.postgres
def test_operator_limit_overrides_the_default(make_site):
    app = make_site(show_limits, "?options=-c%20lock_timeout%3D25s&connect_timeout=3")

    assert app.test_client().get("/halsa").json == ["25s", "1min", "5min"]
    with app.extensions["engine"].connect() as connection:
        parameters = connection.connection.dbapi_connection.info.get_parameters()
    assert (parameters["connect_timeout"], parameters["keepalives_idle"]) == ("3", "30")


@pytest.mark.postgres
def test_no_query_is_compiled_just_in_time(make_site):
    app = make_site(show_limits, "?options=-c%20jit%3Don")

    with app.extensions["engine"].connect() as connection:
        assert connection.exec_driver_sql("SHOW jit").scalar() == "off"


@pytest.mark.postgres
@pytest.mark.parametrize(
    ("limits", "pause", "statement"),
    [
        (TimeLimits(0, 0, lock_timeout=0.05), 0, "SELECT pg_advisory_xact_lock(32)"),
        (TimeLimits(0.3, 0), 0, "SELECT pg_sleep(20)"),
        (TimeLimits(0, 0.2), 0.6, "SELECT 1"),
    ],
    ids=["lock", "statement", "idle"],
)
def test_a_request_that_passes_a_limit_gets_503(make_site, monkeypatch, limits, pause, statement):
    def wait():
        show_limits()
        time.sleep(pause)
        return str(db.session().scalar(text(statement)))

    app = make_site(wait)
    monkeypatch.setattr(time_limits, "REQUEST", limits)
    with app.extensions["engine"].connect() as holder:
        holder.execute(text("SELECT pg_advisory_xact_lock(32)"))
        response = app.test_client().get("/halsa", headers={"Accept": "application/json"})

    assert response.status_code == 503
    assert response.json["sentence"] == outages.DATABASE_LOCKED.words


def test_a_pool_without_a_free_connection_is_an_outage(tmp_path):
    assert engines.make_engine(f"sqlite:///{tmp_path}/k.sqlite3").pool.timeout() == 10
    assert outages.diagnose_error(PoolTimeoutError(), None) is outages.DATABASE_LOCKED


@pytest.mark.parametrize(
    ("message", "is_denied"),
    [
        ("FATAL:  the database system is not yet accepting connections", False),
        ("FATAL:  the database system is not accepting connections", False),
        ("FATAL:  the database system is shutting down", False),
        ("FATAL:  terminating connection due to administrator command", False),
        ("FATALT:  databassystemet startar upp", False),
        ('FATAL:  password authentication failed for user "klubba"', True),
        ('FATAL:  role "klubba" does not exist', True),
        ('FATAL:  no pg_hba.conf entry for host "::1"', True),
        ('FATALT:  databasen "klubba" existerar inte', True),
        ("fe_sendauth: no password supplied", True),
    ],
)
def test_a_restart_is_not_taken_for_a_wrong_password(message, is_denied):
    error = OperationalError(None, None, Exception(f"connection failed: {message}"))

    expected = outages.ACCESS_DENIED if is_denied else outages.DATABASE_UNREACHABLE
    assert outages.diagnose_database_error(error) is expected
