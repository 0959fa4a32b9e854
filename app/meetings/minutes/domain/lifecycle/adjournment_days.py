"""The wording and checks for minutes of a meeting that is adjourned to another day. Pure.

Each ``DayBreak`` ends one *sitting* at ``starts_on`` and ``starts_at``, and begins the next at ``resumes_on`` and
``ends_at``. Its ``place`` is the position of the first § of the new day. ``facts.called_off`` is a ``DayBreak``
after which the meeting never resumed. It is not among ``facts.day_breaks``.
"""

from collections.abc import Container, Iterable, Iterator, Mapping
from datetime import date, time
from typing import Any

from app.kernel.text.swedish import format_day, format_time, join_words
from app.meetings.agenda.domain.meeting.hours import Hours, minutes_between
from app.meetings.minutes.domain.decision.standard_clauses import UNDECIDED
from app.meetings.minutes.domain.facts import DayBreak, MinutesFacts
from app.meetings.minutes.domain.terms import ChangeKind, FixLocation, Problem, Severity


def format_moment(day: date, at: time) -> str:
    """Return "den 17 december 2026 kl. 09.00"."""
    return f"den {format_day(day)} kl. {format_time(at)}"


def format_day_break(day_break: DayBreak) -> str:
    """Return the words that follow "Sammanträdet ajourneras": when it stops and when it resumes."""
    start = format_moment(day_break.starts_on, day_break.starts_at)
    return f"{start} och återupptas {format_moment(day_break.resumes_on, day_break.ends_at)}"


def list_sittings(facts: MinutesFacts) -> list[Hours]:
    """Return the hours before, between and after the adjournments to another day."""
    hours = facts.hours
    starts = [(hours.held_on, hours.starts_at)]
    ends = []
    for day_break in facts.day_breaks:
        ends.append((day_break.starts_on, day_break.starts_at))
        starts.append((day_break.resumes_on, day_break.ends_at))
    ends.append((hours.last_day, hours.ends_at))
    return [
        Hours(first_day, starts_at, ends_at, last_day if last_day > first_day else None)
        for (first_day, starts_at), (last_day, ends_at) in zip(starts, ends, strict=True)
    ]


def format_dates(facts: MinutesFacts) -> str:
    """Return "2026-12-10", or "2026-12-10 och 2026-12-17"."""
    return join_words([sitting.dates for sitting in list_sittings(facts)]) if facts.day_breaks else facts.hours.dates


def format_dates_in_words(facts: MinutesFacts) -> str:
    """Return "den 10 december 2026", or "den 10 december 2026 och den 17 december 2026"."""
    sittings = list_sittings(facts) if facts.day_breaks else [facts.hours]
    return join_words([f"den {sitting.dates_in_words}" for sitting in sittings])


def format_sittings(facts: MinutesFacts) -> str:
    """Return "den 10 december kl. 09.00–12.00 och den 17 december kl. 09.00–11.00"."""
    return join_words([f"den {format_day(each.held_on, 'd MMMM')} {each.text}" for each in list_sittings(facts)])


def day_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the sentence that dates a § after an adjournment to another day."""
    if (called_off := facts.called_off) and called_off.place <= place:
        start = format_moment(called_off.starts_on, called_off.starts_at)
        planned = format_moment(called_off.resumes_on, called_off.ends_at)
        sentence = f"Sammanträdet ajourneras {start} till {planned}, men återupptas inte."
        return [sentence] if called_off.place == place else []  # only the first § that was never reached says so
    for day_break in facts.day_breaks:
        if day_break.place == place:
            return [f"Sammanträdet ajourneras {format_day_break(day_break)}."]
    day = facts.day_of(place)
    return [] if day == facts.held_on else [f"Paragrafen behandlas den {format_day(day)}."]


def find_disorder(facts: MinutesFacts) -> DayBreak | None:
    """Return the first adjournment that is not later than the start of its sitting, in time or in the order of §§."""
    sitting_start, first_place = (facts.held_on, facts.hours.starts_at), 1
    for day_break in facts.day_breaks:
        if (day_break.starts_on, day_break.starts_at) <= sitting_start or day_break.place <= first_place:
            return day_break
        sitting_start, first_place = (day_break.resumes_on, day_break.ends_at), day_break.place
    return None


def warn_of_times(facts: MinutesFacts) -> Iterator[Problem]:
    """Ask about a time that is outside its sitting or against the order of the §§, and about an early attestation."""
    # An event's turn is its §'s place, or half a place from it for what happens between two §§.
    events = [(float(each.place), each.place, each.starts_at, "ajourneringen") for each in facts.breaks]
    for person in facts.attendees:
        for move in (change for change in person.changes if change.clock):
            verb, side = ("kommer", -0.5) if move.kind is ChangeKind.ARRIVED else ("går", 0.5)
            turn = move.first if move.partly else move.first + side
            events.append((turn, move.first, move.clock or time.min, f"att {person.name} {verb}"))
    for sitting in (sitting for sitting in list_sittings(facts) if not sitting.several_days):
        has_ended = facts.closed_at is not None or sitting.last_day < facts.hours.last_day
        earlier: list[tuple[float, int]] = []
        for turn, place, at, what in sorted(each for each in events if facts.day_of(each[1]) == sitting.held_on):
            minutes = minutes_between(sitting.starts_at, at)
            if minutes is None or (has_ended and minutes > sitting.minutes):
                other = "sammanträdets tid"
            else:
                earlier.append((turn, minutes))
                other = "ett tidigare klockslag" if any(t < turn and m > minutes for t, m in earlier) else ""
            if other:
                fix = FixLocation.PARAGRAPH if what == "ajourneringen" else FixLocation.ATTENDANCE
                yield facts.at(place).warning("time", f"{what} kl. {format_time(at)} stämmer inte med {other}.", fix)
    attestation = (facts.attestation_on or date.max, facts.attestation_time or time.max)
    last_day = max([facts.hours.last_day, *(day_break.resumes_on for day_break in facts.day_breaks)])
    if attestation < (last_day, facts.closed_at or time.min):
        sentence = "Justeringen är satt till en tid innan sammanträdet är avslutat."
        yield Problem("freeze.early_attestation", None, sentence, weight=Severity.WARNING, field="attestation_on")


def check_sittings(facts: MinutesFacts) -> Iterator[Problem]:
    """Yield the problems with an adjourned meeting's days and times, and warn of an unchanged attendance."""
    for paragraph in facts.paragraphs:
        if facts.is_never_reached(paragraph.place) and paragraph.outcome not in UNDECIDED:  # withdrawn or untreated
            sentence = "sammanträdet återupptogs inte före paragrafen. Flytta den, eller rätta ajourneringen."
            yield paragraph.problem("never_reached", sentence)
    if not facts.day_breaks:
        return
    if day_break := find_disorder(facts):
        sentence = "ajourneringen börjar före det som står tidigare i protokollet. Rätta ajourneringen eller tiden."
        yield facts.at(day_break.place).problem("break_outside", sentence)
    last = facts.day_breaks[-1]
    if facts.closed_at is not None and (facts.hours.last_day, facts.closed_at) <= (last.resumes_on, last.ends_at):
        resumed = format_moment(last.resumes_on, last.ends_at)
        sentence = f"Sammanträdet återupptas {resumed} men avslutas tidigare. Rätta när det avslutades."
        yield Problem("freeze.closed_before_resumed", None, sentence, field="closed_at")
    for day_break in facts.day_breaks:
        if facts.table.present(day_break.place) == facts.table.present(max(day_break.place - 1, 1)):
            day = format_day(day_break.resumes_on)
            sentence = f"Närvaron den {day} är densamma som före ajourneringen. Kontrollera att det stämmer."
            yield Problem("freeze.same_attendance", None, sentence, FixLocation.ATTENDANCE, Severity.WARNING)


def check_seats(facts: MinutesFacts, seated_by_day: Mapping[date, Container[int]]) -> Iterator[Problem]:
    """Report each § where somebody serves whose seat ended during an adjournment (rule F11)."""
    for paragraph in facts.paragraphs:
        day = facts.day_of(paragraph.place)
        if day not in seated_by_day:
            continue
        servers = facts.table.servers(paragraph.place, "")  # "" is the § as a whole, not one of its questions
        if names := [person.name for person in servers if person.person_id not in seated_by_day[day]]:
            sentence = (
                f"{join_words(names)} har inget uppdrag den {format_day(day)} och kan inte tjänstgöra. Rätta närvaron."
            )
            yield paragraph.problem("unseated_later", sentence, FixLocation.ATTENDANCE)


def build_days_of_paragraphs(minutes_context: Mapping[str, Any], indexes: Iterable[int]) -> dict[str, str]:
    """Return the date fields for a document with only some §§ of an adjourned meeting. Empty for other meetings."""
    rows = minutes_context["deltagande"]["paragrafer"]  # one for each §, with its "dag" if the meeting was adjourned
    days = sorted({rows[index]["dag"] for index in indexes if "dag" in rows[index]})
    return {"datum": days[0], "sammantradesdatum": join_words(days)} if days else {}
