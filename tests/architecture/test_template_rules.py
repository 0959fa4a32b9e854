"""Templates can be read, leave sums to Python, and print no undefined name."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask
from jinja2 import UndefinedError

from app.config import ROOT

LONGEST_LINE = 160
TEMPLATES = ROOT / "templates"
_MACRO = re.compile(r"(?s)macro (\w+)\((.*?)endmacro")
_SUM = re.compile(r"""\|\s*(sum\b|map\(\s*["']sum["'])""")


def read_templates(folder: Path) -> Iterator[tuple[str, str]]:
    for path in sorted(folder.rglob("[!.]*.*")):
        yield path.relative_to(folder).as_posix(), path.read_text("utf-8")


def list_long_lines(folder: Path) -> list[str]:
    return [
        f"{name}:{number}"
        for name, source in read_templates(folder)
        for number, line in enumerate(source.splitlines(), 1)
        if len(line) > LONGEST_LINE
    ]


def list_sums(folder: Path) -> list[str]:
    return [
        f"{name}:{len(source[: match.end()].splitlines())}"
        for name, source in read_templates(folder)
        for match in _SUM.finditer(source)
    ]


def list_misplaced_navigation(folder: Path) -> list[str]:
    """List the templates that draw tabs or a meeting's steps outside the layout's blocks for them."""
    sources = dict(read_templates(folder))
    macros = [match.groups() for source in sources.values() for match in _MACRO.finditer(source)]
    tab_macros = ["tab_row", *(name for name, body in macros if "tab_row(" in body)]
    in_place = {"tabs": rf"\b({'|'.join(tab_macros)})\(|site-places", "steps": r"\bmeeting_steps\("}
    return [
        name
        for name, source in sources.items()
        for block, call in in_place.items()
        if not name.startswith(("layouts/", "components/"))
        and re.search(call, re.sub(rf"(?s){{#.*?#}}|block {block}\b.*?endblock {block}", "", _MACRO.sub("", source)))
    ]


def test_tabs_and_steps_stand_in_one_place():
    places = list_misplaced_navigation(TEMPLATES)

    assert not places, f"In {places}, move tab_row into the block tabs and meeting_steps into the block steps."


def test_tabs_in_the_content_are_found(tmp_path):
    (tmp_path / "parts.html").write_text('{% macro pages() %}{{ tab_row([], "Sidor") }}{% endmacro %}')
    (tmp_path / "right.html").write_text("{% block tabs %}{{ pages() }}{% endblock tabs %}")
    (tmp_path / "wrong.html").write_text("{% block content %}{{ pages() }}{% endblock content %}")

    assert list_misplaced_navigation(tmp_path) == ["wrong.html"]


def test_every_page_of_a_meeting_has_its_steps():
    pages = {name: source for name, source in read_templates(TEMPLATES) if "trail(meeting" in source}
    lacking = [name for name, source in pages.items() if "block breadcrumbs" in source and "block steps" not in source]

    assert not lacking, f"In {lacking}, fill the block steps with meeting_steps."


def test_no_line_is_too_long():
    places = list_long_lines(TEMPLATES)

    assert not places, (
        f"Wrap {places} to at most {LONGEST_LINE} characters. See Writing a template in docs/development/ui.md."
    )


@pytest.mark.parametrize("name", ["page.html", "email/reminder.txt", "mark.svg"])
def test_a_long_line_is_found(tmp_path: Path, name: str):
    (tmp_path / "email").mkdir()
    (tmp_path / name).write_text(f"{'å' * 160}\n{'å' * 161}\n", "utf-8")

    assert list_long_lines(tmp_path) == [f"{name}:2"]


def test_no_template_adds_up():
    places = list_sums(TEMPLATES)

    assert not places, f"Move the sum at {places} to the package's domain, with a unit test, and print its result."


def test_a_sum_is_found(tmp_path: Path):
    lines = [
        "{{ row.sum }} {{ text|summarize }}",
        '{{ rows|sum("ore")|kronor }}',
        "{{ amounts |",
        "   sum }}",
        '{{ columns|map("sum")|list }}',
    ]
    (tmp_path / "page.html").write_text("\n".join(lines), "utf-8")

    assert list_sums(tmp_path) == ["page.html:2", "page.html:4", "page.html:5"]


@pytest.mark.parametrize("source", ["{{ totl }}", "{{ row.totl }}", '{{ "Summa " ~ totl }}', "{{ totl|lower }}"])
def test_printing_an_undefined_name_fails_and_names_it(shared_app: Flask, source: str):
    template = shared_app.jinja_env.from_string(source)

    with pytest.raises(UndefinedError, match=r"'totl'.*Correct the name"):
        template.render(total=1, row={"total": 1})


def test_an_optional_value_may_be_tested_for(shared_app: Flask):
    source = '{{ row.note if row.note }}{% for link in row.links %}x{% endfor %}{{ row.state|default("Utkast") }}'

    assert shared_app.jinja_env.from_string(source).render(row={}) == "Utkast"
