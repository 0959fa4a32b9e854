"""Whatever sends a letter or an agreement, or lets money go, asks whether its decision is in doubt."""

import ast
import re

from app.config import ROOT
from tests.architecture import syntax

GATE = {"require_no_doubt", "list_doubt_errors"}
# How the source does each thing that the gate holds back.
ACTS = {
    "sends a letter": r"\bDecisionLetter\(",
    "offers an agreement": r"(?<!next_state\(agreement\.state, )AgreementEvent\.OFFER, ",
    "registers an agreement as signed": (
        r"(?<!next_state\(agreement\.state, )AgreementEvent\.SIGN, |\bagreement_signed\("
    ),
    "checks a request": r"RequestEvent\.CHECK, ",
    "approves a request": r"RequestEvent\.APPROVE, |add_payment\(.*PaymentKind\.REQUESTED",
    "lists a payment": r"\.(listed|list_id) = |\bPaymentList\(",
}


def list_functions():
    for path in sorted((ROOT / "app").rglob("*.py")):
        source = path.read_text()
        if "app.funding" in source and "domain" not in path.parts:
            nodes = syntax.walk(syntax.parse(source)) if is_relevant(path, source) else ()
            yield from ((path, node) for node in nodes if isinstance(node, ast.FunctionDef))


def is_relevant(path, source):
    return "payments" in path.parts or re.search(r"DecisionLetter|AgreementEvent|RequestEvent|Payment", source)


def list_called(function):
    calls = (node for node in syntax.walk(function) if isinstance(node, ast.Call))
    return {ast.unparse(call.func).rpartition(".")[2] for call in calls}


def test_nothing_goes_around_the_gate():
    functions = list(list_functions())
    called_by_function = {function: list_called(function) for _, function in functions}
    asking = set(GATE)
    for _ in range(3):  # through at most so many helpers
        asking |= {function.name for function, called in called_by_function.items() if called & asking}

    acts_by_function = {}
    for path, function in functions:
        source = ast.unparse(function)
        acts_by_function[path, function] = [act for act, pattern in ACTS.items() if re.search(pattern, source)]
    around = {
        f"{path.relative_to(ROOT)}: {function.name}": acts
        for (path, function), acts in acts_by_function.items()
        if acts and not called_by_function[function] & asking
    }

    assert {act for acts in acts_by_function.values() for act in acts} == set(ACTS), "a pattern finds nothing"
    assert around == {}, "call require_no_doubt or list_doubt_errors in funding/applications/queries/doubts.py"
