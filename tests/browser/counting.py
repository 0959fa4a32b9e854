"""Counting clicks and page loads, on an installation that is started as a user starts it."""

import email
import os
import re
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from email import policy
from pathlib import Path

from playwright.sync_api import FilePayload, Locator

from app.config import ROOT
from tests.browser.acts import Visitor
from tests.support import browser


@dataclass
class Effort:
    """A count of clicks (each chosen file counts as one) and page loads."""

    clicks: int = 0
    pages: int = 0

    def __sub__(self, earlier: Effort) -> Effort:
        return Effort(self.clicks - earlier.clicks, self.pages - earlier.pages)


class Counter:
    """Counts a visitor's clicks and page loads; typing and list choices are not counted."""

    def __init__(self, visitor: Visitor) -> None:
        self._page, self._total = visitor.page, Effort()
        self._stages: dict[str, Effort] = {}
        self._stage_start = Effort()
        visitor.context.expose_function("clicked", self._add_click)
        visitor.context.add_init_script("addEventListener('pointerdown', () => clicked(), true)")
        visitor.page.on("load", self._add_page)

    def _add_click(self) -> None:
        self._total.clicks += 1

    def _add_page(self, _page: object) -> None:
        self._total.pages += 1

    def choose_file(self, field: Locator, name: str, content: bytes) -> None:
        self._add_click()
        field.set_input_files(FilePayload(name=name, mimeType="", buffer=content))

    @property
    def total(self) -> Effort:
        self._page.evaluate("0")  # lets the events that are on their way arrive
        return replace(self._total)

    def end_stage(self, name: str) -> Effort:
        """Give a name to all that has been counted since the last stage ended, and return it."""
        total = self.total
        self._stages[name] = total - self._stage_start
        self._stage_start = total
        return self._stages[name]

    def format_stages(self) -> str:
        stages = self._stages | {"in all": self._stage_start}
        return "\n".join(f"{name}: {effort.clicks} clicks, {effort.pages} pages" for name, effort in stages.items())


class Installation:
    """``klubba run`` in a folder of its own. Its e-mail is kept as files."""

    def __init__(self, home: Path) -> None:
        self._home = home
        with socket.create_server(("127.0.0.1", 0)) as probe:
            self._port = probe.getsockname()[1]
        self.address = f"http://127.0.0.1:{self._port}"

    def now(self) -> datetime:
        """Return the server's time, within the few seconds that its start takes."""
        return self._moment + timedelta(seconds=time.monotonic() - self._started)

    @contextmanager
    def starting(self, moment: str, *options: str) -> Iterator[subprocess.Popen[str]]:
        """Yield the command's process as soon as it has printed its address."""
        settings = {"KLUBBA_HOME": self._home, "KLUBBA_CLOCK": moment, "PORT": self._port}
        settings |= {"KLUBBA_URL": self.address, "PYTHONPATH": ROOT}
        with subprocess.Popen(
            [sys.executable, "-P", "-m", "app.command", "run", *options],
            env=os.environ | {name: str(value) for name, value in settings.items()},
            stdout=subprocess.PIPE,
            text=True,
        ) as process:
            try:
                assert any(self.address in line for line in process.stdout)
                yield process
            finally:
                process.send_signal(signal.SIGTERM)
                process.communicate()

    @contextmanager
    def running(self, moment: str) -> Iterator[None]:
        """Serve an empty association."""
        with self.starting(moment, "--empty") as process:
            assert any("Avsluta med" in line for line in process.stdout)
            self._moment, self._started = datetime.fromisoformat(moment), time.monotonic()
            yield

    def find_link(self, recipient: str, path: str) -> str:
        """Wait for an e-mail to the recipient and return its link that starts with ``path``."""
        pattern = re.compile(re.escape(self.address + path) + r"\S*")
        deadline = time.monotonic() + browser.PATIENCE / 1000
        while time.monotonic() < deadline:
            for file in self._home.glob("mail/*.eml"):
                message = email.message_from_bytes(file.read_bytes(), policy=policy.default)
                body = message.get_body(("plain",))
                link = body and pattern.search(body.get_content())
                if link and recipient in message["To"]:
                    return link[0]
            time.sleep(0.2)
        raise AssertionError(f"no e-mail to {recipient} with a link to {path}")
