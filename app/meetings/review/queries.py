"""Queries on the review before signing, in deterministic order."""

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy import ColumnElement, exists, func, select
from sqlalchemy.orm import Session, contains_eager

from app.association.accounts.models import Person
from app.association.organisation.queries.departures import select_silenced_addresses
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.models import Attestation, Minutes, MinutesVersion, OfficeElection, Paragraph, Signer
from app.meetings.minutes.queries.frozen_versions import is_version_of, select_current_signers
from app.meetings.review import models
from app.meetings.review.domain.draft_changes import ReadingRow, WaitingSigner


class SentBack(NamedTuple):
    """Minutes that are written again since a signer sent them back."""

    held_on: date
    name: str
    reason: str


class Commented(NamedTuple):
    """A meeting whose unsigned minutes have unresolved comments, and the newest version with any."""

    held_on: date
    version_id: int | None  # None while all are on the draft
    is_locked: bool
    comments: int


class ReviewStatus(NamedTuple):
    """The latest frozen version: whether it is valid, and whether the user is a signer."""

    version_id: int
    open: bool
    signs: bool
    unresolved: int  # comments on any version of the meeting


def list_comments(session: Session, version: MinutesVersion) -> Sequence[models.ReviewComment]:
    """Return the comments on a version and on those before and after it, as they were written."""
    if version.paragraph_id is None:
        return list_meeting_comments(session, version.meeting_id)
    return _list_comments_where(session, is_version_of(version.meeting_id, version.paragraph_id))


def list_meeting_comments(session: Session, meeting_id: int) -> Sequence[models.ReviewComment]:
    """Return the comments on the draft and on every version of the whole minutes."""
    of_meeting = models.ReviewComment.meeting_id == meeting_id
    return _list_comments_where(session, of_meeting & MinutesVersion.paragraph_id.is_(None))


def open_comments_by_paragraph(session: Session, meeting_id: int) -> dict[int | None, list[models.ReviewComment]]:
    """Return a meeting's open comments by § id, in one statement; None is the front page."""
    by_paragraph: dict[int | None, list[models.ReviewComment]] = {}
    is_open = models.ReviewComment.resolved_at.is_(None)
    for row in _list_comments_where(session, (models.ReviewComment.meeting_id == meeting_id) & is_open):
        by_paragraph.setdefault(row.paragraph_id, []).append(row)
    return by_paragraph


def _list_comments_where(session: Session, condition: ColumnElement[bool]) -> Sequence[models.ReviewComment]:
    statement = select(models.ReviewComment).outerjoin(models.ReviewComment.version).where(condition)
    return session.scalars(
        statement.options(contains_eager(models.ReviewComment.version)).order_by(models.ReviewComment.id)
    ).all()


def list_election_digests(session: Session, meeting_id: int) -> set[str]:
    """Return the digests of a meeting's att-satser that give somebody a seat as chair or vice chair."""
    statement = select(OfficeElection.clause_digest).join_from(OfficeElection, Paragraph)
    return set(session.scalars(statement.where(Paragraph.meeting_id == meeting_id)))


def list_draft_requests(session: Session, meeting_id: int) -> Sequence[models.DraftRequest]:
    statement = select(models.DraftRequest).filter_by(meeting_id=meeting_id)
    return session.scalars(statement.order_by(models.DraftRequest.id)).all()


def find_draft_request(session: Session, meeting_id: int, person_id: int) -> models.DraftRequest | None:
    return session.scalar(select(models.DraftRequest).filter_by(meeting_id=meeting_id, person_id=person_id))


def get_comment(session: Session, comment_id: int) -> models.ReviewComment:
    """Return one comment's row; raises NotFound."""
    return db.or_404(session.get(models.ReviewComment, comment_id))


def find_version_before(session: Session, version: MinutesVersion) -> MinutesVersion | None:
    """Return the voided version that this one replaces."""
    same = {"meeting_id": version.meeting_id, "paragraph_id": version.paragraph_id}
    statement = select(MinutesVersion).filter_by(**same, number=version.number - 1)
    return session.scalar(statement) if version.number > 1 else None


def map_signer_emails(session: Session, version_id: int) -> dict[int, str]:
    """Return the e-mail address of each signer of a version, by person id; "" if she cannot be e-mailed."""
    is_silenced = func.lower(Person.email).in_(select_silenced_addresses(clock.today()))
    rows = session.execute(
        select(Signer.person_id, Person.email, is_silenced.label("is_silenced"))
        .join(Person, Person.id == Signer.person_id)
        .where(Signer.minutes_version_id == version_id)
        .order_by(Signer.id)
    ).all()
    return {row.person_id: "" if row.is_silenced else row.email for row in rows}


def map_paragraph_ids(session: Session, meeting_id: int) -> dict[int, int]:
    """Return the id of each numbered § of a meeting, by its number."""
    rows = session.execute(
        select(Paragraph.number, Paragraph.id)
        .where(Paragraph.meeting_id == meeting_id, Paragraph.number.is_not(None))
        .order_by(Paragraph.number)
    )
    return {number: paragraph_id for number, paragraph_id in rows if number is not None}


def find_ready_mark(session: Session, *, version_id: int, person_id: int) -> models.ReviewMark | None:
    """Return somebody's ready mark on a version."""
    return session.scalar(select(models.ReviewMark).filter_by(minutes_version_id=version_id, person_id=person_id))


def list_ready_person_ids(session: Session, version_id: int) -> set[int]:
    """Return the ids of the signers who have marked a version as ready."""
    of_version = models.ReviewMark.minutes_version_id == version_id
    return set(session.scalars(select(models.ReviewMark.person_id).where(of_version)))


def find_refusal(session: Session, version_id: int) -> models.ReviewRefusal | None:
    """Return who sent a version back and why, None when nobody did."""
    of_version = models.ReviewRefusal.minutes_version_id == version_id
    return session.scalar(select(models.ReviewRefusal).where(of_version))


def list_readings(session: Session, version: MinutesVersion) -> list[ReadingRow]:
    """Return what each signer has read of this version and those before it, the oldest first."""
    return db.fetch_all(
        session,
        ReadingRow,
        select(
            models.ReviewReading.person_id,
            MinutesVersion.id.label("version_id"),
            MinutesVersion.number.label("version_number"),
            models.ReviewReading.read_at,
            models.ReviewReading.fingerprints,
        )
        .join(MinutesVersion, MinutesVersion.id == models.ReviewReading.minutes_version_id)
        .where(is_version_of(version.meeting_id, version.paragraph_id), MinutesVersion.number <= version.number)
        .order_by(MinutesVersion.number, models.ReviewReading.id),
    )


def has_read(session: Session, *, version_id: int, person_id: int) -> bool:
    """Return whether a person has opened a version."""
    statement = select(models.ReviewReading.id).filter_by(minutes_version_id=version_id, person_id=person_id)
    return session.scalar(statement) is not None


def list_waiting_signers(session: Session) -> list[WaitingSigner]:
    """Return every signature that a frozen version waits for, by meeting and version."""
    return db.fetch_all(session, WaitingSigner, _select_waiting())


@prepared
def _select_waiting() -> Statement:
    return (
        select_current_signers(
            MinutesVersion.id.label("version_id"),
            Meeting.day.label("meeting_on"),
            MinutesVersion.paragraph_id,
            Person.name.label("name"),
            Person.email,
            Signer.id.label("signer_id"),
        )
        .join(Person, Person.id == Signer.person_id)
        .where(Attestation.id.is_(None))
        .order_by(Meeting.held_on, MinutesVersion.id, Signer.id)
    )


def list_meetings_with_open_comments(session: Session) -> list[Commented]:
    """Return the meetings whose minutes have unresolved comments from signers, oldest first."""
    return db.fetch_all(session, Commented, _select_unresolved())


@prepared
def _select_unresolved() -> Statement:
    return (
        select(
            Meeting.day.label("held_on"),
            func.max(models.ReviewComment.minutes_version_id).label("version_id"),
            Meeting.state.not_in(WRITING_STATES).label("is_locked"),
            func.count(models.ReviewComment.id).label("comments"),
        )
        .select_from(models.ReviewComment)
        .join(Meeting, Meeting.id == models.ReviewComment.meeting_id)
        .where(models.ReviewComment.resolved_at.is_(None), models.ReviewComment.by_office.is_(False))
        .where(Meeting.state.not_in(ATTESTED))
        .where(exists().where(Minutes.meeting_id == Meeting.id))  # or the opening has been taken back
        .group_by(Meeting.id, Meeting.held_on)
        .order_by(Meeting.held_on)
    )


def list_sent_back(session: Session) -> list[SentBack]:
    """Return the minutes that are written again since a signer sent the last version back."""
    return db.fetch_all(session, SentBack, _select_sent_back())


@prepared
def _select_sent_back() -> Statement:
    later = MinutesVersion.__table__.alias("later")
    newer = exists().where(
        later.c.meeting_id == MinutesVersion.meeting_id,
        later.c.paragraph_id.is_(None),
        later.c.number > MinutesVersion.number,
    )
    return (
        select(Meeting.day.label("held_on"), models.ReviewRefusal.name, models.ReviewRefusal.reason)
        .join(MinutesVersion, MinutesVersion.id == models.ReviewRefusal.minutes_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .where(Meeting.state == MeetingState.MINUTES_DRAFTING, MinutesVersion.paragraph_id.is_(None), ~newer)
        .order_by(Meeting.held_on)
    )


def find_review_status(session: Session, meeting_id: int, person_id: int = 0) -> ReviewStatus | None:
    """Return the review status of the latest frozen minutes; None before the first freezing."""
    open_comment_count = (
        select(func.count(models.ReviewComment.id))
        .where(models.ReviewComment.meeting_id == meeting_id, models.ReviewComment.resolved_at.is_(None))
        .scalar_subquery()
    )
    is_own_signer = exists().where(Signer.minutes_version_id == MinutesVersion.id, Signer.person_id == person_id)
    statement = select(
        MinutesVersion.id.label("version_id"),
        MinutesVersion.voided_at.is_(None).label("open"),
        is_own_signer.label("signs"),
        open_comment_count.label("unresolved"),
    )
    newest = statement.where(is_version_of(meeting_id, None)).order_by(MinutesVersion.number.desc())
    return db.fetch_first(session, ReviewStatus, newest)
