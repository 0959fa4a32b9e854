"""Some packages import each other (ADR 51). They may become fewer, but not more."""

from __future__ import annotations

from pathlib import Path

from tests.architecture import shape
from tests.architecture.test_shape import plant

KNOWN_PAIRS = {
    ("association/accounts", "association/organisation"),
    ("association/organisation", "association/register"),
    ("association/organisation", "association/reminders"),
    ("association/register", "association/saved_mail"),
    ("decisions/after_meeting", "decisions/notice_board"),
    ("decisions/delegated", "decisions/matters"),
    ("decisions/matters", "decisions/per_capsulam"),
    ("finance/activities", "finance/books"),
    ("finance/activities", "finance/budget"),
    ("finance/books", "finance/budget"),
    ("finance/books", "finance/ledger"),
    ("finance/budget", "finance/ledger"),
    ("funding/agreements", "funding/initiatives"),
    ("funding/agreements", "funding/payments"),
    ("funding/agreements", "funding/reports"),
    ("funding/agreements", "funding/rulings"),
    ("funding/approvers", "funding/payments"),
    ("funding/casework", "funding/preparation"),
    ("funding/initiatives", "funding/ledger"),
    ("funding/initiatives", "funding/reports"),
    ("funding/initiatives", "funding/rulings"),
    ("funding/ledger", "funding/payments"),
    ("funding/ledger", "funding/reports"),
    ("funding/ledger", "funding/rulings"),
    ("funding/payments", "funding/reports"),
    ("funding/payments", "funding/rulings"),
    ("funding/preparation", "funding/rulings"),
    ("meetings/agenda", "meetings/legacy_minutes"),
    ("meetings/agenda", "meetings/minutes"),
    ("meetings/agenda", "meetings/packets"),
    ("meetings/corrections", "meetings/minutes"),
    ("meetings/minutes", "meetings/review"),
    ("meetings/minutes", "meetings/signing"),
}


def list_remedies(found: set[tuple[str, str]], known: set[tuple[str, str]]) -> list[str]:
    new = [
        f"{first} and {second} now import each other. Remove the new import: move what it needs to the package "
        "that is already imported, or its user to the other one. Add no hook for this."
        for first, second in sorted(found - known)
    ]
    gone = [
        f"{first} and {second} no longer import each other. Remove the pair from KNOWN_PAIRS."
        for first, second in sorted(known - found)
    ]
    return new + gone


def test_only_the_known_pairs_import_each_other():
    remedies = list_remedies(shape.mutual_imports(), KNOWN_PAIRS)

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
    new, gone = list_remedies(found={("a", "b"), ("a", "c")}, known={("a", "b"), ("b", "c")})

    assert new.startswith("a and c now import each other. Remove the new import")
    assert gone == "b and c no longer import each other. Remove the pair from KNOWN_PAIRS."
