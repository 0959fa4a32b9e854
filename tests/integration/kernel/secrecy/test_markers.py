"""Nothing that is marked leaves by e-mail, without a login or on request, unless a person gives a reason."""

import tomllib
from pathlib import Path

import pytest

from app.kernel.database import db
from tests.integration.kernel.secrecy.journey import CONTROL, Journey
from tests.integration.kernel.secrecy.markers import Door, Markers
from tests.integration.kernel.secrecy.outside import list_public_rules
from tests.integration.kernel.secrecy.sources import SCENARIOS, SOURCES, Moment, find_source_columns

pytestmark = pytest.mark.sqlite_only
REASONS = tomllib.loads((Path(__file__).parent / "unreached.toml").read_text("utf-8"))
SHARED = [
    SCENARIOS[name]
    for name in (
        "case-betweenmeetings-first",
        "case-applied-summoned",
        "case-groupmet-published",
        "case-granted-published",
        "case-governed-published",
        "case-reported-published",
        "record-received-first",
        "record-received-published",
        "item-decided-first",
        "item-copied-summoned",
        "annex-annexed-first",
        "annex-budgeted-summoned",
        "removal-wrongitem-summoned",
        "removal-wrongannex-summoned",
        "doors-granted-held",
        "doors-tabled-held",
        "mask-passage-signed",
    )
]


def list_excused(kind: str) -> set[str]:
    return {name for reason in REASONS[kind] if reason["why"] for name in reason["names"].split()}


def check(markers: Markers) -> None:
    if markers.leaks:
        pytest.fail(f"These markers left after their mark:\n{markers.describe_leaks()}", pytrace=False)
    assert markers.list_doors(CONTROL) == set(Door), "the search is blind at a door that unmarked text must pass"


def test_each_column_about_secrecy_has_a_scenario_or_a_reason(app):
    columns = find_source_columns(db.Base.metadata)
    known = SOURCES.keys() | list_excused("columns")

    assert not columns - known, "add a Source for these to sources.py, or say in unreached.toml why they mark nothing"
    assert not known - columns, "these columns are gone: remove them from sources.py or unreached.toml"


def test_ci_has_each_source_and_each_story():
    left_out = {scenario.source.name for scenario in SCENARIOS.values()} - {scenario.source.name for scenario in SHARED}
    left_out |= {scenario.story for scenario in SCENARIOS.values()} - {scenario.story for scenario in SHARED}

    assert not left_out, "add a scenario with each of these to SHARED"


@pytest.mark.libreoffice
def test_rule_o3_nothing_leaves_when_many_things_are_marked(app, db_session, clock, public_address):
    journey = Journey(app, db_session, clock, SHARED, with_pdfs=True)

    check(journey.run())

    unanswered = {rule.endpoint for rule in list_public_rules(app)} - journey.outside.answered
    excused = list_excused("rules")
    assert not unanswered - excused, (
        "let a story in stories.py open these public pages, or say why not in unreached.toml"
    )
    assert not excused - unanswered, "these are reached or gone: remove them from unreached.toml"


@pytest.mark.libreoffice
def test_a_mark_stops_the_packet_that_a_summons_waits_for(app, db_session, clock, public_address):
    scenario = SCENARIOS["annex-annexed-queued"]
    journey = Journey(app, db_session, clock, [scenario], with_pdfs=True)
    meeting = journey.desk.meeting
    journey.prepare()
    journey.summon(meeting)
    journey.work()
    in_packet = {seen.marker for seen in journey.markers.seen if seen.door is Door.OUTBOX}
    assert (scenario.name, "annex contents") in in_packet

    journey.stories[0].add_item("Ett sent ärende")
    journey.summon(meeting)
    journey.mark(Moment.QUEUED)
    journey.work()
    journey.release_records()

    assert journey.markers.describe_leaks() == ""


@pytest.mark.thorough(reason="CI has each source and each story in one journey")
@pytest.mark.parametrize("name", SCENARIOS)
def test_nothing_leaves_when_one_thing_is_marked(app, db_session, clock, public_address, name):
    """With several marks, one that withholds a whole summons or whole minutes covers for the others."""
    check(Journey(app, db_session, clock, [SCENARIOS[name]]).run())
