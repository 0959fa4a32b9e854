"""What people write in the environment is read as they mean it."""

import random
import re

import pytest

from app import environment
from app.config import ROOT


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("https://klubba.example", "https://klubba.example"),
        ("HTTPS://Klubba.Example:443/", "https://klubba.example"),
        ("http://klubba.example:80", "http://klubba.example"),
        ("https://klubba.example:8443/", "https://klubba.example:8443"),
        ("https://klubba.förbundet.example", "https://klubba.xn--frbundet-n4a.example"),
        ('"klubba.example"', "https://klubba.example"),
        ("https://forbundet.example/klubba/", "https://forbundet.example/klubba"),
        ("http://[::1]:8000/", "http://[::1]:8000"),
    ],
)
def test_an_address_is_written_as_browsers_write_it(written, meant):
    assert environment.normalize_url(written) == meant


@pytest.mark.parametrize(
    "written",
    [
        "",
        "https:/klubba.example",
        "http//klubba",
        "ftp://klubba.example",
        "https://a b.example",
        "https://klubba.example:99999",
        "https://x.example/?a=1",
        f"https://{'a' * 70}.example",
    ],
)
def test_what_is_no_address_is_not_taken_for_one(written):
    with pytest.raises(ValueError, match=r"."):
        environment.normalize_url(written)
    assert environment.get_origin(written) == ""


@pytest.mark.parametrize(
    "secret",
    [
        "kort",
        "a" * 40,
        "ab" * 20,
        "0123456789" * 4,
        "abcdefghijklmnopqrstuvwxyz0123456789",
        "lösenord" * 5,
        "at least 32 random characters, please",
        "byt ut mig mot något som ingen kan gissa",
        "change-me-to-something-long-and-random",
    ],
)
def test_a_secret_that_can_be_guessed_is_found(secret):
    assert environment.is_guessable(secret)


def test_the_secret_of_the_manuals_example_counts_as_none():
    example = (ROOT / "docs/operations/install/klubba.env").read_text("utf-8")
    secret = re.search("SECRET_KEY='(.+)'", example)[1]

    assert environment.is_guessable(secret)


def test_a_random_secret_and_a_long_sentence_are_never_called_weak():
    rng = random.Random(1)
    random_secrets = ["".join(rng.choices("0123456789abcdef", k=32)) for _ in range(500)]

    assert [secret for secret in random_secrets if environment.is_guessable(secret)] == []
    assert not environment.is_guessable("sju gamla båtar gungar vid Norrsele brygga")


def test_misspelt_variable_gets_a_suggestion():
    known_names = {"KLUBBA_URL", "KLUBBA_FILES", "KLUBBA_ENV", "SECRET_KEY"}
    set_names = ["KLUBBA_FILE", "klubba_url", "KLUBBA_EVN", "KLUBBA_SECRET_KEY", "KLUBBA_X", "PATH"]

    assert environment.find_misspelt_names([*set_names, *known_names], known_names) == {
        "KLUBBA_EVN": "KLUBBA_ENV",
        "KLUBBA_FILE": "KLUBBA_FILES",
        "KLUBBA_SECRET_KEY": "SECRET_KEY",
        "KLUBBA_X": "",
        "klubba_url": "KLUBBA_URL",
    }


def test_unprefixed_misspelling_is_reported_only_if_the_real_variable_is_unset():
    known_names = {"DATABASE_URL", "SECRET_KEY", "SMTP_HOST", "MAIL_FROM", "PORT", "KLUBBA_HOME"}
    others = ["PATH", "HOME", "LANG", "PGPORT", "PORTS", "LOGNAME", "SMTP_SERVER", "EMAIL"]

    assert environment.find_misspelt_names([*others, "DATABAS_URL", "SMTP_HOSTT"], known_names) == {
        "DATABAS_URL": "DATABASE_URL",
        "SMTP_HOSTT": "SMTP_HOST",
    }
    assert environment.find_misspelt_names(["DATABASE_URI", "DATABASE_URL"], known_names) == {}


@pytest.mark.parametrize(
    ("name", "written", "meant"),
    [
        ("KLUBBA_HOME", "/var/lib/klubba\r", "/var/lib/klubba"),
        ("DATABASE_URL", "'postgresql://klubba@/klubba'\r\n", "postgresql://klubba@/klubba"),
        ("SMTP_HOST", ' "post.klubba.example" ', "post.klubba.example"),
        ("SECRET_KEY", "'med tecken' \r", "'med tecken' "),
        ("SMTP_PASSWORD", '"hemligt"\n', '"hemligt"'),
        ("PORT", "8000\r", "8000"),
        ("PS1", "$ ", "$ "),
    ],
)
def test_line_ends_and_quotes_of_a_file_of_settings_are_no_part_of_it(name, written, meant):
    env = {name: written}
    environment.tidy(env)

    assert env == {name: meant}


def test_a_name_without_a_value_is_as_good_as_none():
    env = {"PORT": "", "KLUBBA_PROXIES": "''", "WEB_WORKERS": " ", "PS1": ""}
    environment.tidy(env)

    assert env == {"PS1": ""}


@pytest.mark.parametrize(("name", "prefix"), [("KLUBBA_FILES", ""), ("DATABASE_URL", "sqlite:///")])
def test_untidy_path_is_kept_when_it_exists(tmp_path, name, prefix):
    path = tmp_path / "klubba\r"
    path.touch()
    env = {name: f"{prefix}{path}"}
    environment.tidy(env)

    assert env == {name: f"{prefix}{path}"}


@pytest.mark.parametrize(
    "address", ["", "http://127.0.0.1:8000", "http://192.168.1.5", "http://kansli", "https://klubba.local"]
)
def test_an_address_of_one_machine_or_network_is_not_public(address):
    assert not environment.is_public(address)


def test_a_domain_name_is_public():
    assert environment.is_public("https://klubba.example")
