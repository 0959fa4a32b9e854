"""Load an initiative's ``Account``: the granted, paid, reported and owed amounts on each of its budget lines.

An account is not stored. It is summed from the agreements, the office's entries, the payments and the reports.
The office may "move" money between lines, or "release" it to the funding budget. A "change" is a later application that
alters the grant. Its increases count once its agreement is signed, but its "cuts" count as soon as they are decided.

The office disallows costs line by line when it reviews a report. Release 1.0.0 stored a disallowed amount for each year
on a repayment claim instead. Those amounts are the "claimed costs", and they count until a review replaces them.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.queries.carry_overs import list_carry_overs
from app.funding.initiatives.domain import InitiativeState
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments.domain import account as rules
from app.funding.payments.domain import payment_plan
from app.funding.payments.domain.account import Account, GrantedPart, Key, LineAccount
from app.funding.payments.domain.early_end import compute_ceiling
from app.funding.payments.domain.payment_plan import Due
from app.funding.payments.models import Payment, PaymentPart
from app.funding.payments.queries import claimed_costs
from app.funding.payments.queries.entries import list_line_changes, list_waivers
from app.funding.reports.domain.acceptance import ClaimedCost, ReportedCosts, compute_accepted
from app.funding.reports.queries import acceptance, schedules
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.database import memo

_Sums = defaultdict[Key, Counter[str]]  # öre by budget line, and by the name of a field of ``LineAccount``


def lock_initiative(session: Session, initiative: Initiative) -> None:
    """Lock the initiative's row for a change to its money, and expire cached objects."""
    session.flush()
    session.execute(select(Initiative.id).where(Initiative.id == initiative.id).with_for_update())
    session.expire_all()


def get_account(session: Session, initiative: Initiative) -> Account:
    """Return an initiative's balances per budget line; memoized."""
    return memo.memoize(session, f"account {initiative.id}", lambda: _compute_account(session, initiative))


def _compute_account(session: Session, initiative: Initiative) -> Account:
    """Sum the budget and the payments by line, add the reported costs, and then the amounts by decision."""
    sums: _Sums = defaultdict(Counter)
    for line in grant_queries.list_granted_lines(session, initiative):
        sums[Key(line.text, line.year)]["agreed"] += line.ore
    signed_ids = initiative.application_ids
    unsigned_ids = _list_unsigned_change_ids(session, signed_ids)
    _add_moves_and_releases(session, initiative, sums)
    parts, has_claimed_costs = _add_payments(session, initiative, sums)
    _apply_unsigned_cuts(sums, _sum_decided_lines(session, unsigned_ids))

    costs = acceptance.load_reported_costs(session, initiative)
    claimed: list[ClaimedCost] = []
    if has_claimed_costs:
        paid = {key: amounts["paid"] for key, amounts in sums.items()}
        costs, claimed = claimed_costs.add_claimed_costs(session, initiative, costs, paid)
    for line_key, ore in costs.reported.items():  # a cost may be reported on a line that has no money
        sums[Key(*line_key)]["reported"] = ore

    lines = _build_lines(initiative, sums, costs)
    decided = _sum_decided_lines(session, signed_ids[1:])  # the changes after the first decision
    grants = _load_remaining_grants(session, initiative, unsigned_ids)
    # Of a Counter, unary plus keeps the increases, and unary minus keeps the cuts as positive amounts.
    return Account(lines, grants, parts, raised=+decided, lowered=-decided, claimed_costs=claimed)


def _add_moves_and_releases(session: Session, initiative: Initiative, sums: _Sums) -> None:
    for change in list_line_changes(session, initiative):
        if change.struck_on:
            continue
        if change.target is None:
            sums[change.key]["released"] += change.ore
        else:
            sums[change.key]["moved"] -= change.ore
            sums[Key(change.target, change.year)]["moved"] += change.ore
    # A later agreement's budget includes the earlier moves, which must not count twice.
    for line_key, ore in grant_queries.sum_signed_moves(session, initiative).items():
        sums[Key(*line_key)]["moved"] -= ore


def _add_payments(session: Session, initiative: Initiative, sums: _Sums) -> tuple[list[GrantedPart], bool]:
    """Add the payments and waivers. Return the payments' parts, and whether a claim from 1.0.0 disallows costs."""
    parts = []
    has_claimed_costs = False
    claims_disallow = claimed_costs.select_whether_any(initiative).label("claims_disallow")
    for row in session.execute(
        select(PaymentPart, Payment.paid_on, claims_disallow)
        .join(Payment)
        .where(Payment.initiative_id == initiative.id, Payment.struck_on.is_(None))
        .order_by(PaymentPart.id)
    ):
        part = row.PaymentPart
        sums[part.key]["paid" if row.paid_on else "approved"] += part.ore
        parts.append(GrantedPart(part.key, part.application_id, part.ore))
        has_claimed_costs = row.claims_disallow  # the same on every row; selected here to save a query
    if parts:  # only paid money can be waived
        for waiver in list_waivers(session, initiative):
            sums[waiver.key]["waived"] += 0 if waiver.struck_on else waiver.ore
    return parts, has_claimed_costs


def _build_lines(initiative: Initiative, sums: _Sums, costs: ReportedCosts) -> list[LineAccount]:
    """Build the lines that have any amount, oldest year first."""
    # ``payments_missing`` means that the amounts paid before an import or upgrade have not been entered.
    last_unknown_year = clock.today().year if initiative.payments_missing else 0
    lines = []
    for key in sorted(sums, key=lambda key: key.year):
        if any(sums[key].values()):
            accepted = costs.get_accepted(key)
            line = LineAccount(
                key,
                disallowed=costs.disallowed.get(key, 0),
                used=accepted if costs.is_final else None,
                accepted_for_year=accepted if costs.covers(key.year) else None,
                unknown=key.year <= last_unknown_year,
                **sums[key],
            )
            lines.append(replace(line, ceiling=_find_ceiling(initiative, line)))
    return lines


def list_claimed_costs(session: Session, initiative: Initiative) -> Sequence[ClaimedCost]:
    """List the costs that claims from 1.0.0 disallow, unless the review of a report has replaced them."""
    if not session.scalar(select(claimed_costs.select_whether_any(initiative))):
        return ()
    return get_account(session, initiative).claimed_costs


def _find_ceiling(initiative: Initiative, line: LineAccount) -> int | None:
    """Return the most that may be paid on a line of an initiative that has ended early, or None for no limit."""
    if agreed := initiative.agreed_ends_on:  # set only when the initiative was ended early
        return compute_ceiling(line, starts_on=initiative.starts_on, last_day=initiative.ends_on, agreed_ends_on=agreed)
    # Earlier releases ended an initiative without asking for its last day. Nothing is paid while that is missing.
    lacks_last_day = initiative.state is InitiativeState.ENDED and clock.today() < initiative.ends_on
    return 0 if lacks_last_day and line.used is None else None


def _list_unsigned_change_ids(session: Session, signed_ids: Sequence[int]) -> list[int]:
    """Return the changes that the board has granted and that wait for their agreement."""
    changes = agreement_queries.list_changes_under_way(session, signed_ids)
    # While an agreement is being signed, its change is in the budget before the application has its new state.
    return [change.id for change in changes if change.awaits_agreement and change.id not in signed_ids]


def _sum_decided_lines(session: Session, change_ids: Sequence[int]) -> Counter[tuple[int, Key]]:
    """Sum the increases and cuts that are decided on these changes, by (application id, line)."""
    ore_by_line: Counter[tuple[int, Key]] = Counter()
    for application_id in change_ids:
        if decision := ruling_queries.find_decision_in_effect(session, application_id):
            for line in decision.lines:
                ore_by_line[decision.application_id, Key(line.text, line.year)] += line.ore
    return ore_by_line


def _apply_unsigned_cuts(sums: Mapping[Key, Counter[str]], decided: Counter[tuple[int, Key]]) -> None:
    """Add the cuts of unsigned changes to ``sums``.

    A change may cut one line in order to raise another. Since the increase does not count yet, cutting money that is
    already paid would show as a debt. So the paid part of a cut is held back, up to the total of the increases.
    """
    increases = (+decided).total()
    for (_, key), cut in (-decided).items():
        if line := sums.get(key):  # a cut on an unknown line only lowers its year's total
            unpaid = max(line["agreed"] + line["moved"] - line["released"] - line["paid"], 0)
            held_back = min(max(cut - unpaid, 0), increases)
            increases -= held_back
            line["cut"] += cut - held_back


def _load_remaining_grants(
    session: Session, initiative: Initiative, unsigned_ids: Sequence[int]
) -> dict[tuple[int, int], int]:
    """Return the öre by (application id, year). An increase counts once it is signed (rule AGR), and a cut at once."""
    decided = {
        application_id: Counter(ruling_queries.sum_granted_by_year(session, [application_id]))
        for application_id in (*initiative.application_ids, *unsigned_ids)
    }
    for application_id in unsigned_ids:
        decided[application_id] = Counter({year: ore for year, ore in decided[application_id].items() if ore < 0})
    carried_away = Counter[int]()
    for row in list_carry_overs(session, initiative):
        decided[row.application_id][row.year + 1] += row.ore
        carried_away[row.year] -= row.ore
    # The money carried away is cut last, since it may include money that was granted after the extension.
    # It belongs to no decision, so its application id is 0.
    return rules.compute_remaining_grants([*decided.items(), (0, carried_away)])


def may_have_unrecorded_payments(session: Session, initiative: Initiative, balances: Account) -> bool:
    """Return whether payments may have been made outside Klubba. It is guessed unless ``payments_missing`` says."""
    if initiative.payments_missing is not None:
        return initiative.payments_missing
    return payment_plan.is_probably_paid_elsewhere(
        balances, compute_due_now(session, initiative, balances), clock.today()
    )


def map_reported_usage(session: Session, initiative: Initiative) -> dict[Key, int]:
    """Return each line's cost in the latest sent report, less refused costs, for the years that it fully covers.

    The refused costs are those of the latest accepted report, which may be an earlier one.
    """
    schedule = schedules.get_schedule(session, initiative)
    if not schedule.sent:
        return {}
    report = schedule.rows[max(schedule.sent)]
    account = get_account(session, initiative)
    return {
        Key(text, year): compute_accepted(ore, account.get_line(Key(text, year)).disallowed)
        for (text, year), ore in schedules.map_used_so_far(session, initiative).items()
        if report.final or date(year, 12, 31) <= report.ends_on
    }


def compute_due_now(session: Session, initiative: Initiative, balances: Account) -> Due:
    """Return the amount that the payment plan lets the owner request today."""
    plan = [(payment.due_on, payment.ore) for payment in grant_queries.list_planned_payments(session, initiative)]
    return payment_plan.compute_due(balances, plan, clock.today())


def get_account_version(session: Session, initiative: Initiative) -> int:
    """Return a counter that grows with each money entry, to detect a double submit."""
    return session.scalars(select(Initiative.account_version).filter_by(id=initiative.id)).one()
