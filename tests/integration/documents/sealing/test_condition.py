"""What `klubba check` says of the seal: the key, its last day, and the timestamps."""

from __future__ import annotations

import http.server
import socket
import threading
from datetime import timedelta

import pytest

from app.documents.sealing.services import check_health
from app.kernel.health.conditions import HealthState
from tests.integration.documents.sealing.conftest import pem

pytestmark = pytest.mark.slow
DAY = timedelta(days=1)


def test_production_without_a_key_stands_still(configured):
    configured(production=True)
    (none,) = check_health()
    configured(production=True, self_made=True)
    (made,) = check_health()

    assert (none.state, made.state) == (HealthState.STOPPED, HealthState.OK)
    assert "KLUBBA_SEAL_KEY" in none.advice


@pytest.mark.parametrize(
    ("before", "state"),
    [(61 * DAY, HealthState.OK), (59 * DAY, HealthState.WARNING), (-DAY, HealthState.STOPPED)],
)
def test_the_last_day_of_the_certificate_is_told_two_months_before(
    configured, own, tmp_path, clock, before, state
):
    file = tmp_path / "nyckel.pem"
    file.write_bytes(pem(own))
    configured(key_file=file)
    clock.stop(own.expires_at - before)

    (found,) = check_health()

    assert found.state is state
    assert str(own.expires_at.date()) in found.sentence
    assert ("nytt certifikat" in found.advice) is (state is not HealthState.OK)


def test_a_key_file_that_cannot_be_read_stands_still(configured, tmp_path):
    configured(key_file=tmp_path / "borta.pem")
    (found,) = check_health()
    assert found.state is HealthState.STOPPED


def test_a_timestamp_service_is_right_when_it_answers_anything(configured):
    refusing = http.server.HTTPServer(("127.0.0.1", 0), http.server.BaseHTTPRequestHandler)
    threading.Thread(target=refusing.serve_forever, args=(0.01,), daemon=True).start()
    configured(timestamp_url=f"http://127.0.0.1:{refusing.server_port}/tid")
    answering = [one.state for one in check_health()]
    refusing.shutdown()
    refusing.server_close()
    with socket.socket() as silent:  # has its port, and does not listen
        silent.bind(("127.0.0.1", 0))
        configured(timestamp_url=f"http://127.0.0.1:{silent.getsockname()[1]}/tid")
        *_, gone = check_health()

    assert answering == [HealthState.OK]
    assert gone.state is HealthState.STOPPED
    assert "tidsstämplar" in gone.sentence
