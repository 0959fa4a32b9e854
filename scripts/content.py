"""Names the content of a set of files by a key, so that a check that has passed on it need not run again."""

import hashlib
import subprocess
import tempfile
from collections.abc import Iterable, Mapping
from pathlib import Path

from scripts import results


def hash_files(root: Path) -> dict[str, str]:
    """Return the SHA-256 of each file that git does not ignore, as it is on disk now, except the results."""
    hashes = {}
    for name in _list_files(root):
        path = root / name
        is_result = path.is_relative_to(root / results.FOLDER)
        if path.is_file() and not is_result:  # git also lists a file whose deletion is not staged
            hashes[name] = hashlib.sha256(path.read_bytes()).hexdigest()
    return hashes


def compute_key(hashes: Mapping[str, str], paths: Iterable[str]) -> str:
    """Return a key that changes when one of the paths is added, removed, renamed or edited."""
    listing = "\n".join(f"{hashes[path]} {path}" for path in sorted(paths))
    return hashlib.sha256(listing.encode()).hexdigest()[:20]


def _list_files(root: Path) -> list[str]:
    listing = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    if (root / ".git").exists():
        output = _run_git(root, *listing)
    else:  # an unpacked archive: an empty repository elsewhere lets git apply .gitignore
        with tempfile.TemporaryDirectory() as repository:
            _run_git(root, "init", "--bare", repository)
            output = _run_git(root, f"--git-dir={repository}", "--work-tree=.", *listing)
    return output.split("\0")[:-1]


def _run_git(root: Path, *arguments: str) -> str:
    command = ["git", *arguments]
    return subprocess.run(command, cwd=root, check=True, capture_output=True, text=True).stdout
