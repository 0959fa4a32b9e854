"""Save, send, accept, return, correct and waive reports."""

from collections.abc import Mapping
from dataclasses import asdict, replace
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy import select
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.association.organisation import queries as organisation
from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.association.reminders.services.arrivals import record_arrival
from app.documents.kinds.reports import INSATSRAPPORT
from app.funding.figures import services as figures
from app.funding.initiatives import services as initiatives
from app.funding.initiatives.domain import InitiativeState
from app.funding.payments.queries import debts
from app.funding.payments.services import waivers
from app.funding.payments.services.carry_over import carry_unused_money
from app.funding.reports import documents, notifications
from app.funding.reports.domain import periods
from app.funding.reports.domain.acceptance import Line, Refusal
from app.funding.reports.domain.periods import REPORT_MACHINE, ReportEvent, ReportState, get_write_blocker
from app.funding.reports.domain.questions import Sheet, check_report
from app.funding.reports.models import ProgressReport, ReportVersion
from app.funding.reports.queries import schedules
from app.funding.reports.queries.acceptance import find_governing, load_reported_costs, load_review, map_disallowed
from app.funding.reports.queries.sheets import build_sheet
from app.funding.reports.services import corrections, statements
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.mail.templates import render_email
from app.kernel.text.rich.stored_text import pack_texts, spell_out_links
from app.kernel.text.sensitive_content import truncated_personal_numbers
from app.meetings.agenda.services.items.reported_records import replace_unsent_report

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

_record_audit = audit_log.Recorder("report")
_transition = audit_log.Transitioner(REPORT_MACHINE)


def _load_editable_report(session: Session, initiative: Initiative, number: int) -> tuple[schedules.Schedule, Sheet]:
    schedule = schedules.get_schedule(session, initiative)
    if code := get_write_blocker(schedule.period(number), schedule.periods, clock.today()):
        raise DomainError(code)
    return schedule, build_sheet(session, schedule, number)


def _get_or_create_row(session: Session, schedule: schedules.Schedule, number: int) -> ProgressReport:
    """Return the report's row, created if needed, with its dates brought up to date."""
    period = schedule.period(number)
    row = schedule.rows.get(number) or ProgressReport(
        initiative_id=schedule.initiative.id, number=number, state=ReportState.DRAFT, answers={}
    )
    row.starts_on, row.ends_on = period.starts_on, period.ends_on
    row.due_on, row.final = period.due_on, period.final
    session.add(row)
    return row


def _get_unchanged_row(schedule: schedules.Schedule, number: int, version: int) -> ProgressReport:
    """Return the report's row; raise if its version differs from the one that was shown."""
    row = schedule.rows.get(number)
    if row is None or row.version_id != version:
        raise DomainError("report.changed")
    return row


def _require_no_personal_numbers(text: str, field: str) -> None:
    """Stop what looks like a personnummer before it is stored (rule F6)."""
    for number in truncated_personal_numbers(text):
        raise DomainError("report.personal_number", field=field, number=number)


def _require_reason(reason: str) -> None:
    if not reason:
        raise DomainError("report.no_reason", field="reason")


def save_report(
    session: Session, *, actor: Actor, initiative: Initiative, number: int, version: int, answers: Mapping[str, Any]
) -> ProgressReport:
    """Save a draft report, even if its figures do not add up.

    Raises:
        DomainError: ``report.personal_number``, or why it is closed.
        EditConflict: when somebody else saved first.
    """
    schedule, sheet = _load_editable_report(session, initiative, number)
    filled_answers = {name: answers[name] for name in sheet.questions if edit_conflicts.format_value(answers.get(name))}
    for name, value in filled_answers.items():
        if isinstance(value, str):
            _require_no_personal_numbers(spell_out_links(value), name)
    texts = [
        (
            name,
            question.label,
            question.format_answer(filled_answers.get(name)),
            question.format_answer(sheet.answers.get(name)),
        )
        for name, question in sheet.questions.items()
        if not question.choices
    ]
    row = _get_or_create_row(session, schedule, number)
    edit_conflicts.save(session, row, {"answers": pack_texts(filled_answers)}, version=version, texts=texts)
    session.flush()
    # One row in the log for a stretch of writing, not one for each field.
    latest = [(entry.action, entry.user_id) for entry in audit_log.list_entries(session, row, limit=1)]
    if latest != [("report.saved", actor.user_id)]:
        _record_audit(session, actor, row, "saved", "skrev i rapporten")
    return row


def send_report(session: Session, *, actor: Actor, initiative: Initiative, number: int, version: int) -> None:
    """Validate a report, freeze its figures, register it and notify the office.

    The office writes an own project's report itself, so that one is accepted at once.

    Raises:
        DomainError: the first of its faults, ``report.changed``, or why it is closed.
    """
    schedule, sheet = _load_editable_report(session, initiative, number)
    _get_unchanged_row(schedule, number, version)
    for error in check_report(sheet):
        raise error
    row, previous_version = _get_or_create_row(session, schedule, number), schedule.sent.get(number)
    serial = len(row.versions) + 1
    title = sheet.period.title + (f", version {serial}" if previous_version else "")
    batch = figures.save_batch(
        session,
        actor=actor,
        subject=initiative,
        source=title,
        counts=sheet.counts,
        goals=map(sheet.outcome, sheet.goals),
        replaces_id=previous_version.batch_id if previous_version else None,
        reason=sheet.text("reason"),
    )
    association = organisation.get_association(session)
    is_for_owner = is_office(actor, None) and not initiative.is_own
    submitted_by = f"{actor.name}, förbundets kansli, åt insatsägaren" if is_for_owner else actor.name
    context = documents.build_report_context(
        sheet, initiative, association, by=submitted_by, serial=serial, today=clock.today()
    )
    document = register_records.register_document(
        session,
        INSATSRAPPORT,
        context,
        actor=actor,
        filename=documents.build_filename(f"{title} {initiative.name}"),
        case_id=db.require(initiative.case_id),
        content=f"{title} om {initiative.name}, {sheet.period.span}",
        after=previous_version.file_version if previous_version else None,
        direction=RecordDirection.INTERNAL if initiative.is_own else RecordDirection.IN,
        counterpart="" if initiative.is_own else initiative.owner,
    )
    # The reason belongs to this version: the next correction has to give its own.
    row.answers = {name: value for name, value in row.answers.items() if name != "reason"}
    row.versions.append(ReportVersion(number=serial, answers=row.answers, batch=batch, file_version=document))
    _transition(session, actor, row, ReportEvent.SEND, f"skickade in {title.lower()}")
    if previous_version:
        corrections.pass_on_correction(session, schedule, row)
        replace_unsent_report(session, previous_version.file_version_id, document.id)
    if initiative.is_own:
        _mark_accepted(session, actor, row)
        return
    text = f"{initiative.name}: {title.lower()} har kommit in"
    record_arrival(
        session, actor=actor, about=initiative, text=text, path=notifications.build_report_path(initiative, number)
    )


def _mark_accepted(session: Session, actor: Actor, row: ProgressReport) -> None:
    _transition(session, actor, row, ReportEvent.ACCEPT, "godkände rapporten")
    row.versions[-1].accepted_at = clock.now()


def _require_closed_years_unchanged(session: Session, schedule: schedules.Schedule, number: int) -> None:
    """Refuse a new report that changes a closed year, as one does that repeats a correction that is not accepted."""
    governing_number, _ = find_governing(schedule) or (0, None)
    if number > governing_number:
        costs = schedules.map_costs(session, schedule, number, schedule.sent[number])
        closed = replace(
            load_reported_costs(session, schedule.initiative), disallowed=map_disallowed(session, schedule)
        )
        if restated := closed.list_restated(costs, schedule.initiative.ends_on.year):
            cost, year = restated[0]
            raise DomainError("report.changes_closed_year", cost=cost, year=year)


def accept_report(
    session: Session,
    *,
    actor: Actor,
    initiative: Initiative,
    number: int,
    version: int,
    statement: Mapping[Line, Refusal] | None = None,
) -> None:
    """Accept a report, except for the costs in ``statement``, and e-mail the owner; start the initiative if due."""
    waivers.lower_groundless_waivers(session, initiative)
    schedule = schedules.get_schedule(session, initiative)
    row = _get_unchanged_row(schedule, number, version)
    is_sent = row.state is ReportState.SENT
    if is_sent:
        _require_closed_years_unchanged(session, schedule, number)
    if review := load_review(session, schedule, number, to_accept=True) if is_sent else None:
        statements.save_statement(session, actor, schedule, review, statement or {})
    elif statement:
        raise DomainError("report.costs_closed")
    _mark_accepted(session, actor, row)
    carry_unused_money(session, actor, initiative)
    waivers.require_ground_for_waivers(session, initiative)
    has_begun = max(initiative.starts_on, initiative.grant.signed_on) <= clock.today()
    if has_begun and initiative.state is InitiativeState.AGREED:
        initiatives.start_initiative(session, actor=actor, initiative_id=initiative.id)
    if any(refusal.ore for refusal in row.versions[-1].refusals.values()):
        notifications.queue_costs_stated(session, initiative, row, row.versions[-1], is_change=False)
    else:
        email = render_email("funding/reports/email/accepted.txt", initiative=initiative, period=row.period)
        notifications.queue_to_owner(session, initiative, email)


def restate_costs(
    session: Session,
    *,
    actor: Actor,
    initiative: Initiative,
    number: int,
    version: int,
    statement: Mapping[Line, Refusal],
) -> None:
    """Change what is not accepted of the report that applies, until the settlement, and e-mail the owner."""
    waivers.lower_groundless_waivers(session, initiative)
    schedule = schedules.get_schedule(session, initiative)
    row = _get_unchanged_row(schedule, number, version)
    review = load_review(session, schedule, number, to_accept=False)
    if review is None:
        raise DomainError("report.costs_closed")
    if statements.save_statement(session, actor, schedule, review, statement):
        waivers.require_ground_for_waivers(session, initiative)
        session.refresh(row)
        flag_modified(row, "state")  # outdates the pages that show the earlier statement
        _record_audit(session, actor, row, "restated", "ändrade vilka kostnader som godtas")
        notifications.queue_costs_stated(session, initiative, row, review.version, is_change=True)


def return_report(
    session: Session, *, actor: Actor, initiative: Initiative, number: int, version: int, reason: str
) -> None:
    """Return a report to the owner, and e-mail what has to change."""
    row = _get_unchanged_row(schedules.get_schedule(session, initiative), number, version)
    _require_reason(reason)
    check_typed_text(session, initiative, reason=reason)
    _transition(session, actor, row, ReportEvent.RETURN, f"skickade tillbaka rapporten: {reason}")
    row.remark, row.returned_on = reason, clock.today()
    email = render_email(
        "funding/reports/email/returned.txt",
        initiative=initiative,
        period=row.period,
        today=clock.today(),
        remark=reason,
    )
    notifications.queue_to_owner(session, initiative, email)


def begin_correction(session: Session, *, actor: Actor, initiative: Initiative, number: int, version: int) -> None:
    """Open a sent report for a new version; the previous one applies until that is sent."""
    row = _get_unchanged_row(schedules.get_schedule(session, initiative), number, version)
    _transition(session, actor, row, ReportEvent.CORRECT, "började rätta rapporten")


def drop_correction(session: Session, *, actor: Actor, initiative: Initiative, number: int, version: int) -> None:
    """Cancel an unsent correction, restoring the answers that were last sent."""
    schedule = schedules.get_schedule(session, initiative)
    row = _get_unchanged_row(schedule, number, version)
    accepted = row.versions and row.versions[-1].accepted_at
    event = ReportEvent.KEEP_ACCEPTED if accepted else ReportEvent.KEEP_SENT
    _transition(session, actor, row, event, "avbröt rättelsen")
    corrections.restore_answers(session, schedule, row)


def waive_report(session: Session, *, actor: Actor, initiative: Initiative, number: int, reason: str) -> None:
    """Waive the next report; the following one covers its period."""
    schedule = schedules.get_schedule(session, initiative)
    if any(period.unsent for period in schedule.periods[: number - 1]):
        raise DomainError("report.in_order")
    if is_needed_for_settlement(session, schedule, number):
        raise DomainError("report.final_needed")
    _require_reason(reason)
    _require_no_personal_numbers(reason, "reason")
    row = _get_or_create_row(session, schedule, number)
    _transition(session, actor, row, ReportEvent.WAIVE, f"avstod från rapporten: {reason}")
    row.remark = reason


def is_needed_for_settlement(session: Session, schedule: schedules.Schedule, number: int) -> bool:
    """Return whether this is the final report of a grant that has money to account for."""
    if not schedule.period(number).final or schedule.initiative.is_own:
        return False
    return debts.sum_taken(session, schedule.initiative) != 0


def fit_final_deadline(session: Session, initiative: Initiative) -> date | None:
    """Leave time for the final report after an early end, or take that back with it. Return the deadline, if owed."""
    schedule = schedules.get_schedule(session, initiative)
    final = next((period for period in schedule.periods if period.final and period.owed), None)
    if final is None:
        return None
    if not initiative.agreed_ends_on:
        for row in schedule.rows.values():
            if row.final and row.state is ReportState.DRAFT and row.number != final.number:
                row.extended_to = None
        return final.deadline
    deadline = max(final.deadline, clock.today() + periods.LEAST_TIME_AFTER_END)
    if deadline > final.deadline:
        _get_or_create_row(session, schedule, final.number).extended_to = deadline
        session.flush()
    return deadline


def extend_deadline(
    session: Session, *, actor: Actor, initiative: Initiative, number: int, day: date | None, reason: str
) -> None:
    """Extend a report's deadline and e-mail the owner.

    Lateness, reminders and the payment hold follow the new deadline. An own project has none of them.
    """
    if initiative.is_own:
        raise NotFound
    schedule = schedules.get_schedule(session, initiative)
    day = periods.validate_extension(schedule.period(number), day, clock.today())
    _require_reason(reason)
    check_typed_text(session, initiative, reason=reason)
    row = _get_or_create_row(session, schedule, number)
    row.extended_to = day
    session.flush()
    _record_audit(session, actor, row, "extended", f"flyttade sista dagen till {day}: {reason}")
    email = render_email(
        "funding/reports/email/extended.txt",
        initiative=initiative,
        period=row.period,
        today=clock.today(),
        remark=reason,
    )
    notifications.queue_to_owner(session, initiative, email)


def request_waived_report(session: Session, *, actor: Actor, initiative: Initiative, number: int, version: int) -> None:
    """Request a waived report after all, unless a later one is sent or waived."""
    schedule = schedules.get_schedule(session, initiative)
    row = _get_unchanged_row(schedule, number, version)
    if not all(period.unsent for period in schedule.periods[number:]):
        raise DomainError("report.later_begun")
    _transition(session, actor, row, ReportEvent.ASK_AGAIN, "begärde rapporten igen")


def mark_past_reports_imported(session: Session, initiative: Initiative) -> None:
    """Mark an imported initiative's past reports as made elsewhere, so none is late."""
    past_period = periods.merge_past_periods(schedules.get_schedule(session, initiative).periods, clock.today())
    if past_period:
        columns = {name: value for name, value in asdict(past_period).items() if name != "is_superseded"}
        session.add(ProgressReport(initiative_id=initiative.id, answers={}, **columns))


def delete_imported_reports(session: Session, initiative: Initiative) -> None:
    """Delete the placeholder that :func:`mark_past_reports_imported` made."""
    query = select(ProgressReport).filter_by(initiative_id=initiative.id, state=ReportState.BEFORE)
    for row in session.scalars(query).all():
        session.delete(row)
    session.flush()
