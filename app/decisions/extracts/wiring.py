"""Registers the extracts package with the application."""

from flask import Flask

from app.association.bounces import services as bounces
from app.association.register.services.hooks import case_panels
from app.decisions.after_meeting import services as after_meeting
from app.decisions.extracts import domain, routes, services
from app.kernel.core import errors, todo
from app.meetings.agenda.services import workspace_panels
from app.meetings.corrections.services.registration import text_corrected
from app.meetings.minutes.services import attested, attested_immediately


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    attested.subscribe(services.create_recipients)
    attested_immediately.subscribe(services.create_recipients)
    text_corrected.subscribe(services.correct_recipients)
    workspace_panels.subscribe(routes.build_meeting_panel)
    after_meeting.rows.subscribe(routes.list_rows)
    after_meeting.sections.subscribe(routes.render_section)
    case_panels.subscribe(routes.build_case_panel)
    todo.tasks.subscribe(routes.list_dispatch_tasks)
    bounces.addressed_at.subscribe(routes.find_address_page_url)
