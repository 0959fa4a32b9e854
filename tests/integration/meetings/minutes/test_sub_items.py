"""Sub-items and presenters, as the opening turns them into §§."""

import pytest
from sqlalchemy.orm import Session

from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes.documents import opening_sentences
from app.meetings.minutes.queries import get_paragraph
from app.meetings.minutes.queries.frozen_versions import list_items_left_out
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from app.meetings.minutes.services.paragraphs.sub_items import separate_sub_item
from tests.factories.minutes import seed_minutes_summoned


def test_a_heading_above_decisions_gets_no_paragraph_and_lends_them_its_presenter(db_session: Session) -> None:
    seeded = seed_minutes_summoned(db_session)
    common = {"actor": seeded.actor, "meeting": seeded.meeting}
    parent = agenda.add_item(db_session, **common, heading="Avtal", kind=ItemKind.INFORMATION, presenter="Ada Ek")
    under = [
        agenda.add_item(db_session, **common, heading=heading, clauses=["teckna avtalet"], subordinate=True)
        for heading in ("Hyra", "Städning")
    ]
    for position, item in enumerate([parent, *under], start=100):
        item.position = position
    db_session.flush()

    open_meeting(db_session, **common)

    facts = seeded.facts
    assert [p.heading for p in facts.paragraphs if "Avtal" in p.heading] == ["Avtal: Hyra", "Avtal: Städning"]
    assert opening_sentences(facts, len(facts.paragraphs))[-1] == "Föredragande: Ada Ek."
    assert list_items_left_out(db_session, seeded.meeting.id) == []


def test_only_a_sub_item_whose_subheading_stands_gets_a_paragraph_of_its_own(db_session: Session) -> None:
    seeded = seed_minutes_summoned(db_session)
    common = {"actor": seeded.actor, "meeting": seeded.meeting}
    item = agenda.add_item(db_session, **common, heading="Hyran", kind=ItemKind.INFORMATION, subordinate=True)
    open_meeting(db_session, **common)
    shared = next(paragraph for paragraph in seeded.facts.paragraphs if paragraph.sub_items)
    get_paragraph(db_session, shared.id).background = "Omskrivet."

    with pytest.raises(DomainError, match=r"minutes\.no_sub_item"):
        separate_sub_item(db_session, **common, paragraph_id=seeded.facts.at(1).id, item_id=item.id)
    with pytest.raises(DomainError, match=r"minutes\.subheading_gone"):
        separate_sub_item(db_session, **common, paragraph_id=shared.id, item_id=item.id)


def test_the_last_sub_item_takes_the_rest_of_the_text_to_its_own_paragraph(db_session: Session) -> None:
    seeded = seed_minutes_summoned(db_session)
    common = {"actor": seeded.actor, "meeting": seeded.meeting}
    item = agenda.add_item(db_session, **common, heading="Hyran", kind=ItemKind.INFORMATION, subordinate=True)
    open_meeting(db_session, **common)
    shared = get_paragraph(db_session, next(each.id for each in seeded.facts.paragraphs if each.sub_items))
    shared.background = shared.background.append({"stycke": "Den stiger i mars."})

    separated = separate_sub_item(db_session, **common, paragraph_id=shared.id, item_id=item.id)

    assert (separated.heading, separated.background.words) == ("Hyran", "Den stiger i mars.")
    assert "Den stiger i mars." not in shared.background.words
