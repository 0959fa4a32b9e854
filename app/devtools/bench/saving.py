"""What the autosave of one § costs, beside the list of meetings."""

from collections.abc import Callable, Iterator
from functools import partial
from http import HTTPStatus
from itertools import count
from pathlib import Path
from typing import Any

from flask import Flask
from flask.testing import FlaskClient
from lxml import html
from werkzeug.datastructures import MultiDict

from app.devtools import bench
from app.devtools.bench import BenchRow, budgets, pages
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.queries import get_meeting_on
from app.meetings.minutes.services.lifecycle.open_and_close import begin_minutes

MINUTES = f"/sammantraden/{bench.LARGE_MEETING}/protokoll/skriv"
ITEMS, CLAUSES, ANNEXES = 20, 5, 60


def seed_open_meeting(app: Flask) -> None:
    """Seed an association whose large meeting is in session."""
    clauses = [f"besluta punkt {clause} i ärendet" for clause in range(CLAUSES)]
    annexes = [(n % ITEMS, f"underlag-{n}.txt", f"Underlag {n}".encode()) for n in range(ANNEXES)]
    with bench.seeding_session(app) as session:
        bench.create_large_meeting(session, ITEMS, clauses, annexes)
        meeting = get_meeting_on(session, bench.LARGE_MEETING)
        meeting.state = MeetingState.IN_SESSION
        begin_minutes(session, meeting, None)


def measure(folder: Path) -> Iterator[BenchRow]:
    """Benchmark autosaving a §'s background and att-sats against the list of meetings."""
    app = bench.create_throwaway_app(folder)
    seed_open_meeting(app)
    client = bench.log_in_as_director(app)
    for name, field in (("background", "background"), ("an att-sats", "clauses-0")):
        save = make_autosave(client, field)
        floor_ms, save_ms = pages.measure_medians((partial(client.get, "/sammantraden"), save))
        statements = len(list_statements(app, save))
        note = f"floor: the list of meetings; {statements} statements, budget {budgets.STATEMENTS}"
        label = f"saving one § of {ITEMS}: {name}"
        yield BenchRow(label, floor_ms, save_ms, budgets.SAVING, note, statements <= budgets.STATEMENTS)


def make_autosave(client: FlaskClient, field: str) -> Callable[[], None]:
    """Return a function that types a new number in a field of a §, and saves as the page does."""
    page: Any = html.fromstring(client.get(f"{MINUTES}?oppen=10").text)
    form = next(form for form in page.forms if field in form.fields)
    values, text, numbers = MultiDict(form.form_values()), form.fields[field], count(1)

    def save() -> None:
        values[field] = f"{text.strip()} {next(numbers)}"
        response = client.post(form.action, data=values, headers={"Accept": "application/json"})
        if response.status_code != HTTPStatus.OK:
            raise RuntimeError(f"autosave answered {response.status_code}")
        answer = response.get_json()
        for name, value in {"version": answer["version"], **answer["hidden"]}.items():
            values[name] = value

    return save


def list_statements(app: Flask, work: Callable[[], object]) -> list[str]:
    """Run the work, and return the SQL statements that it executed, except BEGIN."""
    with bench.record_statements(app) as statements:
        work()
    return [statement for statement, _ in statements]
