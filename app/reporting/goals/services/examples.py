"""Goda exempel: written by one, passed by another (rule ANON). No text of theirs is logged."""

from collections.abc import Mapping

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, editing
from app.reporting.goals import domain, notifications, queries, services
from app.reporting.goals.domain.examples import MACHINE, PARTS, Event, ExampleState, pointed_out
from app.reporting.goals.models import GoodExample

_note = audit_log.Recorder("example")


def _advance(
    session: Session, actor: Actor, example: GoodExample, event: Event, sentence: str
) -> None:
    is_writer = actor.person_id in example.access.writers
    audit_log.Transitioner(MACHINE)(session, actor, example, event, sentence, is_writer)


def _refuse_frozen(session: Session, example: GoodExample) -> None:
    """Reject changes to an approved example that a final socialt bokslut shows."""
    plan = queries.plan(session, example.year)
    if plan and example.state is ExampleState.PASSED:
        services.lock_open(session, plan)


def write(
    session: Session,
    *,
    actor: Actor,
    year: int,
    texts: Mapping[str, str],
    example: GoodExample | None = None,
    version: int = 0,
) -> GoodExample:
    """Create or edit a good example; an edited one must be approved again."""
    domain.check_texts(**texts)
    others = (one.heading for one in queries.examples(session, year) if one is not example)
    services.refuse_twice(texts["heading"], others, "heading")
    if example is None:
        me = actor.person_id
        example = GoodExample(year=year, written_by_id=me, changed_by_id=me, **texts)
        session.add(example)
        _note(session, actor, example, "written", f"skrev ett gott exempel för {year}")
    elif texts != example.texts:
        _refuse_frozen(session, example)
        editing.save(session, example, texts, version=version, labels=PARTS)
        _advance(session, actor, example, Event.CHANGE, "ändrade exemplet")
        example.changed_by_id, example.read_by_id = actor.person_id, None
        example.remark = ""
    return example


def ask(session: Session, *, actor: Actor, example: GoodExample, chair: bool = False) -> None:
    """Ask a colleague to review an example, or the chair if requested or nobody else can."""
    chair = chair or not queries.readers(session, example, chair=False)
    if not (readers := queries.readers(session, example, chair=chair)):
        raise DomainError("example.nobody")
    if example.state is ExampleState.ASKED and example.asks_chair is chair:
        return
    whom = "ordföranden" if chair else "en kollega"
    _advance(session, actor, example, Event.ASK, f"bad {whom} läsa exemplet")
    example.asks_chair = chair
    notifications.queue_review_request(session, actor, example, readers)


def answer(
    session: Session,
    *,
    actor: Actor,
    example: GoodExample,
    version: int,
    recognisable: bool,
    remark: str = "",
) -> None:
    """Record the answer to "Kan någon kännas igen?" for the exact text read (rule ANON)."""
    if version != example.version_id:
        raise DomainError("example.changed")
    domain.check_texts(remark=remark)
    if recognisable and not remark:
        raise DomainError("example.say_what", field="remark")
    if not remark and pointed_out(example.texts, queries.places(session)):
        raise DomainError("example.say_why", field="remark")
    example.read_by_id, example.remark = actor.person_id, remark
    if recognisable:
        _advance(session, actor, example, Event.RETURN, "svarade att någon kan kännas igen")
        notifications.queue_example_returned(session, actor, example)
    else:
        _advance(session, actor, example, Event.PASS, "svarade att ingen kan kännas igen")


def remove(session: Session, *, actor: Actor, example: GoodExample) -> None:
    """Delete a good example permanently."""
    _refuse_frozen(session, example)
    sentence = f"tog bort ett gott exempel för {example.year}"
    _note(session, actor, example, "removed", sentence, gone=True)
    session.delete(example)
