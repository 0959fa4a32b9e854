"""Content of the budget's Word documents: budget, members' views, contribution request."""

from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import build_letterhead
from app.documents.word import parse_prose
from app.finance.budget import queries
from app.finance.budget.domain.sharing import MemberShare, Request
from app.finance.budget.models import Budget, BudgetYear, ContributionYear
from app.finance.ledger import queries as ledger_queries
from app.funding.figures.domain.exhibits import Chapter, Table, WholeDocument
from app.funding.figures.domain.secrecy import mask_chapters
from app.funding.initiatives.queries import list_secret_names
from app.kernel.core import clock
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import capfirst, format_day


def _case_number(year: BudgetYear | None) -> str:
    return year.case.number if year and year.case else ""


def budget_paper(session: Session, row: Budget) -> WholeDocument:
    """Build the document for a budget version, with secret names masked (rule O3)."""
    plan = queries.plan_of(session, row)
    equity = None if plan.adopted else ledger_queries.equity(session, plan)
    parts: list[str | Table | None] = [
        row.comment,
        queries.revision(session, plan),
        plan.table,
        equity.words if equity else None,
        queries.contributions_table(session, row.year),
    ]
    return WholeDocument(
        kind="Budget",
        title=f"{plan.kind} {row.year}",
        subtitle=f"med plan för {row.year + 1}–{row.year + 2}",
        state=capfirst(plan.words),
        day=row.decided_on or clock.today(),
        case_number=_case_number(queries.budget_year(session, row.year)),
        chapters=mask_chapters(
            [Chapter("Budget och plan", tuple(filter(None, parts)))], list_secret_names(session)
        ),
    )


def views_paper(session: Session, year: int) -> WholeDocument:
    """Build the document of the members' views on the budget, for the board's agenda item.

    It is a single chapter, so it has no front page.
    """
    first, *own = queries.views_chapters(session, year)
    said = (part for one in own for part in (f"**{one.heading}**", *one.parts))
    return WholeDocument(
        kind="Medlemssamråd",
        title=f"Medlemssamråd om budgeten för {year}",
        day=clock.today(),
        case_number=_case_number(queries.budget_year(session, year)),
        chapters=(Chapter(first.heading, (*first.parts, *said)),),
    )


def request_context(
    session: Session, found: ContributionYear, member: MemberShare, request: Request, by: str
) -> dict[str, Any]:
    """Build the MEDLEMSBIDRAG template context for one member's contribution request."""
    every, (ore, _) = queries.standings(found), request.asked[member.member_id]
    decided = queries.adopted_words(session, found.year)
    head = build_letterhead(organisation.get_association(session))
    return {
        "forbund": head,
        "fragor": ", ".join(filter(None, [by or "Kansliet", head["telefon"], head["epost"]])),
        "dokumenttyp": "Begäran",
        "organ": "Kansliet",
        "datum": clock.today().isoformat(),
        "dnr": found.case.number if found.case else "",
        "rubrik": f"Begäran om medlemsbidrag för {found.year}",
        "mottagare": member.name,
        "belopp": format_kronor(ore),
        "senast": format_day(request.due_on),
        "konto": found.giro,
        "referens": f"Medlemsbidrag {found.year}, {member.name}",
        "beslutet": decided and f"Budget {found.year}, {decided}",
        "meddelande": parse_prose(request.message),
        "bidrag": format_kronor(member.decided),
        "tidigare": format_kronor(member.decided - member.to_request),
        "kvar": format_kronor(member.to_request - ore),
        "medlemmar": [
            {"namn": one.name, "andel": one.share, "belopp": format_kronor(one.decided)}
            for one in every
        ],
        "summa": format_kronor(sum(one.decided for one in every)),
    }
