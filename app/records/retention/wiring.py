"""Registers the retention package with the application."""

from flask import Flask

from app.kernel.core import errors, todo
from app.kernel.database import wordings
from app.kernel.jobs import worker
from app.records.retention import routes, services
from app.records.retention.domain import error_messages
from app.records.retention.services.unsent import delete_unused_logins


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    app.register_blueprint(routes.pages)
    todo.tasks.subscribe(routes.list_tasks)
    worker.periodic_tasks.subscribe(worker.throttle(delete_unused_logins, worker.SWEEP_INTERVAL))
    worker.periodic_tasks.subscribe(worker.throttle(services.finish_empty_review, worker.SWEEP_INTERVAL))
    worker.periodic_tasks.subscribe(worker.throttle(wordings.delete_expired, worker.SWEEP_INTERVAL))
