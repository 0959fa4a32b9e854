"""A tabled matter returns to a later meeting with its text, papers and election details."""

from datetime import date, time

from sqlalchemy import select

from app.documents.files.models import FileVersion
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemDetails
from app.meetings.agenda.models import AgendaItem, Annex, WaitingMatter
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.items.agenda import get_item_details
from app.meetings.agenda.services.items.waiting_matters import take_up_matter
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.paragraphs import paragraph_edits

NEXT = date(2017, 2, 24)


def list_waiting_matters(session):
    return session.scalars(select(WaitingMatter).order_by(WaitingMatter.id)).all()


def test_only_the_tabled_point_of_a_matter_waits_for_a_meeting(held_meeting):
    approved, tabled = "godkänna planen", "anta budgeten"
    paragraph = held_meeting.about("Förlängning")
    paragraph_edits.save_paragraph(
        held_meeting.session,
        actor=held_meeting.actor,
        meeting=held_meeting.meeting,
        paragraph_id=paragraph.id,
        version=paragraph.version,
        heading=paragraph.heading,
        clauses=[approved, tabled],
    )
    _, key = held_meeting.about("Förlängning").draft.parts
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=NEXT, part=[key])
    assert held_meeting.about("Förlängning").clauses[0] == approved
    held_meeting.attested()
    [matter] = list_waiting_matters(held_meeting.session)
    assert (matter.clauses, matter.not_before) == ([tabled], NEXT)


def test_tabled_election_returns_with_its_details_and_annexes(held_meeting):
    item = held_meeting.session.get(AgendaItem, held_meeting.about("Förlängning").agenda_item_id)
    details = ItemDetails(15, "ersättare i styrelsen", 2, "för mandatperioden 2019–2022")
    for name in ItemDetails.__slots__:
        setattr(item, name, getattr(details, name))
    file_version_id = held_meeting.session.scalars(select(FileVersion.id).limit(1)).one()
    held_meeting.session.add(
        Annex(
            meeting_id=held_meeting.meeting.id,
            agenda_item_id=item.id,
            number=1,
            title="Valberedningens förslag",
            file_version_id=file_version_id,
        )
    )
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=NEXT)
    held_meeting.attested()
    [matter] = list_waiting_matters(held_meeting.session)
    next_meeting = agenda_services.create_meeting(
        held_meeting.session,
        actor=held_meeting.actor,
        body_id=held_meeting.meeting.body_id,
        held_on=NEXT,
        starts_at=time(9),
        ends_at=time(15),
        place="Norrsele",
    )
    new_item = take_up_matter(
        held_meeting.session, actor=held_meeting.actor, meeting=next_meeting, waiting_id=matter.id
    )
    assert get_item_details(new_item) == details
    new_annexes = agenda.list_item_annexes(held_meeting.session, new_item)
    assert [(annex.title, annex.file_version_id) for annex in new_annexes] == [
        ("Valberedningens förslag", file_version_id)
    ]
