"""The shape of the repository holds, and every shape rule can fail."""

from collections.abc import Callable
from pathlib import Path

import pytest
from sqlalchemy.orm import Session

from app import PACKAGES
from app.kernel.database import db
from app.kernel.database.prepared_statements import execute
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

# What to do about each rule's findings.
REMEDIES = {
    "strange_template_folders": "Move these to templates/AREA/PACKAGE/, or to one of shape.SHARED_TEMPLATES",
    "strange_test_folders": "Move these to the folder AREA/PACKAGE/ of the package that they test",
    "loose_modules": "An area holds only packages. Move these into one, or into app/kernel if several areas need them",
    "strange_modules": "Give these a name from shape.MODULES, or move them into such a folder, as domain/NAME.py",
    "foreign_templates": "Move the template to the package that renders it, or call a function of its owner",
    "other_committers": "Remove the call. A route or a form commits, with db.transaction()",
    "committing_services": "Let the service take the session, and open db.transaction() in its caller",
    "trespassers": "Use the owner's queries or services. For an annotation, import under `if TYPE_CHECKING`",
    "upward_layers": "Move what is imported down to domain or queries, or its caller up to services",
    "import_cycles": "Move what both need to the package that the other already imports, and drop the import back",
    "users_of_devtools": "Only app/factory.py may import app.devtools. Move what is needed out of it",
    "read_by_place": "Read the row's columns by name, and give computed ones a name with .label()",
    "left_behind": "Finish the work or remove the comment",
    "addresses": "Remove the download address or the machine's path; name a package and its version instead",
    "inline": "Move styles to static/css and scripts to static/js. Replace |safe with a macro or Markup made in Python",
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
    remedy = REMEDIES[rule.__name__]

    found = rule(shape.ROOT)

    assert found == [], "\n".join([f"{remedy}:", *found])


@pytest.mark.parametrize("rule", shape.RULES, ids=lambda rule: rule.__name__)
def test_a_clean_tree_passes_and_a_violation_is_found(rule: Callable[[Path], list[str]], fake: Path):
    path, content, expected_prefix = VIOLATIONS[rule.__name__]
    assert rule(fake) == []

    plant(fake, path, content)

    assert [place for place in rule(fake) if place.startswith(expected_prefix)]


def test_the_rules_look_at_every_registered_package():
    registered = {package.__package__.removeprefix("app.") for package in PACKAGES}
    folders = {name.replace("/", ".") for name in {*shape.packages()} - shape.LIBRARIES}

    assert folders == registered, (
        f"Make PACKAGES in app/__init__.py agree with the folders about {sorted(folders ^ registered)}. "
        "A package without pages or tables goes in shape.LIBRARIES instead."
    )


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


@pytest.mark.parametrize("function", [Session.execute, execute, db.fetch_rows])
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


def test_a_long_init_is_pointed_out_and_not_refused(fake: Path):
    for name, lines in (("kernel", 200), ("meetings/agenda", 201), ("meetings/minutes", 300)):
        plant(fake, f"app/{name}/__init__.py", "x = 1\n" * lines)

    assert shape.long_inits(fake) == ["app/meetings/minutes/__init__.py", "app/meetings/agenda/__init__.py"]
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
