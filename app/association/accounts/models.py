"""Database models for people and their logins."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ColumnElement, ForeignKey, Index, exists, func, select, text
from sqlalchemy.ext.hybrid import hybrid_property
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.domain.demonstration import LOGINS_CREATED_AT
from app.association.accounts.domain.external_identities import AttemptPurpose
from app.association.accounts.domain.login_limits import Purpose
from app.association.accounts.domain.providers import ProviderKind
from app.kernel.database import holds, points
from app.kernel.database.counters import prevent_id_reuse
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays


class Person(Base):
    """Somebody whom the association deals with; most have no login."""

    __tablename__ = "person"
    __table_args__ = (CheckConstraint("family_name <> ''", name="has_name"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    given_name: Mapped[str] = mapped_column(info=holds.naming(holds.corrected("Förnamn på en person", personal=True)))
    family_name: Mapped[str] = mapped_column(
        info=holds.naming(holds.corrected("Efternamn på en person", personal=True))
    )
    sort_key: Mapped[str] = mapped_column(index=True, info=holds.PERSONAL)  # Swedish order, åäö last
    email: Mapped[str] = mapped_column(default="", info=holds.corrected("E-postadress till en person", personal=True))
    telephone: Mapped[str] = mapped_column(
        default="", info=holds.corrected("Telefonnummer till en person", personal=True)
    )
    # printed after the name: "rektor"
    title: Mapped[str] = mapped_column(default="", info=holds.naming(holds.typed("Titel på en person", personal=True)))
    # where the person works
    organisation: Mapped[str] = mapped_column(
        default="", info=holds.naming(holds.typed("Arbetsplats för en person", personal=True))
    )
    # Came in by sign-up or an applicant's invitation, so the office never chose the name.
    self_registered: Mapped[bool] = mapped_column(default=False)
    version_id: Mapped[int] = mapped_column()

    user: Mapped[User | None] = relationship(back_populates="person")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @hybrid_property
    def name(self) -> str:
        """Return the name as it is printed."""
        return f"{self.given_name} {self.family_name}".strip()

    @name.inplace.expression
    @classmethod
    def _name(cls) -> ColumnElement[str]:
        return func.trim(cls.given_name + " " + cls.family_name)


class User(Base):
    """A login; belongs to one person and is closed rather than removed."""

    __tablename__ = "user_account"
    __table_args__ = (CheckConstraint("email = lower(email)", name="email_lowercase"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), unique=True, info=points.OWN)
    # what one logs in with
    email: Mapped[str] = mapped_column(unique=True, info=holds.corrected("E-postadress för inloggning", personal=True))
    # argon2; None for the invited, and maybe with a binding
    password_hash: Mapped[str | None] = mapped_column(info=holds.PERSONAL)
    closed_at: Mapped[datetime | None]
    created_at: Mapped[datetime]

    person: Mapped[Person] = relationship(back_populates="user")
    identities: Mapped[list[OutsideIdentity]] = relationship(
        back_populates="user", order_by="OutsideIdentity.id", passive_deletes="all"
    )

    @classmethod
    def is_from_demonstration(cls) -> ColumnElement[bool]:
        """Build the SQL condition that a login came with the demonstration."""
        return cls.created_at == LOGINS_CREATED_AT

    @classmethod
    def is_first_from_demonstration(cls) -> ColumnElement[bool]:
        """Build the SQL condition that the database is the demonstration: its first login came with it."""
        first = select(cls.is_from_demonstration()).order_by(cls.id).limit(1)
        return first.scalar_subquery().is_(True)

    @property
    def bindings(self) -> list[OutsideIdentity]:
        """The outside identities that have not ended, also those that wait for the office."""
        return [identity for identity in self.identities if identity.ended_at is None]

    @property
    def bound_issuers(self) -> set[str]:
        """The issuers of the outside identities that are accepted and have not ended."""
        return {binding.issuer for binding in self.bindings if binding.accepted_at}

    @property
    def has_only_bindings(self) -> bool:
        """Whether the login has no password but an outside identity, even a pending one."""
        return self.password_hash is None and bool(self.bindings)

    @hybrid_property
    def is_activated(self) -> bool:
        """Whether there is a way in: a password or an outside identity."""
        return self.password_hash is not None or bool(self.bound_issuers)

    @is_activated.inplace.expression
    @classmethod
    def _is_activated(cls) -> ColumnElement[bool]:
        return cls.password_hash.is_not(None) | exists().where(
            OutsideIdentity.user_id == cls.id,
            OutsideIdentity.accepted_at.is_not(None),
            OutsideIdentity.ended_at.is_(None),
        ).correlate_except(OutsideIdentity)


class Invitation(Base):
    """A one-time link to choose a password; only the hash of its token is kept."""

    __tablename__ = "invitation"

    id: Mapped[int] = mapped_column(primary_key=True)
    user_id: Mapped[int] = mapped_column(ForeignKey("user_account.id"), index=True, info=points.OWN)
    token_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    created_at: Mapped[datetime]
    expires_at: Mapped[datetime]
    consumed_at: Mapped[datetime | None]  # set on POST only: mail scanners open links by GET

    user: Mapped[User] = relationship()


class EntryLink(Base):
    """The link in one e-mail to a person without a login; it creates one and leads to a page."""

    __tablename__ = "entry_link"

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True, info=points.OWN)
    # correcting a wrong address ends the links that went to it
    email: Mapped[str] = mapped_column(
        info=holds.kept("Adress som en länk skickades till", Stays.RECIPIENT, personal=True)
    )
    token_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    target: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # a path
    created_at: Mapped[datetime]
    expires_at: Mapped[datetime]

    person: Mapped[Person] = relationship()


class LoginSession(Base):
    """One signed-in browser; revoked at logout, at a new password, or by the person elsewhere."""

    __tablename__ = "login_session"
    __table_args__ = (enum_check("opened_with", ProviderKind),)

    id: Mapped[int] = mapped_column(primary_key=True)
    user_id: Mapped[int] = mapped_column(ForeignKey("user_account.id"), index=True, info=points.OWN)
    token_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    created_at: Mapped[datetime]
    last_seen_at: Mapped[datetime]
    revoked_at: Mapped[datetime | None]
    user_agent: Mapped[str] = mapped_column(info=holds.PERSONAL)
    # Opened without the second factor that the rules ask of the office: may only add one.
    limited: Mapped[bool] = mapped_column(default=False)
    opened_with: Mapped[ProviderKind | None]  # None: a password

    user: Mapped[User] = relationship()


class LoginAttempt(Base):
    """A failed try, kept for counting by key (address or account) within a window."""

    __tablename__ = "login_attempt"
    __table_args__ = (Index(None, "key", "at"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(info=holds.PERSONAL)
    at: Mapped[datetime]


class PendingLogin(Base):
    """A right password that waits for its second factor; it is no session."""

    __tablename__ = "pending_login"
    __table_args__ = (enum_check("opened_with", ProviderKind),)

    id: Mapped[int] = mapped_column(primary_key=True)
    user_id: Mapped[int] = mapped_column(ForeignKey("user_account.id"), index=True, info=points.OWN)
    token_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    created_at: Mapped[datetime]
    consumed_at: Mapped[datetime | None]
    opened_with: Mapped[ProviderKind | None]  # None: a password

    user: Mapped[User] = relationship()


class Totp(Base):
    """An authenticator app: its shared secret and the last accepted counter."""

    __tablename__ = "totp"
    __table_args__ = (CheckConstraint("last_counter >= 0", name="counts_from_zero"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    user_id: Mapped[int] = mapped_column(ForeignKey("user_account.id"), unique=True, info=points.OWN)
    secret: Mapped[str] = mapped_column(info=holds.PERSONAL)  # base32, encrypted with a key that comes from SECRET_KEY
    created_at: Mapped[datetime]
    confirmed_at: Mapped[datetime | None]  # when a first code showed that the app has the secret
    last_counter: Mapped[int] = mapped_column(default=0)  # a code is never accepted twice

    @property
    def is_published(self) -> bool:
        """Whether it came with the demonstration, so that everybody knows its secret."""
        return self.created_at == LOGINS_CREATED_AT


class Passkey(Base):
    """A passkey or security key: what it signs is checked with its public key."""

    __tablename__ = "passkey"
    __table_args__ = (CheckConstraint("name <> ''", name="has_name"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    user_id: Mapped[int] = mapped_column(ForeignKey("user_account.id"), index=True, info=points.OWN)
    credential_id: Mapped[str] = mapped_column(unique=True, info=holds.PERSONAL)  # base64url
    public_key: Mapped[str] = mapped_column(info=holds.PERSONAL)  # COSE, base64url
    sign_count: Mapped[int]
    # the person's own word for it: "Telefonen"
    name: Mapped[str] = mapped_column(info=holds.typed("Namn på en passnyckel", personal=True))
    created_at: Mapped[datetime]
    last_used_at: Mapped[datetime | None]


class PasskeyChallenge(Base):
    """What a passkey was asked to sign: once, for one purpose, about one document at most."""

    __tablename__ = "passkey_challenge"
    __table_args__ = (
        enum_check("purpose", Purpose),
        CheckConstraint("(purpose = 'sign') = (length(bound_to) = 64)", name="signing_is_about_bytes"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    user_id: Mapped[int] = mapped_column(ForeignKey("user_account.id"), index=True, info=points.OWN)
    purpose: Mapped[Purpose]
    bound_to: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # SHA-256 in hex of what is signed; empty when nothing is
    nonce: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # hex
    challenge: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)  # base64url of SHA-256(nonce + bound_to)
    created_at: Mapped[datetime]
    used_at: Mapped[datetime | None]


class RecoveryCode(Base):
    """A printed code for when the telephone is lost; valid for one login, never for signing."""

    __tablename__ = "recovery_code"
    __table_args__ = (Index(None, "user_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    user_id: Mapped[int] = mapped_column(ForeignKey("user_account.id"), info=points.OWN)
    code_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)
    created_at: Mapped[datetime]
    used_at: Mapped[datetime | None]


class OutsideIdentity(Base):
    """An e-ID or an employer's account that is, or was, bound to a login."""

    __tablename__ = "outside_identity"
    __table_args__ = (
        enum_check("kind", ProviderKind),
        enum_check("origin", AttemptPurpose),
        Index(
            None,
            "issuer",
            "subject",
            unique=True,
            sqlite_where=text("ended_at IS NULL"),
            postgresql_where=text("ended_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    user_id: Mapped[int] = mapped_column(ForeignKey("user_account.id"), index=True, info=points.OWN)
    kind: Mapped[ProviderKind]
    # as it was, since the provider may be taken out of the settings
    provider_name: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    issuer: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    subject: Mapped[str] = mapped_column(info=holds.PERSONAL)
    name: Mapped[str] = mapped_column(info=holds.PERSONAL)  # as the provider gave it
    origin: Mapped[AttemptPurpose]
    created_at: Mapped[datetime]
    accepted_at: Mapped[datetime | None]  # None while the office has the names to compare
    ended_at: Mapped[datetime | None]

    user: Mapped[User] = relationship(back_populates="identities")


class OutsideAttempt(Base):
    """A single-use redirect to an identity provider, for one purpose and at most one document."""

    __tablename__ = "outside_attempt"
    __table_args__ = (
        enum_check("purpose", AttemptPurpose),
        CheckConstraint("(purpose = 'sign') = (length(bound_to) = 64)", name="signing_is_about_bytes"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    reference_hash: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)  # of ``state`` and a browser's secret
    provider: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    purpose: Mapped[AttemptPurpose]
    user_id: Mapped[int | None] = mapped_column(ForeignKey("user_account.id"), index=True, info=points.OWN)
    bound_to: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # SHA-256 in hex of what is signed; empty when nothing is
    # what the signer is asked to confirm
    statement: Mapped[str] = mapped_column(info=holds.typed("Text som visades vid en legitimering", personal=True))
    salt: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # hex; the nonce is SHA-256(salt + bound_to)
    verifier: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # PKCE
    continuation: Mapped[str] = mapped_column(info=holds.PERSONAL)  # encrypted; emptied when the attempt is used
    pending_evidence: Mapped[str] = mapped_column(default="", info=holds.PERSONAL)  # the same, from answer to signature
    evidence_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"), index=True)
    created_at: Mapped[datetime]
    answered_at: Mapped[datetime | None]
    used_at: Mapped[datetime | None]


prevent_id_reuse(Person, User)
