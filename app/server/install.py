"""The steps that install Klubba on a Debian server. They do the same as the manual guide in docs/operations/install.md.

The installer runs as root, and may be run again after a failure. ``answers.restore`` is a folder with earlier data:
either a backup, or the folder of a *trial*, which is Klubba run on SQLite to try it out.
"""

import secrets
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import click

from app import environment
from app.server import files
from app.server.answers import CERTBOT, Answers
from app.server.machine import (
    AS_KLUBBA,
    AS_POSTGRES,
    COMMAND,
    PROGRAM,
    SERVICES,
    SETTINGS,
    VENV,
    WHEELS,
    Machine,
    StepError,
)
from app.server.steps import Step, collect_wheels, install_wheels, run_checks, start_services, take_backup

PACKAGES = (
    "nginx", "postgresql", "ca-certificates", "tzdata", "fontconfig",
    "libreoffice-writer-nogui", "libreoffice-calc-nogui", "libreoffice-impress-nogui",
    "fonts-liberation", "fonts-crosextra-carlito", "fonts-crosextra-caladea",
    "fonts-dejavu-core", "fonts-noto-core", "fonts-symbola", "tesseract-ocr", "tesseract-ocr-swe",
)  # fmt: skip
MAIL_PASSWORD = "/etc/klubba/mail-password"  # noqa: S105 -- a path
MAIL_CA = "/etc/klubba/mail-ca.pem"
TRIAL_DATABASE = "klubba.sqlite3"
_CREATEDB = (*AS_POSTGRES, "createdb", "--owner=klubba", "--encoding=UTF8", "--template=template0")
_IMPLICIT_TLS_PORT = 465


@dataclass(frozen=True, slots=True)
class Installation:
    machine: Machine
    answers: Answers

    def list_steps(self) -> list[Step]:
        answers = self.answers
        steps = [
            Step(
                "Paket", "installera PostgreSQL, nginx, LibreOffice, Tesseract och teckensnitt", self.install_packages
            ),
            Step("Användare", "skapa klubba, med data i /var/lib/klubba", self.create_user),
            Step("Program", f"installera {self.machine.source} i {VENV}, och {COMMAND}", self.install_program),
            Step("Databas", "skapa rollen och databasen klubba i PostgreSQL", self.create_database),
            Step("Inställningar", f"skriv {SETTINGS} med en hemlig nyckel", self.write_settings),
        ]
        if answers.restore:
            steps.append(Step("Tidigare data", f"läs in {answers.restore}, om databasen är tom", self.restore_data))
        steps.append(Step("Tjänster", "starta klubba-web och klubba-worker, även vid omstart", self.enable_services))
        if answers.certificate == CERTBOT:
            terms = f"hämta med certbot, och godkänn utfärdarens (Let's Encrypts) villkor som {answers.contact}"
            steps.append(Step("Certifikat", terms, self.fetch_certificate))
        nightly = f"spara i {answers.backup_folder} nu och varje natt, och radera kopior som är äldre än 30 dagar"
        if not self.machine.path(answers.backup_folder).exists():
            nightly += ". OBS: mappen finns inte och skapas. Kontrollera att den hamnar på en annan disk"
        route = f"skicka från {answers.sender} till {answers.contact} via {answers.smtp_host}:{answers.smtp_port}"
        return [
            *steps,
            Step("nginx", f"svara på https://{answers.host} ({files.NGINX_SITE})", self.configure_nginx),
            Step("Säkerhetskopia", nightly, self.enable_backups),
            Step("Återställningsprov", "återställ kopian i en tillfällig databas", self.test_restore),
            Step("Testmeddelande", route, self.send_test_mail),
            Step("Kontroll", "kör klubba check", partial(run_checks, self.machine)),
        ]

    def install_packages(self) -> None:
        packages = list(PACKAGES)
        if self.answers.certificate == CERTBOT:
            packages += ["certbot", "python3-certbot-nginx"]
        click.echo("Första gången tar det några minuter.")
        options = ("--yes", "--no-install-recommends", "--no-upgrade", "--no-remove", "-oDPkg::Lock::Timeout=300")
        self.machine.run("apt-get", "update")
        self.machine.run("apt-get", "install", *options, *packages)

    def create_user(self) -> None:
        if not self.machine.succeeds("id", "klubba"):
            self.machine.run("useradd", "--system", "--home-dir", "/var/lib/klubba", "--create-home", "klubba")

    def install_program(self) -> None:
        """Install once. Another version would migrate the data, which only the upgrade does, after a backup."""
        if self.machine.read_state().get("program") and self.machine.path(PROGRAM).exists():
            click.echo("Programmet är redan installerat. Byt version med klubba upgrade.")
        else:
            collect_wheels(self.machine, "base.txt")
            install_wheels(self.machine)
            self.machine.delete(WHEELS)
            self.machine.save_state("program", str(self.machine.source))
        files.place_command(self.machine)

    def create_database(self) -> None:
        query = (*AS_POSTGRES, "psql", "--no-psqlrc", "--tuples-only", "--command")
        self.machine.run("systemctl", "enable", "--now", "postgresql")
        if not self.machine.run(*query, "SELECT 1 FROM pg_roles WHERE rolname = 'klubba'"):
            self.machine.run(*AS_POSTGRES, "createuser", "klubba")
        if not self.machine.run(*query, "SELECT 1 FROM pg_database WHERE datname = 'klubba'"):
            self.machine.run(*_CREATEDB, "klubba")

    def write_settings(self) -> None:
        answers = self.answers
        place = partial(files.place, self.machine, mode=0o640, group="klubba")
        values = {
            "SECRET_KEY": self._choose_secret(),
            "KLUBBA_URL": f"https://{answers.host}",
            "MAIL_FROM": answers.sender,
            "SMTP_HOST": answers.smtp_host,
            "SMTP_PORT": str(answers.smtp_port),
            "SMTP_SECURITY": "tls" if answers.smtp_port == _IMPLICIT_TLS_PORT else "starttls",
        }
        if answers.smtp_password:
            place(MAIL_PASSWORD, answers.smtp_password)
        if answers.smtp_user:
            values |= {"SMTP_USERNAME": answers.smtp_user, "SMTP_PASSWORD_FILE": MAIL_PASSWORD}
        if answers.smtp_ca_file:
            place(MAIL_CA, answers.smtp_ca_file.read_bytes())
        if self.machine.path(MAIL_CA).exists():
            values["SMTP_CA_FILE"] = MAIL_CA
        place(SETTINGS, files.render_settings(self.machine.source, values).encode())
        # Files that were put back from a lost server have another group.
        for path in map(self.machine.path, (SETTINGS, MAIL_PASSWORD, MAIL_CA)):
            if path.exists() and not self.machine.succeeds(*AS_KLUBBA, "test", "-r", path):
                self.machine.run("chgrp", "klubba", path)
                path.chmod(0o640)

    def _choose_secret(self) -> str:
        """Keep the server's secret. A new server takes over a trial's, which its authenticator apps depend on."""
        if secret := self.machine.read_settings().get("SECRET_KEY"):
            return secret
        if self.answers.restore and (self.answers.restore / "secret").is_file():
            # The copy is only a check. It raises for a trial that cannot be restored, whose key must not be kept.
            with self._copy_as_backup(self.answers.restore):
                secret = (self.answers.restore / "secret").read_text("utf-8").strip()
            if not environment.is_guessable(secret):
                return secret
        return secrets.token_hex(32)

    def restore_data(self) -> None:
        source = self.answers.restore
        if source is None or self.machine.read_state().get("restored") == str(source):
            click.echo("Mappen är redan inläst.")
            return
        with self._copy_as_backup(source) as backup:
            was_running = self.machine.succeeds("systemctl", "stop", *SERVICES)  # a new server has no units yet
            try:
                click.echo(self.machine.run(COMMAND, "restore", backup, "--verify"))
            finally:
                if was_running:
                    self.machine.run("systemctl", "start", *SERVICES)
        self.machine.save_state("restored", str(source))

    @contextmanager
    def _copy_as_backup(self, source: Path) -> Iterator[Path]:
        """Yield a backup that the user klubba can read, from a backup or a trial's folder, which stays unchanged."""
        with self._create_scratch_folder() as scratch:
            copy = scratch / "copy"
            self.machine.run("cp", "--recursive", source, copy)
            self.machine.run("chown", "--recursive", "klubba:", copy)
            if not (source / TRIAL_DATABASE).exists():  # it is a backup already
                yield copy
                return
            env = {"KLUBBA_HOME": str(copy)}
            self.machine.run(*AS_KLUBBA, PROGRAM, "prepare", "--empty", env=env)  # fails on demonstration data
            self.machine.run(*AS_KLUBBA, PROGRAM, "backup", scratch / "backup", env=env)
            yield scratch / "backup"

    @contextmanager
    def _create_scratch_folder(self) -> Iterator[Path]:
        on_disk = self.machine.path("/var/tmp")  # noqa: S108 -- Debian 13 keeps /tmp in memory
        with tempfile.TemporaryDirectory(prefix="klubba-", dir=on_disk) as folder:
            self.machine.run("chown", "klubba:", folder)
            yield Path(folder)

    def enable_services(self) -> None:
        files.place_units(self.machine, self.answers.backup_folder)
        self.machine.run(COMMAND, "db", "upgrade")  # here, an error is shown and no time limit applies
        self.machine.run("systemctl", "enable", *SERVICES)
        start_services(self.machine)

    def fetch_certificate(self) -> None:
        host = self.answers.host
        self.machine.run("systemctl", "start", "nginx")  # or certbot starts one outside systemd
        self.machine.run(
            "certbot", "certonly", "--nginx", "--non-interactive", "--keep-until-expiring",
            "--domain", host, "--cert-name", host, "--deploy-hook", "systemctl reload nginx",
            "--agree-tos", "--email", self.answers.contact, "--no-eff-email",
        )  # fmt: skip

    def configure_nginx(self) -> None:
        files.place_nginx_site(self.machine, self.answers.host, *self.answers.certificate_files)

    def enable_backups(self) -> None:
        folder = self.machine.path(self.answers.backup_folder)
        folder.mkdir(parents=True, exist_ok=True)
        if not self.machine.succeeds(*AS_KLUBBA, "test", "-w", folder):  # a file server may refuse chown
            self.machine.run("chown", "klubba", folder)
        take_backup(self.machine)
        self.machine.run("systemctl", "enable", "--now", "klubba-backup.timer")

    def test_restore(self) -> None:
        folder = self.machine.path(self.answers.backup_folder)
        backup = max(folder.glob("klubba-2*"), default=None)  # the newest, since each is named by its date
        if backup is None:
            raise StepError(f"Det finns ingen kopia i {folder}. Ange den mapp som klubba-backup.service använder.")
        # Only the keys are passed on: no other setting may lead to the real database, files or bucket.
        settings = self.machine.read_settings()
        env = {name: value for name, value in settings.items() if name.startswith(("SECRET_KEY", "KLUBBA_SEAL_"))}
        database = f"klubba_scratch_{secrets.token_hex(4)}"
        env["DATABASE_URL"] = f"postgresql://klubba@/{database}?host=/run/postgresql"
        with self._create_scratch_folder() as home:
            env["KLUBBA_HOME"] = str(home)
            self.machine.run(*_CREATEDB, database)
            try:
                click.echo(self.machine.run(*AS_KLUBBA, PROGRAM, "restore", backup, "--verify", env=env))
            finally:
                self.machine.run(*AS_POSTGRES, "dropdb", "--force", database)

    def send_test_mail(self) -> None:
        click.echo(self.machine.run(COMMAND, "test-mail", self.answers.contact))

    def print_summary(self) -> None:
        names = [name for name in (SETTINGS, MAIL_PASSWORD, MAIL_CA) if self.machine.path(name).exists()]
        click.echo(f"\nKlubba är installerat. Spara en kopia av {' och '.join(names)} utanför servern.")
        try:
            click.echo(self.machine.run(COMMAND, "set-up-code"))
        except StepError:  # there is no code once the association exists
            click.echo(f"Logga in på {self.machine.read_settings().get('KLUBBA_URL')}")
