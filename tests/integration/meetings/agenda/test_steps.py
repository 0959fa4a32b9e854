"""The five steps of a meeting: each link leads to a page that its reader may open."""

from datetime import datetime

import pytest

from app.association.register.services import cases as register_cases
from app.kernel.core.clock import STOCKHOLM
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import AgendaItem
from tests.factories import cycle
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY

LABELS = ["Dagordning", "Kallelse", "Protokoll", "Justering", "Efter mötet"]
STEPS = "//nav[@aria-label='Sammanträdets steg']"


def find_steps(page):
    (row,) = page.tree.findall(f".{STEPS}")
    return row


def map_links(page):
    return {link.text: link.get("href") for link in find_steps(page).iter("a")}


def list_marked(page):
    return [(each.text, each.get("aria-current")) for each in find_steps(page).iter() if each.get("aria-current")]


@pytest.mark.parametrize(
    ("create_meeting", "expected"),
    list(zip(cycle.STAGES, ["DK DK DK DK", "DKPE DKPE DKE DKE", "DKPJE DKPJE DKPJE DKE", "DKPJE " * 4], strict=True)),
)
def test_every_link_opens_at_every_stage(as_user, world, db_session, create_meeting, expected):
    create_meeting(db_session, world)
    users = (world.director, world.chair, world.board_users[3], world.auditor)

    for user, initials in zip(users, expected.split(), strict=True):
        reader = as_user(user)
        links = map_links(reader.get(f"/sammantraden/{cycle.HELD}"))
        assert [label[0] for label in links] == list(initials), user.person.name
        for label, url in links.items():
            page = reader.get(url)
            assert page.status_code == 200, (user.person.name, url)
            assert (map_links(page), list_marked(page)) == (links, [(label, "page")]), (user.person.name, url)


def test_the_step_of_a_page_is_marked(office, db_session, world, seed):
    make.send_summons(db_session, world, seed)
    for path, marked in (
        ("", []),
        ("/handelser", []),
        ("/dagordning", [("Dagordning", "page")]),
        ("/svar", [("Kallelse", "true")]),
        ("/kallade", [("Kallelse", "true")]),
    ):
        assert list_marked(office.get(DAY + path)) == marked, path
    assert {f"{DAY}/{path}" for path in ("svar", "kallade", "handelser")} <= {
        link.get("href") for link in office.get(DAY).tree.iter("a")
    }


def test_member_gets_no_link_to_a_draft_and_no_count_of_its_items(as_user, office, world, seed):
    page = as_user(world.board_users[3]).get(DAY)
    count = f"{sum(not item.subordinate for item in seed.items)} ärenden"

    assert map_links(page) == {}
    assert [step.find("span").text for step in find_steps(page).iter("li")] == LABELS
    assert count not in page.words
    assert f"Dagordning (nu) {count} Kallelse (kommer) senast 2017-02-17" in office.get(DAY).words


def test_a_cancelled_meeting_leads_only_to_what_was_sent(as_user, db_session, world, seed):
    make.send_summons(db_session, world, seed)
    seed.state = MeetingState.CANCELLED
    office = as_user(world.director)

    links = map_links(office.get(DAY))

    assert {label: office.get(url).status_code for label, url in links.items()} == {"Dagordning": 200, "Kallelse": 200}


def test_the_pages_of_a_running_meeting_are_explained_under_the_minutes(as_user, db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    meeting.state = MeetingState.IN_SESSION
    office = as_user(world.director)
    summary = office.get(f"/sammantraden/{cycle.HELD}")

    rows = office.get(map_links(summary)["Protokoll"]).tree.findall(".//aside//span[@class='link-list-main']")

    assert [row[0].text for row in rows if row[1].text] == ["Närvaro", "Mötesläge", "Ordförandeläge", "Storbildsvy"]
    assert "Mötesläge" not in summary.words
    assert "Storbildsvy Visar ärendet" in as_user(world.board_users[3]).get(f"/sammantraden/{cycle.HELD}").words


def test_follow_up_page_redirects_until_the_meeting_is_held(office, db_session, world, seed):
    assert office.get(f"{DAY}/efter").location.endswith(DAY)
    make.send_summons(db_session, world, seed)
    seed.state = MeetingState.MINUTES_DRAFTING

    page = office.get(f"{DAY}/efter")

    assert page.heading == "Efter mötet 24 februari 2017"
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
    case = register_cases.open_case(db_session, actor=None, heading="Hyra av lokal")
    db_session.query(AgendaItem).filter_by(meeting_id=seed.id, position=5).one().case = case
    make.send_summons(db_session, world, seed)

    for user, can_open in ((world.auditor, True), (world.board_users[3], False)):
        reader = as_user(user)
        for url in (DAY, f"{DAY}/dagordning", f"{DAY}/las-handlingar"):
            page = reader.get(url)
            assert case.number in page.words
            assert (f"/diarium/nummer/{case.number}" in page.text) is can_open, url
