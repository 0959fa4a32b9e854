"""Styrkort and socialt bokslut as pages, in Word and Excel, and offered to the public page."""

from functools import partial

from flask import Blueprint, render_template
from sqlalchemy.orm import Session

from app.documents.files.domain import DOCX
from app.funding.figures import services as figures
from app.funding.figures.domain.exhibits import WholeDocument, iter_tables
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import PanelLink
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.web import ViewResponse, download, download_xlsx
from app.reporting.goals import queries, routes
from app.reporting.goals.domain import DOCUMENT_WORDS, SEE_GOALS, GoalDocument
from app.reporting.goals.models import GoalYear
from app.reporting.indicators import queries as indicators
from app.reporting.indicators.domain import Offer

pages = Blueprint("social_documents", __name__)
_NAME = f"<any({', '.join(repr(one.value) for one in GoalDocument)}):name>"
_OFFERED = {
    GoalDocument.SCORECARD: "Målen med resultat, och kommentarer till dem som inte är uppnådda.",
    GoalDocument.ACCOUNTS: "Texter, mål, deltagare, jämställdhetsindex och godkända goda exempel.",
}


def _key(plan: GoalYear, document: GoalDocument) -> str:
    """Return a document's offer key, which changes each time the year is made final."""
    return f"{document}-{plan.edition}"


def _is_public(plan: GoalYear | None, document: GoalDocument) -> bool:
    if plan is None or plan.final_at is None:
        return False
    return indicators.is_public(db.session(), plan.year, _key(plan, document))


@pages.get(f"{routes.YEAR}/{_NAME}")
@requires(SEE_GOALS)
def page(year: int, name: str) -> ViewResponse:
    """Show a year's styrkort or socialt bokslut."""
    session, document = db.session(), GoalDocument(name)
    plan, remarks = queries.plan(session, year), []
    values = routes.frame(year, plan)
    if plan and values["may_edit"] and document is GoalDocument.ACCOUNTS:
        sources = queries.Sources(session, plan)
        remarks = routes.remarks_on(sources, queries.live_areas(sources))
    return render_template(
        "reporting/goals/document.html",
        name=name,
        kind=DOCUMENT_WORDS[document],
        paper=queries.paper(session, year, document),
        public=_is_public(plan, document),
        remarks=remarks,
        **values,
    )


@pages.get(f"{routes.YEAR}/{_NAME}.docx")
@requires(SEE_GOALS)
def word(year: int, name: str) -> ViewResponse:
    """Download the styrkort or socialt bokslut as a Word file."""
    return _download_word(db.or_404(queries.paper(db.session(), year, GoalDocument(name))))


def _download_word(paper: WholeDocument) -> ViewResponse:
    content = figures.render_word(db.session(), paper)
    return download(content, filename=f"{paper.title}.docx", media_type=DOCX)


@pages.get(f"{routes.YEAR}/{_NAME}.xlsx")
@requires(SEE_GOALS)
def excel(year: int, name: str) -> ViewResponse:
    """Download the tables of the styrkort or socialt bokslut as an Excel file."""
    paper = db.or_404(queries.paper(db.session(), year, GoalDocument(name)))
    return download_xlsx(
        figures.render_workbook(paper.title, iter_tables(paper.chapters)), paper.title
    )


@pages.get(f"/resultat/{routes.NUMBER}/{_NAME}.docx")
@requires(PUBLIC)
def public_word(year: int, name: str) -> ViewResponse:
    """Download a published styrkort or socialt bokslut as Word, without a login."""
    if not _is_public(routes.begun(year), GoalDocument(name)):
        raise NotFound
    paper = queries.find_public_paper(db.session(), year, GoalDocument(name))
    return _download_word(db.or_404(paper))


def offers(session: Session, year: int) -> list[Offer]:
    """List a final year's documents as candidates for the public results page."""
    plan = queries.plan(session, year)
    if plan is None or plan.final_at is None:
        return []
    return [
        Offer(
            _key(plan, one),
            title,
            _OFFERED[one],
            partial(queries.chapters, session, year, one),
            (PanelLink(f"{title} {year} som Word", f"/resultat/{year}/{one}.docx"),),
        )
        for one, title in DOCUMENT_WORDS.items()
    ]
