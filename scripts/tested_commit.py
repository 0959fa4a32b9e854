"""The note that `make test-all` leaves of the commit on which every test passed, and that a release needs."""

from __future__ import annotations

import subprocess
from pathlib import Path

_NOTE = ".cache/tested-commit"


def find_clean_commit(root: Path) -> str | None:
    """Return the commit that is checked out; None if anything differs from it, or outside a repository."""
    if _ask_git(root, "status", "--porcelain"):
        return None
    return _ask_git(root, "rev-parse", "HEAD") or None


def _ask_git(root: Path, *arguments: str) -> str:
    command = ["git", *arguments]
    return subprocess.run(command, cwd=root, check=False, capture_output=True, text=True).stdout.strip()


def record(root: Path, commit: str) -> None:
    (root / _NOTE).parent.mkdir(exist_ok=True)
    (root / _NOTE).write_text(commit)


def forget(root: Path) -> None:
    (root / _NOTE).unlink(missing_ok=True)


def has_passed(root: Path) -> bool:
    """Say whether every test has passed on exactly what is checked out."""
    return (root / _NOTE).exists() and (root / _NOTE).read_text() == find_clean_commit(root)
