"""An authenticator app for tests: people enrolled without pages, and the code of the moment."""

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.models import Totp, User
from app.association.accounts.services.authentication import compute_totp_code, decrypt_secret, encrypt_secret
from app.kernel.core import clock

SECRET = "KLUBBAPROVETKLUBBAPROVETKLUBBA22"


def enrol(session: Session, user: User | int, secret: str = SECRET) -> Totp:
    """Give a login an authenticator app that has shown a first code, unless it has one."""
    user_id = user if isinstance(user, int) else user.id
    totp = session.scalar(select(Totp).where(Totp.user_id == user_id))
    if totp is None:
        now = clock.now()
        totp = Totp(user_id=user_id, secret=encrypt_secret(secret), created_at=now, confirmed_at=now)
        session.add(totp)
        session.flush()
    return totp


def code_for(session: Session, user: User | int) -> str:
    """Return a code that is accepted now, also when one was just used; enrols when needed."""
    totp = enrol(session, user)
    totp.last_counter = 0
    session.flush()
    return compute_totp_code(decrypt_secret(totp.secret), compute_totp_counter(clock.now()))


def build_signing_credentials(session: Session, user: User | int, password: str) -> dict[str, str]:
    """Return password and code, as a signing form sends them."""
    return {"password": password, "code": code_for(session, user)}
