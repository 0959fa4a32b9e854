"""The button that makes one of Klubba's own documents an annex."""

from datetime import date

from flask import flash, request

from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse
from app.meetings.agenda.domain.annexes.annex_offers import describe_outcome
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.routes import get_authorized_meeting, pages
from app.meetings.agenda.routes.items.agenda_page import redirect_to_row
from app.meetings.agenda.services.annexes import annex_offers


def press_offer(form: Form, meeting: Meeting, key: str) -> None:
    """Accept an offer and say what came of it. Errors are left on the form."""
    if outcome := form.run_for_result(annex_offers.accept_offer, actor=require_actor(), meeting=meeting, key=key):
        flash(describe_outcome(outcome, is_summoned=meeting.state is MeetingState.SUMMONED), "success")


@pages.post("/<day:day>/dagordning/bifoga")
@requires(PLAN_MEETINGS)
def accept_offer(day: date) -> ViewResponse:
    """Attach an offered document to its item."""
    meeting, form = get_authorized_meeting(day, PLAN_MEETINGS), Form()
    if form.validate_on_submit():
        press_offer(form, meeting, request.form.get("offer", ""))
    form.flash_errors()
    return redirect_to_row(day, request.form.get("offer", "").partition(":")[0])
