"""Compiles a module with all its mutants built in, each behind a switch.

``a - b`` becomes ``a + b if __is_mutated__(7) else a - b``. The switch of an expression that is safe to
evaluate again also gets a function that says whether the mutant changes its value. Texts are never mutated.
"""

import ast
from collections.abc import Iterator
from copy import deepcopy
from dataclasses import dataclass
from pathlib import Path
from types import CodeType
from typing import Any

SWITCH = "__is_mutated__"
_OPERATORS: dict[type[ast.AST], Any] = {
    ast.Add: ast.Sub,
    ast.Sub: ast.Add,
    ast.Mult: ast.FloorDiv,
    ast.FloorDiv: ast.Mult,
    ast.Lt: ast.LtE,
    ast.LtE: ast.Lt,
    ast.Gt: ast.GtE,
    ast.GtE: ast.Gt,
    ast.Eq: ast.NotEq,
    ast.NotEq: ast.Eq,
    ast.Is: ast.IsNot,
    ast.IsNot: ast.Is,
    ast.In: ast.NotIn,
    ast.NotIn: ast.In,
}
_OPPOSITE_FUNCTIONS = {"min": "max", "max": "min", "any": "all", "all": "any"}


@dataclass(frozen=True, slots=True)
class Mutant:
    """One change to one function."""

    path: Path
    line: int
    function: str
    before: str
    after: str

    @property
    def key(self) -> str:
        """Identifies it also after lines have moved."""
        return f"{self.path} {self.function}: {self.before} -> {self.after}"


def compile_with_mutants(path: Path, mutants: list[Mutant]) -> CodeType:
    """Compile a file and append its mutants to ``mutants``; a switch is called with its mutant's index."""
    tree = ast.parse(path.read_text(encoding="utf-8"))
    for body in [tree.body, *(node.body for node in tree.body if isinstance(node, ast.ClassDef))]:
        for function in body:
            if isinstance(function, ast.FunctionDef):
                switcher = _Switcher(path, function.name, mutants)
                function.body = [switcher.visit(statement) for statement in function.body]
    return compile(ast.fix_missing_locations(tree), path.resolve(), "exec")


class _Switcher(ast.NodeTransformer):
    def __init__(self, path: Path, function: str, mutants: list[Mutant]) -> None:
        self._path, self._function, self._mutants = path, function, mutants
        self._conditions: set[ast.expr] = set()  # expressions of which only the truth is used

    def visit(self, node: ast.AST) -> Any:
        if isinstance(node, ast.arguments | ast.pattern):
            return node
        self._conditions.update(self._list_conditions(node))
        if not isinstance(node, ast.expr | ast.stmt):
            return self.generic_visit(node)
        original = deepcopy(node)
        switched: Any = self.generic_visit(node)
        for changed in _mutate(original):
            switch = _build_switch(len(self._mutants), original, changed, is_condition=node in self._conditions)
            self._mutants.append(
                Mutant(self._path, original.lineno, self._function, ast.unparse(original), ast.unparse(changed))
            )
            if isinstance(changed, ast.expr):
                switched = ast.IfExp(switch, changed, switched)
            else:
                switched = ast.If(switch, [changed], [switched])
            ast.copy_location(switched, original)
        return switched

    def _list_conditions(self, node: ast.AST) -> list[ast.expr]:
        match node:
            case ast.If(test) | ast.IfExp(test) | ast.UnaryOp(ast.Not(), test):
                return [test]
            case ast.comprehension(ifs=tests):
                return tests
            case ast.BoolOp(values=values) if node in self._conditions:
                return values
        return []


def _build_switch(index: int, original: ast.AST, changed: ast.AST, *, is_condition: bool) -> ast.expr:
    differs = ""
    if isinstance(original, ast.expr) and not any(map(_may_have_effect, ast.walk(original))):
        convert = "bool" if is_condition else ""
        differs = f", lambda: {convert}({ast.unparse(original)}) != {convert}({ast.unparse(changed)})"
    return ast.parse(f"{SWITCH}({index}{differs})", mode="eval").body


def _may_have_effect(node: ast.AST) -> bool:
    return isinstance(node, ast.NamedExpr) or (isinstance(node, ast.Name) and node.id == "session")


def _mutate(node: ast.expr | ast.stmt) -> Iterator[ast.expr | ast.stmt]:
    """Yield what the node itself can be changed into; its children get their own turn."""
    match node:
        case ast.Expr(ast.Call()) | ast.Raise() | ast.Continue() | ast.Return(None) | ast.Assign([ast.Attribute()]):
            yield ast.Pass()
        case ast.Assign([ast.Tuple(targets)], value):
            for target in targets:
                if isinstance(target, ast.Attribute):
                    others = [ast.Name("_", ast.Store()) if other is target else other for other in targets]
                    yield ast.copy_location(ast.Assign([ast.Tuple(others, ast.Store())], value), node)
        case ast.AugAssign(target, operator, value) if type(operator) in _OPERATORS:
            yield ast.AugAssign(target, _OPERATORS[type(operator)](), value)
        case ast.expr() if not any(map(_is_text, ast.iter_child_nodes(node))):
            yield from _mutate_expression(node)


def _mutate_expression(node: ast.expr) -> Iterator[ast.expr]:
    match node:
        case ast.BinOp(left, operator, right) if type(operator) in _OPERATORS:
            yield ast.BinOp(left, _OPERATORS[type(operator)](), right)
        case ast.Compare(left, operators, values):
            for index, comparison in enumerate(operators):
                changed = [*operators[:index], _OPERATORS[type(comparison)](), *operators[index + 1 :]]
                yield ast.Compare(left, changed, values)
        case ast.BoolOp(joiner, values):
            for dropped in values:
                rest = [value for value in values if value is not dropped]
                yield ast.BoolOp(joiner, rest) if len(rest) > 1 else rest[0]
        case ast.UnaryOp(ast.Not() | ast.USub(), operand) | ast.Call(ast.Name("abs" | "reversed"), [operand]):
            yield operand
        case ast.Call(ast.Name(name), arguments, keywords) if name in _OPPOSITE_FUNCTIONS:
            yield ast.Call(ast.Name(_OPPOSITE_FUNCTIONS[name], ast.Load()), arguments, keywords)
        case ast.IfExp(_, body, orelse):
            yield from (body, orelse)


def _is_text(node: ast.AST) -> bool:
    return isinstance(node, ast.JoinedStr) or (isinstance(node, ast.Constant) and isinstance(node.value, str))
