"""Registers the reader package with the application."""

from flask import Flask

from app.meetings.agenda.queries.summons.sent_papers import annex_text
from app.meetings.reader.routes import annexes, offline


def init_app(app: Flask) -> None:
    app.register_blueprint(offline.pages)  # the blueprint of routes, with the views of both
    annex_text.provide(annexes.read_annex)
