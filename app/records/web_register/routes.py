"""The public register, the office's review of it, and the same list as a workbook."""

from flask import Blueprint, Response, abort, make_response, render_template

from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.permissions import KEEP_REGISTER
from app.kernel.core import clock
from app.kernel.database import db, edit_conflicts
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.forms import ConfirmForm, MultiCheckboxField, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, download_xlsx, flash_and_redirect, year_tabs
from app.kernel.text.spreadsheets.table_writer import to_xlsx
from app.records.web_register import domain, queries, services

pages = Blueprint("web_register", __name__)

_YEAR = "<int(min=1, max=2999):year>"
_COLUMNS = ("Nummer", "Datum", "Riktning", "Avsändare eller mottagare", "Innehåll")


class ReviewForm(ConfirmForm):
    record_ids = MultiCheckboxField("Handlingar vars innehåll visas", coerce=coerce_id, validate_choice=False)


def _choose_year(year: int | None) -> tuple[int, list[int]]:
    """Return the given or latest year and all years with records; 404 for any other."""
    years = queries.list_years(db.session()) or [clock.today().year]
    if year is not None and year not in years:
        abort(404)
    return year or years[0], years


@pages.get("/publikt-diarium")
@pages.get(f"/publikt-diarium/{_YEAR}")
@requires(PUBLIC)
def show(year: int | None = None) -> Response:
    """Show the public register for a year."""
    session = db.session()
    if not settings_queries.get_charter(session).register_on_web:
        abort(404)
    year, years = _choose_year(year)
    page = render_template(
        "records/web_register/show.html",
        year=year,
        tabs=year_tabs(years, year, "web_register.show"),
        columns=_COLUMNS,
        rows=queries.list_public_rows(session, year),
    )
    response = make_response(page)
    response.headers["X-Robots-Tag"] = "noindex, nofollow"
    return response


@pages.route("/diarium/publikt", methods=GET_POST)
@pages.route(f"/diarium/publikt/{_YEAR}", methods=GET_POST)
@requires(KEEP_REGISTER)
def review(year: int | None = None) -> ViewResponse:
    """Let the office choose which of a year's records show their content publicly."""
    session = db.session()
    year, years = _choose_year(year)
    rows, members = queries.list_rows(session, year), queries.list_member_names(session)
    withheld = {row.id: row for row in rows if row.obstacle}
    previews = {row.id: domain.preview_row(row, members) for row in rows if row.id not in withheld}
    public_ids = [row.id for row in rows if row.is_public]
    labels = {str(key): row.content for key, row in previews.items()}
    notes = {
        str(key): ", ".join(filter(None, (row.number, row.dated.isoformat(), row.counterpart)))
        for key, row in previews.items()
    }
    directions = [row.direction for row in previews.values()]
    # A tick approves the words that the page showed, not those of a later correction.
    version = edit_conflicts.content_version([labels, notes, directions, public_ids])
    form = ReviewForm(version=version, record_ids=public_ids)
    form.record_ids.choices = labels
    ticked = set(form.record_ids.data or ())
    if form.run_on_submit(services.choose_public_records, year=year, record_ids=ticked):
        return flash_and_redirect("Urvalet är sparat.", "web_register.review", year=year)
    return form.render(
        "records/web_register/review.html",
        year=year,
        tabs=year_tabs(years, year, "web_register.review"),
        is_on=settings_queries.get_charter(session).register_on_web,
        notes=notes,
        withheld=list(withheld.values()),
    )


@pages.get(f"/diarium/publikt/{_YEAR}.xlsx")
@requires(KEEP_REGISTER)
def export(year: int) -> Response:
    """Download a year's public register as Excel, even if the public page is off."""
    rows = [row.cells for row in queries.list_public_rows(db.session(), year)]
    content = to_xlsx(f"Diarium {year}", _COLUMNS, rows, made_on=clock.today())
    return download_xlsx(content, f"Diarium {year}")
