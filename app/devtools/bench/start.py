"""What starting costs: the command's help, ``klubba run``, and a new web process's first pages.

The program runs in processes of its own, and Linux tells their processor time.
"""

import os
import resource
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection
from pathlib import Path

from flask import Flask

from app.config import ROOT
from app.devtools import bench
from app.devtools.bench import BenchRow, budgets, reference, saving
from app.kernel.ops import schema

KLUBBA = (sys.executable, "-P", "-m", "app.command")
HELP_BUDGET = RUN_BUDGET = 2.0
ROUNDS = 5
_STARTS = 7  # each gives only one first view of a page
PAGES = (
    ("Översikt", "/oversikt", budgets.PAGE),
    ("list of meetings", "/sammantraden", budgets.PAGE),
    ("meeting workspace", f"/sammantraden/{bench.LARGE_MEETING}", budgets.PAGE),
    ("minutes", saving.MINUTES, budgets.PAGE),
    ("list of cases", "/diarium", budgets.PAGE),
    ("search", "/sok?q=samverkan", budgets.FIRST_SEARCH),
)


def measure(folder: Path) -> Iterator[BenchRow]:
    """Benchmark ``--help``, the server's start, and each page's first view in a process."""
    app = bench.create_throwaway_app(folder)
    schema.migrate(app.extensions["engine"])
    saving.seed_open_meeting(app)
    session = bench.log_in_as_director(app).get_cookie("klubba")
    cookie = f"klubba={session.value if session else ''}"
    env = build_environment(folder, app) | {"WEB_WORKERS": "1"}
    version_ms, help_ms = (_time_command(env, option) for option in ("--version", "--help"))
    yield BenchRow.relative("klubba --help", version_ms, help_ms, HELP_BUDGET, "floor: --version")
    load_ms = _time_command(env, "routes", rounds=3)
    with start_server(env):
        pass  # the first start after a change compiles the templates
    starts = [list(_measure_start(env, cookie, load_ms)) for _ in range(_STARTS)]
    yield from map(bench.choose_median_row, zip(*starts, strict=True))


def build_environment(home: Path, app: Flask) -> dict[str, str]:
    secret_key = app.config["SECRET_KEY"]
    return {"PATH": os.environ["PATH"], "PYTHONPATH": str(ROOT), "KLUBBA_HOME": str(home), "SECRET_KEY": secret_key}


def _measure_start(env: dict[str, str], cookie: str, load_ms: float) -> Iterator[BenchRow]:
    with start_server(env) as (pid, port):
        start_ms = sum(map(_read_total_ms, _list_processes(pid)))
        note = "floor: loading the application once"
        yield BenchRow.relative("klubba run, until it answers", load_ms, start_ms, RUN_BUDGET, note)
        [_, web_pid] = _list_processes(_list_children(pid)[0])
        for name, path, budget in PAGES:
            view = partial(_time_view, web_pid, port, path, cookie)
            first, *later = (reference.measure_scaled(view) for _ in range(1 + ROUNDS))
            label, note = f"first view in a new process: {name}", "floor: a later view"
            yield BenchRow(label, statistics.median(later), first, budget, note)


def _time_command(env: dict[str, str], argument: str, rounds: int = ROUNDS) -> float:
    """Return the median CPU milliseconds of running ``klubba`` with one argument."""
    run = partial(subprocess.run, [*KLUBBA, argument], env=env, check=True, capture_output=True)
    return bench.median_ms(run, rounds, _read_children_seconds)


def _read_children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


@contextmanager
def start_server(env: dict[str, str]) -> Iterator[tuple[int, int]]:
    """Yield the process id and the port of ``klubba run`` as soon as it says that it answers."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    command = [*KLUBBA, "run", "--port", str(port)]
    with subprocess.Popen(command, env=env, stdout=subprocess.PIPE, text=True) as process:
        try:
            if not any("svarar på" in line for line in process.stdout or ()):
                raise RuntimeError("klubba run did not start")
            yield process.pid, port
        finally:
            process.terminate()
            process.communicate()


def _list_children(pid: int) -> list[int]:
    return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


def _list_processes(pid: int) -> list[int]:
    """Return the ids of a process and all its descendants."""
    return [pid, *(process for child in _list_children(pid) for process in _list_processes(child))]


def _read_total_ms(pid: int) -> float:
    """Return the processor time of a process and of its children that have ended."""
    ticks = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]
    return sum(map(int, ticks)) * 1000 / os.sysconf("SC_CLK_TCK")


def _time_view(pid: int, port: int, path: str, cookie: str) -> float:
    """Request a page, and return the CPU milliseconds that the server process spent."""
    clock = (~pid << 3) | 2  # what clock_getcpuclockid(3) gives; /proc counts in steps of 10 ms
    start = time.clock_gettime(clock)
    with closing(HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request("GET", path, headers={"Cookie": cookie})
        response = connection.getresponse()
        response.read()
    if response.status != HTTPStatus.OK:
        raise RuntimeError(f"{path} answered {response.status}")
    time.sleep(0.05)  # the server goes on a little after its last byte
    return (time.clock_gettime(clock) - start) * 1000
