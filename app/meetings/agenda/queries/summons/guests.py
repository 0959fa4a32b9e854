"""SQL that finds a meeting's convener, and the people who are summoned from outside its body.

Invitations and the convener follow the role, not the person: when the director or the chair is replaced before the
meeting, the successor takes over. This is computed from the seats that are valid on the meeting's day.

The expressions refer to the ``Meeting`` of the enclosing statement. The selects that take ``after`` list people's
coming duties, for ``services/handover.py``.
"""

from datetime import date
from typing import Any

from sqlalchemy import (
    ColumnElement,
    ColumnExpressionArgument,
    Select,
    SQLColumnExpression,
    case,
    exists,
    func,
    or_,
    select,
    type_coerce,
)
from sqlalchemy.orm import Session, aliased

from app.association.accounts.models import Person
from app.association.organisation.models import Body, Seat
from app.association.organisation.queries.last_days import select_last_day
from app.association.register.models import Case
from app.kernel.core.actor import OFFICE_ROLES, Role
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.models import AgendaItem, Invitee, ItemAuthor, Meeting, UninvitedOfficial

_CONVENING_ROLES = sorted({*OFFICE_ROLES, Role.CHAIR, Role.VICE_CHAIR})


def _is_valid_at_meeting(seat: type[Seat], last_day: SQLColumnExpression[date | None]) -> ColumnElement[bool]:
    return (seat.valid_from <= Meeting.held_on) & (func.coalesce(last_day, Meeting.held_on) >= Meeting.held_on)


def select_office(person_id: ColumnExpressionArgument[Any]) -> ColumnElement[Role]:
    """Select a person's role at the office (director or administrator) on the meeting's day, or NULL."""
    return (
        select(func.max(Seat.role))  # the director before the administrators
        .where(Seat.person_id == person_id, Seat.role.in_(sorted(OFFICE_ROLES)))
        .where(_is_valid_at_meeting(Seat, Seat.valid_to))
        .correlate_except(Seat)
        .scalar_subquery()
    )


def select_part(person_id: ColumnExpressionArgument[Any]) -> ColumnElement[InviteePart]:
    """Select how a person is invited, to attend (``OTHER``) or for information, or NULL if not at all.

    A stored invitation counts if it is for a guest (its ``office`` is NULL), or for a role that the person still has.
    Without one, the office's staff get the default for their role, unless they have been left out. An imported meeting
    is history, and has exactly its stored invitations.
    """
    office = select_office(person_id)
    invitee = aliased(Invitee)
    stored_part = select(invitee.part).where(
        invitee.meeting_id == Meeting.id,
        invitee.person_id == person_id,
        or_(invitee.office.is_(None), invitee.office == office, Meeting.is_imported),
    )
    is_left_out = exists().where(UninvitedOfficial.meeting_id == Meeting.id, UninvitedOfficial.person_id == person_id)
    default_part = case(
        (Meeting.is_imported | is_left_out.correlate_except(UninvitedOfficial), None),
        (office == Role.DIRECTOR, InviteePart.OTHER.value),
        (office == Role.ADMINISTRATOR, InviteePart.FOR_INFORMATION.value),
    )
    part = func.coalesce(stored_part.correlate_except(invitee).scalar_subquery(), default_part)
    return type_coerce(part, Invitee.part.type)


def select_invited(meeting_id: int, *columns: Any) -> Select[*tuple[Any, ...]]:
    """Select columns of the people who are summoned from outside the body, in the order they were added."""
    officials = select(Seat.person_id).where(Seat.role.in_(sorted(OFFICE_ROLES)))
    return (
        select(*columns)
        .select_from(Person)
        .join(Meeting, Meeting.id == meeting_id)
        .outerjoin(Invitee, (Invitee.meeting_id == Meeting.id) & (Invitee.person_id == Person.id))
        .where(Invitee.id.is_not(None) | Person.id.in_(officials), select_part(Person.id).is_not(None))
        .order_by(Invitee.id.is_(None), Invitee.id, Person.sort_key, Person.id)
    )


def _select_convener_id() -> ColumnElement[int]:
    """Select the id of the person who convenes the meeting, or NULL if the convening role is vacant.

    1. The chosen convener convenes while holding a convening role on the meeting's day.
    2. The successor in the role convenes if the role ended after the meeting was planned, or if the chosen convener
       has left altogether. The vice chair counts as successor while there is no chair.
    3. Otherwise the convener was chosen as a person and not for a role, and stays.
    """
    chosen = aliased(Seat)  # any seat of the chosen convener
    former = aliased(Seat)  # the chosen convener's ended seat
    current = aliased(Seat)  # the successor's seat
    chosen_end, former_end, current_end = map(select_last_day, (chosen, former, current))
    planned_on = select(Case.opened_on).where(Case.id == Meeting.case_id).correlate_except(Case).scalar_subquery()

    def has_seat(*conditions: ColumnElement[bool]) -> ColumnElement[bool]:
        return exists().where(chosen.person_id == Meeting.convener_id, *conditions).correlate_except(chosen)

    def is_convening(seat: type[Seat]) -> ColumnElement[bool]:
        # A seat at the office belongs to no body, and counts for all.
        return seat.role.in_(_CONVENING_ROLES) & (func.coalesce(seat.body_id, Meeting.body_id) == Meeting.body_id)

    has_ended = chosen_end < Meeting.held_on
    has_current_seat = has_seat(_is_valid_at_meeting(chosen, chosen_end))
    holds_role = has_seat(is_convening(chosen), _is_valid_at_meeting(chosen, chosen_end))
    lost_role_since_planning = has_seat(is_convening(chosen), has_ended, chosen_end >= planned_on)
    has_left = has_seat(has_ended) & ~has_current_seat
    is_successor = (former.role == current.role) | ((former.role == Role.CHAIR) & (current.role == Role.VICE_CHAIR))
    successor = (
        select(current.person_id)
        .join(former, is_successor)
        .where(former.person_id == Meeting.convener_id, is_convening(former), former_end < Meeting.held_on)
        .where(is_convening(current), _is_valid_at_meeting(current, current_end))
        .order_by(former_end.desc(), former.role != current.role, current.valid_from.desc(), current.id)
        .limit(1)
        .correlate_except(former, current)
    )
    return case(
        (holds_role, Meeting.convener_id),
        (lost_role_since_planning | has_left, successor.scalar_subquery()),
        else_=Meeting.convener_id,
    )


def find_convener(session: Session, meeting: Meeting) -> Person | None:
    """Return the person who convenes the meeting, or None if the association itself does."""
    if meeting.convener_id is None:
        return None
    return execute(session, _select_convener(meeting_id=meeting.id)).scalar()


@prepared
def _select_convener(*, meeting_id: int) -> Statement:
    return select(Person).join(Meeting, Meeting.id == meeting_id).where(Person.id == _select_convener_id())


def _select_coming(person_id: Any, after: date) -> Select[*tuple[Any, ...]]:
    """Select the columns that a ``Duty`` needs, for the unopened meetings after a day."""
    columns = (person_id.label("person_id"), Meeting.id.label("row_id"), Meeting.day, Meeting.held_on)
    return select(*columns, Body.name.label("body")).where(
        Body.id == Meeting.body_id, Meeting.state.in_(sorted(AGENDA_OPEN)), Meeting.held_on > after
    )


def select_convened_by(after: date) -> Select[*tuple[Any, ...]]:
    """Select the coming meetings by chosen convener. ``is_taken_over`` says that a successor convenes instead."""
    is_taken_over = func.coalesce(_select_convener_id(), Meeting.convener_id) != Meeting.convener_id
    return _select_coming(Meeting.convener_id, after).add_columns(is_taken_over.label("is_taken_over"))


def select_guest_invitations(after: date) -> Select[*tuple[Any, ...]]:
    is_guest = (Invitee.meeting_id == Meeting.id) & Invitee.office.is_(None)
    return _select_coming(Invitee.person_id, after).where(is_guest)


def select_office_invitations(after: date) -> Select[*tuple[Any, ...]]:
    is_official = Seat.role.in_(sorted(OFFICE_ROLES)) & _is_valid_at_meeting(Seat, Seat.valid_to)
    official = select(Seat.person_id, Meeting.id).join(Meeting, is_official).distinct().subquery()
    is_invited = (official.c.id == Meeting.id) & select_part(official.c.person_id).is_not(None)
    return _select_coming(official.c.person_id, after).where(is_invited)


def select_authored_items(after: date) -> Select[*tuple[Any, ...]]:
    return (
        select(ItemAuthor.person_id, AgendaItem.id.label("row_id"), AgendaItem.heading, Meeting.day, Meeting.held_on)
        .join(AgendaItem, AgendaItem.id == ItemAuthor.agenda_item_id)
        .join(Meeting, Meeting.id == AgendaItem.meeting_id)
        .where(Meeting.state.in_(sorted(AGENDA_OPEN)), Meeting.held_on > after)
    )


def select_presented_items(after: date) -> Select[*tuple[Any, ...]]:
    """Select the coming items whose presenter, a free-text field, contains a person's name."""
    columns = (AgendaItem.id.label("row_id"), AgendaItem.heading, Meeting.day, Meeting.held_on)
    return (
        select(Person.id.label("person_id"), *columns)
        .join(AgendaItem, AgendaItem.presenter.contains(Person.name))
        .join(Meeting, Meeting.id == AgendaItem.meeting_id)
        .where(Meeting.state.in_(sorted(AGENDA_OPEN)), Meeting.held_on > after)
    )
