"""The demo initiatives of 2023 and 2024: imported, paid, reported, settled and ended."""

from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register.services import cases as register_cases
from app.devtools.demo import frozen_on, office_day
from app.devtools.seed_files import read_seed, to_dataclass
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.initiatives import services as initiative_services
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries as payments
from app.funding.payments.services import adjustments
from app.funding.reports import services
from app.funding.reports.domain.questions import Sheet
from app.funding.reports.queries import schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core import clock
from app.kernel.core.actor import Actor

YEARS = (2023, 2024)
SEED = read_seed("year-2024")
_OVER = date(2026, 1, 1)  # before it, the meetings around today would be among those years
_IMPORTED_ON, _GRANTED = date(2024, 3, 4), date(2022, 11, 25)
_GENDERS = ("women", "men")


@dataclass(frozen=True, slots=True)
class PastInitiative:
    """An initiative; a goal is text, indicator, target, measure, result and why it was missed."""

    name: str
    owner: str
    granted: tuple[int, int]
    paid: tuple[int, int]
    carried: tuple[int, int]
    new: tuple[int, int]
    ended: tuple[tuple[str, int, int], ...]
    happened: str
    goals: tuple[tuple[str, ...], ...]


def are_seed_years_past() -> bool:
    """Say whether 2023 and 2024 are far enough in the past to be played."""
    return clock.today() >= _OVER


def map_initiatives_by_name(session: Session) -> dict[str, Initiative]:
    """Map the imported initiatives by name."""
    return {initiative.name: initiative for initiative in session.scalars(select(Initiative).filter_by(moved_in=True))}


def play_initiatives(session: Session, office: Actor) -> None:
    """Play each initiative of 2023 and 2024 from its import to its end."""
    for index, seed_table in enumerate(SEED["initiatives"] if are_seed_years_past() else ()):
        seed = to_dataclass(PastInitiative, seed_table)
        with frozen_on(_IMPORTED_ON):
            initiative = _import_initiative(session, office, seed, paragraph=41 + index)
        with frozen_on(date(YEARS[-1], 12, 20)):
            _enter_payments(session, office, initiative, seed)
        for period in schedules.get_schedule(session, initiative).periods[1:]:
            with frozen_on(period.due_on - timedelta(days=12)):
                _submit_report(session, office, initiative, seed, period.number)
        with frozen_on(date(YEARS[-1] + 1, 2, 21)):
            adjustments.settle_initiative(session, _build_adjustment(session, office, initiative), claim=None)
            initiative_services.end_initiative(session, actor=office, initiative_id=initiative.id)


def _import_initiative(session: Session, office: Actor, seed: PastInitiative, paragraph: int) -> Initiative:
    ore = {year: 100 * kronor for year, kronor in zip(YEARS, seed.granted, strict=True)}
    days = date(YEARS[0], 1, 1), date(YEARS[-1], 12, 31)
    grant = EarlierGrant(seed.name, seed.owner, ore, *days, decided_on=_GRANTED, paragraph=paragraph)
    case = register_cases.open_case(
        session,
        actor=office,
        heading=f"Medfinansiering av {seed.name}",
        counterpart=seed.owner,
        responsible_id=office.person_id,
    )
    initiative = initiative_services.import_initiative(session, actor=office, grant=grant, case_id=case.id)
    services.mark_past_reports_imported(session, initiative)
    goals = [dict(zip(("goal", "indicator", "target"), seed_goal[:3], strict=True)) for seed_goal in seed.goals]
    initiative_services.describe_grant(
        session, actor=office, initiative_id=initiative.id, direction=initiative.direction, goals=goals
    )
    return initiative


def _build_adjustment(session: Session, office: Actor, initiative: Initiative) -> adjustments.Adjustment:
    return adjustments.Adjustment(office, initiative, payments.get_account_version(session, initiative), "")


def _enter_payments(session: Session, office: Actor, initiative: Initiative, seed: PastInitiative) -> None:
    for line, kronor in zip(payments.get_account(session, initiative).lines, seed.paid, strict=True):
        entry, day = _build_adjustment(session, office, initiative), office_day(date(line.key.year, 12, 15))
        adjustments.record_earlier_payment(session, entry, amounts={line.key: 100 * kronor}, day=day)


def _submit_report(session: Session, office: Actor, initiative: Initiative, seed: PastInitiative, number: int) -> None:
    """Fill in, send and accept one report as the office."""
    sheet = build_sheet(session, schedules.get_schedule(session, initiative), number)
    report_args: dict[str, Any] = {"actor": office, "initiative": initiative, "number": number}
    row = services.save_report(session, version=0, answers=_build_report_answers(sheet, seed), **report_args)
    services.send_report(session, version=row.version_id, **report_args)
    services.accept_report(session, version=row.version_id, **report_args)


def _build_report_answers(sheet: Sheet, seed: PastInitiative) -> dict[str, Any]:
    """Build a half-year report's answers; any remainder goes to the autumn."""
    final = sheet.period.final
    answers: dict[str, Any] = {"happened": seed.happened}
    for place, gender in enumerate(_GENDERS):
        end_reasons = {f"why-{key}-{gender}": (both[place] + final) // 2 for key, *both in seed.ended}
        answers |= end_reasons | {f"ended-{gender}": sum(end_reasons.values())}
        answers[f"new-{gender}"] = (seed.new[place] + final) // 2
        answers |= {} if final else {f"carried-{gender}": seed.carried[place]}
    new = sum(answers[f"new-{gender}"] for gender in _GENDERS)
    referred = {"from-region": new // 3, "from-af": new // 5, "from-fk": new // 6}
    answers |= referred | {"from-municipality": new - sum(referred.values())}
    for key, (*_, measure, result, why_not) in zip(sheet.goals, seed.goals, strict=True):
        verdict = ("missed" if why_not else "reached") if final else "open"
        answers |= {f"{key}-measure": measure, f"{key}-result": result if final else ""}
        answers |= {f"{key}-verdict": verdict, f"{key}-comment": why_not if final else ""}
    for (name, line), kronor in zip(sheet.lines.items(), seed.paid, strict=True):
        answers[name] = 100 * (kronor if final or line.year < sheet.year else kronor // 2)
    if not final:
        return answers | {"forecast": 100 * seed.granted[-1]}
    return answers | {
        "learned": "En gemensam plan från första mötet har kortat väntan mellan parterna.",
        "taken_over": "Insatsägaren fortsätter med de deltagare som är kvar, med egna medel.",
    }
