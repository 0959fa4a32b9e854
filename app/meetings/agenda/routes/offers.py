"""The button that makes one of Klubba's own documents an annex."""

from datetime import date

from flask import flash, request

from app.kernel.http.authz import requires
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.routes import get_authorized_meeting, pages
from app.meetings.agenda.routes.sheet import redirect_to_row
from app.meetings.agenda.services import offers


@pages.post("/<day:day>/dagordning/bifoga")
@requires(PLAN_MEETINGS)
def accept_offer(day: date) -> ViewResponse:
    """Attach an offered document to its item."""
    meeting, form = get_authorized_meeting(day, PLAN_MEETINGS), Form()
    if form.run_on_submit(offers.accept_offer, meeting=meeting, key=request.form.get("offer", "")):
        flash("Bilagan är tillagd.", "success")
    form.flash_errors()
    return redirect_to_row(day, request.form.get("offer", "").partition(":")[0])
