"""Registers the casework package with the application."""

from flask import Flask

from app.association.bounces.services import misaddressed
from app.association.register.services import hooks as register_hooks
from app.association.register.services.readers import exposures
from app.association.reminders import services as reminders
from app.decisions.after_meeting.services import rows as after_meeting_rows
from app.decisions.matters.services.appeals import hold_changed, hold_recipients
from app.funding.casework import cli
from app.funding.casework.domain import registration
from app.funding.casework.domain.board_initiative import SENTENCES as BOARD_INITIATIVE_SENTENCES
from app.funding.casework.routes import (
    after_meeting,
    applicant_page,
    board_initiative,
    home,
    intake,
    lists,
    open_data,
    tasks,
    timeline,
    workspace,
)
from app.funding.casework.routes import registration as registration_routes
from app.funding.casework.services import corrected_address, court
from app.funding.casework.services.readers import list_exposures
from app.funding.casework.services.reminders import list_awaited
from app.kernel.core import errors, todo


def init_app(app: Flask) -> None:
    app.register_blueprint(open_data.grants)
    app.register_blueprint(registration_routes.pages)
    app.register_blueprint(board_initiative.pages)
    errors.register_messages(registration.SENTENCES | BOARD_INITIATIVE_SENTENCES)
    cli.init_app(app)
    app.add_template_global(home.build_initiative_home)
    app.add_template_global(home.find_case_home)
    app.add_template_global(timeline.list_upcoming, "list_grant_upcoming")
    app.add_template_global(timeline.list_history, "list_grant_history")
    register_hooks.matter_panels.subscribe(workspace.build_matter_panel)
    todo.tasks.subscribe(tasks.list_preparation_tasks)
    todo.tasks.subscribe(tasks.list_handling_tasks)
    todo.tasks.subscribe(tasks.list_post_decision_tasks)
    todo.tasks.subscribe(tasks.list_applicant_tasks)
    after_meeting_rows.subscribe(after_meeting.list_rows)
    hold_changed.subscribe(court.on_hold_changed)
    hold_recipients.provide(court.list_recipient_names)
    misaddressed.subscribe(corrected_address.list_misaddressed)
    exposures.subscribe(list_exposures)
    reminders.awaited.subscribe(list_awaited)
