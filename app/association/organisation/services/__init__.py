"""Services for the association, its members, bodies, seats and settings."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services import PersonFacts, create_first_login
from app.association.accounts.services.matching import find_or_create_person
from app.association.organisation import domain, models, queries
from app.association.organisation.domain import Series, parse_pattern_fields, settings, staffing
from app.association.organisation.domain.numbers import Numbered, NumberSeries, check_next_number
from app.association.organisation.domain.seats import SeatFacts, check_seat, normalize_organisation_number
from app.association.organisation.services.board_size import follow_setting
from app.association.register.domain import check_case_pattern
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES, Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, counters, db, editing
from app.kernel.database.db import Base

_record_audit = audit_log.Recorder("association")


def _require_unique_name(
    session: Session,
    model: type[models.MemberOrganisation | models.Body | models.NoticeBoard],
    name: str,
    code: str,
    row_id: int | None = None,
) -> None:
    """Reject a new name that another row of the model has, ignoring case."""
    names = dict(session.execute(select(model.id, model.name)).all())
    if names.pop(row_id or 0, None) != name:
        for other_name in names.values():
            if other_name.casefold() == name.casefold():
                raise DomainError(code, field="name", name=other_name)


def _apply_changes(row: Base, values: Mapping[str, object]) -> dict[str, str]:
    """Set attributes on a row and return the old values as strings for the audit log."""
    before = {name: str(getattr(row, name)) for name in values}
    for name, value in values.items():
        setattr(row, name, value)
    return before


def add_member(
    session: Session,
    *,
    actor: Actor | None,
    name: str,
    party_type: domain.PartyType,
    outside_region: bool = False,
    joined_on: date | None = None,
) -> models.MemberOrganisation:
    """Add a member organisation, last in lists; a kommun or region gets its notice board (rule F7).

    Raises:
        DomainError: when it is there already.
    """
    _require_unique_name(session, models.MemberOrganisation, name, "association.member_exists")
    _check_outside_region(party_type, outside_region=outside_region)
    position = queries.get_last_member_position(session) + 1
    member = models.MemberOrganisation(
        name=name, party_type=party_type, position=position, outside_region=outside_region, joined_on=joined_on
    )
    session.add(member)
    _record_audit(session, actor, member, "add_member", f"lade till medlemmen {name}")
    # A board of the same name may or may not be the member's: then the office is asked.
    board_names = {board.name.casefold() for board in queries.list_notice_boards(session)}
    if party_type in domain.PARTIES_WITH_BOARD and _build_board_name(member).casefold() not in board_names:
        set_member_board(session, actor=actor, member_id=member.id)
    return member


def _check_outside_region(party_type: domain.PartyType, *, outside_region: bool) -> None:
    if outside_region and party_type is not domain.PartyType.MUNICIPALITY:
        raise DomainError("association.outside_region_kind", field="outside_region")


def edit_member(
    session: Session,
    *,
    actor: Actor,
    member_id: int,
    name: str,
    party_type: domain.PartyType,
    joined_on: date | None,
    left_on: date | None,
    outside_region: bool = False,
    email: str = "",
) -> None:
    """Update a member organisation; one with a last day remains in the history."""
    member = queries.get_row(session, models.MemberOrganisation, member_id)
    _require_unique_name(session, models.MemberOrganisation, name, "association.member_exists", member_id)
    if joined_on and left_on and left_on < joined_on:
        raise DomainError("association.left_before_joining", field="left_on")
    _check_outside_region(party_type, outside_region=outside_region)
    kind = {"party_type": party_type, "outside_region": outside_region}
    before = _apply_changes(member, {"name": name, **kind, "email": email, "joined_on": joined_on, "left_on": left_on})
    _record_audit(session, actor, member, "edit_member", f"ändrade medlemmen {name}", before=before)


def order_members(session: Session, *, actor: Actor, order: Sequence[int]) -> None:
    """Put the member organisations in this order of ids; those left out come after."""
    rank = {member_id: place for place, member_id in enumerate(order)}
    rows = sorted(queries.list_members(session), key=lambda member: (rank.get(member.id, len(rank)), member.position))
    for position, row in enumerate(rows, start=1):
        row.position = position
    association = queries.get_association(session)
    _record_audit(session, actor, association, "order_members", "ändrade medlemmarnas ordning")


def add_body(session: Session, *, actor: Actor | None, name: str, kind: domain.BodyKind) -> models.Body:
    """Add a body; raises DomainError for a name that is taken or a second board."""
    _require_unique_name(session, models.Body, name, "association.body_exists")
    if kind is domain.BodyKind.BOARD and any(other.kind is kind for other in queries.list_bodies(session)):
        raise DomainError("association.one_board", field="kind")
    body = models.Body(name=name, kind=kind)
    session.add(body)
    _record_audit(session, actor, body, "add_body", f"lade till {name}")
    return body


def edit_body(
    session: Session, *, actor: Actor, body_id: int, name: str, kind: domain.BodyKind, ended_on: date | None
) -> None:
    """Change a body; the board remains the board.

    Raises:
        DomainError: a name that is taken; a board that would end, or become or cease to be one.
    """
    body = queries.get_body(session, body_id)
    _require_unique_name(session, models.Body, name, "association.body_exists", body_id)
    if body.kind is domain.BodyKind.BOARD and (kind is not body.kind or ended_on is not None):
        raise DomainError("association.board_kept")
    if body.kind is not domain.BodyKind.BOARD and kind is domain.BodyKind.BOARD:
        raise DomainError("association.one_board", field="kind")
    before = _apply_changes(body, {"name": name, "kind": kind, "ended_on": ended_on})
    _record_audit(session, actor, body, "edit_body", f"ändrade {name}", before=before)


def add_notice_board(
    session: Session,
    *,
    actor: Actor | None,
    name: str,
    place: str,
    digital: bool,
    member_organisation_id: int | None = None,
    registrar_email: str = "",
) -> None:
    """Add a board on which the association announces: a member's, or its own (rule F7)."""
    _require_unique_name(session, models.NoticeBoard, name, "association.notice_board_exists")
    if member_organisation_id is not None:
        _check_board_member(session, member_organisation_id, digital=digital)
    board = models.NoticeBoard(
        name=name,
        place=place,
        digital=digital,
        member_organisation_id=member_organisation_id,
        registrar_email=registrar_email,
    )
    session.add(board)
    _record_audit(session, actor, board, "add_notice_board", f"lade till anslagstavlan {name}")


board_used: Hook[[Session, int], bool] = Hook()
"""Answers whether anything has been posted on a notice board."""


def edit_notice_board(
    session: Session,
    *,
    actor: Actor | None,
    board_id: int,
    name: str,
    place: str,
    digital: bool,
    ended_on: date | None,
    member_organisation_id: int | None,
    registrar_email: str,
) -> None:
    """Change a notice board; with a last day nothing more is posted on it (rule F7)."""
    board = queries.get_row(session, models.NoticeBoard, board_id)
    _require_unique_name(session, models.NoticeBoard, name, "association.notice_board_exists", board_id)
    if digital != board.digital and any(board_used(session, board_id)):  # its notices would move
        raise DomainError("association.notice_board_used", field="digital")
    changes_member = board.member_organisation_id not in {None, member_organisation_id}
    if changes_member and any(board_used(session, board_id)):
        raise DomainError("association.board_member_fixed", field="member_organisation_id")
    if member_organisation_id is not None:
        _check_board_member(session, member_organisation_id, digital=digital, board_id=board_id, ended_on=ended_on)
    values = {"name": name, "place": place, "digital": digital, "ended_on": ended_on}
    owner = {"member_organisation_id": member_organisation_id, "registrar_email": registrar_email}
    before = _apply_changes(board, values | owner)
    _record_audit(session, actor, board, "edit_notice_board", f"ändrade anslagstavlan {name}", before=before)


def _check_board_member(
    session: Session, member_id: int, *, digital: bool, board_id: int | None = None, ended_on: date | None = None
) -> None:
    """Reject a notice board that cannot be this member's; it may have one open-ended board."""
    member, field = (queries.get_row(session, models.MemberOrganisation, member_id), "member_organisation_id")
    if digital:
        raise DomainError("association.board_member_digital", field=field)
    if ended_on is not None:
        return
    if member.party_type not in domain.PARTIES_WITH_BOARD:
        raise DomainError("association.board_member_kind", field=field)
    for other in queries.list_notice_boards(session, date.max):
        if other.member_organisation_id == member_id and other.id != board_id:
            raise DomainError("association.board_member_taken", field=field, member=member.name, board=other.name)


def _build_board_name(member: models.MemberOrganisation) -> str:
    return f"{domain.format_genitive(member.name)} anslagstavla"


def set_member_board(
    session: Session, *, actor: Actor | None, member_id: int, board_id: int | None = None, registrar_email: str = ""
) -> None:
    """Give a kommun or region its notice board: one that exists already, or else a new one."""
    member = queries.get_row(session, models.MemberOrganisation, member_id)
    if board_id is None:
        add_notice_board(
            session,
            actor=actor,
            name=_build_board_name(member),
            place=f"{domain.format_genitive(member.name)} webbplats",
            digital=False,
            member_organisation_id=member_id,
            registrar_email=registrar_email,
        )
        return
    board = queries.get_row(session, models.NoticeBoard, board_id)
    edit_notice_board(
        session,
        actor=actor,
        board_id=board_id,
        name=board.name,
        place=board.place,
        digital=board.digital,
        ended_on=board.ended_on,
        member_organisation_id=member_id,
        registrar_email=registrar_email,
    )


seat_used: Hook[[Session, models.Seat], bool] = Hook()
"""Answers whether somebody has been called to a meeting, or been at it, by a seat."""


@dataclass(frozen=True, slots=True)
class SeatValues:
    """What a seat says; ``body_id`` is None for the office, auditors and applicants."""

    person_id: int
    role: Role
    valid_from: date
    valid_to: date | None = None
    body_id: int | None = None
    member_organisation_id: int | None = None
    appointed_by: str = ""
    order_of_call: int = 0


def add_seat(session: Session, *, actor: Actor | None, values: SeatValues) -> models.Seat:
    """Give a person a seat (rules F9, F11, SUB).

    Raises:
        DomainError: ends before it starts, a role that the body does not have, no member for a
            seat in the board, the person sits there already, or the chair is taken.
    """
    name = _validate_seat(session, values, seat_id=None)
    seat = models.Seat(**asdict(values))
    session.add(seat)
    holder = "sig" if actor and actor.person_id == values.person_id else name
    sentence = f"registrerade {holder} som {_describe_seat(session, values)} från {values.valid_from}"
    _record_audit(session, actor, seat, "add_seat", sentence)
    return seat


def add_newcomer(
    session: Session, *, actor: Actor, facts: PersonFacts, values: SeatValues, same_as: str = ""
) -> models.Seat:
    """Add a person with a seat; raises as ``add_seat`` and ``find_or_create_person`` do."""
    person_id = find_or_create_person(session, actor=actor, facts=facts, answer=same_as, is_typed=True)
    return add_seat(session, actor=actor, values=replace(values, person_id=person_id))


def edit_seat(session: Session, *, actor: Actor, seat_id: int, values: SeatValues) -> None:
    """Change a seat; it is ended by its last day.

    Raises:
        DomainError: as for ``add_seat``, and when nobody would be left at the office.
    """
    seat = queries.get_row(session, models.Seat, seat_id)
    name = _validate_seat(session, values, seat_id=seat_id)
    staffed_until = _find_last_staffed_day(session) if seat.role in OFFICE_ROLES else None
    before = _apply_changes(seat, asdict(values))
    session.flush()
    if staffed_until:
        _require_office_staff(session, staffed_until, field="valid_to")
    sentence = f"ändrade uppdraget för {name} som {_describe_seat(session, values)}"
    _record_audit(session, actor, seat, "edit_seat", sentence, before=before)


def move_seat_start(session: Session, *, actor: Actor, seat_id: int, day: date) -> None:
    """Change a seat's first day, validated and audited like any seat edit."""
    values = db.from_row(SeatValues, queries.get_row(session, models.Seat, seat_id), valid_from=day)
    edit_seat(session, actor=actor, seat_id=seat_id, values=values)


def _find_last_staffed_day(session: Session) -> date:
    today = clock.today()
    return queries.find_last_staffed_day(queries.list_governing_seats(session, today), today)


def _require_office_staff(session: Session, staffed_until: date, field: str | None = None) -> None:
    """Reject a change that leaves nobody in the office, today or soon. ``staffed_until`` is from before the change."""
    today = clock.today()
    if not queries.list_office_seats(session, today):
        raise DomainError("association.nobody_left", field=field)
    if staffing.empties_office(before=staffed_until, after=_find_last_staffed_day(session), today=today):
        raise DomainError("association.nobody_left_soon", field=field)


def is_seat_used(session: Session, seat: models.Seat) -> bool:
    """Return whether a seat was used at a meeting or, outside bodies, for any action."""
    acted = seat.body_id is None and queries.has_acted_during_seat(session, seat)
    return acted or any(seat_used(session, seat))


def list_used_seat_holders(session: Session, seat_ids: Sequence[int]) -> list[str]:
    """List the names of the holders of those seats that have already been used.

    Actions by somebody who has another office seat are attributed to that seat.
    """
    office = queries.list_office_seats(session, clock.today())
    other_office_ids = {office_seat.person_id for office_seat in office if office_seat.id not in seat_ids}
    seats = (seat for seat_id in seat_ids if (seat := session.get(models.Seat, seat_id)))
    needed = (seat for seat in seats if seat.body_id or seat.person_id not in other_office_ids)
    return [seat.person.name for seat in needed if is_seat_used(session, seat)]


def remove_seat(session: Session, *, actor: Actor, seat_id: int) -> None:
    """Remove a seat that was entered by mistake and has never been used.

    Raises:
        DomainError: ``association.seat_used``, or nobody would be left at the office.
    """
    seat = queries.get_row(session, models.Seat, seat_id)
    name = seat.person.name
    if is_seat_used(session, seat):
        raise DomainError("association.seat_used", name=name)
    sentence = f"tog bort uppdraget för {name}, som hade lagts till av misstag"
    before = {field: str(getattr(seat, field)) for field in SeatValues.__dataclass_fields__}
    _record_audit(session, actor, seat, "remove_seat", sentence, before=before, gone=True)
    delete_seat(session, seat)


def delete_seat(session: Session, seat: models.Seat) -> None:
    """Delete a seat, unless nobody would be left at the office. The caller logs why."""
    staffed_until = _find_last_staffed_day(session) if seat.role in OFFICE_ROLES else None
    session.delete(seat)
    session.flush()
    if staffed_until:
        _require_office_staff(session, staffed_until)


def _describe_seat(session: Session, values: SeatValues) -> str:
    role = domain.ROLE_WORDS[values.role]
    return f"{role} i {queries.get_body(session, values.body_id).name}" if values.body_id else role


def _validate_seat(session: Session, values: SeatValues, *, seat_id: int | None) -> str:
    """Check a seat's role, member and overlap with others; return the holder's name."""
    person = accounts.get_person(session, values.person_id)
    if values.body_id is None:
        others = queries.list_seats_outside_bodies(session)
        others = [row for row in others if row.role is values.role]
        _require_allowed_role(values.role, domain.ROLES_OUTSIDE, "förbundet")
    else:
        body = queries.get_body(session, values.body_id)
        others = queries.list_body_seats(session, body_id=body.id)
        _require_allowed_role(values.role, domain.ROLES_IN[body.kind], body.name)
        if body.kind is domain.BodyKind.BOARD and values.member_organisation_id is None:
            raise DomainError("association.seat_needs_member", field="member_organisation_id")
    new_seat = db.from_row(SeatFacts, values, name=person.name, member_organisation=None)
    check_seat(new_seat, [row for row in others if row.id != seat_id])
    return person.name


def _require_allowed_role(role: Role, allowed: tuple[Role, ...], body: str) -> None:
    if role not in allowed:
        raise DomainError("association.role_not_here", field="role", body=body)


FIRST_YEAR, LAST_YEAR = 1990, 2200

numbers_given: Hook[[Session], Sequence[Series]] = Hook()
"""Answers with the (body id, year) in which §§ have got numbers; those are never changed."""


def list_numbered_series(session: Session) -> list[Series]:
    """Return every body and year in which §§ have got numbers."""
    return sorted({series for answer in numbers_given(session) for series in answer})


def add_paragraph_pattern(
    session: Session, *, actor: Actor, body_id: int, from_year: int, pattern: str
) -> models.ParagraphPattern:
    """Let a body number its §§ in its own way from a year on (rule NUM).

    Raises:
        DomainError: on ``pattern`` one that cannot be written with; on ``from_year``
            ``association.year_out_of_range``, ``association.pattern_exists``,
            ``association.numbers_given``.
    """
    domain.check_pattern("pattern", pattern)
    if not FIRST_YEAR <= from_year <= LAST_YEAR:
        raise DomainError("association.year_out_of_range", field="from_year", low=FIRST_YEAR, high=LAST_YEAR)
    body, stored = (queries.get_body(session, body_id), queries.get_charter(session).paragraph_patterns)
    if any((existing.body_id, existing.from_year) == (body_id, from_year) for existing in stored):
        raise DomainError("association.pattern_exists", field="from_year", body=body.name, year=from_year)
    new_pattern = domain.BodyPattern(body_id, from_year, pattern)
    if affected_series := domain.list_reformatted_series(stored, [*stored, new_pattern], list_numbered_series(session)):
        year = affected_series[-1][1]
        raise DomainError("association.numbers_given", field="from_year", body=body.name, year=year, first=year + 1)
    row = models.ParagraphPattern(body_id=body_id, from_year=from_year, pattern=pattern)
    session.add(row)
    sentence = f"lade till {_describe_pattern(row)} för {body.name}"
    _record_audit(session, actor, row, "add_pattern", sentence, body_id=body_id, pattern=pattern)
    return row


def remove_paragraph_pattern(session: Session, *, actor: Actor, pattern_id: int) -> None:
    """Remove a body's own pattern while no § has got a number by it (rule NUM).

    Raises:
        DomainError: ``association.pattern_in_use``.
    """
    row = queries.get_row(session, models.ParagraphPattern, pattern_id)
    body, stored = (queries.get_body(session, row.body_id), queries.get_charter(session).paragraph_patterns)
    remaining = [pattern for pattern in stored if pattern.id != row.id]
    if affected_series := domain.list_reformatted_series(stored, remaining, list_numbered_series(session)):
        raise DomainError("association.pattern_in_use", body=body.name, year=affected_series[0][1])
    sentence = f"tog bort {_describe_pattern(row)} för {body.name}"
    facts = {"body_id": body.id, "pattern": row.pattern}
    _record_audit(session, actor, row, "remove_pattern", sentence, **facts)
    session.delete(row)


def check_default_pattern_change(session: Session, charter: domain.Charter) -> None:
    """Reject a change of the default § pattern once it has been used (NUM).

    Raises:
        DomainError: ``association.own_pattern_in_use`` on ``paragraph_pattern``.
    """
    current = queries.get_charter(session)
    readable = parse_pattern_fields(current.paragraph_pattern) is not None
    if charter.paragraph_pattern == current.paragraph_pattern or not readable:
        return
    used_series = [
        series
        for series in list_numbered_series(session)
        if domain.find_body_pattern(current.paragraph_patterns, *series) is None
    ]
    if used_series:
        raise DomainError(
            "association.own_pattern_in_use",
            field="paragraph_pattern",
            body=queries.get_body(session, used_series[-1][0]).name,
            year=used_series[-1][1],
        )


def _describe_pattern(row: models.ParagraphPattern) -> str:
    return f"mönstret {domain.fill_pattern(row.pattern, '1', row.from_year)} från {row.from_year}"


number_series: Hook[[Session, int], Sequence[NumberSeries]] = Hook()
"""Answers with the series that a package takes numbers from in a year."""


def list_number_series(session: Session, year: int) -> list[NumberSeries]:
    """Return every series of a year: §§ with the board's first, cases, then other decisions."""
    all_series = [series for answer in number_series(session, year) for series in answer]
    return sorted(all_series, key=lambda series: list(Numbered).index(series.numbered))


def set_next_numbers(session: Session, *, actor: Actor, next_numbers: Sequence[tuple[NumberSeries, int]]) -> None:
    """Set the next number of each series; it may be lowered if unused (rule NUM).

    Raises:
        DomainError: on the series' key, ``association.number_used`` or ``number_out_of_range``.
    """
    association = queries.get_association(session)
    for series, number in next_numbers:
        counter = counters.lock(session, series.counter)
        check_next_number(series, number, used=counter.used)
        before, counter.said = counter.last + 1, number - 1
        if number != before:
            change = f"från {series.format_number(before)} till {series.format_number(number)}"
            sentence = f"ändrade {series.label[0].lower()}{series.label[1:]} {change}"
            facts = {"series": series.counter, "before": before, "after": number}
            _record_audit(session, actor, association, "next_number", sentence, **facts)


@dataclass(frozen=True, slots=True)
class AssociationFacts:
    """What is known about the legal person; addresses are lines of text."""

    name: str
    organisation_number: str
    town: str
    postal_address: str = ""
    visiting_address: str = ""
    telephone: str = ""
    email: str = ""
    web_page: str = ""


_LABELS = {
    "name": "Namn",
    "organisation_number": "Organisationsnummer",
    "town": "Ort",
    "postal_address": "Postadress",
    "visiting_address": "Besöksadress",
    "telephone": "Telefon",
    "email": "E-postadress",
    "web_page": "Webbplats",
}


def set_up(
    session: Session,
    *,
    facts: AssociationFacts,
    members: Sequence[tuple[str, domain.PartyType]],
    board_name: str,
    director: PersonFacts,
    password: str,
    next_numbers: Mapping[Numbered, int] | None = None,
    appeal_court: str = "",
) -> models.Association:
    """Create the association, its members, board and director's login, atomically.

    Notice boards are made too: the association's digital one, and one for each kommun and region
    (rule F7). ``next_numbers`` are this year's.

    Raises:
        DomainError: there is an association already, a bad organisation number, the same member
            twice, no e-mail address, or a weak password.
    """
    if queries.find_association(session) is not None:
        raise DomainError("association.exists")
    association = models.Association(**asdict(_normalize_facts(facts)), shows_first_steps=True)
    session.add(association)
    user = create_first_login(session, facts=director, password=password)
    actor = Actor(user.id, user.person_id, director.name)
    _record_audit(session, actor, association, "set_up", f"skapade {facts.name}")
    # Stored rather than the default, so that an upgrade opens no association's papers to links.
    session.merge(models.Setting(name="papers_by_link", value=True, changed_at=clock.now()))
    if appeal_court:
        session.merge(models.Setting(name="appeal_court", value=appeal_court, changed_at=clock.now()))
    for name, party_type in members:
        add_member(session, actor=actor, name=name, party_type=party_type)
    add_body(session, actor=actor, name=board_name, kind=domain.BodyKind.BOARD)
    add_notice_board(session, actor=actor, name="Digital anslagstavla", place="Förbundets webbplats", digital=True)
    values = SeatValues(user.person_id, Role.DIRECTOR, valid_from=clock.today())
    add_seat(session, actor=actor, values=values)
    numbers_by_kind, series = next_numbers or {}, list_number_series(session, clock.today().year)
    series_numbers = [(entry, numbers_by_kind[entry.numbered]) for entry in series if entry.numbered in numbers_by_kind]
    set_next_numbers(session, actor=actor, next_numbers=series_numbers)
    return association


def _normalize_facts(facts: AssociationFacts) -> AssociationFacts:
    return replace(facts, organisation_number=normalize_organisation_number(facts.organisation_number))


def edit_association(session: Session, *, actor: Actor, version: int, facts: AssociationFacts) -> None:
    """Change the association's facts.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: the organisation number's check digit is wrong.
    """
    facts = _normalize_facts(facts)
    association = queries.get_association(session)
    changes = editing.save(session, association, asdict(facts), version=version, labels=_LABELS)
    if changes is not None:
        _record_audit(session, actor, association, "edit", "ändrade förbundets uppgifter", **changes)


def change_settings(session: Session, *, actor: Actor | None, charter: domain.Charter) -> None:
    """Save the association's settings; only those that differ from defaults are stored.

    Raises:
        DomainError: a setting that nothing could work with; names its field.
    """
    settings.check_charter(charter, queries.get_charter(session))
    check_default_pattern_change(session, charter)
    check_case_pattern(charter.case_pattern)
    changes = list(settings.describe_changes(queries.get_charter(session), charter))
    if not changes:
        return
    follow_setting(session, charter)
    overrides = domain.diff_from_defaults(charter)
    for row in queries.list_stored_settings(session):
        if row.name not in overrides:
            session.delete(row)
        elif row.value == overrides[row.name]:
            del overrides[row.name]  # it keeps the day on which it was set
    for name, value in overrides.items():
        session.merge(models.Setting(name=name, value=value, changed_at=clock.now()))
    association = queries.get_association(session)
    for sentence, replaced in changes:
        _record_audit(session, actor, association, "settings", sentence, replaced=replaced)


def get_association_name(session: Session) -> str:
    """Return what the association is called, empty before it is set up."""
    head = queries.find_page_head(session)
    return head.name if head else ""
