"""Letters that did not arrive, whatever they are about: corrected and sent again in one place."""

from flask import Flask

from app.association.bounces import routes
from app.kernel.core.hooks import tasks


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    app.register_blueprint(routes.pages)
    tasks.subscribe(routes.letter_tasks)
