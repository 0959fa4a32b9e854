"""Commands for the database, the worker, backups, the audit log and the health check."""

import json
import os
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict
from datetime import datetime
from pathlib import Path
from urllib.parse import urlsplit

import click
from flask import Flask, current_app
from flask.cli import AppGroup, with_appcontext
from sqlalchemy.orm import Session

from app.config import Settings, SettingsError, make_private_folder
from app.kernel.core import clock
from app.kernel.core.settings import get_home, settings
from app.kernel.database import audit_chain, db, engines
from app.kernel.database.storage import get_storage
from app.kernel.health import checks, conditions, heartbeat
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.http.ui import date_and_time
from app.kernel.jobs import worker
from app.kernel.mail.smtp_errors import MailError
from app.kernel.mail.transport import check_mail, send_test_mail
from app.kernel.ops import backup, schema, secret_check
from app.kernel.ops.backup_database import translate_errors
from app.kernel.ops.progress import show_progress
from app.kernel.ops.upgrade import delete_old_copies, restored, upgrade_database
from app.kernel.text.json_files import ImportRefused
from app.kernel.text.search_keys import load_dictionary
from app.kernel.text.swedish import format_datetime

db_commands = AppGroup("db", help="Migrate or copy the database.")


@db_commands.command("upgrade")
@click.argument("revision", default="head")
def upgrade(revision: str) -> None:
    """Migrate the database to REVISION (the newest when left out).

    A SQLite database is first copied to a new file beside it, when there is something to migrate.
    """
    if file := engines.sqlite_path(settings().database_url):
        make_private_folder(file.parent)
    with show_progress() as progress:
        upgrade_database(db.engine(), revision, click.echo, progress)


@click.command("worker")
@click.option("--pause", default=5.0, help="Seconds between rounds.")
def run_worker(pause: float) -> None:
    """Send e-mail and run background jobs, until stopped."""
    schema.exit_on_mismatch(settings().database_url)
    app = current_app._get_current_object()  # type: ignore[attr-defined]  # noqa: SLF001 -- Flask's documented way
    threading.Thread(target=heartbeat.monitor_forever, args=(app,), daemon=True).start()
    load_dictionary()  # or it is read while the database is locked
    worker.run(app, settings(), pause=pause)


audit_commands = AppGroup("audit", help="Seal and verify the audit log, and audit decisions and secrecy.")


@audit_commands.command("verify")
@click.option("--json", "as_json", is_flag=True, help="Write the result as JSON.")
@click.option("--head", default="", help="A seal stored elsewhere, which must be in the chain.")
def verify(as_json: bool, head: str) -> None:  # noqa: FBT001 -- click gives it so
    """Verify the log, the files, the signatures, the seals and the notices; exit 1 at a finding."""
    with db.new_session(read_only=True) as session:
        report = audit_chain.verify(session)
        missing = _check_external_seal(head, {seal.sha256 for seal in audit_chain.list_seals(session)})
    findings = (*missing, *report.findings)
    click.echo(_format_report_json(report, findings) if as_json else _format_report(report, findings))
    if findings:
        raise SystemExit(1)


def _check_external_seal(head: str, seal_hashes: set[str]) -> tuple[audit_chain.Finding, ...]:
    """Return a finding if the externally stored hash is given but is not in the chain."""
    # Paper and pages print the hash in groups, so it may be typed with spaces.
    if not head or "".join(head.split()).lower() in seal_hashes:
        return ()
    sentence = "Kontrollsumman som har sparats utanför systemet finns inte i kedjan."
    return (audit_chain.Finding("audit_seal", sentence),)


def _format_report(report: audit_chain.AuditReport, findings: tuple[audit_chain.Finding, ...]) -> str:
    checked = [f"  {description}" for description in report.looked]
    lines = ["Kontrollerat:", *checked, *[f"FEL {finding.place}: {finding.sentence}" for finding in findings]]
    if not findings:
        lines.append("Allt är som det lämnades.")
    else:
        lines.append(f"{len(findings)} fel. Ta reda på vad som har hänt innan något ändras.")
    return "\n".join([*lines, _format_head(report.head)])


def _format_report_json(report: audit_chain.AuditReport, findings: tuple[audit_chain.Finding, ...]) -> str:
    payload = {
        "looked": list(report.looked),
        "findings": [asdict(finding) for finding in findings],
        "head": report.head.sha256 if report.head else None,
        "milliseconds": report.milliseconds,
    }
    return json.dumps(payload, ensure_ascii=False, indent=2)


@audit_commands.command("head")
def show_head() -> None:
    """Print the audit log's latest seal, to be stored off the server."""
    with db.new_session(read_only=True) as session:
        click.echo(_format_head(audit_chain.get_head(session)))


def _format_head(head: audit_chain.ChainHead | None) -> str:
    if head is None:
        return "Ingen kontrollsumma finns ännu."
    return f"Kontrollsumma {head.number}, {format_datetime(head.sealed_at)}: {head.sha256}"


@audit_commands.command("seal")
def seal_now() -> None:
    """Seal everything written so far, without waiting for the worker."""
    with db.new_transaction() as session:
        count = audit_chain.seal_new_rows(session)
    click.echo(f"{count} rader har fått kontrollsumma.")


@click.command("backup")
@click.argument("target", type=click.Path(path_type=Path), required=False)
@click.option("--allow-missing", is_flag=True, help="Back up even if stored files are missing.")
def backup_command(target: Path | None, allow_missing: bool) -> None:  # noqa: FBT001 -- click gives it so
    """Back up database and files to the new directory TARGET, without downtime.

    The default TARGET is a timestamped directory under backup/ in the data folder.
    """
    target = target or get_home() / "backup" / f"klubba-{clock.local_now():%Y%m%d-%H%M%S}"
    storage_dir = settings().storage_dir
    if unset := _list_unset_variables(settings()):
        click.echo(
            f"VARNING: {' och '.join(unset)} saknas i miljön. Det som kopieras är databasen "
            f"{db.engine().url!r} och filerna i {get_storage().location}.",
            err=True,
        )
    with translate_errors(f"Säkerhetskopian i {target} blev inte av", _nearest_existing_parent(target)):
        manifest = backup.create_backup(db.engine(), storage_dir, target, allow_missing=allow_missing)
    click.echo(f"Säkerhetskopian ligger i {target}: {_describe_backup(manifest)}.")
    for name in manifest.missing:
        click.echo(f"Filen {name} finns inte och följde inte med.", err=True)
    for name in manifest.damaged:
        click.echo(f"Filen {name} är skadad och kopierades som den är.", err=True)
    if manifest.damaged:
        raise SystemExit(1)


def _list_unset_variables(config: Settings) -> list[str]:
    """Return the unset database and storage variables; none if KLUBBA_HOME is set.

    A timer often starts a command without the server's environment.
    """
    if config.given is None or "KLUBBA_HOME" in config.given:
        return []
    names = ("DATABASE_URL", get_storage().setting)
    return [name for name in names if name not in config.given]


def _nearest_existing_parent(path: Path) -> Path:
    # Path.exists would raise on a network share that has gone away.
    return next(parent for parent in path.absolute().parents if os.path.exists(parent))  # noqa: PTH110


def _describe_backup(manifest: backup.Manifest) -> str:
    return (
        f"{sum(manifest.rows.values())} rader i {len(manifest.rows)} tabeller och "
        f"{len(manifest.files)} filer, loggens senaste kontrollsumma {manifest.seal or 'saknas'}"
    )


@click.command("restore")
@click.argument("source", type=click.Path(path_type=Path, exists=True, file_okay=False))
@click.option("--verify", is_flag=True, help="Verify log, files, signatures and secret afterwards.")
@click.option("--moved", is_flag=True, help="In a fleet: accept a backup from another address.")
def restore_command(source: Path, *, verify: bool, moved: bool) -> None:
    """Restore the backup SOURCE into an empty database and an empty directory or bucket.

    A backup of an older version is upgraded; a SQLite backup can be restored to PostgreSQL.
    """
    if settings().fleet_name and not moved:
        _require_same_host(backup.read_manifest(source).url)
    with translate_errors("Det gick inte att återställa", _nearest_existing_parent(settings().storage_dir)):
        manifest = backup.restore(db.engine(), settings().storage_dir, source)
    taken_at = date_and_time(datetime.fromisoformat(manifest.taken_at))
    click.echo(f"Återställt från kopian som togs {taken_at}: {_describe_backup(manifest)}.")
    if verify:
        with db.new_session(read_only=True) as session:
            _verify_copy(session, manifest.seal, secret_check.list_problems())
    restored()


def _require_same_host(url: str) -> None:
    """Refuse a backup that was taken at another host name.

    One wrong folder name would put an authority's records under another's host name.
    """
    if url and urlsplit(url).hostname != urlsplit(settings().base_url).hostname:
        raise click.ClickException(
            f"Säkerhetskopian togs på {url}, men det här förbundet finns på {settings().base_url}. "
            "Välj förbundets egen kopia, eller lägg till --moved om det har bytt adress."
        )


@db_commands.command("copy")
@click.argument("url")
def copy_database(url: str) -> None:
    """Copy everything to the empty database at URL, SQLite or PostgreSQL, and compare the two.

    Stop web and worker first. The files stay where they are.
    """
    try:
        target_url = Settings.from_env({**os.environ, "DATABASE_URL": url}).database_url
    except SettingsError as error:
        raise click.ClickException(str(error)) from None
    target = engines.make_engine(target_url)
    try:
        with translate_errors("Det gick inte att kopiera databasen"):
            fingerprints = backup.copy_database(db.engine(), target)
        row_count = sum(fingerprint.rows for fingerprint in fingerprints.values())
        click.echo(f"{row_count} rader i {len(fingerprints)} tabeller är lika i båda.")
        with db.new_session(read_only=True) as session:
            head = audit_chain.get_head(session)
        with Session(target.execution_options(readonly=True)) as session:
            _verify_copy(session, head.sha256 if head else "")
    finally:
        target.dispose()
    click.echo("Sätt DATABASE_URL till den nya databasen och starta webben och worker igen.")


def _verify_copy(session: Session, seal: str, problems: Sequence[CheckResult] = ()) -> None:
    """Verify a copy's audit chain and newest seal, and exit 1 if either is wrong.

    ``problems`` are printed too, but do not change the exit status.
    """
    report = audit_chain.verify(session)
    for finding in report.findings:
        click.echo(f"FEL {finding.place}: {finding.sentence}")
    is_same_seal = (report.head.sha256 if report.head else "") == seal
    if not is_same_seal:
        click.echo("FEL audit_seal: Den senaste kontrollsumman är inte den som kopian hade.")
    for problem in problems:
        click.echo(_format_condition(problem))
    if report.findings or not is_same_seal:
        raise SystemExit(1)
    click.echo(f"Allt {'annat ' if problems else ''}är som det lämnades.")


_STATE_LABELS = {HealthState.OK: "rätt", HealthState.WARNING: "VARNING", HealthState.STOPPED: "STOPP"}
_LABEL_WIDTH = max(len(mark) for mark in _STATE_LABELS.values())


@click.command("check")
@with_appcontext
@click.option("--json", "as_json", is_flag=True, help="Print JSON, for monitoring.")
def check(as_json: bool) -> None:  # noqa: FBT001 -- click gives it so
    """Run the health checks; exit 1 if any fails."""
    results = conditions.run_checks()
    stopped = conditions.filter_stopped(results)
    if as_json:
        rows = [asdict(condition) for condition in results]
        click.echo(json.dumps({"ok": not stopped, "conditions": rows}, ensure_ascii=False))
    else:
        for condition in results:
            click.echo(_format_condition(condition))
    raise SystemExit(1 if stopped else 0)


def _format_condition(condition: CheckResult) -> str:
    line = f"{_STATE_LABELS[condition.state]:{_LABEL_WIDTH}}  {condition.part}: {condition.sentence}"
    return f"{line}\n{'':{_LABEL_WIDTH}}  → {condition.advice}" if condition.advice else line


@click.command("test-mail")
@with_appcontext
@click.argument("address")
def mail_command(address: str) -> None:
    """Send a test e-mail to ADDRESS at once, without the queue."""
    try:
        send_test_mail(settings(), address)
    except MailError as error:
        raise click.ClickException(str(error)) from None
    click.echo(f"{settings().smtp_host} tog emot ett testmeddelande till {address}. Kontrollera att det kommer fram.")


_MAX_PROBLEMS_SHOWN = 20


@contextmanager
def import_transaction() -> Iterator[Session]:
    """Run a file import in one transaction; if the file is refused, print its problems."""
    try:
        with db.new_transaction() as session:
            yield session
    except ImportRefused as error:
        for problem in error.problems[:_MAX_PROBLEMS_SHOWN]:
            click.echo(str(problem), err=True)
        if (remaining := len(error.problems) - _MAX_PROBLEMS_SHOWN) > 0:
            click.echo(f"… och {remaining} fel till.", err=True)
        raise click.ClickException("Ingenting har lästs in. Rätta filen och försök igen.") from None


def init_app(app: Flask) -> None:
    """Register the kernel's commands, health checks and periodic worker tasks."""
    for condition in (
        checks.check_database,
        checks.check_files,
        checks.check_disk,
        checks.check_public_url,
        checks.check_clock,
        heartbeat.check_worker,
        schema.check_health,
        check_mail,
        backup.check_last_backup,
    ):
        conditions.health_checks.subscribe(condition)
    worker.periodic_tasks.subscribe(heartbeat.record_worker_alive)
    worker.periodic_tasks.subscribe(audit_chain.seal_if_due)
    worker.periodic_tasks.subscribe(worker.throttle(delete_old_copies, worker.SWEEP_INTERVAL))
    worker.long_jobs.subscribe(audit_chain.run_nightly_check)
    for command in (db_commands, run_worker, audit_commands, backup_command, restore_command, check, mail_command):
        app.cli.add_command(command)
