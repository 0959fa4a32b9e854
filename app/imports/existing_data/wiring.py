"""Registers the imports package with the application."""

from flask import Flask

from app.imports.existing_data import cli, domain, routes
from app.imports.existing_data.services import drafts, progress, save
from app.kernel.core import errors
from app.kernel.database import outages
from app.kernel.jobs import worker


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    app.cli.add_command(cli.commands)
    worker.awaited_jobs.subscribe(save.save_next_queued_import)
    outages.long_writers.provide(progress.describe_running)
    worker.periodic_tasks.subscribe(worker.throttle(drafts.discard_stale_drafts, worker.SWEEP_INTERVAL))
