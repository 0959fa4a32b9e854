"""Registers the package for own duties, the deadlines that the office sets for itself, with the application."""

from flask import Flask

from app.association.organisation.services.duties import duties
from app.association.register.services.hooks import case_panels
from app.decisions.own_duties import domain, queries, routes, services
from app.kernel.core import errors, todo
from app.kernel.jobs import worker
from app.meetings.calendar.queries import own_duties
from app.meetings.minutes.services import attested, attested_immediately


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    duties.subscribe(services.list_handovers)  # to hand over when the person responsible resigns
    own_duties.provide(queries.list_year)  # for the calendar
    case_panels.subscribe(routes.build_case_panel)
    attested.subscribe(services.mark_decided)  # a signed § can complete a duty
    attested_immediately.subscribe(services.mark_decided)
    todo.tasks.subscribe(routes.list_tasks)
    worker.periodic_tasks.subscribe(services.queue_due_duties)
