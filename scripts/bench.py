"""Runs `klubba bench`, and each load benchmark whose subject has changed: bench.py [all | NAME...].

A load benchmark is skipped if its subject is as at the last release, or if it has already passed on this content.
Naming it runs it anyway. `make release` requires that `klubba bench` has passed on the program as it is.
"""

import subprocess
import sys
from pathlib import Path

from scripts import content, results

PAGES = "pages"  # `klubba bench`
SUBJECTS = {
    PAGES: (
        "app/",
        "demonstration/",
        "docs_templates/",
        "gunicorn.conf.py",
        "requirements/base.txt",
        "static/",
        "templates/",
    ),
    "secrecy_load": (
        "tests/secrecy_load.py",
        "app/kernel/database/secrecy",
        "app/documents/secrecy/",
        "app/documents/secret_text/",
    ),
    "reader_load": (
        "tests/reader_load.py",
        "requirements/base.txt",  # most readers are libraries
        "app/kernel/text/",
        "app/documents/",
        "app/association/personal_links/",
        "app/meetings/agenda/domain/items/pasted_agenda",
        "app/meetings/review/",
        "app/funding/calls/domain/",
        "app/finance/books/",
        "app/finance/budget/domain/pasted_budget",
        "app/reporting/goals/domain/scb",
        "app/imports/existing_data/documents",
    ),
    "crowd": ("tests/crowd.py", "app/reporting/surveys/", "app/kernel/database/secrecy", "gunicorn.conf.py"),
    "mailbox_load": (
        "tests/mailbox_load.py",
        "app/association/inbox/",
        "app/association/personal_links/",
        "app/kernel/mail/imap",
        "app/kernel/text/emails",
    ),
    "fleet_load": (
        "tests/fleet_load.py",
        "app/fleet/",
        "app/kernel/jobs/",
        "app/kernel/core/app_state",
        "app/kernel/database/engines",
    ),
}


def has_passed(root: Path, name: str) -> bool:
    """Say whether the benchmark has passed on its subject as it is now."""
    return _describe_result(root, name) in results.read_passed(root)


def main(root: Path, chosen: list[str]) -> int:
    """Run the chosen benchmarks, or those that are due, and return the exit status. A failure stops no other."""
    if chosen == ["all"]:
        chosen = list(SUBJECTS)
    if unknown := set(chosen) - set(SUBJECTS):
        print(f"There is no benchmark called {min(unknown)}. They are: {' '.join(SUBJECTS)}")
        return 2

    failed = []
    for name in chosen or SUBJECTS:
        if not chosen and (reason := _find_reason_to_skip(root, name)):
            print(f"== {name} is skipped: {reason}", flush=True)
            continue
        print(f"== {name}", flush=True)
        if not _run(root, name):
            failed.append(name)
    if failed:
        print(f"These benchmarks have not passed: {' '.join(failed)}")
    return int(bool(failed))


def _find_reason_to_skip(root: Path, name: str) -> str:
    if name == PAGES:  # every run rewrites the figures in the docs
        return ""
    if has_passed(root, name):
        return "it has passed since its subject last changed"
    if _is_as_released(root, SUBJECTS[name]):
        return "its subject has not changed since the last release"
    return ""


def _is_as_released(root: Path, subject: tuple[str, ...]) -> bool:
    """Compare with the last commit that changed the version. Without such a commit, everything counts as changed."""
    log = ["git", "log", "-1", "--format=%H", "--min-parents=1", "-G^__version__", "--", "app/__init__.py"]
    release = subprocess.run(log, cwd=root, check=False, capture_output=True, text=True).stdout.strip()
    if not release:
        return False
    diff = ["git", "diff", "--quiet", release, "--", *(f"{prefix}*" for prefix in subject)]
    return subprocess.run(diff, cwd=root, check=False).returncode == 0


def _run(root: Path, name: str) -> bool:
    result = _describe_result(root, name)
    results.remove_passed(root, result)
    arguments = ["app.command", "bench"] if name == PAGES else [f"tests.{name}"]
    if subprocess.run([sys.executable, "-m", *arguments], cwd=root, check=False).returncode != 0:
        return False
    if _describe_result(root, name) != result:
        print("Its subject changed during the run, so it does not count.")
        return False
    results.add_passed(root, [result])
    return True


def _describe_result(root: Path, name: str) -> str:
    hashes = content.hash_files(root)
    key = content.compute_key(hashes, [path for path in hashes if path.startswith(SUBJECTS[name])])
    return f"bench {name} {key}"


if __name__ == "__main__":
    sys.exit(main(Path.cwd(), sys.argv[1:]))
