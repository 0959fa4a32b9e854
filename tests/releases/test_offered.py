"""Every URL, command, variable, field and name that a release offered still works."""

from __future__ import annotations

import inspect
import io
import json
import runpy
import subprocess
import zipfile
from datetime import UTC, date, datetime
from importlib import import_module
from operator import attrgetter
from pathlib import Path, PurePosixPath

import click
import pytest
from flask import Blueprint
from werkzeug.routing import RequestRedirect

from app import create_app
from app.config import ROOT, Settings
from app.documents.files.services import TEMPLATES
from app.documents.kinds import KINDS
from app.documents.word import validate_template
from app.kernel.http.authz import PUBLIC, requires
from scripts import offered
from tests.conftest import build_settings

RELEASES = sorted(offered.RELEASES.glob("*.offered.json"))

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
FILLED = {
    "backup": ("to=/plats/kopia", "/plats/kopia"),
    "migration": ("m=lägg till", '"lägg till"'),
    "mutants": ("m=registry", "registry"),
    "test": ("PYTEST_WORKERS=7", "-n 7"),
}


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    """The program as a server runs it."""
    return create_app(build_settings("sqlite://", tmp_path_factory.mktemp("program")))


@pytest.fixture(params=[*RELEASES, Path("next")], ids=lambda path: path.name.partition(".")[0])
def release(request, program):
    """What one release offered, or what the next one will, so that it can be made at any time."""
    if request.param in RELEASES:
        return offered.read_release_interface(request.param)
    return json.loads(json.dumps(offered.describe_public_interface(program)))


def test_every_released_url_still_resolves(release, program):
    adapter = program.url_map.bind("klubba.example")

    def unanswered(path, method, values):
        try:
            rule, _ = adapter.match(path, method=method, return_rule=True)
        except RequestRedirect as error:
            moved = error.new_url.removeprefix("http://klubba.example")
            return unanswered(moved, method, None)
        except Exception as error:  # noqa: BLE001 -- werkzeug's "not found" and its kin
            return f"{method} {path}: {type(error).__name__}"
        # A page that is gone must not be taken for another that has a name in that place.
        return values is not None and rule.rule.count("<") != values and f"{path} is {rule.rule}"

    problems = [
        unanswered(path, method, address.count("<"))
        for address, route in release["addresses"].items()
        for path in route["examples"]
        for method in route["methods"]
    ]
    assert [problem for problem in problems if problem] == []
    assert len(problems) > 300
    assert unanswered("/finns-inte", "GET", 0) == "GET /finns-inte: NotFound"


@pytest.mark.parametrize("method", ["GET", "POST"])
def test_alias_url_redirects_with_method_and_query_string(tmp_path, method):
    app = create_app(build_settings("sqlite://", tmp_path))
    views = Blueprint("letters_of_old", __name__)

    @views.route("/gammal/<int:number>", methods=["GET", "POST"], alias=True)
    @views.route("/ny/<int:number>", methods=["GET", "POST"])
    @requires(PUBLIC)
    def show(number):
        return f"{number}"

    app.register_blueprint(views)

    response = app.test_client().open("/gammal/7?sida=2", method=method)

    assert (response.status_code, response.location) == (308, "http://localhost/ny/7?sida=2")


def test_every_released_command_still_takes_its_flags_and_arguments(release, program):
    def get_command(name):
        command = program.cli
        for word in name.split():
            command = command.commands[word]
        return command

    for name, released in release["commands"].items():
        options = {
            opt: option.is_flag
            for option in get_command(name).params
            if isinstance(option, click.Option)
            for opt in option.opts + option.secondary_opts
        }
        arguments = [p for p in get_command(name).params if isinstance(p, click.Argument)]
        demanded = [p.name for p in get_command(name).params if p.required and p not in arguments]

        assert {o: f for o, f in options.items() if o in released["options"]} == released["options"], name
        assert len(arguments) >= len(released["arguments"]), name
        assert not any(p.required for p in arguments[len(released["arguments"]) :]), name
        assert set(demanded) <= {o.lstrip("-") for o in released["options"]} | {"day"}, name


def test_every_released_make_target_still_works(release, monkeypatch):
    for name in ("MAKEFLAGS", "MFLAGS", "MAKEOVERRIDES"):  # they carry the variables of a make that runs the tests
        monkeypatch.delenv(name, raising=False)
    for target in release["make"]:
        variable, expected_output = FILLED.get(target, ("unused=1", ""))
        command = ["make", "-n", target, variable]
        process = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
        assert process.returncode == 0, process.stderr
        assert expected_output in process.stdout, target


def test_every_released_variable_still_means_the_same(release, monkeypatch):
    for name in release["variables"]:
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
def test_every_secret_is_still_read_from_a_file(name, tmp_path):
    (tmp_path / "secret").write_text("hänglås\r\n", "utf-8")

    settings = Settings.from_env({"SECRET_KEY": SECRET, **TOKENS, name: str(tmp_path / "secret")})

    assert attrgetter(IN_FILES[name])(settings) == "hänglås"


def test_every_released_template_field_is_still_there(release):
    for name, released in release["templates"].items():
        fields = {path: type(entry).__name__ for path, entry in KINDS[name].vocabulary.paths.items()}
        assert {path: fields.get(path) for path in released["fields"]} == released["fields"], name
        assert KINDS[name].template == PurePosixPath(released["template"])
        assert (TEMPLATES / released["template"]).exists()


@pytest.mark.slow
@pytest.mark.parametrize("archive", sorted(offered.RELEASES.glob("*.templates.zip")), ids=str)
def test_templates_of_earlier_releases_are_still_valid(archive):
    with zipfile.ZipFile(io.BytesIO(archive.read_bytes())) as templates_zip:
        for kind in KINDS.values():
            if str(kind.template) not in templates_zip.namelist():
                continue
            faults = validate_template(
                templates_zip.read(str(kind.template)),
                kind.vocabulary,
                required=kind.required,
                styles=kind.styles,
                signed_footer=kind.signed_footer,
                sample=json.loads(templates_zip.read(str(kind.sample))),
            )
            assert faults == [], kind.template


def test_every_released_python_function_keeps_its_signature(release):
    assert release["python"]["wsgi"] == ["app"]
    assert "app = create_app()" in (ROOT / "wsgi.py").read_text()
    for path, names in release["python"].items():
        if path == "wsgi":
            continue
        module, _, name = path.rpartition(".")
        parameters = inspect.signature(getattr(import_module(module), name)).parameters
        later = list(parameters.values())[len(names) :]

        assert list(parameters)[: len(names)] == names
        assert all(parameter.default is not inspect.Parameter.empty for parameter in later)
