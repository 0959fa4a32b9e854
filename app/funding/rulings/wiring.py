"""Registers the rulings package with the application."""

from flask import Flask

from app.association.register.services.hooks import funding_cases, undecided_funding_cases
from app.decisions.extracts.queries import applicant_letters
from app.funding.rulings.domain import clauses, error_messages
from app.funding.rulings.domain import frame as frame_rules
from app.funding.rulings.queries import extracts
from app.funding.rulings.queries.cases import list_funding_cases, list_undecided_cases
from app.funding.rulings.routes import board, differences, frame
from app.funding.rulings.services import agenda_updates
from app.kernel.core import errors, hooks
from app.meetings.agenda.services import workspace_panels
from app.meetings.agenda.services.items.agenda import case_returned


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    errors.register_messages(frame_rules.SENTENCES)
    app.jinja_env.globals.update(ruling_in_short=clauses.summarize_ruling, tabulate_frame=frame_rules.tabulate_frame)
    applicant_letters.provide(extracts.list_decision_letters)
    funding_cases.provide(list_funding_cases)
    undecided_funding_cases.provide(list_undecided_cases)
    case_returned.subscribe(agenda_updates.catch_up)
    workspace_panels.subscribe(differences.build_meeting_panel)
