"""Questions about applications, in a deterministic order; here, what one of them consists of."""

from collections.abc import Collection, Sequence
from typing import Any

from sqlalchemy import Select, select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.applications.domain import Access, ApplicationState, CompletionState, Part
from app.applications.models import (
    Application,
    ApplicationFile,
    ApplicationSection,
    Collaborator,
    CompletionPoint,
    CompletionRequest,
    Preparation,
    Submission,
)
from app.kernel import db
from app.kernel.errors import NotFound
from app.kernel.history import AuditEntry

TOPIC = Application.own_form[("change", "topic")].as_string()
"""What a change with a short form is about, in a statement; NULL for any other application."""


def application(session: Session, application_id: int) -> Application:
    """Return the application with its case; raises NotFound."""
    found = session.get(Application, application_id, options=[joinedload(Application.case)])
    if found is None:
        raise NotFound
    return found


def cases_of(session: Session, ids: Collection[int]) -> Sequence[tuple[int, int | None]]:
    """Return some applications' ids, each with its case's."""
    asked = select(Application.id, Application.case_id).where(Application.id.in_(list(ids)))
    return [(one, case_id) for one, case_id in session.execute(asked.order_by(Application.id))]


def cases_to_register() -> Select[int | None]:
    """Ask for the cases of applications that have come in and are not registered yet."""
    return select(Application.case_id).where(Application.state == ApplicationState.SUBMITTED)


def application_of_case(session: Session, case_id: int) -> Application | None:
    """Return the application that the case is about, or None."""
    return db.remembered(
        session, f"application of case {case_id}", lambda: _application_of_case(session, case_id)
    )


def _application_of_case(session: Session, case_id: int) -> Application | None:
    return session.scalar(select(Application).filter_by(case_id=case_id, moved_in=False))


def _parts(application_id: int) -> Select[*tuple[Any, ...]]:
    return select(Collaborator.person_id, Collaborator.part).where(
        Collaborator.application_id == application_id
    )


def access(session: Session, application: Application) -> Access:
    """Return the facts that the policies look at."""
    asked = session.execute(
        select(CompletionRequest.id, CompletionPoint.key)
        .outerjoin(CompletionPoint, CompletionPoint.request_id == CompletionRequest.id)
        .where(
            CompletionRequest.application_id == application.id,
            CompletionRequest.state == CompletionState.OPEN,
        )
    ).all()
    parts = session.execute(_parts(application.id)).all()
    bodies = session.execute(
        select(Preparation.body_id).where(Preparation.application_id == application.id)
    ).all()
    return Access(
        application_id=application.id,
        state=application.state,
        on_paper=application.on_paper,
        completion_open=bool(asked),
        parts={person_id: Part(part) for person_id, part in parts if part != Part.FORMER},
        former=frozenset(person_id for person_id, part in parts if part == Part.FORMER),
        body_ids=frozenset(body_id for (body_id,) in bodies),
        asked=frozenset(key for _, key in asked if key),
    )


def answers(session: Session, application_id: int) -> dict[str, dict[str, Any]]:
    """Return everything that has been answered, by section key."""
    rows = session.scalars(
        select(ApplicationSection).where(ApplicationSection.application_id == application_id)
    )
    return {row.key: row.content for row in rows}


def section_row(session: Session, application_id: int, key: str) -> ApplicationSection | None:
    """Return the stored answers of one page of the form, or None before the first save."""
    return session.scalar(
        select(ApplicationSection).where(
            ApplicationSection.application_id == application_id, ApplicationSection.key == key
        )
    )


def writers(session: Session, application_id: int) -> frozenset[int]:
    """Return the persons on the applicant's side, by id."""
    rows = session.execute(_parts(application_id)).all()
    return frozenset(person_id for person_id, part in rows if part != Part.FORMER)


def collaborators(session: Session, application_id: int) -> Sequence[Collaborator]:
    """Return those on the applicant's side, in the order that they came."""
    return session.scalars(
        select(Collaborator)
        .where(Collaborator.application_id == application_id, Collaborator.part != Part.FORMER)
        .options(joinedload(Collaborator.person))
        .order_by(Collaborator.id)
    ).all()


def was_removed(session: Session, application: Application, person_id: int) -> bool:
    """Say whether a colleague has taken somebody away from those who write the application."""
    removals = session.scalars(
        select(AuditEntry.details).where(
            AuditEntry.subject_type == Application.__tablename__,
            AuditEntry.subject_id == application.id,
            AuditEntry.action == "application.remove_collaborator",
        )
    )
    return any(details.get("person_id") == person_id for details in removals)


def submissions(session: Session, application_id: int) -> Sequence[Submission]:
    """Return what has been sent, the latest first."""
    return session.scalars(
        select(Submission)
        .where(Submission.application_id == application_id)
        .options(joinedload(Submission.file_version))
        .order_by(Submission.number.desc())
    ).all()


def submission(session: Session, application_id: int, number: int) -> Submission:
    """Return one sending; raises NotFound."""
    found = session.scalar(
        select(Submission)
        .where(Submission.application_id == application_id, Submission.number == number)
        .options(joinedload(Submission.file_version))
    )
    if found is None:
        raise NotFound
    return found


def counting_answers(session: Session, application_id: int) -> dict[str, Any]:
    """Return the answers that count, by section key: what was sent last, or those of a draft.

    What is being completed is the applicant's own until it has been sent.
    """
    sent = select(Submission.content).filter_by(application_id=application_id)
    last = session.scalar(sent.order_by(Submission.number.desc()).limit(1))
    return last["sections"] if last else answers(session, application_id)


def open_request(session: Session, application_id: int) -> CompletionRequest | None:
    """Return the request that waits for an answer, or None."""
    return session.scalar(
        select(CompletionRequest)
        .where(
            CompletionRequest.application_id == application_id,
            CompletionRequest.state == CompletionState.OPEN,
        )
        .options(selectinload(CompletionRequest.points))
    )


def application_for_update(session: Session, application_id: int) -> Application:
    """Return the application, locked until the transaction ends; raises NotFound."""
    found = session.scalar(
        select(Application)
        .where(Application.id == application_id)
        .with_for_update()
        .execution_options(populate_existing=True)
    )
    if found is None:
        raise NotFound
    return found


def attached_files(session: Session, application_id: int) -> Sequence[ApplicationFile]:
    """Return the attachments that have not been taken off, in the order that they came."""
    return session.scalars(
        select(ApplicationFile)
        .where(
            ApplicationFile.application_id == application_id, ApplicationFile.removed_at.is_(None)
        )
        .options(joinedload(ApplicationFile.file_version))
        .order_by(ApplicationFile.id)
    ).all()
