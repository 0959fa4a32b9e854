"""Run programs and write files on the server that is being installed, and keep the installer's state between runs."""

import json
import os
import shlex
import shutil
import subprocess
import tempfile
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.request import ProxyHandler, build_opener

import click

from app.fleet.env_files import read_env_file

PYTHON = "python3.15"  # Klubba's own, which the operator installs beside Debian's
VENV = "/opt/klubba"
PROGRAM = f"{VENV}/bin/klubba"  # the program itself, which runs as its caller and with the caller's variables
PIP = f"{VENV}/bin/pip"
COMMAND = "/usr/local/bin/klubba"  # a script that runs PROGRAM as the user klubba, with the variables in SETTINGS
SETTINGS = "/etc/klubba.env"
STATE_FOLDER = "/var/lib/klubba-install"
WHEELS = f"{STATE_FOLDER}/wheels"
SERVICES = ("klubba-web", "klubba-worker")
AS_KLUBBA = ("runuser", "-u", "klubba", "--")
AS_POSTGRES = ("runuser", "-u", "postgres", "--")

_STATE = f"{STATE_FOLDER}/state.json"
_VARIABLES = {"PATH": "/usr/sbin:/usr/bin", "LC_ALL": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"}
_HIDDEN_FOLDERS = ("/root", "/home", "/tmp", "/var/tmp")  # noqa: S108 -- by the units' ProtectHome and PrivateTmp
_SHOWN_LINES = 40  # of a failed program's output
_START_SECONDS = 300


class StepError(click.ClickException):
    """A step failed. The message gives the reason."""


class Machine:
    """The server. ``root`` is / except in tests. ``source`` is the checkout or wheel to install."""

    def __init__(self, root: Path, source: Path) -> None:
        self.root = root
        self.source = source
        self.notices: list[str] = []  # for the technician; printed at the end, so that they do not scroll away

    def path(self, name: str) -> Path:
        return self.root / name.lstrip("/")

    def run(self, *command: str | Path, env: Mapping[str, str] = os.environ) -> str:
        """Run a program without a shell, and return its standard output. Raises StepError."""
        process = subprocess.run(  # noqa: S603 -- fixed programs with validated arguments
            command, env={**env, **_VARIABLES}, cwd="/", stdin=subprocess.DEVNULL, capture_output=True, check=False
        )
        if process.returncode:
            lines = (process.stdout + process.stderr).decode(errors="replace").splitlines()
            raise StepError("\n".join([f"$ {shlex.join(map(str, command))}", *lines[-_SHOWN_LINES:]]))
        return process.stdout.decode(errors="replace").strip()

    def succeeds(self, *command: str | Path) -> bool:
        try:
            self.run(*command)
        except StepError:
            return False
        return True

    def find_python(self) -> Path:
        """Return the Python for ``VENV``. Raises StepError if there is none that the services can run."""
        candidates = [self.path(f"{folder}/{PYTHON}") for folder in ("/usr/local/bin", "/usr/bin")]
        python = next(filter(Path.exists, candidates), None)
        remedy = "Installera den enligt avsnittet Python i docs/operations/install.md och kör kommandot igen."
        if python is None:
            raise StepError(f"Klubba kräver {PYTHON}, som saknas i /usr/local/bin och /usr/bin. {remedy}")
        if any(python.resolve().is_relative_to(self.path(folder)) for folder in _HIDDEN_FOLDERS):
            raise StepError(f"{python} leder till {python.resolve()}, som Klubbas tjänster inte kan läsa. {remedy}")
        # The user klubba may not exist yet. A Python that is built from source silently leaves out modules.
        modules = "bz2, ctypes, ensurepip, lzma, sqlite3, ssl, zlib"
        if not self.succeeds("runuser", "-u", "nobody", "--", python, "-Ic", f"import {modules}"):
            raise StepError(f"{python} ska kunna köras av alla och ha modulerna {modules}. {remedy}")
        return python

    def write(self, name: str, content: bytes, mode: int, group: str = "") -> None:
        """Write a file atomically. Nobody else can read it before it has its group and mode."""
        path = self.path(name)
        path.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix=".klubba-", dir=path.parent) as folder:
            draft = Path(folder, path.name)
            with draft.open("wb") as file:
                file.write(content)
                file.flush()
                os.fsync(file.fileno())
            if group:
                self.run("chgrp", group, draft)
            draft.chmod(mode)
            draft.replace(path)

    def delete(self, folder: str) -> None:
        if self.path(folder).exists():
            shutil.rmtree(self.path(folder))

    def read_settings(self) -> dict[str, str]:
        return read_env_file(self.path(SETTINGS)) if self.path(SETTINGS).exists() else {}

    def read_state(self) -> dict[str, Any]:
        """Return the last answers, the checksum of each written file, and the steps that run only once."""
        if not self.path(_STATE).exists():
            return {}
        return dict(json.loads(self.path(_STATE).read_bytes()))

    def save_state(self, key: str, value: object) -> None:
        state = self.read_state() | {key: value}
        self.write(_STATE, json.dumps(state, indent=2).encode(), 0o600)

    def wait_for_web(self) -> None:
        url = f"http://127.0.0.1:{self.read_settings().get('PORT', '8000')}/halsa"
        deadline = time.monotonic() + _START_SECONDS
        while time.monotonic() < deadline and self.succeeds("systemctl", "is-active", "klubba-web"):
            with suppress(OSError), build_opener(ProxyHandler({})).open(url, timeout=10):  # never through a proxy
                return
            time.sleep(1)
        raise StepError(f"Klubba svarar inte på {url}. Läs loggen: journalctl -u klubba-web")
