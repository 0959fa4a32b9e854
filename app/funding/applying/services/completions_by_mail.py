"""An e-mail can be recorded as the answer to a request for completion.

Its text and files become attachments of the application. They stay the record's files, so a later mark, move or
erasure reaches them.
"""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain import RecordDirection
from app.association.saved_mail import services as saved_mail
from app.association.saved_mail.services.deeds import Deed, Post
from app.funding.applications import notifications
from app.funding.applications import queries as application_queries
from app.funding.applications.models import CompletionRequest
from app.funding.applications.policies import READ_APPLICATION
from app.funding.applications.services import register_in_case
from app.funding.applying import queries
from app.funding.applying.services import attachments, completions
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day, join_words

if TYPE_CHECKING:
    from app.association.register.models import Record

_HELP = "Texten och bilagorna läggs i ansökan, och sökanden får ett kvitto."


def list_deeds(session: Session, actor: Actor, post: Post) -> list[Deed]:
    """Offer the open request of the post's case, and those that its sender has been sent."""
    deeds = []
    for completion in queries.list_open_completion_requests(session):
        application = completion.application
        addresses = {person.email.lower() for person in notifications.list_recipients(session, application)}
        is_meant = application.case_id == post.case_id or addresses.intersection(post.addresses)
        if is_meant and actor.may(READ_APPLICATION, application_queries.load_access(session, application)):
            deeds += _offer(session, completion, post)
    return deeds


def _offer(session: Session, completion: CompletionRequest, post: Post) -> list[Deed]:
    """What has been changed in the form but not sent is neither submitted nor discarded without a choice."""
    application = completion.application
    label = f"Kompletteringen av {application.name}"
    choices = {"unchanged": (label, _HELP)}
    if completions.list_changed_page_keys(session, application, completion):
        choices = {
            "with": (f"{label}, med ändringarna i ansökan", f"{_HELP} Det som är ändrat men inte inskickat tas med."),
            "without": (f"{label}, utan ändringarna", f"{_HELP} Det som är ändrat men inte inskickat tas bort."),
        }
    return [
        Deed(
            f"completion:{completion.id}:{choice}",
            *words,
            application.case_id,
            partial(_record_answer, completion, post, choice),
        )
        for choice, words in choices.items()
    ]


def _record_answer(
    completion: CompletionRequest, post: Post, choice: str, session: Session, actor: Actor, record: Record
) -> str:
    application = application_queries.get_application_for_update(session, completion.application_id)
    if application_queries.find_open_completion_request(session, application.id) is not completion:
        raise DomainError("completion.none_open")
    if record.case_id != application.case_id:
        raise DomainError("completion.other_case", field="case_id")
    if choice != "with":
        completions.restore_last_submission(session, actor=actor, completion=completion)
    original = next((link.file_version for link in record.files if link.file_version.sha256 == post.sha256), None)
    usable, unusable = (
        saved_mail.unpack_letter(session, actor, record, original, post.letter.text) if original else ([], [])
    )
    if not usable:
        raise DomainError("completion.nothing_to_attach")
    held = {attachment.file_version_id for attachment in application_queries.list_attachments(session, application.id)}
    for file in usable:
        if file.id not in held:
            attachments.attach_from_record(session, actor, application, record, file)
    session.flush()
    if choice == "with" and completions.list_remaining_problems(session, application, completion):
        raise DomainError("completion.half_changed")
    text = f"Svaret kom med e-post den {format_day(record.dated)} och finns bland ansökans bilagor."
    submission = completions.close_with_answer(session, actor, completion, text)
    arrived_at = post.letter.received_at
    if arrived_at and arrived_at > completion.sent_at and clock.local_date(arrived_at) == record.dated:
        completion.answered_at = arrived_at
    content = f"Ansökan efter komplettering med e-post, version {submission.number}"
    register_in_case(session, actor, application, RecordDirection.INTERNAL, content, [submission.file_version_id])
    completions.tell_of_answer(session, actor, application, submission)
    left_out = join_words(file.filename for file in unusable)
    return "Kompletteringen är registrerad." + (
        f" {left_out} går inte att bifoga och finns bara i diariet." if left_out else ""
    )
