"""The public page of results, and where the office chooses what it shows."""

from collections.abc import Iterable

from flask import Blueprint, render_template, url_for

from app.figures import services as figures
from app.figures.domain.exhibits import Chapter, tables_in
from app.indicators import queries, services
from app.indicators.domain import DETAILS, EDIT_RESULTS, OVERVIEW, Offer
from app.indicators.forms import PublicForm
from app.indicators.routes import pages
from app.kernel import db
from app.kernel.authz import PUBLIC, acting, requires
from app.kernel.errors import NotFound
from app.kernel.spreadsheets import XLSX
from app.kernel.web import Answer, download, see_done
from app.surveys import queries as surveys
from app.surveys.domain import SurveyState

site = Blueprint("public_results", __name__, url_prefix="/resultat")


def _shown(year: int) -> list[tuple[Offer, list[Chapter]]]:
    """Return what is chosen and is still on offer; a year without a choice has no page."""
    keys = queries.chosen(db.session()).get(year)
    if not keys:
        raise NotFound
    offers: Iterable[Offer] = services.offers(db.session(), year).values()
    return [(one, list(one.chapters())) for one in offers if one.key in keys]


@site.get("")
@requires(PUBLIC)
def index() -> Answer:
    """Show the latest year that anything is chosen of."""
    latest = next(iter(queries.chosen(db.session())), None)
    return year(latest) if latest else render_template("indicators/public.html", year="", shown=())


@site.get("/<int:year>")
@requires(PUBLIC)
def year(year: int) -> Answer:
    """Show everybody what the association has chosen of a year."""
    shown = [(offer, chapters) for offer, chapters in _shown(year) if chapters or offer.links]
    return render_template(
        "indicators/public.html",
        year=year,
        shown=shown,
        has_tables=any(any(tables_in(chapters)) for _, chapters in shown),
        years=[
            (one, url_for("public_results.year", year=one), one == year)
            for one in queries.chosen(db.session())
        ],
    )


@site.get("/<int:year>/tabeller.xlsx")
@requires(PUBLIC)
def excel(year: int) -> Answer:
    """Give the tables of the public page."""
    tables = [table for _, chapters in _shown(year) for table in tables_in(chapters)]
    if not tables:
        raise NotFound
    content = figures.as_workbook(f"Resultat {year}", tables)
    return download(content, filename=f"Resultat {year}.xlsx", media_type=XLSX)


@pages.route("/<int:year>/publicera", methods=["GET", "POST"])
@requires(EDIT_RESULTS)
def publish(year: int) -> Answer:
    """Let the office read each offer as everybody would, and choose."""
    session = db.session()
    offers, chosen = services.offers(session, year), queries.chosen(session).get(year, [])
    form = PublicForm(keys=chosen)
    form.keys.choices = {key: one.title for key, one in offers.items()}
    if form.validate_on_submit() and form.does(
        services.choose_public, actor=acting(), year=year, keys=form.keys.data or ()
    ):
        told = "Valet är sparat och syns nu för alla." if form.keys.data else "Inget visas öppet."
        return see_done(told, "indicators.publish", year=year)
    waiting = [
        one.title
        for one in surveys.every(session)
        if (one.year, one.state) == (year, SurveyState.CLOSED) and {OVERVIEW, DETAILS} & {*chosen}
    ]
    return form.rendered(
        "indicators/publish.html",
        year=year,
        offers=offers,
        notes={key: one.note for key, one in offers.items()},
        chosen=chosen,
        waiting=waiting,
    )
