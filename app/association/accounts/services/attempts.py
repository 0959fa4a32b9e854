"""A single-use attempt at an identity provider, from the redirect until the callback."""

import json
import secrets
from dataclasses import asdict, dataclass, field, replace
from datetime import timedelta

from cryptography.fernet import Fernet
from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from app.association.accounts.domain.external_identities import ATTEMPT_LIFE, ATTEMPTS_PER_NETWORK, AttemptPurpose
from app.association.accounts.domain.login_limits import hash_token
from app.association.accounts.models import OutsideAttempt
from app.association.accounts.services import quotas
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database import encryption

_KEPT = timedelta(days=1)  # until then, somebody who comes back late gets the typed text back


@dataclass(frozen=True, slots=True)
class Continuation:
    """The state to resume after returning from the provider. Stored encrypted."""

    target: str = ""  # a path
    fields: list[tuple[str, str]] | None = None  # the form to post there
    reference_field: str = ""  # the name of that form's field for the attempt's reference
    link_token: str = field(default="", repr=False)
    refusal: str = ""  # why the answer confirmed nothing, for that form to show


def _get_fernet() -> Fernet:
    return encryption.get_fernet(settings().secret_key, b"klubba: outside attempt, 1")


def encrypt(text: str) -> str:
    return _get_fernet().encrypt(text.encode()).decode()


def decrypt(stored: str) -> str:
    return _get_fernet().decrypt(stored.encode()).decode()


def begin_attempt(
    session: Session,
    *,
    reference: str,
    provider_id: str,
    purpose: AttemptPurpose,
    continuation: Continuation,
    network: str,
    user_id: int | None = None,
    bound_to: str = "",
    statement: str = "",
) -> OutsideAttempt:
    """Count against the network's rate limit, and store a new attempt at a provider."""
    quotas.spend(session, ATTEMPTS_PER_NETWORK, network)
    attempt = OutsideAttempt(
        reference_hash=hash_token(reference),
        provider=provider_id,
        purpose=purpose,
        user_id=user_id,
        bound_to=bound_to,
        statement=statement,
        salt=secrets.token_hex(32),
        verifier=secrets.token_urlsafe(48),
        continuation=encrypt(json.dumps(asdict(continuation))),
        created_at=clock.now(),
    )
    session.add(attempt)
    session.flush()
    return attempt


def find_attempt(session: Session, reference: str) -> OutsideAttempt | None:
    return session.scalar(select(OutsideAttempt).filter_by(reference_hash=hash_token(reference)))


def read_continuation(attempt: OutsideAttempt) -> Continuation:
    return Continuation(**json.loads(decrypt(attempt.continuation)))


def store_failure_reason(session: Session, attempt: OutsideAttempt, reason: str) -> None:
    """Save why an attempt failed, for its form to show, unless it is already used."""
    session.refresh(attempt, with_for_update=True)
    if attempt.used_at is None:
        continuation = replace(read_continuation(attempt), refusal=reason)
        attempt.continuation = encrypt(json.dumps(asdict(continuation)))


def refuse_expired(attempt: OutsideAttempt) -> None:
    if clock.now() - attempt.created_at > ATTEMPT_LIFE:
        raise DomainError("outside.attempt_expired")


def claim_attempt(session: Session, attempt: OutsideAttempt) -> None:
    """Claim the right to redeem the provider's code; only one concurrent request wins."""
    refuse_expired(attempt)
    claimed = session.scalar(
        update(OutsideAttempt)
        .filter_by(id=attempt.id, answered_at=None)
        .values(answered_at=clock.now())
        .returning(OutsideAttempt.id)
    )
    if claimed is None:
        raise DomainError("outside.attempt_used")


def consume_attempt(attempt: OutsideAttempt) -> None:
    """Mark the attempt as used, and erase its continuation, evidence and verifier."""
    attempt.used_at = clock.now()
    attempt.continuation = attempt.pending_evidence = attempt.verifier = ""


def delete_old_attempts(session: Session) -> None:
    """Remove old attempts, except those that confirmed a signature."""
    session.execute(
        delete(OutsideAttempt).where(
            OutsideAttempt.created_at < clock.now() - _KEPT, OutsideAttempt.evidence_id.is_(None)
        )
    )
