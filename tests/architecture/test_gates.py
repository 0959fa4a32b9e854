"""Every gate is proved by a deliberate violation: a gate that cannot fail is no gate."""

import fnmatch
import importlib.util
import re
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires
from tests.architecture import shape
from tests.conftest import create_client
from tests.support import page_lint, people

BIN = Path(sys.executable).parent
CONFIG = str(shape.ROOT / "pyproject.toml")
TOOLS = tomllib.loads(Path(CONFIG).read_text("utf-8"))["tool"]

GOOD = (
    '<!DOCTYPE html><html lang="sv"><head><meta charset="utf-8"><title>Kallelse – Klubba</title>'
    "</head><body><main><h1>Kallelse</h1>{}</main></body></html>"
)
BAD_PAGES = {
    "two headings": (GOOD.format("<h1>Igen</h1>"), "2 H1"),
    "title": (GOOD.format("").replace("<title>Kallelse", "<title>Möte"), "does not begin with"),
    "ids": (GOOD.format('<p id="a"></p><p id="a"></p>'), "occurs 2 times"),
    "label": (GOOD.format('<input name="namn">'), "has no label"),
    "empty label": (GOOD.format('<label for="a"></label><input id="a" name="n">'), "no label"),
    "select": (GOOD.format('<select name="x"><option>a</option></select>'), "has no label"),
    "button": (GOOD.format("<button></button>"), "a button has no text"),
    "empty link": (GOOD.format('<a href="/finns"></a>'), "has no text"),
    "action": (
        GOOD.format('<form method="post" action="/borta"><input type="hidden" name="csrf_token">'),
        "leads nowhere",
    ),
    "link": (GOOD.format('<a href="/borta">Borta</a>'), "leads nowhere"),
    "token": (GOOD.format('<form method="post" action="/finns"></form>'), "no CSRF token"),
    "token given away": (
        GOOD.format(
            '<form method="post" action="https://tjanst.example/"><input type="hidden" name="csrf_token"></form>'
        ),
        "gives our CSRF token to another site",
    ),
    "style": (GOOD.format('<p style="color: red">x</p>'), "inline style"),
    "handler": (GOOD.format('<p onclick="x()">x</p>'), "inline onclick"),
    "script": (GOOD.format("<script>x()</script>"), "a script stands in the page"),
    "style element": (GOOD.format("<style>p {}</style>"), "a style element"),
    "javascript": (GOOD.format('<a href="javascript:x()">x</a>'), "runs script"),
    "language": (GOOD.format("").replace('lang="sv"', 'lang="en"'), "lang=sv"),
    "none": (GOOD.format("<p>Plats: None</p>"), "as None"),
    "none value": (GOOD.format('<label>Ort <input value="None"></label>'), "as None"),
    "english": (GOOD.format("<p>This field is required</p>"), "English"),
    "picture": (GOOD.format('<img src="/x.png">'), "has no alt"),
    "table": (GOOD.format("<table><tr><td>x</td></tr></table>"), "no caption"),
    "described": (GOOD.format('<p aria-describedby="b">x</p>'), "points at 'b'"),
    "anchor": (GOOD.format('<a href="#b">x</a>'), "points at '#b'"),
    "label target": (GOOD.format('<label for="b">x</label>'), "points at 'b'"),
    "nesting": (GOOD.format("<p><div></p>"), "invalid HTML"),
    "unclosed": (GOOD.format("<div><span>x</div>"), "invalid HTML"),
    "attribute twice": (GOOD.format('<p class="a" class="b">x</p>'), "invalid HTML"),
    "form in a form": (GOOD.format('<form method="get"><form method="get"></form></form>'), "invalid HTML"),
    "text in a table": (GOOD.format("<table><caption>x</caption>y</table>"), "invalid HTML"),
    "no doctype": (GOOD.format("").removeprefix("<!DOCTYPE html>"), "invalid HTML"),
    "retired button": (GOOD.format("<button>Ta tillbaka</button>"), "'Ta tillbaka' is retired"),
    "retired heading": (GOOD.format("<h2>Pengar</h2>"), "'Pengar' is retired"),
    "retired column": (
        GOOD.format('<table><caption>Ärenden</caption><tr><th scope="col">Läge</th></tr></table>'),
        "'Läge' is retired: write Status",
    ),
    "retired label": (GOOD.format("<label>Huvudman <input></label>"), "'Huvudman' is retired"),
    "retired menu item": (
        GOOD.format('<nav><ul><li><a href="/finns">Flytta in</a></li></ul></nav>'),
        "'Flytta in' is retired",
    ),
}


def read(html: str) -> list[str]:
    return page_lint.list_problems(html, resolves=lambda path, _method: path == "/finns")


def run(*command: str, text: str = "", cwd: Path = shape.ROOT) -> subprocess.CompletedProcess[str]:
    arguments = [str(BIN / command[0]), *command[1:]]
    return subprocess.run(arguments, input=text, capture_output=True, text=True, check=False, cwd=cwd)


def test_a_good_page_passes():
    field = '<label for="n">Namn</label><input id="n" name="n" value="Åsa">'
    assert read(GOOD.format(f'<form method="get" action="/finns">{field}</form>')) == []


def test_the_page_lint_leaves_retired_words_in_users_text_alone():
    text = '<div class="prose"><h2>Pengar</h2></div><p>Läge</p><a href="/finns">Huvudman</a>'
    column = '<fieldset class="mapping"><label>Huvudman <input></label></fieldset>'
    assert read(GOOD.format(f"{text}{column}<h2>Pengar till föreningar</h2>")) == []


@pytest.mark.parametrize("name", BAD_PAGES)
def test_page_lint_reports_each_kind_of_bad_page(name):
    html, expected_problem = BAD_PAGES[name]

    assert [problem for problem in read(html) if expected_problem in problem]


def test_the_client_refuses_a_bad_page_and_a_forgotten_commit(make_app):
    app = make_app()

    @requires(PUBLIC)
    def forgets() -> str:
        people.make_person(db.session())
        return GOOD.format("")

    app.add_url_rule("/dalig", "bad", requires(PUBLIC)(lambda: "<h1>x"))
    app.add_url_rule("/glomsk", "forgets", forgets, methods=["GET", "POST"])
    with app.app_context():
        people.make_association(db.session())
        browser = create_client(app, db.session())
        with pytest.raises(AssertionError, match="lang=sv"):
            browser.get("/dalig")
        with pytest.raises(AssertionError, match="left uncommitted"):
            browser.post("/glomsk")


@pytest.mark.parametrize(
    ("code", "text"),
    [
        ("F401", "import os\n"),
        ("D100", "def public(x: int) -> int:\n    return x\n"),
        ("FIX002", "# TO" + "DO later\n"),
        ("S608", '"""M."""\n\nquery = f"SELECT {x} FROM t"\n'),
    ],
)
def test_ruff_reports_each_planted_violation(code, text):
    process = run("ruff", "check", "--config", CONFIG, "--stdin-filename", "app/x.py", "-", text=text)

    assert process.returncode == 1
    assert code in process.stdout


def test_ruff_rejects_unformatted_code():
    process = run("ruff", "format", "--check", "--stdin-filename", "app/x.py", "-", text="x=1\n")

    assert process.returncode == 1


@pytest.mark.slow
def test_mypy_refuses_an_untyped_and_a_wrong_function(tmp_path):
    (tmp_path / "bad.py").write_text("def f(x): return x\n\n\ndef g() -> int:\n    return 'x'\n")

    process = run("mypy", "--config-file", CONFIG, "--cache-dir", str(tmp_path), "bad.py", cwd=tmp_path)

    assert process.returncode == 1
    assert "no-untyped-def" in process.stdout
    assert "return-value" in process.stdout


# The module, the import that is planted in it, and the contract that must name both.
WRONG_IMPORTS = [
    ("association.register.queries", "app.meetings.agenda.queries", "areas"),
    ("decisions.extracts.queries", "app.funding.applications.queries", "areas"),
    ("kernel.text.cleaning", "app.kernel.jobs.worker", "kernel"),
    ("association.organisation.queries", "app.association.organisation.services", "package"),
    ("meetings.agenda.domain", "flask", "pure"),
    ("funding.rulings.domain.frame", "sqlalchemy", "pure"),
    ("kernel.core.money", "wtforms", "pure"),
    ("association.register.services", "flask_login", "no-http-below-routes"),
    ("meetings.review.notifications", "werkzeug", "no-http-below-routes"),
    ("decisions.delegated.services", "app.kernel.http.web", "no-http-below-routes"),
    ("documents.word.renderer", "flask_wtf", "no-http-below-routes"),
    ("finance.statements.queries", "app.funding.payments.models", "one-ledger"),
    ("finance.budget.services.outside_adoption", "app.finance.budget.services.effects", "one-gate"),
    ("decisions.matters.services.recount", "app.meetings.minutes.domain.voting.question_results", "independent-audit"),
]


@pytest.mark.thorough(reason="it tests a check, and CI runs the check itself")
@pytest.mark.parametrize("contract", [c["id"] for c in TOOLS["importlinter"]["contracts"]])
def test_each_import_contract_refuses_a_planted_import(tmp_path, contract):
    planted = [(module, target) for module, target, name in WRONG_IMPORTS if name == contract]
    shutil.copytree(shape.ROOT / "app", tmp_path / "app", ignore=shutil.ignore_patterns("*.pyc"))
    shutil.copy(CONFIG, tmp_path)
    for module, target in planted:
        path = tmp_path / "app" / module.replace(".", "/")
        path = path / "__init__.py" if path.is_dir() else path.with_suffix(".py")
        path.write_text(f"{path.read_text()}\nimport {target}\n")

    process = run("lint-imports", "--no-cache", "--contract", contract, cwd=tmp_path)

    assert process.returncode == 1
    report = " ".join(process.stdout.split())
    assert [pair for pair in planted if "app.{} -> {} (".format(*pair) not in report] == []


def source_files(*layers: str) -> set[str]:
    """Return the files in some layers of every package, found without the gates' own patterns."""
    paths = (path.relative_to(shape.ROOT) for path in (shape.ROOT / "app").rglob("*.py"))
    return {path.as_posix() for path in paths if {*path.with_suffix("").parts} & {*layers}}


def test_mutmut_changes_every_domain_and_nothing_else():
    patterns = TOOLS["mutmut"]["only_mutate"]

    chosen = {name for pattern in patterns for name in fnmatch.filter(source_files("app"), pattern)}

    assert chosen == source_files("domain") != set()


@pytest.mark.parametrize("name", ["register", "association"], ids=["package", "area"])
def test_make_mutants_selects_the_domain_of_a_package_or_area(name):
    command = ["make", "-n", "mutants", f"m={name}"]
    process = subprocess.run(command, cwd=shape.ROOT, capture_output=True, text=True, check=True)
    (pattern,) = re.findall(r'mutmut run "(.+)"', process.stdout)
    mutants = ["app.association.register.domain.x_f__mutmut_1", "app.site.search.domain.x_f__mutmut_1"]

    assert fnmatch.filter(mutants, pattern) == mutants[:1]


def test_make_mutants_hands_services_to_their_own_runner():
    command = ["make", "-n", "mutants", "s=app/funding/payments/services --again"]
    process = subprocess.run(command, cwd=shape.ROOT, capture_output=True, text=True, check=True)

    assert "scripts.service_mutants app/funding/payments/services --again" in process.stdout
    assert "mutmut" not in process.stdout


def test_coverage_gate_covers_all_domain_policy_and_service_files():
    chosen = set(filter(script("coverage_gate").needs_full_coverage, source_files("app")))

    assert chosen == source_files("domain", "policies", "services") != set()


def test_djlint_rejects_an_image_without_alt_text(tmp_path):
    (tmp_path / "bad.html").write_text('<img src="/x.png">\n')

    process = run("djlint", str(tmp_path), "--lint", "--configuration", CONFIG)

    assert process.returncode == 1
    assert "H013" in process.stdout


def test_coverage_gate_requires_full_coverage_of_business_logic():
    gate = script("coverage_gate")
    whole = {"summary": {"percent_covered": 100.0}, "missing_lines": [], "missing_branches": []}
    without_line = whole | {"summary": {"percent_covered": 99.9}, "missing_lines": [7]}
    without_branch = whole | {"summary": {"percent_covered": 99.9}, "missing_branches": [[4, 6]]}

    def report(domain: dict, rest: int) -> dict:
        return {
            "files": {
                "app/meetings/agenda/domain.py": domain,
                "app/meetings/agenda/services/items/agenda.py": whole,
                "app/meetings/agenda/routes.py": {
                    "summary": {"percent_covered": rest, "covered_lines": rest, "num_statements": 100}
                },
            }
        }

    assert gate.shortfalls(report(whole, 90)) == []
    assert gate.shortfalls({"files": {}}) == ["The report has no domain, policies or services."]
    assert gate.shortfalls(report(without_line, 90)) == ["app/meetings/agenda/domain.py: 99.9 %, not reached: [7]"]
    assert gate.shortfalls(report(without_branch, 90)) == ["app/meetings/agenda/domain.py: 99.9 %, not reached: [4]"]
    assert "the rest: 89.0 %" in gate.shortfalls(report(whole, 89))[0]


def script(name: str):
    """Import and return a module from scripts/."""
    spec = importlib.util.spec_from_file_location(name, shape.ROOT / "scripts" / f"{name}.py")
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module
