"""Customise a call's form: start from a preset, then change it page by page."""

from collections.abc import Mapping

from sqlalchemy.orm import Session

from app.funding.applications.domain import answers, merging, refusals, tailoring
from app.funding.applications.domain.form import Answers, Section
from app.funding.applications.domain.tailoring import START_WORDS
from app.funding.applications.models import Call
from app.funding.applications.queries.calls import call as call_by_id
from app.funding.applications.services import note
from app.funding.calls.domain import questions
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import editing
from app.kernel.text.sensitive import scan_data


def begin_from(session: Session, *, actor: Actor, call_id: int, start: tailoring.Start) -> Call:
    """Replace a call's form with a preset; the audit log keeps the old one."""
    found = call_by_id(session, call_id)
    sentence = f"bytte frågorna i utlysningen {found.title} till {START_WORDS[start].lower()}"
    _keep(session, actor, found, tailoring.ready(start), sentence)
    return found


def change_form(
    session: Session,
    *,
    actor: Actor,
    call_id: int,
    part: Section | None,
    version: int,
    content: Answers,
    seen: Mapping[str, str] | None,
) -> Call:
    """Save a call's form editor, for one page or the overview; begun drafts are unchanged.

    ``content`` answers the editor page from ``domain.questions``; ``seen`` is as for an
    application.

    Raises:
        AnswersRefused: with a sentence for every place that is wrong.
        DomainError: on ``own``, when a question cannot be asked.
        EditConflict: when somebody else has changed the same since ``version``.
    """
    found = call_by_id(session, call_id)
    form = found.form
    page = questions.about_part(form, part) if part else questions.about_parts(form)
    theirs = (
        questions.answers_about_part(form, part) if part else questions.answers_about_parts(form)
    )
    kept, faults = answers.read_answers(page, content)
    if faults:
        raise refusals.AnswersRefused(faults)
    if found.version_id != version:
        merged = merging.merge(page, kept, answers.read_answers(page, theirs)[0], seen)
        if merged.disputed:
            fields = merging.both_texts(page, merged, content, theirs)
            editing.ensure_current(session, found, version=version, fields=fields)
        kept = merged.answers
    changed = questions.with_part(form, part, kept) if part else questions.with_parts(form, kept)
    if finding := next(scan_data(kept, place="", where=""), None):
        raise DomainError("payment.personal_number", number=finding.text)
    where = f"delen {part.title}" if part else "delar och villkor"
    _keep(session, actor, found, changed, f"ändrade {where} i utlysningen {found.title}")
    return found


def _keep(
    session: Session, actor: Actor, call: Call, form: tailoring.TailoredForm, sentence: str
) -> None:
    if form != call.form:
        before, call.own_form = call.own_form, tailoring.stored(form)
        note(session, actor, call, "change_form", sentence, before=before)
