"""The pages of one meeting as a row of tabs: each leads to a page that its reader may open."""

from __future__ import annotations

from datetime import datetime

import pytest

from app.association.register import services as register
from app.kernel.core.clock import STOCKHOLM
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.models import AgendaItem
from tests.factories import cycle
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY


def tabs(page):
    """Return the page's tabs as (label, URL, is current)."""
    (row,) = [
        nav for nav in page.tree.iter("nav") if nav.get("aria-label") == "Sammanträdets sidor"
    ]
    return [
        ("".join(a.itertext()).strip(), a.get("href"), a.get("aria-current") == "page")
        for a in row.iter("a")
    ]


@pytest.mark.parametrize("stage", ["summoned", "drafted", "frozen", "attested"])
def test_every_tab_answers_all_through_the_meetings_life(as_user, world, db_session, stage):
    getattr(cycle, stage)(db_session, world)

    for who in ("director", "chair", "auditor"):
        reader = as_user(getattr(world, who))
        for words, address, _ in tabs(reader.get(f"/sammantraden/{cycle.HELD}")):
            answer = reader.get(address, follow_redirects=True)
            assert answer.status_code == 200, (who, words, address)


def test_a_tab_says_where_one_is(office, db_session, world, seed):
    make.send_summons(db_session, world, seed)
    for address, words in (
        (DAY, "Dagordning"),
        (f"{DAY}/dagordning", "Dagordning"),
        (f"{DAY}/svar", "Kallade och närvaro"),
        (f"{DAY}/kallade", "Kallade och närvaro"),
        (f"{DAY}/kallelse", "Kallelse"),
        (f"{DAY}/handelser", "Händelser"),
    ):
        assert [tab for tab, _, here in tabs(office.get(address)) if here] == [words], address


def test_a_draft_has_no_more_than_its_members_may_read(as_user, world, seed):
    member = as_user(world.board_users[3])

    assert [words for words, _, _ in tabs(member.get(DAY))] == ["Dagordning", "Händelser"]


def test_what_comes_after_a_meeting_is_not_there_before_it(office, db_session, world, seed):
    assert office.get(f"{DAY}/efter").location.endswith(DAY)
    make.send_summons(db_session, world, seed)
    seed.state = MeetingState.MINUTES_DRAFTING

    page = office.get(f"{DAY}/efter")

    assert page.heading == "Efter mötet fre 24 feb 2017"
    assert "Skriv protokollet" in page.words


def test_what_has_happened_is_told_the_newest_first(office, db_session, world, seed):
    make.send_summons(db_session, world, seed)

    words = office.get(f"{DAY}/handelser").words

    assert words.index("skickade kallelsen") < words.index("planerade")


def test_opening_the_meeting_is_the_primary_button_only_on_its_day(
    as_user, db_session, world, seed, clock
):
    make.send_summons(db_session, world, seed)

    for day, kind in ((23, "button-secondary"), (24, "button-primary")):
        clock.stop(datetime(2017, 2, day, 0, 30, tzinfo=STOCKHOLM))
        links = as_user(world.director).get(DAY).tree.iter("a")
        (button,) = [a for a in links if "Öppna sammanträdet" in "".join(a.itertext())]
        assert kind in button.get("class").split()


def test_the_number_of_a_case_is_a_link_for_those_who_may_open_it(as_user, db_session, world, seed):
    case = register.open_case(db_session, actor=None, heading="Hyra av lokal")
    db_session.query(AgendaItem).filter_by(meeting_id=seed.id, position=5).one().case = case
    make.send_summons(db_session, world, seed)

    for user, opens in ((world.auditor, True), (world.board_users[3], False)):
        reader = as_user(user)
        for address in (DAY, f"{DAY}/dagordning", f"{DAY}/las-handlingar"):
            page = reader.get(address)
            assert case.number in page.words
            assert (f"/diarium/nummer/{case.number}" in page.text) is opens, address
