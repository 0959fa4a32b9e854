"""Registers the calendar package with the application."""

from flask import Flask

from app.association.personal_links.services import link_kinds
from app.kernel.core import errors, todo
from app.meetings.agenda.services import calendar_entries
from app.meetings.calendar import domain, routes, services


def init_app(app: Flask) -> None:
    link_kinds.subscribe(services.list_link_kinds)
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    calendar_entries.subscribe(routes.list_calendar_entries)
    todo.tasks.subscribe(routes.list_plan_tasks)
    todo.tasks.subscribe(routes.list_duty_tasks)
