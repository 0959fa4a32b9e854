"""The year as a workspace, the auditors' page, and the figures that go to national tools."""

from flask import Flask


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
