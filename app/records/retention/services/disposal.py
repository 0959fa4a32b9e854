"""Dispose of what is due, when a person has confirmed it. The erasure package does the erasing."""

import hashlib
from collections.abc import Callable, Collection, Mapping, Sequence

from sqlalchemy.orm import Session

from app.association.accounts.services.authentication import confirm_strongly
from app.association.organisation import queries as organisation
from app.funding.applications import queries as applications
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database.erasure import request_compaction
from app.kernel.database.erasure_log import Erasure
from app.records.erasure import services as erasure
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.services.emails import blank_email
from app.records.retention import queries, services
from app.records.retention.domain.kinds import DISPOSABLE_KINDS, Disposable
from app.records.retention.domain.terms import DueItem
from app.records.retention.queries import due
from app.records.retention.services.unsent import delete_draft


def hash_items(key: Disposable, items: Sequence[DueItem]) -> str:
    """Hash the displayed list of items, for a passkey to confirm."""
    return hashlib.sha256(f"gallra {key} {[item.id for item in items]}".encode()).hexdigest()


def dispose_items(
    session: Session, *, actor: Actor, key: Disposable, item_ids: Collection[int], credentials: Mapping[str, str]
) -> list[Erasure]:
    """Re-authenticate, erase the chosen due items (rule O7), and notify the chair."""
    term = queries.get_terms(session).get(key)
    if term is None:
        raise DomainError("retention.no_term")
    if not item_ids:
        raise DomainError("retention.nothing_chosen", field="item_ids")
    items = due.list_due_items(session, key, term)
    if not set(item_ids) <= {item.id for item in items}:
        raise DomainError("retention.not_due")
    name, sha256 = DISPOSABLE_KINDS[key][0].name, hash_items(key, items)
    statement = f"Jag gallrar {name.lower()}"
    confirm_strongly(session, actor=actor, bound_to=sha256, statement=statement, **credentials)
    ground = Ground(GroundKind.PLAN, f"{name}, {term.years} år ({term.citation})")
    erase = _ERASERS.get(key, _erase_record)
    acts = [erase(session, actor, item.id, ground) for item in items if item.id in item_ids]
    request_compaction(session)
    association = organisation.get_association(session)
    sentence = f"gallrade {ground.words}"
    services.record_audit(session, actor, association, "dispose", sentence, kind=key, count=len(acts))
    erasure.notify_chair(session, acts)
    return acts


def _erase_record(session: Session, actor: Actor, record_id: int, ground: Ground) -> Erasure:
    return erasure.erase_record(session, actor=actor, record_id=record_id, ground=ground)


def _erase_summons(session: Session, actor: Actor, record_id: int, ground: Ground) -> Erasure:
    """Erase only the summons file; the annexes, which the board decided on, stay."""
    file_id = due.get_summons_file_id(session, record_id)
    return erasure.erase_file(session, actor=actor, record_id=record_id, file_version_id=file_id, ground=ground)


def _erase_emails(session: Session, actor: Actor, year: int, ground: Ground) -> Erasure:
    act = erasure.record_act(session, actor, f"e-post från {year}", ground)
    for message in due.list_emails(session, year):
        blank_email(session, act, message)
    return act


def _erase_draft(session: Session, actor: Actor, draft_id: int, ground: Ground) -> Erasure:
    act = erasure.record_act(session, actor, f"utkast nr {draft_id}", ground)
    delete_draft(session, act, applications.get_application_for_update(session, draft_id))
    return act


_ERASERS: dict[Disposable, Callable[[Session, Actor, int, Ground], Erasure]] = {
    Disposable.SUMMONSES: _erase_summons,
    Disposable.EMAILS: _erase_emails,
    Disposable.DRAFTS: _erase_draft,
}
