"""One-click actions in the minutes editor: finish §§, choose attesters, mark presence."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import flash, request, url_for

from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse
from app.meetings.minutes import routes
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.shortcuts import Shortcut
from app.meetings.minutes.forms.attendance import MovementForm
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.sheet import render_in_paragraph
from app.meetings.minutes.services import attendance, changes, shortcuts

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def _try(action: Callable[..., Any], meeting: Meeting, **arguments: Any) -> bool:
    """Run a minutes service; flash its error and return False if it is refused."""
    try:
        routes.do(action, meeting, **arguments)
    except DomainError as error:
        flash(format_error(error), "warning")
        return False
    return True


def _return(facts: MinutesFacts, anchor: str, **query: Any) -> ViewResponse:
    """Redirect to the editor, keeping the same § open."""
    opened = facts.paragraph(request.form.get("open", 0, type=int))
    place = opened.place if opened else None
    return routes.see_other(
        url_for("minutes.edit", day=facts.held_on, oppen=place, _anchor=anchor, **query)
    )


@routes.pages.post(f"{routes.PAGE}/klar")
@requires(WRITE_MINUTES)
def finish_paragraph(day: date) -> ViewResponse:
    """Apply a one-click outcome to a §, and go on to the next."""
    meeting, facts = routes.being_written(day)
    paragraph = db.or_404(routes.paragraph_sent(facts))
    shortcut = db.or_404(request.form.get("do", type=Shortcut))
    if not _try(shortcuts.apply_shortcut, meeting, paragraph_id=paragraph.id, shortcut=shortcut):
        return _return(facts, f"rad-{paragraph.place}")
    following = facts.beside(paragraph, 1) or paragraph
    return _return(facts, f"rad-{following.place}", klar=paragraph.id)


@routes.pages.post(f"{routes.PAGE}/klara")
@requires(WRITE_MINUTES)
def finish_paragraphs(day: date) -> ViewResponse:
    """Apply the one-click outcomes to all the §§ that were listed beside the button."""
    meeting, facts = routes.being_written(day)
    listed = request.form.getlist("paragraph", type=int)
    finished = routes.do(shortcuts.apply_shortcuts, meeting, paragraph_ids=listed)
    return _return(facts, "saknas", klar=finished)


@routes.pages.post(f"{routes.PAGE}/angra")
@requires(WRITE_MINUTES)
def take_back(day: date) -> ViewResponse:
    """Undo the one-click outcomes of the posted §§."""
    meeting, facts = routes.being_written(day)
    first = db.or_404(routes.paragraph_sent(facts))
    _try(shortcuts.take_back, meeting, paragraph_ids=request.form.getlist("paragraph", type=int))
    return _return(facts, f"rad-{first.place}")


@routes.pages.post(f"{routes.PAGE}/justerare")
@requires(WRITE_MINUTES)
def choose_attesters(day: date) -> ViewResponse:
    meeting, facts = routes.being_written(day)
    if chosen := request.form.getlist("attester", type=int):
        _try(shortcuts.choose_attesters, meeting, attester_ids=chosen)
    else:
        flash("Välj vem som justerar.", "warning")
    return _return(facts, "justerare-1")


@routes.pages.post(f"{routes.PAGE}/narvaro")
@requires(WRITE_MINUTES)
def tick_presence(day: date) -> ViewResponse:
    """Save only the presence ticks that changed, so that another writer's ticks are kept."""
    meeting, facts = routes.being_written(day)
    present = set(request.form.getlist("present", type=int))
    changed = set(request.form.getlist("changed", type=int)) or present.symmetric_difference(
        request.form.getlist("was_present", type=int)
    )
    marks = [
        attendance.RosterMark(
            person.id,
            present=person.id in present,
            replaces_id=person.replaces_id if person.present and person.id in present else None,
        )
        for person in facts.attendees
        if person.id in changed
    ]
    _try(attendance.mark_presence, meeting, marks=marks)
    return _return(facts, "narvaro")


@routes.pages.route(f"{routes.ONE}/kom-eller-gick", methods=GET_POST)
@requires(WRITE_MINUTES)
def movement(day: date, place: int) -> ViewResponse:
    """Record that somebody arrived or left at this §."""
    meeting, facts = routes.being_written(day)
    paragraph = routes.paragraph_sent(facts) or routes.paragraph_at(facts, place)
    form = MovementForm.of(facts, paragraph)
    if form.validate_on_submit():
        with form.catch_domain_errors(), db.transaction() as session:
            change = form.to_change(facts, paragraph)
            changes.add_change(session, actor=require_actor(), meeting=meeting, **change)
            attendance.seat_substitutes(session, meeting, {form.person.data})
        if not form.summary_errors:
            return routes.back_to_paragraph("Närvaron är ändrad.", day, paragraph.place)
    return render_in_paragraph("meetings/minutes/movement.html", form, meeting, facts, paragraph)
