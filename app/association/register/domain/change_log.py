"""The changes to a case or a record, and the register's log as CSV. Pure."""

import json
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any

from app.kernel.text.spreadsheets.table_writer import to_csv


def diff_fields(before: Mapping[str, str], after: Mapping[str, str]) -> dict[str, list[str]]:
    """Return {field: [before, after]} of what changed, for the log (rule O4)."""
    return {name: [before[name], after[name]] for name in before if before[name] != after[name]}


def is_rewording(action: str, details: Mapping[str, Any]) -> bool:
    """Check whether a log entry changed a case's heading or counterpart."""
    changes = details.get("changes", {}) if action == "registry.edit_case" else {}
    return "heading" in changes or "counterpart" in changes


LogRow = tuple[datetime, str, str, str, Mapping[str, Any]]
_LOG_HEAD = ("Tid", "Vem", "Vad (kod)", "Händelse", "Uppgifter")


def format_log_csv(rows: Iterable[LogRow]) -> bytes:
    """Return the log as CSV that Excel opens (rule O4)."""
    return to_csv(_LOG_HEAD, map(_format_log_row, rows))


def _format_log_row(row: LogRow) -> tuple[str, ...]:
    at, *texts, details = row
    details_json = json.dumps(details, ensure_ascii=False, sort_keys=True) if details else ""
    return (f"{at:%Y-%m-%d %H:%M:%S}", *map(str, texts), details_json)
