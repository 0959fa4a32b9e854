"""Registers the review package with the application."""

from flask import Flask

from app.association.reminders.services import urgently_awaited
from app.kernel.core import errors
from app.kernel.core.todo import tasks
from app.meetings.agenda.services import workspace_panels
from app.meetings.minutes import services as minutes
from app.meetings.review import routes, services
from app.meetings.review.domain import error_messages, word_edits
from app.meetings.review.routes import drafts as draft_pages
from app.meetings.review.routes import word_files
from app.meetings.review.services import drafts, reminders


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    errors.register_messages(word_edits.SENTENCES)
    app.register_blueprint(routes.pages)
    minutes.unlocked.subscribe(services.notify_earlier_signers)
    minutes.paragraph_leaving.subscribe(drafts.on_paragraph_removed)
    workspace_panels.subscribe(routes.build_review_panel)
    tasks.subscribe(routes.list_review_tasks)
    urgently_awaited.subscribe(reminders.list_awaited)
