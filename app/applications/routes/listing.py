"""The list of applications, its sums as charts, and what was granted as open data."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from flask import Blueprint, Response, render_template, request, url_for
from werkzeug.datastructures import MultiDict

from app.applications import policies, routes
from app.applications.domain import DIRECTION_WORDS, KIND_WORDS, OFFICE_WORDS, listing
from app.applications.domain.listing import Bar, Listed, Span
from app.applications.domain.open_data import CSV_HEAD, Funder, as_360giving, csv_row
from app.applications.forms.handling import ListForm, ViewForm
from app.applications.queries import applications
from app.applications.queries import deciding as queries
from app.applications.queries import granted as granted_queries
from app.applications.services import drafting
from app.applications.services.agreeing import shown_at
from app.association import queries as association
from app.kernel import clock, db
from app.kernel.actor import Actor, auditor, office, preparatory
from app.kernel.authz import acting, requires, way
from app.kernel.money import summed
from app.kernel.spreadsheets import CSV, XLSX, as_csv, as_xlsx
from app.kernel.web import download, see_done
from app.registry.domain import DecisionCited
from app.registry.services import decisions_published

Query = MultiDict[str, str]

_LAST_PAGE = 10_000
_CARDS = 8  # of one column; the rest are in the table


@routes.pages.get("")
@requires(policies.SEE_APPLICATIONS)
def index() -> str:
    """Show the applications that one may see; an applicant has a page of her own kind."""
    return _index_page(request.args, ViewForm())


def _list_form(query: Query) -> ListForm:
    session = db.session()
    return ListForm.from_query(
        query, applications.years(session), applications.municipalities(session)
    )


def _index_page(query: Query, view_form: ViewForm) -> str:
    session, actor = db.session(), acting()
    form = _list_form(query)
    wanted = form.to_wanted()
    page = min(max(1, request.args.get("sida", 1, type=int)), _LAST_PAGE)
    found = applications.applications(session, actor, wanted, page=page)
    others = policies.sees_others(actor, None)
    whole = others and not wanted.narrows and page == 1
    return render_template(
        "applications/index.html",
        form=form,
        view_form=view_form,
        wanted=wanted,
        rows=found[: applications.PAGE],
        more=len(found) > applications.PAGE,
        page=page,
        columns=_columns(applications.pipeline(session, actor), actor) if whole else [],
        views=applications.views(session, actor.person_id),
        calls=applications.open_calls(session, clock.today()),
        sees_others=others,
        may_apply=actor.may(policies.APPLY),
        may_export=actor.may(policies.EXPORT_APPLICATIONS),
        prepares=preparatory(actor, None),
        register=bool(way("registry.index")),
        reads_groups=any(holds(actor, None) for holds in (office, auditor, preparatory)),
    )


def _columns(found: list[Listed], actor: Actor) -> list[tuple[str, list[Listed], int]]:
    """Return (word, cards, how many more) of each state.

    An empty one says something only to those who see every application.
    """
    everything = office(actor, None) or auditor(actor, None)
    by_state = {state: [one for one in found if one.state is state] for state in listing.COLUMNS}
    return [
        (OFFICE_WORDS[state], cards[:_CARDS], max(0, len(cards) - _CARDS))
        for state, cards in by_state.items()
        if cards or everything
    ]


@routes.pages.get("/export.<any(xlsx, csv):suffix>")
@requires(policies.EXPORT_APPLICATIONS)
def export(suffix: str) -> Response:
    """Send the list as it is narrowed, as a workbook or as CSV for Excel."""
    session = db.session()
    wanted = _list_form(request.args).to_wanted()
    rows = map(listing.export_row, applications.applications(session, acting(), wanted, page=None))
    today = clock.today()
    name = f"ansokningar-{today.isoformat()}.{suffix}"
    if suffix == "csv":
        return download(as_csv(listing.EXPORT_HEAD, rows), filename=name, media_type=CSV)
    content = as_xlsx("Ansökningar", listing.EXPORT_HEAD, rows, made_on=today)
    return download(content, filename=name, media_type=XLSX)


@routes.pages.post("/urval")
@requires(policies.SEE_APPLICATIONS)
def save_view() -> Response | str | tuple[str, int]:
    """Keep the present choice of filters under a name."""
    form, wanted = ViewForm(), _list_form(request.form).to_wanted()
    if form.submits(drafting.save_view, wanted=wanted):
        return see_done(
            f"Urvalet ”{form.name.data}” är sparat.", "applications.index", **wanted.address
        )
    return _index_page(request.form, form), 422


@routes.pages.post("/urval/<int:view_id>/ta-bort")
@requires(policies.SEE_APPLICATIONS)
def remove_view(view_id: int) -> Response:
    """Forget one of one's own views."""
    with db.transaction() as session:
        drafting.remove_view(session, actor=acting(), view_id=view_id)
    return see_done("Urvalet är borttaget.", "applications.index")


@routes.pages.get("/statistik")
@requires(policies.SEE_MONEY)
def statistics() -> str:
    """Show sums per year, kind, direction and kommun, of the latest years or of all."""
    session = db.session()
    span = listing.span_of(request.args.get("tid", ""))
    first = listing.first_year(span, clock.today())
    years = listing.merged(
        applications.applied_by_year(session, first), applications.granted_by_year(session, first)
    )
    sums = applications.by_kind(session, first)
    directions = [(one.direction, one.applied, one.granted) for one in sums if one.direction]
    return render_template(
        "applications/statistics.html",
        earlier=queries.any_moved_in(session),
        spans=[
            {"label": word, "href": url_for(".statistics", tid=one), "current": one is span}
            for one, word in listing.SPAN_WORDS.items()
        ],
        first=None if span is Span.ALL else first,
        years=listing.bars(sorted(years)),
        kinds=_bars([(one.kind, one.applied, one.granted) for one in sums], "kind", KIND_WORDS),
        directions=_bars(directions, "direction", DIRECTION_WORDS),
        places=_bars(applications.by_municipality(session, first), "municipality", {}),
    )


def _bars(
    rows: Sequence[tuple[str, int, int]], choice: str, words: Mapping[Any, str]
) -> tuple[Bar, ...]:
    """Return (value of a filter, applied, granted) added up as bars, each leading to its list."""
    applied = summed((value, ore) for value, ore, _ in rows)
    granted = summed((value, ore) for value, _, ore in rows)
    found = []
    for bar in listing.bars(listing.merged(applied, granted)):
        wanted: dict[str, Any] = {choice: bar.label}
        found.append(
            replace(bar, label=words.get(bar.label, bar.label), href=url_for(".index", **wanted))
        )
    return tuple(found)


grants = Blueprint("grants", __name__)
_PLACE = "/beviljade-insatser"


@grants.get(_PLACE, endpoint="index")
@requires(policies.READ_PUBLIC)
def granted() -> str:
    """List what has been granted, a year at a time."""
    session = db.session()
    years = granted_queries.years(session)
    wanted = request.args.get("ar", type=int)
    year = wanted if wanted in years else next(iter(years), None)
    rows = granted_queries.granted(session, year) if year else []
    cited = {DecisionCited(one.record_id, one.paragraph_label) for one in rows}
    published = {
        key: page for found in decisions_published(session, cited) for key, page in found.items()
    }
    return render_template(
        "applications/granted.html",
        earlier=queries.any_moved_in(session),
        rows=rows,
        year=year,
        years=years,
        pages=published,
        initiatives={key: page for found in shown_at(session) for key, page in found.items()},
    )


@grants.get(f"{_PLACE}.json")
@requires(policies.READ_PUBLIC)
def as_json() -> Response:
    """Send everything that has been granted, by the 360Giving standard's names."""
    session = db.session()
    package = as_360giving(granted_queries.granted(session), _funder())
    body = json.dumps(package, ensure_ascii=False, indent=2)
    return Response(f"{body}\n", mimetype="application/json")


@grants.get(f"{_PLACE}.csv")
@requires(policies.READ_PUBLIC)
def as_table() -> Response:
    """Send the same as a table that Excel opens."""
    funder = _funder()
    rows = (csv_row(one, funder) for one in granted_queries.granted(db.session()))
    return download(as_csv(CSV_HEAD, rows), filename="beviljade-insatser.csv", media_type=CSV)


def _funder() -> Funder:
    found = association.get_association(db.session())
    return Funder(found.name, found.organisation_number)
