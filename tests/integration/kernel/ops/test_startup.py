"""Bad settings stop a new installation, but only warn one that already has data."""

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
def valid_env(shared_database, tmp_path):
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


def start_app(environment, command=None):
    """Start a program with this environment, as a web server or by a command."""
    app = Flask("klubba")
    app.extensions["settings"] = Settings.from_env(environment)
    if command is None:
        startup.validate_settings(app)
    else:
        with click.Context(click.Command(command), info_name=command):
            startup.validate_settings(app)
    return app


def find_problem_names(environment):
    return {problem.name for problem in startup.find_problems(Settings.from_env(environment))}


def test_a_new_installation_starts_and_prints_the_code_that_the_set_up_asks_for(valid_env, caplog):
    start_app(valid_env)

    (line,) = caplog.messages
    assert startup.set_up_code(valid_env["SECRET_KEY"]) in line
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
def test_a_new_installation_is_refused_with_the_name_and_what_to_write(valid_env, name, value):
    environment = {k: v for k, v in {**valid_env, name: value}.items() if v is not None}
    with pytest.raises(SettingsError, match=f"(?s){name}.*Skriv {name}=") as refused:
        start_app(environment)
    assert isinstance(refused.value, RuntimeError)  # gunicorn prints the sentence alone


def test_all_problems_and_likely_misspellings_are_reported_together(valid_env):
    incomplete_env = {"KLUBBA_ENV": "prod", "SECRET_KEY": "a" * 32, "DATABASE_URL": valid_env["DATABASE_URL"]}
    with pytest.raises(SettingsError) as refused:
        start_app({**incomplete_env, "KLUBBA_FILE": "/srv"})

    for phrase in ("SECRET_KEY", "KLUBBA_FILES saknas", "KLUBBA_URL saknas", "Menas KLUBBA_FILES?"):
        assert phrase in str(refused.value)


def test_a_misspelt_place_of_the_database_begins_no_other_installation(valid_env, tmp_path):
    url = valid_env.pop("DATABASE_URL")

    with pytest.raises(SettingsError, match=r"Menas DATABASE_URL\?"):
        start_app({**valid_env, "KLUBBA_HOME": str(tmp_path), "DATABAS_URL": url})


def test_a_missing_secret_hides_no_other_fault():
    with pytest.raises(SettingsError) as refused:
        startup.load_settings({"KLUBBA_ENV": "production"})

    for name in FAULTS:
        assert f"{name} saknas" in str(refused.value)
    with pytest.raises(SettingsError, match="SMTP_PORT"):
        startup.load_settings({"KLUBBA_ENV": "production", "SMTP_PORT": "post"})


def test_an_installation_that_has_data_starts_and_is_warned(valid_env, app, db_session, caplog):
    people.make_association(db_session)
    db_session.commit()
    start_app({"KLUBBA_ENV": "prod", "SECRET_KEY": "a" * 32, "DATABASE_URL": valid_env["DATABASE_URL"]})

    log_text = "\n".join(caplog.messages)
    assert "KLUBBA_URL saknas" in log_text
    assert "SECRET_KEY" in log_text
    assert "koden" not in log_text


def test_a_database_that_does_not_answer_is_never_taken_for_a_new_installation(valid_env, tmp_path):
    (tmp_path / "k.sqlite3").write_bytes(b"not a database, and larger than its header" * 9)
    broken = {**valid_env, "DATABASE_URL": f"sqlite:///{tmp_path}/k.sqlite3", "KLUBBA_URL": ""}

    assert startup.has_association(broken["DATABASE_URL"]) is None
    start_app(broken)


def test_a_command_may_prepare_a_new_installation_but_not_among_the_programs_files(
    valid_env, caplog, monkeypatch, tmp_path
):
    monkeypatch.setattr("app.config.ROOT", tmp_path)  # the checkout has data after `make run`
    start_app({**valid_env, "KLUBBA_URL": ""}, command="flask")
    without = {name: value for name, value in valid_env.items() if name != "DATABASE_URL"}

    assert caplog.messages == []
    with pytest.raises(SettingsError, match="DATABASE_URL saknas"):
        start_app(without, command="flask")
    with pytest.raises(SettingsError, match="KLUBBA_URL saknas"):
        start_app({**valid_env, "KLUBBA_URL": ""}, command="run")


def test_missing_or_invalid_mail_from_is_reported(valid_env):
    env = {**valid_env, "SMTP_HOST": "post.klubba.example"}

    assert find_problem_names(env) == find_problem_names({**env, "MAIL_FROM": "klubba"}) == {"MAIL_FROM"}
    assert find_problem_names({**env, "MAIL_FROM": "Förbundet <klubba@förbund.example>"}) == set()


def test_development_needs_nothing_unless_the_address_says_otherwise(tmp_path):
    secret = {"SECRET_KEY": secrets.token_urlsafe(48)}
    public = {**secret, "KLUBBA_URL": "https://klubba.example"}

    assert find_problem_names(secret) == set()
    assert find_problem_names({**secret, "KLUBBA_EVN": "production"}) == {"KLUBBA_EVN"}
    assert find_problem_names(public) == {"KLUBBA_ENV"}
    assert find_problem_names({**public, "KLUBBA_ENV": "development"}) == set()
    assert find_problem_names({**secret, "KLUBBA_ENV": "staging"}) == {"KLUBBA_ENV"}


def test_health_check_warns_about_proxies_and_unknown_variables(valid_env):
    def read_health(environment):
        with start_app({**environment, "KLUBBA_X": "1"}, command="flask").app_context():
            return [(check.state, check.sentence) for check in startup.check_health()]

    (zero_proxies, _) = read_health({**valid_env, "KLUBBA_PROXIES": "0"})
    del valid_env["KLUBBA_PROXIES"]
    (proxies, unknown_variable) = read_health(valid_env)

    assert proxies[0] is unknown_variable[0] is HealthState.WARNING
    assert "KLUBBA_PROXIES är 0" in zero_proxies[1]
    assert "KLUBBA_PROXIES saknas" in proxies[1]
    assert unknown_variable[1] == "KLUBBA_X är ingen inställning."


def run_command(app, *arguments):
    """Run a command as the framework does it."""
    with app.app_context():
        return app.test_cli_runner().invoke(args=arguments)


def test_nobody_sets_up_an_association_in_production_without_the_code(make_app):
    app = make_app(production=True, base_url="https://klubba.example")
    client, https = app.test_client(), {"base_url": "https://klubba.example"}
    form = client.get("/kom-igang", **https).form()

    def send(page, **typed):
        return client.post(page, data={**form, **typed}, without_token=True, **https)

    for page in ("/kom-igang/forbundet", "/kom-igang/du", "/kom-igang/kontrollera"):
        assert client.get(page, **https).location == "/kom-igang"
        assert send(page).location == "/kom-igang"
    wrong = send("/kom-igang", code="ABCD-EFGH-IJKL")
    assert wrong.status_code == 422
    assert "Koden stämmer inte" in wrong.words

    code = run_command(app, "set-up-code").output.split()[-1].strip(".")
    right = send("/kom-igang", code=f" {code.lower().replace('-', ' ')}")
    assert right.location == "/kom-igang/forbundet"
    assert client.get("/kom-igang/forbundet", **https).heading == "Förbundet"


def test_the_command_prints_no_code_that_would_be_of_no_use(make_app):
    command_run = run_command(make_app(), "set-up-code")

    assert command_run.exit_code == 1
    assert "behövs ingen kod" in command_run.output


def test_the_demonstration_is_not_loaded_in_production_by_mistake(make_app):
    command_run = run_command(make_app(production=True), "demo")

    assert command_run.exit_code == 1
    assert "--in-production" in command_run.output
