"""Starts Klubba on this machine: prepares the database, then runs web and worker.

Loading the application takes seconds, so ``run`` loads it once and forks each part from itself.
"""

import multiprocessing
import os
import signal
import socket
import sys
import time
from collections.abc import Callable
from contextlib import closing
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from multiprocessing.process import BaseProcess
from pathlib import Path

import click
from flask import Flask, current_app
from flask.cli import ScriptInfo, with_appcontext

from app import environment
from app.command.errors import explain_outages
from app.config import COMMAND, ROOT, data_home

_LAST_PORT = 65535
_STOP_TIMEOUT = 30  # seconds; more than gunicorn and the worker give their own work to finish
_PORT_RELEASE_SECONDS = 5.0  # seconds that a server which was just told to stop may keep its port


@click.command("run")
@click.option("--port", envvar="PORT", type=click.IntRange(1, _LAST_PORT), default=8000, show_default=True)
@click.option("--empty", is_flag=True, help="Start without the demonstration; refused where it is already loaded.")
@click.pass_context
def run(context: click.Context, port: int, *, empty: bool) -> None:
    """Start Klubba here; the first time with a demonstration association.

    The database is migrated first. Stops with Ctrl-C.
    """
    if environment.is_whole_fleet(os.environ):
        raise click.ClickException("KLUBBA_FLEET är satt. Starta kommandona web och worker.")
    _require_free_port(port)
    click.echo("Klubba startar.")
    os.environ["PORT"] = str(port)
    program = str(Path(__file__).parents[2])
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, (program, os.environ.get("PYTHONPATH"))))
    # As for any command: a server's settings are checked by the web server, once there is data.
    with click.Context(prepare, context, "prepare"):
        app = context.ensure_object(ScriptInfo).load_app()
    from app.kernel.http import warm_up  # noqa: PLC0415 -- the version must be told at once

    warm_up.configure_models()
    preparation = fork(lambda: context.invoke(prepare, empty=empty))
    try:
        warm_up.load_shared(app)
    finally:
        preparation.join()
    if preparation.exitcode:
        raise SystemExit(1)
    raise SystemExit(_serve(context, app, port))


@click.command("prepare", hidden=True)
@click.option("--empty", is_flag=True, help="Without the demonstration.")
@click.pass_context
@with_appcontext
def prepare(context: click.Context, *, empty: bool) -> None:
    """Migrate the database; outside production, load the demonstration if it is empty."""
    if empty:
        _refuse_demonstration()
    steps = [["db", "upgrade"]]
    if not (empty or current_app.extensions["settings"].production):
        steps += [["demo", "--if-empty"], ["sealing", "init"]]
    for step in steps:
        _run_command(context, step)


def _refuse_demonstration() -> None:
    """Raise ClickException if the database holds the demonstration, before an upgrade changes anything."""
    from app.association.accounts import queries as accounts  # noqa: PLC0415 -- the version must be told at once
    from app.kernel.database import db  # noqa: PLC0415
    from app.kernel.ops import startup  # noqa: PLC0415

    database_url = current_app.extensions["settings"].database_url
    if not startup.has_association(database_url):
        return
    with db.new_session(read_only=True) as session:
        if not accounts.is_demonstration(session):
            return
    if os.environ.get("DATABASE_URL"):
        place = "Databasen som DATABASE_URL anger"
        remedy = "Ange en tom databas i DATABASE_URL och en ny mapp i KLUBBA_HOME."
    else:
        place = f"Mappen {data_home()}"
        remedy = f"Välj en annan mapp:\n  KLUBBA_HOME=~/mitt-forbund {COMMAND} run --empty"
    raise click.ClickException(
        f"{place} innehåller demonstrationen, så --empty kan inte ge ett tomt förbund. Inget har ändrats.\n"
        "Vill du fortsätta med det som finns där? Starta utan --empty.\n"
        f"Vill du börja med ett eget förbund? {remedy}"
    )


def _run_command(context: click.Context, arguments: list[str]) -> None:
    context.find_root().command.main(arguments, standalone_mode=False, obj=context.obj)


@click.command("web")
def web() -> None:
    """Run the web server alone, as `run` does it (PORT, WEB_WORKERS, LOG_LEVEL)."""
    load_app: Callable[[], object] = click.get_current_context().ensure_object(ScriptInfo).load_app
    if environment.is_whole_fleet(os.environ):
        from app.fleet.register import Register  # noqa: PLC0415 -- the version must be told at once
        from app.fleet.web import create_dispatcher  # noqa: PLC0415

        Register.open(os.environ)  # the port may be in common.env
        load_app = partial(create_dispatcher, os.environ)
    port = os.environ.get("PORT", "8000")
    if not port.isdecimal() or int(port) > _LAST_PORT:
        raise click.ClickException(f"PORT ska vara ett tal från 1 till {_LAST_PORT}, inte {port!r}.")
    _require_free_port(int(port), wait_seconds=_PORT_RELEASE_SECONDS)
    _run_gunicorn(load_app)


def _run_gunicorn(load_app: Callable[[], object]) -> None:
    try:
        os.chdir(Path.cwd())  # gunicorn does so, with the folder that it was imported in
    except OSError:  # runuser keeps root's folder, which the program's user may not enter
        os.chdir("/")
    from gunicorn.app.wsgiapp import WSGIApplication  # noqa: PLC0415 -- no other command needs it

    sys.argv = ["gunicorn", "-c", str(ROOT / "gunicorn.conf.py"), "app:create_app()"]
    server = WSGIApplication()
    server.load = load_app
    server.run()


def _run_web(app: Flask) -> None:
    """Validate the settings, then serve the application with gunicorn."""
    from app.kernel.ops import startup  # noqa: PLC0415 -- the version must be told at once

    startup.validate_settings(app)
    _run_gunicorn(lambda: app)


def _require_free_port(port: int, *, wait_seconds: float = 0.0) -> None:
    """Raise ClickException if the port is still in use after ``wait_seconds``."""
    deadline = time.monotonic() + wait_seconds
    while _is_port_in_use(port):
        if time.monotonic() >= deadline:
            raise click.ClickException(f"Porten {port} är upptagen. Välj en annan med PORT.")
        time.sleep(0.1)


def _is_port_in_use(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def _serve(context: click.Context, app: Flask, port: int) -> int:
    """Run web and worker until Ctrl-C or either ends; stop both and return the status."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    processes: list[BaseProcess] = []
    try:
        _fork_detached(processes, lambda: _run_web(app))
        if _wait_until_healthy(port, processes[0]):
            click.echo(f"\nKlubba svarar på http://127.0.0.1:{port}")
            click.echo(f"Mappen för data är {data_home()}\nAvsluta med Ctrl+C.")
        _fork_detached(processes, lambda: _run_command(context, ["worker"]))
        while all(process.is_alive() for process in processes):
            time.sleep(0.3)
    except KeyboardInterrupt:
        click.echo("\nKlubba stängs.")
        return 0
    else:
        return 1
    finally:
        for process in processes:
            process.terminate()
        for process in processes:
            process.join(_STOP_TIMEOUT)
            if process.is_alive() and process.pid:
                os.killpg(process.pid, signal.SIGKILL)  # its own session, with its children


def _fork_detached(processes: list[BaseProcess], work: Callable[[], object]) -> None:
    """Fork a child that Ctrl-C does not reach, and append it to ``processes``."""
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
        except (click.Abort, KeyboardInterrupt):
            raise SystemExit(1) from None

    process = multiprocessing.get_context("fork").Process(target=report_errors)
    process.start()
    return process


def _wait_until_healthy(port: int, web: BaseProcess) -> bool:
    """Wait until the health page answers; False when the server has ended."""
    while web.is_alive():
        # Asked directly: urllib would go by the proxy that a workplace sets for everything.
        with closing(HTTPConnection("127.0.0.1", port, timeout=5)) as connection:
            try:
                connection.request("GET", "/halsa")
                if connection.getresponse().status == HTTPStatus.OK:
                    return True
            except (OSError, HTTPException):
                pass
        time.sleep(0.1)
    return False
