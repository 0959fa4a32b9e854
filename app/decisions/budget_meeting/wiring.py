"""Registers the budget meeting package with the application."""

from flask import Flask

from app.decisions.budget_meeting import domain, queries, routes, services
from app.kernel.core import errors, todo
from app.meetings.agenda.queries.meeting.notice_recipients import other_recipients
from app.meetings.agenda.services import summons_sent, workspace_panels
from app.meetings.agenda.services.meeting.change_notices import others_notified
from app.meetings.agenda.services.meeting.resumption import resumption_changed


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    summons_sent.subscribe(services.on_summons_sent)
    other_recipients.subscribe(queries.list_notice_recipients)
    others_notified.subscribe(services.on_change_notice)
    resumption_changed.subscribe(services.on_resumption)
    workspace_panels.subscribe(routes.build_announcement_panel)
    todo.tasks.subscribe(routes.list_announcement_tasks)
