"""Bad settings stop a new installation, but only warn one that already has data."""

from __future__ import annotations

import secrets

import click
import pytest
from flask import Flask

from app.config import Settings, SettingsError
from app.kernel.health.conditions import HealthState
from app.kernel.ops import startup
from tests.support import people

FAULTS = {"SECRET_KEY", "DATABASE_URL", "KLUBBA_FILES", "KLUBBA_URL"}


@pytest.fixture
def good(shared_database, tmp_path):
    """Settings that a new installation starts with."""
    shared_database.clean()
    return {
        "KLUBBA_ENV": "production",
        "SECRET_KEY": secrets.token_urlsafe(48),
        "DATABASE_URL": shared_database.url,
        "KLUBBA_FILES": str(tmp_path),
        "KLUBBA_URL": "https://klubba.example",
        "KLUBBA_PROXIES": "1",
    }


def started(environment, command=None):
    """Start a program with this environment, as a web server or by a command."""
    app = Flask("klubba")
    app.extensions["settings"] = Settings.from_env(environment)
    if command is None:
        startup.validate_settings(app)
    else:
        with click.Context(click.Command(command), info_name=command):
            startup.validate_settings(app)
    return app


def named(environment):
    return {fault.name for fault in startup.find_problems(Settings.from_env(environment))}


def test_a_new_installation_starts_and_prints_the_code_that_the_set_up_asks_for(good, caplog):
    started(good)

    (line,) = caplog.messages
    assert startup.set_up_code(good["SECRET_KEY"]) in line
    assert "https://klubba.example" in line


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("SECRET_KEY", "a" * 40),
        ("KLUBBA_URL", ""),
        ("KLUBBA_URL", "http://klubba.example"),
        ("KLUBBA_URL", "https:/klubba.example"),
        ("KLUBBA_FILES", None),
    ],
)
def test_a_new_installation_is_refused_with_the_name_and_what_to_write(good, name, value):
    environment = {k: v for k, v in {**good, name: value}.items() if v is not None}
    with pytest.raises(SettingsError, match=f"(?s){name}.*Skriv {name}=") as refused:
        started(environment)
    assert isinstance(refused.value, RuntimeError)  # gunicorn prints the sentence alone


def test_every_fault_is_told_at_once_with_what_may_be_misspelt(good):
    few = {"KLUBBA_ENV": "prod", "SECRET_KEY": "kort", "DATABASE_URL": good["DATABASE_URL"]}
    with pytest.raises(SettingsError) as refused:
        started({**few, "KLUBBA_FILE": "/srv"})

    for words in ("SECRET_KEY", "KLUBBA_FILES saknas", "KLUBBA_URL saknas", "Menas KLUBBA_FILES?"):
        assert words in str(refused.value)


def test_a_misspelt_place_of_the_database_begins_no_other_installation(good, tmp_path):
    url = good.pop("DATABASE_URL")

    with pytest.raises(SettingsError, match=r"Menas DATABASE_URL\?"):
        started({**good, "KLUBBA_HOME": str(tmp_path), "DATABAS_URL": url})


def test_a_missing_secret_hides_no_other_fault():
    with pytest.raises(SettingsError) as refused:
        startup.load_settings({"KLUBBA_ENV": "production"})

    for name in FAULTS:
        assert f"{name} saknas" in str(refused.value)
    with pytest.raises(SettingsError, match="SMTP_PORT"):
        startup.load_settings({"KLUBBA_ENV": "production", "SMTP_PORT": "post"})


def test_an_installation_that_has_data_starts_and_is_warned(good, app, db_session, caplog):
    people.make_association(db_session)
    db_session.commit()
    started({"KLUBBA_ENV": "prod", "SECRET_KEY": "kort", "DATABASE_URL": good["DATABASE_URL"]})

    told = "\n".join(caplog.messages)
    assert "KLUBBA_URL saknas" in told
    assert "SECRET_KEY" in told
    assert "koden" not in told


def test_a_database_that_does_not_answer_is_never_taken_for_a_new_installation(good, tmp_path):
    (tmp_path / "k.sqlite3").write_bytes(b"not a database, and larger than its header" * 9)
    broken = {**good, "DATABASE_URL": f"sqlite:///{tmp_path}/k.sqlite3", "KLUBBA_URL": ""}

    assert startup.has_association(broken["DATABASE_URL"]) is None
    started(broken)


def test_a_command_may_prepare_a_new_installation_but_not_among_the_programs_files(good, caplog):
    started({**good, "KLUBBA_URL": ""}, command="flask")
    without = {name: value for name, value in good.items() if name != "DATABASE_URL"}

    assert caplog.messages == []
    with pytest.raises(SettingsError, match="DATABASE_URL saknas"):
        started(without, command="flask")
    with pytest.raises(SettingsError, match="KLUBBA_URL saknas"):
        started({**good, "KLUBBA_URL": ""}, command="run")


def test_letters_from_an_address_that_nobody_can_answer_are_warned_of(good):
    given = {**good, "SMTP_HOST": "post.klubba.example"}

    assert named(given) == named({**given, "MAIL_FROM": "klubba"}) == {"MAIL_FROM"}
    assert named({**given, "MAIL_FROM": "Förbundet <klubba@förbund.example>"}) == set()


def test_development_needs_nothing_unless_the_address_says_otherwise(tmp_path):
    secret = {"SECRET_KEY": secrets.token_urlsafe(48)}
    public = {**secret, "KLUBBA_URL": "https://klubba.example"}

    assert named(secret) == set()
    assert named({**secret, "KLUBBA_EVN": "production"}) == {"KLUBBA_EVN"}
    assert named(public) == {"KLUBBA_ENV"}
    assert named({**public, "KLUBBA_ENV": "development"}) == set()
    assert named({**secret, "KLUBBA_ENV": "staging"}) == {"KLUBBA_ENV"}


def test_the_conditions_say_what_is_missing_and_when_nothing_is(good):
    def told(environment):
        with started({**environment, "KLUBBA_X": "1"}, command="flask").app_context():
            return [(one.state, one.sentence) for one in startup.check_health()]

    (none, _) = told({**good, "KLUBBA_PROXIES": "0"})
    del good["KLUBBA_PROXIES"]
    (proxies, strange) = told(good)

    assert proxies[0] is strange[0] is HealthState.WARNING
    assert "KLUBBA_PROXIES är 0" in none[1]
    assert "KLUBBA_PROXIES saknas" in proxies[1]
    assert strange[1] == "KLUBBA_X är ingen inställning."


def ordered(app, *words):
    """Run a command as the framework does it."""
    with app.app_context():
        return app.test_cli_runner().invoke(args=words)


def test_nobody_sets_up_an_association_in_production_without_the_code(make_app):
    app = make_app(production=True, base_url="https://klubba.example")
    client, https = app.test_client(), {"base_url": "https://klubba.example"}
    kept = client.get("/kom-igang", **https).form()

    def send(page, **typed):
        return client.post(page, data={**kept, **typed}, without_token=True, **https)

    for page in ("/kom-igang/forbundet", "/kom-igang/du", "/kom-igang/kontrollera"):
        assert client.get(page, **https).location == "/kom-igang"
        assert send(page).location == "/kom-igang"
    wrong = send("/kom-igang", code="ABCD-EFGH-IJKL")
    assert wrong.status_code == 422
    assert "Koden stämmer inte" in wrong.words

    code = ordered(app, "set-up-code").output.split()[-1].strip(".")
    right = send("/kom-igang", code=f" {code.lower().replace('-', ' ')}")
    assert right.location == "/kom-igang/forbundet"
    assert client.get("/kom-igang/forbundet", **https).heading == "Förbundet"


def test_the_command_prints_no_code_that_would_be_of_no_use(make_app):
    told = ordered(make_app(), "set-up-code")

    assert told.exit_code == 1
    assert "behövs ingen kod" in told.output


def test_the_demonstration_is_not_loaded_in_production_by_mistake(make_app):
    told = ordered(make_app(production=True), "demo")

    assert told.exit_code == 1
    assert "--in-production" in told.output
