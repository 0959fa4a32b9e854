"""Registers the signed_papers package with the application."""

from flask import Flask

from app.documents.signed_papers import routes
from app.documents.signed_papers.domain import SENTENCES
from app.documents.signed_papers.services import rechecks
from app.kernel.core import errors, todo
from app.kernel.jobs import worker


def init_app(app: Flask) -> None:
    errors.register_messages(SENTENCES)
    app.register_blueprint(routes.pages)
    worker.long_jobs.subscribe(rechecks.run_next_recheck)
    todo.tasks.subscribe(routes.list_tasks)
