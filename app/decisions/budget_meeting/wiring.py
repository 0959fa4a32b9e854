"""Registers the budget meeting package with the application."""

from flask import Flask

from app.decisions.budget_meeting import domain, queries, routes, services
from app.kernel.core import errors, todo
from app.meetings.agenda.queries.holders import other_recipients
from app.meetings.agenda.services import summons_sent, workspace_panels
from app.meetings.agenda.services.resumption import resumption_changed
from app.meetings.agenda.services.telling import others_notified


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    summons_sent.subscribe(services.on_summons_sent)
    other_recipients.subscribe(queries.list_holders)
    others_notified.subscribe(services.on_told)
    resumption_changed.subscribe(services.on_resumption)
    workspace_panels.subscribe(routes.build_announcement_panel)
    todo.tasks.subscribe(routes.list_announcement_tasks)
