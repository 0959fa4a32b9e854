"""Registers the agreements package with the application."""

from flask import Flask

from app.funding.agreements import domain, routes
from app.kernel.core import errors


def init_app(_app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
