"""The web server as it runs for people, in a process of its own."""

import os
import socket
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from app.config import Settings
from tests.support.processes import Process


@dataclass
class Server:
    """A running gunicorn."""

    address: str
    process: Process

    @property
    def port(self) -> int:
        """Return the port it listens on."""
        return int(self.address.rpartition(":")[2])


@contextmanager
def running(settings: Settings, **environment: str) -> Iterator[Server]:
    """Start gunicorn by the project's own configuration, and wait until it answers."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    values = {
        **os.environ,
        "PORT": str(port),
        "DATABASE_URL": settings.database_url,
        "KLUBBA_FILES": str(settings.storage_dir),
        "SECRET_KEY": settings.secret_key,
        "WEB_WORKERS": "1",
        **environment,
    }
    process = Process("gunicorn", "-c", "gunicorn.conf.py", "wsgi:app", env=values)
    server = Server(f"http://127.0.0.1:{port}", process)
    try:
        fetch_when_ready(f"{server.address}/halsa", server)
        yield server
    finally:
        process.terminate()
        process.wait()


def fetch_when_ready(url: str, server: Server) -> str:
    """Fetch the page at the URL, retrying until the server responds."""
    deadline = time.monotonic() + 60
    while True:
        try:
            with urllib.request.urlopen(url, timeout=5) as response:
                return str(response.read().decode())
        except OSError:  # also a timeout: the port is open while the server warms up
            assert server.process.poll() is None, "gunicorn ended"
            assert time.monotonic() < deadline, "gunicorn did not answer"
            time.sleep(0.05)
