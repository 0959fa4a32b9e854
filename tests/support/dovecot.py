"""A real IMAP server, Dovecot 2.3 or 2.4, on 127.0.0.1. Mail is put into its folders, and read back, as files."""

import grp
import json
import os
import pwd
import shutil
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import count
from pathlib import Path

import trustme

from app.config import ImapSettings

HOST = "127.0.0.1"
PASSWORD = 'lösen "ord"'
TOKEN = "token-2"  # the second that tests.support.tokens issues
_PATIENCE = 30  # seconds
_CONFIGURATION = """
base_dir = {folder}/run
state_dir = {folder}/state
log_path = {folder}/log
protocols = imap
listen = {host}
default_internal_user = {user}
default_internal_group = {group}
default_login_user = {user}
first_valid_uid = 1
ssl = required
auth_mechanisms = plain xoauth2
auth_failure_delay = 0
mail_fsync = never
namespace inbox {{
  inbox = yes
  mailbox Filtrerat {{
    special_use = \\Junk
  }}
}}
service anvil {{
  chroot =
  unix_listener anvil-auth-penalty {{
    mode = 0
  }}
}}
service imap-login {{
  chroot =
  inet_listener imap {{
    port = {starttls_port}
  }}
  inet_listener imaps {{
    port = {port}
  }}
}}
"""
_SETTINGS_BY_VERSION = {
    "2.3": """
ssl_cert = <{folder}/server.pem
ssl_key = <{folder}/server.pem
mail_location = maildir:{folder}/mail/%u:INDEX=MEMORY
passdb {{
  driver = passwd-file
  args = username_format=%m {folder}/passwords
}}
userdb {{
  driver = static
  args = uid={user} gid={group} home={folder}/mail/%u
}}
""",
    "2.4": """
dovecot_config_version = 2.4.0
dovecot_storage_version = 2.4.0
ssl_server_cert_file = {folder}/server.pem
ssl_server_key_file = {folder}/server.pem
mail_driver = maildir
mail_path = {folder}/mail/%{{user}}
mail_index_path = MEMORY
passdb passwd-file {{
  passwd_file_path = {folder}/passwords
  auth_username_format = PLAIN
}}
oauth2 {{
  introspection_mode = get
  introspection_url = http://{host}:{token_port}/
  username_attribute = username
  active_attribute = active
  active_value = true
}}
userdb static {{
  fields {{
    uid = {user}
    gid = {group}
    home = {folder}/mail/%{{user}}
  }}
}}
""",
}


def find_program() -> str | None:
    """Return Dovecot if it has IMAP and is of a version whose settings are known here."""
    program = shutil.which("dovecot", path=os.pathsep.join([*os.get_exec_path(), "/usr/sbin"]))
    if program is None or not Path("/usr/lib/dovecot/imap").exists():
        return None
    return program if _read_version(program) in _SETTINGS_BY_VERSION else None


def _read_version(program: str) -> str:
    version = subprocess.run([program, "--version"], capture_output=True, text=True, check=False).stdout
    return ".".join(version.split(".")[:2])


def _get_user() -> pwd.struct_passwd:
    """Dovecot keeps no mail as root."""
    return pwd.getpwuid(os.getuid()) if os.getuid() else pwd.getpwnam("nobody")


def _hand_over(path: Path) -> Path:
    user = _get_user()
    os.chown(path, user.pw_uid, user.pw_gid)
    return path


def _make_maildir(folder: Path) -> Path:
    for path in (folder, folder / "cur", folder / "new", folder / "tmp"):
        path.mkdir()
        _hand_over(path)
    return folder


@dataclass
class Mailbox:
    settings: ImapSettings
    folder: Path
    _numbers: Iterator[int] = field(default_factory=lambda: count(1))

    def deliver(self, content: bytes, at: datetime) -> Path:
        """Add a message that arrived at this time."""
        name = f"{1_000_000_000 + next(self._numbers)}.test"
        file = self.folder / "tmp" / name
        file.write_bytes(content)
        os.utime(_hand_over(file), (at.timestamp(), at.timestamp()))
        return file.rename(self.folder / "new" / name)

    def add_folder(self, name_on_disk: str) -> Mailbox:
        return Mailbox(self.settings, _make_maildir(self.folder / f".{name_on_disk}"))

    def map_files(self) -> dict[str, bytes]:
        """A message's flags are in its file's name, and one that a client has seen has left ``new``."""
        files = [*self.folder.glob("new/*"), *self.folder.glob("cur/*")]
        return {str(file.relative_to(self.folder)): file.read_bytes() for file in files}

    def renumber(self) -> None:
        """Make the server forget its UIDs, so that it gives out new ones under a new UIDVALIDITY."""
        (self.folder / "dovecot-uidlist").unlink()


@dataclass
class Server:
    folder: Path
    port: int
    starttls_port: int
    usernames: list[str] = field(default_factory=list)

    def create_mailbox(self) -> Mailbox:
        username = f"post{len(self.usernames) + 1}@forbundet.example"
        self.usernames.append(username)
        settings = ImapSettings(HOST, username, PASSWORD, self.port, ca_file=str(self.folder / "ca.pem"))
        return Mailbox(settings, _make_maildir(self.folder / "mail" / username))


def find_free_ports(number: int) -> list[int]:
    probes = [socket.create_server((HOST, 0)) for _ in range(number)]
    ports = [probe.getsockname()[1] for probe in probes]
    for probe in probes:
        probe.close()
    return ports


@contextmanager
def _answering_about_tokens(server: Server) -> Iterator[int]:
    """Yield a port where Dovecot 2.4 learns that ``TOKEN`` opens the newest mailbox. 2.3 takes it for a password."""

    class Introspection(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            content = json.dumps({"username": server.usernames[-1], "active": self.path == f"/{TOKEN}"}).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        def log_message(self, *_: object) -> None:
            """Stay silent."""

    with ThreadingHTTPServer((HOST, 0), Introspection) as listener:
        thread = threading.Thread(target=listener.serve_forever, kwargs={"poll_interval": 0.1})
        thread.start()
        try:
            yield listener.server_port
        finally:
            listener.shutdown()
            thread.join()


@contextmanager
def running() -> Iterator[Server]:
    # Not in the test's own folder: its user must reach it, and a socket's path must be short.
    with tempfile.TemporaryDirectory(prefix="klubba-imap-", dir="/tmp") as name:
        server = Server(_hand_over(Path(name)), *find_free_ports(2))
        user = _get_user()
        as_user = {} if os.getuid() else {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}
        program = find_program()
        with _answering_about_tokens(server) as token_port:
            configuration = _write_configuration(server, _read_version(program), token_port)
            with subprocess.Popen([program, "-F", "-c", configuration], **as_user) as process:
                try:
                    _wait_until_listening(server, process)
                    yield server
                finally:
                    process.terminate()


def _write_configuration(server: Server, version: str, token_port: int) -> Path:
    folder, user = server.folder, _get_user()
    authority = trustme.CA()
    authority.cert_pem.write_to_path(folder / "ca.pem")
    authority.issue_cert(HOST).private_key_and_cert_chain_pem.write_to_path(folder / "server.pem")
    # By mechanism, for any user.
    (folder / "passwords").write_text(f"PLAIN:{{PLAIN}}{PASSWORD}\nXOAUTH2:{{PLAIN}}{TOKEN}\n", "utf-8")
    (folder / "mail").mkdir()
    names = {"user": user.pw_name, "group": grp.getgrgid(user.pw_gid).gr_name, "host": HOST}
    template = _SETTINGS_BY_VERSION[version] + _CONFIGURATION
    (folder / "dovecot.conf").write_text(template.format(**vars(server), **names, token_port=token_port))
    for path in folder.iterdir():
        _hand_over(path)
    return folder / "dovecot.conf"


def _wait_until_listening(server: Server, process: subprocess.Popen) -> None:
    deadline = time.monotonic() + _PATIENCE
    while process.poll() is None and time.monotonic() < deadline:
        with suppress(ConnectionRefusedError), socket.create_connection((HOST, server.starttls_port)):
            return
        time.sleep(0.02)
    raise RuntimeError("Dovecot did not start")
