"""The page that takes a meeting that has been held straight to its minutes."""

from datetime import date

from app.kernel.core.errors import format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, UNSENT
from app.meetings.agenda.domain.summons.sent_elsewhere import build_sending
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.items.agenda import load_agenda
from app.meetings.agenda.routes import get_authorized_meeting
from app.meetings.minutes import routes
from app.meetings.minutes.forms.already_held import HeldForm
from app.meetings.minutes.services.lifecycle import already_held


@routes.pages.route("/<day:day>/hallet", methods=GET_POST)
@requires(PLAN_MEETINGS)
def record_held(day: date) -> ViewResponse:
    """Record that the meeting has been held; a second click changes nothing."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    if meeting.state not in AGENDA_OPEN:
        return redirect_to("meetings.workspace", day=day)
    form = HeldForm(data={"opened_at": meeting.starts_at, "closed_at": meeting.ends_at, "is_remote": meeting.is_remote})
    if form.validate_on_submit() and form.run_service(
        already_held.record_held_meeting,
        actor=require_actor(),
        meeting=meeting,
        opened_at=form.opened_at.data,
        closed_at=form.closed_at.data,
        is_remote=form.is_remote.data,
        summons=build_sending(form.sent_on.data, form.method.data),
    ):
        message = "Sammanträdet är registrerat, och inget har skickats. Pricka av vilka som deltog."
        return flash_and_redirect(message, "minutes.edit", day=day)
    obstacle = already_held.find_obstacle(db.session(), meeting)
    return form.render(
        "meetings/minutes/held.html",
        meeting=meeting,
        agenda_rows=load_agenda(db.session(), meeting.id, ()),
        lacks_summons=meeting.state in UNSENT,
        obstacle=obstacle and format_error(obstacle),
        first_seats=already_held.find_first_seats(db.session(), meeting) if obstacle else [],
    )


@routes.pages.post("/<day:day>/hallet/uppdrag")
@requires(PLAN_MEETINGS)
def backdate_seats(day: date) -> ViewResponse:
    """Record that the members already had their seats at the meeting."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    with db.transaction() as session:
        already_held.backdate_seats(session, actor=require_actor(), meeting=meeting)
    return flash_and_redirect(f"Uppdragen gäller från {meeting.held_on}.", "minutes.record_held", day=day)
