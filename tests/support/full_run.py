"""With ``--record-pass``, notes the commit on which every test has passed. `make release` asks for that."""

from __future__ import annotations

import pytest

from scripts import tested_commit

_COMMIT_AT_START = pytest.StashKey[str | None]()
_NARROWING_OPTIONS = ("keyword", "markexpr", "deselect", "ignore", "ignore_glob", "lf", "collectonly", "rights_of")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--record-pass", action="store_true", help="note the commit, if every test passes on it")


def pytest_sessionstart(session: pytest.Session) -> None:
    config = session.config
    if config.getoption("--record-pass") and not hasattr(config, "workerinput"):
        config.stash[_COMMIT_AT_START] = tested_commit.find_clean_commit(config.rootpath)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, exitstatus: int, config: pytest.Config) -> None:
    if _COMMIT_AT_START not in config.stash:
        return
    commit = config.stash[_COMMIT_AT_START]
    if exitstatus != pytest.ExitCode.OK:
        tested_commit.forget(config.rootpath)
    elif commit is None or commit != tested_commit.find_clean_commit(config.rootpath):
        terminalreporter.write_line("This run does not count for a release: the checkout has uncommitted changes.")
    elif terminalreporter.stats.get("skipped") or _is_narrowed(config):
        terminalreporter.write_line("This run does not count for a release: tests were skipped or left out.")
    else:
        tested_commit.record(config.rootpath, commit)
        terminalreporter.write_line(f"Every test has passed on {commit[:9]}, so it can be released.")


def _is_narrowed(config: pytest.Config) -> bool:
    return (
        config.args_source is pytest.Config.ArgsSource.ARGS
        or config.getoption("--tier") != "all"
        or config.getoption("--without-early")
        or config.getoption("--databases", "shared") not in {"shared", "both"}
        or any(config.getoption(name, None) for name in _NARROWING_OPTIONS)
    )
