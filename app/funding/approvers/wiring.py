"""Registers the approvers package with the application."""

from flask import Flask

from app.association.organisation.services.duties import duties
from app.association.reminders.services import awaited
from app.funding.approvers import cli, domain, routes, services
from app.kernel.core import errors
from app.kernel.database import audit_log


def init_app(app: Flask) -> None:
    duties.subscribe(services.list_duties)
    errors.register_messages(domain.MESSAGES)
    app.register_blueprint(routes.pages)
    app.cli.add_command(cli.approvers)
    audit_log.recorded.subscribe(services.announce_waiting)
    audit_log.recorded.subscribe(services.announce_renaming)
    awaited.subscribe(services.list_awaited)
