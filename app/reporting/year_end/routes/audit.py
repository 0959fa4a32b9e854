"""Revision: all that an auditor reads about a year, on one page."""

from collections.abc import Iterator
from datetime import date

from flask import Blueprint, render_template

from app.association.register.services.hooks import map_decision_urls
from app.decisions.governing.queries import list_applying
from app.finance.books import queries as books
from app.finance.books.domain import book_tables
from app.finance.budget.queries import require_budget_year
from app.finance.statements import queries as statements
from app.finance.statements.domain.tables import PaperKind
from app.funding.figures.services import render_workbook
from app.funding.ledger.domain.entries import Ledger, Measure
from app.funding.ledger.queries import read_entries
from app.funding.payments.queries import list_paid_in_or_for_year
from app.funding.payments.queries.citations import map_citations
from app.funding.payments.queries.debts import list_unclaimed
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.web import ViewResponse, download_xlsx, year_tabs
from app.kernel.text.swedish import format_day
from app.meetings.calendar.queries import list_own_duties
from app.meetings.minutes.domain.terms import ATTESTED
from app.reporting.annual_report import queries as annual_report_queries
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.year_end import queries, routes
from app.reporting.year_end.domain.year_steps import AUDIT_YEAR

pages = Blueprint("audit", __name__, url_prefix="/aret/<int:year>/revision")
_PAID_MEASURES = (Measure.PAID_IN_YEAR, Measure.PAID_FOR_YEAR)


def _list_minutes(year: int, adopted_on: date | None) -> Iterator[tuple[date, str, str]]:
    """Yield (day, body, URL) of the year's minutes, and of those adopting its report."""
    for meeting in queries.list_held_meetings(db.session(), year, also=adopted_on):
        href = url_if_allowed("minutes.read", meeting, day=meeting.day) if meeting.state in ATTESTED else ""
        yield meeting.held_on, meeting.body.name, href
    for earlier in queries.list_earlier_minutes(db.session(), year):
        yield earlier.held_on, earlier.body.name, url_if_allowed("earlier.read", earlier, minutes_id=earlier.id)


@pages.get("")
@requires(AUDIT_YEAR)
def show(year: int) -> ViewResponse:
    """Show the frozen report, the balances, the payments with both persons, and the minutes."""
    session = db.session()
    documents = annual_report_queries.map_documents_by_kind(session, require_budget_year(year))
    frozen = {kind: document for kind, document in documents.items() if document.state is not DocumentState.DRAFTING}
    report = frozen.get(PaperKind.ANNUAL)
    booked, payments = (statements.find_latest_outcome(session, year), list_paid_in_or_for_year(session, year))
    ledger = Ledger.on(read_entries(session, [year]), None)
    citations = map_citations(session, payments)
    cited = {citation.decision_cited for group in citations.values() for citation in group}
    governing = list_applying(session, require_actor(), date(year, 1, 1), date(year, 12, 31))
    cited |= {row.cited for row in governing if row.cited}
    return render_template(
        "reporting/year_end/audit.html",
        year=year,
        years=year_tabs(queries.list_years(session, year), year, ".show"),
        report=report,
        withdrawn=annual_report_queries.describe_correction(session, documents.get(PaperKind.ANNUAL)),
        papers=[routes.document_link(frozen[kind]) for kind in PaperKind if kind in frozen],
        statements=statements.build_closing_statements(session, year, overview=False) if booked or report else None,
        balances=book_tables.build_balances_table(booked) if booked else None,
        paid_in_year=[payment for payment in payments if payment.paid_on and payment.paid_on.year == year],
        paid_otherwise=[payment for payment in payments if payment.paid_on and payment.paid_on.year != year],
        totals=[(measure.heading(year), ledger.total(measure, year)) for measure in _PAID_MEASURES],
        unclaimed=list_unclaimed(session),
        citations=citations,
        own_duties=list_own_duties(session, year),
        governing=governing,
        places=map_decision_urls(session, require_actor(), cited),
        minutes=[
            {"text": f"{body} den {format_day(day)}", "href": href}
            for day, body, href in sorted(_list_minutes(year, report.adopted_on if report else None))
        ],
    )


@pages.get("/saldon.xlsx")
@requires(AUDIT_YEAR)
def workbook(year: int) -> ViewResponse:
    """Download the year's account balances as an Excel file."""
    booked = books.find_outcome(db.session(), require_budget_year(year))
    if booked is None:
        raise NotFound(f"Bokföringen för {year} är inte inläst.")
    table = book_tables.build_balances_table(booked)
    return download_xlsx(render_workbook(table.caption, [table]), f"saldon-{year}")
