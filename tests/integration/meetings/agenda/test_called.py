"""The link in a summons also works for a recipient without a current seat."""

from datetime import date

from sqlalchemy import select

from app.association.organisation.models import Seat
from app.meetings.agenda.services.meeting import planning
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY


def test_summoned_member_whose_seat_has_ended_gets_an_explanation(as_user, db_session, world, director, seed):
    make.send_summons(db_session, world, seed)
    user = world.board_users[2]
    seat = db_session.scalars(select(Seat).where(Seat.person_id == user.person_id)).one()
    seat.valid_to = date(2017, 2, 14)
    seat_fields = {"person_id": seat.person_id, "role": seat.role, "body_id": seat.body_id}
    db_session.add(Seat(valid_from=date(2017, 4, 1), **seat_fields))
    db_session.flush()
    former = as_user(user)

    page = former.get(DAY)

    assert page.status_code == 200
    assert "Du har kallats till sammanträdet." in page.words
    assert "i styrelsen gällde till och med den 14 februari 2017." in page.words
    assert "Ditt nästa uppdrag som ledamot i styrelsen börjar den 1 april 2017." in page.words
    assert "Svara om du kommer" not in page.words
    assert "Förslag till beslut" not in page.words
    assert former.get(f"{DAY}/las-handlingar").status_code == 403
    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=seed,
        version=seed.version_id,
        held_on=date(2017, 3, 3),
        starts_at=seed.starts_at,
        ends_at=seed.ends_at,
        place=seed.place,
    )
    assert former.get(DAY).location == "/sammantraden/2017-03-03"


def test_user_without_summons_or_seat_is_forbidden(as_user, db_session, world, seed):
    make.send_summons(db_session, world, seed)
    assert as_user(world.group_users[0]).get(DAY).status_code == 403
