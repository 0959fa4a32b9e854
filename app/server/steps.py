"""Show, confirm and run the installer's list of steps. The steps that installing and upgrading share are here too."""

import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NamedTuple

import click

from app.server import files
from app.server.machine import COMMAND, PIP, SERVICES, VENV, WHEELS, Machine, StepError

_CHECKED = ("--require-hashes", "--no-deps", "--only-binary=:all:")  # building a library would fetch unchecked tools


class Step(NamedTuple):
    """``run`` must be safe to repeat: after a failure, the whole list runs again."""

    name: str
    description: str
    run: Callable[[], object]


def confirm_plan(steps: Sequence[Step], *, dry_run: bool, yes: bool) -> None:
    """Print the plan, and exit unless it is to be carried out."""
    click.echo("\nPlan:")
    for number, step in enumerate(steps, 1):
        click.echo(f"{number:3}. {step.name}: {step.description}")
    click.echo()
    if dry_run:
        click.echo("Det här var en provkörning. Ingenting har ändrats.")
        raise SystemExit(0)
    if not yes and click.prompt("Genomföra planen? (ja/nej)").strip().lower() not in {"j", "ja", "y", "yes"}:
        raise SystemExit("Ingenting har ändrats.")


def run_steps(machine: Machine, steps: Sequence[Step]) -> None:
    for number, step in enumerate(steps, 1):
        click.echo(f"[{number}/{len(steps)}] {step.name}")
        try:
            step.run()
        except (click.ClickException, OSError, KeyboardInterrupt) as error:
            click.echo(str(error) or "Avbrutet.", err=True)
            _print_notices(machine)
            raise StepError(
                f"Steg {number} ({step.name}) misslyckades. Åtgärda felet och kör kommandot igen."
            ) from None
    _print_notices(machine)


def _print_notices(machine: Machine) -> None:
    for notice in machine.notices:  # warnings that the steps have collected
        click.echo(f"\nOBS: {notice}", err=True)


def collect_wheels(machine: Machine, *locks: str) -> None:
    """Fill ``WHEELS`` with Klubba and the libraries of these lock files. pip refuses a download with another hash."""
    machine.delete(WHEELS)
    with tempfile.TemporaryDirectory(prefix="klubba-") as scratch:
        # The wheels must suit the new Python, while VENV may still be running an older one.
        machine.run(machine.find_python(), "-m", "venv", scratch)
        pip = (Path(scratch, "bin/python"), "-m", "pip")
        for name in locks:
            lock = Path(scratch, name)  # pip cannot read it inside a wheel
            lock.write_text(files.read_supplied(machine.source, name, "requirements"), "utf-8")
            machine.run(*pip, "download", *_CHECKED, "--dest", machine.path(WHEELS), "-r", lock)
        if machine.source.is_dir():  # an isolated build would fetch its tools unchecked
            tool_locks = [f"--requirement={machine.source}/requirements/{name}" for name in ("build.txt", "editor.txt")]
            machine.run(*pip, "install", *_CHECKED, *tool_locks)
        options = ("--no-index", "--no-deps", "--no-build-isolation", "--wheel-dir", machine.path(WHEELS))
        machine.run(*pip, "wheel", *options, machine.source)


def install_wheels(machine: Machine) -> None:
    """Make ``VENV`` anew from ``WHEELS``. Files that the operator keeps beside the program stay."""
    for folder in ("bin", "lib"):  # or venv would keep the links to an older Python
        machine.delete(f"{VENV}/{folder}")
    machine.run(machine.find_python(), "-m", "venv", VENV)
    machine.run(PIP, "install", "--no-index", "--no-deps", *sorted(machine.path(WHEELS).glob("*.whl")))


def start_services(machine: Machine) -> None:
    machine.run("systemctl", "restart", *SERVICES)
    machine.wait_for_web()


def take_backup(machine: Machine) -> None:
    """Back up through the systemd unit of the nightly backup, so that its user and permissions are tested too."""
    if not machine.succeeds("systemctl", "start", "klubba-backup.service"):
        raise StepError(machine.run("journalctl", "--unit=klubba-backup", "--lines=8", "--output=cat"))


def run_checks(machine: Machine) -> None:
    try:
        report = machine.run(COMMAND, "check")
    except StepError:  # a check can time out while the services that were just started keep the server busy
        report = machine.run(COMMAND, "check")
    click.echo(report)
