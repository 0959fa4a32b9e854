"""`make check` finds every change, and chooses the tests that its folder owns."""

from __future__ import annotations

import subprocess

import pytest

from scripts import check
from tests.architecture import shape

ALWAYS = check.select_tests([]).tests
PAYMENTS = {"tests/unit/funding/payments", "tests/integration/funding/payments"}


@pytest.mark.parametrize(
    ("changed", "tests", "packages"),
    [
        (["app/funding/payments/services/revising.py"], PAYMENTS, {"funding/payments"}),
        (["templates/funding/payments/removed.html"], PAYMENTS, {"funding/payments"}),
        (["tests/unit/funding/payments/test_removed.py", "README.md", "docs/README.md"], set(), set()),
        (["tests/integration/funding/payments/conftest.py"], {"tests/integration/funding/payments"}, set()),
        (["migrations/versions/099_new.py"], {"tests/migrations", "tests/releases"}, set()),
    ],
)
def test_a_change_selects_its_own_tests(changed, tests, packages):
    assert check.select_tests(changed) == check.Selection(ALWAYS | tests, packages)


@pytest.mark.parametrize(
    "path",
    [
        "app/kernel/core/money.py",
        "app/factory.py",
        "templates/layouts/base.html",
        "tests/support/people.py",
        "tests/factories/cycle.py",
        "tests/conftest.py",
        "pyproject.toml",
        "something/new.txt",
    ],
)
def test_shared_and_unknown_files_select_everything(path):
    assert check.select_tests([path, "app/funding/payments/routes.py"]) == check.Selection({"tests"})


@pytest.mark.parametrize("package", shape.packages())
def test_every_package_has_tests_and_rights_of_its_own(package):
    selection = check.select_tests([f"app/{package}/wiring.py"])

    assert selection.packages == {package}
    assert selection.tests - ALWAYS


def test_changes_are_those_of_the_branch_and_of_the_working_tree(tmp_path, monkeypatch):
    script = """
        git init -q -b main && git config user.name Test && git config user.email test@example.org
        for name in moved edited same; do echo $name > $name; done; git add . && git commit -qm first
        git branch work && touch later && git add . && git commit -qm later && git switch -q work
        git mv moved renamed && git commit -qm second && echo more >> edited && touch "ny fil å"
    """
    subprocess.run(["sh", "-ec", script], cwd=tmp_path, check=True)
    monkeypatch.chdir(tmp_path)

    assert check.list_changed_paths("main") == ["edited", "moved", "ny fil å", "renamed"]
    with pytest.raises(SystemExit, match="since=origin/main"):
        check.list_changed_paths("missing")


def test_a_failing_linter_fails_the_check(monkeypatch, capsys):
    monkeypatch.setattr(check, "list_changed_paths", lambda _since: ["README.md"])
    monkeypatch.setattr(check, "build_pytest_command", lambda _selection: ["true"])
    monkeypatch.setattr(check, "list_linters", lambda _changed: [["true"], ["sh", "-c", "echo line 7; false"]])

    assert check.main("main") == 1
    assert "sh failed:\nline 7" in capsys.readouterr().out
