"""The pages in the room, all at the same §: the secretary's, the chair's, and the big screen."""

import hashlib
from collections.abc import Callable, Iterable
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Response, flash, jsonify, make_response, render_template, request, url_for

from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import ViewResponse, autosave_failed, autosave_ok, redirect_to, wants_json
from app.kernel.text.swedish import format_time
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, MeetingState
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.minutes import documents, queries, routes
from app.meetings.minutes.domain.decision.decision_checks import decision_problems
from app.meetings.minutes.domain.decision.paragraph_status import compute_progress_mark, list_undecided
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.room.big_screen import build_wall, list_recused_names
from app.meetings.minutes.domain.room.chair_script import SIDES, build_chair_prompt, may_undo
from app.meetings.minutes.domain.terms import Outcome, Severity
from app.meetings.minutes.domain.voting.deliberation_context import list_acts
from app.meetings.minutes.domain.voting.vote_checks import check_deliberation
from app.meetings.minutes.forms import ParagraphForm
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.queries import minutes_facts
from app.meetings.minutes.queries.draft_rows import find_room, get_wall_stamp, map_planned_minutes
from app.meetings.minutes.routes.decision import decision_fields
from app.meetings.minutes.routes.locking.problem_links import list_problem_links
from app.meetings.minutes.routes.paragraphs import editor
from app.meetings.minutes.routes.signatures import immediate_attestation
from app.meetings.minutes.services import access
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.decision.budget_warnings import warn_of_frame
from app.meetings.minutes.services.decision.outside_decision_warnings import warn_of_decisions_between
from app.meetings.minutes.services.decision.rulings import list_fallen_problems
from app.meetings.minutes.services.paragraphs import private_notes
from app.meetings.reader.routes.note_form import NoteForm

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from app.meetings.agenda.models import Meeting

_PAGE = "/<day:day>/motet"
_CONFIRMING_ACTIONS = {
    "save",
    "next",
    decision_fields.AS_PROPOSED,
    decision_fields.CONFIRM,
    decision_fields.CONFIRM_WORDING,
    decision_fields.ANNEX,
}  # somebody has read the decision and pressed the button


class RoomView:
    """The meeting as the page shows it right now."""

    def __init__(self, meeting: Meeting) -> None:
        self.meeting = meeting
        self.facts: MinutesFacts = queries.load_minutes(db.session(), meeting.id)
        self.at = find_room(db.session(), meeting.id)
        self.planned = map_planned_minutes(db.session(), meeting.id)
        self.notes = private_notes.map_notes(db.session(), self.facts, require_actor())

    @property
    def paragraph(self) -> ParagraphFacts:
        """The § being dealt with; the first one before any has been taken up."""
        current = self.facts.paragraph(self.at.paragraph_id) if self.at else None
        return current or self.facts.at(1)

    def sheet(self, paragraph: ParagraphFacts, form: ParagraphForm | None = None) -> dict[str, Any]:
        """Build the template context for one §; pass ``form`` to keep what was typed."""
        facts, place = self.facts, paragraph.place
        is_current = self.at is not None and self.at.paragraph_id == paragraph.id
        form = form or ParagraphForm.of(facts, paragraph, formdata=None)
        return {
            "meeting": self.meeting,
            "facts": facts,
            "form": form,
            "note_form": NoteForm.of(self.notes.get(paragraph.id), formdata=None),
            "decision": decision_fields.build_decision_view(facts, paragraph, form.ruling),
            "paragraph": paragraph,
            "room": self.at,
            "here": is_current,
            "elapsed": int((clock.now() - self.at.since).total_seconds()) if self.at and is_current else 0,
            "planned": self.planned.get(paragraph.id),
            "generated_sentences": documents.list_generated_sentences(facts, place),
            "happened": list_acts(facts, place),
            "immediate": immediate_attestation.build_immediate_panel(db.session(), self.meeting, paragraph),
            "recused": list_recused_names(facts, place),
            "quorum": facts.table.quorum(place),
            "services": facts.table.serving(place),
            "chair": facts.table.chair(place),
            "previous": facts.beside(paragraph, -1),
            "following": facts.beside(paragraph, 1),
            "links": _list_act_links(self.meeting, paragraph),
            "in_session": self.meeting.state is MeetingState.IN_SESSION,
        }

    def rows(self, current: ParagraphFacts) -> list[dict[str, Any]]:
        """Build the list of §§ with their progress marks."""
        return [
            {
                "id": paragraph.id,
                "number": paragraph.label,
                "text": paragraph.heading,
                "mark": compute_progress_mark(self.facts, paragraph),
                "current": paragraph.id == current.id,
            }
            for paragraph in self.facts.paragraphs
        ]


# The label and endpoint of each thing that may happen at a §, in the usual order.
_ACTS = (
    ("Yrkande", "minutes.motion"),
    ("Proposition", "minutes.proposition"),
    ("Omröstning", "minutes.ballot"),
    ("Deltar inte i beslutet", "minutes.not_taking_part"),
    ("Reservation", "minutes.dissent"),
    ("Yttrande eller anteckning", "minutes.statement"),
    ("Utfall, bordläggning, återremiss", "minutes.outcome"),
    ("Ajournering", "minutes.adjourn"),
    ("Bilaga", "minutes.add_file"),
)


def _list_act_links(meeting: Meeting, paragraph: ParagraphFacts) -> list[tuple[str, str]]:
    """Return (label, URL) for each page that records something at the §."""
    day = meeting.day
    return [
        ("Närvaroändring", url_for("minutes.movement", day=day, place=paragraph.place, **routes.FROM_ROOM)),
        ("Jäv", url_for("minutes.recusal", day=day, paragraf=paragraph.id, **routes.FROM_ROOM)),
        *(
            (link_label, url_for(endpoint, day=day, place=paragraph.place, **routes.FROM_ROOM))
            for link_label, endpoint in _ACTS
        ),
    ]


@routes.pages.get(_PAGE)
@requires(WRITE_MINUTES)
def room(day: date) -> ViewResponse:
    """Show the secretary's meeting mode at the § being dealt with."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    if meeting.state is MeetingState.SUMMONED:
        return redirect_to("minutes.attendance", day=day)
    view = RoomView(meeting)
    if not view.facts.writable:
        return redirect_to("signing.attestation", day=day)
    if not view.facts.paragraphs:
        return redirect_to("minutes.add_paragraph", day=day)
    return _render_room_page(view, view.paragraph)


def _render_room_page(view: RoomView, paragraph: ParagraphFacts, form: ParagraphForm | None = None) -> ViewResponse:
    page = render_template("meetings/minutes/room.html", rows=view.rows(paragraph), **view.sheet(paragraph, form))
    return page, 422 if form and form.summary_errors else 200


@routes.pages.post(_PAGE)
@requires(WRITE_MINUTES)
def room_save(day: date) -> ViewResponse:
    """Save the § and go where the button says; autosave only saves."""
    meeting, locked = editor.open_for_saving(day)
    facts = locked.facts
    paragraph = routes.find_posted_paragraph(facts)
    if paragraph is None:
        return editor.render_paragraph_gone(meeting, ParagraphForm())
    form = ParagraphForm.of(facts, paragraph)
    action = request.form.get("do", "")
    target_id = None if wants_json() else _find_target_paragraph_id(facts, paragraph, action)

    def apply_button_and_move(session: Session) -> None:
        is_done = wants_json() or decision_fields.apply_button(session, meeting, paragraph)
        if target_id and is_done:
            access.set_current_paragraph(session, actor=require_actor(), meeting=meeting, paragraph_id=target_id)

    if paragraph.immediate_version is not None and not wants_json():  # nothing to save (rule IMM)
        with db.transaction() as session:
            apply_button_and_move(session)
        return redirect_to("minutes.room", day=day)
    if not form.apply_row_action(action):
        row = editor.save_paragraph_form(
            meeting,
            paragraph,
            form,
            confirmed=action in _CONFIRMING_ACTIONS,
            after_save=apply_button_and_move,
            locked=locked,
        )
        if row is not None and wants_json():
            parts = decision_fields.autosave_parts(facts, row)
            return autosave_ok(form, version=row.version_id, **parts)
        if row is not None:
            return redirect_to("minutes.room", day=day)
    if wants_json():
        return autosave_failed(form)
    return _render_room_page(RoomView(meeting), paragraph, form)


def _find_target_paragraph_id(facts: MinutesFacts, paragraph: ParagraphFacts, action: str) -> int | None:
    """Return the id of the § that a button leads to; None to stay."""
    verb, _, number = action.partition(":")
    target = None
    if verb == "go" and number.isdecimal():
        target = facts.paragraph(int(number))
    elif step := {"next": 1, decision_fields.AS_PROPOSED: 1, "previous": -1}.get(verb):
        target = facts.beside(paragraph, step)
    return target.id if target else None


@routes.pages.post(f"{_PAGE}/ga")
@requires(WRITE_MINUTES)
def room_go(day: date) -> ViewResponse:
    """Move the meeting to a §; a JSON request gets its HTML and the list of §§."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    paragraph_id = request.form.get("paragraph", 0, type=int)
    routes.run_in_transaction(access.set_current_paragraph, meeting, paragraph_id=paragraph_id)
    if not wants_json():
        return redirect_to("minutes.room", day=day)
    view = RoomView(meeting)
    rows_html = render_template("meetings/minutes/_room_list.html", rows=view.rows(view.paragraph))
    return jsonify(sheets=_render_sheets(view, [view.paragraph]), rows=rows_html)


@routes.pages.get(f"{_PAGE}/paragrafer.json")
@requires(WRITE_MINUTES)
def room_sheets(day: date) -> ViewResponse:
    """Return every §'s HTML as JSON, so that writing can go on without a network."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    view = RoomView(meeting)
    return jsonify(sheets=_render_sheets(view, view.facts.paragraphs))


def _render_sheets(view: RoomView, paragraphs: Iterable[ParagraphFacts]) -> dict[str, str]:
    return {
        str(paragraph.id): render_template("meetings/minutes/_room_sheet.html", **view.sheet(paragraph))
        for paragraph in paragraphs
    }


_LEAD = "/<day:day>/motet/led"


@routes.pages.get(_LEAD)
@requires(WRITE_MINUTES)
def lead(day: date) -> ViewResponse:
    """Show the chair the § that is dealt with: the proposal, the motions, the words to say."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    if meeting.state is not MeetingState.IN_SESSION:
        return redirect_to("minutes.room", day=day)
    return render_template(
        "meetings/minutes/lead.html",
        tag=_compute_etag(meeting),
        updated_at=_format_current_time(),
        **_build_chair_context(meeting),
    )


@routes.pages.get(f"{_LEAD}.json")
@requires(WRITE_MINUTES)
def lead_state(day: date) -> Response:
    """Return the chair's page fragment as JSON if it has changed, else 304."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    return _respond_to_poll(meeting, "meetings/minutes/_lead.html", _build_chair_context)


def _build_chair_context(meeting: Meeting) -> dict[str, Any]:
    view = RoomView(meeting)
    facts, paragraph = view.facts, view.paragraph
    note = view.notes.get(paragraph.id)
    not_put_codes = {"freeze.motion_not_put", "freeze.proposal_lost"}  # the page asks those itself
    problems = [
        *check_deliberation(facts, paragraph),
        *(problem for problem in decision_problems(facts, paragraph) if problem.code not in not_put_codes),
        *list_fallen_problems(db.session(), facts, paragraph),
    ]
    return {
        "meeting": meeting,
        "wall": build_wall(facts, paragraph.place),
        "paragraph": paragraph,
        "planned": view.planned.get(paragraph.id),
        "meeting_has_begun": view.at is not None,
        "undecided": [other for other in list_undecided(facts) if other.place < paragraph.place],
        "problem_links": list_problem_links(meeting.day, problems, Severity.ERROR),
        "frame_warnings": [problem.sentence for problem in warn_of_frame(db.session(), facts, paragraph)],
        "between_warnings": [each.sentence for each in warn_of_decisions_between(db.session(), facts, paragraph)],
        "undoable": may_undo(paragraph),
        "attesters": [attester.name for attester in facts.attesters]
        if paragraph.standing is StandingPart.ATTESTERS
        else [],
        "chair_prompt": build_chair_prompt(facts, paragraph.place)
        if paragraph.draft.parts or paragraph.deliberation.active_motions
        else None,
        "notes": [note.text] if note and note.text else [],
        "others": [other for other in facts.paragraphs if other.id != paragraph.id],
        "previous": facts.beside(paragraph, -1),
        "following": facts.beside(paragraph, 1),
    }


@routes.pages.post(_LEAD)
@requires(WRITE_MINUTES)
def lead_on(day: date) -> ViewResponse:
    """Record or undo the chair's finding, or move to another §."""
    meeting, facts = routes.load_for_writer(day)
    paragraph = routes.find_posted_paragraph(facts)
    if paragraph is None:
        return redirect_to("minutes.lead", day=day)
    action, decision = request.form.get("do", ""), None
    common_kwargs: dict[str, Any] = {"actor": require_actor(), "meeting": meeting, "paragraph_id": paragraph.id}
    try:
        with db.transaction() as session:
            if action in SIDES:
                question_token = request.form.get("asked", "")
                decision = outcomes.save_finding(session, side=action, question_token=question_token, **common_kwargs)
            elif action == "undo":
                outcomes.undo_finding(session, **common_kwargs)
                flash("Ångrat. Läs förslaget som det lyder nu innan du frågar igen.", "info")
            elif action == Outcome.DECIDED:
                outcomes.approve_decision(session, **common_kwargs)
            elif action == Outcome.NOTED:
                outcomes.set_outcome(session, outcome=Outcome.NOTED, **common_kwargs)
            elif target_id := _find_target_paragraph_id(facts, paragraph, action):
                access.set_current_paragraph(session, **{**common_kwargs, "paragraph_id": target_id})
    except DomainError as error:
        flash(format_error(error), "error")
    ending = decision.ending if decision and action == SIDES[1] else None
    if ending and ending.outcome is Outcome.REFERRED_BACK and not ending.reason:
        flash("Skriv varför ärendet återremitteras.", "info")
        return redirect_to("minutes.outcome", day=day, place=paragraph.place, **routes.FROM_LEADING)
    return redirect_to("minutes.lead", day=day)


_WALL_PAGE = "/<day:day>/motet/vagg"
_ETAG_LIFETIME_SECONDS = 20  # the longest that a response counts as unchanged, whatever the stamp


def _get_readable_meeting(day: date) -> Meeting:
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    authorize(READ_MEETINGS, meeting)
    return meeting


@routes.pages.get(_WALL_PAGE)
@requires(READ_MEETINGS)
def wall(day: date) -> ViewResponse:
    """Show the big screen with the § being dealt with, for everybody in the room."""
    meeting = _get_readable_meeting(day)
    return render_template(
        "meetings/minutes/wall.html",
        tag=_compute_etag(meeting),
        **{"updated_at": _format_current_time(), **_build_wall_context(meeting)},
    )


@routes.pages.get(f"{_WALL_PAGE}.json")
@requires(READ_MEETINGS)
def wall_state(day: date) -> Response:
    """Return the big screen's fragment if it has changed, else 304; polled every two seconds."""
    return _respond_to_poll(_get_readable_meeting(day), "meetings/minutes/_wall.html", _build_wall_context)


def _respond_to_poll(meeting: Meeting, template: str, build_context: Callable[[Meeting], dict[str, Any]]) -> Response:
    """Respond to a polling page: 304 if the ETag matches, else the rendered fragment."""
    etag = _compute_etag(meeting)
    if request.headers.get("If-None-Match") == etag:
        response = make_response("", 304)
    else:
        html = render_template(template, **build_context(meeting))
        response = jsonify(html=html, seen=_format_current_time())
    response.headers["ETag"] = etag
    return response


def _format_current_time() -> str:
    return ui.clock_time(clock.now())


def _compute_etag(meeting: Meeting) -> str:
    """Return an ETag that changes whenever the screen may have changed.

    It also changes periodically: two concurrent writers may commit in another order than their
    audit entries are numbered.
    """
    stamp = (*get_wall_stamp(db.session(), meeting.id), int(clock.now().timestamp()) // _ETAG_LIFETIME_SECONDS)
    return f'"{hashlib.sha256(repr(stamp).encode()).hexdigest()[:20]}"'


def _build_wall_context(meeting: Meeting) -> dict[str, Any]:
    """Build the big screen's template context."""
    if meeting.state in AGENDA_OPEN:
        return {"meeting": meeting, "wall": None, "message": "Sammanträdet har inte öppnats"}
    if meeting.state is not MeetingState.IN_SESSION:
        return {"meeting": meeting, "wall": None, "message": _describe_ended_meeting(meeting)}
    room = find_room(db.session(), meeting.id)
    facts = queries.load_minutes(db.session(), meeting.id)
    paragraph = facts.paragraph(room.paragraph_id) if room else None
    current_wall = build_wall(facts, paragraph.place, require_actor().person_id) if paragraph else None
    waiting_message = "Sammanträdet är öppnat. Ingen paragraf har tagits upp ännu."
    return {"meeting": meeting, "wall": current_wall, "message": waiting_message, "updated_at": _format_current_time()}


def _describe_ended_meeting(meeting: Meeting) -> str:
    if meeting.state is MeetingState.CANCELLED:
        return meeting.cancellation_heading
    minutes = minutes_facts.find_minutes(db.session(), meeting.id)
    closed_at = minutes.closed_at if minutes else None
    return f"Sammanträdet avslutades kl. {format_time(closed_at)}" if closed_at else "Sammanträdet är avslutat"
