"""Who is proposed to take over when somebody leaves. Pure."""

from collections.abc import Sequence
from datetime import date, timedelta
from enum import StrEnum
from typing import Protocol

from app.kernel.core.actor import Role

SENTENCES = {
    "leaving.seats_remain": "{name} har uppdrag kvar efter den dagen. Avsluta dem också, eller låt kontot vara öppet.",
    "leaving.successor_gone": "{name} har slutat eller har ett stängt konto. Välj någon annan.",
    "leaving.successor_without_login": "{name} saknar konto. Välj Ingen ännu, och bjud in personen först.",
    "leaving.has_served": (
        "{name} har redan kallats som ledamot till ett sammanträde som har ägt rum. Ändra uppdragen ett i taget."
    ),
    "leaving.seat_kept": "Ersättaren kan bara träda in om ledamotens alla uppdrag i styrelsen avslutas.",
    "leaving.seat_used": (
        "Uppdraget som {role} från {first_day} har använts och kan inte tas bort. "
        "Ange {first_day} eller senare som sista dag för det, eller behåll det."
    ),
    "leaving.other_day": (
        "{name} har redan {last_day} som sista dag. Ångra det först, under Någon slutar på personens sida."
    ),
}
_ONE_HOLDER = frozenset({Role.DIRECTOR, Role.ADMINISTRATOR, Role.CHAIR})  # whichever member has appointed her

OFFICES = frozenset({*_ONE_HOLDER, Role.VICE_CHAIR})


class Outcome(StrEnum):
    """What the office has answered about one kind of duty."""

    HAND_OVER = "hand_over"
    WAIT = "wait"  # there is no successor yet, which is a task
    DROP = "drop"
    KEEP = "keep"


class LaterSeats(StrEnum):
    """What the office has answered, on a seat's form, about its holder's later seats in the same body."""

    REMOVE = "remove"
    KEEP = "keep"


class HeldSeat(Protocol):
    @property
    def person_id(self) -> int: ...
    @property
    def role(self) -> Role: ...
    @property
    def body_id(self) -> int | None: ...
    @property
    def member_organisation_id(self) -> int | None: ...
    @property
    def valid_from(self) -> date: ...


def find_successor_id(seat: HeldSeat, others: Sequence[HeldSeat], last_day: date) -> int | None:
    """Return who holds the same office among ``others``: the one who begins then, or else the only one."""
    if seat.role is Role.APPLICANT:
        return None
    holders = [
        other
        for other in others
        if (other.role, other.body_id) == (seat.role, seat.body_id)
        and other.person_id != seat.person_id
        and (seat.role in _ONE_HOLDER or other.member_organisation_id == seat.member_organisation_id)
    ]
    newcomers = [holder for holder in holders if holder.valid_from >= last_day + timedelta(days=1)]
    candidates = newcomers or holders
    return candidates[0].person_id if len(candidates) == 1 else None
