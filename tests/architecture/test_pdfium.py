"""PDFium allows one call at a time, so every document is opened through ``page_images.open_pdfs``."""

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.architecture import syntax

APP = Path(__file__).parents[2] / "app"
OPENER = APP / "documents/pdf/page_images.py"
_OPENING_NAMES = ("PdfDocument", "FPDF_Load", "FPDF_CreateNewDocument")


def _is_call(node: ast.AST, *prefixes: str) -> bool:
    if not isinstance(node, ast.Call):
        return False
    return any(name.startswith(prefixes) for name in ast.unparse(node.func).split("."))


def iter_faults(source: str) -> Iterator[str]:
    nodes = syntax.walk(syntax.parse(source))
    closed = [node.args[0] for node in nodes if isinstance(node, ast.Call) and _is_call(node, "closing")]
    if "PDFIUM_LOCK" in source:
        yield "leave the lock to open_pdf"
    for node in nodes:
        if _is_call(node, *_OPENING_NAMES):
            yield "open the file with open_pdf"
        elif isinstance(node, ast.Call) and _is_call(node, "render") and node not in closed:
            if any(keyword.arg == "scale" for keyword in node.keywords):
                yield "close the bitmap with closing()"
        elif isinstance(node, ast.With) and any(_is_call(item.context_expr, "open_pdf") for item in node.items):
            inner = [child for statement in node.body for child in ast.walk(statement)]
            if any(isinstance(child, ast.Yield | ast.YieldFrom) or _is_call(child, "open_pdf") for child in inner):
                yield "close the file before yielding or opening another"


def test_pdfium_is_used_only_through_the_context_manager() -> None:
    faults: list[tuple[str, str]] = []
    for path in sorted(APP.rglob("*.py")):
        source = path.read_text()
        if path != OPENER and ("pdfium" in source.lower() or "open_pdf" in source):
            faults += [(str(path), fault) for fault in iter_faults(source)]

    assert faults == []


@pytest.mark.parametrize(
    "source",
    [
        "pypdfium2.PdfDocument(content)",
        "PdfDocument.new()",
        "raw.FPDF_LoadMemDocument(content, size, None)",
        "with PDFIUM_LOCK: pass",
        "page.render(scale=2).to_pil()",
        "with open_pdf(content) as pdf: yield pdf[0]",
        "with open_pdf(first):\n with open_pdf(second): pass",
    ],
)
def test_another_use_is_found(source: str) -> None:
    assert len(list(iter_faults(source))) == 1
