"""Saves a minute-writer's private note beside a §, or moves it into the §'s text. Autosave gets a JSON answer."""

from datetime import date

from flask import request

from app.kernel.database import db
from app.kernel.http import web
from app.kernel.http.authz import require_actor, requires
from app.meetings.minutes import routes
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.services.paragraphs import private_notes
from app.meetings.reader.routes.note_form import NoteForm


@routes.pages.post(f"{routes.EDITOR_PATH}/anteckning/<int:paragraph_id>")
@requires(WRITE_MINUTES)
def save_rough_note(day: date, paragraph_id: int) -> web.ViewResponse:
    meeting, facts = routes.load_for_writer(day)
    paragraph = db.or_404(facts.paragraph(paragraph_id))
    actor = require_actor()
    form = NoteForm.of(private_notes.map_notes(db.session(), facts, actor).get(paragraph_id))
    is_moved = request.form.get("do") == "move"
    version = 0  # of the saved note, for the next autosave; 0 if there is none
    if form.validate_on_submit():
        arguments = {"actor": actor, "meeting": meeting, "paragraph": paragraph, **form.service_kwargs}
        with form.catch_domain_errors(), db.transaction() as session:
            if is_moved:
                private_notes.move_into_text(session, **arguments)
            else:
                version = private_notes.save_note(session, **arguments)
    if web.wants_json():
        return web.autosave_failed(form) if form.summary_errors else web.autosave_ok(form, version=version)
    if form.summary_errors:
        return form.render_refused(routes.build_return_url(day, paragraph.place), "Protokoll")
    message = "Anteckningen står nu sist under Bakgrund." if is_moved else "Anteckningen är sparad."
    return routes.redirect_to_paragraph(message, day, paragraph.place)
