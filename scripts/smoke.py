"""Smoke test of the README: start Klubba from scratch, log in, render minutes in Word.

``smoke.py`` tests ``make run``; ``smoke.py installed`` tests the package, installed elsewhere.
"""

import os
import re
import signal
import socket
import sqlite3
import subprocess
import sys
import tempfile
import time
import urllib.parse
import urllib.request
import zipfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http.cookiejar import CookieJar
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
BIN = ROOT / ".venv" / "bin"
TIMEOUT_SECONDS = 300
LOGIN = {"email": "helena@klubba.example", "password": "klubbslag-i-norr"}
FIRST_MINUTES = """SELECT held_on, min(paragraph.number), max(paragraph.number)
    FROM meeting JOIN paragraph ON meeting_id = meeting.id GROUP BY held_on ORDER BY held_on"""


def main(*, installed: bool) -> None:
    """Run the smoke test, and print how long each part took."""
    with tempfile.TemporaryDirectory(prefix="klubba på prov ") as name:
        folder = Path(name)
        began = time.monotonic()
        command = _install(folder) if installed else BIN / "klubba"
        ready = time.monotonic()
        environment = {**os.environ, "KLUBBA_HOME": str(folder / "data"), "PORT": find_free_port()}
        start = [str(command), "run"] if installed else ["make", "-C", str(ROOT), "run"]
        with serve(start, folder, environment) as address:
            answered = time.monotonic()
            log_in(address)
            _read_handbook(address)
            _write_minutes(command, folder, environment)
    print(
        f"{' '.join(start)}: installed in {ready - began:.0f} s, answered after "
        f"{answered - ready:.0f} s, all in {time.monotonic() - began:.0f} s"
    )


def find_free_port() -> str:
    """Return a port that nothing listens on, as a value for PORT."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return str(probe.getsockname()[1])


@contextmanager
def serve(start: list[str], folder: Path, environment: dict[str, str]) -> Iterator[str]:
    """Run Klubba with its log in ``folder``, and yield its address once it answers."""
    log = folder / "log"
    with log.open("w") as out:
        run = subprocess.Popen(start, env=environment, cwd=folder, stdout=out, stderr=out)
    try:
        yield _wait_for_url(run, log)
    finally:
        run.send_signal(signal.SIGTERM)
        run.wait()


def _install(folder: Path) -> Path:
    """Make the wheel and install it with the versions that its own metadata names."""
    uv, home = str(BIN / "uv"), folder / "program"
    subprocess.run([uv, "build", "-q", "--wheel", "-o", str(folder), str(ROOT)], check=True)
    subprocess.run([uv, "venv", "-q", "--python", str(BIN / "python"), str(home)], check=True)
    wheel = next(folder.glob("*.whl"))
    python = str(home / "bin" / "python")
    subprocess.run([uv, "pip", "install", "-q", "--python", python, str(wheel)], check=True)
    return home / "bin" / "klubba"


def _wait_for_url(run: subprocess.Popen[bytes], log: Path) -> str:
    """Wait until the address is printed, and return it."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not (match := re.search(r"svarar på (\S+)", log.read_text())):
        if run.poll() is not None or time.monotonic() > deadline:
            sys.exit(f"{log.read_text()}\nKlubba did not start.")
        time.sleep(0.1)
    return match[1]


def log_in(base_url: str) -> None:
    """Log in as the director, and exit if that fails."""
    browser = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(CookieJar())
    )
    with browser.open(f"{base_url}/logga-in") as page:
        token = re.search(r'name="csrf_token" value="([^"]+)"', page.read().decode())
    form = urllib.parse.urlencode({**LOGIN, "csrf_token": token[1] if token else ""}).encode()
    with browser.open(f"{base_url}/logga-in", form) as page:
        if "Logga ut" not in page.read().decode():
            sys.exit("The demonstration's director could not log in.")


def _read_handbook(address: str) -> None:
    """Fetch the index and a picture, which raises if the package lacks them."""
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    for path in ("/hjalp", "/hjalp/bilder/protokoll.webp"):
        browser.open(address + path).close()


def _write_minutes(command: Path, folder: Path, environment: dict[str, str]) -> None:
    """Write the minutes in Word from the command line, and look for their first and last §."""
    with closing(sqlite3.connect(folder / "data" / "klubba.sqlite3")) as database:
        day, first, last = database.execute(FIRST_MINUTES).fetchone()
    write = [str(command), "documents", "render", "protokoll", "--meeting", day, "--out", "."]
    subprocess.run(write, env=environment, cwd=folder, check=True)
    with zipfile.ZipFile(next(folder.glob("*.docx"))) as document:
        xml = document.read("word/document.xml").decode()
    text = re.sub(r"<[^>]+>", "", xml).replace("\N{NO-BREAK SPACE}", " ")
    if missing := [paragraph for paragraph in (f"§ {first}", f"§ {last}") if paragraph not in text]:
        sys.exit(f"The minutes lack {', '.join(missing)}.")


if __name__ == "__main__":
    main(installed=sys.argv[1:] == ["installed"])
