"""The dashboard's queries on other packages' tables."""

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, String, and_, case, cast, exists, func, or_, select, true
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.accounts.models import User
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Association, Body, Seat
from app.association.register.models import Case
from app.documents.files.models import Stationery
from app.finance.books.models import Book
from app.finance.budget.models import BudgetYear, Consultation, ContributionYear
from app.funding.applications.domain.access import WRITERS_PRIVATE_ACTIONS
from app.funding.applications.models import Application
from app.funding.initiatives.models import Initiative
from app.funding.payments.models import PaymentRequest
from app.funding.reports.models import ProgressReport
from app.kernel.core import clock
from app.kernel.core.actor import BOARD_ROLES, Actor, ComingSeat, is_auditor, is_office
from app.kernel.core.days import MeetingDate
from app.kernel.database import audit_log, db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain.meeting.states import NOT_OVER, MeetingEvent, MeetingState
from app.meetings.agenda.models import Meeting
from app.reporting.annual_report.domain.states import KIND_LABELS
from app.reporting.annual_report.models import YearDocument, YearSection
from app.site.dashboard.domain import Activity

_MAX_UPCOMING_MEETINGS = 3
_MAX_ACTIVITY_AGE = timedelta(days=365)  # or the whole log is read for a person who works alone

# Members see only these events of their body's meetings, never drafts or logins.
_MEMBER_VISIBLE_ACTIONS = [
    f"meeting.{event}"
    for event in (MeetingEvent.SUMMON, MeetingEvent.CANCEL, MeetingEvent.FREEZE, MeetingEvent.ATTEST, MeetingEvent.POST)
]
# What a person can do through a link, without being a user.
_BY_LINK_ACTIONS = ("application.opinion_send", "application.opinion_recuse", "group_meeting.reply", "reply.answered")
_HIDDEN_ACTIONS = (
    "accounts.login",
    "accounts.logout",
    "accounts.change_password",
    "documents.stored",
    "report.saved",
    *WRITERS_PRIVATE_ACTIONS,  # A draft is private to its writers
)
# The log has these, but the news waits until the draft is sent.
_NOT_NEWS = ("opinion.save", "payment_request.saved")


# These quote the headings of drafts, also one that has been taken out since.
_DRAFT_SUBJECTS = ("agenda_item", "paragraph", "waiting_matter")
_DRAFT_ACTIONS = ("agenda.%", "meeting.put_back", "minutes.paragraph_%")


def is_office_or_auditor(actor: Actor) -> bool:
    return is_office(actor, None) or is_auditor(actor, None)


def list_own_body_ids(actor: Actor) -> list[int]:
    """List the ids of the bodies in which the actor has a board role."""
    return sorted({body_id for role, body_id in actor.seats if body_id is not None and role in BOARD_ROLES})


def list_upcoming_meetings(session: Session, actor: Actor, today: date) -> Sequence[Meeting]:
    """List the actor's next three unfinished meetings; any body's for office or auditor."""
    statement = _select_coming_meetings(
        is_office_or_auditor(actor),
        actor.coming_seats,
        today=today,
        person_id=actor.person_id,
        body_ids=list_own_body_ids(actor),
    )
    return sorted(execute(session, statement).scalars(), key=lambda meeting: meeting.hours.get_next_day(today))


@prepared
def _select_coming_meetings(
    everything: bool,  # noqa: FBT001 -- its shape
    coming_seats: frozenset[ComingSeat],
    /,
    *,
    today: date,
    person_id: int,
    body_ids: list[int],
) -> Statement:
    is_seated = exists().where(
        Seat.person_id == person_id,
        Seat.body_id == Meeting.body_id,
        func.coalesce(Seat.valid_to, Meeting.held_on) >= Meeting.held_on,
    )
    concerns = true() if everything else Meeting.body_id.in_(body_ids) & is_seated
    within_coming_terms = (
        and_(
            Meeting.body_id == seat.body_id,
            Meeting.held_on.between(seat.valid_from, seat.valid_to or date.max),
            Meeting.state == MeetingState.SUMMONED,
        )
        for seat in coming_seats
    )
    return (
        select(Meeting)
        .where(
            or_(Meeting.held_on >= today, Meeting.ends_on >= today),
            Meeting.state.in_(NOT_OVER),
            or_(concerns, *within_coming_terms),
        )
        .options(joinedload(Meeting.body))
        .order_by(Meeting.held_on, Meeting.starts_at, Meeting.id)
        .limit(_MAX_UPCOMING_MEETINGS)
    )


class SetupProgress(NamedTuple):
    """Which of its first steps a new association has done."""

    people: bool
    letterhead: bool
    meeting: bool
    logins: bool
    mail: bool
    look: bool
    group_id: int | None  # the first group that prepares applications
    group_name: str | None
    group_seated: bool


_MIN_BOARD_SIZE = 3  # in a board


def load_setup_progress(session: Session, today: date) -> SetupProgress:
    board = select(Seat.person_id).join(Body, Body.id == Seat.body_id).where(Body.kind == BodyKind.BOARD).distinct()
    logins = select(User.id).where(User.person_id.in_(board))
    groups = select(Body.id).where(
        Body.kind == BodyKind.PREPARATORY, or_(Body.ended_on.is_(None), Body.ended_on >= today)
    )
    group = groups.order_by(Body.id).limit(1)
    seat_count = select(func.count()).select_from(board.subquery()).scalar_subquery()
    login_count = select(func.count()).select_from(logins.subquery()).scalar_subquery()
    statement = select(
        (seat_count >= _MIN_BOARD_SIZE).label("people"),
        exists().where(Association.postal_address != "").label("letterhead"),
        exists().where(Meeting.id.is_not(None)).label("meeting"),
        (login_count >= _MIN_BOARD_SIZE).label("logins"),
        exists().where(OutboxMessage.sent_at.is_not(None)).label("mail"),
        exists().where(Stationery.file_version_id.is_not(None)).label("look"),
        group.label("group_id"),
        group.with_only_columns(Body.name).label("group_name"),
        exists().where(Seat.body_id.in_(groups)).label("group_seated"),
    )
    return db.fetch_all(session, SetupProgress, statement)[0]


def map_body_names_by_slug(session: Session, slugs: set[str]) -> dict[str, str]:
    """Map each meeting slug to the name of the body that meets."""
    if not slugs:
        return {}
    days = [MeetingDate.from_slug(slug) for slug in sorted(slugs)]
    rows = session.execute(
        select(Meeting.day, Body.name).join(Body, Body.id == Meeting.body_id).where(Meeting.day.in_(days))
    )
    return {day.slug: name for day, name in rows}


def _is_log_entry_about(model: Any) -> ColumnElement[bool]:
    return and_(AuditEntry.subject_type == model.__tablename__, AuditEntry.subject_id == model.id)


def _build_annual_name_subqueries() -> list[Any]:
    """Build subqueries that name the budget, report or similar that a log entry is about."""
    later = aliased(AuditEntry)
    # SQLite gives a removed row's id to the next one.
    is_deleted = (
        exists()
        .where(
            later.subject_type == AuditEntry.subject_type,
            later.subject_id == AuditEntry.subject_id,
            later.id >= AuditEntry.id,
            later.details["gone"].as_boolean(),
        )
        .correlate(AuditEntry)
    )
    kind = case(*((YearDocument.kind == document_kind, f"{words} ") for document_kind, words in KIND_LABELS.items()))
    title = select(kind + cast(YearDocument.year, String))
    name_queries = {
        YearDocument: title,
        YearSection: title.join_from(YearDocument, YearSection),
        BudgetYear: select("Budget " + cast(BudgetYear.year, String)),
        Consultation: select("Samråd " + cast(Consultation.year, String)),
        ContributionYear: select("Medlemsbidrag " + cast(ContributionYear.year, String)),
        Book: select(Book.filename),
    }
    return [
        name.where(_is_log_entry_about(model), ~is_deleted).scalar_subquery() for model, name in name_queries.items()
    ]


def _select_activities(*extra_name_columns: Any) -> Select[*tuple[Any, ...]]:
    """Select audit log entries as ``Activity`` rows, naming the subject of each."""
    is_submitted = Application.submitted_at.is_not(None)
    return select(
        AuditEntry.at,
        AuditEntry.actor_name.label("who"),
        AuditEntry.sentence,
        Meeting.day.label("meeting_on"),
        func.coalesce(
            select(Application.name).where(_is_log_entry_about(Application), is_submitted).scalar_subquery(),
            select(Initiative.name).where(_is_log_entry_about(Initiative)).scalar_subquery(),
            select(Initiative.name)
            .join(ProgressReport, ProgressReport.initiative_id == Initiative.id)
            .where(_is_log_entry_about(ProgressReport))
            .scalar_subquery(),
            select(Initiative.name + ", rekvisition " + cast(PaymentRequest.number, String))
            .join(PaymentRequest, PaymentRequest.initiative_id == Initiative.id)
            .where(_is_log_entry_about(PaymentRequest))
            .scalar_subquery(),
            select(Case.number).where(_is_log_entry_about(Case)).scalar_subquery(),
            *extra_name_columns,
            "",
        ).label("about"),
    ).outerjoin(Meeting, _is_log_entry_about(Meeting))


def list_recent_activities(session: Session, actor: Actor, *, limit: int) -> list[Activity]:
    """List other users' latest actions that the actor may see, newest first."""
    statement = _select_recent_activities(
        is_office_or_auditor(actor),
        is_office(actor, None),
        limit,
        since=clock.now() - _MAX_ACTIVITY_AGE,
        user_id=actor.user_id,
        body_ids=list_own_body_ids(actor),
    )
    return db.fetch_all(session, Activity, statement)


@prepared
def _select_recent_activities(
    everything: bool,  # noqa: FBT001 -- its shape
    drafts_too: bool,  # noqa: FBT001 -- its shape
    limit: int,
    /,
    *,
    since: datetime,
    user_id: int,
    body_ids: list[int],
) -> Statement:
    is_visible = (
        AuditEntry.action.not_in((*_HIDDEN_ACTIONS, *_NOT_NEWS))
        if everything
        else and_(AuditEntry.action.in_(_MEMBER_VISIBLE_ACTIONS), Meeting.body_id.in_(body_ids))
    )
    if not drafts_too:
        is_draft = or_(AuditEntry.subject_type.in_(_DRAFT_SUBJECTS), *map(AuditEntry.action.like, _DRAFT_ACTIONS))
        is_visible = and_(is_visible, ~is_draft)
    return (
        _select_activities()
        .where(
            AuditEntry.at > since,
            # The first also leaves out automatic actions.
            or_(AuditEntry.user_id != user_id, AuditEntry.user_id.is_(None) & AuditEntry.action.in_(_BY_LINK_ACTIONS)),
            is_visible,
        )
        # By time, which has an index: by number, the whole log would be gone through.
        .order_by(AuditEntry.at.desc(), AuditEntry.id.desc())
        .limit(limit)
    )


def list_year_activities(session: Session, year: int) -> list[Activity]:
    """List a year's logged actions except logins and drafts, oldest first (rule O4)."""
    is_visible = AuditEntry.action.not_in(_HIDDEN_ACTIONS)
    statement = _select_activities(*_build_annual_name_subqueries()).where(*audit_log.in_year(year), is_visible)
    return db.fetch_all(session, Activity, statement.order_by(AuditEntry.at, AuditEntry.id))
