"""Authentication: passwords, one-time codes, and strong reauthentication for signing.

How a signature is confirmed, for any package that asks for one:

1. The page shows ``strong_fields`` of ``templates/components/strong.html`` in its form, which is a
   ``ReauthForm``; ``bound_to`` is the SHA-256 in hex of the bytes that are signed.
2. Its view calls :func:`confirm_strongly` in the same transaction as what is signed, with
   ``form.credentials`` and the same ``bound_to``; what it returns is the assurance that is kept.
"""

import base64
import secrets
from collections.abc import Iterator, Mapping
from datetime import date
from hmac import compare_digest

from argon2 import PasswordHasher
from argon2.exceptions import InvalidHashError, VerificationError
from cryptography.fernet import Fernet, InvalidToken
from cryptography.hazmat.primitives.hashes import SHA1
from cryptography.hazmat.primitives.twofactor.totp import TOTP
from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain import login_limits, passwords, second_factors
from app.association.accounts.domain.demonstration import PUBLISHED_PASSWORD
from app.association.accounts.models import LoginAttempt, Person, RecoveryCode, Totp, User
from app.association.accounts.services import allocator, confirmations, passkeys
from app.config import COMMAND
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database import db, encryption
from app.kernel.health import conditions
from app.kernel.health.checks import read_only_session

# OWASP's second choice: strong enough, and four logins at once stay under a worker's memory.
hasher = PasswordHasher(time_cost=2, memory_cost=19 * 1024, parallelism=1)
allocator.release_freed_blocks(16 * 1024 * 1024)  # less than one hash takes
# A hash that matches no user, so that an unknown address takes as long as a known one.
_DUMMY_HASH = hasher.hash("ingen har det här lösenordet")


def is_barred(password: str) -> bool:
    """In production, nobody logs in with the demonstration's password or chooses it, whatever the account."""
    return password == PUBLISHED_PASSWORD and settings().production


def hash_new_password(password: str, person: Person, email: str) -> str:
    """Return the hash of a password that somebody chooses; raises DomainError when it is weak."""
    if is_barred(password):
        raise DomainError("accounts.password_published", field="password")
    own_words = (person.given_name, person.family_name, email)
    if weakness := passwords.find_password_weakness(password, own_words):
        raise DomainError(weakness, field="password")
    return hasher.hash(password)


def verify_password(user: User | None, password: str) -> bool:
    """Check a password against an open login, taking the same time when there is none."""
    stored = user.password_hash if user and user.closed_at is None else None
    try:
        hasher.verify(stored or _DUMMY_HASH, password)
    except VerificationError, InvalidHashError:
        return False
    return stored is not None


def rehash_if_needed(user: User, password: str) -> None:
    """Rehash the password if the hashing parameters have been strengthened."""
    if user.password_hash and hasher.check_needs_rehash(user.password_hash):
        user.password_hash = hasher.hash(password)


def build_login_limits(
    email: str, address: str, user: User | None, browser: login_limits.KnownBrowser | None
) -> dict[str, int]:
    """Map each rate-limit key of a login attempt to its allowed number of failures.

    A browser that the user has logged in with is counted separately, so that guesses from elsewhere
    cannot lock it out.
    """
    if user is not None and browser is not None and user.id in browser.users:
        return {f"browser:{browser.name}:{user.id}": login_limits.FAILURES_PER_ACCOUNT}
    return {
        f"account:{email}": login_limits.FAILURES_PER_ACCOUNT,
        f"address:{address}": login_limits.FAILURES_PER_ADDRESS,
    }


def build_user_limits(user: User, step: str) -> dict[str, int]:
    """Return the failure limit for a step that follows a correct password or a login."""
    return {f"{step}:{user.id}": login_limits.FAILURES_PER_ACCOUNT}


def clear_failures(session: Session, limits: Mapping[str, int]) -> None:
    """Clear the failures after a success, except those of the shared network address."""
    keys = [key for key in limits if not key.startswith("address:")]
    session.execute(delete(LoginAttempt).where(LoginAttempt.key.in_(keys)))


def clear_password_failures(session: Session, user: User) -> None:
    """Forget the wrong guesses at a password that has been replaced, in every browser."""
    is_own = (LoginAttempt.key == f"account:{user.email}") | LoginAttempt.key.like(f"browser:%:{user.id}")
    session.execute(delete(LoginAttempt).where(is_own))


def require_below_failure_limit(session: Session, limits: Mapping[str, int]) -> None:
    """Raise if any key has too many failures; the error says when to try again."""
    since = clock.now() - login_limits.FAILURE_WINDOW
    for key, limit in limits.items():
        failure_times = queries.list_failure_times(session, key, since=since)
        if len(failure_times) >= limit:
            until = (failure_times[limit - 1] + login_limits.FAILURE_WINDOW).astimezone(clock.STOCKHOLM)
            raise DomainError("accounts.too_many_failures", until=until.strftime("%H.%M"))


def record_failure(session: Session, limits: Mapping[str, int]) -> None:
    """Record a failed attempt, even if the transaction is rolled back."""
    at = clock.now()

    def add_attempts(target_session: Session) -> None:
        target_session.add_all(LoginAttempt(key=key, at=at) for key in limits)

    def add_after_rollback() -> None:
        with db.new_transaction() as new_session:
            add_attempts(new_session)

    add_attempts(session)
    db.after_rollback(session, add_after_rollback)


_ENCRYPTION_CONTEXT = b"klubba: second factor, 1"


def _get_fernet() -> Fernet:
    return encryption.get_fernet(settings().secret_key, _ENCRYPTION_CONTEXT)


def encrypt_secret(text: str) -> str:
    """Encrypt a TOTP secret for the database."""
    return _get_fernet().encrypt(text.encode()).decode()


def decrypt_secret(stored: str) -> str:
    """Decrypt a stored TOTP secret.

    Raises:
        DomainError: ``accounts.factor_unreadable`` when SECRET_KEY is another than when it was
            stored: the secret is gone, and its owner has to add the authenticator app anew.
    """
    try:
        return _get_fernet().decrypt(stored.encode()).decode()
    except InvalidToken:
        raise DomainError("accounts.factor_unreadable") from None


_SECRET_BYTES = 20  # bytes, as RFC 4226 recommends for SHA-1
# No 0 and o, 1 and l and i: the codes are read from paper.
_RECOVERY_ALPHABET = "abcdefghjkmnpqrstuvwxyz23456789"
_RECOVERY_LENGTH = 12  # letters of 31: 59 bits


def generate_secret() -> str:
    """Return a fresh secret in base32, as authenticator apps want it."""
    return base64.b32encode(secrets.token_bytes(_SECRET_BYTES)).decode()


def compute_totp_code(secret: str, counter: int) -> str:
    """Return the six digits that an app with the secret shows at a step of half a minute."""
    # Authenticator apps know no other hash; the code's strength does not rest on collisions.
    totp = TOTP(base64.b32decode(secret), second_factors.CODE_DIGITS, SHA1(), second_factors.CODE_STEP)  # noqa: S303
    return totp.generate(counter * second_factors.CODE_STEP).decode()


def use_app_code(session: Session, totp: Totp, code: str) -> None:
    """Accept an authenticator app's code, once; it may be one step early or late.

    Raises:
        DomainError: on ``code``: ``accounts.wrong_code`` or ``accounts.code_used``.
    """
    secret, current_step = decrypt_secret(totp.secret), second_factors.compute_totp_counter(clock.now())
    steps = range(current_step - second_factors.CODE_DRIFT, current_step + second_factors.CODE_DRIFT + 1)
    matching_steps = [step for step in steps if compare_digest(compute_totp_code(secret, step), code)]
    if not matching_steps:
        if totp.is_published and settings().is_trial:
            raise DomainError("accounts.wrong_demonstration_code", field="code")
        raise DomainError("accounts.wrong_code", field="code")
    # Two requests with one code: the database lets one of them change the row.
    updated_id = session.scalar(
        update(Totp)
        .where(Totp.id == totp.id, Totp.last_counter < matching_steps[-1])
        .values(last_counter=matching_steps[-1])
        .returning(Totp.id)
    )
    if updated_id is None:
        raise DomainError("accounts.code_used", field="code")


def create_recovery_codes(session: Session, user_id: int) -> list[str]:
    """Replace the user's recovery codes with ten new ones, and return them in plain text."""
    session.execute(delete(RecoveryCode).where(RecoveryCode.user_id == user_id))
    codes = [
        "".join(secrets.choice(_RECOVERY_ALPHABET) for _ in range(_RECOVERY_LENGTH))
        for _ in range(second_factors.RECOVERY_CODES)
    ]
    now = clock.now()
    session.add_all(
        RecoveryCode(user_id=user_id, code_hash=login_limits.hash_token(code), created_at=now) for code in codes
    )
    session.flush()
    return [second_factors.format_in_groups(code, separator="-") for code in codes]


def use_recovery_code(session: Session, user_id: int, code: str) -> bool:
    """Use up one of a login's recovery codes; False when it is not one of them."""
    used = session.scalar(
        update(RecoveryCode)
        .where(
            RecoveryCode.user_id == user_id,
            RecoveryCode.code_hash == login_limits.hash_token(second_factors.normalize_code(code)),
            RecoveryCode.used_at.is_(None),
        )
        .values(used_at=clock.now())
        .returning(RecoveryCode.id)
    )
    return used is not None


_GUESSES = {"accounts.wrong_code", "accounts.wrong_demonstration_code", "accounts.wrong_passkey"}


def confirm_password(session: Session, *, actor: Actor, password: str, field: str = "password") -> User:
    """Check the actor's password under a failure limit, and return their user.

    Raises:
        DomainError: ``accounts.wrong_password`` on the field;
            ``accounts.too_many_failures`` after five wrong ones in a quarter of an hour.
    """
    user = queries.get_user(session, actor.user_id)
    if user.password_hash is None and user.identities:
        raise DomainError("outside.no_password", field=field)
    limits = build_user_limits(user, "signed-in")
    require_below_failure_limit(session, limits)
    if not verify_password(user, password):
        record_failure(session, limits)
        raise DomainError("accounts.wrong_password", field=field)
    return user


def confirm_strongly(
    session: Session,
    *,
    actor: Actor,
    password: str,
    code: str = "",
    assertion: str = "",
    eid_choice: str = "",
    eid_reference: str = "",
    bound_to: str = "",
    statement: str = "Jag bekräftar handlingen",
) -> str:
    """Reauthenticate the actor with two factors or an e-ID, and return the assurance.

    ``code`` is of an authenticator app; ``assertion`` is the JSON that a passkey answered to
    :func:`begin_assertion` with ``Purpose.SIGN`` and the same ``bound_to``, the SHA-256 in hex of
    what is signed; it goes before ``code``. A recovery code signs nothing. Returns
    "password_totp" or "password_passkey", and after it what others have done to the login of late:
    :func:`describe_assurance` tells it.

    An e-ID takes the place of both, in two requests. The first has ``eid_choice``, and sends the
    signer away to confirm ``statement``. The second has ``eid_reference``, and returns "eid".
    The statement goes to the provider and is kept for good, so it holds no free text.

    Raises:
        ConfirmationNeeded: for the application's handler; nobody else catches it.
        DomainError: ``accounts.no_second_factor`` when none has been added; what
            :func:`confirm_password` raises; on ``code`` ``accounts.code_missing``,
            ``accounts.wrong_code``, ``accounts.code_used`` or ``accounts.recovery_only_login``;
            ``accounts.wrong_passkey`` or ``accounts.passkey_lapsed``. Wrong ones are counted with
            the wrong passwords.
    """
    if eid_choice:
        confirmations.request_confirmation(session, actor, eid_choice, bound_to, statement)
    if eid_reference:
        confirmations.consume_confirmation(session, actor, eid_reference, bound_to)
        return build_assurance(session, queries.get_user(session, actor.user_id), "eid")
    if not queries.has_second_factor(session, actor.user_id):
        raise DomainError("accounts.no_second_factor")
    user = confirm_password(session, actor=actor, password=password)
    if len(second_factors.normalize_code(code)) == _RECOVERY_LENGTH and not assertion:
        raise DomainError("accounts.recovery_only_login", field="code")
    method = verify_second_factor(session, user, code, assertion, bound_to=bound_to)
    return build_assurance(session, user, f"password_{method}")


def build_assurance(session: Session, user: User, method: str) -> str:
    """Return the method's name, followed by others' recent interventions in the login."""
    return second_factors.build_assurance(
        method,
        _list_recent_interventions(session, user, second_factors.INTERVENTION_ACTIONS),
        by_password=method != "eid",
    )


def append_interventions(session: Session, actor: Actor, sentence: str) -> str:
    """Append to an audit log sentence what others recently did to the actor's login."""
    user = queries.get_user(session, actor.user_id)
    interventions = _list_recent_interventions(session, user, second_factors.INTERVENTION_OR_INVITE_ACTIONS)
    return second_factors.build_assurance(sentence, interventions, by_password=not user.has_only_bindings)


def _list_recent_interventions(session: Session, user: User, actions: tuple[str, ...]) -> list[tuple[str, date, str]]:
    entries = queries.list_interventions(
        session, user, actions, since=clock.now() - second_factors.INTERVENTION_NOTICE_PERIOD
    )
    return [(entry.action, clock.local_date(entry.at), entry.actor_name) for entry in entries]


def verify_second_factor(
    session: Session,
    user: User,
    code: str = "",
    assertion: str = "",
    *,
    purpose: login_limits.Purpose = login_limits.Purpose.SIGN,
    bound_to: str = "",
) -> str:
    """Verify a passkey assertion or a code, record failures, and return the method used.

    Returns "passkey", "totp" or "recovery"; the last never when the purpose is to sign.
    """
    limits = build_user_limits(user, "second-step" if purpose is login_limits.Purpose.LOGIN else "signed-in")
    require_below_failure_limit(session, limits)
    try:
        if assertion:
            passkeys.check_assertion(session, user, assertion, purpose=purpose, bound_to=bound_to)
            return "passkey"
        return _verify_code(session, user, second_factors.normalize_code(code), purpose)
    except DomainError as error:
        if error.code in _GUESSES:
            record_failure(session, limits)
        raise


def _verify_code(session: Session, user: User, code: str, purpose: login_limits.Purpose) -> str:
    """Use up an app code, or a recovery code unless signing; return the method's name."""
    if not code:
        raise DomainError("accounts.code_missing", field="code")
    factors = queries.load_second_factors(session, user.id)
    if second_factors.is_app_code(code) and factors.totp is not None and factors.app_ready:
        use_app_code(session, factors.totp, code)
        return "totp"
    if purpose is not login_limits.Purpose.SIGN and use_recovery_code(session, user.id, code):
        return "recovery"
    raise DomainError("accounts.wrong_code", field="code")


PART = "Kodappar"  # a value in `check --json` and the metrics, so it keeps its wording
_ADVICE = (
    "Sätt tillbaka den förra SECRET_KEY, eller filen secret i KLUBBA_HOME, och starta om. Är den "
    "borta: återställ tvåstegsinloggningen för var och en under Förbundet, Personer, eller med "
    f"{COMMAND} accounts reset-second-factor E-POST."
)


@conditions.component(PART)
def check_authenticator_apps() -> Iterator[conditions.CheckResult]:
    """Report the open logins' TOTP secrets that a changed SECRET_KEY has made unreadable."""
    with read_only_session() as session:
        statement = select(Totp.secret).join(User, User.id == Totp.user_id)
        secrets = session.scalars(statement.where(Totp.confirmed_at.is_not(None), User.closed_at.is_(None))).all()
    unreadable_count = sum(not _can_decrypt(secret) for secret in secrets)
    if not unreadable_count:
        yield conditions.CheckResult(PART, conditions.HealthState.OK, "Koderna kan kontrolleras.")
        return
    # If any secret is readable, somebody has re-added their app and knows that the key is gone.
    state = conditions.HealthState.STOPPED if unreadable_count == len(secrets) else conditions.HealthState.WARNING
    message = (
        f"{unreadable_count} av {len(secrets)} autentiseringsappar kan inte kontrolleras, "
        "eftersom SECRET_KEY "
        "har bytts. De som har dem kan inte underteckna."
    )
    yield conditions.CheckResult(PART, state, message, _ADVICE)


def _can_decrypt(stored: str) -> bool:
    try:
        decrypt_secret(stored)
    except DomainError:
        return False
    return True
