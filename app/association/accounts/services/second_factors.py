"""Adding and removing one's own second factors, and the office's reset of them."""

from dataclasses import dataclass

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from app.association.accounts import notifications, queries
from app.association.accounts.domain.login_limits import Purpose
from app.association.accounts.domain.second_factors import build_otpauth_uri, format_in_groups, normalize_code
from app.association.accounts.models import LoginSession, Passkey, RecoveryCode, Totp
from app.association.accounts.services import authentication, identities, passkeys, sessions
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db


@dataclass(frozen=True, slots=True)
class AppKey:
    """A secret in the three forms that an authenticator app takes."""

    picture: str
    address: str
    secret: str


def build_app_key(session: Session, secret: str, email: str) -> AppKey:
    import segno  # noqa: PLC0415 -- only here, and it takes memory

    uri = build_otpauth_uri(secret, issuer=queries.get_sender_name(session), email=email)
    qr_code = segno.make(uri, error="l").svg_data_uri(scale=5, border=3, light="#fff")
    return AppKey(qr_code, uri, format_in_groups(secret))


def begin_totp(session: Session, *, actor: Actor, password: str) -> None:
    """Check the password and create an authenticator secret, active once confirmed.

    Raises:
        DomainError: ``accounts.totp_exists``, or the password is wrong.
    """
    user = authentication.confirm_password(session, actor=actor, password=password)
    factors = queries.load_second_factors(session, user.id)
    if factors.app_ready:
        raise DomainError("accounts.totp_exists")
    _store_secret(session, user.id, authentication.generate_secret())


def _store_secret(session: Session, user_id: int, secret: str) -> None:
    """Replace the user's authenticator app with a new, unconfirmed secret."""
    session.execute(delete(Totp).where(Totp.user_id == user_id))
    session.add(Totp(user_id=user_id, secret=authentication.encrypt_secret(secret), created_at=clock.now()))
    session.flush()


def _get_unconfirmed_totp(session: Session, actor: Actor) -> Totp:
    factors = queries.load_second_factors(session, actor.user_id)
    return db.or_404(None if factors.app_ready else factors.totp)


def get_unconfirmed_secret(session: Session, *, actor: Actor) -> str:
    """Return the base32 secret that awaits its first code; raises NotFound if none does."""
    return authentication.decrypt_secret(_get_unconfirmed_totp(session, actor).secret)


def confirm_totp(session: Session, *, actor: Actor, code: str) -> list[str]:
    """Activate the authenticator app with its first code; return new recovery codes.

    The list is empty when there are recovery codes already.

    Raises:
        DomainError: on ``code``, when it is not what the app shows.
    """
    totp = _get_unconfirmed_totp(session, actor)
    authentication.use_app_code(session, totp, normalize_code(code))
    totp.confirmed_at = clock.now()
    _record_own_action(session, actor, "add_totp", "lade till en autentiseringsapp för tvåstegsinloggning")
    return _finish_enrolment(session, actor)


def enrol_and_confirm(
    session: Session, *, actor: Actor, secret: str, code: str, password: str | None
) -> tuple[str, list[str]]:
    """Add a first authenticator app, and let its first code confirm a signature too.

    ``password`` is None when the caller has checked that the login is fresh. Returns the
    signature's assurance and the new recovery codes.

    Raises:
        DomainError: ``accounts.has_second_factor``; the password or the code is wrong.
    """
    if queries.has_second_factor(session, actor.user_id):
        raise DomainError("accounts.has_second_factor")
    if password is not None:
        authentication.confirm_password(session, actor=actor, password=password)
    _store_secret(session, actor.user_id, secret)
    codes = confirm_totp(session, actor=actor, code=code)
    method = "login_totp" if password is None else "password_totp"
    return authentication.build_assurance(session, queries.get_user(session, actor.user_id), method), codes


def add_passkey(session: Session, *, actor: Actor, password: str, name: str, credential: str) -> list[str]:
    """Register a passkey; return new recovery codes if the user had none.

    Raises:
        DomainError: the password is wrong, or what :func:`passkeys.register_passkey` raises.
    """
    authentication.confirm_password(session, actor=actor, password=password)
    passkey = passkeys.register_passkey(session, actor=actor, name=name, credential=credential)
    _record_own_action(session, actor, "add_passkey", f"lade till passnyckeln {passkey.name}")
    return _finish_enrolment(session, actor)


def _finish_enrolment(session: Session, actor: Actor) -> list[str]:
    """Lift the limit on the user's sessions, and create recovery codes if none are left."""
    session.execute(
        update(LoginSession).where(LoginSession.user_id == actor.user_id, LoginSession.limited).values(limited=False)
    )
    unused_code_count = queries.load_second_factors(session, actor.user_id).recovery_codes
    return [] if unused_code_count else authentication.create_recovery_codes(session, actor.user_id)


def _reauthenticate(session: Session, actor: Actor, *, password: str, code: str = "", assertion: str = "") -> int:
    """Check the password and a second factor or recovery code; return the user id."""
    user = authentication.confirm_password(session, actor=actor, password=password)
    authentication.verify_second_factor(session, user, code, assertion, purpose=Purpose.MANAGE)
    return user.id


def remove_totp(session: Session, /, *, actor: Actor, **credentials: str) -> None:
    """Remove one's authenticator app; recovery codes go with the last factor.

    ``credentials`` is ``FactorForm.credentials``: the password, and a code or a passkey assertion.

    Raises:
        DomainError: the password, the code or the passkey's answer is wrong.
    """
    user_id = _reauthenticate(session, actor, **credentials)
    session.execute(delete(Totp).where(Totp.user_id == user_id))
    _record_own_action(session, actor, "remove_totp", "tog bort sin autentiseringsapp")
    _delete_orphaned_recovery_codes(session, user_id)


def remove_passkey(session: Session, /, *, actor: Actor, passkey_id: int, **credentials: str) -> None:
    """Remove one of the actor's passkeys; ``credentials`` as in :func:`remove_totp`.

    Raises:
        NotFound: it is nobody's, or somebody else's.
        DomainError: the password, the code or the passkey's answer is wrong.
    """
    passkey = get_own_passkey(session, actor, passkey_id)
    user_id = _reauthenticate(session, actor, **credentials)
    _record_own_action(session, actor, "remove_passkey", f"tog bort passnyckeln {passkey.name}")
    session.delete(passkey)
    session.flush()
    _delete_orphaned_recovery_codes(session, user_id)


def get_own_passkey(session: Session, actor: Actor, passkey_id: int) -> Passkey:
    """Return one of one's own passkeys; raises NotFound."""
    passkey = session.get(Passkey, passkey_id)
    if passkey is None or passkey.user_id != actor.user_id:
        raise NotFound
    return passkey


def _delete_orphaned_recovery_codes(session: Session, user_id: int) -> None:
    """Delete the user's recovery codes if no second factor remains."""
    session.expire_all()
    if not queries.load_second_factors(session, user_id).enrolled:
        session.execute(delete(RecoveryCode).where(RecoveryCode.user_id == user_id))


def renew_recovery_codes(session: Session, /, *, actor: Actor, **credentials: str) -> list[str]:
    """Replace the recovery codes with new ones; ``credentials`` as in :func:`remove_totp`.

    Raises:
        DomainError: the password, the code or the passkey's answer is wrong.
    """
    user_id = _reauthenticate(session, actor, **credentials)
    _record_own_action(session, actor, "renew_recovery_codes", "skapade nya reservkoder")
    return authentication.create_recovery_codes(session, user_id)


def reset_second_factor(session: Session, *, actor: Actor | None, person_id: int) -> None:
    """Remove a person's second factors and bindings, end their sessions, and e-mail them.

    The office does this after meeting the person. ``actor`` is None at the command line.

    Raises:
        DomainError: ``accounts.no_login`` when there is no login; ``accounts.cannot_reset_own``;
            ``accounts.nothing_to_reset``.
    """
    person = queries.get_person_entity(session, person_id)
    user = person.user
    if user is None:
        raise DomainError("accounts.no_login")
    if actor is not None and user.id == actor.user_id:
        raise DomainError("accounts.cannot_reset_own")
    factors = queries.load_second_factors(session, user.id)
    if factors.totp is None and not factors.passkeys and not user.bindings:
        raise DomainError("accounts.nothing_to_reset")
    for model in (Totp, Passkey, RecoveryCode):
        session.execute(delete(model).where(model.user_id == user.id))
    sessions.revoke_all_sessions(session, user.id)
    identities.unbind_all(session, actor, user)
    actor_name = actor.name if actor else "Den som sköter servern"
    if user.password_hash is not None or not user.identities:  # it says to use the password
        notifications.queue_factors_reset(session, user, by=actor_name)
    sentence = f"återställde tvåstegsinloggningen för {person.name}"
    sessions.record_audit(session, actor, person, "reset_second_factor", sentence)


def _record_own_action(session: Session, actor: Actor, action: str, sentence: str) -> None:
    sessions.record_audit(session, actor, queries.get_user(session, actor.user_id), action, sentence)
