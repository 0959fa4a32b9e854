"""Messages and choices for when a person leaves the association, and the rule that proposes a successor. Pure."""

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
# For these roles, the successor need not come from the same member organisation.
_ASSOCIATION_WIDE_ROLES = frozenset({Role.DIRECTOR, Role.ADMINISTRATOR, Role.CHAIR})

# The open duties of a person who has had one of these roles go to the role's next holder, never to a substitute.
OFFICES = frozenset({*_ASSOCIATION_WIDE_ROLES, Role.VICE_CHAIR})


class Outcome(StrEnum):
    """The choice for one kind of duty, such as open cases, when the person responsible resigns."""

    HAND_OVER = "hand_over"
    WAIT = "wait"  # there is no successor yet; the office gets a task to find one
    DROP = "drop"  # nobody takes over
    KEEP = "keep"  # the person continues with it


class LaterSeats(StrEnum):
    """Whether to keep a person's later seats in the same body when one of her seats is edited."""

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
    """Return the id of the person in ``others`` who takes over the seat's role, or None if that is ambiguous.

    ``last_day`` is that of the person who leaves. People who begin after it are preferred to those who already have
    the role. No successor is proposed for an applicant.
    """
    if seat.role is Role.APPLICANT:
        return None
    holders = [
        other
        for other in others
        if (other.role, other.body_id) == (seat.role, seat.body_id)
        and other.person_id != seat.person_id
        and (seat.role in _ASSOCIATION_WIDE_ROLES or other.member_organisation_id == seat.member_organisation_id)
    ]
    newcomers = [holder for holder in holders if holder.valid_from >= last_day + timedelta(days=1)]
    candidates = newcomers or holders
    return candidates[0].person_id if len(candidates) == 1 else None
