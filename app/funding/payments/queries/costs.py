"""Read a grant's balance from the ledger, adjusted by its budget lines.

The ledger has one ``Entry`` for each event, such as a reported cost (``Stage.USED``) or a waived debt, with amounts by
year. That misses two things that only show line by line: costs beyond a line's budget, which are not paid, and
"groundless" waivers, whose debt has since been repaid or covered by a larger grant. The grant's pages and the finance
reports add both with ``add_line_facts``.
"""

from collections.abc import Callable, Iterator, Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain.balance import Balance, compute_balance
from app.funding.ledger.domain.entries import Entry, Ledger, Stage
from app.funding.ledger.queries import build_initiative_activity, read_initiative
from app.funding.payments.domain.account import LineAccount
from app.funding.payments.queries.balances import get_account
from app.funding.payments.queries.debts import map_groundless_waivers
from app.funding.reports.domain.acceptance import compute_accepted
from app.kernel.database import db


def read_balance(session: Session, initiative: Initiative, day: date = date.max) -> Balance:
    """Return a grant's balance now, or at the end of an earlier day."""
    entries = read_initiative(session, initiative, reports=True).history
    ledger = Ledger.on(add_line_facts(session, entries, lambda _: True), as_of=None)  # None means now
    return compute_balance(ledger, build_initiative_activity(initiative), day)


def add_line_facts(session: Session, entries: Sequence[Entry], is_wanted: Callable[[Entry], bool]) -> list[Entry]:
    """Return the entries with their overspent lines noted, followed by entries that reverse groundless waivers.

    That needs the grant's account, which is expensive to load. So only the current entries (``counts_on(None)``) that
    pass ``is_wanted`` are adjusted.
    """
    completed = list(entries)
    waivers = {}  # one entry for each grant and year, as a template for the reversals
    for index, entry in enumerate(entries):
        # With only one line, the year's total already shows any overspending.
        if entry.stage is Stage.USED and entry.has_several_lines and entry.counts_on(None) and is_wanted(entry):
            overspent = _list_overspent_lines(session, _get_initiative(session, entry), entry.year)
            # A line that is only short of what was released from it has kept its budget.
            names = tuple(line.key.text for line, ore in overspent if ore > line.released)
            completed[index] = entry._replace(beyond_lines=sum(ore for _, ore in overspent), overspent_lines=names)
        elif entry.stage is Stage.WAIVED and entry.counts_on(None) and is_wanted(entry):
            waivers[entry.activity, entry.year] = entry
    for waiver in waivers.values():
        completed += _reverse_groundless_waivers(session, waiver)
    return completed


def _get_initiative(session: Session, entry: Entry) -> Initiative:
    return session.get_one(Initiative, db.require(entry.activity).initiative_id)


def _list_overspent_lines(session: Session, initiative: Initiative, year: int) -> list[tuple[LineAccount, int]]:
    """List a year's lines that have accepted cost beyond their budgets, with that cost."""
    if initiative.is_own:  # the association's own project has no granted lines
        return []
    overspent = []
    for line in get_account(session, initiative).list_year_lines(year):
        # ``in_force`` is the line's granted amount, less what has been released to the funding budget.
        ore = compute_accepted(line.reported, line.disallowed) - max(line.in_force, 0)
        if ore > 0:
            overspent.append((line, ore))
    return overspent


def _reverse_groundless_waivers(session: Session, waiver: Entry) -> Iterator[Entry]:
    """Yield negative entries that cancel the groundless part of the waivers for the same grant and year."""
    for key, ore in map_groundless_waivers(session, _get_initiative(session, waiver)).items():
        if key.year == waiver.year:
            yield waiver._replace(ore=-ore)
