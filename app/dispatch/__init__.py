"""Sending extracts to those whom a decision concerns."""

from flask import Flask

from app.dispatch import domain, routes, services
from app.kernel import errors, hooks
from app.letters import services as letters
from app.meetings.services import workspace_panels
from app.minutes.services import attested, attested_immediately
from app.registry.services import case_panels


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    attested.subscribe(services.list_recipients)
    attested_immediately.subscribe(services.list_recipients)
    workspace_panels.subscribe(routes.dispatch_panel)
    case_panels.subscribe(routes.case_panel)
    hooks.tasks.subscribe(routes.dispatch_tasks)
    letters.addressed_at.subscribe(routes.addressed_at)
