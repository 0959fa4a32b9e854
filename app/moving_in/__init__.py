"""Moving in: an office's own people, minutes, register, initiatives and calendar."""

from __future__ import annotations

from flask import Flask

from app.kernel import errors
from app.moving_in import domain


def init_app(_app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
