"""Meeting mode: one § at a time in large letters."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import jsonify, render_template, request, url_for

from app.kernel import clock, db
from app.kernel.authz import acting, requires
from app.kernel.web import Answer, saved, see_other, unsaved, wants_json
from app.meetings.domain import MeetingState
from app.minutes import documents, queries, services
from app.minutes.domain.acts import acts
from app.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.minutes.domain.wall import mark_of, recused_at
from app.minutes.forms import ParagraphForm
from app.minutes.policies import WRITE_MINUTES
from app.minutes.queries.writing import planned_minutes, room_of
from app.minutes.routes import FROM_ROOM, do, meeting_with_minutes, opened, pages
from app.minutes.routes.editor import gone, save_typed
from app.minutes.routes.immediate import immediate_panel

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from app.meetings.models import Meeting

_PAGE = "/<day:day>/motet"
_BY_HAND = {"save", "next"}  # somebody has read the decision and pressed the button


class Room:
    """The meeting as the page shows it right now."""

    def __init__(self, meeting: Meeting) -> None:
        self.meeting = meeting
        self.facts: MinutesFacts = queries.minutes_whole(db.session(), meeting.id)
        self.at = room_of(db.session(), meeting.id)
        self.planned = planned_minutes(db.session(), meeting.id)

    @property
    def paragraph(self) -> ParagraphFacts:
        """Return the § that is dealt with; the first one before any has been taken up."""
        found = self.facts.paragraph(self.at.paragraph_id) if self.at else None
        return found or self.facts.at(1)

    def sheet(self, paragraph: ParagraphFacts, form: ParagraphForm | None = None) -> dict[str, Any]:
        """Return what the template of one § needs; ``form`` when something was typed in it."""
        facts, place = self.facts, paragraph.place
        here = self.at is not None and self.at.paragraph_id == paragraph.id
        return {
            "meeting": self.meeting,
            "facts": facts,
            "form": form or ParagraphForm.of(paragraph, formdata=None),
            "paragraph": paragraph,
            "room": self.at,
            "here": here,
            "elapsed": int((clock.now() - self.at.since).total_seconds())
            if self.at and here
            else 0,
            "planned": self.planned.get(paragraph.id),
            "told": documents.composed_sentences(facts, place),
            "happened": acts(facts, place),
            "immediate": immediate_panel(db.session(), self.meeting, paragraph),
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
        """Return the list of §§ with their marks."""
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


# What may happen at a §, in the order that it usually does: words, endpoint.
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
    """Return (words, address) of the pages where what happens at the § is written down."""
    day = meeting.day
    return [
        ("Någon kommer eller går", url_for("minutes.attendance", day=day)),
        ("Jäv", url_for("minutes.recusal", day=day, paragraf=paragraph.id, **FROM_ROOM)),
        *((word, url_for(end, day=day, place=paragraph.place, **FROM_ROOM)) for word, end in _ACTS),
    ]


@pages.get(_PAGE)
@requires(WRITE_MINUTES)
def room(day: date) -> Answer:
    """Show the § that is dealt with."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    if meeting.state is MeetingState.SUMMONED:
        return see_other("minutes.attendance", day=day)
    here = Room(meeting)
    if not here.facts.writable:
        return see_other("signing.attestation", day=day)
    if not here.facts.paragraphs:
        return see_other("minutes.add_paragraph", day=day)
    return _page(here, here.paragraph)


def _page(here: Room, paragraph: ParagraphFacts, form: ParagraphForm | None = None) -> Answer:
    page = render_template(
        "minutes/room.html", rows=here.rows(paragraph), **here.sheet(paragraph, form)
    )
    return page, 422 if form and form.summary_errors else 200


@pages.post(_PAGE)
@requires(WRITE_MINUTES)
def room_save(day: date) -> Answer:
    """Save the § and go where the button says; autosave only saves."""
    meeting, facts = opened(day)
    form = ParagraphForm()
    paragraph = facts.paragraph(form.paragraph.data or 0)
    if paragraph is None:
        return gone(meeting, form)
    form = ParagraphForm.of(paragraph)
    act = request.form.get("do", "")
    target = None if wants_json() else target_of(facts, paragraph, act)

    def go(session: Session) -> None:
        if target:
            services.go_to(session, actor=acting(), meeting=meeting, paragraph_id=target)

    if paragraph.immediate_version is not None and not wants_json():  # nothing to save (rule IMM)
        with db.transaction() as session:
            go(session)
        return see_other("minutes.room", day=day)
    if not form.act_on_rows(act):
        row = save_typed(meeting, paragraph, form, confirmed=act in _BY_HAND, also=go)
        if row is not None:
            done = saved(form, version=row.version_id) if wants_json() else None
            return done or see_other("minutes.room", day=day)
    if wants_json():
        return unsaved(form)
    return _page(Room(meeting), paragraph, form)


def target_of(facts: MinutesFacts, paragraph: ParagraphFacts, act: str) -> int | None:
    """Return the id of the § that a button leads to; None to stay."""
    what, _, number = act.partition(":")
    found = None
    if what == "go" and number.isdecimal():
        found = facts.paragraph(int(number))
    elif step := {"next": 1, "previous": -1}.get(what):
        found = facts.beside(paragraph, step)
    return found.id if found else None


@pages.post(f"{_PAGE}/ga")
@requires(WRITE_MINUTES)
def room_go(day: date) -> Answer:
    """Take up a §; a script gets it back as it stands now, with the list of §§."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    wanted = request.form.get("paragraph", 0, type=int)
    do(services.go_to, meeting, paragraph_id=wanted)
    if not wants_json():
        return see_other("minutes.room", day=day)
    here = Room(meeting)
    rows = render_template("minutes/_room_list.html", rows=here.rows(here.paragraph))
    return jsonify(sheets=_sheets(here, [here.paragraph]), rows=rows)


@pages.get(f"{_PAGE}/paragrafer.json")
@requires(WRITE_MINUTES)
def room_sheets(day: date) -> Answer:
    """Give a script every §, so that one can go on writing when the network has gone."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    here = Room(meeting)
    return jsonify(sheets=_sheets(here, here.facts.paragraphs))


def _sheets(here: Room, paragraphs: Iterable[ParagraphFacts]) -> dict[str, str]:
    return {
        str(one.id): render_template("minutes/_room_sheet.html", **here.sheet(one))
        for one in paragraphs
    }
