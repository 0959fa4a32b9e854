"""Registers the attendance list with the application."""

from flask import Flask

from app.meetings.attendance_list import routes


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
