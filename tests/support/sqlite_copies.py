"""Replaces the contents of a SQLite file without making its connections read the schema again.

Parsing the schema and preparing statements anew takes longer than most tests do.
"""

from __future__ import annotations

import os
import re
import sqlite3
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path


def _schema_version(connection: sqlite3.Connection) -> int:
    return int(connection.execute("PRAGMA schema_version").fetchone()[0])


def is_held_by_this_process(file: Path) -> bool:
    """Say whether this process still has SQLite's locks on a file; False where nobody can tell.

    They go when a test opens and closes the file itself. Another process would then take itself
    for the last user, and delete the log under the open connections.
    """
    try:
        locks = Path("/proc/locks").read_text()
        inodes = [path.stat().st_ino for path in (file, Path(f"{file}-shm"))]
    except OSError:
        return False
    return all(re.search(rf" {os.getpid()} \w+:\w+:{inode} ", locks) for inode in inodes)


@dataclass(frozen=True)
class Snapshot:
    """A database in memory, and the version that its schema had in the file."""

    memory: sqlite3.Connection
    schema_version: int

    @classmethod
    def take(cls, source: sqlite3.Connection) -> Snapshot:
        memory = sqlite3.connect(":memory:", check_same_thread=False)
        source.backup(memory)
        return cls(memory, _schema_version(source))

    def restore(self, file: Path) -> bool:
        """Write it into the file that it came from; False if that schema has changed since."""
        with closing(sqlite3.connect(file, isolation_level=None)) as target:
            if _schema_version(target) != self.schema_version:
                return False
            self.memory.backup(target)  # raises the version, although the schema is the same
            target.execute(f"PRAGMA schema_version = {self.schema_version}")
        return True
