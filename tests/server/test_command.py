"""The command ``klubba``: what it says, what it offers, and that it starts and stops everything."""

import os
import signal
import socket
import subprocess
import sys
import threading
import urllib.request
from contextlib import closing
from http.client import HTTPConnection

import pytest
from click.testing import CliRunner

import app
from app.command import running
from app.command.progress_page import ProgressPage
from app.command.summaries import SUMMARIES
from app.config import ROOT
from tests.support import processes

KLUBBA = [sys.executable, "-P", "-m", "app.command"]


@pytest.fixture
def environment(tmp_path):
    """An installation of the test's own, in a folder with a name that people give folders."""
    return {**os.environ, "PYTHONPATH": str(ROOT), "KLUBBA_HOME": str(tmp_path / "vårt förbund")}


def run_klubba(environment, *arguments):
    return processes.run(processes.KLUBBA, *arguments, env=environment)


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def test_version_is_printed_without_loading_the_application(environment):
    script = "import sys, app.command; print(app.__version__, 'app.factory' in sys.modules)"
    process = subprocess.run(
        [sys.executable, "-c", script], env=environment, capture_output=True, text=True, check=True
    )

    assert process.stdout.split() == [app.__version__, "False"]
    assert run_klubba(environment, "--version").stdout == f"{app.__version__}\n"


def test_the_help_lists_every_command_as_the_command_describes_itself(environment, make_app):
    commands = make_app().cli.commands
    listed = run_klubba({**environment, "SMTP_PORT": "post"}, "--help").stdout  # refused, if it is read

    assert {
        name: command.get_short_help_str(limit=200) for name, command in commands.items() if not command.hidden
    } == SUMMARIES, "Bring app/command/summaries.py up to date."
    for name in {*commands, "run", "web", "routes", "shell"}:
        assert f"\n  {name} " in listed


@pytest.mark.slow
def test_invalid_setting_gives_a_one_line_error(environment):
    for arguments in (["worker"], ["run", "--port", str(free_port())]):
        process = run_klubba({**environment, "SMTP_PORT": "post"}, *arguments)

        assert process.returncode == 1
        assert process.stderr == (
            "Error: SMTP_PORT=post är ingen port. Skriv SMTP_PORT=587, eller ett annat tal från 1 till 65535.\n"
        )


@pytest.mark.slow
def test_unreachable_database_gives_a_one_line_error(environment):
    with socket.socket() as bound_socket:
        bound_socket.bind(("127.0.0.1", 0))  # ours, and nobody listens
        url = f"postgresql://klubba@127.0.0.1:{bound_socket.getsockname()[1]}/klubba\r"
        process = run_klubba({**environment, "DATABASE_URL": url}, "db", "upgrade")

    assert process.returncode == 1
    assert process.stderr.startswith("Error: Databasen svarar inte. Se efter att databasservern")
    assert process.stderr.count("\n") == 1


@pytest.mark.slow
def test_disk_error_is_printed_once(environment):
    process = run_klubba({**environment, "KLUBBA_HOME": "/sys/klubba"}, "db", "upgrade")

    assert process.returncode == 1
    assert process.stderr.startswith("Error: Mappen /sys/klubba går inte att skapa (")
    assert (process.stderr.count("\n"), process.stderr.count("/sys/klubba")) == (1, 1)


@pytest.mark.parametrize("port", ["80000", "webb"])
def test_invalid_port_gives_a_one_line_error(environment, port):
    process = run_klubba({**environment, "PORT": port}, "web")

    assert (process.returncode, process.stderr.count("\n")) == (1, 1)
    assert "PORT ska vara ett tal" in process.stderr


def test_a_port_that_is_taken_is_refused_with_what_to_do(monkeypatch):
    monkeypatch.setattr(running, "_PORT_RELEASE_SECONDS", 0.2)
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        listener.listen()
        port = listener.getsockname()[1]
        cli_results = [
            CliRunner().invoke(running.run, ["--port", str(port)]),
            CliRunner().invoke(running.web, env={"PORT": str(port)}),
        ]

    for cli_result in cli_results:
        assert (cli_result.exit_code, f"Porten {port} är upptagen" in cli_result.stderr) == (1, True)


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
            env={**environment, "PORT": str(port), "http_proxy": f"http://127.0.0.1:{proxy.getsockname()[1]}"},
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

    assert run_klubba(broken, "run", "--empty").returncode == 1


def test_the_progress_page_needs_nothing_of_the_application(environment):
    script = "import sys, app.command; print('app.command.progress_page' in sys.modules, 'sqlalchemy' in sys.modules)"

    assert subprocess.check_output([sys.executable, "-c", script], env=environment).split() == [b"True", b"False"]


def test_the_progress_page_answers_503_and_leaves_later_requests_in_the_queue():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        page = ProgressPage(listener)
        page.report("Läser <in>", 1, 4)
        server = threading.Thread(target=page.serve, daemon=True)
        server.start()
        answers = {}
        for method in ("GET", "HEAD", "POST"):
            with closing(HTTPConnection(*listener.getsockname(), timeout=30)) as connection:
                connection.request(method, "/halsa")
                response = connection.getresponse()
                has_step = 'Läser &lt;in&gt; <progress max="100" value="25">' in response.read().decode()
                answers[method] = (response.status, response.getheader("Refresh"), has_step)
        page.stop()
        server.join()

        listener.settimeout(30)
        with socket.create_connection(listener.getsockname()) as late, listener.accept()[0] as accepted:
            assert accepted.getpeername() == late.getsockname()
    assert answers == {"GET": (503, "1", True), "HEAD": (503, "1", False), "POST": (503, None, False)}


@pytest.mark.parametrize(("bind", "host"), [("", "127.0.0.1"), ("127.0.0.2", "127.0.0.2")])
def test_the_progress_page_listens_where_the_server_will(monkeypatch, bind, host):
    port = free_port()
    monkeypatch.setenv("KLUBBA_BIND", bind)
    monkeypatch.setenv("PORT", str(port))

    with running._listen() as listener:
        assert listener.getsockname() == (host, port)
