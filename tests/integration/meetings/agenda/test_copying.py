"""Copying the previous meeting's agenda to the next meeting."""

from __future__ import annotations

from datetime import date

from app.meetings.agenda.domain import ItemDetails
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.services import agenda
from tests.factories import meetings as make

PAGE = "/sammantraden/2017-04-21/dagordning/som-forra"


def test_the_items_come_in_their_order_once_and_without_what_belonged_to_the_day(
    db_session, world, director, seed, office
):
    own = {"actor": director, "meeting": seed}
    details = ItemDetails(secrecy="39 kap. 2 § OSL")
    agenda.add_item(db_session, heading="Personal", subordinate=True, details=details, **own)
    coming = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    ticked = [
        one.get("value")
        for one in office.get(PAGE).tree.iter("input")
        if one.get("name") == "items" and one.get("checked") is not None
    ]
    assert office.post(PAGE, data={"items": ticked}).status_code == 303

    before, now = (item_queries.load_agenda(db_session, one.id) for one in (seed, coming))
    assert [(one.label, one.heading) for one in now] == [(one.label, one.heading) for one in before]
    copied = [one for one in now if one.standing == "none"]
    assert not any(one.case_number or one.annexes or one.clauses for one in copied)
    assert now[-1].secrecy == details.secrecy
    assert "Inga fler ärenden att kopiera" in office.get(PAGE).words
    assert "Ingen tidigare dagordning" in office.get(PAGE.replace("04-21", "02-24")).words


def test_texts_come_along_when_asked_for(db_session, world, seed, office):
    coming = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))
    wanted = next(
        one
        for one in item_queries.load_agenda(db_session, seed.id)
        if one.clauses and one.standing == "none"
    )
    office.post(PAGE, data={"items": [wanted.id], "with_texts": "y"})
    copied = [
        one
        for one in item_queries.load_agenda(db_session, coming.id)
        if one.heading == wanted.heading
    ]
    assert [(one.clauses, one.background) for one in copied] == [
        (wanted.clauses, wanted.background)
    ]
