"""Copying the previous meeting's agenda to the next meeting."""

from datetime import date

from sqlalchemy import select

from app.meetings.agenda.domain.items.agenda import ItemDetails
from app.meetings.agenda.models import ItemCopy, WaitingMatter
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda, requeue, restore_item, waiting_matters
from app.meetings.agenda.services.summons import send_summons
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


def test_an_item_is_moved_with_its_text_annexes_and_mark(db_session, world, director, seed, office):
    def describe(meeting):
        return [
            (row.heading, row.background, row.clauses, row.secrecy, row.case_number, [a.title for a in row.annexes])
            for row in item_queries.load_agenda(db_session, meeting.id)
            if row.heading == item.heading
        ]

    next_meeting = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    item = next(row for row in item_queries.load_agenda(db_session, seed.id) if row.annexes and row.standing == "none")
    item_queries.get_item(db_session, meeting_id=seed.id, item_id=item.id).secrecy = "39 kap. 2 § OSL"
    db_session.commit()
    before = describe(seed)

    response = office.post(f"/sammantraden/2017-02-24/dagordning/{item.id}/flytta", data={"target_id": next_meeting.id})

    assert response.status_code == 303
    assert (describe(seed), describe(next_meeting)) == ([], before)


def test_a_moved_item_does_not_return_as_a_waiting_matter(db_session, world, director, meeting):
    later, last = (make.create_meeting(db_session, world, held_on=date(2017, month, 21)) for month in (4, 6))
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Resepolicy")
    send_summons.cancel_meeting(db_session, actor=director, meeting=meeting, reason="Storm.", carry=[item.id])
    matter = db_session.scalars(select(WaitingMatter)).one()
    carried = waiting_matters.take_up_matter(db_session, actor=director, meeting=later, waiting_id=matter.id)

    requeue.move_item(db_session, actor=director, meeting=later, item_id=carried.id, target=last)

    [moved] = [row for row in item_queries.load_agenda(db_session, last.id) if row.heading == "Resepolicy"]
    assert matter.agenda_item_id == moved.id


def list_copies(session):
    return [(row.original_id, row.agenda_item_id) for row in session.scalars(select(ItemCopy))]


def test_rule_o3_a_restored_item_is_the_original_of_its_copy_again(db_session, world, director, meeting):
    next_meeting = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    about = {"actor": director, "meeting": meeting}
    item_id = agenda.add_item(db_session, heading="Personal", **about).id
    copy = waiting_matters.copy_item(db_session, actor=director, meeting=next_meeting, item_id=item_id)
    agenda.remove_item(db_session, item_id=item_id, **about)
    assert list_copies(db_session) == []

    (entry,) = item_queries.list_removal_entries(db_session, meeting.id)
    restore_item.restore_removed(db_session, entry_id=entry.id, **about)

    assert list_copies(db_session) == [(item_id, copy.id)]


def test_rule_o3_a_standing_item_is_copied_without_a_link_to_its_original(db_session, world, director, meeting):
    next_meeting = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    opening = item_queries.list_item_entities(db_session, meeting.id)[0]
    opening.heading = "Välkomna"

    waiting_matters.copy_agenda(
        db_session, actor=director, meeting=next_meeting, source=meeting, items=[opening.id], with_texts=False
    )

    assert "Välkomna" in [row.heading for row in item_queries.load_agenda(db_session, next_meeting.id)]
    assert list_copies(db_session) == []
