"""Every environment variable is documented, and keeps its meaning."""

import re
import runpy
from datetime import UTC, date, datetime
from operator import attrgetter
from pathlib import Path

import pytest

from app.config import ROOT, Settings
from app.environment import WatchedEnvironment

# What was written in the environment, and what it meant: a path into Settings and its value.
SECRET = "en lång hemlighet med många olika tecken 27"
VARIABLES = {
    "DATABASE_URL": ("postgres://anna@db/forbund", "database_url", "postgresql+psycopg://anna@db/forbund"),
    "KLUBBA_CLOCK": ("2017-02-24T09:00+01:00", "clock", datetime(2017, 2, 24, 8, tzinfo=UTC)),
    "KLUBBA_DEVELOPER": ("1", "developer", True),
    "KLUBBA_ENV": ("production", "production", True),
    "KLUBBA_FILES": ("/srv/klubba/files", "storage_dir", Path("/srv/klubba/files")),
    "KLUBBA_FLEET_NAME": ("alvbygden", "fleet_name", "alvbygden"),
    "KLUBBA_FLEET_OVERLAP": ("Hemmappen /srv", "fleet_overlap", "Hemmappen /srv"),
    "KLUBBA_HOME": ("/srv/klubba", "storage_dir", Path("/srv/klubba/files")),
    "KLUBBA_IMAP_CA_FILE": ("/etc/ssl/egen.pem", "imap.ca_file", "/etc/ssl/egen.pem"),
    "KLUBBA_IMAP_FOLDER": ("Diarium", "imap.folder", "Diarium"),
    "KLUBBA_IMAP_HOST": ("post.example", "imap.host", "post.example"),
    "KLUBBA_IMAP_OAUTH_CLIENT_ID": ("klubba", "imap.oauth.client_id", "klubba"),
    "KLUBBA_IMAP_OAUTH_CLIENT_SECRET": ("hemligt", "imap.oauth.client_secret", "hemligt"),
    "KLUBBA_IMAP_OAUTH_SCOPE": ("post", "imap.oauth.scope", "post"),
    "KLUBBA_IMAP_OAUTH_TENANT": ("a.example", "imap.oauth.token_url", "https://login.microsoftonline.com/a.example/oauth2/v2.0/token"),
    "KLUBBA_IMAP_OAUTH_TOKEN_URL": ("https://post.example/token", "imap.oauth.token_url", "https://post.example/token"),
    "KLUBBA_IMAP_PASSWORD": ("lösen", "imap.password", "lösen"),
    "KLUBBA_IMAP_PORT": ("1993", "imap.port", 1993),
    "KLUBBA_IMAP_SECURITY": ("starttls", "imap.uses_starttls", True),
    "KLUBBA_IMAP_SINCE": ("2027-01-31", "imap.since", date(2027, 1, 31)),
    "KLUBBA_IMAP_USERNAME": ("kansli", "imap.username", "kansli"),
    "KLUBBA_LOGIN": (__file__, "login_file", Path(__file__)),
    "KLUBBA_METRICS_TOKEN": (SECRET, "metrics_token", SECRET),
    "KLUBBA_PROXIES": ("1", "proxies", 1),
    "KLUBBA_SEAL_KEY": (__file__, "seal.key_file", Path(__file__)),
    "KLUBBA_SEAL_PASSWORD": ("hänglås", "seal.password", "hänglås"),
    "KLUBBA_SEAL_SELF_MADE": ("1", "seal.self_made", True),
    "KLUBBA_SEAL_TIMESTAMP": ("https://tid.example/", "seal.timestamp_url", "https://tid.example/"),
    "KLUBBA_SEAL_TRUST": (__file__, "seal.trust_file", Path(__file__)),
    "KLUBBA_SIGNING": (__file__, "signing_file", Path(__file__)),
    "KLUBBA_SIGNING_TOKEN": ("hemligt", "signing_token", "hemligt"),
    "KLUBBA_URL": ("https://klubba.example", "base_url", "https://klubba.example"),
    "MAIL_FROM": ("kansli@forbund.example", "mail_from", "kansli@forbund.example"),
    "PORT": ("8123", "base_url", "http://127.0.0.1:8123"),
    "KLUBBA_S3_ACCESS_KEY": ("ID123", "s3.access_key", "ID123"),
    "KLUBBA_S3_BUCKET": ("alvbygden", "s3.bucket", "alvbygden"),
    "KLUBBA_S3_REGION": ("se-sto-1", "s3.region", "se-sto-1"),
    "KLUBBA_S3_SECRET_KEY": ("hemligt", "s3.secret_key", "hemligt"),
    "KLUBBA_S3_URL": ("https://s3.example", "s3.url", "https://s3.example"),
    "SECRET_KEY": (SECRET, "secret_key", SECRET),
    "SMTP_CA_FILE": ("/etc/ssl/egen.pem", "smtp_ca_file", "/etc/ssl/egen.pem"),
    "SMTP_HOST": ("post.example", "smtp_host", "post.example"),
    "SMTP_OAUTH_CLIENT_ID": ("klubba", "smtp_oauth.client_id", "klubba"),
    "SMTP_OAUTH_CLIENT_SECRET": ("hemligt", "smtp_oauth.client_secret", "hemligt"),
    "SMTP_OAUTH_SCOPE": ("post", "smtp_oauth.scope", "post"),
    "SMTP_OAUTH_TENANT": ("a.example", "smtp_oauth.token_url", "https://login.microsoftonline.com/a.example/oauth2/v2.0/token"),
    "SMTP_OAUTH_TOKEN_URL": ("https://post.example/token", "smtp_oauth.token_url", "https://post.example/token"),
    "SMTP_PASSWORD": ("lösen", "smtp_password", "lösen"),
    "SMTP_PORT": ("465", "smtp_port", 465),
    "SMTP_SECURITY": ("tls", "smtp_security", "tls"),
    "SMTP_USERNAME": ("klubba", "smtp_username", "klubba"),
}  # fmt: skip
SERVER = {"PORT": "bind", "WEB_WORKERS": "workers", "LOG_LEVEL": "loglevel", "KLUBBA_BIND": "bind"}
FLEET = {"KLUBBA_FLEET"}  # tests/server/test_fleet.py
IN_FILES = {  # and where the secret in the file that is named ends up
    "KLUBBA_IMAP_OAUTH_CLIENT_SECRET_FILE": "imap.oauth.client_secret",
    "KLUBBA_IMAP_PASSWORD_FILE": "imap.password",
    "KLUBBA_SEAL_PASSWORD_FILE": "seal.password",
    "KLUBBA_S3_SECRET_KEY_FILE": "s3.secret_key",
    "SMTP_OAUTH_CLIENT_SECRET_FILE": "smtp_oauth.client_secret",
    "SMTP_PASSWORD_FILE": "smtp_password",
}
# Tokens for mail, a mailbox and a bucket are read when all of this is there.
TOKENS = {
    "KLUBBA_IMAP_HOST": "b.example",
    "KLUBBA_IMAP_OAUTH_CLIENT_SECRET": "x",
    "KLUBBA_IMAP_USERNAME": "post@b.example",
    "KLUBBA_S3_ACCESS_KEY": "id",
    "KLUBBA_S3_BUCKET": "bucket",
    "KLUBBA_S3_SECRET_KEY": "x",
    "KLUBBA_S3_URL": "https://b.example",
    "SMTP_OAUTH_CLIENT_ID": "id",
    "SMTP_OAUTH_CLIENT_SECRET": "x",
    "SMTP_OAUTH_TENANT": "b.example",
    "SMTP_USERNAME": "post@b.example",
}


def list_variables():
    """Return the names of the variables that the settings and the web server are read from."""
    environment = WatchedEnvironment()
    Settings.from_env(environment)
    server = re.findall(r'environ\.(?:get|setdefault)\("(\w+)"', (ROOT / "gunicorn.conf.py").read_text("utf-8"))
    return sorted(environment.asked | set(server))


def test_every_variable_is_documented():
    documented_words = set(re.findall(r"\w+", (ROOT / "docs/operations/configuration.md").read_text("utf-8")))

    assert [name for name in list_variables() if name not in documented_words] == []


def test_every_variable_keeps_its_meaning(monkeypatch):
    for name in list_variables():
        if name in VARIABLES:
            value, path, meaning = VARIABLES[name]
            settings = Settings.from_env({"SECRET_KEY": SECRET, **TOKENS, name: value})
            assert attrgetter(path)(settings) == meaning, name
        if name in SERVER:
            monkeypatch.setenv(name, "9")
            assert "9" in str(runpy.run_path(str(ROOT / "gunicorn.conf.py"))[SERVER[name]])
        assert name in {*VARIABLES, *SERVER, *IN_FILES, *FLEET}, "say above what it means"


@pytest.mark.parametrize(("fleet", "workers"), [("", 1), ("/etc/klubba/fleet", 2)])
def test_one_association_gets_one_web_process_and_a_fleet_two(fleet, workers, monkeypatch):
    monkeypatch.setenv("KLUBBA_FLEET", fleet)
    monkeypatch.delenv("WEB_WORKERS", raising=False)
    assert runpy.run_path(str(ROOT / "gunicorn.conf.py"))["workers"] == workers


@pytest.mark.parametrize("written", ["två", "0", "-1"])
def test_server_rejects_an_invalid_worker_count(written, monkeypatch):
    monkeypatch.setenv("WEB_WORKERS", written)
    with pytest.raises(SystemExit, match=f"WEB_WORKERS={written} är inget antal"):
        runpy.run_path(str(ROOT / "gunicorn.conf.py"))


@pytest.mark.parametrize("name", IN_FILES)
def test_every_secret_is_read_from_a_file(name, tmp_path):
    (tmp_path / "secret").write_text("hänglås\r\n", "utf-8")

    settings = Settings.from_env({"SECRET_KEY": SECRET, **TOKENS, name: str(tmp_path / "secret")})

    assert attrgetter(IN_FILES[name])(settings) == "hänglås"
