"""A rättelse: a signed note on a § whose minutes everybody has signed."""

from flask import Flask

from app.correction import domain, routes, services
from app.correction.models import Correction
from app.kernel import errors
from app.kernel.audit import verifications
from app.kernel.exchange import FilePart, Omitted
from app.meetings.services import workspace_panels
from app.minutes.exchange import MEETING
from app.minutes.services import paragraph_notes
from app.registry.exchange import FILES
from app.registry.services import case_panels


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
    _join_the_file()
    app.register_blueprint(routes.pages)
    paragraph_notes.subscribe(services.paragraph_notes)
    workspace_panels.subscribe(routes.meeting_panel)
    case_panels.subscribe(routes.case_panel)
    verifications.subscribe(services.verify_corrections)


def _join_the_file() -> None:
    """Let the file of a meeting hold its rättelser."""
    MEETING.add_part(
        "corrections",
        FilePart(
            model=Correction,
            parent="meeting_id",
            order=("number",),
            whole=True,  # after the versions, which have to be attested by all
            left={"sha256": Omitted("the file's own", FILES.sha256)},
        ),
        since=2,
    )
