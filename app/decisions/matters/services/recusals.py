"""Bars a person with a recorded recusal (jäv) from a case, until the office lifts ("releases") it (rules K12, K13)."""

from collections.abc import Collection
from datetime import date

from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.association.register.domain.matters import RecusalHint
from app.decisions.matters.models import RecusalRelease
from app.decisions.matters.queries.recusals import list_recusals, list_releases
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.text.swedish import format_day

_record_audit = audit_log.Recorder("recusal")


def require_impartial(
    session: Session,
    case_ids: Collection[int | None],
    person_id: int,
    *,
    on: date | None = None,
    field: str | None = None,
) -> None:
    """Refuse a person who is recorded as recused in one of the cases."""
    for recusal in list_recusals(session, case_ids, on):
        if recusal.person_id == person_id:
            raise DomainError("recusal.recorded", field=field, recorded=recusal.sentence)


def release_recusal(
    session: Session, *, actor: Actor, case_id: int, person_id: int, ceased_on: date | None, reason: str
) -> None:
    """Note that a jäv has ceased or, if ``ceased_on`` is None, was a mistake. The minutes stay as they are."""
    recusal = next((row for row in list_recusals(session, [case_id]) if row.person_id == person_id), None)
    if recusal is None:
        raise DomainError("recusal.not_recorded")
    if person_id == actor.person_id:  # nobody may lift her own recusal
        raise DomainError("recusal.own", field="person_id")
    if ceased_on and not recusal.recorded_on <= ceased_on <= clock.today():
        raise DomainError("recusal.day", field="ceased_on", first=recusal.recorded_on.isoformat())
    if not reason.strip():
        raise DomainError("recusal.no_reason", field="reason")
    session.add(
        RecusalRelease(
            case_id=case_id,
            person_id=person_id,
            recorded_through=recusal.recorded_on,  # a recusal that is recorded on a later day is not released
            ceased_on=ceased_on,
            reason=reason.strip(),
            noted_at=clock.now(),
            noted_by=actor.name,
        )
    )
    sentence = f"antecknade att ett jäv {'har upphört' if ceased_on else 'var ett misstag'}"
    _record_audit(session, actor, register.get_case(session, case_id), "released", sentence, person_id=person_id)


def undo_release(session: Session, *, actor: Actor, case_id: int, release_id: int) -> None:
    """Delete a release, so that the recusal applies again. Does nothing if it is already deleted."""
    for release in list_releases(session, [case_id]):
        if release.id == release_id:
            case = register.get_case(session, case_id)
            _record_audit(session, actor, case, "restored", "lät ett jäv gälla igen", person_id=release.person_id)
            session.delete(release)


def map_hints(session: Session, case_ids: Collection[int]) -> dict[int, list[RecusalHint]]:
    """Map each case to reminders of its recusals. A later meeting must record them again, since a jäv can cease."""
    hints: dict[int, list[RecusalHint]] = {}
    for row in list_recusals(session, case_ids):
        reason = f"jäv antecknades den {format_day(row.recorded_on)}"
        hints.setdefault(row.case_id, []).append(RecusalHint(row.person_id, row.name, reason, is_recorded=True))
    return hints
