"""Checks on who chairs, takes the minutes and attests them (rule ATT). Pure.

Changing these duties needs a stated reason once they are settled. A § that elects a new chair suggests a change that
the secretary may have forgotten to record.
"""

import re
from collections.abc import Collection

from app.association.organisation.domain.offices import Office
from app.kernel.text.swedish import mentions_name
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.decision.chair_election import read_elections
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts

# A chair elected for this meeting only, who leads the rest of it just as a regular chair would.
_CHAIR_FOR_THE_DAY = re.compile(
    r"(?i)\b(?:(?:mötes|sammanträdes|tillfällig )?ordförande (?:för|vid|på|under) (?:dagens |detta )?"
    r"(?:mötet?|sammanträdet?|dagen)|(?:mötes|sammanträdes|tillfällig )ordförande)\b"
)


def are_duties_settled(facts: MinutesFacts) -> bool:
    """Return whether the attesters are chosen and the meeting has moved on since.

    It has moved on if it is closed, if a § has been locked (``numbered``), or if the secretary has edited any § from
    the election of attesters onwards. An unedited § is still ``from_proposal``.
    """
    if not facts.attesters:
        return False
    if facts.closed_at is not None or any(paragraph.numbered for paragraph in facts.paragraphs):
        return True
    election_place = next((p.place for p in facts.paragraphs if p.standing is StandingPart.ATTESTERS), 1)
    return any(not paragraph.from_proposal for paragraph in facts.paragraphs[election_place - 1 :])


def changes_settled_duties(
    facts: MinutesFacts, *, chair_id: int | None, secretary_id: int | None, attester_ids: Collection[int]
) -> bool:
    """Return whether these attendance ids would replace a settled chair, secretary or attester."""
    is_changed = (
        (facts.chair is not None and facts.chair.id != chair_id)
        or (facts.secretary is not None and facts.secretary.id != secretary_id)
        or {person.id for person in facts.attesters} != set(attester_ids)
    )
    return is_changed and are_duties_settled(facts)


def find_elected_chair_not_leading(facts: MinutesFacts, paragraph: ParagraphFacts) -> Attendee | None:
    """Return a person whom the § elects as chair and who serves at the next §, but is not recorded as chairing any."""
    # ``facts.table`` says who serves and who chairs at each place, which is a §'s position from 1.
    later_places = facts.table.every[paragraph.place :]
    if not later_places:
        return None
    for clause in paragraph.clauses:
        for election in read_elections(_CHAIR_FOR_THE_DAY.sub("ordförande", clause)):
            begins_later = election.first_day is not None and election.first_day > facts.hours.last_day
            if election.office is not Office.CHAIR or begins_later:
                continue
            later_chairs = [facts.table.chair(place) for place in later_places]
            for person in facts.table.servers(later_places[0]):
                if mentions_name(election.names, person.name) and person not in later_chairs:
                    return person
    return None
