"""Request a completion from the applicant, withdraw the request, or receive the answer."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.association.register.domain import RecordDirection
from app.documents.files import services as file_services
from app.documents.files import services as files
from app.documents.kinds import KOMPLETTERING
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import CompletionEvent, CompletionState, tailoring
from app.funding.applications.domain.differences import changed
from app.funding.applications.domain.refusals import Lack
from app.funding.applications.models import Application, CompletionPoint, CompletionRequest
from app.funding.applications.notifications import build_application_url, get_screening_place
from app.funding.applications.services import (
    advance_request,
    note,
    put_in_case,
    refuse_personal_numbers,
)
from app.funding.applying import queries
from app.funding.applying.documents import completion_context
from app.funding.applying.domain import completions
from app.funding.applying.services.drafts import write_head
from app.funding.applying.services.submissions import check, freeze, register_sending
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.mail.templating import render_email
from app.kernel.text.swedish import format_day, pluralize

_note = audit_log.Recorder("completion")


def restore(session: Session, *, actor: Actor, found: CompletionRequest) -> None:
    """Reset answers and attachments to the last submission, logging the discarded text.

    Without this, half-written answers would go on to the groups and the board unsent.
    """
    application = found.application
    submitted = queries.submission(session, application.id, found.before_number)
    sent = submitted.content
    now = application_queries.answers(session, application.id)
    written = changed(application.form, sent["sections"], now)
    # An idea that was to become an application gets its original form back.
    application.form_version, application.own_form = submitted.form_version, submitted.own_form
    texts = [[f"{page.title}, {one.label}", one.after] for page in written for one in page.fields]
    for point in found.points:
        row = application_queries.section_row(session, application.id, point.key)
        if row is not None:
            row.content = sent["sections"].get(point.key) or {}
    files = _put_back_files(session, application, sent["files"])
    if texts or files:
        sentence = "lät ansökan vara som den var inskickad; det som inte skickats sparas här"
        note(session, actor, application, "restored", sentence, replaced=texts)


def _put_back_files(
    session: Session, application: Application, sent: Iterable[Mapping[str, str]]
) -> bool:
    """Reset the attachments to those submitted; return whether any changed."""
    wanted = {one["sha256"] for one in sent}
    files = application_queries.every_file(session, application.id)
    attached = [file for file in files if file.removed_at is None]
    added = [file for file in attached if file.file_version.sha256 not in wanted]
    lost = wanted - {file.file_version.sha256 for file in attached}
    # The same file may have been removed and added more than once; restore its latest row.
    again = {file.file_version.sha256: file for file in files if file.file_version.sha256 in lost}
    for file in added:
        file.removed_at = clock.now()
    for file in again.values():
        file.removed_at = None
    session.flush()
    file_services.files_detached(session, None, [file.file_version_id for file in added])
    return bool(added or again)


def request(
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
    application = application_queries.application_for_update(session, application_id)
    completions.check_request(
        form=application.form,
        state=application.state,
        points=points,
        due_on=due_on,
        today=clock.today(),
    )
    text = "\n\n".join([*(text for _, text in points), message])
    refuse_personal_numbers(
        session, get_screening_place(application), services.IN_LETTER, points=text
    )
    earlier = application_queries.completion_requests(session, application.id)
    if any(one.state is CompletionState.OPEN for one in earlier):
        raise DomainError("completion.already_open")
    made = CompletionRequest(
        application=application,
        number=len(earlier) + 1,
        due_on=due_on,
        message=message.strip(),
        sent_at=clock.now(),
        sent_by=actor.name,
        before_number=queries.last_submission_number(session, application.id),
        points=[
            CompletionPoint(position=place, key=key, text=text.strip())
            for place, (key, text) in enumerate(points, start=1)
        ],
    )
    session.add(made)
    session.flush()
    _send(session, actor, made, after_idea=after_idea)
    parts = pluralize(len(points), "en del", "delar")
    sentence = f"begärde komplettering av {parts} senast {due_on.isoformat()}"
    asked = {point.key: point.text for point in made.points}
    _note(session, actor, made, "request", sentence, number=made.number, points=asked)
    return made


def ask_for_whole(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    form: tailoring.TailoredForm,
    due_on: date,
    message: str = "",
) -> CompletionRequest:
    """Turn an idea into an application in the same case, keeping its answers.

    Every page of ``form`` is requested as a completion.

    Raises:
        DomainError: ``completion.no_idea``, and what :func:`request` says no to.
    """
    application = application_queries.application_for_update(session, application_id)
    if application.form.start is not tailoring.Start.IDEA:
        raise DomainError("completion.no_idea")
    application.form_version, application.own_form = form.version, tailoring.stored(form)
    points = [(page.key, page.lead) for page in tailoring.sections(form)]
    wanted = "\n".join(f"Lägg till bilagan ”{one.label}”." for one in tailoring.attachments(form))
    points.append((tailoring.FILES, wanted or "Lägg till de bilagor som ni vill skicka med."))
    return request(
        session,
        actor=actor,
        application_id=application_id,
        points=points,
        due_on=due_on,
        message=message,
        after_idea=True,
    )


def _send(session: Session, actor: Actor, made: CompletionRequest, *, after_idea: bool) -> None:
    """Write the request in Word, register it and mail it."""
    application, due_on = made.application, made.due_on.isoformat()
    context = completion_context(session, application, made)
    file = made.file_version = files.render_and_store(
        session,
        KOMPLETTERING,
        context,
        KOMPLETTERING.properties(context, made.sent_at),
        actor=actor,
        filename=f"Begäran om komplettering {context['dnr'].replace('/', '-')} {made.number}.docx",
        title=f"Begäran om komplettering {made.number}, {application.name}",
    )
    content = f"Begäran om komplettering, svar senast {due_on}"
    put_in_case(session, actor, application, RecordDirection.OUT, content, [file.id])
    attachments = notifications.screen_attachment(session, application, file)
    if after_idea:
        email = render_email(
            "funding/applying/email/full_application_request.txt",
            application=application,
            request=letter_of(made),
            attachments=attachments,
        )
    else:
        email = render_email(
            "funding/applying/email/completion_request.txt",
            application=application,
            request=letter_of(made),
            lead_in=completions.lead_in(format_day(made.due_on)),
            attachments=attachments,
        )
    notifications.queue_emails(session, application, email, attachments=attachments)


def letter_of(made: CompletionRequest) -> completions.Letter:
    """Build the content for a request's e-mails, with an absolute link to it."""
    known = completions.every_title(made.application.form_version)
    return completions.Letter(
        due_on=made.due_on,
        points=[(known[point.key], point.text) for point in made.points],
        message=made.message,
        link=build_application_url(made.application, f"/komplettering/{made.number}"),
    )


def withdraw_request(
    session: Session, *, actor: Actor, application_id: int, number: int
) -> CompletionRequest:
    """Withdraw a request for completion, restore the last submission and notify.

    Raises:
        NotFound: when there is no such request.
        DomainError: when it has been answered or withdrawn already.
    """
    application = application_queries.application_for_update(session, application_id)
    found = queries.completion_request(session, application_id, number)
    sentence = "återkallade begäran om komplettering"
    advance_request(session, actor, found, CompletionEvent.WITHDRAW, sentence)
    restore(session, actor=actor, found=found)
    email = render_email("funding/applying/email/completion_withdrawn.txt", application=application)
    notifications.queue_emails(session, application, email)
    return found


def answer(
    session: Session, *, actor: Actor, application_id: int, text: str = ""
) -> CompletionRequest:
    """Answer the open request for completion with a new, registered submission.

    ``text`` is the applicant's free-text reply; it may be the whole answer.

    Raises:
        DomainError: ``completion.none_open``, ``.still_missing`` when something that must be
            there is missing in the pages that were asked about, ``.nothing_changed`` without
            words either; on ``text`` for a personnummer.
    """
    text = text.strip()
    application = application_queries.application_for_update(session, application_id)
    found = application_queries.open_request(session, application_id)
    if found is None:
        raise DomainError("completion.none_open")
    changes = changed_keys(session, application, found)
    if (changes or not text) and still_missing(session, application, found):
        raise DomainError("completion.still_missing")
    if not changes and not text:
        raise DomainError("completion.nothing_changed")
    refuse_personal_numbers(
        session, get_screening_place(application), services.IN_ANSWERS, text=text
    )
    made = freeze(session, actor=actor, application=application)
    for point in found.points:
        write_head(session, application, point.key, made.content["sections"].get(point.key) or {})
    found.answered_at, found.answer_number = made.submitted_at, made.number
    found.answer_text = text
    sentence = f"kompletterade ansökan, version {made.number}"
    advance_request(session, actor, found, CompletionEvent.ANSWER, sentence)
    content = f"Komplettering av ansökan, version {made.number}"
    words = (
        [services.keep_text(session, actor, "Svar på begäran om komplettering", text).id]
        if text
        else []
    )
    register_sending(session, actor, application, made, content, also=words)
    email = render_email(
        "funding/applying/email/completion_receipt.txt", application=application, submission=made
    )
    notifications.queue_emails(session, application, email)
    sentence = f"Komplettering av ansökan {application.name}"
    services.news(session, actor, application, sentence, f"/skillnad/{made.number}")
    return found


def still_missing(
    session: Session, application: Application, found: CompletionRequest
) -> tuple[Lack, ...]:
    """Return the blocking problems on the pages that the request asks about."""
    asked = {point.key for point in found.points}
    return tuple(lack for lack in check(session, application).hinders if lack.section in asked)


def changed_keys(
    session: Session, application: Application, found: CompletionRequest
) -> frozenset[str]:
    """Return the keys of the requested pages that differ from the previous submission."""
    before = queries.submission(session, application.id, found.before_number).content
    now = application_queries.answers(session, application.id)
    earlier = [one["sha256"] for one in before["files"]]
    files = [
        one.file_version.sha256
        for one in application_queries.attached_files(session, application.id)
    ]
    asked = {point.key for point in found.points}
    changed = {key for key in asked if (before["sections"].get(key) or {}) != (now.get(key) or {})}
    # An attachment may be what was asked for on any page.
    return frozenset(changed | ({tailoring.FILES} if files != earlier else set()))


def mark_read(
    session: Session, *, actor: Actor, application_id: int, number: int
) -> CompletionRequest:
    """Record that the office has reviewed a completion's changes.

    Raises:
        NotFound: when there is no such request.
        DomainError: ``completion.not_answered``.
    """
    found = queries.completion_request(session, application_id, number)
    if found.state is not CompletionState.ANSWERED:
        raise DomainError("completion.not_answered")
    if found.read_at is None:
        found.read_at = clock.now()
        _note(session, actor, found, "read", "granskade kompletteringen")
    return found
