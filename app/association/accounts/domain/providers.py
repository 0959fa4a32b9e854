"""Parse and validate the identity providers in the KLUBBA_LOGIN file. Pure."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from difflib import get_close_matches
from enum import StrEnum
from typing import Any
from urllib.parse import urlsplit

EXPIRY_WARNING = timedelta(days=30)

_ID = re.compile(r"[a-z0-9][a-z0-9_-]{0,39}")
_TENANT = re.compile(r"/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/v2\.0")
_PRIVATE_ACCOUNTS = "9188040d-6c67-4c5b-b112-36a304b66dad"  # the tenant behind "consumers"
_TOKEN_TIMES = {"iat", "nbf", "exp"}
_LOOPBACK = {"127.0.0.1", "::1", "localhost"}
_REQUIRED = ("name", "kind", "issuer", "client")
_BROKER_TERMS = ("acr_values", "level_claim", "time_claim")
_TEXT = (str, "en text inom citattecken")
_TYPES: dict[str, tuple[type, str]] = {
    **dict.fromkeys((*_REQUIRED, "key", "secret_file", *_BROKER_TERMS), _TEXT),
    "levels": (list, 'en lista, till exempel ["http://id.elegnamnden.se/loa/1.0/loa3"]'),
    "exclusive": (bool, "true eller false, utan citattecken"),
    "expires": (date, "ett datum utan citattecken, till exempel 2028-06-30"),
}


class ProviderKind(StrEnum):
    EID = "eid"
    ENTRA = "entra"


@dataclass(frozen=True, slots=True)
class Provider:
    id: str  # the section's name, which is part of the return address
    name: str
    kind: ProviderKind
    issuer: str
    client: str
    key: str = ""  # file names, relative to the file of providers
    secret_file: str = ""
    # The accepted assurance levels of an e-ID.
    levels: tuple[str, ...] = ()
    # For a broker with terms of its own: how a level is asked for, and where the token has level and time.
    acr_values: str = ""
    level_claim: str = "acr"
    time_claim: str = "auth_time"
    # A login that is bound to this provider may not have a password.
    exclusive: bool = False
    expires: date | None = None  # the last day of the key or the secret

    @property
    def is_eid(self) -> bool:
        return self.kind is ProviderKind.EID


def parse_providers(sections: Mapping[str, Any]) -> tuple[Provider, ...]:
    """Build the providers from a configuration that has passed validation."""
    providers = []
    for provider_id, section in sections.items():
        values: dict[str, Any] = {
            name: value.strip() if type(value) is str else value for name, value in section.items()
        }
        values.update(kind=ProviderKind(section["kind"]), levels=tuple(section.get("levels", ())))
        providers.append(Provider(provider_id, **values))
    return tuple(providers)


def list_config_errors(sections: Mapping[str, Any], *, production: bool) -> list[str]:
    """Return Swedish errors for an empty file, invalid sections and duplicate issuers."""
    if not sections:
        return ["Filen anger ingen tjänst. Lägg till en, eller ta bort KLUBBA_LOGIN."]
    errors: list[str] = []
    issuers: dict[str, str] = {}
    for provider_id, section in sections.items():
        if not isinstance(section, dict):
            errors.append(f"{provider_id} står utanför ett avsnitt. Börja med en rad som [eid].")
            continue
        section_errors = list(_check_names_and_types(provider_id, section)) or list(_check_values(section, production))
        if not section_errors and (first_id := issuers.setdefault(section["issuer"], provider_id)) != provider_id:
            section_errors = [f"issuer är samma som i [{first_id}]. Ange varje tjänst en gång."]
        errors += [f"[{provider_id}] {error}" for error in section_errors]
    return errors


def _check_names_and_types(provider_id: str, row: Mapping[str, Any]) -> Iterator[str]:
    """Yield an error for a malformed id and for each unknown, mistyped or missing setting."""
    if not _ID.fullmatch(provider_id):
        yield "Avsnittets namn blir en del av en adress. Använd a–z, siffror och bindestreck."
    for name, value in row.items():
        if name not in _TYPES:
            likely = get_close_matches(name, _TYPES, 1)
            advice = f"Menar du {likely[0]}?" if likely else f"Använd {', '.join(_TYPES)}."
            yield f"Inställningen {name} finns inte. {advice}"
        elif type(value) is not _TYPES[name][0]:
            yield f"{name} ska vara {_TYPES[name][1]}."
    yield from (f"{name} saknas." for name in _REQUIRED if not str(row.get(name, "")).strip())


def _check_values(row: Mapping[str, Any], production: bool) -> Iterator[str]:  # noqa: FBT001
    """Yield errors for the issuer URL, the kind, and that kind's own settings."""
    issuer = row["issuer"].strip()
    if not is_secure_url(issuer, allow_loopback=not production) or re.search(r"[?#]", issuer):
        yield "issuer ska vara en adress som börjar med https://, utan ? och #."
    elif "/.well-known/" in issuer:
        yield "issuer ska sluta före /.well-known/."
    elif row["kind"] == ProviderKind.EID:
        yield from _check_eid(row)
    elif row["kind"] == ProviderKind.ENTRA:
        yield from _check_entra(row, issuer)
    else:
        yield 'kind ska vara "eid" (e-legitimation) eller "entra" (Microsoft-konto).'


def _check_eid(row: Mapping[str, Any]) -> Iterator[str]:
    if bool(row.get("key")) == bool(row.get("secret_file")):
        yield "Ange antingen key (fil med privat nyckel) eller secret_file (fil med hemlighet)."
    levels = row.get("levels", [])
    if not levels or not all(isinstance(level, str) and len(level.split()) == 1 for level in levels):
        yield f"levels ska ange de tillitsnivåer som godtas, som {_TYPES['levels'][1]}."
    for name in ("level_claim", "time_claim"):
        if name in row and len(row[name].split()) != 1:
            yield f"{name} ska vara namnet på en uppgift (claim) i tjänstens ID-token."
    if row.get("time_claim", "").strip() in _TOKEN_TIMES:
        yield "time_claim ska ange när personen legitimerade sig, inte när svaret skapades eller gäller."


def _check_entra(row: Mapping[str, Any], issuer: str) -> Iterator[str]:
    tenant = _TENANT.fullmatch(urlsplit(issuer).path)
    if tenant is None or tenant[1] == _PRIVATE_ACCOUNTS:
        yield (
            "issuer ska vara https://login.microsoftonline.com/KATALOG-ID/v2.0, med en "
            "organisations katalog-id i små bokstäver. Domännamn, common, organizations och "
            "consumers går inte att använda."
        )
    if not row.get("secret_file"):
        yield "secret_file saknas. Ange filen med appregistreringens klienthemlighet."
    for name in ("key", "levels", "exclusive", *_BROKER_TERMS):
        if row.get(name):
            yield f'{name} gäller bara kind = "eid". Ta bort raden.'


def is_secure_url(url: str, *, allow_loopback: bool) -> bool:
    """Return whether a URL is https or, with ``allow_loopback``, http on this machine."""
    try:
        parts = urlsplit(url)
    except ValueError:
        return False
    if not parts.hostname or not re.fullmatch(r"[!-~]+", url):
        return False
    is_loopback = parts.scheme == "http" and parts.hostname in _LOOPBACK
    return parts.scheme == "https" or (allow_loopback and is_loopback)
