"""The application refuses to start with settings that would be wrong."""

from datetime import UTC, datetime
from pathlib import Path

import pytest

from app import config
from app.config import Settings, SettingsError
from tests.support.rights import made_unreadable

PRODUCTION = {"KLUBBA_ENV": "production", "SECRET_KEY": "h" * 32}


@pytest.mark.parametrize("secret", ["", "h" * 31])
def test_production_refuses_a_missing_or_short_secret(secret):
    with pytest.raises(SettingsError, match="SECRET_KEY"):
        Settings.from_env({"KLUBBA_ENV": "production", "SECRET_KEY": secret})


def test_production_takes_a_long_secret():
    settings = Settings.from_env(PRODUCTION)

    assert settings.production
    assert settings.secret_key == "h" * 32


def test_development_keeps_one_secret_per_checkout_readable_by_its_owner(tmp_path, monkeypatch):
    monkeypatch.setattr(config, "ROOT", tmp_path)

    first, second = Settings.from_env({}), Settings.from_env({})

    assert first.secret_key == second.secret_key
    assert len(first.secret_key) >= config.MIN_SECRET
    assert (tmp_path / "var" / "secret").stat().st_mode & 0o777 == 0o600


def test_all_data_defaults_to_klubba_home(tmp_path):
    home = tmp_path / "förbundets data"
    settings = Settings.from_env({"KLUBBA_HOME": str(home)})

    assert settings.database_url == f"sqlite:///{home}/klubba.sqlite3"
    assert settings.storage_dir == home / "files"
    assert settings.secret_key == (home / "secret").read_text()
    assert home.stat().st_mode & 0o777 == 0o700


def test_specific_variables_override_klubba_home(tmp_path):
    overrides = {"KLUBBA_HOME": str(tmp_path), "DATABASE_URL": "sqlite:////a/b", "KLUBBA_FILES": "/a/c"}
    settings = Settings.from_env({**PRODUCTION, **overrides})

    assert (settings.database_url, settings.storage_dir) == ("sqlite:////a/b", Path("/a/c"))


def test_a_home_that_cannot_be_a_folder_is_refused_with_the_reason(tmp_path):
    (tmp_path / "file").write_text("")

    with pytest.raises(SettingsError, match="Not a directory"):
        Settings.from_env({"KLUBBA_HOME": str(tmp_path / "file" / "data")})


def test_unreadable_password_file_error_names_the_variable(tmp_path):
    file = tmp_path / "mail-password"
    file.write_bytes("lösenord".encode("latin-1"))
    env = {"KLUBBA_HOME": str(tmp_path), "SMTP_PASSWORD_FILE": str(file), "SECRET_KEY": "x" * 40}
    prefix = f"SMTP_PASSWORD_FILE={file}: "

    with pytest.raises(SettingsError, match=f"{prefix}filen är ingen text i UTF-8"):
        Settings.from_env(env)
    with made_unreadable(file), pytest.raises(SettingsError, match=f"{prefix}programmets användare får"):
        Settings.from_env(env)


def test_an_installed_program_keeps_its_data_with_the_users_own(monkeypatch, tmp_path):
    monkeypatch.setattr(config, "INSTALLED", True)
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path))

    assert config.data_home({}) == tmp_path / "klubba"


@pytest.mark.parametrize(
    ("url", "expected_url"),
    [
        ("postgres://u@h/d", "postgresql+psycopg://u@h/d"),
        ("postgresql://u@h/d", "postgresql+psycopg://u@h/d"),
        ("postgresql+psycopg://u@h/d", "postgresql+psycopg://u@h/d"),
        ("sqlite:////tmp/k.sqlite3", "sqlite:////tmp/k.sqlite3"),
    ],
)
def test_short_database_addresses_are_understood(url, expected_url):
    assert Settings.from_env({**PRODUCTION, "DATABASE_URL": url}).database_url == expected_url


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("DATABASE_URL", "mysql://h/d"),
        ("SMTP_PORT", "smtp"),
        ("SMTP_PORT", "0"),
        ("SMTP_PORT", "65536"),
        ("SMTP_SECURITY", "ja"),
        ("SMTP_SECURITY", "none"),
    ],
)
def test_a_wrong_value_is_refused_by_name(name, value):
    with pytest.raises(SettingsError, match=name):
        Settings.from_env({**PRODUCTION, name: value})


@pytest.mark.parametrize(
    ("written", "read"),
    [
        ("STARTTLS", "starttls"),
        ("Start-TLS", "starttls"),
        ("", "starttls"),
        ("TLS", "tls"),
        ("SSL/TLS", "tls"),
        ("ssl", "tls"),
    ],
)
def test_the_security_of_mail_is_read_as_other_programs_spell_it(written, read):
    assert Settings.from_env({**PRODUCTION, "SMTP_SECURITY": written}).smtp_security == read


TOKENS = {
    "SMTP_USERNAME": "klubba@forbund.example",
    "SMTP_OAUTH_CLIENT_ID": "klubba",
    "SMTP_OAUTH_CLIENT_SECRET": "hemligt",
    "SMTP_OAUTH_TENANT": "forbund.example",
}


def test_tokens_for_mail_come_from_the_tenant_or_from_the_address_that_is_given():
    tenant_oauth = Settings.from_env({**PRODUCTION, **TOKENS}).smtp_oauth
    other = {**TOKENS, "SMTP_OAUTH_TOKEN_URL": "https://inloggning.example/token"}
    explicit_oauth = Settings.from_env({**PRODUCTION, **other}).smtp_oauth

    assert tenant_oauth.token_url.endswith("/forbund.example/oauth2/v2.0/token")
    assert explicit_oauth.token_url == "https://inloggning.example/token"
    assert "hemligt" not in repr(explicit_oauth)


@pytest.mark.parametrize("missing", sorted(set(TOKENS) - {"SMTP_OAUTH_CLIENT_ID"}))
def test_what_is_missing_for_tokens_is_named(missing):
    with pytest.raises(SettingsError, match=missing):
        Settings.from_env({**PRODUCTION, **TOKENS, missing: ""})


def test_secret_can_be_read_from_a_file(tmp_path):
    file = tmp_path / "lösen"
    file.write_text("blåbär\n", encoding="utf-8")

    settings = Settings.from_env({**PRODUCTION, "SMTP_PASSWORD_FILE": str(file)})
    assert settings.smtp_password == "blåbär"


def test_mail_without_tls_is_for_development_only():
    settings = Settings.from_env({"SECRET_KEY": "h" * 32, "SMTP_SECURITY": "none"})

    assert settings.smtp_security == "none"


def test_a_set_clock_needs_a_zone_and_never_counts_in_production():
    env = {"SECRET_KEY": "h" * 32, "KLUBBA_CLOCK": "2016-11-18T08:00+00:00"}

    assert Settings.from_env(env).clock == datetime(2016, 11, 18, 8, tzinfo=UTC)
    assert Settings.from_env({**env, **PRODUCTION}).clock is None
    with pytest.raises(SettingsError, match="KLUBBA_CLOCK"):
        Settings.from_env({**env, "KLUBBA_CLOCK": "2016-11-18T08:00"})


@pytest.mark.parametrize(
    ("written", "production"),
    [
        ("production", True),
        ("PRODUCTION", True),
        ("prod", True),
        ('"production "', True),
        (" 'Produktion'\r", True),
        ("", False),
        ("Development", False),
        ("dev", False),
    ],
)
def test_the_kind_of_installation_means_what_people_mean(written, production):
    assert Settings.from_env({**PRODUCTION, "KLUBBA_ENV": written}).production is production


@pytest.mark.parametrize("written", ["staging", "produciton", "1", "production,"])
def test_a_kind_that_nobody_knows_is_development_as_it_was_in_release_1(written):
    settings = Settings.from_env({**PRODUCTION, "KLUBBA_ENV": written})

    assert (settings.production, settings.unknown_kind) == (False, written)


@pytest.mark.parametrize("written", ["production", "prod", "Produktion", " PRODUCTION "])
@pytest.mark.parametrize(("name", "value"), [("SECRET_KEY", "kort"), ("SECRET_KEY", ""), ("SMTP_SECURITY", "none")])
def test_every_spelling_of_production_refuses_the_same(tmp_path, written, name, value):
    Settings.from_env({"KLUBBA_HOME": str(tmp_path)})  # a trial has left its secret there

    with pytest.raises(SettingsError, match=name):
        Settings.from_env({**PRODUCTION, "KLUBBA_HOME": str(tmp_path), "KLUBBA_ENV": written, name: value})


def test_the_port_is_part_of_the_address_that_mails_link_to():
    assert Settings.from_env({**PRODUCTION, "PORT": "8123"}).base_url == "http://127.0.0.1:8123"


@pytest.mark.parametrize("word", ["1", "True", "JA", "on"])
def test_what_is_switched_on_may_be_said_in_several_ways(word):
    assert Settings.from_env({**PRODUCTION, "KLUBBA_SEAL_SELF_MADE": word}).seal.self_made


def test_the_developer_flag_never_counts_in_production():
    assert Settings.from_env({"SECRET_KEY": "h" * 32, "KLUBBA_DEVELOPER": "1"}).developer
    assert not Settings.from_env({**PRODUCTION, "KLUBBA_DEVELOPER": "1"}).developer


def test_the_number_of_trusted_proxies_is_a_number():
    assert Settings.from_env({**PRODUCTION, "KLUBBA_PROXIES": "1"}).proxies == 1
    with pytest.raises(SettingsError, match="KLUBBA_PROXIES"):
        Settings.from_env({**PRODUCTION, "KLUBBA_PROXIES": "en"})
