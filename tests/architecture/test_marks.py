"""Every Word file is made by ``render_document``, which marks its pages (ADR 80)."""

import ast
from collections.abc import Iterator

from app.config import ROOT
from tests.architecture import syntax

WRITERS = {"render", "build_docx"}
EXEMPT = {
    "app/documents/word/": "the engine, and its trial of a template, which nobody is given",
    "app/documents/files/services/rendering.py": "the gate",
    "app/documents/files/services/templates.py": "it compares what two templates print, and gives nobody the files",
    "app/devtools/": "benchmarks",
}


def list_faults(source: str) -> Iterator[str]:
    tree = syntax.parse(source)
    for node in syntax.walk(tree):
        if isinstance(node, ast.ImportFrom) and (node.module or "").startswith("app.documents.word"):
            yield from (f"imports {name.name}" for name in node.names if name.name in {*WRITERS, "renderer"})
        if isinstance(node, ast.Attribute) and ast.unparse(node) in {"word.render", "ooxml.build_docx"}:
            yield f"calls {ast.unparse(node)}"
        if isinstance(node, ast.FunctionDef):
            calls = [
                (ast.unparse(call.func).rpartition(".")[2], call)
                for call in syntax.walk(node)
                if isinstance(call, ast.Call)
            ]
            drafts = [
                call
                for name, call in calls
                if name == "render_document" and "mark" not in {k.arg for k in call.keywords}
            ]
            if drafts and any(name == "store" for name, _ in calls):
                yield f"{node.name} stores a draft"


def test_nothing_makes_a_word_file_past_the_gate() -> None:
    paths = [path for path in (ROOT / "app").rglob("*.py") if not str(path.relative_to(ROOT)).startswith(tuple(EXEMPT))]
    sources = {
        path: text for path in paths if "documents.word" in (text := path.read_text()) or "render_document" in text
    }

    faults = [f"{path.relative_to(ROOT)}: {fault}" for path, text in sources.items() for fault in list_faults(text)]

    assert not faults, f"use files.render_document or render_and_store, and pass the mark that is true: {faults}"


def test_a_way_round_the_gate_is_found() -> None:
    source = """
from app.documents.word import render
def write(): return ooxml.build_docx(parts, properties)
def keep(): files.store(session, content=files.render_document(session, kind, context).content)
"""

    assert sorted(list_faults(source)) == ["calls ooxml.build_docx", "imports render", "keep stores a draft"]


def test_whatever_takes_a_signed_paper_keeps_what_was_compared() -> None:
    sources = {str(path.relative_to(ROOT)): path.read_text() for path in (ROOT / "app").rglob("*.py")}
    packages = {"/".join(name.split("/")[:3]) for name, text in sources.items() if "SCAN_TYPES" in text}

    for package in packages - {"app/documents/files", "app/documents/signed_papers"}:
        code = "".join(text for name, text in sources.items() if name.startswith(package))
        assert "accept_scan(" in code, f"{package} takes a scan: pass it to signed_papers.services.accept_scan"
        assert "flash(check.warning" in code, f"{package} takes a scan: flash check.warning once it is accepted"
        assert "compare_upload" in code, f"{package} takes a scan: call signed_papers.services.compare_upload"
