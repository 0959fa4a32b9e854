"""Templates can be read, leave sums to Python, and print no undefined name."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask
from jinja2 import UndefinedError

from app.config import ROOT

LONGEST_LINE = 160
TEMPLATES = ROOT / "templates"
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
