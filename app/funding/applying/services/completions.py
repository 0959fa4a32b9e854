"""Request a completion from the applicant, withdraw the request, or receive the answer."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import RecordDirection
from app.association.reminders.services import arrivals
from app.documents.files import services as files
from app.documents.kinds import KOMPLETTERING
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import call_form
from app.funding.applications.domain.answer_diff import compare_answers
from app.funding.applications.domain.error_messages import FormProblem
from app.funding.applications.domain.states import CompletionEvent, CompletionState
from app.funding.applications.models import Application, CompletionPoint, CompletionRequest, Submission
from app.funding.applications.notifications import build_application_url, get_screening_place
from app.funding.applications.services import (
    advance_request,
    record_audit,
    register_in_case,
    require_no_personal_numbers,
)
from app.funding.applying import queries
from app.funding.applying.documents import build_completion_context
from app.funding.applying.domain import completions
from app.funding.applying.services.drafts import sync_summary_columns
from app.funding.applying.services.submissions import check_answers, create_submission, register_submission
from app.funding.preparation.services.opinions.change_notices import tell_of_completion
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.mail.templates import render_email
from app.kernel.text.rich.stored_text import spell_out_links
from app.kernel.text.swedish import format_day, pluralize

_record_audit = audit_log.Recorder("completion")
_OTHER_PAGE = "Ändra tillbaka, eller be kansliet om en ny begäran som också gäller den delen."


def restore_last_submission(session: Session, *, actor: Actor | None, completion: CompletionRequest) -> None:
    """Reset answers and attachments to the last submission, logging the discarded text.

    Without this, half-written answers would go on to the groups and the board unsent.
    """
    application = completion.application
    submitted = application_queries.list_submissions(session, application.id)[0]
    submitted_content = submitted.content
    current_answers = application_queries.get_answers(session, application.id)
    unsent_changes = compare_answers(application.form, submitted_content["sections"], current_answers)
    # An idea that was to become an application gets its original form back.
    application.form_version, application.own_form = submitted.form_version, submitted.own_form
    replaced_texts = [
        [f"{page.title}, {field_change.label}", field_change.after]
        for page in unsent_changes
        for field_change in page.fields
    ]
    for point in completion.points:
        row = application_queries.find_section_row(session, application.id, point.key)
        if row is not None:
            row.content = submitted_content["sections"].get(point.key) or {}
    files_changed = _restore_attachments(session, application, submitted_content["files"])
    if replaced_texts or files_changed:
        log_text = "lät ansökan vara som den var inskickad; det som inte skickats sparas här"
        record_audit(session, actor, application, "restored", log_text, replaced=replaced_texts)


def _restore_attachments(
    session: Session, application: Application, submitted_files: Iterable[Mapping[str, str]]
) -> bool:
    """Reset the attachments to those submitted; return whether any changed."""
    submitted_hashes = {file_entry["sha256"] for file_entry in submitted_files}
    ever_attached = application_queries.list_all_attachments(session, application.id)
    attached = [file for file in ever_attached if file.removed_at is None]
    added = [file for file in attached if file.file_version.sha256 not in submitted_hashes]
    missing_hashes = submitted_hashes - {file.file_version.sha256 for file in attached}
    # The same file may have been removed and added more than once; restore its latest row.
    to_restore = {file.file_version.sha256: file for file in ever_attached}
    to_restore = {
        sha256: file for sha256, file in to_restore.items() if sha256 in missing_hashes and not file.detachment
    }
    for file in added:
        file.removed_at = clock.now()
    for file in to_restore.values():
        file.removed_at = None
    session.flush()
    files.files_detached(session, None, [file.file_version_id for file in added])
    return bool(added or to_restore)


def request_completion(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    points: Sequence[tuple[str, str]],
    due_on: date,
    message: str = "",
    after_idea: bool = False,
) -> CompletionRequest:
    """Create a request for completion, register it as outgoing (rule O2) and e-mail it.

    ``points`` are pairs of a page's key and what is missing there and why; only those pages can
    be written until the answer has come.

    Raises:
        DomainError: on ``points`` or ``due_on``; ``completion.not_now``, ``.already_open``.
    """
    application = application_queries.get_application_for_update(session, application_id)
    completions.validate_request(
        form=application.form, state=application.state, points=points, due_on=due_on, today=clock.today()
    )
    text = "\n\n".join(map(spell_out_links, [*(text for _, text in points), message]))
    check_typed_text(session, application, points=text)
    earlier = application_queries.list_completion_requests(session, application.id)
    if any(earlier_request.state is CompletionState.OPEN for earlier_request in earlier):
        raise DomainError("completion.already_open")
    completion = CompletionRequest(
        application=application,
        number=len(earlier) + 1,
        due_on=due_on,
        message=message.strip(),
        sent_at=clock.now(),
        sent_by=actor.name,
        before_number=queries.get_last_submission_number(session, application.id),
        points=[
            CompletionPoint(position=position, key=key, text=text.strip())
            for position, (key, text) in enumerate(points, start=1)
        ],
    )
    session.add(completion)
    session.flush()
    _send_request(session, actor, completion, after_idea=after_idea)
    parts_text = pluralize(len(points), "en del", "delar")
    log_text = f"begärde komplettering av {parts_text} senast {due_on.isoformat()}"
    text_by_key = {point.key: point.text for point in completion.points}
    _record_audit(session, actor, completion, "request", log_text, number=completion.number, points=text_by_key)
    return completion


def request_full_application(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    form: call_form.TailoredForm,
    due_on: date,
    message: str = "",
) -> CompletionRequest:
    """Switch an idea to a full form and send a completion request for all its pages.

    The case and the answers are kept.

    Raises:
        DomainError: ``completion.no_idea``, and what :func:`request_completion` refuses.
    """
    application = application_queries.get_application_for_update(session, application_id)
    if application.form.start is not call_form.FormPreset.IDEA:
        raise DomainError("completion.no_idea")
    application.form_version, application.own_form = form.version, call_form.serialize_form(form)
    points = [(page.key, page.lead) for page in call_form.list_sections(form)]
    attachments_text = "\n".join(
        f"Lägg till bilagan ”{attachment.label}”." for attachment in call_form.list_requested_attachments(form)
    )
    points.append((call_form.FILES, attachments_text or "Lägg till de bilagor som ni vill skicka med."))
    return request_completion(
        session,
        actor=actor,
        application_id=application_id,
        points=points,
        due_on=due_on,
        message=message,
        after_idea=True,
    )


def _send_request(session: Session, actor: Actor, completion: CompletionRequest, *, after_idea: bool) -> None:
    """Write the request in Word, register it and mail it."""
    application, due_on = completion.application, completion.due_on.isoformat()
    context = build_completion_context(session, application, completion)
    file = completion.file_version = files.render_and_store(
        session,
        KOMPLETTERING,
        context,
        KOMPLETTERING.properties(context, completion.sent_at),
        actor=actor,
        filename=(f"Begäran om komplettering {context['dnr'].replace('/', '-')} {completion.number}.docx"),
        title=f"Begäran om komplettering {completion.number}, {application.name}",
    )
    content = f"Begäran om komplettering, svar senast {due_on}"
    register_in_case(session, actor, application, RecordDirection.OUT, content, [file.id])
    attachments = notifications.screen_attachment(session, application, file)
    if after_idea:
        email = render_email(
            "funding/applying/email/full_application_request.txt",
            application=application,
            request=build_email_content(completion),
            attachments=attachments,
        )
    else:
        email = render_email(
            "funding/applying/email/completion_request.txt",
            application=application,
            request=build_email_content(completion),
            lead_in=completions.format_lead_in(format_day(completion.due_on)),
            attachments=attachments,
        )
    notifications.queue_emails(session, application, email, attachments=attachments)


def build_email_content(completion: CompletionRequest) -> completions.CompletionEmail:
    """Build the content for a request's e-mails, with an absolute link to it."""
    title_by_key = completions.map_all_section_titles(completion.application.form_version)
    return completions.CompletionEmail(
        due_on=completion.due_on,
        points=[(title_by_key[point.key], spell_out_links(point.text)) for point in completion.points],
        message=spell_out_links(completion.message),
        link=build_application_url(completion.application, f"/komplettering/{completion.number}"),
    )


def withdraw_request(session: Session, *, actor: Actor | None, application_id: int, number: int) -> CompletionRequest:
    """Withdraw a completion request, discard unsent edits and e-mail the applicant.

    Raises:
        NotFound: when there is no such request.
        DomainError: when it has been answered or withdrawn already.
    """
    application = application_queries.get_application_for_update(session, application_id)
    completion = queries.get_completion_request(session, application_id, number)
    log_text = "återkallade begäran om komplettering"
    advance_request(session, actor, completion, CompletionEvent.WITHDRAW, log_text)
    restore_last_submission(session, actor=actor, completion=completion)
    email = render_email("funding/applying/email/completion_withdrawn.txt", application=application)
    notifications.queue_emails(session, application, email)
    return completion


def move_due_date(session: Session, *, actor: Actor, application_id: int, number: int, due_on: date) -> None:
    """Give an open request another last day, register that and e-mail the applicant.

    Raises:
        DomainError: ``completion.none_open``; on ``due_on`` for a day that has passed.
    """
    application = application_queries.get_application_for_update(session, application_id)
    completion = queries.get_completion_request(session, application_id, number)
    if completion.state is not CompletionState.OPEN:
        raise DomainError("completion.none_open")
    if due_on == completion.due_on:
        return
    if due_on < clock.today():
        raise DomainError("question.day_over", field="due_on", day=due_on)
    earlier_day = completion.due_on
    completion.due_on = due_on
    _record_audit(session, actor, completion, "move", f"flyttade sista dagen för svar från {earlier_day} till {due_on}")
    content = f"Ny sista dag för komplettering: {due_on}"
    register_in_case(session, actor, application, RecordDirection.OUT, content)
    email = render_email(
        "funding/applying/email/completion_moved.txt",
        application=application,
        earlier_day=earlier_day,
        last_day=due_on,
        link=build_application_url(application, f"/komplettering/{number}"),
    )
    notifications.queue_emails(session, application, email)


def submit_completion(session: Session, *, actor: Actor, application_id: int, text: str = "") -> CompletionRequest:
    """Answer the open request with a new, registered submission; e-mail both sides.

    ``text`` is the applicant's free-text reply; it may be the whole answer.

    Raises:
        DomainError: ``completion.none_open``, ``.still_missing`` when something that must be
            there is missing in the pages that were asked about, ``.nothing_changed`` without
            words either; on ``text`` for a personnummer.
    """
    text = text.strip()
    application = application_queries.get_application_for_update(session, application_id)
    completion = application_queries.find_open_completion_request(session, application_id)
    if completion is None:
        raise DomainError("completion.none_open")
    changed_pages = list_changed_page_keys(session, application, completion)
    if (changed_pages or not text) and list_remaining_problems(session, application, completion):
        raise DomainError("completion.still_missing")
    if not changed_pages and not text:
        raise DomainError("completion.nothing_changed")
    require_no_personal_numbers(session, get_screening_place(application), services.IN_ANSWERS, text=text)
    submission = close_with_answer(session, actor, completion, text)
    content = f"Komplettering av ansökan, version {submission.number}"
    title, sources = "Svar på begäran om komplettering", [(completion, "answer_text")]
    reply_file_ids = [services.store_text_file(session, actor, title, text, sources).id] if text else []
    register_submission(session, actor, application, submission, content, extra_file_ids=reply_file_ids)
    tell_of_answer(session, actor, application, submission)
    return completion


def close_with_answer(
    session: Session, actor: Actor, completion: CompletionRequest, text: str, **notes: object
) -> Submission:
    """Make the application as it stands the next version, and the answer to the request."""
    application = completion.application
    submission = create_submission(session, actor=actor, application=application, **notes)
    for point in completion.points:
        sync_summary_columns(session, application, point.key, submission.content["sections"].get(point.key) or {})
    completion.answered_at, completion.answer_number = submission.submitted_at, submission.number
    completion.answer_text = text
    log_text = f"kompletterade ansökan, version {submission.number}"
    advance_request(session, actor, completion, CompletionEvent.ANSWER, log_text)
    return submission


def tell_of_answer(session: Session, actor: Actor, application: Application, submission: Submission) -> None:
    email = render_email(
        "funding/applying/email/completion_receipt.txt", application=application, submission=submission
    )
    notifications.queue_emails(session, application, email)
    tell_of_completion(session, application)
    log_text = f"Komplettering av ansökan {application.name}"
    services.notify_office(session, actor, application, log_text, f"/skillnad/{submission.number}")


def list_remaining_problems(
    session: Session, application: Application, completion: CompletionRequest
) -> tuple[FormProblem, ...]:
    """Return the blocking problems on the requested pages, and those that the answer causes on other pages."""
    requested_keys = {point.key for point in completion.points}
    before = queries.get_submission(session, application.id, completion.before_number).content["sections"]
    known = {(each.section, each.field, each.code) for each in check_answers(session, application, before).blockers}
    return tuple(
        problem if problem.section in requested_keys else replace(problem, text=f"{problem.text} {_OTHER_PAGE}")
        for problem in check_answers(session, application).blockers
        if problem.section in requested_keys or (problem.section, problem.field, problem.code) not in known
    )


def list_changed_page_keys(session: Session, application: Application, completion: CompletionRequest) -> frozenset[str]:
    """Return the keys of the changed requested pages, plus "files" if those changed."""
    before = queries.get_submission(session, application.id, completion.before_number).content
    current_answers = application_queries.get_answers(session, application.id)
    attachments = application_queries.list_all_attachments(session, application.id)
    detached = {row.file_version.sha256 for row in attachments if row.detachment}  # no change of the applicant's
    submitted_hashes = [entry["sha256"] for entry in before["files"] if entry["sha256"] not in detached]
    current_hashes = [
        attachment.file_version.sha256 for attachment in application_queries.list_attachments(session, application.id)
    ]
    requested_keys = {point.key for point in completion.points}
    changed = {key for key in requested_keys if (before["sections"].get(key) or {}) != (current_answers.get(key) or {})}
    # An attachment may be what was asked for on any page.
    return frozenset(changed | ({call_form.FILES} if current_hashes != submitted_hashes else set()))


def mark_read(session: Session, *, actor: Actor, application_id: int, number: int) -> CompletionRequest:
    """Record that the office has reviewed a completion's changes.

    Raises:
        NotFound: when there is no such request.
        DomainError: ``completion.not_answered``.
    """
    completion = queries.get_completion_request(session, application_id, number)
    if completion.state is not CompletionState.ANSWERED:
        raise DomainError("completion.not_answered")
    if completion.read_at is None:
        completion.read_at = clock.now()
        _record_audit(session, actor, completion, "read", "granskade kompletteringen")
        path = notifications.build_application_path(completion.application, f"/skillnad/{completion.answer_number}")
        arrivals.forget_arrivals(session, actor=actor, path=path)
    return completion
