"""Fixtures for a meeting whose §§ have extract recipients."""

import pytest
from sqlalchemy import select

from app.kernel.mail.outbox import OutboxMessage
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.factories.people import create_world
from tests.support.snapshots import snapshot

GOES_TO = "Norrsele kommun\nVilma vuxenutbildning\nAkten"


@pytest.fixture
def world(db_session, clock):
    """A whole association on the Monday after the meeting of 2016-11-18."""
    clock.stop(cycle.AFTERNOON)
    return create_world_with_recipient(db_session)


@snapshot
def create_world_with_recipient(session):
    association = create_world(session)
    member = association.members[-1]
    member.name, member.email = "Norrsele kommun", "asa.oberg@norrsele.example"
    return association


@snapshot
def freeze_with_recipients(session, world, places):
    """Freeze minutes with extract recipients; ``places`` maps § to lines: {5: lines}."""
    meeting = cycle.create_closed_meeting(session, world)
    for paragraph in cycle.load_minutes_facts(session, meeting).paragraphs:
        if paragraph.place in places:
            paragraph_edits.save_paragraph(
                session,
                actor=cycle.office(world),
                meeting=meeting,
                paragraph_id=paragraph.id,
                version=paragraph.version,
                heading=paragraph.heading,
                background=paragraph.background,
                clauses=paragraph.clauses,
                notes=paragraph.notes,
                dispatch_to=places[paragraph.place],
                confirmed=True,
            )
    return meeting, minutes_lock.freeze_minutes(session, actor=cycle.office(world), meeting=meeting)


@pytest.fixture
def decided(db_session, world):
    """The meeting, attested: § 5 goes to three, § 6 to one of them."""
    meeting, version = freeze_with_recipients(db_session, world, {5: GOES_TO, 6: "Vilma vuxenutbildning"})
    cycle.sign_all(db_session, world, meeting, version)
    return meeting


@pytest.fixture
def outbox(db_session):
    """``outbox()`` returns every queued mail with an extract, oldest first."""
    of_extracts = OutboxMessage.subject_type == "extract"
    statement = select(OutboxMessage).where(of_extracts).order_by(OutboxMessage.id)
    return lambda: list(db_session.scalars(statement))
