"""An item moves with its sub-items and co-authors, and a meeting not to a day before its summons."""

from datetime import date, timedelta

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda, requeue, restore_item, waiting_matters
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make

PAGE = "/sammantraden/2017-02-24/dagordning"
HEADINGS = ("Budget", "Rapporter", "Norr", "Syd", "Arvoden")


@pytest.fixture
def ids(db_session, director, meeting):
    """Five items, of which Norr and Syd are sub-items."""
    items = [agenda.add_item(db_session, actor=director, meeting=meeting, heading=heading) for heading in HEADINGS]
    items[2].subordinate = items[3].subordinate = True
    db_session.commit()
    return {item.heading: item.id for item in items}


def outline(session, meeting):
    session.expire_all()
    items = [item for item in item_queries.list_item_entities(session, meeting.id) if item.heading in HEADINGS]
    return " ".join(f"-{item.heading}" if item.subordinate else item.heading for item in items)


@pytest.mark.parametrize(
    ("heading", "step", "expected"),
    [
        ("Rapporter", -1, "Rapporter -Norr -Syd Budget Arvoden"),
        ("Budget", 1, "Rapporter -Norr -Syd Budget Arvoden"),
        ("Rapporter", 1, "Budget Arvoden Rapporter -Norr -Syd"),
        ("Arvoden", -1, "Budget Arvoden Rapporter -Norr -Syd"),
        ("Syd", -1, "Budget Rapporter -Syd -Norr Arvoden"),
    ],
)
def test_a_button_moves_whole_items(db_session, director, meeting, ids, heading, step, expected):
    agenda.move_item(db_session, actor=director, meeting=meeting, item_id=ids[heading], step=step)
    assert outline(db_session, meeting) == expected


@pytest.mark.parametrize(
    ("heading", "before", "expected"),
    [
        ("Rapporter", "Budget", "Rapporter -Norr -Syd Budget Arvoden"),
        ("Budget", "Syd", "Rapporter -Norr -Syd Budget Arvoden"),
        ("Syd", "Rapporter", "Budget -Syd Rapporter -Norr Arvoden"),
    ],
)
def test_dragging_moves_whole_items(db_session, office, meeting, ids, heading, before, expected):
    order = [item.id for item in item_queries.list_item_entities(db_session, meeting.id) if item.id != ids[heading]]
    order.insert(order.index(ids[before]), ids[heading])
    office.post(PAGE, data={"order": ",".join(map(str, order)), "moved": ids[heading]})
    assert outline(db_session, meeting) == expected


def test_sub_items_and_co_authors_follow_to_another_meeting(db_session, world, director, office, meeting, ids):
    target, authors = make.create_meeting(db_session, world, held_on=date(2017, 4, 21)), [world.chair.person_id]
    for heading in ("Rapporter", "Syd"):
        waiting_matters.set_authors(
            db_session, actor=director, meeting=meeting, item_id=ids[heading], person_ids=authors
        )
    db_session.commit()

    office.post(f"{PAGE}/{ids['Rapporter']}/flytta", data={"target_id": target.id})

    assert (outline(db_session, meeting), outline(db_session, target)) == ("Budget Arvoden", "Rapporter -Norr -Syd")
    moved = [item for item in item_queries.list_item_entities(db_session, target.id) if item.heading in HEADINGS]
    assert [item_queries.list_author_ids(db_session, item.id) for item in moved] == [authors, [], authors]


def test_removing_asks_about_sub_items(db_session, office, meeting, ids):
    url = f"{PAGE}/{ids['Rapporter']}/ta-bort"
    page = office.post(url, data={"do": "ask_if_shared"}, follow_redirects=True)
    assert [box.get("value") for box in page.tree.iterfind(".//input[@name='sub_item']")] == [
        str(ids["Norr"]),
        str(ids["Syd"]),
    ]
    assert outline(db_session, meeting) == "Budget Rapporter -Norr -Syd Arvoden"

    office.post(url, data={"sub_item": [ids["Norr"], ids["Budget"]]})
    assert outline(db_session, meeting) == "Budget Syd Arvoden"


def test_a_meeting_is_not_moved_to_a_day_before_its_summons(db_session, world, director, meeting):
    def move(day):
        values = {"held_on": day, "starts_at": meeting.starts_at, "ends_at": meeting.ends_at, "place": meeting.place}
        planning.edit_meeting(db_session, actor=director, meeting=meeting, version=meeting.version_id, **values)

    sent_on = make.send_summons(db_session, world, meeting).sent_on
    with pytest.raises(DomainError, match=r"meeting\.before_summons"):
        move(sent_on - timedelta(days=1))
    move(sent_on)
    assert meeting.held_on == sent_on


@pytest.fixture
def later(db_session, world):
    return make.create_meeting(db_session, world, held_on=date(2017, 5, 12))


@pytest.mark.parametrize(
    ("taken", "expected"), [(HEADINGS, "Budget Rapporter -Norr -Syd Arvoden"), (("Budget", "Syd"), "Budget Syd")]
)
def test_sub_items_return_from_a_cancelled_meeting_under_their_own_item(
    db_session, director, meeting, ids, later, taken, expected
):
    send_summons.cancel_meeting(db_session, actor=director, meeting=meeting, reason="Storm.")
    requeue.carry_over(db_session, actor=director, meeting=meeting, item_ids=ids.values())

    for matter in item_queries.list_waiting_matters(db_session, body_id=later.body_id, day=later.held_on):
        if matter.heading in taken:
            waiting_matters.take_up_matter(db_session, actor=director, meeting=later, waiting_id=matter.id)
    db_session.flush()

    assert outline(db_session, later) == expected


def test_a_sub_item_that_is_copied_without_its_item_stands_by_itself(db_session, director, meeting, ids, later):
    chosen = [ids["Budget"], ids["Syd"]]
    waiting_matters.copy_agenda(
        db_session, actor=director, meeting=later, source=meeting, items=chosen, with_texts=False
    )
    db_session.flush()

    assert outline(db_session, later) == "Budget Syd"


@pytest.mark.parametrize(
    ("restored", "expected"),
    [(["Norr"], "Budget Norr Arvoden"), (["Rapporter", "Norr"], "Budget Rapporter -Norr Arvoden")],
)
def test_a_restored_sub_item_stands_under_no_other_heading(db_session, director, meeting, ids, restored, expected):
    for heading in ("Norr", "Syd", "Rapporter"):
        agenda.remove_item(db_session, actor=director, meeting=meeting, item_id=ids[heading])
    entries = {
        entry.details["item_id"]: entry.id for entry in item_queries.list_removal_entries(db_session, meeting.id)
    }

    for heading in restored:
        restore_item.restore_removed(db_session, actor=director, meeting=meeting, entry_id=entries[ids[heading]])
    db_session.flush()

    assert outline(db_session, meeting) == expected
