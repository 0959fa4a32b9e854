"""Checking passwords leaves a process no larger."""

import ctypes
import mmap
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from app.association.accounts.models import Person, User
from app.association.accounts.services import allocator, authentication
from tests.support import processes

THREADS = 6
PASSWORD = "sju sjösjuka sjömän på skeppet"


def read_resident_kib() -> int:
    return int(Path("/proc/self/statm").read_text().split()[1]) * mmap.PAGESIZE // 1024


def print_growth() -> None:
    """Print a hash's memory, and how much the process grows when threads hash and verify at the same time."""
    together = threading.Barrier(THREADS)
    person = Person(given_name="Åsa", family_name="Ek")

    def choose_and_verify(_number: int) -> bool:
        together.wait()
        user = User(password_hash=authentication.hash_new_password(PASSWORD, person, "asa@alvbygden.example"))
        return authentication.verify_password(user, PASSWORD)

    before = read_resident_kib()
    with ThreadPoolExecutor(THREADS) as pool:
        assert all(pool.map(choose_and_verify, range(THREADS)))
        sys.stdout.write(f"{authentication.hasher.memory_cost} {read_resident_kib() - before}")


def test_threads_of_a_forked_process_keep_no_memory_of_the_real_hasher():
    process = processes.run(print_growth)

    assert process.returncode == 0, process.stderr
    one_hash, growth = map(int, process.stdout.split())
    assert one_hash == 19 * 1024
    assert growth < one_hash / 2


def test_a_c_library_without_mallopt_is_passed_over(monkeypatch):
    library = ctypes.CDLL("linux-vdso.so.1")  # loaded in every process, and not linked to glibc
    assert not hasattr(library, "mallopt")
    monkeypatch.setattr(ctypes, "CDLL", lambda _name: library)

    assert allocator.release_freed_blocks(1) is None
