"""Links in e-mails still lead to the meeting after it has been moved."""

from datetime import date, time

import pytest

from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY

MARCH, APRIL = date(2017, 3, 3), date(2017, 4, 7)
NOW = "/sammantraden/2017-04-07"


@pytest.fixture
def moved(db_session, world, director, seed):
    """The meeting of February, summoned to and then moved twice."""
    make.send_summons(db_session, world, seed)
    for day in (MARCH, APRIL):
        planning.edit_meeting(
            db_session,
            actor=director,
            meeting=seed,
            version=seed.version_id,
            held_on=day,
            starts_at=seed.starts_at,
            ends_at=seed.ends_at,
            place=seed.place,
        )
    return seed


def test_links_to_former_dates_redirect_to_the_meeting(as_user, world, moved):
    member = as_user(world.board_users[2])

    for day in (DAY, "/sammantraden/2017-03-03"):
        for path in ("", "/kallelse", "/las-handlingar", "/bilaga/1?kallelse=1"):
            response = member.get(f"{day}{path}")

            assert (response.status_code, response.location) == (302, f"{NOW}{path}"), day
            assert member.get(response.location).status_code == 200, (day, path)


def test_date_that_never_had_a_meeting_is_not_found(as_user, world, moved):
    assert as_user(world.board_users[2]).get("/sammantraden/2017-03-04").status_code == 404


def test_new_meeting_on_the_old_date_gets_its_own_url(as_user, db_session, world, moved):
    make.create_meeting(db_session, world)
    member = as_user(world.board_users[2])

    assert member.get(DAY).location == NOW
    assert member.get(f"{DAY}-2").status_code == 200


def test_new_date_is_not_revealed_to_unauthorized_users(as_user, world, moved):
    response = as_user(world.group_users[0]).get(DAY)

    assert response.status_code in {403, 404}
    assert "2017-04-07" not in response.text


def test_a_cancellation_names_the_day_that_people_were_called_to(db_session, director, moved, outbox):
    send_summons.cancel_meeting(db_session, actor=director, meeting=moved, reason="Snöstorm")

    email = outbox()[-1]
    assert email.heading == "Inställt: Styrelsens sammanträde fredag den 24 februari 2017"
    assert "sammanträde fredag den 24 februari 2017 är inställt." in email.body


def test_the_new_day_is_never_shown_with_the_old_hours(as_user, db_session, world, director, moved):
    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=moved,
        version=moved.version_id,
        held_on=APRIL,
        starts_at=time(13),
        ends_at=time(15, 30),
        place="Stadshuset",
    )
    member = as_user(world.board_users[2])

    for page in (NOW, f"{NOW}/las-handlingar"):
        assert "kl. 13.00–15.30, Stadshuset" in member.get(page).words


def test_nobody_is_asked_to_answer_before_the_new_summons(as_user, db_session, world, moved):
    member = as_user(world.board_users[2])
    assert "Svara på kallelsen" not in member.get("/oversikt").words

    make.send_summons(db_session, world, moved)
    db_session.commit()

    assert "Svara på kallelsen till sammanträdet 7 april 2017" in member.get("/oversikt").words
