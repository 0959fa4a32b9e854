"""Registers the bounces package with the application."""

from flask import Flask

from app.association.bounces import routes, services
from app.kernel.core import errors
from app.kernel.core.todo import tasks


def init_app(app: Flask) -> None:
    errors.register_messages(services.SENTENCES)
    app.register_blueprint(routes.pages)
    tasks.subscribe(routes.list_undelivered_tasks)
