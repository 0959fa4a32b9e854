"""Sub-items and presenters, as the opening turns them into §§."""

from sqlalchemy.orm import Session

from app.meetings.agenda.domain import ItemKind
from app.meetings.agenda.services import agenda
from app.meetings.minutes.documents import opening_sentences
from app.meetings.minutes.queries.frozen import list_items_left_out
from app.meetings.minutes.services.session import open_meeting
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
