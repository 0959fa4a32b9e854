"""Adds, changes and completes the office's own duties: deadlines that it sets for itself, once or recurring.

An occurrence of a duty for the board is queued for an agenda as a waiting matter, and ``_sync_queue`` updates that
queue after every change. A signed § that adopts the duty's standing proposal completes the occurrence. After any other
decision, the office is asked whether it did.

Occurrences are numbered from 1, and a waiting matter has that number in ``part``. An occurrence's ``chain`` is the
matter that was queued, followed by one more for each time that the board postponed it. The last is the current one.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.services.duties import Duty, SoleHolder
from app.decisions.own_duties import domain, queries
from app.decisions.own_duties.domain import Recurrence
from app.decisions.own_duties.models import OwnDuty, OwnDutyDone
from app.decisions.own_duties.queries import Treatment
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.panels import PanelLink
from app.kernel.database import audit_log, db
from app.kernel.text.cleaning import split_att_clauses
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, Origin, WaitingReason
from app.meetings.minutes.domain.decision.standard_clauses import IMMEDIATE_CLAUSE, RETURNS, UNDECIDED
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes

if TYPE_CHECKING:
    from app.meetings.agenda.models import WaitingMatter

_record_audit = audit_log.Recorder("own_duty")
_HORIZON = timedelta(days=180)  # occurrences due within this time can be acted on, and the first one after it


@dataclass(frozen=True, slots=True)
class DutyFacts:
    heading: str
    due_on: date  # of the next occurrence
    recurrence: Recurrence = Recurrence.NEVER
    is_for_board: bool = False
    proposal: str = ""
    note: str = ""
    responsible_id: int | None = None


def add_duty(session: Session, *, actor: Actor | None, facts: DutyFacts, case_id: int | None = None) -> OwnDuty:
    check_due_day(facts.due_on)
    duty = OwnDuty(case_id=case_id, due_on=facts.due_on, recurrence=facts.recurrence)
    _set_details(session, duty, facts)
    session.add(duty)
    _record_audit(session, actor, duty, "added", f"lade till uppgiften med sista dag {facts.due_on}")
    _sync_queue(session, duty)
    return duty


def add_duties(session: Session, *, actor: Actor, chosen: Sequence[DutyFacts]) -> None:
    if not chosen:
        raise DomainError("own_duty.none_chosen")
    for facts in chosen:
        add_duty(session, actor=actor, facts=facts)


def check_due_day(day: date, field: str = "due_on") -> None:
    first = clock.today().year - domain.MAX_YEARS_BACK
    last = clock.today().year + domain.MAX_YEARS_AHEAD
    if not first <= day.year <= last:
        raise DomainError("own_duty.far_off", field=field, first=first, last=last)


def _set_details(session: Session, duty: OwnDuty, facts: DutyFacts) -> None:
    duty.heading = facts.heading
    duty.note = facts.note
    duty.proposal = facts.proposal
    duty.responsible_id = facts.responsible_id or None
    duty.body_id = organisation.get_board(session).id if facts.is_for_board else None


def _lock(session: Session, duty: OwnDuty) -> None:
    session.flush()
    session.refresh(duty, with_for_update={"of": OwnDuty})


def edit_duty(session: Session, *, actor: Actor, duty: OwnDuty, facts: DutyFacts) -> None:
    """Edit a duty. Completed occurrences keep their due days, and items already on an agenda keep their text."""
    _lock(session, duty)
    number, due_on = duty.next_occurrence
    if (facts.due_on, facts.recurrence) != (due_on, duty.recurrence):
        check_due_day(facts.due_on)
        open_days = duty.map_open_days(clock.today())
        # An overdue occurrence must not be moved past the next one.
        if due_on < clock.today() and facts.due_on >= open_days.get(number + 1, date.max):
            raise DomainError("own_duty.missed", field="due_on", day=due_on)
        is_renewed = not open_days and facts.due_on > due_on  # all was done, so a later day is a new occurrence
        # The anchor is the occurrence that falls due on ``due_on``. The others' days are computed from it.
        duty.anchor_number = max(done.number for done in duty.completions) + 1 if is_renewed else number
        duty.due_on = facts.due_on
        duty.recurrence = facts.recurrence
    renamed = f" ”{duty.heading}” till ”{facts.heading}”" if facts.heading != duty.heading else ""
    _set_details(session, duty, facts)
    moved = f" och flyttade sista dag från {due_on} till {facts.due_on}" if facts.due_on != due_on else ""
    _record_audit(session, actor, duty, "changed", f"ändrade uppgiften{renamed}{moved}")
    for chain in queries.map_matters(session, duty).values():
        matter = chain[0]
        if matter.waits:  # not yet on an agenda
            matter.heading = queries.get_listed_heading(session, duty)
            matter.clauses = list(split_att_clauses(duty.proposal.splitlines()))
    _sync_queue(session, duty)


def set_ended(session: Session, *, actor: Actor, duty: OwnDuty, is_ended: bool, day: date | None = None) -> None:
    _lock(session, duty)
    duty.ended_on = (day or duty.ended_on or clock.today()) if is_ended else None
    action, verb = ("ended", "avslutade") if is_ended else ("resumed", "återupptog")
    _record_audit(session, actor, duty, action, f"{verb} uppgiften")
    _sync_queue(session, duty)


def map_open_days(duty: OwnDuty) -> dict[int, date]:
    """Map the occurrences that can be acted on to their last days."""
    return {} if duty.ended_on else duty.map_open_days(clock.today() + _HORIZON)


def mark_done(
    session: Session,
    *,
    actor: Actor,
    duty: OwnDuty,
    number: int,
    done_on: date,
    note: str,
    record_id: int | None = None,
) -> None:
    """Mark an occurrence as done. One for the board may have been decided under another item."""
    _lock(session, duty)
    due_on = map_open_days(duty).get(number)
    if due_on is None:
        raise DomainError("own_duty.not_open")
    if done_on > clock.today():
        raise DomainError("duty.future", field="done_on")
    if not (note or record_id):
        raise DomainError("own_duty.no_evidence", field="note")
    done = OwnDutyDone(number=number, due_on=due_on, done_on=done_on, done_by=actor.name, note=note)
    done.record_id = record_id or None
    duty.completions.append(done)
    _record_audit(session, actor, duty, "done", f"registrerade att uppgiften med sista dag {due_on} är gjord")
    _sync_queue(session, duty)


def undo_done(session: Session, *, actor: Actor, duty: OwnDuty, number: int) -> date:
    """Open an occurrence again, and return the due day that it had. Its new one follows the current schedule."""
    _lock(session, duty)
    done = db.or_404(next((done for done in duty.completions if done.number == number), None))
    if done.paragraph_id and (chain := queries.map_matters(session, duty).get(number)):
        _allow_requeueing(chain)  # the § did not complete the duty after all
    duty.completions.remove(done)
    _record_audit(session, actor, duty, "undone", f"ångrade att uppgiften med sista dag {done.due_on} är gjord")
    _sync_queue(session, duty)
    return done.due_on


def requeue(session: Session, *, actor: Actor, duty: OwnDuty, number: int | None = None) -> None:
    """Queue again the occurrences that were dropped, and occurrence ``number`` if its signed § did not complete it."""
    _lock(session, duty)
    unanswered = map_unanswered(session, duty)
    for chain_number, chain in queries.map_matters(session, duty).items():
        if chain[-1].dropped_at or (chain_number == number and number in unanswered):
            _record_audit(session, actor, duty, "requeued", "angav att uppgiften ska till styrelsen igen")
            _allow_requeueing(chain)
    _sync_queue(session, duty)


def _allow_requeueing(chain: Sequence[WaitingMatter]) -> None:
    """Detach an occurrence's matters from the duty, so that ``_sync_queue`` can queue the occurrence again."""
    chain[0].own_duty_id = None


def queue_due_duties(session: Session) -> None:
    """Update the queue periodically, since time passes and meetings are planned, moved or cancelled."""
    for duty in queries.list_active(session):
        if duty.body_id:  # the duty is for the board
            _lock(session, duty)
            _sync_queue(session, duty)


def _sync_queue(session: Session, duty: OwnDuty) -> None:
    """Queue the open occurrences whose meeting is near, and drop those that are done, ended or moved far ahead."""
    session.flush()
    today = clock.today()
    due_days = map_open_days(duty) if duty.body_id else {}
    meeting_days = [m.held_on for m in agenda_queries.list_meetings_ahead(session, today) if m.body_id == duty.body_id]
    # The day of the meeting that each occurrence is meant for, or None if it is too early to queue it.
    agenda_days = {number: domain.choose_agenda_day(day, meeting_days, today) for number, day in due_days.items()}
    for number, chain in queries.map_matters(session, duty).items():
        was_postponed = len(chain) > 1  # by the board, so it stays in the queue however distant its due day
        is_too_early = not was_postponed and not agenda_days.get(number)
        if chain[-1].waits and (number not in due_days or is_too_early):
            reason = "Uppgiften är gjord, avslutad eller flyttad."
            agenda_services.drop_matter(session, actor=None, waiting_id=chain[-1].id, reason=reason)
            _allow_requeueing(chain)
    for number, day in agenda_days.items():
        if day is None:
            continue
        matter = agenda_services.enqueue_matter(  # returns the existing matter if this origin is already queued
            session,
            actor=None,
            body_id=db.require(duty.body_id),
            reason=WaitingReason.WISHED,
            kind=ItemKind.DECISION,
            heading=queries.get_listed_heading(session, duty),
            clauses=duty.proposal.splitlines(),
            case_id=duty.case_id,
            origin=Origin(own_duty_id=duty.id, part=number),
        )
        matter.not_before = date(day.year, day.month, day.day)  # a plain date, not a MeetingDate
        matter.told = f"Sista dag {format_day(due_days[number])}"  # the text on where the matter comes from


def mark_decided(session: Session, _actor: Actor | None, attested: AttestedMinutes) -> None:
    """Record the occurrences whose proposals the newly signed §§ have adopted."""
    for duty in queries.list_active(session):
        _lock(session, duty)
        due_days = map_open_days(duty)
        for number, chain in queries.map_matters(session, duty).items():
            if number not in due_days or chain[-1].agenda_item_id is None:
                continue
            treatment = queries.find_treatment(session, attested.meeting_id, chain[-1].agenda_item_id)
            # ``attested.paragraph_id`` is set when a single § was attested, and None for the whole minutes.
            if treatment is None or attested.paragraph_id not in {None, treatment.paragraph.id}:
                continue
            paragraph = treatment.paragraph
            clauses = [clause for clause in paragraph.clauses if clause != IMMEDIATE_CLAUSE]
            if paragraph.outcome in RETURNS | UNDECIDED:
                if attested.paragraph_id is None:
                    _allow_requeueing(chain)  # postponed or not decided, and nothing else would bring it back
            elif domain.is_done_by(clauses, split_att_clauses(duty.proposal.splitlines())):
                _record_treatment(session, None, duty, number, treatment)
        _sync_queue(session, duty)


def accept_paragraph(session: Session, *, actor: Actor, duty: OwnDuty, number: int) -> None:
    """Complete an occurrence whose signed § differs from the proposal, when the office confirms that it suffices."""
    _lock(session, duty)
    treatment = map_unanswered(session, duty).get(number)
    if treatment is None:
        raise DomainError("own_duty.not_open")
    _record_treatment(session, actor, duty, number, treatment)
    _sync_queue(session, duty)


def map_unanswered(session: Session, duty: OwnDuty) -> dict[int, Treatment]:
    """Map each open occurrence that has a signed § to that §. The office must say whether it completed the duty."""
    numbers = {matter.part for matter in duty.matters if matter.agenda_item_id} & map_open_days(duty).keys()
    chains = queries.map_matters(session, duty) if numbers else {}
    treatments = {
        number: queries.find_signed_treatment(session, chains[number][-1]) for number in numbers & chains.keys()
    }
    return {number: treatment for number, treatment in treatments.items() if treatment}


def _record_treatment(session: Session, actor: Actor | None, duty: OwnDuty, number: int, treatment: Treatment) -> None:
    paragraph = treatment.paragraph
    days = {"due_on": map_open_days(duty)[number], "done_on": treatment.decided_on}
    duty.completions.append(OwnDutyDone(number=number, done_by="", paragraph_id=paragraph.id, **days))
    _record_audit(session, actor, duty, "done", f"registrerade att uppgiften är gjord i {paragraph.label}")


def list_handovers() -> list[Duty]:
    """Declare own duties as something to hand over when the person responsible leaves."""
    return [
        Duty(
            "own_duties",
            "Egna uppgifter och bevakningar",
            queries.select_open_by_person,
            lambda row: PanelLink(row.heading, f"/uppgifter/{row.row_id}"),
            OwnDuty.responsible_id,
            slot=SoleHolder(OwnDuty.responsible_id),
            subject=OwnDuty,
        )
    ]
