"""What is stored about a person: told to everybody, and given to the one whom it is about."""

from flask import Flask

from app.site.personal_data import routes


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    app.register_blueprint(routes.pages)
