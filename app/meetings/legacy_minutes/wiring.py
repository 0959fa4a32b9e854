"""Registers the legacy minutes package with the application."""

from flask import Flask

from app.association.register.services.hooks import case_panels, decisions_read, meeting_cases
from app.kernel.core import errors
from app.meetings.agenda.services import calendar_entries
from app.meetings.legacy_minutes import domain, queries, routes


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    calendar_entries.subscribe(routes.list_calendar_entries)
    case_panels.subscribe(routes.build_case_panel)
    decisions_read.subscribe(routes.map_citation_urls)
    meeting_cases.subscribe(queries.select_minutes_case_ids)
