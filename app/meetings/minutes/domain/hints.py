"""Find the members who serve at a § although its case suggests that they have jäv (a conflict of interest). Pure.

A ``RecusalHint`` comes from the package that owns the case, and names a person with a tie to it. It is shown to the
secretary and never printed. ``Attendee.id`` is a row in this meeting's attendance, and ``person_id`` is the person.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from app.association.register.domain import RecusalHint
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.presence import Attendee, has_recusal
from app.meetings.minutes.domain.roster import list_recusals_at

HintsByCase = Mapping[int, Sequence[RecusalHint]]


@dataclass(frozen=True, slots=True)
class OpenHint:
    person: Attendee
    hint: RecusalHint
    replaces_recused: bool  # the person is a substitute for a member who has jäv


def list_open_hints(facts: MinutesFacts, paragraph: ParagraphFacts, hints_by_case: HintsByCase) -> list[OpenHint]:
    """List the hints about members who serve at a §, except those whose jäv has already been considered there."""
    hints = {hint.person_id: hint for hint in hints_by_case.get(paragraph.case_id or 0, ())}
    if not hints:
        return []
    place = paragraph.place
    considered_ids = {person.id for person, _ in list_recusals_at(facts, place)}
    open_hints: dict[int, OpenHint] = {}
    # ``facts.table`` says who serves where. A § may have questions in which other people serve than in the rest of it.
    for question in facts.table.questions_at(place):
        for serving in facts.table.serving(place, question):
            person = serving.person
            if person.person_id in hints and person.id not in considered_ids:
                replaces_recused = serving.replaces is not None and has_recusal(serving.replaces, place, question)
                open_hints.setdefault(person.id, OpenHint(person, hints[person.person_id], replaces_recused))
    return list(open_hints.values())
