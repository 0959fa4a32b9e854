"""What an applicant does: write, send, complete, change or withdraw an application."""

from flask import Flask

from app.applying.domain import checks
from app.applying.domain import completions as completion_rules
from app.applying.routes import (
    changes,
    collaborators,
    completions,
    drafts,
    questions,
    start,
    submissions,
)
from app.applying.services import declines
from app.kernel import errors
from app.registry import services as registry


def init_app(_app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(checks.SENTENCES)
    errors.register_messages(completion_rules.SENTENCES)
    registry.matters_waiting.subscribe(declines.declines_waiting)
    registry.matter_called.subscribe(declines.call_up_decline)
