"""Checks that need the running application: permissions and error messages."""

import ast
import inspect
import re
import sys
import textwrap
from operator import attrgetter
from pathlib import Path

import pytest
from flask import Flask

from app.kernel.core.errors import known_codes
from app.kernel.core.state_machine import StateMachine, Transition
from scripts import docs
from tests.architecture import shape, syntax


def endpoints_without_permission(app: Flask) -> list[str]:
    """List the endpoints that declare no permission."""
    rules = {rule.endpoint for rule in app.url_map.iter_rules()} - {"static"}
    return sorted(endpoint for endpoint in rules if not hasattr(app.view_functions[endpoint], "permission"))


def test_every_prefilled_form_has_a_version_field(app: Flask) -> None:
    """Otherwise a stale page would overwrite what somebody else has saved (ADR 50)."""
    unguarded = []
    for name, module in list(sys.modules.items()):
        source = inspect.getsource(module) if name.startswith("app.") else ""
        if "obj=" not in source:
            continue
        prefilled_forms = re.findall(r"([\w.]+Form)\(\s*obj=", source)
        unguarded += [
            form_name for form_name in prefilled_forms if not hasattr(attrgetter(form_name)(module), "version")
        ]
    assert unguarded == [], "let these forms inherit EditForm, and pass their version to edit_conflicts.save"


def machines() -> list[StateMachine]:
    return [machine for _, machine in docs.list_state_machines()]


def reason_codes(machine: StateMachine) -> set[str]:
    """Return the codes that the guards of a machine can answer with."""
    guards = {guard for transition in machine for guard in transition.guards}
    return {
        node.value
        for guard in guards
        for node in syntax.walk(syntax.parse(textwrap.dedent(inspect.getsource(guard))))
        if isinstance(node, ast.Constant) and isinstance(node.value, str)
        if "." in node.value and " " not in node.value
    }


def test_every_endpoint_names_its_permission(shared_app):
    assert endpoints_without_permission(shared_app) == [], (
        "put @requires(PERMISSION) on these views, or @requires(PUBLIC)"
    )


def test_an_endpoint_without_permission_is_found():
    app = Flask("bad")
    app.add_url_rule("/x", "x", lambda: "x")

    assert endpoints_without_permission(app) == ["x"]


def codes_without_sentence(root: Path) -> dict[str, str]:
    """Map each raised error code that has no error message to where it is raised."""
    codes = shape.codes_in(root)
    return {code: codes[code] for code in sorted(codes.keys() - known_codes())}


def test_every_raised_code_has_a_swedish_message(shared_app):
    assert codes_without_sentence(shape.ROOT) == {}, (
        "add these codes to the package's SENTENCES, which its wiring.py passes to errors.register_messages"
    )


def test_raised_code_without_a_message_is_detected(shared_app, tmp_path):
    planted = tmp_path / "app/meetings/agenda/services.py"
    planted.parent.mkdir(parents=True)
    planted.write_text(
        "def do(day):\n"
        "    if day is None:\n"
        "        raise DomainError('meeting.never_heard_of', field='day')\n"
        "    raise DomainError('edit.conflict')\n"
    )

    assert codes_without_sentence(tmp_path) == {"meeting.never_heard_of": "app/meetings/agenda/services.py:3"}


def test_every_guard_code_has_a_message(shared_app):
    assert {"meeting", "application", "agreement"} <= {machine.name for machine in machines()}
    assert {m.name: reason_codes(m) - known_codes() for m in machines()} == {m.name: set() for m in machines()}, (
        "add the codes of these guards to the package's SENTENCES"
    )


def is_warm(facts):
    return None if facts else "meeting.never_heard_of"


def test_guard_code_without_a_message_is_detected(shared_app):
    machine = StateMachine("kettle", "cold", [Transition("cold", "heat", "hot", (is_warm,))])

    assert reason_codes(machine) - known_codes() == {"meeting.never_heard_of"}


@pytest.mark.parametrize("code", ["transition.blocked", "edit.conflict"])
def test_known_codes_include_codes_with_a_message(code):
    assert code in known_codes()
