"""Registers the calls package with the application."""

from flask import Flask

from app.association.personal_links.services import link_kinds
from app.funding.calls.domain import messages
from app.funding.calls.domain import questions as question_rules
from app.funding.calls.domain import word_form as word_form_rules
from app.funding.calls.routes import calls, questions, word_form
from app.funding.calls.services import sign_ups
from app.funding.calls.services.word_form import queue_pdfs
from app.kernel.core import errors, hooks
from app.kernel.jobs import worker


def init_app(app: Flask) -> None:
    link_kinds.subscribe(sign_ups.list_link_kinds)
    errors.register_messages(messages.SENTENCES)
    errors.register_messages(question_rules.SENTENCES)
    errors.register_messages(word_form_rules.SENTENCES)
    app.register_blueprint(calls.funding)
    worker.periodic_tasks.subscribe(worker.throttle(sign_ups.delete_old_sign_ups, worker.SWEEP_INTERVAL))
    worker.periodic_tasks.subscribe(worker.throttle(queue_pdfs))
