"""E-mail about a confidential case passes one gate, in ``queue_rendered`` (rule O3)."""

import ast

from jinja2 import nodes

from app.kernel.mail.templating import secret_cases
from tests.architecture.shape import ROOT
from tests.architecture.test_email_templates import TEMPLATES, list_with_includes, parse

SENDING = {"queue_mail", "queue_rendered", "queue_reminder_email", "Awaited"}
_FUNDING = "app.funding.initiatives.queries"
# By sender: the module that tells the gate whether the row that its e-mail is filed under is secret.
GATED = {
    "decisions/per_capsulam": "app.decisions.per_capsulam.queries",
    "funding/applications": _FUNDING,
    "funding/casework": _FUNDING,
    "funding/payments": _FUNDING,
    "funding/preparation": "app.funding.preparation.queries",
    "funding/reports": _FUNDING,
    "site/messages": "app.site.messages.queries",
}
_NO_CASE = "its e-mail is about no case"
_FIXED = "it names a meeting, and quotes no matter"
_PUBLIC = "it sends what is public already"
NOT_GATED = {
    "association/accounts": _NO_CASE,
    "association/personal_links": "it sends a link and fixed words",
    "association/reminders": "it sends for the others, and record_arrival asks the gate for each line of the digest",
    "decisions/budget_meeting": _PUBLIC,
    "decisions/circulation": "minutes with anything secret are linked to and never attached",
    "decisions/extracts": "a secret extract goes only with a recorded reason",
    "decisions/notice_board": _PUBLIC,
    "finance/budget": "the budget masks secret names",
    "funding/applying": "an invitation names no application; the rest goes through funding/applications",
    "funding/approvers": _NO_CASE,
    "funding/calls": _NO_CASE,
    "kernel/mail": "the gate itself",
    "meetings/agenda": "a summons withholds each secret item by itself",
    "meetings/corrections": _FIXED,
    "meetings/review": "it is about the minutes as a whole, and goes to those who write and sign them",
    "records/erasure": _NO_CASE,
    "records/record_requests": "a secret record goes only with a recorded reason",
    "reporting/annual_report": "a document that names a secret initiative goes only with a recorded reason",
    "reporting/goals": _NO_CASE,
    "site/public": _PUBLIC,
}
# All that an open text may print: numbers, days, accounts and the program's own words.
OPEN_VALUES = {
    "amount", "appeal", "claim.account_words", "claim.due_on", "claim.initiative.case.number", "claim.outstanding",
    "day", "decision.deadline", "due_on", "last_day", "ore", "paid_on", "period.deadline", "period.is_late",
    "request.amount_words", "request.due_on", "request.giro", "request.number", "status", "today", "verb",
}  # fmt: skip


def list_calls():
    """Yield the package and the called name of everything that queues e-mail."""
    for path in sorted((ROOT / "app").rglob("*.py")):
        source = path.read_text()
        for node in ast.walk(ast.parse(source)) if any(f"{name}(" in source for name in SENDING) else ():
            if isinstance(node, ast.Call) and (name := ast.unparse(node.func).rpartition(".")[2]) in SENDING:
                yield "/".join(path.relative_to(ROOT / "app").parts[:2]), name


def test_every_sender_is_known_to_the_gate_or_has_a_reason(app):
    calls = {(package, name) for package, name in list_calls() if not package.startswith("devtools")}

    senders = {package for package, _ in calls}
    unlisted = sorted(senders - GATED.keys() - NOT_GATED.keys())
    assert not unlisted, (
        f"{unlisted} send e-mail: list each in GATED in {__file__} if it can be about a confidential case, "
        "or else in NOT_GATED with the reason"
    )
    silent = sorted((GATED.keys() | NOT_GATED.keys()) - senders)
    assert not silent, f"{silent} send no e-mail: take them out of GATED or NOT_GATED"
    assert {subscriber.__module__ for subscriber in secret_cases} == set(GATED.values()), (
        "each module that GATED names subscribes to secret_cases, and no other: do so in wiring.py, or correct GATED"
    )
    around = {package for package, name in calls if name == "queue_mail"}
    assert around == {"kernel/mail", "meetings/agenda", "decisions/extracts"}, (
        "send with queue_rendered: queue_mail does not pass the gate"
    )


def list_values(node):
    """Yield each variable that a part of a template reads, with its attributes: "claim.due_on"."""
    if isinstance(node, nodes.Name):
        yield node.name
    elif isinstance(node, nodes.Getattr):
        yield from (f"{value}.{node.attr}" for value in list_values(node.node))
    elif isinstance(node, nodes.Include):
        yield from (value for name in list_with_includes(node.template.value) for value in list_values(parse(name)))
    else:
        yield from (value for child in node.iter_child_nodes() for value in list_values(child))


def test_an_open_text_prints_nothing_that_was_typed():
    printed = {
        value
        for path in TEMPLATES.rglob("email/*.txt")
        for block in parse(str(path.relative_to(TEMPLATES))).find_all(nodes.AssignBlock)
        if block.target.name.startswith("open_")
        for part in block.body
        for value in list_values(part)
    }

    assert printed == OPEN_VALUES, (
        "open_subject and open_text may print nothing that was typed: remove the value, or list it in OPEN_VALUES "
        "if it is a number, a day or the program's own words. Take out what is no longer printed"
    )


def test_every_email_that_can_be_withheld_says_what_it_is():
    exempt = NOT_GATED.keys() - {"funding/applying"}
    names = [path.relative_to(TEMPLATES) for path in TEMPLATES.rglob("email/[!_]*.txt")]
    has_subject = {
        str(name): any(block.target.name == "open_subject" for block in parse(str(name)).find_all(nodes.AssignBlock))
        for name in names
        if "/".join(name.parts[:2]) not in exempt
    }

    assert "funding/agreements/email/signed.txt" in has_subject
    lacking = [name for name, has in has_subject.items() if not has]
    assert not lacking, f"set open_subject in {lacking}, or list the package in NOT_GATED in {__file__} with the reason"
