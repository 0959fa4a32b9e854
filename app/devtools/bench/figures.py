"""Years of figures for measuring the year's pages, put in through the services.

Each year has eight initiatives that are paid, an adopted budget, and books of sixty accounts.
Their reports were made elsewhere, but for those of a few of the last year's, which are late.
"""

from collections.abc import Iterator
from datetime import date

from sqlalchemy.orm import Session

from app.association.register.services import cases as register_cases
from app.devtools.demo import bookkeeping, find_day_without_meeting
from app.finance.budget import queries as budgets
from app.finance.budget import services
from app.finance.budget.domain.plan import BudgetItem
from app.finance.budget.services import outside_adoption
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.initiatives import services as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.ledger.queries import build_initiative_activity
from app.funding.payments import queries as payments
from app.funding.payments.services import adjustments
from app.funding.reports import services as reports
from app.kernel.core.actor import Actor

YEARS, INITIATIVES = 10, 8
PAGES = (
    ("the year's workspace", "/aret/{year}"),
    ("the year's tables and checks", "/aret/{year}/bokslut"),
    ("the auditor's page", "/aret/{year}/revision"),
    ("the year's money in one table", "/ekonomi/{year}"),
    ("the year's budget", "/budget/{year}"),
    ("the year's books", "/bokforing/{year}"),
)
_NAMES = ("Bron", "Fyren", "Kompassen", "Lotsen", "Navet", "Porten", "Stegen", "Växeln")
_LATE = 3
_OTHER_COSTS = range(6100, 6157)
_GRANT, _OTHER, _RESULT = 500_000, 10_000, 1_000  # kronor
_FEES = INITIATIVES * _GRANT + len(_OTHER_COSTS) * _OTHER + _RESULT


def seed_years(session: Session, actor: Actor, years: range, initiatives: int = INITIATIVES) -> None:
    """Seed past years with paid initiatives, an adopted budget and bookkeeping."""
    for year in years:
        year_initiatives = [_create_paid_initiative(session, actor, year, number) for number in range(initiatives)]
        for initiative in year_initiatives[_LATE if year == years[-1] else 0 :]:
            reports.mark_past_reports_imported(session, initiative)
        adopt_budget(session, actor, year, year_initiatives)
        _import_books(session, actor, year, year_initiatives)


def _create_paid_initiative(session: Session, actor: Actor, year: int, number: int) -> Initiative:
    name, year_end = f"{_NAMES[number]} {year}", date(year, 12, 31)
    grant = EarlierGrant(
        name,
        "Skellefteå kommun",
        {year: _GRANT * 100},
        date(year, 1, 1),
        year_end,
        decided_on=date(year - 1, 11, 25),
        paragraph=40 + number,
    )
    case = register_cases.open_case(session, actor=actor, heading=name)
    initiative = initiatives.import_initiative(session, actor=actor, grant=grant, case_id=case.id)
    amounts = {line.key: line.granted for line in payments.get_account(session, initiative).lines}
    entry = adjustments.Adjustment(actor, initiative, payments.get_account_version(session, initiative), "")
    adjustments.record_earlier_payment(session, entry, amounts=amounts, day=year_end)
    return initiative


def adopt_budget(session: Session, actor: Actor, year: int, funded_initiatives: list[Initiative]) -> None:
    """Create and adopt a year's budget that funds the given initiatives."""

    def version() -> int:
        row = budgets.find_budget_year(session, year)
        return row.version_id if row else 0

    row = services.create_draft(session, actor=actor, year=year)
    amounts = {
        BudgetItem.of(build_initiative_activity(initiative)): (_GRANT * 100, 0, 0) for initiative in funded_initiatives
    }
    amounts[BudgetItem("state")] = (_FEES * 100, 0, 0)
    services.save_draft(session, actor=actor, budget=row, version=version(), amounts=amounts)
    day = find_day_without_meeting(session, date(year - 1, 11, 25))
    outside_adoption.record_external_adoption(
        session, actor=actor, budget=row, version=version(), day=day, reference="§ 39"
    )


def _list_sie_records(index: int, year: int) -> Iterator[str]:
    yield f"#RAR {index} {year}0101 {year}1231"
    opening = (year - 2000) * _RESULT
    yield f"#IB {index} 1930 {opening}\n#IB {index} 2067 {-opening}"
    yield f"#UB {index} 1930 {opening + _RESULT}\n#UB {index} 2067 {-opening}"
    yield f"#RES {index} 3980 {-_FEES}\n#RES {index} 4010 {INITIATIVES * _GRANT}"
    yield from (f"#RES {index} {account} {_OTHER}" for account in _OTHER_COSTS)


def _import_books(session: Session, actor: Actor, year: int, funded_initiatives: list[Initiative]) -> None:
    lines = [
        '#FLAGGA 0\n#SIETYP 3\n#DIM 6 Projekt\n#KONTO 3980 "Driftbidrag från staten"',
        '#KONTO 4010 "Individinriktade insatser"',
        *(f'#OBJEKT 6 {initiative.id} "{initiative.name}"' for initiative in funded_initiatives),
        *(f"#PSALDO 0 {year}12 4010 {{6 {initiative.id}}} {_GRANT}" for initiative in funded_initiatives),
        *_list_sie_records(0, year),
        *_list_sie_records(-1, year - 1),
    ]
    bookkeeping.import_sie_file(session, actor, date(year, 12, 31), "\n".join(lines).encode())
