"""The page for uploading minutes that were edited in Word, and the actions on the comments that result."""

from datetime import date
from typing import TYPE_CHECKING

from flask import flash, request, url_for

from app.kernel.core.actor import Actor, permission
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.policies import READ_MINUTES, WRITE_MINUTES
from app.meetings.minutes.routes import get_meeting_for_minutes
from app.meetings.review import queries
from app.meetings.review.domain.draft_changes import FRONT
from app.meetings.review.domain.word_edits import Target
from app.meetings.review.forms import EditedMinutesForm
from app.meetings.review.routes import COMMENT_MINUTES, pages
from app.meetings.review.routes.drafts import REVIEW_DRAFT
from app.meetings.review.services import word_files

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.review.models import ReviewComment


def may_comment(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the actor may comment on the minutes of the meeting ``obj``, whether locked or still a draft.

    ``@requires`` asks without a meeting, and then any signed-in user passes. The view asks again with the meeting.
    """
    if actor is None or obj is None:
        return actor is not None
    version = minutes.find_current_version(db.session(), getattr(obj, "id", 0))
    return actor.may(COMMENT_MINUTES, version) if version else actor.may(REVIEW_DRAFT, obj)


# Anybody who may comment on the minutes may upload an edited copy.
RETURN_MINUTES = permission("review.return", may_comment)


@pages.route("/word", methods=GET_POST)
@requires(RETURN_MINUTES)
def read_word(day: date) -> ViewResponse:
    """Turn the changes and comments in an edited Word file into review comments."""
    session = db.session()
    actor = require_actor()
    form = EditedMinutesForm()
    meeting = agenda_queries.get_meeting_on(session, day)
    if not actor.may(RETURN_MINUTES, meeting):
        raise NotFound
    is_locked = minutes.find_current_version(session, meeting.id) is not None
    minutes.load_minutes(session, meeting.id)  # 404 before the meeting is opened
    endpoint = "review.newest" if is_locked else "review.draft"
    if form.validate_on_submit() and (reading := _read_upload(form, day)):
        flash(_summarize_upload(meeting, reading), "success" if reading.added else "info")
        return redirect_to(endpoint, day=day)
    return form.render(
        "meetings/review/read_word.html",
        meeting=meeting,
        inside=actor.may(READ_MEETINGS, meeting),  # False for a guest, such as a signer whose seat has ended
        may_fetch=actor.may(READ_MINUTES, meeting),
        is_locked=is_locked,
        back=url_for(endpoint, day=day),
    )


def _read_upload(form: EditedMinutesForm, day: date) -> word_files.Reading | None:
    """Compare the file without holding the write lock, since that is slow, and then store the comments."""
    upload = form.file.data
    outcome = None
    with form.catch_domain_errors():
        with db.without_lock() as read_session:
            meeting = agenda_queries.get_meeting_on(read_session, day)
            edits = word_files.read_edits(
                read_session, meeting=meeting, filename=upload.filename, content=upload.read()
            )
        with db.transaction() as session:
            session.expire_all()  # rows may have changed during the comparison
            outcome = word_files.add_edits(session, actor=require_actor(), meeting=meeting, edits=edits)
    return outcome


def _summarize_upload(meeting: Meeting, reading: word_files.Reading) -> str:
    if reading.resolved and not reading.added:
        return "Kommentarer som är lösta i Word har avslutats. Allt annat i filen är redan inläst."
    if not reading.added:
        return (
            "Allt i filen är redan inläst." if reading.repeated else "Filen har inga nya ändringar eller kommentarer."
        )
    labels = {each.id: each.label for each in minutes.load_minutes(db.session(), meeting.id).paragraphs}
    places = dict.fromkeys(labels.get(comment.paragraph_id or 0, "första sidan") for comment in reading.added)
    count = pluralize(len(reading.added), "en kommentar", "kommentarer")
    return f"Filen gav {count}, vid {join_words(list(places))}. Protokollets text är inte ändrad."


def _get_comment(day: date, comment_id: int) -> tuple[Meeting, ReviewComment]:
    meeting = get_meeting_for_minutes(day, WRITE_MINUTES)
    comment = queries.get_comment(db.session(), comment_id)
    if comment.meeting_id != meeting.id:
        raise NotFound
    return meeting, comment


@pages.post("/kommentar/<int:comment_id>/for-in")
@requires(WRITE_MINUTES)
def apply(day: date, comment_id: int) -> ViewResponse:
    """Put a change from Word into its §, and return to where the button was."""
    meeting, comment = _get_comment(day, comment_id)
    form = Form()
    if form.run_service(word_files.apply_edit, actor=require_actor(), meeting=meeting, comment_id=comment_id):
        flash("Ändringen är införd.", "success")
    form.flash_errors()
    facts = minutes.load_minutes(db.session(), meeting.id)
    paragraph = facts.paragraph(comment.paragraph_id or 0)
    if facts.writable and paragraph and request.form.get("page") == "editor":
        return redirect_to("minutes.edit", day=day, oppen=paragraph.place, _anchor=f"rad-{paragraph.place}")
    anchor = f"granska-{paragraph.number if paragraph else FRONT}"
    return redirect_to("review.draft" if facts.writable else "review.newest", day=day, _anchor=anchor)


@pages.post("/for-in-alla")
@requires(WRITE_MINUTES)
def apply_all(day: date) -> ViewResponse:
    """Put every applicable change from Word into its §."""
    meeting = get_meeting_for_minutes(day, WRITE_MINUTES)
    form = Form()
    last_id = request.form.get("last_id", 0, type=int)  # the last comment that the page showed; later ones are skipped
    result = form.run_for_result(word_files.apply_edits, actor=require_actor(), meeting=meeting, last_id=last_id)
    form.flash_errors()
    if result and result.applied:
        flash(pluralize(result.applied, "En ändring är införd.", "ändringar är införda."), "success")
    if result and result.skipped:
        count = pluralize(result.skipped, "En ändring", "ändringar")
        flash(f"{count} fördes inte in, eftersom texten redan har ändrats. Se de öppna kommentarerna.", "warning")
    return redirect_to("review.draft", day=day)


@pages.get("/kommentar/<int:comment_id>/falt")
@requires(WRITE_MINUTES)
def open_field(day: date, comment_id: int) -> ViewResponse:
    """Redirect to the page where a change from Word is made by hand, or where locked minutes are unlocked first."""
    meeting, comment = _get_comment(day, comment_id)
    facts = minutes.load_minutes(db.session(), meeting.id)
    if not facts.writable:
        return redirect_to("signing.attestation", day=day)
    if comment.edit and comment.edit.target is Target.ATTENDANCE:
        return redirect_to("minutes.attendance", day=day)
    if paragraph := facts.paragraph(comment.paragraph_id or 0):
        return redirect_to("minutes.edit", day=day, oppen=paragraph.place, _anchor=f"rad-{paragraph.place}")
    return redirect_to("minutes.edit", day=day)
