"""Real processes that start at once: forks of one that has imported the program and done no more.

Each has its own environment, application, connections and signals, and can be killed. What is
about the start itself (what is imported, and from where) takes a new Python instead.
"""

import multiprocessing
import os
import runpy
import signal
import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from subprocess import CompletedProcess, TimeoutExpired
from typing import Any

from app.config import ROOT

KLUBBA = "app.command"
PATIENCE = 120  # seconds, on a busy machine

Program = str | Callable[..., object]
"""A module, as after ``python -m``, or a function at the top of a module."""

_forks = multiprocessing.get_context("forkserver")
_forks.set_forkserver_preload(["pytest", "tests.support.loaded", __name__])


class Process:
    """A program that runs in a session of its own, with the methods of ``subprocess.Popen``."""

    def __init__(
        self,
        program: Program,
        *args: Any,
        env: Mapping[str, str] = os.environ,
        cwd: Path = ROOT,
        stdout: Path | None = None,
        stderr: Path | None = None,
    ) -> None:
        self.args = (program, *args)
        self._fork = _forks.Process(target=_run_in_fork, args=(program, args, dict(env), cwd, (stdout, stderr)))
        self._fork.start()
        assert self._fork.pid is not None
        self.pid = self._fork.pid

    def poll(self) -> int | None:
        """Return the exit status, or None while it runs."""
        return self._fork.exitcode

    def wait(self, timeout: float = PATIENCE) -> int:
        """Return the exit status once there is one; a signal's is negative."""
        self._fork.join(timeout)
        if (status := self.poll()) is None:
            raise TimeoutExpired(str(self.args), timeout)
        return status

    def terminate(self) -> None:
        """Ask it to stop."""
        self._fork.terminate()

    def kill(self) -> None:
        """End it without warning."""
        self._fork.kill()


@contextmanager
def running(program: Program, *args: Any, **options: Any) -> Iterator[Process]:
    """Start a program that never outlives the block."""
    process = Process(program, *args, **options)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def run(program: Program, *args: Any, **options: Any) -> CompletedProcess[str]:
    """Run a program to completion and return its exit status and output."""
    with tempfile.TemporaryDirectory() as folder:
        stdout, stderr = Path(folder, "stdout"), Path(folder, "stderr")
        with running(program, *args, stdout=stdout, stderr=stderr, **options) as process:
            status = process.wait()
        return CompletedProcess(str(process.args), status, stdout.read_text(), stderr.read_text())


def _run_in_fork(
    program: Program, args: tuple[Any, ...], env: dict[str, str], cwd: Path, outputs: tuple[Path | None, ...]
) -> None:
    os.setsid()
    signal.signal(signal.SIGINT, signal.default_int_handler)  # ignored if a script runs the tests in the background
    os.chdir(cwd)
    os.environ.clear()
    os.environ.update(env)
    tempfile.tempdir = None  # or TMPDIR is not read again
    for number, path in enumerate(outputs, 1):
        if path:
            with path.open("ab") as file:
                os.dup2(file.fileno(), number)
    if callable(program):
        program(*args)
    else:
        sys.argv = [program, *args]
        runpy.run_module(program, run_name="__main__")
