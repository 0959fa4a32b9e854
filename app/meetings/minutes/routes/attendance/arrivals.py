"""Views for the attendance list beside the minutes: tick who is present, and record who comes or leaves."""

from datetime import date

from flask import flash, request

from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse
from app.meetings.minutes import queries, routes
from app.meetings.minutes.domain.attendance.arrivals import describe_presence
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.forms.attendance import MovementForm
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.locking.margin_notes import confirm_roll
from app.meetings.minutes.routes.paragraphs.editor_page import render_in_paragraph
from app.meetings.minutes.routes.paragraphs.quick_actions import redirect_to_editor, run_or_flash
from app.meetings.minutes.services.attendance import arrivals, roll_call


@routes.pages.post(f"{routes.EDITOR_PATH}/narvaro")
@requires(WRITE_MINUTES)
def tick_presence(day: date) -> ViewResponse:
    """Save the presence ticks that changed. The others are left alone, since another writer may have set them.

    The ticks apply from the § in the field ``paragraph``. Without that field, they apply to the whole meeting.
    The field ``from_start`` names one attendee whose tick applies from the first § instead.
    """
    meeting, facts = routes.load_writable_or_redirect(day)
    present_ids = set(request.form.getlist("present", type=int))
    changed_ids = set(request.form.getlist("changed", type=int))
    if not changed_ids:  # the form does not name them, so compare with the ticks that the page was shown with
        changed_ids = present_ids ^ set(request.form.getlist("was_present", type=int))
    if "paragraph" not in request.form:
        if run_or_flash(roll_call.mark_presence, meeting, marks=_list_marks(facts, changed_ids, present_ids)):
            confirm_roll(require_actor(), facts)
        return redirect_to_editor(facts, "narvaro")

    paragraph = db.or_404(routes.find_posted_paragraph(facts))
    if from_start_id := request.form.get("from_start", type=int):
        paragraph = facts.at(1)
        changed_ids = {from_start_id}
    for attendance_id in sorted(changed_ids):
        is_saved = run_or_flash(
            arrivals.set_presence_from,
            meeting,
            attendance_id=attendance_id,
            paragraph_id=paragraph.id,
            present=attendance_id in present_ids,
        )
        if not is_saved:
            continue
        if paragraph.place == 1:  # a roll call, so the attendance needs no confirming at locking
            confirm_roll(require_actor(), facts)
        if paragraph.place > 1 or from_start_id:
            flash(describe_saved_presence(meeting.id, attendance_id), "success")
    return redirect_to_editor(facts, "narvaro")


def describe_saved_presence(meeting_id: int, attendance_id: int) -> str:
    saved = queries.load_minutes(db.session(), meeting_id)
    return describe_presence(saved, db.or_404(saved.attendee(attendance_id)))


def _list_marks(facts: MinutesFacts, changed_ids: set[int], present_ids: set[int]) -> list[roll_call.RosterMark]:
    marks = []
    for person in facts.attendees:
        if person.id in changed_ids:
            is_present = person.id in present_ids
            replaces_id = person.replaces_id if person.present and is_present else None
            marks.append(roll_call.RosterMark(person.id, present=is_present, replaces_id=replaces_id))
    return marks


@routes.pages.route(f"{routes.PARAGRAPH_PATH}/kom-eller-gick", methods=GET_POST)
@requires(WRITE_MINUTES)
def movement(day: date, place: int) -> ViewResponse:
    """Record that somebody arrived or left at this §, and seat any free substitute."""
    meeting, facts = routes.load_writable_or_redirect(day)
    paragraph = routes.get_target_paragraph(facts, place)
    form = MovementForm.of(facts, paragraph, request.args.get("person", type=int))
    if form.validate_on_submit():
        change = form.to_change(facts, paragraph)
        if form.run_service(arrivals.record_change, actor=require_actor(), meeting=meeting, **change):
            message = describe_saved_presence(meeting.id, change["attendance_id"])
            return routes.redirect_to_paragraph(message, day, paragraph.place)
    return render_in_paragraph("meetings/minutes/movement.html", form, meeting, facts, paragraph)
