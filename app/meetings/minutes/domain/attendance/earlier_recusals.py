"""Find the members who serve at a § although their jäv (conflict of interest) is recorded earlier in its case. Pure.

A ``RecusalHint`` comes from the package that owns the case. One that is only a suspicion is shown in the form for jäv,
and nowhere else. ``Attendee.id`` is a row in this meeting's attendance, and ``person_id`` is the person.
"""

from collections.abc import Iterable

from app.association.register.domain.matters import RecusalHint
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.attendance.recusal_text import list_recusals_at
from app.meetings.minutes.domain.facts import MinutesFacts


def list_earlier_recusals(facts: MinutesFacts, place: int, hints: Iterable[RecusalHint]) -> list[tuple[Attendee, str]]:
    """List each such member with the hint's reason, except those whose jäv has already been considered at the §."""
    reasons = {hint.person_id: hint.reason for hint in hints if hint.is_recorded}
    if not reasons:
        return []
    considered_ids = {person.id for person, _ in list_recusals_at(facts, place)}
    # A § may have questions in which other people serve than in the rest of it.
    questions = facts.table.questions_at(place)
    serving_ids = {person.id for question in questions for person in facts.table.servers(place, question)}
    return [
        (person, reasons[person.person_id])
        for person in facts.attendees
        if person.person_id in reasons and person.id in serving_ids - considered_ids
    ]
