"""Goda exempel: written by one, passed by another (rule ANON). No text of theirs is logged."""

from collections.abc import Mapping

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, edit_conflicts
from app.reporting.goals import domain, notifications, queries, services
from app.reporting.goals.domain.examples import MACHINE, PARTS, Event, ExampleState, find_identifying_words
from app.reporting.goals.models import GoodExample

_record_audit = audit_log.Recorder("example")


def _transition_example(session: Session, actor: Actor, example: GoodExample, event: Event, message: str) -> None:
    is_writer = actor.person_id in example.access.writers
    audit_log.Transitioner(MACHINE)(session, actor, example, event, message, is_writer)


def _require_not_in_final_year(session: Session, example: GoodExample) -> None:
    """For an approved example, lock its goal year and raise if the year is final."""
    plan = queries.find_goal_year(session, example.year)
    if plan and example.state is ExampleState.PASSED:
        services.lock_open_year(session, plan)


def save_example(
    session: Session,
    *,
    actor: Actor,
    year: int,
    texts: Mapping[str, str],
    example: GoodExample | None = None,
    version: int = 0,
) -> GoodExample:
    """Create or edit a good example; an edited one must be approved again."""
    domain.require_valid_texts(**texts)
    other_headings = (other.heading for other in queries.list_examples(session, year) if other is not example)
    services.require_unique_name(texts["heading"], other_headings, "heading")
    if example is None:
        person_id = actor.person_id
        example = GoodExample(year=year, written_by_id=person_id, changed_by_id=person_id, **texts)
        session.add(example)
        _record_audit(session, actor, example, "written", f"skrev ett gott exempel för {year}")
    elif texts != example.texts:
        _require_not_in_final_year(session, example)
        edit_conflicts.save(session, example, texts, version=version, labels=PARTS)
        _transition_example(session, actor, example, Event.CHANGE, "ändrade exemplet")
        example.changed_by_id, example.read_by_id = actor.person_id, None
        example.remark = ""
    return example


def request_review(session: Session, *, actor: Actor, example: GoodExample, chair: bool = False) -> None:
    """E-mail colleagues to review an example, or the chairs if asked or nobody else can."""
    chair = chair or not queries.list_eligible_readers(session, example, chair=False)
    if not (readers := queries.list_eligible_readers(session, example, chair=chair)):
        raise DomainError("example.nobody")
    if example.state is ExampleState.ASKED and example.asks_chair is chair:
        return
    reviewer_text = "ordföranden" if chair else "en kollega"
    _transition_example(session, actor, example, Event.ASK, f"bad {reviewer_text} läsa exemplet")
    example.asks_chair = chair
    notifications.queue_review_request(session, actor, example, readers)


def record_review(
    session: Session, *, actor: Actor, example: GoodExample, version: int, recognisable: bool, remark: str = ""
) -> None:
    """Approve an example, or return it and e-mail its writers (rule ANON).

    It records the answer to "Kan någon kännas igen?" for the exact text that was read.
    """
    if version != example.version_id:
        raise DomainError("example.changed")
    domain.require_valid_texts(remark=remark)
    if recognisable and not remark:
        raise DomainError("example.say_what", field="remark")
    if not remark and find_identifying_words(example.texts, queries.list_kommun_names(session)):
        raise DomainError("example.say_why", field="remark")
    example.read_by_id, example.remark = actor.person_id, remark
    if recognisable:
        _transition_example(session, actor, example, Event.RETURN, "svarade att någon kan kännas igen")
        notifications.queue_example_returned(session, actor, example)
    else:
        _transition_example(session, actor, example, Event.PASS, "svarade att ingen kan kännas igen")


def remove_example(session: Session, *, actor: Actor, example: GoodExample) -> None:
    """Delete a good example permanently."""
    _require_not_in_final_year(session, example)
    message = f"tog bort ett gott exempel för {example.year}"
    _record_audit(session, actor, example, "removed", message, gone=True)
    session.delete(example)
