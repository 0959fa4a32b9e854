"""Records that a person leaves the association (a departure), hands over her duties, and can undo both.

A duty is a kind of open work, such as the cases that she is responsible for. It consists of rows, here the cases. She
has a "part" (a role) in each row, which the duty's ``slot`` reads and sets.

``build_plan`` lists her seats and open duties with proposed successors, and ``record_departure`` saves the office's
choices. Seats and coming meetings change at once. Other duties are handed over, and the account is closed, by the
worker after her last day. Every change is stored with the ``Departure``, so that ``take_back_departure`` can undo it.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Any, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts import services as account_services
from app.association.organisation import queries
from app.association.organisation.domain.departures import OFFICES, LaterSeats, Outcome, find_successor_id
from app.association.organisation.models import Departure, Handover, Seat
from app.association.organisation.queries import departures as departure_queries
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries.seats import SeatRow
from app.association.organisation.services import duties, seat_takeover, terms
from app.association.organisation.services import seats as seat_services
from app.association.organisation.services.duties import Duty, OpenDuty
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.text.json_notation import parse_iso_date

_record_audit = audit_log.Recorder("leaving")


class SeatPlan(NamedTuple):
    """A seat that the person holds on her last day, and who could take it over."""

    seat: SeatRow
    runs_on: bool  # it continues after the last day unless it is ended
    successor: SeatRow | None
    substitute: SeatRow | None  # who can step in (lag 2003:1210, 15 §)


@dataclass(frozen=True, slots=True)
class Plan:
    """The seats and duties to decide about for a given last day, and the proposed successor for the duties."""

    seats: list[SeatPlan]
    later_seats: list[SeatRow]
    used_seat_ids: set[int]  # later seats that cannot be removed
    open_duties: list[OpenDuty]
    successor_id: int | None


class Answer(NamedTuple):
    """The office's choice for one kind of duty."""

    outcome: Outcome
    successor_id: int | None = None


@dataclass(frozen=True, slots=True)
class Choices:
    """The office's choices on the handover form. A duty without an answer is left as it is."""

    ending_seat_ids: Collection[int] = ()
    substitute_seat_ids: Mapping[int, int] = field(default_factory=dict)  # by the ledamot's seat
    answers: Mapping[str, Answer] = field(default_factory=dict)  # by the duty's key
    closes_account: bool = False


def find_last_day(session: Session, person_id: int) -> date | None:
    """Return the last day that is on record: that of a departure, or of her last seat if all have ended."""
    days = [departure.last_day for departure in departure_queries.list_departures(session, person_id)]
    ends = [seat.valid_to or date.max for seat in seat_queries.list_person_seats(session, person_id)]
    if ends and max(ends) < clock.today():
        days.append(max(ends))
    return max(days, default=None)


def find_conflicting_day(session: Session, person_id: int, last_day: date) -> date | None:
    """Return the last day of another departure that must be undone before this one is recorded.

    That is one that is still to come, or an earlier one after which the person kept no seat and no duty.
    """
    departures = departure_queries.list_departures(session, person_id)
    if any(departure.last_day == last_day for departure in departures):
        return None
    ends = [seat.valid_to or date.max for seat in seat_queries.list_person_seats(session, person_id)]
    for departure in departures:
        is_final = not departure.keeps_duties and all(end <= departure.last_day for end in ends)
        if departure.last_day >= clock.today() or (is_final and departure.last_day < last_day):
            return departure.last_day
    return None


def build_plan(session: Session, person_id: int, last_day: date) -> Plan:
    """List a person's seats and duties. A successor is sought on the day after her last, and failing that today."""
    own_seats = seat_queries.list_person_seats(session, person_id)
    gone_ids = departure_queries.list_ids_of_leavers(session)
    next_day = last_day + timedelta(days=1)
    seats_by_day = [
        [seat for seat in seat_queries.list_all_seats_on(session, day) if seat.person_id not in gone_ids]
        for day in (next_day, max(next_day, clock.today()))
    ]
    seats = [
        SeatPlan(
            seat,
            runs_on=(seat.valid_to or date.max) > last_day,
            successor=_find_successor(seat, seats_by_day, last_day),
            substitute=seat_takeover.propose_substitute_for_leaver(session, seat_id=seat.id, last_day=last_day),
        )
        for seat in own_seats
        if seat.valid_from <= last_day <= (seat.valid_to or date.max)
    ]
    later_seats = [seat for seat in own_seats if seat.valid_from > last_day]
    has_had_office = any(seat.role in OFFICES and seat.valid_from <= last_day for seat in own_seats)
    return Plan(
        seats,
        later_seats=later_seats,
        used_seat_ids={seat.id for seat in later_seats if _is_used(session, seat)},
        open_duties=duties.list_open_duties(session, person_id, last_day),
        successor_id=_propose_successor_id(seats, has_had_office=has_had_office),
    )


def _propose_successor_id(seats: Sequence[SeatPlan], *, has_had_office: bool) -> int | None:
    """Propose who takes over the duties, preferring the successor in a seat that is already ending.

    The duties of a chair, a director or the like go only to the next holder of that office, never to a substitute.
    """
    plans = sorted(seats, key=lambda plan: plan.runs_on)
    if has_had_office:
        candidates = [plan.successor for plan in plans if plan.seat.role in OFFICES]
    else:
        candidates = [plan.successor or plan.substitute for plan in plans]
    return next((candidate.person_id for candidate in candidates if candidate), None)


def _is_used(session: Session, seat: SeatRow) -> bool:
    return seat.valid_from <= clock.today() and seat_services.is_seat_used(session, session.get_one(Seat, seat.id))


def list_later_seats(session: Session, seat: Seat) -> list[SeatRow]:
    """List the same person's later seats that are not over: in the same body, or in the same role outside bodies."""
    return [
        row
        for row in seat_queries.list_person_seats(session, seat.person_id)
        if row.body_id == seat.body_id
        and (seat.body_id or row.role is seat.role)
        and row.valid_from > seat.valid_from
        and (row.valid_to or date.max) >= clock.today()
    ]


def _find_successor(seat: SeatRow, seats_by_day: Sequence[Sequence[SeatRow]], last_day: date) -> SeatRow | None:
    for seats in seats_by_day:
        if successor_id := find_successor_id(seat, seats, last_day):
            return next(other for other in seats if other.person_id == successor_id)
    return None


def record_departure(session: Session, *, actor: Actor, person_id: int, last_day: date, choices: Choices) -> Departure:
    """End the chosen seats and store the handovers, carrying out those that are already due.

    Submitting again for the same day adds to the same departure.

    Raises:
        DomainError: on a duty's key, on ``closes_account``, ``leaving.other_day``, or as when a seat is edited.
    """
    person = accounts.get_person_entity(session, person_id)
    departure_queries.lock_person(session, person_id)  # serialises concurrent submissions
    if other_day := find_conflicting_day(session, person_id, last_day):
        raise DomainError("leaving.other_day", name=person.name, last_day=other_day)
    earlier = departure_queries.list_departures(session, person_id)
    departure = next((row for row in earlier if row.last_day == last_day), None)
    if departure is None:
        departure = Departure(person=person, last_day=last_day, seat_changes=[])
        session.add(departure)
    _end_seats(session, actor, departure, choices)
    for duty in duties.list_duties():
        if duty.slot and duty.key in choices.answers:  # a duty without a slot cannot be handed over
            _add_handover(session, departure, earlier, duty, choices.answers[duty.key])
    _forget_finished_duties(session, departure, earlier)
    every_departure = {departure, *earlier}
    keeps_duties = any(handover.outcome is Outcome.KEEP for row in every_departure for handover in row.handovers)
    for row in every_departure:
        row.keeps_duties = keeps_duties
    if choices.closes_account:
        _check_closing(session, actor, departure)
    departure.closes_account = choices.closes_account
    departure.is_pending = True
    _record_audit(session, actor, person, "recorded", f"registrerade {last_day} som sista dag för {person.name}")
    _carry_out(session, actor, departure)
    return departure


def _map_last_days(session: Session) -> dict[int, str | None]:
    rows = session.execute(select(Seat.id, Seat.valid_to))
    return {seat_id: valid_to.isoformat() if valid_to else None for seat_id, valid_to in rows}


def _end_seats(session: Session, actor: Actor, departure: Departure, choices: Choices) -> None:
    """End the chosen seats and let substitutes step in.

    To allow an undo, ``departure.seat_changes`` gets an entry for each seat that changed. That of an ended or added
    seat has its "id", and its last day "before" and "after". That of a deleted seat has its values under "removed".
    """
    last_day = departure.last_day
    before = _map_last_days(session)
    seats = seat_queries.list_person_seats(session, departure.person.id)
    removals = [
        _remove_later_seat(session, actor, seat, error_field=f"seat-{seat.id}")
        for seat in seats
        if seat.valid_from > last_day and seat.id in choices.ending_seat_ids
    ]
    for seat in seats:
        runs_on = seat.valid_from <= last_day < (seat.valid_to or date.max)
        if runs_on and seat.id in choices.ending_seat_ids:
            terms.end_seat(session, actor, seat.id, last_day)
        if substitute_seat_id := choices.substitute_seat_ids.get(seat.id):
            is_kept = runs_on and seat.id not in choices.ending_seat_ids
            if is_kept or not seat_takeover.propose_substitute(session, seat_id=seat.id, last_day=last_day):
                raise DomainError("leaving.seat_kept", field=f"substitute-{seat.id}")
            seat_takeover.step_in(session, actor=actor, seat_id=seat.id, substitute_seat_id=substitute_seat_id)
    session.flush()
    changes = [
        {"id": seat_id, "before": before.get(seat_id), "after": after, "is_added": seat_id not in before}
        for seat_id, after in sorted(_map_last_days(session).items())
        if seat_id not in before or before[seat_id] != after
    ]
    departure.seat_changes = [*departure.seat_changes, *changes, *removals]


def _remove_later_seat(session: Session, actor: Actor, row: SeatRow, *, error_field: str) -> dict[str, Any]:
    """Remove a seat that begins after the last day. Return the values needed to restore it, without its free text."""
    if _is_used(session, row):
        raise DomainError("leaving.seat_used", field=error_field, role=row.role_word, first_day=row.valid_from)
    seat = queries.get_row(session, Seat, row.id)
    values = {name: getattr(seat, name) for name in ("role", "body_id", "member_organisation_id", "order_of_call")}
    values |= {"valid_from": seat.valid_from.isoformat(), "valid_to": seat.valid_to and seat.valid_to.isoformat()}
    if seat.valid_from <= clock.today():
        seat_services.remove_seat(session, actor=actor, seat_id=seat.id)
    else:  # ``remove_seat`` would log it as a mistake, and refuse it if a summons has gone out
        sentence = f"tog bort uppdraget för {seat.person.name} som skulle ha börjat {seat.valid_from}"
        _record_audit(session, actor, seat.person, "seat_removed", sentence)
        seat_services.delete_seat(session, seat)
    return {"is_added": False, "removed": values}


def _add_removed_seat(session: Session, actor: Actor, person_id: int, stored: Mapping[str, Any]) -> None:
    days = {name: parse_iso_date(stored[name]) for name in ("valid_from", "valid_to")}
    values: dict[str, Any] = {**stored, **days, "role": Role(stored["role"])}
    seat_services.add_seat(session, actor=actor, values=seat_services.SeatValues(person_id=person_id, **values))


def _add_handover(
    session: Session, departure: Departure, earlier: Sequence[Departure], duty: Duty, answer: Answer
) -> None:
    """Store the choice for a duty, replacing earlier choices for it that have not moved any rows yet."""
    if answer.successor_id is not None:
        successor = accounts.get_person(session, answer.successor_id)
        if successor.id == departure.person_id or successor.id in departure_queries.list_ids_of_leavers(session):
            raise DomainError("leaving.successor_gone", field=duty.key, name=successor.name)
        if duty.needs_login and successor.user_id is None:
            raise DomainError("leaving.successor_without_login", field=duty.key, name=successor.name)
    for row in earlier:
        row.handovers = [handover for handover in row.handovers if handover.duty != duty.key or handover.moved]
    departure.handovers.append(Handover(duty=duty.key, outcome=answer.outcome, successor_id=answer.successor_id))


def _forget_finished_duties(session: Session, departure: Departure, earlier: Sequence[Departure]) -> None:
    """Drop earlier choices to keep a duty that has since been finished, so that the person can count as having left."""
    open_keys = {duty.key for duty, _ in duties.list_open_duties(session, departure.person.id, departure.last_day)}
    for row in earlier:
        if row.last_day < departure.last_day:
            row.handovers = [
                each for each in row.handovers if each.outcome is not Outcome.KEEP or each.duty in open_keys
            ]


def _check_closing(session: Session, actor: Actor, departure: Departure) -> None:
    """Refuse to close the account of a person who keeps a seat or a duty, or the user's own with immediate effect."""
    person = departure.person
    seats = seat_queries.list_person_seats(session, person.id)
    if departure.keeps_duties or any((seat.valid_to or date.max) > departure.last_day for seat in seats):
        raise DomainError("leaving.seats_remain", field="closes_account", name=person.name)
    if person.id == actor.person_id and departure.last_day < clock.today():
        raise DomainError("accounts.cannot_close_own", field="closes_account")


def carry_out_departures(session: Session) -> None:
    """Complete the departures whose last day has passed. A periodic task of the worker."""
    due = select(Departure).where(Departure.is_pending, Departure.last_day < clock.today())
    for departure in session.scalars(due.order_by(Departure.last_day, Departure.id).with_for_update()).all():
        _carry_out(session, None, departure)


def _carry_out(session: Session, actor: Actor | None, departure: Departure) -> None:
    """Carry out the handovers that are due. Once the last day has passed, also revoke the person's access."""
    session.flush()
    has_passed = departure.last_day < clock.today()
    duties_by_key = {duty.key: duty for duty in duties.list_duties()}
    gone_ids = departure_queries.list_ids_of_leavers(session)
    for handover in departure.handovers:
        duty = duties_by_key[handover.duty]
        # A dated duty consists of meetings after the last day, so it is handed over at once.
        if handover.is_done or not (has_passed or duty.is_dated):
            continue
        if handover.successor_id in gone_ids:  # the successor has left too, since being chosen
            handover.outcome = Outcome.WAIT
            handover.successor_id = None
        if handover.outcome in {Outcome.HAND_OVER, Outcome.DROP}:
            rows = duties.fetch_open(session, duty, departure.person_id, departure.last_day)
            handover.moved = [_hand_over_row(session, actor, departure, handover, duty, row.row_id) for row in rows]
            handover.is_done = True
    if has_passed:
        departure.is_pending = False
        _revoke_access(session, actor, departure)
    session.flush()


def _revoke_access(session: Session, actor: Actor | None, departure: Departure) -> None:
    """Expire the person's invitations, and close her account if that was chosen, unless she has a seat or duty left."""
    person = departure.person
    if person.id not in departure_queries.list_ids_of_leavers(session):
        return
    account_services.expire_entry_links(session, person.id)
    if person.user is not None and person.user.closed_at is None:
        account_services.expire_invitations(session, person.user)
        if departure.closes_account:
            account_services.close_user(session, actor=actor, person_id=person.id)


def _hand_over_row(
    session: Session, actor: Actor | None, departure: Departure, handover: Handover, duty: Duty, row_id: int
) -> list[Any]:
    """Give one row to the successor, if any. Return [row id, the leaver's part, the successor's earlier part].

    A successor who already has a part keeps it, unless the leaver had the highest one (``top_part``).
    """
    slot = db.require(duty.slot)
    part = slot.get(session, row_id, departure.person_id)
    slot.put(session, actor, row_id, departure.person_id, None)
    sentence = f"tog bort {departure.person.name}, som slutar"
    earlier_part = None
    if handover.successor_id is not None:
        earlier_part = slot.get(session, row_id, handover.successor_id)
        if earlier_part is None or part == duty.top_part:
            slot.put(session, actor, row_id, handover.successor_id, part)
        successor = accounts.get_person_entity(session, handover.successor_id)
        sentence = f"lämnade över från {departure.person.name} till {successor.name}"
    _record_on_row(session, actor, duty, row_id, "handed_over", sentence)
    return [row_id, part, earlier_part]


def _record_on_row(session: Session, actor: Actor | None, duty: Duty, row_id: int, action: str, sentence: str) -> None:
    subject = session.get_one(db.require(duty.subject), row_id)
    _record_audit(session, actor, subject, action, f"{sentence} ({duty.heading.lower()})")


def take_back_departure(session: Session, *, actor: Actor, person_id: int, departure_id: int) -> None:
    """Undo a departure. Seats and rows that have changed since are left alone, and a closed account stays closed.

    Raises:
        DomainError: ``leaving.has_served``, or as when a seat is edited.
    """
    departures = departure_queries.list_departures(session, person_id)
    departure = db.or_404(next((row for row in departures if row.id == departure_id), None))
    # Remove the added seats first, or the restored ones would overlap them.
    for change in sorted(departure.seat_changes, key=lambda change: not change["is_added"]):
        if "removed" in change:
            _add_removed_seat(session, actor, person_id, change["removed"])
        else:
            _restore_seat(session, actor, change)
    duties_by_key = {duty.key: duty for duty in duties.list_duties()}
    for handover in reversed(departure.handovers):
        for moved in handover.moved:
            _hand_back_row(session, actor, departure, handover, duties_by_key[handover.duty], moved)
    person = departure.person
    _record_audit(session, actor, person, "taken_back", f"ångrade att {person.name} slutar {departure.last_day}")
    session.delete(departure)
    session.flush()


def _restore_seat(session: Session, actor: Actor, change: Mapping[str, Any]) -> None:
    seat = session.get(Seat, change["id"])
    if seat is None or seat.valid_to != parse_iso_date(change["after"]):
        return
    if not change["is_added"]:
        values = db.from_row(seat_services.SeatValues, seat, valid_to=parse_iso_date(change["before"]))
        seat_services.edit_seat(session, actor=actor, seat_id=seat.id, values=values)
        return
    # The seat was added for a substitute who stepped in. Only past meetings prevent its removal, since she is
    # summoned to coming ones as a substitute anyway.
    yesterday = clock.today() - timedelta(days=1)
    seat_until_yesterday = Seat(
        person_id=seat.person_id, body_id=seat.body_id, valid_from=seat.valid_from, valid_to=yesterday
    )
    if any(seat_services.seat_used(session, seat_until_yesterday)):
        raise DomainError("leaving.has_served", name=seat.person.name)
    _record_audit(session, actor, seat.person, "seat_taken_back", f"ångrade att {seat.person.name} blev ledamot")
    seat_services.delete_seat(session, seat)


def _hand_back_row(
    session: Session, actor: Actor, departure: Departure, handover: Handover, duty: Duty, moved: Sequence[Any]
) -> None:
    row_id, part, earlier_part = moved
    slot = db.require(duty.slot)
    if session.get(db.require(duty.subject), row_id) is None or not duty.is_still_open(session, row_id):
        return
    if handover.successor_id is not None:
        if slot.get(session, row_id, handover.successor_id) is None:
            return
        slot.put(session, actor, row_id, handover.successor_id, earlier_part)
    slot.put(session, actor, row_id, departure.person_id, part)
    _record_on_row(session, actor, duty, row_id, "handed_back", f"ångrade överlämningen från {departure.person.name}")


def save_seat(
    session: Session,
    *,
    actor: Actor,
    seat_id: int,
    values: seat_services.SeatValues,
    steps_in: bool,
    later_seats: LaterSeats = LaterSeats.KEEP,
) -> str:
    """Save an edited seat. If it ends mid-term and ``steps_in`` is set, the substitute takes it over.

    Return the substitute's name, or "". A seat cannot be extended past its holder's coming departure.
    """
    stored = queries.get_row(session, Seat, seat_id)
    for departure in departure_queries.list_departures(session, stored.person_id):
        is_extended = (stored.valid_to or date.max) <= departure.last_day < (values.valid_to or date.max)
        if is_extended and departure.last_day >= clock.today() and values.person_id == stored.person_id:
            raise DomainError(
                "leaving.other_day", field="valid_to", name=departure.person.name, last_day=departure.last_day
            )
    later = list_later_seats(session, stored) if values.person_id == stored.person_id else []
    if later_seats is LaterSeats.REMOVE:
        for seat in later:
            _remove_later_seat(session, actor, seat, error_field="later_seats")
    seat_services.edit_seat(session, actor=actor, seat_id=seat_id, values=values)
    if values.valid_to is None or not steps_in:
        return ""
    if substitute := seat_takeover.propose_substitute(session, seat_id=seat_id, last_day=values.valid_to):
        seat_takeover.step_in(session, actor=actor, seat_id=seat_id, substitute_seat_id=substitute.id)
    return substitute.name if substitute else ""
