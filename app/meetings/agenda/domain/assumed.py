"""Which proposals in a summons Klubba has worded, and which do not fit after "att". Pure."""

from collections.abc import Mapping, Sequence
from typing import Any

from app.association.register.domain.wording import is_whole_sentence
from app.meetings.agenda.domain import agenda
from app.meetings.agenda.domain.agenda import StandingPart

Item = Mapping[str, Any]
"""An item of a summons context."""

STANDING_WORDINGS = "\n".join(clause for part in StandingPart for clause in agenda.default_proposal(part, ""))
"""What the office confirms. It has no dates, so that the answer holds for later meetings."""


def build_convener_key(body_id: int) -> str:
    """Return the key of the question about a body's convener."""
    return f"convener:{body_id}"


def list_standing_proposals(items: Sequence[Item]) -> list[str]:
    """List the att-satser of standing items that are still as Klubba wrote them."""
    return [
        clause
        for item in items
        for clause in item["att"]
        if agenda.is_default_proposal(StandingPart(item["fast"]), clause)
    ]


def list_whole_sentences(items: Sequence[Item]) -> list[tuple[Item, int, str]]:
    """List the att-satser that were typed as sentences, each with its item and its number there."""
    return [
        (item, number, clause)
        for item in items
        for number, clause in enumerate(item["att"], start=1)
        if is_whole_sentence(clause)
    ]
