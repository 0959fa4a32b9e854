"""The preparation of an application: rounds, opinions, groups, their meetings and documents."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, and_, exists, func, or_, select
from sqlalchemy.orm import Session, aliased, contains_eager, joinedload, selectinload

from app.association.accounts.models import Person, User
from app.association.organisation import queries as organisation
from app.association.organisation.domain import BodyKind
from app.association.organisation.models import Body, MemberOrganisation, Seat
from app.association.organisation.queries import departures as departure_queries
from app.association.register.models import Case, Record, RecordFile
from app.documents.files.models import Document, FileVersion
from app.funding.applications import domain
from app.funding.applications.domain import ApplicationState, OpinionState, changes
from app.funding.applications.models import (
    APPLICATION_PAPERS,
    Application,
    ApplicationFile,
    AppliedYear,
    Collaborator,
    GroupMeeting,
    Opinion,
    Preparation,
)
from app.funding.applications.queries import TOPIC
from app.funding.preparation.domain import SendingKind
from app.funding.preparation.models import (
    GroupGuest,
    GroupPoint,
    GroupRecipient,
    GroupSending,
    OpinionLink,
    PointFile,
    ReportMatter,
)
from app.funding.rulings.domain import Stage
from app.funding.rulings.models import ApplicationDecision
from app.kernel.core import clock
from app.kernel.database import db, memo, secrecy
from app.kernel.database.prepared import Statement, execute, prepared
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.models import AgendaItem, WaitingMatter

BRIEF = "beredningsunderlag"
NOTES_TASK_TERM = timedelta(days=30)  # after the meeting
_HAS_NOTES = exists().where(GroupSending.meeting_id == GroupMeeting.id, GroupSending.kind == SendingKind.NOTES)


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
    """List what members had sent in a round before the office reopened it, oldest first."""
    if not any(opinion.reopened_for for opinion in round_.opinions):
        return ()
    replaced = select(Opinion).where(Opinion.preparation_id == round_.id, Opinion.replaced_at.is_not(None))
    return session.scalars(replaced.order_by(Opinion.id)).all()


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


def list_latest_reports(session: Session, *, until: date) -> list[GroupMeeting]:
    """Return each present group's latest meeting with a report, on or before a day."""
    with_report = select(GroupMeeting).where(GroupMeeting.file_version_id.is_not(None), GroupMeeting.held_on <= until)
    latest = (
        session.scalar(with_report.filter_by(body_id=body.id).order_by(GroupMeeting.held_on.desc()).limit(1))
        for body in list_groups(session)
    )
    return [meeting for meeting in latest if meeting is not None]


def list_report_provisions(session: Session, meeting: GroupMeeting) -> list[str]:
    """List the provisions by which a group's report is secret."""
    grounds = secrecy.list_grounds_of(session, secrecy.FILES, meeting.file_version_id or 0)
    return sorted({ground.provision for ground in grounds})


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
        .where(Opinion.replaced_at.is_(None))
        .where(is_own_opinion, ~Preparation.meeting_only | (Opinion.state != OpinionState.OPEN))
        .order_by(Preparation.id.desc(), Opinion.position, Opinion.id)
    )
    return db.fetch_all(session, RequestedOpinionRow, statement)


def list_applied_years(session: Session, application_id: int) -> list[tuple[int, int]]:
    """Return what is applied for as (year, öre), the first year first."""
    rows = session.execute(
        select(AppliedYear.year, AppliedYear.ore)
        .where(AppliedYear.application_id == application_id)
        .order_by(AppliedYear.year)
    )
    return [(year, ore) for year, ore in rows]


def map_employers(session: Session, person_ids: Collection[int]) -> dict[int, str]:
    """Return where people work, by person id."""
    rows = session.execute(select(Person.id, Person.organisation).where(Person.id.in_(person_ids)))
    return dict(rows.all())


def find_stored_brief(session: Session, case_id: int) -> FileVersion | None:
    """Return the latest brief to the board that is registered in a case, or None."""
    return session.scalar(
        select(FileVersion)
        .join(Document, Document.id == FileVersion.document_id)
        .join(RecordFile, RecordFile.file_version_id == FileVersion.id)
        .join(Record, Record.id == RecordFile.record_id)
        .where(Record.case_id == case_id, Document.kind == BRIEF)
        .options(joinedload(FileVersion.document))
        .order_by(FileVersion.id.desc())
        .limit(1)
    )


def list_group_meetings(session: Session, body_ids: Collection[int] | None = None) -> Sequence[GroupMeeting]:
    """Return the groups' meetings, the latest first; of some bodies when they are given."""
    statement = _select_meetings().order_by(GroupMeeting.held_on.desc(), GroupMeeting.id.desc())
    if body_ids is not None:
        statement = statement.where(GroupMeeting.body_id.in_(body_ids))
    return session.scalars(statement).all()


def _select_meetings() -> Select[GroupMeeting]:
    return select(GroupMeeting).options(joinedload(GroupMeeting.body), joinedload(GroupMeeting.file_version))


class CalendarRow(NamedTuple):
    meeting: GroupMeeting
    matters: int
    has_notes: bool


def list_calendar_rows(session: Session, since: date) -> list[CalendarRow]:
    """List all groups' meetings from a day on, in one statement."""
    rows = execute(session, _select_calendar_rows(since=since))
    return [CalendarRow(row.GroupMeeting, row.matters, row.has_notes) for row in rows]


@prepared
def _select_calendar_rows(*, since: date) -> Statement:
    matters = select(func.count()).where(Preparation.meeting_id == GroupMeeting.id).scalar_subquery()
    statement = select(GroupMeeting, matters.label("matters"), _HAS_NOTES.label("has_notes"))
    return statement.options(joinedload(GroupMeeting.body)).where(GroupMeeting.held_on >= since)


def get_group_meeting(session: Session, meeting_id: int) -> GroupMeeting:
    """Return one group meeting with its body; raises NotFound."""
    return db.or_404(session.scalar(_select_meetings().where(GroupMeeting.id == meeting_id)))


def lock_group_meeting(session: Session, meeting_id: int) -> GroupMeeting:
    """Return one group meeting, locked until the commit; raises NotFound."""
    session.flush()
    statement = select(GroupMeeting).filter_by(id=meeting_id).with_for_update()
    return db.or_404(session.scalar(statement.execution_options(populate_existing=True)))


def list_meetings_since(session: Session, body_ids: Collection[int], day: date) -> Sequence[GroupMeeting]:
    """List some groups' meetings on or after a day, the earliest first."""
    statement = _select_meetings().where(
        GroupMeeting.body_id.in_(body_ids), GroupMeeting.held_on >= day, ~GroupMeeting.is_cancelled
    )
    return session.scalars(statement.order_by(GroupMeeting.held_on, GroupMeeting.id)).all()


def map_seen_years(session: Session, rounds: Sequence[Preparation]) -> dict[int, dict[int, int]]:
    """Return the öre by year in the version that each round's group had, by round id."""
    current = map_applied_years(session, [round_.application_id for round_ in rounds])
    years = {}
    for round_ in rounds:
        earlier = round_.earlier_version
        years[round_.id] = earlier.applied_years if earlier else current[round_.application_id]
    return years


def map_writer_names(session: Session, application_ids: Collection[int]) -> dict[int, list[str]]:
    """Return the names of those who work on each application."""
    statement = select(Collaborator).where(Collaborator.application_id.in_(application_ids)).order_by(Collaborator.id)
    names: dict[int, list[str]] = {application_id: [] for application_id in application_ids}
    for row in session.scalars(statement.options(joinedload(Collaborator.person))):
        names[row.application_id].append(row.person.name)
    return names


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


def map_proposals(session: Session, application_ids: Collection[int]) -> dict[int, ApplicationDecision]:
    """Return the present proposal of each application that has one."""
    proposal = aliased(ApplicationDecision)
    statement = (
        select(proposal)
        .join(Application, Application.id == proposal.application_id)
        .where(Application.id.in_(application_ids), proposal.stage == Stage.PROPOSAL)
        .where(proposal.round == _count_ended_rounds() + 1)
        .options(joinedload(proposal.lines))
    )
    return {row.application_id: row for row in session.scalars(statement).unique()}


def find_report_matter(session: Session, meeting_id: int) -> WaitingMatter | None:
    """Return the entry of a group meeting's report in the board's queue, also once it is taken up or dropped."""
    return session.scalar(select(WaitingMatter).join(ReportMatter).where(ReportMatter.group_meeting_id == meeting_id))


def find_meeting_of_report_matter(session: Session, waiting_id: int) -> GroupMeeting | None:
    return session.scalar(select(GroupMeeting).join(ReportMatter).where(ReportMatter.waiting_matter_id == waiting_id))


def find_report_item(session: Session, meeting_id: int) -> AgendaItem | None:
    """Return the agenda item that has taken up a group meeting's report."""
    return session.scalar(
        select(AgendaItem)
        .join(WaitingMatter, WaitingMatter.agenda_item_id == AgendaItem.id)
        .join(ReportMatter, ReportMatter.waiting_matter_id == WaitingMatter.id)
        .where(ReportMatter.group_meeting_id == meeting_id)
        .options(joinedload(AgendaItem.meeting))
    )


def find_group_meeting_on(session: Session, *, body_id: int, held_on: date) -> GroupMeeting | None:
    """Return a group's meeting of a day, or None."""
    return session.scalar(select(GroupMeeting).where(GroupMeeting.body_id == body_id, GroupMeeting.held_on == held_on))


def list_case_ids_with_document(session: Session, document_id: int) -> list[int]:
    """Return the ids of the cases in which a version of a document is registered."""
    rows = session.scalars(
        select(Record.case_id)
        .join(RecordFile, RecordFile.record_id == Record.id)
        .join(FileVersion, FileVersion.id == RecordFile.file_version_id)
        .where(FileVersion.document_id == document_id)
        .distinct()
        .order_by(Record.case_id)
    )
    return list(rows)


@dataclass(frozen=True, slots=True)
class ReadyRow:
    """An application that is ready for the board, and whether the office has proposed anything."""

    case_id: int
    heading: str
    proposed: bool


def _count_ended_rounds() -> ColumnElement[int]:
    """Count the times that the board has tabled the statement's application or referred it back."""
    return (
        select(func.count())
        .where(
            ApplicationDecision.application_id == Application.id,
            ApplicationDecision.record_id.is_not(None),
            ApplicationDecision.kind.in_((domain.DecisionKind.REFER_BACK, domain.DecisionKind.TABLE)),
        )
        .correlate(Application)
        .scalar_subquery()
    )


@prepared
def _select_ready_for_board() -> Statement:
    proposed = exists().where(
        ApplicationDecision.application_id == Application.id,
        ApplicationDecision.stage == Stage.PROPOSAL,
        ApplicationDecision.round == _count_ended_rounds() + 1,
    )
    has_position = Application.id.in_(
        select(Preparation.application_id).where(Preparation.closed_at.is_(None), Preparation.position.is_not(None))
    )
    return (
        select(Application.case_id, Application.name, TOPIC.label("topic"), proposed.label("made"))
        .where(
            (Application.state == ApplicationState.READY_FOR_BOARD)
            | ((Application.state == ApplicationState.IN_PREPARATION) & has_position),
            Application.case_id.is_not(None),
        )
        .order_by(Application.id)
    )


def list_ready_for_board(session: Session) -> list[ReadyRow]:
    """List applications ready for the board or with a group position, oldest first."""
    rows = execute(session, _select_ready_for_board())
    return [
        ReadyRow(row.case_id, f"Ansökan om {changes.get_subject_word(row.topic)}, {row.name}", row.made)
        for row in rows
        if row.case_id is not None
    ]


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


def list_points(session: Session, meeting_id: int) -> list[GroupPoint]:
    with_files = joinedload(GroupPoint.files).joinedload(PointFile.file_version)
    statement = select(GroupPoint).filter_by(meeting_id=meeting_id).order_by(GroupPoint.position)
    return list(session.scalars(statement.options(with_files)).unique())


def list_point_files(session: Session, meeting_id: int) -> list[PointFile]:
    return [
        file for point in list_points(session, meeting_id) for file in point.files if not file.file_version.is_erased
    ]


def select_point_file_ids() -> Select[int]:
    return select(PointFile.file_version_id)


def list_case_numbers(session: Session, meeting_id: int) -> Sequence[str]:
    """List the case numbers of a meeting's applications."""
    statement = select(Case.number).select_from(Preparation).join(Preparation.application).join(Application.case)
    return session.scalars(statement.where(Preparation.meeting_id == meeting_id).order_by(Preparation.id)).all()


def list_guests(session: Session, meeting_id: int) -> Sequence[GroupGuest]:
    return session.scalars(select(GroupGuest).filter_by(meeting_id=meeting_id).order_by(GroupGuest.id)).all()


def find_sending(session: Session, meeting_id: int, *kinds: SendingKind) -> GroupSending | None:
    """Return a meeting's latest sending of any of these kinds."""
    statement = select(GroupSending).where(GroupSending.meeting_id == meeting_id, GroupSending.kind.in_(kinds))
    return session.scalar(statement.order_by(GroupSending.id.desc()).limit(1))


def find_summons(session: Session, meeting_id: int) -> GroupSending | None:
    """Return the summons that people hold; none after a cancellation."""
    latest = find_sending(session, meeting_id, SendingKind.SUMMONS, SendingKind.CANCELLATION)
    return latest if latest and latest.kind is SendingKind.SUMMONS else None


def is_email_outdated(session: Session, message: OutboxMessage) -> bool:
    """Whether a later sending or a move has overtaken an e-mail about a group's meeting."""
    if message.subject_type != GroupSending.__tablename__:
        return False
    sending = session.get_one(GroupSending, message.subject_id)
    return (
        sending is not find_sending(session, sending.meeting_id, *SendingKind)
        or sending.held_on != sending.meeting.held_on
    )


def find_recipient(session: Session, token_hash: str) -> GroupRecipient | None:
    return session.scalar(select(GroupRecipient).filter_by(token_hash=token_hash))


def list_summoned_meetings(session: Session, today: date) -> Sequence[GroupMeeting]:
    return execute(session, _select_summoned(today=today, since=today - NOTES_TASK_TERM)).scalars().all()


@prepared
def _select_summoned(*, today: date, since: date) -> Statement:
    return _select_meetings().where(may_need_sending(today, since))


def may_need_sending(today: date, since: date) -> ColumnElement[bool]:
    """Build a condition: a summoned meeting is coming, or was held lately with points and has no notes sent."""
    lacks_notes = and_(
        GroupMeeting.held_on >= since,
        ~GroupMeeting.is_cancelled,
        exists().where(GroupPoint.meeting_id == GroupMeeting.id),
        ~_HAS_NOTES,
    )
    return and_(GroupMeeting.calendar_sequence > 0, or_(GroupMeeting.held_on >= today, lacks_notes))
