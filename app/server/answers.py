"""Parse and validate the technician's answers to the installer's questions.

The answers end up in configuration files, so each parser admits only characters that are harmless to a shell, nginx and
systemd.
"""

import os
import re
import ssl
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

import click

CERTBOT = "certbot"
_LABEL = r"[a-z0-9]([a-z0-9-]*[a-z0-9])?"
# Not for backups: the systemd units cannot see the first four, and the others belong to the system or are emptied.
_UNSUITABLE_FOLDERS = re.compile(r"/(home|root|tmp|var/tmp|boot|dev|etc|proc|run|sys|usr|opt/klubba)(/|$)")
_BACKUP_FOLDER_ENTRY = re.compile(r"klubba-\d{4}-\d\d-\d\d(-\d{6})?|lost\+found|[.#@$].*")  # file servers add some


@dataclass(frozen=True, slots=True)
class Answers:
    host: str
    certificate: str  # a path, or CERTBOT
    smtp_host: str
    smtp_port: int
    smtp_user: str
    sender: str
    contact: str  # the technician's e-mail address
    backup_folder: str
    key: str = ""  # the path of the certificate's private key; empty with certbot
    smtp_password: bytes = field(default=b"", repr=False)  # empty: keep the stored one
    smtp_ca_file: Path | None = None
    restore: Path | None = None  # a backup, or a trial's data folder, to start from

    @property
    def certificate_files(self) -> tuple[str, str]:
        """The paths of the certificate and its key."""
        if self.certificate == CERTBOT:
            folder = f"/etc/letsencrypt/live/{self.host}"
            return f"{folder}/fullchain.pem", f"{folder}/privkey.pem"
        return self.certificate, self.key


def parse_host(text: str) -> str:
    with suppress(UnicodeError):
        host = text.strip().lower().encode("idna").decode()
        if re.fullmatch(rf"{_LABEL}(\.{_LABEL})*", host):
            return host
    raise click.BadParameter("Skriv bara värdnamnet, utan https:// och port, till exempel server.forbundet.se.")


def parse_address(text: str) -> str:
    name, _, domain = text.strip().partition("@")
    with suppress(click.BadParameter):
        if re.fullmatch(r"\w[\w.+-]*", name, re.ASCII) and "." in domain:
            return f"{name}@{parse_host(domain)}"
    raise click.BadParameter("Skriv bara e-postadressen, till exempel namn@forbundet.se.")


def parse_user(text: str) -> str:
    """Parse a user name, where "-" means none. A Windows domain's backslash is safe inside single quotes."""
    user = text.strip()
    if user in {"", "-"}:
        return ""
    if not re.fullmatch(r"([\w.-]+\\)?[\w.@+=/-]+", user):
        raise click.BadParameter("Skriv användarnamnet utan mellanslag och citattecken.")
    return user


def parse_path(text: str) -> str:
    if not re.fullmatch(r"(/[\w.+-]+)+/?", text.strip()):
        raise click.BadParameter("Skriv hela sökvägen från /, med bara bokstäver, siffror och tecknen . _ + -")
    return os.path.normpath(text.strip())


def parse_certificate(text: str) -> str:
    return CERTBOT if text.strip().lower() == CERTBOT else parse_path(text)


def parse_backup_folder(text: str) -> str:
    folder = parse_path(text)
    if _UNSUITABLE_FOLDERS.match(folder):
        raise click.BadParameter(f"Säkerhetskopior kan inte sparas i {folder}. Välj en mapp under /mnt eller /srv.")
    return folder


def check_backup_folder(folder: Path) -> None:
    """Refuse a folder with anything but backups, since Klubba changes its owner and deletes old klubba-* entries."""
    if not folder.exists():
        return
    if not folder.is_dir():
        raise click.ClickException(f"{folder} är ingen mapp.")
    for entry in folder.iterdir():
        is_manual_backup = (entry / "manifest.json").exists() and (entry / "database.dump").exists()
        if not (is_manual_backup or _BACKUP_FOLDER_ENTRY.fullmatch(entry.name)):
            raise click.ClickException(f"{entry} är ingen säkerhetskopia från Klubba. Ange en ny eller tom mapp.")


def check_certificate(certificate: Path, key: Path) -> None:
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(certificate, key, password="")
    except OSError as error:
        raise click.ClickException(
            f"{certificate} och {key} ska vara ett certifikat och dess nyckel, i PEM-format utan lösenord. ({error})"
        ) from None
