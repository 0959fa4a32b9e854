"""The state tags of the budget's pages."""

from datetime import date

import pytest

from app.finance.budget.domain.consultation import Stance, choose_answer_tag
from app.finance.budget.domain.plan import STATE_TAGS, BudgetState
from app.finance.budget.models import Budget

DUE = date(2025, 10, 20)
LATER = date(2025, 10, 21)


@pytest.mark.parametrize(
    ("stance", "closed_on", "today", "tag"),
    [
        (Stance.OBJECTS, LATER, LATER, ("rejected", "Avstyrker")),
        (Stance.REMARKS, None, LATER, ("done", "Tillstyrker med synpunkter")),
        (None, LATER, LATER, ("skipped", "Svarade inte")),
        (None, None, LATER, ("late", "Har inte svarat")),
        (None, None, DUE, ("coming", "Har inte svarat")),
    ],
)
def test_a_member_is_late_after_the_last_day_until_the_consultation_closes(stance, closed_on, today, tag):
    assert choose_answer_tag(stance, due_on=DUE, closed_on=closed_on, today=today) == tag


def test_only_an_adopted_version_can_be_replaced():
    first = Budget(state=BudgetState.ADOPTED, decided_on=DUE)
    second = Budget(state=BudgetState.ADOPTED, decided_on=LATER)
    draft = Budget(state=BudgetState.DRAFT)

    assert first.choose_tag(second) == ("skipped", "Ersatt")
    assert second.choose_tag(second) == STATE_TAGS[BudgetState.ADOPTED]
    assert draft.choose_tag(second) == STATE_TAGS[BudgetState.DRAFT]
