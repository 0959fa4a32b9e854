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
# Settings of a process. An association in a fleet cannot have its own.
PROCESS_VARIABLES = frozenset(
    {FLEET, "KLUBBA_BIND", "KLUBBA_CLOCK", "LOG_LEVEL", "PORT", "WEB_WORKERS"}
)

_PRODUCTION = {"production", "prod", "produktion"}
_DEVELOPMENT = {"", "development", "dev", "utveckling"}
_AROUND = " \t\r\n\"'"
_PORTS = {"http": 80, "https": 443}
_HOST = re.compile(r"[a-z0-9_]([a-z0-9_.-]*[a-z0-9_])?\.?|[0-9a-f:.]+")

_PRIVATE_DOMAINS = (".localhost", ".local", ".internal", ".home.arpa")  # reserved names
LEAST_SECRET = 32
HOW_TO_MAKE_ONE = (
    "Skriv SECRET_KEY= och det som det här kommandot svarar: "
    "python3 -c 'import secrets; print(secrets.token_urlsafe(48))'"
)
_BRIEF, _NEARLY = 4, 0.85  # a name as short as PORT is like many others
_SIGNS = 7  # characters, and steps between them; random secrets have many more
# Placeholders for a secret, as found in examples and instructions.
_TO_BE_REPLACED = re.compile(
    r"(change|replace)[ _-]?(me|this|with)|your[ _-]?secret|random[ _-]?characters|placeholder"
    r"|openssl|token_urlsafe|write[ _-]"
    r"|byt[ _-]ut|ersätt[ _-]|skriv[ _-]|din[ _-]hemlig|slump\w*[ _-]?tecken|insecure",
    re.IGNORECASE,
)


_OURS = re.compile(
    r"(KLUBBA|SMTP)_\w+|DATABASE_URL|SECRET_KEY|MAIL_FROM|PORT|WEB_WORKERS|LOG_LEVEL"
)
_SECRET = re.compile(r"\w*(SECRET|PASSWORD|TOKEN)(_KEY)?")
_SQLITE = re.compile(r"^sqlite(\+\w+)?:///")


def tidy(env: MutableMapping[str, str]) -> None:
    """Strip line ends, spaces and quotes from Klubba's variables, in place.

    A shell or container that reads a settings file may leave them in. They are removed as systemd
    does, so that every process gets the same values however it is started. Secrets lose only line
    ends. A path that exists exactly as written is kept. Empty variables are removed.
    """
    for name, value in list(env.items()):
        if not _OURS.fullmatch(name) or os.path.lexists(_SQLITE.sub("", value)):
            continue
        meant = value.rstrip("\r\n")
        if not _SECRET.fullmatch(name):
            meant = meant.strip()
            if len(meant) > 1 and meant[0] == meant[-1] and meant[0] in "\"'":
                meant = meant[1:-1].strip()
        if not meant.strip():
            del env[name]
        elif meant != value:
            env[name] = meant


def is_setting(name: str) -> bool:
    """Say whether a variable is named like one of Klubba's."""
    return _OURS.fullmatch(name) is not None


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
    word = value.strip(_AROUND).casefold()
    if word in _PRODUCTION:
        return True
    return False if word in _DEVELOPMENT else None


def address(value: str) -> str:
    """Normalize a URL as browsers write an origin, so that URLs can be compared.

    Lower case, å as xn--, no default port, no trailing slash; https when there is no scheme.

    Raises:
        ValueError: it is no address of a web site.
    """
    written = value.strip(_AROUND)
    parts = urlsplit(written if "://" in written else f"https://{written}")
    host = (parts.hostname or "").encode("idna").decode("ascii")
    wrong = parts.username is not None or parts.query or parts.fragment or host in _PORTS
    if parts.scheme not in _PORTS or not _HOST.fullmatch(host) or wrong:
        raise ValueError(f"not an address: {value!r}")
    host = f"[{host}]" if ":" in host else host
    port = "" if parts.port in {None, _PORTS[parts.scheme]} else f":{parts.port}"
    return f"{parts.scheme}://{host}{port}{parts.path.rstrip('/')}"


def origin(value: str) -> str:
    """Return a URL's normalized scheme, host and port, or "" if it is invalid."""
    try:
        parts = urlsplit(address(value))
    except ValueError:
        return ""
    return f"{parts.scheme}://{parts.netloc}"


def is_local(value: str) -> bool:
    """Return whether a URL points at localhost."""
    host = urlsplit(value).hostname or ""
    return host in {"localhost", "::1"} or host.startswith("127.") or host.endswith(".localhost")


def is_public(value: str) -> bool:
    """Return whether a URL looks reachable from the internet, judging by its host."""
    host = urlsplit(value).hostname or ""
    try:
        return ip_address(host).is_global
    except ValueError:
        return "." in host and not host.endswith(_PRIVATE_DOMAINS)


def is_guessable(secret: str) -> bool:
    """Say whether a secret is short, repeats itself, counts upwards or comes from an example."""
    steps = {ord(after) - ord(before) for before, after in pairwise(secret)}
    return (
        len(secret) < LEAST_SECRET
        or len(set(secret)) < _SIGNS
        or len(steps) < _SIGNS
        or len(zlib.compress(secret.encode(), 9)) < LEAST_SECRET
        or _TO_BE_REPLACED.search(secret) is not None
    )


def misspelt(given: Iterable[str], known: Iterable[str]) -> dict[str, str]:
    """Map each unknown variable to the setting that is probably meant, or to "".

    Other programs have variables too, so a name without the KLUBBA_ prefix is reported only when it
    closely resembles one of our settings that is not set.
    """
    names, there = {_short(name): name for name in known}, set(given)
    unset = [n for n in names.values() if n not in there and len(n) > _BRIEF and not _is_ours(n)]
    found = {}
    for name in sorted(there.difference(names.values())):
        if _is_ours(name):
            near = get_close_matches(_short(name), sorted(names), 1)
            found[name] = names[near[0]] if near else ""
        elif near := get_close_matches(name.upper(), sorted(unset), 1, _NEARLY):
            found[name] = near[0]
    return found


def _is_ours(name: str) -> bool:
    return name.upper().startswith("KLUBBA_")


def _short(name: str) -> str:
    return name.upper().removeprefix("KLUBBA_")
