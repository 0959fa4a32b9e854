"""Build the rows of the attendance workbook, from which meeting fees (arvoden) are paid. Pure.

There is one row for each person who attended a meeting. The rows have times but no amounts, since the paying
organisation has the rates and decides which time counts.
"""

from collections.abc import Iterator
from datetime import datetime, timedelta

from app.kernel.core.actor import is_auditor, is_office, permission
from app.kernel.text.spreadsheets.table_writer import Row
from app.kernel.text.swedish import capfirst, format_time
from app.meetings.minutes.domain.attendance.attendance_sentences import describe_change
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import CAPACITY_WORDS, ChangeKind, Mode

EXPORT_ATTENDANCE = permission("attendance.export", is_office, is_auditor)

HEADER = (
    *("Datum", "Organ", "Namn", "Medlem", "Roll", "Tjänstgjorde", "Deltog", "Justerare"),
    *("Öppnat kl.", "Avslutat kl.", "Sammanträdets minuter", "Varav ajournering", "Anmärkning"),
)
_MOVEMENTS = {ChangeKind.ARRIVED, ChangeKind.LEFT, ChangeKind.PRESENT, ChangeKind.ABSENT}
_MINUTE, _DAY = timedelta(minutes=1), timedelta(days=1)


def iter_rows(facts: MinutesFacts, *, is_corrected: bool) -> Iterator[Row]:
    """Yield a row with the columns of ``HEADER`` for each person who was present at some §."""
    hours = facts.hours
    # An attester who is unable to sign is replaced by a stand-in.
    attester_ids = {person.signing_stand_in_id or person.id for person in facts.attesters}
    remarks = [f"sammanträdet hölls {hours.dates}"] if hours.several_days else []
    remarks += ["protokollet har en rättelse"] if is_corrected else []
    for person in filter(facts.table.ever_present, facts.attendees):
        movements = [describe_change(facts, change) for change in person.changes if change.kind in _MOVEMENTS]
        yield (
            facts.held_on,
            facts.body_name,
            person.name,
            person.member_organisation,
            CAPACITY_WORDS[person.capacity],
            _describe_service(facts, person),
            "På plats" if person.mode is Mode.IN_ROOM else "På distans",
            "Ja" if person.id in attester_ids else "Nej",
            format_time(hours.starts_at),
            format_time(hours.ends_at),
            *count_minutes(facts),
            capfirst("; ".join([*movements, *remarks])),
        )


def _describe_service(facts: MinutesFacts, person: Attendee) -> str:
    """Return "Ja" if the person served throughout, "Nej" if never, and otherwise the §§."""
    places = sorted({place for place, _ in facts.table.places_served(person)})
    if not places:
        return "Nej"
    paragraph_count = facts.table.places
    return "Ja" if len(places) == paragraph_count else f"Ja, {facts.spans(places)}"


def count_minutes(facts: MinutesFacts) -> tuple[int | None, int | None]:
    """Return the meeting's length in minutes, and how many of them were breaks.

    The time between the days of a longer meeting is left out. If that time is not fully recorded, both are None.
    """
    hours = facts.hours
    gaps_between_days = []
    for day_break in facts.day_breaks:  # adjournments to another day
        start = datetime.combine(day_break.starts_on, day_break.starts_at)
        end = datetime.combine(day_break.resumes_on, day_break.ends_at)
        gaps_between_days.append((start, end))
    pauses = timedelta()
    for pause in facts.breaks:
        start = datetime.combine(facts.held_on, pause.starts_at)
        end = datetime.combine(facts.held_on + _DAY if pause.over_night else facts.held_on, pause.ends_at)
        if pause.over_night and hours.several_days:
            gaps_between_days.append((start, end))
        else:
            pauses += end - start
    recorded_nights = sum((end.date() - start.date()).days for start, end in gaps_between_days)
    if hours.several_days and recorded_nights != (hours.last_day - hours.held_on).days:
        return None, None
    length = datetime.combine(hours.last_day, hours.ends_at) - datetime.combine(hours.held_on, hours.starts_at)
    for start, end in gaps_between_days:
        length -= end - start
    return length // _MINUTE, pauses // _MINUTE
