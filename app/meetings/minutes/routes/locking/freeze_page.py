"""The page that locks (freezes) the minutes for signing. It previews them, with notes to answer in the margin."""

from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.accounts.services.send_check import check_before_send
from app.association.organisation.queries.settings import get_charter
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes import policies, queries, routes
from app.meetings.minutes.documents import compute_attestation_dates
from app.meetings.minutes.domain.facts import WRITING_STATES, MinutesFacts
from app.meetings.minutes.domain.lifecycle.adjournment_days import warn_of_times
from app.meetings.minutes.domain.locking.freeze_checks import filter_blocking
from app.meetings.minutes.domain.locking.unconfirmed_defaults import with_closing
from app.meetings.minutes.domain.signatures.signers import SignerFacts, format_signed_spans, list_signers
from app.meetings.minutes.domain.terms import FixLocation
from app.meetings.minutes.forms import CloseAndFreezeForm, FreezeClosedForm, FreezeForm
from app.meetings.minutes.routes.locking import margin_notes
from app.meetings.minutes.services import access
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.locking.close_and_freeze import close_and_freeze, correct_opening
from app.meetings.minutes.services.paragraphs.paragraph_edits import dismiss_unsaved_text
from app.meetings.review import queries as review

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


@routes.pages.get("/<day:day>/las")
@requires(policies.FREEZE_MINUTES)
def freeze(day: date) -> ViewResponse:
    """Show the minutes as they would be locked, with their notes."""
    meeting = routes.get_meeting_for_minutes(day, policies.FREEZE_MINUTES)
    if meeting.state not in WRITING_STATES and queries.find_current_version(db.session(), meeting.id) is not None:
        return redirect_to("signing.attestation", day=day)  # they are already locked
    return _render_freeze_page(meeting, _build_freeze_form(meeting))


@routes.pages.post("/<day:day>/las")
@requires(policies.FREEZE_MINUTES)
def do_freeze(day: date) -> ViewResponse:
    """Freeze the minutes, closing a meeting still in session; safe to submit twice."""
    meeting = routes.get_meeting_for_minutes(day, policies.FREEZE_MINUTES)
    form = _build_freeze_form(meeting)
    service = close_and_freeze if isinstance(form, CloseAndFreezeForm) else minutes_lock.freeze_minutes

    def freeze_if_answered(session: Session, **arguments: Any) -> None:
        margin_notes.require_answers(session, meeting_id=meeting.id)
        service(session, **arguments)

    if form.run_on_submit(freeze_if_answered, meeting=meeting):
        is_transcript = isinstance(form, FreezeClosedForm) and form.is_transcript.data
        message = "Avskriften är låst." if is_transcript else "Protokollet är låst och kan justeras."
        return flash_and_redirect(message, "signing.attestation", day=day)
    if isinstance(form, CloseAndFreezeForm) and form.opened_at.raw_data and form.opened_at.data and not form.errors:
        # The lock was refused. Save the corrected opening time anyway, since fixing the problems may depend on it.
        form.run_service(correct_opening, actor=require_actor(), meeting=meeting, opened_at=form.opened_at.data)
    return _render_freeze_page(meeting, form)


@routes.pages.post("/<day:day>/osparat/<int:number>")
@requires(policies.FREEZE_MINUTES)
def dismiss_unsaved(day: date, number: int) -> ViewResponse:
    """Discard a text that could not be saved and is no longer needed."""
    meeting = routes.get_meeting_for_minutes(day, policies.FREEZE_MINUTES)
    routes.run_in_transaction(dismiss_unsaved_text, meeting, unsaved_id=number)
    return flash_and_redirect("Texten är borttagen. Den finns kvar i händelserna.", "minutes.freeze", day=day)


def _build_freeze_form(meeting: Meeting) -> FreezeForm:
    """Return the freeze form; for a meeting in session it also asks for the closing time."""
    if meeting.state is not MeetingState.IN_SESSION:
        unlocked = queries.list_voided_versions(db.session(), meeting.id)
        return FreezeClosedForm(is_transcript=bool(unlocked) and unlocked[0].is_transcript)
    facts = queries.load_minutes(db.session(), meeting.id)
    return CloseAndFreezeForm(data=facts.suggest_closing(clock.local_now()))


def _render_freeze_page(meeting: Meeting, form: FreezeForm) -> ViewResponse:
    session = db.session()
    facts = queries.load_minutes(session, meeting.id)
    problems = [
        *minutes_lock.warn_of_earlier_meetings(session, facts),
        *minutes_lock.list_freezing_problems(session, facts),
    ]
    problems += minutes_lock.warn_of_seats(session, facts)
    if isinstance(form, CloseAndFreezeForm):  # this form asks for the closing time, so that is not a problem
        problems = [problem for problem in problems if problem.place is not FixLocation.CLOSING]
    is_blocked = bool(filter_blocking(problems))
    context = access.build_current_context(session, facts)
    # ``context`` is the data that the minutes are printed from. Its hash lets only the previewed text be locked.
    form.version.data = minutes_lock.hash_context(context)
    closing_notes = []
    if isinstance(form, CloseAndFreezeForm) and facts.paragraphs:
        # The meeting is still in session, so preview the minutes as closed at the time in the form.
        has_closing_time = form.closed_at.data is not None and not form.errors
        closed = with_closing(facts, form.closed_at.data, form.closed_on.data) if has_closing_time else facts
        context = access.build_current_context(session, closed)
        # A one-click confirmation closes the meeting. It is offered only if nothing else needs attention first.
        can_confirm = has_closing_time and not (form.opened_at.data or facts.lacks_quorum)
        closing_notes.append(margin_notes.build_closing_note(facts, closed, can_confirm=can_confirm))
        problems += [problem for problem in warn_of_times(closed) if problem not in problems]
    signers = list_signers(facts)
    return form.render(
        "meetings/minutes/freeze.html",
        meeting=meeting,
        facts=facts,
        d=context,
        notes=[*margin_notes.list_notes(session, facts, problems, facts.paragraphs), *closing_notes],
        subject=margin_notes.build_subject(facts),
        is_blocked=is_blocked,
        unsaved=queries.list_unsaved_texts(session, meeting.id),
        left_out=minutes_lock.list_texts_missing_from_word(session, facts, context),
        signers=[{"name": signer.name, "note": _describe_signer(facts, signer)} for signer in signers],
        dates=compute_attestation_dates(facts),
        open_comments=sum(map(len, review.open_comments_by_paragraph(session, meeting.id).values())),
        signs_on_paper=get_charter(session).signs_on_paper,
        send_check=check_before_send(session, (signer.person_id for signer in signers), with_entry_links=True),
    )


def _describe_signer(facts: MinutesFacts, signer: SignerFacts) -> str:
    spans = format_signed_spans(facts, signer)
    return f"{signer.title}, {spans}" if spans else signer.title
