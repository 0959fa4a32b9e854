"""External identities: checks of an ID token beyond those of the library. Pure."""

import math
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Any

from app.association.accounts.domain.providers import Provider
from app.association.accounts.domain.second_factors import compute_challenge
from app.kernel.core.errors import DomainError
from app.kernel.core.limits import HOUR, Limit

ATTEMPT_LIFE = timedelta(minutes=10)
CLOCK_SKEW = timedelta(minutes=2)
ATTEMPTS_PER_NETWORK = Limit("outside", 300, HOUR, "För många inloggningar har påbörjats från ditt nätverk.")

_PERSONAL_NUMBER = re.compile(r"(?<![0-9a-z])(19|20)?\d{6}[-+]?\d{4}(?![0-9a-z])", re.IGNORECASE)
_UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)
_HASH_SHOWN = 16  # hexadecimal digits
_MAX_NAME = 200  # characters


class AttemptPurpose(StrEnum):
    """Why somebody is sent to a provider. The three in the middle bind an identity."""

    LOGIN = "login"
    ACCOUNT = "account"
    INVITATION = "invitation"
    ENTRY_LINK = "entry_link"
    SIGN = "sign"


@dataclass(frozen=True, slots=True)
class Identity:
    """A person as authenticated by an identity provider."""

    subject: str
    name: str
    has_two_factors: bool


class ConfirmationNeeded(Exception):  # noqa: N818 -- an expected outcome, like NotFound
    """The signer has chosen e-ID. The transaction is undone, and the browser sent away."""

    def __init__(self, provider: Provider, bound_to: str, statement: str) -> None:
        super().__init__(provider.id)
        self.provider, self.bound_to, self.statement = provider, bound_to, statement


class MissingClaimError(DomainError):
    """The token does not show the level or the time. The operator can mend that, and the person cannot."""

    def __init__(self, code: str, provider: Provider, claim: str) -> None:
        super().__init__(code, provider=provider.name)
        self.claim = claim


def compute_nonce(salt: str, bound_to: str) -> str:
    """Compute the nonce that ties the provider's ID token to one document."""
    return compute_challenge(bytes.fromhex(salt), bound_to).hex()


def format_signing_statement(statement: str, bound_to: str) -> str:
    return f"{statement}. Kontrollsumman börjar med {bound_to[:_HASH_SHOWN]}."


def validate_claims(provider: Provider, claims: Mapping[str, Any], *, nonce: str, begun_at: datetime) -> Identity:
    """Check an ID token's nonce, subject, and e-ID level and age; return the identity.

    Its signature, issuer, audience and lifetime have already been checked.
    """
    if not nonce or claims.get("nonce") != nonce:
        raise DomainError("outside.wrong_nonce", provider=provider.name)
    # Entra's "sub" changes with the app registration, and its addresses are not verified.
    subject = claims.get("sub" if provider.is_eid else "oid")
    if not isinstance(subject, str) or not subject:
        raise DomainError("outside.no_subject", provider=provider.name)
    if not provider.is_eid:
        return Identity(subject, _read_name(claims), "mfa" in (claims.get("amr") or ()))
    if _PERSONAL_NUMBER.search(_UUID.sub("", subject)):
        raise DomainError("outside.personal_number", provider=provider.name)
    level, authenticated_at = claims.get(provider.level_claim), _read_moment(claims.get(provider.time_claim))
    if not level or not isinstance(level, str):
        raise MissingClaimError("outside.no_level", provider, provider.level_claim)
    if level not in provider.levels:
        raise DomainError("outside.low_level")
    if authenticated_at is None:
        raise MissingClaimError("outside.no_time", provider, provider.time_claim)
    if authenticated_at < (begun_at - CLOCK_SKEW).timestamp():
        raise DomainError("outside.old_authentication", provider=provider.name)
    return Identity(subject, _read_name(claims), has_two_factors=True)


def _read_moment(value: object) -> float | None:
    """Return seconds since 1970, given as a number or as ISO 8601 with a time zone."""
    if isinstance(value, int | float):
        return value if math.isfinite(value) else None
    try:
        moment = datetime.fromisoformat(str(value))
    except ValueError:
        return None
    return moment.timestamp() if moment.tzinfo else None


def _read_name(claims: Mapping[str, Any]) -> str:
    # The parts go first, since "name" may have the surname first.
    parts = [claims.get("given_name"), claims.get("family_name")]
    name = " ".join(map(str, parts)) if all(parts) else str(claims.get("name") or "")
    return "".join(filter(str.isprintable, " ".join(name.split())))[:_MAX_NAME]


_TELL_OFFICE = "Försök igen, och kontakta kansliet om felet kvarstår."
_NOT_YOUR_FAULT = "Felet ligger inte i din e-legitimation. Välj ett annat sätt, och kontakta kansliet."
_HOW_TO_BIND = "Logga in med lösenord och gör kopplingen under Mitt konto, eller be kansliet om en inbjudan."
# A provider's name may begin in lower case, so no sentence begins with it.
SENTENCES = {
    "outside.unavailable": (
        "Tjänsten för {provider} svarar inte just nu. Försök igen om en stund, eller välj ett annat sätt."
    ),
    "outside.unknown_attempt": (
        "Legitimeringen påbörjades inte i den här webbläsaren. Börja om, och använd samma webbläsare hela vägen."
    ),
    "outside.attempt_used": "Svaret har redan använts. Legitimera dig på nytt.",
    "outside.attempt_expired": "Det har gått mer än tio minuter. Legitimera dig på nytt.",
    "outside.cancelled": "Legitimeringen med {provider} avbröts.",
    "outside.refused": (f"Tjänsten för {{provider}} godtog inte förbundets begäran. {_TELL_OFFICE}"),
    "outside.bad_token": f"Svaret från {{provider}} gick inte att kontrollera. {_TELL_OFFICE}",
    "outside.wrong_nonce": f"Svaret från {{provider}} gäller en annan begäran. {_TELL_OFFICE}",
    "outside.no_subject": "Svaret från {provider} anger inte vem du är. Kontakta kansliet.",
    "outside.personal_number": (
        "Tjänsten för {provider} använder personnumret som identitet, och det får inte sparas här. Kontakta kansliet."
    ),
    "outside.no_level": f"Svaret från {{provider}} anger ingen tillitsnivå. {_NOT_YOUR_FAULT}",
    "outside.no_time": f"Svaret från {{provider}} anger inte när du legitimerade dig. {_NOT_YOUR_FAULT}",
    "outside.low_level": "E-legitimationen har för låg tillitsnivå. Använd en annan.",
    "outside.old_authentication": (
        f"Tjänsten för {{provider}} bad dig inte att legitimera dig på nytt. {_TELL_OFFICE}"
    ),
    "outside.unknown_eid": (f"Din e-legitimation är inte kopplad till något konto här. {_HOW_TO_BIND}"),
    "outside.unknown_account": (f"Ditt Microsoft-konto är inte kopplat till något konto här. {_HOW_TO_BIND}"),
    "outside.invitation_used": ("Länken har redan använts. Logga in med {providers}, eller be kansliet om en ny länk."),
    "outside.invitation_waits": (
        "Länken har redan använts. Kansliet jämför namnet i din e-legitimation med "
        "personregistret, och du får e-post när du kan logga in."
    ),
    "outside.awaits_office": (
        "Namnet i e-legitimationen är ett annat än i personregistret. Kansliet jämför namnen, och "
        "du får e-post när kopplingen kan användas."
    ),
    "outside.identity_taken": "Identiteten är kopplad till ett annat konto. Kontakta kansliet.",
    "outside.other_login": "Du är inte längre inloggad som den som påbörjade legitimeringen.",
    "outside.other_person": ("E-legitimationen är inte den som är kopplad till ditt konto. Använd din egen."),
    "outside.other_document": ("Det som du skulle bekräfta har ändrats. Läs det som gäller nu och bekräfta på nytt."),
    "outside.not_confirmed": "Du har inte bekräftat med e-legitimation. Försök igen.",
    "outside.confirmation_refused": "{reason}",
    "outside.not_bound": "Du har ingen sådan e-legitimation kopplad. Koppla den under Mitt konto.",
    "outside.opened_with_eid": (
        "Du är inloggad med e-legitimation, och den får inte användas för att skapa andra sätt att "
        "logga in. Logga in med lösenord, eller be kansliet om en inbjudan."
    ),
    "outside.stale_login": "Du loggade in för över en halvtimme sedan. Logga ut och in igen.",
    "outside.no_password": (
        "Ditt konto har inget lösenord. Välj ett under Mitt konto eller be kansliet om en inbjudan."
    ),
    "outside.has_password": "Ditt konto har redan ett lösenord. Byt det under Mitt konto.",
    "outside.password_closed": (
        "Kontot är kopplat till {provider} och kan då inte ha något lösenord. Kansliet kan ta bort kopplingen."
    ),
    "outside.last_way_in": ("Kopplingen är ditt enda sätt att logga in. Be kansliet om du vill ta bort den."),
    "outside.cannot_approve_own": ("Du kan inte godkänna din egen e-legitimation. Be någon annan på kansliet."),
}
