"""Questions to participants and others; an answer adds one to the counts and is not kept."""

from flask import Flask

from app.kernel import errors
from app.surveys import domain, services


def init_app(app: Flask) -> None:  # noqa: ARG001
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
