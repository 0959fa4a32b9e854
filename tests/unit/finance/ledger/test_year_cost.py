"""A year's cost in seeded stories, against what each story knows to be true. Amounts are öre."""

import random
from dataclasses import replace
from datetime import date

import pytest

from app.finance.ledger.domain.reconciliation import Comparison, list_accruals, reconcile
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.ledger.domain.activities import build_funded_activity
from app.funding.ledger.domain.entries import Ending, Entry, Ledger, Stage
from app.funding.ledger.domain.year_cost import compute_year_cost
from tests.factories.statements import build_initiative_post, build_outcome, replace_nbsp

ACTIVITY = build_funded_activity("Bron", initiative_id=1, application_id=1, direction=InitiativeDirection.INDIVIDUAL)
GRANT, YEAR_END = 500, date(2027, 12, 31)
NOVEMBER, JANUARY, FEBRUARY, MARCH = date(2027, 11, 8), date(2028, 1, 8), date(2028, 2, 8), date(2028, 3, 8)
SEEDS = range(300)


def entry(stage, ore, day=date(2027, 3, 1), **facts):
    return Entry(stage, ACTIVITY, 2027, ore, day=day, known_on=day, **facts)


def claim(ore, disallowed, repayments=(), *, to_frame=False, day=date(2027, 10, 1), claim_id=1):
    yield entry(Stage.CLAIMED, ore, day, claim_id=claim_id, disallowed=disallowed)
    for repaid_on, repaid in repayments:
        yield entry(Stage.PAID, -repaid, repaid_on, claim_id=claim_id)
        if to_frame:
            yield entry(Stage.RETURNED, repaid, repaid_on, claim_id=claim_id)


def reports(*versions):
    """Yield the accepted (day, used, last day covered, any refused öre), each replaced by the next."""
    for place, (day, used, covers_to, *refused) in enumerate(versions, 1):
        endings = tuple(Ending(later, later) for later, *_ in versions[place:])
        yield entry(Stage.USED, used, day, covers_to=covers_to, disallowed=sum(refused), endings=endings)


def compute_cost(paid, *entries):
    ledger = Ledger.on([entry(Stage.GRANTED, GRANT), entry(Stage.PAID, paid), *entries], None)
    return compute_year_cost(ledger, 2027, ACTIVITY).ore


def list_ways_to_repay(dice, ore):
    first = dice.randint(0, ore)
    return [[(NOVEMBER, ore)], [(JANUARY, ore)], [(NOVEMBER, first), (MARCH, ore - first)]]


def test_the_cost_does_not_depend_on_the_day_of_repayment():
    for seed in SEEDS:
        dice = random.Random(seed)
        paid, used, ore = dice.randint(100, GRANT), dice.randint(0, 600), dice.randint(1, 100)
        disallowed, to_frame = dice.randint(0, ore), dice.random() < 0.5
        costs = {
            compute_cost(paid, *claim(ore, disallowed, way, to_frame=to_frame), *reports((FEBRUARY, used, YEAR_END)))
            for way in list_ways_to_repay(dice, dice.choice([ore, dice.randint(1, ore)]))
        }
        assert len(costs) == 1, seed


def test_a_claim_for_an_unused_advance_leaves_the_cost_at_what_is_used_of_the_remaining_grant():
    for seed in SEEDS:
        dice = random.Random(seed)
        paid, used, ore = dice.randint(100, GRANT), dice.randint(0, 600), dice.randint(1, 100)
        for way in [[], *list_ways_to_repay(dice, ore)]:
            for to_frame in (False, True):
                cost = compute_cost(paid, *claim(ore, 0, way, to_frame=to_frame), *reports((FEBRUARY, used, YEAR_END)))
                assert cost == min(used, GRANT - (ore if way and to_frame else 0)), seed


def test_a_disallowed_cost_is_deducted_once_whether_or_not_the_report_is_corrected():
    for seed in SEEDS:
        dice = random.Random(seed)
        allowed, disallowed, paid = dice.randint(200, 440), dice.randint(1, 60), dice.randint(100, GRANT)
        used, left_out = allowed + disallowed, dice.randint(1, disallowed)
        ore = disallowed + max(paid - used, 0)
        first, half_year = (FEBRUARY, used, YEAR_END, disallowed), date(2027, 6, 30)
        interim = [(date(2027, 8, 1), 100 + disallowed, half_year, disallowed), (NOVEMBER, 100, half_year)]
        histories = [
            [first],
            [first, (MARCH, allowed, YEAR_END)],
            [first, (MARCH, used - left_out, YEAR_END, disallowed - left_out)],
            [first, (MARCH, allowed, date(2028, 6, 30))],
            [*interim, (FEBRUARY, allowed, YEAR_END)],
        ]
        for way in [[], *list_ways_to_repay(dice, ore)]:
            claimed = list(claim(ore, 0, way, to_frame=dice.random() < 0.5))
            assert [compute_cost(paid, *claimed, *reports(*history)) for history in histories] == [allowed] * 5, seed


def test_a_correction_before_a_claim_does_not_count_as_leaving_its_cost_out():
    history = reports((JANUARY, 490, YEAR_END, 10), (FEBRUARY, 460, YEAR_END, 0))
    claims = [*claim(10, 0, [(NOVEMBER, 10)]), *claim(20, 20, day=MARCH, claim_id=2)]

    assert compute_cost(400, *claims, *history) == 440


def test_the_comparison_with_the_books_says_why_the_cost_is_less_than_what_is_used():
    def compare(used, *claims, booked=None):
        entries = [entry(Stage.GRANTED, GRANT), entry(Stage.PAID, GRANT), *claims, *reports((FEBRUARY, used, YEAR_END))]
        books = build_outcome(2027, build_initiative_post(1, booked)) if booked else build_outcome(2027, individual=5)
        (comparison,) = reconcile(books, entries).comparisons
        return comparison.verdict.text

    assert compare(900, booked=5) == "Stämmer med förbrukat inom det beviljade"
    assert compare(500, *claim(200, 200), booked=3) == "Stämmer med förbrukat efter återkrav"
    assert compare(500) == "Kan inte jämföras"


def test_an_accrual_remarks_on_overspending_and_on_payments_that_are_unknown():
    entries = [entry(Stage.GRANTED, GRANT), *reports((FEBRUARY, 900, YEAR_END))]
    moved_in = replace(ACTIVITY, payments_missing=True)

    (overspent,) = list_accruals(2027, [*entries, entry(Stage.PAID, 300)])
    (unknown,) = list_accruals(2027, [each._replace(activity=moved_in) for each in entries])

    assert overspent.accrued == 200
    assert replace_nbsp(overspent.remark) == "4 kr är förbrukat utöver det beviljade och ersätts inte."
    assert (unknown.accrued, unknown.remark) == (None, "Tidigare utbetalningar är inte registrerade.")


def test_a_claim_that_does_not_state_what_is_disallowed_counts_by_what_was_open_at_the_years_end():
    ways = [[], [(JANUARY, 100)], [(NOVEMBER, 30)]]

    costs = [compute_cost(GRANT, *claim(100, None, way), *reports((FEBRUARY, GRANT, YEAR_END))) for way in ways]

    assert costs == [400, 400, 430]


def test_the_comparison_with_the_books_says_why_the_cost_is_more_than_what_is_used():
    comparison = Comparison(ACTIVITY, booked=500, used=300, paid=500, cost=500)

    assert comparison.verdict.text == "Stämmer med förbrukat och efterskänkt"


def test_an_accrual_says_what_is_assumed_or_undecided_about_an_old_claim():
    entries = [entry(Stage.GRANTED, GRANT), entry(Stage.PAID, GRANT), *reports((FEBRUARY, GRANT, YEAR_END))]
    in_doubt = entry(Stage.CLAIMED, 200, NOVEMBER, claim_id=1, disallowed=200, is_in_doubt=True)

    (assumed,) = list_accruals(2027, [*entries, *claim(100, None)])
    (undecided,) = list_accruals(2027, [*entries, in_doubt])

    assert (assumed.cost, undecided.cost) == (400, None)
    assert replace_nbsp(assumed.remark) == (
        "1 kr av ett äldre återkrav antas gälla kostnader som inte godtas. Årets kostnad är 4 kr."
    )
    assert replace_nbsp(undecided.remark) == (
        "Preliminärt: ange på den senaste godkända rapporten om återkrävda kostnader på 2 kr ingår."
    )


def test_an_accrual_names_an_earlier_year_that_was_paid_but_not_reported():
    earlier = [entry(stage, GRANT, date(2026, 3, 1))._replace(year=2026) for stage in (Stage.GRANTED, Stage.PAID)]
    entries = [entry(Stage.GRANTED, GRANT), entry(Stage.PAID, GRANT), *reports((FEBRUARY, GRANT, YEAR_END))]

    (accrual,) = list_accruals(2027, [*earlier, *entries])

    assert accrual.remark == "Saldot för 2026 är inte inräknat: godkänd rapport saknas."


@pytest.mark.parametrize(("repayments", "cost"), [([], 500), ([(NOVEMBER, 30)], 500), ([(JANUARY, 30)], 470)])
def test_a_withdrawn_old_claim_lowers_the_cost_only_by_what_was_repaid_after_the_year(repayments, cost):
    claimed, *repaid = claim(100, None, repayments)
    withdrawn = claimed._replace(endings=(Ending(MARCH, MARCH),))

    assert compute_cost(GRANT, withdrawn, *repaid, *reports((FEBRUARY, GRANT, YEAR_END))) == cost
