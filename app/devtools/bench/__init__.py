"""Benchmarks and their shared helpers: a result row, a throwaway app, a large meeting."""

import re
import statistics
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date, time
from pathlib import Path
from typing import Any, Self

from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy import event
from sqlalchemy.orm import Session

from app import PACKAGES, create_app
from app.config import Settings
from app.devtools import seed_people
from app.devtools.demo.people import load_association
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.ops import schema
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.services.annexes.annex_files import add_annex
from app.meetings.agenda.services.items.agenda import add_item

LARGE_MEETING = date(2027, 3, 12)
DOCUMENT_BUDGET = 3.0
STARTS = 3  # of a server, for what can be timed only once in each
CSRF_TOKEN = re.compile(r'name="csrf_token"[^>]*value="([^"]+)"')


@dataclass(frozen=True, slots=True)
class BenchRow:
    """One line of the table: milliseconds are medians. ``keeps_limits`` is about the limits that the note names."""

    label: str
    floor_ms: float
    own_ms: float
    budget_ms: float
    note: str = ""
    keeps_limits: bool = True

    @classmethod
    def relative(cls, label: str, floor_ms: float, own_ms: float, times: float, note: str) -> Self:
        """Return a row whose budget is a multiple of its floor."""
        return cls(label, floor_ms, own_ms, times * floor_ms, f"budget {times:g} × the floor; {note}")

    @property
    def is_within(self) -> bool:
        return self.own_ms <= self.budget_ms and self.keeps_limits

    def line(self) -> str:
        """Format the row as a line of a Markdown table."""
        verdict = "yes" if self.is_within else "NO"
        return (
            f"| {self.label} | {self.floor_ms:.1f} | {self.own_ms:.1f} | {round(self.budget_ms, 1):g} "
            f"| {verdict} | {self.note} |"
        )


def choose_median_row(rows: Sequence[BenchRow]) -> BenchRow:
    """Return the middle one of several measurements of one thing, by the share of its budget that each takes."""
    return sorted(rows, key=lambda row: row.own_ms / row.budget_ms)[len(rows) // 2]


def median_ms(work: Callable[[], object], rounds: int, timer: Callable[[], float]) -> float:
    """Run the work several times and return the median duration in milliseconds."""
    durations = []
    for _ in range(rounds):
        start = timer()
        work()
        durations.append(timer() - start)
    return statistics.median(durations) * 1000


def create_throwaway_app(folder: Path) -> Flask:
    """Create an application with its database and files in a temporary folder."""
    folder.mkdir(exist_ok=True)
    settings = Settings(
        database_url=f"sqlite:///{folder / 'klubba.sqlite3'}",
        secret_key="a secret for measuring only, not for use",  # noqa: S106 -- thrown away
        storage_dir=folder / "files",
    )
    app = create_app(settings)
    app.testing = True  # or the watch of the notice board asks for an address that is not ours
    return app


@contextmanager
def seeding_session(app: Flask) -> Iterator[Session]:
    """Create the tables and yield a session that commits at the end of the block."""
    schema.load_metadata(PACKAGES).create_all(app.extensions["engine"])
    with app.app_context(), db.new_transaction() as session:
        yield session


def create_large_meeting(
    session: Session, item_count: int, clauses: Sequence[str], annexes: Iterable[tuple[int, str, bytes]]
) -> Actor:
    """Create an association with one large meeting, and return its director.

    An annex is (its item from 0, file name, bytes).
    """
    cast = load_association(session)
    meeting = agenda_services.create_meeting(
        **cast.office,
        body_id=cast.board.id,
        held_on=LARGE_MEETING,
        starts_at=time(9),
        ends_at=time(15),
        place="Kansliet",
    )
    agenda = [
        add_item(
            **cast.on(meeting),
            heading=f"Ärende {number} om samverkan kring rehabilitering",
            background="Bakgrunden till ärendet beskrivs i några meningar. " * 6,
            clauses=clauses,
        )
        for number in range(1, item_count + 1)
    ]
    for item, filename, content in annexes:
        add_annex(**cast.on(meeting), item_id=agenda[item].id, filename=filename, content=content)
    return cast.director


@contextmanager
def record_statements(app: Flask) -> Iterator[list[tuple[str, Any]]]:
    """Collect the SQL statements that run inside the block, except BEGIN, each with its parameters."""
    statements: list[tuple[str, Any]] = []

    def record(_connection: Any, _cursor: Any, statement: str, parameters: Any, *_: Any) -> None:
        if not statement.startswith("BEGIN"):
            statements.append((statement, parameters))

    event.listen(app.extensions["engine"], "before_cursor_execute", record)
    try:
        yield statements
    finally:
        event.remove(app.extensions["engine"], "before_cursor_execute", record)


def read_csrf_token(client: FlaskClient, path: str) -> str:
    token: str = CSRF_TOKEN.findall(client.get(path).text)[0]
    return token


def log_in_as_director(app: Flask) -> FlaskClient:
    """Return a test client logged in as the director through the login page."""
    client = app.test_client()
    token = read_csrf_token(client, "/logga-in")
    credentials = {"email": seed_people.OFFICE[0].email, "password": seed_people.PASSWORD}
    response = client.post("/logga-in", data={"csrf_token": token, **credentials})
    if response.status_code != 303:
        raise RuntimeError(f"login answered {response.status_code}")
    return client
