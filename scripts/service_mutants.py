"""Lists the mutants of services that their package's integration tests do not notice.

The tests run once unchanged, which warms the caches and shows which mutants each one reaches. Then
they run again, the quickest first. Where a living mutant would first make a difference the process
forks, and the child finishes the test with the mutant switched on. A mutant thus costs only the rest of a test.
"""

import argparse
import gc
import json
import os
import signal
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable, Sequence
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import spec_from_file_location
from pathlib import Path
from types import CodeType, ModuleType
from typing import Any

import pytest
from flask import current_app, has_app_context

from scripts.mutations import SWITCH, Mutant, compile_with_mutants

KILLED_FILE = Path(".cache/killed-mutants.json")
_SECONDS_FOR_MUTANT = 30  # of CPU, so that a busy machine kills none


class MutationRun:
    """A pytest plugin, and the import finder for the mutated modules."""

    def __init__(self, paths: Sequence[Path], killed_before: set[str], max_tests: int) -> None:
        self.mutants: list[Mutant] = []
        self._code = {path: compile_with_mutants(path, self.mutants) for path in paths}
        self.killed = {index for index, mutant in enumerate(self.mutants) if mutant.key in killed_before}
        self.tries: Counter[int] = Counter()
        self._max_tests = max_tests
        self._reached: set[int] = set()  # by the running test
        self._to_try: set[int] = set()
        self._active: int | None = None  # set only in a child

    def find_spec(self, name: str, _path: object, _target: object = None) -> ModuleSpec | None:
        """Import the chosen modules with their mutants."""
        stem = Path(*name.split("."))
        for path in (stem.with_suffix(".py"), stem / "__init__.py"):
            if path in self._code:
                loader: Any = _Loader(name, path, self._code[path], self)  # the stubs demand a method that 3.15 lacks
                return spec_from_file_location(name, path.resolve(), loader=loader)
        return None

    def is_mutated(self, index: int, differs: Callable[[], bool] = lambda: True) -> bool:
        """Answer a mutant's switch, after trying the mutant in a child if its turn has come."""
        # A child would lack the other threads. The application says which files to put back.
        if self._active is None and threading.active_count() == 1 and has_app_context() and _is_true(differs):
            self._reached.add(index)
            if index in self._to_try:
                self._to_try.remove(index)
                self._try_in_child(index)
        return index == self._active

    def _try_in_child(self, index: int) -> None:
        database = Path(current_app.extensions["engine"].url.database)
        saved = _read_files(database, current_app.extensions["settings"].storage_dir)
        if (child := os.fork()) == 0:
            self._active = index
            gc.disable()  # a collection would copy all of the parent's memory
            signal.setitimer(signal.ITIMER_PROF, _SECONDS_FOR_MUTANT)
            return
        _, status = os.waitpid(child, 0)
        _restore_files(database, current_app.extensions["settings"].storage_dir, saved)
        self.tries[index] += 1
        if status:
            self.killed.add(index)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_makereport(self, call: pytest.CallInfo[None]) -> None:
        """End a child at the end of its test, before any fixture is torn down."""
        if self._active is not None and (call.excinfo or call.when != "setup"):
            os._exit(bool(call.excinfo))

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        """Run the tests unchanged, and then with the mutants."""
        reached, seconds = {}, {}
        for test in session.items:
            started = time.process_time()
            reached[test] = self._run_test(test)
            seconds[test] = time.process_time() - started
        for test in sorted(session.items, key=seconds.__getitem__):
            self._to_try = {index for index in reached[test] - self.killed if self.tries[index] < self._max_tests}
            if self._to_try and not session.testsfailed:
                self._run_test(test)
        return True

    def _run_test(self, test: pytest.Item) -> set[int]:
        self._reached = set()
        # Pytest keeps the fixtures that the next item shares; with the session, only the session's.
        test.ihook.pytest_runtest_protocol(item=test, nextitem=test.session)
        return self._reached


class _Loader(SourceFileLoader):
    def __init__(self, name: str, path: Path, code: CodeType, run: MutationRun) -> None:
        super().__init__(name, str(path.resolve()))
        self._code, self._run = code, run

    def exec_module(self, module: ModuleType) -> None:
        setattr(module, SWITCH, self._run.is_mutated)
        exec(self._code, vars(module))  # noqa: S102 -- the project's own source


def _is_true(differs: Callable[[], bool]) -> bool:
    try:
        return differs()
    except Exception:  # noqa: BLE001 -- a mutant that raises makes a difference
        return True


def _list_files(database: Path, storage: Path) -> list[Path]:
    return [path for path in (*database.parent.glob(f"{database.name}*"), *storage.rglob("*")) if path.is_file()]


def _read_files(database: Path, storage: Path) -> dict[Path, bytes]:
    """Read the database and the stored files. Closing them drops SQLite's locks, which lets the child take them."""
    return {path: path.read_bytes() for path in _list_files(database, storage)}


def _restore_files(database: Path, storage: Path, saved: dict[Path, bytes]) -> None:
    """Undo what a child wrote, in place, since the open connections keep using the same files."""
    present = _read_files(database, storage)
    for path in present.keys() - saved.keys():
        path.unlink()
    for path, content in saved.items():
        if present.get(path) != content:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)


def print_report(run: MutationRun) -> None:
    """Print each surviving mutant, and the counts for each module."""
    counts: dict[Path, Counter[str]] = {mutant.path: Counter() for mutant in run.mutants}
    for index, mutant in enumerate(run.mutants):
        outcome = "killed" if index in run.killed else "survived" if run.tries[index] else "not reached"
        counts[mutant.path][outcome] += 1
        if outcome != "killed":
            print(f"{mutant.path}:{mutant.line}: {outcome}: {mutant.before:.100} -> {mutant.after:.100}")
    for path, count in counts.items():
        outcomes = ", ".join(f"{count[outcome]} {outcome}" for outcome in ("killed", "survived", "not reached"))
        print(f"{path}: {count.total()} mutants, {outcomes}")


def main() -> int:
    """Run the mutants; survivors are advice, but a test that fails unchanged is an error."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("services", nargs="+", type=Path, help="files or folders, from the repository's root")
    parser.add_argument("--tests", nargs="+", help="pytest's paths; by default the packages' integration folders")
    parser.add_argument("--again", action="store_true", help="leave out the mutants that earlier runs killed")
    parser.add_argument("--max-tests", type=int, default=sys.maxsize, help="try each mutant with at most so many tests")
    arguments = parser.parse_args()
    paths = [path for given in arguments.services for path in (sorted(given.rglob("*.py")) or [given])]
    tests = arguments.tests or sorted({str(Path("tests/integration", *path.parts[1:3])) for path in paths})
    killed = set(json.loads(KILLED_FILE.read_text())) if KILLED_FILE.exists() else set()

    run = MutationRun(paths, killed if arguments.again else set(), arguments.max_tests)
    sys.meta_path.insert(0, run)
    without_threads = ["-p", "no:rerunfailures", "-o", "faulthandler_timeout=0"]
    status = pytest.main([*tests, "--tier=python", "--databases=sqlite", *without_threads], plugins=[run])
    if status not in {pytest.ExitCode.OK, pytest.ExitCode.INTERRUPTED}:
        return status

    living = {mutant.key for index, mutant in enumerate(run.mutants) if index not in run.killed}
    killed = (killed | {mutant.key for mutant in run.mutants}) - living
    KILLED_FILE.parent.mkdir(exist_ok=True)
    KILLED_FILE.write_text(json.dumps(sorted(killed), indent=0))
    print_report(run)
    return status


if __name__ == "__main__":
    sys.exit(main())
