"""Pages of a year's goals: the list, areas, goals and their results, and making them final."""

from collections.abc import Iterable, Iterator
from typing import Any

from flask import Blueprint, render_template, request, url_for

from app.funding.figures.domain.prose import ProseField
from app.kernel.core import clock
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import ConfirmForm, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, year_tabs
from app.kernel.text.swedish import join_words, pluralize
from app.reporting.goals import forms, queries, services
from app.reporting.goals.domain import DEFAULT_AREAS, EDIT_GOALS, SEE_GOALS, chapters, goals
from app.reporting.goals.models import GoalYear

pages = Blueprint("social_accounts", __name__)
YEAR_SEGMENT = "<int(fixed_digits=4, min=2000, max=2100):year>"
YEAR_PATH = f"/mal/{YEAR_SEGMENT}"
_INPUT_HINTS = {
    goals.Scale.SHARE: "Del och helhet, till exempel 28 av 92 svarande. Procenten räknas fram.",
    goals.Scale.NUMBER: "Ett antal, till exempel 5.",
    goals.Scale.YES: "",
}
_ORIGIN_HINTS = {
    goals.REPORTS: "Resultatet räknas fram när insatserna har rapporterat deltagare för året.",
    goals.SURVEYS: "Resultatet räknas fram när årets enkät med den frågan är stängd.",
    goals.BOOKS: "Resultatet räknas fram ur årets bokföring. Budgeten måste vara fastställd.",
    goals.OWN: (
        "Jämställdhetsindexet behöver mått med uppgifter. Helårsekvivalenter behövs för samma "
        "månader i år och förra året."
    ),
}


def get_goal_year_or_404(year: int) -> GoalYear:
    """Return a year's goals; raises NotFound."""
    return db.or_404(queries.find_goal_year(db.session(), year))


def get_row_or_404[R: audit_log.HasIdentity](rows: Iterable[R], row_id: int) -> R:
    """Return the row with an id from a list; raises NotFound."""
    return db.or_404(next((row for row in rows if row.id == row_id), None))


def build_year_context(year: int, plan: GoalYear | None) -> dict[str, Any]:
    """Build the template context shared by the year's tabs."""
    view_args = request.view_args or {}
    tabs = year_tabs(queries.list_years(db.session(), year), year, str(request.endpoint), **view_args)
    is_office = require_actor().may(EDIT_GOALS)
    may_edit = is_office and not (plan and plan.final_at)
    return {"year": year, "years": tabs, "plan": plan, "office": is_office, "may_edit": may_edit}


@pages.get("/mal")
@requires(SEE_GOALS)
def this_year() -> ViewResponse:
    """Redirect to the current year's goals."""
    return redirect_to("social_accounts.year", year=clock.today().year)


def _list_start_options(year: int) -> dict[str, tuple[str, str]]:
    previous_year = queries.find_previous_goal_year(db.session(), year)
    options = {
        "styrkort": ("Fyra målområden för ett styrkort", join_words(DEFAULT_AREAS["styrkort"])),
        "bokslut": ("Fem målområden för ett socialt bokslut", join_words(DEFAULT_AREAS["bokslut"])),
    }
    if previous_year is None:
        return options
    copy_hint = "Målområden, mål och jämställdhetsmått följer med, men inte resultat och texter"
    return {services.START_FROM_LAST_YEAR: (f"Målen för {previous_year.year}", copy_hint), **options}


def _list_missing_inputs(plan: GoalYear, areas: list[goals.Area]) -> Iterator[dict[str, str]]:
    for row, goal in zip(plan.goals, goals.flatten_goals(areas), strict=True):
        if text := goals.describe_missing_input(goal):
            yield {"text": text, "href": url_for(".result", year=plan.year, goal_id=row.id)}


def build_remark_rows(sources: queries.Sources, areas: list[goals.Area]) -> list[dict[str, str]]:
    """List unfillable fields and hand-typed figures in the prose, each with a link."""
    return [
        {
            "text": f"{area.name if area else 'Inledningen'}: {remark.text}",
            "href": url_for("social_accounts.area", year=sources.year, area_id=area.id)
            if area
            else url_for("social_accounts.intro", year=sources.year),
        }
        | ({} if remark.stops else {"kind": "warning"})
        for area, remark in queries.list_prose_remarks(sources, areas)
    ]


def _list_prose_fields(plan: GoalYear) -> list[ProseField]:
    sources = queries.Sources(db.session(), plan)
    return list(queries.build_prose_fields(sources, queries.compute_areas(sources)).values())


def _list_finalize_warnings(sources: queries.Sources) -> Iterator[str]:
    """Yield warnings: unfinished year, missing reports, unjudged measures, examples."""
    if sources.runs:
        yield f"År {sources.year} är inte slut."
    if sources.awaited_note:
        yield sources.awaited_note
    if unjudged := sum(measure.even is None for measure in sources.measures):
        yield f"{pluralize(unjudged, 'Ett mått', 'mått')} räknas inte i jämställdhetsindexet."
    if unapproved := len(queries.list_examples(sources.session, sources.year)) - len(sources.examples):
        plural_text = "goda exempel är inte godkända"
        yield (f"{pluralize(unapproved, 'Ett gott exempel är inte godkänt', plural_text)} och kommer inte med.")


@pages.get(YEAR_PATH)
@requires(SEE_GOALS)
def year(year: int) -> ViewResponse:
    """Show a year's goals with their results."""
    session = db.session()
    plan = queries.find_goal_year(session, year)
    if plan is None:
        starts = _list_start_options(year)
        form = forms.StartForm(start=next(iter(starts)))
        form.start.choices = {key: name for key, (name, _) in starts.items()}
        helps = {key: f"{text}." for key, (_, text) in starts.items()}
        return form.render("reporting/goals/begin.html", helps=helps, **build_year_context(year, None))
    areas, context = queries.load_areas(session, year), build_year_context(year, plan)
    return render_template(
        "reporting/goals/year.html",
        areas=areas,
        summary=chapters.summarize_goals(goals.flatten_goals(areas)),
        light=chapters.verdict_cell,
        before=queries.find_previous_goal_year(session, year) if plan.is_empty else None,
        last_year=services.START_FROM_LAST_YEAR,
        lack=goals.describe_missing_input,
        outdated=context["office"] and plan.final_at and queries.is_outdated(session, plan),
        # The log keeps earlier results as they were typed, small groups too.
        events=audit_log.list_entries(session, plan) if context["office"] else (),
        **context,
    )


@pages.post(f"{YEAR_PATH}/borja")
@requires(EDIT_GOALS)
def begin(year: int) -> ViewResponse:
    """Start a year's goals from default areas or from an earlier year."""
    with db.transaction() as session:
        services.start_goal_year(session, actor=require_actor(), year=year, start=request.form.get("start", ""))
    return flash_and_redirect(f"Målen för {year} är påbörjade.", ".year", year=year)


@pages.route(f"{YEAR_PATH}/omraden/nytt", methods=GET_POST)
@pages.route(f"{YEAR_PATH}/omraden/<int:area_id>", methods=GET_POST)
@requires(EDIT_GOALS)
def area(year: int, area_id: int | None = None) -> ViewResponse:
    """Add or edit a goal area."""
    plan = get_goal_year_or_404(year)
    row = None if area_id is None else get_row_or_404(plan.areas, area_id)
    form = forms.AreaForm.for_row(plan.areas, row)
    if form.run_on_submit(services.save_area, plan=plan, area=row):
        return flash_and_redirect("Målområdet är sparat.", ".year", year=year)
    return form.render("reporting/goals/area.html", year=year, area=row, fields=_list_prose_fields(plan))


@pages.post(f"{YEAR_PATH}/omraden/<int:area_id>/ta-bort")
@requires(EDIT_GOALS)
def remove_area(year: int, area_id: int) -> ViewResponse:
    """Remove an area without goals."""
    with db.transaction() as session:
        plan = get_goal_year_or_404(year)
        services.remove_area(session, actor=require_actor(), plan=plan, area=get_row_or_404(plan.areas, area_id))
    return flash_and_redirect("Målområdet är borttaget.", ".year", year=year)


@pages.route(f"{YEAR_PATH}/nytt", methods=GET_POST)
@pages.route(f"{YEAR_PATH}/<int:goal_id>", methods=GET_POST)
@requires(EDIT_GOALS)
def goal(year: int, goal_id: int | None = None) -> ViewResponse:
    """Add or change a goal."""
    plan = get_goal_year_or_404(year)
    row = None if goal_id is None else get_row_or_404(plan.goals, goal_id)
    area_id = row.area_id if row else coerce_id(request.args.get("omrade"))
    form = forms.GoalForm.for_row(get_row_or_404(plan.areas, area_id).goals if row else [], row, area_id=area_id)
    form.area_id.choices = {str(goal_area.id): goal_area.name for goal_area in plan.areas}
    current_yardstick = {row.measure: row.aim.yardstick} if row else {}
    offered = goals.YARDSTICKS | queries.map_survey_yardsticks(db.session(), year)
    form.offer(offered if current_yardstick.keys() <= offered.keys() else offered | current_yardstick)
    if form.validate_on_submit():
        with form.catch_domain_errors(), db.transaction() as session:
            services.save_goal(
                session,
                actor=require_actor(),
                plan=plan,
                area=get_row_or_404(plan.areas, form.area_id.data),
                aim=form.aim(),
                goal=row,
                version=form.expected_version,
                place=form.service_kwargs.get("place"),
            )
        if not form.summary_errors:
            return flash_and_redirect("Målet är sparat.", ".year", year=year)
    return form.render("reporting/goals/goal.html", year=year, goal=row)


@pages.post(f"{YEAR_PATH}/<int:goal_id>/ta-bort")
@requires(EDIT_GOALS)
def remove_goal(year: int, goal_id: int) -> ViewResponse:
    """Remove a goal."""
    with db.transaction() as session:
        plan = get_goal_year_or_404(year)
        services.remove_goal(session, actor=require_actor(), plan=plan, goal=get_row_or_404(plan.goals, goal_id))
    return flash_and_redirect("Målet är borttaget.", ".year", year=year)


@pages.route(f"{YEAR_PATH}/<int:goal_id>/resultat", methods=GET_POST)
@requires(EDIT_GOALS)
def result(year: int, goal_id: int) -> ViewResponse:
    """Comment on a goal, and enter its result if it is not computed."""
    plan = get_goal_year_or_404(year)
    row = get_row_or_404(plan.goals, goal_id)
    yardstick = row.aim.yardstick
    form_class = forms.YesForm if yardstick.scale is goals.Scale.YES else forms.ResultForm
    form = form_class(obj=row)
    if yardstick.origin != goals.TYPED:
        del form.result
    entered_result = form.data.get("result") or ""
    if form.run_on_submit(services.save_goal_result, plan=plan, goal=row, result=entered_result):
        return flash_and_redirect("Uppföljningen är sparad.", ".year", year=year)
    outcome = goals.flatten_goals(queries.load_areas(db.session(), year))[plan.goals.index(row)]
    return form.render(
        "reporting/goals/result.html",
        year=year,
        goal=row,
        outcome=outcome,
        light=chapters.verdict_cell(outcome),
        origin=yardstick.origin,
        awaits=_ORIGIN_HINTS.get(yardstick.origin) if outcome.result == goals.NO_READING.words else "",
        input_hint=_INPUT_HINTS[yardstick.scale],
    )


@pages.route(f"{YEAR_PATH}/inledning", methods=GET_POST)
@requires(EDIT_GOALS)
def intro(year: int) -> ViewResponse:
    """Write the introduction of the socialt bokslut."""
    plan = get_goal_year_or_404(year)
    form = forms.IntroForm(obj=plan)
    if form.run_on_submit(services.write_intro, plan=plan):
        return flash_and_redirect("Inledningen är sparad.", "social_documents.page", year=year, name="socialt-bokslut")
    return form.render("reporting/goals/intro.html", year=year, fields=_list_prose_fields(plan))


@pages.route(f"{YEAR_PATH}/gor-slutligt", methods=GET_POST)
@requires(EDIT_GOALS)
def make_final(year: int) -> ViewResponse:
    """Show what is missing, and make the year's goals and documents final."""
    plan = get_goal_year_or_404(year)
    if plan.final_at:
        return redirect_to(".year", year=year)
    sources = queries.Sources(db.session(), plan)
    areas = queries.compute_areas(sources)
    content = plan.edition, queries.serialize_snapshot(sources, areas)
    form = ConfirmForm(version=edit_conflicts.content_version(content))
    if form.run_on_submit(services.make_final, plan=plan):
        return flash_and_redirect("Styrkortet och det sociala bokslutet är slutliga.", ".year", year=year)
    remarks = build_remark_rows(sources, areas)
    return form.render(
        "reporting/goals/final.html",
        year=year,
        missing=[*_list_missing_inputs(plan, areas), *(remark for remark in remarks if "kind" not in remark)],
        warnings=[{"text": warning, "kind": "warning"} for warning in _list_finalize_warnings(sources)]
        + [remark for remark in remarks if "kind" in remark],
    )


@pages.route(f"{YEAR_PATH}/oppna", methods=GET_POST)
@requires(EDIT_GOALS)
def reopen(year: int) -> ViewResponse:
    """Open a final year again."""
    plan, form = get_goal_year_or_404(year), forms.ReopenForm()
    if form.run_on_submit(services.reopen_year, plan=plan):
        return flash_and_redirect("Uppföljningen är upplåst.", ".year", year=year)
    return form.render("reporting/goals/reopen.html", year=year)
