"""Giving, correcting, removing and reporting commissions, and queueing them for a meeting."""

from collections.abc import Iterator
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation.services.duties import Duty, SoleHolder
from app.association.register.services import records as register_records
from app.decisions.assignments import domain, queries
from app.decisions.assignments.domain import CommissionRow
from app.decisions.assignments.models import Commission
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.panels import PanelLink
from app.kernel.database import audit_log, db
from app.kernel.text.swedish import capfirst, format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, Origin, WaitingReason
from app.meetings.corrections.domain.correction import list_paragraph_texts
from app.meetings.corrections.queries import map_corrections_by_paragraph
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes import services as minutes
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.standard_clauses import NOTED_CLAUSE
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes
from app.meetings.minutes.domain.terms import ClauseSource, Problem
from app.meetings.minutes.queries.frozen_versions import find_frozen_row

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_record_audit = audit_log.Recorder("commission")
_REPORT_AFTER_DUE = 2  # the ``Origin.part`` of a report that follows the matter saying that it is due


def give_commission(
    session: Session,
    *,
    actor: Actor,
    meeting: Meeting,
    paragraph_id: int,
    what: str,
    to_words: str = "",
    person_id: int | None = None,
    due_on: date | None = None,
    replaced_key: int | None = None,
) -> Commission:
    """Give a commission at a §, and write its att-sats into the decision.

    ``to_words`` is what the decision calls the assignee ("förbundschefen"), by default the person's
    name. The commission takes effect once its § is attested. ``replaced_key`` is that of a typed att-sats to remove.

    Raises:
        DomainError: ``commission.no_what`` on ``what``, ``commission.no_one`` on ``to_words``,
            ``commission.due_passed`` on ``due_on``; ``minutes.not_open``.
    """
    commission = Commission(paragraph_id=paragraph_id, given_at=clock.now(), given_by=actor.name)
    clause = _set_terms(session, commission, meeting.held_on, what, to_words, person_id, due_on)
    if replaced_key:
        minutes.remove_clause(session, actor=actor, meeting=meeting, paragraph_id=paragraph_id, key=replaced_key)
    commission.clause_key = minutes.add_clause(
        session, actor=actor, meeting=meeting, paragraph_id=paragraph_id, clause=clause, source=ClauseSource.ASSIGNMENT
    )
    session.add(commission)
    sentence = f"skrev in uppdraget till {commission.to_words} att {commission.what}"
    _record_audit(session, actor, commission, "given", sentence)
    return commission


def _set_terms(
    session: Session,
    commission: Commission,
    given_on: date,
    what: str,
    to_words: str,
    person_id: int | None,
    due_on: date | None,
) -> str:
    """Validate and set a commission's task, assignee and due date, and return its att-sats."""
    name = accounts.get_person_entity(session, person_id).name if person_id else ""
    task, assignee = domain.normalize_task(what), " ".join(to_words.split()) or name
    if not task:
        raise DomainError("commission.no_what", field="what")
    if not assignee:
        raise DomainError("commission.no_one", field="to_words")
    if due_on is not None and due_on <= given_on:
        raise DomainError("commission.due_passed", field="due_on", day=format_day(given_on))
    commission.what, commission.to_words, commission.due_on = task, assignee, due_on
    commission.person_id = person_id
    commission.named_person_id = person_id if assignee == name else None
    return domain.format_commission_clause(assignee, task, due_on)


def correct_commission(
    session: Session,
    *,
    actor: Actor,
    commission_id: int,
    what: str,
    to_words: str,
    person_id: int | None,
    due_on: date | None,
) -> None:
    """Correct a commission that is not yet reported, and the matter that says that it is due.

    Until the lock its att-sats follows. After the attestation the wording changes only as a pending rättelse
    says. The person who follows it up is no part of the decision, and can always be changed.

    Raises:
        DomainError: ``commission.reported``, ``commission.locked``, ``commission.needs_correction``,
            ``commission.not_as_corrected``, or as :func:`give_commission`.
    """
    commission = queries.lock_commission(session, commission_id)
    row = queries.get_commission(session, commission_id)
    if row.reported_on is not None:
        raise DomainError("commission.reported")
    if row.stands and not to_words.strip() and person_id == row.named_person_id:
        to_words = row.to_words  # as it was signed, though the person may have been renamed since
    clause = _set_terms(session, commission, row.meeting_on, what, to_words, person_id, due_on)
    if commission.to_words == row.to_words:
        commission.named_person_id = row.named_person_id
    if row.stands:
        is_handover = clause == row.clause and person_id != row.person_id
        commission.correction_id = _find_entered_correction_id(session, row, clause, is_handover=is_handover)
    elif clause != row.clause and not _reword_clause(session, actor, row, clause):
        raise DomainError("commission.locked")
    session.flush()
    corrected = queries.get_commission(session, commission_id)
    if corrected == row:
        return
    replaced = [("Uppdrag", _describe_origin(row))]
    _record_audit(session, actor, commission, "corrected", "rättade uppdraget", replaced=replaced)
    if matter := agenda_queries.find_matter_by_origin(session, Origin(commission_id=row.id)):
        matter.not_before = due_on
        agenda_services.reword_matter(session, actor, matter, **_word_matter(corrected))


def _find_entered_correction_id(session: Session, row: CommissionRow, clause: str, *, is_handover: bool) -> int | None:
    """Return the latest rättelse that a signed commission follows with this att-sats; refuse any other wording."""
    if row.pending_correction_id:
        wordings = _list_corrected_wordings(session, row)
        if domain.read_wording(f"att {clause}.") in wordings:
            return row.pending_correction_id
        if not is_handover:  # a change of the person alone leaves the rättelse pending
            raise DomainError("commission.not_as_corrected", wording=wordings[0])
    elif clause != row.clause:
        raise DomainError("commission.needs_correction")
    return row.correction_id


def _list_corrected_wordings(session: Session, row: CommissionRow) -> list[str]:
    """List the att-satser that would enter the commission's pending rättelser."""
    corrections = map_corrections_by_paragraph(session, [row.paragraph_id])[row.paragraph_id]
    entered = [(each.was, each.should_be) for each in corrections if each.id <= (row.correction_id or 0)]
    pending = [(each.was, each.should_be) for each in corrections if each.id > (row.correction_id or 0)]
    meeting_id = minutes_queries.get_paragraph(session, row.paragraph_id).meeting_id
    draft = minutes_queries.load_minutes(session, meeting_id).by_id(row.paragraph_id).draft
    signed = next((clause.text for clause in draft.clauses if clause.key == row.clause_key), row.clause)
    texts = list_paragraph_texts(db.require(find_frozen_row(session, row.paragraph_id)))
    other_texts = [text for text in texts if signed not in text]
    return list(map(domain.read_wording, domain.list_corrected_wordings(row.clause, entered, pending, other_texts)))


def _reword_clause(session: Session, actor: Actor | None, row: CommissionRow, clause: str) -> bool:
    """Rewrite the commission's att-sats; return False if its § is locked."""
    meeting = agenda_queries.get_meeting_on(session, row.meeting_on)
    facts = minutes_queries.load_minutes(session, meeting.id)
    paragraph = facts.by_id(row.paragraph_id)
    if not facts.writable or paragraph.immediate_version is not None:
        return False
    minutes.reword_clause(session, actor=actor, meeting=meeting, paragraph_id=paragraph.id, old=row.clause, new=clause)
    return True


def follow_names(session: Session, actor: Actor | None, _cause: object) -> None:
    """Write corrected names into the att-satser that name a person, unless they are locked."""
    session.flush()
    for row in queries.list_misnamed(session):
        name = accounts.get_person_entity(session, db.require(row.named_person_id)).name
        if _reword_clause(session, actor, row, domain.format_commission_clause(name, row.what, row.due_on)):
            queries.lock_commission(session, row.id).to_words = name


def remove_commission(session: Session, *, actor: Actor, commission_id: int) -> None:
    """Remove a commission whose § is still being written, with its att-sats.

    Raises:
        DomainError: ``commission.stands`` when the § is attested; ``minutes.not_open``.
    """
    row = queries.get_commission(session, commission_id)
    if row.stands:
        raise DomainError("commission.stands")
    commission = queries.lock_commission(session, commission_id)
    paragraph = minutes_queries.get_paragraph(session, row.paragraph_id)
    draft = minutes_queries.load_minutes(session, paragraph.meeting_id).by_id(paragraph.id).draft
    matching_keys = (clause.key for clause in draft.clauses if clause.text == row.clause)
    minutes.remove_clause(
        session,
        actor=actor,
        meeting=agenda_queries.get_meeting(session, paragraph.meeting_id),
        paragraph_id=paragraph.id,
        key=row.clause_key or next(matching_keys, None),
    )
    sentence = f"tog bort uppdraget till {row.to_words} att {row.what}"
    _record_audit(session, actor, paragraph, "taken_back", sentence)
    session.delete(commission)
    session.flush()


def check_commission_clauses(session: Session, facts: MinutesFacts) -> list[Problem]:
    """List a problem for each commission whose exact att-sats is missing from its §.

    This blocks the lock, and concerns commissions from an earlier release.
    """
    return [
        paragraph.problem(
            "assignment_not_said",
            f"uppdraget att {row.what} står inte så i beslutet. Ta bort uppdraget under Uppdrag, "
            "och ge det på nytt om det ska gälla.",
        )
        for row in queries.list_for_meeting(session, facts.meeting_id)
        if row.clause not in (paragraph := facts.by_id(row.paragraph_id)).clauses
    ]


def require_no_commission(session: Session, paragraph_id: int) -> None:
    """Refuse to remove a § that gives a commission.

    Raises:
        DomainError: ``commission.given_here``.
    """
    session.flush()
    if queries.list_for_paragraph(session, paragraph_id):
        raise DomainError("commission.given_here")


def report_commission(
    session: Session, *, actor: Actor, commission_id: int, text: str, reported_on: date, register: bool = False
) -> Commission:
    """Record a commission's report and queue it as information for the next meeting.

    ``register`` makes a record of it in the §'s case.

    Raises:
        DomainError: ``commission.waits`` before the § is attested, ``commission.reported`` the
            second time; on ``text``, ``reported_on`` or ``register``.
    """
    commission = queries.lock_commission(session, commission_id)
    session.refresh(commission)
    row = queries.get_commission(session, commission_id)
    _require_valid_report(row, text, reported_on, register=register)
    commission.reported_on, commission.report = reported_on, text.strip()
    commission.reported_by = actor.name
    commission.person_id = row.person_id  # she may have it by her office
    if register and row.case_id is not None:
        content = f"Redovisning av uppdraget i {row.given_at}: {row.what}"
        commission.record_id = register_records.register_record(
            session, actor=actor, case_id=row.case_id, dated=reported_on, content=content
        ).id
    _record_audit(session, actor, commission, "reported", f"redovisade uppdraget att {row.what}")
    _queue_report(session, actor, row, commission.report)
    return commission


def undo_report(session: Session, *, actor: Actor, commission_id: int) -> None:
    """Take back a report that no agenda or record has yet, so that the commission is open again."""
    commission = queries.lock_commission(session, commission_id)
    if commission.reported_on is None:
        return
    origins = (Origin(commission_id=commission.id, part=_REPORT_AFTER_DUE), Origin(commission_id=commission.id))
    matters = [matter for origin in origins if (matter := agenda_queries.find_matter_by_origin(session, origin))]
    if commission.record_id or not matters or matters[0].agenda_item_id:
        raise DomainError("commission.report_in_use")
    for matter in matters:
        if matter.agenda_item_id is None:
            agenda_services.delete_matter(session, matter)
    replaced = [("Redovisning", commission.report)]
    _record_audit(session, actor, commission, "report_undone", "tog tillbaka redovisningen", replaced=replaced)
    commission.reported_on, commission.report, commission.reported_by = None, "", ""


def _require_valid_report(row: CommissionRow, text: str, reported_on: date, *, register: bool) -> None:
    """Require an attested, unreported commission, a text, a valid date and any case."""
    if not row.stands:
        raise DomainError("commission.waits")
    if row.reported_on is not None:
        raise DomainError("commission.reported")
    if row.pending_correction:
        raise DomainError("commission.correction_pending")
    if not text.strip():
        raise DomainError("commission.no_report", field="text")
    if reported_on < row.meeting_on:
        day = format_day(row.meeting_on)
        raise DomainError("commission.reported_early", field="reported_on", day=day)
    if reported_on > clock.today():
        raise DomainError("commission.reported_late", field="reported_on")
    if register and row.case_id is None:
        raise DomainError("commission.no_case", field="register")


def _queue_report(session: Session, actor: Actor, row: CommissionRow, text: str) -> None:
    """Queue the report for a meeting, replacing the item that said it was due."""
    origin = Origin(commission_id=row.id)
    due_matter = agenda_queries.find_matter_by_origin(session, origin)
    if due_matter is not None:
        origin = Origin(commission_id=row.id, part=_REPORT_AFTER_DUE)
        if due_matter.waits:
            reason = "Uppdraget är redovisat."
            agenda_services.drop_matter(session, actor=actor, waiting_id=due_matter.id, reason=reason)
    _queue_for_meeting(session, actor, row, origin=origin, report=text)


def queue_due_commissions(session: Session) -> None:
    """Put commissions that are due before long in the queue for a meeting, each of them once.

    They come up at the first meeting after their last day.
    """
    for row in queries.list_due_unqueued(session, clock.today()):
        origin = Origin(commission_id=row.id)
        _queue_for_meeting(session, None, row, origin=origin, not_before=row.due_on)


def mark_reported_at_meeting(session: Session, _actor: Actor | None, attested: AttestedMinutes) -> None:
    """Mark commissions as reported when an attested § has taken note of them."""
    facts = minutes_queries.load_minutes(session, attested.meeting_id)
    for paragraph in facts.paragraphs:
        if attested.paragraph_id not in (None, paragraph.id) or paragraph.agenda_item_id is None:
            continue
        if not compute_decision(facts, paragraph).takes_note:
            continue
        for commission_id in _iter_commission_ids(session, paragraph.agenda_item_id):
            commission = queries.lock_commission(session, commission_id)
            if commission.reported_on is None:
                commission.person_id = queries.get_commission(session, commission_id).person_id
                day = format_day(attested.meeting_on)
                commission.reported_on, commission.reported_by = (attested.meeting_on, capfirst(commission.to_words))
                commission.report = f"Redovisat på sammanträdet den {day}, {paragraph.label}."
                _record_audit(session, None, commission, "reported", f"redovisade uppdraget att {commission.what}")
    session.flush()


def _iter_commission_ids(session: Session, item_id: int) -> Iterator[int]:
    """Yield the commissions that an agenda item is about, also when it was tabled before."""
    for matter in agenda_queries.list_matters_of_item(session, item_id):
        if matter.commission_id and matter.part != _REPORT_AFTER_DUE:
            yield matter.commission_id
        elif matter.paragraph_id:
            earlier = minutes_queries.get_paragraph(session, matter.paragraph_id)
            yield from _iter_commission_ids(session, earlier.agenda_item_id or 0)


def _describe_origin(row: CommissionRow) -> str:
    due = f" Det ska redovisas senast den {format_day(row.due_on)}." if row.due_on else ""
    return f"{row.whom} har i uppdrag att {row.what} ({row.given_at}).{due}"


def _word_matter(row: CommissionRow, report: str = "") -> dict[str, Any]:
    """Return the heading, background and presenter of the matter about a commission."""
    return {
        "heading": f"Redovisning av uppdrag: {capfirst(row.what)}",
        "background": f"{_describe_origin(row)}\n\n{report}".strip(),
        "presenter": row.person or row.to_words,
    }


def _queue_for_meeting(
    session: Session,
    actor: Actor | None,
    row: CommissionRow,
    *,
    origin: Origin,
    report: str = "",
    not_before: date | None = None,
) -> None:
    agenda_services.enqueue_matter(
        session,
        actor=actor,
        body_id=row.body_id,
        reason=WaitingReason.COMMISSION,
        kind=ItemKind.INFORMATION,
        clauses=[NOTED_CLAUSE],
        case_id=row.case_id,
        not_before=not_before,
        source_label=row.given_at,
        origin=origin,
        **_word_matter(row, report),
    )


def list_duties() -> list[Duty]:
    return [
        Duty(
            "commissions",
            "Uppdrag från styrelsen",
            queries.select_open_by_person,
            lambda row: PanelLink(capfirst(row.what), f"/uppdrag/{row.row_id}"),
            Commission.person_id,
            slot=SoleHolder(Commission.person_id),
            subject=Commission,
            is_still_open=lambda session, row_id: session.get_one(Commission, row_id).reported_on is None,
        )
    ]
