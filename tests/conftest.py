"""Fixtures of every test: two real databases, a client that reads its pages, time, mail."""

import gc
import os
import shutil
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import replace
from datetime import UTC, datetime
from inspect import signature
from pathlib import Path
from typing import Any
from zlib import crc32

import pytest
from argon2 import PasswordHasher
from flask import Flask
from hypothesis import HealthCheck
from hypothesis import settings as hypothesis_settings
from sqlalchemy import select
from sqlalchemy.orm import Session

from app import create_app
from app.association.accounts.services import authentication
from app.config import Settings
from app.kernel.core import clock as kernel_clock
from app.kernel.core import days
from app.kernel.core.actor import Actor, Role
from app.kernel.database import db, engines
from app.kernel.http import ui
from app.kernel.mail.outbox import OutboxMessage
from app.reporting.surveys.routes import respondent_pages
from tests.support import (
    compiled,
    costs,
    database,
    failures,
    locked_readers,
    oidc_provider,
    people,
    postgres,
    programs,
    s3,
    shuffle,
    snapshots,
    statements,
    tiers,
)
from tests.support.database import TestDatabase
from tests.support.html_client import HtmlClient, watch_for_uncommitted

SECRET = "en hemlighet som bara proven använder, lång nog"
NOON = datetime(2017, 2, 15, 11, 0, tzinfo=UTC)

# A build tries the same examples every time; --hypothesis-profile=default searches at random.
hypothesis_settings.register_profile(
    "build", derandomize=True, deadline=None, print_blob=True, suppress_health_check=[HealthCheck.too_slow]
)
hypothesis_settings.load_profile("build")


def pytest_configure(config: pytest.Config) -> None:
    """Create the shared run directory, apply fast test settings and warm up caches."""
    postgres.make_run_directory()
    engines.PRAGMAS = (*engines.PRAGMAS, "synchronous=OFF")  # no test waits for a power cut
    engines.QUERY_CACHE_SIZE = 5000  # tests ask every question that there is
    authentication.hasher = PasswordHasher(time_cost=1, memory_cost=64, parallelism=1)  # quick
    database.close_connections_with_their_pools()
    database.refuse_locks_on_outer_joins()
    compiled.share()
    ui.full_date(NOON)
    days.is_day_off(NOON.date())


def pytest_collection() -> None:
    """Disable garbage collection while collecting: those objects live until the end."""
    gc.disable()


def pytest_collection_finish() -> None:
    """Freeze the collected objects and turn garbage collection back on."""
    gc.freeze()
    gc.set_threshold(100_000, 20, 100)
    gc.enable()


def pytest_unconfigure(config: pytest.Config) -> None:
    """Stop the S3 server and the PostgreSQL cluster, if any test started them."""
    s3.stop_server()
    postgres.clear_run_directory()


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """Say which tests were skipped and why, or tried twice, so that neither is taken for a pass."""
    for report in terminalreporter.stats.get("rerun", []):
        crash = getattr(report.longrepr, "reprcrash", None)
        reason = crash.message.partition("\n")[0] if crash else "see -rR"
        terminalreporter.write_line(f"FAILED, TRIED AGAIN: {report.nodeid}: {reason}")
    skipped = terminalreporter.stats.get("skipped", [])
    reasons = Counter(_get_skip_reason(report) for report in skipped)
    for reason, number in sorted(reasons.items()):
        terminalreporter.write_line(f"SKIPPED, NOT PASSED: {number} tests: {reason}")


def _get_skip_reason(report: Any) -> str:
    reason = report.longrepr[2] if isinstance(report.longrepr, tuple) else str(report.longrepr)
    return reason.removeprefix("Skipped: ")


def pytest_addoption(parser: pytest.Parser, pluginmanager: pytest.PytestPluginManager) -> None:
    """Let a run choose its tier, its order and its databases."""
    for plugin in (programs, tiers, shuffle, costs, failures):
        pluginmanager.register(plugin)
    parser.addoption(
        "--databases",
        choices=("shared", "both", "sqlite", "postgresql"),
        default="shared",
        help="where tests/integration runs; shared: all on SQLite, a quarter again on PostgreSQL as thorough tests",
    )
    parser.addoption(
        "--rights-of",
        action="append",
        default=[],
        metavar="AREA/PACKAGE",
        help="try only this package's part of the rights table, on the demonstration of an earlier run",
    )


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Parametrize each test that uses a database with the database kinds it runs on."""
    if "database_kind" in metafunc.fixturenames:
        metafunc.parametrize("database_kind", _select_databases(metafunc), scope="session")


_POSTGRESQL = pytest.param("postgresql", marks=pytest.mark.postgres)
_REPEAT_ON_POSTGRESQL = pytest.param(
    "postgresql", marks=[pytest.mark.postgres, pytest.mark.thorough(reason="CI runs the same test on SQLite")]
)


def _select_databases(metafunc: pytest.Metafunc) -> list[Any]:
    """Every test runs on SQLite, and all about databases on PostgreSQL too.

    A quarter of the others are repeated there in the thorough tier. They are chosen by name, so always the same.
    """
    folders = metafunc.definition.path.relative_to(Path(__file__).parent).parts
    option = metafunc.config.getoption("--databases")
    if "integration" not in folders or metafunc.definition.get_closest_marker("sqlite_only") or option == "sqlite":
        return ["sqlite"]
    if option == "postgresql":
        return [_POSTGRESQL]
    uses_database_kind = "database_kind" in signature(metafunc.function).parameters
    marked = metafunc.definition.get_closest_marker("both_databases") is not None
    about_databases = folders[1] == "kernel" and folders[2] != "http"
    if option == "both" or uses_database_kind or marked or about_databases:
        return ["sqlite", _POSTGRESQL]
    if crc32(metafunc.function.__name__.encode()) % 4 == 1:
        return ["sqlite", _REPEAT_ON_POSTGRESQL]
    return ["sqlite"]


@pytest.fixture(scope="session")
def prepared_sqlite(tmp_path_factory: pytest.TempPathFactory) -> TestDatabase:
    """The SQLite file of this worker process."""
    return database.prepare_sqlite(tmp_path_factory.mktemp("sqlite"))


@pytest.fixture(scope="session")
def prepared_postgresql() -> Iterator[TestDatabase]:
    """The PostgreSQL database of this worker process."""
    prepared = database.prepare_postgresql()
    yield prepared
    assert prepared.cleaner is not None
    prepared.cleaner.dispose()


@pytest.fixture(scope="session")
def shared_database(database_kind: str, request: pytest.FixtureRequest) -> TestDatabase:
    """The database of the kind that this test runs on."""
    test_database: TestDatabase = request.getfixturevalue(f"prepared_{database_kind}")
    return test_database


def build_settings(url: str, folder: Path, **overrides: Any) -> Settings:
    """Return settings for tests; ``overrides`` override."""
    defaults = {"database_url": url, "secret_key": SECRET, "storage_dir": folder / "files"}
    return Settings(**{**defaults, **overrides})


@pytest.fixture
def monkeypatch() -> Iterator[pytest.MonkeyPatch]:
    """Pytest's monkeypatch, which the snapshots are told of."""
    with pytest.MonkeyPatch.context() as patch:
        snapshots.watch(patch)
        yield patch


@pytest.fixture
def public_address(app: Flask, monkeypatch: pytest.MonkeyPatch) -> str:
    """Give the application an address that the public could reach; nothing is asked at it."""
    address = "https://klubba.alvbygden.example"
    public = replace(app.extensions["settings"], base_url=address)
    monkeypatch.setitem(app.extensions, "settings", public)
    snapshots.allow_patched_address()
    return address


@pytest.fixture(scope="session")
def shared_app(shared_database: TestDatabase, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Flask]:
    """One application per worker process and kind of database: templates compile once."""
    folder = tmp_path_factory.mktemp(shared_database.kind)
    app = create_app(build_settings(shared_database.url, folder))
    prepare_app(app)
    yield app
    app.extensions["engine"].dispose()


def prepare_app(app: Flask) -> None:
    """Make an application ready for HtmlClient and ``sign_in``."""
    app.testing = True
    app.config["PROPAGATE_EXCEPTIONS"] = False
    app.test_client_class = HtmlClient
    watch_for_uncommitted(app)
    locked_readers.watch(app)


@pytest.fixture
def app(shared_app: Flask, shared_database: TestDatabase) -> Iterator[Flask]:
    """The application with a clean database and an empty storage."""
    shared_database.clean_for(shared_app.extensions["engine"])
    settings: Settings = shared_app.extensions["settings"]
    shutil.rmtree(settings.storage_dir.parent, ignore_errors=True)
    settings.storage_dir.mkdir(parents=True)
    snapshots.begin(shared_app, shared_database.empty)
    yield shared_app
    snapshots.forget()
    shared_app.extensions.pop("read_under_lock", None)
    shared_app.extensions.pop("left_uncommitted", None)
    shared_app.extensions.pop("recent_uses", None)
    shared_app.extensions.pop("worked_at", None)
    shared_app.extensions.pop("worked_for", None)
    # Its key is a log entry's id and the time, which the next test may repeat.
    shared_app.extensions.get("state", {}).pop(respondent_pages._load_secret_names.__wrapped__, None)


@pytest.fixture
def make_app(shared_database: TestDatabase, tmp_path: Path) -> Iterator[Callable[..., Flask]]:
    """Make an application of the test's own, with settings of its own, on a clean database."""
    shared_database.clean()
    with ExitStack() as stack:

        def make(**values: Any) -> Flask:
            new_app = create_app(build_settings(shared_database.url, tmp_path, **values))
            prepare_app(new_app)
            stack.callback(new_app.extensions["engine"].dispose)
            return new_app

        yield make


@pytest.fixture
def db_session(app: Flask) -> Iterator[Session]:
    """The test's own session, inside an application context, so that services can be called.

    The client commits it before every request and expires it after.
    """
    with app.app_context():
        yield db.session()


@pytest.fixture
def client(app: Flask, db_session: Session) -> HtmlClient:
    """A browser without a login."""
    return create_client(app, db_session)


@pytest.fixture
def new_client(app: Flask, db_session: Session) -> Callable[[], HtmlClient]:
    """Make one more browser, for another person."""
    return lambda: create_client(app, db_session)


def create_client(app: Flask, session: Session) -> HtmlClient:
    """Return a client that commits the test's session before each request."""
    client = app.test_client()
    assert isinstance(client, HtmlClient)
    client.prepared = lambda: session
    return client


SignIn = Callable[..., Actor]


@pytest.fixture
def sign_in(db_session: Session) -> SignIn:
    """``sign_in(client, Role.CHAIR)``, or a User, or an Actor: returns the actor."""

    def sign_in_client(client: HtmlClient, who: Any = Role.DIRECTOR) -> Actor:
        return people.sign_in(db_session, client, who)

    return sign_in_client


class Clock:
    """Lets a test stop the application's clock and move it."""

    def __init__(self, stack: ExitStack) -> None:
        self._stack = stack

    def stop(self, moment: datetime | str) -> datetime:
        """Stop the clock at a moment (text without a zone is Swedish time) and return it."""
        if isinstance(moment, str):
            moment = datetime.fromisoformat(moment)
        if moment.tzinfo is None:
            moment = moment.replace(tzinfo=kernel_clock.STOCKHOLM)
        self._stack.enter_context(kernel_clock.frozen_at(moment))
        return kernel_clock.now()

    def move(self, **delta: float) -> datetime:
        """Move on by days=, hours=, minutes=, and stay there."""
        from datetime import timedelta

        return self.stop(kernel_clock.now() + timedelta(**delta))


@pytest.fixture
def clock() -> Iterator[Clock]:
    """The clock, stopped at noon on 2017-02-15; ``clock.stop(...)`` and ``clock.move(days=1)``."""
    with ExitStack() as stack:
        test_clock = Clock(stack)
        test_clock.stop(NOON)
        yield test_clock


@pytest.fixture
def counting(app: Flask, db_session: Session) -> Callable[[], AbstractContextManager[list[str]]]:
    """``with counting() as seen:`` fills ``seen`` with the SQL statements of the block.

    The test's pending changes are committed first.
    """

    def begin() -> AbstractContextManager[list[str]]:
        db_session.commit()
        return statements.record_statements(app.extensions["engine"])

    return begin


@pytest.fixture
def outbox(db_session: Session) -> Callable[[], list[OutboxMessage]]:
    """``outbox()`` returns every queued mail, oldest first."""

    def read() -> list[OutboxMessage]:
        return list(db_session.scalars(select(OutboxMessage).order_by(OutboxMessage.id)))

    return read


@pytest.fixture(scope="session")
def oidc_process(tmp_path_factory: pytest.TempPathFactory) -> Iterator[oidc_provider.Provider]:
    with oidc_provider.running(tmp_path_factory.mktemp("oidc")) as running:
        yield running


@pytest.fixture
def provider(app: Flask, oidc_process: oidc_provider.Provider) -> Iterator[oidc_provider.Provider]:
    """Real identity providers, offered by the application. The test needs the marker ``oidc``."""
    with oidc_provider.configured(app, oidc_process):
        yield oidc_process


@contextmanager
def environment(**values: str) -> Iterator[None]:
    """Set environment variables inside the block."""
    before = {name: os.environ.get(name) for name in values}
    os.environ.update(values)
    try:
        yield
    finally:
        for name, value in before.items():
            if value is None:
                os.environ.pop(name, None)
            else:
                os.environ[name] = value
