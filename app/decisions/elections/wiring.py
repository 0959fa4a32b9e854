"""Registers the elections package with the application."""

from flask import Flask

from app.decisions.after_meeting import services as after_meeting
from app.decisions.elections import domain, routes
from app.kernel.core import errors
from app.kernel.core.todo import tasks


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    after_meeting.rows.subscribe(routes.list_rows)
    tasks.subscribe(routes.list_tasks)
