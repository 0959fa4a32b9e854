"""Registers the package that compares scans of signed documents with the text that was locked for signing."""

from flask import Flask

from app.documents.signed_papers import routes
from app.documents.signed_papers.domain import SENTENCES
from app.documents.signed_papers.services import rechecks
from app.kernel.core import errors, todo
from app.kernel.jobs import worker


def init_app(app: Flask) -> None:
    errors.register_messages(SENTENCES)
    app.register_blueprint(routes.pages)
    worker.long_jobs.subscribe(rechecks.run_next_recheck)  # finishes a comparison that an upload had no time for
    todo.tasks.subscribe(routes.list_tasks)
