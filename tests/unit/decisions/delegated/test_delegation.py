"""What a decision outside a meeting has to say, and what it is called."""

from datetime import date

import pytest

from app.decisions.delegated.domain import DecisionKind, build_counter_name, check_decision, format_label
from app.kernel.core.errors import DomainError

TODAY = date(2017, 2, 15)
FULL = {
    "kind": DecisionKind.DELEGATED,
    "decided_on": TODAY,
    "heading": "Hyra av lokal",
    "clauses": ("hyra lokalen",),
    "ground": "Delegationsordningen punkt 3.2",
    "urgency": "",
}


def facts(**changes):
    return FULL | changes


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"heading": " "}, "heading"),
        ({"clauses": ()}, "clauses"),
        ({"ground": ""}, "ground"),
        ({"kind": DecisionKind.URGENT, "urgency": " "}, "urgency"),
        ({"kind": DecisionKind.URGENT, "urgency": "Kursen börjar", "ground": " "}, "ground"),
        ({"decided_on": date(2017, 2, 16)}, "decided_on"),
    ],
)
def test_a_decision_that_lacks_something_is_refused_on_its_field(changes, field):
    with pytest.raises(DomainError) as refused:
        check_decision(**facts(**changes), today=TODAY)

    assert refused.value.field == field


def test_complete_decision_is_accepted():
    check_decision(**facts(), today=TODAY)
    check_decision(**facts(kind=DecisionKind.URGENT, urgency="Kursen börjar i morgon"), today=TODAY)


def test_rule_f17_k16_each_kind_and_year_has_its_own_series():
    names = {build_counter_name(kind, year) for kind in DecisionKind for year in (2016, 2017)}

    assert len(names) == 4
    assert format_label(DecisionKind.DELEGATED, 3, 2017) == "Delegationsbeslut 3/2017"
    assert format_label(DecisionKind.URGENT, 1, 2017) == "Ordförandebeslut 1/2017"
