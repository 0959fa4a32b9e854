"""A whole installation in a folder of its own: its processes can be killed and started again."""

import os
import shutil
import signal
import socket
import subprocess
import time
import urllib.request
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from random import Random

from tests.conftest import SECRET
from tests.kills import descendants
from tests.support import demonstration, processes
from tests.support.processes import Process

FLASK = ("flask", "--app", "wsgi")
GUNICORN = ("gunicorn", "-c", "gunicorn.conf.py", "wsgi:app")
PATIENCE, LIBREOFFICE_PATIENCE = 120, 15  # seconds


class Installation:
    """Web server, worker and backup on one database, in a folder of their own."""

    worker_pause = "0.2"

    def __init__(self, folder: Path, database_url: str) -> None:
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port = probe.getsockname()[1]
        self.address = f"http://127.0.0.1:{port}"
        self.temporary = folder / "tmp"
        self.temporary.mkdir(parents=True)
        self.files = folder / "files"
        self.backups = folder / "backups"
        self.environment = {
            **os.environ,
            "PORT": str(port),
            "DATABASE_URL": database_url,
            "KLUBBA_FILES": str(self.files),
            "SECRET_KEY": SECRET,
            "TMPDIR": str(self.temporary),
            "LOG_LEVEL": "warning",
        }
        self.log = folder / "log"
        self.processes: dict[str, Process] = {}
        self.whole_backups: list[Path] = []
        self._began = time.monotonic()

    def now(self) -> datetime:
        """Return the time of the installation, which goes on from that of the demonstration."""
        passed = timedelta(seconds=time.monotonic() - self._began)
        return demonstration.TODAY.astimezone(UTC) + passed

    def _environment_now(self) -> dict[str, str]:
        return {**self.environment, "KLUBBA_CLOCK": self.now().isoformat()}

    def command(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Run one of Klubba's commands to its end."""
        return processes.run(*FLASK, *words, env=self._environment_now())

    def start(self, name: str) -> None:
        """Start a process unless it runs; a backup goes to a folder of its own each time."""
        process = self.processes.get(name)
        if process is not None and process.poll() is None:
            return
        if name == "backup":
            self._keep_last_backup(process)
        command = {
            "web": GUNICORN,
            "worker": (*FLASK, "worker", "--pause", self.worker_pause),
            "backup": (*FLASK, "backup", str(self.backups / str(time.monotonic_ns()))),
        }[name]
        self.processes[name] = Process(*command, env=self._environment_now(), stdout=self.log, stderr=self.log)

    def finish_backup(self) -> None:
        """Let the backup that is under way come to its end."""
        process = self.processes.pop("backup")
        process.wait()
        self._keep_last_backup(process)

    def _keep_last_backup(self, process: Process | None) -> None:
        if process is None or process.poll():
            return
        for old in self.whole_backups:
            shutil.rmtree(old, ignore_errors=True)
        self.whole_backups = [Path(str(process.args[-1]))]

    def wait_for_web(self) -> None:
        """Return when the server answers."""
        deadline = time.monotonic() + PATIENCE
        while True:
            try:
                with urllib.request.urlopen(f"{self.address}/halsa", timeout=5):
                    return
            except OSError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.1)

    def kill_one(self, random: Random) -> str:
        """Kill one process without warning, or the whole web server; return what it was."""
        kind = random.choice(["web", "web process", "worker", "backup", "pdf"])
        if kind == "pdf" and (helpers := self._wait_for_libreoffice()):
            with suppress(ProcessLookupError):  # it has just finished
                os.kill(random.choice(helpers), signal.SIGKILL)
                return kind
        if kind == "web process":
            children = descendants.list_children(self.processes["web"].pid)
            if children:
                os.kill(random.choice(children), signal.SIGKILL)
                return kind
        name = {"web process": "web", "pdf": "worker"}.get(kind, kind)
        process = self.processes[name]
        # The server's children are killed with it; the worker's are left, as when memory runs out.
        if name == "web":
            os.killpg(process.pid, signal.SIGKILL)
        else:
            process.kill()
        process.wait()
        return name

    def _wait_for_libreoffice(self) -> list[int]:
        """Return its processes as soon as the worker runs it; none if that takes too long."""
        deadline = time.monotonic() + LIBREOFFICE_PATIENCE
        while time.monotonic() < deadline:
            worker_children = descendants.iter_running(self.processes["worker"].pid)
            if pids := [pid for pid, name in worker_children if name.startswith(("soffice", "oosplash"))]:
                return pids
            time.sleep(0.1)
        return []

    def stop(self, *names: str) -> None:
        """End processes the way a service manager does."""
        for name in names or tuple(self.processes):
            process = self.processes.pop(name)
            process.terminate()
            process.wait(PATIENCE)
