"""A corrected name reaches the § that elects the attester."""

import pytest

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle


@pytest.mark.parametrize("is_locked", [False, True])
def test_the_clause_follows_the_attesters_name(db_session, world, as_user, is_locked):
    meeting, actor = cycle.create_closed_meeting(db_session, world), cycle.office(world)
    attester = cycle.signers(world)[-1].person
    if is_locked:
        minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting)
    db_session.commit()
    office, url = as_user(world.director), f"/forbundet/personer/{attester.id}/andra"

    assert office.post(url, data=office.get(url).form() | {"family_name": "Rättsson"}).status_code == 303
    db_session.expire_all()
    if is_locked:
        minutes_lock.unlock_minutes(db_session, actor=actor, meeting=meeting, reason="Felstavat namn.")

    paragraphs = cycle.load_minutes_facts(db_session, meeting).paragraphs
    [clauses] = [paragraph.clauses for paragraph in paragraphs if paragraph.standing is StandingPart.ATTESTERS]
    assert clauses == (f"utse {attester.given_name} Rättsson att tillsammans med ordföranden justera protokollet",)
