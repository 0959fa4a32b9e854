"""Pages of a year's results, and its report in Word and Excel."""

from typing import Any

from flask import Blueprint, render_template, request, url_for

from app.documents.files.domain import DOCX
from app.documents.word import marks
from app.funding.figures import services as figures
from app.funding.figures.domain.exhibits import WholeDocument
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download, download_xlsx, flash_and_redirect, year_tabs
from app.kernel.text.swedish import join_words
from app.reporting.indicators import documents, queries, services
from app.reporting.indicators.domain import results
from app.reporting.indicators.domain.key_figures import EDIT_RESULTS, MIN_ANSWERS, SEE_RESULTS, YEARS
from app.reporting.indicators.domain.report import SUMMARY, Report, build_workbook_tables, chapter_heading, chapter_key
from app.reporting.indicators.forms import CommentForm

pages = Blueprint("indicators", __name__, url_prefix="/indikatorer")


@pages.url_value_preprocessor
def require_valid_year(_endpoint: str | None, values: dict[str, Any] | None) -> None:
    """Raise NotFound if the URL's year cannot have results."""
    if (values or {}).get("year", YEARS[0]) not in YEARS:
        raise NotFound


def _wants_small_groups() -> bool:
    """Say whether the office has asked to see the groups that are hidden from others."""
    return "sma" in request.args and require_actor().may(EDIT_RESULTS)


def _build_warning_rows(report: Report, chapter_filter: str = "") -> list[dict[str, str]]:
    """Build the office's warnings about the results, each with a link."""
    exact_results = queries.compute_results(db.session(), report.now.year, exact=True)
    chapter_warnings = [
        (chapter_key(ask), f"{chapter_heading(chapter_key(ask))}, {ask.group_word.lower()}: {text}")
        for ask, text in results.list_implausible_figures(exact_results)
    ]
    keys = [key for key in (SUMMARY, *report.titles) if chapter_filter in {"", key}]
    chapter_warnings += [
        (key, f"{chapter_heading(key)}: kommentaren nämner {join_words(shares)}, som inte står i tabellerna.")
        for key in report.comments
        if key in keys and (shares := report.list_unmatched_percentages(key))
    ]
    excess = () if chapter_filter else results.describe_excess_answers(exact_results)
    warnings = [(text, url_for("surveys.index")) for text in excess]
    warnings += [
        (text, url_for("indicators.chapter", year=report.now.year, key=key))
        for key, text in chapter_warnings
        if key in keys
    ]
    return [{"text": text, "kind": "warning", "href": href} for text, href in warnings]


def _build_page_context(year: int, chapter_filter: str = "") -> dict[str, Any]:
    session, may_edit, exact = (db.session(), require_actor().may(EDIT_RESULTS), _wants_small_groups())
    report = queries.build_report(session, year)
    return {
        "year": year,
        "report": queries.build_report(session, year, exact=True) if exact else report,
        "least": report.now.least,
        "fewest": MIN_ANSWERS,
        "edits": may_edit,
        "exact": exact,
        "doubts": _build_warning_rows(report, chapter_filter) if may_edit else (),
        "heading_of": chapter_heading,
    }


@pages.get("")
@requires(SEE_RESULTS)
def index() -> ViewResponse:
    """Show the latest year that has results."""
    return year(next(iter(queries.list_years(db.session())), clock.today().year))


@pages.get("/<int:year>")
@requires(SEE_RESULTS)
def year(year: int) -> ViewResponse:
    """Show a year beside the one before and riket."""
    session, context = db.session(), _build_page_context(year)
    row = queries.find_indicator_year(session, year)
    # The office always gets a tab for the year before, so that it can fill in any year.
    years = {year, *queries.list_years(session), *([year - 1, clock.today().year] * context["edits"])}
    return render_template(
        "reporting/indicators/year.html",
        **context,
        years=year_tabs(years.intersection(YEARS), year, "indicators.year"),
        public=bool(row and row.public),
        events=audit_log.list_entries(session, row) if row and context["edits"] else (),
    )


def _handle_chapter_page(year: int, key: str, form: CommentForm) -> ViewResponse:
    """Save a submitted comment, or render the chapter; 404 if there is no such chapter."""
    context = _build_page_context(year, key)
    report: Report = context["report"]
    keys = [SUMMARY, *report.titles]
    if report.is_empty or key not in keys:
        raise NotFound
    if form.run_on_submit(services.save_comment, year=year, key=key):
        return flash_and_redirect("Kommentaren är sparad.", "indicators.chapter", year=year, key=key)
    index = keys.index(key)
    return form.render(
        "reporting/indicators/chapter.html",
        **context,
        key=key,
        chapter=report.overview()[0] if key == SUMMARY else report.chapter(key),
        near=[
            (url_for("indicators.chapter", year=year, key=keys[neighbour]), chapter_heading(keys[neighbour]))
            if neighbour in range(len(keys))
            else None
            for neighbour in (index - 1, index + 1)
        ],
    )


@pages.get("/<int:year>/del/<key>")
@requires(SEE_RESULTS)
def chapter(year: int, key: str) -> ViewResponse:
    """Show one indicator by gender and initiative, with its comment."""
    row = queries.map_comments(db.session(), year).get(key)
    return _handle_chapter_page(year, key, CommentForm(obj=row, version=row.version_id if row else 0))


@pages.post("/<int:year>/del/<key>")
@requires(EDIT_RESULTS)
def comment(year: int, key: str) -> ViewResponse:
    """Save the comment on a chapter."""
    return _handle_chapter_page(year, key, CommentForm(obj=queries.map_comments(db.session(), year).get(key)))


def _build_paper_or_404(year: int) -> WholeDocument:
    chapters = db.or_404(tuple(documents.report_chapters(db.session(), year)) or None)
    return WholeDocument("Indikatorrapport", f"Indikatorrapport {year}", clock.today(), chapters)


@pages.get("/<int:year>/indikatorrapport.docx")
@requires(SEE_RESULTS)
def word(year: int) -> ViewResponse:
    """Download the indicator report as Word, with small groups hidden for all (rule SMALL)."""
    paper = _build_paper_or_404(year)
    content = figures.render_word(db.session(), paper, marks.mark_printout(clock.now()))
    return download(content, filename=f"{paper.title}.docx", media_type=DOCX)


@pages.get("/<int:year>/indikatorrapport.xlsx")
@requires(SEE_RESULTS)
def excel(year: int) -> ViewResponse:
    """Download the indicator report's tables as Excel, with small groups hidden."""
    paper = _build_paper_or_404(year)
    return download_xlsx(figures.render_workbook(paper.title, build_workbook_tables(paper.chapters)), paper.title)
