"""The wording and checks for a break in a meeting (ajournering). Pure."""

from collections.abc import Iterator, Sequence
from datetime import timedelta

from app.kernel.text.swedish import format_day, format_time, join_words
from app.meetings.agenda.domain.meeting.hours import Hours, minutes_between
from app.meetings.minutes.domain.facts import Break, MinutesFacts
from app.meetings.minutes.domain.lifecycle.adjournment_days import format_sittings
from app.meetings.minutes.domain.terms import Problem


def break_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return a sentence for each adjournment during a §."""
    breaks = [adjournment for adjournment in facts.breaks if adjournment.place == place]
    if not facts.hours.several_days:
        breaks.sort(key=lambda adjournment: minutes_between(facts.hours.starts_at, adjournment.starts_at) or 0)
    return [f"Sammanträdet ajourneras {format_break(adjournment)}." for adjournment in breaks]


def format_break(adjournment: Break) -> str:
    """Return "kl. 11.30–12.30", or "kl. 16.00 till nästa dag kl. 09.00"."""
    separator = " till nästa dag kl. " if adjournment.over_night else "–"
    return f"kl. {format_time(adjournment.starts_at)}{separator}{format_time(adjournment.ends_at)}"


def format_sitting_hours(facts: MinutesFacts) -> str:
    """Format the meeting's hours, day by day if it was adjourned over every night."""
    if facts.day_breaks:
        return format_sittings(facts)
    hours = facts.hours
    nights = [adjournment for adjournment in facts.breaks if adjournment.over_night]
    if not hours.several_days or len(nights) != (hours.last_day - hours.held_on).days:
        return hours.text
    nights.sort(key=lambda adjournment: (adjournment.place, adjournment.id))
    starts = [hours.starts_at, *(adjournment.ends_at for adjournment in nights)]
    ends = [*(adjournment.starts_at for adjournment in nights), hours.ends_at]
    days = [hours.held_on + timedelta(days=day) for day in range(len(starts))]
    return join_words(
        f"den {format_day(day, 'd MMMM')} kl. {format_time(start)}–{format_time(end)}"
        for day, start, end in zip(days, starts, ends, strict=True)
    )


def check_break(hours: Hours, adjournment: Break, *, ended: bool, others: Sequence[Break] = ()) -> str:
    """Return the error code for an invalid adjournment, or an empty string.

    It must end after it begins, fall within the meeting's ``hours`` (whose end counts once it has
    ``ended``), and not overlap another. Over several days a time alone does not identify the day.
    """
    if hours.several_days and adjournment.starts_at != adjournment.ends_at:
        return ""
    span = _break_offsets(hours, adjournment)
    if span is None and not adjournment.over_night:
        return "break.before_opening"
    if span is None or span[1] <= span[0]:
        return "break.backwards"
    if ended and span[1] > hours.minutes:
        return "break.after_closing"
    other_spans = [other for other in (_break_offsets(hours, other_break) for other_break in others) if other]
    overlaps = any(span[0] < end and start < span[1] for start, end in other_spans)
    return "break.overlaps" if overlaps else ""


def _break_offsets(hours: Hours, adjournment: Break) -> tuple[int, int] | None:
    """Return an adjournment's start and end in minutes after the opening; None if before it."""
    first = minutes_between(hours.starts_at, adjournment.starts_at)
    last = minutes_between(hours.starts_at, adjournment.ends_at)
    return None if first is None or last is None else (first, last)


def break_problems(facts: MinutesFacts, place: int) -> Iterator[Problem]:
    """Report adjournments at a § that fall outside the meeting's hours after those changed."""
    for adjournment in facts.breaks:
        if adjournment.place == place and check_break(facts.hours, adjournment, ended=facts.closed_at is not None):
            sentence = f"ajourneringen {format_break(adjournment)} ligger utanför sammanträdets tid."
            yield facts.at(place).problem("break_outside", f"{sentence} Rätta ajourneringen eller tiden.")
