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


def list_tabs(page):
    """Return the page's tabs as (label, URL, is current)."""
    (row,) = [nav for nav in page.tree.iter("nav") if nav.get("aria-label") == "Sammanträdets sidor"]
    return [("".join(a.itertext()).strip(), a.get("href"), a.get("aria-current") == "page") for a in row.iter("a")]


@pytest.mark.parametrize("create_meeting", cycle.STAGES)
def test_every_tab_opens_at_every_stage(as_user, world, db_session, create_meeting):
    create_meeting(db_session, world)

    for role_name in ("director", "chair", "auditor"):
        reader = as_user(getattr(world, role_name))
        for label, url, _ in list_tabs(reader.get(f"/sammantraden/{cycle.HELD}")):
            response = reader.get(url, follow_redirects=True)
            assert response.status_code == 200, (role_name, label, url)


def test_current_tab_is_marked(office, db_session, world, seed):
    make.send_summons(db_session, world, seed)
    for url, label in (
        (DAY, "Dagordning"),
        (f"{DAY}/dagordning", "Dagordning"),
        (f"{DAY}/svar", "Kallade och närvaro"),
        (f"{DAY}/kallade", "Kallade och närvaro"),
        (f"{DAY}/kallelse", "Kallelse"),
        (f"{DAY}/handelser", "Händelser"),
    ):
        assert [tab for tab, _, is_current in list_tabs(office.get(url)) if is_current] == [label], url


def test_member_sees_only_readable_tabs_of_a_draft(as_user, world, seed):
    member = as_user(world.board_users[3])

    assert [words for words, _, _ in list_tabs(member.get(DAY))] == ["Dagordning", "Händelser"]


def test_follow_up_page_redirects_until_the_meeting_is_held(office, db_session, world, seed):
    assert office.get(f"{DAY}/efter").location.endswith(DAY)
    make.send_summons(db_session, world, seed)
    seed.state = MeetingState.MINUTES_DRAFTING

    page = office.get(f"{DAY}/efter")

    assert page.heading == "Efter mötet fre 24 feb 2017"
    assert "Skriv protokollet" in page.words


def test_events_are_listed_newest_first(office, db_session, world, seed):
    make.send_summons(db_session, world, seed)

    words = office.get(f"{DAY}/handelser").words

    assert words.index("skickade kallelsen") < words.index("planerade")


def test_opening_the_meeting_is_the_primary_button_only_on_its_day(as_user, db_session, world, seed, clock):
    make.send_summons(db_session, world, seed)

    for day, kind in ((23, "button-secondary"), (24, "button-primary")):
        clock.stop(datetime(2017, 2, day, 0, 30, tzinfo=STOCKHOLM))
        links = as_user(world.director).get(DAY).tree.iter("a")
        (button,) = [a for a in links if "Öppna sammanträdet" in "".join(a.itertext())]
        assert kind in button.get("class").split()


def test_case_number_is_a_link_only_for_authorized_readers(as_user, db_session, world, seed):
    case = register.open_case(db_session, actor=None, heading="Hyra av lokal")
    db_session.query(AgendaItem).filter_by(meeting_id=seed.id, position=5).one().case = case
    make.send_summons(db_session, world, seed)

    for user, can_open in ((world.auditor, True), (world.board_users[3], False)):
        reader = as_user(user)
        for url in (DAY, f"{DAY}/dagordning", f"{DAY}/las-handlingar"):
            page = reader.get(url)
            assert case.number in page.words
            assert (f"/diarium/nummer/{case.number}" in page.text) is can_open, url
