"""The page where the chair reads and comments on the minutes before they are locked."""

from datetime import date
from typing import TYPE_CHECKING, cast

from flask import flash, redirect, render_template, request, url_for

from app.association.accounts.services.send_check import check_before_send
from app.kernel.core.actor import Actor, permission
from app.kernel.core.errors import NotFound
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse, flash_and_redirect, redirect_to, sanitize_redirect_url
from app.kernel.text.swedish import join_words
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.policies import READ_MINUTES, WRITE_MINUTES
from app.meetings.minutes.routes import get_meeting_for_minutes
from app.meetings.minutes.services.access import build_current_context
from app.meetings.review import queries
from app.meetings.review.domain.draft_changes import FRONT, FRONT_WORDS
from app.meetings.review.forms import CommentForm
from app.meetings.review.routes import Beside, pages
from app.meetings.review.services import drafts

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def was_sent_the_draft(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the actor got meeting ``obj``'s draft; without a meeting, if signed in."""
    if actor is None or obj is None:
        return actor is not None
    meeting_id = getattr(obj, "id", 0)
    return queries.find_draft_request(db.session(), meeting_id, actor.person_id) is not None


# Read and comment on the draft: its writers, and a chair who has been sent it.
REVIEW_DRAFT = permission("review.draft", *WRITE_MINUTES.grants, was_sent_the_draft)


def _get_meeting(day: date) -> Meeting:
    """Return the day's meeting; 404 if the user may not review its draft (rule O5)."""
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    if not require_actor().may(REVIEW_DRAFT, meeting):
        raise NotFound
    return meeting


@pages.get("/utkast")
@requires(REVIEW_DRAFT)
def draft(day: date) -> ViewResponse:
    """Show the draft minutes for comments; redirect to the signing once they are frozen."""
    meeting = _get_meeting(day)
    if minutes.find_current_version(db.session(), meeting.id) is not None:
        return redirect_to("signing.attestation", day=day)
    return _render_draft_page(meeting)


@pages.post("/utkast/skicka")
@requires(WRITE_MINUTES)
def send_draft(day: date) -> ViewResponse:
    """E-mail the chairs a link to the draft, and warn if it may not reach them."""
    meeting, form = get_meeting_for_minutes(day, WRITE_MINUTES), Form()
    names = form.run_for_result(drafts.send_draft, actor=require_actor(), meeting=meeting)
    form.flash_errors()
    if names and not settings().smtp_host:
        flash(f"Hämta utkastet som Word och skicka det själv till {join_words(names)}.", "info")
    elif names:
        flash(f"Utkastet är skickat till {join_words(names)}.", "success")
    target = sanitize_redirect_url(request.form.get("next"), url_for("review.draft", day=day))
    return cast("ViewResponse", redirect(target, 303))


@pages.post("/utkast/kommentera")
@requires(REVIEW_DRAFT)
def comment_on_draft(day: date) -> ViewResponse:
    """Comment on the draft; the form names its § by id, since a draft's numbers change."""
    meeting, form = _get_meeting(day), CommentForm()
    if (paragraph_id := form.place_number) is None:
        raise NotFound
    if form.validate_on_submit() and form.run_service(
        drafts.comment_on_draft,
        actor=require_actor(),
        meeting=meeting,
        paragraph_id=paragraph_id or None,
        text=form.text.data or "",
    ):
        paragraph = minutes.load_minutes(db.session(), meeting.id).paragraph(paragraph_id)
        anchor = f"granska-{paragraph.number if paragraph else FRONT}"
        return flash_and_redirect("Kommentaren är sparad.", "review.draft", day=day, _anchor=anchor)
    return _render_draft_page(meeting, form)


@pages.post("/utkast/kommentar/<int:comment_id>/ta-bort")
@requires(REVIEW_DRAFT)
def remove_comment(day: date, comment_id: int) -> ViewResponse:
    """Remove one's own comment on the draft."""
    meeting = _get_meeting(day)
    with db.transaction() as session:
        drafts.remove_comment(session, actor=require_actor(), meeting=meeting, comment_id=comment_id)
    return flash_and_redirect("Kommentaren är borttagen.", "review.draft", day=day)


@pages.post("/utkast/klar")
@requires(REVIEW_DRAFT)
def finish_reading(day: date) -> ViewResponse:
    """Notify the draft's sender that the user has finished reading it."""
    form = Form()
    if form.run_service(drafts.finish_reading, actor=require_actor(), meeting=_get_meeting(day)):
        flash("Sekreteraren får veta att du har läst klart.", "success")
    form.flash_errors()
    return redirect_to("review.draft", day=day)


def _render_draft_page(meeting: Meeting, refused: CommentForm | None = None) -> ViewResponse:
    session, actor = db.session(), require_actor()
    facts = minutes.load_minutes(session, meeting.id)
    comments = queries.list_meeting_comments(session, meeting.id)
    places = {
        0: (FRONT, FRONT_WORDS),
        **{paragraph.id: (paragraph.number, paragraph.label) for paragraph in facts.paragraphs},
    }
    # What was typed about a § that has gone meanwhile comes back at the front page.
    refused_at = refused and (refused.place_number if refused.place_number in places else 0)
    beside = {}
    for paragraph_id, (number, label) in places.items():
        form = refused if refused and refused_at == paragraph_id else CommentForm(formdata=None)
        beside[number] = Beside(
            place=number,
            label=label,
            comments=tuple(row for row in comments if (row.paragraph_id or 0) == paragraph_id),
            changes=(),
            new=False,
            form=form.bind_to_place(paragraph_id, label),
        )
    requests = queries.list_draft_requests(session, meeting.id)
    chair_ids = {chair.person_id for chair in drafts.list_chairs(facts)}
    may_write = actor.may(WRITE_MINUTES, meeting)
    may_send = may_write and actor.person_id not in chair_ids
    page = render_template(
        "meetings/review/draft.html",
        applicable_ids=[row.id for row in comments if row.is_applicable],
        removable_ids={row.id for row in comments if row.is_removable_by(actor.person_id)},
        meeting=meeting,
        inside=actor.may(READ_MEETINGS, meeting),
        d=build_current_context(session, facts),
        beside_template="meetings/review/_beside.html",
        beside=beside,
        comment_url=url_for("review.comment_on_draft", day=meeting.day),
        writes=may_write,
        is_locked=False,
        may_fetch=actor.may(READ_MINUTES, meeting),
        requests=requests,
        own_request=next((row for row in requests if row.person_id == actor.person_id), None),
        send_check=check_before_send(session, chair_ids, with_entry_links=True) if may_send else None,
        invalid_form=refused,
    )
    return page, 422 if refused else 200
