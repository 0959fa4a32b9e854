"""Registers the year end package with the application."""

from flask import Flask

from app.kernel.core import errors
from app.reporting.year_end import routes
from app.reporting.year_end.domain.exports import SENTENCES
from app.reporting.year_end.routes import audit, exports


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
    app.register_blueprint(audit.pages)
    app.register_blueprint(exports.pages)
    errors.register_messages(SENTENCES)
