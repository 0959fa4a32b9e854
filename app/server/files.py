"""Install the server's configuration files from the templates in docs/operations/install.

A file that the technician has edited is never overwritten.
"""

import hashlib
import os
import re
import shlex
import zipfile
from collections.abc import Mapping
from pathlib import Path

from app.server.machine import COMMAND, STATE_FOLDER, Machine, StepError

UNIT_FOLDER = "/etc/systemd/system"
UNITS = ("klubba-web.service", "klubba-worker.service", "klubba-backup.service", "klubba-backup.timer")
NGINX_SITE = "/etc/nginx/sites-enabled/klubba"
BACKUP_FOLDER = "/mnt/copies"  # as written in the supplied units


def read_supplied(source: Path, name: str, folder: str = "docs/operations/install") -> str:
    """Read a template or a lock file from ``source``, which is a checkout or a wheel."""
    if source.is_dir():
        return (source / folder / name).read_text("utf-8")
    with zipfile.ZipFile(source) as wheel:
        return wheel.read(f"app/program/{folder}/{name}").decode()


def render_settings(source: Path, values: Mapping[str, str]) -> str:
    """Return klubba.env with these variables changed or added."""
    assignments = {name: f"{name}={shlex.quote(value)}" for name, value in values.items()}
    lines = []
    for line in read_supplied(source, "klubba.env").splitlines():
        name = line.partition("=")[0]
        lines.append(assignments.pop(name, line))
    return "\n".join([*lines, *assignments.values(), ""])


def place(machine: Machine, name: str, content: bytes, mode: int = 0o644, group: str = "") -> None:
    """Write a file that is missing, or that is still exactly as an earlier run wrote it.

    Any other file is the technician's. It stays, and the new text is saved for comparison.
    """
    path = machine.path(name)
    checksum = hashlib.sha256(content).hexdigest()
    current_checksum = hashlib.sha256(path.read_bytes()).hexdigest() if path.exists() else ""
    if current_checksum != checksum:
        # The state has the checksum of each file as the installer last wrote it.
        if path.is_symlink() or current_checksum not in {"", machine.read_state().get(name)}:  # not the installer's
            proposal = f"{STATE_FOLDER}/proposed{name}"
            machine.write(proposal, content, 0o600)
            machine.notices.append(
                f"{name} har redigerats och lämnades orörd. För själv in det som saknas:\n  diff {name} {proposal}"
            )
            return
        machine.write(name, content, mode, group)
    machine.save_state(name, checksum)


def place_command(machine: Machine) -> None:
    place(machine, COMMAND, read_supplied(machine.source, "klubba").encode(), 0o755)


def place_units(machine: Machine, backup_folder: str) -> None:
    for unit in UNITS:
        text = read_supplied(machine.source, unit).replace(BACKUP_FOLDER, backup_folder)
        place(machine, f"{UNIT_FOLDER}/{unit}", text.encode())
    machine.run("systemctl", "daemon-reload")


def place_nginx_site(machine: Machine, host: str, certificate: str, key: str) -> None:
    """Write the site and reload nginx. If nginx refuses it, undo the change, which would stop all other sites."""
    text = read_supplied(machine.source, "nginx.conf").replace("klubba.example", host)
    text = text.replace("/etc/ssl/certs/klubba.pem;", f'"{certificate}";')
    text = text.replace("/etc/ssl/private/klubba.key;", f'"{key}";')
    site = machine.path(NGINX_SITE)
    earlier = site.read_bytes() if os.path.lexists(site) else None
    place(machine, NGINX_SITE, text.encode())
    try:
        machine.run("nginx", "-t")
    except StepError:
        if earlier is None:
            site.unlink()
        elif earlier != site.read_bytes():
            place(machine, NGINX_SITE, earlier)
        raise
    machine.run("systemctl", "reload-or-restart", "nginx")


def read_value(machine: Machine, name: str, directive: str) -> str:
    """Return a directive's first value in a unit or an nginx site, or ""."""
    path = machine.path(name)
    text = path.read_text("utf-8", "replace") if path.exists() else ""
    match = re.search(rf'^\s*{directive}[\s=]+"?([\w./+-]+)', text, re.MULTILINE)
    return match[1] if match else ""
