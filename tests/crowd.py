"""Many people who answer a survey at once, from one address; `make bench` sends 5 000."""

from __future__ import annotations

import http.client
import os
import re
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
from app.kernel.core.actor import Role
from app.kernel.database import db
from tests.factories import surveys
from tests.kills import descendants
from tests.support import database, gunicorn, people, postgres

_HEADERS = {"Content-Type": "application/x-www-form-urlencoded", "Connection": "close"}
_TWICE_EVERY = 10
_MINUTE = 60


def _ask(port: int, address: str, body: str | None = None) -> str:
    """Return the page or the redirect URL, using a new connection each time as nginx does."""
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request("POST" if body else "GET", address, body, _HEADERS)
        answer = connection.getresponse()
        page = answer.read().decode()
    assert answer.status == (303 if body else 200), (address, answer.status)
    return answer.headers["Location"] or page


def _answer(port: int, path: str, number: int) -> None:
    """Fetch the questions, answer them all, and read the thanks; some press the button twice."""
    (ticket,) = re.findall(r'name="ticket" value="(\w+)"', _ask(port, path))
    chosen = {one.key: number % len(one.answers) for one in surveys.QUESTIONS}
    body = urlencode({"ticket": ticket, "kon": "women", **chosen})
    if number % _TWICE_EVERY == 0:
        _ask(port, path, body)
    _ask(port, _ask(port, path, body))


def crowd(app: Flask, many: int, at_once: int) -> tuple[list[list[int]], float]:
    """Answer a survey concurrently; return the counts per question and the seconds taken."""
    with app.app_context(), db.new_session() as session:
        with db.committing(session):
            people.make_association(session)
            actor = people.sign_in(session, app.test_client(), Role.DIRECTOR)
            link = surveys.opened(session, actor, asked=many)
        with (
            gunicorn.running(app.extensions["settings"], WEB_WORKERS="2") as server,
            ThreadPoolExecutor(at_once) as pool,
        ):
            began = time.monotonic()
            list(pool.map(partial(_answer, server.port, f"/svara/{link.code}"), range(many)))
            seconds = time.monotonic() - began
        found = surveys.closed(session, actor, link)
    return [found.answers(one) for one in surveys.QUESTIONS], seconds


def expected(many: int) -> list[list[int]]:
    """Return the counts when nothing is lost and nothing counted twice."""
    widths = [len(one.answers) for one in surveys.QUESTIONS]
    return [[len(range(at, many, width)) for at in range(width)] for width in widths]


@click.command()
@click.option("--answers", default=5000)
@click.option("--database", "kinds", multiple=True, default=("sqlite", "postgresql"))
def main(answers: int, kinds: tuple[str, ...]) -> None:
    """Print the time on each database; the exit status is 1 when a count is wrong."""
    postgres.make_run_directory()
    try:
        right = [_measure(kind, answers) for kind in kinds]
    finally:
        postgres.clear_run_directory()
    sys.exit(not all(right))


def _processor_seconds() -> float:
    """Return the CPU seconds used by finished servers, which are our grandchildren."""
    told = [Path(f"/proc/{child}/stat").read_text() for child in descendants.children(os.getpid())]
    ticks = sum(int(one) for line in told for one in line.rpartition(")")[2].split()[13:15])
    return ticks / os.sysconf("SC_CLK_TCK")


def _measure(kind: str, answers: int) -> bool:
    with tempfile.TemporaryDirectory(prefix="klubba-crowd-") as name:
        on_file = kind == "sqlite"
        made = database.prepare_sqlite(Path(name)) if on_file else database.prepare_postgresql()
        made.clean()
        app = create_app(Settings.from_env({"DATABASE_URL": made.url, "KLUBBA_FILES": name}))
        before = _processor_seconds()
        counts, seconds = crowd(app, answers, at_once=32)
        used = _processor_seconds() - before
        app.extensions["engine"].dispose()
    right = counts == expected(answers)
    click.echo(
        f"{kind}: {answers} answers in {seconds:.1f} s ({used:.1f} s of processor time in "
        "gunicorn); within a minute: "
        f"{'yes' if seconds <= _MINUTE else 'NO'}; every count right: {'yes' if right else 'NO'}"
    )
    return right


if __name__ == "__main__":
    main()
