"""Registers the signed_papers package with the application."""

from flask import Flask

from app.documents.signed_papers.domain import SENTENCES
from app.kernel.core import errors


def init_app(_app: Flask) -> None:
    errors.register_messages(SENTENCES)
