"""Many people who answer a survey at once, from one address; `make bench` sends 5 000."""

from __future__ import annotations

import http.client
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
from app.kernel import db
from app.kernel.actor import Role
from tests.factories import surveys
from tests.support import database, gunicorn, people, postgres

_FORM = {"Content-Type": "application/x-www-form-urlencoded"}
_TWICE_EVERY = 10
_MINUTE = 60


def _answer(port: int, path: str, number: int) -> None:
    """Fetch the questions, answer them all, and read the thanks; some press the button twice."""
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:

        def ask(method: str, address: str, body: str | None, status: int) -> str:
            connection.request(method, address, body, _FORM)
            answer = connection.getresponse()
            page = answer.read().decode()
            assert answer.status == status, (method, answer.status)
            return answer.headers["Location"] or page

        (ticket,) = re.findall(r'name="ticket" value="(\w+)"', ask("GET", path, None, 200))
        chosen = {one.key: number % len(one.answers) for one in surveys.QUESTIONS}
        body = urlencode({"ticket": ticket, "kon": "women", **chosen})
        if number % _TWICE_EVERY == 0:
            ask("POST", path, body, 303)
        ask("GET", ask("POST", path, body, 303), None, 200)


def crowd(app: Flask, many: int, at_once: int) -> tuple[list[list[int]], float]:
    """Return the counts of each question after so many have answered, and the seconds it took."""
    with app.app_context(), db.new_session() as session:
        with db.committing(session):
            people.make_association(session)
            actor = people.sign_in(session, app.test_client(), Role.DIRECTOR)
            link = surveys.opened(session, actor)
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


def _measure(kind: str, answers: int) -> bool:
    with tempfile.TemporaryDirectory(prefix="klubba-crowd-") as name:
        on_file = kind == "sqlite"
        made = database.prepare_sqlite(Path(name)) if on_file else database.prepare_postgresql()
        made.clean()
        app = create_app(Settings.from_env({"DATABASE_URL": made.url, "KLUBBA_FILES": name}))
        counts, seconds = crowd(app, answers, at_once=32)
        app.extensions["engine"].dispose()
    right = counts == expected(answers)
    click.echo(
        f"{kind}: {answers} answers in {seconds:.1f} s; within a minute: "
        f"{'yes' if seconds <= _MINUTE else 'NO'}; every count right: {'yes' if right else 'NO'}"
    )
    return right


if __name__ == "__main__":
    main()
