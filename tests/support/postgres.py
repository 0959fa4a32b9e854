"""One PostgreSQL cluster for the whole test run, started by the first test that needs it."""

import fcntl
import os
import shutil
import socket
import subprocess
import tempfile
import time
from pathlib import Path

RUN_DIRECTORY = "KLUBBA_TEST_RUN"
PATH_ONLY = "KLUBBA_TEST_PATH_ONLY"  # when set, Debian's own folders are not searched
MISSING = "PostgreSQL's programs (initdb, pg_ctl) were not found on this machine"
_MEMORY = Path("/dev/shm")  # files that lie there are never waited for
_ROOM = 8 * 2**30


def find_program(name: str) -> str | None:
    """Return the path of one of PostgreSQL's programs, the newest version first."""
    if PATH_ONLY in os.environ:
        return shutil.which(name)
    versions = sorted(
        Path("/usr/lib/postgresql").glob(f"*/bin/{name}"),
        key=lambda path: int(path.parts[-3]) if path.parts[-3].isdigit() else 0,
    )
    return str(versions[-1]) if versions else shutil.which(name)


def is_available() -> bool:
    """Say whether a cluster can be started here."""
    return bool(find_program("initdb") and find_program("pg_ctl"))


def make_run_directory() -> None:
    """Make the directory that all worker processes of this run share (called by the first)."""
    if RUN_DIRECTORY not in os.environ:
        if "TMPDIR" not in os.environ and _is_usable_for_run(_MEMORY):
            tempfile.tempdir = os.environ["TMPDIR"] = str(_MEMORY)
        folder = Path(tempfile.mkdtemp(prefix="klubba-tests-"))
        folder.chmod(0o755)
        os.environ[RUN_DIRECTORY] = str(folder)
        os.environ["KLUBBA_HOME"] = str(folder / "home")  # never the data of this checkout
        (folder / "owner").write_text(str(os.getpid()))


def _is_usable_for_run(folder: Path) -> bool:
    """Say whether a folder has room for a whole run, and lets tests run programs from it."""
    if not os.access(folder, os.W_OK):
        return False
    return shutil.disk_usage(folder).free > _ROOM and not os.statvfs(folder).f_flag & os.ST_NOEXEC


def url(database: str) -> str:
    """Return the address of a database in the cluster, starting the cluster when needed."""
    folder = Path(os.environ[RUN_DIRECTORY])
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        port = folder / "port"
        if not port.exists():
            port.write_text(str(_start(folder)))
        number = port.read_text()
    return f"postgresql+psycopg://postgres@127.0.0.1:{number}/{database}"


def owns_run_directory() -> bool:
    owner = Path(os.environ.get(RUN_DIRECTORY, "/nonexistent")) / "owner"
    return owner.exists() and owner.read_text() == str(os.getpid())


def clear_run_directory() -> None:
    """Stop the cluster and remove the directory (only the process that made it does so)."""
    if not owns_run_directory():
        return
    folder = Path(os.environ[RUN_DIRECTORY])
    if (folder / "port").exists():
        run_as_postgres(find_program("pg_ctl"), "-D", str(folder / "cluster"), "-m", "immediate", "stop")
    shutil.rmtree(folder, ignore_errors=True)
    del os.environ[RUN_DIRECTORY]


def _start(folder: Path) -> int:
    cluster = folder / "cluster"
    cluster.mkdir()
    if os.geteuid() == 0:
        shutil.chown(cluster, "postgres", "postgres")
    run_as_postgres(
        find_program("initdb"), "-D", str(cluster), "-U", "postgres", "-A", "trust",
        "-E", "UTF8", "--locale=C.UTF-8", "--no-sync",
    )  # fmt: skip
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = int(probe.getsockname()[1])
    options = (
        f"-p {port} -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off "
        "-c full_page_writes=off -c synchronous_commit=off -c max_connections=600 "
        "-c autovacuum=off -c shared_buffers=64MB -c jit=off -c timezone=UTC"
    )
    log = cluster / "server.log"
    run_as_postgres(
        find_program("pg_ctl"), "-D", str(cluster), "-l", str(log), "-w", "-t", "60", "-o", options,
        "start",
    )  # fmt: skip
    return port


def run_as_postgres(*command: str | None) -> None:
    # PostgreSQL refuses to run as root.
    prefix = ["runuser", "-u", "postgres", "--"] if os.geteuid() == 0 else []
    arguments = [*prefix, *(part for part in command if part)]
    process = subprocess.run(arguments, check=False, cwd="/", stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
    if process.returncode:
        time.sleep(0.1)
        raise RuntimeError(f"{arguments}: {process.stderr.decode()}")
