"""Eighty associations on one PostgreSQL, all in use: memory, a page's p95, and an idle worker."""

import http.client
import os
import random
import re
import shutil
import statistics
import sys
import tempfile
import time
from contextlib import ExitStack, closing
from pathlib import Path
from urllib.parse import urlencode

import click
from sqlalchemy import text

from app import create_app
from app.config import Settings
from app.devtools import bench, seed_people
from app.devtools.bench import crawl
from app.devtools.demo import loading
from app.fleet.worker import LONGEST_REST
from app.kernel.core import clock
from app.kernel.database import db, engines
from app.kernel.database.audit_chain import SEAL_INTERVAL
from app.kernel.jobs import worker
from app.kernel.jobs.changes import read_change_mark
from app.kernel.mail.transport import create_mailer
from app.kernel.ops import backup, schema
from tests.kills import descendants
from tests.server.test_command import free_port
from tests.support import database, postgres, processes
from tests.support.fleets import Fleet

PAGES, SAMPLES = 40, 2000
MAX_GB, MAX_P95_RATIO = 2.5, 1.5
# The worker is not idle until it has sealed the last rows of each audit log.
FOLLOW_UP_SECONDS = SEAL_INTERVAL.total_seconds() + 150
_START = "2026-10-14T09:30+02:00"  # far from the nightly checks, during which the worker is not idle


class Director:
    """The förbundschef of one association. Each request has its own connection, as from nginx."""

    def __init__(self, host: str, port: int) -> None:
        self.port, self.headers, self.cookies = port, {"Host": f"{host}:{port}"}, {}
        token = re.search(r'name="csrf_token"[^>]*value="([^"]+)"', self.request("/logga-in"))[1]
        login = {"email": seed_people.OFFICE[0].email, "password": seed_people.PASSWORD}
        self.request("/logga-in", urlencode({"csrf_token": token, **login}))

    def request(self, path: str, form: str | None = None) -> str:
        headers = self.headers | {
            "Content-Type": "application/x-www-form-urlencoded",
            "Cookie": "; ".join(map("=".join, self.cookies.items())),
        }
        with closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=600)) as server:
            server.request("POST" if form else "GET", path, form, headers)
            response = server.getresponse()
            page = response.read().decode()
        assert response.status == (303 if form else 200), (path, response.status)
        for cookie in response.headers.get_all("Set-Cookie", ()):
            self.cookies.update([cookie.partition(";")[0].split("=", 1)])
        return page

    def time_page(self, path: str) -> float:
        start = time.perf_counter()
        self.request(path)
        return (time.perf_counter() - start) * 1000


def _create_template(folder: Path, secret: str) -> tuple[list[str], str]:
    """Fill a database with the demonstration; return some of its pages and a meeting's."""
    settings = Settings.from_env({"KLUBBA_HOME": str(folder), "SECRET_KEY": secret, "KLUBBA_CLOCK": _START})
    folder.mkdir()
    app = create_app(settings)
    app.testing = True
    schema.migrate(app.extensions["engine"])
    with app.app_context():
        with db.new_transaction() as session:
            loading.load(session)
            session.execute(text("DELETE FROM totp"))  # no copy has the secret that opens them
        mark = None
        while mark != (mark := read_change_mark()):  # until the worker has nothing left to do
            worker.run_round(settings, create_mailer(settings))
        with db.new_session(read_only=True) as session:
            day = session.scalar(text("SELECT held_on FROM meeting WHERE state = 'in_session'"))
    costs = crawl.crawl(app, bench.log_in_as_director(app), rounds=0, max_per_endpoint=1)
    paths = sorted(cost.path for cost in costs if cost.is_page and cost.status == 200)
    target = engines.make_engine(database.create_postgresql("fleet_template"))
    backup.copy_database(app.extensions["engine"], target)
    with target.begin() as connection:
        connection.execute(text("ANALYZE"))
    target.dispose()
    return ["/oversikt", *random.Random(1).sample(paths, PAGES - 1)], f"/sammantraden/{day}"


def _copy_template(name: str, template: Path, home: Path) -> None:
    database.create_postgresql(f"fleet_{name}", "TEMPLATE fleet_template")
    shutil.copytree(template / "files", home / "files", copy_function=os.link)
    shutil.copytree(template / "seal", home / "seal")


def _wait_for(port: int, server: processes.Process) -> None:
    while True:
        assert server.poll() is None, "the web server has ended"
        try:
            with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=600)) as connection:
                connection.request("GET", "/halsa")
                connection.getresponse().read()
                return
        except ConnectionError:
            time.sleep(0.2)


def _peak_gb(pid: int) -> float:
    return int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) * 1024 / 1e9


def _processor_seconds(pid: int) -> float:
    """Return the CPU seconds of the process and of its finished children."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def _measure_cpu_percent(pid: int, seconds: float) -> float:
    before = _processor_seconds(pid)
    time.sleep(seconds)
    return 100 * (_processor_seconds(pid) - before) / seconds


def _report(label: str, value: float, limit: float, note: str = "") -> bool:
    click.echo(f"{label}: {value:.2f} (limit {limit}): {'yes' if value <= limit else 'NO'}. {note}")
    return value <= limit


def measure(folder: Path, count: int) -> bool:
    template, port, lone_port = folder / "template", free_port(), free_port()
    paths, meeting = _create_template(template, "a secret for measuring only, not for use")
    fleet, names = Fleet(folder), [f"f{number}" for number in range(count)]
    for name in names:
        url, address = postgres.url(f"fleet_{name}"), f"http://{name}.localhost:{port}"
        _copy_template(name, template, fleet.write(name, DATABASE_URL=url, KLUBBA_URL=address))
    _copy_template("lone", template, folder / "lone")
    shared = {**os.environ, "WEB_WORKERS": "1", "KLUBBA_CLOCK": clock.now().isoformat()}
    fleet_env = shared | fleet.env | {"PORT": str(port), "KLUBBA_HOME": str(fleet.homes)}
    lone_env = shared | {"PORT": str(lone_port), "KLUBBA_HOME": str(folder / "lone")}
    lone_env["DATABASE_URL"] = postgres.url("fleet_lone")
    with ExitStack() as stack:

        def start(command: str, env: dict[str, str]) -> processes.Process:
            process = processes.Process(processes.KLUBBA, command, env=env, stderr=folder / "log")
            stack.callback(process.wait)
            stack.callback(process.terminate)
            return process

        began = time.monotonic()
        web, background = start("web", fleet_env), start("worker", fleet_env)
        _wait_for(port, web)
        click.echo(f"{count} associations answered after {time.monotonic() - began:.0f} s.")
        _wait_for(lone_port, start("web", lone_env))
        lone = Director("127.0.0.1", lone_port)
        directors = [Director(f"{name}.localhost", port) for name in names]
        for director in (lone, *directors):
            for path in (*paths, meeting):
                director.request(path)
        for director in directors:  # some have been idle long enough to lose their connection
            director.request(meeting)
        rng = random.Random(1)
        pairs = [(lone.time_page(meeting), rng.choice(directors).time_page(meeting)) for _ in range(SAMPLES)]
        alone, together = (statistics.quantiles(ms, n=20)[-1] for ms in zip(*pairs, strict=True))
        times = f"{together:.1f} ms against {alone:.1f} ms alone."
        verdicts = [_report("the meeting page's p95, times", together / alone, MAX_P95_RATIO, times)]
        follow_up = _measure_cpu_percent(background.pid, FOLLOW_UP_SECONDS)
        idle = _measure_cpu_percent(background.pid, LONGEST_REST)
        web_gb = max(map(_peak_gb, descendants.list_children(web.pid)))
        verdicts += [
            _report("web process, GB", web_gb, MAX_GB),
            _report("worker, GB", _peak_gb(background.pid), MAX_GB),
        ]
        # These depend on the machine's speed, so they have no limit.
        click.echo(f"worker in the {FOLLOW_UP_SECONDS:.0f} s after the last page, % of a core: {follow_up:.1f}")
        click.echo(f"idle worker, % of a core: {idle:.1f}")
    errors = [line for line in (folder / "log").read_text().splitlines() if " ERROR " in line]
    click.echo("\n".join([f"{len(errors)} errors in the log.", *errors[:5]]))
    return all(verdicts) and not errors


@click.command(help=__doc__)
@click.option("--associations", default=80, show_default=True)
def main(associations: int) -> None:
    postgres.make_run_directory()
    try:
        with tempfile.TemporaryDirectory(prefix="klubba-fleet-") as folder:
            is_within_limits = measure(Path(folder), associations)
    finally:
        postgres.clear_run_directory()
    sys.exit(not is_within_limits)


if __name__ == "__main__":
    main()
