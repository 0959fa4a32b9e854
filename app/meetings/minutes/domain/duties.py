"""When the choice of chair, secretary and attesters is no longer changed without a reason (rule ATT). Pure."""

from collections.abc import Collection

from app.meetings.agenda.domain import StandingPart
from app.meetings.minutes.domain.facts import MinutesFacts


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
