"""There is one way to write running text: every other field of several lines says why it is plain."""

import ast
import re
from collections.abc import Iterator
from functools import cache
from typing import get_args

from app.config import ROOT
from app.kernel.http.fields import PlainReason
from tests.architecture import syntax

RAW_TEXTAREAS = {  # the templates that write the element themselves
    "association/accounts/invited.html": "a link to copy",
    "errors/409_conflict.html": "the editor, if the field that conflicts has it",
    "errors/_parts.html": "unsaved text to copy",
    "meetings/agenda/_reply_form.html": "a message to the office",
    "meetings/agenda/_rows.html": "a heading that wraps",
    "meetings/reader/_parts.html": "a private note",
}
NOTATION_HINT = re.compile(
    r"(?:börjar? (?:en rad )?med|inled\w* med) (?:ett )?(?:bindestreck|streck|-|#|\*)|tom rad", re.IGNORECASE
)


@cache
def parse_application() -> dict[str, ast.Module]:
    sources = {str(path.relative_to(ROOT)): path.read_text() for path in (ROOT / "app").rglob("*.py")}
    return {name: syntax.parse(source) for name, source in sources.items() if re.search("Field|TextArea", source)}


def get_name(node: ast.expr) -> str:
    return ast.unparse(node).rpartition(".")[2]


def list_reasons(node: ast.AST) -> list[str]:
    given = [
        keyword.value for keyword in syntax.walk(node) if isinstance(keyword, ast.keyword) and keyword.arg == "plain"
    ]
    return [value.value for value in given if isinstance(value, ast.Constant) and value.value in get_args(PlainReason)]


def find_undeclared(modules: dict[str, ast.Module]) -> Iterator[str]:
    """Yield each use of a text area's class, however it is derived, that is not the editor and gives no reason."""
    nodes = [(path, node) for path, module in modules.items() for node in syntax.walk(module)]
    classes = [node for _, node in nodes if isinstance(node, ast.ClassDef)]
    plain = {"TextAreaField", "TextArea"}  # WTForms' field and widget
    while more := {
        node.name
        for node in classes
        if plain & set(map(get_name, node.bases))
        and node.name not in {*plain, "RichTextField"}
        and not list_reasons(node)
    }:
        plain |= more
    for path, node in nodes:
        if isinstance(node, ast.Call) and get_name(node.func) in plain and not list_reasons(node):
            yield f"{path}:{node.lineno}"


def test_every_field_of_several_lines_is_the_editor_or_says_why_not():
    assert list(find_undeclared(parse_application())) == [], (
        f"use a RichTextField, or say why the field is plain with plain= one of {get_args(PlainReason)}"
    )


def test_a_field_without_a_reason_is_found():
    planted = """
class NoteField(forms.PrintedTextField): ...
a = NoteField("Text")
b = forms.LongTextField("Text", plain="because")
c = StringField("Text", widget=TextArea())
d = forms.LongTextField("Adress", plain="address")
e = forms.ProseField("Text")
"""
    modules = {name: module for name, module in parse_application().items() if name.startswith("app/kernel/http")}

    assert sorted(find_undeclared(modules | {"new.py": syntax.parse(planted)})) == ["new.py:3", "new.py:4", "new.py:5"]


def test_only_the_listed_templates_write_a_text_area_themselves():
    templates = ROOT / "templates"
    found = {str(path.relative_to(templates)) for path in templates.rglob("*.html") if "<textarea" in path.read_text()}

    assert found == set(RAW_TEXTAREAS), (
        "render a form's field in place of <textarea>, or correct RAW_TEXTAREAS, with the reason"
    )


def test_no_form_or_page_teaches_a_notation():
    paths = [*(ROOT / name for name in parse_application()), *(ROOT / "templates").rglob("*.html")]

    assert NOTATION_HINT.search("En rad som börjar med bindestreck blir en punkt.")
    assert [str(path) for path in paths if NOTATION_HINT.search(path.read_text())] == [], (
        "remove the hint about typing markup, and give the field the editor if it needs formatting"
    )
