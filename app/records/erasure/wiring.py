"""Registers the erasure package with the application."""

from flask import Flask

from app.documents.files.services import files_detached
from app.kernel.core import errors
from app.kernel.jobs import worker
from app.kernel.ops import cleanup
from app.records.erasure import routes, services
from app.records.erasure.domain import error_messages

_SWEEP_INTERVAL = 600  # seconds


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    app.register_blueprint(routes.pages)
    files_detached.subscribe(services.erase_unsent_files)
    # For uploads that went with a whole item or draft, and those that earlier releases kept.
    worker.periodic_tasks.subscribe(worker.throttle(services.erase_unsent_files, _SWEEP_INTERVAL))
    worker.long_jobs.subscribe(cleanup.run_pending_cleanups)
    worker.long_jobs.subscribe(cleanup.sweep_if_due)
