"""Commands of the ground: database, worker, backup, trust, and how the installation is."""

import json
import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict
from datetime import datetime
from pathlib import Path

import click
from flask import Flask, current_app
from flask.cli import AppGroup, with_appcontext
from sqlalchemy.orm import Session

from app.config import Settings, SettingsError, data_home, make_private
from app.kernel import audit, backup, clock, conditions, db, health, schema, signs, worker
from app.kernel.backup_database import refusing
from app.kernel.health import Condition, HealthState
from app.kernel.json_files import ImportRefused
from app.kernel.lemmas import prepare as read_dictionary
from app.kernel.mail import condition as mail
from app.kernel.settings import settings
from app.kernel.ui import moment
from app.kernel.upgrade import upgrade_database
from app.kernel.words import moment_words

db_commands = AppGroup("db", help="The database and its migrations.")


@db_commands.command("upgrade")
@click.argument("revision", default="head")
def upgrade(revision: str) -> None:
    """Migrate the database to REVISION (the newest when left out).

    A SQLite database is first copied to a new file beside it, when there is something to migrate.
    """
    if file := db.sqlite_file(settings().database_url):
        make_private(file.parent)
    upgrade_database(db.engine(), revision, click.echo)


@click.command("worker")
@click.option("--pause", default=5.0, help="Seconds between rounds.")
def run_worker(pause: float) -> None:
    """Send mail and do what is due, until stopped."""
    schema.refuse_faulty(settings().database_url)
    app = current_app._get_current_object()  # type: ignore[attr-defined]  # noqa: SLF001 -- Flask's documented way
    threading.Thread(target=signs.keep_looking, args=(app,), daemon=True).start()
    read_dictionary()  # or it is read while the database is locked
    worker.run(app, settings(), pause=pause)


trust = AppGroup("audit", help="The log's chain of seals, and everything that can be verified.")


@trust.command("verify")
@click.option("--json", "as_json", is_flag=True, help="Write the result as JSON.")
@click.option("--head", default="", help="A seal kept elsewhere, that must stand in the chain.")
def verify(as_json: bool, head: str) -> None:  # noqa: FBT001 -- click gives it so
    """Verify the log, the files, the signatures, the seals and the notices; exit 1 at a finding."""
    with db.new_session(read_only=True) as session:
        report = audit.verify(session)
        missing = _missing_head(head, {made.sha256 for made in audit.seals(session)})
    findings = (*missing, *report.findings)
    click.echo(_as_json(report, findings) if as_json else _as_text(report, findings))
    if findings:
        raise SystemExit(1)


def _missing_head(head: str, known: set[str]) -> tuple[audit.Finding, ...]:
    # On paper and on the page it stands in groups.
    if not head or "".join(head.split()).lower() in known:
        return ()
    sentence = "Förseglingen som har sparats utanför systemet finns inte i kedjan."
    return (audit.Finding("audit_seal", sentence),)


def _as_text(report: audit.AuditReport, findings: tuple[audit.Finding, ...]) -> str:
    looked = [f"  {what}" for what in report.looked]
    lines = ["Kontrollerat:", *looked, *[f"FEL {one.place}: {one.sentence}" for one in findings]]
    if not findings:
        lines.append("Allt är som det lämnades.")
    else:
        lines.append(f"{len(findings)} fel. Ta reda på vad som har hänt innan något ändras.")
    return "\n".join([*lines, _head_words(report.head)])


def _as_json(report: audit.AuditReport, findings: tuple[audit.Finding, ...]) -> str:
    said = {
        "looked": list(report.looked),
        "findings": [asdict(one) for one in findings],
        "head": report.head.sha256 if report.head else None,
        "milliseconds": report.milliseconds,
    }
    return json.dumps(said, ensure_ascii=False, indent=2)


@trust.command("head")
def show_head() -> None:
    """Print the newest seal, to be kept outside the system."""
    with db.new_session(read_only=True) as session:
        click.echo(_head_words(audit.head(session)))


def _head_words(head: audit.Head | None) -> str:
    if head is None:
        return "Ingen försegling finns ännu."
    return f"Försegling {head.number}, {moment_words(head.sealed_at)}: {head.sha256}"


@trust.command("seal")
def seal_now() -> None:
    """Seal everything written so far, without waiting for the worker."""
    with db.own_transaction() as session:
        count = audit.seal(session)
    click.echo(f"{count} rader förseglade.")


@click.command("backup")
@click.argument("target", type=click.Path(path_type=Path), required=False)
@click.option("--allow-missing", is_flag=True, help="Copy although files of the rows are lost.")
def take(target: Path | None, allow_missing: bool) -> None:  # noqa: FBT001 -- click gives it so
    """Copy database and files to the new directory TARGET; people may go on writing.

    Without TARGET, it is named after the moment and lies in backup/ among the data.
    """
    target = target or data_home() / "backup" / f"klubba-{clock.local():%Y%m%d-%H%M%S}"
    files = settings().storage_dir
    if left_out := _left_out(settings()):
        click.echo(
            f"VARNING: {' och '.join(left_out)} saknas i miljön. Det som kopieras är databasen "
            f"{db.engine().url!r} och filerna i {files}.",
            err=True,
        )
    with refusing(f"Säkerhetskopian i {target} blev inte av", _existing(target)):
        made = backup.back_up(db.engine(), files, target, allow_missing=allow_missing)
    click.echo(f"Säkerhetskopian ligger i {target}: {_contents(made)}.")
    for name in made.missing:
        click.echo(f"Filen {name} finns inte och följde inte med.", err=True)
    for name in made.damaged:
        click.echo(f"Filen {name} är skadad och kopierades som den är.", err=True)
    if made.damaged:
        raise SystemExit(1)


def _left_out(given: Settings) -> list[str]:
    """Return the variables that would say which installation is meant, when nobody has set them.

    A timer often starts a command without the server's environment.
    """
    if given.given is None or "KLUBBA_HOME" in given.given:
        return []
    return [name for name in ("DATABASE_URL", "KLUBBA_FILES") if name not in given.given]


def _existing(path: Path) -> Path:
    """Return the path, or the nearest directory above it that there is."""
    # Not Path.exists, which a share that went away stops.
    return next(one for one in path.absolute().parents if os.path.exists(one))  # noqa: PTH110


def _contents(made: backup.Manifest) -> str:
    return (
        f"{sum(made.rows.values())} rader i {len(made.rows)} tabeller och {len(made.files)} filer, "
        f"senaste förseglingen {made.seal or 'saknas'}"
    )


@click.command("restore")
@click.argument("source", type=click.Path(path_type=Path, exists=True, file_okay=False))
@click.option("--verify", is_flag=True, help="Verify log, files and signatures afterwards.")
def put_back(source: Path, verify: bool) -> None:  # noqa: FBT001 -- click gives it so
    """Put the backup SOURCE back, into an empty database and an empty directory of files.

    A backup of an older version is upgraded; one of SQLite can be put back in PostgreSQL.
    """
    with refusing("Det gick inte att återställa", _existing(settings().storage_dir)):
        made = backup.restore(db.engine(), settings().storage_dir, source)
    taken = moment(datetime.fromisoformat(made.taken_at))
    click.echo(f"Återställt från kopian som togs {taken}: {_contents(made)}.")
    if verify:
        with db.new_session(read_only=True) as session:
            _verify(session, made.seal)


@db_commands.command("copy")
@click.argument("url")
def copy(url: str) -> None:
    """Copy everything to the empty database at URL, SQLite or PostgreSQL, and compare the two.

    Stop web and worker first. The files stay where they are.
    """
    try:
        address = Settings.from_env({**os.environ, "DATABASE_URL": url}).database_url
    except SettingsError as error:
        raise click.ClickException(str(error)) from None
    target = db.make_engine(address)
    try:
        with refusing("Det gick inte att kopiera databasen"):
            held = backup.copy_all(db.engine(), target)
        click.echo(
            f"{sum(one.rows for one in held.values())} rader i {len(held)} tabeller är lika i båda."
        )
        with db.new_session(read_only=True) as session:
            head = audit.head(session)
        with Session(target.execution_options(readonly=True)) as session:
            _verify(session, head.sha256 if head else "")
    finally:
        target.dispose()
    click.echo("Sätt DATABASE_URL till den nya databasen och starta webben och worker igen.")


def _verify(session: Session, seal: str) -> None:
    report = audit.verify(session)
    for finding in report.findings:
        click.echo(f"FEL {finding.place}: {finding.sentence}")
    same = (report.head.sha256 if report.head else "") == seal
    if not same:
        click.echo("FEL audit_seal: Den senaste förseglingen är inte den som kopian hade.")
    if report.findings or not same:
        raise SystemExit(1)
    click.echo("Allt är som det lämnades.")


_MARKS = {HealthState.RIGHT: "rätt", HealthState.WARNING: "VARNING", HealthState.STOPPED: "STOPP"}
_WIDTH = max(len(mark) for mark in _MARKS.values())


@click.command("check")
@with_appcontext
@click.option("--json", "as_json", is_flag=True, help="Answer as JSON, for monitoring.")
def check(as_json: bool) -> None:  # noqa: FBT001 -- click gives it so
    """Say how the installation is, part by part; exit 1 when something stands still."""
    found = health.look()
    stopped = health.stopped(found)
    if as_json:
        rows = [asdict(condition) for condition in found]
        click.echo(json.dumps({"ok": not stopped, "conditions": rows}, ensure_ascii=False))
    else:
        for condition in found:
            click.echo(_line(condition))
    raise SystemExit(1 if stopped else 0)


def _line(condition: Condition) -> str:
    line = f"{_MARKS[condition.state]:{_WIDTH}}  {condition.part}: {condition.sentence}"
    return f"{line}\n{'':{_WIDTH}}  → {condition.advice}" if condition.advice else line


_MOST_SHOWN = 20


@contextmanager
def importing() -> Iterator[Session]:
    """Commit what the block reads in from a file, or print what is wrong with the file."""
    try:
        with db.own_transaction() as session:
            yield session
    except ImportRefused as refused:
        for problem in refused.problems[:_MOST_SHOWN]:
            click.echo(str(problem), err=True)
        if (more := len(refused.problems) - _MOST_SHOWN) > 0:
            click.echo(f"… och {more} fel till.", err=True)
        raise click.ClickException("Ingenting har lästs in. Rätta filen och försök igen.") from None


def init_app(app: Flask) -> None:
    """Register the commands, what the worker does for trust, and what is told of the kernel."""
    for condition in (
        conditions.database,
        conditions.files,
        conditions.disk,
        conditions.public_address,
        conditions.time,
        signs.worker,
        schema.condition,
        mail,
        backup.last_backup,
    ):
        health.conditions.subscribe(condition)
    worker.now_and_then.subscribe(signs.live)
    worker.now_and_then.subscribe(audit.seal_now_and_then)
    worker.long_work.subscribe(audit.check_at_night)
    for command in (db_commands, run_worker, trust, take, put_back, check):
        app.cli.add_command(command)
