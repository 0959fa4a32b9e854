"""The demonstration's association, members, bodies, seats and logins, put in as rows."""

from dataclasses import dataclass
from datetime import date

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from app.association.accounts.domain.demonstration import LOGINS_CREATED_AT
from app.association.accounts.domain.names import sort_key
from app.association.accounts.models import Person, Totp, User
from app.association.accounts.services import authentication
from app.association.organisation.domain.bodies import ROLE_WORDS, BodyKind
from app.association.organisation.models import Association, Body, MemberOrganisation, NoticeBoard, Seat, Setting
from app.devtools import seed_people
from app.devtools.demo import ActorArgs, ApplicationArgs, MeetingArgs
from app.devtools.seed_people import SeedPerson
from app.funding.applications.models import Application
from app.funding.approvers.models import ApproverConfirmation
from app.funding.approvers.queries import list_approvers
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.database import db
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.queries import draft_rows

NAME = "Samordningsförbundet Skellefteälven"
FIRST_TERM, TERM_YEARS = 2015, 4
FOUNDED = LOGINS_CREATED_AT
_SETTINGS = (
    ("minutes_kept_at", "Förbundets kansli, Torggatan 3, Skellefteå"),
    ("appeal_court", "Förvaltningsrätten i Umeå\nBox 193\n901 05 Umeå"),
    ("login_second_factor", "never"),  # quick to get into; a signature asks for the code anyway
)
_REGISTRARS = (
    ("Region Västerbotten", "registrator.regionen@klubba.example"),
    ("Skellefteå kommun", "registrator.skelleftea@klubba.example"),
    ("Norsjö kommun", "registrator.norsjo@klubba.example"),
)
_AGENCY_EMAILS = {
    "Arbetsförmedlingen": "arbetsformedlingen@klubba.example",
    "Försäkringskassan": "forsakringskassan@klubba.example",
}
_GROUPS = (  # who can log in, the key of their body, and how the list at start names it
    (seed_people.OFFICE, "", ", förbundskansliet"),
    (seed_people.BOARD, "board", ", styrelsen"),
    (seed_people.LSG, "lsg", ", LSG"),
    (seed_people.DEVELOPMENT_GROUP, "development", ", utvecklingsgruppen"),
    (seed_people.OTHERS, "", ""),
)


@dataclass(frozen=True, slots=True)
class Cast:
    """The demo's people by key, its bodies by name, and the director as default actor."""

    session: Session
    people: dict[str, Person]
    board: Body
    groups: dict[str, Body]
    director: Actor

    @property
    def office(self) -> ActorArgs:
        """Return the session and actor arguments for a service call by the director."""
        return ActorArgs(session=self.session, actor=self.director)

    def on(self, meeting: Meeting) -> MeetingArgs:
        """Return the director's service arguments for a meeting."""
        return MeetingArgs(**self.office, meeting=meeting)

    def about(self, application: Application) -> ApplicationArgs:
        """Return the director's service arguments for an application."""
        return ApplicationArgs(**self.office, application_id=application.id)

    def attendance(self, meeting: Meeting) -> dict[str, int]:
        """Map each person's key to their attendance row id in a meeting."""
        rows = {row.person_id: row.id for row in draft_rows.list_attendances(self.session, meeting.id)}
        return {key: rows[person.id] for key, person in self.people.items() if person.id in rows}


def build_actor(person: Person, role: Role, body_id: int | None = None) -> Actor:
    """Build an Actor with one role for a person who has a login."""
    return Actor(db.require(person.user).id, person.id, person.name, frozenset({(role, body_id)}))


def is_empty(session: Session) -> bool:
    """Say whether no association has been set up yet."""
    return session.scalar(select(Association.id)) is None


def replace_password(session: Session, password: str) -> None:
    """Give the demonstration's logins another password than the published one."""
    session.execute(
        update(User).where(User.is_from_demonstration()).values(password_hash=authentication.hasher.hash(password))
    )


def list_logins() -> list[tuple[str, str, str]]:
    """Return (e-mail, name, role) of everybody who can log in, for the list at start."""
    return [
        (seed.email, f"{seed.given_name} {seed.family_name}", ROLE_WORDS[seed.role] + body_suffix)
        for group, _, body_suffix in _GROUPS
        for seed in group
    ]


def load_association(session: Session) -> Cast:
    """Put in the association with its people; the database must be empty."""
    session.add(
        Association(
            name=NAME,
            organisation_number="222000-1933",
            town="Skellefteå",
            postal_address="Samordningsförbundet Skellefteälven\nTorggatan 3\n931 31 Skellefteå",
            visiting_address="Torggatan 3, plan 2",
            telephone="0910-555 01 10",
            email="kansli@klubba.example",
            web_page="klubba.example",
        )
    )
    session.add(NoticeBoard(name="Förbundets anslagstavla", place="Förbundets webbplats", digital=True))
    session.add_all(Setting(name=name, value=setting_value, changed_at=FOUNDED) for name, setting_value in _SETTINGS)
    members = {
        name: MemberOrganisation(
            name=name, party_type=party_type, position=position, email=_AGENCY_EMAILS.get(name, "")
        )
        for position, (name, party_type) in enumerate(seed_people.MEMBERS, 1)
    }
    bodies = {
        "board": Body(name="Styrelsen", kind=BodyKind.BOARD),
        "lsg": Body(name="Lokala samverkansgruppen (LSG)", kind=BodyKind.PREPARATORY),
        "development": Body(name="Utvecklingsgruppen", kind=BodyKind.PREPARATORY),
    }
    session.add_all([*members.values(), *bodies.values()])
    session.add_all(
        NoticeBoard(
            name=f"{name}s anslagstavla",
            place=f"{name}s webbplats",
            digital=False,
            member_organisation=members[name],
            registrar_email=email,
        )
        for name, email in _REGISTRARS
    )
    password_hash = authentication.hasher.hash(seed_people.PASSWORD)
    people: dict[str, Person] = {}
    for group, body, _ in _GROUPS:
        for seed in group:
            person = people[seed.key] = _add_person(session, seed)
            _add_login(session, person, seed, password_hash)
            _add_seats(session, person, seed, bodies.get(body), members.get(seed.member))
    session.add_all(
        ApproverConfirmation(person_id=row.person_id, confirmed_at=FOUNDED, last_entry_id=0)
        for row in list_approvers(session)
    )
    for seed in seed_people.GUESTS:
        people[seed.key] = _add_person(session, seed)
    return Cast(session, people, bodies["board"], bodies, build_actor(people["helena"], Role.DIRECTOR))


def add_presidium(cast: Cast) -> None:
    """Seat the chair, the vice chair and one more member in a committee."""
    body = cast.groups["presidium"] = Body(name="Presidiet", kind=BodyKind.COMMITTEE)
    cast.session.add(body)
    cast.session.flush()
    members = {member.name: member for member in cast.session.scalars(select(MemberOrganisation))}
    for seed in seed_people.BOARD[:3]:
        _add_seats(cast.session, cast.people[seed.key], seed, body, members[seed.member])


def _add_person(session: Session, seed: SeedPerson) -> Person:
    person = Person(
        given_name=seed.given_name,
        family_name=seed.family_name,
        sort_key=sort_key(seed.family_name, seed.given_name),
        email=seed.email,
        title=seed.title,
        organisation=seed.member,
    )
    session.add(person)
    session.flush()
    return person


def _add_login(session: Session, person: Person, seed: SeedPerson, password_hash: str) -> None:
    """Add a login with the demo's password and a confirmed authenticator secret."""
    user = User(person_id=person.id, email=seed.email, password_hash=password_hash, created_at=FOUNDED)
    session.add(user)
    session.flush()
    session.add(
        Totp(
            user_id=user.id,
            secret=authentication.encrypt_secret(seed_people.APP_SECRET),
            created_at=FOUNDED,
            confirmed_at=FOUNDED,
        )
    )


def _add_seats(
    session: Session, person: Person, seed: SeedPerson, body: Body | None, member: MemberOrganisation | None
) -> None:
    terms = _list_board_terms() if body else [(FOUNDED.date(), None)]
    session.add_all(
        Seat(
            person_id=person.id,
            role=seed.role,
            body_id=body.id if body else None,
            member_organisation_id=member.id if member else None,
            appointed_by=member.name if member else "",
            order_of_call=seed.order,
            valid_from=start,
            valid_to=end,
        )
        for start, end in terms
    )


def _list_board_terms() -> list[tuple[date, date | None]]:
    """Return the board's terms from the first one until the one that runs in a year."""
    last = clock.today().year + 1
    return [(date(year, 4, 1), date(year + TERM_YEARS, 3, 31)) for year in range(FIRST_TERM, last + 1, TERM_YEARS)]
