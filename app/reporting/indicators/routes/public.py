"""The public page of results, and where the office chooses what it shows."""

from flask import Blueprint, render_template, url_for

from app.funding.figures import services as figures
from app.funding.figures.domain.exhibits import iter_tables
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download_xlsx, flash_and_redirect, year_tabs
from app.reporting.indicators import queries, routes, services
from app.reporting.indicators.domain import report
from app.reporting.indicators.domain.key_figures import DETAILS, EDIT_RESULTS, OVERVIEW, Offer
from app.reporting.indicators.forms import PublicForm
from app.reporting.surveys import queries as surveys
from app.reporting.surveys.domain.survey import SurveyState

site = Blueprint("public_results", __name__, url_prefix="/resultat")


def _get_public_offers_or_404(year: int) -> dict[str, Offer]:
    """Return a year's published offers that still exist; NotFound if none were chosen."""
    keys = queries.map_public_keys_by_year(db.session()).get(year)
    if not keys:
        raise NotFound
    return {key: offer for key, offer in services.map_offers(db.session(), year).items() if key in keys}


@site.get("")
@requires(PUBLIC)
def index() -> ViewResponse:
    """Show the public results of the latest year that has any."""
    years = queries.map_public_keys_by_year(db.session())
    non_empty_years = (
        year for year in years if not all(offer.is_empty for offer in _get_public_offers_or_404(year).values())
    )
    latest = next(non_empty_years, None)
    return year(latest) if latest else render_template("reporting/indicators/public.html", year="", parts=())


@site.get("/<int:year>")
@requires(PUBLIC)
def year(year: int) -> ViewResponse:
    """List a year's published results, without a login."""
    return render_template(
        "reporting/indicators/public.html",
        year=year,
        parts=[
            PanelLink(offer.title, url_for("public_results.part", year=year, key=key), offer.note)
            for key, offer in _get_public_offers_or_404(year).items()
        ],
        years=year_tabs(queries.map_public_keys_by_year(db.session()), year, "public_results.year"),
    )


@site.get("/<int:year>/<key>")
@requires(PUBLIC)
def part(year: int, key: str) -> ViewResponse:
    """Show one published part of a year's results, without a login."""
    offer = db.or_404(_get_public_offers_or_404(year).get(key))
    chapters = offer.chapters()
    return render_template(
        "reporting/indicators/public_part.html",
        year=year,
        offer=offer,
        chapters=chapters,
        has_tables=any(iter_tables(chapters)),
    )


@site.get("/<int:year>/<key>/tabeller.xlsx")
@requires(PUBLIC)
def excel(year: int, key: str) -> ViewResponse:
    """Download the tables of a published part as an Excel file."""
    offer = db.or_404(_get_public_offers_or_404(year).get(key))
    tables = report.build_workbook_tables(offer.chapters())
    if not tables:
        raise NotFound
    return download_xlsx(figures.render_workbook(f"{offer.title} {year}", tables), f"Resultat {year}")


@routes.pages.route("/<int:year>/publicera", methods=GET_POST)
@requires(EDIT_RESULTS)
def publish(year: int) -> ViewResponse:
    """Let the office preview each publishable part and choose which are public."""
    session = db.session()
    offers, row = services.map_offers(session, year), queries.find_indicator_year(session, year)
    chosen = row.public if row else []
    closed_surveys = [
        survey
        for survey in surveys.list_surveys(session)
        if survey.year in {year, year - 1} and survey.state is SurveyState.CLOSED
    ]
    form = PublicForm(data={"keys": chosen})
    form.keys.choices = {key: offer.title for key, offer in offers.items()}
    has_seen_surveys = form.confirm_surveys_seen({survey.id: survey.title for survey in closed_surveys})
    may_publish = form.may_publish(chosen, row.times_chosen if row else 0)
    if (
        form.validate_on_submit()
        and has_seen_surveys
        and may_publish
        and form.run_service(services.choose_public, actor=require_actor(), year=year, keys=form.keys.data or ())
    ):
        message = "Valet är sparat och syns nu för alla." if form.keys.data else "Inget är publicerat."
        return flash_and_redirect(message, "indicators.publish", year=year)
    unpublished_titles = [survey.title for survey in closed_surveys if {OVERVIEW, DETAILS} & {*chosen}]
    return form.render(
        "reporting/indicators/publish.html",
        year=year,
        offers=offers,
        notes={key: offer.note for key, offer in offers.items()},
        chosen=chosen,
        waiting=unpublished_titles,
    )
