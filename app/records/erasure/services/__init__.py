"""Erase a record or a file on a recorded ground, and the uploads that were never sent (ADR 58).

Nothing registered goes without a person and a ground (rule O7). A caller confirms the person
with ``confirm_strongly`` first and calls :func:`notify_chair` afterwards, once for any number of
erasures, all in one transaction.
"""

from collections.abc import Collection, Mapping

from sqlalchemy.orm import Session

from app.association.accounts.services.authentication import confirm_strongly
from app.association.inbox import services as inbox
from app.association.organisation.queries import get_association
from app.association.outgoing.services import check_typed_text
from app.association.register.services.followers import records_ended
from app.association.register.services.records import retitle_files
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, erasure
from app.kernel.database.erasure_log import Erasure
from app.records.erasure import queries
from app.records.erasure.domain import grounds
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.notifications import notify_chair
from app.records.erasure.queries import Plan
from app.records.erasure.queries.copies import list_release_approvals
from app.records.erasure.queries.protection import is_recent_bookkeeping
from app.records.erasure.queries.traces import list_record_entries, list_wording_entries
from app.records.erasure.queries.unsent import list_unsent_files
from app.records.erasure.services.copies import blank_approvals
from app.records.erasure.services.emails import blank_email
from app.records.erasure.services.files import erase_file_everywhere
from app.records.record_requests.services import forget_request

__all__ = ["confirm_and_erase", "erase_file", "erase_record", "erase_unsent_files", "notify_chair", "record_act"]

_record_audit = audit_log.Recorder("erasure")


def erase_record(session: Session, *, actor: Actor, record_id: int, ground: Ground) -> Erasure:
    """Erase a record's text, its traces and its unshared files; keep number and date.

    Raises:
        DomainError: on ``reference`` or ``kind``; ``erasure.protected``, ``.already_erased``.
    """
    record = queries.get_record(session, record_id, lock=True)
    if record.erased_at is not None:
        raise DomainError("erasure.already_erased")
    act = _execute_plan(session, actor, queries.plan_record_erasure(session, record), ground)
    retitle_files(record, record.content, f"Fil ur handling {record.number}")  # the shared ones
    record.content = f"Gallrad {clock.today().isoformat()} {ground.words}"
    record.counterpart, record.erased_at = "–", act.erased_at
    for entry in list_record_entries(session, record):
        erasure.blank_log_entry(session, act, entry)
    blank_approvals(session, act, list_release_approvals(session, record_id=record.id))
    for message in forget_request(session, record.id):
        blank_email(session, act, message)
    records_ended(session, actor, [record.id])
    session.flush()
    return act


def erase_file(session: Session, *, actor: Actor, record_id: int, file_version_id: int, ground: Ground) -> Erasure:
    """Erase one file of the record's case, with all its traces. The record stays.

    Raises:
        DomainError: as :func:`erase_record`.
        NotFound: if the record's case does not hold the file.
    """
    case = queries.get_record(session, record_id).case
    plan = queries.plan_file_erasure(session, case, file_version_id)
    return _erase_planned_file(session, actor, plan, ground)


def _erase_planned_file(session: Session, actor: Actor, plan: Plan, ground: Ground) -> Erasure:
    file = plan.files[0]
    session.refresh(file, with_for_update=True)
    if file.is_erased:
        raise DomainError("erasure.already_erased")
    return _execute_plan(session, actor, plan, ground)


def _erase_earlier_wording(session: Session, actor: Actor, plan: Plan, ground: Ground) -> Erasure:
    entries = list_wording_entries(session, plan.case.id)
    if not entries:
        raise DomainError("erasure.no_earlier_wording")
    act = _execute_plan(session, actor, plan, ground)
    for entry in entries:
        erasure.blank_log_entry(session, act, entry)
    return act


def _execute_plan(session: Session, actor: Actor, plan: Plan, ground: Ground) -> Erasure:
    """Check the plan, record and audit the erasure, erase its files, request compaction."""
    grounds.require_valid_ground(ground)
    if plan.protection is not None:
        raise DomainError("erasure.protected", reason=plan.protection.value)
    if ground.kind is GroundKind.PLAN and any(map(is_recent_bookkeeping, plan.files)):
        raise DomainError("erasure.bookkeeping_by_plan", field="kind")
    act = record_act(session, actor, plan.subject, ground)
    inbox.erase_copies(session, actor=actor, sha256s=[file.sha256 for file in plan.files])
    for file in plan.files:
        erase_file_everywhere(session, act, file)
    erasure.request_compaction(session)
    sentence = f"gallrade {plan.subject} {ground.words}"
    _record_audit(session, actor, plan.case, "erased", sentence, erasure_id=act.id)
    return act


def record_act(session: Session, actor: Actor | None, subject: str, ground: Ground) -> Erasure:
    """Create the Erasure row that records who erased what, and on what ground."""
    act = Erasure(
        erased_at=clock.now(),
        erased_by=actor.name if actor else audit_log.SYSTEM_NAME,
        subject=subject,
        ground=ground.kind,
        reference=ground.reference,
    )
    session.add(act)
    session.flush()
    return act


def confirm_and_erase(
    session: Session, *, actor: Actor, plan: Plan, ground: Ground, credentials: Mapping[str, str]
) -> Erasure:
    """Confirm the actor with two factors, erase, and notify the chair."""
    grounds.require_valid_ground(ground)
    check_typed_text(session, get_association(session), reference=ground.reference)
    statement = f"Jag gallrar {plan.subject}"
    confirm_strongly(session, actor=actor, bound_to=plan.sha256, statement=statement, **credentials)
    if plan.record is not None:
        act = erase_record(session, actor=actor, record_id=plan.record.id, ground=ground)
    elif plan.files:
        act = _erase_planned_file(session, actor, plan, ground)
    else:
        act = _erase_earlier_wording(session, actor, plan, ground)
    notify_chair(session, [act])
    return act


def erase_unsent_files(
    session: Session, actor: Actor | None = None, file_version_ids: Collection[int] | None = None
) -> None:
    """Erase uploads that were removed from a draft unsent: the given ones, or all.

    They were never public records, so this takes no person and no ground.
    """
    for file in list_unsent_files(session, file_version_ids):
        act = record_act(session, actor, f"fil {file.id}", Ground(GroundKind.NEVER_SENT, ""))
        erase_file_everywhere(session, act, file)
