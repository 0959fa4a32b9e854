"""The page where the office tells those who hold an old version of a meeting's time and place."""

from datetime import date

from flask import flash, request

from app.kernel.database import db, editing
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to
from app.meetings.agenda import routes
from app.meetings.agenda.domain.telling import list_names, name_change
from app.meetings.agenda.forms import TellForm
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.holders import map_untold
from app.meetings.agenda.queries.told import get_present_occasion
from app.meetings.agenda.services import telling

TOLD_MESSAGE = "De som hade de tidigare uppgifterna får besked med e-post."


@routes.pages.route("/<day:day>/meddela", methods=GET_POST)
@requires(PLAN_MEETINGS)
def tell(day: date) -> ViewResponse:
    """Name those who hold an old version; e-mail them, or record that the office has told them."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    present = get_present_occasion(meeting)
    form = TellForm(version=editing.content_version(repr(present)))
    if request.form.get("do") == "by_hand":
        if form.validate_on_submit() and form.run_service(
            telling.record_told_by_hand, actor=require_actor(), meeting=meeting
        ):
            flash("Det är registrerat att du har meddelat dem.", "success")
            return redirect_after_change(meeting)
    elif form.run_on_submit(telling.tell_holders, meeting=meeting):
        flash(TOLD_MESSAGE, "success")
        return redirect_after_change(meeting)
    untold = map_untold(db.session(), meeting)
    known = next(iter(untold.values()), None)
    return form.render(
        "meetings/agenda/tell.html",
        meeting=meeting,
        known=known,
        present=present,
        change=name_change(known, present) if known else "",
        names=list_names(untold, is_emailed=True),
        by_hand=list_names(untold, is_emailed=False),
        is_late=telling.is_short_notice(db.session(), meeting, untold),
    )


def redirect_after_change(meeting: Meeting) -> ViewResponse:
    """Go to the meeting's page, and warn if somebody still holds an old version."""
    untold = map_untold(db.session(), meeting)
    if untold:
        flash("Alla har inte fått besked om ändringen. Meddela dem i dag.", "warning")
    if telling.is_short_notice(db.session(), meeting, untold):
        flash("Det är kortare tid till den nya dagen än arbetsordningen kräver för en kallelse.", "warning")
    return redirect_to("meetings.workspace", day=meeting.day)
