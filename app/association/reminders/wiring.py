"""Registers the reminders package with the application."""

from flask import Flask

from app.association.reminders import domain, routes, services
from app.association.reminders.services import arrivals
from app.kernel.core import errors
from app.kernel.jobs import worker


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    worker.periodic_tasks.subscribe(services.send_urgent_reminders)
    worker.periodic_tasks.subscribe(services.send_due_reminders)
    worker.periodic_tasks.subscribe(arrivals.send_arrival_digest)
