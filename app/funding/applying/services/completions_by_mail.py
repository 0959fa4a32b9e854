"""Record an incoming e-mail as the applicant's answer to a request for completion (komplettering), and undo that.

The e-mail's text and files become attachments of the application. They remain the files of the e-mail's record in the
register, so marking it as confidential, moving it or erasing it affects them too.

A ``FollowUp`` is an action that the office can choose when it registers an incoming e-mail.
"""

from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.records import RecordDirection
from app.association.register.services.readers import Exposure, Rows
from app.association.saved_mail import services as saved_mail
from app.association.saved_mail.services.follow_ups import FollowUp, IncomingEmail
from app.funding.applications import notifications
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import PENDING, CompletionEvent
from app.funding.applications.models import Application, ApplicationFile, CompletionRequest
from app.funding.applications.policies import READ_APPLICATION
from app.funding.applications.services import advance_request, register_in_case
from app.funding.applying import queries
from app.funding.applying.domain.completions import suggest_due_date
from app.funding.applying.services import attachments, completions, misfiled_attachments
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.mail.templates import render_email
from app.kernel.text.swedish import format_day, join_words

if TYPE_CHECKING:
    from app.association.register.models import Record

_HELP = "Texten och bilagorna läggs i ansökan, och sökanden får ett kvitto."


def list_follow_ups(session: Session, actor: Actor, incoming: IncomingEmail) -> list[FollowUp]:
    """List the open requests that an e-mail may answer: that of its case, and those that were sent to its sender."""
    follow_ups = []
    for completion in queries.list_open_completion_requests(session):
        application = completion.application
        addresses = {person.email.lower() for person in notifications.list_recipients(session, application)}
        is_match = application.case_id == incoming.case_id or addresses.intersection(incoming.addresses)
        if is_match and actor.may(READ_APPLICATION, application_queries.load_access(session, application)):
            follow_ups += _list_answer_options(session, completion, incoming)
    return follow_ups


def _list_answer_options(session: Session, completion: CompletionRequest, incoming: IncomingEmail) -> list[FollowUp]:
    """List the ways to record the answer. If the form has unsent changes, the office must keep or discard them."""
    application = completion.application
    label = f"Kompletteringen av {application.name}"
    choices = {"unchanged": (label, _HELP)}
    if completions.list_changed_page_keys(session, application, completion):
        choices = {
            "with": (f"{label}, med ändringarna i ansökan", f"{_HELP} Det som är ändrat men inte inskickat tas med."),
            "without": (f"{label}, utan ändringarna", f"{_HELP} Det som är ändrat men inte inskickat tas bort."),
        }
    return [
        FollowUp(
            key=f"completion:{completion.id}:{choice}",
            label=choice_label,
            help=help_text,
            case_id=application.case_id,
            run=partial(_record_answer, completion, incoming, choice),
        )
        for choice, (choice_label, help_text) in choices.items()
    ]


def _record_answer(
    completion: CompletionRequest, incoming: IncomingEmail, choice: str, session: Session, actor: Actor, record: Record
) -> str:
    """Attach the e-mail to the application and close the request. Return the message to show the office."""
    application = application_queries.get_application_for_update(session, completion.application_id)
    if application_queries.find_open_completion_request(session, application.id) is not completion:
        raise DomainError("completion.none_open")
    if record.case_id != application.case_id:
        raise DomainError("completion.other_case", field="case_id")
    keeps_changes = choice == "with"
    if not keeps_changes:  # discard any edits in the form that the applicant has not submitted
        completions.restore_last_submission(session, actor=actor, completion=completion)

    unusable_names = _attach_email(session, actor, application, record, incoming)
    if keeps_changes and completions.list_remaining_problems(session, application, completion):
        raise DomainError("completion.half_changed")

    text = f"Svaret kom med e-post den {format_day(record.dated)} och finns bland ansökans bilagor."
    submission = completions.close_with_answer(session, actor, completion, text)
    completion.is_answered_by_mail = True
    # Date the answer by the e-mail's arrival, if that is after the request and agrees with the registered day.
    arrived_at = incoming.letter.received_at
    if arrived_at and arrived_at > completion.sent_at and clock.local_date(arrived_at) == record.dated:
        completion.answered_at = arrived_at
    content = f"Ansökan efter komplettering med e-post, version {submission.number}"
    register_in_case(session, actor, application, RecordDirection.INTERNAL, content, [submission.file_version_id])
    completions.tell_of_answer(session, actor, application, submission)
    message = "Kompletteringen är registrerad."
    if left_out := join_words(unusable_names):
        message += f" {left_out} går inte att bifoga och finns bara i diariet."
    return message


def _attach_email(
    session: Session, actor: Actor, application: Application, record: Record, incoming: IncomingEmail
) -> list[str]:
    """Attach the e-mail's text and files to the application. Return the names of the files that cannot be attached."""
    original = next((link.file_version for link in record.files if link.file_version.sha256 == incoming.sha256), None)
    if original is None:
        raise DomainError("completion.nothing_to_attach")
    usable, unusable = saved_mail.unpack_letter(session, actor, record, original, incoming.letter.text)
    if not usable:
        raise DomainError("completion.nothing_to_attach")
    attached_ids = {row.file_version_id for row in application_queries.list_attachments(session, application.id)}
    for file in usable:
        if file.id not in attached_ids:
            attachments.attach_from_record(session, actor, application, record, file)
    session.flush()
    return [file.filename for file in unusable]


def can_reopen(session: Session, completion: CompletionRequest) -> bool:
    """Return whether this is the latest request on a pending application, and was answered by e-mail."""
    if not completion.is_answered_by_mail or completion.application.state not in PENDING:
        return False
    return completion.number == len(application_queries.list_completion_requests(session, completion.application_id))


def _load_checksums(session: Session, completion: CompletionRequest, version_number: int) -> set[str]:
    submission = queries.get_submission(session, completion.application_id, version_number)
    return {file["sha256"] for file in submission.content["files"]}


def _list_emailed_files(session: Session, completion: CompletionRequest) -> list[ApplicationFile]:
    """List the attachments that came by e-mail and are new in the version that answered the request."""
    before = _load_checksums(session, completion, completion.before_number)
    after = _load_checksums(session, completion, db.require(completion.answer_number))
    attached = application_queries.list_attachments(session, completion.application_id)
    return [
        row for row in attached if row.file_version.sha256 in after - before and misfiled_attachments.came_by_email(row)
    ]


def reopen_request(session: Session, *, actor: Actor, application_id: int, number: int) -> None:
    """Undo an answer by e-mail, and notify the applicant. Its version stays, but the e-mail's files are detached."""
    application = application_queries.get_application_for_update(session, application_id)
    completion = queries.get_completion_request(session, application_id, number)
    if not can_reopen(session, completion):
        raise DomainError("completion.cannot_reopen")
    for attachment in _list_emailed_files(session, completion):
        misfiled_attachments.set_detached(
            session, actor, application_id=application_id, file_id=attachment.id, detached=True
        )
    # ``before_number`` is the version that the request asks about, and ``answer_number`` the one that answered it.
    completion.before_number = db.require(completion.answer_number)
    completion.answer_number = completion.answered_at = completion.read_at = completion.is_answered_by_mail = None
    completion.answer_text = ""
    if completion.due_on <= clock.today():
        completion.due_on = suggest_due_date(clock.today())
    advance_request(session, actor, completion, CompletionEvent.REOPEN, "ångrade kompletteringen med e-post")
    content = f"Version {completion.before_number} var ingen komplettering, svar senast {completion.due_on}"
    register_in_case(session, actor, application, RecordDirection.OUT, content)
    email = render_email(
        "funding/applying/email/completion_reopened.txt",
        application=application,
        last_day=completion.due_on,
        link=notifications.build_application_url(application, f"/komplettering/{number}"),
    )
    notifications.queue_emails(session, application, email)


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List a warning for each completion that uses these files, for the pages that move a record or mark it secret."""
    file_ids = rows.get("file_version", ())
    return [
        Exposure(
            f"Kompletteringen av {application.title}",
            "Meddelandet är registrerat som svar på begäran. Var det fel väljer du Ångra kompletteringen där.",
            None,
            "applications.completion",
            {"application_id": application.id, "number": completion.number},
        )
        for application in queries.list_applications_with(session, (), file_ids)
        for completion in application_queries.list_completion_requests(session, application.id)
        if can_reopen(session, completion)
        if any(row.file_version_id in file_ids for row in _list_emailed_files(session, completion))
    ]
