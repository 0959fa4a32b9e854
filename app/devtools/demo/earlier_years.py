"""The demo initiatives of 2023 and 2024: imported, paid, reported, settled and ended."""

from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register import services as register
from app.devtools.demo import at
from app.devtools.seed_files import read, row_of
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.initiatives import services as initiative_services
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries as payments
from app.funding.payments.services import adjusting
from app.funding.reports import queries, services
from app.funding.reports.domain.sheet import Sheet
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core import clock
from app.kernel.core.actor import Actor

YEARS = (2023, 2024)
WRITTEN = read("year-2024")
_OVER = date(2026, 1, 1)  # before it, the meetings around today would be among those years
_MOVED_IN, _GRANTED = date(2024, 3, 4), date(2022, 11, 25)
_GENDERS = ("women", "men")


@dataclass(frozen=True, slots=True)
class Earlier:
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


def are_over() -> bool:
    """Say whether 2023 and 2024 are far enough in the past to be played."""
    return clock.today() >= _OVER


def initiatives(session: Session) -> dict[str, Initiative]:
    """Map the imported initiatives by name."""
    return {one.name: one for one in session.scalars(select(Initiative).filter_by(moved_in=True))}


def play_initiatives(session: Session, office: Actor) -> None:
    """Play each initiative of 2023 and 2024 from its import to its end."""
    for place, written in enumerate(WRITTEN["initiatives"] if are_over() else ()):
        seed = row_of(Earlier, written)
        with at(_MOVED_IN):
            found = _move_in(session, office, seed, paragraph=41 + place)
        with at(date(YEARS[-1], 12, 20)):
            _pay(session, office, found, seed)
        for period in queries.get_schedule(session, found).periods[1:]:
            with at(period.due_on - timedelta(days=12)):
                _report(session, office, found, seed, period.number)
        with at(date(YEARS[-1] + 1, 2, 21)):
            adjusting.settle_initiative(session, _entry(session, office, found), claim=None)
            initiative_services.end_initiative(session, actor=office, initiative_id=found.id)


def _move_in(session: Session, office: Actor, seed: Earlier, paragraph: int) -> Initiative:
    ore = {year: 100 * kronor for year, kronor in zip(YEARS, seed.granted, strict=True)}
    days = date(YEARS[0], 1, 1), date(YEARS[-1], 12, 31)
    grant = EarlierGrant(
        seed.name, seed.owner, ore, *days, decided_on=_GRANTED, paragraph=paragraph
    )
    case = register.open_case(
        session,
        actor=office,
        heading=f"Medfinansiering av {seed.name}",
        counterpart=seed.owner,
        responsible_id=office.person_id,
    )
    found = initiative_services.import_initiative(
        session, actor=office, grant=grant, case_id=case.id
    )
    services.mark_past_reports_imported(session, found)
    goals = [dict(zip(("goal", "indicator", "target"), one[:3], strict=True)) for one in seed.goals]
    initiative_services.describe_imported_initiative(
        session, actor=office, initiative_id=found.id, direction=found.direction, goals=goals
    )
    return found


def _entry(session: Session, office: Actor, found: Initiative) -> adjusting.Adjustment:
    return adjusting.Adjustment(office, found, payments.get_account_version(session, found), "")


def _pay(session: Session, office: Actor, found: Initiative, seed: Earlier) -> None:
    for line, kronor in zip(payments.get_account(session, found).lines, seed.paid, strict=True):
        entry, day = _entry(session, office, found), date(line.key.year, 12, 15)
        adjusting.record_earlier_payment(session, entry, amounts={line.key: 100 * kronor}, day=day)


def _report(session: Session, office: Actor, found: Initiative, seed: Earlier, number: int) -> None:
    sheet = build_sheet(session, queries.get_schedule(session, found), number)
    which: dict[str, Any] = {"actor": office, "initiative": found, "number": number}
    row = services.save_report(session, version=0, answers=_answers(sheet, seed), **which)
    services.send_report(session, version=row.version_id, **which)
    services.accept_report(session, version=row.version_id, **which)


def _answers(sheet: Sheet, seed: Earlier) -> dict[str, Any]:
    """Build a half-year report's answers; any remainder goes to the autumn."""
    final = sheet.period.final
    found: dict[str, Any] = {"happened": seed.happened}
    for place, gender in enumerate(_GENDERS):
        why = {f"why-{key}-{gender}": (both[place] + final) // 2 for key, *both in seed.ended}
        found |= why | {f"ended-{gender}": sum(why.values())}
        found[f"new-{gender}"] = (seed.new[place] + final) // 2
        found |= {} if final else {f"carried-{gender}": seed.carried[place]}
    new = sum(found[f"new-{gender}"] for gender in _GENDERS)
    referred = {"from-region": new // 3, "from-af": new // 5, "from-fk": new // 6}
    found |= referred | {"from-municipality": new - sum(referred.values())}
    for key, (*_, measure, result, why_not) in zip(sheet.goals, seed.goals, strict=True):
        verdict = ("missed" if why_not else "reached") if final else "open"
        found |= {f"{key}-measure": measure, f"{key}-result": result if final else ""}
        found |= {f"{key}-verdict": verdict, f"{key}-comment": why_not if final else ""}
    for (name, line), kronor in zip(sheet.lines.items(), seed.paid, strict=True):
        found[name] = 100 * (kronor if final or line.year < sheet.year else kronor // 2)
    if not final:
        return found | {"forecast": 100 * seed.granted[-1]}
    return found | {
        "learned": "En gemensam plan från första mötet har kortat väntan mellan parterna.",
        "taken_over": "Insatsägaren fortsätter med de deltagare som är kvar, med egna medel.",
    }
