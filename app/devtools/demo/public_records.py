"""The demonstration's public register, a retention term, and a request answered in part."""

from dataclasses import replace
from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services.association import change_settings
from app.association.register.domain.records import PROVISION_EXAMPLE
from app.devtools.demo import frozen_on
from app.kernel.core.actor import Actor
from app.kernel.core.days import working_day_on_or_before
from app.records.record_requests import services as requests
from app.records.record_requests.domain import Answer, Delivery, Outcome
from app.records.record_requests.services import answers
from app.records.retention import services as retention
from app.records.retention.domain.kinds import Disposable
from app.records.retention.domain.terms import Term


def play_public_records(session: Session, office: Actor, today: date) -> None:
    """Publish the register, set a retention term, and answer a records request in part."""
    day = working_day_on_or_before(today - timedelta(days=20))
    with frozen_on(day):
        charter = replace(settings_queries.get_charter(session), register_on_web=True)
        change_settings(session, actor=office, charter=charter)
        term = Term(2, "Arkivmyndighetens gallringsbeslut", day)
        retention.set_term(session, actor=office, key=Disposable.SUMMONSES, term=term)
        retention.finish_review(session, actor=office)
        request = requests.receive_request(
            session,
            actor=office,
            received_on=day,
            subject="Underlagen till årets rekvisitioner.",
            reply_note="Läser på plats",
        )
        answer = Answer(
            Outcome.PARTLY_GIVEN,
            Delivery.BY_HAND,
            provision=PROVISION_EXAMPLE,
            message="Deltagarnas namn är maskade i fakturorna.",
        )
        answers.answer_request(session, actor=office, request_id=request.id, answer=answer)
