"""All e-mail passes the outbox's door, in ``queue_mail`` (rule O3)."""

import ast

from jinja2 import nodes

from app.kernel.database import secrecy
from tests.architecture import syntax
from tests.architecture.shape import ROOT
from tests.architecture.test_email_templates import TEMPLATES, list_with_includes, parse

SENDING = {"queue_mail", "queue_rendered", "queue_reminder_email", "Awaited"}
# By sender: the table that its e-mail is filed under, which the door asks about.
GATED = {
    "decisions/delegated": "delegated_decision",
    "decisions/extracts": "extract",
    "decisions/per_capsulam": "per_capsulam_decision",
    "funding/applications": "application",
    "funding/casework": "application",
    "funding/payments": "initiative",
    "funding/preparation": "preparation",
    "funding/reports": "initiative",
    "meetings/agenda": "summons",
    "meetings/review": "minutes_version",
    "site/messages": "office_message",
}
# These decide beforehand what to send, and the door refuses if they are wrong.
REFUSED = {"decisions/extracts", "meetings/agenda"}
# The door asks about the attachments of the others too. This is why their text needs no question.
_NO_CASE = "its e-mail is about no case"
_FIXED = "it names a meeting, and quotes no matter"
_PUBLIC = "it sends what is public already"
NOT_GATED = {
    "association/accounts": _NO_CASE,
    "association/personal_links": "it sends a link and fixed words",
    "association/reminders": "it sends for the others, and record_arrival asks the gate for each line of the digest",
    "decisions/budget_meeting": _PUBLIC,
    "decisions/circulation": _FIXED,
    "decisions/notice_board": _PUBLIC,
    "finance/budget": "the budget masks secret names",
    "funding/applying": "an invitation names no application; the rest goes through funding/applications",
    "funding/approvers": _NO_CASE,
    "funding/calls": _NO_CASE,
    "kernel/mail": "the gate itself",
    "meetings/corrections": _FIXED,
    "records/erasure": _NO_CASE,
    "records/record_requests": "it has the numbers of records, and what the office writes to the one who asked",
    "reporting/annual_report": "a document that names a secret initiative goes only with a recorded reason",
    "reporting/goals": _NO_CASE,
    "site/public": _PUBLIC,
}
# All that an open text may print: numbers, days, accounts and the program's own words.
OPEN_VALUES = {
    "again",  # the day of a reminder
    "amount", "appeal", "claim.account_words", "claim.due_on", "claim.initiative.case.number", "claim.amount_words",
    "day", "decision.deadline", "due_on", "last_day", "ore", "paid_on", "period.deadline", "period.is_late",
    "request.amount_words", "request.due_on", "request.giro", "request.number", "status", "today", "verb",
    "yours",  # "er ansökan" or "insatsen"
}  # fmt: skip
NEUTRAL_VALUES = {
    "chair", "comments", "first_day", "is_late", "last_day", "link", "meeting", "paragraphs", "sender", "title",
    "resumed_at", "version.paragraph_id", "is_called_off", "is_changed", "was_asked", "replaced_name", "remote_link",
    "login_link", "path", "url", "has_items", "decision_id",
}  # fmt: skip


def list_calls():
    """Yield the package and the called name of everything that queues e-mail."""
    for path in sorted((ROOT / "app").rglob("*.py")):
        source = path.read_text()
        for node in syntax.walk(syntax.parse(source)) if any(f"{name}(" in source for name in SENDING) else ():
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
    assert set(GATED.values()) <= secrecy.list_kinds(), "declare a link to each table in GATED, with secrecy.link"
    around = {package for package, name in calls if name == "queue_mail"}
    assert around == {"kernel/mail", *REFUSED}, (
        "send with queue_rendered, which withholds a secret text: queue_mail refuses it"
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


def list_set_names(template):
    assignments = parse(template).find_all((nodes.Assign, nodes.AssignBlock))
    return {assignment.target.name for assignment in assignments if isinstance(assignment.target, nodes.Name)}


def test_a_neutral_email_prints_no_typed_text():
    names = [str(path.relative_to(TEMPLATES)) for path in TEMPLATES.rglob("email/*.txt")]
    printed = {value for name in names if "is_neutral" in list_set_names(name) for value in list_values(parse(name))}

    assert printed - {"subject", "reason", "is_neutral"} == NEUTRAL_VALUES, (
        "a template that sets is_neutral may print no typed text: set open_subject in its place, or list the value in "
        "NEUTRAL_VALUES if it is a number, a day, a link, an officer's name or the program's own words"
    )


def test_every_email_that_can_be_withheld_says_what_it_is():
    exempt = (NOT_GATED.keys() | REFUSED) - {"funding/applying"}
    names = [path.relative_to(TEMPLATES) for path in TEMPLATES.rglob("email/[!_]*.txt")]
    has_subject = {
        str(name): bool({"open_subject", "is_neutral"} & list_set_names(str(name)))
        for name in names
        if "/".join(name.parts[:2]) not in exempt
    }

    assert "funding/agreements/email/signed.txt" in has_subject
    lacking = [name for name, has in has_subject.items() if not has]
    assert not lacking, f"set open_subject in {lacking}, or list the package in NOT_GATED in {__file__} with the reason"
