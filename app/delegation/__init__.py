"""Decisions outside meetings: delegated ones and the chair's urgent ones."""

from flask import Flask

from app.association.services import number_series
from app.delegation import domain, routes, services
from app.kernel import errors, menu
from app.kernel.hooks import tasks
from app.meetings.services import workspace_panels
from app.minutes.services import attested, attested_immediately
from app.registry.services import case_deadlines, case_panels


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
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
        "Utanför sammanträde",
        "delegation.index",
        order=23,
        permission=domain.READ_DELEGATED,
        lists=("per_capsulam.index",),
        covers=("delegation.", "per_capsulam."),
    )
