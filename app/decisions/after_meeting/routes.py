"""The page after a meeting."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, flash, render_template, url_for

from app.association.accounts.services.send_check import check_before_send
from app.decisions.after_meeting import domain, services
from app.decisions.after_meeting.domain import Plan, Row, Stage
from app.decisions.after_meeting.forms import PressForm
from app.decisions.notice_board import queries as notice_board
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires, url_if_allowed
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse, redirect_to
from app.kernel.text.swedish import capfirst, join_words
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import NOT_OVER, Panel, journey
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_MEETINGS
from app.meetings.agenda.services import workspace_panels

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

pages = Blueprint("after", __name__, url_prefix="/sammantraden/<day:day>/efter")

_ENDPOINT = "after.index"


@pages.get("")
@requires(READ_MEETINGS)
def index(day: date) -> ViewResponse:
    """Show what follows from the minutes; before they are signed, the way there."""
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    authorize(READ_MEETINGS, meeting)
    if meeting.state in NOT_OVER and not _has_attested(meeting):
        return redirect_to("meetings.workspace", day=day)
    return render_page(meeting)


@pages.post("/utfor")
@requires(domain.CARRY_OUT)
def carry_out(day: date) -> ViewResponse:
    """Do what is ticked, and say what was left."""
    session, actor = db.session(), require_actor()
    meeting = agenda_queries.get_meeting_on(session, day)
    authorize(domain.CARRY_OUT, meeting)
    if not _has_attested(meeting):
        raise NotFound
    form = PressForm.of(services.list_rows(session, meeting, actor), is_sent=True)
    if form.validate_on_submit() and (
        plan := form.run_for_result(
            services.carry_out, actor=actor, meeting_id=meeting.id, choices=form.choices, answers=form.data
        )
    ):
        _flash_outcome(plan)
        return redirect_to(_ENDPOINT, day=day)
    return render_page(meeting, press=form)


def _flash_outcome(plan: Plan) -> None:
    """Name topics and not rows, since the messages travel in a cookie."""
    if plan.to_run:
        flash(f"Klart: {_join_topics(plan.to_run)}.", "success")
    elif not plan.left:
        flash("Inget fanns att skicka eller registrera.", "info")
    for reason in dict.fromkeys(reason for _, reason in plan.left):
        topics = _join_topics([row for row, why in plan.left if why == reason])
        category = "info" if reason in {domain.ALREADY_DONE, domain.NOT_TICKED} else "warning"
        flash(f"{capfirst(topics)} lämnades utan åtgärd. {reason}", category)


def _join_topics(rows: Sequence[Row]) -> str:
    return join_words(dict.fromkeys(str(row.topic) for row in rows))


def _has_attested(meeting: Meeting) -> bool:
    return bool(notice_board.list_attested_versions(db.session(), meeting.id))


def render_page(
    meeting: Meeting, *, press: PressForm | None = None, refused: Mapping[str, Form] | None = None
) -> ViewResponse:
    """Render the page; with status 422 if the press, or a form in one of its sections, was refused."""
    session, actor = db.session(), require_actor()
    has_attested = _has_attested(meeting)
    rows = services.list_rows(session, meeting, actor) if has_attested else []
    by_stage = {stage.value: [row for row in rows if row.stage is stage] for stage in Stage}
    invalid_form = press or next(iter((refused or {}).values()), None)
    panels = workspace_panels(session, meeting, actor)
    here = url_for(_ENDPOINT, day=meeting.day)
    page = render_template(
        "decisions/after_meeting/index.html",
        meeting=meeting,
        **by_stage,
        form=press or PressForm.of(rows, is_sent=False),
        ticked={choice.partition(":")[0] for choice in press.choices} if press else None,
        invalid_form=invalid_form,
        send_check=check_before_send(session),
        sections=services.sections(session, meeting, actor, refused or {}) if has_attested else (),
        next=_build_next_step(meeting, panels),
        missing=[lack for panel in panels for lack in panel.lacks if lack.href.partition("#")[0] != here],
        panels=[panel for panel in panels if panel.links],
    )
    return page, 422 if invalid_form else 200


def _build_next_step(meeting: Meeting, panels: Sequence[Panel]) -> dict[str, str] | None:
    """Build the button for a meeting whose minutes are not yet signed."""
    step = journey.next_step(meeting.state, is_office=require_actor().may(PLAN_MEETINGS, meeting))
    if step is None or step.endpoint == _ENDPOINT:
        return None
    href = url_if_allowed(step.endpoint, meeting, day=meeting.day)
    text = next((panel.next_text for panel in panels if panel.next_text), step.text)
    label = next((panel.next_label for panel in panels if panel.next_label), step.label)
    return {"label": label, "href": href, "text": text} if href else None
