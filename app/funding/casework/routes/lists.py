"""The list of applications, and its sums as charts."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from flask import Response, render_template, request, url_for
from werkzeug.datastructures import MultiDict

from app.funding.applications import policies, routes
from app.funding.applications.domain import DIRECTION_WORDS, KIND_WORDS, OFFICE_WORDS
from app.funding.casework.domain import lists as list_rules
from app.funding.casework.domain import own_answers
from app.funding.casework.domain.lists import Bar, Listed, Span
from app.funding.casework.forms import ListForm, ViewForm
from app.funding.casework.queries import lists
from app.funding.casework.services import saved_views
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_auditor, is_office, is_preparatory_member
from app.kernel.core.money import sum_by_key
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.web import download, flash_and_redirect
from app.kernel.text.table_writer import CSV_MIMETYPE, XLSX_MIMETYPE, to_csv, to_xlsx

Query = MultiDict[str, str]

_LAST_PAGE = 10_000
_CARDS = 8  # of one column; the rest are in the table


@routes.pages.get("")
@requires(policies.SEE_APPLICATIONS)
def index() -> str:
    """List the applications that the user may see; an applicant sees only her own."""
    return _index_page(request.args, ViewForm())


def _list_form(query: Query) -> ListForm:
    session = db.session()
    return ListForm.from_query(query, lists.years(session), lists.municipalities(session))


def _index_page(query: Query, view_form: ViewForm) -> str:
    session, actor = db.session(), require_actor()
    form = _list_form(query)
    wanted = form.to_wanted()
    page = min(max(1, request.args.get("sida", 1, type=int)), _LAST_PAGE)
    found = lists.applications(session, actor, wanted, page=page)
    others = policies.sees_others(actor, None)
    whole = others and not wanted.narrows and page == 1
    return render_template(
        "funding/casework/index.html",
        form=form,
        view_form=view_form,
        wanted=wanted,
        rows=found[: lists.PAGE],
        more=len(found) > lists.PAGE,
        page=page,
        columns=_columns(lists.pipeline(session, actor), actor) if whole else [],
        views=lists.views(session, actor.person_id),
        calls=lists.open_calls(session, clock.today()),
        sees_others=others,
        may_apply=actor.may(policies.APPLY),
        may_export=actor.may(policies.EXPORT_APPLICATIONS),
        prepares=is_preparatory_member(actor, None),
        register=bool(url_if_allowed("registry.index")),
        reads_groups=any(
            holds(actor, None) for holds in (is_office, is_auditor, is_preparatory_member)
        ),
    )


def _columns(found: list[Listed], actor: Actor) -> list[tuple[str, list[Listed], int]]:
    """Build (label, cards, overflow count) for each state of the pipeline.

    Empty columns are shown only to those who see every application.
    """
    everything = is_office(actor, None) or is_auditor(actor, None)
    by_state = {state: [one for one in found if one.state is state] for state in list_rules.COLUMNS}
    return [
        (OFFICE_WORDS[state], cards[:_CARDS], max(0, len(cards) - _CARDS))
        for state, cards in by_state.items()
        if cards or everything
    ]


@routes.pages.get("/export.<any(xlsx, csv):suffix>")
@requires(policies.EXPORT_APPLICATIONS)
def export(suffix: str) -> Response:
    """Download the filtered list as a workbook or as CSV for Excel."""
    session = db.session()
    wanted = _list_form(request.args).to_wanted()
    listed = lists.applications(session, require_actor(), wanted, page=None)
    ids = [row.id for row in listed]
    questions, answers = own_answers.build_columns(ids, lists.map_own_forms(session, ids))
    head = (*list_rules.EXPORT_HEAD, *questions)
    rows = [(*list_rules.export_row(row), *own) for row, own in zip(listed, answers, strict=True)]
    today = clock.today()
    name = f"ansokningar-{today.isoformat()}.{suffix}"
    if suffix == "csv":
        return download(to_csv(head, rows), filename=name, media_type=CSV_MIMETYPE)
    content = to_xlsx("Ansökningar", head, rows, made_on=today)
    return download(content, filename=name, media_type=XLSX_MIMETYPE)


@routes.pages.post("/urval")
@requires(policies.SEE_APPLICATIONS)
def save_view() -> Response | str | tuple[str, int]:
    """Save the current filters under a name."""
    form, wanted = ViewForm(), _list_form(request.form).to_wanted()
    if form.run_on_submit(saved_views.save_view, wanted=wanted):
        return flash_and_redirect(
            f"Urvalet ”{form.name.data}” är sparat.", "applications.index", **wanted.address
        )
    return _index_page(request.form, form), 422


@routes.pages.post("/urval/<int:view_id>/ta-bort")
@requires(policies.SEE_APPLICATIONS)
def remove_view(view_id: int) -> Response:
    """Delete one of the user's saved views."""
    with db.transaction() as session:
        saved_views.remove_view(session, actor=require_actor(), view_id=view_id)
    return flash_and_redirect("Urvalet är borttaget.", "applications.index")


@routes.pages.get("/statistik")
@requires(policies.SEE_MONEY)
def statistics() -> str:
    """Show sums per year, kind, direction and kommun, of the latest years or of all."""
    session = db.session()
    span = list_rules.span_of(request.args.get("tid", ""))
    first = list_rules.first_year(span, clock.today())
    years = list_rules.merged(
        lists.applied_by_year(session, first), lists.granted_by_year(session, first)
    )
    sums = lists.by_kind(session, first)
    directions = [(one.direction, one.applied, one.granted) for one in sums if one.direction]
    return render_template(
        "funding/casework/statistics.html",
        earlier=lists.any_moved_in(session),
        spans=[
            {"label": word, "href": url_for(".statistics", tid=one), "current": one is span}
            for one, word in list_rules.SPAN_WORDS.items()
        ],
        first=None if span is Span.ALL else first,
        years=list_rules.bars(sorted(years)),
        kinds=_bars([(one.kind, one.applied, one.granted) for one in sums], "kind", KIND_WORDS),
        directions=_bars(directions, "direction", DIRECTION_WORDS),
        places=_bars(lists.by_municipality(session, first), "municipality", {}),
    )


def _bars(
    rows: Sequence[tuple[str, int, int]], choice: str, words: Mapping[Any, str]
) -> tuple[Bar, ...]:
    """Sum (filter value, applied, granted) rows into bars that link to the filtered list."""
    applied = sum_by_key((value, ore) for value, ore, _ in rows)
    granted = sum_by_key((value, ore) for value, _, ore in rows)
    found = []
    for bar in list_rules.bars(list_rules.merged(applied, granted)):
        wanted: dict[str, Any] = {choice: bar.label}
        found.append(
            replace(bar, label=words.get(bar.label, bar.label), href=url_for(".index", **wanted))
        )
    return tuple(found)
