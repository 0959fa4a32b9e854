"""The totals on the public page of grants."""

from datetime import date

from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import ApplicationKind
from app.funding.rulings.domain.open_data import GrantTotals, PublicGrant, sum_grants


def grant(name, ore, topic=None):
    return PublicGrant(
        number="2017:1",
        name=name,
        organisation="Älvby kommun",
        organisation_number="",
        kind=ApplicationKind.NEW,
        direction=None,
        summary="",
        purposes=(),
        municipalities=(),
        applied_ore=ore,
        granted_ore=ore,
        decided_on=date(2017, 3, 1),
        paragraph_label="§ 4",
        starts_on=None,
        ends_on=None,
        topic=topic,
    )


def test_new_money_and_returned_money_are_summed_apart():
    grants = [grant("Stegen", 500), grant("Bron", 1), grant("Porten", -70), grant("Lyftet", 0)]

    assert sum_grants(grants) == GrantTotals(granted_ore=501, initiatives=2, returned_ore=70, has_hidden_amounts=False)


def test_a_masked_amount_is_neither_summed_nor_counted():
    grants = [grant("Stegen", 500), grant("Bron", None)]

    assert sum_grants(grants) == GrantTotals(granted_ore=500, initiatives=1, returned_ore=0, has_hidden_amounts=True)


def test_an_initiative_that_gets_more_by_a_change_is_counted_once():
    assert sum_grants([grant("Stegen", 500), grant("stegen", 100, next(iter(Topic)))]).initiatives == 1
    assert sum_grants([grant("Stegen", 500), grant("Stegen", 100)]).initiatives == 2
