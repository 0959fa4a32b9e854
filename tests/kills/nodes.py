"""Nodes that share only a database and a bucket, and people who upload files to them."""

import os
import shutil
import signal
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime, timedelta
from http.client import HTTPException
from itertools import count
from pathlib import Path
from threading import Event, Thread

from app.config import S3Settings
from tests.factories.cycle import AFTERNOON
from tests.kills.browser import Browser, UnclearError
from tests.kills.installation import PATIENCE, Installation
from tests.support import s3


def wait_until(condition: Callable[[], object], description: str) -> None:
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, f"waited in vain for {description}"
        time.sleep(0.02)


class Node(Installation):
    """PostgreSQL shows a node's connections under its name."""

    worker_pause = "5"

    def __init__(self, folder: Path, database_url: str, bucket: S3Settings) -> None:
        self.name, self.home = folder.name, folder
        super().__init__(folder, f"{database_url}&application_name={self.name}")
        self.environment |= s3.to_environment(bucket)
        self.environment |= {"KLUBBA_HOME": str(folder), "WEB_WORKERS": "1"}

    def now(self) -> datetime:
        return AFTERNOON + timedelta(seconds=time.monotonic() - self._began)

    @contextmanager
    def stalled_conversions(self) -> Iterator[None]:
        """Make LibreOffice hang for the workers started in the block, until its end."""
        real = Path(shutil.which("soffice") or shutil.which("libreoffice")).resolve()
        wrapper, gate = self.home / "office" / "program" / "soffice", self.home / "gate"
        wrapper.parent.mkdir(parents=True)
        (self.home / "office" / "share").symlink_to(real.parent.parent / "share")
        wrapper.write_text(f'#!/bin/sh\nwhile [ -e "{gate}" ]; do sleep 0.2; done\nexec "{real}" "$@"\n')
        wrapper.chmod(0o755)
        self.environment["PATH"] = f"{wrapper.parent}{os.pathsep}{self.environment['PATH']}"
        gate.touch()
        try:
            yield
        finally:
            gate.unlink()

    def kill(self) -> None:
        """End all its processes without warning."""
        while self.processes:
            _, process = self.processes.popitem()
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.kill()
            process.wait()


class Uploads:
    """Records with a file each. Every form comes from one node and is sent to the other."""

    def __init__(self, browsers: list[Browser]) -> None:
        self.sent: dict[str, bytes] = {}
        self.saved: list[str] = []
        self.statuses: Counter[int] = Counter()
        self._browsers = browsers
        self._numbers = count(1)

    def upload(self, browser: Browser) -> None:
        title = f"uppladdning {next(self._numbers)}"
        content = self.sent[title] = os.urandom(200_000)
        with suppress(UnclearError, HTTPException):
            response = browser.send("/diarium/1/ny-handling", content=title, counterpart="Norsjö kommun", file=content)
            self.statuses[response.status] += 1
            if response.saved:
                self.saved.append(title)

    def wait_for_saves(self, number: int) -> None:
        goal = len(self.saved) + number
        wait_until(lambda: len(self.saved) >= goal or self.list_faults(), "uploads")
        assert self.list_faults() == []

    def list_faults(self) -> list[int]:
        """Return the statuses that meant neither "saved" nor "try again"."""
        return sorted(self.statuses.keys() - {302, 303, 503})

    @contextmanager
    def running(self) -> Iterator[None]:
        stop = Event()

        def keep_uploading(browser: Browser) -> None:
            while not stop.wait(0.2):
                self.upload(browser)

        threads = [Thread(target=keep_uploading, args=(browser,)) for browser in self._browsers]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            stop.set()
            for thread in threads:
                thread.join()
