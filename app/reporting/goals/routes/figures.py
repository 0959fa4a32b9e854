"""Pages for the socialt bokslut's own figures: the gender index and helårsekvivalenter."""

from flask import Blueprint, render_template

from app.funding.figures import services as figures
from app.funding.figures.domain.exhibits import Chapter, iter_tables
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download_xlsx, flash_and_redirect, redirect_to
from app.reporting.goals import forms, queries, routes, services
from app.reporting.goals.domain import EDIT_GOALS, SEE_GOALS, equivalents, gender_index, goals
from app.reporting.goals.services import equivalents as files

pages = Blueprint("social_figures", __name__)
_INDEX_PATH, _SCB_PATH = (f"{routes.YEAR_PATH}/jamstalldhet", f"{routes.YEAR_PATH}/helarsekvivalenter")


@pages.get(_INDEX_PATH)
@requires(SEE_GOALS)
def index(year: int) -> ViewResponse:
    """Show the gender index with its measures."""
    plan = queries.find_goal_year(db.session(), year)
    measures = queries.load_gender_measures(db.session(), plan) if plan else []
    return render_template(
        "reporting/goals/index.html",
        measures=gender_index.build_gender_table(measures),
        index=gender_index.compute_index(measures),
        **routes.build_year_context(year, plan),
    )


@pages.route(f"{_INDEX_PATH}/nytt", methods=GET_POST)
@pages.route(f"{_INDEX_PATH}/<int:measure_id>", methods=GET_POST)
@requires(EDIT_GOALS)
def measure(year: int, measure_id: int | None = None) -> ViewResponse:
    """Add or edit a measure of the gender index."""
    plan = routes.get_goal_year_or_404(year)
    row = None if measure_id is None else routes.get_row_or_404(plan.measures, measure_id)
    form = forms.MeasureForm(obj=row)
    offered = gender_index.SOURCES | queries.map_survey_yardsticks(db.session(), year, by_gender=True)
    if row and row.source not in offered:
        offered[row.source] = goals.Yardstick(row.source, row.name, goals.SURVEYS)
    form.offer(offered)
    if form.run_on_submit(services.save_measure, plan=plan, measure=row):
        return flash_and_redirect("Måttet är sparat.", ".index", year=year)
    return form.render("reporting/goals/measure.html", year=year, measure=row)


@pages.post(f"{_INDEX_PATH}/<int:measure_id>/ta-bort")
@requires(EDIT_GOALS)
def remove_measure(year: int, measure_id: int) -> ViewResponse:
    """Remove a measure from the gender index."""
    with db.transaction() as session:
        plan = routes.get_goal_year_or_404(year)
        row = routes.get_row_or_404(plan.measures, measure_id)
        services.remove_measure(session, actor=require_actor(), plan=plan, measure=row)
    return flash_and_redirect("Måttet är borttaget.", ".index", year=year)


@pages.get(_SCB_PATH)
@requires(SEE_GOALS)
def scb(year: int) -> ViewResponse:
    """Show a year's helårsekvivalenter, and the files that they come from."""
    session = db.session()
    saved = queries.list_saved_files(session)
    scb_figures, ages = queries.select_figures(saved, year)
    return render_template(
        "reporting/goals/equivalents.html",
        exhibits=equivalents.build_exhibits(scb_figures, queries.list_kommun_names(session), year, ages),
        months=equivalents.build_monthly_tables(scb_figures, year, ages),
        known=equivalents.list_years(queries.merge_figures(saved)),
        files=[*saved, *queries.list_unsaved_files(session)],
        **routes.build_year_context(year, queries.find_goal_year(session, year)),
    )


@pages.get(f"{_SCB_PATH}.xlsx")
@requires(SEE_GOALS)
def scb_excel(year: int) -> ViewResponse:
    """Download a year's helårsekvivalenter as Excel, including each month."""
    scb_figures, ages = queries.select_figures(queries.list_saved_files(db.session()), year)
    title = f"Helårsekvivalenter {year}"
    exhibits = db.or_404(
        equivalents.build_exhibits(scb_figures, queries.list_kommun_names(db.session()), year, ages) or None
    )
    tables = [*iter_tables([Chapter(title, exhibits)]), *equivalents.build_monthly_tables(scb_figures, year, ages)]
    return download_xlsx(figures.render_workbook(title, tables), title)


@pages.route(f"{_SCB_PATH}/las-in", methods=GET_POST)
@requires(EDIT_GOALS)
def read_file(year: int) -> ViewResponse:
    """Upload a file from SCB, and redirect to its preview."""
    form = forms.FileForm()
    if form.validate_on_submit():
        upload = form.file.data
        content = upload.read(files.MAX_FILE_BYTES + 1)
        with db.reading_ahead() as reading:
            files.parse_upload(reading, content)
        if stored_file := form.run_for_result(
            files.import_file, actor=require_actor(), name=upload.filename, content=content
        ):
            return redirect_to(".file", year=year, file_id=stored_file.id)
    return form.render("reporting/goals/read_file.html", year=year)


@pages.get(f"{_SCB_PATH}/<int:file_id>")
@requires(EDIT_GOALS)
def file(year: int, file_id: int) -> ViewResponse:
    """Preview the parsed content of an SCB file."""
    session = db.session()
    row = queries.get_equivalents_file(session, file_id)
    saved = queries.list_saved_files(session)
    same_age_files = [other for other in saved if other.ages == row.ages]
    file_figures, before, after = map(queries.merge_figures, ([row], same_age_files, [*same_age_files, row]))
    return render_template(
        "reporting/goals/file.html",
        year=year,
        file=row,
        contents=equivalents.build_contents_table(file_figures),
        exhibits=equivalents.build_exhibits(
            file_figures, queries.list_kommun_names(session), equivalents.list_years(file_figures)[-1], row.ages
        ),
        other_ages=sorted({other.ages for other in saved} - {row.ages}),
        replaces=sum(after.get(key) != numbers for key, numbers in before.items()),
    )


@pages.post(f"{_SCB_PATH}/<int:file_id>/spara")
@requires(EDIT_GOALS)
def save_file(year: int, file_id: int) -> ViewResponse:
    """Save an SCB file so that its figures are used, and redirect to a year in it."""
    with db.transaction() as session:
        row = queries.get_equivalents_file(session, file_id)
        files.save_file(session, actor=require_actor(), file=row)
    file_years = equivalents.list_years(queries.merge_figures([row]))
    target_year = year if year in file_years else file_years[-1]
    return flash_and_redirect("Helårsekvivalenterna är sparade.", ".scb", year=target_year)


@pages.post(f"{_SCB_PATH}/<int:file_id>/ta-bort")
@requires(EDIT_GOALS)
def remove_file(year: int, file_id: int) -> ViewResponse:
    """Delete an imported SCB file."""
    with db.transaction() as session:
        files.remove_file(session, actor=require_actor(), file=queries.get_equivalents_file(session, file_id))
    return flash_and_redirect("Filen är borttagen.", ".scb", year=year)
