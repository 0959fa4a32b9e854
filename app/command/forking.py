"""Runs parts of a command in copies of its process, which share the loaded application."""

import multiprocessing
import os
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from multiprocessing.process import BaseProcess
from threading import Thread

import click

from app.command.errors import explain_outages


@contextmanager
def fork_alongside(work: Callable[[], object]) -> Iterator[BaseProcess]:
    """Run ``work`` in a child that outlives neither the block nor this process, even if that is killed.

    A child that was left behind would keep the port, or the database's write lock, from the next start.
    """
    parent_id = os.getpid()

    def exit_with_parent() -> None:
        while os.getppid() == parent_id:
            time.sleep(0.1)
        os._exit(1)

    def work_alongside() -> None:
        Thread(target=exit_with_parent, daemon=True).start()
        work()

    children: list[BaseProcess] = []
    try:
        fork_detached(children, work_alongside)
        yield children[0]
    finally:
        for child in children:
            child.terminate()
            child.join()


def fork_detached(processes: list[BaseProcess], work: Callable[[], object]) -> None:
    """Fork a child that Ctrl-C does not reach, and append it to ``processes``.

    It is appended while signals are blocked, so that the caller can stop it even if this call is interrupted.
    """
    stop_signals = {signal.SIGINT, signal.SIGTERM}

    def work_detached() -> None:
        os.setsid()
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, stop_signals)
        work()

    # Python ignores a KeyboardInterrupt that is raised during a fork, so the signal has to wait.
    signal.pthread_sigmask(signal.SIG_BLOCK, stop_signals)
    try:
        processes.append(fork(work_detached))
    finally:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, stop_signals)


def fork(work: Callable[[], object]) -> BaseProcess:
    """Run ``work`` in a copy of this process, which reports errors as a command does."""

    def report_errors() -> None:
        try:
            with explain_outages():
                work()
        except click.ClickException as error:
            error.show()
            raise SystemExit(error.exit_code) from None
        except click.Abort, KeyboardInterrupt:
            raise SystemExit(1) from None

    process = multiprocessing.get_context("fork").Process(target=report_errors)
    process.start()
    return process
