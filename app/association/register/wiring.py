"""Registers the register package with the application."""

from flask import Flask

from app.association.organisation.services.duties import duties
from app.association.organisation.services.numbering import number_series
from app.association.register import exchange, routes
from app.association.register.domain import error_messages
from app.association.register.routes import record_moves
from app.association.register.services import cases, followers, handover
from app.kernel.core import errors


def init_app(app: Flask) -> None:
    duties.subscribe(handover.list_duties)
    errors.register_messages(error_messages.SENTENCES)
    errors.register_messages(exchange.SENTENCES)
    number_series.subscribe(cases.list_case_series)
    followers.record_corrected.subscribe(cases.follow_first_record)
    app.register_blueprint(routes.pages)
