"""The association's own goals: styrkort, socialt bokslut, good examples, helårsekvivalenter."""

from flask import Flask


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
