"""Sample URLs for the budget, contributions, consultation and the year's table."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy.orm import Session

from app.finance.budget import queries
from app.kernel.core import clock

Values = Iterable[dict[str, Any]]


def _in(*ahead: int, **more: Any) -> Callable[[Session], Values]:
    return lambda _session: [{"year": clock.today().year + one, **more} for one in ahead]


def _members(ahead: int) -> Callable[[Session], Values]:
    def values(session: Session) -> Values:
        year = clock.today().year + ahead
        return [{"year": year, "member_id": queries.list_members(session, year)[-1].id}]

    return values


def _letters(session: Session) -> Values:
    found = queries.find_contribution_year(session, clock.today().year)
    return [
        {"year": found.year, "member_id": one.member_id, "entry_id": entry.id}
        for one in (found.contributions[:1] if found else ())
        for entry in one.entries[:1]
    ]


BY_ENDPOINT: dict[str, Callable[[Session], Values]] = {
    **dict.fromkeys(("outlook.year", "budget.year", "contributions.year"), _in(0, 1, 3)),
    **dict.fromkeys(("outlook.workbook", "contributions.workbook"), _in(0)),
    "outlook.row": _in(0, key="kostnader"),
    **{
        f"budget.{name}": _in(1, number=1)
        for name in ("show", "write", "propose", "enter", "workbook", "word")
    },
    **dict.fromkeys(("contributions.share_out", "contributions.ask"), _in(1)),
    **dict.fromkeys(
        ("contributions.member", "contributions.decide", "contributions.remind"), _members(0)
    ),
    "contributions.letter": _letters,
    "consultation.year": _in(0, 1),
    **dict.fromkeys(("consultation.proposal", "consultation.annex"), _in(1)),
    **dict.fromkeys(("consultation.type_answer", "consultation.send_again"), _members(1)),
    # A link that has lapsed; tests/integration/finance/budget follows one from its mail.
    **dict.fromkeys(
        ("consultation.by_link", "consultation.proposal_by_link"), lambda _: [{"token": "x" * 43}]
    ),
}
