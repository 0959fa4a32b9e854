"""Records appeals against decisions (laglighetsprövning), and the court's stays and judgments.

An appeal's "course" is how far it has come in court. A stay or an annulment is a "hold": the decision may not be
carried out. After a final annulment, the office queues a "remedy": a waiting matter in which the board corrects the
decision.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict
from itertools import count

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register import queries as register
from app.decisions.matters.domain import AppealCourse, Doubt, check_appeal_course
from app.decisions.matters.models import Appeal
from app.decisions.matters.queries import appeals as queries
from app.decisions.matters.queries.appeals import Appealable
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.database import audit_log, db
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, Origin, WaitingReason
from app.meetings.minutes import queries as minutes

_record_audit = audit_log.Recorder("appeal")

hold_changed: Hook[[Session, int, Doubt | None], None] = Hook()
"""Called with a case's id and the stay or annulment of its decision, or with None when that has been lifted."""
hold_recipients: QuestionHook[[Session, int], list[str]] = QuestionHook()
"""Answers with the names of the people who are e-mailed when ``hold_changed`` is called for a case."""


def record_appeal(session: Session, *, actor: Actor, decision: Appealable, course: AppealCourse) -> Appeal:
    """Record that a decision is appealed. Several people may appeal the same one."""
    check_appeal_course(course, decided_on=decision.decided_on, today=clock.today())
    same = select(Appeal).filter_by(paragraph_id=decision.paragraph_id, record_id=decision.record_id)
    if session.scalar(same.filter_by(appealed_on=course.appealed_on, court_case=course.court_case).limit(1)):
        raise DomainError("appeal.twice", field="court_case")
    appeal = Appeal(
        paragraph_id=decision.paragraph_id,
        record_id=decision.record_id,
        case_id=decision.case_id,
        body_id=decision.body_id,
        label=decision.label,
        decided_on=decision.decided_on,
        **asdict(course),
    )
    session.add(appeal)
    session.flush()
    _log(session, actor, appeal, "recorded", "registrerade ett överklagande av")
    return appeal


def update_appeal(session: Session, *, actor: Actor, appeal_id: int, course: AppealCourse) -> None:
    """Save the appeal's current status. A mistake is undone by clearing its field; the audit log keeps every state."""
    appeal = queries.get_appeal(session, appeal_id)
    check_appeal_course(course, decided_on=appeal.decided_on, today=clock.today())
    if course == appeal.course:
        return
    with _notifying_if_hold_changes(session, appeal):
        for name, value in asdict(course).items():
            setattr(appeal, name, value)
    if not course.is_finally_annulled:
        _drop_remedy(session, actor, appeal)
    _log(session, actor, appeal, "updated", "ändrade uppgifterna om överklagandet av")


def remove_appeal(session: Session, *, actor: Actor, appeal_id: int) -> None:
    """Delete an appeal that was recorded by mistake."""
    appeal = queries.get_appeal(session, appeal_id)
    _log(session, actor, appeal, "removed", "tog bort ett felaktigt registrerat överklagande av")
    _drop_remedy(session, actor, appeal)
    with _notifying_if_hold_changes(session, appeal):
        session.delete(appeal)


@contextmanager
def _notifying_if_hold_changes(session: Session, appeal: Appeal) -> Iterator[None]:
    """Call ``hold_changed`` for each case in which the block adds, changes or removes a stay or an annulment."""
    holds = {key: queries.find_court_hold(session, key) for key in queries.list_concerned_case_ids(session, appeal)}
    yield
    session.flush()
    for case_id, before in holds.items():
        after = queries.find_court_hold(session, case_id)
        if (before and before.kind) != (after and after.kind):
            hold_changed(session, case_id, after)


def _drop_remedy(session: Session, actor: Actor, appeal: Appeal) -> None:
    """Drop the annulment's remedies if they are still waiting. If one is on an agenda, the office must remove it."""
    for matter in (queries.find_open_remedy(session, appeal), *queries.list_shared_remedies(session, appeal)):
        if matter and matter.waits:
            reason = "Uppgiften om att beslutet är slutligt upphävt har tagits tillbaka."
            agenda_services.drop_matter(session, actor=actor, waiting_id=matter.id, reason=reason)


def bring_back_to_board(session: Session, *, actor: Actor, appeal_id: int) -> None:
    """Queue the rättelse of an annulled decision, once in each of its cases (13 kap. 15 § kommunallagen)."""
    appeal = queries.get_appeal(session, appeal_id)
    if appeal not in queries.list_awaiting_remedy(session):
        raise DomainError("appeal.no_remedy_due")
    final_day = format_day(db.require(appeal.final_on))
    for case_id in queries.list_cases_to_remedy(session, appeal):
        heading = f"Rättelse efter upphävt beslut, {appeal.reference}"
        if case_id and case_id != appeal.case_id:
            heading += f": {register.get_case(session, case_id).heading}"
        waiting_matter = agenda_services.enqueue_matter(
            session,
            actor=actor,
            body_id=appeal.body_id,
            reason=WaitingReason.WISHED,
            kind=ItemKind.DECISION,
            heading=heading,
            background=(
                f"Domstolen har upphävt beslutet. Avgörandet fick laga kraft den {final_day}. "
                "Det som har verkställts ska rättas så långt det är möjligt (13 kap. 15 § kommunallagen)."
            ),
            case_id=case_id,
            source_label=appeal.reference,
            origin=_find_unused_origin(session, appeal.paragraph_id) if appeal.paragraph_id else None,
        )
        session.flush()
        if case_id == appeal.case_id:
            appeal.waiting_matter_id = waiting_matter.id


def _find_unused_origin(session: Session, paragraph_id: int) -> Origin:
    """Return the §'s first unused origin. Origins are unique, and the § may already have queued other matters."""
    origins = (Origin(paragraph_id=paragraph_id, part=part) for part in count(1))
    return next(origin for origin in origins if agenda_queries.find_matter_by_origin(session, origin) is None)


def _log(session: Session, actor: Actor, appeal: Appeal, action: str, lead: str) -> None:
    """Write an audit entry on the case, or else on the §'s meeting. ``lead`` is the beginning of its sentence."""
    subject: audit_log.HasIdentity
    if appeal.case_id:
        subject = register.get_case(session, appeal.case_id)
    else:
        paragraph = minutes.get_paragraph(session, db.require(appeal.paragraph_id))
        subject = agenda_queries.get_meeting(session, paragraph.meeting_id)
    course = {name: str(value) for name, value in asdict(appeal.course).items() if value and name != "court_case"}
    sentence = f"{lead} {appeal.reference}: {appeal.course.status.lower()}"
    _record_audit(session, actor, subject, action, sentence, appeal_id=appeal.id, **course)
