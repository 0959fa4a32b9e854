"""Finds the changed lines of a Python file, numbered as a coverage report numbers them."""

import ast
from difflib import SequenceMatcher


def find(earlier_source: str, source: str) -> set[int]:
    """Return the new and changed lines, and the first line of each statement that has one of them.

    Coverage reports a statement of several lines by its first.
    """
    matcher = SequenceMatcher(None, earlier_source.split("\n"), source.split("\n"), autojunk=False)
    changed: set[int] = set()
    for operation, _, _, start, end in matcher.get_opcodes():
        if operation != "equal":
            changed.update(range(start + 1, end + 1))

    first_lines = set()
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, (ast.stmt, ast.ExceptHandler)) and changed.intersection(_list_own_lines(node)):
            first_lines.add(node.lineno)
    return changed | first_lines


def _list_own_lines(node: ast.stmt | ast.ExceptHandler) -> range:
    """Return a simple statement's lines, or those of a compound statement's header."""
    if body := getattr(node, "body", None):
        return range(node.lineno, body[0].lineno)
    return range(node.lineno, (node.end_lineno or node.lineno) + 1)
