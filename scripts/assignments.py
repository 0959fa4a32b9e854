"""Finds new statements that assign several values at once, as ``a, b = f(), g()``. Those that exist may stay."""

import ast
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress


def list_added(sources: Mapping[str, str], earlier_sources: Iterable[str]) -> list[str]:
    """Say where ``sources``, by path, have such a statement that the earlier ones lacked. A moved one is not new."""
    earlier = Counter(ast.unparse(statement) for source in earlier_sources for statement in _find(source))
    faults = []
    for path, source in sources.items():
        for statement in _find(source):
            text = ast.unparse(statement)
            earlier[text] -= 1
            if earlier[text] < 0:
                faults.append(f"{path}:{statement.lineno}: give each assignment a line of its own: {text}")
    return faults


def _find(source: str) -> Iterator[ast.Assign]:
    with suppress(SyntaxError):  # ruff reports it
        for node in ast.walk(ast.parse(source)):
            match node:
                case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=values)):
                    if not (_is_swap(targets, values) or all(map(_is_constant, values))):
                        yield node


def _is_swap(targets: list[ast.expr], values: list[ast.expr]) -> bool:
    return sorted(map(ast.unparse, targets)) == sorted(map(ast.unparse, values))


def _is_constant(value: ast.expr) -> bool:
    return isinstance(value.operand if isinstance(value, ast.UnaryOp) else value, ast.Constant)
