"""Find the defaults that the minutes would print although nobody has typed or confirmed them. Pure.

The page that locks the minutes asks about each: the closing time and the attendance.
"""

from dataclasses import replace
from datetime import date, time

from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.lifecycle.closing_sentence import closing_sentence, place_closing


def with_closing(facts: MinutesFacts, closed_at: time, closed_on: date | None) -> MinutesFacts:
    """Return the minutes as they will read if the meeting is closed at this time."""
    # ``closed_on`` is stored only if the meeting ends on a later day than it began.
    closed = replace(facts, closed_at=closed_at, closed_on=closed_on if closed_on != facts.held_on else None)
    if facts.called_off or not facts.paragraphs:  # one that was adjourned and never resumed gets no closing sentence
        return closed
    # ``closing`` is the index of the § that gets the closing sentence, and that §'s texts with the sentence added.
    closing = place_closing(facts.paragraphs, closing_sentence(closed_at, closed.hours.other_day))
    paragraphs = list(facts.paragraphs)
    paragraphs[closing.offset] = replace(paragraphs[closing.offset], background=closing.background, notes=closing.notes)
    return replace(closed, paragraphs=tuple(paragraphs))


def is_opening_as_planned(facts: MinutesFacts) -> bool:
    return facts.opened_at in {None, facts.starts_at}


def summarize_roster(facts: MinutesFacts) -> str:
    """Return a fingerprint of attendance, duties and start time. The office's confirmation lasts until it changes."""
    people = [
        (person.person_id, person.present, person.replaces_id, str(person.mode), person.chairs, person.takes_minutes)
        for person in facts.attendees
    ]
    return f"{people} {facts.hours.starts_at}"
