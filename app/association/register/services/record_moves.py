"""Move a misfiled record, and let cases refer to each other.

A record's number is sealed (rule O7). So a move registers it anew and strikes the old row, which keeps no typed text.
"""

from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register import queries
from app.association.register.models import Case, CaseLink, Record, RecordFile, RecordMove
from app.association.register.services import readers
from app.association.register.services.followers import FormerRecord, record_changed
from app.association.register.services.records import allocate_serial
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, secrecy

_record_audit = audit_log.Recorder("registry")
_KEPT = ("direction", "dated", "counterpart", "content", "registered_at", "registered_by", "moved_in")
_MARK = ("confidentiality_provision", "confidentiality_authority", "confidentiality_marked_on")


def check_movable(session: Session, record: Record) -> None:
    if record.erased_at is not None:
        raise DomainError("registry.move_erased")
    if queries.is_bound_to_case(session, record):
        raise DomainError("registry.move_bound")


def move_record(
    session: Session,
    *,
    actor: Actor,
    case_id: int,
    serial: int,
    to_case_id: int,
    withdrawals: readers.WithdrawalChoice | None = None,
) -> Record:
    """Return the record in its new case. It is marked there if it is secret now (rule O3)."""
    old = queries.get_record(session, case_id=case_id, serial=serial)
    session.refresh(old, with_for_update={"of": Record})
    if old.struck_at is not None:
        raise DomainError("registry.already_moved")
    check_movable(session, old)
    target = _get_other_case(session, case_id, to_case_id)
    if withdrawals:
        readers.withdraw(session, actor, old, withdrawals)
    new = Record(
        serial=allocate_serial(session, target),
        case=target,
        files=[RecordFile(file_version_id=link.file_version_id) for link in old.files],
        **{name: getattr(old, name) for name in _KEPT},
        **_build_mark(session, old),
    )
    session.add(new)
    session.flush()
    session.add(RecordMove(from_record_id=old.id, to_record_id=new.id))
    old.struck_at, old.content, old.counterpart = clock.now(), f"Flyttad till {new.number}", "–"
    old.confidentiality_provision = old.confidentiality_authority = ""
    old.confidentiality_marked_on = None
    for case in (old.case, target):
        _record_audit(session, actor, case, "move_record", f"flyttade handlingen {old.number} till {new.number}")
    record_changed(session, actor, new, FormerRecord(old.id, old.number, new.content))
    return new


def _build_mark(session: Session, record: Record) -> dict[str, Any]:
    """Return the mark that keeps a record secret in another case; nothing if it is not secret."""
    grounds = secrecy.list_grounds(session, record)
    if not grounds:
        return {}
    for marked in (record, record.case):
        if (grounds[0].table, grounds[0].row_id) == (marked.__tablename__, marked.id):
            return {name: getattr(marked, name) for name in _MARK}
    values = (grounds[0].provision, organisation.get_association(session).name, clock.today())
    return dict(zip(_MARK, values, strict=True))


def link_cases(session: Session, *, actor: Actor, case_id: int, other_id: int) -> None:
    """Let two cases refer to each other; twice changes nothing. The log names only their numbers."""
    cases = queries.get_case(session, case_id), _get_other_case(session, case_id, other_id)
    if queries.lock_link(session, case_id, other_id) is None:
        session.add(CaseLink(first_case_id=min(case_id, other_id), second_case_id=max(case_id, other_id)))
        for case, other in (cases, cases[::-1]):
            _record_audit(session, actor, case, "link_case", f"lade till en hänvisning till ärendet {other.number}")


def unlink_cases(session: Session, *, actor: Actor, case_id: int, other_id: int) -> None:
    cases = queries.get_case(session, case_id), queries.get_case(session, other_id)
    if link := queries.lock_link(session, case_id, other_id):
        session.delete(link)
        for case, other in (cases, cases[::-1]):
            _record_audit(session, actor, case, "unlink_case", f"tog bort hänvisningen till ärendet {other.number}")


def _get_other_case(session: Session, case_id: int, other_id: int) -> Case:
    if other_id == case_id:
        raise DomainError("registry.same_case", field="case_id")
    return queries.get_case(session, other_id)
