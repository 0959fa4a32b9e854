"""The page that links a § of draft minutes to the case in the register where its decision will be filed."""

from datetime import date

from flask import request

from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.meetings.minutes import routes
from app.meetings.minutes.forms.case_links import ParagraphCaseForm
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.paragraphs.editor_page import render_in_paragraph
from app.meetings.minutes.services.paragraphs import case_links


@routes.pages.route(f"{routes.PARAGRAPH_PATH}/arende", methods=GET_POST)
@requires(WRITE_MINUTES)
def choose_case(day: date, place: int) -> ViewResponse:
    """Set, change or clear a §'s case."""
    meeting, facts = routes.load_writable_or_redirect(day)
    # The URL has the §'s position. A POST goes by its id instead, since the §§ may have been reordered meanwhile.
    has_paragraph_id = "paragraph" in request.form
    paragraph = routes.find_posted_paragraph(facts) if has_paragraph_id else routes.get_paragraph_or_404(facts, place)
    if paragraph is None:
        return flash_and_redirect("Paragrafen är borttagen.", "minutes.edit", day=day)
    actor = require_actor()
    labels = case_links.map_case_choices(db.session(), actor, paragraph.case_id)
    form = ParagraphCaseForm(paragraph=paragraph.id, case_id=paragraph.case_id or 0)
    form.case_id.choices = {"0": "Inget ärende i diariet"} | {str(case_id): label for case_id, label in labels.items()}
    if form.validate_on_submit() and form.run_service(
        case_links.set_case, actor=actor, meeting=meeting, paragraph_id=paragraph.id, case_id=form.case_id.data or None
    ):
        return routes.redirect_to_paragraph("Paragrafens ärende är sparat.", day, paragraph.place)
    return render_in_paragraph("meetings/minutes/editor_case.html", form, meeting, facts, paragraph)
