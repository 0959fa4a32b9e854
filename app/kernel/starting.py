"""Whether the settings will do: a new installation is refused, one that has data is warned.

Pages and letters that go wrong long after the start cost more than a refusal at once, but nobody's
minutes may become unreachable by an upgrade.
"""

import base64
import hashlib
import hmac
import logging
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache

import click
from flask import Flask
from sqlalchemy import column, select, table
from sqlalchemy.engine import make_url
from sqlalchemy.exc import SQLAlchemyError

from app import environment
from app.config import COMMAND, Settings, SettingsError
from app.kernel import db, errors, health
from app.kernel.errors import DomainError
from app.kernel.health import Condition, HealthState
from app.kernel.settings import settings

log = logging.getLogger(__name__)

SENTENCES = {
    "starting.wrong_code": "Koden stämmer inte. Hämta den på nytt ur serverns logg eller med "
    f"kommandot {COMMAND} set-up-code.",
}
PART = "Inställningar"
_DECISIVE = {"KLUBBA_ENV", "DATABASE_URL"}  # misspelt, they begin another installation
_NO_TABLE = "42P01"  # as PostgreSQL says it
_ALIKE = str.maketrans("018", "OIB", "-–")  # the code has none of these


@dataclass(frozen=True, slots=True)
class SettingFault:
    """A setting that is missing, weak or misspelt: in Swedish what is wrong and what to write."""

    name: str
    sentence: str
    advice: str
    refused: bool = True  # a new installation does not start with it


def faults(given: Settings) -> list[SettingFault]:
    """Return what is amiss with the settings, worst first."""
    found = [*_of_production(given)] if given.production else [*_of_development(given)]
    return sorted([*found, *_misspelt(given)], key=lambda fault: not fault.refused)


def _left_out(given: Settings, name: str) -> bool:
    return given.given is not None and name not in given.given


def _of_production(given: Settings) -> Iterator[SettingFault]:
    if _left_out(given, "SECRET_KEY") or environment.is_guessable(given.secret_key):
        yield SettingFault(
            "SECRET_KEY",
            "SECRET_KEY saknas eller går att gissa: då kan andra logga in som vem som helst.",
            f"{environment.HOW_TO_MAKE_ONE} När den byts loggar alla in på nytt och lägger till "
            "sin autentiseringsapp igen.",
        )
    yield from _of_places(given)
    yield from _of_address(given)
    if given.smtp_security == "none" and given.smtp_host:
        yield SettingFault(
            "SMTP_SECURITY",
            "SMTP_SECURITY=none: brev och lösenord skickas så att andra kan läsa dem.",
            "Skriv SMTP_SECURITY=starttls eller SMTP_SECURITY=tls.",
        )
    if given.smtp_host and "." not in given.mail_from.rpartition("@")[2]:
        yield SettingFault(
            "MAIL_FROM",
            f"Brev skickas från {given.mail_from}, dit inga svar når.",
            "Skriv MAIL_FROM= och en adress som någon läser och som e-postservern låter oss "
            "skicka från.",
            refused=False,
        )


def _of_places(given: Settings) -> Iterator[SettingFault]:
    if not _left_out(given, "KLUBBA_HOME"):
        return
    moved = "eller KLUBBA_HOME= och en mapp för allt. Finns det redan data? Flytta den dit först."
    if _left_out(given, "DATABASE_URL"):
        place = make_url(given.database_url).database
        sentence = f"DATABASE_URL saknas: databasen är {place}, som ingen har valt."
        advice = f"Skriv DATABASE_URL= och var den ska ligga, {moved}"
        yield SettingFault("DATABASE_URL", sentence, advice)
    if _left_out(given, "KLUBBA_FILES"):
        place = str(given.storage_dir)
        sentence = f"KLUBBA_FILES saknas: handlingarna ligger i {place}, som ingen har valt."
        advice = f"Skriv KLUBBA_FILES= och en mapp, {moved}"
        yield SettingFault("KLUBBA_FILES", sentence, advice)


def _of_address(given: Settings) -> Iterator[SettingFault]:
    local = environment.is_local(given.base_url)
    example = "Skriv KLUBBA_URL=https:// och det namn som besökare ska använda."
    if _left_out(given, "KLUBBA_URL"):
        if given.base_url and not local:  # learnt by ``own_address``
            sentence = f"KLUBBA_URL saknas: länkar i brev leder till {given.base_url}."
            example = f"Skriv KLUBBA_URL={given.base_url} om det är rätt adress."
        else:
            sentence = "KLUBBA_URL saknas: länkar i brev och på anslagstavlan leder ingenstans."
        yield SettingFault("KLUBBA_URL", sentence, example)
    elif not environment.origin(given.base_url):
        yield SettingFault("KLUBBA_URL", f"KLUBBA_URL={given.base_url} är ingen adress.", example)
    elif local:
        sentence = f"KLUBBA_URL={given.base_url} går bara att öppna på den här datorn."
        yield SettingFault("KLUBBA_URL", sentence, example, refused=False)
    elif given.base_url.startswith("http:"):
        sentence = "KLUBBA_URL börjar med http: ingen kan logga in utan https."
        yield SettingFault("KLUBBA_URL", sentence, example)
    alone = given.given is not None and not given.proxies  # we listen to this machine only
    if alone and (not local or _left_out(given, "KLUBBA_URL")):
        written = "saknas" if _left_out(given, "KLUBBA_PROXIES") else "är 0"
        yield SettingFault(
            "KLUBBA_PROXIES",
            f"KLUBBA_PROXIES {written}: alla besökare ser ut att komma från samma dator, så en som "
            "skriver fel lösenord stänger ute de andra.",
            "Skriv KLUBBA_PROXIES=1 om det står en webbserver framför, och låt den skicka Host, "
            "X-Forwarded-For, X-Forwarded-Host och X-Forwarded-Proto.",
            refused=False,
        )


def _of_development(given: Settings) -> Iterator[SettingFault]:
    if given.unknown_kind:
        yield SettingFault(
            "KLUBBA_ENV",
            f"KLUBBA_ENV={given.unknown_kind} betyder ingenting: Klubba körs som ett prov, utan "
            "det skydd som skarp drift har.",
            "Skriv KLUBBA_ENV=production, eller KLUBBA_ENV=development om det är ett prov.",
        )
    elif _left_out(given, "KLUBBA_ENV") and given.base_url.startswith("https:"):
        yield SettingFault(
            "KLUBBA_ENV",
            f"KLUBBA_ENV saknas: {given.base_url} körs utan det skydd som skarp drift har.",
            "Skriv KLUBBA_ENV=production, eller KLUBBA_ENV=development om det är ett prov.",
        )


def _misspelt(given: Settings) -> Iterator[SettingFault]:
    for name, meant in environment.misspelt(given.given or (), _known()).items():
        advice = f"Menas {meant}?" if meant else "Ta bort den, eller rätta namnet."
        yield SettingFault(
            name, f"{name} är ingen inställning.", advice, refused=meant in _DECISIVE
        )


@cache
def _known() -> frozenset[str]:
    """Return every name that settings are read from."""
    asked = environment.WatchedEnvironment({"SECRET_KEY": "x" * environment.LEAST_SECRET})
    Settings.from_env(asked)
    return frozenset(asked.asked)


def has_association(database_url: str) -> bool | None:
    """Say whether an association has been set up; None when the database cannot be asked."""
    if db.missing_file(database_url):
        return False
    try:
        with db.engine_at_start(database_url) as engine, engine.connect() as connection:
            found = connection.execute(select(table("association", column("id")))).first()
            return found is not None
    except SQLAlchemyError as error:
        cause = getattr(error, "orig", None)
        no_table = getattr(cause, "sqlstate", "") == _NO_TABLE or "no such table" in str(cause)
        return False if no_table else None


def read(env: Mapping[str, str]) -> Settings:
    """Return the settings; a missing secret is told together with all else that is missing.

    Raises:
        SettingsError: the environment asks for something that is refused.
    """
    try:
        return Settings.from_env(env)
    except SettingsError:
        # Raises again unless it was the secret, or the folder that keeps one.
        rest = Settings.from_env({**env, "SECRET_KEY": "x" * environment.LEAST_SECRET})
        if not rest.production:
            raise
        raise SettingsError(_refusal(faults(rest))) from None


def begin(app: Flask) -> None:
    """Look at the settings of a program that starts, before anybody is answered.

    Raises:
        SettingsError: the installation is new, and its settings will not do.
    """
    given: Settings = app.extensions["settings"]
    serving = _is_serving()
    found = faults(given)
    refused = [f for f in found if f.refused and (serving or _is_about_places(given, f))]
    if not refused and not (serving and given.production):
        _report(found if serving else ())
        return
    set_up = has_association(given.database_url)
    if set_up is False and refused:
        raise SettingsError(_refusal([*refused, *(f for f in found if not f.refused)]))
    _report(found if serving else ())
    if set_up is False:
        log.warning("%s", invitation(given))


def _is_serving() -> bool:
    """Say whether this process answers visitors, rather than does what a command asks for."""
    command = click.get_current_context(silent=True)
    return command is None or command.info_name in {"run", "web"}


def _is_about_places(given: Settings, fault: SettingFault) -> bool:
    """Say whether a command in production would begin an installation where nobody chose."""
    return given.production and fault.name in {"DATABASE_URL", "KLUBBA_FILES"}


def _refusal(found: Iterable[SettingFault]) -> str:
    lines = (f"  {fault.name}\n    {fault.sentence}\n    {fault.advice}" for fault in found)
    return "\n".join(("Klubba startar inte, eftersom inställningar saknas eller är fel.", *lines))


def _report(found: Iterable[SettingFault]) -> None:
    for fault in found:
        log.warning("%s %s", fault.sentence, fault.advice)


def set_up_code(secret_key: str) -> str:
    """Return what the first person is asked for: known to whoever runs the server, to no visitor.

    It follows from the secret, so that every process knows it and nothing is stored.
    """
    digest = hmac.digest(secret_key.encode(), b"set-up of the association", hashlib.sha256)
    letters = base64.b32encode(digest).decode()
    return "-".join(letters[at : at + 4] for at in (0, 4, 8))


def check_set_up_code(secret_key: str, typed: str) -> None:
    """Refuse any other code; small letters, spaces and look-alike digits are read as meant.

    Raises:
        DomainError: ``starting.wrong_code``.
    """
    written = "".join(typed.upper().translate(_ALIKE).split())
    if not hmac.compare_digest(written.encode(), set_up_code(secret_key).replace("-", "").encode()):
        raise DomainError("starting.wrong_code", field="code")


def invitation(given: Settings) -> str:
    """Tell whoever runs the server how the association is set up."""
    code = set_up_code(given.secret_key)
    return f"Här finns inget förbund ännu. Öppna {given.base_url} och skriv koden {code}."


def conditions() -> Iterator[Condition]:
    """Say what is amiss with the settings."""
    found = faults(settings())
    for fault in found:
        yield Condition(PART, HealthState.WARNING, fault.sentence, fault.advice)
    if not found:
        yield Condition(PART, HealthState.RIGHT, "Inget saknas bland inställningarna.")


def init_app(app: Flask, *, from_environment: bool) -> None:
    """Let the settings be told of, and refuse to start with those that will not do."""
    errors.add_sentences(SENTENCES)
    health.conditions.subscribe(conditions)
    if from_environment:
        begin(app)
