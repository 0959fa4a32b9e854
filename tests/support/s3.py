"""One SeaweedFS server for the whole test run, with a key of its own for each bucket."""

import fcntl
import json
import os
import select
import shutil
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

from app.config import S3Settings
from tests.support import postgres

_ACCOUNTS = 80  # buckets in a run: the server reads its keys only when it starts
_SERVICES = ("master", "volume", "filer", "s3")
_PATIENCE = 60


def find_program() -> str | None:
    if postgres.PATH_ONLY in os.environ:
        return shutil.which("weed")
    cache_home = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    return shutil.which("weed") or shutil.which(cache_home / "klubba-seaweedfs/bin/weed")


def create_bucket(*, versioned: bool = False) -> S3Settings:
    """Create an empty bucket, starting the server when needed."""
    folder = _get_folder()
    folder.mkdir(exist_ok=True)
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "url").exists():
            _start(folder)
        name = f"forbund-{len(list(folder.glob('*.taken')))}"
        (folder / f"{name}.taken").touch()
    admin().create_bucket(Bucket=name)
    if versioned:
        admin().put_bucket_versioning(Bucket=name, VersioningConfiguration={"Status": "Enabled"})
    return _settings_for(name, (folder / "url").read_text())


@cache
def admin() -> Any:
    """Return the operator's client, which may do anything."""
    from app.kernel.database.s3_storage import create_client

    return create_client(_settings_for("admin", (_get_folder() / "url").read_text()))


def list_versions(config: S3Settings) -> list[str]:
    """Return the key of every version that the bucket holds bytes of."""
    versions = admin().list_object_versions(Bucket=config.bucket).get("Versions", [])
    return sorted(version["Key"] for version in versions)


def to_environment(config: S3Settings) -> dict[str, str]:
    names = ("url", "bucket", "region", "access_key", "secret_key")
    return {f"KLUBBA_S3_{name.upper()}": getattr(config, name) for name in names}


def stop_server() -> None:
    """Stop the server, if this process owns the run and any test started one."""
    if postgres.owns_run_directory() and (_get_folder() / "pid").exists():
        with suppress(ProcessLookupError):
            os.kill(int((_get_folder() / "pid").read_text()), signal.SIGKILL)
        ports = json.loads((_get_folder() / "ports.json").read_text())
        for service in _SERVICES:  # no option moves these sockets
            port = ports[f"{service}.port.grpc"]
            Path(f"/tmp/seaweedfs-{service}-grpc-{port}.sock").unlink(missing_ok=True)


def _get_folder() -> Path:
    return Path(os.environ[postgres.RUN_DIRECTORY]) / "s3"


def _settings_for(name: str, url: str) -> S3Settings:
    return S3Settings(url, name, "us-east-1", f"{name}-id", f"{name}-secret")


def _describe_identity(name: str, actions: list[str]) -> dict[str, Any]:
    key = {"accessKey": f"{name}-id", "secretKey": f"{name}-secret"}
    return {"name": name, "credentials": [key], "actions": actions}


def _start(folder: Path) -> None:
    identities = [
        _describe_identity(name, [f"{action}:{name}" for action in ("Read", "Write", "List")])
        for name in (f"forbund-{number}" for number in range(_ACCOUNTS))
    ]
    identities.append(_describe_identity("admin", ["Admin"]))
    (folder / "keys.json").write_text(json.dumps({"identities": identities}))
    options = [f"{service}.port{kind}" for service in _SERVICES for kind in ("", ".grpc")]
    with ExitStack() as stack:
        probes = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in options]
        ports = {name: probe.getsockname()[1] for name, probe in zip(options, probes, strict=True)}
    (folder / "ports.json").write_text(json.dumps(ports))
    command = [
        *(find_program(), "server", "-s3", "-dir=.", "-s3.config=keys.json"),
        *("-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.peers=none"),
        *(f"-{name}={port}" for name, port in ports.items()),
        *("-s3.port.iceberg=0", "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock"),
        *("-volume.max=1000", "-master.volumeSizeLimitMB=64", "-volume.minFreeSpace=0"),
    ]
    # Through a shell that ends at once: the server outlives the xdist worker that starts it.
    subprocess.run(
        ["/bin/sh", "-c", '"$@" >log 2>&1 & echo $! >pid', "sh", *command],
        cwd=folder,
        env={"HOME": str(folder), "WEED_MASTER_VOLUME_GROWTH_COPY_1": "1"},  # one file a bucket
        stdin=subprocess.DEVNULL,
        check=True,
    )
    deadline = time.monotonic() + _PATIENCE
    while not _is_listening(ports["s3.port"]):
        assert time.monotonic() < deadline, (folder / "log").read_text()
        time.sleep(0.05)
    (folder / "url").write_text(f"http://127.0.0.1:{ports['s3.port']}")
    admin().create_bucket(Bucket="warm-up")
    for key in "ab":  # the second write waits until the server has run for fifteen seconds
        admin().put_object(Bucket="warm-up", Key=key, Body=b"x")


def _is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Link:
    """The network between one installation and the shared server, which a test can cut."""

    def __init__(self, config: S3Settings, listener: socket.socket) -> None:
        self.config = replace(config, url=f"http://127.0.0.1:{listener.getsockname()[1]}")
        self._server = ("127.0.0.1", int(config.url.rpartition(":")[2]))
        self._listener = listener
        self._is_cut = False

    @contextmanager
    def cut(self) -> Iterator[None]:
        self._is_cut = True
        try:
            yield
        finally:
            self._is_cut = False

    def serve(self) -> None:
        with suppress(OSError):  # the listener is closed
            while True:
                client, _ = self._listener.accept()
                threading.Thread(target=self._relay, args=(client,), daemon=True).start()

    def _relay(self, client: socket.socket) -> None:
        with suppress(OSError), client, socket.create_connection(self._server) as server:
            while True:
                source = select.select([client, server], [], [])[0][0]
                if not (chunk := source.recv(1 << 16)) or self._is_cut:
                    return
                (server if source is client else client).sendall(chunk)


@contextmanager
def open_link(config: S3Settings) -> Iterator[Link]:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        link = Link(config, listener)
        threading.Thread(target=link.serve, daemon=True).start()
        try:
            yield link
        finally:
            listener.shutdown(socket.SHUT_RDWR)
