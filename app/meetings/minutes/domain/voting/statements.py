"""The wording of a member's statement or note to the minutes (rule K2). Pure."""

import re
from collections.abc import Iterable

from app.meetings.minutes.domain.facts import MinutesFacts, StatementFacts, split_nonblank_lines
from app.meetings.minutes.domain.terms import StatementKind

STATEMENT_WORDS = {StatementKind.PARTICULAR: "Särskilt yttrande", StatementKind.NOTE: "Protokollsanteckning"}
_ANNEX = re.compile(r"bilaga \d+( [a-zåäö])?", re.IGNORECASE)


def statement_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the lines of all statements and notes at a §."""
    return [line for statement in facts.at(place).deliberation.statements for line in statement_lines(facts, statement)]


def statement_lines(facts: MinutesFacts, statement: StatementFacts) -> Iterable[str]:
    """Return the lines of one statement: its kind and author, then its text."""
    first, *rest = split_nonblank_lines(statement.text) or ["–"]
    author = facts.attendee(statement.attendee_id)
    if statement.kind is StatementKind.PARTICULAR:
        lead = f"{author.name} lämnar ett särskilt yttrande" if author else "Särskilt yttrande"
        if author and not rest and _ANNEX.fullmatch(first.rstrip(".")):
            return [f"{lead}, {first[:1].lower()}{first[1:].rstrip('.')}."]
        return [f"{lead}: {first}", *rest]
    lead = f"{author.name} lämnar en protokollsanteckning" if author else "Protokollsanteckning"
    return [f"{lead}: {first}", *rest]
