"""``make lint-js`` rejects each planted fault, and the scripts' own unit tests pass."""

from __future__ import annotations

import shutil
import subprocess

import pytest

from app.config import ROOT

pytestmark = pytest.mark.node

FOLDERS = ("static/js", "scripts/js_tools")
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


@pytest.fixture
def lint_with(tmp_path):
    """``lint_with({path: text})`` adds files to a copy of the scripts, and returns why ``make lint-js`` failed."""
    for folder in FOLDERS:
        shutil.copytree(ROOT / folder, tmp_path / folder)
    for file in FILES:
        shutil.copy(ROOT / file, tmp_path / file)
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


def test_tsc_knows_the_types_of_queries_and_of_the_editors_library(lint_with):
    faults = {
        "static/js/core/planted.js": 'import { query } from "./dom.js";\n\nquery(document, "p").value = "";\n',
        "static/js/editor/planted.js": 'import { tables } from "./library.js";\n\ntables.addRowBelow();\n',
    }
    assert {line.partition("(")[0] for line in lint_with(faults) if "error TS" in line} == faults.keys()


def test_tsc_knows_that_a_worker_has_no_document(lint_with):
    name = "static/js/offline/planted-worker.js"
    output = lint_with({name: 'document.querySelector("p");\n'})
    assert {line.partition("(")[0] for line in output if "error TS" in line} == {name}


@pytest.mark.parametrize("file", sorted(ROOT.glob("tests/js/*.test.mjs")), ids=lambda file: file.name)
def test_the_scripts_unit_tests_pass(file):
    tested = subprocess.run(["node", "--test", file], capture_output=True, text=True, check=False)
    assert tested.returncode == 0, tested.stdout + tested.stderr
