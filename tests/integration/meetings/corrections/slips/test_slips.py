"""A correction reaches everything that has not been signed or sent (docs/development/changes.md).

Each run plays a chain with a wrong value in every fact, corrects some at one stage, and plays the rest.
"""

import fnmatch
import json
import re
import tomllib
from pathlib import Path

import pytest
from sqlalchemy import func, select

from app.kernel.database.audit_log import AuditEntry
from tests.factories.people import create_world
from tests.integration.meetings.corrections.slips import grant_facts, meeting_facts
from tests.integration.meetings.corrections.slips.grant_chain import GrantChain
from tests.integration.meetings.corrections.slips.meeting_chain import MeetingChain
from tests.integration.meetings.corrections.slips.search import Search
from tests.integration.meetings.corrections.slips.table import Refused

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("public_address")]
CHAINS = {"meeting": (MeetingChain, meeting_facts), "grant": (GrantChain, grant_facts)}
STAGES = [(name, stage) for name, (chain, _) in CHAINS.items() for stage in chain.STAGES]
REASONS = tomllib.loads((Path(__file__).parent / "without_row.toml").read_text())
# Labelled history: a text that gives the old value as the old one.
_QUOTED = re.compile(r"”[^”]*” ska (rätteligen )?vara ”[^”]*”|\(tidigare [^)]*\)|ändrades från .{1,80}? till")


def map_rows(name, stage):
    chain, table = CHAINS[name]
    by_stage = {fact.name: (fact, fact.map_stages(chain.STAGES)) for fact in table.FACTS}
    return {name: (fact, stages[stage]) for name, (fact, stages) in by_stage.items() if stage in stages}


# The stages at which one piece of code renews the copies of several facts.
_SHARING = [("meeting", "locked"), ("grant", "on_agenda"), ("grant", "opened")]
ROWS = [(name, stage, fact) for name, stage in _SHARING for fact in map_rows(name, stage)]


@pytest.fixture
def begin(app, db_session, clock):
    return lambda name: CHAINS[name][0](app, db_session, create_world(db_session), clock)


def matches(place, patterns):
    return any(fnmatch.fnmatchcase(place, pattern) for pattern in patterns)


def correct(chain, rows):
    """Make the corrections, or meet their refusals. Return the faults."""
    faults = []
    for fact, correction in rows:
        if isinstance(correction, Refused):
            if correction.advice not in correction.attempt(chain).words:
                faults.append(f"{fact.name}: the refusal does not say {correction.advice!r}")
            continue
        chain.clock.move(minutes=16)  # the saves of one editing session share a line in the history
        last_entry = chain.session.scalar(select(func.max(AuditEntry.id)))
        correction(chain)
        if chain.session.scalar(select(func.max(AuditEntry.id))) == last_entry:
            faults.append(f"{fact.name}: no line in the history")
    return faults


def list_faults(fact, texts, frozen):
    """List where the marker is still in use, and where the right value is missing."""

    def is_frozen(place):
        return matches(place, frozen) and place not in fact.follows_in.split()

    faults = {}
    for text in texts:
        if not is_frozen(text.place):
            words = _QUOTED.sub("", text.words)
            if found := re.search(fact.wrong, words):
                around = words[max(0, found.start() - 60) : found.end() + 40]
                faults.setdefault(text.place, f"{fact.name} is stale in {text.place} ({text.source}): {around}")
    expected = [place for place in fact.reaches.split() if not is_frozen(place)]
    reached = {text.place for text in texts if re.search(fact.right, text.words)}
    missing = [place for place in expected if place not in reached] or ([] if reached else ["any place"])
    return [*faults.values(), *(f"{fact.name} does not reach {place}" for place in missing)]


def play(chain, table, stage, rows):
    """Play the chain with corrections at a stage, and return the faults."""
    done = chain.STAGES[: chain.STAGES.index(stage) + 1]
    for step in done:
        getattr(chain, step)()
    chain.mark_mail_sent()
    # What has its source outside locked minutes is corrected first, since people do that before they unlock them.
    faults = correct(chain, [row for row in rows if row[0].is_outside_minutes])
    if stage == "locked":
        chain.unlock()
    faults += correct(chain, [row for row in rows if not row[0].is_outside_minutes])

    search = Search(chain)
    chain.follow_up(stage)
    chain.look_briefly(search)
    for step in [*chain.STAGES[len(done) :], "finish"]:
        getattr(chain, step)()
    chain.look(search)

    texts = search.list_texts()
    for fact, correction in rows:
        if not isinstance(correction, Refused):
            frozen = " ".join(each.get(step, "") for each in (table.FROZEN, fact.stays_in) for step in done).split()
            faults += list_faults(fact, texts, frozen)
    return faults


@pytest.mark.parametrize(("name", "stage"), STAGES)
def test_corrections_reach_everything_that_is_not_signed_or_sent(begin, name, stage):
    faults = play(begin(name), CHAINS[name][1], stage, list(map_rows(name, stage).values()))
    assert not faults, "\n".join(faults)


@pytest.mark.thorough(
    reason="CI corrects all facts of a stage together; one may then hide that another does not follow"
)
@pytest.mark.parametrize(("name", "stage", "fact"), ROWS)
def test_a_correction_by_itself_does_too(begin, name, stage, fact):
    faults = play(begin(name), CHAINS[name][1], stage, [map_rows(name, stage)[fact]])
    assert not faults, "\n".join(faults)


@pytest.mark.parametrize("name", CHAINS)
def test_without_a_correction_every_marker_is_found_and_every_field_has_a_row_or_a_reason(begin, name):
    chain, facts = begin(name), CHAINS[name][1].FACTS
    search = Search(chain)
    for step in [*chain.STAGES, "finish"]:
        getattr(chain, step)()
    chain.look(search)
    texts = search.list_texts()

    patterns = [field for fact in facts for field in fact.fields.split()]
    patterns += [field for reason in REASONS[name] for field in reason["fields"].split() if reason["why"]]
    faults = {
        "the marker is not found, so its row cannot fail": [
            f"{fact.name} in {place}"
            for fact in facts
            for place in fact.reaches.split()
            if not any(text.place == place and re.search(fact.wrong, text.words) for text in texts)
        ],
        "give it a row, or a reason in without_row.toml": sorted(
            field for field in chain.seen_fields if not matches(field, patterns)
        ),
        "is in no form of the chain": [each for each in patterns if not fnmatch.filter(chain.seen_fields, each)],
    }
    assert not any(faults.values()), json.dumps(faults, ensure_ascii=False)


@pytest.mark.parametrize("name", CHAINS)
def test_a_fact_has_a_row_for_every_stage_from_the_one_that_enters_it(name):
    chain, table = CHAINS[name]
    for fact in table.FACTS:
        stages = fact.map_stages(chain.STAGES)
        assert set(stages) == set(chain.STAGES[min(map(chain.STAGES.index, stages)) :]), fact.name


def test_a_recalled_agreement_follows_a_corrected_signatory(begin):
    chain = begin("grant")
    for step in chain.STAGES[: chain.STAGES.index("agreed")]:
        getattr(chain, step)()
    chain.send_agreement()
    url = f"{chain.application}/overenskommelse"

    grant_facts.amend(chain, signatory="Rune Rättström, chef")
    assert "Felström" in chain.open(url).words  # as it was sent
    chain.submit(chain.open(url), "Återkalla")

    assert re.findall(r"\w+ström", chain.open(url).words) == ["Rättström"]
