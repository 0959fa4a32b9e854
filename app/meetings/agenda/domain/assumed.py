"""Find the parts of a summons that the office should check before sending it. Pure.

Klubba assumes some wordings, and asks about them on the page where the summons is sent. They are the convener, and the
default proposals of the standing items that every meeting has, such as approving the agenda. It also warns of
att-satser (proposed clauses) that are typed as whole sentences, and so read badly after the word "att".
"""

from collections.abc import Mapping, Sequence
from typing import Any

from app.association.register.domain.wording import is_whole_sentence
from app.meetings.agenda.domain import agenda
from app.meetings.agenda.domain.agenda import StandingPart

Item = Mapping[str, Any]
"""An item in a summons's template context. "att" has its clauses, and "fast" its ``StandingPart``."""

STANDING_WORDINGS = "\n".join(clause for part in StandingPart for clause in agenda.default_proposal(part, ""))
"""The default proposals as the office confirms them: without dates, so that it also holds for later meetings."""


def build_convener_key(body_id: int) -> str:
    """Return the key under which the office's confirmation of a body's convener is stored."""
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
