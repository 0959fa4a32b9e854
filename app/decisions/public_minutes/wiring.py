"""Registers the public minutes package with the application."""

from flask import Flask

from app.association.register.services.hooks import (
    case_panels,
    decisions_published,
    keep_minutes_published,
    published_minutes,
    unpublish_minutes,
)
from app.association.register.services.readers import exposures
from app.decisions.after_meeting import services as after_meeting
from app.decisions.public_minutes import routes, services
from app.decisions.public_minutes.domain import error_messages
from app.documents.secret_text.queries import other_passages
from app.kernel.core import errors, todo
from app.kernel.database import audit_chain
from app.kernel.jobs import worker


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    app.register_blueprint(routes.public)
    app.register_blueprint(routes.pages)
    worker.periodic_tasks.subscribe(services.unpublish_expired)
    worker.periodic_tasks.subscribe(services.unpublish_secret)
    worker.periodic_tasks.subscribe(services.seal_published)
    audit_chain.verifications.subscribe(services.verify_published)
    after_meeting.rows.subscribe(routes.list_rows)
    case_panels.subscribe(routes.build_marked_case_panel)
    published_minutes.provide(services.list_titles_for_case)
    unpublish_minutes.subscribe(services.unpublish_for_case)
    keep_minutes_published.subscribe(services.keep_published)
    other_passages.subscribe(services.list_masked_passages)
    exposures.subscribe(services.list_exposures)
    decisions_published.subscribe(routes.map_published_urls)
    todo.tasks.subscribe(routes.list_publishing_tasks)
