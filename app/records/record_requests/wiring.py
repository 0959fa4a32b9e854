"""Registers the requests for public records with the application."""

from flask import Flask

from app.association.register.services.hooks import case_panels
from app.kernel.core import errors, todo
from app.records.record_requests import domain, routes


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    todo.tasks.subscribe(routes.list_tasks)
    case_panels.subscribe(routes.build_case_panel)
