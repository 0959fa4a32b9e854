"""The figures exported to the national tools from books, budget and contributions."""

from datetime import date

from app.association.organisation.domain.bodies import PartyType
from app.finance.books.domain.lines import all_lines, build_member_line
from app.finance.books.domain.outcome import AccountPost, BookOutcome
from app.finance.budget.domain.plan import BudgetItem, BudgetPlan, BudgetState
from app.finance.ledger.domain.outlook import build_outlook
from app.finance.ledger.domain.rows import budget_entries
from app.funding.ledger.domain.entries import Ledger
from app.reporting.year_end.domain.exports import build_association_facts, build_scb_facts

LINES = all_lines([build_member_line(1, "Regionen"), build_member_line(2, "Norsjö"), build_member_line(3, "Malå")])
PARTIES = {"member-1": PartyType.REGION} | dict.fromkeys(("member-2", "member-3"), PartyType.MUNICIPALITY)


def books(*posts):
    booked = tuple(AccountPost(account, "", LINES[line], ore) for account, line, ore in posts)
    return BookOutcome(2024, date(2024, 12, 31), 1, compared=False, posts=booked)


def outlook(outcome, plan=None):
    entries = [*outcome.entries, *(budget_entries(plan, 2024) if plan else ())]
    return build_outlook(2024, Ledger(entries), LINES, outcome.ends_on, plan)


def map_nonzero_values(facts):
    return {key: fact.value for key, fact in facts.items() if fact.value}


def test_funds_are_those_decided_and_administration_is_all_but_the_initiatives():
    outcome = books(("3510", "state", 90), ("4010", "individual", 60), ("6010", "rent", 7))
    amounts = {BudgetItem("individual", "A", None): (70, 0, 0), BudgetItem("rent", "", None): (8, 0, 0)}
    plan = BudgetPlan(1, 2024, 1, BudgetState.ADOPTED, "§ 1", None, amounts, LINES)
    decided = {"state": 100, "member-1": 50, "member-2": 30, "member-3": 20}

    ore_by_key = map_nonzero_values(build_association_facts(outlook(outcome, plan), outcome, decided, PARTIES))

    assert [ore_by_key[f"from_{party}"] for party in ("state", "region", "municipalities")] == [100, 50, 50]
    assert (ore_by_key["administration_budget"], ore_by_key["administration_outcome"]) == (8, 7)


def test_funds_that_are_booked_in_one_sum_are_given_to_no_member():
    outcome = books(("3510", "state", 90), ("3520", "contributions", 10), ("1930", "cash", 130))
    assert map_nonzero_values(build_association_facts(outlook(outcome), outcome, {}, PARTIES)) == {
        "allotted": 100,
        "equity_opening": 30,
        "equity_closing": 130,
    }


def test_scb_gets_pensions_apart_and_the_boards_fees_among_the_staffs():
    outcome = books(("2211", "provisions", 5), ("2280", "provisions", 3), ("5010", "board", 2), ("6450", "board", 1))
    ore_by_key = map_nonzero_values(build_scb_facts(outcome, PARTIES))
    assert [ore_by_key[key] for key in ("pensions", "provisions", "personnel", "other_costs")] == [5, 3, 2, 1]


def test_eight_accounts_are_named_and_more_are_counted():
    def sources(account_count):
        outcome = books(*((str(1930 + n), "cash", 1) for n in range(account_count)))
        return {fact.source for fact in build_scb_facts(outcome, PARTIES).values()}

    assert "Bokfört på 1930, 1931, 1932, 1933, 1934, 1935, 1936 och 1937." in sources(8)
    assert "Bokfört på 9 konton från 1930 till 1938." in sources(9)
