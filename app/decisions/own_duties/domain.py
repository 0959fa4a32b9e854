"""Rules for the office's own duties: deadlines that it sets for itself, once or recurring. Pure.

Each time that a duty falls due is an occurrence. A duty for the board is queued for a meeting before its due day.
"""

from calendar import monthrange
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum
from itertools import count

from app.kernel.core.actor import is_auditor, is_office, permission

TASK_LEAD_TIME = timedelta(days=30)  # the office gets a task this long before the due day
MAX_YEARS_BACK, MAX_YEARS_AHEAD = 5, 30
_QUEUE_LEAD_TIME = timedelta(days=60)  # a duty is queued this long before its meeting, or sooner if that is the next
_MAX_MEETING_INTERVAL = timedelta(days=120)


class Recurrence(StrEnum):
    NEVER = "never"
    YEARLY = "yearly"
    EACH_TERM = "each_term"


RECURRENCE_LABELS = {
    Recurrence.NEVER: "Nej",
    Recurrence.YEARLY: "Varje år",
    Recurrence.EACH_TERM: "Varje mandatperiod (vart fjärde år)",
}
_YEARS_BETWEEN = {Recurrence.NEVER: 0, Recurrence.YEARLY: 1, Recurrence.EACH_TERM: 4}

# Common duties that the office can pick from: the heading, how it recurs, and whether it goes to the board.
SUGGESTIONS = (
    ("Plan för intern kontroll", Recurrence.YEARLY, True),
    ("Uppföljning av intern kontroll", Recurrence.YEARLY, True),
    ("Översyn av delegationsordningen", Recurrence.YEARLY, True),
    ("Firmatecknare och attestanter", Recurrence.YEARLY, True),
    ("Val av ordförande och vice ordförande", Recurrence.EACH_TERM, True),
    ("Äskande om nästa års medel från medlemmarna", Recurrence.YEARLY, True),
    ("Rapportering till Uppföljning Finsam", Recurrence.YEARLY, False),
    ("Översyn av tillgänglighetsredogörelsen", Recurrence.YEARLY, False),
)


@dataclass(frozen=True, slots=True)
class Schedule:
    """A duty's due days. Occurrences are numbered from 1, and keep their numbers when the days are changed."""

    anchor_number: int  # the occurrence that is due on ``due_on``; the others are computed from it
    due_on: date
    recurrence: Recurrence

    def compute_day(self, number: int) -> date:
        year = self.due_on.year + (number - self.anchor_number) * _YEARS_BETWEEN[self.recurrence]
        return date(year, self.due_on.month, min(self.due_on.day, monthrange(year, self.due_on.month)[1]))

    def map_open_days(self, done_numbers: Collection[int], through: date) -> dict[int, date]:
        """Map the occurrences that are not done to their days, up to and including the first after ``through``."""
        days = {}
        numbers = range(1, self.anchor_number + 1) if self.recurrence is Recurrence.NEVER else count(1)
        for number in numbers:
            if number not in done_numbers:
                days[number] = self.compute_day(number)
                if days[number] > through:
                    break
        return days


def choose_agenda_day(due_on: date, meeting_days: Sequence[date], today: date) -> date | None:
    """Return the day of the meeting to queue a duty for, or None if it is too early to queue it.

    That is the last of the coming ``meeting_days`` on or before the due day, or else the due day itself.
    """
    day = max((meeting_day for meeting_day in meeting_days if meeting_day <= due_on), default=due_on)
    if due_on - day > _MAX_MEETING_INTERVAL and day == max(meeting_days):
        return None  # a meeting closer to the due day has yet to be planned
    is_next_meeting = day == min(meeting_days, default=None)
    return day if is_next_meeting or day - today <= _QUEUE_LEAD_TIME else None


def is_done_by(clauses: Sequence[str], proposal: Sequence[str]) -> bool:
    """Return whether a § adopted the att-satser that are stored with the duty unchanged, which completes it."""
    return bool(proposal) and set(clauses) == set(proposal)


def choose_open_tag(due_on: date, today: date, *, is_ended: bool) -> tuple[str, str]:
    """Return the style and the label of the status tag for an occurrence that is not done."""
    if is_ended:
        return "skipped", "Inte gjort"
    if due_on < today:
        return "late", "Försenat"
    return ("warning", "Aktuellt nu") if due_on - today <= TASK_LEAD_TIME else ("coming", "Kommer")


SENTENCES = {
    "own_duty.far_off": "Ange ett datum mellan år {first} och {last}.",
    "own_duty.not_open": "Uppgiften är redan gjord eller avslutad.",
    "own_duty.no_evidence": "Skriv vad som har gjorts, eller välj en handling.",
    "own_duty.missed": (
        "Uppgiften skulle ha gjorts senast {day} och kan inte flyttas förbi nästa tillfälle. "
        "Markera den som gjord, eller avsluta den och lägg till en ny."
    ),
    "own_duty.none_chosen": "Ange sista dag för minst en uppgift.",
}

READ_DUTIES = permission("own_duties.read", is_office, is_auditor)
KEEP_DUTIES = permission("own_duties.keep", is_office)
