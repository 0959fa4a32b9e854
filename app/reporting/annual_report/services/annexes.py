"""The computed annexes of a document, without what the document prints elsewhere."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.finance.budget import queries as budget
from app.finance.ledger.queries import list_accruals, read_ledger
from app.finance.statements.domain import budget_comparison, checks, thousands
from app.finance.statements.domain.tables import PaperKind, Statements
from app.funding.figures.domain.exhibits import Chapter, Table, convert_to_annex
from app.funding.ledger.domain.entries import Ledger
from app.funding.ledger.queries import read_entries
from app.reporting.annual_report.domain import initiatives
from app.reporting.annual_report.domain.outline import ANNEX_LABELS, AnnexKind
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import contents
from app.reporting.goals import queries as goal_queries
from app.reporting.goals.domain import GoalDocument
from app.reporting.goals.domain.chapters import without_repeats
from app.reporting.indicators import queries as indicator_queries


def build_initiative_pages(
    session: Session, document: YearDocument, computed: Statements, last_day: date
) -> list[initiatives.InitiativePage]:
    """Build a page per public initiative, with its amounts unless its papers are secret."""
    initiative_facts = contents.list_initiatives(session, last_day)
    ledger = Ledger.on(read_entries(session, [document.year]), last_day)
    accruals = list_accruals(session, document.year) if document.kind is PaperKind.ANNUAL else []
    balances = {accrual.activity: accrual.balance for accrual in accruals}
    amounts = {}
    own_projects = {own.id: own.activity for own in initiative_facts if own.activity and not own.activity.is_funded}
    if own_projects:  # their amounts are in the budget and the books
        ledger = read_ledger(session, document.year, last_day)
    for facts in initiative_facts:
        # A masked § could be read back from its amount.
        if (activity := own_projects.get(facts.id) or ledger.find_initiative(facts.id)) and not facts.has_secret_papers:
            table = budget_comparison.build_initiative_amounts_table(
                ledger, document.year, activity, balances.get(activity)
            )
            amounts[facts.id] = (
                thousands.convert_table(table) if document.in_thousands else checks.add_rounding_note(table)
            )
    exhibits = computed.exhibits.get("initiatives", ())
    return initiatives.build_pages(initiative_facts, exhibits, document.initiative_reviews, amounts, computed.attended)


def build_annex(
    session: Session,
    document: YearDocument,
    annex: AnnexKind,
    *,
    computed: Statements,
    goals: Table | None,
    pages: Sequence[initiatives.InitiativePage],
) -> tuple[Chapter, ...]:
    heading, year = ANNEX_LABELS[annex], document.year
    if annex is AnnexKind.INITIATIVES:
        return initiatives.build_annex(heading, computed.exhibits.get("initiatives", ()), pages)
    if annex is AnnexKind.VIEWS:
        return tuple(budget.build_views_chapters(session, year))
    if annex is AnnexKind.SCORECARD:
        return (Chapter(heading, (goals, *_list_comments(session, document))),) if goals else ()
    if annex is AnnexKind.INDICATORS:
        chapters = indicator_queries.build_report(session, year).build_annex()
    else:
        chapters = without_repeats(
            goal_queries.list_public_chapters(session, year, GoalDocument.ACCOUNTS),
            has_initiatives=AnnexKind.INITIATIVES in document.annexes,
        )
    return convert_to_annex(heading, chapters) if chapters else ()


def _list_comments(session: Session, document: YearDocument) -> list[str]:
    """Return the styrkort's comments on the year, unless the socialt bokslut has them."""
    if document.kind is not PaperKind.ANNUAL or AnnexKind.SOCIAL in document.annexes:
        return []
    chapters = goal_queries.list_public_chapters(session, document.year, GoalDocument.SCORECARD)
    return [part for chapter in chapters for part in chapter.parts if isinstance(part, str)]
