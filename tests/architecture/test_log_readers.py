"""The log is a record and not a table: a fact that decides behaviour gets a column of its own.

A function reads the log if it uses the log's models, or calls a function that returns its rows. Handing such rows
straight to a template as ``entries`` or ``events`` needs no line here. Every other reader is listed under its reason.
"""

import ast
from collections.abc import Iterator, Mapping

from tests.architecture import syntax
from tests.architecture.shape import ROOT

MODELS = {"AuditEntry", "AuditText", "StateChange"}
# They store, check and erase the log, or fill it with made-up rows.
KEEPERS = ("kernel/database/", "records/erasure/", "devtools/")
READERS = {
    "It shows what has happened": {
        "association/accounts": "_list_recent_interventions list_interventions",
        "association/organisation": "_render_next_numbers",
        "association/register": "case list_log_entries log",
        "decisions/assignments": "list_history",
        "decisions/per_capsulam": "decision",
        "finance/books": "type_year",
        "finance/budget": "_render_version_page",
        "funding/casework": "_list_events list_events",
        "funding/initiatives": "_list_import_entries initiative list_events",
        "funding/payments": "show",
        "kernel/http": "event_rows",
        "meetings/agenda": "_load_item_details _select_history _select_item_events",
        "records/archive": "index list_export_log_entries",
        "records/personal_data": "_list_export_columns",
        "reporting/annual_report": "_get_audit_detail",
        "reporting/year_end": "_select_audit_entries",
        "site/dashboard": "_build_annual_name_subqueries _is_log_entry_about _select_activities"
        " _select_recent_activities list_year_activities",
    },
    "It checks stored rows against the sealed log, which a column could not vouch for": {
        "association/accounts": "list_log_entries verify_evidence",
        "decisions/notice_board": "map_logged_postings",
        "decisions/public_minutes": "map_logged_hashes",
        "documents/files": "list_checksums",
        "funding/approvers": "_find_managers _map_confirmation_entry_ids _select_handling"
        " announce_renaming announce_waiting",
        "meetings/minutes": "_check_signatures _check_versions list_audit_entries",
    },
    "It keeps the log: it erases entries, or leaves out a repeated one": {
        "documents/files": "_replace_content",
        "funding/reports": "save_report",
        "imports/existing_data": "_delete_rows",
        "meetings/minutes": "_audit_save_once",
        "records/retention": "_blank_log_and_record_deletion delete_unused_logins list_log_entries_by",
        "reporting/annual_report": "_is_same_edit_session",
    },
    "It asks whether anything was done, whatever the action is called": {
        "association/accounts": "_refuse_repeat",
        "association/organisation": "has_acted_during_seat",
        "documents/files": "list_uploads",
        "imports/existing_data": "_describe_dependents list_later_log_entries",
        "kernel/health": "worker_health",
        "meetings/calendar": "_select_key_days",
        "meetings/minutes": "get_wall_stamp",
        "records/retention": "_has_acted_elsewhere list_idle_drafts list_unused_logins",
    },
    "It reads a state machine's step, which state_change stores as columns": {
        "funding/agreements": "find_offered_at",
        "funding/casework": "list_unsigned_agreements map_event_days",
        "meetings/minutes": "_select_paragraphs",
    },
    "It reads what an earlier release stored nowhere else, and nothing writes now": {
        "decisions/matters": "_check_assignments list_altered_assignments",
        "decisions/notice_board": "_is_auto_marked_broken",
        "funding/rulings": "find_ground",
    },
    "It brings back an earlier wording, and rightly finds nothing once that is erased": {
        "association/accounts": "map_former_names",
        "meetings/agenda": "_restore_item get_removed_heading list_removal_entries removed restore_removed",
        "meetings/minutes": "restore_paragraph",
        "records/personal_data": "_build_former_email_conditions",
    },
    "It reads a fact that has no column yet. Add nothing here": {
        "decisions/notice_board": "_select_vouched",
        "meetings/agenda": "find_item_created_by_form",
        "records/record_requests": "list_approval_ids",
    },
}


def _list_functions(sources: Mapping[str, str]) -> Iterator[tuple[str, ast.FunctionDef]]:
    for path, source in sources.items():
        yield from ((path, node) for node in syntax.walk(syntax.parse(source)) if isinstance(node, ast.FunctionDef))


def _get_name(node: ast.AST) -> str:
    return node.id if isinstance(node, ast.Name) else node.attr if isinstance(node, ast.Attribute) else ""


def _names_model(nodes: list[ast.AST | None]) -> bool:
    return any(_get_name(inner) in MODELS for node in nodes if node for inner in syntax.walk(node))


def _is_getter(called: ast.AST, getters: set[str]) -> bool:
    if _get_name(called) == "list_entries" and isinstance(called, ast.Attribute):  # a ledger has entries too
        return _get_name(called.value) == "audit_log"
    return _get_name(called) in getters


def find_readers(sources: Mapping[str, str]) -> set[str]:
    """Return "package: function" for each reader."""
    getters = {
        function.name
        for _, function in _list_functions(
            {path: text for path, text in sources.items() if any(model in text for model in MODELS)}
        )
        if _names_model([function.returns]) and not function.name.startswith("_")
    }
    suspects = {
        path: text
        for path, text in sources.items()
        if not path.startswith(KEEPERS) and any(name in text for name in MODELS | getters)
    }
    readers = set()
    for path, function in _list_functions(suspects):
        nodes = syntax.walk(function)
        shown = [node.value for node in nodes if isinstance(node, ast.keyword) and node.arg in {"entries", "events"}]
        shown += [value.body for value in shown if isinstance(value, ast.IfExp)]
        calls = (node for node in nodes if isinstance(node, ast.Call) and node not in shown)
        if _names_model([function.args, *function.body]) or any(_is_getter(call.func, getters) for call in calls):
            readers.add(f"{'/'.join(path.removesuffix('.py').split('/')[:2])}: {function.name}")
    return readers


def read_sources() -> dict[str, str]:
    return {path.relative_to(ROOT / "app").as_posix(): path.read_text() for path in (ROOT / "app").rglob("*.py")}


def test_nothing_else_reads_the_log():
    listed = {
        f"{package}: {name}"
        for packages in READERS.values()
        for package, names in packages.items()
        for name in names.split()
    }
    readers = find_readers(read_sources())

    assert readers - listed == set(), "store the fact in a column; if the rows are only shown, list the reader"
    assert listed - readers == set(), "it no longer reads the log, so take it off the list"


def test_a_reader_is_found_also_behind_another_function():
    sources = {
        "kernel/database/log.py": "def list_rows(row) -> list[AuditEntry]: ...",
        "a/b/queries.py": "def direct(): return select(log.AuditEntry.id)\ndef behind(row): return len(list_rows(row))",
        "a/b/routes.py": "def page(row): return render(entries=log.list_rows(row))",
    }

    assert find_readers(sources) == {"a/b: direct", "a/b: behind"}
