"""The office's own money entries: moves, earlier payments, claims and repayments."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from itertools import combinations
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.outgoing.services import check_typed_text
from app.documents.files.services import Source
from app.funding.agreements.domain.terms import SignedAgreement
from app.funding.approvers.queries import find_unconfirmed
from app.funding.initiatives import queries as initiatives
from app.funding.payments import notifications, queries, services
from app.funding.payments.domain import account as rules
from app.funding.payments.domain import requests
from app.funding.payments.domain.account import Account, Key
from app.funding.payments.domain.debt import Debt, split_repaid_vat, split_repayment, validate_repaid_lines
from app.funding.payments.domain.requests import DEFINITE_ENTRY_WORDS, WITH_ASSOCIATION, PaymentKind
from app.funding.payments.domain.vat import format_with_vat, validate_returned_vat
from app.funding.payments.models import (
    ClaimYear,
    LineChange,
    Payment,
    RepaymentClaim,
    Settlement,
    VoidableEntry,
    Waiver,
)
from app.funding.payments.queries import debts
from app.funding.payments.queries.participants import map_barred_confirmers
from app.funding.payments.services.carry_over import carry_unused_money
from app.funding.payments.services.requests import return_request
from app.funding.payments.services.waivers import lower_groundless_waivers, lower_waivers
from app.funding.reports import services as report_services
from app.funding.reports.notifications import queue_to_owner
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.mail.templates import render_email, render_text
from app.kernel.text.swedish import capfirst

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


@dataclass(frozen=True, slots=True)
class Adjustment:
    """Who adjusts which initiative's money and why, and the account version they saw."""

    actor: Actor
    initiative: Initiative
    version: int
    note: str


@dataclass(frozen=True, slots=True)
class Claim:
    """What is to be paid back, by when, and to which account. Without a year it follows what is owed."""

    ore: int
    due_on: date
    giro_kind: str
    giro: str
    year: int | None = None
    vat_ore: int = 0  # on top of ``ore``
    may_exceed_debt: bool = False  # the office has confirmed that it claims more than is owed


def lock_and_load_account(session: Session, adjustment: Adjustment) -> Account:
    """Lock and load the account; refuse a stale version, and check the note, which the owner gets."""
    queries.lock_initiative(session, adjustment.initiative)
    if adjustment.version != queries.get_account_version(session, adjustment.initiative):
        raise DomainError("payment.changed")
    check_typed_text(session, adjustment.initiative, note=adjustment.note)
    return queries.get_account(session, adjustment.initiative)


def _log_adjustment(session: Session, adjustment: Adjustment, action: str, log_text: str) -> None:
    if adjustment.note:
        log_text += f": {adjustment.note}"
    services.record_account_change(session, adjustment.actor, adjustment.initiative, action, log_text)


def _refuse_repeat(adjustment: Adjustment, day: date, amounts: Mapping[Any, int], rows: Iterable[Any]) -> None:
    """Refuse the day, amounts and voucher or note of an entry among ``rows``. One entry may be several rows."""
    stored = []
    for row in rows:
        is_same_note = row.note.casefold().split() == adjustment.note.casefold().split()
        if is_same_note and not row.struck_on and getattr(row, "paid_on", row.made_on) == day:
            stored.append(_map_amounts(row))
    runs = (stored[start:end] for start, end in combinations(range(len(stored) + 1), 2))
    if +Counter(amounts) in (sum(run, Counter[Any]()) for run in runs):
        raise DomainError("payment.twice", field="note", day=day)


def _map_amounts(row: VoidableEntry) -> Counter[Any]:
    """Return the öre by line. Claims and waivers are entered without a line."""
    if isinstance(row, Payment):
        return Counter(sum_by_key((part.key, abs(part.ore)) for part in row.parts))
    return Counter({row.key if isinstance(row, LineChange) else None: row.ore})


def _add_line_changes(
    session: Session, adjustment: Adjustment, amounts: Mapping[Key, int], **columns: Any
) -> list[LineChange]:
    changes = [
        LineChange(
            initiative_id=adjustment.initiative.id,
            text=key.text,
            year=key.year,
            ore=ore,
            note=adjustment.note or "Slutreglering",
            made_on=clock.today(),
            made_by=adjustment.actor.name,
            **columns,
        )
        for key, ore in amounts.items()
        if ore > 0
    ]
    session.add_all(changes)
    return changes


def _require_no_offered_agreement(session: Session, initiative: Initiative) -> None:
    if queries.has_offered_change_agreement(session, initiative):
        raise DomainError("payment.agreement_out")


def move_between_lines(session: Session, entry: Adjustment, *, source: Key, target: Key, ore: int) -> None:
    """Move money between two costs of a year and e-mail the owner (rule MOVE).

    Paid money that follows the move is rebooked, and a waiver that it replaces is lowered. Raises
    DomainError beyond the limit, or while a change's agreement awaits signing.
    """
    account = lock_and_load_account(session, entry)
    _require_no_offered_agreement(session, entry.initiative)
    changes = queries.list_line_changes(session, entry.initiative)
    _refuse_repeat(entry, clock.today(), {source: ore}, (row for row in changes if row.target == target.text))
    rules.validate_move(account, source, target, ore, settings_queries.get_charter(session).move_percent)
    waivers_lost = rules.compute_waivers_lost(account, source, target, ore)
    payment_id = None
    if parts := rules.compute_rebooking(account, source, target, ore):
        kind, columns = PaymentKind.REBOOKED, {"paid_on": clock.today(), "note": entry.note}
        payment_id = services.add_payment(session, entry.actor, entry.initiative, kind, parts, **columns).id
    _add_line_changes(session, entry, {source: ore}, target=target.text, payment_id=payment_id)
    move_text = f"{format_kronor(ore)} från {source} till {target}"
    _log_adjustment(session, entry, "moved", f"flyttade {move_text}")
    email = render_email(
        "funding/payments/email/budget_moved.txt",
        initiative=entry.initiative,
        transfer=move_text,
        ore=ore,
        note=entry.note,
    )
    queue_to_owner(session, entry.initiative, email)
    lower_waivers(session, entry.initiative, waivers_lost)


def release_to_frame(session: Session, adjustment: Adjustment, *, amounts: Mapping[Key, int]) -> None:
    """Return unrequested money to the frame, and e-mail the owner.

    Raises DomainError on an invalid amount.
    """
    services.raise_first(rules.check_within_grant(lock_and_load_account(session, adjustment), amounts))
    changes = queries.list_line_changes(session, adjustment.initiative)
    _refuse_repeat(adjustment, clock.today(), amounts, (row for row in changes if not (row.target or row.payment_id)))
    _add_line_changes(session, adjustment, amounts)
    total = format_kronor(sum(amounts.values()))
    _log_adjustment(session, adjustment, "released", f"återförde {total} till ramen")
    email = render_email(
        "funding/payments/email/funds_released.txt",
        initiative=adjustment.initiative,
        amount=total,
        note=adjustment.note,
    )
    queue_to_owner(session, adjustment.initiative, email)


def validate_payment_day(initiative: Initiative, day: date) -> None:
    """Refuse a date in the future, or before the agreement was signed (rule AGR)."""
    if day > clock.today():
        raise DomainError("payment.future", field="day")
    if day < initiative.grant.signed_on:  # rule AGR
        raise DomainError("payment.before_agreement", field="day", day=initiative.grant.signed_on)


def _mark_payments_known(initiative: Initiative) -> None:
    if initiative.payments_missing:
        initiative.payments_known_on = clock.today()
    initiative.payments_missing = False


def record_earlier_payment(
    session: Session, adjustment: Adjustment, *, amounts: Mapping[Key, int], day: date, vat_ore: int = 0
) -> Payment:
    """Record a payment made without a request in Klubba, so it cannot be requested again.

    It reaches no list and moves no money, which is why one person is enough.
    """
    account = lock_and_load_account(session, adjustment)
    payments = queries.list_payments(session, adjustment.initiative)
    _refuse_repeat(adjustment, day, amounts, (row for row in payments if row.kind is PaymentKind.EARLIER))
    for row in payments:
        if row.approved_request and row.is_movable and row.paid_on == day and _map_amounts(row) == Counter(amounts):
            raise DomainError("payment.requested", field="day", name=row.name.lower())
    services.raise_first(rules.check_within_grant(account, amounts))
    validate_payment_day(adjustment.initiative, day)
    requests.validate_vat(vat_ore, sum(amounts.values()))
    parts = rules.allocate_to_grants(account, amounts)
    _mark_payments_known(adjustment.initiative)
    payment = services.add_payment(
        session,
        adjustment.actor,
        adjustment.initiative,
        PaymentKind.EARLIER,
        parts,
        paid_on=day,
        note=adjustment.note,
        entered_vat_ore=vat_ore or None,
    )
    total = format_with_vat(payment.ore, vat_ore)
    _log_adjustment(session, adjustment, "earlier", f"registrerade att {total} betalades ut {day}")
    return payment


def record_no_earlier_payments(session: Session, adjustment: Adjustment) -> None:
    """Record that nothing has been paid without a request in Klubba."""
    lock_and_load_account(session, adjustment)
    _mark_payments_known(adjustment.initiative)
    _log_adjustment(session, adjustment, "nothing_earlier", "registrerade att inget har betalats ut tidigare")


def record_repayment(
    session: Session, adjustment: Adjustment, *, amounts: Mapping[Key, int], day: date, to_frame: bool, vat_ore: int = 0
) -> Payment:
    """Record a repayment, for the frame or for the initiative, and e-mail the owner.

    One that covers several claims is stored as one payment for each; the first is returned.
    """
    account, initiative = lock_and_load_account(session, adjustment), adjustment.initiative
    payments = queries.list_payments(session, initiative)
    _refuse_repeat(adjustment, day, amounts, (row for row in payments if row.kind is PaymentKind.REPAID))
    services.raise_first(rules.check_repayable(account, amounts))
    validate_payment_day(initiative, day)
    claims = debts.list_open_claims(session, initiative)
    validate_returned_vat(vat_ore, sum(amounts.values()), payments, claims)
    repayments = []
    validate_repaid_lines(Debt(account, claims), amounts)
    shares = split_repayment(amounts, claims)
    for (claim_id, share), vat in zip(shares.items(), split_repaid_vat(vat_ore, list(shares), claims), strict=True):
        parts = rules.allocate_repayment(queries.get_account(session, initiative), share)
        columns = {"paid_on": day, "note": adjustment.note, "claim_id": claim_id, "entered_vat_ore": -vat or None}
        with services.keeping_returns_backed(session, initiative):
            repaid = services.add_payment(session, adjustment.actor, initiative, PaymentKind.REPAID, parts, **columns)
        repayments.append(repaid)
        if to_frame:
            releasable = rules.compute_releasable(queries.get_account(session, initiative), share)
            _add_line_changes(session, adjustment, releasable, payment_id=repaid.id)
    total = format_with_vat(sum(amounts.values()), vat_ore)
    _log_adjustment(session, adjustment, "repaid", f"registrerade att {total} betalades tillbaka {day}")
    email = render_email(
        "funding/payments/email/repayment_received.txt",
        initiative=adjustment.initiative,
        amount=total,
        note=adjustment.note,
    )
    queue_to_owner(session, adjustment.initiative, email)
    return repayments[0]


def claim_repayment(session: Session, adjustment: Adjustment, *, claim: Claim) -> None:
    """Ask the owner to pay money back (rule BACK); raises DomainError on amount, day or account."""
    account = lock_and_load_account(session, adjustment)
    claims = queries.list_outstanding_claims(session, adjustment.initiative)
    same_year = [row for row in claims if not claim.year or claim.year in row.outstanding_by_year]
    _refuse_repeat(adjustment, clock.today(), {None: claim.ore}, same_year)
    _create_claim(session, adjustment, account, claim)


def _create_claim(
    session: Session,
    adjustment: Adjustment,
    account: Account,
    claim: Claim,
    changes: Sequence[LineChange] = (),
    *,
    settles: bool = False,
) -> None:
    """Validate a claim, then save, register and e-mail it. Several may be open, together for at most what is paid."""
    debt = Debt(account, debts.list_open_claims(session, adjustment.initiative))
    if debt.claimed and claim.ore > (most := max(account.paid - debt.claimed, 0)):
        amounts = {"claimed": format_kronor(debt.claimed), "most": format_kronor(most)}
        raise DomainError("payment.claim_open", field="amount", **amounts)
    if not 0 < claim.ore <= account.paid:
        raise DomainError("payment.claim_amount", field="amount", paid=format_kronor(account.paid))
    validate_returned_vat(claim.vat_ore, claim.ore, queries.list_payments(session, adjustment.initiative))
    if claim.due_on <= clock.today():
        raise DomainError("payment.claim_day", field="day")
    if claim.year:
        years = rules.allocate_claim_to_year(account, claim.ore, claim.year)
    else:
        years = rules.allocate_claim(debt.after_claims, claim.ore)
    repayment_claim = RepaymentClaim(
        initiative_id=adjustment.initiative.id,
        ore=claim.ore,
        vat_ore=claim.vat_ore or None,
        giro=requests.format_giro_account(claim.giro_kind, claim.giro),
        note=adjustment.note,
        made_on=clock.today(),
        due_on=claim.due_on,
        years=[ClaimYear(year=year, ore=ore, disallowed_ore=0) for year, ore in years.items()],
    )
    if claim.ore > (owed := debts.sum_unclaimed(session, adjustment.initiative)) and not claim.may_exceed_debt:
        amounts = {"owed": format_kronor(owed), "excess": format_kronor(claim.ore - owed)}
        raise DomainError("payment.claim_above_debt", field="may_exceed_debt", **amounts)
    calculation = debt.explain_claim(claim.ore) if settles else []
    send_claim(session, adjustment.actor, adjustment.initiative, repayment_claim, changes, calculation=calculation)


def send_claim(
    session: Session,
    actor: Actor | None,
    initiative: Initiative,
    claim: RepaymentClaim,
    changes: Sequence[LineChange] = (),
    *,
    calculation: Sequence[tuple[str, int]] = (),
) -> None:
    """Save a new claim, register it in the case and mail it to the owner. The ``changes`` have the same reason."""
    session.add(claim)
    log_text = f"begärde tillbaka {format_with_vat(claim.ore, claim.vat_ore or 0)} senast {claim.due_on}"
    services.record_account_change(
        session, actor, initiative, "claimed", ": ".join(filter(None, [log_text, claim.note]))
    )
    text = render_text("funding/payments/email/_claim.txt", claim=claim, calculation=calculation)
    sources: list[Source] = [(claim, "note"), *((change, "note") for change in changes if claim.note)]
    services.register_outgoing_text(session, actor, initiative, "Begäran om återbetalning", text, sources)
    email = render_email(
        "funding/payments/email/claim.txt", initiative=initiative, claim=claim, calculation=calculation
    )
    queue_to_owner(session, initiative, email)


def deduct_debt(session: Session, adjustment: Adjustment) -> None:
    """Count what is owed as paid on the lines that have money left, oldest year first, and e-mail the owner.

    A waiting request that no longer fits is returned to the owner.
    """
    lock_and_load_account(session, adjustment)
    initiative = adjustment.initiative
    debt = debts.get_debt(session, initiative)
    if not debt.deductible:
        raise DomainError("payment.nothing_to_deduct")
    parts = debt.list_set_off_parts()
    services.add_payment(session, adjustment.actor, initiative, PaymentKind.DEDUCTED, parts, paid_on=clock.today())
    _log_adjustment(session, adjustment, "set_off", f"räknade av {format_kronor(debt.deductible)}")
    years = [str(year) for year in sorted({part.key.year for part in parts if part.ore < 0})]
    email = render_email(
        "funding/payments/email/debt_deducted.txt",
        initiative=initiative,
        ore=debt.deductible,
        years=years,
        left=debt.net_left,
    )
    queue_to_owner(session, initiative, email)
    for row in queries.list_requests(session, initiative):
        if row.state in WITH_ASSOCIATION and queries.check_amounts(session, initiative, row.amounts, row):
            note = f"{format_kronor(debt.deductible)} har räknats av, så beloppet ryms inte längre. Sänk beloppet."
            return_request(session, actor=adjustment.actor, row=row, version=row.version_id, note=note)


def waive_debt(session: Session, adjustment: Adjustment, *, ore: int) -> None:
    """Let the owner keep money that is owed and not claimed, for a reason (rule BACK)."""
    lock_and_load_account(session, adjustment)
    _refuse_repeat(adjustment, clock.today(), {None: ore}, queries.list_waivers(session, adjustment.initiative))
    _add_waivers(session, adjustment, debts.get_debt(session, adjustment.initiative), ore)


def _add_waivers(session: Session, adjustment: Adjustment, debt: Debt, ore: int) -> None:
    if not 0 < ore <= debt.unclaimed:
        raise DomainError("payment.waiver_amount", field="amount", most=format_kronor(debt.unclaimed))
    if not adjustment.note.strip():
        raise DomainError("payment.waiver_reason", field="note")
    session.add_all(
        Waiver(
            initiative_id=adjustment.initiative.id,
            text=key.text,
            year=key.year,
            ore=share,
            note=adjustment.note,
            made_on=clock.today(),
            made_by=adjustment.actor.name,
        )
        for key, share in debt.allocate_unclaimed(ore).items()
    )
    _log_adjustment(session, replace(adjustment, note=""), "waived", f"efterskänkte {format_kronor(ore)}")
    email = render_email("funding/payments/email/debt_waived.txt", initiative=adjustment.initiative, ore=ore)
    queue_to_owner(session, adjustment.initiative, email)


def _account_for_debt(session: Session, adjustment: Adjustment, claim: Claim | None, *, waives: bool) -> None:
    """Waive what neither the open claims nor the new one cover, or refuse to leave it so."""
    debt = debts.get_debt(session, adjustment.initiative)
    rest = debt.unclaimed - (claim.ore if claim else 0)
    if rest > 0:
        if claim or not waives:
            raise DomainError("payment.unaccounted", amount=format_kronor(rest))
        _add_waivers(session, adjustment, debt, rest)


def settle_initiative(session: Session, adjustment: Adjustment, *, claim: Claim | None, waives: bool = False) -> None:
    """Settle money against the final report: set off, release and claim (rule BACK).

    What is left to request on one line is set off against what is owed on another. What was never
    paid goes back to the frame now, and what is claimed when it has been repaid. The owner is
    e-mailed about a set-off, a claim or a remaining balance.

    What is owed beyond the open claims must be covered by ``claim``, or else be waived, with the note as reason.
    """
    account = lock_and_load_account(session, adjustment)
    report_version_id = queries.map_unsettled_initiatives(session).get(adjustment.initiative)
    if report_version_id is None:
        raise DomainError("payment.not_final")
    if debts.awaits_extension(session, adjustment.initiative):
        raise DomainError("payment.awaits_extension")
    if account.unknown:
        raise DomainError("payment.unknown")
    services.raise_first(queries.check_costs_decided(session, adjustment.initiative, account))
    if any(line.approved for line in account.lines):
        raise DomainError("payment.under_way")
    debt = debts.get_debt_before_set_off(session, adjustment.initiative)
    _account_for_debt(session, adjustment, claim, waives=waives)
    session.add(Settlement(report_version_id=report_version_id, made_on=clock.today()))
    if debt.set_off:
        parts = debt.list_set_off_parts()
        columns = {"paid_on": clock.today(), "note": "Kvittning vid slutreglering"}
        services.add_payment(session, adjustment.actor, adjustment.initiative, PaymentKind.REBOOKED, parts, **columns)
        offset = f"{format_kronor(debt.set_off)} som fanns kvar att rekvirera"
        services.record_account_change(
            session, adjustment.actor, adjustment.initiative, "set_off", f"kvittade {offset}"
        )
        ground = "använts eller inte godtas" if account.disallowed else "använts"
        set_off_text = f"{offset} har räknats av från det som inte har {ground}."
        adjustment = replace(adjustment, note=f"{adjustment.note} {set_off_text}".strip())
        account = account.with_parts_paid(parts)
        if not claim:
            email = render_email(
                "funding/payments/email/settled.txt", initiative=adjustment.initiative, text=set_off_text
            )
            queue_to_owner(session, adjustment.initiative, email)
    spare = rules.compute_releasable(account, {line.key: line.spare for line in account.lines})
    changes = _add_line_changes(session, adjustment, spare)
    log_text = f"slutreglerade insatsen och återförde {format_kronor(sum(spare.values()))} till ramen"
    _log_adjustment(session, adjustment, "settled", log_text)
    if claim:
        _create_claim(session, adjustment, account, claim, changes, settles=True)
    if account.left:
        email = render_email(
            "funding/payments/email/balance_left.txt", initiative=adjustment.initiative, ore=account.left
        )
        queue_to_owner(session, adjustment.initiative, email)


def on_last_day_changed(session: Session, actor: Actor, initiative: Initiative) -> None:
    """Outdate open money forms and e-mail the owner, when an early end is made or taken back."""
    log_text = f"räknade om vad som kan betalas ut, med {initiative.ends_on} som sista dag"
    services.record_account_change(session, actor, initiative, "last_day", log_text)
    due_on = report_services.fit_final_deadline(session, initiative)
    email = render_email("funding/payments/email/last_day_changed.txt", initiative=initiative, report_due_on=due_on)
    queue_to_owner(session, initiative, email)


def request_voiding(session: Session, adjustment: Adjustment, *, row: Payment) -> None:
    """Ask a second person to void a payment, which frees its money again, or to make its proposed move (rule PAY)."""
    lock_and_load_account(session, adjustment)
    row.doubted_by_id, row.doubt = adjustment.actor.person_id, adjustment.note
    verb = "flyttas" if row.proposed_move else "makuleras"
    _log_adjustment(session, adjustment, "doubted", f"begärde att posten {_describe_entry(row)} {verb}")
    entry = _describe_entry(row) if row.request else _name_entry(row)
    notifications.queue_void_request(session, row, requester=adjustment.actor.name, entry=entry)


def require_second_person(session: Session, actor: Actor, payment: Payment) -> None:
    """Refuse a person who may not confirm that a payment is voided or moved (rule PAY)."""
    if payment.doubted_by_id is None:
        raise DomainError("payment.same_striker")
    if code := map_barred_confirmers(session, payment).get(actor.person_id):
        raise DomainError(code)
    unconfirmed = find_unconfirmed(session)
    if actor.person_id in unconfirmed:
        raise DomainError("approvers.unconfirmed")
    if actor.person_id in unconfirmed.get(payment.doubted_by_id, ()):
        raise DomainError("payment.same_striker")


def reject_voiding(session: Session, adjustment: Adjustment, *, row: Payment) -> None:
    """Keep a payment that somebody asked to have voided or moved."""
    lock_and_load_account(session, adjustment)
    row.doubted_by_id, row.doubt, row.proposed_move = None, "", None
    _log_adjustment(session, adjustment, "kept", f"lät posten {_describe_entry(row)} stå kvar")


def _describe_entry(entry: VoidableEntry) -> str:
    amount = entry.amount_words if isinstance(entry, Payment) else format_kronor(abs(entry.ore))
    return f"{entry.name.lower()} på {amount}"


def _name_entry(entry: VoidableEntry) -> str:
    """Return "återkravet på 2 500 kr". A claim is named by what remains of it, as on the pages."""
    amount = entry.amount_words if isinstance(entry, RepaymentClaim | Payment) else format_kronor(abs(entry.ore))
    return f"{DEFINITE_ENTRY_WORDS[entry.name]} på {amount}"


def _queue_voided(session: Session, adjustment: Adjustment, name: str) -> None:
    email = render_email(
        "funding/payments/email/entry_voided.txt",
        initiative=adjustment.initiative,
        entry=capfirst(name),
        note=adjustment.note,
    )
    queue_to_owner(session, adjustment.initiative, email)


def void_waivers(session: Session, adjustment: Adjustment) -> None:
    """Void all that is waived, with one e-mail to the owner. A waiver has an entry for each line that it covers."""
    lock_and_load_account(session, adjustment)
    waivers = [waiver for waiver in queries.list_waivers(session, adjustment.initiative) if not waiver.struck_on]
    if not waivers:
        raise DomainError("payment.changed")
    for waiver in waivers:
        waiver.struck_on = clock.today()
    name = f"eftergifterna på sammanlagt {format_kronor(sum(waiver.ore for waiver in waivers))}"
    _log_adjustment(session, adjustment, "struck", f"makulerade {name}")
    _queue_voided(session, adjustment, name)


def _list_lines_unused_since(session: Session, initiative: Initiative, row: VoidableEntry) -> set[Key]:
    """Return a repayment's lines from which nothing has been paid, moved or released since. Their debt can return."""
    if not isinstance(row, Payment) or row.kind not in {PaymentKind.REPAID, PaymentKind.DEDUCTED}:
        return set()
    later = (each for each in queries.list_payments(session, initiative) if each.id > row.id and not each.struck_on)
    paid = {part.key for payment in later for part in payment.parts if part.ore > 0}
    changes = queries.list_line_changes(session, initiative)
    changed = {each.key for each in changes if each.made_on >= row.made_on and not each.struck_on}
    return {part.key for part in row.parts} - paid - changed


def void_entry(session: Session, adjustment: Adjustment, *, row: VoidableEntry) -> None:
    """Void an office entry with its linked rows, and e-mail the owner.

    The entry stays visible but no longer counts.

    Raises:
        DomainError: for a payment unless another person has asked for it; when it is needed.
    """
    before, initiative = lock_and_load_account(session, adjustment), adjustment.initiative
    if isinstance(row, Payment):
        require_second_person(session, adjustment.actor, row)
    elif isinstance(row, LineChange) and row.target:
        _require_no_offered_agreement(session, initiative)
    name = _name_entry(row)
    with services.keeping_returns_backed(session, initiative):
        row.struck_on = clock.today()
        if isinstance(row, LineChange) and row.target and row.payment_id:
            session.get_one(Payment, row.payment_id).struck_on = row.struck_on
        for change in queries.list_line_changes(session, initiative):
            if isinstance(row, Payment) and change.payment_id == row.id:
                change.struck_on = change.struck_on or row.struck_on
        percent = settings_queries.get_charter(session).move_percent
        may_owe = _list_lines_unused_since(session, initiative, row)
        rules.validate_voiding(before, queries.get_account(session, initiative), percent, may_owe)
    _log_adjustment(session, adjustment, "struck", f"makulerade posten {_describe_entry(row)}")
    _queue_voided(session, adjustment, name)


def void_releases_after_decision(session: Session, case_id: int) -> None:
    """Void the office's releases that no longer fit after a § has lowered a grant."""
    for initiative in queries.list_lowered_initiatives(session, case_id):
        # No actor: the last person to attest did not do this.
        void_overruled_releases(session, None, initiative)


def on_agreement_signed(session: Session, actor: Actor, signed: SignedAgreement) -> None:
    """Void releases and waivers that no longer fit, and rebook advances, when an agreement is signed.

    A § may get its amounts after it was attested.
    """
    for initiative in filter(None, [initiatives.find_initiative_for_application(session, signed.application_id)]):
        void_overruled_releases(session, actor, initiative)
        queries.lock_initiative(session, initiative)
        if parts := rules.compute_advance_rebooking(queries.get_account(session, initiative), signed.application_id):
            columns = {"paid_on": clock.today(), "note": "Omfördelning enligt styrelsens beslut"}
            services.add_payment(session, actor, initiative, PaymentKind.REBOOKED, parts, **columns)
            services.record_account_change(
                session, actor, initiative, "rebooked", "lät förskottet följa styrelsens omfördelning"
            )
        carry_unused_money(session, actor, initiative)
        lower_groundless_waivers(session, initiative)


def on_signing_postponed(session: Session, signed: SignedAgreement) -> None:
    """Refuse to move the agreement's day past a payment, or the approval of an unpaid one (rule AGR)."""
    initiative = initiatives.find_initiative_for_application(session, signed.application_id)
    for row in queries.list_payments(session, initiative) if initiative else ():
        if not row.struck_on and (day := row.paid_on or row.made_on) < signed.signed_on:
            raise DomainError("payment.signed_later", field="signed_on", day=day)


def void_overruled_releases(session: Session, actor: Actor | None, initiative: Initiative) -> None:
    """Void the office's releases in years where a board decision has overruled them."""
    if not queries.list_line_changes(session, initiative):
        return
    queries.lock_initiative(session, initiative)
    years = rules.list_overruled_years(queries.get_account(session, initiative))
    for line_change in queries.list_line_changes(session, initiative):
        # Moves stay: a change already includes them.
        if line_change.year in years and not (line_change.struck_on or line_change.target):
            line_change.struck_on = clock.today()
            line_change.overruled_on = queries.find_last_ruling_day(session, initiative)
            log_text = f"lät styrelsens beslut ersätta {line_change.name.lower()} på {format_kronor(line_change.ore)}"
            services.record_account_change(session, actor, initiative, "struck", log_text)
