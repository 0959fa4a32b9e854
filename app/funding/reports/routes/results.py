"""Pages about all initiatives: the list of reports, with the year's follow-up (Insatsuppföljning)."""

from collections.abc import Iterable

from flask import Blueprint, flash, render_template, request

from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.tasks import map_next_steps
from app.association.reminders import services as reminders
from app.association.reminders.domain import OBSTACLE_WORDS
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds.reports import LAGET
from app.documents.word import marks
from app.funding.figures import queries as figures
from app.funding.ledger.queries import read_year
from app.funding.reports import documents
from app.funding.reports.domain.periods import HANDLE_REPORTS, SEE_ALL, ReportState
from app.funding.reports.notifications import list_awaited
from app.funding.reports.queries import results
from app.funding.reports.queries.schedules import list_schedules, list_schedules_since, load_reporting_years
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download, flash_and_redirect, redirect_to, year_tabs
from app.kernel.text.spreadsheets.table_writer import XLSX_MIMETYPE, Row, to_xlsx
from app.kernel.text.swedish import pluralize

pages = Blueprint("results", __name__, url_prefix="/rapporter")


def _load_years() -> tuple[list[int], int]:
    """Return the years to choose among, and the one in the URL or else the latest with a finished period."""
    years, latest = load_reporting_years(db.session(), clock.today())
    requested_year = request.args.get("ar", 0, type=int)
    return years, requested_year if requested_year in years else latest


@pages.get("")
@requires(SEE_ALL)
def index() -> ViewResponse:
    """List the reports to review and those that are awaited; folded, a year's follow-up and its finished reports."""
    session, actor, today = db.session(), require_actor(), clock.today()
    years, year = _load_years()
    schedules = list_schedules_since(session, year)
    handles = actor.may(HANDLE_REPORTS)
    to_review, awaited, finished = [], [], []
    for schedule in schedules:
        for period in schedule.periods:
            if period.state is ReportState.SENT:
                to_review.append((schedule.initiative, period))
            elif period is schedule.owed or period.is_late(today):
                awaited.append((schedule.initiative, period))
            elif period.ends_on.year == year and not period.owed:
                finished.append((schedule.initiative, period))
    states = reminders.build_states(session, list_awaited(session, today, schedules)) if handles else []
    obstacles = {
        state.awaited.key: "Stoppad" if state.stopped else OBSTACLE_WORDS.get(state.find_obstacle(db.session()) or "")
        for state in states
    }
    overview = _load_situation(year, exact=handles)
    return render_template(
        "funding/reports/index.html",
        years=year_tabs(years, year, "results.index", "ar", _anchor="uppfoljning"),
        to_review=to_review,
        awaited=sorted(awaited, key=lambda row: row[1].deadline),
        finished=finished,
        steps=map_next_steps(session, actor, "app.funding.reports"),
        states={state.awaited.place: state for state in states},
        obstacles=obstacles,
        to_remind=[state.awaited.subject.id for state in states if not obstacles[state.awaited.key]],
        situation=overview,
        d=_build_context(overview),
        columns=documents.PARTICIPANTS,
        may_manage=handles,
        today=today,
    )


@pages.post("/paminn")
@requires(HANDLE_REPORTS)
def remind() -> ViewResponse:
    """Remind the owners of some initiatives now."""
    initiative_ids = request.form.getlist("insats", type=int)
    try:
        with db.transaction() as session:
            states = reminders.build_states(session, list_awaited(session, clock.today()))
            keys = [s.awaited.key for s in states if s.awaited.subject.id in initiative_ids and not s.stopped]
            email_count = reminders.send_reminders(session, actor=require_actor(), keys=keys)
    except DomainError as error:
        flash(format_error(error), "error")
        return redirect_to("results.index")
    return flash_and_redirect(
        pluralize(email_count, "Ett meddelande är skickat.", "meddelanden är skickade."), "results.index"
    )


def _load_situation(year: int, *, exact: bool = False) -> results.Situation:
    """Load a year's overview, hiding small groups unless ``exact`` (rule SMALL).

    Files are passed on, so they hide small groups from everybody.
    """
    session = db.session()
    least = 0 if exact else settings_queries.get_charter(session).smallest_group
    schedules = list_schedules_since(session, year - 1)
    return results.load_situation(session, schedules, year=year, today=clock.today(), least=least)


def _build_context(overview: results.Situation) -> documents.Context:
    session = db.session()
    association, body = organisation.get_association(session), organisation.get_board(session).name
    return documents.build_situation_context(
        overview, read_year(session, overview.year), association, body=body, today=clock.today()
    )


@pages.get("/laget")
@requires(SEE_ALL)
def situation() -> ViewResponse:
    """Open the list of reports at a year's follow-up."""
    _, year = _load_years()
    return redirect_to("results.index", ar=year, _anchor="uppfoljning")


@pages.get("/laget.docx")
@requires(SEE_ALL)
def word() -> ViewResponse:
    """Download the year's overview (Läget i insatserna) in Word, for the board."""
    _, year = _load_years()
    context = _build_context(_load_situation(year))
    rendered = files.render_document(db.session(), LAGET, context, mark=marks.mark_printout(clock.now()))
    return download(rendered.content, filename=documents.build_filename(context["rubrik"]), media_type=DOCX)


def _download_workbook(title: str, table: Iterable[Row], *, ends_with_sum: bool = False) -> ViewResponse:
    headings, *rows = table
    foot = [rows.pop()] if ends_with_sum else []
    content = to_xlsx(title, [str(heading) for heading in headings], rows, made_on=clock.today(), foot=foot)
    return download(content, filename=documents.build_filename(title, "xlsx"), media_type=XLSX_MIMETYPE)


@pages.get("/laget.xlsx")
@requires(SEE_ALL)
def excel() -> ViewResponse:
    """Download the year's overview in Excel, a row per initiative."""
    _, year = _load_years()
    rows = documents.iter_situation_rows(_load_situation(year), read_year(db.session(), year))
    return _download_workbook(f"Insatsuppföljning {year}", rows, ends_with_sum=True)


@pages.get("/diagram.xlsx")
@requires(SEE_ALL)
def charts() -> ViewResponse:
    """Download the data of the overview's charts in Excel."""
    _, year = _load_years()
    overview = _load_situation(year)
    return _download_workbook(f"Orsaker och remittenter {overview.year}", documents.iter_chart_rows(overview))


@pages.get("/siffror.xlsx")
@requires(HANDLE_REPORTS)
def every_figure() -> ViewResponse:
    """Download every figure of all years in Excel, with nothing hidden; for the office."""
    session = db.session()
    schedules = list_schedules(session)
    counts = figures.map_counts_by_batch(session, results.list_sent_batch_ids(schedules))
    return _download_workbook(
        "Alla siffror", documents.iter_figure_rows(schedules, counts, figures.list_breakdown_choices(session))
    )
