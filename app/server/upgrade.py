"""The steps that upgrade Klubba on a server, whether the installer set it up or an operator did so by hand.

Everything is downloaded while the old version still runs. The old version then takes the backup, so that it can restore
it. A copy of the old program is kept until the database is migrated, which is one transaction. A failure before
that point therefore ends with the old program running on unchanged data.

This code is usually run by the Python and the click of the environment that it replaces. Once that has begun, it must
import nothing more from there, and never start ``sys.executable``.
"""

import shutil
from dataclasses import dataclass
from functools import partial

import click

from app.server import files
from app.server.machine import COMMAND, PIP, SERVICES, VENV, WHEELS, Machine
from app.server.steps import Step, collect_wheels, install_wheels, run_checks, start_services, take_backup

_PREVIOUS = f"{VENV}.before-upgrade"  # exists only as a complete copy
_INCOMPLETE = f"{VENV}.incomplete"  # its name while it is made or deleted


@dataclass(frozen=True, slots=True)
class Upgrade:
    machine: Machine

    def list_steps(self) -> list[Step]:
        return [
            Step("Hämtning", f"bygg {self.machine.source} och hämta och kontrollera dess bibliotek", self.download),
            Step("Säkerhetskopia", "stoppa Klubba och ta en kopia med den nuvarande versionen", self.back_up),
            Step("Program", f"byt programmet i {VENV} och uppgradera databasen", self.replace_program),
            Step("Tjänster", "uppdatera de enhetsfiler som inte har redigerats, och starta Klubba", self.start),
            Step("nginx", f"uppdatera {files.NGINX_SITE}, om den inte har redigerats", self.update_nginx),
            Step("Kontroll", "kör klubba check", partial(run_checks, self.machine)),
        ]

    def download(self) -> None:
        self._put_back_program()  # in case an earlier upgrade was cut off, as by a power cut
        extras = ["s3.txt"] if self.machine.succeeds(PIP, "show", "boto3") else []
        collect_wheels(self.machine, "base.txt", *extras)

    def back_up(self) -> None:
        try:
            self.machine.run("systemctl", "stop", *SERVICES)
            take_backup(self.machine)
        except BaseException:
            self._resume_old_version()
            raise
        click.echo(f"Kopian ligger i {self._read_backup_folder()}. Med den går det att återgå till nuvarande version.")

    def replace_program(self) -> None:
        path = self.machine.path
        try:
            self.machine.delete(_INCOMPLETE)
            shutil.copytree(path(VENV), path(_INCOMPLETE), symlinks=True)
            path(_INCOMPLETE).rename(path(_PREVIOUS))
            install_wheels(self.machine)
            files.place_command(self.machine)
            migration_report = self.machine.run(COMMAND, "db", "upgrade")
        except BaseException:
            self._resume_old_version()
            raise
        path(_PREVIOUS).rename(path(_INCOMPLETE))
        self.machine.delete(_INCOMPLETE)
        self.machine.delete(WHEELS)
        click.echo(migration_report)

    def start(self) -> None:
        files.place_units(self.machine, self._read_backup_folder())
        start_services(self.machine)
        click.echo("Den nya versionen är igång.")

    def update_nginx(self) -> None:
        """Rewrite the site with its current name and certificate. If they cannot be read, leave it to the operator."""
        directives = ("server_name", "ssl_certificate", "ssl_certificate_key")
        values = [files.read_value(self.machine, files.NGINX_SITE, directive) for directive in directives]
        if all(values):
            files.place_nginx_site(self.machine, *values)
        else:
            self.machine.notices.append("Jämför själv er proxy med docs/operations/install/nginx.conf.")

    def _read_backup_folder(self) -> str:
        unit = f"{files.UNIT_FOLDER}/klubba-backup.service"
        return files.read_value(self.machine, unit, "ReadWritePaths") or files.BACKUP_FOLDER

    def _resume_old_version(self) -> None:
        self._put_back_program()
        self.machine.delete(_INCOMPLETE)
        if self.machine.succeeds("systemctl", "start", *SERVICES):
            self.machine.notices.append("Den tidigare versionen har startats igen.")
        else:
            self.machine.notices.append("Klubba är stoppat. Läs loggen: journalctl -u klubba-web")

    def _put_back_program(self) -> None:
        if self.machine.path(_PREVIOUS).exists():
            self.machine.delete(VENV)
            self.machine.path(_PREVIOUS).rename(self.machine.path(VENV))
