"""Registers the applying package with the application."""

from flask import Flask

from app.association.register import services as register
from app.funding.applying.domain import checks
from app.funding.applying.domain import completions as completion_rules
from app.funding.applying.routes import (
    changes,
    collaborators,
    completions,
    drafts,
    questions,
    start,
    submissions,
)
from app.funding.applying.services import declines
from app.kernel.core import errors


def init_app(_app: Flask) -> None:
    errors.register_messages(checks.SENTENCES)
    errors.register_messages(completion_rules.SENTENCES)
    register.matters_waiting.subscribe(declines.declines_waiting)
    register.matter_called.subscribe(declines.call_up_decline)
