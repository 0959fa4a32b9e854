"""Syntax trees that the architecture checks share, so that a process parses each file once. Never change one."""

import ast
from functools import cache


@cache
def parse(source: str) -> ast.Module:
    """The key is the text and not the path, since tests plant faults in files that were already checked."""
    return ast.parse(source)


@cache
def walk(node: ast.AST) -> tuple[ast.AST, ...]:
    """Return the nodes of ``ast.walk``, which takes as long as parsing."""
    return tuple(ast.walk(node))
