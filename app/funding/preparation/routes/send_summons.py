"""The office's pages for writing and sending a preparatory group's summons (kallelse) and meeting notes."""

from collections.abc import Sequence
from datetime import date

from flask import flash, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts.services.send_check import check_before_send
from app.association.outgoing.services import map_unreviewed
from app.documents.screening import queries as screening
from app.documents.screening.services import approve_findings
from app.funding.applications import routes
from app.funding.applications.models import GroupMeeting
from app.funding.applications.policies import KEEP_GROUPS, READ_GROUPS
from app.funding.preparation import documents
from app.funding.preparation.domain import Occasion, SendingKind
from app.funding.preparation.forms.summons import AdditionsForm, CancelForm, NotesForm, PlanForm
from app.funding.preparation.models import GroupPoint
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.queries import summonses as summons_queries
from app.funding.preparation.routes.group_meetings import get_meeting_or_404
from app.funding.preparation.services.group_meeting import calendar, recipients, send_summons, summons_content
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.todo import Task
from app.kernel.database import db, edit_conflicts, secrecy
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import format_day
from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.queries import find_duty_done

_ONE = "/grupper/<int:meeting_id>"
_ROW_ACTIONS = {
    "move_up": summons_content.move_point_up,
    "remove_point": summons_content.remove_point,
    "remove_file": summons_content.remove_file,
    "remove_guest": summons_content.remove_guest,
}


@routes.pages.route(f"{_ONE}/kallelse", methods=GET_POST)
@requires(KEEP_GROUPS)
def group_summons(meeting_id: int) -> ViewResponse:
    """Write a group's summons. Every button saves the whole page first."""
    session = db.session()
    meeting = get_meeting_or_404(meeting_id)
    points = summons_queries.list_points(session, meeting_id)
    draft = send_summons.draft_summons(session, meeting)
    # The page returns this checksum, so that only the text and the recipients that were shown are sent.
    shown = str(edit_conflicts.content_version([draft.fingerprint, draft.names]))
    form = PlanForm.for_meeting(meeting, points)
    additions = AdditionsForm.for_points(points)
    if form.is_submitted():
        is_valid = all([form.validate(), additions.validate()])  # both, so that all errors are shown
        if is_valid and form.run_service(_save, meeting, points, form, additions):
            if request.form.get("do") == "send":
                return _send(meeting, is_as_shown=request.form.get("shown") == shown)
            return flash_and_redirect("Kallelsen är sparad.", ".group_summons", meeting_id=meeting_id)
        form.general_errors += [message for _, message in additions.summary_errors]
        if any(upload.filename for _, upload in request.files.items(multi=True)):
            form.general_errors.append("Välj bilagorna igen.")
    uploads = [file.file_version for file in summons_queries.list_point_files(session, meeting_id)]
    findings = recipients.list_findings(session, uploads)
    if draft.newcomers:  # the recipients who have not been sent this version
        form.text_to_review = map_unreviewed(session, draft.text, about=meeting)
    return form.render(
        "funding/preparation/group_summons.html",
        meeting=meeting,
        points=points,
        additions=additions,
        draft=draft,
        shown=shown,
        numbers=summons_queries.list_case_numbers(session, meeting_id),
        guests=summons_queries.list_guests(session, meeting_id),
        findings={screening.finding_key(finding): finding for finding in findings},
        withheld=recipients.list_withheld(session, uploads),
        is_secret=bool(secrecy.list_grounds(session, meeting)),
        can_send=meeting.held_on >= clock.today() and not meeting.is_cancelled,
        check=check_before_send(session),
    )


def _save(
    session: Session, meeting: GroupMeeting, points: Sequence[GroupPoint], form: PlanForm, additions: AdditionsForm
) -> None:
    """Save the page's fields and additions, and then carry out the clicked button, which ``do`` names."""
    actor = require_actor()
    meeting_queries.lock_group_meeting(session, meeting.id)
    headings = {point: form[name].data for point in points if (name := f"heading{point.id}") in request.form}
    summons_content.save_plan(
        session,
        actor=actor,
        meeting=meeting,
        version=form.expected_version,
        occasion=form.to_dataclass(Occasion),
        headings=headings,
    )
    if reason := additions.release_reason.data:  # approves sending files that seem to hold sensitive data
        findings = recipients.list_findings(session, [file.file_version for point in points for file in point.files])
        shown_findings = [
            finding for finding in findings if screening.finding_key(finding) in request.form.getlist("finding")
        ]
        approve_findings(session, actor=actor, findings=shown_findings, reason=reason)
    for point in points:
        for upload in filter(None, additions[f"files{point.id}"].data or ()):
            summons_content.add_file(session, actor=actor, point=point, filename=upload.filename, content=upload.read())
    lines = (additions.new_points.data or "").splitlines()
    summons_content.add_points(session, actor=actor, meeting=meeting, headings=lines, seen=headings)
    if email := additions.guest_email.data:
        summons_content.add_guest(
            session, actor=actor, meeting=meeting, name=additions.guest_name.data or "", email=email
        )
    action, _, row_id = request.form.get("do", "").partition(":")
    if action in _ROW_ACTIONS:
        _ROW_ACTIONS[action](session, actor=actor, meeting=meeting, row_id=coerce_id(row_id))
    if action == "remove_guest":
        send_summons.dismiss_former(session, meeting)  # sends the guest a cancellation, if the guest was summoned


def _send(meeting: GroupMeeting, *, is_as_shown: bool) -> ViewResponse:
    """Send in a transaction of its own, so that a refusal loses nothing that was typed or uploaded."""
    form = Form()
    with db.reading_ahead() as reading:  # scan the files before the write lock is taken
        recipients.list_findings(
            reading, [file.file_version for file in summons_queries.list_point_files(reading, meeting.id)]
        )
    if not is_as_shown:
        form.add_domain_error(DomainError("group.summons_changed"))
    elif count := form.run_for_result(send_summons.send_summons, actor=require_actor(), meeting_id=meeting.id):
        flash(f"Kallelsen är diarieförd och skickas till {count} mottagare.", "success")
    form.flash_errors()
    return redirect_to(".group_summons", meeting_id=meeting.id)


@routes.pages.post(f"{_ONE}/kallelse/annat-satt")
@requires(KEEP_GROUPS)
def group_summons_skip(meeting_id: int) -> ViewResponse:
    """Dismiss the task to summon a group."""
    with db.transaction() as session:
        send_summons.skip_summons(session, actor=require_actor(), meeting_id=meeting_id)
    return flash_and_redirect("Gruppen kallas på annat sätt.", ".group_meeting", meeting_id=meeting_id)


@routes.pages.post(f"{_ONE}/stall-in")
@requires(KEEP_GROUPS)
def group_meeting_cancel(meeting_id: int) -> ViewResponse:
    """Call a meeting off, or hold it after all."""
    form = CancelForm()
    if request.form.get("do") == "reinstate":
        form.run_service(send_summons.reinstate_meeting, actor=require_actor(), meeting_id=meeting_id)
    elif count := form.run_for_result(
        send_summons.cancel_meeting, actor=require_actor(), meeting_id=meeting_id, tell=form.tell.data
    ):
        flash(f"{count} mottagare får besked med e-post.", "success")
    form.flash_errors()
    return redirect_to(".group_meeting", meeting_id=meeting_id)


@routes.pages.route(f"{_ONE}/anteckningar", methods=GET_POST)
@requires(KEEP_GROUPS)
def group_notes(meeting_id: int) -> ViewResponse:
    """Show the notes as they will be sent; on POST, send them."""
    session = db.session()
    meeting = get_meeting_or_404(meeting_id)
    draft = send_summons.draft_notes(session, meeting)
    form = NotesForm(version=edit_conflicts.content_version([draft.fingerprint, draft.names]))
    # The checkbox records the year's consultation with the members on the budget as done.
    if not meeting.is_consultation or find_duty_done(session, meeting.held_on.year, DutyKind.CONSULTATION):
        del form.marks_duty
    count = len(draft.newcomers)  # the recipients who have not been sent this version
    if form.run_on_submit(send_summons.send_notes, meeting_id=meeting_id):
        sent = f" och skickas till {count} mottagare" if count else ""
        return flash_and_redirect(f"Anteckningarna är diarieförda{sent}.", ".group_meeting", meeting_id=meeting_id)
    return form.render(
        "funding/preparation/group_notes.html",
        meeting=meeting,
        draft=draft,
        is_too_early=send_summons.is_too_early_for_notes(meeting),
        d=documents.build_notes_context(session, meeting),
        new_files=[
            file.file_version for file in summons_queries.list_point_files(session, meeting_id) if not file.sent_under
        ],
        is_secret=bool(secrecy.list_grounds(session, meeting)),
        check=check_before_send(session),
    )


@routes.pages.get(f"{_ONE}/fil/<int:file_id>")
@requires(READ_GROUPS)
def group_file(meeting_id: int, file_id: int) -> ViewResponse:
    """Download the notes or a point's file. Only the office reads an unsent file, whose ``sent_under`` is None."""
    get_meeting_or_404(meeting_id)
    sees_drafts = require_actor().may(KEEP_GROUPS)
    attached = summons_queries.list_point_files(db.session(), meeting_id)
    readable = [file.file_version for file in attached if file.sent_under or sees_drafts]
    if notes := summons_queries.find_sending(db.session(), meeting_id, SendingKind.NOTES):
        readable.append(notes.file_version)
    return routes.download_file_or_404(next((file for file in readable if file.id == file_id), None))


def list_sending_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    tasks = []
    for meeting in summons_queries.list_summoned_meetings(session, today) if actor.may(KEEP_GROUPS) else ():
        if not calendar.is_shown(session, meeting):
            continue
        name = f"{meeting.name} den {format_day(meeting.held_on)}"
        if meeting.held_on < today:
            href = url_for("applications.group_meeting", meeting_id=meeting.id)
            tasks.append(Task(f"Skicka anteckningarna från {name}", href))
        elif send_summons.is_update_due(session, meeting):
            href = url_for("applications.group_summons", meeting_id=meeting.id)
            tasks.append(Task(f"Skicka den uppdaterade kallelsen till {name}", href, today))
    return tasks
