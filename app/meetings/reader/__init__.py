"""The page where a member reads a meeting: papers, what is new, own notes, without network."""

from flask import Flask

from app.meetings.agenda.services import own_notes
from app.meetings.reader import queries, routes


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    app.register_blueprint(routes.pages)
    own_notes.subscribe(queries.notes_by_item)
