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
from app.funding.casework.domain.lists import ApplicationListRow, Bar, Span
from app.funding.casework.forms import ListForm, ViewForm
from app.funding.casework.queries import lists
from app.funding.casework.services import saved_views
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_auditor, is_office, is_preparatory_member
from app.kernel.core.money import sum_by_key
from app.kernel.core.settings import settings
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
    return _render_index(request.args, ViewForm())


def _build_filter_form(query: Query) -> ListForm:
    session = db.session()
    return ListForm.from_query(query, lists.list_submission_years(session), lists.list_municipalities(session))


def _render_index(query: Query, view_form: ViewForm) -> str:
    session, actor = db.session(), require_actor()
    form = _build_filter_form(query)
    filters = form.to_filter()
    page = min(max(1, request.args.get("sida", 1, type=int)), _LAST_PAGE)
    rows = lists.list_applications(session, actor, filters, page=page)
    sees_others = policies.can_see_others_applications(actor, None)
    shows_pipeline = sees_others and not filters.narrows and page == 1
    return render_template(
        "funding/casework/index.html",
        form=form,
        view_form=view_form,
        case_filter=filters,
        rows=rows[: lists.PAGE_SIZE],
        more=len(rows) > lists.PAGE_SIZE,
        page=page,
        columns=_build_pipeline_columns(lists.list_undecided(session, actor), actor) if shows_pipeline else [],
        views=lists.list_saved_views(session, actor.person_id),
        calls=lists.list_open_call_rows(session, clock.today()),
        sees_others=sees_others,
        today=clock.today(),
        upload_limit=settings().max_upload,
        may_apply=actor.may(policies.APPLY),
        may_export=actor.may(policies.EXPORT_APPLICATIONS),
        prepares=is_preparatory_member(actor, None),
        register=bool(url_if_allowed("registry.index")),
    )


def _build_pipeline_columns(
    rows: list[ApplicationListRow], actor: Actor
) -> list[tuple[str, list[ApplicationListRow], int]]:
    """Build (label, cards, overflow count) for each state of the pipeline.

    Empty columns are shown only to those who see every application.
    """
    sees_all = is_office(actor, None) or is_auditor(actor, None)
    by_state = {state: [row for row in rows if row.state is state] for state in list_rules.COLUMNS}
    return [
        (OFFICE_WORDS[state], cards[:_CARDS], max(0, len(cards) - _CARDS))
        for state, cards in by_state.items()
        if cards or sees_all
    ]


@routes.pages.get("/export.<any(xlsx, csv):suffix>")
@requires(policies.EXPORT_APPLICATIONS)
def export(suffix: str) -> Response:
    """Download the filtered list as a workbook or as CSV for Excel."""
    session = db.session()
    filters = _build_filter_form(request.args).to_filter()
    listed = lists.list_applications(session, require_actor(), filters, page=None)
    ids = [row.id for row in listed]
    questions, answers = own_answers.build_columns(ids, lists.map_own_forms(session, ids))
    headings = (*list_rules.EXPORT_HEAD, *questions)
    rows = [(*list_rules.build_export_row(row), *own_cells) for row, own_cells in zip(listed, answers, strict=True)]
    today = clock.today()
    name = f"ansokningar-{today.isoformat()}.{suffix}"
    if suffix == "csv":
        return download(to_csv(headings, rows), filename=name, media_type=CSV_MIMETYPE)
    content = to_xlsx("Ansökningar", headings, rows, made_on=today)
    return download(content, filename=name, media_type=XLSX_MIMETYPE)


@routes.pages.post("/urval")
@requires(policies.SEE_APPLICATIONS)
def save_view() -> Response | str | tuple[str, int]:
    """Save the current filters under a name."""
    form, filters = ViewForm(), _build_filter_form(request.form).to_filter()
    if form.run_on_submit(saved_views.save_view, filters=filters):
        return flash_and_redirect(f"Urvalet ”{form.name.data}” är sparat.", "applications.index", **filters.address)
    return _render_index(request.form, form), 422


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
    span = list_rules.parse_span(request.args.get("tid", ""))
    first_year = list_rules.get_first_year(span, clock.today())
    years = list_rules.merge_sums(
        lists.sum_applied_since(session, first_year), lists.sum_granted_since(session, first_year)
    )
    sums = lists.sum_by_kind(session, first_year)
    directions = [(kind_sum.direction, kind_sum.applied, kind_sum.granted) for kind_sum in sums if kind_sum.direction]
    return render_template(
        "funding/casework/statistics.html",
        earlier=lists.has_imported_grants(session),
        spans=[
            {"label": label, "href": url_for(".statistics", tid=choice), "current": choice is span}
            for choice, label in list_rules.SPAN_WORDS.items()
        ],
        first=None if span is Span.ALL else first_year,
        years=list_rules.build_bars(sorted(years)),
        kinds=_build_linked_bars(
            [(kind_sum.kind, kind_sum.applied, kind_sum.granted) for kind_sum in sums], "kind", KIND_WORDS
        ),
        directions=_build_linked_bars(directions, "direction", DIRECTION_WORDS),
        places=_build_linked_bars(lists.sum_by_municipality(session, first_year), "municipality", {}),
    )


def _build_linked_bars(
    rows: Sequence[tuple[str, int, int]], filter_name: str, labels: Mapping[Any, str]
) -> tuple[Bar, ...]:
    """Sum (filter value, applied, granted) rows into bars that link to the filtered list."""
    applied = sum_by_key((value, ore) for value, ore, _ in rows)
    granted = sum_by_key((value, ore) for value, _, ore in rows)
    linked_bars = []
    for bar in list_rules.build_bars(list_rules.merge_sums(applied, granted)):
        filter_args: dict[str, Any] = {filter_name: bar.label}
        linked_bars.append(replace(bar, label=labels.get(bar.label, bar.label), href=url_for(".index", **filter_args)))
    return tuple(linked_bars)
