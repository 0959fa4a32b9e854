"""Who is summoned from outside the body, and who convenes: an office is whoever holds it on the meeting's day."""

from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, ColumnExpressionArgument, Select, case, exists, func, or_, select, type_coerce
from sqlalchemy.orm import Session, aliased

from app.association.accounts.models import Person
from app.association.organisation.models import Body, Seat
from app.association.register.models import Case
from app.kernel.core.actor import OFFICE_ROLES, Role
from app.kernel.database.prepared import Statement, execute, prepared
from app.meetings.agenda.domain import AGENDA_OPEN, InviteePart
from app.meetings.agenda.models import AgendaItem, Invitee, ItemAuthor, Meeting, UninvitedOfficial

_CONVENING_ROLES = sorted({*OFFICE_ROLES, Role.CHAIR, Role.VICE_CHAIR})


def _is_valid_at_meeting(seat: type[Seat]) -> ColumnElement[bool]:
    return (seat.valid_from <= Meeting.held_on) & or_(seat.valid_to.is_(None), seat.valid_to >= Meeting.held_on)


def select_office(person_id: ColumnExpressionArgument[Any]) -> ColumnElement[Role]:
    """Select a person's role at the office on the day of the enclosing statement's meeting, or NULL."""
    return (
        select(func.max(Seat.role))  # the director before the administrators
        .where(Seat.person_id == person_id, Seat.role.in_(sorted(OFFICE_ROLES)), _is_valid_at_meeting(Seat))
        .correlate_except(Seat)
        .scalar_subquery()
    )


def select_part(person_id: ColumnExpressionArgument[Any]) -> ColumnElement[InviteePart]:
    """Select a person's column in the summons of the enclosing statement's meeting, or NULL if she has none."""
    office = select_office(person_id)
    row = aliased(Invitee)
    chosen = select(row.part).where(
        row.meeting_id == Meeting.id,
        row.person_id == person_id,
        or_(row.office.is_(None), row.office == office, Meeting.is_imported),
    )
    is_left_out = exists().where(UninvitedOfficial.meeting_id == Meeting.id, UninvitedOfficial.person_id == person_id)
    by_office = case(
        (Meeting.is_imported | is_left_out.correlate_except(UninvitedOfficial), None),
        (office == Role.DIRECTOR, InviteePart.OTHER.value),
        (office == Role.ADMINISTRATOR, InviteePart.FOR_INFORMATION.value),
    )
    return type_coerce(func.coalesce(chosen.correlate_except(row).scalar_subquery(), by_office), Invitee.part.type)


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
    """Select the chosen convener or, if her office has ended, its holder on the day. NULL if it is vacant.

    The vice chair convenes while there is no chair.
    Somebody who stays in another role, and whose office ended before the meeting was planned, was chosen as herself.
    """
    own = aliased(Seat)
    held = aliased(Seat)
    holder = aliased(Seat)
    planned_on = select(Case.opened_on).where(Case.id == Meeting.case_id).correlate_except(Case).scalar_subquery()

    def has_seat(*conditions: ColumnElement[bool]) -> ColumnElement[bool]:
        return exists().where(own.person_id == Meeting.convener_id, *conditions).correlate_except(own)

    def is_convening(seat: type[Seat]) -> ColumnElement[bool]:
        return seat.role.in_(_CONVENING_ROLES) & (func.coalesce(seat.body_id, Meeting.body_id) == Meeting.body_id)

    has_ended = own.valid_to < Meeting.held_on
    stays = has_seat(_is_valid_at_meeting(own))
    lost_office = has_seat(is_convening(own), has_ended, own.valid_to >= planned_on)
    successor = (
        select(holder.person_id)
        .join(held, (held.role == holder.role) | ((held.role == Role.CHAIR) & (holder.role == Role.VICE_CHAIR)))
        .where(held.person_id == Meeting.convener_id, is_convening(held), held.valid_to < Meeting.held_on)
        .where(is_convening(holder), _is_valid_at_meeting(holder))
        .order_by(held.valid_to.desc(), held.role != holder.role, holder.valid_from.desc(), holder.id)
        .limit(1)
        .correlate_except(held, holder)
    )
    return case(
        (has_seat(is_convening(own), _is_valid_at_meeting(own)), Meeting.convener_id),
        (lost_office | (has_seat(has_ended) & ~stays), successor.scalar_subquery()),
        else_=Meeting.convener_id,
    )


def find_convener(session: Session, meeting: Meeting) -> Person | None:
    """Return who convenes the meeting; None stands for the association."""
    if meeting.convener_id is None:
        return None
    return execute(session, _select_convener(meeting_id=meeting.id)).scalar()


@prepared
def _select_convener(*, meeting_id: int) -> Statement:
    return select(Person).join(Meeting, Meeting.id == meeting_id).where(Person.id == _select_convener_id())


def _select_coming(person_id: Any, after: date) -> Select[*tuple[Any, ...]]:
    """Select the columns of a duty for the meetings after a day that are not opened."""
    columns = (person_id.label("person_id"), Meeting.id.label("row_id"), Meeting.day, Meeting.held_on)
    return select(*columns, Body.name.label("body")).where(
        Body.id == Meeting.body_id, Meeting.state.in_(sorted(AGENDA_OPEN)), Meeting.held_on > after
    )


def select_convened_by(after: date) -> Select[*tuple[Any, ...]]:
    is_taken_over = func.coalesce(_select_convener_id(), Meeting.convener_id) != Meeting.convener_id
    return _select_coming(Meeting.convener_id, after).add_columns(is_taken_over.label("is_taken_over"))


def select_guest_invitations(after: date) -> Select[*tuple[Any, ...]]:
    is_guest = (Invitee.meeting_id == Meeting.id) & Invitee.office.is_(None)
    return _select_coming(Invitee.person_id, after).where(is_guest)


def select_office_invitations(after: date) -> Select[*tuple[Any, ...]]:
    is_official = Seat.role.in_(sorted(OFFICE_ROLES)) & _is_valid_at_meeting(Seat)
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
    """Select the coming items whose presenter, which is typed text, has a person's name in it."""
    columns = (AgendaItem.id.label("row_id"), AgendaItem.heading, Meeting.day, Meeting.held_on)
    return (
        select(Person.id.label("person_id"), *columns)
        .join(AgendaItem, AgendaItem.presenter.contains(Person.name))
        .join(Meeting, Meeting.id == AgendaItem.meeting_id)
        .where(Meeting.state.in_(sorted(AGENDA_OPEN)), Meeting.held_on > after)
    )
