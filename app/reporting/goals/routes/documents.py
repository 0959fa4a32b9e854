"""Styrkort and socialt bokslut as pages, in Word and Excel, and offered to the public page."""

from functools import partial

from flask import Blueprint, render_template
from sqlalchemy.orm import Session

from app.documents.files.domain import DOCX
from app.documents.files.services import name_as_draft
from app.documents.word import marks
from app.funding.figures import services as figures
from app.funding.figures.domain.exhibits import WholeDocument, iter_tables
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import ViewResponse, download, download_stored, download_xlsx
from app.reporting.goals import queries, routes
from app.reporting.goals.domain import DOCUMENT_LABELS, SEE_GOALS, GoalDocument
from app.reporting.goals.models import GoalYear
from app.reporting.indicators import queries as indicators
from app.reporting.indicators.domain.key_figures import Offer

pages = Blueprint("social_documents", __name__)
_DOCUMENT_SEGMENT = f"<any({', '.join(repr(document.value) for document in GoalDocument)}):name>"
_OFFER_NOTES = {
    GoalDocument.SCORECARD: "Målen med resultat, och kommentarer till dem som inte är uppnådda.",
    GoalDocument.ACCOUNTS: "Texter, mål, deltagare, jämställdhetsindex och godkända goda exempel.",
}


def _offer_key(plan: GoalYear, document: GoalDocument) -> str:
    """Return a document's offer key, which changes each time the year is made final."""
    return f"{document}-{plan.edition}"


def _is_public(plan: GoalYear | None, document: GoalDocument) -> bool:
    if plan is None or plan.final_at is None:
        return False
    return indicators.is_public(db.session(), plan.year, _offer_key(plan, document))


@pages.get(f"{routes.YEAR_PATH}/{_DOCUMENT_SEGMENT}")
@requires(SEE_GOALS)
def page(year: int, name: str) -> ViewResponse:
    """Show a year's styrkort or socialt bokslut."""
    session, document = db.session(), GoalDocument(name)
    plan, remarks = queries.find_goal_year(session, year), []
    context = routes.build_year_context(year, plan)
    if plan and context["may_edit"] and document is GoalDocument.ACCOUNTS:
        sources = queries.Sources(session, plan)
        remarks = routes.build_remark_rows(sources, queries.compute_areas(sources))
    return render_template(
        "reporting/goals/document.html",
        name=name,
        kind=DOCUMENT_LABELS[document],
        paper=queries.find_paper(session, year, document),
        public=_is_public(plan, document),
        remarks=remarks,
        **context,
    )


@pages.get(f"{routes.YEAR_PATH}/{_DOCUMENT_SEGMENT}.docx")
@requires(SEE_GOALS)
def word(year: int, name: str) -> ViewResponse:
    """Download the styrkort or socialt bokslut as a Word file."""
    return _download_word(db.or_404(queries.find_paper(db.session(), year, GoalDocument(name))))


def _download_word(paper: WholeDocument) -> ViewResponse:
    if paper.state:  # only a draft has one
        content = figures.render_word(db.session(), paper)
        return download(content, filename=name_as_draft(f"{paper.title}.docx"), media_type=DOCX)
    content = figures.render_word(db.session(), paper, marks.mark_printout(clock.now()))
    return download(content, filename=f"{paper.title}.docx", media_type=DOCX)


@pages.get(f"{routes.YEAR_PATH}/{_DOCUMENT_SEGMENT}.xlsx")
@requires(SEE_GOALS)
def excel(year: int, name: str) -> ViewResponse:
    """Download the tables of the styrkort or socialt bokslut as an Excel file."""
    paper = db.or_404(queries.find_paper(db.session(), year, GoalDocument(name)))
    return download_xlsx(figures.render_workbook(paper.title, iter_tables(paper.chapters)), paper.title)


@pages.get(f"/resultat/{routes.YEAR_SEGMENT}/{_DOCUMENT_SEGMENT}.docx")
@requires(PUBLIC)
def public_word(year: int, name: str) -> ViewResponse:
    """Download a published styrkort or socialt bokslut as Word, without a login."""
    if not _is_public(routes.get_goal_year_or_404(year), GoalDocument(name)):
        raise NotFound
    paper = queries.find_public_paper(db.session(), year, GoalDocument(name))
    return _download_word(db.or_404(paper))


@pages.get(f"/resultat/{routes.YEAR_SEGMENT}/bilder/<sha256>")
@requires(PUBLIC)
def picture(year: int, sha256: str) -> ViewResponse:
    """Send a picture to those who may read the goals, and to anybody while it is published."""
    plan = routes.get_goal_year_or_404(year)
    is_printed = any(row.file.sha256 == sha256 for row in plan.pictures)
    if not (SEE_GOALS.allows(current_actor()) or (is_printed and _is_public(plan, GoalDocument.ACCOUNTS))):
        raise NotFound
    return download_stored(db.or_404(queries.find_picture_file(db.session(), sha256)))


def list_public_offers(session: Session, year: int) -> list[Offer]:
    """List a final year's documents as candidates for the public results page."""
    plan = queries.find_goal_year(session, year)
    if plan is None or plan.final_at is None:
        return []
    return [
        Offer(
            _offer_key(plan, document),
            title,
            _OFFER_NOTES[document],
            partial(queries.list_public_chapters, session, year, document),
            (PanelLink(f"{title} {year} som Word", f"/resultat/{year}/{document}.docx"),),
        )
        for document, title in DOCUMENT_LABELS.items()
    ]
