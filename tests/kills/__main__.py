"""The command: kill, start again, compare; on SQLite, PostgreSQL or both."""

import random
import sys
import tempfile
from collections import Counter
from pathlib import Path

import click
from alembic import command
from sqlalchemy import Engine, create_engine, text

from app import create_app
from app.kernel.database.engines import make_engine
from app.kernel.ops import backup
from app.kernel.ops.schema import alembic_config
from tests.conftest import build_settings
from tests.kills import descendants, proof
from tests.kills.installation import Installation
from tests.kills.office import Office, Places, Work
from tests.support import demonstration, postgres

PROCESSES = ("web", "worker", "backup")


@click.command(help=__doc__)
@click.option("--kills", default=100, show_default=True, help="On each database.")
@click.option("--database", type=click.Choice(["sqlite", "postgresql", "both"]), default="both")
@click.option("--seed", default=1, show_default=True, help="Of what is killed, and when.")
def main(kills: int, database: str, seed: int) -> None:
    """Run from the command line; the exit status is 1 when something was lost."""
    databases = ["sqlite", "postgresql"] if database == "both" else [database]
    postgres.make_run_directory()
    try:
        findings = [finding for name in databases for finding in run(name, kills, seed)]
    finally:
        postgres.clear_run_directory()
    sys.exit(bool(findings))


def run(database: str, kills: int, seed: int) -> list[str]:
    """Kill processes repeatedly while the office works, and return the faults found."""
    with tempfile.TemporaryDirectory(prefix="klubba-kills-") as name:
        folder = Path(name)
        first = Installation(folder / "first", _create_database(database, folder, "first"))
        _load_demo(first, folder)
        pids_before = {number for number, _name in descendants.iter_running()}
        engine = create_engine(first.environment["DATABASE_URL"])
        descendants.adopt_orphans(adopt=True)
        try:
            works, killed = _work_and_kill(first, _find_meeting_days(engine), kills, random.Random(seed))
            findings = [
                *proof.finish_work(first, engine),
                *proof.check_database(first, engine, works),
                *proof.check_leftovers(first, pids_before),
            ]
        finally:
            engine.dispose()
            first.stop()
            descendants.adopt_orphans(adopt=False)
        second = Installation(folder / "second", _create_database(database, folder, "second"))
        findings += proof.check_backup(first, second)
    saved = ", ".join(f"{len(work.saved)} {work.name}" for work in works.values())
    click.echo(f"{database}: {dict(killed)} killed; saved: {saved}; {len(findings)} findings")
    for finding in findings:
        click.echo(f"  {finding}")
    return findings


def _load_demo(installation: Installation, folder: Path) -> None:
    """Give an installation the demonstration that all tests share, and a seal."""
    url, file = demonstration.create_empty_database(folder)
    app = create_app(build_settings(url, installation.files.parent))
    installation.files.mkdir()
    demonstration.install_demo(app, file, installation.files)
    command.stamp(alembic_config(url), "head")
    target = make_engine(installation.environment["DATABASE_URL"])
    backup.copy_database(app.extensions["engine"], target)
    for engine in (app.extensions["engine"], target):
        engine.dispose()
    installation.command("sealing", "init").check_returncode()


def _work_and_kill(
    installation: Installation, places: Places, kills: int, rng: random.Random
) -> tuple[dict[str, Work], Counter[str]]:
    for name in PROCESSES:
        installation.start(name)
    installation.wait_for_web()
    office = Office(installation.address, places)
    killed: Counter[str] = Counter()
    try:
        office.wait_until_all_have_saved()
        while killed.total() < kills:
            office.work_on(rng.randint(1, 12), then=rng.uniform(0, 0.2))
            killed[installation.kill_one(rng)] += 1
            for name in PROCESSES:
                installation.start(name)
        installation.finish_backup()
    finally:
        office.stop()
    installation.stop()
    return office.works, killed


def _create_database(kind: str, folder: Path, name: str) -> str:
    if kind == "sqlite":
        return f"sqlite:///{folder / name}.sqlite3"
    with create_engine(postgres.url("postgres"), isolation_level="AUTOCOMMIT").connect() as admin:
        admin.execute(text(f"CREATE DATABASE {name}"))
    return postgres.url(name)


def _find_meeting_days(engine: Engine) -> Places:
    query = text("SELECT held_on FROM meeting WHERE state = :state")
    with engine.connect() as connection:
        day_by_state = {
            state: str(connection.scalars(query, {"state": state}).one()) for state in ("in_session", "frozen")
        }
    return Places(**day_by_state)


if __name__ == "__main__":
    main()
