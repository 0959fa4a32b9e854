"""Registers the minutes package with the application."""

from flask import Flask

from app.association.organisation.services import number_series, numbers_given, seat_used
from app.association.register.services import case_panels, decisions_read
from app.documents.files.services import register_renderer
from app.kernel.core import errors
from app.kernel.core.hooks import tasks
from app.kernel.database import audit_chain
from app.kernel.http import menu
from app.meetings.agenda.services import previous_changed, workspace_panels
from app.meetings.minutes import cli, routes, services
from app.meetings.minutes.domain import SENTENCES
from app.meetings.minutes.policies import READ_DECISIONS
from app.meetings.minutes.queries import writing as writing_queries
from app.meetings.minutes.routes import (  # they bring the others along
    attendance,
    held,
    panel,
    presses,
    reading,
    room,
)
from app.meetings.minutes.routes.immediate import immediate_links
from app.meetings.minutes.services import access, attestation, freezing, writing


def init_app(app: Flask) -> None:
    errors.register_messages(SENTENCES)
    app.register_blueprint(routes.pages)
    app.add_template_global(routes.inside, "inside_meeting")
    app.add_template_global(reading.confirmations_to_sign)
    cli.init_app(app)
    register_renderer("protokoll", freezing.render_minutes)
    register_renderer("protokollsutdrag", attestation.render_extract)
    previous_changed.subscribe(writing.follow)
    workspace_panels.subscribe(panel.minutes_panel)
    workspace_panels.subscribe(immediate_links)
    case_panels.subscribe(panel.treatment_panel)
    decisions_read.subscribe(panel.decision_places)
    services.attested_immediately.subscribe(freezing.bring_back_immediate)
    services.paragraph_leaving.subscribe(access.leave)
    numbers_given.subscribe(writing_queries.numbers_given)
    number_series.subscribe(freezing.paragraph_series)
    seat_used.subscribe(writing_queries.attended_by_seat)
    tasks.subscribe(panel.minutes_tasks)
    audit_chain.verifications.subscribe(attestation.verify_minutes)
    menu.add_item(
        app,
        "Möten",
        "Beslutsförteckning",
        "minutes.latest_decisions",
        order=21,
        permission=READ_DECISIONS,
        lists=("minutes.decisions",),
    )
