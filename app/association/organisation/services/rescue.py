"""Lets the operator add an administrator from the command line, when nobody in the office has an open account."""

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts import services as account_services
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services import seats
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError


def add_administrator(session: Session, *, email: str, name: str) -> str:
    """Make the person with this address an administrator, and return her invitation link. ``name`` is for a new person.

    Raises:
        DomainError: the office has an open account and needs no rescue, the name is missing, or as when inviting.
    """
    today = clock.today()
    people = accounts.list_people(session)
    office_ids = {seat.person_id for seat in seat_queries.list_office_seats(session, today)}
    staff_with_account = [row for row in people if row.id in office_ids and row.user_id and not row.closed_at]
    if staff_with_account:
        raise DomainError("association.office_staffed", name=staff_with_account[0].name)
    matches = (row.id for row in people if email and email.lower() in {row.email.lower(), row.login_email})
    person_id = next(matches, None)
    if person_id is None:
        given_name, _, family_name = name.strip().rpartition(" ")
        if not family_name:
            raise DomainError("association.name_needed", email=email)
        facts = account_services.PersonFacts(given_name, family_name, email)
        person_id = account_services.create_person(session, actor=None, facts=facts).id
    if person_id not in office_ids:
        seats.add_seat(session, actor=None, values=seats.SeatValues(person_id, Role.ADMINISTRATOR, today))
    return account_services.invite(session, actor=None, person_id=person_id, email=email)
