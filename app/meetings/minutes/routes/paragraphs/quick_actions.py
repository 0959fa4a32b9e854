"""One-click actions in the minutes editor: finish §§ and choose attesters."""

from collections.abc import Callable
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import flash, request, url_for

from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import requires
from app.kernel.http.web import ViewResponse
from app.meetings.minutes import routes
from app.meetings.minutes.domain.decision.quick_outcomes import Shortcut
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.signatures.officer_checks import are_duties_settled
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.services.decision import quick_outcomes

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def run_or_flash(service: Callable[..., Any], meeting: Meeting, **arguments: Any) -> bool:
    """Run a minutes service; flash its error and return False if it is refused."""
    try:
        routes.run_in_transaction(service, meeting, **arguments)
    except DomainError as error:
        flash(format_error(error), "warning")
        return False
    return True


def redirect_to_editor(facts: MinutesFacts, anchor: str, **query: Any) -> ViewResponse:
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
    if not run_or_flash(quick_outcomes.apply_shortcut, meeting, paragraph_id=paragraph.id, shortcut=shortcut):
        return redirect_to_editor(facts, f"rad-{paragraph.place}")
    following = facts.beside(paragraph, 1) or paragraph
    return redirect_to_editor(facts, f"rad-{following.place}", klar=paragraph.id)


@routes.pages.post(f"{routes.EDITOR_PATH}/klara")
@requires(WRITE_MINUTES)
def finish_paragraphs(day: date) -> ViewResponse:
    """Apply the one-click outcomes to all the §§ that were listed beside the button."""
    meeting, facts = routes.load_writable_or_redirect(day)
    paragraph_ids = request.form.getlist("paragraph", type=int)
    finished_ids = routes.run_in_transaction(quick_outcomes.apply_shortcuts, meeting, paragraph_ids=paragraph_ids)
    return redirect_to_editor(facts, "saknas", klar=finished_ids)


@routes.pages.post(f"{routes.EDITOR_PATH}/angra")
@requires(WRITE_MINUTES)
def take_back(day: date) -> ViewResponse:
    """Undo the one-click outcomes of the posted §§."""
    meeting, facts = routes.load_writable_or_redirect(day)
    first = db.or_404(routes.find_posted_paragraph(facts))
    run_or_flash(quick_outcomes.undo_shortcuts, meeting, paragraph_ids=request.form.getlist("paragraph", type=int))
    return redirect_to_editor(facts, f"rad-{first.place}")


@routes.pages.post(f"{routes.EDITOR_PATH}/justerare")
@requires(WRITE_MINUTES)
def choose_attesters(day: date) -> ViewResponse:
    """Save the attesters ticked in the editor; warn if none is chosen."""
    meeting, facts = routes.load_writable_or_redirect(day)
    chosen = request.form.getlist("attester", type=int)
    is_changed = set(chosen) != {person.id for person in facts.attesters}
    if chosen and is_changed and are_duties_settled(facts):
        flash("Valet av justerare står redan i protokollet. Ange varför det ändras, och spara.", "warning")
        return routes.see_other(url_for("minutes.duties", day=day, justerare=chosen))
    if chosen:
        run_or_flash(quick_outcomes.choose_attesters, meeting, attester_ids=chosen)
    else:
        flash("Välj vem som justerar.", "warning")
    return redirect_to_editor(facts, "justerare-1")
