"""Passkey challenges, registration and verification.

A challenge is stored in the database, is used once within five minutes, and is bound to one person
and one purpose. When signing it is the SHA-256 of a nonce and the document's own SHA-256, so that
an assertion for one document is of no use for another (rule ATT).

webauthn is imported where it is used, to save memory in workers that never see a passkey.
"""

import json
import secrets
from collections.abc import Callable
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain.login_limits import CHALLENGE_LIFE, Purpose
from app.association.accounts.domain.second_factors import compute_challenge
from app.association.accounts.models import Passkey, PasskeyChallenge, User
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings

if TYPE_CHECKING:
    from webauthn.helpers.structs import PublicKeyCredentialDescriptor


_NONCE = 32  # bytes
_NAME = 60  # characters
_SITE = "Klubba"


def _get_relying_party() -> tuple[str, str]:
    """Return the relying party's id and origin: the host and the address of KLUBBA_URL."""
    parts = urlsplit(settings().base_url)
    return parts.hostname or "", f"{parts.scheme}://{parts.netloc}"


def _create_challenge(session: Session, user_id: int, purpose: Purpose, bound_to: str) -> bytes:
    from webauthn.helpers import bytes_to_base64url  # noqa: PLC0415 -- see the module

    nonce = secrets.token_bytes(_NONCE)
    challenge = compute_challenge(nonce, bound_to)
    session.add(
        PasskeyChallenge(
            user_id=user_id,
            purpose=purpose,
            bound_to=bound_to,
            nonce=nonce.hex(),
            challenge=bytes_to_base64url(challenge),
            created_at=clock.now(),
        )
    )
    session.flush()
    return challenge


def _build_descriptors(passkeys: list[Passkey]) -> list[PublicKeyCredentialDescriptor]:
    from webauthn import base64url_to_bytes  # noqa: PLC0415 -- see the module
    from webauthn.helpers.structs import PublicKeyCredentialDescriptor  # noqa: PLC0415

    return [PublicKeyCredentialDescriptor(id=base64url_to_bytes(passkey.credential_id)) for passkey in passkeys]


def begin_assertion(session: Session, user_id: int, purpose: Purpose, bound_to: str = "") -> str:
    """Create a challenge and return the JSON options for ``navigator.credentials.get``.

    ``bound_to`` is the SHA-256 in hex of the bytes that are signed, when the purpose is
    ``Purpose.SIGN``, and the answer goes to :func:`confirm_strongly` with the same ``bound_to``.

    Raises:
        DomainError: ``accounts.no_second_factor`` when the person has no passkey.
    """
    from webauthn import generate_authentication_options, options_to_json  # noqa: PLC0415

    passkeys = list(queries.load_second_factors(session, user_id).passkeys)
    if not passkeys:
        raise DomainError("accounts.no_second_factor")
    options = generate_authentication_options(
        rp_id=_get_relying_party()[0],
        challenge=_create_challenge(session, user_id, purpose, bound_to),
        allow_credentials=_build_descriptors(passkeys),
    )
    return options_to_json(options)


def check_assertion(session: Session, user: User, assertion: str, *, purpose: Purpose, bound_to: str = "") -> None:
    """Verify that one of the user's passkeys signed the challenge, and record the use.

    Raises:
        DomainError: ``accounts.wrong_passkey`` or ``accounts.passkey_lapsed``.
    """
    from webauthn import base64url_to_bytes, verify_authentication_response  # noqa: PLC0415

    credential = _parse_credential(assertion)
    passkey = session.scalar(
        select(Passkey)
        .where(Passkey.user_id == user.id, Passkey.credential_id == str(credential.get("id")))
        .with_for_update()
    )
    if passkey is None:
        raise DomainError("accounts.wrong_passkey")
    verified = _verify_response(
        verify_authentication_response,
        credential,
        _consume_challenge(session, user.id, credential, purpose, bound_to),
        credential_public_key=base64url_to_bytes(passkey.public_key),
        credential_current_sign_count=passkey.sign_count,
    )
    passkey.sign_count = verified.new_sign_count
    passkey.last_used_at = clock.now()


def _verify_response[V](verify: Callable[..., V], credential: dict[str, Any], challenge: bytes, **options: Any) -> V:
    """Run a webauthn verifier against our challenge, host and origin."""
    from webauthn.helpers.exceptions import WebAuthnException  # noqa: PLC0415 -- see the module

    host, origin = _get_relying_party()
    expected = {"expected_challenge": challenge, "expected_rp_id": host, "expected_origin": origin}
    try:
        return verify(credential=credential, **expected, **options)
    except WebAuthnException, ValueError:
        raise DomainError("accounts.wrong_passkey") from None


def _parse_credential(text: str) -> dict[str, Any]:
    try:
        credential = json.loads(text)
    except ValueError:
        credential = None
    if not isinstance(credential, dict):
        raise DomainError("accounts.wrong_passkey")
    return credential


def _read_challenge(credential: dict[str, Any]) -> str:
    """Return the base64url challenge named in a credential's client data."""
    from webauthn import base64url_to_bytes  # noqa: PLC0415 -- see the module

    try:
        client_data = json.loads(base64url_to_bytes(credential["response"]["clientDataJSON"]))
        return str(client_data["challenge"])
    except ValueError, KeyError, TypeError:
        raise DomainError("accounts.wrong_passkey") from None


def _consume_challenge(
    session: Session, user_id: int, credential: dict[str, Any], purpose: Purpose, bound_to: str
) -> bytes:
    """Consume the matching stored challenge and return the bytes that must be signed."""
    now = clock.now()
    nonce = session.scalar(
        update(PasskeyChallenge)
        .where(
            PasskeyChallenge.challenge == _read_challenge(credential),
            PasskeyChallenge.user_id == user_id,
            PasskeyChallenge.purpose == purpose,
            PasskeyChallenge.bound_to == bound_to,
            PasskeyChallenge.created_at > now - CHALLENGE_LIFE,
            PasskeyChallenge.used_at.is_(None),
        )
        .values(used_at=now)
        .returning(PasskeyChallenge.nonce)
    )
    if nonce is None:
        raise DomainError("accounts.passkey_lapsed")
    return compute_challenge(bytes.fromhex(nonce), bound_to)


def begin_registration(session: Session, *, actor: Actor) -> str:
    """Create a challenge and return the JSON options for ``navigator.credentials.create``."""
    from webauthn import generate_registration_options, options_to_json  # noqa: PLC0415
    from webauthn.helpers.structs import AuthenticatorSelectionCriteria, ResidentKeyRequirement  # noqa: PLC0415 -- see the module

    user = queries.get_user(session, actor.user_id)
    passkeys = list(queries.load_second_factors(session, user.id).passkeys)
    options = generate_registration_options(
        rp_id=_get_relying_party()[0],
        rp_name=_SITE,
        user_id=f"klubba-{user.id}".encode(),
        user_name=user.email,
        user_display_name=user.person.name,
        challenge=_create_challenge(session, user.id, Purpose.REGISTER, ""),
        authenticator_selection=AuthenticatorSelectionCriteria(resident_key=ResidentKeyRequirement.DISCOURAGED),
        exclude_credentials=_build_descriptors(passkeys),
    )
    return options_to_json(options)


def register_passkey(session: Session, *, actor: Actor, name: str, credential: str) -> Passkey:
    """Verify a newly created passkey and store its public key.

    Raises:
        DomainError: ``accounts.passkey_unnamed`` on ``name``, ``accounts.wrong_passkey``,
            ``accounts.passkey_lapsed`` or ``accounts.passkey_taken``.
    """
    from webauthn import verify_registration_response  # noqa: PLC0415 -- see the module
    from webauthn.helpers import bytes_to_base64url  # noqa: PLC0415

    name = name.strip()[:_NAME]
    if not name:
        raise DomainError("accounts.passkey_unnamed", field="name")
    response = _parse_credential(credential)
    challenge = _consume_challenge(session, actor.user_id, response, Purpose.REGISTER, "")
    verified = _verify_response(verify_registration_response, response, challenge)
    credential_id = bytes_to_base64url(verified.credential_id)
    if session.scalar(select(Passkey.id).where(Passkey.credential_id == credential_id)):
        raise DomainError("accounts.passkey_taken")
    passkey = Passkey(
        user_id=actor.user_id,
        credential_id=credential_id,
        public_key=bytes_to_base64url(verified.credential_public_key),
        sign_count=verified.sign_count,
        name=name,
        created_at=clock.now(),
    )
    session.add(passkey)
    session.flush()
    return passkey
