"""Registers the budget meeting package with the application."""

from flask import Flask

from app.decisions.budget_meeting import domain, routes, services
from app.kernel.core import errors, hooks
from app.meetings.agenda.services import summons_sent, workspace_panels


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    summons_sent.subscribe(services.on_summons_sent)
    workspace_panels.subscribe(routes.build_announcement_panel)
    hooks.tasks.subscribe(routes.list_announcement_tasks)
