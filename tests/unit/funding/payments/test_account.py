"""The arithmetic of an initiative's money."""

from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.funding.payments.domain import account as rules
from app.funding.payments.domain import payment_plan
from app.funding.payments.domain.account import Account, GrantedPart, Key, LineAccount
from app.funding.payments.domain.debt import Debt, OpenClaim, split_repayment, validate_repaid_lines
from app.funding.payments.domain.requests import (
    REQUEST_MACHINE,
    RequestEvent,
    RequestParticipants,
    RequestState,
    format_giro_account,
)
from app.kernel.core.errors import DomainError

STAFF, RENT, NEXT = Key("Personal", 2017), Key("Lokal", 2017), Key("Personal", 2018)


def account(decided=1000, moved=0, **staff) -> Account:
    lines = [LineAccount(STAFF, 800, -moved, **staff), LineAccount(RENT, 200, moved), LineAccount(NEXT, 500)]
    return Account(lines, {(1, 2017): decided, (1, 2018): 500})


@pytest.mark.parametrize(
    ("money_account", "amounts", "codes"),
    [
        (account(), {STAFF: 800, RENT: 200}, []),
        (account(), {STAFF: 801, RENT: 201}, ["over_line", "over_line"]),
        (account(paid=300, approved=200, released=100), {STAFF: 200}, []),
        (account(paid=300, approved=200, released=100), {STAFF: 201}, ["over_line"]),
        (account(moved=50), {RENT: 250}, []),
        (account(decided=900), {STAFF: 800, RENT: 101}, ["over_year"]),
        (account(paid=300, accepted_for_year=400), {STAFF: 100}, []),
        (account(paid=300, accepted_for_year=400), {STAFF: 101}, ["over_accepted"]),
        (account(), {Key("Resor", 2017): 1}, ["over_line"]),
        (account(), {STAFF: 5, RENT: -5}, ["negative"]),
        (account(), {STAFF: 0}, ["nothing"]),
    ],
)
def test_rule_pay_never_more_than_is_left(money_account, amounts, codes):
    errors = rules.check_payable(money_account, amounts)
    assert [error.code.removeprefix("payment.") for error in errors] == codes


@pytest.mark.parametrize(
    ("person", "codes"), [(1, ["payment.own"]), (2, ["payment.same_person"]), (3, ["payment.same_person"]), (4, [])]
)
def test_rule_pay_the_approver_has_had_nothing_to_do_with_it(person, codes):
    hands = RequestParticipants(person, frozenset({1}), writers=frozenset({2}), checked_by=3)
    assert REQUEST_MACHINE.blocking_reasons(RequestState.CHECKED, RequestEvent.APPROVE, hands) == codes


@pytest.mark.parametrize(
    ("paid", "used", "left_owed_spare"), [(500, 300, (0, 200, 300)), (500, 600, (100, 0, 200)), (500, 900, (300, 0, 0))]
)
def test_rule_back_the_final_report_says_where_each_krona_goes(paid, used, left_owed_spare):
    line = LineAccount(STAFF, 800, paid=paid, used=used)
    assert (line.left, line.owed, line.spare) == left_owed_spare


def test_the_frame_does_not_get_again_what_the_board_has_cut():
    assert rules.compute_releasable(account(decided=700), {STAFF: 800, RENT: 200}) == {STAFF: 700}


@pytest.mark.parametrize(
    ("money", "target", "ore", "code"),
    [
        (account(), RENT, 101, "move_limit"),
        (account(moved=60), RENT, 41, "move_limit"),
        (account(approved=790), RENT, 11, "move_amount"),
        (account(), RENT, -1, "move_amount"),
        (account(), NEXT, 1, "move_year"),
        (account(), STAFF, 1, "move_same"),
    ],
)
def test_rule_move_beyond_the_limit_is_the_boards(money, target, ore, code):
    with pytest.raises(DomainError, match=code):
        rules.validate_move(money, STAFF, target, ore, 10)


def test_rule_move_the_limit_is_reached_and_moving_back_is_always_allowed():
    rules.validate_move(account(moved=60), STAFF, RENT, 40, 10)
    rules.validate_move(account(moved=100), RENT, STAFF, 30, 0)
    with pytest.raises(DomainError, match="needed"):  # striking a move back would pass the limit
        rules.validate_voiding(account(moved=100), account(moved=200), 10)


def test_the_oldest_decision_pays_first_and_the_latest_is_repaid_first():
    grants = rules.compute_remaining_grants([(1, {2017: 600}), (2, {2017: -100}), (3, {2017: 500})])
    before = [GrantedPart(STAFF, 1, 400)]
    parts = rules.allocate_to_grants(Account([], grants, before), {STAFF: 300, RENT: 50})
    assert parts == [GrantedPart(STAFF, 1, 100), GrantedPart(STAFF, 3, 200), GrantedPart(RENT, 3, 50)]
    repaid_parts = rules.allocate_repayment(Account([], grants, before + parts), {STAFF: 250})
    assert repaid_parts == [GrantedPart(STAFF, 3, -200), GrantedPart(STAFF, 1, -50)]


def test_the_plan_is_offered_a_month_ahead_less_what_is_taken():
    spring, autumn = date(2017, 3, 31), date(2017, 9, 1)
    plan = [(spring, 600), (autumn, 400)]
    assert payment_plan.compute_due(account(), plan, date(2017, 2, 28)) == (0, None)
    assert payment_plan.compute_due(account(), plan, date(2017, 3, 1)) == (600, spring)
    assert payment_plan.compute_due(account(paid=700), plan, autumn) == (300, autumn)


@given(st.lists(st.integers(1, 10**9), min_size=1, max_size=6), st.integers(1, 10**9))
def test_what_is_suggested_adds_up_and_can_be_paid(granted, ore):
    lines = [LineAccount(Key(str(index), 2017), granted_ore) for index, granted_ore in enumerate(granted)]
    money = Account(lines, {(1, 2017): sum(granted)})
    amounts = rules.spread_over_lines(money, ore)
    assert sum(amounts.values()) == min(ore, sum(granted))
    assert rules.check_payable(money, amounts) == []


def test_an_account_is_read_as_typed_and_never_as_the_other_giro():
    assert format_giro_account("Bankgiro", "BG 670 6600") == "Bankgiro 670-6600"
    with pytest.raises(DomainError, match="other_giro"):
        format_giro_account("Bankgiro", "pg 670-6600")
    with pytest.raises(DomainError, match="bad_plusgiro"):
        format_giro_account("Plusgiro", "41563-7")


def test_a_cost_is_paid_by_the_paragraph_that_granted_it():
    lines = [LineAccount(STAFF, agreed=190), LineAccount(RENT, agreed=40)]
    account = Account(lines, {(1, STAFF.year): 180, (2, STAFF.year): 50}, raised={(2, STAFF): 50})

    parts = rules.allocate_to_grants(account, {STAFF: 190, RENT: 40})

    assert parts == [(STAFF, 1, 140), (STAFF, 2, 50), (RENT, 1, 40)]


def test_no_more_is_suggested_than_a_sent_report_says_was_used():
    lines = [LineAccount(STAFF, agreed=9000, paid=2000), LineAccount(RENT, agreed=1000)]
    account = Account(lines, {(1, STAFF.year): 10_000}).with_usage({STAFF: 5000})

    assert rules.spread_over_lines(account, 8000) == {STAFF: 3000, RENT: 1000}


@pytest.mark.parametrize("staff", [{"cut": 100}, {"used": 700}])
def test_what_a_year_has_lost_is_not_offered_from_the_next(staff):
    money, today = account(paid=300, **staff), date(2018, 1, 10)
    plan = [(date(2017, 2, 15), 1000), (date(2018, 2, 15), 300), (date(2018, 8, 15), 200)]
    due = payment_plan.compute_due(money, plan, today)
    assert rules.spread_over_lines(money, due.ore) == {STAFF: 400, RENT: 200}
    assert payment_plan.compute_ahead_of_plan(money, due, {STAFF: 400, NEXT: 100}) == {2018: 100}
    assert payment_plan.compute_due(money, plan, date(2018, 2, 1)).ore == 600 + 300


def test_rule_back_what_is_owed_is_counted_off_what_is_left():
    assert Debt(account(paid=800, used=750), []).net_left == 200 + 500 - 50
    assert Debt(account(paid=800, used=0), []).net_left == 0


@pytest.mark.parametrize(
    ("money", "cuts", "expected"),
    [
        (account(paid=800), {STAFF: 100}, {STAFF: 100}),
        (account(paid=750), {("Medfinansiering", 2017): 150}, {STAFF: 50, RENT: 100}),
        (account(paid=750), {("Medfinansiering", 2017): 400}, {STAFF: 200, RENT: 200}),
        (account(moved=50), {STAFF: 800, RENT: 200}, {STAFF: 750, RENT: 250}),
    ],
)
def test_a_cut_falls_on_its_own_line_or_else_on_what_is_not_paid(money, cuts, expected):
    assert rules.allocate_cuts(money, cuts) == expected


@pytest.mark.parametrize(
    ("claimed", "owed_before", "owed", "expected"),
    [(0, 0, 30, 30), (50, 0, 30, 50), (0, 30, 30, 0), (50, 30, 10, 30), (10, 30, 0, 0)],
)
def test_a_claim_changes_only_with_what_is_owed(claimed, owed_before, owed, expected):
    assert rules.revise_claim(claimed, owed_before, owed) == expected


def test_a_claim_covers_the_debts_of_its_year_in_the_order_of_the_lines():
    lines = [LineAccount(STAFF, 800, paid=800, used=700), LineAccount(RENT, 200, paid=200, used=150, disallowed=20)]

    debt = Debt(Account(lines, {(1, 2017): 1000}), [OpenClaim(1, 30, {2017: 30})])

    assert debt.claimed_by_line == {STAFF: 30}


def test_a_waived_advance_does_not_follow_a_change_to_another_line():
    lines = [LineAccount(STAFF, 700, paid=800, waived=60), LineAccount(RENT, 400)]
    money = Account(lines, {(1, 2017): 900, (2, 2017): 200}, [GrantedPart(STAFF, 1, 800)], {(2, RENT): 200})

    assert rules.compute_advance_rebooking(money, 2) == [GrantedPart(STAFF, 1, -40), GrantedPart(RENT, 1, 40)]


def test_an_advance_follows_a_change_although_a_disallowed_cost_on_its_line_is_waived():
    rent = LineAccount(RENT, 120, paid=200, reported=120, disallowed=120, accepted_for_year=0, waived=120)
    money = Account(
        [rent, LineAccount(NEXT, 580)],
        {(1, 2017): 120, (1, 2018): 500, (2, 2018): 80},
        [GrantedPart(RENT, 1, 200)],
        raised={(2, NEXT): 80},
        lowered={(2, RENT): 80},
    )

    assert rules.compute_advance_rebooking(money, 2) == [GrantedPart(RENT, 1, -80), GrantedPart(NEXT, 2, 80)]


def test_a_set_off_fills_the_year_of_an_overdraft_before_the_next():
    lines = [
        LineAccount(STAFF, 740, paid=800, used=240),
        LineAccount(RENT, 160, used=160),
        LineAccount(NEXT, 800, used=800),
    ]
    money = Account(lines, {(1, 2017): 900, (1, 2018): 800}, [GrantedPart(STAFF, 1, 800)])

    parts = rules.compute_set_off(money, {STAFF: 560})

    assert parts == [GrantedPart(STAFF, 1, -560), GrantedPart(RENT, 1, 160), GrantedPart(NEXT, 1, 400)]


def test_a_claim_is_derived_from_the_final_report_only_while_a_debt_is_unclaimed():
    owing = account(paid=800, used=750)

    assert Debt(owing, []).explain_claim(50)[-1] == ("Att återbetala", 50)
    assert Debt(owing, [OpenClaim(1, 50, {2017: 50})]).explain_claim(50) == []


def test_a_debt_of_another_year_does_not_stop_the_repayment_of_a_claim():
    lines = [LineAccount(STAFF, 800, paid=800, used=750), LineAccount(NEXT, 500, paid=500, used=500)]
    owing = Account(lines, {(1, 2017): 800, (1, 2018): 500})

    validate_repaid_lines(Debt(owing, [OpenClaim(1, 50, {2018: 50})]), {NEXT: 50})
    validate_repaid_lines(Debt(owing, [OpenClaim(1, 50, {2017: 0, 2018: 50})]), {NEXT: 50})  # its 2017 is repaid
    with pytest.raises(DomainError, match="repaid_line"):
        validate_repaid_lines(Debt(owing, [OpenClaim(1, 50, {2017: 50})]), {NEXT: 50})


def test_a_claim_over_two_years_covers_its_own_part_of_each():
    lines = [LineAccount(key, agreed=100, paid=100, used=0) for key in (STAFF, NEXT)]
    debt = Debt(Account(lines, {}), [OpenClaim(1, 70, {2017: 10, 2018: 60})])

    assert debt.allocate_unclaimed(debt.unclaimed) == {STAFF: 90, NEXT: 40}


def test_a_repayment_for_one_year_leaves_what_is_claimed_for_another():
    claims = [OpenClaim(1, 70, {2017: 10, 2018: 60}), OpenClaim(2, 50, {2017: 50})]

    assert split_repayment({STAFF: 60}, claims) == {1: {STAFF: 10}, 2: {STAFF: 50}}
    assert split_repayment({STAFF: 125}, claims) == {1: {STAFF: 70}, 2: {STAFF: 55}}


def test_a_claim_that_gets_none_of_a_repayment_does_not_stop_it():
    lines = [LineAccount(STAFF, 800, paid=800, used=750), LineAccount(NEXT, 500, paid=500, used=500)]
    claims = [OpenClaim(1, 20, {2017: 20}), OpenClaim(2, 30, {2018: 30})]
    debt = Debt(Account(lines, {(1, 2017): 800, (1, 2018): 500}), claims)

    validate_repaid_lines(debt, {NEXT: 30})

    assert split_repayment({NEXT: 30}, claims) == {2: {NEXT: 30}}
    with pytest.raises(DomainError, match="repaid_line"):  # one öre more reaches the claim for 2017
        validate_repaid_lines(debt, {NEXT: 31})
