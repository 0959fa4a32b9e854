"""Registers the corrections package with the application."""

from flask import Flask

from app.association.register.exchange import FILES
from app.association.register.services.hooks import case_panels
from app.documents.files.services import list_corrections
from app.documents.sealing.services import may_read_pdf
from app.kernel.core import errors, todo
from app.kernel.database.audit_chain import verifications
from app.kernel.database.exchange.formats import FilePart, Omitted
from app.meetings.agenda.services import workspace_panels
from app.meetings.agenda.services.items.waiting_matters import matter_names
from app.meetings.corrections import queries, routes
from app.meetings.corrections.domain import error_messages
from app.meetings.corrections.models import Correction
from app.meetings.corrections.services import notes, registration
from app.meetings.minutes.exchange import MEETING


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    _register_export_part()
    app.register_blueprint(routes.pages)
    workspace_panels.subscribe(routes.build_meeting_panel)
    case_panels.subscribe(routes.build_case_panel)
    list_corrections.provide(queries.list_files_correcting)
    may_read_pdf.subscribe(routes.may_read_printout)
    todo.tasks.subscribe(routes.list_tasks)
    verifications.subscribe(registration.verify_corrections)


def _register_export_part() -> None:
    """Add the rättelser to a meeting's export file."""
    MEETING.add_part(
        "corrections",
        FilePart(
            model=Correction,
            parent="meeting_id",
            order=("number",),
            whole=True,  # after the versions, which have to be attested by all
            omitted={"sha256": Omitted("the file's own", FILES.sha256)},
        ),
        since=2,
    )
    MEETING.later["correction.first_page"] = 6
    MEETING.later.update({"correction.scan_id": 7, "correction.signed_on": 7})
    matter_names.subscribe(notes.name_waiting_matter)
