"""The list of applications and initiatives, and the applications' sums as charts."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from flask import Response, render_template, request, url_for
from werkzeug.datastructures import MultiDict

from app.association.organisation.queries import get_hidden_features
from app.association.organisation.queries.tasks import map_next_steps
from app.association.register.domain.permissions import READ_REGISTER
from app.funding.applications import policies, routes
from app.funding.applications.domain.states import DIRECTION_WORDS, KIND_WORDS
from app.funding.casework.domain import lists as list_rules
from app.funding.casework.domain import own_answers
from app.funding.casework.domain.lists import ApplicationFilter, Bar, Span
from app.funding.casework.forms import ListForm, ViewForm
from app.funding.casework.queries import lists
from app.funding.casework.routes.tasks import map_waiting_texts
from app.funding.casework.services import saved_views
from app.funding.initiatives.domain import SEE_INITIATIVES, sees_only_own
from app.funding.initiatives.queries import list_initiatives
from app.funding.initiatives.routes import get_status
from app.funding.initiatives.routes import pages as initiative_pages
from app.funding.ledger.queries import map_granted_totals
from app.funding.reports.queries.schedules import load_schedules
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_preparatory_member
from app.kernel.core.features import Feature
from app.kernel.core.money import sum_by_key
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download, flash_and_redirect, redirect_to
from app.kernel.text.spreadsheets.table_writer import CSV_MIMETYPE, XLSX_MIMETYPE, to_csv, to_xlsx

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

Query = MultiDict[str, str]

_LAST_PAGE = 10_000
_ENDED_INITIATIVES_PER_PAGE = 20


@routes.pages.get("")
@requires(policies.SEE_APPLICATIONS)
def index() -> str:
    """List the applications and initiatives that the user may see; an applicant sees only her own."""
    return _render_index(request.args, ViewForm())


@initiative_pages.get("", endpoint="index")
@requires(SEE_INITIATIVES)
def initiative_index() -> ViewResponse:
    """Open the list at its initiatives. An association that takes no applications has only those."""
    if Feature.APPLICATIONS in get_hidden_features(db.session()):
        return _render_list(ApplicationFilter(), with_applications=False)
    page = request.args.get("sida", type=int)
    return redirect_to("applications.index", sida=page, _anchor="avslutade" if page else "insatser")


def _build_filter_form(query: Query) -> ListForm:
    session = db.session()
    return ListForm.from_query(query, lists.list_submission_years(session), lists.list_municipalities(session))


def _render_index(query: Query, view_form: ViewForm) -> str:
    form = _build_filter_form(query)
    views = lists.list_saved_views(db.session(), require_actor().person_id)
    return _render_list(form.to_filter(), with_applications=True, form=form, view_form=view_form, views=views)


def _render_list(filters: ApplicationFilter, *, with_applications: bool, **context: Any) -> str:
    """Render what is in progress, and a page of what is finished. A filter shows only what matches."""
    session, actor = db.session(), require_actor()
    page = min(max(1, request.args.get("sida", 1, type=int)), _LAST_PAGE)
    steps = map_next_steps(session, actor, "app.funding")
    running, ended = _split_initiatives(actor, filters, steps, page)
    ended = ended[(page - 1) * _ENDED_INITIATIVES_PER_PAGE :]
    in_progress, folded = [], []
    if filters.narrows:
        folded = lists.list_applications(session, actor, filters, page=page)
    elif with_applications:
        in_progress, folded = lists.list_in_progress(session, actor), lists.list_finished(session, actor, page)
    shown_initiatives = [*running, *ended[:_ENDED_INITIATIVES_PER_PAGE]]
    granted = map_granted_totals(session, shown_initiatives) if shown_initiatives else {}
    schedules = load_schedules(session, running, with_versions=False) if running else []
    return render_template(
        "funding/casework/index.html",
        case_filter=filters,
        in_progress=in_progress,
        shown_total=sum(row.granted_ore or row.applied_ore for row in in_progress),
        schedules=schedules,
        granted=granted,
        granted_total=sum(granted.get(initiative.id, 0) for initiative in running),
        ended=ended[:_ENDED_INITIATIVES_PER_PAGE],
        folded=folded[: lists.PAGE_SIZE],
        more=len(folded) > lists.PAGE_SIZE or len(ended) > _ENDED_INITIATIVES_PER_PAGE,
        page=page,
        steps=steps,
        waiting=map_waiting_texts(session) if (in_progress or folded) and actor.may(READ_REGISTER) else {},
        initiative_status=get_status,
        with_applications=with_applications,
        sees_others=policies.can_see_others_applications(actor, None),
        sees_initiatives=actor.may(SEE_INITIATIVES),
        today=clock.today(),
        upload_limit=settings().max_upload,
        may_apply=actor.may(policies.APPLY),
        may_export=actor.may(policies.EXPORT_APPLICATIONS),
        prepares=is_preparatory_member(actor, None),
        **context,
    )


def _split_initiatives(
    actor: Actor, filters: ApplicationFilter, steps: Iterable[str], page: int
) -> tuple[list[Initiative], list[Initiative]]:
    """Return the user's running initiatives, and the ended ones up to a page. One with a next step is not folded."""
    running: list[Initiative] = []
    ended: list[Initiative] = []
    if not actor.may(SEE_INITIATIVES):
        return running, ended
    if filters.narrows:  # all that match are shown with the filters
        return running, [*lists.list_other_initiatives(db.session(), actor, filters)]
    below_list = (url.removeprefix(url_for("followup.index") + "/") for url in steps)
    with_step = {int(rest) for rest in below_list if rest.isdecimal()}
    most = page * _ENDED_INITIATIVES_PER_PAGE + len(with_step) + 1  # one more shows that there is a next page
    everything, today = not sees_only_own(actor), clock.today()
    for initiative in list_initiatives(db.session(), actor, everything=everything, most_finished=most, keep=with_step):
        if initiative.is_over(today) and initiative.id not in with_step:
            ended.append(initiative)
        else:
            running.append(initiative)
    return running, ended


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
