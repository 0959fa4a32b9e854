"""Carry an initiative's unused money to the next year, where the board's decision on an extension says so.

The amount is known only when a report for the whole year is accepted, and a corrected report can change it. A stored
``CarryOver`` is never edited: each run adds rows for the difference, so running it again is safe.
"""

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.agreements.queries.carry_overs import list_carry_overs, map_carrying_years
from app.funding.payments import queries, services
from app.funding.payments.domain import carry_over as rules
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.requests import PaymentKind
from app.funding.payments.models import CarryOver
from app.funding.payments.queries.debts import list_open_claims
from app.funding.reports.queries.acceptance import load_reported_costs
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.money import format_kronor, sum_by_key

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


def carry_unused_money(session: Session, actor: Actor, initiative: Initiative) -> None:
    """Recompute each year's unused money from the accepted reports, and store the difference as new carry-overs.

    Money that was already paid in advance is rebooked to the year that it moves to.
    """
    for year, extension in map_carrying_years(session, initiative).items():
        queries.lock_initiative(session, initiative)
        changes = _compute_changes(session, initiative, year)
        if not changes:
            continue
        today = clock.today()
        # The money moves at the end of its year, or on the day of the decision if that is later.
        dates = {"applies_on": max(date(year, 12, 31), extension.decided_on or today), "made_on": today}
        for key, ore in changes.items():
            session.add(CarryOver(application_id=extension.id, text=key.text, year=year, ore=ore, **dates))
        account = queries.get_account(session, initiative)  # with the new carry-overs
        if parts := rules.compute_following_advances(account, changes, extension.id):
            note = "Oförbrukade medel enligt beslutet om förlängning"
            services.add_payment(session, actor, initiative, PaymentKind.REBOOKED, parts, paid_on=today, note=note)
        total = sum(row.ore for row in list_carry_overs(session, initiative) if row.year == year)
        log_text = f"förde över sammanlagt {format_kronor(total)} från {year} till {year + 1} enligt förlängningen"
        services.record_account_change(session, actor, initiative, "carried", log_text)


def _compute_changes(session: Session, initiative: Initiative, year: int) -> dict[Key, int]:
    costs = load_reported_costs(session, initiative)
    account = queries.get_account(session, initiative)
    carried = sum_by_key((row.key, row.ore) for row in list_carry_overs(session, initiative) if row.year == year)
    # Nothing should be carried unless the whole year is reported and the initiative continues after it.
    unused = {}
    if costs.covers(year) and year < initiative.ends_on.year:
        claimed = sum(claim.years.get(year, 0) for claim in list_open_claims(session, initiative))
        unused = rules.compute_unused(account, year, reported=costs.reported, carried=carried, claimed=claimed)
    return rules.compute_carry_changes(account, unused, carried)
