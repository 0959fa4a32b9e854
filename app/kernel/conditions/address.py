"""The address that letters lead to answers, and the proxy in front tells what it should."""

import os
import re
from collections.abc import Iterator
from email.utils import parsedate_to_datetime
from http import HTTPStatus
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import HTTPRedirectHandler, ProxyHandler, build_opener

from app import environment
from app.kernel import health
from app.kernel.conditions.network import trouble
from app.kernel.conditions.time import difference
from app.kernel.health import Condition, State
from app.kernel.settings import settings

PART = "Adress"
_TIMEOUT = 5.0  # seconds
_SHOWN = 200  # bytes that are read of the answer
_SELF = re.compile(r'<([^>]+)>; rel="self"')


class _Staying(HTTPRedirectHandler):
    """Tells where an address leads, and does not go there."""

    def redirect_request(self, *_args: object) -> None:
        return None


@health.part(PART)
def public_address() -> Iterator[Condition]:
    """Ask for our own health page as a visitor would."""
    address = settings().base_url.rstrip("/")
    if address == f"http://127.0.0.1:{os.environ.get('PORT', '8000')}":  # what it is when not set
        if not settings().production:  # where ``kernel.starting`` tells that it is missing
            sentence = "Ingen publik adress är inställd: Klubba används på den här datorn."
            yield Condition(PART, State.RIGHT, sentence)
        return
    opener = build_opener(ProxyHandler({}), _Staying)
    try:
        with opener.open(f"{address}/halsa", timeout=_TIMEOUT) as answer:
            said, headers = answer.read(_SHOWN), answer.headers
    except HTTPError as error:
        with error:
            yield _other_answer(address, error)
        return
    except ValueError:
        yield Condition(PART, State.STOPPED, f"{address} är ingen adress.", "Rätta KLUBBA_URL.")
        return
    except OSError as error:
        found = trouble(error, host=urlsplit(address).hostname or address)
        state = State.STOPPED if found.certain else State.WARNING
        sentence = found.sentence if found.certain else f"Kunde inte fråga. {found.sentence}"
        yield Condition(PART, state, sentence, found.advice)
        return
    if not said.startswith(b"ok"):
        sentence = f"Något annat än Klubba svarar på {address}."
        yield Condition(PART, State.STOPPED, sentence, "Rätta KLUBBA_URL, DNS eller proxyn.")
        return
    yield Condition(PART, State.RIGHT, f"{address} svarar.")
    if seen := _SELF.match(headers["Link"] or ""):
        yield _proxy(address, seen[1])
    if headers["Date"]:
        yield from difference(parsedate_to_datetime(headers["Date"]), address)


def _proxy(address: str, seen: str) -> Condition:
    """Hold the address that the visitor has against the one that reached the program."""
    if environment.origin(seen) == environment.origin(address):
        return Condition("Proxy", State.RIGHT, "Programmet ser samma adress som besökaren.")
    sentence = f"Programmet ser {seen.removesuffix('/halsa')}: ingen kan logga in på {address}."
    advice = (
        "Låt proxyn skicka vidare Host och sätta X-Forwarded-For och X-Forwarded-Proto, och ange "
        "i KLUBBA_PROXIES hur många proxyer det är."
    )
    return Condition("Proxy", State.STOPPED, sentence, advice)


def _other_answer(address: str, error: HTTPError) -> Condition:
    if to := error.headers.get("Location"):
        sentence = f"{address} leder vidare till {to}."
        advice = "Sätt KLUBBA_URL till den adress som besökare ska ha."
        return Condition(PART, State.WARNING, sentence, advice)
    if error.code in {HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE}:
        sentence = f"{address} svarar att webben är stängd (kod {error.code})."
        advice = "Svarar databasen? Starta annars webben, och läs dess logg."
        return Condition(PART, State.STOPPED, sentence, advice)
    sentence = f"Något annat än Klubba svarar på {address} (kod {error.code})."
    return Condition(PART, State.STOPPED, sentence, "Rätta KLUBBA_URL, DNS eller proxyn.")
