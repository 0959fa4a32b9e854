"""The installer's commands ``install`` and ``upgrade``. Each checks the server, shows a plan of steps, and runs it."""

import fcntl
import os
from pathlib import Path
from typing import Any, BinaryIO

import click

from app.server import answers, files
from app.server.install import MAIL_PASSWORD, TRIAL_DATABASE, Installation
from app.server.machine import SETTINGS, Machine
from app.server.steps import confirm_plan, run_steps
from app.server.upgrade import Upgrade

_WEB_UNIT = f"{files.UNIT_FOLDER}/klubba-web.service"
_QUESTIONS = {
    "host": "Klubbas värdnamn, till exempel klubba.forbundet.se",
    "certificate": "Certifikat: sökvägen till en PEM-fil, eller certbot för att hämta ett från Let's Encrypt",
    "key": "Sökvägen till certifikatets nyckel",
    "smtp_host": "E-postserver (SMTP)",
    "smtp_port": "E-postserverns port",
    "sender": "Avsändaradress",
    "contact": "Din e-postadress, för testmeddelandet",
    "backup_folder": "Mapp för säkerhetskopior, på en annan disk",
    "smtp_user": "Användarnamn på e-postservern, eller - om inget behövs",  # last, since its password follows
}
_DEFAULTS = {"certificate": answers.CERTBOT, "smtp_port": 587, "smtp_user": "", "backup_folder": files.BACKUP_FOLDER}
_FILE = click.Path(exists=True, dir_okay=False, path_type=Path)
_FOLDER = click.Path(exists=True, file_okay=False, resolve_path=True, path_type=Path)


@click.group()
def commands() -> None:
    """Install or upgrade Klubba on this Debian server, from the checkout or wheel that holds this program."""


@commands.command()
@click.option("--host", type=answers.parse_host, metavar="NAME", help="Klubba's public host name.")
@click.option("--certificate", type=answers.parse_certificate, metavar="FILE", help="A PEM file, or certbot (default).")
@click.option("--key", type=answers.parse_path, metavar="FILE", help="The key of that PEM file.")
@click.option("--smtp-host", type=answers.parse_host, metavar="NAME", help="The mail relay.")
@click.option("--smtp-port", type=click.IntRange(1, 65535), metavar="PORT", help="587 (default), 25 or 465.")
@click.option("--smtp-user", type=answers.parse_user, metavar="NAME", help="The relay's user name; - for none.")
@click.option("--smtp-password-file", type=click.File("rb"), metavar="FILE", help="A file with that user's password.")
@click.option("--smtp-ca-file", type=_FILE, help="The certificate of the relay's internal CA.")
@click.option("--sender", type=answers.parse_address, metavar="EMAIL", help="The sender of all e-mail.")
@click.option("--contact", type=answers.parse_address, metavar="EMAIL", help="For the test e-mail and certbot.")
@click.option("--backup-folder", type=answers.parse_backup_folder, metavar="DIRECTORY", help="Default: /mnt/copies.")
@click.option("--restore", type=_FOLDER, help="Start from a trial's data folder, or from a backup.")
@click.option("--dry-run", is_flag=True, help="Show the plan, and change nothing.")
@click.option("--yes", is_flag=True, help="Ask nothing: use the options, the last run's answers and the defaults.")
@click.pass_obj
def install(machine: Machine, /, *, dry_run: bool, yes: bool, restore: Path | None, **options: Any) -> None:
    """Set up this server. Asks for the options that are left out, and can be run again."""
    _lock_server(machine)
    # The installer saves its answers, so a service without saved answers was set up by hand.
    if machine.path(_WEB_UNIT).exists() and "answers" not in machine.read_state():
        raise click.ClickException("Klubba är redan installerat för hand på servern. Använd upgrade i stället.")
    if restore and not (restore / TRIAL_DATABASE).exists() and not (restore / "manifest.json").exists():
        raise click.ClickException(f"Ange i --restore en mapp med {TRIAL_DATABASE} eller med en säkerhetskopia.")
    machine.find_python()  # refuse before the questions
    values = _ask_questions(machine, options, yes=yes)
    answers.check_backup_folder(machine.path(values["backup_folder"]))
    if values["certificate"] != answers.CERTBOT:
        answers.check_certificate(machine.path(values["certificate"]), machine.path(values["key"]))
    password = b""
    if values["smtp_user"] and not dry_run:
        password = _read_password(machine, options["smtp_password_file"], yes=yes)
    choices = answers.Answers(**values, smtp_password=password, smtp_ca_file=options["smtp_ca_file"], restore=restore)

    installation = Installation(machine, choices)
    steps = installation.list_steps()
    confirm_plan(steps, dry_run=dry_run, yes=yes)
    machine.save_state("answers", values)
    run_steps(machine, steps)
    installation.print_summary()


@commands.command()
@click.option("--dry-run", is_flag=True, help="Show the plan, and change nothing.")
@click.option("--yes", is_flag=True, help="Do not ask.")
@click.pass_obj
def upgrade(machine: Machine, *, dry_run: bool, yes: bool) -> None:
    """Back up this server, and upgrade it to this version."""
    _lock_server(machine)
    if files.read_value(machine, _WEB_UNIT, "EnvironmentFile") != SETTINGS:
        raise click.ClickException(
            "Servern är inte installerad enligt docs/operations/install.md. Följ upgrade.md eller fleet.md för hand."
        )
    machine.find_python()  # refuse before the plan
    steps = Upgrade(machine).list_steps()
    confirm_plan(steps, dry_run=dry_run, yes=yes)
    run_steps(machine, steps)
    click.echo("\nKlubba är uppgraderat. Läs i docs/operations/upgrade.md vad som ska kontrolleras efteråt.")


def _lock_server(machine: Machine) -> None:
    """Require root on Debian with systemd, and keep a second run out until this command ends."""
    debian_version = machine.path("/etc/debian_version")
    if not debian_version.exists() or not machine.path("/run/systemd/system").is_dir():
        raise click.ClickException("Kommandot kräver Debian med systemd. Följ docs/operations/install.md för hand.")
    if not os.access(debian_version, os.W_OK):  # only root may write to it
        raise click.ClickException("Kör kommandot som root.")
    # An existing file serves as the lock, since a dry run must create none.
    lock = click.get_current_context().with_resource(debian_version.open())
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise click.ClickException("En installation eller uppgradering pågår redan.") from None


def _ask_questions(machine: Machine, options: dict[str, Any], *, yes: bool) -> dict[str, Any]:
    """Take each answer from its option, or else ask. With ``yes``, use the last run's answer or the default instead."""
    defaults = _DEFAULTS | machine.read_state().get("answers", {})
    parameters = {parameter.name: parameter for parameter in click.get_current_context().command.params}
    values: dict[str, Any] = {}
    for name, question in _QUESTIONS.items():
        if name == "key" and values["certificate"] == answers.CERTBOT:
            continue
        if options[name] is not None:
            values[name] = options[name]
        elif not yes:
            values[name] = click.prompt(question, default=defaults.get(name), type=parameters[name].type)
            while name in {"certificate", "key"} and _is_missing_file(machine, values[name]):
                values[name] = click.prompt(f"{values[name]} finns inte. {question}", type=parameters[name].type)
        elif name in defaults:
            values[name] = defaults[name]
        else:
            raise click.UsageError(f"Ange {parameters[name].opts[0]}, eller kör utan --yes.")
    return values


def _is_missing_file(machine: Machine, answer: str) -> bool:
    return answer != answers.CERTBOT and not machine.path(answer).is_file()


def _read_password(machine: Machine, file: BinaryIO | None, *, yes: bool) -> bytes:
    """Return the relay's password, or nothing to keep the stored one."""
    is_stored = machine.path(MAIL_PASSWORD).exists()
    password = b""
    if file:
        password = file.read().rstrip(b"\r\n")
    elif not yes:
        question = "Lösenord på e-postservern" + (" (Enter behåller det sparade)" if is_stored else "")
        password = click.prompt(
            question, default="" if is_stored else None, hide_input=True, show_default=False
        ).encode()
    if not password and not is_stored:
        raise click.UsageError("Ange en fil med e-postserverns lösenord i --smtp-password-file.")
    return password
