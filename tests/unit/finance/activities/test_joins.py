"""What a joined project counts as."""

from app.finance.activities.domain import Activities
from app.funding.ledger.domain.activities import build_funded_activity, build_project_activity, label_activities

FIRST, SECOND = build_project_activity("Lotsen", 1), build_project_activity("Bron", 2)
GRANT = build_funded_activity("Bron", initiative_id=7, case_number="2026/0012")
STORED = {1: FIRST, 2: SECOND, 3: GRANT}


def test_a_join_holds_from_its_year_until_the_project_is_parted():
    activities = Activities(STORED, {1: {2026: 3, 2028: None}})

    assert [activities.resolve(1, year) for year in range(2025, 2029)] == [FIRST, GRANT, GRANT, FIRST]


def test_a_project_follows_its_partner_to_a_grant():
    activities = Activities(STORED, {1: {2026: 2}, 2: {2027: 3}})

    assert [activities.resolve(1, year) for year in (2026, 2027)] == [SECOND, GRANT]
    assert activities.find_partner(2, 2026) == FIRST


def test_two_projects_that_are_joined_both_ways_are_one():
    activities = Activities(STORED, {1: {2026: 2}, 2: {2027: 1}})

    assert activities.resolve(1, 2027) == activities.resolve(2, 2027) == FIRST


def test_only_namesakes_get_more_than_their_names():
    labels = label_activities(STORED.values())

    assert list(labels.values()) == ["Lotsen", "Bron (eget projekt)", "Bron (2026/0012)"]
