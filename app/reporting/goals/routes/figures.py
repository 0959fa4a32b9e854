"""Pages for the socialt bokslut's own figures: the gender index and helårsekvivalenter."""

from flask import Blueprint, render_template

from app.funding.figures import services as figures
from app.funding.figures.domain.exhibits import Chapter, iter_tables
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download_xlsx,
    flash_and_redirect,
    redirect_to,
)
from app.reporting.goals import forms, queries, routes, services
from app.reporting.goals.domain import EDIT_GOALS, SEE_GOALS, equivalents, gender, goals
from app.reporting.goals.services import equivalents as files

pages = Blueprint("social_figures", __name__)
_INDEX, _SCB = f"{routes.YEAR}/jamstalldhet", f"{routes.YEAR}/helarsekvivalenter"


@pages.get(_INDEX)
@requires(SEE_GOALS)
def index(year: int) -> ViewResponse:
    """Show the gender index with its measures."""
    plan = queries.plan(db.session(), year)
    measures = queries.measures(db.session(), plan) if plan else []
    return render_template(
        "reporting/goals/index.html",
        measures=gender.table(measures),
        index=gender.index(measures),
        **routes.frame(year, plan),
    )


@pages.route(f"{_INDEX}/nytt", methods=GET_POST)
@pages.route(f"{_INDEX}/<int:measure_id>", methods=GET_POST)
@requires(EDIT_GOALS)
def measure(year: int, measure_id: int | None = None) -> ViewResponse:
    """Add or edit a measure of the gender index."""
    plan = routes.begun(year)
    row = None if measure_id is None else routes.one_of(plan.measures, measure_id)
    form = forms.MeasureForm(obj=row)
    offered = gender.SOURCES | queries.questions(db.session(), year, by_gender=True)
    if row and row.source not in offered:
        offered[row.source] = goals.Yardstick(row.source, row.name, goals.SURVEYS)
    form.offer(offered)
    if form.run_on_submit(services.save_measure, plan=plan, measure=row):
        return flash_and_redirect("Måttet är sparat.", ".index", year=year)
    return form.render("reporting/goals/measure.html", year=year, measure=row)


@pages.post(f"{_INDEX}/<int:measure_id>/ta-bort")
@requires(EDIT_GOALS)
def remove_measure(year: int, measure_id: int) -> ViewResponse:
    """Remove a measure from the gender index."""
    with db.transaction() as session:
        plan = routes.begun(year)
        row = routes.one_of(plan.measures, measure_id)
        services.remove_measure(session, actor=require_actor(), plan=plan, measure=row)
    return flash_and_redirect("Måttet är borttaget.", ".index", year=year)


@pages.get(_SCB)
@requires(SEE_GOALS)
def scb(year: int) -> ViewResponse:
    """Show a year's helårsekvivalenter, and the files that they come from."""
    session = db.session()
    saved = queries.saved_files(session)
    found, ages = queries.select_figures(saved, year)
    return render_template(
        "reporting/goals/equivalents.html",
        shown=equivalents.exhibits(found, queries.places(session), year, ages),
        months=equivalents.by_month(found, year, ages),
        known=equivalents.years_in(queries.figures_of(saved)),
        files=[*saved, *queries.unsaved_files(session)],
        **routes.frame(year, queries.plan(session, year)),
    )


@pages.get(f"{_SCB}.xlsx")
@requires(SEE_GOALS)
def scb_excel(year: int) -> ViewResponse:
    """Download a year's helårsekvivalenter as Excel, including each month."""
    found, ages = queries.select_figures(queries.saved_files(db.session()), year)
    title = f"Helårsekvivalenter {year}"
    shown = db.or_404(equivalents.exhibits(found, queries.places(db.session()), year, ages) or None)
    tables = [*iter_tables([Chapter(title, shown)]), *equivalents.by_month(found, year, ages)]
    return download_xlsx(figures.render_workbook(title, tables), title)


@pages.route(f"{_SCB}/las-in", methods=GET_POST)
@requires(EDIT_GOALS)
def read_file(year: int) -> ViewResponse:
    """Upload a file from SCB, and redirect to its preview."""
    form = forms.FileForm()
    if form.validate_on_submit():
        sent = form.file.data
        content = sent.read(files.MOST_BYTES + 1)
        if made := form.run_for_result(
            files.read, actor=require_actor(), name=sent.filename, content=content
        ):
            return redirect_to(".file", year=year, file_id=made.id)
    return form.render("reporting/goals/read_file.html", year=year)


@pages.get(f"{_SCB}/<int:file_id>")
@requires(EDIT_GOALS)
def file(year: int, file_id: int) -> ViewResponse:
    """Preview the parsed content of an SCB file."""
    session = db.session()
    row = queries.equivalents_file(session, file_id)
    saved = queries.saved_files(session)
    alike = [other for other in saved if other.ages == row.ages]
    found, before, after = map(queries.figures_of, ([row], alike, [*alike, row]))
    return render_template(
        "reporting/goals/file.html",
        year=year,
        file=row,
        contents=equivalents.contents(found),
        shown=equivalents.exhibits(
            found, queries.places(session), equivalents.years_in(found)[-1], row.ages
        ),
        other_ages=sorted({other.ages for other in saved} - {row.ages}),
        replaces=sum(after.get(key) != numbers for key, numbers in before.items()),
    )


@pages.post(f"{_SCB}/<int:file_id>/spara")
@requires(EDIT_GOALS)
def save_file(year: int, file_id: int) -> ViewResponse:
    """Save an SCB file so that its figures are used, and redirect to a year in it."""
    with db.transaction() as session:
        row = queries.equivalents_file(session, file_id)
        files.save(session, actor=require_actor(), file=row)
    known = equivalents.years_in(queries.figures_of([row]))
    shown = year if year in known else known[-1]
    return flash_and_redirect("Helårsekvivalenterna är sparade.", ".scb", year=shown)


@pages.post(f"{_SCB}/<int:file_id>/ta-bort")
@requires(EDIT_GOALS)
def remove_file(year: int, file_id: int) -> ViewResponse:
    """Delete an imported SCB file."""
    with db.transaction() as session:
        files.remove(
            session, actor=require_actor(), file=queries.equivalents_file(session, file_id)
        )
    return flash_and_redirect("Filen är borttagen.", ".scb", year=year)
