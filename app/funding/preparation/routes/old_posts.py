"""Save a submission from the preparatory groups' forms of releases 0.1.0 to 0.3.0, either whole or not at all.

A script, or a page left open over an upgrade, may still send one. Those forms had one total for each application's
position, and the meeting's date among their fields. Today's page has no fields to show such a submission in, so a
refusal is an error page that returns the typed texts.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from flask import flash, request

from app.association.organisation.queries import seats as seat_queries
from app.funding.applications import routes
from app.funding.applications.models import GroupMeeting, Preparation
from app.funding.preparation.domain import describe_notified
from app.funding.preparation.forms.old_posts import OldMeetingForm, OldPositionForm, read_parts
from app.funding.preparation.services import handover, meetings
from app.funding.preparation.services.opinions import require_open_round
from app.funding.preparation.services.sheet import load_sheet
from app.kernel.core.errors import DomainError, EditConflict, format_reasons
from app.kernel.database import db, editing
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse, redirect_to


def save_position(round_: Preparation) -> ViewResponse:
    """Save a group's position that was posted to its separate page of those releases."""
    with _explaining_refusal(), db.transaction() as session:
        form = OldPositionForm.from_position_page(require_open_round(round_))
        with _saving(form, round_.application.name):
            form.save(session)
    message = "Gruppens ställningstagande är sparat."
    return routes.redirect_to_page("applications.workspace", round_.application_id, message)


def save_meeting(meeting: GroupMeeting) -> ViewResponse:
    """Save a meeting with its date and positions. As in those releases, ``do=report`` makes no proposals."""
    actor = require_actor()
    action = request.form.get("do", "")
    with _explaining_refusal(), db.transaction() as session:
        if action.startswith("agenda"):
            raise DomainError("old_post.no_agenda")
        seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
        form = OldMeetingForm.from_post(meeting, seats)
        parts = read_parts(load_sheet(session, meeting, actor).columns)
        is_moved = form.meeting_day != meeting.held_on
        with _saving(form, "mötet"):
            if is_moved:
                editing.ensure_current(session, meeting, version=form.expected_version)
            form.save(session, meeting)
        for part in parts:
            with _saving(part, part.round.application.name):
                part.save(session)
        # Last, since a move may change the rounds' due dates and so their versions.
        notified = meetings.move_meeting(
            session, actor=actor, meeting_id=meeting.id, held_on=form.meeting_day, keeps_attendance=True
        )
    move = f"Det är flyttat. {describe_notified(notified)}" if is_moved else ""
    flash(f"Mötet är sparat. {move}".strip(), "success")
    if action == "report":
        report_form = Form()
        if report_form.run_service(handover.deliver_report, actor=actor, meeting_id=meeting.id):
            return redirect_to("applications.group_report", meeting_id=meeting.id)
        report_form.flash_errors()
    return redirect_to("applications.group_meeting", meeting_id=meeting.id)


@contextmanager
def _saving(form: Form, name: str) -> Iterator[None]:
    """Validate the form and run the block. Raise the errors of either as one refusal, labelled with ``name``."""
    if not form.validate():
        raise _build_refusal(form, name)
    try:
        with form.catch_domain_errors():
            yield
    except EditConflict as conflict:
        raise DomainError("old_post.changed", name=name) from conflict
    if form.summary_errors:
        raise _build_refusal(form, name)


def _build_refusal(form: Form, name: str) -> DomainError:
    # A summary error is (anchor, message), where the anchor is "#" and its field's id, if it has a field.
    labels = {f"#{field.id}": f"{field.label.text} ({name})" for field in form}
    reasons = [f"{labels.get(anchor or '', name)}: {message}" for anchor, message in form.summary_errors]
    return DomainError("old_post.refused", reasons=reasons)


@contextmanager
def _explaining_refusal() -> Iterator[None]:
    try:
        yield
    except DomainError as error:
        raise DomainError("old_post.refused", reasons=[*format_reasons(error), "old_post.remedy"]) from error
