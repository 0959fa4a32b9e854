"""Validate the settings at startup: a new installation is refused, one with data is warned.

Pages and e-mail that fail long after the start cost more than an immediate refusal, but an
upgrade must never make anybody's minutes unreachable.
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
from app.kernel.core import errors
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database import engines
from app.kernel.health import conditions
from app.kernel.health.conditions import CheckResult, HealthState

log = logging.getLogger(__name__)

SENTENCES = {
    "starting.wrong_code": "Koden stämmer inte. Hämta den på nytt ur serverns logg eller med "
    f"kommandot {COMMAND} set-up-code."
}
PART = "Inställningar"
_CRITICAL_VARIABLES = {"KLUBBA_ENV", "DATABASE_URL"}  # a typo starts another installation
_UNDEFINED_TABLE = "42P01"  # PostgreSQL's SQLSTATE
_LOOK_ALIKES = str.maketrans("018", "OIB", "-–")  # base32 has none of these


@dataclass(frozen=True, slots=True)
class SettingProblem:
    """A missing, weak or misspelt setting, with the problem and the remedy in Swedish."""

    name: str
    sentence: str
    advice: str
    refused: bool = True  # a new installation does not start with it


def find_problems(config: Settings) -> list[SettingProblem]:
    """Return the problems with the settings, those that stop a new installation first."""
    problems = [*_check_production(config)] if config.production else [*_check_development(config)]
    return sorted([*problems, *_check_spelling(config)], key=lambda problem: not problem.refused)


def _is_unset(config: Settings, name: str) -> bool:
    return config.given is not None and name not in config.given


def _check_production(config: Settings) -> Iterator[SettingProblem]:
    """Report problems with the secret, data locations, URL and e-mail in production."""
    if _is_unset(config, "SECRET_KEY") or environment.is_guessable(config.secret_key):
        yield SettingProblem(
            "SECRET_KEY",
            "SECRET_KEY saknas eller går att gissa: då kan andra logga in som vem som helst.",
            f"{environment.NEW_KEY_ADVICE} När den byts loggar alla in på nytt och lägger till "
            "sin autentiseringsapp igen.",
        )
    yield from _check_data_locations(config)
    yield from _check_base_url(config)
    if config.smtp_security == "none" and config.smtp_host:
        yield SettingProblem(
            "SMTP_SECURITY",
            "SMTP_SECURITY=none: e-post och lösenord skickas så att andra kan läsa dem.",
            "Skriv SMTP_SECURITY=starttls eller SMTP_SECURITY=tls.",
        )
    if config.smtp_host and "." not in config.mail_from.rpartition("@")[2]:
        yield SettingProblem(
            "MAIL_FROM",
            f"E-post skickas från {config.mail_from}, dit inga svar når.",
            "Skriv MAIL_FROM= och en adress som någon läser och som e-postservern låter oss skicka från.",
            refused=False,
        )


def _check_data_locations(config: Settings) -> Iterator[SettingProblem]:
    """Report a database or file folder left at its default, unless KLUBBA_HOME is set."""
    if not _is_unset(config, "KLUBBA_HOME"):
        return
    alternative = "eller KLUBBA_HOME= och en mapp för allt. Finns det redan data? Flytta den dit först."
    if _is_unset(config, "DATABASE_URL"):
        path = make_url(config.database_url).database
        sentence = f"DATABASE_URL saknas: databasen är {path}, som ingen har valt."
        advice = f"Skriv DATABASE_URL= och var den ska ligga, {alternative}"
        yield SettingProblem("DATABASE_URL", sentence, advice)
    if _is_unset(config, "KLUBBA_FILES") and config.s3 is None:
        path = str(config.storage_dir)
        sentence = f"KLUBBA_FILES saknas: handlingarna ligger i {path}, som ingen har valt."
        advice = f"Skriv KLUBBA_FILES= och en mapp, {alternative}"
        yield SettingProblem("KLUBBA_FILES", sentence, advice)


def _check_base_url(config: Settings) -> Iterator[SettingProblem]:
    """Report a missing, invalid, local or http KLUBBA_URL, and a missing proxy count."""
    is_local = environment.is_local(config.base_url)
    example = "Skriv KLUBBA_URL=https:// och det namn som besökare ska använda."
    if _is_unset(config, "KLUBBA_URL"):
        if config.base_url and not is_local:  # detected by ``base_url``
            sentence = f"KLUBBA_URL saknas: länkar i e-post leder till {config.base_url}."
            example = f"Skriv KLUBBA_URL={config.base_url} om det är rätt adress."
        else:
            sentence = "KLUBBA_URL saknas: länkar i e-post och på anslagstavlan leder ingenstans."
        yield SettingProblem("KLUBBA_URL", sentence, example)
    elif not environment.get_origin(config.base_url):
        yield SettingProblem("KLUBBA_URL", f"KLUBBA_URL={config.base_url} är ingen adress.", example)
    elif is_local:
        sentence = f"KLUBBA_URL={config.base_url} går bara att öppna på den här datorn."
        yield SettingProblem("KLUBBA_URL", sentence, example, refused=False)
    elif config.base_url.startswith("http:"):
        sentence = "KLUBBA_URL börjar med http: ingen kan logga in utan https."
        yield SettingProblem("KLUBBA_URL", sentence, example)
    has_no_proxy = config.given is not None and not config.proxies  # we listen to this machine only
    if has_no_proxy and (not is_local or _is_unset(config, "KLUBBA_URL")):
        state = "saknas" if _is_unset(config, "KLUBBA_PROXIES") else "är 0"
        yield SettingProblem(
            "KLUBBA_PROXIES",
            f"KLUBBA_PROXIES {state}: alla besökare ser ut att komma från samma dator, så en som "
            "skriver fel lösenord stänger ute de andra.",
            "Skriv KLUBBA_PROXIES=1 om det står en webbserver framför, och låt den skicka Host, "
            "X-Forwarded-For, X-Forwarded-Host och X-Forwarded-Proto.",
            refused=False,
        )


def _check_development(config: Settings) -> Iterator[SettingProblem]:
    """Report an unrecognized KLUBBA_ENV, or a missing one with an https URL."""
    if config.unknown_kind:
        yield SettingProblem(
            "KLUBBA_ENV",
            f"KLUBBA_ENV={config.unknown_kind} betyder ingenting: Klubba körs som ett prov, utan "
            "det skydd som skarp drift har.",
            "Skriv KLUBBA_ENV=production, eller KLUBBA_ENV=development om det är ett prov.",
        )
    elif _is_unset(config, "KLUBBA_ENV") and config.base_url.startswith("https:"):
        yield SettingProblem(
            "KLUBBA_ENV",
            f"KLUBBA_ENV saknas: {config.base_url} körs utan det skydd som skarp drift har.",
            "Skriv KLUBBA_ENV=production, eller KLUBBA_ENV=development om det är ett prov.",
        )


def _check_spelling(config: Settings) -> Iterator[SettingProblem]:
    for name, suggestion in _find_misspelt(frozenset(config.given or ())).items():
        advice = f"Menas {suggestion}?" if suggestion else "Ta bort den, eller rätta namnet."
        yield SettingProblem(name, f"{name} är ingen inställning.", advice, refused=suggestion in _CRITICAL_VARIABLES)


@cache  # Översikt asks at every view, and a process's environment does not change
def _find_misspelt(set_names: frozenset[str]) -> dict[str, str]:
    return environment.find_misspelt_names(set_names, _known_variables())


def _known_variables() -> frozenset[str]:
    """Return the name of every environment variable that Klubba reads."""
    watched = environment.WatchedEnvironment({"SECRET_KEY": "x" * environment.MIN_SECRET_LENGTH})
    Settings.from_env(watched)
    return frozenset(watched.asked) | environment.PROCESS_VARIABLES


def has_association(database_url: str) -> bool | None:
    """Say whether an association has been set up; None when the database is unreachable."""
    if engines.missing_sqlite_path(database_url):
        return False
    try:
        with engines.startup_engine(database_url) as engine, engine.connect() as connection:
            row = connection.execute(select(table("association", column("id")))).first()
            return row is not None
    except SQLAlchemyError as error:
        cause = getattr(error, "orig", None)
        no_table = getattr(cause, "sqlstate", "") == _UNDEFINED_TABLE or "no such table" in str(cause)
        return False if no_table else None


def load_settings(env: Mapping[str, str]) -> Settings:
    """Load the settings; a missing secret is reported together with all other problems.

    Raises:
        SettingsError: the environment has an invalid setting.
    """
    try:
        return Settings.from_env(env)
    except SettingsError:
        # Raises again unless it was the secret, or the folder that keeps one.
        config = Settings.from_env({**env, "SECRET_KEY": "x" * environment.MIN_SECRET_LENGTH})
        if not config.production:
            raise
        raise SettingsError(_format_refusal(find_problems(config))) from None


def validate_settings(app: Flask) -> None:
    """Refuse bad settings in a new installation; in an existing one only log them.

    A command that serves no requests is refused only for unset data locations. A new production
    server logs its set-up code.

    Raises:
        SettingsError: the installation is new, and its settings are not acceptable.
    """
    config: Settings = app.extensions["settings"]
    serving = _is_serving()
    problems = find_problems(config)
    refused = [
        problem for problem in problems if problem.refused and (serving or _is_data_location_problem(config, problem))
    ]
    if not refused and not (serving and config.production):
        _log_problems(problems if serving else ())
        return
    is_set_up = has_association(config.database_url)
    if is_set_up is False and refused:
        raise SettingsError(_format_refusal([*refused, *(problem for problem in problems if not problem.refused)]))
    _log_problems(problems if serving else ())
    if is_set_up is False:
        log.warning("%s", format_set_up_message(config))


def _is_serving() -> bool:
    """Say whether this process serves requests, as opposed to running a command."""
    command = click.get_current_context(silent=True)
    return command is None or command.info_name in {"run", "web"}


def _is_data_location_problem(config: Settings, problem: SettingProblem) -> bool:
    """Return whether a problem concerns DATABASE_URL or KLUBBA_FILES in production."""
    return config.production and problem.name in {"DATABASE_URL", "KLUBBA_FILES"}


def _format_refusal(problems: Iterable[SettingProblem]) -> str:
    lines = (f"  {problem.name}\n    {problem.sentence}\n    {problem.advice}" for problem in problems)
    return "\n".join(("Klubba startar inte, eftersom inställningar saknas eller är fel.", *lines))


def _log_problems(problems: Iterable[SettingProblem]) -> None:
    for problem in problems:
        log.warning("%s %s", problem.sentence, problem.advice)


def set_up_code(secret_key: str) -> str:
    """Return the code that proves that the first user also runs the server.

    It is derived from the secret, so every process knows it and nothing is stored.
    """
    digest = hmac.digest(secret_key.encode(), b"set-up of the association", hashlib.sha256)
    encoded = base64.b32encode(digest).decode()
    return "-".join(encoded[start : start + 4] for start in (0, 4, 8))


def check_set_up_code(secret_key: str, typed: str) -> None:
    """Check the typed code, forgiving lower case, spaces and look-alike digits.

    Raises:
        DomainError: ``starting.wrong_code``.
    """
    normalized = "".join(typed.upper().translate(_LOOK_ALIKES).split())
    if not hmac.compare_digest(normalized.encode(), set_up_code(secret_key).replace("-", "").encode()):
        raise DomainError("starting.wrong_code", field="code")


def format_set_up_message(config: Settings) -> str:
    code = set_up_code(config.secret_key)
    return f"Här finns inget förbund ännu. Öppna {config.base_url} och skriv koden {code}."


def check_health() -> Iterator[CheckResult]:
    problems = find_problems(settings())
    for problem in problems:
        yield CheckResult(PART, HealthState.WARNING, problem.sentence, problem.advice)
    if overlap := settings().fleet_overlap:  # the office reads this, so it names no other association
        sentence = f"{overlap}: kan innehålla andra förbunds data, och får inte raderas."
        yield CheckResult(PART, HealthState.WARNING, sentence, f"Driftleverantören ser mer med {COMMAND} fleet list.")
    elif not problems:
        yield CheckResult(PART, HealthState.OK, "Inget saknas bland inställningarna.")


def init_app(app: Flask, *, from_environment: bool) -> None:
    """Register the health check, and validate settings that came from the environment."""
    errors.register_messages(SENTENCES)
    conditions.health_checks.subscribe(check_health)
    if from_environment:
        validate_settings(app)
