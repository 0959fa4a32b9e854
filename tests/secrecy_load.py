"""What pages and a summons cost with 55 marks in ten years of data, on both databases. A part of ``make bench``.

The times are CPU, and include PostgreSQL's own. Each is taken after a commit, so the secrecy query always runs.
"""

import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path

import click
from flask import Flask
from sqlalchemy import event, select, update
from sqlalchemy.orm import Session

from app import create_app
from app.association.register.models import Case, Record, RecordFile
from app.devtools import bench
from app.devtools.bench import pages, reference
from app.documents.files.services import versions
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.ops import backup_convert
from app.meetings.agenda.models import AgendaItem
from app.meetings.agenda.queries import get_meeting_on
from app.meetings.agenda.services.summons import send_summons
from tests.support import postgres

YEARS = 10
MARKS = {Case: 20, Record: 30, AgendaItem: 5}
PAGES = {"search": "/sok?q=vägen", "meeting workspace": pages.WORKSPACE[1], "notice board": "/anslagstavla"}
BUDGETS = {
    "sqlite": {"search": 30, "meeting workspace": 25, "notice board": 15, "summons": 300},
    "postgresql": {"search": 50, "meeting workspace": 45, "notice board": 25, "summons": 400},
}
_PROVISION = "39 kap. 2 § OSL"
_WARM_UP, _ROUNDS = 11, 9  # psycopg prepares a statement after five runs, and PostgreSQL keeps a plan after five more


def _set_marks(session: Session) -> None:
    """Spread the marks evenly over the years, and give each record that they cover a file."""
    in_register = {
        "confidentiality_provision": _PROVISION,
        "confidentiality_authority": "Förbundet",
        "confidentiality_marked_on": clock.today(),
    }
    marked = {}
    for model, count in MARKS.items():
        ids = session.scalars(select(model.id).order_by(model.id.desc())).all()
        marked[model] = [ids[place * len(ids) // count] for place in range(count)]
        values = {"secrecy": _PROVISION} if model is AgendaItem else in_register
        session.execute(update(model).where(model.id.in_(marked[model])).values(values))
    covered = select(Record.id).where(Record.id.in_(marked[Record]) | Record.case_id.in_(marked[Case]))
    names = {"kind": "bilaga", "title": "Intyg", "filename": "intyg.txt", "media_type": "text/plain"}
    for record_id in session.scalars(covered).all():
        file = versions.store(session, actor=None, content=f"Intyg {record_id}".encode(), **names)
        session.add(RecordFile(record_id=record_id, file_version_id=file.id))


def _copy_to_postgresql(source: Flask) -> Flask:
    app = create_app(replace(source.extensions["settings"], database_url=postgres.url("postgres")))
    app.testing = True
    engine = app.extensions["engine"]
    db.Base.metadata.create_all(engine)
    backup_convert.copy_rows(source.extensions["engine"], engine)
    with engine.begin() as connection:
        connection.exec_driver_sql("ANALYZE")
    return app


def _try_summons(app: Flask) -> None:
    with app.app_context(), db.new_session() as session:
        meeting = get_meeting_on(session, bench.LARGE_MEETING)
        send_summons.send_summons(session, actor=None, meeting=meeting, after_version=0)
        session.flush()


def measure(app: Flask) -> Iterator[tuple[str, float]]:
    """Yield the name of each operation and its median milliseconds, scaled to the reference machine."""
    engine = app.extensions["engine"]
    backends: set[int] = set()
    if engine.dialect.name == "postgresql":
        event.listen(engine, "checkout", lambda driver, *_: backends.add(driver.info.backend_pid))
    client = bench.log_in_as_director(app)

    def read_cpu_ms() -> float:
        nanoseconds = sum(int(Path(f"/proc/{pid}/schedstat").read_text().split()[0]) for pid in backends)
        return (time.process_time_ns() + nanoseconds) / 1e6

    def time_once(work: Callable[[], None]) -> float:
        with engine.begin() as connection:
            connection.execute(update(Case).where(Case.id == 1).values(heading=Case.heading))
        start = read_cpu_ms()
        work()
        return read_cpu_ms() - start

    def time_median(work: Callable[[], None]) -> float:
        return statistics.median(time_once(work) for _ in range(_ROUNDS))

    def open_page(path: str) -> None:
        assert client.get(path).status_code == 200, path

    for label, path in PAGES.items():
        for _ in range(_WARM_UP):
            open_page(path)
        yield label, reference.measure_scaled(partial(time_median, partial(open_page, path)))
    yield "summons", reference.measure_scaled(partial(time_median, partial(_try_summons, app)))


def _report(app: Flask) -> bool:
    """Print the rows of one database, and return whether all are within their budgets."""
    database = app.extensions["engine"].dialect.name
    verdicts = []
    for label, duration in measure(app):
        budget = BUDGETS[database][label]
        verdicts.append(duration <= budget)
        click.echo(f"| {label} | {database} | {duration:.0f} | {budget} | {'yes' if verdicts[-1] else 'NO'} |")
    app.extensions["engine"].dispose()
    return all(verdicts)


def main() -> None:
    postgres.make_run_directory()
    try:
        with tempfile.TemporaryDirectory() as folder, clock.frozen_at(pages.YEAR_END):
            app, _ = pages.build_after_years(Path(folder), YEARS, with_outcomes=False)
            with bench.seeding_session(app) as session:
                _set_marks(session)
            is_within = _report(app)
            if postgres.is_available():
                is_within &= _report(_copy_to_postgresql(app))
            else:
                click.echo(postgres.MISSING)
    finally:
        postgres.clear_run_directory()
    sys.exit(not is_within)


if __name__ == "__main__":
    main()
