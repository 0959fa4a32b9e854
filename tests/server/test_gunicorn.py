"""The real server: large uploads get our page, and a killed worker process is replaced."""

import http.client
import os
import signal
import socket
import time
from pathlib import Path

import pytest
from sqlalchemy import select

from app.decisions.notice_board.models import BoardWatch
from tests.factories import cycle
from tests.factories.people import create_world
from tests.support import gunicorn, people

FIFTY = 50 * 1024 * 1024
pytestmark = pytest.mark.slow


@pytest.fixture
def server(app, db_session):
    people.make_association(db_session)
    db_session.commit()
    with gunicorn.running(app.extensions["settings"]) as started:
        yield started


def upload(port: int, size: int) -> tuple[int, str]:
    """Send a body of ``size`` bytes as a browser does: all of it before reading the answer."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    connection.putrequest("POST", "/logga-ut")
    connection.putheader("Content-Type", "multipart/form-data; boundary=y")
    connection.putheader("Content-Length", str(size))
    connection.endheaders()
    chunk = b"x" * (1 << 20)
    for _ in range(size // len(chunk)):
        connection.send(chunk)
    response = connection.getresponse()
    body = response.read().decode()
    connection.close()
    return response.status, body


def list_child_pids(pid: int) -> list[int]:
    return [int(n) for n in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


def test_a_file_of_50_mb_gets_our_page_from_the_real_server(server):
    status, page = upload(server.port, FIFTY)

    assert status == 413
    assert "Filen är för stor" in page
    assert 'lang="sv"' in page


def test_a_killed_web_process_is_replaced(server):
    (before,) = list_child_pids(server.process.pid)
    os.kill(before, signal.SIGKILL)

    answer = gunicorn.fetch_when_ready(f"{server.address}/logga-in", server)

    assert "Logga in" in answer
    assert before not in list_child_pids(server.process.pid)


def test_rule_k20_server_records_the_board_even_when_its_own_url_is_unreachable(app, db_session, clock, public_address):
    clock.stop(cycle.AFTERNOON)
    cycle.create_attested_minutes(db_session, create_world(db_session))
    db_session.commit()
    with socket.socket() as unused_socket:
        unused_socket.bind(("127.0.0.1", 0))
        address = f"http://127.0.0.1:{unused_socket.getsockname()[1]}"
        values = {"KLUBBA_URL": address, "KLUBBA_CLOCK": cycle.AFTERNOON.isoformat()}
        with gunicorn.running(app.extensions["settings"], **values):
            deadline = time.monotonic() + 60
            while not (last_seen_times := db_session.scalars(select(BoardWatch.last_seen_at)).all()):
                assert time.monotonic() < deadline, "nothing was noted"
                db_session.rollback()
                time.sleep(0.1)

    assert last_seen_times[0] >= cycle.AFTERNOON
