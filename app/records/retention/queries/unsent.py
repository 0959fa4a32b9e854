"""Drafts and self-made logins that never became part of a case, and so are no public records.

Both ask the schema what refers to a row. A table that is not named here keeps the row.
"""

from collections.abc import Collection, Iterator, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Column, ColumnElement, or_, select
from sqlalchemy.orm import Session

from app.association.accounts.models import Invitation, Person, User
from app.association.organisation.models import Seat
from app.funding.applications.models import Application, ApplicationFile, ApplicationSection, Collaborator
from app.funding.applying.domain.receipt import build_own_contact
from app.funding.applying.models import SectionComment
from app.kernel.core.actor import Role
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.db import Base
from app.kernel.mail.outbox import OutboxMessage
from app.records.erasure.queries.protection import list_referring_columns

_OWNED_TABLES: dict[type[Base], Collection[str]] = {
    Application: {
        *("application_section", "applied_year", "application_place", "application_file", "earlier_call"),
        *("application_collaborator", "application_invitation", "section_comment", "former_collaborator"),
    },
    User: {
        *("invitation", "login_session", "pending_login", "totp", "passkey"),
        *("passkey_challenge", "recovery_code", "outside_identity", "outside_attempt"),
    },
    Person: {"user_account", "seat", "entry_link", "calendar_feed", "application_collaborator", "former_collaborator"},
}


class UnusedLogin(NamedTuple):
    user: User
    drafts: Sequence[Application]


def list_owned_columns(model: type[Base]) -> list[Column[Any]]:
    """List the foreign keys of the rows that go together with a row of this model."""
    owned = _OWNED_TABLES[model]
    return [column for column in list_referring_columns(model) if column.table.name in owned]


def _is_unreferenced(model: type[Application | Person | User]) -> Iterator[ColumnElement[bool]]:
    """Yield conditions that only the model's owned tables refer to a row."""
    for column in list_referring_columns(model):
        if column.table.name not in _OWNED_TABLES[model]:
            yield model.id.not_in(select(column).where(column.is_not(None)).correlate(None))


def list_idle_drafts(session: Session, before: datetime) -> Sequence[Application]:
    """List the drafts that nobody has sent in, asked the office about, or touched since a time."""
    saved = select(ApplicationSection.application_id).where(ApplicationSection.saved_at >= before)
    logged = select(AuditEntry.subject_id).where(
        AuditEntry.subject_type == Application.__tablename__, AuditEntry.at >= before
    )
    statement = select(Application).where(
        Application.case_id.is_(None),
        Application.submitted_at.is_(None),
        # The office enters paper applications, which are already received
        ~Application.on_paper,
        ~Application.moved_in,
        Application.created_at < before,
        Application.id.not_in(saved),
        Application.id.not_in(logged),
        *_is_unreferenced(Application),
    )
    return session.scalars(statement.order_by(Application.id)).all()


def list_file_ids(session: Session, draft: Application) -> Sequence[int]:
    statement = select(ApplicationFile.file_version_id).filter_by(application_id=draft.id)
    return session.scalars(statement).all()


def _has_value(answer: object) -> bool:
    if isinstance(answer, dict):
        return any(map(_has_value, answer.values()))
    return any(map(_has_value, answer)) if isinstance(answer, list) else bool(answer)


def _is_draft_empty(session: Session, draft: Application, user: User) -> bool:
    """Say whether a draft has no answers, files, comments or other collaborators.

    The contact that signing up fills in is no answer.
    """
    person_id = user.person_id
    own_contact = build_own_contact(user.person.name, user.email)
    draft_filter = {"application_id": draft.id}
    other_collaborators = select(Collaborator.id).filter_by(**draft_filter).where(Collaborator.person_id != person_id)
    answers = session.scalars(select(ApplicationSection.content).filter_by(**draft_filter))
    return not (
        _has_value([content for content in answers if content != own_contact])
        or session.scalar(select(ApplicationFile.id).filter_by(**draft_filter, removed_at=None))
        or session.scalar(select(SectionComment.id).filter_by(**draft_filter))
        or session.scalar(other_collaborators)
    )


def list_unused_logins(session: Session, before: datetime) -> list[UnusedLogin]:
    """List self-registered logins unused since ``before`` that have only empty drafts."""
    is_recent = AuditEntry.user_id.is_not(None) & (AuditEntry.at >= before)
    statement = (
        select(User)
        .join(User.person)
        .where(Person.self_registered, User.created_at < before)
        .where(User.id.not_in(select(AuditEntry.user_id).where(is_recent)))
        .where(User.id.not_in(select(Invitation.user_id).where(Invitation.created_at >= before)))
        .where(Person.id.not_in(select(Seat.person_id).where(Seat.role != Role.APPLICANT)))
        .where(*_is_unreferenced(Person), *_is_unreferenced(User))
        .order_by(User.id)
    )
    users = session.scalars(statement).all()
    idle_drafts = {draft.id: draft for draft in list_idle_drafts(session, before)} if users else {}
    logins = []
    for user in users:
        collaborations = select(Collaborator.application_id).filter_by(person_id=user.person_id)
        application_ids = set(session.scalars(collaborations))
        if application_ids <= idle_drafts.keys() and not _has_acted_elsewhere(session, user, application_ids):
            drafts = [idle_drafts[draft_id] for draft_id in sorted(application_ids)]
            if all(_is_draft_empty(session, draft, user) for draft in drafts):
                logins.append(UnusedLogin(user, drafts))
    return logins


def _has_acted_elsewhere(session: Session, user: User, draft_ids: Collection[int]) -> bool:
    """Say whether the user is in the log of a case or of any other application."""
    others = select(Application.id).where(Application.id.not_in(draft_ids))
    is_application = AuditEntry.subject_type == Application.__tablename__
    elsewhere = or_(is_application & AuditEntry.subject_id.in_(others), AuditEntry.subject_type == "case_file")
    statement = select(AuditEntry.id).where(AuditEntry.user_id == user.id, elsewhere)
    return session.scalar(statement.limit(1)) is not None


def list_seats(session: Session, user: User) -> Sequence[Seat]:
    return session.scalars(select(Seat).filter_by(person_id=user.person_id)).all()


def list_log_entries_by(session: Session, user: User) -> Sequence[AuditEntry]:
    return session.scalars(select(AuditEntry).filter_by(user_id=user.id)).all()


def list_account_emails(session: Session, user: User) -> Sequence[OutboxMessage]:
    """List the e-mails about a login: its invitations, and notices of password and factors."""
    invitations = select(Invitation.id).filter_by(user_id=user.id)
    subject_type, subject_id = OutboxMessage.subject_type, OutboxMessage.subject_id
    statement = select(OutboxMessage).where(
        ((subject_type == User.__tablename__) & (subject_id == user.id))
        | ((subject_type == Invitation.__tablename__) & subject_id.in_(invitations))
    )
    return session.scalars(statement).all()
