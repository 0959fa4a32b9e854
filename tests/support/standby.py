"""A PostgreSQL primary with a synchronous standby, set up as docs/operations/nodes.md says."""

import os
import shutil
import socket
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from sqlalchemy import NullPool, create_engine, text

from tests.support import postgres
from tests.support.postgres import find_program, run_as_postgres

_SETTINGS = """
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
fsync = off  # no test cuts the power
autovacuum = off
shared_buffers = 32MB
jit = off
lock_timeout = 120s  # a test keeps requests waiting
timezone = UTC
"""


class Pair:
    def __init__(self, folder: Path) -> None:
        self._primary, self._standby = folder / "primary", folder / "standby"
        with ExitStack() as stack:
            probes = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in "ab"]
            self._ports = [probe.getsockname()[1] for probe in probes]
        self.url = (
            "postgresql+psycopg://postgres@/postgres?host=127.0.0.1,127.0.0.1"
            f"&port={self._ports[0]},{self._ports[1]}&target_session_attrs=read-write"
        )

    def start(self) -> None:
        run_as_postgres(
            find_program("initdb"), "-D", str(self._primary), "-U", "postgres", "-A", "trust",
            "-E", "UTF8", "--locale=C.UTF-8", "--no-sync",
        )  # fmt: skip
        with (self._primary / "postgresql.conf").open("a") as file:
            file.write(_SETTINGS)
        self._start(self._primary, self._ports[0])
        run_as_postgres(
            find_program("pg_basebackup"), "-D", str(self._standby), "-h", "127.0.0.1",
            "-p", str(self._ports[0]), "-U", "postgres", "-R", "--checkpoint=fast", "--no-sync",
        )  # fmt: skip
        self._start(self._standby, self._ports[1])
        # After the copy: a promoted standby with this setting would wait for one of its own.
        engine = create_engine(self.url, isolation_level="AUTOCOMMIT", poolclass=NullPool)
        with engine.connect() as connection:
            connection.execute(text("ALTER SYSTEM SET synchronous_standby_names = '*'"))
            connection.execute(text("SELECT pg_reload_conf()"))

    def lose_primary(self) -> None:
        self._stop(self._primary)

    def promote_standby(self) -> None:
        run_as_postgres(find_program("pg_ctl"), "-D", str(self._standby), "-w", "promote")

    def stop(self) -> None:
        for cluster in (self._standby, self._primary):
            if (cluster / "postmaster.pid").exists():
                self._stop(cluster)

    def _start(self, cluster: Path, port: int) -> None:
        log = str(cluster.with_suffix(".log"))
        run_as_postgres(find_program("pg_ctl"), "-D", str(cluster), "-l", log, f"-o-p {port}", "start")

    def _stop(self, cluster: Path) -> None:
        run_as_postgres(find_program("pg_ctl"), "-D", str(cluster), "-m", "immediate", "stop")


@contextmanager
def running_pair() -> Iterator[Pair]:
    with tempfile.TemporaryDirectory(dir=os.environ[postgres.RUN_DIRECTORY]) as folder:
        if os.geteuid() == 0:
            shutil.chown(folder, "postgres", "postgres")
        pair = Pair(Path(folder))
        try:
            pair.start()
            yield pair
        finally:
            pair.stop()
