"""Registers the search package with the application."""

import click
from flask import Flask
from flask.cli import AppGroup

from app.documents.secret_text.queries.files import indexed_texts
from app.kernel.database import db
from app.kernel.health import conditions
from app.kernel.jobs import worker
from app.meetings.minutes.services.access import paragraph_autosaved
from app.meetings.reader.queries import scanned_texts
from app.site.search import routes, services
from app.site.search.queries.files import get_progress, map_indexed_texts, map_scanned_texts
from app.site.search.services import files


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
    app.cli.add_command(commands)
    paragraph_autosaved.subscribe(services.postpone_paragraph)
    scanned_texts.provide(map_scanned_texts)
    indexed_texts.provide(map_indexed_texts)
    worker.long_jobs.subscribe(services.run_backfill_round)
    worker.long_jobs.subscribe(read_files)
    worker.long_jobs.subscribe(read_scans)
    conditions.health_checks.subscribe(files.check_scans)


def read_files() -> bool:
    """Worker step: index the text of one file."""
    # Imported lazily: only the worker needs the file parsers, and they use a lot of memory.
    from app.site.search.services import file_indexer  # noqa: PLC0415

    return file_indexer.read_next_file()


def read_scans() -> bool:
    """Worker step: index one scanned page. It has its own thread, so that text never waits."""
    from app.site.search.services import file_indexer  # noqa: PLC0415

    return file_indexer.read_next_scan()


_REPORT_EVERY = 20
commands = AppGroup("search", help="Manage the search index.")


@commands.command("fill")
def fill() -> None:
    """Index everything that is missing, and retry files that could not be read."""
    from app.site.search.services import file_indexer  # noqa: PLC0415

    click.echo(f"Sökningen har gått igenom {services.backfill()} poster som inte var med.")
    with db.new_transaction() as session:
        files.retry_failed(session)
    for label, step in (("Filer", file_indexer.read_next_file), ("Skannade sidor", file_indexer.read_next_scan)):
        count = 0
        while step():
            count += 1
            if count % _REPORT_EVERY == 0:
                click.echo(f"{label}: {count} hittills.")
        click.echo(f"{label}: {count} genomgångna.")
    with db.new_session(read_only=True) as session:
        if incomplete := get_progress(session).incomplete:
            click.echo(f"Filer som inte är helt sökbara: {incomplete}. De listas på sidan Sök.")
