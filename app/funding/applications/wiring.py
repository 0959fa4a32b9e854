"""Registers the applications package with the application."""

from flask import Flask

from app.association.outgoing.services import named_only
from app.funding.applications import notifications, routes
from app.funding.applications.domain import error_messages, grant_changes
from app.funding.applications.domain.grant_changes import describe_applied_amount
from app.kernel.core import errors


def init_app(app: Flask) -> None:
    errors.register_messages(grant_changes.SENTENCES)
    errors.register_messages(error_messages.SENTENCES)
    # The parts add their pages on import, and the factory imports them all before it gets here.
    app.register_blueprint(routes.pages)
    app.add_template_filter(describe_applied_amount, "applied")
    named_only.subscribe(notifications.list_named_only)
