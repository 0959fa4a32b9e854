"""The messages that have been sent, and the cases that they belong to."""

from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.association.register.domain import CaseState
from app.association.register.models import Case
from app.funding.applications.models import Application
from app.funding.initiatives import queries as initiatives
from app.kernel.database import secrecy
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templating import SecretCase
from app.site.messages.domain import Audience
from app.site.messages.models import OfficeMessage


def lock_writer(session: Session, person_id: int) -> None:
    """Let the second request of a double press wait for the first."""
    session.execute(select(Person.id).where(Person.id == person_id).with_for_update(key_share=True))


def find_case(session: Session, audience: Audience, today: date) -> Case | None:
    """Return the case that a message goes into, or None if one has to be opened. A body gets one a year."""
    if audience.case_id:
        return session.get_one(Case, audience.case_id)
    earlier = select(OfficeMessage.case_id).filter_by(call_id=audience.call_id, body_id=audience.body_id)
    cases = select(Case).where(Case.id.in_(earlier), Case.state == CaseState.OPEN)
    if audience.body_id:
        cases = cases.where(Case.opened_on >= date(today.year, 1, 1))
    return session.scalar(cases.order_by(Case.id.desc()).limit(1))


def list_reached(session: Session, *, case_id: int, day: date, subject: str, text: str) -> set[str]:
    """Return the addresses that these very words have gone to on the day."""
    same = select(OfficeMessage.id).filter_by(case_id=case_id, sent_on=day, subject=subject, text=text)
    emails = select(OutboxMessage.recipient).where(
        OutboxMessage.subject_type == OfficeMessage.__tablename__, OutboxMessage.subject_id.in_(same)
    )
    return {address.lower() for address in session.scalars(emails)}


def find_secrecy(session: Session, case: Case) -> SecretCase | None:
    """Return the case if it is secret, or its application is (rule O3)."""
    if secrecy.list_grounds(session, case):
        return SecretCase(case.number)
    application_id = initiatives.find_application_id_for_case(session, case.id)
    is_secret = application_id and secrecy.map_grounds(session, Application, [application_id])
    return SecretCase(case.number) if is_secret else None
