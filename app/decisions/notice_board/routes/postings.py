"""The forms and actions for the notices about one meeting's minutes, and their proofs."""

from collections.abc import Callable
from datetime import date
from functools import partial
from typing import TYPE_CHECKING

from flask import render_template
from wtforms import BooleanField, RadioField
from wtforms.validators import InputRequired

from app.decisions.after_meeting import routes as after_meeting
from app.decisions.notice_board import queries
from app.decisions.notice_board.models import Posting
from app.decisions.notice_board.routes import pages
from app.decisions.notice_board.services import postings, take_down
from app.kernel.core.actor import Permission, has_meeting_seat, is_auditor, is_office, permission
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import DateField, Form
from app.kernel.http.web import ViewResponse, download_stored, flash_and_redirect
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.policies import in_its_body

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import Meeting


# See where and how long a meeting's minutes are announced, and the proofs.
READ_POSTINGS = permission("publication.read", is_office, (has_meeting_seat, in_its_body), is_auditor)
# Register manual posting and removal, and repost a broken notice.
POST_NOTICES = permission("publication.post", is_office)


SHOWN, HIDDEN = "visades", "visades-inte"


class PostingForm(Form):
    """The day when the notice was put up on a physical board, or anew."""

    posted_on = DateField("Uppsatt den", "Ange den dag då anslaget sattes upp.")


class PostingDayForm(PostingForm):
    """The right day of a notice."""

    all_boards = BooleanField("Rätta alla tavlor som har samma dag")


class ShownForm(Form):
    """Whether a notice was shown while nobody noted it."""

    answer = RadioField(
        "Visades anslaget under den tiden?",
        [InputRequired("Svara på om anslaget visades.")],
        choices={SHOWN: "Ja, anslagstavlan gick att läsa", HIDDEN: "Nej, sätt upp anslaget på nytt i dag"},
    )


_ONE = "/<int:posting_id>"


def get_attested_meeting(day: date, needed: Permission) -> Meeting:
    """Return the meeting of a day; 404 until something of it is attested (rules O5, IMM)."""
    session = db.session()
    meeting = agenda_queries.get_meeting_on(session, day)
    authorize(needed, meeting)
    if not queries.list_attested_versions(session, meeting.id):
        raise NotFound
    return meeting


@pages.post("/tavla/<int:board_id>/paragraf/<int:paragraph_id>")
@pages.post("/tavla/<int:board_id>")
@requires(POST_NOTICES)
def put_up(day: date, board_id: int, paragraph_id: int | None = None) -> ViewResponse:
    """Register that the notice was put up on a physical board; of one § alone, or of the whole."""
    name = build_form_name(board_id, paragraph_id)
    form = PostingForm(prefix=f"{name}-")
    service = partial(
        postings.register_postings, board_ids=[board_id], posted_on=form.posted_on.data, paragraph_id=paragraph_id
    )
    return _run_action(day, form, name, service, "Anslaget är registrerat.")


@pages.post("/tavla/<int:board_id>/paragraf/<int:paragraph_id>/skicka")
@pages.post("/tavla/<int:board_id>/skicka")
@requires(POST_NOTICES)
def send_to_registrar(day: date, board_id: int, paragraph_id: int | None = None) -> ViewResponse:
    """Send the notice to the registrar who posts on a member's board (rule F7)."""
    service = partial(postings.send_to_registrar, board_id=board_id, paragraph_id=paragraph_id)
    message = "Anslaget skickas till registratorn."
    return _run_action(day, Form(), f"skicka-{board_id}", service, message)


def build_form_name(board_id: int | str, paragraph_id: int | None) -> str:
    return f"tavla-{board_id}" + (f"-paragraf-{paragraph_id}" if paragraph_id else "")


@pages.post(f"{_ONE}/pa-nytt")
@requires(POST_NOTICES)
def put_up_anew(day: date, posting_id: int) -> ViewResponse:
    """Repost a broken notice, which starts a new appeal period."""
    form = PostingForm(prefix=f"anslag-{posting_id}-")
    service = partial(postings.repost_notice, posting_id=posting_id, posted_on=form.posted_on.data)
    message = "Anslaget är uppsatt på nytt, med en ny överklagandetid."
    return _run_action(day, form, f"anslag-{posting_id}", service, message)


@pages.post(f"{_ONE}/ratta")
@requires(POST_NOTICES)
def correct_day(day: date, posting_id: int) -> ViewResponse:
    """Correct the day when a notice was put up."""
    form = PostingDayForm(prefix=f"ratta-{posting_id}-")
    service = partial(postings.correct_posting_day, posting_id=posting_id, **form.service_kwargs)
    return _run_action(
        day, form, f"ratta-{posting_id}", service, "Dagen är rättad. Läs under Anslag vad som nu gäller."
    )


@pages.post(f"{_ONE}/for-tidigt")
@requires(POST_NOTICES)
def announce_again(day: date, posting_id: int) -> ViewResponse:
    """Announce the minutes again, after this notice came down early."""
    service = partial(postings.announce_again, posting_id=posting_id)
    message = "Justeringen anslås på nytt. Den nya överklagandetiden räknas från det sista anslaget."
    return _run_action(day, Form(), f"for-tidigt-{posting_id}", service, message)


@pages.post(f"{_ONE}/visades")
@requires(POST_NOTICES)
def was_shown(day: date, posting_id: int) -> ViewResponse:
    """Take the office's answer to whether a notice was shown all the time (rule K20)."""
    form = ShownForm(prefix=f"visades-{posting_id}-")
    was_displayed = form.answer.data == SHOWN
    service = partial(take_down.resolve_display_gaps, posting_id=posting_id, was_displayed=was_displayed)
    message = (
        "Det är registrerat att anslaget visades. Överklagandetiden gäller."
        if was_displayed
        else "Anslaget är uppsatt på nytt, med en ny överklagandetid."
    )
    return _run_action(day, form, f"visades-{posting_id}", service, message)


@pages.post(f"{_ONE}/uppe-hela-tiden")
@requires(POST_NOTICES)
def stayed_up(day: date, posting_id: int) -> ViewResponse:
    """Confirm that the notices of the same minutes as this one were up throughout the appeal period."""
    service = partial(take_down.confirm_stayed_up, posting_id=posting_id)
    return _run_action(day, Form(), f"uppe-{posting_id}", service, "Det är bekräftat att anslagen har varit uppe.")


@pages.post(f"{_ONE}/brutet")
@requires(POST_NOTICES)
def broken(day: date, posting_id: int) -> ViewResponse:
    """Mark a notice as not displayed for the whole period."""
    service = partial(postings.mark_broken, posting_id=posting_id)
    message = "Det är registrerat. Sätt upp anslaget på nytt."
    return _run_action(day, Form(), f"brutet-{posting_id}", service, message)


def _run_action(day: date, form: Form, form_name: str, service: Callable[..., object], message: str) -> ViewResponse:
    """Run a service for a form on the page; redirect, or show the page again with errors."""
    meeting = get_attested_meeting(day, POST_NOTICES)
    if form.validate_on_submit() and form.run_service(service, actor=require_actor(), meeting_id=meeting.id):
        return flash_and_redirect(message, "after.index", day=day)
    return after_meeting.render_page(meeting, refused={form_name: form})


@pages.get(f"{_ONE}/bevis")
@requires(READ_POSTINGS)
def proof(day: date, posting_id: int) -> ViewResponse:
    """Show the proof of posting that names this notice."""
    return _render_proof(day, posting_id, "proof")


@pages.get(f"{_ONE}/anslagstid")
@requires(READ_POSTINGS)
def closing(day: date, posting_id: int) -> ViewResponse:
    """Show an earlier release's proof of how long the notice was up on one board."""
    return _render_proof(day, posting_id, "closing_proof")


@pages.get(f"{_ONE}/bevis.docx")
@requires(READ_POSTINGS)
def proof_file(day: date, posting_id: int) -> ViewResponse:
    """Download the stored proof of posting."""
    return download_stored(_get_proof_or_404(day, posting_id, "proof")[2])


@pages.get(f"{_ONE}/anslagstid.docx")
@requires(READ_POSTINGS)
def closing_file(day: date, posting_id: int) -> ViewResponse:
    """Download the stored proof of how long the notice was up."""
    return download_stored(_get_proof_or_404(day, posting_id, "closing_proof")[2])


def _render_proof(day: date, posting_id: int, attribute: str) -> ViewResponse:
    meeting, posting, file = _get_proof_or_404(day, posting_id, attribute)
    context = {"meeting": meeting, "posting": posting, "d": file.data, "closing": attribute != "proof"}
    period = queries.get_appeal_period(db.session(), posting.minutes_version_id)
    appeal_until = period.day_on_notice(posting.last_day, reachable=True)
    return render_template("decisions/notice_board/proof.html", appeal_until=appeal_until, **context)


def _get_proof_or_404(day: date, posting_id: int, attribute: str) -> tuple[Meeting, Posting, FileVersion]:
    meeting = get_attested_meeting(day, READ_POSTINGS)
    posting = queries.get_posting(db.session(), meeting_id=meeting.id, posting_id=posting_id)
    return meeting, posting, db.or_404(getattr(posting, attribute))
