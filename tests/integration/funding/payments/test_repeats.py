"""The same entry counts once, and nothing is repaid or claimed beyond what is paid."""

from datetime import date

import pytest

from app.finance.ledger.queries import list_accruals
from app.funding.agreements.services import correct_signing
from app.funding.payments import queries
from app.funding.payments.services import adjustments, requests
from tests.factories.economy import KR, RENT, STAFF
from tests.integration.funding.payments.cashier import TODAY, Cashier, by_line

CLAIM = adjustments.Claim(1000 * KR, date(2017, 5, 3), "Bankgiro", "670-6600", may_exceed_debt=True)


@pytest.fixture
def cashier(db_session, clock):
    return Cashier(db_session, clock)


@pytest.mark.parametrize(
    ("service", "values"),
    [
        (adjustments.record_earlier_payment, {"amounts": by_line(1000), "day": TODAY}),
        (adjustments.record_repayment, {"amounts": by_line(1000), "day": TODAY, "to_frame": True}),
        (adjustments.claim_repayment, {"claim": CLAIM}),
        (adjustments.release_to_frame, {"amounts": by_line(1000)}),
        (adjustments.move_between_lines, {"source": STAFF, "target": RENT, "ore": 1000 * KR}),
    ],
)
def test_an_entry_is_repeated_only_with_another_voucher(cashier, service, values):
    cashier.pay(staff=40_000)
    cashier.adjust(service, note="Ver 12", **values)

    with cashier.refused("payment.twice"):
        cashier.adjust(service, note="ver  12", **values)
    cashier.adjust(service, note="Ver 13", **values)


def test_halves_of_a_payment_share_their_voucher(cashier):
    cashier.pay(staff=1000)
    cashier.pay(rent=1000)
    cashier.pay(staff=1000, day=date(2017, 4, 2))

    assert cashier.account.paid == 3000 * KR


def test_a_paid_request_is_not_entered_as_an_earlier_payment(cashier):
    cashier.step(requests.mark_paid, cashier.approve(10_000), day=TODAY)

    with cashier.refused("payment.requested"):
        cashier.pay(staff=10_000)


def test_a_claimed_payment_is_undone_only_after_the_claim(cashier):
    request = cashier.step(requests.mark_paid, cashier.approve(), day=TODAY)
    claim = cashier.claim(5000)

    with cashier.refused("payment.claimed"):
        cashier.step(requests.mark_unpaid, request, note="Kom i retur")
    cashier.adjust(adjustments.void_entry, row=claim)
    cashier.step(requests.mark_unpaid, request, note="Kom i retur")

    assert cashier.account.paid == 0


def test_a_claimed_payment_is_not_voided(cashier):
    payment = cashier.pay(staff=10_000)
    cashier.claim(5000)
    cashier.adjust(adjustments.request_voiding, row=payment)

    with cashier.refused("payment.claimed"):
        cashier.adjust(adjustments.void_entry, actor=cashier.director, row=payment)


def test_a_stored_claim_beyond_the_payments_does_not_block_a_repayment(cashier):
    cashier.pay(staff=10_000)
    payment = cashier.pay(staff=30_000)
    cashier.claim(20_000)
    payment.struck_on = TODAY
    cashier.session.flush()

    cashier.adjust(adjustments.record_repayment, amounts=by_line(4000), day=TODAY, to_frame=False)

    assert queries.list_outstanding_claims(cashier.session)[0].outstanding == 16_000 * KR


def test_the_agreement_is_not_dated_after_a_payment(cashier):
    cashier.pay(staff=1000, day=date(2017, 4, 1))
    values = {"actor": cashier.clerk, "application_id": cashier.initiative.application_id}
    values |= {"filename": "", "content": b""}

    with cashier.refused("payment.signed_later"):
        correct_signing(cashier.session, signed_on=date(2017, 4, 2), **values)
    correct_signing(cashier.session, signed_on=date(2017, 4, 1), **values)

    assert cashier.agreement.signed_on == date(2017, 4, 1)


def test_an_overspent_line_is_named_after_a_release_from_another(cashier):
    cashier.pay(staff=40_000)
    cashier.release(staff=5000)
    cashier.accept_final_report(60_000, 20_900)

    remark = " ".join(list_accruals(cashier.session, 2017)[0].remark.split())

    assert f"900 kr är förbrukat utöver budgeten för {RENT.text}" in remark
    assert "återföring" not in remark
