"""Changes of chair, secretary and attesters: when one needs a reason, or may be missing (rule ATT). Pure."""

import re
from collections.abc import Collection

from app.association.organisation.domain.offices import Office
from app.kernel.text.swedish import mentions_name
from app.meetings.agenda.domain import StandingPart
from app.meetings.minutes.domain.elections import read_elections
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.presence import Attendee

# Such a chair holds no office, but leads the rest of the meeting just as one who does.
_CHAIR_FOR_THE_DAY = re.compile(
    r"(?i)\b(?:(?:mötes|sammanträdes|tillfällig )?ordförande (?:för|vid|på|under) (?:dagens |detta )?"
    r"(?:mötet?|sammanträdet?|dagen)|(?:mötes|sammanträdes|tillfällig )ordförande)\b"
)


def are_duties_settled(facts: MinutesFacts) -> bool:
    """Return whether the attesters are elected and the meeting has moved on, or a § has been numbered by a lock."""
    if not facts.attesters:
        return False
    if facts.closed_at is not None or any(paragraph.numbered for paragraph in facts.paragraphs):
        return True
    election = next((p.place for p in facts.paragraphs if p.standing is StandingPart.ATTESTERS), 1)
    return any(not paragraph.from_proposal for paragraph in facts.paragraphs[election - 1 :])


def changes_settled_duties(
    facts: MinutesFacts, *, chair_id: int | None, secretary_id: int | None, attester_ids: Collection[int]
) -> bool:
    """Return whether these roster rows would rewrite what the minutes already say. An empty duty may be filled."""
    is_changed = (
        (facts.chair is not None and facts.chair.id != chair_id)
        or (facts.secretary is not None and facts.secretary.id != secretary_id)
        or {person.id for person in facts.attesters} != set(attester_ids)
    )
    return is_changed and are_duties_settled(facts)


def find_elected_chair_not_leading(facts: MinutesFacts, paragraph: ParagraphFacts) -> Attendee | None:
    """Return a person whom the § elects as chair, who serves at the next § but leads none of the rest."""
    later_places = facts.table.every[paragraph.place :]
    if not later_places:
        return None
    for clause in paragraph.clauses:
        for election in read_elections(_CHAIR_FOR_THE_DAY.sub("ordförande", clause)):
            begins_later = election.first_day is not None and election.first_day > facts.hours.last_day
            if election.office is not Office.CHAIR or begins_later:
                continue
            leaders = [facts.table.chair(place) for place in later_places]
            for person in facts.table.servers(later_places[0]):
                if mentions_name(election.names, person.name) and person not in leaders:
                    return person
    return None
