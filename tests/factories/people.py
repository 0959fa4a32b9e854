"""An association with members, bodies, seats and people with logins; every name is invented."""

from dataclasses import dataclass, field
from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts.domain.names import sort_key
from app.association.accounts.models import Person, User
from app.association.accounts.services import authentication
from app.association.organisation.domain.bodies import BodyKind, PartyType
from app.association.organisation.models import Association, Body, MemberOrganisation, NoticeBoard, Seat
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from tests.support.people import next_position
from tests.support.snapshots import snapshot

PASSWORD = "tre gröna tunnor ljung"
TERM = date(2015, 4, 1)
_hashes: dict[str, str] = {}


def create_association(session: Session, **values: object) -> Association:
    """Make the association."""
    defaults = {
        "name": "Samordningsförbundet Älvbygden",
        "organisation_number": "222000-0000",
        "town": "Älvby",
        "postal_address": "Storgatan 1\n999 99 Älvby",
        "email": "kansli@alvbygden.example",
        "telephone": "0999-123 45",
    }
    association = Association(**{**defaults, **values})
    session.add(association)
    session.flush()
    return association


def create_member(session: Session, name: str, party_type: PartyType = PartyType.MUNICIPALITY) -> MemberOrganisation:
    """Make a member organisation, last in lists."""
    member = MemberOrganisation(name=name, party_type=party_type, position=next_position(session))
    session.add(member)
    session.flush()
    return member


def create_body(session: Session, name: str = "Styrelsen", kind: BodyKind = BodyKind.BOARD) -> Body:
    """Make a body."""
    body = Body(name=name, kind=kind)
    session.add(body)
    session.flush()
    return body


@snapshot
def create_notice_board(session: Session, name: str = "Digital anslagstavla", *, digital: bool = True) -> NoticeBoard:
    """Make a notice board."""
    place = "Förbundets webbplats" if digital else "Kansliets entré"
    board = NoticeBoard(name=name, place=place, digital=digital)
    session.add(board)
    session.flush()
    return board


def create_person(session: Session, name: str = "Åsa Öberg", **values: object) -> Person:
    """Make a person without a login; the last word of the name is the family name."""
    person = _build_person(name, **values)
    session.add(person)
    session.flush()
    return person


def _build_person(name: str, **values: object) -> Person:
    given_name, _, family_name = name.rpartition(" ")
    key = sort_key(family_name, given_name)
    return Person(given_name=given_name, family_name=family_name, sort_key=key, **values)


@snapshot
def create_applicant(session: Session) -> Person:
    """Make Fatima, who has an e-mail address but no login."""
    return create_person(session, "Fatima Hadad", email="fatima@medlefors.example")


def create_login(session: Session, person: Person, *, email: str = "", password: str | None = PASSWORD) -> User:
    """Give a person a login with ``PASSWORD`` (hashed once per run), or one without a password."""
    user = _build_user(person, email, password)
    session.add(user)
    session.flush()
    return user


def _build_user(person: Person, email: str, password: str | None) -> User:
    address = email or person.email or f"person{person.id}@alvbygden.example"
    hashed = None
    if password is not None:
        hashed = _hashes.get(password) or authentication.hash_new_password(password, person, address)
        _hashes[password] = hashed
    return User(person=person, email=address.lower(), password_hash=hashed, created_at=clock.now())


def create_seat(
    session: Session,
    person: Person,
    role: Role,
    *,
    body: Body | None = None,
    member: MemberOrganisation | None = None,
    valid_from: date = TERM,
    valid_to: date | None = None,
    **values: object,
) -> Seat:
    """Give a person a seat."""
    seat = Seat(
        person=person,
        role=role,
        body=body,
        member_organisation=member,
        valid_from=valid_from,
        valid_to=valid_to,
        **values,
    )
    session.add(seat)
    session.flush()
    return seat


def actor_for(user: User, *seats: tuple[Role, int | None]) -> Actor:
    """Return an actor for the user, with the given (role, body id) seats."""
    return Actor(user.id, user.person_id, user.person.name, frozenset(seats))


@dataclass
class World:
    """A whole association: every member seated, and a login for each role."""

    association: Association
    members: list[MemberOrganisation]
    board: Body
    group: Body
    notice_board: NoticeBoard
    director: User
    administrator: User
    auditor: User
    board_users: list[User] = field(default_factory=list)
    group_users: list[User] = field(default_factory=list)

    @property
    def chair(self) -> User:
        """Return the chair of the board."""
        return self.board_users[0]

    @property
    def vice_chair(self) -> User:
        """Return the vice chair of the board."""
        return self.board_users[1]

    def actor(self, user: User, *roles: Role) -> Actor:
        """Return an actor for the user; board roles are held in the board."""
        board_roles = {Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.SUBSTITUTE}
        return actor_for(user, *((role, self.board.id if role in board_roles else None) for role in roles))


MEMBERS = (
    ("Arbetsförmedlingen", PartyType.STATE_AF),
    ("Försäkringskassan", PartyType.STATE_FK),
    ("Region Älvlandet", PartyType.REGION),
    ("Älvby kommun", PartyType.MUNICIPALITY),
    ("Norrsele kommun", PartyType.MUNICIPALITY),
)
REGULARS = ("Bo Almqvist", "Ann Edvall", "Kent Arvidsson", "Mia Brolin", "Mats Lundvall")
SUBSTITUTES = ("Britt Westin", "Asta Viklander", "Hans Jonsered", "Jon Söderlind", "Rut Boman")


@snapshot
def create_world(session: Session, *, logins: bool = True) -> World:
    """Make an association that lacks nothing: five members, ten seats, office, group, auditor.

    Without ``logins`` nobody has a password.
    """
    password = PASSWORD if logins else None

    def add_seated_user(name: str, role: Role, body: Body | None = None, **values: object) -> User:
        first, _, last = name.lower().partition(" ")
        plain = f"{first}.{last}".translate(str.maketrans("åäöé", "aaoe"))
        person = _build_person(name, email=f"{plain}@alvbygden.example")
        seat = Seat(person=person, role=role, body=body, **{"valid_from": TERM, **values})
        user = _build_user(person, "", password)
        session.add_all([person, seat, user])  # written together at the end: many tests need it
        return user

    association = create_association(session)
    members = [create_member(session, *member) for member in MEMBERS]
    board = create_body(session)
    group = create_body(session, "LSG", BodyKind.PREPARATORY)
    world = World(
        association=association,
        members=members,
        board=board,
        group=group,
        notice_board=create_notice_board(session),
        director=add_seated_user("Maj Lindell", Role.DIRECTOR),
        administrator=add_seated_user("Inga Stolt", Role.ADMINISTRATOR),
        auditor=add_seated_user("Rolf Revelj", Role.AUDITOR),
    )
    roles = (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR, Role.REGULAR, Role.REGULAR)
    last_day = date(2019, 3, 31)
    for names, seat_roles in ((REGULARS, roles), (SUBSTITUTES, (Role.SUBSTITUTE,) * 5)):
        world.board_users += [
            add_seated_user(name, role, board, member_organisation=member, order_of_call=order, valid_to=last_day)
            for order, (name, role, member) in enumerate(zip(names, seat_roles, members, strict=True), start=1)
        ]
    world.group_users = [
        add_seated_user(f"Gun Gruppman{letter}", Role.MEMBER, group, member_organisation=member)
        for letter, member in zip("abcde", members, strict=True)
    ]
    session.flush()
    return world


def create_member_boards(session: Session, world: World) -> list[NoticeBoard]:
    """Give each kommun and region of a world its board, with a registrar."""
    boards = [
        NoticeBoard(
            name=f"{member.name}s anslagstavla",
            place=f"{member.name}s webbplats",
            digital=False,
            member_organisation=member,
            registrar_email=f"registrator{number}@alvbygden.example",
        )
        for number, member in enumerate(world.members[2:], 1)
    ]
    session.add_all(boards)
    session.flush()
    return boards


@snapshot
def postpone_local_members(session: Session, world: World) -> None:
    """Let the kommuner and the region join later, so that only the association's boards count.

    Minutes are then announced as those of earlier releases were: no member has to post them.
    """
    for member in world.members[2:]:
        member.joined_on = date(2030, 1, 1)
    session.flush()
