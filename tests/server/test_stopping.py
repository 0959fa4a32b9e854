"""After a clean stop, SQLite's own file has every save, without its log."""

import os
import shutil
import signal
import sqlite3
import time
from contextlib import closing, suppress
from urllib.request import ProxyHandler, Request, build_opener

import pytest

from app.kernel.database import db
from tests.server.test_command import free_port
from tests.support import processes
from tests.support.fleets import Fleet
from tests.support.installations import empty_app


def is_answering(port):
    request = Request(f"http://127.0.0.1:{port}/halsa", headers={"Host": "a.localhost"})
    with suppress(OSError), build_opener(ProxyHandler({})).open(request, timeout=5):
        return True
    return False


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "stop", "is_fleet"),
    [
        ("run --empty", signal.SIGINT, False),
        ("run --empty", signal.SIGTERM, False),
        ("web", signal.SIGINT, False),
        ("web", signal.SIGTERM, False),
        ("worker", signal.SIGTERM, False),
        ("web", signal.SIGTERM, True),
        ("worker", signal.SIGTERM, True),
    ],
)
def test_the_database_file_alone_is_complete(tmp_path, command, stop, is_fleet):
    fleet, port = Fleet(tmp_path), free_port()
    file = fleet.create("a")
    env = {"PATH": os.environ["PATH"], "PORT": str(port), "WEB_WORKERS": "1"}
    env |= fleet.env if is_fleet else {"KLUBBA_HOME": str(file.parent)}

    # SQLite checkpoints by itself when its last connection closes, so this one stays open.
    with (
        closing(sqlite3.connect(file, isolation_level=None, timeout=60)) as other,
        processes.running(processes.KLUBBA, *command.split(), env=env) as process,
    ):
        deadline = time.monotonic() + processes.PATIENCE
        while not (other.execute("SELECT 1 FROM sign").fetchall() if command != "web" else is_answering(port)):
            assert process.poll() is None
            assert time.monotonic() < deadline
            time.sleep(0.1)
        other.execute("INSERT INTO document (kind, title) VALUES ('bilaga', 'Sist sparad')")
        os.kill(process.pid, stop)
        assert process.wait() == 0
        alone = shutil.copyfile(file, tmp_path / "alone.sqlite3")

    with closing(sqlite3.connect(alone)) as copy:
        assert copy.execute("SELECT title FROM document").fetchall() == [("Sist sparad",)]


def test_a_stop_creates_no_database_and_survives_a_damaged_one(tmp_path):
    file = tmp_path / "restored" / "klubba.sqlite3"
    with empty_app("sqlite", tmp_path) as app:
        file.parent.mkdir(exist_ok=True)
        db.checkpoint_at_stop(app)
        assert not file.exists()

        file.write_bytes(b"no database" * 1000)
        db.checkpoint_at_stop(app)
        assert file.read_bytes() == b"no database" * 1000
