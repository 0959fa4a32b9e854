"""Queries about notices, with a deterministic order; no draft is public (K18, O5)."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from functools import cache
from itertools import groupby
from operator import attrgetter
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Row, Select, and_, case, func, or_, select
from sqlalchemy.orm import Session, aliased, contains_eager, joinedload, selectinload

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body, MemberOrganisation, NoticeBoard
from app.association.organisation.queries import has_notice_board_duty
from app.decisions.notice_board import domain
from app.decisions.notice_board.domain import AppealPeriod, Span, format_notice_title
from app.decisions.notice_board.models import BoardWatch, NotifiedDay, Posting, RequiredNotice
from app.documents.files.models import FileVersion
from app.kernel.core import clock
from app.kernel.database import db, memo
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.text import sensitive_content
from app.meetings.agenda.domain.meeting.change_notices import REMOTE_PLACE
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.minutes.models import Attestation, MinutesVersion, Paragraph, Signer

VOUCHED = "publication.vouched"
_IS_DISCARDED = and_(Posting.broken_at.is_not(None), Posting.taken_down_at.is_not(None))


class MeetingNotice(NamedTuple):
    """A coming meeting that the board has been summoned to."""

    id: int
    body_name: str
    held_on: date
    starts_at: time
    place: str
    summoned_at: datetime | None  # the first time
    told_at: datetime | None  # the last time
    cancelled: bool
    public: bool  # the newest summons says that the budget is to be adopted (rule F19)
    is_remote: bool
    resumes_on: date | None  # these two are set for a meeting that is adjourned to a coming day
    resumes_at: time | None

    @property
    def next_day(self) -> date:
        return self.resumes_on or self.held_on

    @property
    def next_time(self) -> time:
        return self.starts_at if self.resumes_at is None else self.resumes_at

    @property
    def verb(self) -> str:
        return "återupptar sitt sammanträde" if self.resumes_on else "sammanträder"


@dataclass(frozen=True, slots=True)
class WaitingBoard:
    """A physical board that the notice of attested minutes has not been put up on.

    ``paragraph_id`` and ``number`` are those of a § attested at once, None for the whole minutes.
    """

    held_on: date
    board_name: str
    attested_on: date
    paragraph_id: int | None
    number: int | None
    body_id: int
    at_member: bool
    version_id: int
    board_id: int
    is_requested: bool  # the notice has been e-mailed to the board's registrar


class NoticeRow(NamedTuple):
    """A notice of attested minutes as the public sees it."""

    id: int
    body_name: str
    meeting_on: date
    paragraphs: str
    attested_on: date
    posted_on: date
    last_day: date | None  # that it has to be up; None until further notice
    take_down_on: date | None
    kept_at: str
    broken_at: datetime | None
    posted_at: datetime
    immediate: bool  # one § attested at once (rule IMM)
    dates: str  # every day of the meeting, as the minutes say them
    reachable: bool
    by_members: bool
    appeal_until: date | None  # None while nobody can tell

    @property
    def title(self) -> str:
        """Return what the notice is called."""
        immediate = self.paragraphs if self.immediate else ""
        return format_notice_title(self.body_name, self.meeting_on, immediate=immediate)


class AppealRow(NamedTuple):
    """Until when what a notice is about can be appealed (rule K20)."""

    meeting_id: int
    number: int | None  # of a § attested at once, None for the whole minutes
    period: AppealPeriod


class VouchedPeriod(NamedTuple):
    """An unmonitored period for which somebody vouches that the board was displayed (K20)."""

    begins: datetime
    ends: datetime
    by: str
    at: datetime


@prepared
def _select_active_notices(*, midnight: datetime) -> Statement:
    """Select the digital notices that may be up, a row per notice of the same minutes (K20).

    An unbroken notice is shown until midnight after its last day, even if a worker with a wrong
    clock took it down; a broken one until it has been replaced. The rows repeat because the appeal
    period depends on all the notices.
    """
    sibling = aliased(Posting)
    is_up = Posting.taken_down_at.is_(None) | and_(Posting.broken_at.is_(None), Posting.taken_down_at >= midnight)
    return (
        select(
            Posting.id,
            Posting.body_name,
            Posting.meeting_on,
            Posting.paragraphs,
            Posting.attested_on,
            Posting.posted_on,
            Posting.last_day,
            Posting.broken_at.is_not(None).label("awaits_replacement"),
            Posting.kept_at,
            # The public is told only what a person has confirmed.
            case((_is_auto_marked_broken(), None), else_=Posting.broken_at).label("broken_at"),
            Posting.posted_at,
            MinutesVersion.paragraph_id.is_not(None).label("immediate"),
            FileVersion.data["sammantradesdatum"].as_string().label("dates"),
            Posting.reachable,
            *_build_appeal_columns(sibling),
        )
        .join(NoticeBoard, NoticeBoard.id == Posting.notice_board_id)
        .join(MinutesVersion, MinutesVersion.id == Posting.minutes_version_id)
        .join(FileVersion, FileVersion.id == MinutesVersion.file_version_id)
        .join(sibling, sibling.minutes_version_id == MinutesVersion.id)
        .where(NoticeBoard.digital.is_(True), is_up)
        .order_by(Posting.posted_on.desc(), Posting.id.desc())
    )


def _is_auto_marked_broken(posting: type[Posting] = Posting) -> ColumnElement[bool]:
    """Build the SQL condition that 0.1.0 automatically marked a notice as broken."""
    log_entries = select(AuditEntry.id).where(
        AuditEntry.subject_type == Meeting.__tablename__,
        AuditEntry.subject_id == MinutesVersion.meeting_id,
        AuditEntry.action == "publication.broken",
        AuditEntry.user_id.is_(None),
        AuditEntry.details["posting"].as_integer() == posting.id,
    )
    return and_(posting.broken_at.is_not(None), log_entries.exists())


def filter_auto_marked_broken(session: Session, posting_ids: Sequence[int]) -> set[int]:
    """Return those posting ids that the program automatically marked as broken."""
    statement = select(Posting.id).join(Posting.minutes_version)
    return set(session.scalars(statement.where(Posting.id.in_(posting_ids), _is_auto_marked_broken())))


def list_public_notices(session: Session, today: date) -> list[NoticeRow]:
    """Return the notices of attested minutes on the public board, the newest first.

    Identical notices on two digital boards count as one.
    """
    rows = _list_active_notices(session, today)
    unique_rows = {(row.body_name, row.meeting_on, row.paragraphs, row.posted_on, row.broken_at): row for row in rows}
    return list(unique_rows.values())


def _list_active_notices(session: Session, today: date) -> list[NoticeRow]:
    notices = []
    statement = _select_active_notices(midnight=domain.start_of_day(today + timedelta(days=1)))
    for _, group in groupby(db.fetch_rows(session, statement), attrgetter("id")):
        rows = list(group)
        row, period = rows[0], _compute_period(rows, public=True)
        appeal_until = period.day_on_notice(row.last_day, reachable=row.reachable)
        last_day = period.last_day_up(row.last_day)
        if last_day and last_day < today and not row.awaits_replacement:
            continue
        take_down_on = period.take_down_day(row.last_day)
        notices.append(
            db.from_row(NoticeRow, row, appeal_until=appeal_until, last_day=last_day, take_down_on=take_down_on)
        )
    return notices


def find_public_notice(session: Session, posting_id: int, today: date) -> NoticeRow | None:
    """Return one notice on the public board, None when it has come down; raises NotFound."""
    for row in _list_active_notices(session, today):
        if row.id == posting_id:
            return row
    digital = select(Posting.id).join(Posting.notice_board).where(NoticeBoard.digital)
    db.or_404(session.scalar(digital.where(Posting.id == posting_id)))
    return None


def has_notices(session: Session, board_id: int) -> bool:
    """Say whether anything has ever been posted on a board."""
    posted = select(Posting.id).filter_by(notice_board_id=board_id).limit(1)
    return session.scalar(posted) is not None


def list_coming_meetings(session: Session, today: date) -> list[MeetingNotice]:
    """Return the coming meetings of the board whose summons has been sent, also the cancelled."""
    meetings = db.fetch_all(session, MeetingNotice, _select_coming_meetings(today=today))
    meetings.sort(key=attrgetter("next_day"))
    return [meeting._replace(place=_describe_place(meeting)) for meeting in meetings]


def _describe_place(meeting: MeetingNotice) -> str:
    if meeting.is_remote:
        return REMOTE_PLACE if meeting.public and not meeting.cancelled else "på distans"
    return sensitive_content.mask_personal_numbers(meeting.place)


def _select_coming_meetings(*, today: date) -> Statement:
    first_sent, last_sent = (
        select(aggregate(Summons.sent_at)).where(Summons.meeting_id == Meeting.id).scalar_subquery()
        for aggregate in (func.min, func.max)
    )
    public = (
        select(FileVersion.data["offentligt"].as_string())
        .join(Summons, Summons.file_version_id == FileVersion.id)
        .where(Summons.meeting_id == Meeting.id)
        .order_by(Summons.version.desc())
        .limit(1)
        .scalar_subquery()
    )
    # A meeting that could not be held is no longer ahead, and was not called off.
    cancelled = and_(
        Meeting.state == MeetingState.CANCELLED, Meeting.calendar_sequence > 0, Meeting.not_held_cause.is_(None)
    )
    return (
        select(
            Meeting.id,
            Body.name.label("body_name"),
            Meeting.day.label("held_on"),
            Meeting.starts_at,
            Meeting.place,
            first_sent.label("summoned_at"),
            last_sent.label("told_at"),
            cancelled.label("cancelled"),
            public.is_not(None).label("public"),
            Meeting.is_remote,
            case((Meeting.resumes_at.is_not(None), Meeting.ends_on)).label("resumes_on"),
            Meeting.resumes_at,
        )
        .join(Body, Body.id == Meeting.body_id)
        .where(
            Body.kind == BodyKind.BOARD,
            or_(
                or_(Meeting.state == MeetingState.SUMMONED, cancelled) & (Meeting.held_on >= today),
                and_(
                    Meeting.state == MeetingState.IN_SESSION, Meeting.resumes_at.is_not(None), Meeting.ends_on >= today
                ),
            ),
        )
        .order_by(Meeting.held_on, Meeting.id)
    )


def _select_postings(meeting_id: int) -> Select[Posting]:
    return (
        select(Posting)
        .join(Posting.minutes_version)
        .where(MinutesVersion.meeting_id == meeting_id)
        .order_by(Posting.notice_board_id, Posting.id)
        .options(joinedload(Posting.notice_board), joinedload(Posting.proof), contains_eager(Posting.minutes_version))
    )


def list_meeting_postings(session: Session, meeting_id: int) -> Sequence[Posting]:
    """Return every notice about a meeting's minutes, by board and then as they were posted.

    Those about one § attested at once are among them: their ``minutes_version`` says which.
    """
    return _drop_superseded(session.scalars(_select_postings(meeting_id)))


def load_postings_with_periods(session: Session, meeting_id: int) -> tuple[Sequence[Posting], dict[int, AppealPeriod]]:
    """Return a meeting's postings and each version's appeal period, in one query."""
    rows = session.execute(_select_postings(meeting_id).add_columns(*_build_appeal_columns(Posting))).all()
    by_version = defaultdict(list)
    for row in rows:
        by_version[row.Posting.minutes_version_id].append(row)
    periods = {key: _compute_period(notices, public=False) for key, notices in by_version.items()}
    return _drop_superseded(row.Posting for row in rows), periods


def _drop_superseded(postings: Iterable[Posting]) -> list[Posting]:
    """Drop postings that were replaced by a copy: one that was reinstated, or whose day was corrected."""
    latest = {(posting.minutes_version_id, posting.notice_board_id, posting.posted_at): posting for posting in postings}
    return list(latest.values())


def list_postings_about(session: Session, meeting_id: int, paragraph_id: int | None = None) -> list[Posting]:
    """Return the notices about the whole minutes, or about one § attested at once (rule IMM)."""
    postings = list_meeting_postings(session, meeting_id)
    return [posting for posting in postings if posting.minutes_version.paragraph_id == paragraph_id]


def find_newest_proved(postings: Iterable[Posting]) -> Posting | None:
    """Return a notice that has the newest proof of posting among these."""
    return max((posting for posting in postings if posting.proof_id), key=attrgetter("proof_id"), default=None)


def _select_required_members() -> Select[*tuple[int]]:
    """Select the members that have to announce the version of the enclosing statement.

    One whose kind or dates have been corrected since is left out.
    """
    return (
        select(RequiredNotice.member_organisation_id)
        .join(MemberOrganisation, MemberOrganisation.id == RequiredNotice.member_organisation_id)
        .where(
            RequiredNotice.minutes_version_id == MinutesVersion.id, has_notice_board_duty(RequiredNotice.attested_on)
        )
        .correlate(MinutesVersion)
    )


def _select_awaited_members() -> Select[*tuple[int]]:
    """Select the required members that have no unbroken notice of the version."""
    posted = (
        select(Posting.id)
        .join(NoticeBoard, NoticeBoard.id == Posting.notice_board_id)
        .where(
            Posting.minutes_version_id == RequiredNotice.minutes_version_id,
            NoticeBoard.member_organisation_id == RequiredNotice.member_organisation_id,
            Posting.broken_at.is_(None),
        )
        .correlate(RequiredNotice)
    )
    return _select_required_members().where(~posted.exists())


def list_members_without_board(session: Session, version_id: int) -> list[MemberOrganisation]:
    """Return the members that have yet to announce a version, and have no board (rule F7)."""
    board = select(NoticeBoard.id).where(
        NoticeBoard.member_organisation_id == MemberOrganisation.id,
        or_(NoticeBoard.ended_on.is_(None), NoticeBoard.ended_on >= clock.today()),
    )
    statement = (
        select(MemberOrganisation)
        .join(MinutesVersion, MinutesVersion.id == version_id)
        .where(MemberOrganisation.id.in_(_select_awaited_members()), ~board.exists())
        .order_by(MemberOrganisation.position, MemberOrganisation.id)
    )
    return list(session.scalars(statement))


def is_announced(session: Session, version_id: int) -> bool:
    """Say whether a version has a notice, or names the members that are to announce it."""
    posted = select(Posting.id).filter_by(minutes_version_id=version_id).exists()
    named = select(RequiredNotice.id).filter_by(minutes_version_id=version_id).exists()
    return bool(session.scalar(select(or_(posted, named))))


def _build_appeal_columns(posting: type[Posting]) -> list[ColumnElement[Any]]:
    """Build the columns of a notice and its version that the appeal period needs."""
    unconfirmed = and_(posting.taken_down_at.is_(None), _is_auto_marked_broken(posting))
    board = aliased(NoticeBoard)
    member_boards = select(board.id).where(board.member_organisation_id.is_not(None))
    return [
        posting.id.label("notice_id"),
        posting.down_on.label("notice_down_on"),
        posting.notice_board_id.in_(member_boards).label("notice_at_member"),
        _select_required_members().exists().label("by_members"),
        _select_awaited_members().exists().label("awaits_member"),
        posting.last_day.label("notice_last_day"),
        posting.reachable.label("notice_reachable"),
        posting.broken_at.is_not(None).label("notice_broken"),
        posting.taken_down_at.is_not(None).label("notice_taken_down"),
        unconfirmed.label("notice_unconfirmed"),
    ]


def _compute_period(rows: Sequence[Row[*tuple[Any, ...]]], *, public: bool) -> AppealPeriod:
    """Return the appeal period from a row for each notice of one version (rule K20).

    The ``public`` is told that a notice is broken only when a person has said so.
    """
    notices = [
        domain.NoticeFacts(
            row.notice_last_day,
            reachable=row.notice_reachable,
            broken=row.notice_broken and not (public and row.notice_unconfirmed),
            taken_down=row.notice_taken_down,
            down_on=row.notice_down_on,
            at_member=row.notice_at_member,
            posting_id=row.notice_id,
        )
        for row in rows
    ]
    return domain.compute_appeal_period(
        notices,
        by_members=any(row.by_members for row in rows),
        awaits_member=any(row.awaits_member for row in rows),
        today=clock.today(),
    )


@cache
def _select_appeal_facts() -> Select[*tuple[Any, ...]]:
    return (
        select(MinutesVersion.meeting_id, Paragraph.number, *_build_appeal_columns(Posting))
        .join_from(Posting, MinutesVersion, MinutesVersion.id == Posting.minutes_version_id)
        .outerjoin(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .order_by(MinutesVersion.id, Posting.id)
    )


def get_appeal_period(session: Session, version_id: int) -> AppealPeriod:
    """Return the appeal period of one frozen version of the minutes."""
    rows = db.fetch_rows(session, _select_version_appeal_facts(version_id=version_id)).all()
    return _compute_period(rows, public=False)


@prepared
def _select_version_appeal_facts(*, version_id: int) -> Statement:
    return _select_appeal_facts().where(MinutesVersion.id == version_id)


def map_appeal_periods(session: Session, *, only_active: bool = False) -> dict[int, AppealPeriod]:
    """Map version ids to appeal periods, optionally only of the versions that have a notice up."""
    statement = _select_appeal_facts().add_columns(Posting.minutes_version_id)
    if only_active:
        active = select(Posting.minutes_version_id).where(Posting.taken_down_at.is_(None))
        statement = statement.where(MinutesVersion.id.in_(active.correlate(None)))
    by_version = groupby(session.execute(statement), attrgetter("minutes_version_id"))
    return {version_id: _compute_period(list(rows), public=False) for version_id, rows in by_version}


def find_due_take_down_day(session: Session, posting: Posting) -> date | None:
    """Return the day after a notice's last, once that day has come (rule K20)."""
    today = clock.today()
    if today < posting.take_down_on:  # the common day is never earlier, so no query is needed
        return None
    version_id = posting.minutes_version_id
    period = memo.memoize(session, f"appeal period {version_id}", lambda: get_appeal_period(session, version_id))
    day = period.take_down_day(posting.last_day)
    return day if day and day <= today else None


def find_display_end(session: Session, posting: Posting) -> datetime:
    """Return when a digital notice left the public board, or now if it is still there."""
    day = posting.down_on or find_due_take_down_day(session, posting)
    return domain.start_of_day(day) if day else clock.now()


def map_notified_days(session: Session, version_id: int) -> dict[int, date | None]:
    """Map board ids to the last day that the registrar was most recently given."""
    rows = session.scalars(select(NotifiedDay).filter_by(minutes_version_id=version_id).order_by(NotifiedDay.id))
    return {row.notice_board_id: row.last_day for row in rows}


def count_broken_postings(session: Session) -> int:
    return session.scalar(select(func.count(Posting.broken_at))) or 0


def list_public_appeal_periods(session: Session, meeting_ids: Collection[int]) -> list[AppealRow]:
    """Return until when minutes of meetings, and §§ attested at once, can be appealed."""
    rows = session.execute(_select_appeal_facts().where(MinutesVersion.meeting_id.in_(meeting_ids)))
    return [
        AppealRow(meeting_id, number, _compute_period(list(notices), public=True))
        for (meeting_id, number), notices in groupby(rows, attrgetter("meeting_id", "number"))
    ]


def list_attested_versions(session: Session, meeting_id: int) -> list[MinutesVersion]:
    """List a meeting's fully signed versions, in the order of freezing (rules ATT, IMM).

    The whole minutes, and each § attested at once. Memoized.
    """
    return memo.memoize(session, f"attested of {meeting_id}", lambda: _load_attested_versions(session, meeting_id))


def _load_attested_versions(session: Session, meeting_id: int) -> list[MinutesVersion]:
    return list(execute(session, _select_attested_versions(meeting_id=meeting_id)).scalars().unique())


@prepared
def _select_attested_versions(*, meeting_id: int) -> Statement:
    return (
        select(MinutesVersion)
        .where(
            MinutesVersion.meeting_id == meeting_id, MinutesVersion.voided_at.is_(None), ~_select_unsigned().exists()
        )
        .order_by(MinutesVersion.id)
        .options(
            selectinload(MinutesVersion.file_version),  # a join would decode the whole minutes for each signature
            joinedload(MinutesVersion.signers),
            joinedload(MinutesVersion.attestations),
        )
    )


def _select_unsigned() -> Select[*tuple[int]]:
    """Select the signers of a version who have not signed it."""
    attestations = select(Attestation.id).where(
        Attestation.minutes_version_id == Signer.minutes_version_id, Attestation.person_id == Signer.person_id
    )
    of_version = Signer.minutes_version_id == MinutesVersion.id
    return select(Signer.id).where(of_version, ~attestations.exists())


def list_version_postings(session: Session, version_id: int) -> Sequence[Posting]:
    """Return every notice about one frozen version, as they were posted."""
    return _drop_superseded(execute(session, _select_version_postings(version_id=version_id)).scalars().all())


@prepared
def _select_version_postings(*, version_id: int) -> Statement:
    return (
        select(Posting)
        .where(Posting.minutes_version_id == version_id)
        .order_by(Posting.id)
        .options(joinedload(Posting.notice_board))
    )


def get_posting(session: Session, *, meeting_id: int, posting_id: int) -> Posting:
    """Return one notice about this very meeting; raises NotFound."""
    return db.or_404(session.scalar(_select_postings(meeting_id).where(Posting.id == posting_id)))


def list_active_postings(session: Session) -> Sequence[Posting]:
    """Return every notice that has not been taken down, on all boards, with its meeting."""
    return session.scalars(_select_active_postings()).all()


@cache
def _select_active_postings() -> Select[Posting]:
    return (
        select(Posting)
        .where(Posting.taken_down_at.is_(None))
        .order_by(Posting.id)
        .options(
            joinedload(Posting.notice_board), joinedload(Posting.minutes_version).joinedload(MinutesVersion.meeting)
        )
    )


def _lacks_notice(today: date) -> ColumnElement[bool]:
    """Build the SQL condition that a board in force lacks a version's notice (rule F7).

    A member's board waits for the minutes that name the member. Minutes that name no members wait
    for it only until they have been announced. The digital board skips a transcript, whose time to appeal would
    otherwise start again.
    """
    owner_id = NoticeBoard.member_organisation_id
    posted = select(Posting.id).where(
        Posting.minutes_version_id == MinutesVersion.id, Posting.notice_board_id == NoticeBoard.id, ~_IS_DISCARDED
    )
    is_member = select(MemberOrganisation.id).where(MemberOrganisation.id == owner_id, has_notice_board_duty(today))
    names_owner = _select_required_members().where(RequiredNotice.member_organisation_id == owner_id)
    unannounced = and_(
        ~_select_required_members().exists(),
        Meeting.state != MeetingState.POSTED,
        Meeting.state != MeetingState.FINAL,
        is_member.correlate(NoticeBoard).exists(),
    )
    is_own_and_due = owner_id.is_(None) & ~(NoticeBoard.digital & MinutesVersion.is_transcript)
    return and_(
        or_(NoticeBoard.ended_on.is_(None), NoticeBoard.ended_on >= today),
        ~posted.correlate(MinutesVersion, NoticeBoard).exists(),
        or_(is_own_and_due, names_owner.correlate(NoticeBoard).exists(), unannounced),
    )


def list_missing_boards(session: Session, meeting_id: int, paragraph_id: int | None = None) -> list[NoticeBoard]:
    """Return the boards that the notice of the minutes, or of one §, is not on yet (rule F7)."""
    statement = (
        select(NoticeBoard)
        .select_from(MinutesVersion)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .join(NoticeBoard, _lacks_notice(clock.today()))
        .where(
            MinutesVersion.meeting_id == meeting_id,
            MinutesVersion.paragraph_id == paragraph_id,
            MinutesVersion.voided_at.is_(None),
        )
        .order_by(NoticeBoard.digital.desc(), NoticeBoard.id)
    )
    return list(session.scalars(statement))


def list_waiting_boards(session: Session, today: date) -> list[WaitingBoard]:
    """List the active boards that still lack a notice of attested minutes (K19, F7).

    A § attested at once waits from its own last signature, whatever the meeting's state (IMM).
    """
    return db.fetch_all(session, WaitingBoard, _select_waiting_boards(today=today))


@prepared
def _select_waiting_boards(*, today: date) -> Statement:
    attested_on = (
        select(func.max(Attestation.attested_on))
        .where(Attestation.minutes_version_id == MinutesVersion.id)
        .scalar_subquery()
    )
    whole = and_(MinutesVersion.paragraph_id.is_(None), Meeting.state == MeetingState.ATTESTED)
    immediate = and_(
        MinutesVersion.paragraph_id.is_not(None), Meeting.state != MeetingState.FINAL, ~_select_unsigned().exists()
    )
    later = aliased(Posting)
    replacement = select(later.id).where(
        later.minutes_version_id == Posting.minutes_version_id,
        later.notice_board_id == Posting.notice_board_id,
        later.id > Posting.id,
    )
    # Minutes that are being posted again wait too, even if their meeting is final.
    discarded = select(Posting.minutes_version_id).where(_IS_DISCARDED, ~replacement.exists())
    requests = select(NotifiedDay.id).filter_by(minutes_version_id=MinutesVersion.id, notice_board_id=NoticeBoard.id)
    versions = (
        select(MinutesVersion.id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .where(or_(whole, immediate), MinutesVersion.voided_at.is_(None))
    )
    return (
        select(
            Meeting.day.label("held_on"),
            NoticeBoard.name.label("board_name"),
            attested_on.label("attested_on"),
            MinutesVersion.paragraph_id,
            Paragraph.number,
            Meeting.body_id,
            NoticeBoard.member_organisation_id.is_not(None).label("at_member"),
            MinutesVersion.id.label("version_id"),
            NoticeBoard.id.label("board_id"),
            requests.exists().label("is_requested"),
        )
        .select_from(MinutesVersion)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .join(NoticeBoard, _lacks_notice(today))
        .outerjoin(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .where(
            # As a subquery, or SQLite looks for every notice on every board before it asks this.
            MinutesVersion.id.in_(versions.correlate(None).union(discarded))
        )
        .order_by(Meeting.held_on, MinutesVersion.id, NoticeBoard.id)
    )


def list_watch_spans(session: Session, since: datetime) -> list[Span]:
    """Return when the board was seen after a moment, in order of time (rule K20)."""
    rows = db.fetch_rows(session, _select_spans(since=since))
    return [Span(first, last, timedelta(seconds=pause)) for first, last, pause in rows]


@prepared
def _select_spans(*, since: datetime) -> Statement:
    return (
        select(BoardWatch.first_seen_at, BoardWatch.last_seen_at, BoardWatch.longest_pause)
        .where(BoardWatch.last_seen_at >= since)
        .order_by(BoardWatch.first_seen_at, BoardWatch.id)
    )


def list_vouched_periods(session: Session, since: datetime) -> list[VouchedPeriod]:
    """List the periods for which somebody has vouched that the board was shown (rule K20)."""
    rows = db.fetch_rows(session, _select_vouched(since=since))
    return [
        VouchedPeriod(datetime.fromisoformat(begins), datetime.fromisoformat(ends), name, at)
        for details, name, at in rows
        for begins, ends in details["pauses"]
    ]


@prepared
def _select_vouched(*, since: datetime) -> Statement:
    """Only a notice that is up can be vouched for, so the rest of the log is not read."""
    was_up = Posting.taken_down_at.is_(None) | (Posting.taken_down_at >= since)
    meeting_ids = select(MinutesVersion.meeting_id).select_from(Posting).join(Posting.minutes_version).where(was_up)
    return (
        select(AuditEntry.details, AuditEntry.actor_name, AuditEntry.at)
        .where(AuditEntry.subject_type == Meeting.__tablename__, AuditEntry.subject_id.in_(meeting_ids))
        .where(AuditEntry.action == VOUCHED, AuditEntry.at >= since)
        .order_by(AuditEntry.at, AuditEntry.id)
    )


def find_last_change_time(session: Session) -> datetime | None:
    """Return when anything last changed on the digital boards: up, broken or down."""
    digital = Posting.notice_board_id.in_(select(NoticeBoard.id).where(NoticeBoard.digital))
    moments = (Posting.posted_at, Posting.broken_at, Posting.taken_down_at)
    row = session.execute(select(*(func.max(column) for column in moments)).where(digital)).one()
    return max((moment for moment in row if moment is not None), default=None)


def lock_latest_watch(session: Session, at: datetime) -> BoardWatch | None:
    """Lock and return the newest span that had begun by ``at``.

    A span in the future, left by a wrong clock, is skipped.
    """
    return session.scalar(
        select(BoardWatch)
        .where(BoardWatch.first_seen_at <= at)
        .order_by(BoardWatch.last_seen_at.desc(), BoardWatch.id.desc())
        .limit(1)
        .with_for_update()
    )


def list_all_postings(session: Session) -> Sequence[Posting]:
    """List every posting with its proof, for verification."""
    return session.scalars(select(Posting).order_by(Posting.id).options(joinedload(Posting.proof))).all()


def map_logged_postings(session: Session) -> dict[int, str]:
    """Map each posting id to the audit log's sentence about its posting."""
    rows = session.execute(
        select(AuditEntry.details, AuditEntry.sentence).where(AuditEntry.action == "publication.posted")
    )
    return {details["posting"]: sentence for details, sentence in rows if "posting" in details}
