"""The shape of the repository holds, and every shape rule can fail."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from sqlalchemy.orm import Session

from app import PACKAGES
from app.kernel.database import db
from tests.architecture import shape

# One deliberate violation per rule: the file, what it holds, and what is found.
VIOLATIONS = {
    "strange_template_folders": ("templates/meetings/page.html", "", "meetings/page.html"),
    "strange_test_folders": ("tests/unit/agenda/test_x.py", "", "unit/agenda/test_x.py"),
    "loose_modules": ("app/meetings/utils.py", "", "meetings/utils.py"),
    "upward_layers": (
        "app/meetings/agenda/queries/items.py",
        "from app.meetings.minutes import services\n",
        "app/meetings/agenda/queries/items.py:1 imports app.meetings.minutes.services",
    ),
    "import_cycles": (
        "app/meetings/agenda/models.py",
        "from app.meetings.minutes import queries\n",
        "app.meetings.agenda.models imports app.meetings.minutes.queries",
    ),
    "strange_modules": ("app/meetings/agenda/utils.py", "", "meetings/agenda/utils.py"),
    "foreign_templates": (
        "app/meetings/agenda/routes.py",
        "def view():\n    return render_template('meetings/minutes/page.html')\n",
        "app/meetings/agenda/routes.py:2",
    ),
    "other_committers": (
        "app/meetings/agenda/services.py",
        "def do(session):\n    session.commit()\n",
        "app/meetings/agenda/services.py:2",
    ),
    "committing_services": (
        "app/meetings/agenda/services.py",
        "with db.transaction() as session:\n    pass\n",
        "app/meetings/agenda/services.py:1",
    ),
    "trespassers": (
        "app/meetings/minutes/services.py",
        "from app.meetings.agenda.models import Meeting\n",
        "app/meetings/minutes/services.py:1 imports app.meetings.agenda.models",
    ),
    "users_of_devtools": (
        "app/meetings/agenda/services.py",
        "from app.devtools.demo import load\n",
        "app/meetings/agenda/services.py:1",
    ),
    "read_by_place": (
        "app/meetings/agenda/queries.py",
        "def names(session):\n    return [row[2] for row in session.execute(ALL)]\n",
        "app/meetings/agenda/queries.py:2",
    ),
    "left_behind": ("app/meetings/agenda/domain.py", "# TO" + "DO later\n", "app/meetings/agenda/domain.py:1"),
    "addresses": ("requirements/dev.txt", "--index-url https://example.org/simple/\n", "requirements/dev.txt:1"),
    "inline": ("templates/meetings/agenda/page.html", '<p style="color: red">\n', "templates/meetings"),
}


def plant(root: Path, name: str, content: str) -> None:
    (root / name).parent.mkdir(parents=True, exist_ok=True)
    (root / name).write_text(content)


@pytest.fixture
def fake(tmp_path: Path) -> Path:
    """A repository with nothing wrong in it."""
    for name in ("kernel", "devtools", "meetings", "meetings/agenda", "meetings/minutes"):
        plant(tmp_path, f"app/{name}/__init__.py", "")
    plant(tmp_path, "app/meetings/minutes/queries.py", "import app.meetings.agenda.models\n")
    for folder in ("templates/meetings", "templates/layouts", "static", "tests", "requirements"):
        (tmp_path / folder).mkdir(parents=True)
    return tmp_path


@pytest.mark.parametrize("rule", shape.RULES, ids=lambda rule: rule.__name__)
def test_repository_passes_every_layout_check(rule: Callable[[Path], list[str]]):
    assert rule(shape.ROOT) == [], rule.__doc__


@pytest.mark.parametrize("rule", shape.RULES, ids=lambda rule: rule.__name__)
def test_a_clean_tree_passes_and_a_violation_is_found(rule: Callable[[Path], list[str]], fake: Path):
    path, content, expected_prefix = VIOLATIONS[rule.__name__]
    assert rule(fake) == []

    plant(fake, path, content)

    assert [place for place in rule(fake) if place.startswith(expected_prefix)]


def test_the_rules_look_at_every_registered_package():
    registered = {package.__package__.removeprefix("app.") for package in PACKAGES}

    assert {name.replace("/", ".") for name in {*shape.packages()} - shape.LIBRARIES} == registered


@pytest.mark.parametrize(
    ("importer", "module", "allowed"),
    [
        ("meetings/minutes/routes", "meetings.agenda.routes", True),
        ("meetings/minutes/services", "meetings.agenda.routes", False),
        ("meetings/minutes/routes", "meetings.agenda.forms", False),
        ("funding/calls/routes", "meetings.agenda.routes", False),
        ("funding/calls/services", "funding.applications.models", True),
        ("funding/payments/services", "funding.applications.models", False),
        ("kernel/cli", "meetings.agenda.models", False),
    ],
)
def test_the_exceptions_to_privacy_are_narrow(fake: Path, importer, module, allowed):
    for name in ("funding", "funding/applications"):
        plant(fake, f"app/{name}/__init__.py", "")
    plant(fake, f"app/{importer}.py", f"import app.{module}\n")

    assert (shape.trespassers(fake) == []) is allowed


def test_only_the_kernels_db_module_may_commit(fake: Path):
    for name in (shape.DB_MODULE, "app/kernel/database/counters.py"):
        plant(fake, name, "session.commit()\n")

    assert shape.other_committers(fake) == ["app/kernel/database/counters.py:1"]


@pytest.mark.parametrize("function", [Session.execute, db.execute, db.fetch_rows])
def test_positional_row_access_is_detected_for_each_query_function(fake: Path, function):
    owner = "session" if function is Session.execute else "db"
    code = f"def names():\n    return [row[2] for row in {owner}.{function.__name__}(ALL)]\n"
    plant(fake, "app/meetings/agenda/queries.py", code)

    assert shape.read_by_place(fake) == ["app/meetings/agenda/queries.py:2"]


def test_a_long_file_is_pointed_out_and_not_refused(fake: Path):
    (fake / "app/meetings/agenda/domain.py").write_text("x = 1\n" * 601)
    (fake / "app/meetings/agenda/services.py").write_text("x = 1\n" * 600)

    assert shape.long_files(fake) == ["app/meetings/agenda/domain.py: 601 lines"]
    assert not any(rule(fake) for rule in shape.RULES)


def test_every_raised_error_code_is_found(fake: Path):
    (fake / "app/meetings/agenda/services.py").write_text("raise DomainError('meeting.odd', field='x')\n")

    assert shape.codes_in(fake) == {"meeting.odd": "app/meetings/agenda/services.py:1"}


def test_error_codes_are_found_in_subclasses_and_in_conditions(fake: Path):
    code = "errors.DomainError('a' if x else 'b')\nServiceUnavailableError('c')\n"
    plant(fake, "app/meetings/agenda/services.py", code)

    assert set(shape.codes_in(fake)) == {"a", "b", "c"}


def test_rule_ids_are_found_in_comments_and_in_names(fake: Path):
    (fake / "app/meetings/agenda/domain.py").write_text("# rule K7\n# rules F13/K11\n# K17 alone\n")
    (fake / "tests/test_x.py").write_text("def test_rule_k7_reminds(): ...\n")
    known_ids = {"K7", "K11", "F13", "K17"}

    assert set(shape.named_rules(fake, "app", known_ids)) == {"K7", "K11", "F13"}
    assert set(shape.named_rules(fake, "tests", known_ids)) == {"K7"}
