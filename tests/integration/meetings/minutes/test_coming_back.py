"""A tabled matter returns to a later meeting with its text, papers and election details."""

from __future__ import annotations

from datetime import date, time

from sqlalchemy import select

from app.documents.files.models import FileVersion
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import ItemDetails
from app.meetings.agenda.models import AgendaItem, Annex, WaitingMatter
from app.meetings.agenda.queries import agenda
from app.meetings.agenda.services.agenda import get_item_details
from app.meetings.agenda.services.waiting import take_up_matter
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services import outcomes, writing

NEXT = date(2017, 2, 24)


def waiting(session):
    return session.scalars(select(WaitingMatter).order_by(WaitingMatter.id)).all()


def test_only_the_tabled_point_of_a_matter_waits_for_a_meeting(held):
    approved, tabled = "godkänna planen", "anta budgeten"
    one = held.about("Förlängning")
    writing.save_paragraph(
        held.session,
        actor=held.actor,
        meeting=held.meeting,
        paragraph_id=one.id,
        version=one.version,
        heading=one.heading,
        clauses=[approved, tabled],
    )
    _, key = held.about("Förlängning").draft.parts
    held.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=NEXT, part=[key])
    assert held.about("Förlängning").clauses[0] == approved
    held.attested()
    [matter] = waiting(held.session)
    assert (matter.clauses, matter.not_before) == ([tabled], NEXT)


def test_a_tabled_election_comes_back_with_whom_how_many_how_long_and_its_papers(held):
    item = held.session.get(AgendaItem, held.about("Förlängning").agenda_item_id)
    whole = ItemDetails(15, "ersättare i styrelsen", 2, "för mandatperioden 2019–2022")
    for name in ItemDetails.__slots__:
        setattr(item, name, getattr(whole, name))
    stored = held.session.scalars(select(FileVersion.id).limit(1)).one()
    held.session.add(
        Annex(
            meeting_id=held.meeting.id,
            agenda_item_id=item.id,
            number=1,
            title="Valberedningens förslag",
            file_version_id=stored,
        )
    )
    held.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=NEXT)
    held.attested()
    [matter] = waiting(held.session)
    coming = agenda_services.create_meeting(
        held.session,
        actor=held.actor,
        body_id=held.meeting.body_id,
        held_on=NEXT,
        starts_at=time(9),
        ends_at=time(15),
        place="Norrsele",
    )
    back = take_up_matter(held.session, actor=held.actor, meeting=coming, waiting_id=matter.id)
    assert get_item_details(back) == whole
    again = agenda.list_item_annexes(held.session, back)
    assert [(one.title, one.file_version_id) for one in again] == [
        ("Valberedningens förslag", stored)
    ]
