"""Queries for publicly shown decisions and their e-mail subscribers.

They start from published minutes, or from grants that are announced or decided between meetings, so a
draft is never reachable (rule O5).
"""

from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Label, and_, exists, func, or_, select, tuple_
from sqlalchemy.orm import Session, aliased

from app.association.organisation.models import Body, NoticeBoard
from app.association.register.domain.authority import BETWEEN_MEETINGS
from app.association.register.domain.wording import format_as_subclause
from app.association.register.models import RecordFile
from app.decisions.matters.models import SignedRuling
from app.decisions.matters.queries.appeals import has_meeting_appeals
from app.decisions.matters.queries.shared_paragraphs import holds_record
from app.decisions.notice_board.models import Posting
from app.decisions.public_minutes.models import PublishedVersion
from app.decisions.public_minutes.queries import is_currently_published
from app.funding.applications.domain.grant_changes import get_topic_words
from app.funding.applications.domain.states import GRANTED, INHERITING, KIND_WORDS, ApplicationKind, ApplicationOutcome
from app.funding.applications.models import Application, Submission
from app.funding.applications.queries import ADDS_TIME, TOPIC
from app.funding.rulings.domain.open_data import PublicGrant
from app.funding.rulings.models import ApplicationDecision
from app.funding.rulings.queries.open_data import list_public_grants
from app.kernel.database import db, secrecy
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text import sensitive_content
from app.meetings.agenda.models import Meeting
from app.meetings.corrections.models import Correction
from app.meetings.minutes.models import MinutesVersion, Paragraph
from app.site.public.domain import Award
from app.site.public.models import Subscription


class AwardRow(NamedTuple):
    """The outcome of an application in an attested §."""

    record_id: int  # of the decision
    meeting_id: int
    meeting_on: date
    body_name: str
    label: str  # "§ 62"
    immediate: int | None  # The § number, if it was attested immediately
    name: str
    organisation: str
    outcome: ApplicationOutcome
    granted_ore: int
    applied_ore: int
    summary: str | None
    published: bool  # The minutes have been published, even if since withdrawn
    application_id: int
    kind: ApplicationKind
    topic: str | None
    adds_time: bool
    is_board_initiated: bool
    former_owner: str | None
    reasons: str | None
    corrected_at: datetime | None  # when the § last got a rättelse
    has_appeals: bool  # the meeting has

    @property
    def award(self) -> Award:
        """Return the public view of the outcome, with personnummer masked."""
        return Award(
            sensitive_content.mask_personal_numbers(self.name),
            sensitive_content.mask_personal_numbers(self.former_owner or self.organisation),
            self.outcome,
            self.granted_ore,
            0 if self.is_board_initiated else self.applied_ore,
            sensitive_content.mask_personal_numbers(self.summary or "") if self.outcome in GRANTED else "",
            self.change,
            "" if self.outcome in GRANTED else format_as_subclause(self.reasons or ""),
            is_corrected=self.corrected_at is not None,
            is_board_initiated=self.is_board_initiated,
        )

    @property
    def change(self) -> str:
        """The label of the change to an earlier grant, or "" if it changes none."""
        if self.topic:
            return get_topic_words(self.topic, adds_time=self.adds_time)
        return KIND_WORDS[self.kind] if self.kind in INHERITING else ""

    @property
    def public_immediately(self) -> bool:
        """Say whether it is shown without the minutes: a grant is public once announced.

        Minutes that have been published decide what is shown, even after being withdrawn.
        """
        return not self.published and self.outcome in GRANTED and bool(self.award.headline)


def _has_published_minutes(*conditions: ColumnElement[bool]) -> Label[bool]:
    """Build an EXISTS column that is true for a meeting with published minutes."""
    statement = select(PublishedVersion.id).join(
        MinutesVersion, MinutesVersion.id == PublishedVersion.minutes_version_id
    )
    return (
        statement.where(MinutesVersion.meeting_id == Meeting.id, *conditions)
        .correlate(Meeting)
        .exists()
        .label("published")
    )


def list_awards(
    session: Session, *, since: date | None = None, until: date | None = None, record_ids: Collection[int] | None = None
) -> list[AwardRow]:
    """List non-confidential application outcomes at meetings in a range, latest first.

    ``record_ids`` limits the result to the decisions with those records.

    Secret applications, and changes to them, are left out (rules O2, O3).
    """
    last_submission_number = (
        select(func.max(Submission.number))
        .where(Submission.application_id == Application.id)
        .correlate(Application)
        .scalar_subquery()
    )
    corrected_at = (
        select(func.max(Correction.made_at))
        .join(Paragraph, Paragraph.id == Correction.paragraph_id)
        .where(holds_record(Application.decision_record_id))
        .correlate(Application)
        .scalar_subquery()
    )
    statement = (
        select(
            RecordFile.record_id,
            Meeting.id.label("meeting_id"),
            Meeting.day.label("meeting_on"),
            Body.name.label("body_name"),
            Application.paragraph_label.label("label"),
            Paragraph.number.label("immediate"),
            Application.name.label("name"),
            Application.organisation,
            Application.outcome,
            func.coalesce(Application.granted_ore, 0).label("granted_ore"),
            Application.applied_ore,
            Submission.content["sections"]["initiative"]["summary"].as_string().label("summary"),
            _has_published_minutes(),
            Application.id.label("application_id"),
            Application.kind,
            TOPIC.label("topic"),
            ADDS_TIME.label("adds_time"),
            Application.is_board_initiated,
            Application.own_form[("change", "owner")].as_string().label("former_owner"),
            ApplicationDecision.reasons,
            corrected_at.label("corrected_at"),
            has_meeting_appeals(Meeting.id).label("has_appeals"),
        )
        .join(RecordFile, RecordFile.record_id == Application.decision_record_id)
        .join(MinutesVersion, MinutesVersion.file_version_id == RecordFile.file_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .join(Body, Body.id == Meeting.body_id)
        .outerjoin(
            ApplicationDecision,
            and_(
                ApplicationDecision.application_id == Application.id,
                ApplicationDecision.record_id == Application.decision_record_id,
            ),
        )
        .outerjoin(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .outerjoin(
            Submission, and_(Submission.application_id == Application.id, Submission.number == last_submission_number)
        )
        .where(Application.outcome.is_not(None), ~secrecy.is_secret(Application.id))
        .order_by(Meeting.held_on.desc(), Meeting.id.desc(), Application.id)
    )
    if since is not None:
        statement = statement.where(Meeting.held_on >= since)
    if record_ids is not None:
        statement = statement.where(RecordFile.record_id.in_(record_ids))
    if until is not None:
        statement = statement.where(Meeting.held_on <= until)
    return db.fetch_all(session, AwardRow, statement)


def list_grants_between_meetings(session: Session, *, since: date, until: date) -> list[PublicGrant]:
    """List the grants that a delegate or a vote per capsulam decided, as the list of grants shows them."""
    statement = (
        select(Application.id)
        .join(SignedRuling, SignedRuling.record_id == Application.decision_record_id)
        .where(SignedRuling.origin.in_(sorted(BETWEEN_MEETINGS)), Application.decided_on.between(since, until))
    )
    ids = session.scalars(statement).all()
    return [grant for grant in list_public_grants(session, among=ids) if grant.open] if ids else []


class LaterRow(NamedTuple):
    """An attested § in the same case as an earlier one."""

    record_id: int
    meeting_id: int
    meeting_on: date
    number: int
    has_ruling: bool


def list_later_paragraphs(session: Session, meeting_id: int, number: int) -> list[LaterRow]:
    """List the attested §§ that follow a § in its case and are not secret, the earliest first."""
    earlier = aliased(Paragraph)
    earlier_meeting = aliased(Meeting)
    has_ruling = exists().where(
        SignedRuling.record_id == Paragraph.record_id,
        SignedRuling.applied_at.is_not(None),
        SignedRuling.content.is_not(None),
    )
    statement = (
        select(Paragraph.record_id, Paragraph.meeting_id, Meeting.day.label("meeting_on"), Paragraph.number)
        .add_columns(has_ruling.label("has_ruling"))
        .select_from(Paragraph)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .join(earlier, earlier.case_id == Paragraph.case_id)
        .join(earlier_meeting, earlier_meeting.id == earlier.meeting_id)
        .where(earlier.meeting_id == meeting_id, earlier.number == number, Paragraph.record_id.is_not(None))
        .where(
            tuple_(Meeting.held_on, Meeting.id, Paragraph.number)
            > tuple_(earlier_meeting.held_on, earlier_meeting.id, earlier.number),
            ~secrecy.is_secret(Paragraph.id),
        )
        .order_by(Meeting.held_on, Meeting.id, Paragraph.number)
    )
    return db.fetch_all(session, LaterRow, statement)


class NoticeSubjectRow(NamedTuple):
    """What a notice is about, and whether the minutes can be read by everybody now."""

    posting_id: int
    meeting_id: int
    meeting_on: date
    paragraphs: str
    immediate: bool
    published: bool


def list_notice_subjects(session: Session, posting_ids: Collection[int], today: date) -> list[NoticeSubjectRow]:
    """List the meeting and §§ that each notice is about, and whether they are published."""
    statement = (
        select(
            Posting.id.label("posting_id"),
            Meeting.id.label("meeting_id"),
            Meeting.day.label("meeting_on"),
            Posting.paragraphs,
            MinutesVersion.paragraph_id.is_not(None).label("immediate"),
            _has_published_minutes(is_currently_published(today)),
        )
        .join(MinutesVersion, MinutesVersion.id == Posting.minutes_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .where(Posting.id.in_(posting_ids))
        .order_by(Posting.id)
    )
    return db.fetch_all(session, NoticeSubjectRow, statement)


def find_subscription_by_key(session: Session, key: str) -> Subscription | None:
    return session.scalar(select(Subscription).where(Subscription.key == key))


def find_subscription_by_email(session: Session, email: str) -> Subscription | None:
    """Find an address's subscription and lock it until the commit."""
    return session.scalar(select(Subscription).where(Subscription.email == email).with_for_update())


def count_subscription_requests(session: Session, since_time: datetime, *, network: str) -> int:
    """Count the subscription requests from one network since a given time."""
    statement = select(func.count()).where(Subscription.place == network, Subscription.asked_at >= since_time)
    return session.scalar(statement) or 0


def list_subscriptions_to_notify(session: Session) -> Sequence[Subscription]:
    """Lock and list the confirmed subscriptions that have not had the newest notice.

    Two workers never send the same e-mail: the second waits and then finds nothing.
    """
    newest = select(func.max(Posting.posted_at)).join(NoticeBoard).where(NoticeBoard.digital)
    return session.scalars(
        select(Subscription)
        .where(Subscription.told_until < newest.scalar_subquery())
        .order_by(Subscription.id)
        .with_for_update()
        .execution_options(populate_existing=True)
    ).all()


def list_lapsed_subscriptions(session: Session, since: datetime | None) -> Sequence[Subscription]:
    """List subscriptions left unconfirmed since ``since``, and those whose e-mail fails.

    With None, list every subscription.
    """
    statement = select(Subscription)
    if since is not None:
        bounced_ids = select(OutboxMessage.subject_id).where(
            OutboxMessage.subject_type == Subscription.__tablename__, OutboxMessage.failed_at.is_not(None)
        )
        is_unconfirmed = and_(Subscription.told_until.is_(None), Subscription.asked_at < since)
        statement = statement.where(or_(is_unconfirmed, Subscription.id.in_(bounced_ids)))
    return session.scalars(statement).all()
