"""Every state has a way out, or is declared final (docs/development/changes.md)."""

import ast
from enum import StrEnum
from importlib import import_module

from app.config import ROOT
from app.kernel.core.state_machine import StateMachine, Transition
from tests.architecture import syntax


def find_machines():
    """Return every state machine in the source, by the file that defines it."""
    paths = [path for path in (ROOT / "app").rglob("*.py") if "= StateMachine(" in path.read_text()]
    names = {".".join(path.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__") for path in paths}
    values = (value for name in sorted(names) for value in vars(import_module(name)).values())
    return {value.name: value for value in values if isinstance(value, StateMachine)}


def list_dead_ends(machine, is_offered=lambda _event: True):
    leaving = {step.source for step in machine if step.target != step.source and is_offered(step.event)}
    return sorted(set(type(machine.initial)) - leaving)


def list_used_members():
    """Return the names after a dot in all code but the tables of transitions."""
    names = set()
    for path in (ROOT / "app").rglob("*.py"):
        if "Event" in (source := path.read_text()) and "devtools" not in path.parts:
            nodes = syntax.walk(syntax.parse(source))
            tables = [node for node in nodes if getattr(getattr(node, "func", None), "id", "") == "StateMachine"]
            inside = {id(node) for table in tables for node in syntax.walk(table)}
            names |= {node.attr for node in nodes if isinstance(node, ast.Attribute) and id(node) not in inside}
    return names


def test_the_states_without_a_way_out_are_those_declared_final():
    machines, used = find_machines(), list_used_members()

    dead_ends = {name: list_dead_ends(machine, lambda event: event.name in used) for name, machine in machines.items()}

    assert {"meeting", "application", "example"} <= machines.keys()
    assert dead_ends == {name: sorted(machine.final) for name, machine in machines.items()}


def test_a_state_that_only_leads_to_itself_is_a_dead_end():
    state = StrEnum("State", "open stuck forgotten")
    steps = [Transition(state.open, "jam", state.stuck), Transition(state.stuck, "push", state.stuck)]
    door = StateMachine("door", state.open, steps)

    assert list_dead_ends(door) == ["forgotten", "stuck"]
    assert list_dead_ends(door, lambda event: event != "jam") == ["forgotten", "open", "stuck"]
