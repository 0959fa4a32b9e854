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
from app.meetings.agenda.queries.items.earlier_items import paragraph_summary
from app.meetings.agenda.services import previous_changed, workspace_panels
from app.meetings.minutes import cli, routes, services
from app.meetings.minutes.domain.error_messages import SENTENCES
from app.meetings.minutes.domain.signatures.substitute_signers import SENTENCES as STAND_IN_SENTENCES
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.routes import minutes_page, panels_and_tasks  # importing a module of routes adds its pages
from app.meetings.minutes.routes.attendance import arrivals, roll_call
from app.meetings.minutes.routes.decision import decision_list
from app.meetings.minutes.routes.lifecycle import already_held, interrupted_meeting, progress_bar
from app.meetings.minutes.routes.locking import freeze_page
from app.meetings.minutes.routes.paragraphs import added_files, case_links, private_notes
from app.meetings.minutes.routes.room import room_pages
from app.meetings.minutes.routes.signatures import substitute_signers
from app.meetings.minutes.routes.signatures.immediate_attestation import build_immediate_links_panel
from app.meetings.minutes.services import access
from app.meetings.minutes.services.attendance import roster
from app.meetings.minutes.services.decision import postponed_matters
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import omitted_items, paragraph_edits, reported_records
from app.meetings.minutes.services.signatures import attestation, handover
from app.meetings.minutes.services.signatures.officers import follow_names


def init_app(app: Flask) -> None:
    duties.subscribe(handover.list_duties)
    errors.register_messages(SENTENCES)
    errors.register_messages(STAND_IN_SENTENCES)
    app.register_blueprint(routes.pages)
    app.add_template_global(routes.may_read_meeting_pages, "inside_meeting")
    app.add_template_global(minutes_page.confirmations_to_sign)
    app.add_template_global(progress_bar.list_step_links)
    app.add_template_global(panels_and_tasks.list_room_links)
    cli.init_app(app)
    register_renderer("protokoll", minutes_lock.render_minutes)
    register_renderer("protokollsutdrag", attestation.render_extract)
    paragraph_summary.provide(postponed_matters.describe_item_at_the_table)
    access.lock_checks.subscribe(omitted_items.warn_of_resumed)
    previous_changed.subscribe(paragraph_edits.on_previous_meeting_changed)
    workspace_panels.subscribe(panels_and_tasks.build_minutes_panel)
    workspace_panels.subscribe(build_immediate_links_panel)
    case_panels.subscribe(panels_and_tasks.build_treatment_panel)
    decisions_read.subscribe(panels_and_tasks.map_citation_urls)
    services.attested_immediately.subscribe(minutes_lock.on_attested_immediately)
    services.paragraph_leaving.subscribe(access.clear_current_paragraph)
    numbers_given.provide(draft_rows.list_numbered_series)
    number_series.subscribe(minutes_lock.list_paragraph_series)
    seat_used.subscribe(draft_rows.was_on_roster_during_seat)
    seats_changed.subscribe(roster.follow_seats)
    person_renamed.subscribe(follow_names)
    record_changed.subscribe(reported_records.on_record_changed)  # after the agenda, which follows a move
    tasks.subscribe(panels_and_tasks.list_minutes_tasks)
    audit_chain.verifications.subscribe(attestation.verify_minutes)
