"""Queries for the applicant's side: drafts, submissions, comments and questions."""

from collections.abc import Collection, Sequence
from datetime import date, datetime

from sqlalchemy import ColumnElement, Select, exists, func, or_, select
from sqlalchemy.orm import Session, joinedload

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.models import Seat
from app.association.register.domain.records import RecordDirection
from app.association.register.models import Case, Record
from app.association.reminders.domain import Key
from app.association.reminders.queries import find_last_reminder_time
from app.funding.agreements.queries.in_force import InForce, check_change_allowed, find_in_force_in_chain
from app.funding.applications import models
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import access, states
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.grant_changes import CHANGE_GRACE_PERIOD, Topic
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application, ApplicationFile, Collaborator, Submission
from app.funding.applications.queries import (
    HAS_LEFT,
    IS_OFFICE_PROPOSAL,
    WORKS_ON,
    list_attachments,
    list_completion_requests,
    list_requested_changes,
)
from app.funding.applying.domain import invitations, receipt
from app.funding.applying.domain.invitations import InvitationState
from app.funding.applying.models import ColleagueInvitation, Question, SectionComment
from app.funding.rulings.models import RecordedDecision
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES, Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db, edit_conflicts
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.minutes import queries as minutes


def _select_written_by(actor: Actor) -> Select[Application]:
    """Select the applications that the actor may write or submit as a collaborator."""
    is_writer = models.Collaborator.part.in_([access.WriterPart.WRITE, access.WriterPart.SUBMIT])
    return (
        select(Application)
        .join(models.Collaborator, WORKS_ON)
        .where(models.Collaborator.person_id == actor.person_id, is_writer, ~HAS_LEFT)
    )


def list_own_granted(session: Session, actor: Actor) -> Sequence[Application]:
    """List the actor's granted applications, except declined or long-ended ones."""
    earliest_end = clock.today() - CHANGE_GRACE_PERIOD
    query = _select_written_by(actor).where(
        Application.outcome.in_(states.GRANTED),
        Application.declined_on.is_(None),
        or_(Application.ends_on.is_(None), Application.ends_on >= earliest_end),
    )
    return session.scalars(query.order_by(Application.name, Application.id)).all()


def find_last_submitted_by(session: Session, actor: Actor) -> Application | None:
    """Return the latest new application that the person's side has sent."""
    query = _select_written_by(actor).where(Application.case_id.is_not(None), Application.extends_id.is_(None))
    return session.scalar(query.order_by(Application.id.desc()).limit(1))


# The application's page hides e-mails with this subject, also stored ones.
INVITATION_SUBJECT = "Du är inbjuden till en ansökan"
"""The heading of a mail that is to one person, and no message to the others."""


def list_own_drafts(session: Session, actor: Actor) -> Sequence[Application]:
    """List the drafts that a person may write in, oldest first."""
    query = _select_written_by(actor).where(Application.state == states.ApplicationState.DRAFT)
    return session.scalars(query.options(joinedload(Application.call)).order_by(Application.id)).all()


def list_comments(session: Session, application_id: int, key: str) -> Sequence[SectionComment]:
    """List the comments on one page, oldest first."""
    return session.scalars(
        select(SectionComment)
        .where(SectionComment.application_id == application_id, SectionComment.key == key)
        .order_by(SectionComment.id)
    ).all()


def count_unsettled_comments(session: Session, application_id: int) -> dict[str, int]:
    """Count the unsettled comments per page, omitting pages with none."""
    rows = session.execute(
        select(SectionComment.key, func.count().label("number"))
        .where(SectionComment.application_id == application_id, SectionComment.settled_at.is_(None))
        .group_by(SectionComment.key)
        .order_by(SectionComment.key)
    )
    return {row.key: row.number for row in rows}


def get_comment(session: Session, application_id: int, comment_id: int) -> SectionComment:
    """Return one comment on this application; raises NotFound."""
    query = select(SectionComment).filter_by(id=comment_id, application_id=application_id)
    return db.or_404(session.scalar(query))


def list_municipality_names(session: Session, day: date) -> list[str]:
    """List the short names of the association's member kommuner: "Norsjö"."""
    members = organisation.list_members(session, day)
    return [
        receipt.shorten_municipality_name(member.name)
        for member in members
        if member.party_type is PartyType.MUNICIPALITY
    ]


def get_last_submission_number(session: Session, application_id: int) -> int:
    """Return the number of the latest submission; 0 before the first."""
    number = session.scalar(
        select(func.max(models.Submission.number)).where(models.Submission.application_id == application_id)
    )
    return number or 0


def list_questions(session: Session, application_id: int) -> Sequence[Question]:
    """List the questions to the office about an application, the latest first."""
    return session.scalars(
        select(Question).where(Question.application_id == application_id).order_by(Question.id.desc())
    ).all()


def get_question(session: Session, application_id: int, question_id: int) -> Question:
    """Return one question, locked in a write transaction; raises NotFound."""
    query = select(Question).filter_by(id=question_id, application_id=application_id)
    return db.or_404(session.scalar(query.with_for_update()))


def get_submission(session: Session, application_id: int, number: int) -> Submission:
    """Return an application's submission by number; raises NotFound."""
    query = select(Submission).filter_by(application_id=application_id, number=number)
    return db.or_404(session.scalar(query))


def get_completion_request(session: Session, application_id: int, number: int) -> models.CompletionRequest:
    """Return one request; raises NotFound."""
    requests = list_completion_requests(session, application_id, number=number)
    return db.or_404(next(iter(requests), None))


def get_attachment(session: Session, application_id: int, file_id: int) -> ApplicationFile:
    """Return an attachment that has not been removed; raises NotFound."""
    matches = (file for file in list_attachments(session, application_id) if file.id == file_id)
    return db.or_404(next(matches, None))


def list_applications_with(session: Session, ids: Collection[int], file_ids: Collection[int]) -> Sequence[Application]:
    """List the submitted applications that have one of the ids, or have had one of the files attached."""
    holders = select(ApplicationFile.application_id).where(ApplicationFile.file_version_id.in_(file_ids))
    statement = select(Application).where(Application.id.in_(ids) | Application.id.in_(holders))
    statement = statement.where(Application.case_id.is_not(None), ~Application.moved_in)
    return session.scalars(statement.order_by(Application.id)).all()


def list_unnoted_declined_grants(session: Session) -> Sequence[Application]:
    """List the declined grants that the board has not yet noted in a later §."""
    is_noted = exists().where(
        RecordedDecision.case_id == Application.case_id,
        RecordedDecision.meeting_on > Application.decided_on,
        RecordedDecision.meeting_on >= Application.declined_on,
    )
    query = select(Application).where(Application.declined_on.is_not(None), ~is_noted)
    return session.scalars(query.order_by(Application.declined_on, Application.id)).all()


def list_changeable_applications(session: Session, actor: Actor) -> list[Application]:
    """List the first application of each initiative that the actor can apply to change."""
    first_by_id = {}
    for application in list_own_granted(session, actor):
        current = find_in_force_in_chain(session, application)
        if (current is None or current.is_written_by(actor)) and not check_change_allowed(
            session, application, current
        ):
            first = current.applications[0] if current else application
            first_by_id[first.id] = first
    return list(first_by_id.values())


def find_change_obstacle(session: Session, draft: Application, current: InForce | None) -> DomainError | None:
    """Return the error that keeps a change from being taken up now, whether it is sent or resumed."""
    if draft.extends is None:
        return None
    if current and current.applications[-1].id != draft.extends_id:
        return DomainError("change.outdated")
    if current and current.begun and draft.topic is Topic.CANCEL:
        return DomainError("change.begun")
    granted = current.applications if current else [draft.extends]
    if minutes.has_locked_ruling(session, [application.case_id for application in granted]):
        return DomainError("change.awaits_signatures")
    return check_change_allowed(session, draft.extends, current)


def is_empty_change(session: Session, application: Application) -> bool:
    """Say whether an extension or a change asks for neither money nor anything else."""
    is_full_form_change = application.extends_id is not None and application.topic is None
    return is_full_form_change and not (application.applied_ore or list_requested_changes(session, application))


def compute_draft_version(session: Session, application_id: int) -> int:
    """Return a checksum of the answers and files that would be sent now."""
    answers = sorted(application_queries.get_answers(session, application_id).items())
    file_ids = [file.id for file in application_queries.list_attachments(session, application_id)]
    return edit_conflicts.content_version((answers, file_ids))


def list_drafts_begun_by(session: Session, user_id: int) -> list[tuple[ApplicationState, datetime]]:
    """List the present state and the start of every application that a login has begun."""
    statement = select(Application.state, Application.created_at).filter_by(begun_by_user_id=user_id)
    return [(state, created_at) for state, created_at in session.execute(statement)]


def _is_open_invitation() -> ColumnElement[bool]:
    """Build the SQL condition for an invitation that can still be accepted.

    It lapses when its sender may no longer invite.
    """
    sender_id = ColleagueInvitation.invited_by_id
    is_submitter = exists().where(
        Application.id == ColleagueInvitation.application_id,
        WORKS_ON,
        Collaborator.person_id == sender_id,
        ~HAS_LEFT,
        Collaborator.part == WriterPart.SUBMIT,
    )
    is_in_office = exists().where(
        Seat.person_id == sender_id,
        Seat.role.in_(sorted(OFFICE_ROLES)),
        Seat.valid_to.is_(None) | (Seat.valid_to >= clock.today()),
    )
    return (
        (ColleagueInvitation.state == InvitationState.WAITING)
        & (ColleagueInvitation.created_at > clock.now() - invitations.LIFETIME)
        & (is_submitter | is_in_office)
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
        select(ColleagueInvitation.application_id).filter_by(token_hash=token_hash, state=InvitationState.ACCEPTED)
    )


def list_recent_inviters(session: Session) -> Sequence[int]:
    """Return the sender's person id of every invitation that counts towards the daily limits."""
    is_recent = ColleagueInvitation.created_at > clock.now() - invitations.WINDOW
    return session.scalars(select(ColleagueInvitation.invited_by_id).where(is_recent)).all()


def find_reminder_time(session: Session, completion: models.CompletionRequest) -> datetime | None:
    """Return when the applicant was last reminded of a request for completion."""
    return find_last_reminder_time(session, Key(completion.__tablename__, completion.id))


def list_applications_before(session: Session, meeting: Meeting) -> list[Application]:
    """List the applications that are before the meeting, or wait again since it was cancelled."""
    is_cancelled = meeting.state is MeetingState.CANCELLED
    state = ApplicationState.READY_FOR_BOARD if is_cancelled else ApplicationState.ON_AGENDA
    case_ids = select(AgendaItem.case_id).where(AgendaItem.meeting_id == meeting.id, AgendaItem.ruling.is_not(None))
    statement = select(Application).where(Application.case_id.in_(case_ids), Application.state == state)
    return list(session.scalars(statement.where(~IS_OFFICE_PROPOSAL).order_by(Application.id)))


def map_withdrawn_cases(session: Session, case_numbers: Collection[str]) -> dict[str, bool]:
    statement = select(Case.number, Application.state).join(Application, Application.case_id == Case.id)
    rows = session.execute(statement.where(Case.number.in_(case_numbers)))
    return {number: state is ApplicationState.WITHDRAWN for number, state in rows}


def list_open_completion_requests(session: Session) -> Sequence[models.CompletionRequest]:
    request = models.CompletionRequest
    statement = select(request).filter_by(state=states.CompletionState.OPEN).order_by(request.id)
    return session.scalars(statement.options(joinedload(request.application))).all()


def list_received_records(session: Session, application: Application) -> Sequence[Record]:
    """List the incoming records in the application's case that are neither voided nor erased."""
    query = select(Record).filter_by(case_id=application.case_id, direction=RecordDirection.IN)
    return session.scalars(query.filter_by(struck_at=None, erased_at=None).order_by(Record.serial)).all()
