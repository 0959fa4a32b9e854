"""Meetings made through the services: a small one, and the one of 2017-02-24 as it was."""

from datetime import date, time
from typing import Any

from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.kernel.core.actor import Actor, Role
from app.meetings.agenda import services
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.summons import send_summons as summons_services
from tests.factories import seed_summons
from tests.factories.people import World, create_person
from tests.support.snapshots import snapshot

OTHER = InviteePart.OTHER
PDF = b"%PDF-1.4\n% en liten bilaga\n%%EOF\n"


def director(world: World) -> Actor:
    """Return the director as an actor."""
    return world.actor(world.director, Role.DIRECTOR)


def create_guest(session: Session) -> Person:
    """Make somebody without a seat."""
    return create_person(session, "Gun Gäst")


@snapshot
def create_meeting(session: Session, world: World, **values: Any) -> Meeting:
    """Plan a meeting of the board on 2017-02-24 with the fixed items."""
    defaults: dict[str, Any] = {
        "actor": director(world),
        "body_id": world.board.id,
        "held_on": date(2017, 2, 24),
        "starts_at": time(9),
        "ends_at": time(15),
        "place": "Kansliet, Storgatan 1, Älvby",
    }
    return services.create_meeting(session, **{**defaults, **values})


@snapshot
def create_seed_meeting(session: Session, world: World) -> Meeting:
    """Plan the meeting of 2017-02-24: thirteen items, eight annexes, 600 000 kr in item 6."""
    return seed_summons.plan_meeting(
        session, actor=director(world), body_id=world.board.id, convener_id=world.director.person_id
    )


@snapshot
def send_summons(session: Session, world: World, meeting: Meeting, **values: Any) -> Summons:
    """Send the summons, also when it is late."""
    newest = deliveries.find_last_summons(session, meeting.id)
    defaults: dict[str, Any] = {
        "actor": director(world),
        "after_version": newest.version if newest else 0,
        "late_accepted": True,
    }
    return summons_services.send_summons(session, meeting=meeting, **{**defaults, **values})
