"""Pages about all initiatives: who has reported, and Läget i insatserna."""

from collections.abc import Iterable, Sequence

from flask import Blueprint, flash, render_template, request

from app.association.organisation import queries as organisation
from app.association.reminders import queries as sent_reminders
from app.association.reminders import services as reminders
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds.reports import LAGET
from app.funding.figures import queries as figures
from app.funding.ledger.queries import read_year
from app.funding.reports import documents, queries
from app.funding.reports.domain import HANDLE_REPORTS, SEE_ALL
from app.funding.reports.notifications import iter_awaited
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download, flash_and_redirect, redirect_to, year_tabs
from app.kernel.text.swedish import pluralize
from app.kernel.text.table_writer import XLSX_MIMETYPE, Row, to_xlsx

pages = Blueprint("results", __name__, url_prefix="/rapporter")
_QUARTERS = (
    "Till och med mars",
    "Till och med juni",
    "Till och med september",
    "Till och med december",
)


def _years(every: Sequence[queries.Schedule]) -> list[int]:
    return sorted({year for own in every for year in queries.years_of(own)}, reverse=True)


def _year(every: Sequence[queries.Schedule]) -> int:
    """Return the year in the URL, or else the latest one with a finished period."""
    wanted, today = request.args.get("ar", 0, type=int), clock.today()
    if wanted in _years(every):
        return wanted
    over = (
        one.ends_on.year
        for own in every
        for one in own.periods
        if one.ends_on < today or not one.unsent
    )
    return min(max(over, default=today.year), today.year)


def _year_nav(every: Sequence[queries.Schedule], endpoint: str) -> list[dict[str, object]]:
    return year_tabs(_years(every), _year(every), endpoint, "ar")


@pages.get("")
@requires(SEE_ALL)
def index() -> ViewResponse:
    """Show each initiative's reports by quarter, and what the office must review or chase."""
    session, today = db.session(), clock.today()
    every, handles = queries.every_schedule(session), require_actor().may(HANDLE_REPORTS)
    year = _year(every)
    rows = [
        (
            own.initiative,
            [
                (_QUARTERS[(one.ends_on.month - 1) // 3], one)
                for one in own.periods
                if one.ends_on.year == year
            ],
        )
        for own in every
    ]
    filled = {quarter for _, cells in rows for quarter, _ in cells}
    awaited = sorted(
        iter_awaited(session, every if handles else (), today), key=lambda one: one.due_on
    )
    reminded = sent_reminders.map_last_reminder_days(session)
    awaited_ids = {report.subject.id for report in awaited}
    recipients = queries.list_recipients(
        session, [own.initiative for own in every if own.initiative.id in awaited_ids]
    )
    unreachable = {report.key for report in awaited if not recipients[report.subject.id]}
    return render_template(
        "funding/reports/index.html",
        year=year,
        years=_year_nav(every, "results.index"),
        columns=[one for one in _QUARTERS if one in filled],
        rows=[row for row in rows if row[1]],
        to_review=queries.to_review(session) if handles else (),
        awaited=awaited,
        reminded=reminded,
        unreachable=unreachable,
        to_remind=[
            one.subject.id
            for one in awaited
            if reminded.get(one.key) != today and one.key not in unreachable
        ],
        handles=handles,
        today=today,
    )


@pages.post("/paminn")
@requires(HANDLE_REPORTS)
def remind() -> ViewResponse:
    """Remind the owners of some initiatives now."""
    keys = [("initiative", one) for one in request.form.getlist("insats", type=int)]
    try:
        with db.transaction() as session:
            letters = reminders.send_reminders(session, actor=require_actor(), keys=keys)
    except DomainError as error:
        flash(format_error(error), "error")
        return redirect_to("results.index")
    return flash_and_redirect(
        pluralize(letters, "Ett meddelande är skickat.", "meddelanden är skickade."),
        "results.index",
    )


def _situation(every: Sequence[queries.Schedule], *, exact: bool = False) -> queries.Situation:
    """Load the selected year's overview, hiding small groups unless ``exact`` (rule SMALL).

    Files are passed on, so they hide small groups from everybody.
    """
    session = db.session()
    least = 0 if exact else organisation.get_charter(session).smallest_group
    return queries.situation(session, every, year=_year(every), today=clock.today(), least=least)


def _context(found: queries.Situation) -> documents.Context:
    session = db.session()
    head, body = organisation.get_association(session), organisation.get_board(session).name
    return documents.situation_context(
        found, read_year(session, found.year), head, body=body, today=clock.today()
    )


@pages.get("/laget")
@requires(SEE_ALL)
def situation() -> ViewResponse:
    """Show the year's overview of all initiatives (Läget i insatserna)."""
    every, handles = queries.every_schedule(db.session()), require_actor().may(HANDLE_REPORTS)
    found = _situation(every, exact=handles)
    return render_template(
        "funding/reports/situation.html",
        situation=found,
        d=_context(found),
        charts=found.results.charts,
        columns=documents.PARTICIPANTS,
        years=_year_nav(every, "results.situation"),
        handles=handles,
    )


@pages.get("/laget.docx")
@requires(SEE_ALL)
def word() -> ViewResponse:
    """Download the year's overview (Läget i insatserna) in Word, for the board."""
    context = _context(_situation(queries.every_schedule(db.session())))
    made = files.render_document(db.session(), LAGET, context)
    return download(made.content, filename=documents.filename(context["rubrik"]), media_type=DOCX)


def _workbook(title: str, table: Iterable[Row]) -> ViewResponse:
    head, *rows = table
    content = to_xlsx(title, [str(one) for one in head], rows, made_on=clock.today())
    return download(content, filename=documents.filename(title, "xlsx"), media_type=XLSX_MIMETYPE)


@pages.get("/laget.xlsx")
@requires(SEE_ALL)
def excel() -> ViewResponse:
    """Download the year's overview in Excel, a row per initiative."""
    found = _situation(queries.every_schedule(db.session()))
    return _workbook(
        f"Insatsuppföljning {found.year}",
        documents.situation_table(found, read_year(db.session(), found.year)),
    )


@pages.get("/diagram.xlsx")
@requires(SEE_ALL)
def charts() -> ViewResponse:
    """Download the data of the overview's charts in Excel."""
    found = _situation(queries.every_schedule(db.session()))
    return _workbook(f"Orsaker och remittenter {found.year}", documents.charts_table(found))


@pages.get("/siffror.xlsx")
@requires(HANDLE_REPORTS)
def every_figure() -> ViewResponse:
    """Download every figure of all years in Excel, with nothing hidden; for the office."""
    session = db.session()
    every = queries.every_schedule(session)
    counts = figures.counts(session, [one.batch_id for own in every for one in own.sent.values()])
    return _workbook(
        "Alla siffror", documents.figures_table(every, counts, figures.choices(session))
    )
