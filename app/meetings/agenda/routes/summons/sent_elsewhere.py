"""The page that records a summons sent outside Klubba."""

from datetime import date

from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda.domain.meeting import progress
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.domain.summons.sent_elsewhere import OutsideSending
from app.meetings.agenda.forms import OutsideSummonsForm
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.items.agenda import load_agenda
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.routes import get_authorized_meeting, pages
from app.meetings.agenda.services.summons.sent_elsewhere import record_outside_summons


@pages.route("/<day:day>/kallelse/utanfor-klubba", methods=GET_POST)
@requires(PLAN_MEETINGS)
def summons_outside(day: date) -> ViewResponse:
    """Record when and how the office sent the summons itself."""
    meeting, today = get_authorized_meeting(day, PLAN_MEETINGS), clock.today()
    if meeting.state not in AGENDA_OPEN:
        return redirect_to("meetings.workspace", day=day)
    if progress.awaits_record(meeting.state, meeting.hours.last_day, today):
        return redirect_to("minutes.record_held", day=day)
    newest = deliveries.find_last_summons(db.session(), meeting.id)
    form = OutsideSummonsForm(data={"after_version": newest.version if newest else 0})
    if form.validate_on_submit() and form.run_service(
        record_outside_summons,
        actor=require_actor(),
        meeting=meeting,
        outside=OutsideSending(form.service_kwargs["sent_on"], form.method.data),
        after_version=form.after_version.data or 0,
    ):
        message = "Kallelsen är registrerad. Klubba har inte skickat något."
        return flash_and_redirect(message, "meetings.workspace", day=day)
    return form.render(
        "meetings/agenda/summons_outside.html", meeting=meeting, agenda_rows=load_agenda(db.session(), meeting.id, ())
    )
