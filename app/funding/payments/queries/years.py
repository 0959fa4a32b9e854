"""Sum grants and payments by year, for one initiative's page and for the year's summary of all grants.

The granted, returned and paid totals come from the ledger, where a grant is an "activity". The approved and remaining
amounts come from the initiative's account, which exists once an agreement is signed.
"""

from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.applications.models import Application
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import describe_owners
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import build_initiative_activity, read_grants, read_initiative
from app.funding.payments.domain.account import Account
from app.funding.payments.domain.years import YearAccount, summarize_year
from app.funding.payments.models import Payment
from app.funding.payments.queries.balances import get_account
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock


def list_year_accounts(session: Session, initiative: Initiative, balances: Account) -> list[YearAccount]:
    """Return an initiative's money year by year."""
    ledger = read_initiative(session, initiative, reports=True)
    activity = build_initiative_activity(initiative)
    years = sorted({*balances.years, *ledger.by_year(Measure.GRANTED)})
    return [summarize_year(ledger, activity, year, balances.list_year_lines(year)) for year in years]


def list_accounts_for_year(session: Session, year: int) -> list[tuple[Application, str, YearAccount]]:
    """List (first application, owner, sums) for each activity with money for a year."""
    ledger = read_grants(session, [year])
    rows = []
    for activity in ledger.list_activities(year, [Measure.GRANTED, Measure.PAID_FOR_YEAR]):
        application = session.get_one(Application, activity.application_id)
        initiative = session.get(Initiative, activity.initiative_id or 0)  # None until the agreement is signed
        lines = get_account(session, initiative).list_year_lines(year) if initiative else []
        owner = application.organisation
        if initiative:
            owner = describe_owners(initiative, date(year, 1, 1), date(year, 12, 31))
        if lines or ledger.total(Measure.GRANTED, year, activity):
            rows.append((application, owner, summarize_year(ledger, activity, year, lines)))
    return rows


def list_payment_years(session: Session) -> list[int]:
    """Return this year and those with something granted or paid, the latest first."""
    days = (clock.today(), *session.scalars(select(Payment.paid_on).distinct()))
    granted = ruling_queries.select_granted_years().distinct()
    return sorted({*session.scalars(granted), *(day.year for day in days if day)}, reverse=True)
