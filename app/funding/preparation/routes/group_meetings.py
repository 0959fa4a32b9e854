"""A preparatory group's meeting: its applications side by side, the positions, the report."""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial
from typing import Any

from flask import render_template, request
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.funding.applications import routes
from app.funding.applications.models import GroupMeeting, Preparation
from app.funding.applications.notifications import get_screening_place
from app.funding.applications.policies import KEEP_GROUPS, READ_GROUPS
from app.funding.applications.queries import get_effective_answers, load_access
from app.funding.preparation import queries
from app.funding.preparation.documents import build_group_report_context
from app.funding.preparation.forms.group_meetings import GroupMeetingForm, MatterForm, NewMeetingForm
from app.funding.preparation.services import meetings
from app.funding.preparation.services import rounds as services
from app.funding.preparation.services.meetings import get_meeting_notes_place
from app.funding.preparation.services.opinions import can_see_round_opinions
from app.kernel.core import clock
from app.kernel.core.actor import is_auditor, is_office
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to

_LIST = "/grupper"
_ONE = f"{_LIST}/<int:meeting_id>"


def _get_meeting_or_404(meeting_id: int) -> GroupMeeting:
    """Return a group meeting that the user may read; 404 for another group's."""
    meeting = queries.get_group_meeting(db.session(), meeting_id)
    if not require_actor().may(READ_GROUPS, meeting.body_id):
        raise NotFound
    return meeting


def _get_hidden_round_ids(rounds: Iterable[Preparation]) -> frozenset[int]:
    """Return the ids of rounds hidden until the user gives an opinion (rule PREP)."""
    session, actor = db.session(), require_actor()
    if actor.may(KEEP_GROUPS):
        return frozenset()
    return frozenset(
        round_.id
        for round_ in rounds
        if not can_see_round_opinions(
            session, actor=actor, access=load_access(session, round_.application), round_=round_
        )
    )


def _get_meeting_for_report(meeting_id: int) -> GroupMeeting:
    """Return a meeting whose report the user may read; 404 if any round is hidden."""
    meeting = _get_meeting_or_404(meeting_id)
    if _get_hidden_round_ids(queries.list_meeting_rounds(db.session(), meeting_id)):
        raise NotFound
    return meeting


@routes.pages.get(_LIST)
@requires(READ_GROUPS)
def group_meetings() -> ViewResponse:
    """List the meetings of the groups that the person may read of."""
    session, actor = db.session(), require_actor()
    sees_all = is_office(actor, None) or is_auditor(actor, None)
    own_body_ids = [body_id for _, body_id in sorted(actor.seats, key=str) if body_id is not None]
    return render_template(
        "funding/preparation/group_meetings.html",
        meetings=queries.list_group_meetings(session, None if sees_all else own_body_ids),
        matters=queries.count_matters_by_meeting(session),
        today=clock.today(),
        may_keep=actor.may(KEEP_GROUPS),
    )


@routes.pages.route(f"{_LIST}/ny", methods=GET_POST)
@requires(KEEP_GROUPS)
def group_meeting_new() -> ViewResponse:
    """Create a meeting for a preparatory group."""
    form = NewMeetingForm.for_bodies(queries.list_groups(db.session()))
    if form.validate_on_submit() and (
        meeting := form.run_for_result(
            meetings.create_meeting,
            actor=require_actor(),
            body_id=int(form.body_id.data),
            held_on=form.held_on.data or clock.today(),
            place=form.place.data or "",
        )
    ):
        return flash_and_redirect("Mötet är skapat.", "applications.group_meeting", meeting_id=meeting.id)
    return form.render("funding/preparation/group_meeting_new.html")


@routes.pages.route(_ONE, methods=GET_POST)
@requires(READ_GROUPS)
def group_meeting(meeting_id: int) -> ViewResponse:
    """Show a group's meeting; on POST, save attendance and all positions, or nothing."""
    session, meeting = db.session(), _get_meeting_or_404(meeting_id)
    can_edit = require_actor().may(KEEP_GROUPS)
    if request.method == "POST" and not can_edit:
        raise NotFound
    rounds = queries.list_meeting_rounds(session, meeting.id)
    seats = organisation.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    form = GroupMeetingForm.for_meeting(meeting, seats)
    if can_edit:
        form.add_positions(rounds)
    save = form.with_number_explanation(get_meeting_notes_place(meeting_id), partial(_save_meeting, form=form))
    if form.run_on_submit(save, meeting_id=meeting_id):
        return _redirect_after_saving(meeting)
    addable = queries.list_addable_rounds(session, meeting) if can_edit else []
    unassigned = queries.list_unassigned(session) if can_edit else []
    return form.render(
        "funding/preparation/group_meeting.html",
        meeting=meeting,
        can_edit=can_edit,
        rounds=rounds,
        answers={row.id: get_effective_answers(session, row.application_id) for row in rounds},
        hidden=_get_hidden_round_ids(rounds),
        is_held=meeting.held_on <= clock.today(),
        matter_form=MatterForm.for_matters(addable, unassigned) if addable or unassigned else None,
    )


def _save_meeting(session: Session, *, form: GroupMeetingForm, **values: Any) -> None:
    """Save the meeting and each posted position; raise if any position is invalid."""
    meetings.save_meeting(session, **values)
    for position in form.submitted_positions:
        application = position.round.application
        with position.catch_domain_errors():
            position.with_number_explanation(get_screening_place(application), services.set_position)(
                session,
                actor=require_actor(),
                application_id=application.id,
                version=position.expected_version,
                **position.service_kwargs,
            )
    if form.summary_errors:
        raise DomainError("group.nothing_saved")


def _redirect_after_saving(meeting: GroupMeeting) -> ViewResponse:
    """Redirect to the meeting, or on request store its report and redirect there."""
    if request.form.get("do") != "report":
        return flash_and_redirect("Mötet är sparat.", ".group_meeting", meeting_id=meeting.id)
    file, form = meeting.file_version, Form()
    is_current = file is not None and file.data == build_group_report_context(db.session(), meeting)
    if is_current or form.run_service(meetings.make_report, actor=require_actor(), meeting_id=meeting.id):
        return redirect_to(".group_report", meeting_id=meeting.id)
    form.flash_errors()
    return flash_and_redirect("Mötet är sparat.", ".group_meeting", meeting_id=meeting.id)


@routes.pages.post(f"{_ONE}/arende")
@requires(KEEP_GROUPS)
def group_matter(meeting_id: int) -> ViewResponse:
    """Add an application to a group's meeting, or remove it. No e-mail is sent."""
    action, _, posted_id = request.form.get("do", "").partition(":")
    choice, actor = posted_id or request.form.get("preparation_id", ""), require_actor()
    with db.transaction() as session:
        if choice.startswith(MatterForm.UNASSIGNED):
            application_id = coerce_id(choice.removeprefix(MatterForm.UNASSIGNED))
            services.assign_to_meeting(session, actor=actor, meeting_id=meeting_id, application_id=application_id)
        else:
            service = meetings.remove_matter if action == "remove" else meetings.add_matter
            service(session, actor=actor, meeting_id=meeting_id, preparation_id=coerce_id(choice))
    return redirect_to("applications.group_meeting", meeting_id=meeting_id, _anchor="arenden")


@routes.pages.route(f"{_ONE}/rapport", methods=GET_POST)
@requires(READ_GROUPS)
def group_report(meeting_id: int) -> ViewResponse:
    """Preview the group's report; on POST, the office stores it in Word."""
    meeting = _get_meeting_for_report(meeting_id)
    can_edit = require_actor().may(KEEP_GROUPS)
    form = Form()
    if can_edit and form.run_on_submit(meetings.make_report, meeting_id=meeting_id):
        message = "Rapporten är gjord och registrerad."
        return flash_and_redirect(message, "applications.group_report", meeting_id=meeting_id)
    file = meeting.file_version
    context = build_group_report_context(db.session(), meeting)
    return form.render(
        "funding/preparation/group_report.html",
        meeting=meeting,
        d=context,
        file=file,
        is_up_to_date=file is not None and file.data == context,
        can_edit=can_edit,
    )


@routes.pages.get(f"{_ONE}/rapport.docx")
@requires(READ_GROUPS)
def group_report_file(meeting_id: int) -> ViewResponse:
    """Download the group's stored report."""
    return routes.download_file_or_404(_get_meeting_for_report(meeting_id).file_version)
