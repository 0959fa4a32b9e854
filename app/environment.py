"""Lenient parsing and checking of environment variables, used by ``app.config``."""

import os
import re
import zlib
from collections.abc import Iterable, Mapping, MutableMapping
from difflib import get_close_matches
from ipaddress import ip_address
from itertools import pairwise
from typing import Any
from urllib.parse import urlsplit

FLEET = "KLUBBA_FLEET"  # the folder with the settings of many associations
FLEET_NAME = "KLUBBA_FLEET_NAME"  # which of them; set by Klubba itself
FLEET_OVERLAP = "KLUBBA_FLEET_OVERLAP"  # its folders that are not its alone; set by Klubba itself
# Settings of a process. An association in a fleet cannot have its own.
PROCESS_VARIABLES = frozenset({FLEET, "KLUBBA_BIND", "KLUBBA_CLOCK", "LOG_LEVEL", "PORT", "WEB_WORKERS"})

_PRODUCTION = {"production", "prod", "produktion"}
_DEVELOPMENT = {"", "development", "dev", "utveckling"}
_PADDING = " \t\r\n\"'"
_DEFAULT_PORTS = {"http": 80, "https": 443}
_HOST = re.compile(r"[a-z0-9_]([a-z0-9_.-]*[a-z0-9_])?\.?|[0-9a-f:.]+")

_PRIVATE_DOMAINS = (".localhost", ".local", ".internal", ".home.arpa")  # reserved names
MIN_SECRET_LENGTH = 32
NEW_KEY_ADVICE = (
    "Skriv SECRET_KEY= och det som det här kommandot svarar: "
    "python3 -c 'import secrets; print(secrets.token_urlsafe(48))'"
)
_SHORT_NAME_LENGTH, _SIMILARITY_CUTOFF = 4, 0.85  # a name as short as PORT is like many others
_MIN_DISTINCT = 7  # characters, and steps between them; random secrets have many more
# Placeholders for a secret, as found in examples and instructions.
_PLACEHOLDER = re.compile(
    r"(change|replace)[ _-]?(me|this|with)|your[ _-]?secret|random[ _-]?characters|placeholder"
    r"|openssl|token_urlsafe|write[ _-]"
    r"|byt[ _-]ut|ersätt[ _-]|skriv[ _-]|din[ _-]hemlig|slump\w*[ _-]?tecken|insecure",
    re.IGNORECASE,
)


_SETTING_NAME = re.compile(r"(KLUBBA|SMTP)_\w+|DATABASE_URL|SECRET_KEY|MAIL_FROM|PORT|WEB_WORKERS|LOG_LEVEL")
_SECRET_NAME = re.compile(r"\w*(SECRET|PASSWORD|TOKEN)(_KEY)?")
_SQLITE = re.compile(r"^sqlite(\+\w+)?:///")


def tidy(env: MutableMapping[str, str]) -> None:
    """Strip line ends, spaces and quotes from Klubba's variables, in place.

    A shell or container that reads a settings file may leave them in. They are removed as systemd
    does, so that every process gets the same values however it is started. Secrets lose only line
    ends. A path that exists exactly as written is kept. Empty variables are removed.
    """
    for name, value in list(env.items()):
        if not _SETTING_NAME.fullmatch(name) or os.path.lexists(_SQLITE.sub("", value)):
            continue
        cleaned = value.rstrip("\r\n")
        if not _SECRET_NAME.fullmatch(name):
            cleaned = cleaned.strip()
            if len(cleaned) > 1 and cleaned[0] == cleaned[-1] and cleaned[0] in "\"'":
                cleaned = cleaned[1:-1].strip()
        if not cleaned.strip():
            del env[name]
        elif cleaned != value:
            env[name] = cleaned


def is_setting(name: str) -> bool:
    """Say whether a variable is named like one of Klubba's."""
    return _SETTING_NAME.fullmatch(name) is not None


def is_whole_fleet(env: Mapping[str, str]) -> bool:
    """Say whether a process with this environment works for every association of a fleet."""
    return bool(env.get(FLEET)) and not env.get(FLEET_NAME)


class WatchedEnvironment(dict[str, str]):
    """An environment that records which variables are read."""

    def __init__(self, values: Mapping[str, str] | None = None) -> None:
        super().__init__(values or {})
        self.asked: set[str] = set()

    def get(self, key: str, default: Any = None) -> Any:
        """Record the name and return its value."""
        self.asked.add(key)
        return super().get(key, default)


def is_production(value: str) -> bool | None:
    """Return whether a KLUBBA_ENV value means production; None if it is not recognized."""
    word = value.strip(_PADDING).casefold()
    if word in _PRODUCTION:
        return True
    return False if word in _DEVELOPMENT else None


def normalize_url(url: str) -> str:
    """Normalize a URL as browsers write an origin, so that URLs can be compared.

    Lower case, å as xn--, no default port, no trailing slash; https when there is no scheme.

    Raises:
        ValueError: it is no address of a web site.
    """
    stripped = url.strip(_PADDING)
    parts = urlsplit(stripped if "://" in stripped else f"https://{stripped}")
    host = (parts.hostname or "").encode("idna").decode("ascii")
    is_invalid = parts.username is not None or parts.query or parts.fragment or host in _DEFAULT_PORTS
    if parts.scheme not in _DEFAULT_PORTS or not _HOST.fullmatch(host) or is_invalid:
        raise ValueError(f"not an address: {url!r}")
    host = f"[{host}]" if ":" in host else host
    port = "" if parts.port in {None, _DEFAULT_PORTS[parts.scheme]} else f":{parts.port}"
    return f"{parts.scheme}://{host}{port}{parts.path.rstrip('/')}"


def get_origin(url: str) -> str:
    """Return a URL's normalized scheme, host and port, or "" if it is invalid."""
    try:
        parts = urlsplit(normalize_url(url))
    except ValueError:
        return ""
    return f"{parts.scheme}://{parts.netloc}"


def is_local(url: str) -> bool:
    """Return whether a URL points at localhost."""
    host = urlsplit(url).hostname or ""
    return host in {"localhost", "::1"} or host.startswith("127.") or host.endswith(".localhost")


def is_public(url: str) -> bool:
    """Return whether a URL looks reachable from the internet, judging by its host."""
    host = urlsplit(url).hostname or ""
    try:
        return ip_address(host).is_global
    except ValueError:
        return "." in host and not host.endswith(_PRIVATE_DOMAINS)


def is_guessable(secret: str) -> bool:
    """Say whether a secret is short, repeats itself, counts upwards or comes from an example."""
    steps = {ord(after) - ord(before) for before, after in pairwise(secret)}
    return (
        len(secret) < MIN_SECRET_LENGTH
        or len(set(secret)) < _MIN_DISTINCT
        or len(steps) < _MIN_DISTINCT
        or len(zlib.compress(secret.encode(), 9)) < MIN_SECRET_LENGTH
        or _PLACEHOLDER.search(secret) is not None
    )


def find_misspelt_names(set_names: Iterable[str], known_names: Iterable[str]) -> dict[str, str]:
    """Map each unknown variable to the setting that is probably meant, or to "".

    Other programs have variables too, so a name without the KLUBBA_ prefix is reported only when it
    closely resembles one of our settings that is not set.
    """
    known_by_short_name, present = ({_strip_prefix(name): name for name in known_names}, set(set_names))
    unset = [
        n
        for n in known_by_short_name.values()
        if n not in present and len(n) > _SHORT_NAME_LENGTH and not _has_klubba_prefix(n)
    ]
    suggestions = {}
    for name in sorted(present.difference(known_by_short_name.values())):
        if _has_klubba_prefix(name):
            matches = get_close_matches(_strip_prefix(name), sorted(known_by_short_name), 1)
            suggestions[name] = known_by_short_name[matches[0]] if matches else ""
        elif matches := get_close_matches(name.upper(), sorted(unset), 1, _SIMILARITY_CUTOFF):
            suggestions[name] = matches[0]
    return suggestions


def _has_klubba_prefix(name: str) -> bool:
    return name.upper().startswith("KLUBBA_")


def _strip_prefix(name: str) -> str:
    return name.upper().removeprefix("KLUBBA_")
