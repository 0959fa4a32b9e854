"""`make check` finds every change, and chooses the tests that its folder owns."""

import re
import subprocess
import sys

import pytest

from scripts import check
from tests.architecture import shape
from tests.architecture.repositories import commit, write

ALWAYS = check.select_tests([]).tests
PAYMENTS = {"tests/unit/funding/payments", "tests/integration/funding/payments"}
LIMITS = "app/funding/payments/domain/limits.py"
EARLIER_LIMITS = """def old_and_untested():
    return 1


def describe(amount):
    if amount < 0:
        raise ValueError(
            "negative",
        )
    return "fine"
"""
LATER_LIMITS = """def old_and_untested():
    return 1


def describe(amount):
    if amount < 0:
        raise ValueError(
            "below zero",
        )
    if amount < 100:
        amount += 1
    return "good"
"""


@pytest.mark.parametrize(
    ("changed", "tests", "packages"),
    [
        (["app/funding/payments/services/revisions.py"], PAYMENTS, {"funding/payments"}),
        (["templates/funding/payments/removed.html"], PAYMENTS, {"funding/payments"}),
        (["tests/unit/funding/payments/test_removed.py", "README.md", "docs/README.md"], set(), set()),
        (["tests/integration/funding/payments/conftest.py"], {"tests/integration/funding/payments"}, set()),
        (["migrations/versions/099_new.py"], {"tests/migrations", "tests/releases"}, set()),
        (["app/kernel/core/rules.py", "app/kernel/core/statutes.py"], set(), set()),
        (["app/factory.py"], {"tests/integration/site/handbook", "tests/releases/test_documented.py"}, set()),
    ],
)
def test_a_change_selects_its_own_tests(changed, tests, packages):
    assert check.select_tests(changed) == check.Selection(ALWAYS | tests, packages)


@pytest.mark.parametrize(
    "path",
    [
        "app/config.py",
        "templates/layouts/base.html",
        "tests/support/people.py",
        "tests/factories/cycle.py",
        "tests/conftest.py",
        "pyproject.toml",
        "something/new.txt",
    ],
)
def test_shared_and_unknown_files_add_the_quick_tier_to_the_changed_packages(path):
    selection = check.select_tests([path, "app/funding/payments/routes.py"])

    assert selection == check.Selection(ALWAYS | PAYMENTS, {"funding/payments"}, has_quick_tier=True)
    command = check.build_pytest_command(selection)
    assert command[command.index("--tier") + 1] == "quick"
    assert {f"--also={path}" for path in (*PAYMENTS, check.RIGHTS)} <= set(command)


@pytest.mark.parametrize("package", ["meetings/minutes", "meetings/corrections", "funding/rulings"])
def test_minutes_corrections_and_rulings_add_the_tests_of_the_decisions(package):
    tests = check.select_tests([f"app/{package}/wiring.py"]).tests

    assert {f"tests/integration/{package}", "tests/integration/decisions/matters"} <= tests


def test_the_kernel_adds_its_own_folders_to_the_quick_tier():
    folders = {"tests/unit/kernel/text", "tests/integration/kernel/mail", "tests/unit/kernel/mail"}

    selection = check.select_tests(["app/kernel/text/swedish.py", "app/kernel/mail/outbox.py"])

    assert selection.has_quick_tier
    assert selection.tests - ALWAYS == folders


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


@pytest.mark.parametrize(
    ("calls", "unreached"),
    [
        ("describe(1)", ["7: raise ValueError(", "10: if amount < 100:"]),
        ("describe(1); describe(100); pytest.raises(ValueError, describe, -1)", []),
    ],
)
def test_changed_lines_and_branches_that_no_test_reached_are_listed(tmp_path, monkeypatch, capsys, calls, unreached):
    test = f"import pytest\nfrom app.funding.payments.domain.limits import describe\ndef test_it():\n    {calls}\n"
    commit(tmp_path, {LIMITS: EARLIER_LIMITS, "test_limits.py": test})
    new_files = ["app/funding/payments/policies.py", "app/funding/payments/routes.py"]
    write(tmp_path, {LIMITS: LATER_LIMITS} | dict.fromkeys(new_files, "NEW = 1\n"))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    command = [sys.executable, "-m", "pytest", "-p", "pytest_cov.plugin"]
    monkeypatch.setattr(check, "build_pytest_command", lambda _selection: command)
    monkeypatch.setattr(check, "list_linters", lambda _changed: [])

    assert check.main("HEAD") == 0

    listed = [line for line in capsys.readouterr().out.splitlines() if line.startswith("app/")]
    assert listed == [*(f"{LIMITS}:{line}" for line in unreached), "app/funding/payments/policies.py:1: NEW = 1"]


def test_help_shows_four_test_targets_and_hides_the_others():
    listing = subprocess.run(["make", "help"], cwd=check.ROOT, capture_output=True, text=True, check=True).stdout
    shown = set(re.findall(r"^  make (\S+)", listing, re.MULTILINE))
    hidden = set(re.findall(r"^([a-z-]+):", (check.ROOT / "Makefile").read_text(), re.MULTILINE)) - shown

    assert {"check", "test", "test-all", "bench"} <= shown
    assert [target for target in shown if target.startswith("test-")] == ["test-all"]
    assert {"test-slow", "sure", "kills", "newest", "mutants"} <= hidden


def test_only_a_new_tuple_assignment_is_refused(tmp_path, monkeypatch):
    script = """
        git init -q -b main && git config user.name Test && git config user.email test@example.org
        echo 'a, b = f(), g()' > old.py && git add . && git commit -qm first
        git mv old.py moved.py && printf '%s\\n' 'a, b = b, a' 'a, b = 0, -1' 'a, b = pair' 'c, d = f(), 1' >> moved.py
        echo 'a, b = f(), g()' > new.py
    """
    subprocess.run(["sh", "-ec", script], cwd=tmp_path, check=True)
    monkeypatch.chdir(tmp_path)

    faults = check.list_new_tuple_assignments(check.list_changed_paths("main"), "main")

    assert [fault.partition(": ")[0] for fault in faults] == ["moved.py:5", "new.py:1"]
