"""What the applicant's side asks: calls, drafts, what is sent, and its own page."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from sqlalchemy import ColumnElement, Select, and_, func, or_, select
from sqlalchemy.orm import Session, joinedload

from app.applications import domain, models
from app.applications.domain.calls import CallState
from app.applications.domain.changing import STILL_CHANGED
from app.applications.domain.preparing import TO_GROUP, TO_GROUP_NO_MORE
from app.applications.models import Application, Call, Question, SectionComment, SignUp
from app.association import queries as association
from app.association.domain import PartyType
from app.kernel import clock, db, outbox
from app.kernel.actor import Actor
from app.kernel.errors import NotFound


def _written_by(actor: Actor) -> Select[Application]:
    writes = models.Collaborator.part.in_([domain.WriterPart.WRITE, domain.WriterPart.SUBMIT])
    return (
        select(Application)
        .join(models.Collaborator)
        .where(models.Collaborator.person_id == actor.person_id, writes)
    )


def granted_of(session: Session, actor: Actor) -> Sequence[Application]:
    """Return the person's own granted applications, which can be extended or changed."""
    ended = clock.today() - STILL_CHANGED
    granted = _written_by(actor).where(
        Application.outcome.in_(domain.GRANTED),
        Application.declined_on.is_(None),
        or_(Application.ends_on.is_(None), Application.ends_on >= ended),
    )
    return session.scalars(granted.order_by(Application.name, Application.id)).all()


def last_sent_by(session: Session, actor: Actor) -> Application | None:
    """Return the latest new application that the person's side has sent."""
    sent = _written_by(actor).where(
        Application.case_id.is_not(None), Application.extends_id.is_(None)
    )
    return session.scalar(sent.order_by(Application.id.desc()).limit(1))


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


def drafts_of(session: Session, actor: Actor) -> Sequence[Application]:
    """Return the drafts that a person may write in, the one begun first first."""
    drafts = _written_by(actor).where(Application.state == domain.ApplicationState.DRAFT)
    return session.scalars(
        drafts.options(joinedload(Application.call)).order_by(Application.id)
    ).all()


def offered_to(session: Session, actor: Actor) -> Sequence[Application]:
    """Return the applications whose agreements wait for a person's side to sign."""
    waits = (
        models.Agreement.state == domain.AgreementState.OFFERED,
        models.Collaborator.part == domain.WriterPart.SUBMIT,
    )
    offered = _written_by(actor).join(models.Agreement).where(*waits)
    return session.scalars(offered.order_by(Application.id)).all()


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
    asked = select(SectionComment).filter_by(id=comment_id, application_id=application_id)
    return db.required(session.scalar(asked))


def places(session: Session, day: date) -> list[str]:
    """Return the kommuner that belong to the association, as places: "Norsjö"."""
    members = association.members(session, day)
    return [
        domain.place_name(one.name) for one in members if one.party_type is PartyType.MUNICIPALITY
    ]


@dataclass(frozen=True, slots=True)
class CallRow:
    """A call with how many applications it has had."""

    call: Call
    state: CallState
    drafts: int
    sent: int


def calls(session: Session, today: date) -> list[CallRow]:
    """Return every call, the latest opened first, with the number of applications."""
    draft = Application.state == domain.ApplicationState.DRAFT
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
    return [CallRow(one, one.state_on(today), drafts, sent) for one, drafts, sent in rows]


def call(session: Session, call_id: int) -> Call:
    """Return one call, whatever its state; raises NotFound."""
    return db.required(session.get(Call, call_id))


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
    return [one for one in rows if one.state_on(today) is CallState.OPEN]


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
        select(func.max(models.Submission.number)).where(
            models.Submission.application_id == application_id
        )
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
    """Return one question about this application, locked where one writes; raises NotFound."""
    asked = select(Question).filter_by(id=question_id, application_id=application_id)
    return db.required(session.scalar(asked.with_for_update()))


def unanswered(session: Session) -> Sequence[Question]:
    """Return the questions that wait for the office, the oldest first."""
    return session.scalars(
        select(Question)
        .where(Question.answered_at.is_(None))
        .options(joinedload(Question.application))
        .order_by(Question.id)
    ).all()
