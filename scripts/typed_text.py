"""The reference page on typed text, from the columns' declarations."""

from collections import defaultdict
from collections.abc import Iterator

from app.kernel.database import holds
from app.kernel.database.db import Base
from app.kernel.database.holds import Erased, Holding, Stays

_HEAD = """# Typed text that stays

Generated from [the columns' declarations](../development/how-to.md#a-text-or-json-column) by `make docs`.

The office can [blank a passage](records.md#blanking-a-passage) in all typed text except what is listed here. Each
section opens with the reason that the page gives. A stored file stays with the minutes, decision, notice, signed
agreement or annual report that it belongs to.
"""
_HEADINGS: dict[Stays | Erased, str] = {
    Stays.MINUTES: "Minutes",
    Stays.PUBLISHED: "Published minutes",
    Stays.NOTICE: "Notices",
    Stays.DECISION: "Decisions",
    Stays.ANNUAL_REPORT: "The year's documents",
    Stays.AGREEMENT: "Agreements",
    Stays.BOOKKEEPING: "Bookkeeping",
    Stays.ACTOR: "Who acted",
    Stays.RECIPIENT: "Who got a document",
    Stays.EVIDENCE: "Numbers, erasures and checks",
    Erased.CORRECTED: "Corrected on its own page",
    Erased.WITH_SOURCE: "Erased with its source",
    Erased.EXPIRES: "Removed automatically",
    Erased.WITH_MESSAGE: "Erased with the whole message",
}


def render_typed_text() -> str:
    sections: dict[Stays | Erased, dict[tuple[str, str], list[str]]] = defaultdict(lambda: defaultdict(list))
    for column, holding in holds.list_holdings(Base.metadata):
        if (reason := holding.stays or holding.erased) and reason is not Erased.BLANKED:
            sections[reason][holding.label, _describe_start(holding)].append(f"`{column}`")
    return "\n".join([_HEAD, *(line for reason in _HEADINGS for line in _list_lines(reason, sections[reason]))])


def _describe_start(holding: Holding) -> str:
    if holding.once == holds.LOCKED_MINUTES:
        return "while the minutes are locked"
    return f"once `{holding.once}` is set" if holding.once else "always"


def _list_lines(reason: Stays | Erased, rows: dict[tuple[str, str], list[str]]) -> Iterator[str]:
    yield f"## {_HEADINGS[reason]}\n\n> {reason.value}\n\n| Text | Columns | When |\n|---|---|---|"
    yield from (f"| {label} | {', '.join(columns)} | {start} |" for (label, start), columns in rows.items())
    yield ""
