"""People with seats, and signing them in without the price of a password hash."""

import secrets
from datetime import date

from flask.testing import FlaskClient
from sqlalchemy import func, select
from sqlalchemy.orm import Session

from app.association.accounts.domain.login_limits import hash_token
from app.association.accounts.domain.names import sort_key
from app.association.accounts.models import LoginSession, Person, User
from app.association.organisation.domain.bodies import BodyKind, PartyType
from app.association.organisation.models import Association, Body, MemberOrganisation, Seat
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role

IN_BODY = {Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE, Role.MEMBER}


def make_association(session: Session) -> Association:
    """Return the association, made when there is none."""
    association = session.get(Association, 1)
    if association is None:
        association = Association(
            name="Samordningsförbundet Älvbygden", organisation_number="222000-0000", town="Älvby"
        )
        session.add(association)
        session.flush()
    return association


def make_person(session: Session, given_name: str = "Åsa", family_name: str = "Öberg") -> Person:
    """Make a person without a login."""
    person = Person(given_name=given_name, family_name=family_name, sort_key=sort_key(family_name, given_name))
    session.add(person)
    session.flush()
    return person


def make_user(session: Session, person: Person | None = None) -> User:
    """Make a login without a password."""
    person = person or make_person(session)
    email = person.email or f"person{person.id}@example.se"
    user = User(person=person, email=email.lower(), created_at=clock.now())
    session.add(user)
    session.flush()
    return user


def make_body(session: Session, kind: BodyKind) -> Body:
    """Return the first body of a kind, made when there is none."""
    body = session.scalar(select(Body).where(Body.kind == kind).order_by(Body.id))
    if body is None:
        body = Body(name=f"Organ {kind}", kind=kind)
        session.add(body)
        session.flush()
    return body


def next_position(session: Session) -> int:
    """Return the place after the last member organisation."""
    return (session.scalar(select(func.max(MemberOrganisation.position))) or 0) + 1


def make_member(session: Session, name: str, party_type: PartyType) -> MemberOrganisation:
    """Make a member organisation."""
    position = next_position(session)
    member = MemberOrganisation(name=name, party_type=party_type, position=position)
    session.add(member)
    session.flush()
    return member


def make_seat(session: Session, person: Person, role: Role, body: Body | None = None, **values: object) -> Seat:
    """Give a person a seat; the board (or a preparatory group) when the role needs a body."""
    if body is None and role in IN_BODY:
        preparatory = role is Role.MEMBER
        body = make_body(session, BodyKind.PREPARATORY if preparatory else BodyKind.BOARD)
    seat = Seat(person=person, role=role, body=body, **{"valid_from": date(2000, 1, 1), **values})
    session.add(seat)
    session.flush()
    return seat


def actor_of(session: Session, user: User) -> Actor:
    """Return the actor that today's seats make of a user."""
    today = clock.today()
    seats = session.scalars(select(Seat).where(Seat.person_id == user.person_id)).all()
    valid = frozenset(
        (seat.role, seat.body_id)
        for seat in seats
        if seat.valid_from <= today and (seat.valid_to is None or today <= seat.valid_to)
    )
    return Actor(user.id, user.person_id, user.person.name, valid)


def sign_in(session: Session, client: FlaskClient, role_or_user: Role | User | Actor) -> Actor:
    """Sign a browser in as a new person with a role, or as somebody who exists already."""
    if isinstance(role_or_user, Role):
        user = make_user(session)
        make_seat(session, user.person, role_or_user)
    elif isinstance(role_or_user, Actor):
        user = session.get_one(User, role_or_user.user_id)
    else:
        user = role_or_user
    token, now = secrets.token_urlsafe(32), clock.now()
    login_session = LoginSession(
        user=user, token_hash=hash_token(token), created_at=now, last_seen_at=now, user_agent="Prov"
    )
    session.add(login_session)
    session.commit()
    with client.session_transaction() as cookie:
        cookie["_user_id"] = token
        cookie["_fresh"] = True
    return actor_of(session, user)
