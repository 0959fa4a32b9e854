"""Every way to put a ruling into effect passes the gate, and the state machine goes each way.

Routes, commands and jobs are found in the running application, and followed through the names in
their code and the subscribers of hooks.
"""

import inspect
import re
from functools import cache, partial
from importlib import import_module
from importlib.util import find_spec
from types import MethodType

import click
import pytest

from app import command as klubba
from app.association.register.domain import authority
from app.config import ROOT
from app.decisions.matters.services import gate
from app.decisions.matters.services.situation import StoredSituation
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.jobs import worker
from tests.integration.decisions.matters.actions import ACTIONS
from tests.integration.decisions.matters.model import BrokenInvariant
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.test_machine import HELD, SIGNED, do_nothing, play
from tests.support import snapshots

pytestmark = pytest.mark.sqlite_only

# Each route, command and job that can reach the gate, by the machine's action that goes the same way.
DOORS = {
    "signing.approve": "sign",
    "signing.approve_first": "sign",
    "signing.register_paper": "sign",
    "signing.accept_signed": "sign",
    "matters.confirm": "sign_as_text_and_state",
    "correction.sign": "correct",
    "correction.countersign": "correct",
    "correction.register_paper": "correct",
    "delegation.new": "decide_by_delegate",
    "record_requests.decide": "decide_by_delegate",  # on the request's own case, so without a ruling
    "per_capsulam.answer": "answer_per_capsulam",
    "job watch_deadlines": "answer_per_capsulam",
    "budget.enter": "register_outside",
    "budget.act": "undo_outside",
}
# These only name the worker's jobs, or invent data through the services of the others.
RUNNERS = {f"klubba {name}" for name in ("worker", "web", "fleet add", "fleet list", "demo", "bench")}
EFFECTS = r"on_(?:adopted|returned|revised|decided_between_meetings|registration_undone)"


def is_ours(value):
    return str(getattr(value, "__module__", "")).startswith(("app.", "tests."))


def list_functions(value):
    """List the functions that using a value may run."""
    if isinstance(value, worker._Throttled):
        value = value.__wrapped__
    if isinstance(value, QuestionHook):
        value = value.provider
    if isinstance(value, Hook | list | tuple | dict):
        members = value.values() if isinstance(value, dict) else value
        return [function for member in members for function in list_functions(member)]
    if isinstance(value, partial):
        return list_functions([value.func, value.args, value.keywords])
    if inspect.isfunction(value):
        return [value]
    if isinstance(value, staticmethod | classmethod | MethodType):
        return list_functions(value.__func__)
    if inspect.isclass(value) and is_ours(value):
        members = (member for base in value.__mro__ if is_ours(base) for member in vars(base).values())
        return list_functions([member for member in members if not inspect.isclass(member)])
    return []


def list_names(code):
    return {*code.co_names, *(name for inner in code.co_consts if inspect.iscode(inner) for name in list_names(inner))}


def list_imported(names):
    """Import what a function with these names imports in its body."""
    packages = [import_module(name) for name in names if name.startswith("app.")]
    inner = (f"{package.__name__}.{name}" for package in packages if hasattr(package, "__path__") for name in names)
    return packages + [import_module(name) for name in inner if name.count("app.") == 1 and find_spec(name)]


@cache
def list_callees(function):
    """Return what a function wraps or names: by itself, or in a module that it names."""
    values = [getattr(function, "__wrapped__", None), *(cell.cell_contents for cell in function.__closure__ or ())]
    if is_ours(function):
        names = list_names(function.__code__)
        values += [function.__globals__.get(name) for name in names] + list_imported(names)
        modules = [
            value for value in values if inspect.ismodule(value) and value.__name__.startswith(("app.", "tests."))
        ]
        values += [vars(module).get(name) for module in modules for name in names]
    return set(list_functions(values))


def list_gate_callers(*functions):
    """Return the functions that call the gate, of those that these can reach."""
    reached, pending = set(functions), list(functions)
    while pending:
        new = list_callees(pending.pop()) - reached - {gate.put_into_effect}
        reached |= new
        pending += new
    return {function for function in reached if gate.put_into_effect in list_callees(function)}


def list_commands(group, prefix="klubba"):
    for name, command in group.commands.items():
        if isinstance(command, click.Group):
            yield from list_commands(command, f"{prefix} {name}")
        else:
            yield f"{prefix} {name}", command.callback


def map_doors(app):
    """Map each route, command and job that can reach the gate to the gate's callers on its way."""
    jobs = [*worker.periodic_tasks, *worker.long_jobs, *worker.awaited_jobs]
    assert all(map(list_functions, jobs))
    commands = [*list_commands(app.cli), *list_commands(klubba.main), ("klubba worker", klubba.fleet.worker.callback)]
    entries = [*app.view_functions.items(), *commands, *((f"job {job.__name__}", job) for job in jobs)]
    doors = {}
    for name, entry in entries:
        if callers := list_gate_callers(*list_functions(entry)):
            doors[name] = doors.get(name, set()) | callers
    return doors


def test_the_machine_has_an_action_for_every_route_command_and_job_that_reaches_the_gate(app):
    doors = map_doors(app)

    assert sorted(doors) == sorted([*DOORS, *RUNNERS])
    for door, name in DOORS.items():
        assert doors[door] <= list_gate_callers(ACTIONS[name].take), door
    assert set().union(*doors.values()) == set().union(*(doors[door] for door in DOORS))


def test_only_the_gate_asks_a_matter_to_apply_a_ruling():
    paths = (ROOT / "app").rglob("*.py")
    callers = [path for path in paths if re.search(rf"\.{EFFECTS}\b", path.read_text("utf-8"))]

    assert callers == [ROOT / "app/decisions/matters/services/gate.py"]


@pytest.fixture
def machine(db_session, clock, new_client):
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()
    return office


def play_and_check(office, script):
    play(office, script)
    office.check()
    office.read_documents()


AGREED = ["offer_agreement", "sign_agreement"]
PLACED = ["propose", "place", "send"]
BUDGET_FELL = ["propose_budget", "send", "hold", ("enter_ruling", {"percent": 0}), "lock", "sign"]
SCRIPTS = {
    (authority.SignedParagraph, authority.SignedCorrection): [*SIGNED, ("correct", {"percent": 40})],
    (authority.Statement,): [*HELD, ("sign_as_text_and_state", {"percent": 60})],
    (authority.Delegation,): [*PLACED, ("decide_by_delegate", {"percent": 20}), *AGREED, "request", "approve"],
    (authority.UrgentDecision,): [("decide_by_delegate", {"kind": "urgent"}), "offer_agreement"],
    (authority.Delegation, authority.DelegateCorrection): [
        *PLACED,
        ("decide_by_delegate", {"percent": 80}),
        ("decide_by_delegate", {"percent": 20}),
        *AGREED,
    ],
    (authority.PerCapsulam,): [*PLACED, ("ask_per_capsulam", {"percent": 80}), "answer_per_capsulam", *AGREED],
    (authority.OutsideDecision,): [
        *("propose_budget", "withdraw_budget", "register_outside", "undo_outside", "register_outside")
    ],
}


def test_every_authority_has_a_script():
    kinds = {kind for name, kind in vars(authority).items() if inspect.isclass(kind) and not name.startswith("_")}

    assert {kind for kind in kinds if authority.Authority in kind.__mro__[1:]} == set().union(*SCRIPTS)


@pytest.mark.parametrize("kinds", SCRIPTS, ids=lambda kinds: kinds[-1].__name__)
def test_the_machine_reaches_each_authority(machine, monkeypatch, kinds):
    passed, put_into_effect = set(), gate.put_into_effect

    def note(matter, ruling, ground, *args, **kwargs):
        put_into_effect(matter, ruling, ground, *args, **kwargs)
        passed.add(type(ground))

    monkeypatch.setattr(gate, "put_into_effect", note)

    play_and_check(machine, SCRIPTS[kinds])

    assert passed == set(kinds)


PLANTED = {
    "verdict": ("I11", (authority.SignedCorrection, "check_ruling"), [*SIGNED, ("correct", {"percent": 0})]),
    "winner": ("I11", (StoredSituation, "was_put", False), [*HELD, "move", "vote", "lock", "sign", "correct"]),
    "signers": ("I11", (authority, "_CORRECTORS", ()), [*SIGNED, ("correct", {"percent": 40})]),
    "agenda": ("I12", (gate.agenda_services, "take_case_off_agenda"), [*PLACED, "decide_by_delegate"]),
    "meeting": ("I12", (StoredSituation, "is_before_meeting", False), [*HELD, "decide_by_delegate"]),
    "minutes": ("I13", (StoredSituation, "has_minutes_of_day", False), [*BUDGET_FELL, "register_outside"]),
}


@pytest.mark.thorough(reason="it tests a check, and CI runs the check itself")
@pytest.mark.parametrize(("name", "fault", "script"), PLANTED.values(), ids=PLANTED)
def test_a_planted_fault_breaks_its_invariant(machine, name, fault, script):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(*(*fault, do_nothing)[:3])
        with pytest.raises(BrokenInvariant) as broken:
            play_and_check(machine, script)

    assert broken.value.names == {name}
