"""Registers the delegated package with the application."""

from flask import Flask

from app.association.organisation.services.numbering import number_series
from app.association.register.services.hooks import case_panels
from app.association.register.services.readers import exposures
from app.decisions.delegated import domain, routes, services
from app.kernel.core import errors
from app.kernel.core.todo import tasks
from app.meetings.agenda.services import workspace_panels
from app.meetings.agenda.services.items.waiting_matters import matter_names
from app.meetings.minutes.services import attested, attested_immediately
from app.meetings.minutes.services.access import decision_years, decisions_between_meetings


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    attested.subscribe(services.on_minutes_attested)
    attested.subscribe(services.queue_committee_minutes)
    attested_immediately.subscribe(services.queue_committee_minutes)
    decisions_between_meetings.subscribe(routes.list_decisions)
    decision_years.subscribe(routes.list_years)
    number_series.subscribe(services.list_decision_series)
    tasks.subscribe(routes.list_notification_tasks)
    workspace_panels.subscribe(routes.build_notification_panel)
    case_panels.subscribe(routes.build_case_panel)
    exposures.subscribe(services.list_exposures)
    matter_names.subscribe(services.name_waiting_matter)
