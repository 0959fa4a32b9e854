"""What the applicant's side asks: calls, drafts, what is sent, and its own page."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from sqlalchemy import ColumnElement, and_, func, or_, select
from sqlalchemy.orm import Session, joinedload

from app.applications.domain import (
    Access,
    AgreementState,
    ApplicationEvent,
    ApplicationState,
    CompletionState,
    Outcome,
    Part,
    place_name,
)
from app.applications.domain.calls import CallDays, CallState, call_state
from app.applications.domain.changing import STILL_CHANGED, title_of
from app.applications.domain.preparing import TO_GROUP, TO_GROUP_NO_MORE
from app.applications.domain.tailoring import FILES, sections
from app.applications.models import (
    Agreement,
    Application,
    ApplicationDecision,
    ApplicationFile,
    ApplicationSection,
    Call,
    Collaborator,
    CompletionPoint,
    CompletionRequest,
    DecisionLetter,
    Question,
    SectionComment,
    SignUp,
    Submission,
)
from app.applications.queries import TOPIC
from app.association import queries as association
from app.association.domain import PartyType
from app.kernel import clock, history, outbox
from app.kernel.actor import Actor
from app.kernel.errors import NotFound


def granted_of(session: Session, actor: Actor) -> Sequence[Application]:
    """Return the person's own granted applications, which can be extended or changed."""
    ended = clock.today() - STILL_CHANGED
    return session.scalars(
        select(Application)
        .join(Collaborator, Collaborator.application_id == Application.id)
        .where(
            Collaborator.person_id == actor.person_id,
            Collaborator.part.in_([Part.WRITE, Part.SUBMIT]),
            Application.outcome.in_([Outcome.GRANTED, Outcome.GRANTED_IN_PART]),
            Application.declined_on.is_(None),
            or_(Application.ends_on.is_(None), Application.ends_on >= ended),
        )
        .order_by(Application.name, Application.id)
    ).all()


def last_sent_by(session: Session, actor: Actor) -> Application | None:
    """Return the latest new application that the person's side has sent."""
    return session.scalar(
        select(Application)
        .join(Collaborator, Collaborator.application_id == Application.id)
        .where(
            Collaborator.person_id == actor.person_id,
            Collaborator.part.in_([Part.WRITE, Part.SUBMIT]),
            Application.case_id.is_not(None),
            Application.extends_id.is_(None),
        )
        .order_by(Application.id.desc())
        .limit(1)
    )


def taken(session: Session, application: Application) -> Mapping[ApplicationEvent, date]:
    """Return the day of each event, the latest when it came twice."""
    return {
        ApplicationEvent(one.event): clock.day_of(one.at)
        for one in history.changes(session, application)
    }


def events(
    session: Session, application: Application, actions: Sequence[str], *, limit: int = 100
) -> Sequence[history.AuditEntry]:
    """Return what has been done, the newest first: with the application and in its completions."""
    entry = history.AuditEntry
    completions = select(CompletionRequest.id).where(
        CompletionRequest.application_id == application.id
    )
    about = or_(
        and_(entry.subject_type == Application.__tablename__, entry.subject_id == application.id),
        and_(
            entry.subject_type == CompletionRequest.__tablename__,
            entry.subject_id.in_(completions),
        ),
    )
    found = select(entry).where(about, entry.action.in_(actions))
    return session.scalars(found.order_by(entry.id.desc()).limit(limit)).all()


def open_request_number(session: Session, application_id: int) -> int | None:
    """Return the number of the request for completion that waits for an answer."""
    return session.scalar(
        select(CompletionRequest.number).where(
            CompletionRequest.application_id == application_id,
            CompletionRequest.state == CompletionState.OPEN,
        )
    )


def letter_sent_at(session: Session, application_id: int) -> datetime | None:
    """Return when the latest decision was mailed to the applicant, or None."""
    return session.scalar(
        select(DecisionLetter.sent_at)
        .outerjoin_from(ApplicationDecision, DecisionLetter)
        .where(
            ApplicationDecision.application_id == application_id,
            ApplicationDecision.record_id.is_not(None),
        )
        .order_by(ApplicationDecision.round.desc())
        .limit(1)
    )


def agreement_of(
    session: Session, application_id: int
) -> tuple[AgreementState, date | None] | None:
    """Return the state of the living agreement and the day it was signed, or None."""
    row = session.execute(
        select(Agreement.state, Agreement.signed_on).where(
            Agreement.application_id == application_id,
            Agreement.state != AgreementState.GIVEN_UP,
        )
    ).first()
    return (row.state, row.signed_on) if row else None


@dataclass(frozen=True, slots=True)
class Message:
    """One mail about the application, as those on the applicant's side have got it."""

    heading: str
    at: datetime
    body: str


INVITED = "Du är inbjuden till en ansökan"
"""The heading of a mail that is to one person, and no message to the others."""


def messages(session: Session, application: Application) -> list[Message]:
    """Return the mails about an application, the newest first; one sending to several is one."""
    found: dict[tuple[str, str], Message] = {}
    rows = outbox.messages_about(
        session, subject_type=Application.__tablename__, subject_id=application.id
    )
    for row in rows:
        if row.heading.startswith((TO_GROUP, TO_GROUP_NO_MORE, INVITED)):
            continue
        text = row.body.partition("\n\n")[2].rpartition("\n--\n")[0].strip()
        key = (row.heading, text)
        found.setdefault(key, Message(row.heading, row.created_at, text))
    return sorted(found.values(), key=lambda one: one.at, reverse=True)


@dataclass(frozen=True, slots=True)
class OwnDraft:
    """A draft that somebody writes in, and the last day to send it."""

    id: int
    name: str
    last_day: date | None


def drafts_of(session: Session, person_id: int) -> list[OwnDraft]:
    """Return the drafts that a person may write in, the one begun first first."""
    rows = session.execute(
        select(
            Application.id,
            Application.name,
            Application.reopened_until,
            Call.closes_on,
            TOPIC.label("topic"),
        )
        .join(Collaborator, Collaborator.application_id == Application.id)
        .outerjoin(Call, Call.id == Application.call_id)
        .where(
            Application.state == ApplicationState.DRAFT,
            Collaborator.person_id == person_id,
            Collaborator.part != Part.COMMENT,
        )
        .order_by(Application.id)
    )
    return [
        OwnDraft(row.id, title_of(row.name, row.topic), row.reopened_until or row.closes_on)
        for row in rows
    ]


def offered_to(session: Session, person_id: int) -> list[tuple[int, str]]:
    """Return (application id, name) of the agreements that wait for a person's side to sign."""
    rows = session.execute(
        select(Application.id, Application.name)
        .join(Collaborator, Collaborator.application_id == Application.id)
        .join(Agreement, Agreement.application_id == Application.id)
        .where(
            Agreement.state == AgreementState.OFFERED,
            Collaborator.person_id == person_id,
            Collaborator.part == Part.SUBMIT,
        )
        .order_by(Application.id)
    )
    return [(id_, name) for id_, name in rows]


def writable_sections(session: Session, application: Application, access: Access) -> frozenset[str]:
    """Return the keys of the parts that the applicant's side may change now.

    Every part of a draft, the attachments too; of one that has been sent only what an open
    request for completion asks about.
    """
    if application.state is ApplicationState.DRAFT:
        return frozenset(one.key for one in sections(application.form)) | {FILES}
    if not access.can_be_written:
        return frozenset()
    return frozenset(asked_for(session, application.id))


def asked_for(session: Session, application_id: int) -> dict[str, str]:
    """Return what the open request for completion says of each part that it asks about."""
    found = session.execute(
        select(CompletionPoint.key, CompletionPoint.text)
        .join(CompletionRequest, CompletionPoint.request_id == CompletionRequest.id)
        .where(
            CompletionRequest.application_id == application_id,
            CompletionRequest.state == CompletionState.OPEN,
        )
        .order_by(CompletionPoint.position)
    )
    return {point.key: point.text for point in found}


def section_rows(session: Session, application_id: int) -> dict[str, ApplicationSection]:
    """Return every part that has been saved, by its key."""
    rows = session.scalars(
        select(ApplicationSection)
        .where(ApplicationSection.application_id == application_id)
        .order_by(ApplicationSection.id)
    )
    return {row.key: row for row in rows}


def comments(session: Session, application_id: int, key: str) -> Sequence[SectionComment]:
    """Return the remarks on one part, in the order that they were written."""
    return session.scalars(
        select(SectionComment)
        .where(SectionComment.application_id == application_id, SectionComment.key == key)
        .order_by(SectionComment.id)
    ).all()


def unsettled_comments(session: Session, application_id: int) -> dict[str, int]:
    """Return how many remarks wait on each part that has any."""
    found = session.execute(
        select(SectionComment.key, func.count().label("number"))
        .where(SectionComment.application_id == application_id, SectionComment.settled_at.is_(None))
        .group_by(SectionComment.key)
        .order_by(SectionComment.key)
    )
    return {row.key: row.number for row in found}


def comment(session: Session, application_id: int, comment_id: int) -> SectionComment:
    """Return one remark on this application; raises NotFound."""
    found = session.get(SectionComment, comment_id)
    if found is None or found.application_id != application_id:
        raise NotFound
    return found


def attachment(session: Session, application_id: int, file_id: int) -> ApplicationFile:
    """Return one attachment that has not been taken off this application; raises NotFound."""
    found = session.scalar(
        select(ApplicationFile)
        .where(
            ApplicationFile.id == file_id,
            ApplicationFile.application_id == application_id,
            ApplicationFile.removed_at.is_(None),
        )
        .options(joinedload(ApplicationFile.file_version))
    )
    if found is None:
        raise NotFound
    return found


def places(session: Session, day: date) -> list[str]:
    """Return the kommuner that belong to the association, as places: "Norsjö"."""
    members = association.members(session, day)
    return [place_name(one.name) for one in members if one.party_type is PartyType.MUNICIPALITY]


@dataclass(frozen=True, slots=True)
class CallRow:
    """A call with how many applications it has had."""

    call: Call
    state: CallState
    drafts: int
    sent: int


def days_of(call: Call) -> CallDays:
    """Return when the call takes applications."""
    return CallDays(call.opens_on, call.closes_on, call.published_at is not None)


def calls(session: Session, today: date) -> list[CallRow]:
    """Return every call, the latest opened first, with the number of applications."""
    draft = Application.state == ApplicationState.DRAFT
    rows = session.execute(
        select(
            Call,
            func.count(Application.id).filter(draft),
            func.count(Application.id).filter(~draft),
        )
        .outerjoin(Application, Application.call_id == Call.id)
        .group_by(Call.id)
        .order_by(Call.opens_on.desc(), Call.id.desc())
    )
    return [
        CallRow(one, call_state(days_of(one), today), drafts, sent) for one, drafts, sent in rows
    ]


def call(session: Session, call_id: int) -> Call:
    """Return one call, whatever its state; raises NotFound."""
    found = session.get(Call, call_id)
    if found is None:
        raise NotFound
    return found


def shown_to_all(today: date) -> ColumnElement[bool]:
    """Hold for the calls that are open to all and not over."""
    return and_(
        Call.published_at.is_not(None),
        Call.open_to_all,
        or_(Call.closes_on.is_(None), Call.closes_on >= today),
    )


def public_calls(session: Session, today: date) -> Sequence[Call]:
    """Return the calls that are open to all and not over, the one that closes first first."""
    return session.scalars(
        select(Call)
        .where(shown_to_all(today))
        .order_by(Call.closes_on.is_(None), Call.closes_on, Call.opens_on, Call.id)
    ).all()


def public_call(session: Session, call_id: int) -> Call:
    """Return a call that the public may read; raises NotFound for drafts and invitations."""
    found = session.get(Call, call_id)
    if found is None or not found.open_to_all or found.published_at is None:
        raise NotFound
    return found


def open_calls(session: Session, today: date) -> Sequence[Call]:
    """Return the published calls that take applications on a day, invitations among them."""
    rows = session.scalars(
        select(Call).where(Call.published_at.is_not(None)).order_by(Call.opens_on, Call.id)
    )
    return [one for one in rows if call_state(days_of(one), today) is CallState.OPEN]


def lately_closed_calls(session: Session, today: date) -> Sequence[Call]:
    """Return the published calls that closed within two months, the latest first."""
    lately = Call.closes_on.between(today - timedelta(days=61), today - timedelta(days=1))
    closed = select(Call).where(Call.published_at.is_not(None), lately)
    return session.scalars(closed.order_by(Call.closes_on.desc(), Call.id)).all()


def sign_up(session: Session, token_hash: str) -> SignUp | None:
    """Return the question behind a link with its call, locked in a transaction that writes."""
    return session.scalar(
        select(SignUp)
        .where(SignUp.token_hash == token_hash)
        .options(joinedload(SignUp.call))
        .with_for_update(of=SignUp)
    )


def sign_ups_since(session: Session, since: datetime, *, email: str = "", address: str = "") -> int:
    """Return how many links have been asked for to an e-mail address, or from an address."""
    mine = SignUp.email == email if email else SignUp.address == address
    statement = select(func.count()).select_from(SignUp).where(mine, SignUp.created_at > since)
    return session.scalar(statement) or 0


def applications_in(session: Session, call_id: int) -> Sequence[Application]:
    """Return what has been begun in a call, in the order that it was begun."""
    return session.scalars(
        select(Application).where(Application.call_id == call_id).order_by(Application.id)
    ).all()


def last_submission_number(session: Session, application_id: int) -> int:
    """Return the number of the latest sending, 0 before the first."""
    found = session.scalar(
        select(func.max(Submission.number)).where(Submission.application_id == application_id)
    )
    return found or 0


def questions(session: Session, application_id: int) -> Sequence[Question]:
    """Return what has been asked about an application, the latest first."""
    return session.scalars(
        select(Question)
        .where(Question.application_id == application_id)
        .order_by(Question.id.desc())
    ).all()


def question(session: Session, application_id: int, question_id: int) -> Question:
    """Return one question about this application, held where one writes; raises NotFound."""
    found = session.scalar(
        select(Question)
        .where(Question.id == question_id, Question.application_id == application_id)
        .with_for_update()
    )
    if found is None:
        raise NotFound
    return found


def unanswered(session: Session) -> Sequence[Question]:
    """Return the questions that wait for the office, the oldest first."""
    return session.scalars(
        select(Question)
        .where(Question.answered_at.is_(None))
        .options(joinedload(Question.application))
        .order_by(Question.id)
    ).all()
