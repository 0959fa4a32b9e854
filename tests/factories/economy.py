"""An initiative with money from a real §."""

from dataclasses import replace
from datetime import date

from sqlalchemy import select, text
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.funding.agreements import services
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.domain.terms import PlannedPayment, PlannedReport
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.budget import read_budget
from app.funding.initiatives.models import Initiative
from app.funding.payments.domain.account import Key
from app.kernel.core import clock
from app.kernel.core.actor import Role
from tests.factories import board, cycle
from tests.factories.applications import full_answers
from tests.factories.meetings import PDF
from tests.factories.people import World, create_login, create_person, create_seat
from tests.support.snapshots import snapshot

KR = 100
STAFF, RENT = Key("Personal", 2017), Key("Lokal", 2017)


@snapshot
def create_financed_initiative(session: Session, world: World, last_year: int = 2017) -> tuple[Initiative, User]:
    """Return Vägen vidare and its owner: 80 000 kr for staff and 20 000 kr for rent in 2017.

    Half is planned for 3 April and half for 1 September; reports are due 15 August and 1 March.
    Each further year has the same.
    """
    years = range(2017, last_year + 1)
    periods = list(map(str, years))
    report_days = [day for year in years for day in (date(year, 8, 15), date(year + 1, 3, 1))]
    person = create_person(session, "Fatima Hadad", email="fatima@medlefors.example")
    user = create_login(session, person)
    create_seat(session, person, Role.APPLICANT)
    session.execute(text("UPDATE seat SET valid_to = NULL"))
    costs = [
        {"category": "staff", "text": key.text, "amounts": dict.fromkeys(periods, kronor * KR)}
        for key, kronor in ((STAFF, 80_000), (RENT, 20_000))
    ]
    answers = full_answers(
        initiative={"ends_on": f"{last_year}-12-31"},
        budget={"periods": periods, "costs": costs, "applied": dict.fromkeys(periods, 100_000 * KR)},
    )
    application = board.create_ready_application(session, world, applicant=person, answers=answers)
    board.create_decided_application(session, world, application=application)
    service_args = {"actor": cycle.office(world), "application_id": application.id}
    with clock.frozen_at(clock.now().replace(month=3, day=10)):
        agreement = services.begin_agreement(session, **service_args)
        terms = replace(
            read_terms(agreement),
            budget=read_budget({"periods": periods, "costs": costs}),
            reports=tuple(PlannedReport(day, final=day == report_days[-1]) for day in report_days),
            payments=tuple(
                PlannedPayment(day, 50_000 * KR) for year in years for day in (date(year, 4, 3), date(year, 9, 1))
            ),
            owner_signatory="Gunvor Hedlund",
            our_signatory="Maj Ek",
        )
        services.save_agreement(session, version=agreement.version_id, terms=terms, **service_args)
        services.offer_agreement(session, **service_args)
        services.sign_agreement(
            session,
            signed_on=clock.today(),
            signed_by=SignedBy.ON_PAPER,
            filename="sida.pdf",
            content=PDF,
            **service_args,
        )
    return session.scalars(select(Initiative).where(Initiative.application_id.is_not(None))).one(), user
