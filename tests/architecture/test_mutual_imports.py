"""Two packages of an area may import each other, if the reason is listed here (ADR 51)."""

from pathlib import Path

from tests.architecture import shape
from tests.architecture.test_shape import plant

REASONS = {
    ("association/accounts", "association/bounces"):
        "A corrected address leads to what can be sent again, and an invitation is among that.",
    ("association/accounts", "association/organisation"):
        "A login's rights come from its seats, and a seat is held by an account's Person.",
    ("association/organisation", "association/register"):
        "Cases are numbered by the charter, and saving the charter checks its pattern for case numbers.",
    ("association/organisation", "association/reminders"):
        "Reminders go to the office's seats, and the page of features lists the awaited work that it would hide.",
    ("association/register", "association/saved_mail"):
        "A saved e-mail is filed as a record, and the register's pages unpack uploaded e-mails.",
    ("decisions/after_meeting", "decisions/notice_board"):
        "The page after a meeting lists its signed minutes, and the notice board adds rows to that page.",
    ("decisions/delegated", "decisions/matters"):
        "A delegate decides a matter, and appeals and the audit read delegated decisions.",
    ("decisions/matters", "decisions/per_capsulam"):
        "A vote per capsulam decides a matter, and appeals, recusals and the audit read those votes.",
    ("finance/activities", "finance/books"):
        "Book lines belong to activities, and the activities' wiring subscribes the books to own projects' hooks.",
    ("finance/activities", "finance/budget"):
        "Budget rows belong to activities, and the activities' wiring subscribes the budget to own projects' hooks.",
    ("finance/books", "finance/budget"):
        "A budget is made of book lines, and the books check whether a budget uses a line.",
    ("finance/books", "finance/ledger"):
        "The ledger is computed from the books, and the books' page shows its reconciliation.",
    ("finance/budget", "finance/ledger"):
        "The ledger is computed from the budget, and the budget shows the ledger's follow-up and outlook.",
    ("funding/agreements", "funding/initiatives"):
        "A signed agreement creates an initiative, and the terms in force depend on the initiative's state.",
    ("funding/agreements", "funding/payments"):
        "Payments follow the agreement, and the terms in force include moved, released and carried money.",
    ("funding/agreements", "funding/reports"):
        "The agreement sets the reports' dates and lines, and the terms in force include the reported costs.",
    ("funding/agreements", "funding/rulings"):
        "An agreement restates a decision, and revising a decision checks the agreement.",
    ("funding/applications", "funding/rulings"):
        "A ruling is on an application, and its meeting's day says whether the board may read a withdrawn one.",
    ("funding/applying", "funding/preparation"):
        "A submission or a completion notifies the group, and ending a preparation withdraws an open completion.",
    ("funding/applying", "funding/rulings"):
        "An applicant is told when the board will decide, and a revised decision corrects the application's applicant.",
    ("funding/approvers", "funding/payments"):
        "A payment needs confirmed approvers, and they are confirmed only once there are payments.",
    ("funding/casework", "funding/preparation"):
        "An application's workspace shows its preparation, and the reviewers' page is a view of that workspace.",
    ("funding/initiatives", "funding/ledger"):
        "The ledger sums the initiatives, and an initiative shows its sums from the ledger.",
    ("funding/initiatives", "funding/payments"):
        "Payments belong to an initiative, and ending or reopening it depends on its debts and settlement.",
    ("funding/initiatives", "funding/reports"):
        "Reports belong to an initiative, and its page and its ending depend on their schedule.",
    ("funding/initiatives", "funding/rulings"):
        "An initiative reads its grant from the decisions, and a revised decision changes the initiative.",
    ("funding/ledger", "funding/payments"):
        "The ledger sums the payments, and the payment pages show the ledger's balances.",
    ("funding/ledger", "funding/reports"):
        "The ledger sums the reported costs, and reports and results show the ledger's balances.",
    ("funding/ledger", "funding/rulings"):
        "The ledger sums the granted amounts, and the year's frame is checked against those sums.",
    ("funding/payments", "funding/reports"):
        "A grant's account counts the accepted costs, and accepting a report adjusts waivers, claims and carry-overs.",
    ("funding/payments", "funding/rulings"):
        "Payments are limited by the decision in effect, and a revised decision adjusts the money.",
    ("funding/preparation", "funding/rulings"):
        "The preparation puts a proposed ruling on the agenda, and a changed ruling renews its briefs.",
    ("meetings/agenda", "meetings/calendar"):
        "A plan's days become meetings, and the list of meetings shows the plan's deadlines.",
    ("meetings/agenda", "meetings/legacy_minutes"):
        "The agenda links to imported minutes and reuses their headings, and those follow the agenda's access rule.",
    ("meetings/agenda", "meetings/minutes"):
        "Minutes are built on the agenda, and restoring an item restores its §.",
    ("meetings/agenda", "meetings/packets"):
        "A packet is made of the agenda's papers, and the summons page shows the packet's panel.",
    ("meetings/corrections", "meetings/minutes"):
        "A rättelse corrects signed minutes, and the minutes are shown and exported with their rättelser.",
    ("meetings/minutes", "meetings/review"):
        "A review is of draft minutes, and the minutes show its comments and notify the signers at the lock.",
    ("meetings/minutes", "meetings/signing"):
        "Signing attests locked minutes, and the minutes look up their signed document.",
}  # fmt: skip


def list_remedies(found: set[tuple[str, str]], listed: set[tuple[str, str]]) -> list[str]:
    unlisted = [
        f"{first} and {second} import each other. If the code belongs in the other package, move it. "
        "Otherwise add the pair to REASONS, with what each needs from the other. Add no hook to avoid this."
        for first, second in sorted(found - listed)
    ]
    outdated = [
        f"{first} and {second} do not import each other. Remove the pair from REASONS."
        for first, second in sorted(listed - found)
    ]
    return unlisted + outdated


def test_packages_that_import_each_other_have_a_reason():
    remedies = list_remedies(shape.mutual_imports(), set(REASONS))

    assert not remedies, "\n".join(remedies)


def test_an_import_back_makes_a_pair_unless_it_is_for_annotations(tmp_path: Path):
    for name in ("meetings", "meetings/agenda", "funding", "funding/calls"):
        plant(tmp_path, f"app/{name}/__init__.py", "")
    plant(tmp_path, "app/meetings/agenda/routes/items.py", "from app.funding.calls import queries\n")
    plant(tmp_path, "app/funding/calls/queries.py", "if TYPE_CHECKING:\n    import app.meetings.agenda.models\n")
    assert shape.mutual_imports(tmp_path) == set()

    plant(tmp_path, "app/funding/calls/services.py", "def publish():\n    from app.meetings import agenda\n")

    assert shape.mutual_imports(tmp_path) == {("funding/calls", "meetings/agenda")}


def test_both_a_new_pair_and_one_that_is_gone_fail():
    new, gone = list_remedies(found={("a", "b"), ("a", "c")}, listed={("a", "b"), ("b", "c")})

    assert new.startswith("a and c import each other.")
    assert "add the pair to REASONS" in new
    assert gone == "b and c do not import each other. Remove the pair from REASONS."
