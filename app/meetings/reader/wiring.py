"""Registers the reader package with the application."""

from flask import Flask

from app.meetings.agenda.services import own_notes
from app.meetings.reader import queries, routes


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
    own_notes.subscribe(queries.notes_by_item)
