"""Customise a call's form: start from a preset, then change it page by page."""

from collections.abc import Mapping

from sqlalchemy.orm import Session

from app.funding.applications.domain import answers, call_form, concurrent_edits, error_messages
from app.funding.applications.domain.call_form import START_WORDS
from app.funding.applications.domain.form import Answers, Section
from app.funding.applications.models import Call
from app.funding.applications.queries.calls import get_call
from app.funding.applications.services import record_audit
from app.funding.calls.domain import questions
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import edit_conflicts
from app.kernel.text.sensitive_content import scan_data


def reset_form_to_preset(session: Session, *, actor: Actor, call_id: int, start: call_form.FormPreset) -> None:
    """Replace a call's form with a preset; the audit log keeps the old one."""
    call = get_call(session, call_id)
    log_text = f"bytte frågorna i utlysningen {call.title} till {START_WORDS[start].lower()}"
    _store_form(session, actor, call, call_form.build_preset_form(start), log_text)


def change_form(
    session: Session,
    *,
    actor: Actor,
    call_id: int,
    part: Section | None,
    version: int,
    content: Answers,
    base_fingerprints: Mapping[str, str] | None,
) -> None:
    """Save a call's form editor, for one page or the overview; begun drafts are unchanged.

    ``content`` answers the editor page from ``domain.questions``; ``base_fingerprints`` is as for
    an application.

    Raises:
        AnswersRefused: with a sentence for every place that is wrong.
        DomainError: on ``own``, when a question cannot be asked.
        EditConflict: when somebody else has changed the same since ``version``.
    """
    call = get_call(session, call_id)
    form = call.form
    page = questions.build_part_editor(form, part) if part else questions.build_overview_editor(form)
    stored_answers = questions.get_part_answers(form, part) if part else questions.get_overview_answers(form)
    new_answers, errors = answers.parse_answers(page, content)
    if errors:
        raise error_messages.AnswersRefused(errors)
    if call.version_id != version:
        merged = concurrent_edits.merge_answers(
            page, new_answers, answers.parse_answers(page, stored_answers)[0], base_fingerprints
        )
        if merged.disputed:
            fields = concurrent_edits.build_conflict_rows(page, merged, content, stored_answers)
            edit_conflicts.ensure_current(session, call, version=version, fields=fields)
        new_answers = merged.answers
    new_form = (
        questions.apply_part_answers(form, part, new_answers)
        if part
        else questions.apply_overview_answers(form, new_answers)
    )
    if finding := next(scan_data(new_answers, place="", where=""), None):
        raise DomainError("payment.personal_number", number=finding.text)
    part_text = f"delen {part.title}" if part else "delar och villkor"
    _store_form(session, actor, call, new_form, f"ändrade {part_text} i utlysningen {call.title}")


def _store_form(session: Session, actor: Actor, call: Call, form: call_form.TailoredForm, log_text: str) -> None:
    """Store the call's form if it has changed, and log the previous one."""
    if form != call.form:
        before, call.own_form = call.own_form, call_form.serialize_form(form)
        record_audit(session, actor, call, "change_form", log_text, before=before)
