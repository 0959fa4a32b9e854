"""Generated docs are up to date, and every rule is cited in the code and in a test."""

from __future__ import annotations

import re
import tomllib
from functools import cache
from pathlib import Path

import pytest

from app.kernel.core import rules
from scripts import docs, offered
from tests.architecture import shape

KNOWN = re.compile(rf"\b({'|'.join(sorted(rules.known_ids(), key=len, reverse=True))})\b")

TEST = re.compile(r"def (test_\w+)")


def texts(folder: Path) -> list[str]:
    """Return the text of the files of a folder, or of one module."""
    # A package that became a module may have left a folder of compiled files.
    files = [*folder.rglob("*.py")] or [folder.with_suffix(".py")]
    return [path.read_text() for path in files]


@cache
def ids_named_in(folder: Path) -> frozenset[str]:
    """Return the known rule ids cited in the folder's comments, docstrings or test names."""
    rule_ids: frozenset[str] = frozenset()
    for text in texts(folder):
        rule_ids |= rules.find_cited_ids(text) | set(KNOWN.findall(text))
        rule_ids |= {id_ for name in TEST.findall(text) for id_ in ids_in_name(name)}
    return rule_ids & rules.known_ids()


def ids_in_name(name: str) -> list[str]:
    """Return the ids of a name: test_rule_att_nobody_signs_twice, test_nobody_leads_f13_k11."""
    words = name.upper().split("_")
    # "sum" and "num" are also words, so an id without a digit stands after "rule" or last.
    return [
        word
        for index, word in enumerate(words)
        if any(character.isdigit() for character in word) or index == len(words) - 1 or words[index - 1] == "RULE"
    ]


def test_generated_documents_are_up_to_date(shared_app):
    assert docs.list_stale_documents(shared_app) == [], "run make docs"


def test_a_stale_or_superfluous_document_is_found(shared_app, tmp_path):
    for path, text in docs.generate_documents(shared_app).items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    assert docs.list_stale_documents(shared_app, tmp_path) == []

    (tmp_path / "docs/reference/rules.md").write_text("| K7 | senast fredag |")
    (tmp_path / "docs/reference/permissions.csv").unlink()
    (tmp_path / "docs/reference/state/old.md").write_text("")

    assert docs.list_stale_documents(shared_app, tmp_path) == [
        "docs/reference/state/old.md is no longer written",
        "docs/reference/rules.md is not what the code says",
        "docs/reference/permissions.csv is not what the code says",
    ]


def test_every_environment_variable_is_documented():
    documented_words = set(re.findall(r"\w+", (shape.ROOT / "docs/operations/configuration.md").read_text("utf-8")))

    assert [name for name in offered.list_environment_variables() if name not in documented_words] == []


@pytest.mark.parametrize("rule", rules.RULES, ids=lambda rule: rule.id)
def test_every_rule_is_cited_in_its_module_and_in_a_test(rule):
    kept_in = shape.ROOT / "app" / rule.kept_in.replace(".", "/")

    assert set(rule.ids) & ids_named_in(kept_in), f"rule {rule.id} is not named in {rule.kept_in}"
    assert set(rule.ids) & proved(), f"no test names rule {rule.id}"


def proved() -> frozenset[str]:
    """Return the rule ids cited by the unit, integration and browser tests."""
    folders = [shape.ROOT / "tests" / name for name in ("unit", "integration", "browser")]
    return frozenset().union(*(ids_named_in(folder) for folder in folders))


def test_no_file_names_a_rule_that_is_not_in_the_table():
    named = frozenset().union(*(rules.find_cited_ids(text) for text in texts(shape.ROOT / "app")))

    assert named - rules.known_ids() == frozenset()


@pytest.mark.parametrize(
    ("text", "ids"),
    [
        ("# rule K7", {"K7"}),
        ("(rules F13/K11, K14)", {"F13", "K11", "K14"}),
        ("rules K18–K20.", {"K18", "K19", "K20"}),
        ("rules F1, F9 and F11 say", {"F1", "F9", "F11"}),
        ("rule K20, KL 13:5", {"K20"}),
        ("rule F1, FinsamL 1 §", {"F1"}),
        ("no rule at all", set()),
    ],
)
def test_rule_ids_are_read_from_text(text, ids):
    assert rules.find_cited_ids(text) == ids


def test_rule_ids_are_read_from_names():
    assert "K7" in ids_in_name("test_rule_k7_reminds")
    assert {"F13", "K11"} <= set(ids_in_name("test_nobody_decides_alone_f13_k11"))
    assert "ATT" in ids_in_name("test_nobody_signs_twice_att")
    assert "SUM" not in ids_in_name("test_the_sum_is_right")


def test_ids_in_the_rule_table_are_unique():
    ids = [id_ for rule in rules.RULES for id_ in rule.ids]

    assert len(ids) == len(set(ids))


def test_the_glossary_names_classes_that_exist():
    text = "\n".join(texts(shape.ROOT / "app"))
    defined = set(re.findall(r"^class (\w+)", text, re.MULTILINE))
    named = set(re.findall(r"`([A-Z]\w+)`", (shape.ROOT / "docs/development/glossary.md").read_text()))

    assert len(named) > 40
    assert named <= defined


def test_the_map_names_every_package_under_its_area_and_the_areas_in_order():
    project = tomllib.loads((shape.ROOT / "pyproject.toml").read_text())
    contracts = {contract["id"]: contract for contract in project["tool"]["importlinter"]["contracts"]}
    page = (shape.ROOT / "docs/development/architecture.md").read_text()
    area, listed = "", []
    for new_area, package in re.findall(r"^\| (?:\*\*(\w+)\*\* )?\| `(\w+)` \|", page, re.MULTILINE):
        area = new_area or area
        listed.append(f"{area}/{package}")
    kernel = [f"kernel/{name}" for name in contracts["kernel"]["layers"]]
    lowest_first = [name for name in contracts["areas"]["layers"][::-1] if name in shape.areas()]

    assert sorted(listed) == sorted([*shape.packages(), *kernel])
    assert re.findall(r"^\| \*\*(\w+)\*\*", page, re.MULTILINE) == ["kernel", *lowest_first]
