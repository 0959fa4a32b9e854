"""Registers the assignments package with the application."""

from flask import Flask

from app.decisions.assignments import domain, routes, services
from app.kernel.core import errors, hooks
from app.kernel.http import menu
from app.kernel.jobs import worker
from app.meetings.minutes.services import (
    attested,
    attested_immediately,
    lock_checks,
    paragraph_leaving,
    paragraph_panels,
)


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    paragraph_panels.subscribe(routes.given_panel)
    paragraph_leaving.subscribe(services.keep_paragraph)
    lock_checks.subscribe(services.list_unlinked)
    attested.subscribe(services.report_treated)
    attested_immediately.subscribe(services.report_treated)
    hooks.tasks.subscribe(routes.commission_tasks)
    worker.periodic_tasks.subscribe(services.bring_up_due)
    menu.add_item(
        app,
        "Möten",
        "Uppdrag",
        "commissions.index",
        order=22,
        permission=domain.SEE_COMMISSIONS,
        covers=("commissions.",),
    )
