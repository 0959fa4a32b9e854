"""The page for the pictures of a socialt bokslut."""

from flask import Blueprint

from app.documents.files.services import clean_picture
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.fields import peek
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.reporting.goals import forms, queries
from app.reporting.goals.domain import EDIT_GOALS
from app.reporting.goals.routes import YEAR_PATH, get_goal_year_or_404, get_row_or_404
from app.reporting.goals.services import pictures

pages = Blueprint("social_pictures", __name__)


@pages.route(f"{YEAR_PATH}/bilder", methods=GET_POST)
@requires(EDIT_GOALS)
def index(year: int) -> ViewResponse:
    """List a year's pictures, and add one."""
    plan, form = get_goal_year_or_404(year), forms.PictureForm()
    areas = {str(area.id): area for area in plan.areas}
    form.place.choices = {forms.INTRO: "Inledning"} | {key: area.name for key, area in areas.items()}
    if form.validate_on_submit():
        with db.reading_ahead():
            clean_picture(form.file.data.filename, peek(form.file.data), field="file")
        if form.run_service(
            pictures.add_picture,
            actor=require_actor(),
            plan=plan,
            area=areas.get(form.place.data),
            filename=form.file.data.filename,
            content=form.file.data.read(),
            alt_text=form.alt_text.data or "",
            caption=form.caption.data or "",
        ):
            return flash_and_redirect("Bilden är tillagd.", ".index", year=year)
    rows = [(picture, queries.to_exhibit(year, picture)) for picture in plan.pictures]
    return form.render("reporting/goals/pictures.html", year=year, rows=rows, is_final=bool(plan.final_at))


@pages.post(f"{YEAR_PATH}/bilder/<int:picture_id>/ta-bort")
@requires(EDIT_GOALS)
def remove(year: int, picture_id: int) -> ViewResponse:
    """Remove a picture."""
    with db.transaction() as session:
        plan = get_goal_year_or_404(year)
        picture = get_row_or_404(plan.pictures, picture_id)
        pictures.remove_picture(session, actor=require_actor(), plan=plan, picture=picture)
    return flash_and_redirect("Bilden är borttagen.", ".index", year=year)
