"""Content of the budget's Word documents: budget, follow-up, members' views, contribution request."""

from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.letterhead import build_letterhead
from app.documents.word import parse_prose
from app.finance.budget import queries
from app.finance.budget.domain.contribution_shares import MemberShare, Request
from app.finance.budget.domain.plan import BudgetPlan
from app.finance.budget.models import Budget, BudgetYear, ContributionYear
from app.finance.ledger import queries as ledger_queries
from app.finance.ledger.domain.outlook import OutlookColumn
from app.funding.figures.domain.exhibits import Caption, Chapter, Part, Table, WholeDocument
from app.funding.figures.domain.secrecy import mask_chapters
from app.funding.initiatives.queries.names import list_secret_names
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import capfirst, format_day

# The books and the members change these figures, so a version of the budget cannot hold them.
_FOR_INFORMATION = (
    "Uppgifterna nedan är upplysningar och gällde när dokumentet skapades. De ingår inte i den budget som fastställs."
)
FOLLOW_UP = "Budgetuppföljning"
_FOLLOW_UP_COLUMNS = (OutlookColumn.BUDGET, OutlookColumn.BOOKED, OutlookColumn.FORECAST)


def _case_number(year: BudgetYear | None) -> str:
    return year.case.number if year and year.case else ""


def build_budget_document(session: Session, budget: Budget, plan: BudgetPlan | None = None) -> WholeDocument:
    """Build the document for a budget version, or its amended plan, with secret names masked (O3)."""
    plan = plan or queries.load_plan(session, budget)
    equity = None if plan.adopted else ledger_queries.project_equity(session, plan)
    contributions = queries.build_contributions_table(session, budget.year)
    parts: list[str | Table | None] = [
        budget.comment,
        queries.build_revision_table(session, plan),
        plan.table,
        _FOR_INFORMATION if not plan.adopted and (equity or contributions) else None,
        equity.words if equity else None,
        contributions,
    ]
    return WholeDocument(
        kind="Budget",
        title=f"{plan.kind} {budget.year}",
        subtitle=f"med plan för {budget.year + 1}–{budget.year + 2}",
        state=capfirst(plan.words),
        day=budget.decided_on or clock.today(),
        case_number=_case_number(queries.find_budget_year(session, budget.year)),
        chapters=mask_chapters([Chapter("Budget och plan", tuple(filter(None, parts)))], list_secret_names(session)),
    )


def build_follow_up_document(session: Session, year: int) -> WholeDocument:
    """Build what Ekonomi shows today as one chapter, with secret names masked (O3).

    Raises:
        DomainError: ``budget.no_amounts``.
    """
    follow_up = ledger_queries.read_follow_up(session, year)
    standing, pace = follow_up.standing, follow_up.pace
    outlook = standing.outlook
    if not outlook.rows:
        raise DomainError("budget.no_amounts", year=year)
    figures = (
        f"- **{figure.label}: {figure.amount}.** {'. '.join(filter(None, (figure.verdict, figure.basis)))}"
        for figure in standing.figures
    )
    doubts = (
        f"{row.item.name} och {outlook.labels[other]} kan vara samma insats, och räknas i så fall två gånger."
        for row, other in outlook.doubles
        if not outlook.closed
    )
    parts: list[Part | None] = [
        Caption("Året i korthet"),
        standing.sentence,
        "\n".join(figures),
        " ".join(filter(None, (outlook.budget_source, standing.caveat, *doubts))),
        pace.exhibit,
        Caption("Avvikelser"),
        "\n".join(f"- {deviation.text}" for deviation in pace.deviations) or pace.reassurance,
        pace.rule,
        follow_up.history,
        *outlook.list_tables(only=_FOLLOW_UP_COLUMNS),
    ]
    title, booked_to = f"{FOLLOW_UP} {year}", outlook.booked_to
    return WholeDocument(
        kind=FOLLOW_UP,
        title=title,
        subtitle=f"Bokföring till och med den {format_day(booked_to)}" if booked_to else "Ingen bokföring är inläst",
        state=f"Uppgifter per den {format_day(clock.today())}",
        day=clock.today(),
        chapters=mask_chapters([Chapter(title, tuple(filter(None, parts)))], list_secret_names(session)),
    )


def build_member_views_document(session: Session, year: int) -> WholeDocument:
    """Build the document of the members' views on the budget, for the board's agenda item.

    It is a single chapter, so it has no front page.
    """
    overview, *member_chapters = queries.build_views_chapters(session, year)
    member_parts = (part for chapter in member_chapters for part in (f"**{chapter.heading}**", *chapter.parts))
    return WholeDocument(
        kind="Medlemssamråd",
        title=f"Medlemssamråd om budgeten för {year}",
        day=clock.today(),
        case_number=_case_number(queries.find_budget_year(session, year)),
        chapters=(Chapter(overview.heading, (*overview.parts, *member_parts)),),
    )


def build_request_context(
    session: Session, contribution_year: ContributionYear, member: MemberShare, request: Request, contact_name: str
) -> dict[str, Any]:
    """Build the MEDLEMSBIDRAG template context for one member's contribution request."""
    shares, (ore, _) = (queries.list_member_shares(contribution_year), request.by_member[member.member_id])
    adoption_text = queries.describe_adoption(session, contribution_year.year)
    association_details = build_letterhead(organisation.get_association(session))
    return {
        "forbund": association_details,
        "fragor": ", ".join(
            filter(None, [contact_name or "Kansliet", association_details["telefon"], association_details["epost"]])
        ),
        "dokumenttyp": "Begäran",
        "organ": "Kansliet",
        "datum": clock.today().isoformat(),
        "dnr": contribution_year.case.number if contribution_year.case else "",
        "rubrik": f"Begäran om medlemsbidrag för {contribution_year.year}",
        "mottagare": member.name,
        "belopp": format_kronor(ore),
        "senast": format_day(request.due_on),
        "konto": contribution_year.giro,
        "referens": f"Medlemsbidrag {contribution_year.year}, {member.name}",
        "beslutet": adoption_text and f"Budget {contribution_year.year}, {adoption_text}",
        "meddelande": parse_prose(request.message),
        "bidrag": format_kronor(member.decided),
        "tidigare": format_kronor(member.decided - member.to_request),
        "kvar": format_kronor(member.to_request - ore),
        "medlemmar": [
            {"namn": share.name, "andel": share.share, "belopp": format_kronor(share.decided)} for share in shares
        ],
        "summa": format_kronor(sum(share.decided for share in shares)),
    }
