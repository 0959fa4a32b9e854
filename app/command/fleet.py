"""``klubba fleet``, ``--for`` and the fleet's worker (docs/operations/fleet.md)."""

# ruff: noqa: PLC0415 -- the application is imported late, so that --help answers at once
import os
import signal
import sys
from collections.abc import Sequence
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING

import click

from app import environment
from app.command.forking import fork
from app.command.summaries import SUMMARIES
from app.config import COMMAND

if TYPE_CHECKING:
    from app.fleet.register import Register, Tenant


def _open_register() -> Register:
    from app.fleet.register import Register

    if os.environ.get(environment.FLEET_NAME):
        raise click.UsageError("fleet gäller alla förbund, så skriv det utan --for.")
    return Register.open(os.environ)


def enter_association(name: str) -> None:
    """Make the rest of this command work for one association."""
    from app.fleet.register import enter

    enter(_open_register().get_tenant(name), os.environ)


def _run_for(tenant: Tenant, arguments: Sequence[str]) -> int:
    """Fork and run a command for one association, and return its exit status.

    Each line of output is printed with the association's name in front.
    """
    from app.fleet.register import enter

    import_module("app.factory")  # once, instead of in every process
    root = click.get_current_context().find_root().command
    reader, writer = os.pipe()

    def run() -> None:
        os.dup2(writer, sys.stdout.fileno())
        os.dup2(writer, sys.stderr.fileno())
        enter(tenant, os.environ)
        root.main(list(arguments), prog_name="klubba")

    process = fork(run)
    os.close(writer)
    try:
        with os.fdopen(reader, errors="replace") as output:
            for line in output:
                click.echo(f"{tenant.name}: {line.rstrip()}")
    except BaseException:
        process.terminate()
        raise
    finally:
        process.join()
    return process.exitcode or 0


@click.group("fleet")
def commands() -> None:
    """Host many associations (KLUBBA_FLEET)."""
    # As for Ctrl-C, so that a lost terminal undoes a half-done add or leave.
    for signum in (signal.SIGHUP, signal.SIGTERM):
        if signal.getsignal(signum) is not signal.SIG_IGN:  # nohup
            signal.signal(signum, signal.default_int_handler)


@commands.command("add")
@click.argument("name")
@click.option("--url", help="The association's public address.")
@click.option(
    "--postgresql",
    "admin_url",
    default="",
    metavar="URL",
    help="Create a role and a database as this administrator. Without it, SQLite is used.",
)
@click.option(
    "--settings",
    "settings_file",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="A file with further variables for the association.",
)
@click.option(
    "--from",
    "source",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    help="Take over an association from the folder that `fleet leave` wrote.",
)
@click.option(
    "--backup",
    type=click.Path(exists=True, file_okay=False, path_type=Path),
    help="With --from: restore this earlier backup instead of the folder's own.",
)
@click.option("--seal", default="", metavar="HOLDER", help="Create the seal now, in this name.")
def add(
    name: str,
    *,
    url: str | None,
    admin_url: str,
    settings_file: Path | None,
    source: Path | None,
    backup: Path | None,
    seal: str,
) -> None:
    """Create an association: its folder, secret, database and settings."""
    from app.fleet import env_files, membership
    from app.kernel.ops import startup

    if backup and not source:
        raise click.UsageError("--backup kräver --from, eftersom en kopia saknar hemligheten.")
    register = _open_register()
    variables = env_files.read_env_file(settings_file) if settings_file else {}
    if url is not None:
        try:
            variables["KLUBBA_URL"] = environment.normalize_url(url)
        except ValueError:
            raise click.BadParameter(f"{url} är ingen adress.", param_hint="--url") from None
    newcomer = membership.Newcomer(name, variables, admin_url, source, seal, backup)
    tenant = membership.add(register, newcomer, _run_for)
    click.echo(f"Förbundet {name} har lagts till i {tenant.file}. Starta om webben och worker.")
    settings = tenant.require_settings()
    for problem in startup.find_problems(settings):
        click.echo(f"VARNING: {problem.sentence} {problem.advice}", err=True)
    _warn_of_overlaps(register)
    if source is None and settings.production:
        click.echo(startup.format_set_up_message(settings))


@commands.command("each", context_settings={"ignore_unknown_options": True, "allow_interspersed_args": False})
@click.argument("command", nargs=-1, required=True, type=click.UNPROCESSED)
def each(command: tuple[str, ...]) -> None:
    """Run COMMAND for every association; {name} in it becomes the association's name.

    A failure does not stop the rest, but gives exit status 1.
    """
    if command[0] not in SUMMARIES.keys() - {"worker"}:
        raise click.UsageError(f"{command[0]} är inget kommando för ett förbund i taget.")
    targets = [word for word in command[1:] if not word.startswith("-")]
    if command[0] == "backup" and targets and "{name}" not in targets[0]:
        raise click.UsageError("Skriv {name} i sökvägen, så att varje förbund får en egen kopia.")
    tenants = _open_register().list_tenants()
    failed = [
        tenant.name for tenant in tenants if _run_for(tenant, [word.replace("{name}", tenant.name) for word in command])
    ]
    if failed:
        raise click.ClickException(f"Misslyckades för {len(failed)} av {len(tenants)} förbund: {', '.join(failed)}.")


@commands.command("list")
@click.option("--prometheus", is_flag=True, help="Write Prometheus's text format.")
def list_associations(*, prometheus: bool) -> None:
    """Show each association's state. As a table, exit 1 when one cannot be served."""
    from app.fleet import status

    register = _open_register()
    statuses = [status.read_status(tenant) for tenant in register.list_tenants()]
    if prometheus:
        click.echo(status.format_prometheus(statuses))
        return
    click.echo(status.format_table(statuses))
    for warning in status.list_overlap_warnings(register):
        click.echo(warning)
    if unread := register.list_unread_files():
        click.echo(f"Filer som inte läses: {', '.join(unread)}")
    if ignored := register.list_ignored_variables():
        click.echo(f"Gäller inte i common.env, eftersom varje förbund har sin egen brevlåda: {', '.join(ignored)}")
    if any(row.problem for row in statuses):
        raise SystemExit(1)


@commands.command("leave")
@click.argument("name")
@click.argument("directory", type=click.Path(path_type=Path))
def leave(name: str, directory: Path) -> None:
    """Close an association and write all that it owns to the new DIRECTORY. Deletes nothing."""
    from app.fleet import membership

    register = _open_register()
    tenant = register.get_tenant(name)
    closed_file = membership.leave(tenant, directory, _run_for)
    click.echo(
        f"Förbundet {name} är stängt. Dess inställningar heter nu {closed_file}.\n"
        f"{directory} innehåller hemligheten och nycklarna, så för över mappen krypterad. "
        f"Mottagaren kör {COMMAND} fleet add {name} --from MAPP."
    )
    if file := tenant.require_settings().login_file:
        click.echo(
            f"{file} och dess nycklar följer inte med. Den som saknar lösenord kan logga in först "
            "när mottagaren har ställt in samma inloggningstjänster."
        )
    _warn_of_overlaps(register)


def _warn_of_overlaps(register: Register) -> None:
    from app.fleet import status

    for warning in status.list_overlap_warnings(register):
        click.echo(warning, err=True)


@commands.command("leftovers")
@click.argument("name")
def leftovers(name: str) -> None:
    """List what an association that has left still has here; exit 1 unless it is safe to delete."""
    from app.fleet import membership

    for place in membership.list_leftovers(_open_register(), name):
        click.echo(f"{place.label} {place.path} innehåller inget annat förbunds data.")


@click.command("worker")
@click.option("--pause", default=5.0, help="Seconds between polls of each association.")
def worker(pause: float) -> None:
    """Send e-mail and run background jobs for every association, until stopped."""
    from app.fleet.worker import FleetWorker
    from app.kernel.http import logs
    from app.kernel.jobs.worker import watch_stop_signals

    register = _open_register()
    logs.configure(os.environ)
    FleetWorker(register.list_tenants(), watch_stop_signals(), pause).run()
