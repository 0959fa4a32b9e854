"""The search field of the site: everything that somebody may read, by any form of its words."""

from flask import Flask

from app.kernel import worker
from app.search import cli, routes, services


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    app.register_blueprint(routes.pages)
    cli.init_app(app)
    worker.long_work.subscribe(services.fill_some)
