"""Registers the goals package with the application."""

from flask import Flask

from app.kernel.core import errors
from app.kernel.core.todo import tasks
from app.reporting.goals import domain, routes
from app.reporting.goals.routes import documents, examples, figures, pictures
from app.reporting.indicators.services import public_offers


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    for module in (routes, documents, examples, figures, pictures):
        app.register_blueprint(module.pages)
    tasks.subscribe(examples.list_example_tasks)
    public_offers.subscribe(documents.list_public_offers)
