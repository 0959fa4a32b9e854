"""The files of the manual's page on production start what the page says."""

import os
import re
import secrets
import shlex
import subprocess
import sys
import time
import urllib.request

import pytest

from app.config import ROOT
from app.documents.pdf import libreoffice
from tests.server.test_command import free_port
from tests.support import database, processes

FILES = ROOT / "docs/operations/install"
PROGRAM = f"{sys.executable} -P -m app.command"


def read_unit_commands(unit: str, folder) -> dict[str, list[str]]:
    """Return what a unit starts, with the program of this environment and copies in a folder."""
    text = (FILES / unit).read_text("utf-8").replace("%%", "%").replace("$$", "$")
    text = text.replace("/opt/klubba/bin/klubba", PROGRAM).replace("/mnt/copies", str(folder))
    return {name: shlex.split(line) for name, line in re.findall(r"^(Exec\w+)=(.+)$", text, re.MULTILINE)}


def resolve_program(words: list[str]) -> tuple[object, ...]:
    """Return the ``Process`` arguments for a unit's command: a fork for Klubba, else exec."""
    klubba_words = shlex.split(PROGRAM)
    if words[: len(klubba_words)] == klubba_words:
        return processes.KLUBBA, *words[len(klubba_words) :]
    return os.execvp, words[0], words


@pytest.fixture
def environment(tmp_path):
    """The manual's settings, for a database, a folder and a port of the test's own."""
    port = str(free_port())
    overrides = {
        "KLUBBA_HOME": str(tmp_path / "home"),
        "DATABASE_URL": database.create_postgresql("klubba_production"),
        "SECRET_KEY": secrets.token_hex(32),
        "KLUBBA_URL": f"https://localhost:{port}",
        "PORT": port,
        "PYTHONPATH": str(ROOT),
    }
    process = subprocess.run(
        ["sh", "-c", f"set -a; . {FILES}/klubba.env; env -0"],
        env={"PATH": "/usr/bin:/bin"}, capture_output=True, text=True, check=True,
    )  # fmt: skip
    documented = dict(line.split("=", 1) for line in process.stdout.split("\0") if line)
    assert overrides.keys() - {"PYTHONPATH"} <= documented.keys()
    del documented["SMTP_HOST"]  # the test has no mail server
    yield documented | overrides
    database.drop_postgresql("klubba_production")


@pytest.mark.thorough(reason="it changes seldom, and starts programs of its own")
@pytest.mark.slow
@pytest.mark.postgres
def test_web_worker_and_nightly_copy_run_as_the_units_say(environment, tmp_path):
    def run_command(words, **values):
        process = processes.run(*resolve_program(words), env=environment | values, cwd=tmp_path)
        assert process.returncode == 0, process.stderr
        return process.stdout

    web, worker = (read_unit_commands(f"klubba-{name}.service", tmp_path) for name in ("web", "worker"))
    run_command(web["ExecStartPre"])
    log = tmp_path / "log"
    running = [
        processes.Process(*resolve_program(unit["ExecStart"]), env=environment, cwd=tmp_path, stdout=log, stderr=log)
        for unit in (web, worker)
    ]
    try:
        wait_for(f"http://127.0.0.1:{environment['PORT']}/halsa", running)
        code = run_command([*shlex.split(PROGRAM), "set-up-code"]).split()[-1].rstrip(".")
        assert code in log.read_text()
        copy = read_unit_commands("klubba-backup.service", tmp_path)
        run_command(copy["ExecStart"])
        run_command(copy["ExecStart"])  # before an upgrade, on a day that has its copy already
        run_command(copy["ExecStartPost"])
    finally:
        for process in running:
            process.terminate()
        assert [process.wait(30) for process in running] == [0, 0], log.read_text()
    backup_folder = next(tmp_path.glob("klubba-2*"))
    database.create_postgresql("klubba_production")  # an empty one in its place
    restore = [*shlex.split(PROGRAM), "restore", str(backup_folder), "--verify"]
    assert "Allt är som det lämnades" in run_command(restore, KLUBBA_HOME=str(tmp_path / "new machine"))


def wait_for(url: str, running: list[processes.Process]) -> None:
    deadline = time.monotonic() + 60
    while True:
        assert all(process.poll() is None for process in running), "it has ended"
        try:
            with urllib.request.urlopen(url, timeout=5) as response:
                assert response.status == 200
                return
        except OSError:
            assert time.monotonic() < deadline
            time.sleep(0.1)


def test_the_page_installs_what_check_looks_for():
    page = (ROOT / "docs/operations/install.md").read_text("utf-8")
    installed = re.search(r"apt install ((?:.+\\\n)+.+)", page)[1].split()

    assert {package for package, _ in libreoffice._METRIC_COMPATIBLE.values()} <= set(installed)
    assert {f"libreoffice-{name}-nogui" for name in libreoffice._COMPONENT_LABELS} <= set(installed)


@pytest.mark.systemd
def test_systemd_understands_the_units(tmp_path):
    for path in FILES.glob("klubba-*.*"):
        text = path.read_text("utf-8").replace("/opt/klubba/bin/klubba", "/bin/true")
        (tmp_path / path.name).write_text(text.replace("User=klubba", "User=root"))

    units = [str(path) for path in sorted(tmp_path.iterdir())]
    process = subprocess.run(["systemd-analyze", "verify", *units], capture_output=True, text=True, check=False)

    assert len(units) == 4
    assert (process.returncode, process.stderr) == (0, "")
