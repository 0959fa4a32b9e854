"""Decisions per capsulam: off by default, and legally uncertain (rule PC)."""

from flask import Flask

from app.association.services import number_series
from app.kernel import audit, errors, worker
from app.kernel.hooks import tasks
from app.minutes.services import attested
from app.per_capsulam import domain, routes, services
from app.registry.services import case_panels
from app.sealing.services import may_read_pdf


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    attested.subscribe(services.notified)
    number_series.subscribe(services.decision_series)
    tasks.subscribe(routes.answer_tasks)
    case_panels.subscribe(routes.decisions_panel)
    may_read_pdf.subscribe(routes.may_read_pdf)
    audit.verifications.subscribe(services.verify_answers)
    worker.periodic_tasks.subscribe(services.watch_deadlines)
