"""Calls for applications: what they ask, their public pages, and signing up to apply."""

from flask import Flask

from app.applications import policies
from app.calls import domain
from app.calls.domain import questions as question_rules
from app.calls.domain import word_form as word_form_rules
from app.calls.routes import calls, questions, word_form
from app.calls.services import sign_ups
from app.calls.services.word_form import queue_pdfs
from app.kernel import errors, menu, worker
from app.kernel.authz import PUBLIC


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
    errors.register_messages(question_rules.SENTENCES)
    errors.register_messages(word_form_rules.SENTENCES)
    app.register_blueprint(calls.funding)
    worker.periodic_tasks.subscribe(sign_ups.tidy)
    worker.periodic_tasks.subscribe(worker.throttle(queue_pdfs))
    menu.add_item(
        app,
        "Insatser",
        "Utlysningar",
        "applications.calls",
        order=32,
        permission=policies.MANAGE_CALLS,
        covers=("applications.call",),
    )
    menu.add_item(
        app,
        menu.PUBLIC_PAGES,
        "Sök medel",
        "funding.public_calls",
        order=80,
        permission=PUBLIC,
        covers=("funding.",),
    )
