"""Everything that the page of one application shows, and what waits for whom."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, and_, func, or_, select
from sqlalchemy.orm import InstrumentedAttribute, Session, joinedload, selectinload

from app.accounts.models import Person
from app.applications.domain import (
    PENDING,
    WRITERS_ACTS,
    AgreementState,
    ApplicationEvent,
    ApplicationState,
    CompletionState,
    Part,
    Stage,
)
from app.applications.models import (
    Agreement,
    Application,
    ApplicationDecision,
    ApplicationFile,
    Collaborator,
    CompletionPoint,
    CompletionRequest,
    DecisionLetter,
    GroupMeeting,
    Preparation,
    Submission,
)
from app.association.models import Body
from app.documents.models import FileVersion
from app.kernel import clock, db
from app.kernel.errors import NotFound
from app.kernel.history import AuditEntry, StateChange

EVENTS = 100


@dataclass(frozen=True, slots=True)
class AskedRow:
    """A request for completion; ``keys`` are the parts that it asks about."""

    number: int
    state: CompletionState
    due_on: date
    answer_number: int | None
    read_at: datetime | None
    keys: tuple[str, ...]


def asked(session: Session, application_id: int) -> list[AskedRow]:
    """Return what has been asked for, the latest first."""
    rows = session.execute(
        select(
            CompletionRequest.number,
            CompletionRequest.state,
            CompletionRequest.due_on,
            CompletionRequest.answer_number,
            CompletionRequest.read_at,
            CompletionPoint.key,
        )
        .join(CompletionPoint, CompletionPoint.request_id == CompletionRequest.id)
        .where(CompletionRequest.application_id == application_id)
        .order_by(CompletionRequest.number.desc(), CompletionPoint.position)
    ).all()
    found: dict[int, AskedRow] = {}
    for row in rows:
        asked = row._asdict()
        key = asked.pop("key")
        before = found.get(row.number)
        found[row.number] = AskedRow(**asked, keys=(*(before.keys if before else ()), key))
    return list(found.values())


@dataclass(frozen=True, slots=True)
class SentRow:
    """One sending, without its content."""

    number: int
    at: datetime
    by: str
    sha256: str


def sent(session: Session, application_id: int) -> list[SentRow]:
    """Return what has been sent, the latest first; a page that only reads asks once."""
    return db.remembered(
        session,
        f"sent of {application_id}",
        lambda: db.read(
            session,
            SentRow,
            select(
                Submission.number,
                Submission.submitted_at.label("at"),
                Submission.submitted_by.label("by"),
                Submission.sha256,
            )
            .where(Submission.application_id == application_id)
            .order_by(Submission.number.desc()),
        ),
    )


@dataclass(frozen=True, slots=True)
class FileRow:
    """An attachment as it is now."""

    id: int
    title: str
    filename: str
    size: int
    added_at: datetime


def files(session: Session, application_id: int) -> list[FileRow]:
    """Return the attachments, in the order that they came."""
    return db.read(
        session,
        FileRow,
        select(
            ApplicationFile.id,
            ApplicationFile.title,
            FileVersion.filename,
            FileVersion.size,
            ApplicationFile.added_at,
        )
        .join(FileVersion, FileVersion.id == ApplicationFile.file_version_id)
        .where(
            ApplicationFile.application_id == application_id,
            ApplicationFile.removed_at.is_(None),
        )
        .order_by(ApplicationFile.id),
    )


def writers(session: Session, application_id: int) -> list[tuple[str, Part]]:
    """Return those on the applicant's side and what they may do, in the order that they came."""
    rows = session.execute(
        select(Person.given_name, Person.family_name, Collaborator.part)
        .join(Person, Person.id == Collaborator.person_id)
        .where(Collaborator.application_id == application_id, Collaborator.part != Part.FORMER)
        .order_by(Collaborator.id)
    ).all()
    return [(f"{given} {family}".strip(), Part(part)) for given, family, part in rows]


@dataclass(frozen=True, slots=True)
class Handled:
    """How far the office and the board have come: the facts of steps and next step.

    ``taken`` has the latest day of each event of the application.
    """

    taken: dict[ApplicationEvent, date]
    proposal_made: bool = False
    board_on: date | None = None
    decision_stated: bool = False
    letter_sent: bool = False
    agreement: AgreementState | None = None
    agreed_on: date | None = None


def handled(session: Session, application: Application) -> Handled:
    """Return how far the handling has come."""
    board = _board(session, application.id)
    agreement = session.execute(
        select(Agreement.state, Agreement.signed_on).where(
            Agreement.application_id == application.id,
            Agreement.state != AgreementState.GIVEN_UP,
        )
    ).first()
    return Handled(
        taken=_days(session, application),
        proposal_made=board.proposed,
        board_on=board.meeting_on if application.state is ApplicationState.ON_AGENDA else None,
        decision_stated=board.stated,
        letter_sent=board.told,
        agreement=AgreementState(agreement.state) if agreement else None,
        agreed_on=agreement.signed_on if agreement else None,
    )


def _days(session: Session, application: Application) -> dict[ApplicationEvent, date]:
    rows = session.execute(
        select(StateChange.event, StateChange.at)
        .where(
            StateChange.subject_type == Application.__tablename__,
            StateChange.subject_id == application.id,
        )
        .order_by(StateChange.id)
    ).all()
    taken = {ApplicationEvent(event): clock.day_of(at) for event, at in rows}
    if application.submitted_at is not None:
        taken[ApplicationEvent.SUBMIT] = clock.day_of(application.submitted_at)
    if application.decided_on is not None:
        taken[ApplicationEvent.DECIDE] = application.decided_on
    return taken


@dataclass(frozen=True, slots=True)
class _Board:
    """The latest round at the board: what is proposed, stated and told, and when it meets."""

    proposed: bool = False
    stated: bool = False
    told: bool = False
    meeting_on: date | None = None


def _board(session: Session, application_id: int) -> _Board:
    rows = session.execute(
        select(
            ApplicationDecision.round,
            ApplicationDecision.stage,
            ApplicationDecision.meeting_on,
            ApplicationDecision.record_id,
            DecisionLetter.sent_at,
        )
        .outerjoin(DecisionLetter, DecisionLetter.decision_id == ApplicationDecision.id)
        .where(ApplicationDecision.application_id == application_id)
        .order_by(ApplicationDecision.round, ApplicationDecision.stage)
    ).all()
    latest = [row for row in rows if row.round == rows[-1].round]
    stages = {row.stage for row in latest}
    # What was referred back or tabled is decided; the next proposal begins a round of its own.
    settled = any(row.record_id is not None for row in latest)
    return _Board(
        proposed=Stage.PROPOSAL in stages and not settled,
        stated=Stage.DECISION in stages and not settled,
        told=any(row.sent_at is not None for row in latest),
        meeting_on=max((row.meeting_on for row in latest if row.meeting_on), default=None),
    )


@dataclass(frozen=True, slots=True)
class EventRow:
    """One row of the log, as the component that lists events reads it."""

    at: datetime
    actor_name: str
    sentence: str
    details: dict[str, Any]


def _about(
    application_id: int,
    identity: InstrumentedAttribute[int],
    application: InstrumentedAttribute[int],
) -> ColumnElement[bool]:
    """Hold for log rows about what belongs to the application."""
    own = select(identity).where(application == application_id)
    return and_(
        AuditEntry.subject_type == identity.class_.__tablename__, AuditEntry.subject_id.in_(own)
    )


def events(session: Session, application_id: int) -> list[EventRow]:
    """Return what was done with an application and what belongs to it, the newest first.

    What its writers do among themselves is left out.
    """
    return db.read(
        session,
        EventRow,
        select(AuditEntry.at, AuditEntry.actor_name, AuditEntry.sentence, AuditEntry.details)
        .where(
            AuditEntry.action.not_in(WRITERS_ACTS),
            or_(
                and_(
                    AuditEntry.subject_type == Application.__tablename__,
                    AuditEntry.subject_id == application_id,
                ),
                _about(application_id, CompletionRequest.id, CompletionRequest.application_id),
                _about(application_id, Preparation.id, Preparation.application_id),
                _about(application_id, Agreement.id, Agreement.application_id),
            ),
        )
        .order_by(AuditEntry.id.desc())
        .limit(EVENTS),
    )


def completion_requests(session: Session, application_id: int) -> Sequence[CompletionRequest]:
    """Return what has been asked for with its points, the latest first."""
    return session.scalars(
        select(CompletionRequest)
        .where(CompletionRequest.application_id == application_id)
        .options(selectinload(CompletionRequest.points))
        .order_by(CompletionRequest.number.desc())
    ).all()


def completion_request(session: Session, application_id: int, number: int) -> CompletionRequest:
    """Return one request with its points and document; raises NotFound."""
    found = session.scalar(
        select(CompletionRequest)
        .where(
            CompletionRequest.application_id == application_id,
            CompletionRequest.number == number,
        )
        .options(selectinload(CompletionRequest.points), joinedload(CompletionRequest.file_version))
    )
    if found is None:
        raise NotFound
    return found


@dataclass(frozen=True, slots=True)
class WaitingRow:
    """An application that waits for the office or for its applicant.

    ``number`` is the request for completion that is open, or answered and not read; None for one
    that waits for the office's next step in its ``state``.
    """

    application_id: int
    name: str
    state: ApplicationState
    submitted_at: datetime
    number: int | None
    due_on: date | None
    answered_at: datetime | None
    answer_number: int | None


_WITH_THE_OFFICE = (
    ApplicationState.SUBMITTED,
    ApplicationState.REGISTERED,
    ApplicationState.READY_FOR_BOARD,
)


def _rows() -> Select[*tuple[Any, ...]]:
    unread = and_(
        CompletionRequest.state == CompletionState.ANSWERED, CompletionRequest.read_at.is_(None)
    )
    waits = or_(CompletionRequest.state == CompletionState.OPEN, unread)
    return (
        select(
            Application.id.label("application_id"),
            Application.name,
            Application.state,
            func.coalesce(Application.submitted_at, Application.created_at).label("submitted_at"),
            CompletionRequest.number,
            CompletionRequest.due_on,
            CompletionRequest.answered_at,
            CompletionRequest.answer_number,
        )
        .outerjoin(
            CompletionRequest, and_(CompletionRequest.application_id == Application.id, waits)
        )
        .where(
            or_(
                Application.state.in_(_WITH_THE_OFFICE),
                and_(Application.state == ApplicationState.DRAFT, Application.on_paper),
                and_(Application.state.in_(sorted(PENDING)), CompletionRequest.id.is_not(None)),
            ),
        )
        .order_by(Application.submitted_at, Application.id, CompletionRequest.number)
    )


def waiting(session: Session) -> list[WaitingRow]:
    """Return what waits for the office, or to be completed, the oldest first."""
    return db.read(session, WaitingRow, _rows())


def waiting_of(session: Session, person_id: int) -> list[WaitingRow]:
    """Return the open requests for completion of the applications that a person writes."""
    own = _rows().join(Collaborator, Collaborator.application_id == Application.id)
    asked = own.where(
        Collaborator.person_id == person_id, CompletionRequest.state == CompletionState.OPEN
    )
    return db.read(session, WaitingRow, asked)


def every_file(session: Session, application_id: int) -> Sequence[ApplicationFile]:
    """Return the attachments, those that have been taken off too, in the order that they came."""
    return session.scalars(
        select(ApplicationFile)
        .where(ApplicationFile.application_id == application_id)
        .options(joinedload(ApplicationFile.file_version))
        .order_by(ApplicationFile.id)
    ).all()


def group_and_day(session: Session, application_id: int) -> tuple[str, date | None] | None:
    """Return the name of the latest group that got the application, and the day of its meeting."""
    row = session.execute(
        select(Body.name, GroupMeeting.held_on)
        .select_from(Preparation)
        .join(Body, Body.id == Preparation.body_id)
        .outerjoin(GroupMeeting, GroupMeeting.id == Preparation.meeting_id)
        .where(Preparation.application_id == application_id)
        .order_by(Preparation.number.desc())
        .limit(1)
    ).first()
    return (row.name, row.held_on) if row else None


def board_day(session: Session, application_id: int) -> date | None:
    """Return the day of the board's meeting whose agenda the application has been put on."""
    return session.scalar(
        select(ApplicationDecision.meeting_on)
        .where(
            ApplicationDecision.application_id == application_id,
            ApplicationDecision.stage == Stage.PROPOSAL,
        )
        .order_by(ApplicationDecision.round.desc())
        .limit(1)
    )
