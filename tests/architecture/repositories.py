"""Small git repositories for the tests of the scripts."""

import subprocess
from pathlib import Path


def write(root: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def commit(root: Path, files: dict[str, str]) -> None:
    write(root, files)
    git = "git init -q && git add . && git -c user.name=Test -c user.email=test@example.org commit -qm next"
    subprocess.run(["sh", "-ec", git], cwd=root, check=True)
