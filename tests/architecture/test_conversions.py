"""No PDF is made from a Word file past the check of its text in ``to_pdf``."""

import ast
import re

from tests.architecture import syntax
from tests.architecture.shape import ROOT

CONVERTER = ROOT / "app/documents/pdf/libreoffice.py"
UNCHECKED = ("_convert", "_try_convert", "_run_libreoffice")


def test_only_one_module_starts_libreoffice():
    starts = re.compile(rf"soffice|--convert-to|unoconv|(libreoffice\.|libreoffice import .*)({'|'.join(UNCHECKED)})\b")

    assert [path for path in (ROOT / "app").rglob("*.py") if starts.search(path.read_text("utf-8"))] == [CONVERTER], (
        "convert with pdf.to_pdf, which checks the text, and do not start LibreOffice elsewhere"
    )


def test_every_way_to_libreoffice_leads_through_the_check():
    functions = [
        node for node in syntax.walk(syntax.parse(CONVERTER.read_text("utf-8"))) if isinstance(node, ast.FunctionDef)
    ]
    uses = {
        function.name: {getattr(node, "id", getattr(node, "attr", "")) for node in syntax.walk(function)}
        for function in functions
    }
    unchecked = {"Popen"}
    while (
        more := {name for name, used in uses.items() if used & unchecked and "find_missing_text" not in used}
        - unchecked
    ):
        unchecked |= more

    without_pdf = {"_is_working", "to_current_format"}
    assert unchecked == {"Popen", *without_pdf, *UNCHECKED}, (
        "pass the function's PDF through find_missing_text, or list it above if it returns none"
    )
