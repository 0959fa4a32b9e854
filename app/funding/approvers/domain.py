"""When an approver's login counts as confirmed, and who may confirm it (rule PAY)."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from datetime import date, timedelta

from app.kernel.core.actor import Role


@dataclass(frozen=True, slots=True)
class Approver:
    """Somebody with a login and a seat at the office or in the board's presidium.

    ``handled_by`` holds the names, by person id, of those who have given out or changed the login
    since it was last confirmed. ``possible_users`` are the person ids of all who could be using it.
    """

    person_id: int
    name: str
    email: str
    role: Role
    seated_from: date
    handled_by: dict[int, str]
    last_entry_id: int  # of the log, about the handling
    confirmed_on: date | None = None
    confirmed_by: str = ""
    possible_users: frozenset[int] = frozenset()
    first_entry_ids: dict[int, int] = field(default_factory=dict)  # of each handler, in the log
    handled_on: date | None = None  # the latest day

    @property
    def is_established(self) -> bool:
        """Whether the login needs no confirmation: nobody has handled it since the last."""
        return not self.handled_by

    def compute_due_day(self, today: date) -> date:
        """Return the last day for confirming the login: a week after it was handled."""
        return (self.handled_on or today) + timedelta(days=7)


def is_traceable(candidate: Approver, approvers: Collection[Approver], confirmed_in: Mapping[int, int]) -> bool:
    """Say whether only approvers who were established at the time have handled the login.

    Otherwise a handler's login may itself be somebody's second one, and then anybody who gives out
    seats and logins could be behind it. ``confirmed_in`` has each person's latest confirmation,
    as its entry in the log.
    """
    established = {row.person_id for row in approvers if row.is_established}
    return all(
        handler in established and confirmed_in.get(handler, 0) < entry_id
        for handler, entry_id in candidate.first_entry_ids.items()
    )


def list_confirmers(
    candidate: Approver, approvers: Collection[Approver], ever_confirmed: Collection[int], day: date
) -> list[Approver]:
    """Return the established approvers who cannot be using the candidate's login.

    A new association has only its first approver, who may then confirm one whom she invited.
    """
    if candidate.is_established:
        return []
    established = [row for row in approvers if row.is_established and row.seated_from <= day]
    if len(established) == 1 and set(ever_confirmed) <= {established[0].person_id}:
        return established
    return [row for row in established if row.person_id not in candidate.possible_users]


MESSAGES = {
    "approvers.unconfirmed": (
        "Ditt konto är nytt eller ändrat. En annan attestant behöver bekräfta det innan du kan granska eller attestera."
    ),
    "approvers.not_confirmer": (
        "Kontot bekräftas av en attestant som själv är bekräftad och som inte har lämnat ut eller ändrat det."
    ),
    "approvers.changed": "Kontot har ändrats sedan du öppnade sidan. Kontrollera det igen.",
    "approvers.not_waiting": "Det finns inget sådant konto som väntar på bekräftelse.",
}
