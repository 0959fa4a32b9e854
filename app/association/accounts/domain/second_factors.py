"""Who needs a second factor, the codes of an authenticator app, and how a signer's login is described. Pure."""

import hashlib
import re
from collections.abc import Iterable
from datetime import date, datetime, timedelta
from enum import StrEnum
from urllib.parse import quote, urlencode

CODE_STEP = 30  # seconds that a code of an authenticator app is shown
CODE_DIGITS = 6
CODE_DRIFT = 1  # steps that the telephone's clock may be wrong by, either way
RECOVERY_CODES = 10


class LoginFactor(StrEnum):
    """When a login asks for a second factor; a signature always does."""

    NEVER = "never"
    ENROLLED = "enrolled"  # of those who have one
    OFFICE = "office"  # of those who have one, and the office must have one


# How a person authenticated, as stored with their signature.
_METHOD_LABELS = {
    "password": "med lösenordet angivet på nytt",
    "password_totp": "med lösenord och engångskod",
    "login_totp": "med lösenord vid inloggningen och engångskod",
    "password_passkey": "med lösenord och passnyckel",
    "eid": "bekräftat med e-legitimation",
}
_INTERVENTION_LABELS = {
    "accounts.reset_second_factor": "tvåstegsinloggningen återställdes",
    "accounts.change_address": "adressen att logga in med byttes",
    "accounts.invite_again": "en länk till ett nytt lösenord skickades",
    "accounts.approve_identity": "en e-legitimation med annat namn godkändes",
    "accounts.unbind_identity": "en extern inloggning togs bort",
    "accounts.invite": "kontot lämnades ut",
}
_INTERVENTION_LABELS_WITHOUT_PASSWORD = _INTERVENTION_LABELS | {"accounts.invite_again": "en ny inbjudan skickades"}
INTERVENTION_OR_INVITE_ACTIONS = tuple(
    _INTERVENTION_LABELS
)  # where two must act, it matters who gave the second a login
INTERVENTION_ACTIONS = tuple(action for action in _INTERVENTION_LABELS if action != "accounts.invite")
INTERVENTION_NOTICE_PERIOD = timedelta(days=365)  # after what others did to a login, its signatures say so


def build_assurance(method: str, interventions: Iterable[tuple[str, date, str]], *, by_password: bool = True) -> str:
    """Build the assurance stored with a signature: the method and others' interventions.

    ``interventions`` holds (action, day, by whom) for what others did to the login.
    """
    wording = _INTERVENTION_LABELS if by_password else _INTERVENTION_LABELS_WITHOUT_PASSWORD
    notes = [f"{wording[action]} {day.isoformat()} av {actor_name}" for action, day, actor_name in interventions]
    return "; ".join([method, *notes])


def describe_assurance(assurance: str) -> str:
    """Describe a stored assurance in Swedish, e.g. "med lösenord och engångskod (…)"."""
    method, *notes = assurance.split("; ")
    method_label = _METHOD_LABELS.get(method, "")
    return f"{method_label} ({', '.join(notes)})" if notes else method_label


def compute_totp_counter(moment: datetime) -> int:
    """Return the number of 30-second steps from 1970 to a moment (RFC 6238)."""
    return int(moment.timestamp()) // CODE_STEP


def normalize_code(text: str) -> str:
    """Lower-case a one-time code and strip its spaces and hyphens."""
    return re.sub(r"[\s\-–]+", "", text).lower()


def is_app_code(text: str) -> bool:
    """Say whether a cleaned code looks like one of an authenticator app."""
    return len(text) == CODE_DIGITS and text.isascii() and text.isdigit()


def format_in_groups(text: str, separator: str = " ") -> str:
    """Return "ABCD EFGH" for "ABCDEFGH", so that it can be read and typed."""
    return separator.join(text[start : start + 4] for start in range(0, len(text), 4))


def build_otpauth_uri(secret: str, *, issuer: str, email: str) -> str:
    """Build the otpauth URI for an authenticator app's QR code; ``secret`` is base32."""
    params = {"secret": secret, "issuer": issuer, "digits": CODE_DIGITS, "period": CODE_STEP}
    label = quote(f"{issuer}:{email}")
    return f"otpauth://totp/{label}?{urlencode(params, quote_via=quote)}"


def compute_challenge(nonce: bytes, bound_to: str) -> bytes:
    """Hash a nonce and a document's hash into the challenge a passkey signs (rule ATT).

    ``bound_to`` is the SHA-256 in hex of the document, or empty. An assertion for one document
    can therefore be shown, later too, not to be for another.
    """
    return hashlib.sha256(nonce + bound_to.encode()).digest()


def needs_second_factor(rule: LoginFactor, *, enrolled: bool) -> bool:
    """Say whether a login goes on to the second step."""
    return enrolled and rule is not LoginFactor.NEVER


def must_enrol(rule: LoginFactor, *, enrolled: bool, office: bool) -> bool:
    """Return whether the rule confines this office user to adding a second factor."""
    return office and not enrolled and rule is LoginFactor.OFFICE
