"""Registers the reports package with the application."""

from flask import Flask

from app.association.outgoing.services import named_only
from app.association.reminders.services import awaited
from app.funding.reports import notifications, routes
from app.funding.reports.domain import error_messages
from app.funding.reports.queries import access
from app.funding.reports.routes import follow_up_group, panels, results
from app.funding.reports.services.offers import offer_situation
from app.kernel.core import errors
from app.kernel.core.todo import tasks
from app.meetings.agenda.services import annex_offers


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    app.register_blueprint(routes.pages)
    app.register_blueprint(results.pages)
    app.register_blueprint(follow_up_group.pages)
    awaited.subscribe(notifications.list_awaited)
    named_only.subscribe(access.list_named_only)
    annex_offers.subscribe(offer_situation)
    tasks.subscribe(panels.list_report_tasks)
