"""Keeps the checks that have passed since the last release, and their coverage.

Git does not ignore them, so a release's checks can be committed and continued on another machine. Each line names the
content that it passed on (content.py), and says nothing about any other.
"""

import lzma
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path

FOLDER = "tests/results"
_PASSED = f"{FOLDER}/passed.txt"


def read_passed(root: Path) -> set[str]:
    path = root / _PASSED
    return set(path.read_text("utf-8").splitlines()) if path.exists() else set()


def add_passed(root: Path, lines: Iterable[str]) -> None:
    _write_passed(root, read_passed(root).union(lines))


def remove_passed(root: Path, line: str) -> None:
    _write_passed(root, read_passed(root) - {line})


def add_coverage(root: Path, program_key: str) -> None:
    """Add .coverage to that of the program's earlier runs."""
    archive = _find_coverage_path(root, program_key)
    if archive.exists():
        with tempfile.NamedTemporaryFile() as earlier:
            Path(earlier.name).write_bytes(lzma.decompress(archive.read_bytes()))
            combine = [sys.executable, "-m", "coverage", "combine", "--append", "--keep", "--quiet", earlier.name]
            subprocess.run(combine, cwd=root, check=True)
    archive.parent.mkdir(parents=True, exist_ok=True)
    archive.write_bytes(lzma.compress((root / ".coverage").read_bytes()))


def restore_coverage(root: Path, program_key: str) -> None:
    """Write the coverage of all runs on the program to .coverage."""
    (root / ".coverage").write_bytes(lzma.decompress(_find_coverage_path(root, program_key).read_bytes()))


def _find_coverage_path(root: Path, program_key: str) -> Path:
    return root / FOLDER / f"{program_key}.coverage.xz"


def _write_passed(root: Path, lines: set[str]) -> None:
    (root / FOLDER).mkdir(parents=True, exist_ok=True)
    (root / _PASSED).write_text("".join(f"{line}\n" for line in sorted(lines)), "utf-8")
