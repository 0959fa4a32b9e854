"""The agreement about a grant, from draft to signed, and what is in force after it."""

from flask import Flask

from app.funding.agreements import domain, routes
from app.kernel.core import errors


def init_app(_app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
