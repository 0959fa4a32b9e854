"""Queries for the parts of one application, in a deterministic order."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, String, and_, case, cast, false, func, null, or_, select, union_all
from sqlalchemy.orm import Session, joinedload

from app.association.organisation.queries.departures import has_given_up
from app.funding.applications import models
from app.funding.applications.domain import form, grant_changes
from app.funding.applications.domain.access import BOARD_VISIBLE_STATES, Access, WriterPart
from app.funding.applications.domain.answer_diff import FieldChange, compare_with_granted
from app.funding.applications.domain.states import RECEIVED_TITLE, ApplicationKind, ApplicationState, CompletionState
from app.funding.applications.domain.summary_line import end_sentence
from app.funding.applications.models import Application, ApplicationFile, Collaborator, FormerCollaborator, Submission
from app.funding.rulings.models import ApplicationDecision
from app.kernel.core.actor import Actor, is_applicant, is_auditor, is_board, is_office
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, execute, prepared

TOPIC = Application.own_form[("change", "topic")].as_string()
ADDS_TIME = cast(Application.ends_on, String) > Application.own_form[("change", "ends_on")].as_string()
"""What a change with a short form is about, in a statement; NULL for any other application."""

PEOPLE_ID = func.coalesce(Application.people_from_id, Application.id)
WORKS_ON = Collaborator.application_id == PEOPLE_ID
"""Joins an application to its collaborators. Those of an extension or a change are the grant's."""

IS_OFFICE_PROPOSAL = Application.is_board_initiated & Application.outcome.is_(None)
"""``Application.is_office_proposal`` in a statement."""

HAS_LEFT = has_given_up(Collaborator.person_id, "applications", given_at=Collaborator.added_at)
"""A collaborator who has left, in a statement. Her row waits for a successor, and gives her nothing."""

_WITHDRAWN_FROM_BOARD = (Application.state == ApplicationState.WITHDRAWN) & Application.id.in_(
    select(ApplicationDecision.application_id).where(ApplicationDecision.meeting_on.is_not(None))
)
"""An application that was withdrawn while it was on an agenda, or after the board had postponed it."""

ADMITS_GROUP = models.Preparation.closed_at.is_(None) | models.Preparation.position.is_not(None)
"""A round that lets its group read the application: any but one that has closed without a position."""


@dataclass(frozen=True, slots=True)
class SubmissionRow:
    """A submission without its answers."""

    application_id: int
    number: int
    submitted_at: datetime


def get_application(session: Session, application_id: int) -> Application:
    """Return the application with its case; raises NotFound."""
    options = [joinedload(Application.case)]
    return db.or_404(session.get(Application, application_id, options=options))


def find_application_for_case(session: Session, case_id: int) -> Application | None:
    """Return the case's application, ignoring imported grants; memoized."""
    query = select(Application).filter_by(case_id=case_id, moved_in=False)
    return memo.memoize(session, f"application of case {case_id}", lambda: session.scalar(query))


def list_applications_for_cases(session: Session, case_ids: Collection[int]) -> Sequence[Application]:
    """List the applications of some cases, ignoring imported grants."""
    if len(case_ids) == 1:  # a page about one case has usually read it already
        return list(filter(None, (find_application_for_case(session, case_id) for case_id in case_ids)))
    return session.scalars(select(Application).where(Application.case_id.in_(case_ids), ~Application.moved_in)).all()


def load_access(session: Session, application: Application) -> Access:
    """Load the facts about an application that the access policies check."""
    open_completion = find_open_completion_request(session, application.id)
    people = select(Collaborator.person_id, Collaborator.part)
    people = people.where(Collaborator.application_id == application.people_id, ~HAS_LEFT)
    groups = select(models.Preparation.body_id, null()).where(ADMITS_GROUP)
    groups = groups.where(models.Preparation.application_id == application.id)
    rows: Sequence[Any] = session.execute(union_all(people, groups)).all()
    parts = [(person_id, part) for person_id, part in rows if part is not None and not application.is_office_proposal]
    return Access(
        application_id=application.id,
        state=application.state,
        on_paper=application.on_paper,
        has_case=application.case_id is not None,
        was_before_board=application.state is ApplicationState.WITHDRAWN
        and bool(session.scalar(select(_WITHDRAWN_FROM_BOARD).where(Application.id == application.id))),
        completion_open=open_completion is not None,
        parts={person_id: part for person_id, part in parts if part is not WriterPart.FORMER},
        former=frozenset(person_id for person_id, part in parts if part is WriterPart.FORMER),
        body_ids=frozenset(body_id for body_id, part in rows if part is None),
        pages_to_complete=frozenset(point.key for point in open_completion.points) if open_completion else frozenset(),
    )


def map_section_rows_by_key(session: Session, application_id: int) -> dict[str, models.ApplicationSection]:
    """Return the application's saved form sections by key."""
    rows = session.scalars(select(models.ApplicationSection).filter_by(application_id=application_id))
    return {row.key: row for row in rows}


def get_answers(session: Session, application_id: int) -> dict[str, dict[str, Any]]:
    """Return all of an application's answers, by section key. A short change has the grant's owner and contacts."""
    key = f"answers of {application_id}"
    return dict(
        memo.memoize(session, key, lambda: map_answers_by_application(session, [application_id])[application_id])
    )


def preload_answers(session: Session, application_ids: Sequence[int]) -> None:
    memo.preload(session, "answers of", map_answers_by_application(session, application_ids))


def map_answers_by_application(
    session: Session, application_ids: Sequence[int]
) -> dict[int, dict[str, dict[str, Any]]]:
    """Return :func:`get_answers` for several applications, by application id."""
    by_id: dict[int, dict[str, dict[str, Any]]] = {key: {} for key in application_ids}
    for application_id, row in execute(session, _select_answers(application_ids=list(by_id))):
        by_id[application_id][row.key] = row.content
    return by_id


@prepared
def _select_answers(*, application_ids: list[int]) -> Statement:
    section = models.ApplicationSection
    is_borrowed = section.key.in_(grant_changes.OWNER_PAGES) & (grant_changes.Topic.OWNER.value != TOPIC)
    return (
        select(Application.id, section)
        .join(section, section.application_id.in_([Application.id, PEOPLE_ID]))
        .where(Application.id.in_(application_ids))
        .where(section.application_id == case((is_borrowed, PEOPLE_ID), else_=Application.id))
    )


def find_section_row(session: Session, application_id: int, key: str) -> models.ApplicationSection | None:
    """Return the stored answers of one page of the form, or None before the first save."""
    return session.scalar(select(models.ApplicationSection).filter_by(application_id=application_id, key=key))


def list_collaborators(session: Session, application_id: int) -> Sequence[Collaborator]:
    """List the applicant's current collaborators, in the order they were added."""
    return session.scalars(_select_collaborators(application_id)).all()


def list_remaining_collaborators(session: Session, application_id: int) -> Sequence[Collaborator]:
    """List the collaborators, less those who have left."""
    return execute(session, _select_remaining_collaborators(application_id=application_id)).scalars().all()


def recall_remaining_collaborators(session: Session, application_id: int) -> Sequence[Collaborator]:
    """Return :func:`list_remaining_collaborators`, memoized."""
    key = f"remaining collaborators of {application_id}"
    return memo.memoize(session, key, lambda: list_remaining_collaborators(session, application_id))


@prepared
def _select_remaining_collaborators(*, application_id: int) -> Statement:
    return _select_collaborators(application_id).where(~HAS_LEFT)


def _select_collaborators(application_id: int) -> Select[Collaborator]:
    return (
        select(Collaborator)
        .join(Application, WORKS_ON)
        .where(Application.id == application_id, Collaborator.part != WriterPart.FORMER)
        .options(joinedload(Collaborator.person))
        .order_by(Collaborator.id)
    )


def get_collaborator_ids(session: Session, application_id: int) -> frozenset[int]:
    """Return the person ids of the applicant's current collaborators."""
    return frozenset(collaborator.person_id for collaborator in list_collaborators(session, application_id))


def map_collaborator_ids(session: Session, application_ids: Collection[int]) -> dict[int, set[int]]:
    """Return :func:`get_collaborator_ids` for several applications, by application id."""
    person_ids: dict[int, set[int]] = {application_id: set() for application_id in application_ids}
    query = select(Application.id, Collaborator.person_id).join(Collaborator, WORKS_ON)
    query = query.where(Application.id.in_(application_ids), Collaborator.part != WriterPart.FORMER)
    for application_id, person_id in session.execute(query):
        person_ids[application_id].add(person_id)
    return person_ids


def was_collaborator_removed(session: Session, application: Application, person_id: int) -> bool:
    return session.get(FormerCollaborator, (application.people_id, person_id)) is not None


def list_asked_body_ids(session: Session, application_id: int) -> Sequence[int]:
    """List the groups that have been given the application, also those that may no longer read it."""
    return session.scalars(select(models.Preparation.body_id).filter_by(application_id=application_id)).all()


def list_submissions(session: Session, application_id: int) -> Sequence[Submission]:
    """List the application's submissions, the latest first."""
    return execute(session, _select_submissions(application_id=application_id)).scalars().all()


@prepared
def _select_submissions(*, application_id: int) -> Statement:
    return (
        select(Submission)
        .where(Submission.application_id == application_id)
        .options(joinedload(Submission.file_version))
        .order_by(Submission.number.desc())
    )


def find_last_submission(session: Session, application_id: int) -> SubmissionRow | None:
    """Return the version of the application that was sent last; an imported grant has none."""
    key = f"last submission of {application_id}"
    return memo.memoize(session, key, lambda: _map_last_submissions(session, [application_id])[application_id])


def preload_last_submissions(session: Session, application_ids: Sequence[int]) -> None:
    memo.preload(session, "last submission of", _map_last_submissions(session, application_ids))


def _map_last_submissions(session: Session, application_ids: Sequence[int]) -> dict[int, SubmissionRow | None]:
    statement = select(Submission.application_id, Submission.number, Submission.submitted_at)
    statement = statement.where(Submission.application_id.in_(application_ids)).order_by(Submission.number)
    rows = db.fetch_all(session, SubmissionRow, statement)
    return dict.fromkeys(application_ids) | {row.application_id: row for row in rows}


def get_effective_answers(session: Session, application_id: int) -> dict[str, Any]:
    """Return the last submitted answers by section key, or a draft's current ones.

    Edits for a completion are private to the applicant until they are submitted.
    """
    query = select(Submission.content).filter_by(application_id=application_id)
    last_content = session.scalar(query.order_by(Submission.number.desc()).limit(1))
    return last_content["sections"] if last_content else get_answers(session, application_id)


def map_one_sentences(session: Session, application_ids: Collection[int]) -> dict[int, str]:
    """Return each application's last submitted sentence on the initiative; empty where there is none."""
    sentence = Submission.content[("sections", "initiative", form.IN_SHORT.name)].as_string()
    query = select(Submission.application_id, sentence).where(Submission.application_id.in_(application_ids))
    rows = session.execute(query.order_by(Submission.number))
    return dict.fromkeys(application_ids, "") | {key: end_sentence(text or "") for key, text in rows}


def list_completion_requests(
    session: Session, application_id: int, **filters: object
) -> list[models.CompletionRequest]:
    """List the requests for completion with their points, the latest first."""
    query = select(models.CompletionRequest).filter_by(application_id=application_id, **filters)
    query = query.options(joinedload(models.CompletionRequest.points))
    return list(session.scalars(query.order_by(models.CompletionRequest.number.desc())).unique())


def find_open_completion_request(session: Session, application_id: int) -> models.CompletionRequest | None:
    requests = list_completion_requests(session, application_id, state=CompletionState.OPEN)
    return next(iter(requests), None)


def get_application_for_update(session: Session, application_id: int) -> Application:
    """Return the application, locked until the transaction ends; raises NotFound."""
    query = select(Application).filter_by(id=application_id).with_for_update()
    return db.or_404(session.scalar(query.execution_options(populate_existing=True)))


def list_all_attachments(session: Session, application_id: int) -> Sequence[ApplicationFile]:
    """List the attachments, including removed ones: the application's own file, then the rest as added."""
    return session.scalars(
        select(ApplicationFile)
        .where(ApplicationFile.application_id == application_id)
        .options(joinedload(ApplicationFile.file_version), joinedload(ApplicationFile.detachment))
        .order_by(ApplicationFile.title != RECEIVED_TITLE, ApplicationFile.id)
    ).all()


def list_attachments(session: Session, application_id: int) -> list[ApplicationFile]:
    """List the attachments that have not been removed."""
    return [attachment for attachment in list_all_attachments(session, application_id) if attachment.removed_at is None]


def list_submitted_attachments(session: Session, submission: Submission) -> list[ApplicationFile]:
    """List a submission's attachments, one per distinct file content, without those that the office has detached."""
    by_sha256 = {
        attachment.file_version.sha256: attachment
        for attachment in list_all_attachments(session, submission.application_id)
    }
    submitted_hashes = {file_entry["sha256"] for file_entry in submission.content["files"]}
    return [
        attachment
        for sha256, attachment in by_sha256.items()
        if sha256 in submitted_hashes and not attachment.detachment
    ]


def list_effective_attachments(session: Session, access: Access) -> list[ApplicationFile]:
    """List the current attachments, or the last submitted ones during a completion."""
    if access.completion_open and (past_submissions := list_submissions(session, access.application_id)):
        return list_submitted_attachments(session, past_submissions[0])
    return list_attachments(session, access.application_id)


def build_visibility_filter(actor: Actor) -> ColumnElement[bool]:
    """Build the SQL condition for applications that READ_APPLICATION lets an actor read."""
    registered = and_(Application.state != ApplicationState.DRAFT, Application.case_id.is_not(None))
    conditions: list[ColumnElement[bool]] = [false()]
    if is_office(actor, None):
        conditions += [registered, Application.on_paper.is_(True)]
    if is_auditor(actor, None):
        conditions.append(registered)
    if is_board(actor, None):
        conditions.append(Application.state.in_(BOARD_VISIBLE_STATES) | _WITHDRAWN_FROM_BOARD)
    if body_ids := [body_id for _, body_id in actor.seats if body_id is not None]:
        assigned = select(models.Preparation.application_id).where(ADMITS_GROUP)
        assigned = assigned.where(models.Preparation.body_id.in_(body_ids))
        conditions.append(and_(Application.state != ApplicationState.DRAFT, Application.id.in_(assigned)))
    if is_applicant(actor, None):
        is_own = (models.Collaborator.person_id == actor.person_id) & ~HAS_LEFT
        conditions.append(PEOPLE_ID.in_(select(Collaborator.application_id).where(is_own)) & ~IS_OFFICE_PROPOSAL)
    return and_(~Application.moved_in, or_(*conditions))


def filter_readable_ids(session: Session, actor: Actor, application_ids: Collection[int]) -> set[int]:
    """Return those of the application ids that the actor may open."""
    query = select(Application.id).where(Application.id.in_(application_ids), build_visibility_filter(actor))
    return set(session.scalars(query))


def list_awaiting_takeover(session: Session) -> Sequence[Application]:
    return session.scalars(select(Application).where(Application.awaits_takeover).order_by(Application.id)).all()


def get_case_id(application: Application) -> int:
    """Return the id of the application's case, which it has once it is submitted."""
    return db.require(application.case_id)


def list_application_chain(session: Session, application: Application) -> list[Application]:
    """List the application and the earlier ones that it continues, newest first."""
    applications = [application]
    while applications[-1].extends_id is not None:
        applications.append(session.get_one(Application, applications[-1].extends_id))
    return applications


def get_owner_answers(session: Session, application_id: int) -> dict[str, dict[str, Any]]:
    """Return the pages about the organisation and its contacts."""
    return {key: page for key, page in get_answers(session, application_id).items() if key in grant_changes.OWNER_PAGES}


def get_inherited_answers(session: Session, earlier: Application) -> dict[str, dict[str, Any]]:
    """Return the answers inherited from a granted application, with its granted period and the present contacts."""
    earlier_answers = get_answers(session, earlier.id)
    earlier_answers |= get_owner_answers(session, earlier.people_id)
    if earlier.topic:
        period = {"starts_on": str(earlier.starts_on), "ends_on": str(earlier.ends_on)}
        earlier_answers["initiative"] = earlier_answers["initiative"] | period
    return {
        key: section_answers
        for key, section_answers in earlier_answers.items()
        if key not in {form.BUDGET, grant_changes.CHANGE, grant_changes.AMOUNTS}
    }


def list_requested_changes(session: Session, application: Application) -> tuple[FieldChange, ...]:
    """List the answers in which an extension or change differs from its predecessor."""
    if application.extends is None or application.topic:
        return ()
    before = get_inherited_answers(session, application.extends)
    current = get_answers(session, application.id)
    if application.kind is ApplicationKind.EXTENSION:  # its time begins where the earlier one ends
        starts_on = current.get("initiative", {}).get("starts_on")
        before["initiative"] = {**before.get("initiative", {}), "starts_on": starts_on}
    return compare_with_granted(application.form, before, current)
