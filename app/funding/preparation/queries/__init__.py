"""Queries about the preparation of an application: its rounds, the groups' members and their opinions."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, and_, exists, func, or_, select
from sqlalchemy.orm import Session, aliased, contains_eager, joinedload, selectinload

from app.association.accounts.models import Person, User
from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body, MemberOrganisation, Seat
from app.association.organisation.queries import departures as departure_queries
from app.association.register.models import Case
from app.funding.applications.domain.states import ApplicationState, OpinionState
from app.funding.applications.models import (
    APPLICATION_PAPERS,
    Application,
    ApplicationFile,
    AppliedYear,
    GroupMeeting,
    Opinion,
    Preparation,
)
from app.funding.applications.queries import ADMITS_GROUP
from app.funding.preparation.models import OpinionLink
from app.kernel.core import clock
from app.kernel.database import db, memo, secrecy
from app.kernel.database.prepared_statements import Statement, execute, prepared


def find_latest_round(session: Session, application_id: int) -> Preparation | None:
    """Return the latest round of an application, or None before the first."""
    return next(iter(list_rounds(session, application_id)), None)


def list_rounds(session: Session, application_id: int) -> tuple[Preparation, ...]:
    """Return every round of an application, the latest first."""
    return _list_rounds_where(session, Preparation.application_id == application_id)[::-1]


def list_meeting_rounds(session: Session, meeting_id: int) -> tuple[Preparation, ...]:
    """List the rounds on a group meeting's agenda, oldest first."""
    statement = _select_rounds(Preparation.meeting_id == meeting_id).options(
        selectinload(Preparation.position_years),
        contains_eager(Preparation.application).joinedload(Application.call),
        contains_eager(Preparation.application).selectinload(Application.submissions),
    )
    return tuple(session.scalars(statement))


def list_reported_rounds(session: Session, meeting: GroupMeeting) -> tuple[Preparation, ...]:
    """List the group's rounds on the applications in a meeting's stored report, also those that have left it."""
    report = (meeting.file_version.data if meeting.file_version else None) or {}
    case_ids = select(Case.id).where(Case.number.in_([item["dnr"] for item in report.get("arenden", ())]))
    return _list_rounds_where(session, Preparation.body_id == meeting.body_id, Application.case_id.in_(case_ids))


_IS_OPEN_ROUND = Preparation.closed_at.is_(None) & (Application.state == ApplicationState.IN_PREPARATION)


def list_open_rounds(session: Session) -> tuple[Preparation, ...]:
    """List the rounds that are now open, oldest first."""
    return tuple(execute(session, _select_open_rounds()).scalars())


@prepared
def _select_open_rounds() -> Statement:
    return _select_rounds(_IS_OPEN_ROUND)


def list_addable_rounds(session: Session, meeting: GroupMeeting) -> list[Preparation]:
    """List the group's open rounds that are not in this meeting."""
    group_rounds = _list_rounds_where(session, _IS_OPEN_ROUND, Preparation.body_id == meeting.body_id)
    return [round_ for round_ in group_rounds if round_.meeting_id != meeting.id]


def _list_rounds_where(session: Session, *where: ColumnElement[bool]) -> tuple[Preparation, ...]:
    return tuple(session.scalars(_select_rounds(*where)))


def _select_rounds(*where: ColumnElement[bool]) -> Select[Preparation]:
    eager_loads = (
        contains_eager(Preparation.application).joinedload(Application.case),
        joinedload(Preparation.body),
        joinedload(Preparation.meeting),
        selectinload(Preparation.opinions).joinedload(Opinion.member_organisation),
    )
    statement = select(Preparation).join(Application).where(*where).options(*eager_loads)
    return statement.order_by(Preparation.id)


def find_open_round_for_update(session: Session, application_id: int) -> Preparation | None:
    """Return the application's open round, locked until commit, or None."""
    return session.scalar(
        select(Preparation)
        .where(Preparation.application_id == application_id, Preparation.closed_at.is_(None))
        .with_for_update()
    )


def find_latest_round_for_update(session: Session, application_id: int) -> Preparation | None:
    """Return the latest round, locked until the commit, or None."""
    return session.scalar(
        select(Preparation)
        .where(Preparation.application_id == application_id)
        .order_by(Preparation.number.desc())
        .limit(1)
        .with_for_update()
    )


def get_round(session: Session, preparation_id: int) -> Preparation:
    """Return one round; raises NotFound."""
    return db.or_404(session.get(Preparation, preparation_id))


def get_opinion(session: Session, opinion_id: int) -> Opinion:
    """Return one opinion; raises NotFound."""
    return db.or_404(session.get(Opinion, opinion_id))


def list_replaced_opinions(session: Session, round_: Preparation) -> Sequence[Opinion]:
    """List a round's sent opinions that have since been reopened, oldest first."""
    replaced = select(Opinion).where(Opinion.preparation_id == round_.id, Opinion.replaced_at.is_not(None))
    return session.scalars(replaced.order_by(Opinion.id)).all()


def lock_opinions_awaiting_receipt(session: Session) -> Sequence[Opinion]:
    return session.scalars(
        select(Opinion).where(Opinion.awaits_receipt).order_by(Opinion.sent_at).with_for_update()
    ).all()


def list_links(session: Session, token_hash: str) -> Sequence[OpinionLink]:
    """List the rows of the link with this hash, one for each round."""
    return session.scalars(select(OpinionLink).filter_by(token_hash=token_hash).order_by(OpinionLink.id)).all()


def list_open_rounds_among(session: Session, round_ids: Collection[int]) -> tuple[Preparation, ...]:
    return _list_rounds_where(session, _IS_OPEN_ROUND, Preparation.id.in_(round_ids))


def list_links_of(session: Session, person_id: int, email: str, round_ids: Collection[int]) -> Sequence[OpinionLink]:
    """List the links to these rounds that a person has been sent at an address."""
    own_links = select(OpinionLink).filter_by(person_id=person_id, email=email)
    return session.scalars(own_links.where(OpinionLink.preparation_id.in_(round_ids))).all()


def has_closed_login(session: Session, person_id: int) -> bool:
    closed = select(User.id).where(User.person_id == person_id, User.closed_at.is_not(None))
    return session.scalar(closed) is not None


def is_confidential(session: Session, application: Application) -> bool:
    """Return whether its case, a record in it, or an application it extends is secret (O3)."""
    return bool(filter_confidential_ids(session, [application.id]))


def filter_confidential_ids(session: Session, application_ids: Collection[int]) -> set[int]:
    """Return the ids of those applications that are secret, as :func:`is_confidential` says."""
    return set(secrecy.map_grounds(session, APPLICATION_PAPERS, application_ids))


def _seat_valid_on(day: date) -> ColumnElement[bool]:
    return and_(Seat.valid_from <= day, or_(Seat.valid_to.is_(None), Seat.valid_to >= day))


def list_groups(session: Session) -> list[Body]:
    """List today's preparatory groups."""
    bodies = organisation.list_bodies(session, clock.today())
    return [body for body in bodies if body.kind is BodyKind.PREPARATORY]


def list_unassigned(session: Session) -> Sequence[Application]:
    """List the applications in the registered state, which no group is preparing."""
    registered = select(Application).filter_by(state=ApplicationState.REGISTERED)
    return session.scalars(registered.order_by(Application.id)).all()


def list_seated_members(session: Session, *, body_id: int, day: date) -> Sequence[MemberOrganisation]:
    """Return the member organisations that have a seat in a body on a day, in their own order."""
    seated = select(Seat.member_organisation_id).where(Seat.body_id == body_id, _seat_valid_on(day))
    return session.scalars(
        select(MemberOrganisation)
        .where(MemberOrganisation.id.in_(seated))
        .order_by(MemberOrganisation.position, MemberOrganisation.id)
    ).all()


def map_represented_members(session: Session, person_id: int, day: date) -> dict[int, frozenset[int]]:
    """Map each body id to the member ids that a person represents there on a date; memoized."""
    return memo.memoize(session, f"members of {person_id} on {day}", lambda: _load_represented(session, person_id, day))


def _load_represented(session: Session, person_id: int, day: date) -> dict[int, frozenset[int]]:
    member_ids_by_body: dict[int, set[int]] = defaultdict(set)
    rows = session.execute(
        select(Seat.body_id, Seat.member_organisation_id).where(Seat.person_id == person_id, _seat_valid_on(day))
    )
    for body_id, member_id in rows:
        if body_id is not None and member_id is not None:
            member_ids_by_body[body_id].add(member_id)
    return {body_id: frozenset(members) for body_id, members in member_ids_by_body.items()}


def list_own_opinions(session: Session, round_: Preparation, person_id: int) -> list[Opinion]:
    """List a round's opinions for the organisations that a person represents today."""
    member_ids = map_represented_members(session, person_id, clock.today()).get(round_.body_id, ())
    return [opinion for opinion in round_.opinions if opinion.member_organisation_id in member_ids]


@dataclass(frozen=True, slots=True)
class RequestedOpinionRow:
    """An opinion that a person may write, with the list's details of its application."""

    preparation_id: int
    member_id: int
    application_id: int
    name: str
    applicant: str
    applied_ore: int
    group: str
    organisation: str
    state: OpinionState
    sent_at: datetime | None
    due_on: date | None
    meets_on: date | None
    open: bool

    @property
    def by_when(self) -> date | None:
        """Return the last day for opinions, or else the day of the group's meeting."""
        return self.due_on or self.meets_on

    @property
    def waits(self) -> bool:
        """Say whether the opinion is still to be written."""
        return self.open and self.state is OpinionState.OPEN


def list_requested_opinions(session: Session, person_id: int, day: date) -> list[RequestedOpinionRow]:
    """Return the opinions that a person may write or has a part in, the latest rounds first."""
    member_ids_by_body = map_represented_members(session, person_id, day)
    if not member_ids_by_body:
        return []
    is_own_opinion = or_(
        *(
            and_(Preparation.body_id == body_id, Opinion.member_organisation_id.in_(members))
            for body_id, members in sorted(member_ids_by_body.items())
        )
    )

    statement = (
        select(
            Opinion.preparation_id,
            Opinion.member_organisation_id.label("member_id"),
            Application.id.label("application_id"),
            Application.name,
            Application.organisation.label("applicant"),
            Application.applied_ore,
            Body.name.label("group"),
            MemberOrganisation.name.label("organisation"),
            Opinion.state,
            Opinion.sent_at,
            Preparation.due_on,
            GroupMeeting.held_on.label("meets_on"),
            _IS_OPEN_ROUND.label("open"),
        )
        .join(Preparation, Preparation.application_id == Application.id)
        .join(Opinion, Opinion.preparation_id == Preparation.id)
        .join(MemberOrganisation, MemberOrganisation.id == Opinion.member_organisation_id)
        .join(Body, Body.id == Preparation.body_id)
        .outerjoin(GroupMeeting, GroupMeeting.id == Preparation.meeting_id)
        .where(Opinion.replaced_at.is_(None), ADMITS_GROUP)
        .where(is_own_opinion, ~Preparation.meeting_only | (Opinion.state != OpinionState.OPEN))
        .order_by(Preparation.id.desc(), Opinion.position, Opinion.id)
    )
    return db.fetch_all(session, RequestedOpinionRow, statement)


def map_employers(session: Session, person_ids: Collection[int]) -> dict[int, str]:
    """Return where people work, by person id."""
    rows = session.execute(select(Person.id, Person.organisation).where(Person.id.in_(person_ids)))
    return dict(rows.all())


def map_seen_years(session: Session, rounds: Sequence[Preparation]) -> dict[int, dict[int, int]]:
    """Return the öre by year in the version that each round's group had, by round id."""
    current = map_applied_years(session, [round_.application_id for round_ in rounds])
    years = {}
    for round_ in rounds:
        earlier = round_.earlier_version
        years[round_.id] = earlier.applied_years if earlier else current[round_.application_id]
    return years


def map_applied_years(session: Session, application_ids: Collection[int]) -> dict[int, dict[int, int]]:
    """Return each application's öre by year, without the years that it asks nothing for."""
    statement = select(AppliedYear).where(AppliedYear.application_id.in_(application_ids), AppliedYear.ore != 0)
    years: dict[int, dict[int, int]] = {application_id: {} for application_id in application_ids}
    for row in session.scalars(statement.order_by(AppliedYear.year)):
        years[row.application_id][row.year] = row.ore
    return years


def get_latest_round_ids(session: Session, application_ids: Collection[int]) -> set[int]:
    statement = select(func.max(Preparation.id)).where(Preparation.application_id.in_(application_ids))
    return set(session.scalars(statement.group_by(Preparation.application_id)))


def select_attached_file_ids() -> Select[int]:
    """Select the applications' attachments, which the link for an opinion may open."""
    return select(ApplicationFile.file_version_id)


def select_open_opinions_by_person(after: date) -> Select[*tuple[Any, ...]]:
    """Select the open opinions by the seat that is asked, unless the member has somebody else who can give them."""
    other = aliased(Seat)

    def is_asked(seat: type[Seat]) -> ColumnElement[bool]:
        return (seat.body_id == Preparation.body_id) & (seat.member_organisation_id == Opinion.member_organisation_id)

    has_colleague = exists().where(
        is_asked(other),
        other.person_id != Seat.person_id,
        or_(other.valid_to.is_(None), other.valid_to > after),
        ~departure_queries.has_left(other.person_id, after),
    )
    was_seated = or_(Seat.valid_to.is_(None), Seat.valid_to >= func.date(Preparation.assigned_at))
    return (
        select(Seat.person_id, Application.id.label("row_id"), Application.name)
        .select_from(Opinion)
        .join(Preparation, Preparation.id == Opinion.preparation_id)
        .join(Application, Application.id == Preparation.application_id)
        .join(Seat, is_asked(Seat))
        .where(_IS_OPEN_ROUND, Opinion.state == OpinionState.OPEN, Opinion.replaced_at.is_(None))
        .where(was_seated, ~has_colleague.correlate_except(other))
    )
