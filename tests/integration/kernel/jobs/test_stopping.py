"""The worker stops at a signal, whichever of its threads the system gives it to."""

import signal
import threading
import time

import pytest

from app import create_app
from app.kernel.jobs import worker
from tests.conftest import build_settings
from tests.support import processes

pytestmark = pytest.mark.thorough(reason="it changes seldom, and starts programs of its own")


def work_until_another_thread_takes_a_signal(url, folder):
    settings = build_settings(url, folder)

    def take_signal():
        time.sleep(2)  # until the main thread only waits
        signal.pthread_kill(threading.get_ident(), signal.SIGTERM)

    app = create_app(settings)
    stop = worker.watch_stop_signals()
    threading.Thread(target=take_signal).start()
    worker.run_until(stop, app, settings, pause=60)


@pytest.mark.sqlite_only
def test_a_signal_that_another_thread_takes_stops_the_worker(app, shared_database, tmp_path):
    stopped = processes.run(work_until_another_thread_takes_a_signal, shared_database.url, tmp_path)

    assert stopped.returncode == 0, stopped.stderr
