"""The command ``klubba``: what it says, what it offers, and that it starts and stops everything."""

from __future__ import annotations

import os
import signal
import socket
import subprocess
import sys
import urllib.request

import pytest
from click.testing import CliRunner

import app
from app.command import running
from app.command.summaries import SUMMARIES
from app.config import ROOT
from tests.support import processes

KLUBBA = [sys.executable, "-P", "-m", "app.command"]


@pytest.fixture
def environment(tmp_path):
    """An installation of the test's own, in a folder with a name that people give folders."""
    return {**os.environ, "PYTHONPATH": str(ROOT), "KLUBBA_HOME": str(tmp_path / "vårt förbund")}


def told(environment, *words):
    return processes.run(processes.KLUBBA, *words, env=environment)


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def test_the_version_is_told_without_loading_the_program(environment):
    asked = "import sys, app.command; print(app.__version__, 'app.factory' in sys.modules)"
    done = subprocess.run(
        [sys.executable, "-c", asked], env=environment, capture_output=True, text=True, check=True
    )

    assert done.stdout.split() == [app.__version__, "False"]
    assert told(environment, "--version").stdout == f"{app.__version__}\n"


def test_the_help_lists_every_command_as_the_command_describes_itself(environment, make_app):
    commands = make_app().cli.commands
    listed = told({**environment, "SMTP_PORT": "post"}, "--help").stdout  # refused, if it is read

    assert {
        name: command.get_short_help_str(limit=200)
        for name, command in commands.items()
        if not command.hidden
    } == SUMMARIES, "Bring app/command/summaries.py up to date."
    for name in {*commands, "run", "web", "routes", "shell"}:
        assert f"\n  {name} " in listed


@pytest.mark.slow
def test_a_setting_that_is_refused_is_told_in_one_sentence(environment):
    for words in (["worker"], ["run", "--port", str(free_port())]):
        done = told({**environment, "SMTP_PORT": "post"}, *words)

        assert done.returncode == 1
        assert done.stderr == (
            "Error: SMTP_PORT=post är ingen port. Skriv SMTP_PORT=587, eller ett annat tal från 1 "
            "till 65535.\n"
        )


@pytest.mark.slow
def test_a_database_that_does_not_answer_is_told_in_one_line(environment):
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))  # ours, and nobody listens
        address = f"postgresql://klubba@127.0.0.1:{held.getsockname()[1]}/klubba\r"
        done = told({**environment, "DATABASE_URL": address}, "db", "upgrade")

    assert done.returncode == 1
    assert done.stderr.startswith("Error: Databasen svarar inte. Se efter att databasservern")
    assert done.stderr.count("\n") == 1


@pytest.mark.slow
def test_what_a_command_says_of_a_disk_is_said_once(environment):
    done = told({**environment, "KLUBBA_HOME": "/sys/klubba"}, "db", "upgrade")

    assert done.returncode == 1
    assert done.stderr.startswith("Error: Mappen /sys/klubba går inte att skapa (")
    assert (done.stderr.count("\n"), done.stderr.count("/sys/klubba")) == (1, 1)


@pytest.mark.parametrize("port", ["80000", "webb"])
def test_a_port_that_is_none_is_refused_in_one_line(environment, port):
    done = told({**environment, "PORT": port}, "web")

    assert (done.returncode, done.stderr.count("\n")) == (1, 1)
    assert "PORT ska vara ett tal" in done.stderr


def test_a_port_that_is_taken_is_refused_with_what_to_do(monkeypatch):
    monkeypatch.setattr(running, "_PORT_RELEASE_SECONDS", 0.2)
    with socket.socket() as other:
        other.bind(("127.0.0.1", 0))
        other.listen()
        port = other.getsockname()[1]
        answers = [
            CliRunner().invoke(running.run, ["--port", str(port)]),
            CliRunner().invoke(running.web, env={"PORT": str(port)}),
        ]

    for done in answers:
        assert (done.exit_code, f"Porten {port} är upptagen" in done.stderr) == (1, True)


@pytest.mark.slow
def test_an_empty_association_starts_from_any_folder_and_stops_whole(environment, tmp_path):
    """Also beside modules called as the program's are, and with a proxy that answers nobody."""
    (tmp_path / "app.py").write_text("raise SystemExit('the wrong program')\n")
    (tmp_path / "wsgi.py").write_text("raise SystemExit('the wrong program')\n")
    port = free_port()
    with (
        socket.create_server(("127.0.0.1", 0)) as proxy,
        subprocess.Popen(
            [*KLUBBA, "run", "--empty"],
            env={
                **environment,
                "PORT": str(port),
                "http_proxy": f"http://127.0.0.1:{proxy.getsockname()[1]}",
            },
            cwd=tmp_path,
            stdout=subprocess.PIPE,
            text=True,
        ) as run,
    ):
        printed = ""
        while "Avsluta med" not in printed:
            line = run.stdout.readline()
            assert line, printed
            printed += line
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/", timeout=30) as page:
            first = page.read().decode()
        run.send_signal(signal.SIGTERM)
        assert run.wait(60) == 0

    assert f"http://127.0.0.1:{port}\n" in printed
    assert str(tmp_path / "vårt förbund") in printed
    assert "klubbslag" not in printed
    assert "<h1" in first
    assert (tmp_path / "vårt förbund" / "klubba.sqlite3").exists()
    with socket.socket() as probe:
        assert probe.connect_ex(("127.0.0.1", port)) != 0


@pytest.mark.slow
def test_the_program_ends_when_the_server_cannot_start(environment):
    broken = {**environment, "WEB_WORKERS": "två", "PORT": str(free_port())}

    assert told(broken, "run", "--empty").returncode == 1
