"""The page after a meeting."""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, current_app, flash, render_template, request, url_for
from sqlalchemy.exc import OperationalError

from app.association.accounts.services.send_check import check_before_send
from app.decisions.after_meeting import domain, forms, services
from app.decisions.after_meeting.domain import Plan, Press, Row, Stage, join_topics
from app.decisions.after_meeting.forms import PressForm
from app.decisions.notice_board import queries as notice_board
from app.kernel.core.errors import NotFound
from app.kernel.database import db, memo
from app.kernel.http.authz import authorize, require_actor, requires, url_if_allowed
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse, redirect_to
from app.kernel.text.swedish import capfirst
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting import progress
from app.meetings.agenda.domain.meeting.panels import Panel
from app.meetings.agenda.domain.meeting.states import NOT_OVER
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
    """Do what is ticked, and say what was left.

    With ``visa`` nothing is done: the page shows that row's document, and keeps what is ticked and typed.
    """
    with db.without_lock() as session:
        meeting = agenda_queries.get_meeting_on(session, day)
        authorize(domain.CARRY_OUT, meeting)
        if not _has_attested(meeting):
            raise NotFound
        if "visa" in request.args:
            rows = services.list_rows(session, meeting, require_actor())
            form = PressForm.of(rows, is_sent=True)
            form.choices = domain.keep_choices(rows, form.choices)
            return render_page(meeting, press=form, is_reading=True)
    is_stalled = False
    if len(forms.read_choices()) <= domain.ORDINARY_ROWS:
        with memo.batch(db.session()):
            rows, form, press = _read_press(services.lock_meeting(db.session(), meeting.id))
            if form.validate_on_submit() and form.run_service(services.run_press, press, form.data):
                press.record(Plan(press.pending, []))
    else:
        with db.without_lock() as session:  # only the turns hold the database's write lock
            rows, form, press = _read_press(agenda_queries.get_meeting(session, meeting.id))
            is_valid = form.validate_on_submit()
        is_stalled = is_valid and not _take_turns(form, meeting.id, press)
    unsent_lines = _list_unsent_lines(rows, press)
    with db.without_lock() as session:
        meeting = agenda_queries.get_meeting_on(session, day)
        if form.summary_errors:
            return _render_refusal(meeting, form, press, unsent_lines)
        if {choice.partition(":")[0] for choice in form.choices} - {row.key for row in rows}:
            flash("Något som du markerade finns inte längre på sidan. Det är redan gjort eller behövs inte.", "info")
        if not press.pending:
            _flash_outcome(press)
            if not unsent_lines:
                return redirect_to(_ENDPOINT, day=day)
        return render_template(
            "decisions/after_meeting/progress.html",
            meeting=meeting,
            press=press,
            total=len(press.done) + len(press.pending),
            done_topics=join_topics(press.done),
            pending_topics=join_topics(row.topic for row in press.pending),
            continuing_fields=forms.list_continuing_fields(press),
            unsent_lines=unsent_lines,
            is_stalled=is_stalled,
        )


def _read_press(meeting: Meeting) -> tuple[list[Row], PressForm, Press]:
    rows = services.list_rows(db.session(), meeting, require_actor())
    form = PressForm.of(rows, is_sent=True)
    return rows, form, forms.read_press(domain.plan_press(rows, form.choices))


def _take_turns(form: PressForm, meeting_id: int, press: Press) -> bool:
    """Carry out this request's share, up to a refusal; False if the database fails after a part is done.

    A post that does not ask for progress is carried out to its end.
    """
    deferrable = domain.count_deferrable(press.pending, forms.read_own_lines()) if "progress" in request.form else 0
    turn = None
    while len(press.pending) > deferrable:
        if turn:
            db.give_way(turn.waited_seconds)
        try:
            turn = form.run_for_result(
                services.take_turn, actor=require_actor(), meeting_id=meeting_id, press=press, answers=form.data
            )
        except OperationalError:
            if not press.done:
                raise
            current_app.logger.exception("Utskicket efter mötet avbröts av databasen.")
            return False
        if turn is None:
            break
        press.record(turn.plan)
    return True


def _list_unsent_lines(rows: Sequence[Row], press: Press) -> list[tuple[str, str]]:
    """List the own lines that this press neither has sent nor will send, each after its row's title."""
    titles = {row.key: row.title for row in rows}
    carried_keys = press.done_keys | {row.key for row in press.pending}
    return [
        (titles.get(key, "Beslutsmeddelande"), text)
        for key, text in forms.read_own_lines().items()
        if key not in carried_keys
    ]


def _render_refusal(
    meeting: Meeting, form: PressForm, press: Press, unsent_lines: Sequence[tuple[str, str]]
) -> ViewResponse:
    press.left = [(topic, reason) for topic, reason in press.left if reason != domain.NOT_TICKED]
    if press.done or press.left:
        _flash_outcome(press)
    form.general_errors += [f"{title} skickades inte med dina egna rader: ”{text}”" for title, text in unsent_lines]
    return render_page(meeting, press=form)


def _flash_outcome(press: Press) -> None:
    if press.done and press.pending:
        count = f"{len(press.done)} av {len(press.done) + len(press.pending)}"
        flash(f"{count} rader är utförda ({join_topics(press.done)}). De övriga är fortfarande markerade.", "warning")
    elif press.done:
        flash(f"Klart: {join_topics(press.done)}.", "success")
    elif not press.left:
        flash("Inget är markerat. Svara på frågorna, eller markera det som ska skickas eller registreras.", "info")
    for reason in dict.fromkeys(reason for _, reason in press.left):
        category = "info" if reason in {domain.ALREADY_DONE, domain.NOT_TICKED} else "warning"
        flash(f"{capfirst(press.name_left(reason))} lämnades utan åtgärd. {reason}", category)


def _has_attested(meeting: Meeting) -> bool:
    return bool(notice_board.list_attested_versions(db.session(), meeting.id))


def render_page(
    meeting: Meeting,
    *,
    press: PressForm | None = None,
    refused: Mapping[str, Form] | None = None,
    is_reading: bool = False,
) -> ViewResponse:
    """Render the page; with status 422 if the press, or a form in one of its sections, was refused."""
    session, actor = db.session(), require_actor()
    has_attested = _has_attested(meeting)
    rows = services.list_rows(session, meeting, actor) if has_attested else []
    by_stage = {stage.value: [row for row in rows if row.stage is stage] for stage in Stage}
    invalid_form = None if is_reading else press or next(iter((refused or {}).values()), None)
    panels = workspace_panels(session, meeting, actor)
    choices = press.choices if press else [row.choice for row in rows if row.is_ticked]
    here = url_for(_ENDPOINT, day=meeting.day)
    page = render_template(
        "decisions/after_meeting/index.html",
        meeting=meeting,
        **by_stage,
        shown=domain.choose_shown_row(rows, request.args.get("visa", "")),
        form=press or PressForm.of(rows, is_sent=False),
        ticked={choice.partition(":")[0] for choice in choices},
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
    step = progress.next_step(meeting.state, is_office=require_actor().may(PLAN_MEETINGS, meeting))
    if step is None or step.endpoint == _ENDPOINT:
        return None
    href = url_if_allowed(step.endpoint, meeting, day=meeting.day)
    text = next((panel.next_text for panel in panels if panel.next_text), step.text)
    label = next((panel.next_label for panel in panels if panel.next_label), step.label)
    return {"label": label, "href": href, "text": text} if href else None
