"""Reads the file that KLUBBA_LOGIN names into one client for each provider, and checks them."""

import tomllib
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TYPE_CHECKING, cast

from app.association.accounts.domain.providers import EXPIRY_WARNING, Provider, list_config_errors, parse_providers
from app.config import Settings, SettingsError
from app.kernel.core import clock
from app.kernel.core.settings import get_extension
from app.kernel.database import db
from app.kernel.health.conditions import CheckResult, HealthState, component

if TYPE_CHECKING:
    from app.association.accounts.services.oidc import Client

PATH = "/logga-in/extern"
_PART = "Extern inloggning"


def load_clients(settings: Settings) -> dict[str, Client]:
    """Validate the provider file and its keys offline, and build a client per provider.

    Raises SettingsError naming the problems.
    """
    path = settings.login_file
    if path is None:
        return {}
    try:
        sections = tomllib.loads(path.read_text("utf-8-sig"))
    except UnicodeDecodeError:
        raise _build_settings_error(path, "filen har fel teckenkodning. Spara den som UTF-8.") from None
    except (OSError, ValueError) as error:
        raise _build_settings_error(path, f"filen går inte att läsa som TOML ({error}). Rätta den.") from None
    if errors := list_config_errors(sections, production=settings.production):
        raise _build_settings_error(path, " ".join(errors))
    return {provider.id: _build_client(provider, path, settings.base_url) for provider in parse_providers(sections)}


def _build_settings_error(path: Path, problem: str) -> SettingsError:
    return SettingsError(f"KLUBBA_LOGIN={path}: {problem}")


def _build_client(provider: Provider, path: Path, base_url: str) -> Client:
    from app.association.accounts.services import oidc  # noqa: PLC0415 -- see that module

    file = path.parent / (provider.key or provider.secret_file)
    place = f"[{provider.id}] Filen {file}"
    try:
        content = file.read_bytes()
    except PermissionError:
        raise _build_settings_error(path, f"{place} får programmets användare inte läsa.") from None
    except OSError:
        raise _build_settings_error(path, f"{place} finns inte. Rätta sökvägen.") from None
    return_url = f"{base_url.rstrip('/')}{PATH}/{provider.id}/svar"
    if provider.key:
        if (key := oidc.load_private_key(content)) is None:
            expected_content = "en privat nyckel i PEM utan lösenord: RSA med minst 2048 bitar, eller P-256"
            raise _build_settings_error(path, f"{place} ska innehålla {expected_content}.")
        return oidc.Client(provider, return_url, key)
    secret = content.decode("utf-8-sig", errors="replace").strip()
    if not (secret and secret.isascii() and secret.isprintable()):
        raise _build_settings_error(path, f"{place} ska innehålla hemligheten på en rad, sparad som UTF-8.")
    return oidc.Client(provider, return_url, secret)


def _get_clients() -> Mapping[str, Client]:
    return cast("Mapping[str, Client]", get_extension("login_clients"))


def get_client(provider_id: str) -> Client:
    return db.or_404(_get_clients().get(provider_id))


@component(_PART)
def check_providers() -> Iterator[CheckResult]:
    """Check that providers respond and their credentials are not about to expire.

    It only warns, since everything else works while a provider is down.
    """
    clients = _get_clients().values()
    with ThreadPoolExecutor(max(1, len(clients))) as pool:
        yield from pool.map(_check_reachable, clients)
    for provider in (client.provider for client in clients):
        if provider.expires and provider.expires - clock.today() <= EXPIRY_WARNING:
            credential_label = "Nyckeln" if provider.key else "Hemligheten"
            verb = "gick" if provider.expires < clock.today() else "går"
            message = f"{credential_label} för {provider.name} {verb} ut {provider.expires}."
            advice = f"Byt den, ändra expires under [{provider.id}] i KLUBBA_LOGIN och starta om."
            yield CheckResult(_PART, HealthState.WARNING, message, advice)


def _check_reachable(client: Client) -> CheckResult:
    from app.association.accounts.services import oidc  # noqa: PLC0415 -- see that module

    provider = client.provider
    try:
        client.discover()
    except oidc.UnavailableError as error:
        message = f"Tjänsten för {provider.name} går inte att använda. {error.cause}"
        advice = f"Kontrollera issuer under [{provider.id}] i KLUBBA_LOGIN, och fråga leverantören."
        return CheckResult(_PART, HealthState.WARNING, message, advice)
    message = f"Tjänsten för {provider.name} svarar. Returadress: {client.return_url}"
    return CheckResult(_PART, HealthState.OK, message)
