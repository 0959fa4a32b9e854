"""Pages of a year's goals: the list, areas, goals and their results, and making them final."""

from collections.abc import Iterable, Iterator
from typing import Any, TypeVar

from flask import Blueprint, render_template, request, url_for

from app.funding.figures.domain.prose import ProseField
from app.kernel.core import clock
from app.kernel.database import audit_log, db, editing
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import ConfirmForm, Form, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, year_tabs
from app.kernel.text.swedish import join_words, pluralize
from app.reporting.goals import forms, queries, services
from app.reporting.goals.domain import EDIT_GOALS, SEE_GOALS, USUAL_AREAS, chapters, goals
from app.reporting.goals.models import GoalYear

pages = Blueprint("social_accounts", __name__)
NUMBER = "<int(fixed_digits=4, min=2000, max=2100):year>"
YEAR = f"/mal/{NUMBER}"
R = TypeVar("R", bound=audit_log.HasIdentity)
_SHOW_AS = {
    goals.Scale.SHARE: "Del och helhet, till exempel 28 av 92 svarande. Procenten räknas fram.",
    goals.Scale.NUMBER: "Ett antal, till exempel 5.",
    goals.Scale.YES: "",
}
_COMES_FROM = {
    goals.REPORTS: "Resultatet räknas fram när insatserna har rapporterat deltagare för året.",
    goals.SURVEYS: "Resultatet räknas fram när årets enkät med den frågan är stängd.",
    goals.BOOKS: "Resultatet räknas fram ur årets bokföring. Budgeten måste vara fastställd.",
    goals.OWN: (
        "Jämställdhetsindexet behöver mått med uppgifter. Helårsekvivalenter behövs för samma "
        "månader i år och förra året."
    ),
}


def begun(year: int) -> GoalYear:
    """Return a year's goals; raises NotFound."""
    return db.or_404(queries.plan(db.session(), year))


def one_of(rows: Iterable[R], row_id: int) -> R:
    """Return the row with an id from a list; raises NotFound."""
    return db.or_404(next((one for one in rows if one.id == row_id), None))


def frame(year: int, plan: GoalYear | None) -> dict[str, Any]:
    """Build the template context shared by the year's tabs."""
    here = request.view_args or {}
    years = year_tabs(queries.years(db.session(), year), year, str(request.endpoint), **here)
    office = require_actor().may(EDIT_GOALS)
    may_edit = office and not (plan and plan.final_at)
    return {"year": year, "years": years, "plan": plan, "office": office, "may_edit": may_edit}


@pages.get("/mal")
@requires(SEE_GOALS)
def this_year() -> ViewResponse:
    """Redirect to the current year's goals."""
    return redirect_to("social_accounts.year", year=clock.today().year)


def _starts(year: int) -> dict[str, tuple[str, str]]:
    before = queries.last_before(db.session(), year)
    found = {
        "styrkort": ("Fyra målområden för ett styrkort", join_words(USUAL_AREAS["styrkort"])),
        "bokslut": ("Fem målområden för ett socialt bokslut", join_words(USUAL_AREAS["bokslut"])),
    }
    if before is None:
        return found
    copied = "Målområden, mål och jämställdhetsmått följer med, men inte resultat och texter"
    return {services.LAST_YEAR: (f"Målen för {before.year}", copied), **found}


def _lacks(plan: GoalYear, areas: list[goals.Area]) -> Iterator[dict[str, str]]:
    for row, goal in zip(plan.goals, goals.goals_in(areas), strict=True):
        if text := goals.lack(goal):
            yield {"text": text, "href": url_for(".result", year=plan.year, goal_id=row.id)}


def remarks_on(sources: queries.Sources, areas: list[goals.Area]) -> list[dict[str, str]]:
    """List unfillable fields and hand-typed figures in the prose, each with a link."""
    return [
        {
            "text": f"{area.name if area else 'Inledningen'}: {remark.text}",
            "href": url_for("social_accounts.area", year=sources.year, area_id=area.id)
            if area
            else url_for("social_accounts.intro", year=sources.year),
        }
        | ({} if remark.stops else {"kind": "warning"})
        for area, remark in queries.remarks(sources, areas)
    ]


def _fields(plan: GoalYear) -> list[ProseField]:
    sources = queries.Sources(db.session(), plan)
    return list(queries.fields_of(sources, queries.live_areas(sources)).values())


def _warnings(sources: queries.Sources) -> Iterator[str]:
    if sources.runs:
        yield f"År {sources.year} är inte slut."
    if sources.awaited:
        yield f"Alla rapporter för året har inte kommit in från {join_words(sources.awaited)}."
    if unjudged := sum(one.even is None for one in sources.measures):
        yield f"{pluralize(unjudged, 'Ett mått', 'mått')} räknas inte i jämställdhetsindexet."
    if left := len(queries.examples(sources.session, sources.year)) - len(sources.examples):
        many = "goda exempel är inte godkända"
        yield f"{pluralize(left, 'Ett gott exempel är inte godkänt', many)} och kommer inte med."


@pages.get(YEAR)
@requires(SEE_GOALS)
def year(year: int) -> ViewResponse:
    """Show a year's goals with their results."""
    session = db.session()
    plan = queries.plan(session, year)
    if plan is None:
        starts = _starts(year)
        form = forms.StartForm(start=next(iter(starts)))
        form.start.choices = {key: name for key, (name, _) in starts.items()}
        helps = {key: f"{text}." for key, (_, text) in starts.items()}
        return form.render("reporting/goals/begin.html", helps=helps, **frame(year, None))
    areas, values = queries.areas(session, year), frame(year, plan)
    return render_template(
        "reporting/goals/year.html",
        areas=areas,
        summary=chapters.summary(goals.goals_in(areas)),
        light=chapters.light,
        before=queries.last_before(session, year) if plan.is_empty else None,
        last_year=services.LAST_YEAR,
        lack=goals.lack,
        outdated=values["office"] and plan.final_at and queries.is_outdated(session, plan),
        # The log keeps earlier results as they were typed, small groups too.
        events=audit_log.list_entries(session, plan) if values["office"] else (),
        **values,
    )


@pages.post(f"{YEAR}/borja")
@requires(EDIT_GOALS)
def begin(year: int) -> ViewResponse:
    """Start a year's goals from default areas or from an earlier year."""
    with db.transaction() as session:
        services.begin(
            session, actor=require_actor(), year=year, start=request.form.get("start", "")
        )
    return flash_and_redirect(f"Målen för {year} är påbörjade.", ".year", year=year)


@pages.route(f"{YEAR}/omraden/nytt", methods=GET_POST)
@pages.route(f"{YEAR}/omraden/<int:area_id>", methods=GET_POST)
@requires(EDIT_GOALS)
def area(year: int, area_id: int | None = None) -> ViewResponse:
    """Add or edit a goal area."""
    plan = begun(year)
    row = None if area_id is None else one_of(plan.areas, area_id)
    form = forms.AreaForm.among(plan.areas, row)
    if form.run_on_submit(services.save_area, plan=plan, area=row):
        return flash_and_redirect("Målområdet är sparat.", ".year", year=year)
    return form.render("reporting/goals/area.html", year=year, area=row, fields=_fields(plan))


@pages.post(f"{YEAR}/omraden/<int:area_id>/ta-bort")
@requires(EDIT_GOALS)
def remove_area(year: int, area_id: int) -> ViewResponse:
    """Remove an area without goals."""
    with db.transaction() as session:
        plan = begun(year)
        services.remove_area(
            session, actor=require_actor(), plan=plan, area=one_of(plan.areas, area_id)
        )
    return flash_and_redirect("Målområdet är borttaget.", ".year", year=year)


@pages.route(f"{YEAR}/nytt", methods=GET_POST)
@pages.route(f"{YEAR}/<int:goal_id>", methods=GET_POST)
@requires(EDIT_GOALS)
def goal(year: int, goal_id: int | None = None) -> ViewResponse:
    """Add or change a goal."""
    plan = begun(year)
    row = None if goal_id is None else one_of(plan.goals, goal_id)
    area_id = row.area_id if row else coerce_id(request.args.get("omrade"))
    form = forms.GoalForm.among(
        one_of(plan.areas, area_id).goals if row else [], row, area_id=area_id
    )
    form.area_id.choices = {str(one.id): one.name for one in plan.areas}
    own = {row.measure: row.aim.yardstick} if row else {}
    offered = goals.YARDSTICKS | queries.questions(db.session(), year)
    form.offer(offered if own.keys() <= offered.keys() else offered | own)
    if form.validate_on_submit():
        with form.catch_domain_errors(), db.transaction() as session:
            services.save_goal(
                session,
                actor=require_actor(),
                plan=plan,
                area=one_of(plan.areas, form.area_id.data),
                aim=form.aim(),
                goal=row,
                version=form.expected_version,
                place=form.service_kwargs.get("place"),
            )
        if not form.summary_errors:
            return flash_and_redirect("Målet är sparat.", ".year", year=year)
    return form.render("reporting/goals/goal.html", year=year, goal=row)


@pages.post(f"{YEAR}/<int:goal_id>/ta-bort")
@requires(EDIT_GOALS)
def remove_goal(year: int, goal_id: int) -> ViewResponse:
    """Remove a goal."""
    with db.transaction() as session:
        plan = begun(year)
        services.remove_goal(
            session, actor=require_actor(), plan=plan, goal=one_of(plan.goals, goal_id)
        )
    return flash_and_redirect("Målet är borttaget.", ".year", year=year)


@pages.route(f"{YEAR}/<int:goal_id>/resultat", methods=GET_POST)
@requires(EDIT_GOALS)
def result(year: int, goal_id: int) -> ViewResponse:
    """Comment on a goal, and enter its result if it is not computed."""
    plan = begun(year)
    row = one_of(plan.goals, goal_id)
    by = row.aim.yardstick
    kind = forms.YesForm if by.scale is goals.Scale.YES else forms.ResultForm
    form = kind(obj=row)
    if by.origin != goals.TYPED:
        del form.result
    typed = form.data.get("result") or ""
    if form.run_on_submit(services.follow_up, plan=plan, goal=row, result=typed):
        return flash_and_redirect("Uppföljningen är sparad.", ".year", year=year)
    outcome = goals.goals_in(queries.areas(db.session(), year))[plan.goals.index(row)]
    return form.render(
        "reporting/goals/result.html",
        year=year,
        goal=row,
        outcome=outcome,
        light=chapters.light(outcome),
        origin=by.origin,
        awaits=_COMES_FROM.get(by.origin) if outcome.result == goals.NOTHING.words else "",
        how=_SHOW_AS[by.scale],
    )


@pages.route(f"{YEAR}/inledning", methods=GET_POST)
@requires(EDIT_GOALS)
def intro(year: int) -> ViewResponse:
    """Write the introduction of the socialt bokslut."""
    plan = begun(year)
    form = forms.IntroForm(obj=plan)
    if form.run_on_submit(services.write_intro, plan=plan):
        return flash_and_redirect(
            "Inledningen är sparad.", "social_documents.page", year=year, name="socialt-bokslut"
        )
    return form.render("reporting/goals/intro.html", year=year, fields=_fields(plan))


@pages.route(f"{YEAR}/gor-slutligt", methods=GET_POST)
@requires(EDIT_GOALS)
def make_final(year: int) -> ViewResponse:
    """Show what is missing, and make the year's goals and documents final."""
    plan = begun(year)
    if plan.final_at:
        return redirect_to(".year", year=year)
    sources = queries.Sources(db.session(), plan)
    areas = queries.live_areas(sources)
    content = plan.edition, queries.to_freeze(sources, areas)
    form = ConfirmForm(version=editing.content_version(content))
    if form.run_on_submit(services.make_final, plan=plan):
        return flash_and_redirect(
            "Styrkortet och det sociala bokslutet är slutliga.", ".year", year=year
        )
    remarks = remarks_on(sources, areas)
    return form.render(
        "reporting/goals/final.html",
        year=year,
        lacks=[*_lacks(plan, areas), *(one for one in remarks if "kind" not in one)],
        warnings=[{"text": one, "kind": "warning"} for one in _warnings(sources)]
        + [one for one in remarks if "kind" in one],
    )


@pages.route(f"{YEAR}/oppna", methods=GET_POST)
@requires(EDIT_GOALS)
def reopen(year: int) -> ViewResponse:
    """Open a final year again."""
    plan, form = begun(year), forms.ReopenForm()
    if form.run_on_submit(services.reopen, plan=plan):
        return flash_and_redirect("Uppföljningen är upplåst.", ".year", year=year)
    return form.render("reporting/goals/reopen.html", year=year)
