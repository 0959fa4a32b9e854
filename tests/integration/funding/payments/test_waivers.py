"""A waived krona is kept once: it covers no cost twice, and is taken from nothing else."""

from datetime import date

import pytest

from app.finance.ledger.queries import list_accruals
from app.funding.payments import queries
from app.funding.payments.services import adjustments, waivers
from tests.factories.economy import KR, RENT, STAFF
from tests.integration.funding.payments.cashier import TODAY, Cashier, by_line
from tests.integration.funding.payments.test_debts import list_waived, regrant


def waive_a_cut(db_session, clock, rent, last_year=2017):
    """Staff has got 80 000 kr and is cut to 70 000 kr."""
    cashier = Cashier(db_session, clock, last_year)
    cashier.pay(staff=80_000, rent=rent)
    regrant(db_session, cashier.agreement.application, 70_000)
    cashier.adjust(adjustments.void_entry, row=queries.list_outstanding_claims(db_session)[0])
    cashier.adjust(adjustments.waive_debt, ore=10_000 * KR)
    return cashier


def move_to_staff(cashier):
    cashier.adjust(adjustments.move_between_lines, source=RENT, target=STAFF, ore=4_000 * KR)


def test_a_move_into_a_waived_line_replaces_the_waiver_and_leaves_the_debt(db_session, clock):
    cashier = waive_a_cut(db_session, clock, rent=20_000)
    cashier.accept_final_report(80_000, 15_000)
    assert (cashier.account.get_line(STAFF).overspent, cashier.account.owed) == (0, 5_000 * KR)

    move_to_staff(cashier)

    assert (list_waived(cashier), cashier.account.owed) == ([6_000], 5_000 * KR)
    assert cashier.account.get_line(STAFF).paid == 80_000 * KR
    (accrual,) = list_accruals(db_session, 2017)
    assert accrual.cost == 95_000 * KR


def test_a_move_of_unpaid_money_lowers_the_waiver_at_once(db_session, clock):
    cashier = waive_a_cut(db_session, clock, rent=5_000)

    with cashier.effects() as effects:
        move_to_staff(cashier)

    assert (list_waived(cashier), cashier.account.owed, cashier.account.left) == ([6_000], 0, 11_000 * KR)
    assert effects.mail[1:] == ["Ett belopp behöver inte längre efterskänkas"]


def test_a_move_does_not_turn_a_waiver_into_a_debt(db_session, clock):
    cashier = waive_a_cut(db_session, clock, rent=20_000)

    with cashier.refused("payment.move_waived"):
        move_to_staff(cashier)


def test_a_waiver_is_not_taken_from_next_years_planned_payment(db_session, clock):
    cashier = waive_a_cut(db_session, clock, rent=20_000, last_year=2018)
    clock.stop("2018-12-01T12:00")

    assert queries.compute_due_now(db_session, cashier.initiative, cashier.account).ore == 100_000 * KR


def test_a_waiver_is_not_taken_from_the_years_other_costs(db_session, clock):
    cashier = waive_a_cut(db_session, clock, rent=0)
    assert cashier.account.left == 20_000 * KR
    assert queries.map_committed_by_line(db_session, cashier.initiative) == {STAFF: 70_000 * KR}

    assert cashier.pay(rent=20_000).ore == 20_000 * KR


@pytest.mark.parametrize(("paid_vat", "claimed_vat"), [(20_000, [2_500, 3_750, 1_000]), (8_000, [1_000, 1_500, 400])])
def test_a_claim_after_a_revision_has_the_moms_that_was_paid(db_session, clock, paid_vat, claimed_vat):
    cashier = Cashier(db_session, clock)
    cashier.adjust(adjustments.record_earlier_payment, amounts=by_line(80_000), day=TODAY, vat_ore=paid_vat * KR)

    for granted, vat in zip((70_000, 65_000, 76_000), claimed_vat, strict=True):
        regrant(db_session, cashier.agreement.application, granted)

        (claim,) = queries.list_outstanding_claims(db_session)
        assert (claim.ore, claim.vat_ore) == ((80_000 - granted) * KR, vat * KR)
        assert ("Momsen är beräknad" in claim.note) == (granted < 76_000)


def test_a_late_claim_for_an_earlier_year_is_in_both_years_receivables(db_session, clock):
    cashier = Cashier(db_session, clock, 2018)
    cashier.pay(staff=50_000)
    clock.stop("2019-01-20T12:00")
    claim = adjustments.Claim(6_000 * KR, date(2019, 2, 20), "Bankgiro", "670-6600", may_exceed_debt=True)
    cashier.adjust(adjustments.claim_repayment, claim=claim)

    (first,), (second,) = (list_accruals(db_session, year) for year in (2017, 2018))

    assert (first.claimed, second.claimed, second.claimed_earlier) == (6_000 * KR, 0, 6_000 * KR)
    assert second.claimed_later == 6_000 * KR


def test_waivers_are_not_voided_twice(db_session, clock):
    cashier = waive_a_cut(db_session, clock, rent=0)
    cashier.adjust(adjustments.void_waivers)

    with cashier.refused("payment.changed"):
        cashier.adjust(adjustments.void_waivers)

    assert cashier.account.owed == 10_000 * KR


def test_only_the_latest_waiver_is_lowered_if_that_is_enough(db_session, clock):
    cashier = waive_a_cut(db_session, clock, rent=0)
    cashier.adjust(adjustments.void_waivers)
    for kronor in (7_000, 3_000):
        cashier.adjust(adjustments.waive_debt, ore=kronor * KR)

    waivers.lower_waivers(db_session, cashier.initiative, {STAFF: 1_000 * KR})

    assert list_waived(cashier) == [7_000, 2_000]
