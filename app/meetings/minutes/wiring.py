"""Registers the minutes package with the application."""

from flask import Flask

from app.association.accounts.services import person_renamed
from app.association.organisation.services.duties import duties
from app.association.organisation.services.numbering import number_series, numbers_given
from app.association.organisation.services.seats import seat_used, seats_changed
from app.association.register.services.followers import record_changed
from app.association.register.services.hooks import case_panels, decisions_read
from app.documents.files.services import register_renderer
from app.kernel.core import errors
from app.kernel.core.todo import tasks
from app.kernel.database import audit_chain
from app.meetings.agenda.queries.earlier import paragraph_summary
from app.meetings.agenda.services import previous_changed, workspace_panels
from app.meetings.minutes import cli, routes, services
from app.meetings.minutes.domain import SENTENCES
from app.meetings.minutes.domain.stand_ins import SENTENCES as STAND_IN_SENTENCES
from app.meetings.minutes.queries import writing as writing_queries
from app.meetings.minutes.routes import (  # they bring the others along
    added_files,
    attendance,
    cases,
    decision_list,
    held,
    locking,
    panel,
    presence,
    reading,
    room,
    rough_notes,
    stand_ins,
    steps,
    ways_out,
)
from app.meetings.minutes.routes.immediate import build_immediate_links_panel
from app.meetings.minutes.services import (
    access,
    attestation,
    freezing,
    handover,
    leaving_out,
    reported,
    returning,
    roster,
    writing,
)
from app.meetings.minutes.services.duties import follow_names


def init_app(app: Flask) -> None:
    duties.subscribe(handover.list_duties)
    errors.register_messages(SENTENCES)
    errors.register_messages(STAND_IN_SENTENCES)
    app.register_blueprint(routes.pages)
    app.add_template_global(routes.may_read_meeting_pages, "inside_meeting")
    app.add_template_global(reading.confirmations_to_sign)
    app.add_template_global(steps.list_step_links)
    app.add_template_global(panel.list_room_links)
    cli.init_app(app)
    register_renderer("protokoll", freezing.render_minutes)
    register_renderer("protokollsutdrag", attestation.render_extract)
    paragraph_summary.provide(returning.describe_item_at_the_table)
    access.lock_checks.subscribe(leaving_out.warn_of_resumed)
    previous_changed.subscribe(writing.on_previous_meeting_changed)
    workspace_panels.subscribe(panel.build_minutes_panel)
    workspace_panels.subscribe(build_immediate_links_panel)
    case_panels.subscribe(panel.build_treatment_panel)
    decisions_read.subscribe(panel.map_citation_urls)
    services.attested_immediately.subscribe(freezing.on_attested_immediately)
    services.paragraph_leaving.subscribe(access.clear_current_paragraph)
    numbers_given.provide(writing_queries.list_numbered_series)
    number_series.subscribe(freezing.list_paragraph_series)
    seat_used.subscribe(writing_queries.was_on_roster_during_seat)
    seats_changed.subscribe(roster.follow_seats)
    person_renamed.subscribe(follow_names)
    record_changed.subscribe(reported.on_record_changed)  # after the agenda, which follows a move
    tasks.subscribe(panel.list_minutes_tasks)
    audit_chain.verifications.subscribe(attestation.verify_minutes)
