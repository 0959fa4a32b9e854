"""A grant that the board has decided, attested and announced, and the office that publishes it."""

import pytest
from sqlalchemy import select

from app.decisions.public_minutes import services as public_minutes
from app.decisions.public_minutes.domain.findings import Verdict
from app.meetings.agenda.models import Meeting
from tests.factories import board, cycle


@pytest.fixture
def granted(db_session, world):
    """An application that got 600 000 kr, in minutes that are attested and on the board."""
    return board.create_decided_application(db_session, world)


@pytest.fixture
def meeting(db_session, granted):
    """The meeting that decided it."""
    return db_session.scalars(select(Meeting).where(Meeting.held_on == granted.decided_on)).one()


@pytest.fixture
def publish(db_session, world, meeting):
    """Publish the minutes with everything masked that the program finds."""

    def mask_and_publish(**by_hand):
        office = cycle.office(world)
        meeting_args = {"actor": office, "meeting_id": meeting.id}
        if by_hand:
            public_minutes.mask_by_hand(db_session, **meeting_args, **by_hand)
        treatment = public_minutes.load_masking_review(db_session, meeting.id)
        for finding in treatment.left:
            public_minutes.decide_finding(db_session, key=finding.key, verdict=Verdict.MASK, **meeting_args)
        sha256 = public_minutes.load_masking_review(db_session, meeting.id).sha256
        public_minutes.publish_minutes(db_session, sha256=sha256, unpublish_on=None, **meeting_args)
        db_session.flush()

    return mask_and_publish
