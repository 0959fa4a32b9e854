"""What happens to an initiative's money when one of its decisions is revised."""

from collections import Counter
from collections.abc import Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.agreements import services as agreement_services
from app.funding.payments import notifications, queries, services
from app.funding.payments.domain import account as rules
from app.funding.payments.domain.debt import OpenClaim
from app.funding.payments.domain.repayment_claims import revise_claims, sum_claimed_by_year
from app.funding.payments.domain.requests import REQUEST_MACHINE, TIME_TO_REPAY, RequestEvent, RequestState
from app.funding.payments.domain.vat import Transfer, carry_over_vat, compute_added_vat, compute_vat_rates, sum_paid
from app.funding.payments.models import ClaimYear, LineChange, RepaymentClaim
from app.funding.payments.queries.debts import list_open_claims
from app.funding.payments.services import adjustments, waivers
from app.funding.reports.notifications import queue_to_owner
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log
from app.kernel.mail.templates import render_email

if TYPE_CHECKING:
    from app.funding.agreements.models import Agreement
    from app.funding.applications.domain.grant_changes import Line
    from app.funding.initiatives.models import Initiative

_transition = audit_log.Transitioner(REQUEST_MACHINE)


def cut_agreement(
    session: Session, actor: Actor | None, initiative: Initiative, agreement: Agreement, cuts: Mapping[Line, int]
) -> None:
    """Lower the lines of a signed agreement; ``cuts`` replace those of any earlier revision."""
    earlier_cuts = Counter(agreement.cuts_by_line)
    agreement_services.set_cuts(session, agreement, {})
    allocated = rules.allocate_cuts(queries.get_account(session, initiative), cuts)
    new_cuts = Counter[tuple[str, int]](dict(allocated.items()))
    agreement_services.set_cuts(session, agreement, new_cuts)
    offset_cuts_against_releases(session, actor, initiative, new_cuts - earlier_cuts, agreement.application.decided_on)


def offset_cuts_against_releases(
    session: Session, actor: Actor | None, initiative: Initiative, cuts: Counter[Line], decided_on: date | None
) -> None:
    """Subtract earlier releases from ``cuts`` in place, and strike those releases.

    What remains of a release is added again as a new row. Without this, the frame would get the
    same money back twice.
    """
    for release in reversed(queries.list_line_changes(session, initiative)):
        overlap = min(cuts[release.key], release.ore)
        if release.target or release.struck_on or not overlap:
            continue
        cuts[release.key] -= overlap
        release.struck_on, release.overruled_on = clock.today(), decided_on
        if overlap < release.ore:
            session.add(
                LineChange(
                    initiative_id=initiative.id,
                    text=release.text,
                    year=release.year,
                    ore=release.ore - overlap,
                    payment_id=release.payment_id,
                    note=release.note,
                    made_on=max(release.made_on, decided_on or date.min),
                    entered_on=clock.today(),
                    made_by=release.made_by,
                )
            )
        log_text = f"minskade återföringen till ramen med {format_kronor(overlap)}: beslutet är ändrat"
        services.record_account_change(session, actor, initiative, "struck", log_text)


def adjust_money_after_revision(
    session: Session, actor: Actor | None, initiative: Initiative, *, before: rules.Account, cause: str
) -> None:
    """Stop approved payments that no longer fit, and let claims and waivers follow what is paid above the grant."""
    reason = f"Beslutet om medel är ändrat. Grund för ändringen: {cause}."
    adjustments.void_overruled_releases(session, actor, initiative)
    _stop_payments(session, actor, initiative, reason)
    waivers.lower_groundless_waivers(session, initiative)
    _update_claim(session, actor, initiative, before, reason)
    services.record_account_change(
        session, actor, initiative, "revised", f"räknade om beloppen efter ändrat beslut ({cause})"
    )


def _stop_payments(session: Session, actor: Actor | None, initiative: Initiative, reason: str) -> None:
    """Stop unlisted approved payments that no longer fit, and e-mail the payees.

    The latest goes first. One on a payment list may be paid already, so the office decides about
    it.
    """
    for request in queries.list_requests(session, initiative):
        payment = request.payment
        if request.state is not RequestState.APPROVED or payment is None or payment.listed:
            continue
        if not queries.check_request(session, request):
            continue
        _transition(session, actor, request, RequestEvent.STOP, f"stoppade utbetalningen: {reason}")
        request.remark, payment.struck_on = reason, clock.today()
        title = f"Rekvisition {request.number} är stoppad"
        services.register_outgoing_text(session, actor, initiative, title, reason, [(request, "remark")])
        email = render_email(
            "funding/payments/email/request_stopped.txt", initiative=initiative, request=request, cause=reason
        )
        notifications.queue_to_payees(session, request, email)


def _compute_vat(
    payments: Sequence[Transfer], before: rules.Account, claims: Sequence[OpenClaim], years: Mapping[int, int]
) -> tuple[int, int]:
    """Return the moms that a new claim keeps of those it replaces, and the moms on what each year grows by."""
    rates = compute_vat_rates(payments)
    old = sum_claimed_by_year(claims, before)
    if not all(claim.years for claim in claims):  # from before claims had years
        claims = [OpenClaim(claims[0].claim_id, old.total(), old, sum(claim.vat_ore for claim in claims))]
    old_vat = carry_over_vat(claims, years, rates)
    new_vat = compute_added_vat(Counter(years) - old, rates)
    return old_vat, max(min(new_vat, sum_paid(payments).vat_ore - old_vat), 0)


def _update_claim(
    session: Session, actor: Actor | None, initiative: Initiative, before: rules.Account, reason: str
) -> None:
    """Void and reissue the open claim if the amount owed changed; e-mail the owner."""
    open_claims = queries.list_outstanding_claims(session, initiative)
    remainders = list_open_claims(session, initiative)
    years = revise_claims(remainders, before, queries.get_account(session, initiative))
    if years is None:
        return
    ore = sum(years.values())
    today = clock.today()
    vat_ore, added_vat = _compute_vat(queries.list_payments(session, initiative), before, remainders, years)
    for claim in open_claims:
        amount = claim.amount_words
        claim.struck_on = today
        services.record_account_change(
            session, actor, initiative, "struck", f"makulerade återkravet på {amount}: {reason}"
        )
        title = "Återkravet är makulerat"
        text = f"Återkravet på {amount} gäller inte längre. {reason}"
        services.register_outgoing_text(session, actor, initiative, title, text, [(claim, "")])
        email = render_email("funding/payments/email/claim_voided.txt", initiative=initiative, text=text)
        queue_to_owner(session, initiative, email)
    if ore:
        disallowed = open_claims[0].unpaid_disallowed if open_claims else {}
        new_claim = RepaymentClaim(
            initiative_id=initiative.id,
            ore=ore,
            vat_ore=vat_ore + added_vat or None,
            giro=queries.get_association_giro(session),
            note=f"{reason} Momsen är beräknad i proportion till det utbetalda." if added_vat else reason,
            made_on=today,
            due_on=today + TIME_TO_REPAY,
            years=[
                ClaimYear(
                    year=year,
                    ore=part,
                    disallowed_ore=None if disallowed is None else min(disallowed.get(year, 0), part),
                    is_in_doubt=any(
                        old.is_in_doubt for claim in open_claims for old in claim.years if old.year == year
                    ),
                )
                for year, part in years.items()
            ],
        )
        adjustments.send_claim(session, actor, initiative, new_claim)
