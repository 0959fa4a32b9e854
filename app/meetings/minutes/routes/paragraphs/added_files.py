"""Add a file to a §, or remove one that was added."""

from datetime import date

from flask import flash, request

from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.services.annexes.annex_withdrawal import set_withdrawn
from app.meetings.minutes import routes
from app.meetings.minutes.forms.added_files import AddedFileForm
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.paragraphs.editor_page import render_in_paragraph
from app.meetings.minutes.routes.voting.deliberation import load_paragraph_context
from app.meetings.minutes.services.paragraphs import added_files

_FILES = f"{routes.PARAGRAPH_PATH}/fil"


@routes.pages.route(_FILES, methods=GET_POST)
@requires(WRITE_MINUTES)
def add_file(day: date, place: int) -> ViewResponse:
    """Add a file to a § as an annex of the minutes."""
    here = load_paragraph_context(day, place)
    form = AddedFileForm(paragraph=here.paragraph.id)
    if form.validate_on_submit() and (
        added := form.run_for_result(
            added_files.add_file,
            actor=require_actor(),
            meeting=here.meeting,
            paragraph_id=here.paragraph.id,
            **form.service_kwargs,
        )
    ):
        for annex in here.paragraph.annexes:
            if annex.filename == added.file_version.filename and annex.id != added.id and not annex.is_withdrawn:
                advice = "Återkalla eller ta bort den här nedan, om den nya filen ersätter den."
                flash(f"Filen är tillagd. Bilaga {annex.number} har samma filnamn. {advice}", "warning")
                return redirect_to("minutes.add_file", day=day, place=here.paragraph.place, **routes.get_origin_args())
        return routes.redirect_to_paragraph("Filen är tillagd som bilaga.", day, here.paragraph.place)
    return render_in_paragraph(
        "meetings/minutes/add_file.html",
        form,
        here.meeting,
        here.facts,
        here.paragraph,
        origin_args=routes.get_origin_args(),
    )


@routes.pages.post(f"{_FILES}/<int:annex_id>/ta-bort")
@requires(WRITE_MINUTES)
def remove_file(day: date, place: int, annex_id: int) -> ViewResponse:
    """Remove a file that was added to a §, or withdraw one that came with the summons (``do=withdraw``)."""
    here = load_paragraph_context(day, place)
    if request.form.get("do") == "withdraw":
        authorize(PLAN_MEETINGS, here.meeting)
        annex = db.or_404(next((annex for annex in here.paragraph.annexes if annex.id == annex_id), None))
        routes.run_in_transaction(set_withdrawn, here.meeting, file_id=annex.file_version_id, withdrawn=True)
        return routes.redirect_to_paragraph("Bilagan är återkallad.", day, here.paragraph.place)
    routes.run_in_transaction(added_files.remove_file, here.meeting, paragraph_id=here.paragraph.id, annex_id=annex_id)
    return routes.redirect_to_paragraph("Bilagan är borttagen.", day, here.paragraph.place)
