"""The roles that a person's current seats give, which depend on the kind of body."""

import pytest

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Seat
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock as now
from app.kernel.core.actor import Actor, Role, is_board, is_preparatory_member
from tests.factories.people import TERM, create_body, create_person


@pytest.mark.parametrize("role", [Role.CHAIR, Role.VICE_CHAIR, Role.SUBSTITUTE, Role.MEMBER])
def test_the_chair_of_a_group_that_prepares_is_no_chair_of_the_board(db_session, role):
    group = create_body(db_session, "LSG", BodyKind.PREPARATORY)
    person = create_person(db_session, "Lena Ahlmark")
    db_session.add(Seat(person_id=person.id, role=role, body_id=group.id, valid_from=TERM))
    db_session.flush()

    seats = seat_queries.get_person_roles(db_session, person.id, now.today())
    actor = Actor(1, person.id, person.name, seats)

    assert is_preparatory_member(actor, group)
    assert not is_board(actor, None)


def test_board_chair_and_roles_outside_bodies_keep_their_roles(db_session):
    body = create_body(db_session)
    person = create_person(db_session, "Ingrid Sandahl")
    for role, body_id in ((Role.CHAIR, body.id), (Role.AUDITOR, None)):
        db_session.add(Seat(person_id=person.id, role=role, body_id=body_id, valid_from=TERM))
    db_session.flush()

    seats = seat_queries.get_person_roles(db_session, person.id, now.today())

    assert seats == {(Role.CHAIR, body.id), (Role.AUDITOR, None)}
