"""Queries for the applicant's side: drafts, submissions, comments and questions."""

from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import ColumnElement, Select, exists, func, or_, select
from sqlalchemy.orm import Session, joinedload

from app.association.organisation import queries as organisation
from app.association.organisation.domain import PartyType
from app.association.organisation.models import Seat
from app.funding.agreements.domain import AgreementState
from app.funding.agreements.models import Agreement
from app.funding.agreements.queries.in_force import InForce, in_force, obstacle
from app.funding.applications import domain as application_domain
from app.funding.applications import models
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import ApplicationState, WriterPart
from app.funding.applications.domain.changes import STILL_CHANGED, Topic
from app.funding.applications.models import Application, ApplicationFile, Collaborator, Submission
from app.funding.applications.queries import asked_changes, attached_files, completion_requests
from app.funding.applying import domain
from app.funding.applying.domain import invitations
from app.funding.applying.domain.invitations import InvitationState
from app.funding.applying.models import ColleagueInvitation, Question, SectionComment
from app.funding.rulings.models import RecordedDecision
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES, Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db, editing
from app.kernel.database.audit_log import AuditEntry
from app.meetings.minutes import queries as minutes


def _written_by(actor: Actor) -> Select[Application]:
    writes = models.Collaborator.part.in_(
        [application_domain.WriterPart.WRITE, application_domain.WriterPart.SUBMIT]
    )
    return (
        select(Application)
        .join(models.Collaborator)
        .where(models.Collaborator.person_id == actor.person_id, writes)
    )


def granted_of(session: Session, actor: Actor) -> Sequence[Application]:
    """Return the person's own granted applications, which can be extended or changed."""
    ended = clock.today() - STILL_CHANGED
    granted = _written_by(actor).where(
        Application.outcome.in_(application_domain.GRANTED),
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


# The application's page hides e-mails with this subject, also stored ones.
INVITED = "Du är inbjuden till en ansökan"
"""The heading of a mail that is to one person, and no message to the others."""


def drafts_of(session: Session, actor: Actor) -> Sequence[Application]:
    """List the drafts that a person may write in, oldest first."""
    drafts = _written_by(actor).where(
        Application.state == application_domain.ApplicationState.DRAFT
    )
    return session.scalars(
        drafts.options(joinedload(Application.call)).order_by(Application.id)
    ).all()


def offered_to(session: Session, actor: Actor) -> Sequence[Application]:
    """Return the applications whose agreements wait for a person's side to sign."""
    waits = (
        Agreement.state == AgreementState.OFFERED,
        models.Collaborator.part == application_domain.WriterPart.SUBMIT,
    )
    offered = _written_by(actor).join(Agreement).where(*waits)
    return session.scalars(offered.order_by(Application.id)).all()


def comments(session: Session, application_id: int, key: str) -> Sequence[SectionComment]:
    """List the comments on one page, oldest first."""
    return session.scalars(
        select(SectionComment)
        .where(SectionComment.application_id == application_id, SectionComment.key == key)
        .order_by(SectionComment.id)
    ).all()


def unsettled_comments(session: Session, application_id: int) -> dict[str, int]:
    """Count the unsettled comments per page, omitting pages with none."""
    found = session.execute(
        select(SectionComment.key, func.count().label("number"))
        .where(SectionComment.application_id == application_id, SectionComment.settled_at.is_(None))
        .group_by(SectionComment.key)
        .order_by(SectionComment.key)
    )
    return {row.key: row.number for row in found}


def comment(session: Session, application_id: int, comment_id: int) -> SectionComment:
    """Return one comment on this application; raises NotFound."""
    asked = select(SectionComment).filter_by(id=comment_id, application_id=application_id)
    return db.or_404(session.scalar(asked))


def places(session: Session, day: date) -> list[str]:
    """List the short names of the association's member kommuner: "Norsjö"."""
    members = organisation.list_members(session, day)
    return [
        domain.place_name(one.name) for one in members if one.party_type is PartyType.MUNICIPALITY
    ]


def last_submission_number(session: Session, application_id: int) -> int:
    """Return the number of the latest submission; 0 before the first."""
    found = session.scalar(
        select(func.max(models.Submission.number)).where(
            models.Submission.application_id == application_id
        )
    )
    return found or 0


def questions(session: Session, application_id: int) -> Sequence[Question]:
    """List the questions to the office about an application, the latest first."""
    return session.scalars(
        select(Question)
        .where(Question.application_id == application_id)
        .order_by(Question.id.desc())
    ).all()


def question(session: Session, application_id: int, question_id: int) -> Question:
    """Return one question, locked in a write transaction; raises NotFound."""
    asked = select(Question).filter_by(id=question_id, application_id=application_id)
    return db.or_404(session.scalar(asked.with_for_update()))


def submission(session: Session, application_id: int, number: int) -> Submission:
    """Return an application's submission by number; raises NotFound."""
    asked = select(Submission).filter_by(application_id=application_id, number=number)
    return db.or_404(session.scalar(asked))


def completion_request(
    session: Session, application_id: int, number: int
) -> models.CompletionRequest:
    """Return one request; raises NotFound."""
    found = completion_requests(session, application_id, number=number)
    return db.or_404(next(iter(found), None))


def attachment(session: Session, application_id: int, file_id: int) -> ApplicationFile:
    """Return an attachment that has not been removed; raises NotFound."""
    found = (one for one in attached_files(session, application_id) if one.id == file_id)
    return db.or_404(next(found, None))


def declined_unnoted(session: Session) -> Sequence[Application]:
    """Return the grants that have been declined, and that no later § has noted."""
    noted = exists().where(
        RecordedDecision.case_id == Application.case_id,
        RecordedDecision.meeting_on > Application.decided_on,
        RecordedDecision.meeting_on >= Application.declined_on,
    )
    declined = select(Application).where(Application.declined_on.is_not(None), ~noted)
    return session.scalars(declined.order_by(Application.declined_on, Application.id)).all()


def changeable(session: Session, actor: Actor) -> list[Application]:
    """List the first application of each initiative that the actor can apply to change."""
    found = {}
    for one in granted_of(session, actor):
        now = in_force(session, one)
        if (now is None or now.is_written_by(actor)) and not obstacle(session, one, now):
            first = now.applications[0] if now else one
            found[first.id] = first
    return list(found.values())


def obstacle_to_sending(
    session: Session, draft: Application, now: InForce | None
) -> DomainError | None:
    """Return the error that now blocks submitting a draft change, or None."""
    if draft.extends is None or draft.state is not ApplicationState.DRAFT:
        return None
    if now and now.applications[-1].id != draft.extends_id:
        return DomainError("change.outdated")
    if now and now.begun and draft.topic is Topic.CANCEL:
        return DomainError("change.begun")
    granted = now.applications if now else [draft.extends]
    if minutes.has_locked_ruling(session, [application.case_id for application in granted]):
        return DomainError("change.awaits_signatures")
    return obstacle(session, draft.extends, now)


def changes_nothing(session: Session, application: Application) -> bool:
    """Say whether an extension or a change asks for neither money nor anything else."""
    goes_on = application.extends_id is not None and application.topic is None
    return goes_on and not (application.applied_ore or asked_changes(session, application))


def draft_version(session: Session, application_id: int) -> int:
    """Return a checksum of the answers and files that would be sent now."""
    answers = sorted(application_queries.answers(session, application_id).items())
    file_ids = [file.id for file in application_queries.attached_files(session, application_id)]
    return editing.content_version((answers, file_ids))


def list_drafts_begun_by(session: Session, user_id: int) -> list[tuple[ApplicationState, datetime]]:
    """List the present state and the start of every application that a login has begun."""
    statement = (
        select(Application.state, Application.created_at)
        .join(AuditEntry, AuditEntry.subject_id == Application.id)
        .where(AuditEntry.subject_type == Application.__tablename__, AuditEntry.user_id == user_id)
        .where(AuditEntry.action == "application.draft_created")
        .where(AuditEntry.at >= Application.created_at)  # SQLite may reuse a deleted draft's id
    )
    return [(state, created_at) for state, created_at in session.execute(statement)]


def _is_open_invitation() -> ColumnElement[bool]:
    """Build the SQL condition for an invitation that can still be accepted.

    It lapses when its sender may no longer invite.
    """
    sender_id = ColleagueInvitation.invited_by_id
    leads = exists().where(
        Collaborator.application_id == ColleagueInvitation.application_id,
        Collaborator.person_id == sender_id,
        Collaborator.part == WriterPart.SUBMIT,
    )
    is_of_office = exists().where(
        Seat.person_id == sender_id,
        Seat.role.in_(sorted(OFFICE_ROLES)),
        Seat.valid_to.is_(None) | (Seat.valid_to >= clock.today()),
    )
    return (
        (ColleagueInvitation.state == InvitationState.WAITING)
        & (ColleagueInvitation.created_at > clock.now() - invitations.LIFE)
        & (leads | is_of_office)
    )


def list_invitations(session: Session, application_id: int) -> Sequence[ColleagueInvitation]:
    """Return the application's open and declined invitations, oldest first."""
    is_declined = ColleagueInvitation.state == InvitationState.DECLINED
    statement = select(ColleagueInvitation).filter_by(application_id=application_id)
    statement = statement.where(_is_open_invitation() | is_declined)
    return session.scalars(statement.order_by(ColleagueInvitation.id)).all()


def find_open_invitation(session: Session, token_hash: str) -> ColleagueInvitation | None:
    """Find an open invitation by token hash; locked when writing, so it is answered once."""
    statement = select(ColleagueInvitation).filter_by(token_hash=token_hash)
    return session.scalar(statement.where(_is_open_invitation()).with_for_update())


def find_joined_application_id(session: Session, token_hash: str) -> int | None:
    """Return the application id of an accepted invitation, for a link opened again."""
    return session.scalar(
        select(ColleagueInvitation.application_id).filter_by(
            token_hash=token_hash, state=InvitationState.ACCEPTED
        )
    )


def list_recent_inviters(session: Session) -> Sequence[int]:
    """Return the sender's person id of every invitation that counts towards the daily limits."""
    is_recent = ColleagueInvitation.created_at > clock.now() - invitations.WINDOW
    return session.scalars(select(ColleagueInvitation.invited_by_id).where(is_recent)).all()
