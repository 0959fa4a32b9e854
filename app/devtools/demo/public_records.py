"""The demonstration's public register, and a request that has been answered in part."""

from dataclasses import replace
from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.services import change_settings
from app.devtools.demo import at, workday
from app.kernel.core.actor import Actor
from app.site.record_requests import services as requests
from app.site.record_requests.domain import Answer, Delivery, Outcome
from app.site.record_requests.services import answering


def answer_a_request(session: Session, office: Actor, today: date) -> None:
    day = workday(today - timedelta(days=20))
    with at(day):
        charter = replace(organisation.charter(session), register_on_web=True)
        change_settings(session, actor=office, charter=charter)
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
            provision="28 kap. 1 § offentlighets- och sekretesslagen",
            message="Deltagarnas namn är maskade i fakturorna.",
        )
        answering.answer_request(session, actor=office, request_id=request.id, answer=answer)
