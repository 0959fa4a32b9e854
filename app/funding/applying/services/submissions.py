"""Submit an application: check, freeze, register and acknowledge it in one transaction."""

from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from datetime import date, datetime, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.services import quotas
from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.documents import kinds
from app.documents.files import services as file_services
from app.funding.agreements.queries.in_force import in_force
from app.funding.applications import domain as application_domain
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain import ApplicationState, changes, form
from app.funding.applications.domain.refusals import Lack, error
from app.funding.applications.domain.tailoring import Start, attachments
from app.funding.applications.models import Application, Submission
from app.funding.applications.services import advance, keep_scan, news, note, put_in_case
from app.funding.applying import documents as papers
from app.funding.applying import domain, queries
from app.funding.applying.domain import Promise, checks, completions, limits
from app.funding.applying.queries import obstacle_to_sending
from app.funding.applying.services import questions
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.services import opinions
from app.funding.preparation.services.rounds import call_off
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock, errors
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.mail.templating import render_email
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def freeze(session: Session, *, actor: Actor | None, application: Application) -> Submission:
    """Snapshot the answers as the next submission, with its SHA-256 and Word document.

    The content is ``{"sections": …, "files": [{"title", "sha256", "filename"}]}``; its hash is of
    the canonical JSON. Nothing is checked and no state changes: the callers do that.
    """
    files = _attachments(session, application)
    sections = application_queries.answers(session, application.id)
    content = {"sections": sections, "files": [asdict(one) for one in files]}
    number = queries.last_submission_number(session, application.id) + 1
    by = actor.name if actor else audit_log.SYSTEM_NAME
    sending = papers.Sending(number, clock.now(), by, checks.fingerprint(content))
    context = papers.application_context(session, application, sections, files, sending=sending)
    made = Submission(
        application_id=application.id,
        number=number,
        form_version=application.form_version,
        own_form=application.own_form,
        content=content,
        sha256=sending.sha256,
        submitted_at=sending.at,
        submitted_by=by,
        file_version=file_services.render_and_store(
            session,
            kinds.ANSOKAN,
            context,
            kinds.ANSOKAN.properties(context, sending.at),
            actor=actor,
            filename=papers.application_filename(application, number),
            title=f"Ansökan {application.name}".strip(),
        ),
    )
    session.add(made)
    session.flush()
    return made


def _attachments(session: Session, application: Application) -> list[papers.AttachedFile]:
    return [
        papers.AttachedFile(one.title, one.file_version.filename, one.file_version.sha256)
        for one in application_queries.attached_files(session, application.id)
    ]


def draft(session: Session, application: Application) -> file_services.RenderedFile:
    """Render the application in Word as it would be submitted now, without storing it."""
    context = draft_context(session, application)
    # Dated to the day, so that the same answers give the same bytes all day.
    made_at = datetime.combine(clock.today(), time(), clock.STOCKHOLM)
    rendered = file_services.render_document(
        session, kinds.ANSOKAN, context, kinds.ANSOKAN.properties(context, made_at)
    )
    return file_services.RenderedFile(papers.application_filename(application, 0), rendered)


def draft_context(session: Session, application: Application) -> Context:
    """Build the application's template data from its current answers."""
    answers = application_queries.answers(session, application.id)
    files = _attachments(session, application)
    return papers.application_context(session, application, answers, files)


def lacks_of(session: Session, application: Application, content: form.Content) -> tuple[Lack, ...]:
    """Return the errors and warnings for these answers today, including a change's."""
    files = (
        application_queries.attached_files(session, application.id)
        if attachments(application.form)
        else []
    )
    found = checks.missing(
        application.form,
        # The kind is chosen when the draft is begun, before its page has been saved.
        {**content, "initiative": content.get("initiative") or {"kind": str(application.kind)}},
        today=clock.today(),
        goes_on=application.extends_id is not None,
        attached=[one.title for one in files],
    )
    if application.extends_id is None:
        return found
    order = list(completions.titles(application.form))
    found += tuple(_lacks_of_change(session, application, content, order[0]))
    return tuple(sorted(found, key=lambda lack: order.index(lack.section)))


@dataclass(frozen=True, slots=True)
class Checked:
    """An application's problems, those that block submission, and each page's state."""

    lacks: tuple[Lack, ...]
    hinders: tuple[Lack, ...]
    states: Mapping[str, checks.SectionState]


def check(session: Session, application: Application, read: form.Content | None = None) -> Checked:
    """Check an application's current answers; pass them in if they are already loaded."""
    answers = read if read is not None else application_queries.answers(session, application.id)
    lacks = lacks_of(session, application, answers)
    hinders = checks.hindering(lacks, parties_override=bool(application.parties_override))
    return Checked(lacks, hinders, checks.section_states(application.form, answers, lacks))


def is_late(application: Application, day: date) -> bool:
    """Return whether a date is after the application's submission deadline."""
    closes_on = application.call.closes_on if application.call else None
    return checks.is_late(day, closes_on=closes_on, reopened_until=application.reopened_until)


def _lacks_of_change(
    session: Session, application: Application, content: form.Content, first_page: str
) -> Iterable[Lack]:
    now = in_force(session, application)
    if obstacle := obstacle_to_sending(session, application, now):
        yield error(first_page, "", obstacle.code, errors.format_error(obstacle))
    if change := application.form.change:
        least = now.least(change, changes.asked_for(change, content)) if now else {}
        yield from changes.lacks(change, content, least)
        yield from changes.remarks(change, content, now.used if now else {})
    elif now:
        starts_as = now.applications[-1].starts_on
        yield from changes.whole_form_lacks(now.grant, content, starts_as=starts_as)


_PREPARED = frozenset({ApplicationState.READY_FOR_BOARD, ApplicationState.ON_AGENDA})


def promised(session: Session, application: Application, *, if_sent_now: bool = False) -> Promise:
    """Return who prepares the application and when, and the expected board date.

    ``if_sent_now`` gives the schedule that a draft would get today. Until it is on an agenda, the
    board date is the first planned meeting that leaves time for preparation. Unplanned steps are
    left out, and so is everything once it is decided.
    """
    draft = application.state is ApplicationState.DRAFT
    if application.state not in application_domain.UNDECIDED and not (if_sent_now and draft):
        return Promise()
    if application.form.start is Start.IDEA:  # the office reads it; it comes to no decision
        return Promise()
    latest = preparation_queries.standing(session, application.id)
    day = latest.meets_on if latest else None
    return Promise(
        prepared_by=latest.group if latest else "",
        prepared_on=day,
        board_on=_board(session, application, day),
        is_prepared=application.state in _PREPARED,
        said_on=clock.today(),
    )


def _board(session: Session, application: Application, prepared_on: date | None) -> date | None:
    if application.state is ApplicationState.ON_AGENDA:
        return ruling_queries.board_day(session, application.id)
    today = clock.today()
    came = application.submitted_at
    first = checks.ready_from(clock.local_date(came) if came else today)
    waited_for = application_queries.open_request(session, application.id)
    earliest = max(today, prepared_on or first, waited_for.due_on if waited_for else today)
    ahead = agenda_queries.list_meetings_ahead(session, earliest)
    days = [meeting.held_on for meeting in ahead if meeting.held_on >= earliest]
    return min(days, default=None)


@dataclass(frozen=True, slots=True)
class Scan:
    """An application on paper as it came: the name and bytes of the scanned file."""

    filename: str
    content: bytes


def submit(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    late_reason: str = "",
    received_on: date | None = None,
    scan: Scan | None = None,
    link: str = "",
) -> Submission:
    """Submit a draft: open its case, freeze and register it, and e-mail the receipt.

    ``received_on``, ``scan`` and ``late_reason`` (why the office accepts it after the closing date)
    belong to an application on paper. ``link`` is the application's URL, for the e-mail.

    Raises:
        DomainError: what is missing, after the last day (the application's machine); on
            ``received_on``, ``late_reason`` or ``scan``.
    """
    application = application_queries.application_for_update(session, application_id)
    if application.extends_id is not None:  # of two changes sent at once, one sees the other
        application_queries.application_for_update(session, application.extends_id)
    came_on = _came_on(application, received_on, late_reason, scan)
    reason = late_reason.strip()
    late = is_late(application, came_on) and not reason
    facts = application_domain.ApplicationFacts(
        missing=len(check(session, application).hinders), after_last_day=late
    )
    application_domain.APPLICATION_MACHINE.next_state(
        application.state, application_domain.ApplicationEvent.SUBMIT, facts
    )
    quotas.spend_unless_office(session, limits.SUBMISSIONS, actor)
    heading = f"{application.about}, {application.name}"
    case = application.case = register.open_case(
        session,
        actor=_registrar(actor, application),
        heading=heading,
        counterpart=application.organisation,
        opened_on=came_on,
    )
    application.submitted_at = (
        clock.now()
        if came_on == clock.today()
        else datetime.combine(came_on, time(12), clock.STOCKHOLM)
    )
    is_whole = application.form.start is Start.FILE  # whoever reads the application reads the file
    if scan and is_whole:
        kept = _keep_scan(session, actor, application, scan)
        services.attach(session, actor, application, "Ansökan så som den kom in", kept)
    made = freeze(session, actor=actor, application=application)
    scanned = [_keep_scan(session, actor, application, scan).id] if scan and not is_whole else []
    register_sending(session, actor, application, made, heading, also=scanned, dated=came_on)
    questions.register_earlier(session, application)
    sentence = "skickade in ansökan" + (", efter sista dagen" if reason else "")
    advance(
        session,
        actor,
        application,
        application_domain.ApplicationEvent.SUBMIT,
        sentence,
        reason=reason,
    )
    _mail_receipt(session, application, made, case.number, link)
    what = f"Ny ansökan: {application.name}, {application.organisation}"
    news(session, actor, application, what)
    return made


def register_sending(
    session: Session,
    actor: Actor,
    application: Application,
    made: Submission,
    content: str,
    *,
    also: Iterable[int] = (),
    dated: date | None = None,
) -> None:
    """Register a submission in the case with its attachments (rules O1, O2)."""
    attached = [
        one.file_version_id for one in application_queries.attached_files(session, application.id)
    ]
    files, registrar = [made.file_version_id, *also, *attached], _registrar(actor, application)
    put_in_case(session, registrar, application, RecordDirection.IN, content, files, dated=dated)


def _came_on(
    application: Application, received_on: date | None, late_reason: str, scan: Scan | None
) -> date:
    """Return the arrival date: today, or the validated date of an application on paper."""
    today = clock.today()
    if not application.on_paper:
        if received_on or late_reason or scan:
            raise DomainError("application.only_paper")
        return today
    if received_on is None:
        raise DomainError("application.received_missing", field="received_on")
    if received_on > today:
        raise DomainError("application.received_in_future", field="received_on", day=received_on)
    if scan is None:
        raise DomainError("application.scan_missing", field="scan")
    return received_on


def _registrar(actor: Actor, application: Application) -> Actor | None:
    """Return who registers: the actor for paper, otherwise None for the system."""
    return actor if application.on_paper else None


def _keep_scan(
    session: Session, actor: Actor, application: Application, scan: Scan
) -> "FileVersion":
    try:
        media_type = file_services.validate_upload(scan.filename, scan.content)
    except DomainError as error:
        raise DomainError(error.code, field="scan", **error.details) from None
    title = f"Ansökan {application.name}, så som den kom in"
    return keep_scan(session, actor, title, scan.filename, media_type, scan.content)


def _mail_receipt(
    session: Session, application: Application, made: Submission, number: str, link: str
) -> None:
    received_at = application.submitted_at if application.on_paper else None
    email = render_email(
        "funding/applying/email/receipt.txt",
        application=application,
        submission=made,
        case_number=number,
        sentences=domain.receipt_sentences(number, promised(session, application)),
        received_on=received_at and clock.local_date(received_at),
        link=link,
    )
    notifications.queue_emails(session, application, email)


def reopen(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    until: date,
    reason: str,
    link: str = "",
) -> Application:
    """Allow a draft to be submitted up to and including ``until``; notify its writers.

    Raises:
        DomainError: on ``until`` or ``reason``; ``application.only_drafts`` for one that is sent.
    """
    application = application_queries.application_for_update(session, application_id)
    if application.state is not ApplicationState.DRAFT:
        raise DomainError("application.only_drafts")
    if until < clock.today():
        raise DomainError("application.reopen_past", field="until", day=until)
    reason = reason.strip()
    if not reason:
        raise DomainError("application.reason_missing", field="reason")
    application.reopened_until = until
    day, sentence = until.isoformat(), f"öppnade ansökan till och med {until}: {reason}"
    note(session, actor, application, "reopen", sentence, until=day, reason=reason)
    email = render_email(
        "funding/applying/email/reopened.txt", application=application, last_day=until, link=link
    )
    notifications.queue_emails(session, application, email)
    return application


def withdraw(session: Session, *, actor: Actor, application_id: int, reason: str = "") -> None:
    """Withdraw an application for good, at any time before the board considers it.

    A draft's files are erased. What has been submitted stays in its case, where the withdrawal is
    registered too (rule O7). An open request for completion is withdrawn, and the case leaves its
    agenda. The writers get a receipt, and a group that was preparing it is notified.

    Raises:
        DomainError: ``application.board_treats_it`` from the day of the meeting; what the
            application's machine says no to.
    """
    application = application_queries.application_for_update(session, application_id)
    reason = reason.strip()
    if refusal := too_late_to_withdraw(session, application):
        raise refusal
    if application.state is ApplicationState.ON_AGENDA:
        agenda_services.take_case_off_agenda(
            session, actor, application_queries.case_id_of(application)
        )
    if asked := application_queries.open_request(session, application.id):
        sentence = "avslutade begäran om komplettering, eftersom ansökan återtogs"
        services.advance_request(
            session, actor, asked, application_domain.CompletionEvent.WITHDRAW, sentence
        )
    event = application_domain.ApplicationEvent.WITHDRAW
    advance(session, actor, application, event, "återtog ansökan", reason=reason)
    attached = application_queries.attached_files(session, application.id)
    file_services.files_detached(session, actor, [row.file_version_id for row in attached])
    if application.case_id is None:
        return
    content = "Återtagande av ansökan" + (f": {reason}" if reason else "")
    put_in_case(session, _registrar(actor, application), application, RecordDirection.IN, content)
    email = render_email(
        "funding/applying/email/withdrawn.txt", application=application, withdrawn_by=actor.name
    )
    notifications.queue_emails(session, application, email)
    news(session, actor, application, f"Ansökan {application.name} är återtagen")
    if preparation := preparation_queries.open_preparation(session, application.id):
        call_off(session, application=application, preparation=preparation)
        opinions.leave_meeting(preparation)


def too_late_to_withdraw(session: Session, application: Application) -> DomainError | None:
    """Return the error that blocks withdrawal from the board's meeting day on, or None."""
    on_agenda = application.state is ApplicationState.ON_AGENDA
    day = ruling_queries.board_day(session, application.id) if on_agenda else None
    return DomainError("application.board_treats_it") if day and day <= clock.today() else None
