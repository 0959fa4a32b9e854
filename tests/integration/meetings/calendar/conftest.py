"""The meetings of the year before 2017."""

from datetime import date, time

import pytest

from app.association.organisation import queries as organisation
from app.meetings.agenda import services as agenda_services


@pytest.fixture
def earlier(db_session, world, director):
    """Two meetings in 2016, one of which was cancelled before anybody was called."""
    board = organisation.get_board(db_session)
    return [
        agenda_services.create_meeting(
            db_session,
            actor=director,
            body_id=board.id,
            held_on=day,
            starts_at=time(9),
            ends_at=time(15),
            place="Folkets hus, Älvby",
        )
        for day in (date(2016, 2, 26), date(2016, 11, 18))
    ]
