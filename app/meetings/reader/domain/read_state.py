"""What has changed since somebody read, and how large the text is. Pure."""

import json
from collections.abc import Mapping
from datetime import date, timedelta
from enum import StrEnum
from hashlib import sha256

from app.kernel.text.swedish import join_words

Digests = Mapping[str, Mapping[str, str]]
"""By item id (as text), the digest of each part of the item as it was shown."""

_PARTS = {
    "heading": "rubriken",
    "presenter": "föredraganden",
    "text": "bakgrunden",  # 0.1.0 kept "background", of the text as it was typed
    "proposal": "förslaget till beslut",
    "annexes": "bilagorna",
}
_BROWSER_EVICTION_TIME = timedelta(days=7)
_DIGEST_LENGTH = 16  # of a digest: enough to tell two texts apart
_to_json = json.JSONEncoder(ensure_ascii=False).encode


class TextSize(StrEnum):
    """How large the text of the papers is; remembered on the device."""

    ORDINARY = "vanlig"
    LARGER = "storre"
    LARGEST = "storst"


SIZE_WORDS = {TextSize.ORDINARY: "Vanlig", TextSize.LARGER: "Större", TextSize.LARGEST: "Störst"}


def compute_digests(**parts: object) -> dict[str, str]:
    """Return a digest of each part of an item."""
    return {part: _digest(value) for part, value in parts.items()}


def _digest(value: object) -> str:
    return sha256(_to_json(value).encode()).hexdigest()[:_DIGEST_LENGTH]


def describe_changes_since_read(read_digests: Digests | None, current_digests: Digests) -> dict[str, str]:
    """Describe by item id what is new or changed since last read; empty the first time.

    "Nytt sedan du läste", "Ändrat sedan du läste: bakgrunden och bilagorna".
    """
    if read_digests is None:
        return {}
    return {
        item_id: description
        for item_id, parts in current_digests.items()
        if (description := _describe_item_change(read_digests.get(item_id), parts))
    }


def _describe_item_change(read_parts: Mapping[str, str] | None, current_parts: Mapping[str, str]) -> str:
    if read_parts is None:
        return "Nytt sedan du läste"
    comparable = {**read_parts, "text": current_parts["text"]} if "background" in read_parts else read_parts
    changed_names = [word for part, word in _PARTS.items() if comparable.get(part) != current_parts.get(part)]
    return f"Ändrat sedan du läste: {join_words(changed_names)}" if changed_names else ""


def may_keep_offline(last_day: date, today: date) -> bool:
    """Return whether the papers may be stored on the device: until the meeting's last day."""
    return today <= last_day


def may_be_cleared(held_on: date, today: date) -> bool:
    """Return whether the meeting is 7 days away or more, when Safari may evict the papers."""
    return held_on - today >= _BROWSER_EVICTION_TIME
