"""What `klubba check` says of the seal: the key, its last day, and the timestamps."""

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


def test_production_without_a_key_is_stopped(configure_seal):
    configure_seal(production=True)
    (without_key,) = check_health()
    configure_seal(production=True, self_made=True)
    (with_own_key,) = check_health()

    assert (without_key.state, with_own_key.state) == (HealthState.STOPPED, HealthState.OK)
    assert "KLUBBA_SEAL_KEY" in without_key.advice


@pytest.mark.parametrize(
    ("before", "state"), [(61 * DAY, HealthState.OK), (59 * DAY, HealthState.WARNING), (-DAY, HealthState.STOPPED)]
)
def test_certificate_expiry_warns_sixty_days_ahead(configure_seal, own_key, tmp_path, clock, before, state):
    file = tmp_path / "nyckel.pem"
    file.write_bytes(pem(own_key))
    configure_seal(key_file=file)
    clock.stop(own_key.expires_at - before)

    (health,) = check_health()

    assert health.state is state
    assert str(own_key.expires_at.date()) in health.sentence
    assert ("nytt certifikat" in health.advice) is (state is not HealthState.OK)


def test_unreadable_key_file_is_reported_as_stopped(configure_seal, tmp_path):
    configure_seal(key_file=tmp_path / "borta.pem")
    (health,) = check_health()
    assert health.state is HealthState.STOPPED


def test_a_timestamp_service_is_right_when_it_answers_anything(configure_seal):
    refusing = http.server.HTTPServer(("127.0.0.1", 0), http.server.BaseHTTPRequestHandler)
    threading.Thread(target=refusing.serve_forever, args=(0.01,), daemon=True).start()
    configure_seal(timestamp_url=f"http://127.0.0.1:{refusing.server_port}/tid")
    answering = [check.state for check in check_health()]
    refusing.shutdown()
    refusing.server_close()
    with socket.socket() as silent:  # has its port, and does not listen
        silent.bind(("127.0.0.1", 0))
        configure_seal(timestamp_url=f"http://127.0.0.1:{silent.getsockname()[1]}/tid")
        *_, gone = check_health()

    assert answering == [HealthState.OK]
    assert gone.state is HealthState.STOPPED
    assert "tidsstämplar" in gone.sentence
