"""Reports that add up, sent as their owner would."""

from collections.abc import Mapping
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.devtools.demo.reporting import invented
from app.funding.agreements.domain.default_schedule import build_default_reports
from app.funding.agreements.domain.states import AgreementState, SignedBy
from app.funding.agreements.domain.terms import SignedAgreement
from app.funding.agreements.models import Agreement, AgreementReport
from app.funding.applications.domain.call_form import Rhythm
from app.funding.applications.domain.states import ApplicationState
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.services import on_agreement_signed
from app.funding.reports import services
from app.funding.reports.domain.acceptance import Refusal
from app.funding.reports.models import ProgressReport
from app.funding.reports.queries import schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Actor
from tests.factories.applications import create_application, full_answers


def create_initiative(
    session: Session,
    actor: Actor,
    name: str = "Vägen vidare",
    *,
    year: int = 2017,
    owner: Person | None = None,
    rhythm: Rhythm = Rhythm.HALF_YEAR,
    **head: Any,
) -> Initiative:
    """Make an initiative of eighteen months with 100 000 kr a year, without the board's meeting."""
    first, last = date(year, 1, 1), date(year + 1, 6, 30)
    head |= {"name": name, "starts_on": str(first), "ends_on": str(last)}
    application = create_application(
        session, actor=actor, applicant=owner, state=ApplicationState.DECIDED, answers=full_answers(initiative=head)
    )
    amounts = {str(year): 10_000_000, str(year + 1): 10_000_000}
    agreement = Agreement(
        application_id=application.id,
        number=1,
        state=AgreementState.SIGNED,
        signed_on=first,
        signed_by=SignedBy.ON_PAPER,
        budget={"costs": [{"category": "staff", "text": "Personal", "amounts": amounts}]},
        reports=[
            AgreementReport(due_on=report.due_on, final=report.final)
            for report in build_default_reports(first, last, rhythm)
        ],
    )
    session.add(agreement)
    session.flush()
    on_agreement_signed(session, actor, SignedAgreement(agreement.id, application.id, first))
    initiative = initiatives.find_initiative_for_application(session, application.id)
    assert initiative
    return initiative


def send_report(
    session: Session,
    actor: Actor,
    initiative: Initiative,
    used: Mapping[tuple[str, int], int] | None = None,
    *,
    accept: bool = False,
    statement: Mapping[tuple[str, int], Refusal] | None = None,
) -> ProgressReport:
    """Send the report that is next; ``used`` is öre by granted line, nought for those left out."""
    session.flush()
    session.refresh(initiative)  # a page may have started it
    schedule = schedules.get_schedule(session, initiative)
    assert schedule.owed
    sheet = build_sheet(session, schedule, schedule.owed.number)
    answers = {**invented(sheet), "reason": "Vi har räknat om."}
    if used is not None:
        answers |= {name: used.get((line.text, line.year), 0) for name, line in sheet.lines.items()}
        used_in_year = sum(ore for (_, year), ore in used.items() if year == sheet.forecast_year)
        answers["forecast"] = max(answers["forecast"], used_in_year)
    service_args: dict[str, Any] = {"actor": actor, "initiative": initiative, "number": schedule.owed.number}
    draft = schedule.rows.get(schedule.owed.number)
    report = services.save_report(session, version=draft.version_id if draft else 0, answers=answers, **service_args)
    services.send_report(session, version=report.version_id, **service_args)
    if accept:
        services.accept_report(session, version=report.version_id, statement=statement, **service_args)
    return report
