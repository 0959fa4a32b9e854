"""Only a ledamot, an ersättare or an official decides on delegation."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.decisions.delegated import queries
from app.kernel.core.errors import DomainError
from tests.factories.people import create_applicant


def test_the_board_and_the_office_are_offered_and_others_are_refused(db_session, world, decide):
    others = [create_applicant(db_session).id, world.auditor.person_id, world.group_users[0].person_id]

    assert set(queries.map_deciders(db_session)) == {
        user.person_id for user in (world.director, world.administrator, *world.board_users)
    }
    for person_id in others:
        with pytest.raises(DomainError) as refusal:
            decide(decided_by_id=person_id)
        assert (refusal.value.code, refusal.value.field) == ("delegation.no_mandate", "decided_by_id")


def test_the_seat_counts_on_the_day_of_the_decision(db_session, world, decide):
    person_id = world.board_users[-1].person_id
    db_session.scalars(select(Seat).filter_by(person_id=person_id)).one().valid_to = date(2017, 2, 2)

    with pytest.raises(DomainError, match="no_mandate"):
        decide(decided_by_id=person_id)

    assert decide(decided_by_id=person_id, decided_on=date(2017, 2, 2)).decided_by == "Rut Boman, ersättare"
    assert queries.map_deciders(db_session)[person_id] == "Rut Boman, ersättare till och med 2017-02-02"


def test_a_decider_whose_seat_has_ended_is_told_why_the_link_no_longer_opens(db_session, world, decide, as_user):
    own, another = decide(decided_by_id=world.chair.person_id), decide(heading="Inköp av skrivare")
    db_session.scalars(select(Seat).filter_by(person_id=world.chair.person_id)).one().valid_to = date(2017, 2, 10)
    former_chair = as_user(world.chair)

    page = former_chair.get(f"/delegationsbeslut/{own.id}", follow_redirects=True)

    assert (page.request.path, own.label in page.words, "lokal" in page.words) == ("/oversikt", True, False)
    assert former_chair.get(f"/delegationsbeslut/{own.id}/beslut.docx").status_code == 403
    assert former_chair.get(f"/delegationsbeslut/{another.id}").status_code == 403
