"""Fixtures for a meeting whose §§ have extract recipients."""

from __future__ import annotations

import pytest
from sqlalchemy import select

from app.kernel.mail.outbox import OutboxMessage
from app.meetings.minutes.services import freezing, writing
from tests.factories import cycle
from tests.factories.people import create_person, create_world
from tests.support.kept import kept

GOES_TO = "Åsa Öberg, Norrsele kommun\nVilma vuxenutbildning\nAkten"


@pytest.fixture
def world(db_session, clock):
    """A whole association on the Monday after the meeting of 2016-11-18."""
    clock.stop(cycle.AFTERNOON)
    made = create_world(db_session)
    create_person(db_session, "Åsa Öberg", email="asa.oberg@norrsele.example")
    return made


@kept
def going(session, world, places):
    """Freeze minutes with extract recipients; ``places`` maps § to lines: {5: lines}."""
    meeting = cycle.drafted(session, world)
    for one in cycle.facts(session, meeting).paragraphs:
        if one.place in places:
            writing.save_paragraph(
                session,
                actor=cycle.office(world),
                meeting=meeting,
                paragraph_id=one.id,
                version=one.version,
                heading=one.heading,
                background=one.background,
                clauses=one.clauses,
                notes=one.notes,
                dispatch_to=places[one.place],
                confirmed=True,
            )
    return meeting, freezing.freeze_minutes(session, actor=cycle.office(world), meeting=meeting)


@pytest.fixture
def decided(db_session, world):
    """The meeting, attested: § 5 goes to three, § 6 to one of them."""
    meeting, version = going(db_session, world, {5: GOES_TO, 6: "Vilma vuxenutbildning"})
    cycle.sign_all(db_session, world, meeting, version)
    return meeting


@pytest.fixture
def outbox(db_session):
    """``outbox()`` returns every queued mail with an extract, oldest first."""
    of_extracts = OutboxMessage.subject_type == "extract"
    found = select(OutboxMessage).where(of_extracts).order_by(OutboxMessage.id)
    return lambda: list(db_session.scalars(found))
