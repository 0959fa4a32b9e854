"""Create, edit and publish calls, and invite people to them."""

from collections.abc import Callable
from dataclasses import asdict, dataclass
from datetime import date

from sqlalchemy.orm import Session

from app.funding.applications import services
from app.funding.applications.domain.call_form import FormPreset, build_preset_form, serialize_form
from app.funding.applications.domain.calls import CriteriaStatus, compare_criteria
from app.funding.applications.models import Call
from app.funding.applications.queries.calls import get_call
from app.funding.applications.services import Colleague, record_audit
from app.funding.applying.services import collaborators, drafts
from app.funding.calls.services import notices
from app.funding.payments.domain.requests import require_no_personal_numbers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import edit_conflicts


@dataclass(frozen=True, slots=True)
class CallFacts:
    """What the office writes about a call; without a last day it is open all the time."""

    title: str
    text: str
    criteria: str
    opens_on: date
    closes_on: date | None
    open_to_all: bool
    is_called_off: bool = False


_LABELS = {"title": "Rubrik", "text": "Ändamål", "criteria": "Bedömningskriterier"}


def create_call(
    session: Session, *, actor: Actor, facts: CallFacts, start: FormPreset | Call = FormPreset.WHOLE
) -> Call:
    """Create an unpublished call whose form is a preset or a copy of another call's.

    Raises:
        DomainError: on ``title``, ``text`` or ``closes_on``.
    """
    _validate_facts(facts)
    call = Call(
        **_to_column_values(facts),
        own_form=serialize_form(start.form if isinstance(start, Call) else build_preset_form(start)),
    )
    session.add(call)
    record_audit(session, actor, call, "create_call", f"skrev utlysningen {call.title}")
    return call


def edit_call(
    session: Session, *, actor: Actor, call_id: int, version: int, facts: CallFacts, tell: bool = False
) -> int:
    """Change a call at once for everybody. Without ``tell``, telling those concerned becomes a task.

    Return the number of e-mails.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: on ``title``, ``text`` or ``closes_on``.
    """
    _validate_facts(facts)
    call = get_call(session, call_id)
    before = call.terms
    earlier = edit_conflicts.save(session, call, _to_column_values(facts), version=version, labels=_LABELS)
    if earlier is None:
        return 0
    verb = "ställde in" if call.is_called_off and not before.is_called_off else "ändrade"
    record_audit(session, actor, call, "edit_call", f"{verb} utlysningen {call.title}", **earlier)
    if compare_criteria(before.criteria, call.terms.criteria) is CriteriaStatus.CHANGED:
        call.criteria_changed_on = clock.today()
    notices.keep_earlier_terms(session, call, before)
    return notices.settle_notices(session, actor=actor, call_id=call.id, tell=True) if tell else 0


def _validate_facts(facts: CallFacts) -> None:
    """Refuse a missing title or text, dates in the wrong order, or a personnummer."""
    if not facts.title.strip():
        raise DomainError("application.call_title_missing", field="title")
    if not facts.text.strip():
        raise DomainError("application.call_text_missing", field="text")
    if facts.closes_on is not None and facts.closes_on < facts.opens_on:
        raise DomainError("application.call_closes_before_opening", field="closes_on")
    require_no_personal_numbers(title=facts.title, text=facts.text, criteria=facts.criteria)


def _to_column_values(facts: CallFacts) -> dict[str, object]:
    return asdict(facts) | {name: getattr(facts, name).strip() for name in _LABELS}


def publish_call(session: Session, *, actor: Actor, call_id: int) -> Call:
    """Publish a call unless it is already published; refuse one with a personnummer."""
    call = get_call(session, call_id)
    if call.published_at is None:
        require_no_personal_numbers(title=call.title, text=call.text, criteria=call.criteria)
        call.published_at = clock.now()
        record_audit(session, actor, call, "publish_call", f"publicerade utlysningen {call.title}")
    return call


def create_and_publish_call(session: Session, *, actor: Actor, facts: CallFacts, start: FormPreset | Call) -> Call:
    call = create_call(session, actor=actor, facts=facts, start=start)
    session.flush()
    return publish_call(session, actor=actor, call_id=call.id)


def unpublish_call(session: Session, *, actor: Actor, call_id: int) -> None:
    """Unpublish a call; applications already begun can still be finished."""
    call = get_call(session, call_id)
    if call.published_at is not None:
        call.published_at = None
        record_audit(session, actor, call, "unpublish_call", f"avpublicerade utlysningen {call.title}")


def invite_to_call(
    session: Session,
    *,
    actor: Actor,
    call_id: int,
    colleague: Colleague,
    build_link: Callable[[str], str],
    page_of: Callable[[int], str],
) -> None:
    """Create a draft with a named person as its submitter, and e-mail them.

    ``build_link`` builds a new login's one-time link from its token, and ``page_of`` an
    application's URL from its id.

    Raises:
        DomainError: on ``family_name`` or ``email``; ``application.call_closed`` after the last
            day.
    """
    call = get_call(session, call_id)
    if call.is_called_off:
        raise DomainError("application.call_called_off")
    if call.closes_on is not None and clock.today() > call.closes_on:
        raise DomainError("application.call_closed")
    person = services.ensure_applicant_login(session, actor=actor, colleague=colleague, build_link=build_link)
    draft = drafts.create_draft(session, actor=actor, call_id=call.id, collaborator_id=person.id)
    collaborators.notify_added_collaborator(session, draft, person, colleague, page_of(draft.id), actor=actor)
