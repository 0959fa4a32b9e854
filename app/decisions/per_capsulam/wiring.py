"""Registers the per capsulam package with the application."""

from flask import Flask

from app.association.organisation.services.duties import duties
from app.association.organisation.services.numbering import number_series
from app.association.register.services.hooks import case_panels
from app.association.register.services.readers import exposures
from app.association.reminders.services import urgently_awaited
from app.decisions.per_capsulam import domain, queries, routes, services
from app.documents.sealing.services import may_read_pdf
from app.kernel.core import errors
from app.kernel.core.todo import tasks
from app.kernel.database import audit_chain
from app.kernel.jobs import worker
from app.meetings.agenda.services.items.waiting_matters import matter_names
from app.meetings.minutes.services import attested
from app.meetings.minutes.services.access import decision_years, decisions_between_meetings


def init_app(app: Flask) -> None:
    duties.subscribe(services.list_duties)
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    attested.subscribe(services.on_minutes_attested)
    decisions_between_meetings.subscribe(routes.list_decisions)
    decision_years.subscribe(routes.list_years)
    number_series.subscribe(services.list_decision_series)
    tasks.subscribe(routes.list_per_capsulam_tasks)
    case_panels.subscribe(routes.build_case_panel)
    exposures.subscribe(services.list_exposures)
    may_read_pdf.subscribe(routes.may_read_pdf)
    audit_chain.verifications.subscribe(services.verify_answers)
    worker.periodic_tasks.subscribe(services.watch_deadlines)
    urgently_awaited.subscribe(services.list_awaited)
    matter_names.subscribe(queries.name_waiting_matter)
