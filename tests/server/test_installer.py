"""The installer's files and repeated runs, in a temporary folder. ``make test-debian`` runs its programs for real."""

import os
import re
import secrets
import subprocess
import tomllib
import zipfile
from pathlib import Path

import click
import pytest
import trustme
from click.testing import CliRunner

from app import command
from app.config import ROOT, Settings
from app.kernel.ops import startup
from app.server import files, install
from app.server.cli import commands
from app.server.machine import COMMAND, PIP, PROGRAM, PYTHON, SETTINGS, STATE_FOLDER, VENV, Machine, StepError
from tests.server.test_container import IN_FULL_DEBIAN, list_packages

SUPPLIED = ROOT / "docs/operations/install"
OPTIONS = (
    "--host=klubba.älvsta.example", "--smtp-host=post.example", "--sender=klubba@forbundet.example",
    "--contact=it@kommun.example", "--backup-folder=/srv/kopior",
)  # fmt: skip
HOST = "klubba.älvsta.example".encode("idna").decode()
LOCAL_PYTHON = "/usr/local/bin/python3.15"
SYSTEM_PYTHON = Path("/usr/bin/python3")  # 3.11 on Debian 12, as in CI
needs_system_python = pytest.mark.skipif(not SYSTEM_PYTHON.exists(), reason="the system has no Python of its own")
PASSWORD = "a 'b' \"c\" $d `e` \\ å"


class FolderMachine(Machine):
    """Writes real files under its root, but only records the programs, which would change this machine."""

    def __init__(self, root):
        super().__init__(root, ROOT)
        self.commands = []
        self.failing = None

    def run(self, *command, env=None):
        line = " ".join(map(str, command))
        if not line.startswith("runuser -u nobody "):  # the check of Python, which can change nothing
            self.commands.append(line)
        if self.failing and self.failing in line:
            raise StepError(line)
        if line.startswith(f"{PIP} install"):
            self.write(PROGRAM, secrets.token_bytes(), 0o755)  # no build equals another
        if line == "systemctl start klubba-backup.service":
            self.path("/srv/kopior/klubba-2027-01-01-020000").mkdir(exist_ok=True)
        return ""

    def wait_for_web(self):
        pass

    def invoke(self, *arguments, typed=None, failing=None):
        self.commands, self.notices = [], []
        self.failing = failing
        return CliRunner().invoke(commands, arguments, obj=self, input=typed, catch_exceptions=False)

    def read_files(self):
        return {path: path.read_bytes() for path in self.root.rglob("*") if path.is_file()}


@pytest.fixture
def machine(tmp_path):
    for folder in ("etc", "run/systemd/system", "var/tmp"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "etc/debian_version").write_text("13.1")
    machine = FolderMachine(tmp_path)
    machine.write(LOCAL_PYTHON, b"", 0o755)
    return machine


@pytest.fixture
def installed(machine):
    result = machine.invoke("install", *OPTIONS, "--yes")
    assert result.exit_code == 0, result.output
    return machine


def test_the_answers_become_settings_that_production_accepts(machine):
    typed = ["https://fel/", HOST, "/fel.pem", "certbot", "post.example", "465", "a@b.example", "it@b.example"]

    result = machine.invoke("install", typed="\n".join([*typed, "/srv/kopior", r"KOMMUN\klubba", PASSWORD, "ja", ""]))

    assert result.exit_code == 0, result.output
    shell = ["sh", "-eac", '. "$0"; env -0', machine.path(SETTINGS)]
    env = dict(line.split("=", 1) for line in subprocess.check_output(shell, env={}, text=True).split("\0") if line)
    settings = Settings.from_env(env | {"SMTP_PASSWORD_FILE": str(machine.path(env["SMTP_PASSWORD_FILE"]))})
    assert (settings.production, settings.base_url, settings.smtp_security) == (True, f"https://{HOST}", "tls")
    assert (settings.smtp_username, settings.smtp_password) == (r"KOMMUN\klubba", PASSWORD)
    assert startup.find_problems(settings) == []
    for secret, name in ((PASSWORD, install.MAIL_PASSWORD), (settings.secret_key, SETTINGS)):
        assert name in result.output.rpartition("Spara en kopia")[2]
        assert [path for path, text in machine.read_files().items() if secret.encode() in text] == [machine.path(name)]
        assert machine.path(name).stat().st_mode & 0o777 == 0o640
        assert secret not in "".join([result.output, *machine.commands])


def test_the_files_and_packages_are_those_of_the_guide(installed):
    for unit in files.UNITS:
        expected = (SUPPLIED / unit).read_text().replace("/mnt/copies", "/srv/kopior")
        assert installed.path(f"/etc/systemd/system/{unit}").read_text() == expected
    assert installed.path(COMMAND).read_text() == (SUPPLIED / "klubba").read_text()
    site = installed.path(files.NGINX_SITE).read_text().splitlines()
    supplied = (SUPPLIED / "nginx.conf").read_text().splitlines()
    assert [line.strip() for line in site if line not in supplied and not line.startswith("#")] == [
        f"server_name {HOST};",
        f"server_name {HOST};",
        f'ssl_certificate "/etc/letsencrypt/live/{HOST}/fullchain.pem";',
        f'ssl_certificate_key "/etc/letsencrypt/live/{HOST}/privkey.pem";',
    ]
    assert set(install.PACKAGES) - IN_FULL_DEBIAN == list_packages("docs/operations/install.md")


def test_a_second_run_changes_no_file(installed):
    for name in ("manifest.json", "database.dump"):
        installed.write(f"/srv/kopior/manuell/{name}", b"", 0o600)
    before = installed.read_files()

    assert installed.invoke("install", "--yes").exit_code == 0

    assert (installed.read_files(), installed.notices) == (before, [])
    assert not [line for line in installed.commands if "pip install" in line]


def test_a_failed_step_is_named_and_a_corrected_answer_keeps_the_secret(machine):
    failed = machine.invoke("install", *OPTIONS, "--yes", failing="test-mail")
    before = machine.read_settings()
    corrected = machine.invoke("install", "--smtp-host=relay.example", "--yes")

    assert (failed.exit_code, corrected.exit_code) == (1, 0)
    assert "Steg 11 (Testmeddelande) misslyckades" in failed.output
    assert machine.read_settings() == before | {"SMTP_HOST": "relay.example"}


@pytest.mark.parametrize("name", [SETTINGS, files.NGINX_SITE, COMMAND, "/etc/systemd/system/klubba-web.service"])
def test_an_edited_file_stays(installed, name):
    edited = installed.path(name).read_text() + "# ours\n"
    installed.path(name).write_text(edited)

    assert installed.invoke("upgrade", "--yes").exit_code == 0
    assert installed.invoke("install", "--host=ny.example", "--yes").exit_code == 0

    assert installed.path(name).read_text() == edited
    assert [notice.split()[0] for notice in installed.notices] == [name]
    assert "# ours" not in installed.path(f"{STATE_FOLDER}/proposed{name}").read_text()


def test_a_site_that_nginx_refuses_is_taken_back(machine):
    machine.invoke("install", *OPTIONS, "--yes", failing="nginx -t")
    assert not machine.path(files.NGINX_SITE).exists()

    machine.invoke("install", "--yes")
    machine.invoke("install", "--host=ny.example", "--yes", failing="nginx -t")
    assert files.read_value(machine, files.NGINX_SITE, "server_name") == HOST


@pytest.mark.parametrize(
    ("option", "status"),
    [
        ("--dry-run", 0),
        ("--host=a.example; root /", 2),
        ("--smtp-host=a\nPORT=1", 2),
        ("--sender=Klubba <a@b.example>", 2),
        ("--smtp-user=a'b", 2),
        ("--smtp-user=without-password", 2),
        ("--smtp-password=hemligt", 2),
        ("--certificate=/without/key.pem", 2),
        ("--backup-folder=/mnt/$HOME", 2),
        ("--backup-folder=/mnt/../root", 2),
        ("--backup-folder=/var", 1),
    ],
)
def test_a_dry_run_or_a_bad_answer_changes_nothing(machine, option, status):
    before = machine.read_files()

    assert machine.invoke("install", *OPTIONS, option, "--yes").exit_code == status
    assert (machine.read_files(), machine.commands) == (before, [])


@pytest.mark.parametrize(("name", "questions"), [("install", 8), ("upgrade", 0)])
def test_nothing_runs_when_the_plan_is_declined(installed, name, questions):
    result = installed.invoke(name, typed="\n" * questions + "nej\n")

    assert (result.exit_code, installed.commands) == (1, [])
    assert result.output.endswith("Ingenting har ändrats.\n")


def test_a_supplied_certificate_must_match_its_key(machine):
    authority = trustme.CA()
    certificate = authority.issue_cert(HOST)
    certificate.cert_chain_pems[0].write_to_path(machine.path("/etc/a.pem"))
    certificate.private_key_pem.write_to_path(machine.path("/etc/a.key"))
    authority.private_key_pem.write_to_path(machine.path("/etc/other.key"))
    arguments = ("install", *OPTIONS, "--yes", "--certificate=/etc/a.pem")

    assert (machine.invoke(*arguments, "--key=/etc/other.key").exit_code, machine.commands) == (1, [])
    assert machine.invoke(*arguments, "--key=/etc/a.key").exit_code == 0
    assert files.read_value(machine, files.NGINX_SITE, "ssl_certificate_key") == "/etc/a.key"
    assert not [line for line in machine.commands if "certbot" in line]


@pytest.mark.parametrize("name", ["install", "upgrade"])
def test_a_fleet_is_left_alone(machine, name):
    unit = (ROOT / "docs/operations/fleet/klubba-web.service").read_bytes()
    machine.write("/etc/systemd/system/klubba-web.service", unit, 0o644)

    assert (machine.invoke(name, "--yes").exit_code, machine.commands) == (1, [])


@pytest.mark.parametrize("name", ["install", "upgrade"])
@pytest.mark.parametrize(
    ("target", "failing", "reason"),
    [
        (None, None, "saknas i /usr/local/bin och /usr/bin"),
        ("/root/.pyenv/python3.15", None, "inte kan läsa"),
        ("/home/it/python3.15", None, "inte kan läsa"),
        ("/opt/python/python3.15", "runuser -u nobody", "köras av alla"),
    ],
)
def test_nothing_changes_without_a_python_that_the_services_can_run(installed, name, target, failing, reason):
    installed.path(LOCAL_PYTHON).unlink()
    if target:
        installed.write(target, b"", 0o755)
        installed.path(LOCAL_PYTHON).symlink_to(installed.path(target))
    before = installed.read_files()

    result = installed.invoke(name, "--yes", failing=failing)

    assert (result.exit_code, installed.commands, installed.read_files()) == (1, [], before)
    assert reason in result.output
    assert "avsnittet Python i docs/operations/install.md" in result.output


def test_a_local_python_goes_before_a_packaged_one(machine):
    machine.write("/usr/bin/python3.15", b"", 0o755)
    assert machine.find_python() == machine.path(LOCAL_PYTHON)

    machine.path(LOCAL_PYTHON).unlink()
    assert machine.find_python() == machine.path("/usr/bin/python3.15")


def test_the_installer_the_image_and_the_guides_use_the_required_python():
    version = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]["requires-python"].lstrip(">=")

    assert f"python{version}" == PYTHON
    assert f"FROM python:{version}-slim-trixie " in (ROOT / "Containerfile").read_text("utf-8")
    for name in ("Containerfile", "docs/operations/install.md", "docs/operations/fleet.md"):
        assert set(re.findall(r"(\S+) -m venv", (ROOT / name).read_text("utf-8"))) == {PYTHON}


@pytest.mark.parametrize("failing", ["klubba-backup.service", f"venv {VENV}", f"{PIP} install", "db upgrade"])
def test_a_failed_upgrade_starts_the_old_program_again(installed, failing):
    before = installed.read_files()

    assert installed.invoke("upgrade", "--yes", failing=failing).exit_code == 1

    assert installed.read_files() == before
    assert installed.commands[-1] == "systemctl start klubba-web klubba-worker"


def test_an_upgrade_backs_up_first_and_changes_only_the_program(installed):
    installed.write(f"{VENV}/klubba-1.3.0-py3-none-any.whl", b"kept by the operator", 0o644)
    before = installed.read_files()

    assert installed.invoke("upgrade", "--yes").exit_code == 0

    order = (
        "pip wheel", "systemctl stop", "klubba-backup.service", f"{LOCAL_PYTHON} -m venv {VENV}", f"{PIP} install",
        "db upgrade", "systemctl restart",
    )  # fmt: skip
    assert tuple(part for line in installed.commands for part in order if part in line) == order
    assert {path for path, _ in installed.read_files().items() ^ before.items()} == {installed.path(PROGRAM)}


def test_klubba_upgrade_refuses_a_folder_without_an_installer(tmp_path):
    result = CliRunner().invoke(command.upgrading.upgrade, [str(tmp_path)])

    assert (result.exit_code, "varken källkod" in result.output) == (1, True)


@needs_system_python
def test_the_installer_starts_from_a_wheel_with_only_click(tmp_path):
    (tmp_path / "click").symlink_to(Path(click.__file__).parent)
    with zipfile.ZipFile(tmp_path / "klubba.whl", "w") as wheel:
        for folder in ("app", "app/server", "app/fleet"):
            for path in (ROOT / folder).glob("*.py"):
                wheel.write(path, path.relative_to(ROOT))

    arguments = [SYSTEM_PYTHON, "-B", "-S", "klubba.whl/app/server", "install", "--help"]
    usage = subprocess.check_output(arguments, cwd=tmp_path, env=os.environ | {"PYTHONPATH": str(tmp_path)}, text=True)

    guide = (ROOT / "docs/operations/install.md").read_text("utf-8")
    for parameter in commands.commands["install"].params:
        assert parameter.opts[0] in usage
        assert f"`{parameter.opts[0]}" in guide


@pytest.mark.systemd
@pytest.mark.parametrize("folder", ["install", "fleet"])
def test_a_backup_is_taken_on_the_night_when_summer_time_begins(folder):
    timer = (ROOT / "docs/operations" / folder / "klubba-backup.timer").read_text()
    (time,) = re.findall(r"^OnCalendar=(.+)$", timer, re.MULTILINE)

    arguments = ["systemd-analyze", "calendar", "--base-time=2027-03-27 12:00", time]
    schedule = subprocess.check_output(arguments, env=os.environ | {"TZ": "Europe/Stockholm"}, text=True)

    assert re.findall(r"Next elapse: \w+ (\S+)", schedule) == ["2027-03-28"]
