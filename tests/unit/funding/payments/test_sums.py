"""The sums that the pages about payments show."""

from datetime import date

import pytest

from app.funding.payments.domain.account import Account, GrantedPart, Key, LineAccount
from app.funding.payments.domain.columns import sum_column
from app.funding.payments.models import Payment, PaymentList, PaymentRequest

STAFF = Key("Personal", 2017)
RENT = Key("Lokal", 2017)
NEXT = Key("Personal", 2018)


@pytest.mark.parametrize(
    ("column", "known", "partly_unknown"),
    [("agreed", 1000, 1000), ("used", 350, 350), ("paid", 320, None), ("free", 680, None)],
)
def test_a_column_is_summed_unless_it_depends_on_unknown_payments(column, known, partly_unknown):
    staff = LineAccount(STAFF, 800, paid=300, used=350)

    assert sum_column([staff, LineAccount(RENT, 200, paid=20)], column) == known
    assert sum_column([staff, LineAccount(RENT, 200, paid=20, unknown=True)], column) == partly_unknown


@pytest.mark.parametrize(("used", "overspent"), [(None, 0), (700, 0), (850, 0), (851, 1)])
def test_a_line_is_overspent_beyond_its_amount_after_moves(used, overspent):
    assert LineAccount(STAFF, 800, moved=50, used=used).overspent == overspent


@pytest.mark.parametrize(("decided", "years"), [(1000, []), (999, [2017])])
def test_a_year_is_lowered_when_the_decisions_leave_less_than_its_lines(decided, years):
    lines = [LineAccount(STAFF, 800, paid=100), LineAccount(RENT, 200), LineAccount(NEXT, 500)]

    assert Account(lines, {(1, 2017): decided, (1, 2018): 500}).lowered_years == years


def test_what_was_not_used_is_spare():
    lines = [LineAccount(STAFF, 800, paid=300, used=500), LineAccount(RENT, 200, used=150), LineAccount(NEXT, 500)]

    assert Account(lines, {}).spare == 350


def test_what_is_taken_from_a_decision_is_net_of_repayments():
    parts = [GrantedPart(STAFF, 1, 300), GrantedPart(RENT, 1, -50), GrantedPart(STAFF, 2, 70)]

    assert [Account([], {}, parts).sum_taken_from(decision) for decision in (1, 2, 3)] == [250, 70, 0]


def test_a_list_sums_what_is_not_voided_and_is_done_when_that_is_paid():
    day = date(2017, 3, 1)
    unpaid = Payment(request=PaymentRequest(vat_ore=100))
    paid = Payment(request=PaymentRequest(vat_ore=20), paid_on=day)
    voided = Payment(request=PaymentRequest(vat_ore=3), struck_on=day)
    listed = PaymentList(payments=[unpaid, paid, voided])
    assert (listed.gross_ore, listed.unpaid_gross_ore, listed.tag) == (120, 100, ("current", "Att betala"))

    unpaid.paid_on = day

    assert (listed.gross_ore, listed.unpaid_gross_ore, listed.tag) == (120, 0, ("done", "Klar"))
