"""Pages on which an application is begun, written, sent and completed."""

from flask import Response

from app.funding.applications.domain import call_form
from app.funding.applications.routes import redirect_to_page


def redirect_to_section(application_id: int, key: str, message: str = "") -> Response:
    """Redirect to a form page or the attachments, flashing ``message`` if given."""
    if key == call_form.FILES:
        return redirect_to_page("applications.files", application_id, message)
    return redirect_to_page("applications.section", application_id, message, key=key)
