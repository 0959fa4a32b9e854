"""Registers the notice board package with the application."""

import socket
from collections.abc import Sequence

from flask import Flask

from app.association.organisation.services.notice_boards import board_used
from app.association.reminders.services import awaited
from app.decisions.after_meeting import services as after_meeting
from app.decisions.notice_board import domain, notifications, queries, routes
from app.decisions.notice_board.routes import panels_and_tasks, public
from app.decisions.notice_board.services import last_day, postings, proofs, take_down, verification
from app.documents.files.services import register_renderer
from app.kernel.core import errors, todo
from app.kernel.database import audit_chain
from app.kernel.jobs import worker
from app.meetings.agenda.services import workspace_panels
from app.meetings.minutes.services import attested, attested_immediately, notice_sentence


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(public.notices)
    app.register_blueprint(routes.pages)
    attested.subscribe(postings.on_attested)
    attested_immediately.subscribe(postings.announce_minutes)
    notice_sentence.provide(postings.describe_announcement)
    board_used.provide(queries.has_notices)
    worker.periodic_tasks.subscribe(take_down.take_down_due_notices)
    worker.periodic_tasks.subscribe(last_day.notify_all_registrars)
    worker.periodic_tasks.subscribe(proofs.queue_warning_when_unseen)
    awaited.subscribe(notifications.list_awaited)
    public.init_app(app)
    register_renderer("anslagsbevis", proofs.render_proof)
    workspace_panels.subscribe(panels_and_tasks.build_notice_panel)
    after_meeting.rows.subscribe(panels_and_tasks.list_rows)
    after_meeting.sections.subscribe(panels_and_tasks.render_section)
    todo.tasks.subscribe(panels_and_tasks.list_notice_tasks)
    audit_chain.verifications.subscribe(verification.verify_postings)


def watch_boards(apps: Sequence[Flask], listening: socket.socket) -> None:
    """Watch the boards of a fleet from this web process, spread through the interval."""
    for index, app in enumerate(apps):
        public.start_watcher(app, listening, delay=public.WATCH_INTERVAL.total_seconds() * index / len(apps))
