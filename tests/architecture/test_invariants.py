"""A value that must be stored is no page that may be missing."""

import ast

import pytest

from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db
from tests.architecture import syntax
from tests.architecture.shape import ROOT


def test_only_a_route_answers_404_for_an_empty_attribute():
    """There it may be a file that the row does not have. Below the routes, the row's state guarantees it."""
    calls = [
        f"{path.relative_to(ROOT)}:{node.lineno}"
        for path in sorted((ROOT / "app").rglob("*.py"))
        if "routes" not in path.with_suffix("").parts and "or_404(" in (source := path.read_text())
        for node in syntax.walk(syntax.parse(source))
        if isinstance(node, ast.Call) and ast.unparse(node.func).rpartition(".")[2] == "or_404"
        if isinstance(node.args[0], ast.Attribute)
    ]

    assert calls == [], "use db.require in place of db.or_404 below the routes"


def test_a_missing_value_is_an_error_that_no_page_explains_away():
    with pytest.raises(RuntimeError) as raised:
        db.require(None)

    assert not isinstance(raised.value, (NotFound, DomainError))
    assert db.require(0) == 0
