"""``make lint-js`` rejects each planted fault, and the scripts' own unit tests pass."""

import shutil
import subprocess

import pytest

from app.config import ROOT

pytestmark = pytest.mark.node

FOLDERS = ("static/js", "static/css", "scripts/js_tools")
FILES = ("Makefile", "biome.jsonc", "tsconfig.json", "tsconfig.workers.json", "scripts/js_tools.sh")
UNFORMATTED = "export  const planted = 1\n"
BIOME_FAULTS = {  # by file: its text, and the name of the finding
    "static/js/core/spaces.js": (UNFORMATTED, "format"),
    "static/js/core/wide.js": (f"export const planted = [{'1, ' * 33}1];\n", "format"),
    "static/js/offline/planted-worker.js": ("debugger;\n", "lint/suspicious/noDebugger"),
    "static/css/spaces.css": ("p{color:red}\n", "format"),
    "static/css/misspelt.css": ("p {\n  colour: red;\n}\n", "lint/correctness/noUnknownProperty"),
    "templates/planted.css": ("p{color:red}\n", "format"),
    "tests/browser/planted.js": (UNFORMATTED, "format"),
    "tests/js/planted.test.mjs": (UNFORMATTED, "format"),
}
NEWER_THAN_THE_FLOOR = {  # by file: its text, and the feature
    "static/js/core/method.js": ("document.body.checkVisibility();\n", "api.Element.checkVisibility"),
    "static/js/core/static.js": ('URL.canParse("/");\n', "api.URL.canParse_static"),
    "static/js/core/global.js": ("requestIdleCallback(() => {});\n", "api.Window.requestIdleCallback"),
    "static/js/core/event.js": ('addEventListener("beforeunload", () => {});\n', "api.Window.beforeunload_event"),
    "static/js/core/handler.js": ("window.onbeforeunload = () => true;\n", "api.Window.beforeunload_event"),
    "static/js/core/selector.js": ('document.body.matches(":popover-open");\n', "css.selectors.popover-open"),
    "static/css/property.css": ("p {\n  hyphens: inherit;\n}\n", "css.properties.hyphens"),
    "static/css/function.css": ("p {\n  color: light-dark(red, blue);\n}\n", "css.types.color.light-dark"),
    "static/css/selector.css": (":popover-open {\n  color: red;\n}\n", "css.selectors.popover-open"),
    "static/css/nesting.css": ("p {\n  a {\n    color: red;\n  }\n}\n", "css.selectors.nesting"),
}


@pytest.fixture
def lint_with(tmp_path):
    """``lint_with({path: text})`` adds files to a copy of the scripts, and returns why ``make lint-js`` failed."""
    for folder in FOLDERS:
        shutil.copytree(ROOT / folder, tmp_path / folder)
    for file in FILES:
        shutil.copy(ROOT / file, tmp_path / file)
    (tmp_path / "templates").mkdir()
    (tmp_path / ".cache").symlink_to(ROOT / ".cache")

    def lint(files):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        made = subprocess.run(["make", "lint-js"], cwd=tmp_path, capture_output=True, text=True, check=False)
        assert made.returncode != 0
        return (made.stdout + made.stderr).splitlines()

    return lint


def test_biome_rejects_unformatted_and_faulty_scripts_and_styles(lint_with):
    output = lint_with({name: text for name, (text, _) in BIOME_FAULTS.items()})
    for name, (_, finding) in BIOME_FAULTS.items():
        assert any(name in line and finding in line for line in output), name


def test_a_warning_alone_fails(lint_with):
    output = lint_with({"static/js/core/planted.js": "const unused = 1;\n"})
    assert any("noUnusedVariables" in line for line in output)


@pytest.mark.thorough(reason="it tests a check, and CI runs the check itself")
def test_tsc_knows_the_types_of_queries_and_of_the_editors_library(lint_with):
    faults = {
        "static/js/core/planted.js": 'import { query } from "./dom.js";\n\nquery(document, "p").value = "";\n',
        "static/js/editor/planted.js": 'import { tables } from "./library.js";\n\ntables.addRowBelow();\n',
    }
    assert {line.partition("(")[0] for line in lint_with(faults) if "error TS" in line} == faults.keys()


@pytest.mark.thorough(reason="it tests a check, and CI runs the check itself")
def test_tsc_knows_that_a_worker_has_no_document(lint_with):
    name = "static/js/offline/planted-worker.js"
    output = lint_with({name: 'document.querySelector("p");\n'})
    assert {line.partition("(")[0] for line in output if "error TS" in line} == {name}


@pytest.mark.thorough(reason="it tests a check, and CI runs the check itself")
def test_what_the_oldest_safari_lacks_is_refused(lint_with):
    library = ".venv/lib/python3/site-packages/django_prose_editor/static/django_prose_editor/editor.js"
    files = {name: text for name, (text, _) in NEWER_THAN_THE_FLOOR.items()}
    output = lint_with(files | {library: "function a(b){return b.union(Object.groupBy(b,a))}"})
    found = {(line.split(":")[0], line.split(": ")[1].split()[0]) for line in output if "missing in Safari" in line}
    assert found == {
        *((name, feature) for name, (_, feature) in NEWER_THAN_THE_FLOOR.items()),
        ("the editor's library", "javascript.builtins.Set.union"),
        ("the editor's library", "javascript.builtins.Object.groupBy"),
    }


@pytest.mark.parametrize("file", sorted(ROOT.glob("tests/js/*.test.mjs")), ids=lambda file: file.name)
def test_the_scripts_unit_tests_pass(file):
    tested = subprocess.run(["node", "--test", file], capture_output=True, text=True, check=False)
    assert tested.returncode == 0, tested.stdout + tested.stderr
