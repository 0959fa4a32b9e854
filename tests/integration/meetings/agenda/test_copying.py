"""Copying the previous meeting's agenda to the next meeting."""

from __future__ import annotations

from datetime import date

from sqlalchemy import select

from app.meetings.agenda.domain import ItemDetails
from app.meetings.agenda.models import ItemCopy
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.services import agenda, restoring, waiting
from tests.factories import meetings as make

PAGE = "/sammantraden/2017-04-21/dagordning/som-forra"


def test_items_are_copied_once_in_order_without_cases_annexes_or_clauses(db_session, world, director, seed, office):
    common_args = {"actor": director, "meeting": seed}
    details = ItemDetails(secrecy="39 kap. 2 § OSL")
    agenda.add_item(db_session, heading="Personal", subordinate=True, details=details, **common_args)
    next_meeting = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    ticked = [
        checkbox.get("value")
        for checkbox in office.get(PAGE).tree.iter("input")
        if checkbox.get("name") == "items" and checkbox.get("checked") is not None
    ]
    assert office.post(PAGE, data={"items": ticked}).status_code == 303

    before, now = (item_queries.load_agenda(db_session, meeting.id) for meeting in (seed, next_meeting))
    assert [(item.label, item.heading) for item in now] == [(item.label, item.heading) for item in before]
    copied = [item for item in now if item.standing == "none"]
    assert not any(item.case_number or item.annexes or item.clauses for item in copied)
    assert now[-1].secrecy == details.secrecy
    assert "Inga fler ärenden att kopiera" in office.get(PAGE).words
    assert "Ingen tidigare dagordning" in office.get(PAGE.replace("04-21", "02-24")).words


def test_texts_are_copied_on_request(db_session, world, seed, office):
    next_meeting = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    source_item = next(
        item for item in item_queries.load_agenda(db_session, seed.id) if item.clauses and item.standing == "none"
    )
    office.post(PAGE, data={"items": [source_item.id], "with_texts": "y"})
    copied = [
        item for item in item_queries.load_agenda(db_session, next_meeting.id) if item.heading == source_item.heading
    ]
    assert [(item.clauses, item.background) for item in copied] == [(source_item.clauses, source_item.background)]


def list_copies(session):
    return [(row.original_id, row.agenda_item_id) for row in session.scalars(select(ItemCopy))]


def test_rule_o3_a_restored_item_is_the_original_of_its_copy_again(db_session, world, director, meeting):
    next_meeting = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    about = {"actor": director, "meeting": meeting}
    item_id = agenda.add_item(db_session, heading="Personal", **about).id
    copy = waiting.copy_item(db_session, actor=director, meeting=next_meeting, item_id=item_id)
    agenda.remove_item(db_session, item_id=item_id, **about)
    assert list_copies(db_session) == []

    (entry,) = item_queries.list_removal_entries(db_session, meeting.id)
    restoring.restore_removed(db_session, entry_id=entry.id, **about)

    assert list_copies(db_session) == [(item_id, copy.id)]


def test_rule_o3_a_standing_item_is_copied_without_a_link_to_its_original(db_session, world, director, meeting):
    next_meeting = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    opening = item_queries.list_item_entities(db_session, meeting.id)[0]
    opening.heading = "Välkomna"

    waiting.copy_agenda(
        db_session, actor=director, meeting=next_meeting, source=meeting, items=[opening.id], with_texts=False
    )

    assert "Välkomna" in [row.heading for row in item_queries.load_agenda(db_session, next_meeting.id)]
    assert list_copies(db_session) == []
