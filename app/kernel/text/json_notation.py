"""The canonical notation of exported JSON, so that two exports can be compared byte for byte."""

import json
import re
import unicodedata
from collections.abc import Iterable
from datetime import UTC, date, datetime, time
from typing import Any


def serialize(document: dict[str, Any]) -> bytes:
    """Serialize as UTF-8 with sorted keys, two-space indentation and a final newline."""
    text = json.dumps(document, ensure_ascii=False, sort_keys=True, indent=2, allow_nan=False)
    return f"{text}\n".encode()


def format_iso_time(value: time) -> str:
    """Format as "09:00", with seconds only if they are not zero."""
    return value.isoformat("auto" if value.second or value.microsecond else "minutes")


def parse_iso_time(text: str | None) -> time | None:
    return time.fromisoformat(text) if text else None


def parse_iso_date(text: str | None) -> date | None:
    return date.fromisoformat(text) if text else None


def format_iso_datetime(value: datetime) -> str:
    """Format in UTC: "2016-11-18T13:00:00Z"."""
    return value.astimezone(UTC).isoformat().replace("+00:00", "Z")


def unique_slugs(names: Iterable[str]) -> list[str]:
    """A unique, readable key for each name: "asa-oberg", "asa-oberg-2"."""
    keys: list[str] = []
    for name in names:
        ascii_name = unicodedata.normalize("NFKD", name).encode("ascii", "ignore").decode().lower()
        slug = re.sub(r"[^a-z0-9]+", "-", ascii_name).strip("-") or "person"
        key, number = slug, 1
        while key in keys:
            number += 1
            key = f"{slug}-{number}"
        keys.append(key)
    return keys
