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
from app.meetings.minutes.domain.duties import are_duties_settled
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.shortcuts import Shortcut
from app.meetings.minutes.forms.attendance import MovementForm
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.sheet import render_in_paragraph
from app.meetings.minutes.services import attendance, changes, shortcuts

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def _run_or_flash(service: Callable[..., Any], meeting: Meeting, **arguments: Any) -> bool:
    """Run a minutes service; flash its error and return False if it is refused."""
    try:
        routes.run_in_transaction(service, meeting, **arguments)
    except DomainError as error:
        flash(format_error(error), "warning")
        return False
    return True


def _redirect_to_editor(facts: MinutesFacts, anchor: str, **query: Any) -> ViewResponse:
    """Redirect to the editor, keeping the same § open."""
    open_paragraph = facts.paragraph(request.form.get("open", 0, type=int))
    place = open_paragraph.place if open_paragraph else None
    return routes.see_other(url_for("minutes.edit", day=facts.held_on, oppen=place, _anchor=anchor, **query))


@routes.pages.post(f"{routes.EDITOR_PATH}/klar")
@requires(WRITE_MINUTES)
def finish_paragraph(day: date) -> ViewResponse:
    """Apply a one-click outcome to a §, and go on to the next."""
    meeting, facts = routes.load_writable_or_redirect(day)
    paragraph = db.or_404(routes.find_posted_paragraph(facts))
    shortcut = db.or_404(request.form.get("do", type=Shortcut))
    if not _run_or_flash(shortcuts.apply_shortcut, meeting, paragraph_id=paragraph.id, shortcut=shortcut):
        return _redirect_to_editor(facts, f"rad-{paragraph.place}")
    following = facts.beside(paragraph, 1) or paragraph
    return _redirect_to_editor(facts, f"rad-{following.place}", klar=paragraph.id)


@routes.pages.post(f"{routes.EDITOR_PATH}/klara")
@requires(WRITE_MINUTES)
def finish_paragraphs(day: date) -> ViewResponse:
    """Apply the one-click outcomes to all the §§ that were listed beside the button."""
    meeting, facts = routes.load_writable_or_redirect(day)
    paragraph_ids = request.form.getlist("paragraph", type=int)
    finished_ids = routes.run_in_transaction(shortcuts.apply_shortcuts, meeting, paragraph_ids=paragraph_ids)
    return _redirect_to_editor(facts, "saknas", klar=finished_ids)


@routes.pages.post(f"{routes.EDITOR_PATH}/angra")
@requires(WRITE_MINUTES)
def take_back(day: date) -> ViewResponse:
    """Undo the one-click outcomes of the posted §§."""
    meeting, facts = routes.load_writable_or_redirect(day)
    first = db.or_404(routes.find_posted_paragraph(facts))
    _run_or_flash(shortcuts.undo_shortcuts, meeting, paragraph_ids=request.form.getlist("paragraph", type=int))
    return _redirect_to_editor(facts, f"rad-{first.place}")


@routes.pages.post(f"{routes.EDITOR_PATH}/justerare")
@requires(WRITE_MINUTES)
def choose_attesters(day: date) -> ViewResponse:
    """Save the attesters ticked in the editor; warn if none is chosen."""
    meeting, facts = routes.load_writable_or_redirect(day)
    chosen = request.form.getlist("attester", type=int)
    is_changed = set(chosen) != {person.id for person in facts.attesters}
    if chosen and is_changed and "asks_why" in request.form and are_duties_settled(facts):
        flash("Valet av justerare står redan i protokollet. Ange varför det ändras, och spara.", "warning")
        return routes.see_other(url_for("minutes.duties", day=day, justerare=chosen))
    if chosen:
        _run_or_flash(shortcuts.choose_attesters, meeting, attester_ids=chosen)
    else:
        flash("Välj vem som justerar.", "warning")
    return _redirect_to_editor(facts, "justerare-1")


@routes.pages.post(f"{routes.EDITOR_PATH}/narvaro")
@requires(WRITE_MINUTES)
def tick_presence(day: date) -> ViewResponse:
    """Save only the presence ticks that changed, so that another writer's ticks are kept."""
    meeting, facts = routes.load_writable_or_redirect(day)
    present_ids = set(request.form.getlist("present", type=int))
    changed_ids = set(request.form.getlist("changed", type=int)) or present_ids.symmetric_difference(
        request.form.getlist("was_present", type=int)
    )
    marks = [
        attendance.RosterMark(
            person.id,
            present=person.id in present_ids,
            replaces_id=person.replaces_id if person.present and person.id in present_ids else None,
        )
        for person in facts.attendees
        if person.id in changed_ids
    ]
    _run_or_flash(attendance.mark_presence, meeting, marks=marks)
    return _redirect_to_editor(facts, "narvaro")


@routes.pages.route(f"{routes.PARAGRAPH_PATH}/kom-eller-gick", methods=GET_POST)
@requires(WRITE_MINUTES)
def movement(day: date, place: int) -> ViewResponse:
    """Record that somebody arrived or left at this §, and seat any free substitute."""
    meeting, facts = routes.load_writable_or_redirect(day)
    paragraph = routes.find_posted_paragraph(facts) or routes.get_paragraph_or_404(facts, place)
    form = MovementForm.of(facts, paragraph)
    if form.validate_on_submit():
        with form.catch_domain_errors(), db.transaction() as session:
            change = form.to_change(facts, paragraph)
            changes.add_change(session, actor=require_actor(), meeting=meeting, **change)
            attendance.seat_substitutes(session, meeting, {form.person.data})
        if not form.summary_errors:
            return routes.redirect_to_paragraph("Närvaron är ändrad.", day, paragraph.place)
    return render_in_paragraph("meetings/minutes/movement.html", form, meeting, facts, paragraph)
