"""Registers the delegated package with the application."""

from flask import Flask

from app.association.organisation.services import number_series
from app.association.register.services import case_deadlines, case_panels
from app.decisions.delegated import domain, routes, services
from app.kernel.core import errors
from app.kernel.core.hooks import tasks
from app.kernel.http import menu
from app.meetings.agenda.services import workspace_panels
from app.meetings.minutes.services import attested, attested_immediately


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    attested.subscribe(services.notified)
    attested.subscribe(services.pass_on)
    attested_immediately.subscribe(services.pass_on)
    number_series.subscribe(services.decision_series)
    tasks.subscribe(routes.notification_tasks)
    workspace_panels.subscribe(routes.notification_panel)
    case_deadlines.subscribe(routes.deadlines)
    case_panels.subscribe(routes.decisions_panel)
    menu.add_item(
        app,
        "Möten",
        "Delegationsbeslut",
        "delegation.index",
        order=23,
        permission=domain.READ_DELEGATED,
        lists=("per_capsulam.index",),
        covers=("delegation.", "per_capsulam."),
    )
