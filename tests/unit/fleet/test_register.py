"""The register gives each association its own settings, and refuses what two would share."""

import os

import pytest

from app.config import SettingsError
from app.fleet import env_files, handover
from app.fleet.register import Register, enter
from tests.support.fleets import Fleet

TEXT = """# Älvbygden
export MAIL_FROM=Älvbygden <kansli@alvbygden.example>  # läses av kansliet

SMTP_PASSWORD = 'a b#c $HOME "d"'
SMTP_HOST="post.example" # a comment
"""
VALUES = {
    "MAIL_FROM": "Älvbygden <kansli@alvbygden.example>",
    "SMTP_PASSWORD": 'a b#c $HOME "d"',
    "SMTP_HOST": "post.example",
}


@pytest.fixture
def fleet(tmp_path):
    return Fleet(tmp_path, SMTP_HOST="post.example", MAIL_FROM="drift@klubba.example")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_a_file_is_read_however_an_editor_saved_it(tmp_path, encoding, newline):
    (tmp_path / "a.env").write_bytes(TEXT.replace("\n", newline).encode(encoding))

    assert env_files.read_env_file(tmp_path / "a.env") == VALUES


@pytest.mark.parametrize("value", ["it's", "a' # b", 'x"y', " a ", "a #b", "a=b", "'"])
def test_a_written_value_is_read_back_and_is_private(tmp_path, value):
    env_files.write_env_file(tmp_path / "a.env", {"SECRET_KEY": value})

    assert env_files.read_env_file(tmp_path / "a.env") == {"SECRET_KEY": value}
    assert (tmp_path / "a.env").stat().st_mode & 0o077 == 0


def test_own_values_win_and_nothing_else_comes_from_the_process(fleet):
    fleet.write("a", MAIL_FROM="a@a.example", KLUBBA_CLOCK="2001-01-01T00:00+01:00")
    fleet.write("b", SMTP_HOST="")
    env = fleet.env | {"DATABASE_URL": "sqlite:////elsewhere", "SMTP_USERNAME": "stray"}

    a, b = (tenant.settings for tenant in Register.open(env).list_tenants())

    assert (a.mail_from, a.smtp_host, a.clock) == ("a@a.example", "post.example", None)
    assert (b.mail_from, b.smtp_host, b.smtp_username) == ("drift@klubba.example", "", "")
    assert b.database_url == f"sqlite:///{fleet.homes}/b/klubba.sqlite3"
    assert (a.home, a.fleet_name) == (fleet.homes / "a", "a")


def test_entering_an_association_leaves_none_of_the_processs_own_settings(fleet):
    fleet.write("a")
    env = fleet.env | {"DATABASE_URL": "sqlite:////elsewhere", "PATH": "/bin"}

    enter(Register.open(env).get_tenant("a"), env)

    assert "DATABASE_URL" not in env
    assert (env["KLUBBA_HOME"], env["PATH"]) == (str(fleet.homes / "a"), "/bin")


@pytest.mark.parametrize(
    ("name", "first", "second"),
    [
        ("KLUBBA_URL", "http://älv.example", "http://XN--LV-UIA.example.:8443/"),
        ("DATABASE_URL", "postgresql://a@localhost/k", "postgres://b@/k?host=/run/postgresql"),
        ("DATABASE_URL", "sqlite:///{tmp}/x/../k.db", "sqlite:///{tmp}/k.db"),
        ("SECRET_KEY", "s" * 40, "s" * 40),
        ("KLUBBA_HOME", "{tmp}/homes", "{tmp}/link"),
        ("KLUBBA_FILES", "{tmp}/files/a", "{tmp}/files/b"),  # one seal, in files/
        ("KLUBBA_SEAL_KEY", "{tmp}/homes/seal.p12", "{tmp}/link/seal.p12"),
    ],
)
def test_tenants_sharing_a_resource_are_refused_and_others_are_not(fleet, tmp_path, name, first, second):
    (tmp_path / "link").symlink_to(fleet.homes)
    (fleet.homes / "seal.p12").touch()
    fleet.write("a", **{name: first.format(tmp=tmp_path)})
    fleet.write("b", **{name: second.format(tmp=tmp_path)})
    fleet.write("c")

    a, b, c = fleet.list_tenants()

    assert [bool(tenant.settings) for tenant in (a, b, c)] == [False, False, True]
    assert name in a.problem
    assert a.problem == b.problem


def test_tenants_sharing_a_bucket_are_refused(fleet):
    server = {"KLUBBA_S3_URL": "https://s3.example", "KLUBBA_S3_ACCESS_KEY": "key", "KLUBBA_S3_SECRET_KEY": "secret"}
    for name, bucket in (("a", "shared"), ("b", "shared"), ("c", "own")):
        fleet.write(name, KLUBBA_S3_BUCKET=bucket, **server)

    assert [bool(tenant.settings) for tenant in fleet.list_tenants()] == [False, False, True]


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("SMTP_PORT=post", "SMTP_PORT"),
        ("hemligt lösenord", "rad 3"),
        ("DATABSE_URL=postgresql://a:hemligt@host/k", "Menas DATABASE_URL?"),
        ("DATABASE_URL=postgresql://a:hemligt@host:port/k", "DATABASE_URL"),
    ],
)
def test_a_faulty_file_names_its_cause_and_keeps_its_host(fleet, line, cause):
    fleet.write("a")
    with (fleet.folder / "a.env").open("a") as file:
        file.write(line)

    (tenant,) = fleet.list_tenants()

    assert (tenant.settings, tenant.host) == (None, "a.localhost")
    assert cause in tenant.problem
    assert "hemligt" not in tenant.problem


def test_a_handover_takes_the_associations_keys_but_not_the_operators(fleet, tmp_path):
    (tmp_path / "seal.p12").write_bytes(b"key")
    tenant_variables = {"KLUBBA_SEAL_KEY": str(tmp_path / "seal.p12"), "DATABASE_URL": "sqlite:////k"}
    fleet.write("a", **tenant_variables)
    (tenant,) = fleet.list_tenants()
    folder, home = tmp_path / "handover", tmp_path / "new"
    (folder / handover.BACKUP).mkdir(parents=True)

    handover.write_settings(tenant, tenant_variables, folder)
    values = handover.read_settings(folder)
    values |= handover.install_keys(values, folder, home)

    key = home / "keys" / "KLUBBA_SEAL_KEY"
    assert values == {"SECRET_KEY": tenant.settings.secret_key, "KLUBBA_SEAL_KEY": str(key)}
    assert key.read_bytes() == b"key"


def test_a_handover_cannot_point_at_the_new_operators_files(tmp_path):
    (tmp_path / handover.BACKUP).mkdir()
    (tmp_path / handover.KEYS).mkdir()
    (tmp_path / handover.KEYS / "SMTP_PASSWORD_FILE").symlink_to(os.__file__)
    values = {"SMTP_PASSWORD_FILE": os.__file__}
    env_files.write_env_file(tmp_path / handover.SETTINGS, values)

    with pytest.raises(SettingsError, match="länk"):
        handover.read_settings(tmp_path)


MAILBOX = {"KLUBBA_IMAP_HOST": "post.example", "KLUBBA_IMAP_USERNAME": "a@a.example", "KLUBBA_IMAP_PASSWORD": "x"}


def test_a_mailbox_in_the_common_file_is_given_to_nobody(tmp_path):
    fleet = Fleet(tmp_path, **MAILBOX)
    fleet.write("a", **MAILBOX | {"KLUBBA_IMAP_USERNAME": "egen@a.example"})
    fleet.write("b")

    a, b = fleet.list_tenants()

    assert (a.settings.imap.username, b.settings.imap) == ("egen@a.example", None)
    assert Register.open(dict(fleet.env)).list_ignored_variables() == sorted(MAILBOX)


def test_two_associations_cannot_have_one_mailbox(fleet):
    fleet.write("a", **MAILBOX)
    fleet.write("b", **MAILBOX | {"KLUBBA_IMAP_USERNAME": "A@a.example", "KLUBBA_IMAP_FOLDER": "Inbox"})
    fleet.write("c", **MAILBOX | {"KLUBBA_IMAP_USERNAME": "c@c.example"})

    problem = "a och b har samma brevlåda (KLUBBA_IMAP_USERNAME). Varje förbund behöver sin egen."
    assert [tenant.problem for tenant in fleet.list_tenants()] == [problem, problem, ""]
