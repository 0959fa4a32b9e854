"""Starts Klubba on this machine: prepares the database, then runs web and worker.

Loading the application takes seconds, so ``run`` loads it once and forks each part from itself.
"""

import os
import runpy
import signal
import socket
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from multiprocessing.process import BaseProcess
from pathlib import Path

import click
from flask import Flask, current_app
from flask.cli import ScriptInfo, with_appcontext

from app import environment
from app.command.forking import fork_alongside, fork_detached
from app.command.progress_page import ProgressPage
from app.config import COMMAND, ROOT, data_home
from app.kernel.ops import progress

_GUNICORN_SETTINGS = ROOT / "gunicorn.conf.py"
_LAST_ANSWER_SECONDS = 2  # for the progress page to finish the requests that it has accepted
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
    os.environ["PORT"] = str(port)
    program = str(Path(__file__).parents[2])
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, (program, os.environ.get("PYTHONPATH"))))
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with _listen() as listener:
        with _show_progress_page(listener):
            click.echo(f"Klubba startar. Öppna http://127.0.0.1:{port} i webbläsaren.")
            app = _load_and_prepare(context, empty=empty)
        raise SystemExit(_serve(context, app, listener))


def _listen() -> socket.socket:
    """Open the address that gunicorn's settings name."""
    address = runpy.run_path(str(_GUNICORN_SETTINGS))["bind"]
    host, _, port = address.rpartition(":")
    is_ipv6 = ":" in host
    family = socket.AF_INET6 if is_ipv6 else socket.AF_INET
    try:
        return socket.create_server((host.strip("[]"), int(port)), family=family, dualstack_ipv6=is_ipv6)
    except (OSError, ValueError) as error:
        raise click.ClickException(
            f"Klubba kan inte svara på {address} ({error}). Kontrollera PORT och KLUBBA_BIND."
        ) from None


@contextmanager
def _show_progress_page(listener: socket.socket) -> Iterator[None]:
    page = ProgressPage(listener)
    with fork_alongside(page.serve) as server:
        token = progress.second_display.set(page.report)
        yield
        progress.second_display.reset(token)
        page.stop()
        server.join(_LAST_ANSWER_SECONDS)


def _load_and_prepare(context: click.Context, *, empty: bool) -> Flask:
    """Load the application. Then prepare the database on one core, and the web server on another."""
    # As for any command: a server's settings are checked by the web server, once there is data.
    with click.Context(prepare, context, "prepare"):
        app = context.ensure_object(ScriptInfo).load_app()
    from app.kernel.http import warm_up  # noqa: PLC0415 -- the version must be told at once

    warm_up.configure_models()
    with fork_alongside(lambda: context.invoke(prepare, empty=empty)) as preparation:
        warm_up.load_shared(app)
        warm_up.compile_templates_while(app, preparation.is_alive)
        preparation.join()
    if preparation.exitcode:
        raise SystemExit(1)
    return app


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


def _run_gunicorn(load_app: Callable[[], object], *options: str) -> None:
    try:
        os.chdir(Path.cwd())  # gunicorn does so, with the folder that it was imported in
    except OSError:  # runuser keeps root's folder, which the program's user may not enter
        os.chdir("/")
    from gunicorn.app.wsgiapp import WSGIApplication  # noqa: PLC0415 -- no other command needs it

    sys.argv = ["gunicorn", "-c", str(_GUNICORN_SETTINGS), *options, "app:create_app()"]
    server = WSGIApplication()
    server.load = load_app
    server.run()


def _run_web(app: Flask, listener: socket.socket) -> None:
    """Validate the settings, then serve the application with gunicorn."""
    from app.kernel.ops import startup  # noqa: PLC0415 -- the version must be told at once

    startup.validate_settings(app)
    _run_gunicorn(lambda: app, "--bind", f"fd://{listener.detach()}")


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


def _serve(context: click.Context, app: Flask, listener: socket.socket) -> int:
    """Run web and worker until Ctrl-C or either ends; stop both and return the status."""
    port = listener.getsockname()[1]
    processes: list[BaseProcess] = []
    try:
        fork_detached(processes, lambda: _run_web(app, listener))
        listener.close()  # or the worker would inherit it
        if _wait_until_healthy(port, processes[0]):
            click.echo(f"\nKlubba svarar på http://127.0.0.1:{port}")
            click.echo(f"Mappen för data är {data_home()}\nAvsluta med Ctrl+C.")
        fork_detached(processes, lambda: _run_command(context, ["worker"]))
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


def _wait_until_healthy(port: int, web: BaseProcess) -> bool:
    """Wait until the health page answers; False when the server has ended."""
    while web.is_alive():
        # Asked directly: urllib would go by the proxy that a workplace sets for everything.
        with closing(HTTPConnection("127.0.0.1", port, timeout=5)) as connection:
            try:
                connection.request("GET", "/halsa")
                if connection.getresponse().status == HTTPStatus.OK:
                    return True
            except OSError, HTTPException:
                pass
        time.sleep(0.1)
    return False
