"""Registers the assignments package with the application."""

from flask import Flask

from app.association.accounts.services import person_renamed
from app.association.organisation.services.duties import duties
from app.decisions.assignments import domain, routes, services
from app.kernel.core import errors, todo
from app.kernel.jobs import worker
from app.meetings.minutes.services import (
    attested,
    attested_immediately,
    lock_checks,
    paragraph_leaving,
    paragraph_panels,
    unlocked,
)


def init_app(app: Flask) -> None:
    duties.subscribe(services.list_duties)
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    paragraph_panels.subscribe(routes.build_paragraph_panel)
    paragraph_leaving.subscribe(services.require_no_commission)
    lock_checks.subscribe(services.check_commission_clauses)
    person_renamed.subscribe(services.follow_names)
    unlocked.subscribe(services.follow_names)
    attested.subscribe(services.mark_reported_at_meeting)
    attested_immediately.subscribe(services.mark_reported_at_meeting)
    todo.tasks.subscribe(routes.list_commission_tasks)
    worker.periodic_tasks.subscribe(services.queue_due_commissions)
