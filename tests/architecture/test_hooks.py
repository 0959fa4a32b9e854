"""A hook is used only where a plain call cannot be, and every question has its provider (ADR 9)."""

import ast
from importlib import import_module
from pathlib import Path

import pytest

from app.funding.payments.services import waivers
from app.funding.reports import services as report_services
from app.kernel.core.hooks import Hook, QuestionHook
from scripts.hook_list import ListedHook, get_module_name, list_hooks
from tests.architecture import shape, syntax
from tests.architecture.test_shape import plant


def list_callers(listed: ListedHook) -> list[str]:
    """List the modules of the hook's area that use it, by its name or as an attribute of a module."""
    callers = []
    for path in (shape.ROOT / "app" / listed.area).rglob("*.py"):
        source = path.read_text()
        if path.name == "wiring.py" or listed.name not in source:
            continue
        module = import_module(get_module_name(path))
        if any(evaluate(node, module) is listed.hook for node in syntax.walk(syntax.parse(source))):
            callers.append(module.__name__)
    return callers


def evaluate(node: ast.AST, module: object) -> object:
    """Return the value of a global ``name`` or ``other_module.name`` that is read; None for other nodes."""
    match node:
        case ast.Name(id=name, ctx=ast.Load()):
            return vars(module).get(name)
        case ast.Attribute(value=ast.Name(id=owner), attr=name) if type(vars(module).get(owner)) is type(module):
            return vars(vars(module)[owner]).get(name)
    return None


def is_needless(listed: ListedHook) -> bool:
    """Return whether the only subscriber is in the hook's area, and every caller could import it."""
    subscribers = listed.list_subscribers()
    if len(subscribers) != 1:
        return False
    target = subscribers[0].__module__
    if target.split(".")[1] != listed.area:
        return False
    return not any(shape.would_form_cycle(caller, target) for caller in list_callers(listed))


@pytest.mark.usefixtures("shared_app")
def test_no_hook_stands_for_a_plain_call():
    needless = [f"{listed.module}.{listed.name}" for listed in list_hooks() if is_needless(listed)]

    assert needless == [], "Delete these hooks, and call the one subscriber directly. That forms no import cycle."


@pytest.mark.usefixtures("shared_app")
def test_every_question_has_a_provider():
    questions = [listed for listed in list_hooks() if listed.is_question]
    unanswered = [f"{listed.module}.{listed.name}" for listed in questions if not listed.list_subscribers()]

    assert questions
    assert unanswered == [], "Call provide() in the wiring.py of the package that answers, or delete the question."


def test_a_hook_with_one_subscriber_in_its_area_is_found():
    hook = Hook()
    hook.subscribe(waivers.lower_groundless_waivers)
    assert is_needless(ListedHook(report_services.__name__, "planted", hook))
    assert not is_needless(ListedHook("app.meetings.agenda.services", "planted", hook))

    hook.subscribe(waivers.require_ground_for_waivers)

    assert not is_needless(ListedHook(report_services.__name__, "planted", hook))


def test_a_question_without_a_provider_is_found():
    assert ListedHook(report_services.__name__, "planted", QuestionHook()).list_subscribers() == []


def test_an_import_forms_a_cycle_if_its_target_or_a_parent_leads_back(tmp_path: Path):
    for name in ("agenda/__init__", "agenda/queries", "agenda/routes", "minutes/__init__", "minutes/services/locking"):
        plant(tmp_path, f"app/meetings/{name}.py", "")
    plant(tmp_path, "app/meetings/minutes/services/__init__.py", "from app.meetings.agenda import queries\n")
    target = "app.meetings.minutes.services.locking"

    assert shape.would_form_cycle("app.meetings.agenda.queries", target, tmp_path)
    assert not shape.would_form_cycle("app.meetings.agenda.routes", target, tmp_path)
