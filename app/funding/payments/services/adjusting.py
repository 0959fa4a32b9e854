"""The office's own money entries: moves, earlier payments, claims and repayments."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.funding.agreements.domain import SignedAgreement
from app.funding.approvers.queries import find_unconfirmed
from app.funding.initiatives import queries as initiatives
from app.funding.payments import notifications, queries, services
from app.funding.payments.domain import PaymentKind, account_number, refuse_personal_numbers
from app.funding.payments.domain import account as rules
from app.funding.payments.domain.account import Account, Key
from app.funding.payments.models import LineChange, Payment, RepaymentClaim, Settlement, Strikable
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log
from app.kernel.mail.templating import render_email

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

_note = audit_log.Recorder("economy")


@dataclass(frozen=True, slots=True)
class Adjusting:
    """Who adjusts which initiative's money and why, and the account version they saw."""

    actor: Actor
    found: Initiative
    version: int
    note: str


@dataclass(frozen=True, slots=True)
class Claim:
    """What is to be paid back, by when, and to which account."""

    ore: int
    due_on: date
    giro_kind: str
    giro: str


def _open(session: Session, entry: Adjusting) -> Account:
    queries.lock(session, entry.found)
    if entry.version != queries.version(session, entry.found):
        raise DomainError("payment.changed")
    refuse_personal_numbers(note=entry.note)
    return queries.account(session, entry.found)


def _log(session: Session, entry: Adjusting, action: str, did: str) -> None:
    _note(session, entry.actor, entry.found, action, f"{did}: {entry.note}" if entry.note else did)


def _change(session: Session, entry: Adjusting, amounts: Mapping[Key, int], **more: Any) -> None:
    session.add_all(
        LineChange(
            initiative_id=entry.found.id,
            text=key.text,
            year=key.year,
            ore=ore,
            note=entry.note or "Slutreglering",
            made_on=clock.today(),
            made_by=entry.actor.name,
            **more,
        )
        for key, ore in amounts.items()
        if ore > 0
    )


def _refuse_while_signing(session: Session, found: Initiative) -> None:
    if queries.agreement_is_out(session, found):
        raise DomainError("payment.agreement_out")


def move(session: Session, entry: Adjusting, *, source: Key, target: Key, ore: int) -> None:
    """Move money between two costs of a year; raises DomainError beyond the limit (rule MOVE)."""
    money = _open(session, entry)
    _refuse_while_signing(session, entry.found)
    rules.check_move(money, source, target, ore, organisation.get_charter(session).move_percent)
    payment_id = None
    if parts := rules.rebooked(money, source, target, ore):
        kind, more = PaymentKind.REBOOKED, {"paid_on": clock.today(), "note": entry.note}
        payment_id = services.add_payment(session, entry.actor, entry.found, kind, parts, **more).id
    _change(session, entry, {source: ore}, target=target.text, payment_id=payment_id)
    what = f"{format_kronor(ore)} från {source} till {target}"
    _log(session, entry, "moved", f"flyttade {what}")
    email = render_email(
        "funding/payments/email/budget_moved.txt",
        initiative=entry.found,
        transfer=what,
        note=entry.note,
    )
    notifications.queue_to_owner(session, entry.found, email)


def release(session: Session, entry: Adjusting, *, amounts: Mapping[Key, int]) -> None:
    """Return unrequested money to the frame; raises DomainError on an invalid amount."""
    services.raise_first(rules.beyond_grant(_open(session, entry), amounts))
    _change(session, entry, amounts)
    total = format_kronor(sum(amounts.values()))
    _log(session, entry, "released", f"återförde {total} till ramen")
    email = render_email(
        "funding/payments/email/funds_released.txt",
        initiative=entry.found,
        amount=total,
        note=entry.note,
    )
    notifications.queue_to_owner(session, entry.found, email)


def _check_day(found: Initiative, day: date) -> None:
    if day > clock.today():
        raise DomainError("payment.future", field="day")
    if day < found.agreement_signed_on:  # rule AGR
        raise DomainError("payment.before_agreement", field="day", day=found.agreement_signed_on)


def enter_earlier(
    session: Session, entry: Adjusting, *, amounts: Mapping[Key, int], day: date
) -> Payment:
    """Record a payment made without a request in Klubba, so it cannot be requested again.

    It reaches no list and moves no money, which is why one person is enough.
    """
    money = _open(session, entry)
    services.raise_first(rules.beyond_grant(money, amounts))
    _check_day(entry.found, day)
    parts = rules.drawn(money, amounts)
    entry.found.payments_missing = False
    made = services.add_payment(
        session, entry.actor, entry.found, PaymentKind.EARLIER, parts, paid_on=day, note=entry.note
    )
    _log(
        session, entry, "earlier", f"registrerade att {format_kronor(made.ore)} betalades ut {day}"
    )
    return made


def nothing_earlier(session: Session, entry: Adjusting) -> None:
    """Record that nothing has been paid without a request in Klubba."""
    _open(session, entry)
    entry.found.payments_missing = False
    _log(session, entry, "nothing_earlier", "registrerade att inget har betalats ut tidigare")


def enter_repayment(
    session: Session, entry: Adjusting, *, amounts: Mapping[Key, int], day: date, to_frame: bool
) -> Payment:
    """Record a repayment; either the frame gets it or the initiative keeps it."""
    money, found = _open(session, entry), entry.found
    services.raise_first(rules.beyond_paid(money, amounts))
    _check_day(found, day)
    standing = (one for one in queries.payments(session, found) if not one.struck_on)
    paid = sum(one.ore for one in standing if one.paid_on and one.paid_on <= day)
    if sum(amounts.values()) > paid:
        raise DomainError("payment.before_paid", field="day", day=day, paid=format_kronor(paid))
    made = services.add_payment(
        session,
        entry.actor,
        found,
        PaymentKind.REPAID,
        rules.repaid(money, amounts),
        paid_on=day,
        note=entry.note,
        claim_id=next((one.id for one in queries.claims(session, found)), None),
    )
    if to_frame:
        back = rules.releasable(queries.account(session, found), amounts)
        _change(session, entry, back, payment_id=made.id)
    total = format_kronor(-made.ore)
    _log(session, entry, "repaid", f"registrerade att {total} betalades tillbaka {day}")
    email = render_email(
        "funding/payments/email/repayment_received.txt",
        initiative=entry.found,
        amount=total,
        note=entry.note,
    )
    notifications.queue_to_owner(session, entry.found, email)
    return made


def claim_back(session: Session, entry: Adjusting, *, claim: Claim) -> None:
    """Ask the owner to pay money back (rule BACK); raises DomainError on amount, day or account."""
    _claim(session, entry, _open(session, entry), claim)


def _claim(session: Session, entry: Adjusting, money: Account, claim: Claim) -> None:
    if queries.claims(session, entry.found):
        raise DomainError("payment.claim_open")
    if not 0 < claim.ore <= money.paid:
        raise DomainError("payment.claim_amount", field="amount", paid=format_kronor(money.paid))
    if claim.due_on <= clock.today():
        raise DomainError("payment.claim_day", field="day")
    made = RepaymentClaim(
        initiative_id=entry.found.id,
        ore=claim.ore,
        giro=account_number(claim.giro_kind, claim.giro),
        note=entry.note,
        made_on=clock.today(),
        due_on=claim.due_on,
    )
    send_claim(session, entry.actor, entry.found, made)


def send_claim(
    session: Session, actor: Actor | None, initiative: Initiative, claim: RepaymentClaim
) -> None:
    """Save a new claim, register it in the case and mail it to the owner."""
    session.add(claim)
    sentence = f"begärde tillbaka {format_kronor(claim.ore)} senast {claim.due_on}"
    _note(session, actor, initiative, "claimed", ": ".join(filter(None, [sentence, claim.note])))
    title, text = "Begäran om återbetalning", notifications.format_claim(claim)
    services.register_letter(session, actor, initiative, title, text)
    email = render_email("funding/payments/email/claim.txt", initiative=initiative, claim=claim)
    notifications.queue_to_owner(session, initiative, email)


def settle(session: Session, entry: Adjusting, *, claim: Claim | None) -> None:
    """Settle an initiative's money against its final report (rule BACK).

    What is left to request on one line is set off against what is owed on another.
    What was never paid goes back to the frame now, and what is claimed when it has come.
    """
    money = _open(session, entry)
    report = queries.unsettled(session).get(entry.found)
    if report is None:
        raise DomainError("payment.not_final")
    if money.unknown:
        raise DomainError("payment.unknown")
    if any(one.approved for one in money.lines):
        raise DomainError("payment.under_way")
    session.add(Settlement(report_version_id=report, made_on=clock.today()))
    if parts := rules.set_off(money):
        more = {"paid_on": clock.today(), "note": "Kvittning vid slutreglering"}
        services.add_payment(session, entry.actor, entry.found, PaymentKind.REBOOKED, parts, **more)
        offset = f"{format_kronor(min(money.owed, money.left))} som fanns kvar att rekvirera"
        _note(session, entry.actor, entry.found, "set_off", f"kvittade {offset}")
        told = f"{offset} har räknats av från det som inte har använts."
        entry, money = replace(entry, note=f"{entry.note} {told}".strip()), money.paying(parts)
        if not claim:
            email = render_email(
                "funding/payments/email/settled.txt", initiative=entry.found, text=told
            )
            notifications.queue_to_owner(session, entry.found, email)
    spare = rules.releasable(money, {one.key: one.spare for one in money.lines})
    _change(session, entry, spare)
    did = f"slutreglerade insatsen och återförde {format_kronor(sum(spare.values()))} till ramen"
    _log(session, entry, "settled", did)
    if claim:
        _claim(session, entry, money, claim)
    if money.left:
        email = render_email(
            "funding/payments/email/balance_left.txt", initiative=entry.found, ore=money.left
        )
        notifications.queue_to_owner(session, entry.found, email)


def ask_to_strike(session: Session, entry: Adjusting, *, row: Payment) -> None:
    """Ask a second person to void a payment, which frees its money again (rule PAY)."""
    _open(session, entry)
    row.doubted_by_id, row.doubt = entry.actor.person_id, entry.note
    _log(session, entry, "doubted", f"begärde att posten {_named(row)} makuleras")
    notifications.queue_void_request(session, row, requester=entry.actor.name, entry=_named(row))


def let_stand(session: Session, entry: Adjusting, *, row: Payment) -> None:
    """Keep a payment that somebody asked to have voided."""
    _open(session, entry)
    row.doubted_by_id, row.doubt = None, ""
    _log(session, entry, "kept", f"lät posten {_named(row)} stå kvar")


def _named(row: Strikable) -> str:
    return f"{row.name.lower()} på {format_kronor(abs(row.ore))}"


def strike(session: Session, entry: Adjusting, *, row: Strikable) -> None:
    """Void one of the office's entries; it stays visible but no longer counts.

    Raises:
        DomainError: for a payment unless another person has asked for it; when it is needed.
    """
    before, found = _open(session, entry), entry.found
    if isinstance(row, Payment):
        if row.doubted_by_id in {None, entry.actor.person_id}:
            raise DomainError("payment.same_striker")
        if entry.actor.person_id in initiatives.access(session, found).owner_side:
            raise DomainError("payment.own")
        unconfirmed = find_unconfirmed(session)
        if entry.actor.person_id in unconfirmed:
            raise DomainError("approvers.unconfirmed")
        if entry.actor.person_id in unconfirmed.get(row.doubted_by_id or 0, ()):
            raise DomainError("payment.same_striker")
    elif isinstance(row, LineChange) and row.target:
        _refuse_while_signing(session, found)
    row.struck_on = clock.today()
    if isinstance(row, LineChange) and row.target and row.payment_id:
        session.get_one(Payment, row.payment_id).struck_on = row.struck_on
    for change in queries.line_changes(session, found):
        if isinstance(row, Payment) and change.payment_id == row.id:
            change.struck_on = change.struck_on or row.struck_on
    percent = organisation.get_charter(session).move_percent
    rules.check_struck(before, queries.account(session, found), percent)
    what = _named(row)
    _log(session, entry, "struck", f"makulerade posten {what}")
    email = render_email(
        "funding/payments/email/entry_voided.txt",
        initiative=entry.found,
        entry=what,
        note=entry.note,
    )
    notifications.queue_to_owner(session, entry.found, email)


def follow_decision(session: Session, case_id: int) -> None:
    """Void the office's releases that no longer fit after a § has lowered a grant."""
    for initiative in queries.lowered(session, case_id):
        # No actor: the last person to attest did not do this.
        give_way(session, None, initiative)


def follow_agreement(session: Session, actor: Actor, signed: SignedAgreement) -> None:
    """Void releases that no longer fit, and rebook advances, when an agreement is signed.

    A § may get its amounts after it was attested.
    """
    for found in filter(None, [initiatives.initiative_of(session, signed.application_id)]):
        give_way(session, actor, found)
        queries.lock(session, found)
        if parts := rules.advances_moved(queries.account(session, found), signed.application_id):
            more = {"paid_on": clock.today(), "note": "Omfördelning enligt styrelsens beslut"}
            services.add_payment(session, actor, found, PaymentKind.REBOOKED, parts, **more)
            _note(session, actor, found, "rebooked", "lät förskottet följa styrelsens omfördelning")


def give_way(session: Session, actor: Actor | None, found: Initiative) -> None:
    """Void the office's releases in years where a board decision has overruled them."""
    if not queries.line_changes(session, found):
        return
    queries.lock(session, found)
    years = rules.overruled(queries.account(session, found))
    for one in queries.line_changes(session, found):
        # Moves stay: a change already includes them.
        if one.year in years and not (one.struck_on or one.target):
            one.struck_on = clock.today()
            did = f"lät styrelsens beslut ersätta {one.name.lower()} på {format_kronor(one.ore)}"
            _note(session, actor, found, "struck", did)
