"""Generated docs are up to date, and every rule is cited in the code and in a test."""

import re
import tomllib
from collections import defaultdict
from collections.abc import Iterable
from functools import cache
from pathlib import Path

import pytest

from app.kernel.core import rules
from app.kernel.database.db import Base
from scripts import docs
from tests.architecture import shape

KNOWN = re.compile(rf"\b({'|'.join(sorted(rules.known_ids(), key=len, reverse=True))})\b")

TEST = re.compile(r"def (test_\w+)")

_RULE_ID = r"[A-Z]{1,5}\d*\b"
_CITATION = re.compile(rf"\brules? (({_RULE_ID})(?:(?:[,/–-]| and |, )\s*{_RULE_ID})*)")
_STATUTES = frozenset({"FL", "KL", "OSL", "TF"})


def find_cited_ids(text: str) -> frozenset[str]:
    """The ids that a text cites: "rule K7", "rules F13/K11, K14", "rules K18–K20"."""
    rule_ids: set[str] = set()
    for match in _CITATION.finditer(text):
        for part in re.split(r",\s*|/| and ", match[1]):
            rule_ids.update(_expand_range(part.strip()))
    return frozenset(rule_ids - _STATUTES)


def _expand_range(part: str) -> Iterable[str]:
    id_range = re.fullmatch(r"([A-Z]+)(\d+)[–-]\1(\d+)", part)
    if id_range is None:
        return [part]
    return [f"{id_range[1]}{number}" for number in range(int(id_range[2]), int(id_range[3]) + 1)]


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
        rule_ids |= find_cited_ids(text) | set(KNOWN.findall(text))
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


@pytest.mark.parametrize("rule", rules.RULES, ids=lambda rule: rule.id)
def test_every_rule_is_cited_in_its_module_and_in_a_test(rule):
    kept_in = shape.ROOT / "app" / rule.kept_in.replace(".", "/")

    assert set(rule.ids) & ids_named_in(kept_in), f'write "rule {rule.id}" where {rule.kept_in} enforces it'
    assert set(rule.ids) & proved(), f"add a test named test_rule_{rule.ids[0].lower()}_…"


def proved() -> frozenset[str]:
    """Return the rule ids cited by the unit, integration and browser tests."""
    folders = [shape.ROOT / "tests" / name for name in ("unit", "integration", "browser")]
    return frozenset().union(*(ids_named_in(folder) for folder in folders))


def test_no_file_names_a_rule_that_is_not_in_the_table():
    named = frozenset().union(*(find_cited_ids(text) for text in texts(shape.ROOT / "app")))

    assert named - rules.known_ids() == frozenset(), (
        "add these rules to app/kernel/core/rules.py, or correct the comments that cite them"
    )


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
    assert find_cited_ids(text) == ids


def test_rule_ids_are_read_from_names():
    assert "K7" in ids_in_name("test_rule_k7_reminds")
    assert {"F13", "K11"} <= set(ids_in_name("test_nobody_decides_alone_f13_k11"))
    assert "ATT" in ids_in_name("test_nobody_signs_twice_att")
    assert "SUM" not in ids_in_name("test_the_sum_is_right")


def test_ids_in_the_rule_table_are_unique():
    ids = [id_ for rule in rules.RULES for id_ in rule.ids]

    assert len(ids) == len(set(ids)), "give the new rule in app/kernel/core/rules.py an id that no other has"


def test_each_class_in_the_glossary_is_exactly_one_in_the_code():
    modules_by_class = defaultdict(list)
    for path in (shape.ROOT / "app").rglob("*.py"):
        module = ".".join(path.relative_to(shape.ROOT).with_suffix("").parts)
        for name in re.findall(r"^class (\w+)", path.read_text(), re.MULTILINE):
            modules_by_class[name].append(f"{module}.")
    glossary = (shape.ROOT / "docs/development/glossary.md").read_text()
    matches = {
        package + name: [module for module in modules_by_class[name] if f".{package}" in module]
        for package, name in re.findall(r"`([a-z_.]+\.)?([A-Z]\w+)`", glossary)
    }

    assert len(matches) > 40
    unknown = [name for name, modules in matches.items() if not modules]
    assert not unknown, f"there are no classes {unknown}: correct docs/development/glossary.md"
    shared = {name: modules for name, modules in matches.items() if len(modules) > 1}
    assert not shared, f"write these as `package.Class` in docs/development/glossary.md: {shared}"


def test_the_data_model_draws_tables_and_foreign_keys_that_exist(shared_app):
    page = (shape.ROOT / "docs/development/data-model.md").read_text()
    drawn = re.findall(r"^ +(\w+) (\S\S)--\S\S (\w+) : (\w+)$", page, re.MULTILINE)
    keys = {
        (key.column.table.name, "|o" if key.parent.nullable else "||", table.name, key.parent.name)
        for table in Base.metadata.tables.values()
        for key in table.foreign_keys
    }
    described = set(re.findall(r"\*\*`(\w+)`\*\*", page))

    assert len(drawn) == page.count(" : ") > 15
    assert set(drawn) - keys == set(), "correct these lines in docs/development/data-model.md: no such foreign key"
    assert described == {table for parent, _, child, _ in drawn for table in (parent, child)}, (
        "give each table in the diagram of docs/development/data-model.md a paragraph"
    )


def test_the_invariants_are_listed_in_order_and_each_has_a_check():
    listed = re.findall(r"^\| (I\d+) \|", (shape.ROOT / "docs/reference/invariants.md").read_text(), re.MULTILINE)
    sources = texts(shape.ROOT / "app/decisions") + texts(shape.ROOT / "tests/integration/decisions")
    checked = {int(number) for text in sources for number in re.findall(r'"I(\d+)"', text)}

    assert listed == [f"I{number}" for number in sorted(checked)], (
        "give each invariant that the audit or the tests report a row in docs/reference/invariants.md, in order"
    )


def test_the_table_of_blueprints_leads_to_the_package_of_the_views(shared_app):
    rows = docs.generate_documents(shared_app)[Path("docs/reference/blueprints.md")].splitlines()

    assert "| `association/bounces` | `letters` |" in rows
    assert "| `funding/rulings` | `applications` |" in rows  # it adds views to another package's blueprint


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

    assert sorted(listed) == sorted([*shape.packages(), *kernel]), (
        "give each package one row under its area in docs/development/architecture.md"
    )
    assert re.findall(r"^\| \*\*(\w+)\*\*", page, re.MULTILINE) == ["kernel", *lowest_first], (
        "order the areas in docs/development/architecture.md as the contract `areas` in pyproject.toml, lowest first"
    )
