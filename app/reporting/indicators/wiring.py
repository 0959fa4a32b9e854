"""Registers the indicators package with the application."""

from flask import Flask

from app.kernel.core import errors
from app.reporting.indicators import documents, routes, services
from app.reporting.indicators.domain import error_messages
from app.reporting.indicators.routes import public, result_entry


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    app.register_blueprint(routes.pages)
    app.register_blueprint(result_entry.pages)
    app.register_blueprint(public.site)
    services.public_offers.subscribe(documents.list_result_offers)
    services.public_offers.subscribe(documents.list_initiative_offers)
