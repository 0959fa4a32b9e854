"""What a revised decision does to releases, approved payments and claims."""

from datetime import date

import pytest

from app.funding.payments import queries
from app.funding.payments.domain.requests import RequestState
from app.funding.payments.services import adjustments, requests, revisions
from tests.factories.economy import KR, RENT, STAFF
from tests.integration.funding.payments.cashier import TODAY, Cashier

REASON = "Beslutet om medel är ändrat. Grund för ändringen: Rättelse 1."
RECALCULATED = ("economy.revised", "räknade om beloppen efter ändrat beslut (Rättelse 1)")


@pytest.fixture
def cashier(db_session, clock):
    return Cashier(db_session, clock)


def cut(cashier, kronor):
    revisions.cut_agreement(cashier.session, None, cashier.initiative, cashier.agreement, {STAFF: kronor * KR})


def revise(cashier, kronor):
    """Cut the line for staff, and return what the adjustment of the money left behind."""
    before = cashier.account
    cut(cashier, kronor)
    with cashier.effects() as effects:
        revisions.adjust_money_after_revision(
            cashier.session, None, cashier.initiative, before=before, cause="Rättelse 1"
        )
    return effects


def list_claims(cashier):
    return [claim.ore // KR for claim in queries.list_outstanding_claims(cashier.session)]


def test_a_cut_of_less_than_was_released_leaves_the_remainder_released(cashier):
    cashier.release(staff=10_000)

    with cashier.effects() as effects:
        cut(cashier, 4_000)

    line = cashier.account.get_line(STAFF)
    assert (line.granted, line.released, line.left) == (76_000 * KR, 6_000 * KR, 70_000 * KR)
    assert cashier.list_changes() == [("Personal", 10_000, None, False), ("Personal", 6_000, None, True)]
    assert effects.audit == [("economy.struck", "minskade återföringen till ramen med 4 000 kr: beslutet är ändrat")]


def test_a_cut_uses_up_the_latest_releases_of_its_line_and_no_move(cashier):
    cashier.release(staff=5_000, rent=1_000)
    cashier.release(staff=3_000)
    cashier.adjust(adjustments.move_between_lines, source=STAFF, target=RENT, ore=2_000 * KR)

    cut(cashier, 4_000)

    assert cashier.list_changes() == [
        ("Personal", 5_000, None, False),
        ("Lokal", 1_000, None, True),
        ("Personal", 3_000, None, False),
        ("Personal", 2_000, "Lokal", True),
        ("Personal", 4_000, None, True),
    ]


def test_a_voided_release_is_not_brought_back_by_a_cut(cashier):
    cashier.release(staff=10_000)
    cashier.adjust(adjustments.void_entry, row=queries.list_line_changes(cashier.session, cashier.initiative)[0])

    cut(cashier, 4_000)

    assert cashier.list_changes() == [("Personal", 10_000, None, False)]


def test_a_second_revision_replaces_the_first_and_offsets_only_what_it_adds(cashier):
    cashier.release(staff=60_000)
    cut(cashier, 45_000)

    cut(cashier, 50_000)

    line = cashier.account.get_line(STAFF)
    assert (line.granted, line.released) == (30_000 * KR, 10_000 * KR)


def test_a_revision_voids_a_release_that_no_longer_fits(cashier):
    cut(cashier, 30_000)
    cashier.release(staff=50_000)
    cashier.agreement.cuts = {"Personal": {"2017": 40_000 * KR}}

    effects = revise(cashier, 40_000)

    assert cashier.list_changes() == [("Personal", 50_000, None, False)]
    assert effects.audit == [
        ("economy.struck", "lät styrelsens beslut ersätta återföring till ramen på 50 000 kr"),
        RECALCULATED,
    ]


def test_the_latest_approved_payment_is_stopped_and_one_that_then_fits_is_kept(cashier):
    first, second = cashier.approve(30_000), cashier.approve(20_000)

    effects = revise(cashier, 40_000)

    assert (first.state, first.payment.struck_on) == (RequestState.APPROVED, None)
    assert (second.state, second.payment.struck_on, second.remark) == (RequestState.REFUSED, TODAY, REASON)
    assert effects.audit == [("payment_request.stop", f"stoppade utbetalningen: {REASON}"), RECALCULATED]
    assert effects.mail == [record.content for record in effects.records] == ["Rekvisition 2 är stoppad"]


def test_a_listed_or_paid_request_is_not_stopped(cashier):
    paid = cashier.step(requests.mark_paid, cashier.approve(5_000), day=TODAY)
    listed = cashier.approve(30_000)
    requests.create_payment_list(cashier.session, actor=cashier.clerk)

    effects = revise(cashier, 75_000)

    assert (paid.state, listed.state, effects.audit) == (RequestState.PAID, RequestState.APPROVED, [RECALCULATED])


def test_the_claim_is_replaced_only_when_what_is_owed_changes(cashier):
    cashier.pay(staff=70_000)

    effects = revise(cashier, 15_000)
    (claim,) = queries.list_outstanding_claims(cashier.session)
    assert (claim.ore, claim.due_on) == (5_000 * KR, date(2017, 5, 3))
    assert [action for action, _ in effects.audit] == ["economy.claimed", "economy.revised"]

    assert revise(cashier, 15_000).audit == [RECALCULATED]

    revise(cashier, 18_000)
    assert (claim.struck_on, list_claims(cashier)) == (TODAY, [8_000])

    effects = revise(cashier, 10_000)
    assert list_claims(cashier) == []
    assert effects.audit == [("economy.struck", f"makulerade återkravet på 8 000 kr: {REASON}"), RECALCULATED]
    assert effects.mail == [record.content for record in effects.records] == ["Återkravet är makulerat"]
