"""Many people who answer a survey at once, from one address; `make bench` sends 5 000."""

import http.client
import os
import re
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path
from urllib.parse import urlencode

import click
from flask import Flask

from app import create_app
from app.config import Settings
from app.devtools.bench import reference
from app.kernel.core.actor import Role
from app.kernel.database import db
from tests.factories import surveys
from tests.kills import descendants
from tests.support import database, gunicorn, people, postgres

_HEADERS = {"Content-Type": "application/x-www-form-urlencoded", "Connection": "close"}
_TWICE_EVERY = 10
_ANSWERS = 5000


def _send_request(port: int, path: str, body: str | None = None) -> str:
    """Return the page or the redirect URL, using a new connection each time as nginx does."""
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request("POST" if body else "GET", path, body, _HEADERS)
        response = connection.getresponse()
        page = response.read().decode()
    assert response.status == (303 if body else 200), (path, response.status)
    return response.headers["Location"] or page


def _answer_survey(port: int, path: str, number: int) -> None:
    """Fetch the questions, answer them all, and read the thanks; some press the button twice."""
    (ticket,) = re.findall(r'name="ticket" value="(\w+)"', _send_request(port, path))
    chosen = {question.key: number % len(question.answers) for question in surveys.QUESTIONS}
    body = urlencode({"ticket": ticket, "kon": "women", **chosen})
    if number % _TWICE_EVERY == 0:
        _send_request(port, path, body)
    _send_request(port, _send_request(port, path, body))


def crowd(app: Flask, respondents: int, concurrency: int) -> tuple[list[list[int]], float]:
    """Answer a survey concurrently; return the counts per question and the seconds taken."""
    with app.app_context(), db.new_session() as session:
        with db.committing(session):
            people.make_association(session)
            actor = people.sign_in(session, app.test_client(), Role.DIRECTOR)
            link = surveys.create_open_survey(session, actor, asked=respondents)
        with (
            gunicorn.running(app.extensions["settings"], WEB_WORKERS="2") as server,
            ThreadPoolExecutor(concurrency) as pool,
        ):
            began = time.monotonic()
            list(pool.map(partial(_answer_survey, server.port, f"/svara/{link.code}"), range(respondents)))
            seconds = time.monotonic() - began
        results = surveys.close_survey(session, actor, link)
    return [results.answers(question) for question in surveys.QUESTIONS], seconds


def compute_expected_counts(respondents: int) -> list[list[int]]:
    """Return the counts when nothing is lost and nothing counted twice."""
    widths = [len(question.answers) for question in surveys.QUESTIONS]
    return [[len(range(index, respondents, width)) for index in range(width)] for width in widths]


@click.command()
@click.option("--answers", default=_ANSWERS)
@click.option("--database", "kinds", multiple=True, default=("sqlite", "postgresql"))
def main(answers: int, kinds: tuple[str, ...]) -> None:
    """Print the time on each database, and fail if a count is wrong. The time depends on cores and disk."""
    postgres.make_run_directory()
    try:
        verdicts = [_measure(kind, answers) for kind in kinds]
    finally:
        postgres.clear_run_directory()
    sys.exit(not all(verdicts))


def _processor_seconds() -> float:
    """Return the CPU seconds used by finished servers, which are our grandchildren."""
    stat_lines = [Path(f"/proc/{child}/stat").read_text() for child in descendants.list_children(os.getpid())]
    ticks = sum(int(tick_count) for line in stat_lines for tick_count in line.rpartition(")")[2].split()[13:15])
    return ticks / os.sysconf("SC_CLK_TCK")


def _measure(kind: str, answers: int) -> bool:
    with tempfile.TemporaryDirectory(prefix="klubba-crowd-") as name:
        is_sqlite = kind == "sqlite"
        test_database = database.prepare_sqlite(Path(name)) if is_sqlite else database.prepare_postgresql()
        test_database.clean()
        app = create_app(Settings.from_env({"DATABASE_URL": test_database.url, "KLUBBA_FILES": name}))
        before, slowness_before = _processor_seconds(), reference.measure_slowness(600)
        counts, seconds = crowd(app, answers, concurrency=32)
        used = _processor_seconds() - before
        app.extensions["engine"].dispose()
    scaled_seconds = reference.scale(seconds, statistics.mean((slowness_before, reference.measure_slowness(600))))
    is_correct = counts == compute_expected_counts(answers)
    click.echo(
        f"{kind}: {answers} answers in {seconds:.1f} s ({used:.1f} s of processor time in "
        f"gunicorn), or {scaled_seconds:.1f} s on the reference machine; every count right: "
        f"{'yes' if is_correct else 'NO'}"
    )
    return is_correct


if __name__ == "__main__":
    main()
