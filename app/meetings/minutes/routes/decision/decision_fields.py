"""The decision of a § on the pages where it is written, and the buttons that belong to it."""

from typing import TYPE_CHECKING, Any

from flask import flash, get_template_attribute, request
from sqlalchemy.orm import Session

from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import decision_problems
from app.meetings.minutes.domain.decision.printed_proposal import list_printed_proposal, may_be_reworded
from app.meetings.minutes.domain.decision.quick_outcomes import is_untouched
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.forms import ParagraphForm, find_ruling_fields
from app.meetings.minutes.forms.rulings import RulingFields
from app.meetings.minutes.routes import build_act_url
from app.meetings.minutes.services.decision import outcomes, outside_decision_warnings, rulings
from app.meetings.minutes.services.decision.budget_warnings import warn_of_frame
from app.meetings.minutes.services.decision.decision_clauses import set_reworded

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import Paragraph

AS_PROPOSED, CONFIRM, RESTORE, ANNEX = "as_proposed", "confirm", "restore", "annex"
DROP_VERDICTS = "drop_verdicts"
CONFIRM_WORDING, REWORDED, PRINT_PROPOSAL = "confirm_wording", "reworded", "print_proposal"


def build_decision_view(facts: MinutesFacts, paragraph: ParagraphFacts, fields: RulingFields | None) -> dict[str, Any]:
    """Build the template data for ``_decision.html``."""
    decision, session = compute_decision(facts, paragraph), db.session()
    motion, proposed = decision.ruling_motion, paragraph.proposed_ruling
    query = rulings.find_unconfirmed_query(session, facts, paragraph, decision)
    problems = [*decision_problems(facts, paragraph), *rulings.list_ruling_problems(session, facts, paragraph)]
    problems += warn_of_frame(session, facts, paragraph)
    problems += outside_decision_warnings.warn_of_decisions_between(session, facts, paragraph)
    problems += outside_decision_warnings.warn_of_changed_proposal(session, facts, paragraph)
    is_settling = decision.ruling and not decision.ruling.verdict.postpones
    return {
        "lead": facts.charter.decision_words,
        "clauses": [
            {"text": text, "changed": bool(proposed) and text not in paragraph.proposal} for text in paragraph.clauses
        ],
        "is_changed": proposed is not None and not proposed.has_same_effect(decision.ruling),
        "is_generated": bool(fields) or len(decision.typed) < len(decision.clauses),
        "summary": fields.matter.summarize(decision.ruling) if fields and decision.ruling and is_settling else "",
        "problems": [
            problem.sentence.removeprefix(f"{paragraph.label}: ")
            for problem in problems
            if problem.field.startswith(rulings.FIELD_PREFIX)
        ],
        "lacks_annex": any(problem.field == rulings.ANNEX_FIELD for problem in problems),
        "motion": build_act_url(facts.held_on, paragraph.place, motion.part, motion.id)
        if motion and paragraph.draft.ruling
        else "",
        "query": query,
        "second_verdicts": [clause.text for clause in decision.second_verdicts] if query else [],
        "digest": decision.digest,
        "may_be_reworded": may_be_reworded(facts, paragraph),
        "is_reworded": paragraph.draft.is_reworded and not list_printed_proposal(paragraph),
        "answer": None if query else paragraph.draft.confirmation,
        "may_restore": bool(fields and proposed) and not decision.standing.rejected,
        "is_untouched": bool(paragraph.proposal)
        and is_untouched(paragraph)
        and paragraph.standing is not StandingPart.ATTESTERS,
    }


def ruling_arguments(form: ParagraphForm, *, by_hand: bool) -> dict[str, Any]:
    """Return the ``save_paragraph`` arguments that set or remove the ruling, if changed.

    Autosave stores a ruling that is half typed. One that is saved ``by_hand`` is validated, and an
    explanation of a number in it is recorded.
    """
    fields = form.ruling
    if fields is None or not fields.is_answered:
        return {}
    if request.form.get("do") == RESTORE and fields.proposed:
        return {"ruling": fields.proposed}
    ruling = fields.read(form)
    if ruling is None:
        return {"remove_ruling": fields.initial is not None}
    is_unchanged = ruling.has_same_effect(fields.initial)
    is_postponed_elsewhere = is_unchanged and ruling.verdict.postpones
    if by_hand and not is_postponed_elsewhere:
        fields.check(form, ruling, require_actor())
    is_shown_version = fields.initial is None or fields.initial.version == ruling.version
    return {} if is_unchanged or not (by_hand or is_shown_version) else {"ruling": ruling}


def apply_button(session: Session, meeting: Meeting, paragraph: ParagraphFacts) -> bool:
    """Do what the pressed button of the decision says; flash and False if refused."""
    action, digest = request.form.get("do"), request.form.get("digest", "")
    common_kwargs: dict[str, Any] = {"actor": require_actor(), "meeting": meeting, "paragraph_id": paragraph.id}
    try:
        if action in {CONFIRM, CONFIRM_WORDING}:
            rulings.confirm_text(session, digest=digest, changes_wording=action == CONFIRM_WORDING, **common_kwargs)
        elif action in {REWORDED, PRINT_PROPOSAL}:
            set_reworded(session, digest=digest, is_reworded=action == REWORDED, **common_kwargs)
        elif action == DROP_VERDICTS:
            rulings.drop_second_verdicts(session, digest=digest, **common_kwargs)
        elif action == ANNEX:
            rulings.update_annex(session, **common_kwargs)
        elif action == AS_PROPOSED:
            outcomes.approve_decision(session, as_proposed=True, **common_kwargs)
    except DomainError as error:
        flash(format_error(error), "warning")
        return False
    return True


def autosave_parts(facts_before: MinutesFacts, row: Paragraph) -> dict[str, Any]:
    """Render the decision's page fragments after an autosave."""
    facts = queries.with_saved_paragraph(facts_before, row)
    paragraph = facts.by_id(row.id)
    view = build_decision_view(facts, paragraph, find_ruling_fields(facts, paragraph))
    parts = {
        name: str(get_template_attribute("meetings/minutes/_decision.html", f"{name}_part")(view))
        for name in ("summary", "decision", "query", "confirm", "proposal")
    }
    return {"parts": parts, "hidden": {"digest": view["digest"]}}
