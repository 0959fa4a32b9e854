"""Pages on which an application is begun, written, sent and completed."""

from __future__ import annotations

from flask import Response

from app.funding.applications.domain import tailoring
from app.funding.applications.routes import see_page


def see_part(application_id: int, key: str, told: str = "") -> Response:
    """Redirect to a form page or the attachments, flashing ``message`` if given."""
    if key == tailoring.FILES:
        return see_page("applications.files", application_id, told)
    return see_page("applications.section", application_id, told, key=key)
