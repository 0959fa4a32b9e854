"""Sets and removes confidentiality marks (sekretessmarkering) on the register's cases and records."""

from sqlalchemy.orm import Session

from app.association.register import queries
from app.association.register.domain import records
from app.association.register.models import Case, Record
from app.association.register.services import readers
from app.association.register.services.hooks import keep_minutes_published, unpublish_minutes
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log

_record_audit = audit_log.Recorder("registry")


def mark_case(
    session: Session,
    *,
    actor: Actor | None,
    case_id: int,
    mark: records.Confidentiality,
    serial: int | None = None,
    unpublish: bool = False,
    keep_published: bool = False,
    withdrawals: readers.WithdrawalChoice | None = None,
) -> None:
    """Mark a case or a record as confidential (rule O3), optionally unpublishing minutes.

    With ``serial``, that record is marked instead of the case. ``unpublish`` and ``keep_published`` are the user's
    choice for the published minutes that mention the case, and ``withdrawals`` for other places where it can be read.

    Raises:
        DomainError: on ``provision``, ``authority`` or ``marked_on``.
    """
    case, marked, label = _get_mark_target(session, case_id, serial)
    records.check_confidentiality(mark, today=clock.today())
    if withdrawals:
        readers.withdraw(session, actor, marked, withdrawals)
    ground = {"provision": mark.provision.strip(), "authority": mark.authority.strip()}
    marked.confidentiality_provision = ground["provision"]
    marked.confidentiality_authority = ground["authority"]
    marked.confidentiality_marked_on = mark.marked_on
    sentence = f"satte sekretessmarkering på {label}"
    _record_audit(session, actor, case, "mark_confidential", sentence, **ground, marked_on=mark.marked_on.isoformat())
    if unpublish and actor:
        unpublish_minutes(session, actor, case)
    elif keep_published and actor:
        keep_minutes_published(session, actor, case)
    readers.mark_set(session)  # a hook: its subscribers recheck what is public


def unmark_case(session: Session, *, actor: Actor | None, case_id: int, serial: int | None = None) -> None:
    """Remove the mark from a case, or from its record ``serial``. The audit log keeps the provision (rules O3, O4)."""
    case, marked, label = _get_mark_target(session, case_id, serial)
    if provision := marked.confidentiality_provision:
        marked.confidentiality_provision = marked.confidentiality_authority = ""
        marked.confidentiality_marked_on = None
        sentence = f"tog bort sekretessmarkeringen på {label}"
        _record_audit(session, actor, case, "unmark_confidential", sentence, provision=provision)


def _get_mark_target(session: Session, case_id: int, serial: int | None) -> tuple[Case, Case | Record, str]:
    """Return the case, the case or record to mark, and its label for the audit log."""
    if serial is None:
        case = queries.get_case(session, case_id)
        return case, case, f"ärendet {case.number}"
    record = queries.get_record(session, case_id=case_id, serial=serial)
    return record.case, record, f"handlingen {record.case.number}-{serial}"
