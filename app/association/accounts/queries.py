"""Queries about people and logins, with a deterministic order."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import cast

from sqlalchemy import ColumnElement, Select, bindparam, exists, func, select
from sqlalchemy.orm import Session, joinedload

from app.association.accounts import models
from app.association.accounts.domain import login_limits, names
from app.association.accounts.domain.demonstration import LOGINS_CREATED_AT
from app.association.accounts.domain.providers import Provider, ProviderKind
from app.association.accounts.models import (
    Invitation,
    LoginSession,
    OutsideIdentity,
    Passkey,
    PendingLogin,
    Person,
    Totp,
    User,
)
from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import get_extension
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.mail.outbox import OutboxMessage


class LoginState(StrEnum):
    """How far a person has come with a login."""

    NONE = "none"
    INVITED = "invited"
    ACTIVE = "active"
    CLOSED = "closed"


@dataclass(frozen=True, slots=True)
class PersonRow:
    """One person with the login, if any; ``version`` is for optimistic locking."""

    id: int
    given_name: str
    family_name: str
    sort_key: str
    email: str
    telephone: str
    title: str
    organisation: str
    version: int
    user_id: int | None
    login_email: str | None
    is_activated: bool
    closed_at: datetime | None
    self_registered: bool
    has_invitation: bool  # one that still works, and has not come back
    has_namesake: bool = False  # set in lists only

    @property
    def addresses(self) -> set[str]:
        """The person's e-mail addresses in the register and the login, in lower case."""
        return {self.email.lower(), self.login_email or ""} - {""}

    @property
    def description(self) -> str:
        """The details that distinguish the person from namesakes."""
        address = self.login_email or self.email
        details = [address] if address else [self.title, self.organisation, f"nr {self.id}"]
        return ", ".join(filter(None, [*details, "självregistrerad" * self.self_registered]))

    @property
    def label_suffix(self) -> str:
        """The description in parentheses for a namesake or self-registered person, or ""."""
        return f" ({self.description})" if self.has_namesake or self.self_registered else ""

    @property
    def label(self) -> str:
        """The name as a list to choose from shows it."""
        return self.name + self.label_suffix

    @property
    def name(self) -> str:
        """Return the name as it is printed."""
        return f"{self.given_name} {self.family_name}".strip()

    @property
    def login(self) -> LoginState:
        """The state of the person's login."""
        if self.user_id is None:
            return LoginState.NONE
        if self.closed_at is not None:
            return LoginState.CLOSED
        return LoginState.ACTIVE if self.is_activated else LoginState.INVITED


@dataclass(frozen=True, slots=True)
class OpenSession:
    """A valid login session and its user."""

    id: int
    user_id: int
    person_id: int
    name: str
    email: str
    created_at: datetime
    last_seen_at: datetime
    limited: bool = False
    opened_with: ProviderKind | None = None  # None: a password
    is_demonstration_login: bool = False

    def is_fresh(self, now: datetime) -> bool:
        """Whether the session was opened within ``FRESH_LOGIN``."""
        return now - self.created_at <= login_limits.FRESH_LOGIN

    def refuse_after_eid(self) -> None:
        """Raise DomainError if the session was opened with an e-ID.

        BankID's terms forbid using it to issue another means of login ("ID-växling").
        """
        if self.opened_with is ProviderKind.EID:
            raise DomainError("outside.opened_with_eid")


_NOW = bindparam("invited_now", callable_=clock.now, type_=Invitation.expires_at.type)  # read anew at each execution
HAS_INVITATION = exists().where(
    Invitation.user_id == User.id,
    Invitation.expires_at > _NOW,
    ~exists().where(
        OutboxMessage.subject_type == Invitation.__tablename__,
        OutboxMessage.subject_id == Invitation.id,
        OutboxMessage.failed_at.is_not(None),
    ),
)


@prepared
def _select_people() -> Statement:
    return (
        select(
            Person.id,
            Person.given_name,
            Person.family_name,
            Person.sort_key,
            Person.email,
            Person.telephone,
            Person.title,
            Person.organisation,
            Person.version_id.label("version"),
            User.id.label("user_id"),
            User.email.label("login_email"),
            User.is_activated.label("is_activated"),
            User.closed_at,
            Person.self_registered,
            HAS_INVITATION.label("has_invitation"),
        )
        .outerjoin(User, User.person_id == Person.id)
        .order_by(Person.sort_key, Person.id)
    )


def list_people(session: Session) -> list[PersonRow]:
    """Return everybody in the register, by Swedish alphabet."""
    rows = db.fetch_all(session, PersonRow, _select_people())
    counts = Counter(row.sort_key for row in rows)
    return [replace(row, has_namesake=True) if counts[row.sort_key] > 1 else row for row in rows]


def get_person(session: Session, person_id: int) -> PersonRow:
    """Return one person; raises NotFound."""
    return db.or_404(db.fetch_first(session, PersonRow, _select_people().where(Person.id == person_id)))


def get_person_entity(session: Session, person_id: int) -> Person:
    """Return the person's row with its login, for changing it; raises NotFound."""
    return db.or_404(session.get(Person, person_id, options=[joinedload(Person.user)]))


def map_former_names(session: Session, since: datetime) -> dict[int, str]:
    """Map each person edited since a moment to the name they had at that moment."""
    edits = session.execute(
        select(Person, AuditEntry.details)
        .join(AuditEntry, AuditEntry.subject_id == Person.id)
        .where(AuditEntry.action == "accounts.edit_person", AuditEntry.at >= since)
        .order_by(AuditEntry.id.desc())
    )
    fields_by_person: dict[int, dict[str, str]] = {}
    for person, details in edits:
        current_fields = {"given_name": person.given_name, "family_name": person.family_name}
        fields_by_person[person.id] = fields_by_person.get(person.id, current_fields) | details.get("before", {})
    return {
        person_id: f"{fields['given_name']} {fields['family_name']}".strip()
        for person_id, fields in fields_by_person.items()
    }


def is_email_shared(session: Session, email: str, person_id: int) -> bool:
    """Say whether anybody else in the register shares an address."""
    shared = select(Person.id).where(Person.email == email, Person.id != person_id)
    return session.scalar(shared.limit(1)) is not None


def find_user_by_email(session: Session, email: str) -> User | None:
    """Return the login with this e-mail address, open or closed, with its person."""
    statement = select(User).where(User.email == names.normalize_email(email))
    return session.scalar(statement.options(joinedload(User.person)))


def has_login(session: Session, address: str) -> bool:
    return db.fetch_rows(session, _select_logins(address=names.normalize_email(address))).first() is not None


@prepared
def _select_logins(*, address: str) -> Statement:
    has_address = func.lower(Person.email) == address
    return select(User.id).join(User.person).where(has_address, User.closed_at.is_(None), User.is_activated)


def get_user(session: Session, user_id: int) -> User:
    """Return one login with its person; raises NotFound."""
    return db.or_404(session.get(User, user_id, options=[joinedload(User.person)]))


def is_demonstration(session: Session) -> bool:
    """Say whether the database began as the demonstration. It reads only what every release's schema has."""
    return bool(session.scalar(select(User.is_first_from_demonstration())))


def list_open_users_with_password(session: Session) -> Sequence[User]:
    statement = select(User).where(User.closed_at.is_(None), User.password_hash.is_not(None))
    return session.scalars(statement.order_by(User.id)).all()


def list_logins_with_published_app(session: Session) -> list[str]:
    """List the addresses of the open logins that still have the demonstration's authenticator app."""
    statement = select(User.email).join(Totp, Totp.user_id == User.id).order_by(User.email)
    return list(session.scalars(statement.where(Totp.created_at == LOGINS_CREATED_AT, User.closed_at.is_(None))))


def find_open_session(session: Session, token: str, *, now: datetime) -> OpenSession | None:
    """Return a token's session; None if unknown, expired, revoked or its login is closed."""
    statement = _select_open_session(
        token_hash=login_limits.hash_token(token),
        opened_after=now - login_limits.ABSOLUTE_LIFE,
        seen_after=now - login_limits.IDLE_LIFE,
    )
    return db.fetch_first(session, OpenSession, statement)


@prepared
def _select_open_session(*, token_hash: str, opened_after: datetime, seen_after: datetime) -> Statement:
    return (
        select(
            LoginSession.id,
            LoginSession.user_id,
            User.person_id,
            Person.name.label("name"),
            User.email,
            LoginSession.created_at,
            LoginSession.last_seen_at,
            LoginSession.limited,
            LoginSession.opened_with,
            User.is_from_demonstration().label("is_demonstration_login"),
        )
        .join(User, User.id == LoginSession.user_id)
        .join(Person, Person.id == User.person_id)
        .where(
            LoginSession.token_hash == token_hash,
            *_build_open_conditions(opened_after, seen_after),
            User.closed_at.is_(None),
        )
    )


def find_user_id_by_token(session: Session, token: str) -> int | None:
    """Return the id of the user a session token belongs to, even if it has expired."""
    return session.scalar(select(LoginSession.user_id).where(LoginSession.token_hash == login_limits.hash_token(token)))


def list_open_sessions(session: Session, user_id: int, *, now: datetime) -> Sequence[LoginSession]:
    """Return the person's open sessions, the latest used first."""
    is_open = _build_open_conditions(now - login_limits.ABSOLUTE_LIFE, now - login_limits.IDLE_LIFE)
    statement = select(LoginSession).where(LoginSession.user_id == user_id, *is_open)
    latest_first = LoginSession.last_seen_at.desc(), LoginSession.id.desc()
    return session.scalars(statement.order_by(*latest_first)).all()


def _build_open_conditions(opened_after: datetime, seen_after: datetime) -> tuple[ColumnElement[bool], ...]:
    """Build SQL conditions for unrevoked sessions opened and used after these moments."""
    row = LoginSession
    return row.revoked_at.is_(None), row.created_at > opened_after, row.last_seen_at > seen_after


def get_login_session(session: Session, user_id: int, session_id: int) -> LoginSession:
    """Return one of the person's own sessions; raises NotFound for anybody else's."""
    login_session = session.scalar(
        select(LoginSession).where(LoginSession.id == session_id, LoginSession.user_id == user_id)
    )
    return db.or_404(login_session)


def find_previous_login_time(session: Session, user_id: int) -> datetime | None:
    """Return when the person logged in the time before the present one."""
    return db.fetch_rows(session, _select_previous_login(user_id=user_id)).scalar()


@prepared
def _select_previous_login(*, user_id: int) -> Statement:
    return (
        select(LoginSession.created_at)
        .where(LoginSession.user_id == user_id)
        .order_by(LoginSession.id.desc())
        .offset(1)
        .limit(1)
    )


def find_invitation(session: Session, token: str) -> Invitation | None:
    """Find and lock the invitation for a token, in any state, with its login and person.

    In a writing transaction the row is locked, so that a link is used only once.
    """
    return session.scalar(
        select(Invitation)
        .where(Invitation.token_hash == login_limits.hash_token(token))
        .options(joinedload(Invitation.user).joinedload(User.person))
        .with_for_update(of=Invitation)
    )


def list_unused_invitations(session: Session, user_id: int) -> Sequence[Invitation]:
    """Return the login's invitations that have not been used, oldest first."""
    return session.scalars(
        select(Invitation)
        .where(Invitation.user_id == user_id, Invitation.consumed_at.is_(None))
        .order_by(Invitation.id)
    ).all()


def list_failure_times(session: Session, key: str, *, since: datetime) -> Sequence[datetime]:
    """Return the times of failed attempts with this key since a moment, newest first."""
    return session.scalars(
        select(models.LoginAttempt.at)
        .where(models.LoginAttempt.key == key, models.LoginAttempt.at > since)
        .order_by(models.LoginAttempt.at.desc(), models.LoginAttempt.id.desc())
    ).all()


@dataclass(frozen=True, slots=True)
class SecondFactors:
    """A user's second factors: authenticator app, passkeys, recovery codes and e-IDs."""

    totp: Totp | None  # confirmed or not
    passkeys: Sequence[Passkey]
    recovery_codes: int  # that have not been used
    eids: Sequence[Provider] = ()  # where the person has an e-ID that can confirm a signature
    is_eid_only: bool = False  # there is such an e-ID, and no password or no second factor

    @property
    def can_sign(self) -> bool:
        return self.enrolled or bool(self.eids)

    @property
    def app_ready(self) -> bool:
        """Say whether there is an authenticator app that has shown a first code."""
        return self.totp is not None and self.totp.confirmed_at is not None

    @property
    def enrolled(self) -> bool:
        """Say whether there is an authenticator app or a passkey."""
        return self.app_ready or bool(self.passkeys)


def load_second_factors(session: Session, user_id: int) -> SecondFactors:
    """Return a login's second factors, passkeys in the order they were added."""
    totp = session.scalar(select(Totp).where(Totp.user_id == user_id))
    passkeys = session.scalars(select(Passkey).where(Passkey.user_id == user_id).order_by(Passkey.id)).all()
    unused_code_count = select(func.count(models.RecoveryCode.id)).where(
        models.RecoveryCode.user_id == user_id, models.RecoveryCode.used_at.is_(None)
    )
    factors = SecondFactors(totp, passkeys, session.scalar(unused_code_count) or 0, list_eids(session, user_id))
    if factors.eids and not (factors.enrolled and get_user(session, user_id).password_hash):
        return replace(factors, is_eid_only=True)
    return factors


def has_second_factor(session: Session, user_id: int) -> bool:
    """Check whether a user has a confirmed authenticator app or a passkey."""
    totp = select(Totp.id).where(Totp.user_id == user_id, Totp.confirmed_at.is_not(None))
    passkey = select(Passkey.id).where(Passkey.user_id == user_id)
    return bool(session.scalar(select(totp.exists() | passkey.exists())))


def list_interventions(session: Session, user: User, actions: tuple[str, ...], *, since: datetime) -> list[AuditEntry]:
    """List the latest audit entry for each action that others took on a user's login.

    These are the actions that could let them log in as the user: a reset of second factors, a
    changed address, a link to a new password. Oldest first.
    """
    latest_ids = (
        select(func.max(AuditEntry.id))
        .where(
            AuditEntry.subject_type == Person.__tablename__,
            AuditEntry.subject_id == user.person_id,
            AuditEntry.action.in_(actions),
            AuditEntry.user_id.is_distinct_from(user.id),
            AuditEntry.at > since,
        )
        .group_by(AuditEntry.action)
    )
    entries = select(AuditEntry).where(AuditEntry.id.in_(latest_ids)).order_by(AuditEntry.id)
    return list(session.scalars(entries))


def get_sender_name(session: Session) -> str:
    """Return the association's name, or "Klubba", for e-mails and authenticator apps."""
    head = organisation.find_page_head(session)
    return head.name if head and head.name else "Klubba"


def find_pending_login(session: Session, token: str, *, now: datetime) -> PendingLogin | None:
    """Return the login that waits for its second factor; None when it has lapsed or is used."""
    return session.scalar(
        select(PendingLogin)
        .join(User)
        .where(
            PendingLogin.token_hash == login_limits.hash_token(token),
            PendingLogin.consumed_at.is_(None),
            PendingLogin.created_at > now - login_limits.PENDING_LIFE,
            User.closed_at.is_(None),
        )
        .options(joinedload(PendingLogin.user).joinedload(User.person))
    )


def list_providers() -> Sequence[Provider]:
    return cast("Sequence[Provider]", get_extension("login_providers"))


def describe_password_alternatives(login: User | None) -> str:
    """Name the providers for an invitation's text; none for somebody who has a password."""
    if login is not None and login.password_hash is not None:
        return ""
    return " eller med ".join(provider.name for provider in list_providers())


def list_eids(session: Session, user_id: int) -> list[Provider]:
    """List the e-ID providers at which the user has an accepted identity."""
    providers = [provider for provider in list_providers() if provider.is_eid]
    issuers = get_user(session, user_id).bound_issuers if providers else ()
    return [provider for provider in providers if provider.issuer in issuers]


def _select_bindings() -> Select[OutsideIdentity]:
    return (
        select(OutsideIdentity)
        .filter_by(ended_at=None)
        .options(joinedload(OutsideIdentity.user).joinedload(User.person))
        .order_by(OutsideIdentity.id)
    )


def find_binding(session: Session, issuer: str, subject: str) -> OutsideIdentity | None:
    """Return the unended binding of an outside identity, accepted or pending, or None."""
    return session.scalar(_select_bindings().filter_by(issuer=issuer, subject=subject))


def get_binding(session: Session, person_id: int, binding_id: int) -> OutsideIdentity:
    """Return one of a person's unended bindings; raises NotFound."""
    of_person = OutsideIdentity.user.has(person_id=person_id)
    return db.or_404(session.scalar(_select_bindings().filter_by(id=binding_id).where(of_person)))


def list_waiting_bindings(session: Session) -> Sequence[OutsideIdentity]:
    """List the bindings that await the office's approval; none without any provider."""
    if not list_providers():
        return ()
    return session.scalars(_select_bindings().filter_by(accepted_at=None)).all()


def list_log_entries(session: Session, action: str) -> Sequence[AuditEntry]:
    return session.scalars(select(AuditEntry).filter_by(action=action).order_by(AuditEntry.id)).all()
