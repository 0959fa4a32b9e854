"""How long the office waits, on the clock, for a PDF or the write lock in a new demonstration with its backlog."""

import shutil
import subprocess
import tempfile
import time
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import urlencode

from flask import Flask
from sqlalchemy import func, select

from app.devtools import bench, seed_people
from app.devtools.bench import DOCUMENT_BUDGET, BenchRow
from app.devtools.bench.after_meeting import time_save
from app.devtools.bench.start import KLUBBA, build_environment, start_server
from app.documents.files import services as files
from app.documents.pdf import to_archival_pdf
from app.documents.sealing.models import PdfExport
from app.kernel.core.state_machine import ACTIVE_JOB_STATES
from app.kernel.database import db
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting

_CONVERSIONS = 5
_POLL_SECONDS = 0.05
_TIMEOUT_SECONDS = 300
_LOCK_BUDGET_MS = 500
_LOCK_PROBES = 800


class _Director:
    """The director's browser, logged in."""

    def __init__(self, port: int) -> None:
        self._port = port
        self._cookies: dict[str, str] = {}
        credentials = {"email": seed_people.OFFICE[0].email, "password": seed_people.PASSWORD}
        self.request("/logga-in", {"csrf_token": self.read_token("/logga-in"), **credentials})

    def read_token(self, path: str) -> str:
        return str(bench.CSRF_TOKEN.findall(self.request(path))[0])

    def request(self, path: str, form: dict[str, str] | None = None) -> str:
        cookies = "; ".join(map("=".join, self._cookies.items()))
        headers = {"Content-Type": "application/x-www-form-urlencoded", "Cookie": cookies}
        with closing(HTTPConnection("127.0.0.1", self._port, timeout=60)) as connection:
            connection.request("POST" if form else "GET", path, urlencode(form) if form else None, headers)
            response = connection.getresponse()
            page = response.read().decode()
        if response.status != (HTTPStatus.SEE_OTHER if form else HTTPStatus.OK):
            raise RuntimeError(f"{path} answered {response.status}")
        for cookie in response.headers.get_all("Set-Cookie", []):
            name, _, value = cookie.partition(";")[0].partition("=")
            self._cookies[name] = value
        return page


def measure(folder: Path) -> list[BenchRow]:
    """Load the demonstration, and measure the wait in a few copies of it."""
    folder.mkdir(exist_ok=True)
    original = folder / "original"
    env = build_environment(original, bench.create_throwaway_app(original))
    subprocess.run([*KLUBBA, "prepare"], env=env, check=True, stdout=subprocess.DEVNULL)
    homes = [shutil.copytree(original, folder / str(number)) for number in range(bench.STARTS)]
    pdf_rows = [_measure_wait(home, env | {"KLUBBA_HOME": str(home)}) for home in homes]
    return [bench.choose_median_row(pdf_rows), _measure_write_lock(original, env)]


def _measure_write_lock(home: Path, env: dict[str, str]) -> BenchRow:
    """Start ``klubba run``, and time the longest wait for the write lock while the worker does its first work."""
    app = bench.create_throwaway_app(home)
    floor_ms = min(time_save(app) for _ in range(10))
    longest_ms = 0.0
    with start_server(env):
        for _ in range(_LOCK_PROBES):
            longest_ms = max(longest_ms, time_save(app))
            time.sleep(_POLL_SECONDS)
    note = f"on the clock; the longest of {_LOCK_PROBES}"
    return BenchRow("a save during the worker's first minute", floor_ms, longest_ms, _LOCK_BUDGET_MS, note)


def _measure_wait(home: Path, env: dict[str, str]) -> BenchRow:
    """Start ``klubba run``, log in at once, and time the PDF to print from the click until it is stored."""
    app = bench.create_throwaway_app(home)
    with start_server(env) as (_, port):
        with app.app_context(), db.new_session(read_only=True) as session:
            meeting = session.scalars(select(Meeting).filter_by(state=MeetingState.FROZEN)).one()
            page = f"/sammantraden/{meeting.day.slug}/justering"
        director = _Director(port)
        form = {"csrf_token": director.read_token(page)}
        start = time.perf_counter()
        director.request(f"{page}/pdf", form)
        word, title = _wait_for_awaited_pdf(app)
        waited_ms = (time.perf_counter() - start) * 1000
        backlog = _count_backlog(app)
    if not backlog:
        raise RuntimeError("the demonstration had no backlog")
    floor_ms = bench.median_ms(lambda: to_archival_pdf(word, title=title), _CONVERSIONS, time.perf_counter)
    note = f"on the clock; floor: converting the same file; {backlog} PDFs were still queued"
    return BenchRow.relative("a PDF asked for in a new demonstration", floor_ms, waited_ms, DOCUMENT_BUDGET, note)


def _wait_for_awaited_pdf(app: Flask) -> tuple[bytes, str]:
    """Wait until the one awaited PDF is stored; return its Word file and title."""
    deadline = time.monotonic() + _TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        with app.app_context(), db.new_session(read_only=True) as session:
            export = session.scalars(select(PdfExport).filter_by(is_awaited=True)).one()
            if export.file_version_id is not None:
                return files.read_content(export.source), export.source.document.title
        time.sleep(_POLL_SECONDS)
    raise RuntimeError("the PDF was not made")


def _count_backlog(app: Flask) -> int:
    with app.app_context(), db.new_session(read_only=True) as session:
        return session.scalars(select(func.count()).where(PdfExport.state.in_(ACTIVE_JOB_STATES))).one()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        rows = measure(Path(temporary))
    for row in rows:
        print(row.line())
    raise SystemExit(not all(row.is_within for row in rows))
