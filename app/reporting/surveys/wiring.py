"""Registers the surveys package with the application."""

from flask import Flask

from app.funding.initiatives.services import survey_links
from app.kernel.core import errors
from app.kernel.core.todo import tasks
from app.reporting.surveys import routes
from app.reporting.surveys.domain import error_messages
from app.reporting.surveys.routes import links, questions, respondent_pages


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    app.register_blueprint(routes.pages)
    app.register_blueprint(respondent_pages.pages)
    tasks.subscribe(routes.list_survey_tasks)
    survey_links.provide(links.list_links_to_hand_out)
