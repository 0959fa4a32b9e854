"""Submit an application: check, freeze, register and acknowledge it in one transaction.

Begin with ``submit_application``. Above it are the check of the answers, and the schedule that the receipt states.
``is_received_file`` means that the applicant sent a file of their own, which the office has registered.
"""

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from datetime import date, datetime, time
from typing import TYPE_CHECKING

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.accounts.services import quotas
from app.association.register.domain.records import RecordDirection
from app.association.register.services import cases as register_cases
from app.documents import kinds
from app.documents.files import services as file_services
from app.funding.agreements.queries.in_force import describe_change_leaving_money, find_in_force_in_chain
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain import form, grant_changes
from app.funding.applications.domain.call_form import FormPreset, list_requested_attachments
from app.funding.applications.domain.error_messages import FormProblem, build_error, build_warning
from app.funding.applications.domain.opinions import CHANNEL_WORDS, Channel
from app.funding.applications.domain.states import (
    APPLICATION_MACHINE,
    RECEIVED_TITLE,
    UNDECIDED,
    ApplicationEvent,
    ApplicationFacts,
    ApplicationState,
    CompletionEvent,
)
from app.funding.applications.models import Application, EarlierCall, Submission
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.services import (
    advance_application,
    notify_office,
    record_audit,
    register_in_case,
    store_scan,
)
from app.funding.applying import documents, queries
from app.funding.applying.domain import checks, completions, limits, receipt
from app.funding.applying.domain.receipt import ExpectedSchedule
from app.funding.applying.services import questions
from app.funding.initiatives.queries import find_initiative_for_application
from app.funding.payments.queries.costs import read_balance
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.services.opinions.change_notices import release_group
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock, errors
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.mail.templates import render_email
from app.kernel.text.swedish import capfirst, format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.minutes.services.paragraphs import omitted_items

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def create_submission(
    session: Session, *, actor: Actor | None, application: Application, **notes: object
) -> Submission:
    """Snapshot the answers as the next submission, with its SHA-256 and Word document.

    The content is ``{"sections": …, "files": [{"title", "sha256", "filename"}]}`` and the ``notes``; its hash is of
    the canonical JSON. Nothing is checked and no state changes: the callers do that.
    """
    files = _list_attached_files(session, application)
    sections = application_queries.get_answers(session, application.id)
    content = {"sections": sections, "files": [asdict(file) for file in files], **notes}
    number = queries.get_last_submission_number(session, application.id) + 1
    submitted_by = actor.name if actor else audit_log.SYSTEM_NAME
    details = documents.SubmissionDetails(number, clock.now(), submitted_by, checks.hash_submission(content))
    context = documents.build_application_context(session, application, sections, files, submission=details)
    submission = Submission(
        application_id=application.id,
        number=number,
        form_version=application.form_version,
        own_form=application.own_form,
        content=content,
        sha256=details.sha256,
        submitted_at=details.at,
        submitted_by=submitted_by,
        file_version=file_services.render_and_store(
            session,
            kinds.ANSOKAN,
            context,
            kinds.ANSOKAN.properties(context, details.at),
            actor=actor,
            filename=documents.build_application_filename(application, number),
            title=f"Ansökan {application.name}".strip(),
            mark=file_services.mark_version(context, number, label="Inskickad"),
        ),
    )
    session.add(submission)
    session.flush()
    session.expire(application, ["submissions"])
    return submission


def _list_attached_files(session: Session, application: Application) -> list[documents.AttachedFile]:
    return [
        documents.AttachedFile(attachment.title, attachment.file_version.filename, attachment.file_version.sha256)
        for attachment in application_queries.list_attachments(session, application.id)
    ]


def render_draft_document(session: Session, application: Application) -> file_services.RenderedFile:
    """Render the application in Word as it would be submitted now, without storing it."""
    context = build_draft_context(session, application)
    made_at = datetime.combine(clock.today(), time(), clock.STOCKHOLM)
    rendered = file_services.render_document(
        session, kinds.ANSOKAN, context, kinds.ANSOKAN.properties(context, made_at)
    )
    return file_services.RenderedFile(documents.build_application_filename(application, 0), rendered)


def build_draft_context(session: Session, application: Application) -> Context:
    """Build the application's template data from its current answers."""
    answers = application_queries.get_answers(session, application.id)
    files = _list_attached_files(session, application)
    return documents.build_application_context(session, application, answers, files)


def list_problems(session: Session, application: Application, content: form.Content) -> tuple[FormProblem, ...]:
    """Return the errors and warnings for these answers today, including a change's."""
    files = (
        application_queries.list_attachments(session, application.id)
        if list_requested_attachments(application.form)
        else []
    )
    problems = checks.check_application(
        application.form,
        # The kind is chosen when the draft is begun, before its page has been saved.
        {**content, "initiative": content.get("initiative") or {"kind": str(application.kind)}},
        today=clock.today(),
        continues_grant=application.extends_id is not None,
        attached_titles=[attachment.title for attachment in files],
    )
    if application.is_received_file:
        problems = tuple(problem for problem in problems if not checks.is_left_to_file(problem))
    if application.extends_id is None:
        return problems
    order = list(completions.map_section_titles(application.form))
    problems += tuple(_check_change(session, application, content, order[0]))
    return tuple(sorted(problems, key=lambda problem: order.index(problem.section)))


@dataclass(frozen=True, slots=True)
class CheckResult:
    """An application's problems, those that block submission, and each page's state."""

    # All errors and warnings.
    lacks: tuple[FormProblem, ...]
    # The errors that block submission.
    blockers: tuple[FormProblem, ...]
    states: Mapping[str, checks.SectionState]


def check_answers(
    session: Session, application: Application, loaded_answers: form.Content | None = None
) -> CheckResult:
    """Check an application's current answers; pass them in if they are already loaded."""
    answers = loaded_answers if loaded_answers is not None else application_queries.get_answers(session, application.id)
    problems = list_problems(session, application, answers)
    blocking = checks.list_blocking_problems(problems, parties_override=bool(application.parties_override))
    return CheckResult(problems, blocking, checks.compute_section_states(application.form, answers, problems))


def is_late(application: Application, day: date) -> bool:
    """Return whether a date is after the application's submission deadline."""
    closes_on = application.call.closes_on if application.call else None
    return checks.is_late(day, closes_on=closes_on, reopened_until=application.reopened_until)


def _check_change(
    session: Session, application: Application, content: form.Content, first_page: str
) -> Iterable[FormProblem]:
    """Yield the problems of an application that changes or extends a grant, compared with that grant's terms."""
    in_force = find_in_force_in_chain(session, application)  # the terms that apply now, after any earlier changes
    is_draft = application.state is ApplicationState.DRAFT
    if is_draft and (obstacle := queries.find_change_obstacle(session, application, in_force)):
        yield build_error(first_page, "", obstacle.code, errors.format_error(obstacle))
    if change := application.form.change:  # the short form, for other dates, amounts or another owner
        requested = grant_changes.compute_requested_grant(change, content)
        minimums = in_force.compute_minimum_amounts(change, requested) if in_force else {}
        yield from grant_changes.check_change(change, content, minimums)
        yield from grant_changes.list_change_warnings(change, content, in_force.used if in_force else {})
        if in_force and (sentence := describe_change_leaving_money(session, in_force, change, requested)):
            yield build_warning(grant_changes.AMOUNTS, "", "change.left_behind", capfirst(sentence))
        if in_force and change.topic is grant_changes.Topic.OWNER:
            initiative = db.require(find_initiative_for_application(session, in_force.applications[0].id))
            if (balance := read_balance(session, initiative)).ore:
                yield build_warning(grant_changes.CHANGE, "", "change.balance", balance.handover_sentence)
    elif in_force:  # the full form, which can only add time and money
        inherited_starts_on = in_force.applications[-1].starts_on
        yield from grant_changes.check_full_form_change(
            in_force.grant, content, inherited_starts_on=inherited_starts_on
        )


_PREPARED = frozenset({ApplicationState.READY_FOR_BOARD, ApplicationState.ON_AGENDA})


def get_expected_schedule(session: Session, application: Application, *, if_sent_now: bool = False) -> ExpectedSchedule:
    """Return who prepares the application and when, and the expected board date.

    ``if_sent_now`` gives the schedule that a draft would get today. Until it is on an agenda, the
    board date is the first planned meeting that leaves time for preparation. Unplanned steps are
    left out, and so is everything once it is decided.
    """
    is_draft = application.state is ApplicationState.DRAFT
    if application.state not in UNDECIDED and not (if_sent_now and is_draft):
        return ExpectedSchedule()
    if application.form.start is FormPreset.IDEA:  # the office reads it; it comes to no decision
        return ExpectedSchedule()
    preparation = preparation_queries.find_latest_round(session, application.id)
    prepared_on = preparation.meets_on if preparation else None
    return ExpectedSchedule(
        prepared_by=preparation.group if preparation else "",
        prepared_on=prepared_on,
        board_on=_estimate_board_day(session, application, prepared_on),
        is_prepared=application.state in _PREPARED,
        said_on=clock.today(),
    )


def _estimate_board_day(session: Session, application: Application, prepared_on: date | None) -> date | None:
    """Return its agenda's date, or the first board meeting that it can be ready for and that has no summons."""
    if application.state is ApplicationState.ON_AGENDA:
        return ruling_queries.find_treatment_day(session, application)
    today = clock.today()
    submitted_at = application.submitted_at
    ready_on = checks.compute_earliest_board_day(clock.local_date(submitted_at) if submitted_at else today)
    open_completion = application_queries.find_open_completion_request(session, application.id)
    earliest = max(today, prepared_on or ready_on, open_completion.due_on if open_completion else today)
    meetings = agenda_queries.list_meetings_ahead(session, earliest)
    days = [
        meeting.held_on
        for meeting in meetings
        if meeting.held_on >= earliest and meeting.is_board and not meeting.summoned
    ]
    return min(days, default=None)


@dataclass(frozen=True, slots=True)
class Scan:
    """An application on paper as it came: the name and bytes of the scanned file."""

    filename: str
    content: bytes


def submit_application(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    late_reason: str = "",
    received_on: date | None = None,
    scan: Scan | None = None,
    link: str = "",
) -> Submission:
    """Submit a draft within the quota: open its case, freeze it, notify applicant and office.

    ``received_on``, ``scan`` and ``late_reason`` (why the office accepts it after the closing date)
    belong to an application on paper. ``link`` is the application's URL, for the e-mail.

    Raises:
        DomainError: what is missing, after the last day (the application's machine); on
            ``received_on``, ``late_reason`` or ``scan``.
    """
    application = application_queries.get_application_for_update(session, application_id)
    if application.extends_id is not None:  # of two changes sent at once, one sees the other
        application_queries.get_application_for_update(session, application.extends_id)
    arrived_on = _resolve_arrival_day(application, received_on, late_reason, scan)
    reason = late_reason.strip()
    late = is_late(application, arrived_on) and not reason
    facts = ApplicationFacts(
        missing=len(check_answers(session, application).blockers),
        after_last_day=late,
        called_off=application.is_called_off and not application.on_paper,
    )
    # Only a check, before anything is stored. ``advance_application`` changes the state below.
    APPLICATION_MACHINE.next_state(application.state, ApplicationEvent.SUBMIT, facts)
    quotas.spend_unless_office(session, limits.SUBMISSIONS, actor)
    heading = open_case(session, actor, application, arrived_on)
    scan_file_ids = []
    if scan and application.is_received_file:  # the file is the application, and the answers only notes about it
        _attach_scan_once(session, actor, application, scan)
    elif scan:  # the office has typed in the answers, and the scan is kept as the original
        scan_file_ids.append(_validate_and_store_scan(session, actor, application, scan).id)
    submission = create_submission(session, actor=actor, application=application)
    register_submission(
        session, actor, application, submission, heading, extra_file_ids=scan_file_ids, dated=arrived_on
    )
    questions.register_draft_questions(session, application)
    log_text = "skickade in ansökan" + (", efter sista dagen" if reason else "")
    advance_application(session, actor, application, ApplicationEvent.SUBMIT, log_text, reason=reason)
    email_receipt(session, application, submission, link)
    notice = f"Ny ansökan: {application.name}, {application.organisation}"
    notify_office(session, actor, application, notice)
    return submission


def open_case(session: Session, actor: Actor, application: Application, arrived_on: date) -> str:
    """Date the application by its arrival, open its case, and return the case's heading."""
    heading = application.heading
    application.case = register_cases.open_case(
        session,
        actor=_get_registrar(actor, application),
        heading=heading,
        counterpart=application.organisation,
        opened_on=arrived_on,
    )
    application.submitted_at = (
        clock.now() if arrived_on == clock.today() else datetime.combine(arrived_on, time(12), clock.STOCKHOLM)
    )
    _keep_criteria(session, application, arrived_on)
    return heading


def _attach_scan_once(session: Session, actor: Actor, application: Application, scan: Scan) -> None:
    checksum = hashlib.sha256(scan.content).hexdigest()
    for attachment in application_queries.list_attachments(session, application.id):
        if attachment.file_version.sha256 == checksum:
            attachment.title = RECEIVED_TITLE
            return
    file = _validate_and_store_scan(session, actor, application, scan)
    services.attach_file(session, actor, application, RECEIVED_TITLE, file)


def _keep_criteria(session: Session, application: Application, arrived_on: date) -> None:
    """Copy the call's criteria, unless they may have changed since an application on paper came."""
    call = application.call
    if call is None:
        return
    if not (application.on_paper and call.criteria_changed_on and call.criteria_changed_on >= arrived_on):
        application.criteria = call.criteria
    if not application.on_paper:
        # The call's earlier terms were kept to show the applicant what had changed. The last page has now done so.
        session.execute(delete(EarlierCall).filter_by(application_id=application.id))


def register_submission(
    session: Session,
    actor: Actor,
    application: Application,
    submission: Submission,
    content: str,
    *,
    extra_file_ids: Iterable[int] = (),
    dated: date | None = None,
) -> None:
    """Register a submission in the case with its attachments (rules O1, O2)."""
    attachment_ids = [
        attachment.file_version_id for attachment in application_queries.list_attachments(session, application.id)
    ]
    file_ids = [*extra_file_ids, *attachment_ids]
    # The office's first notes about a received file are no incoming record.
    if submission.number > 1 or not application.is_received_file:
        file_ids.insert(0, submission.file_version_id)
    registrar = _get_registrar(actor, application)
    register_in_case(session, registrar, application, RecordDirection.IN, content, file_ids, dated=dated)


def _resolve_arrival_day(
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
    check_arrival_day(received_on)
    if scan is None:
        raise DomainError("application.scan_missing", field="scan")
    return received_on


def check_arrival_day(received_on: date) -> None:
    if received_on > clock.today():
        raise DomainError("application.received_in_future", field="received_on", day=received_on)


def _get_registrar(actor: Actor, application: Application) -> Actor | None:
    """Return who registers: the actor for paper, otherwise None for the system."""
    return actor if application.on_paper else None


def _validate_and_store_scan(session: Session, actor: Actor, application: Application, scan: Scan) -> FileVersion:
    try:
        media_type = file_services.validate_upload(scan.filename, scan.content)
    except DomainError as error:
        raise DomainError(error.code, field="scan", **error.details) from None
    title = f"Ansökan {application.name}, så som den kom in"
    return store_scan(session, actor, title, scan.filename, media_type, scan.content)


def email_receipt(session: Session, application: Application, submission: Submission, link: str = "") -> None:
    case_number = application.case_number
    received_at = application.submitted_at if application.on_paper else None
    email = render_email(
        "funding/applying/email/receipt.txt",
        application=application,
        submission=submission,
        case_number=case_number,
        sentences=receipt.build_receipt_sentences(case_number, get_expected_schedule(session, application)),
        received_on=received_at and clock.local_date(received_at),
        link=link,
    )
    notifications.queue_emails(session, application, email)


def extend_submission_deadline(
    session: Session, *, actor: Actor, application_id: int, until: date, reason: str, link: str = ""
) -> None:
    """Allow a draft to be submitted up to and including ``until``; notify its writers.

    Raises:
        DomainError: on ``until`` or ``reason``; ``application.only_drafts`` for one that is sent.
    """
    application = application_queries.get_application_for_update(session, application_id)
    if application.state is not ApplicationState.DRAFT:
        raise DomainError("application.only_drafts")
    if application.is_called_off:
        raise DomainError("application.call_called_off")
    if until < clock.today():
        raise DomainError("application.reopen_past", field="until", day=until)
    reason = reason.strip()
    if not reason:
        raise DomainError("application.reason_missing", field="reason")
    application.reopened_until = until
    day, log_text = until.isoformat(), f"öppnade ansökan till och med {until}: {reason}"
    record_audit(session, actor, application, "reopen", log_text, until=day, reason=reason)
    email = render_email("funding/applying/email/reopened.txt", application=application, last_day=until, link=link)
    notifications.queue_emails(session, application, email)


@dataclass(frozen=True, slots=True)
class WithdrawalReport:
    """How and when a withdrawal reached the office outside Klubba."""

    channel: Channel
    received_on: date

    @property
    def words(self) -> str:
        return f"{CHANNEL_WORDS[self.channel]} den {format_day(self.received_on)}"


def _validate_report(application: Application, report: WithdrawalReport) -> None:
    if report.received_on > clock.today():
        raise DomainError("application.withdrawn_in_future", field="received_on")
    if application.submitted_at and report.received_on < (sent_on := clock.local_date(application.submitted_at)):
        raise DomainError("application.withdrawn_before_sent", field="received_on", day=sent_on)


def withdraw_application(
    session: Session, *, actor: Actor, application_id: int, reason: str = "", reported: WithdrawalReport | None = None
) -> None:
    """Withdraw an application, at any time before the board considers it.

    A draft's files are erased. What has been submitted stays in its case, where the withdrawal is
    registered too (rule O7). An open request for completion is withdrawn, and the case leaves its
    agenda. The writers get a receipt, and a group that was preparing it is notified.

    Raises:
        DomainError: from :func:`check_withdrawal_allowed`; if the application's state does not allow it.
    """
    application = application_queries.get_application_for_update(session, application_id)
    reason = reason.strip()
    if reported:
        _validate_report(application, reported)
    if error := check_withdrawal_allowed(session, actor, application, reported.received_on if reported else None):
        raise error
    case_id = application.case_id
    is_office = actor.may(HANDLE_APPLICATION)
    may_have_paragraph = is_office and application.state in UNDECIDED
    if case_id and may_have_paragraph and omitted_items.can_record_withdrawal(session, case_id):
        omitted_items.record_withdrawal(session, actor=actor, case_id=case_id)
    if completion := application_queries.find_open_completion_request(session, application.id):
        log_text = "avslutade begäran om komplettering, eftersom ansökan återtogs"
        services.advance_request(session, actor, completion, CompletionEvent.WITHDRAW, log_text)
    event = ApplicationEvent.WITHDRAW
    log_text = f"registrerade att den sökande återtog ansökan {reported.words}" if reported else "återtog ansökan"
    advance_application(session, actor, application, event, log_text, reason=reason)
    attachments_left = application_queries.list_attachments(session, application.id)
    file_services.files_detached(session, actor, [row.file_version_id for row in attachments_left])
    if case_id is None:
        return
    # Only now, or it would first be said to wait for the board again. An applicant does not edit the agenda.
    agenda_services.take_case_off_agenda(session, actor if is_office else None, case_id)
    content = f"Återtagande av ansökan {reported.words}" if reported else "Återtagande av ansökan"
    registrar = actor if reported else _get_registrar(actor, application)
    dated = reported.received_on if reported else None
    why = f": {reason}" if reason else ""
    register_in_case(session, registrar, application, RecordDirection.IN, content + why, dated=dated)
    email = render_email(
        "funding/applying/email/withdrawn.txt", application=application, withdrawn_by=actor.name, reported=reported
    )
    notifications.queue_emails(session, application, email)
    notify_office(session, actor, application, f"Ansökan {application.name} är återtagen")
    if preparation := preparation_queries.find_open_round_for_update(session, application.id):
        release_group(session, preparation, f"{application.organisation} har återtagit ansökan.")


def check_withdrawal_allowed(
    session: Session, actor: Actor, application: Application, received_on: date | None = None
) -> DomainError | None:
    """Return what blocks a withdrawal, or None.

    From the meeting's day only the office can record one, since it knows whether the board has decided.
    """
    on_agenda = application.state is ApplicationState.ON_AGENDA
    board_day = ruling_queries.find_board_day(session, application.id) if on_agenda else None
    if board_day is None or board_day > clock.today():
        return None
    if not actor.may(HANDLE_APPLICATION):
        return DomainError("application.board_treats_it")
    is_untreated = omitted_items.can_record_withdrawal(
        session, application_queries.get_case_id(application), received_on
    )
    return None if is_untreated else DomainError("application.board_has_treated_it")
