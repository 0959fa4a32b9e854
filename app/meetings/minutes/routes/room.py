"""The pages in the room, all at the same §: the secretary's, the chair's, and the big screen."""

from __future__ import annotations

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
from app.meetings.agenda.domain import AGENDA_OPEN, MeetingState, StandingPart
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.minutes import documents, queries, routes
from app.meetings.minutes.domain.acts import acts, deliberation_problems
from app.meetings.minutes.domain.decision_checks import decision_problems
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.leading import SIDES, may_undo, next_words
from app.meetings.minutes.domain.terms import Outcome, Weight
from app.meetings.minutes.domain.wall import Wall, mark_of, recused_at, undecided, wall_of
from app.meetings.minutes.forms import ParagraphForm
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.queries import whole
from app.meetings.minutes.queries.writing import planned_minutes, room_of, wall_stamp
from app.meetings.minutes.routes import decisions, editor, immediate
from app.meetings.minutes.routes.problems import listed
from app.meetings.minutes.services import access, outcomes
from app.meetings.reader import queries as reader_queries

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from app.meetings.agenda.models import Meeting

_PAGE = "/<day:day>/motet"
_BY_HAND = {
    "save",
    "next",
    decisions.AS_PROPOSED,
    decisions.CONFIRM,
}  # somebody has read the decision and pressed the button


class RoomView:
    """The meeting as the page shows it right now."""

    def __init__(self, meeting: Meeting) -> None:
        self.meeting = meeting
        self.facts: MinutesFacts = queries.minutes_whole(db.session(), meeting.id)
        self.at = room_of(db.session(), meeting.id)
        self.planned = planned_minutes(db.session(), meeting.id)

    @property
    def paragraph(self) -> ParagraphFacts:
        """The § being dealt with; the first one before any has been taken up."""
        found = self.facts.paragraph(self.at.paragraph_id) if self.at else None
        return found or self.facts.at(1)

    def sheet(self, paragraph: ParagraphFacts, form: ParagraphForm | None = None) -> dict[str, Any]:
        """Build the template context for one §; pass ``form`` to keep what was typed."""
        facts, place = self.facts, paragraph.place
        here = self.at is not None and self.at.paragraph_id == paragraph.id
        form = form or ParagraphForm.of(facts, paragraph, formdata=None)
        return {
            "meeting": self.meeting,
            "facts": facts,
            "form": form,
            "decision": decisions.describe_decision(facts, paragraph, form.ruling),
            "paragraph": paragraph,
            "room": self.at,
            "here": here,
            "elapsed": int((clock.now() - self.at.since).total_seconds())
            if self.at and here
            else 0,
            "planned": self.planned.get(paragraph.id),
            "told": documents.composed_sentences(facts, place),
            "happened": acts(facts, place),
            "immediate": immediate.immediate_panel(db.session(), self.meeting, paragraph),
            "recused": recused_at(facts, place),
            "quorum": facts.table.quorum(place),
            "services": facts.table.serving(place),
            "chair": facts.table.chair(place),
            "previous": facts.beside(paragraph, -1),
            "following": facts.beside(paragraph, 1),
            "links": _links(self.meeting, paragraph),
            "in_session": self.meeting.state is MeetingState.IN_SESSION,
        }

    def rows(self, current: ParagraphFacts) -> list[dict[str, Any]]:
        """Build the list of §§ with their progress marks."""
        return [
            {
                "id": one.id,
                "number": one.label,
                "text": one.heading,
                "mark": mark_of(self.facts, one),
                "current": one.id == current.id,
            }
            for one in self.facts.paragraphs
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
)


def _links(meeting: Meeting, paragraph: ParagraphFacts) -> list[tuple[str, str]]:
    """Return (label, URL) for each page that records something at the §."""
    day = meeting.day
    return [
        ("Närvaroändring", url_for("minutes.attendance", day=day)),
        ("Jäv", url_for("minutes.recusal", day=day, paragraf=paragraph.id, **routes.FROM_ROOM)),
        *(
            (word, url_for(end, day=day, place=paragraph.place, **routes.FROM_ROOM))
            for word, end in _ACTS
        ),
    ]


@routes.pages.get(_PAGE)
@requires(WRITE_MINUTES)
def room(day: date) -> ViewResponse:
    """Show the secretary's meeting mode at the § being dealt with."""
    meeting = routes.meeting_with_minutes(day, WRITE_MINUTES)
    if meeting.state is MeetingState.SUMMONED:
        return redirect_to("minutes.attendance", day=day)
    here = RoomView(meeting)
    if not here.facts.writable:
        return redirect_to("signing.attestation", day=day)
    if not here.facts.paragraphs:
        return redirect_to("minutes.add_paragraph", day=day)
    return _page(here, here.paragraph)


def _page(
    here: RoomView, paragraph: ParagraphFacts, form: ParagraphForm | None = None
) -> ViewResponse:
    page = render_template(
        "meetings/minutes/room.html", rows=here.rows(paragraph), **here.sheet(paragraph, form)
    )
    return page, 422 if form and form.summary_errors else 200


@routes.pages.post(_PAGE)
@requires(WRITE_MINUTES)
def room_save(day: date) -> ViewResponse:
    """Save the § and go where the button says; autosave only saves."""
    meeting, locked = editor.open_for_saving(day)
    facts = locked.facts
    paragraph = routes.paragraph_sent(facts)
    if paragraph is None:
        return editor.gone(meeting, ParagraphForm())
    form = ParagraphForm.of(facts, paragraph)
    act = request.form.get("do", "")
    target = None if wants_json() else _target_of(facts, paragraph, act)

    def go(session: Session) -> None:
        is_done = wants_json() or decisions.apply_button(session, meeting, paragraph)
        if target and is_done:
            access.go_to(session, actor=require_actor(), meeting=meeting, paragraph_id=target)

    if paragraph.immediate_version is not None and not wants_json():  # nothing to save (rule IMM)
        with db.transaction() as session:
            go(session)
        return redirect_to("minutes.room", day=day)
    if not form.apply_row_action(act):
        row = editor.save_typed(
            meeting, paragraph, form, confirmed=act in _BY_HAND, also=go, locked=locked
        )
        if row is not None and wants_json():
            parts = decisions.autosave_parts(facts, row)
            return autosave_ok(form, version=row.version_id, **parts)
        if row is not None:
            return redirect_to("minutes.room", day=day)
    if wants_json():
        return autosave_failed(form)
    return _page(RoomView(meeting), paragraph, form)


def _target_of(facts: MinutesFacts, paragraph: ParagraphFacts, act: str) -> int | None:
    """Return the id of the § that a button leads to; None to stay."""
    what, _, number = act.partition(":")
    found = None
    if what == "go" and number.isdecimal():
        found = facts.paragraph(int(number))
    elif step := {"next": 1, decisions.AS_PROPOSED: 1, "previous": -1}.get(what):
        found = facts.beside(paragraph, step)
    return found.id if found else None


@routes.pages.post(f"{_PAGE}/ga")
@requires(WRITE_MINUTES)
def room_go(day: date) -> ViewResponse:
    """Move the meeting to a §; a JSON request gets its HTML and the list of §§."""
    meeting = routes.meeting_with_minutes(day, WRITE_MINUTES)
    wanted = request.form.get("paragraph", 0, type=int)
    routes.do(access.go_to, meeting, paragraph_id=wanted)
    if not wants_json():
        return redirect_to("minutes.room", day=day)
    here = RoomView(meeting)
    rows = render_template("meetings/minutes/_room_list.html", rows=here.rows(here.paragraph))
    return jsonify(sheets=_sheets(here, [here.paragraph]), rows=rows)


@routes.pages.get(f"{_PAGE}/paragrafer.json")
@requires(WRITE_MINUTES)
def room_sheets(day: date) -> ViewResponse:
    """Return every §'s HTML as JSON, so that writing can go on without a network."""
    meeting = routes.meeting_with_minutes(day, WRITE_MINUTES)
    here = RoomView(meeting)
    return jsonify(sheets=_sheets(here, here.facts.paragraphs))


def _sheets(here: RoomView, paragraphs: Iterable[ParagraphFacts]) -> dict[str, str]:
    return {
        str(one.id): render_template("meetings/minutes/_room_sheet.html", **here.sheet(one))
        for one in paragraphs
    }


_LEAD = "/<day:day>/motet/led"


@routes.pages.get(_LEAD)
@requires(WRITE_MINUTES)
def lead(day: date) -> ViewResponse:
    """Show the chair the § that is dealt with: the proposal, the motions, the words to say."""
    meeting = routes.meeting_with_minutes(day, WRITE_MINUTES)
    if meeting.state is not MeetingState.IN_SESSION:
        return redirect_to("minutes.room", day=day)
    return render_template(
        "meetings/minutes/lead.html",
        tag=_tag_of(meeting),
        seen=_seen(),
        **_before_the_chair(meeting),
    )


@routes.pages.get(f"{_LEAD}.json")
@requires(WRITE_MINUTES)
def lead_state(day: date) -> Response:
    """Return the chair's page fragment as JSON if it has changed, else 304."""
    meeting = routes.meeting_with_minutes(day, WRITE_MINUTES)
    return _news(meeting, "meetings/minutes/_lead.html", _before_the_chair)


def _before_the_chair(meeting: Meeting) -> dict[str, Any]:
    here, actor = RoomView(meeting), require_actor()
    facts, paragraph = here.facts, here.paragraph
    notes = reader_queries.notes_by_item(db.session(), meeting.id, actor.person_id)
    unput = "freeze.motion_not_put"  # the page asks for that itself
    problems = [
        *deliberation_problems(facts, paragraph),
        *(each for each in decision_problems(facts, paragraph) if each.code != unput),
    ]
    return {
        "meeting": meeting,
        "wall": wall_of(facts, paragraph.place),
        "paragraph": paragraph,
        "planned": here.planned.get(paragraph.id),
        "begun": here.at is not None,
        "undecided": [one for one in undecided(facts) if one.place < paragraph.place],
        "lacking": listed(meeting.day, problems, Weight.ERROR),
        "undoable": may_undo(paragraph),
        "attesters": [one.name for one in facts.attesters]
        if paragraph.standing is StandingPart.ATTESTERS
        else [],
        "say": next_words(facts, paragraph.place)
        if paragraph.draft.parts or paragraph.deliberation.standing_motions
        else None,
        "notes": [text for item_id, text in notes if item_id == paragraph.agenda_item_id],
        "others": [one for one in facts.paragraphs if one.id != paragraph.id],
        "previous": facts.beside(paragraph, -1),
        "following": facts.beside(paragraph, 1),
    }


@routes.pages.post(_LEAD)
@requires(WRITE_MINUTES)
def lead_on(day: date) -> ViewResponse:
    """Record or undo the chair's finding, or move to another §."""
    meeting, facts = routes.opened(day)
    paragraph = routes.paragraph_sent(facts)
    if paragraph is None:
        return redirect_to("minutes.lead", day=day)
    act, decision = request.form.get("do", ""), None
    where: dict[str, Any] = {
        "actor": require_actor(),
        "meeting": meeting,
        "paragraph_id": paragraph.id,
    }
    try:
        with db.transaction() as session:
            if act in SIDES:
                asked = request.form.get("asked", "")
                decision = outcomes.save_finding(session, side=act, asked=asked, **where)
            elif act == "undo":
                outcomes.undo_finding(session, **where)
                flash("Ångrat. Läs förslaget som det lyder nu innan du frågar igen.", "info")
            elif act == Outcome.DECIDED:
                outcomes.approve(session, **where)
            elif act == Outcome.NOTED:
                outcomes.set_outcome(session, outcome=Outcome.NOTED, **where)
            elif target := _target_of(facts, paragraph, act):
                access.go_to(session, **where | {"paragraph_id": target})
    except DomainError as error:
        flash(format_error(error), "error")
    ending = decision.ending if decision and act == SIDES[1] else None
    if ending and ending.outcome is Outcome.REFERRED_BACK and not ending.reason:
        flash("Skriv varför ärendet återremitteras.", "info")
        return redirect_to("minutes.outcome", day=day, place=paragraph.place, **routes.FROM_LEADING)
    return redirect_to("minutes.lead", day=day)


_WALL_PAGE = "/<day:day>/motet/vagg"
_FRESH = 20  # the longest that a response counts as unchanged, whatever the stamp


def _meeting(day: date) -> Meeting:
    meeting = agenda_queries.meeting_on(db.session(), day)
    authorize(READ_MEETINGS, meeting)
    return meeting


@routes.pages.get(_WALL_PAGE)
@requires(READ_MEETINGS)
def wall(day: date) -> ViewResponse:
    """Show the big screen with the § being dealt with, for everybody in the room."""
    meeting = _meeting(day)
    return render_template(
        "meetings/minutes/wall.html", tag=_tag_of(meeting), **{"seen": _seen(), **_shown(meeting)}
    )


@routes.pages.get(f"{_WALL_PAGE}.json")
@requires(READ_MEETINGS)
def wall_state(day: date) -> Response:
    """Return the big screen's fragment if it has changed, else 304; polled every two seconds."""
    return _news(_meeting(day), "meetings/minutes/_wall.html", _shown)


def _news(meeting: Meeting, template: str, shown: Callable[[Meeting], dict[str, Any]]) -> Response:
    """Respond to a polling page: 304 if the ETag matches, else the rendered fragment."""
    tag = _tag_of(meeting)
    if request.headers.get("If-None-Match") == tag:
        answer = make_response("", 304)
    else:
        html = render_template(template, **shown(meeting))
        answer = jsonify(html=html, seen=_seen())
    answer.headers["ETag"] = tag
    return answer


def _seen() -> str:
    return ui.clock_time(clock.now())


def _tag_of(meeting: Meeting) -> str:
    """Return an ETag that changes whenever the screen may have changed.

    It also changes periodically: two concurrent writers may commit in another order than their
    audit entries are numbered.
    """
    stamp = (*wall_stamp(db.session(), meeting.id), int(clock.now().timestamp()) // _FRESH)
    return f'"{hashlib.sha256(repr(stamp).encode()).hexdigest()[:20]}"'


def _shown(meeting: Meeting) -> dict[str, Any]:
    """Build the big screen's template context."""
    if meeting.state in AGENDA_OPEN:
        return {"meeting": meeting, "wall": None, "message": "Sammanträdet har inte öppnats"}
    if meeting.state is not MeetingState.IN_SESSION:
        return {"meeting": meeting, "wall": None, "message": _ended(meeting)}
    found = _at(meeting)
    waiting = "Sammanträdet är öppnat. Ingen paragraf har tagits upp ännu."
    return {"meeting": meeting, "wall": found, "message": waiting, "seen": _seen()}


def _ended(meeting: Meeting) -> str:
    if meeting.state is MeetingState.CANCELLED:
        return "Sammanträdet är inställt"
    minutes = whole.minutes_of(db.session(), meeting.id)
    at = minutes.closed_at if minutes else None
    return f"Sammanträdet avslutades kl. {format_time(at)}" if at else "Sammanträdet är avslutat"


def _at(meeting: Meeting) -> Wall | None:
    room = room_of(db.session(), meeting.id)
    facts = queries.minutes_whole(db.session(), meeting.id)
    paragraph = facts.paragraph(room.paragraph_id) if room else None
    reader_id = require_actor().person_id
    return wall_of(facts, paragraph.place, reader_id) if paragraph else None
