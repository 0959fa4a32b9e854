"""Whoever is summoned or convenes because of an office is whoever holds it on the meeting's day."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.kernel.core.actor import Role
from app.meetings.agenda import services
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.queries.summons import deliveries, personal_links
from app.meetings.agenda.queries.summons.guests import find_convener
from app.meetings.agenda.services.meeting import planning
from app.meetings.minutes.queries.draft_rows import list_invited_guests
from tests.factories import meetings as make
from tests.factories.people import create_person, create_seat
from tests.integration.meetings.agenda.samples import DAY

LAST_DAY, FIRST_DAY = date(2017, 2, 20), date(2017, 2, 21)


def end_seat(session, user):
    session.scalars(select(Seat).filter_by(person_id=user.person_id)).one().valid_to = LAST_DAY
    session.flush()


def change_director(session, world):
    end_seat(session, world.director)
    nora = create_person(session, "Nora Vidmark", email="nora@alvbygden.example")
    create_seat(session, nora, Role.DIRECTOR, valid_from=FIRST_DAY)
    return nora


def map_invited(session, meeting):
    return {row.name: row.part for row in deliveries.list_invitees(session, meeting)}


def test_the_new_director_is_summoned_and_the_former_gets_no_link(db_session, world, meeting):
    nora = change_director(db_session, world)

    assert map_invited(db_session, meeting) == {"Nora Vidmark": "other", "Inga Stolt": "for_information"}
    assert list_invited_guests(db_session, meeting.id) == [nora]
    assert world.director.person_id not in personal_links.list_entitled_person_ids(db_session, meeting)


def test_a_moved_meeting_summons_the_director_of_its_new_day(db_session, world, director, meeting):
    change_director(db_session, world)
    same = {name: getattr(meeting, name) for name in ("starts_at", "ends_at", "place")}

    planning.edit_meeting(
        db_session, actor=director, meeting=meeting, version=meeting.version_id, held_on=LAST_DAY, **same
    )

    assert map_invited(db_session, meeting) == {"Maj Lindell": "other", "Inga Stolt": "for_information"}


def test_the_office_can_invite_a_former_director_and_leave_out_an_official(db_session, world, director, meeting):
    nora = change_director(db_session, world)
    invited = [(nora.id, InviteePart.OTHER), (director.person_id, InviteePart.OTHER)]

    planning.set_invitees(db_session, actor=director, meeting=meeting, invited=invited)

    assert map_invited(db_session, meeting) == {"Maj Lindell": "other", "Nora Vidmark": "other"}
    assert director.person_id in personal_links.list_entitled_person_ids(db_session, meeting)


def test_the_convener_follows_the_chair(db_session, world):
    meeting = make.create_meeting(db_session, world, convener_id=world.chair.person_id)
    assert find_convener(db_session, meeting) is world.chair.person

    end_seat(db_session, world.chair)
    create_seat(db_session, world.chair.person, Role.REGULAR, body=world.board, valid_from=FIRST_DAY)
    assert services.build_draft_context(db_session, meeting)["sammankallande"] == "Ann Edvall, vice ordförande"

    end_seat(db_session, world.vice_chair)
    assert services.build_draft_context(db_session, meeting)["sammankallande"] == world.association.name

    create_seat(
        db_session, create_person(db_session, "Ny Valdsson"), Role.CHAIR, body=world.board, valid_from=FIRST_DAY
    )
    assert services.build_draft_context(db_session, meeting)["sammankallande"] == "Ny Valdsson, ordförande"


@pytest.mark.parametrize("leaves_out", [False, True])
def test_a_sent_summons_needs_revising_and_the_notice_can_be_left_out(
    db_session, world, meeting, office, outbox, leaves_out
):
    make.send_summons(db_session, world, meeting)
    sent_count = len(outbox())
    nora = change_director(db_session, world)
    assert "Skicka en reviderad kallelse" in office.get("/oversikt").words

    values = office.get(f"{DAY}/kallelse").form() | {"late_accepted": "y"}
    office.post(f"{DAY}/kallelse", data=values | ({"leaves_out_removed": "y"} if leaves_out else {}))

    recipients = {message.recipient for message in outbox()[sent_count:]}
    assert nora.email in recipients
    stored_ids = {row.person_id for row in deliveries.list_invitee_entities(db_session, meeting.id)}
    assert stored_ids == {nora.id, world.administrator.person_id}
    assert (world.director.email in recipients) is not leaves_out
