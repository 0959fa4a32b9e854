"""Sample URLs for the budget, contributions, consultation and the year's table."""

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy.orm import Session

from app.finance.budget import queries
from app.kernel.core import clock

Values = Iterable[dict[str, Any]]


def _sample_years_ahead(*offsets: int, **extra_values: Any) -> Callable[[Session], Values]:
    return lambda _session: [{"year": clock.today().year + offset, **extra_values} for offset in offsets]


def _sample_member(ahead: int) -> Callable[[Session], Values]:
    def values(session: Session) -> Values:
        year = clock.today().year + ahead
        return [{"year": year, "member_id": queries.list_members(session, year)[-1].id}]

    return values


def _sample_contribution_letters(session: Session) -> Values:
    contribution_year = queries.find_contribution_year(session, clock.today().year)
    return [
        {"year": contribution_year.year, "member_id": contribution.member_id, "entry_id": entry.id}
        for contribution in (contribution_year.contributions[:1] if contribution_year else ())
        for entry in contribution.entries[:1]
    ]


BY_ENDPOINT: dict[str, Callable[[Session], Values]] = {
    **dict.fromkeys(("outlook.year", "budget.year", "contributions.year"), _sample_years_ahead(0, 1, 3)),
    **dict.fromkeys(("outlook.workbook", "contributions.workbook"), _sample_years_ahead(0)),
    "outlook.row": _sample_years_ahead(0, key="kostnader"),
    **{
        f"budget.{name}": _sample_years_ahead(1, number=1)
        for name in ("show", "write", "propose", "enter", "workbook", "word")
    },
    **dict.fromkeys(("contributions.share_out", "contributions.ask"), _sample_years_ahead(1)),
    **dict.fromkeys(("contributions.member", "contributions.decide", "contributions.remind"), _sample_member(0)),
    "contributions.letter": _sample_contribution_letters,
    "consultation.year": _sample_years_ahead(0, 1),
    **dict.fromkeys(("consultation.proposal", "consultation.annex"), _sample_years_ahead(1)),
    **dict.fromkeys(("consultation.type_answer", "consultation.send_again"), _sample_member(1)),
    # A link that has lapsed; tests/integration/finance/budget follows one from its mail.
    **dict.fromkeys(("consultation.by_link", "consultation.proposal_by_link"), lambda _: [{"token": "x" * 43}]),
}
