"""The page where the office announces a meeting's new time or place, by e-mail or by contacting people itself."""

from datetime import date

from flask import flash, request

from app.kernel.database import db, edit_conflicts
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to
from app.meetings.agenda import routes
from app.meetings.agenda.domain.meeting.change_notices import list_names, name_change
from app.meetings.agenda.forms import ChangeNoticeForm
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.meeting.notice_recipients import map_unnotified_recipients
from app.meetings.agenda.queries.meeting.time_and_place import get_present_occasion
from app.meetings.agenda.services.meeting import change_notices

NOTIFIED_MESSAGE = "De som hade de tidigare uppgifterna får besked med e-post."


@routes.pages.route("/<day:day>/meddela", methods=GET_POST)
@requires(PLAN_MEETINGS)
def tell(day: date) -> ViewResponse:
    """List the recipients with outdated information. A POST e-mails them, or records that the office notified them."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    present = get_present_occasion(meeting)
    # The form is refused if the time or place has changed again since the page was shown.
    form = ChangeNoticeForm(version=edit_conflicts.content_version(repr(present)))
    if request.form.get("do") == "by_hand":
        if form.validate_on_submit() and form.run_service(
            change_notices.record_notified_by_hand, actor=require_actor(), meeting=meeting
        ):
            flash("Det är registrerat att du har meddelat dem.", "success")
            return redirect_after_change(meeting)
    elif form.run_on_submit(change_notices.notify_recipients, meeting=meeting):
        flash(NOTIFIED_MESSAGE, "success")
        return redirect_after_change(meeting)
    unnotified = map_unnotified_recipients(db.session(), meeting)
    last_notified = next(iter(unnotified.values()), None)  # the change is described as the first recipient sees it
    return form.render(
        "meetings/agenda/tell.html",
        meeting=meeting,
        known=last_notified,
        present=present,
        change=name_change(last_notified, present) if last_notified else "",
        names=list_names(unnotified, is_emailed=True),
        by_hand=list_names(unnotified, is_emailed=False),
        is_late=change_notices.is_short_notice(db.session(), meeting, unnotified),
    )


def redirect_after_change(meeting: Meeting) -> ViewResponse:
    """Redirect to the meeting's page, with a warning if any recipient has not been notified of the change."""
    unnotified = map_unnotified_recipients(db.session(), meeting)
    if unnotified:
        flash("Alla har inte fått besked om ändringen. Meddela dem i dag.", "warning")
    if change_notices.is_short_notice(db.session(), meeting, unnotified):
        flash("Det är kortare tid till den nya dagen än arbetsordningen kräver för en kallelse.", "warning")
    return redirect_to("meetings.workspace", day=meeting.day)
