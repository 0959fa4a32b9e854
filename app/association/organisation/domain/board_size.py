"""Computes how many ordinary seats the board has on a day, and which are vacant (rule F13). Pure.

A quorum is counted against all seats, vacant ones included, so counting the current ledamöter is not enough. The office
can confirm the number. Otherwise it is estimated: each member organisation gets the most seats that it has held at once
in this term or the previous one, and at least one.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from app.association.organisation.domain.charter import Charter, compute_term

ONE_DAY = timedelta(days=1)
# If one person leaves within this time after another begins, the overlap is a handover and not an extra seat.
_HANDOVER = timedelta(days=31)


@dataclass(frozen=True, slots=True)
class Membership:
    """When an organisation is a member; both days are included."""

    member_id: int
    first_day: date
    last_day: date
    name: str = ""


@dataclass(frozen=True, slots=True)
class Tenure:
    """When a person holds an ordinary seat for a member; both days are included."""

    member_id: int
    person_id: int
    first_day: date
    last_day: date


@dataclass(frozen=True, slots=True)
class Confirmation:
    """The number of seats from a day on, as confirmed by the office. 0 cancels an earlier confirmation."""

    valid_from: date
    seats: int


@dataclass(frozen=True, slots=True)
class BoardSize:
    """The ordinary seats on a day. Unless it is confirmed, the number is estimated from the register."""

    seats: int
    is_confirmed: bool
    vacant_member_ids: tuple[int, ...] = ()  # one for each vacant seat whose member is known


NO_FIXED_SIZE = BoardSize(0, is_confirmed=True)
"""For bodies other than the board, which have as many seats as are filled."""


@dataclass(frozen=True, slots=True)
class BoardRegister:
    """The history of members, seats and confirmations from which the board's size on any day is computed."""

    charter: Charter
    memberships: tuple[Membership, ...] = ()
    tenures: tuple[Tenure, ...] = ()
    confirmations: tuple[Confirmation, ...] = ()  # the earliest first
    settings_saved_on: date | None = None  # when ``charter.board_seats`` was last saved

    def count_seats(self, day: date) -> BoardSize:
        """Return the number that every quorum of the board is counted against."""
        estimated = self._estimate_by_member(day)
        held_member_ids = [tenure.member_id for tenure in self.tenures if tenure.first_day <= day <= tenure.last_day]
        confirmation = self.find_confirmation(day)
        seats = max(len(held_member_ids), confirmation.seats if confirmation else sum(estimated.values()))
        vacant: list[int] = []
        for member_id, count in estimated.items():
            vacant += [member_id] * (count - held_member_ids.count(member_id))
        # A confirmed board may have fewer vacancies than estimated. Members with the fewest ledamöter get them first.
        vacant.sort(key=held_member_ids.count)
        return BoardSize(seats, confirmation is not None, tuple(vacant[: seats - len(held_member_ids)]))

    def list_confirmations(self) -> tuple[Confirmation, ...]:
        """Return the confirmations. Release 1.0.0 had only an undated setting, which counts as one if none exist."""
        if self.confirmations or not (self.charter.board_seats and self.settings_saved_on):
            return self.confirmations
        return (Confirmation(self._find_period_start(self.settings_saved_on), self.charter.board_seats),)

    def find_confirmation(self, day: date) -> Confirmation | None:
        """Return the confirmation that is valid on a day.

        It lapses when the member organisations change, or when more people hold seats than it allows. One with fewer
        seats than members is never valid (rule F9).
        """
        latest = self._find_latest_confirmation(day)
        member_ids = self.list_member_ids(day)
        if latest is None or latest.seats < len(member_ids) or member_ids != self.list_member_ids(latest.valid_from):
            return None
        return latest if _count_most_at_once(self.tenures, latest.valid_from, day) <= latest.seats else None

    def suggest_first_day(self, day: date) -> date:
        """Return the earliest day in the term with the same estimated seats as ``day``, as a confirmation's default."""
        start = self._find_period_start(day)
        changes = {start, *(tenure.first_day for tenure in self.tenures if start < tenure.first_day <= day)}
        estimated = self._estimate_by_member(day)
        return min(change for change in (*changes, day) if self._estimate_by_member(change) == estimated)

    def _find_period_start(self, day: date) -> date:
        """Return the term's first day, or the later day on which the members last changed."""
        joined = [each.first_day for each in self.memberships if each.first_day <= day]
        left = [each.last_day + ONE_DAY for each in self.memberships if each.last_day < day]
        return max([compute_term(day, self.charter).first_day, *joined, *left])

    def _find_latest_confirmation(self, day: date) -> Confirmation | None:
        latest = next((each for each in reversed(self.list_confirmations()) if each.valid_from <= day), None)
        return latest if latest and latest.seats else None

    def list_member_ids(self, day: date) -> list[int]:
        return sorted(each.member_id for each in self.memberships if each.first_day <= day <= each.last_day)

    def _estimate_by_member(self, day: date) -> dict[int, int]:
        """Estimate each member's seats, looking back to the previous term, since new appointments are often late.

        If the office has confirmed a smaller board since then, look back only to that confirmation.
        """
        previous_end = compute_term(day, self.charter).first_day - ONE_DAY
        start = compute_term(previous_end, self.charter).first_day
        latest = self._find_latest_confirmation(day)
        if latest and latest.valid_from > start:
            since = latest.valid_from
            has_seat_for_every_member = latest.seats >= len(self.list_member_ids(since))
            estimate_before = sum(self._count_by_member(start, since).values())
            if has_seat_for_every_member and latest.seats < estimate_before:
                start = since
        return self._count_by_member(start, day)

    def _count_by_member(self, start: date, day: date) -> dict[int, int]:
        """Give each member the most seats that it has held at once since ``start``, and at least one (rule F9)."""
        seats_by_member = {}
        for member_id in self.list_member_ids(day):
            own_tenures = [tenure for tenure in self.tenures if tenure.member_id == member_id]
            seats_by_member[member_id] = max(1, _count_most_at_once(own_tenures, start, day))
        return seats_by_member


def _count_most_at_once(tenures: Sequence[Tenure], first_day: date, last_day: date) -> int:
    starts = {first_day, *(tenure.first_day for tenure in tenures if first_day < tenure.first_day <= last_day)}
    return max(_count_without_handovers(tenures, day) for day in starts)


def _count_without_handovers(tenures: Sequence[Tenure], day: date) -> int:
    """Count the seats held on a day, leaving out people who are about to leave, unless they begin on that day."""
    staying = {tenure.person_id for tenure in tenures if tenure.first_day <= day + _HANDOVER <= tenure.last_day}
    sitting = [tenure for tenure in tenures if tenure.first_day <= day <= tenure.last_day]
    return len([tenure for tenure in sitting if tenure.first_day == day or tenure.person_id in staying])
