"""An initiative's balances per budget line, and what is read from them."""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.queries.carrying import list_carry_overs
from app.funding.initiatives.domain import InitiativeState
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import granted as grant_queries
from app.funding.payments.domain import PaymentKind
from app.funding.payments.domain import account as rules
from app.funding.payments.domain.account import Account, Due, GrantedPart, Key, LineAccount
from app.funding.payments.domain.ending import compute_ceiling
from app.funding.payments.models import Payment, PaymentPart
from app.funding.payments.queries import claimed_costs
from app.funding.payments.queries.entries import list_line_changes, list_waivers
from app.funding.reports import queries as reports
from app.funding.reports.domain.acceptance import ClaimedCost, ReportedCosts, compute_accepted
from app.funding.reports.queries import acceptance
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.database import memo


def lock_initiative(session: Session, initiative: Initiative) -> None:
    """Lock the initiative's row for a change to its money, and expire cached objects."""
    session.flush()
    session.execute(select(Initiative.id).where(Initiative.id == initiative.id).with_for_update())
    session.expire_all()


def get_account(session: Session, initiative: Initiative) -> Account:
    """Return an initiative's balances per budget line; memoized."""
    return memo.memoize(session, f"account {initiative.id}", lambda: _compute_account(session, initiative))


def _compute_account(session: Session, initiative: Initiative) -> Account:
    sums: defaultdict[Key, Counter[str]] = defaultdict(Counter)
    for line in grant_queries.list_granted_lines(session, initiative):
        sums[Key(line.text, line.year)]["agreed"] += line.ore
    signed_ids = initiative.application_ids
    unsigned_ids = _list_unsigned_change_ids(session, signed_ids)
    for change in (line_change for line_change in list_line_changes(session, initiative) if not line_change.struck_on):
        if change.target is None:
            sums[change.key]["released"] += change.ore
        else:
            sums[change.key]["moved"] -= change.ore
            sums[Key(change.target, change.year)]["moved"] += change.ore
    for line_key, ore in grant_queries.sum_signed_moves(session, initiative).items():
        sums[Key(*line_key)]["moved"] -= ore
    parts = []
    has_claimed_costs = False
    claims_disallow = claimed_costs.select_whether_any(initiative).label("claims_disallow")
    for row in session.execute(
        select(PaymentPart, Payment.paid_on, Payment.kind, claims_disallow)
        .join(Payment)
        .where(Payment.initiative_id == initiative.id, Payment.struck_on.is_(None))
        .order_by(PaymentPart.id)
    ):
        part = row.PaymentPart
        sums[part.key]["paid" if row.paid_on else "approved"] += part.ore
        sums[part.key]["repaid"] -= part.ore if row.kind is PaymentKind.REPAID else 0
        parts.append(GrantedPart(part.key, part.application_id, part.ore))
        has_claimed_costs = row.claims_disallow
    for waiver in list_waivers(session, initiative) if parts else ():
        sums[waiver.key]["waived"] += 0 if waiver.struck_on else waiver.ore
    _apply_unsigned_cuts(sums, _sum_decided_lines(session, unsigned_ids))
    costs = acceptance.load_reported_costs(
        session, initiative, always=has_claimed_costs or bool(initiative.budgeted_from)
    )
    claimed: list[ClaimedCost] = []
    if has_claimed_costs:
        paid = {key: amounts["paid"] for key, amounts in sums.items()}
        costs, claimed = claimed_costs.add_claimed_costs(session, initiative, costs, paid)
    for line_key, ore in costs.reported.items():  # a cost may be reported on a line that has no money
        sums[Key(*line_key)]["reported"] = ore
    last_unknown = clock.today().year if initiative.payments_missing else 0
    lines = [
        _apply_costs(LineAccount(key, unknown=key.year <= last_unknown, **sums[key]), costs, initiative.budgeted_from)
        for key in sorted(sums, key=lambda key: key.year)
        if any(ore for name, ore in sums[key].items() if name != "repaid")
    ]
    lines = [replace(line, ceiling=_find_ceiling(initiative, line)) for line in lines]
    decided = _sum_decided_lines(session, signed_ids[1:])
    grants = _load_remaining_grants(session, initiative, unsigned_ids)
    return Account(lines, grants, parts, raised=+decided, lowered=-decided, claimed_costs=claimed)


def _apply_costs(line: LineAccount, costs: ReportedCosts, budgeted_from: int | None) -> LineAccount:
    accepted = costs.get_accepted(line.key)
    disallowed = costs.disallowed.get(line.key, 0)
    is_standing = budgeted_from is not None and budgeted_from <= line.key.year  # no final report will close the year
    return replace(
        line,
        disallowed=disallowed,
        used=accepted if costs.is_final else None,
        accepted_for_year=accepted if (disallowed or is_standing) and costs.covers(line.key.year) else None,
    )


def list_claimed_costs(session: Session, initiative: Initiative) -> Sequence[ClaimedCost]:
    """List the costs that claims disallow and that no statement has taken over."""
    if not session.scalar(select(claimed_costs.select_whether_any(initiative))):
        return ()
    return get_account(session, initiative).claimed_costs


def _find_ceiling(initiative: Initiative, line: LineAccount) -> int | None:
    if agreed := initiative.agreed_ends_on:
        return compute_ceiling(line, starts_on=initiative.starts_on, last_day=initiative.ends_on, agreed_ends_on=agreed)
    # Earlier versions ended an initiative without asking for its last day. Its money waits for that day.
    lacks_last_day = initiative.state is InitiativeState.ENDED and clock.today() < initiative.ends_on
    return 0 if lacks_last_day and line.used is None else None


def _list_unsigned_change_ids(session: Session, signed_ids: Sequence[int]) -> list[int]:
    """Return the changes that the board has granted and that wait for their agreement."""
    changes = agreement_queries.list_changes_under_way(session, signed_ids)
    # While an agreement is being signed, its change is in the budget before the application has its new state.
    return [change.id for change in changes if change.awaits_agreement and change.id not in signed_ids]


def _sum_decided_lines(session: Session, change_ids: Sequence[int]) -> Counter[tuple[int, Key]]:
    """Sum what the decisions on some changes add to or take from each line."""
    ore_by_line: Counter[tuple[int, Key]] = Counter()
    for decision in filter(
        None, (ruling_queries.find_decision_in_effect(session, application_id) for application_id in change_ids)
    ):
        for line in decision.lines:
            ore_by_line[decision.application_id, Key(line.text, line.year)] += line.ore
    return ore_by_line


def _apply_unsigned_cuts(sums: Mapping[Key, Counter[str]], decided: Counter[tuple[int, Key]]) -> None:
    """Add unsigned changes' cuts to ``sums``; an advance that only changes line or year is not owed."""
    raised = (+decided).total()
    for (_, key), ore in (-decided).items():
        if line := sums.get(key):  # a cut that names no line is felt in its year
            unpaid = line["agreed"] + line["moved"] - line["released"] - line["paid"]
            follows = min(max(ore - max(unpaid, 0), 0), raised)
            raised -= follows
            line["cut"] += ore - follows


def _load_remaining_grants(
    session: Session, initiative: Initiative, unsigned_ids: Sequence[int]
) -> dict[tuple[int, int], int]:
    """Return each decision's funding: increases count once signed (rule AGR), cuts at once."""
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
    # Last, since it may include money that was granted after the extension.
    return rules.compute_remaining_grants([*decided.items(), (0, carried_away)])


def may_have_unrecorded_payments(session: Session, initiative: Initiative, balances: Account) -> bool:
    """Return whether payments may be missing; the office's own statement takes precedence."""
    if initiative.payments_missing is not None:
        return initiative.payments_missing
    return rules.is_probably_paid_elsewhere(balances, compute_due_now(session, initiative, balances), clock.today())


def map_reported_usage(session: Session, initiative: Initiative) -> dict[Key, int]:
    """Return the öre per line of the latest report, for the years it fully covers, less what is not accepted.

    Until that report is accepted, the statement about the one before it stands.
    """
    schedule = reports.get_schedule(session, initiative)
    if not schedule.sent:
        return {}
    report = schedule.rows[max(schedule.sent)]
    account = get_account(session, initiative)
    return {
        Key(text, year): compute_accepted(ore, account.get_line(Key(text, year)).disallowed)
        for (text, year), ore in reports.map_used_so_far(session, initiative).items()
        if report.final or date(year, 12, 31) <= report.ends_on
    }


def compute_due_now(session: Session, initiative: Initiative, balances: Account) -> Due:
    """Return the amount that the payment plan lets the owner request today."""
    plan = [(payment.due_on, payment.ore) for payment in grant_queries.list_planned_payments(session, initiative)]
    return rules.compute_due(balances, plan, clock.today())


def find_next_payment_day(session: Session, initiative: Initiative, balances: Account) -> date | None:
    plan = [(payment.due_on, payment.ore) for payment in grant_queries.list_planned_payments(session, initiative)]
    return rules.find_next_payment_day(balances, plan, clock.today())


def get_account_version(session: Session, initiative: Initiative) -> int:
    """Return a counter that grows with each money entry, to detect a double submit."""
    return session.scalars(select(Initiative.account_version).filter_by(id=initiative.id)).one()
