"""Registers the matters package with the application."""

from flask import Flask

from app.association.register import services as register
from app.decisions.matters import domain, routes
from app.decisions.matters.services import lifecycle
from app.kernel.core import errors, hooks
from app.meetings.corrections.services import ruling_corrected


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    register.decision_recorded.subscribe(lifecycle.on_decision_recorded)
    register.treatment_changed.subscribe(lifecycle.follow_treatments)
    register.matter_called.subscribe(lifecycle.call_up)
    ruling_corrected.subscribe(lifecycle.on_corrected)
    hooks.tasks.subscribe(routes.list_tasks)
