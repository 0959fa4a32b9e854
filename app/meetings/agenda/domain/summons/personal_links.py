"""Which parts of a summons are readable without login, and how long (O3, GDPR). Pure."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

LINK_LIFETIME = timedelta(days=30)  # after the meeting
MAX_PACKET_BYTES = 10_000_000  # a third larger in an e-mail, which most mail servers accept
PACKET_WAIT = timedelta(minutes=15)  # then the e-mails are sent without it


_LOGIN_REQUIRED_TEXT = "läses efter inloggning"
_NEVER_WITHHELD_KEYS = ("id", "nr", "tid")


@dataclass(frozen=True, slots=True)
class Withheld:
    """The items (their ids) and the annexes (their SHA-256) that are only read after logging in."""

    items: frozenset[int] = frozenset()
    files: frozenset[str] = frozenset()
    unscreened: frozenset[str] = frozenset()  # those of ``files`` that are withheld only until they are scanned

    @property
    def needs_decision(self) -> bool:
        """Whether something stays withheld however the remaining scans turn out."""
        return bool(self.items or self.files - self.unscreened)

    def __bool__(self) -> bool:
        return bool(self.items or self.files)


def are_annexes_converted(held_on: date, today: date) -> bool:
    """Whether the worker still makes PDF copies of a meeting's annexes: for as long as its links last."""
    return today <= held_on + LINK_LIFETIME


def list_summons_annexes(context: Mapping[str, Any]) -> list[Mapping[str, str]]:
    """Return every annex that a summons names."""
    item_annexes = (annex for item in context.get("arenden", ()) for annex in item["bilagor"])
    return [*item_annexes, *context.get("ovriga_bilagor", ())]


def redact_summons(context: Mapping[str, Any], withheld: Withheld) -> dict[str, Any]:
    """Return the summons context with withheld items and annexes reduced to their numbers.

    The list of changes and the table of applications draw on items and annexes, so they are removed too.
    """

    def redact_annex(annex: Mapping[str, str]) -> Mapping[str, str]:
        if annex.get("sha256") in withheld.files:
            return {"nr": annex["nr"], "text": f"Bilaga {annex['nr']}, {_LOGIN_REQUIRED_TEXT}"}
        return annex

    def redact_item(item: Mapping[str, Any]) -> dict[str, Any]:
        if item["id"] in withheld.items:
            emptied = {name: type(value)() for name, value in item.items()}
            public_fields = {name: item.get(name) for name in _NEVER_WITHHELD_KEYS}
            return emptied | public_fields | {"rubrik": f"Ärendet {_LOGIN_REQUIRED_TEXT}"}
        return {**item, "bilagor": [redact_annex(annex) for annex in item["bilagor"]]}

    return {
        **context,
        "andringar": [] if withheld else context.get("andringar", []),
        "ansokningar": [] if withheld else context.get("ansokningar", []),
        "arenden": [redact_item(item) for item in context.get("arenden", ())],
        "ovriga_bilagor": [redact_annex(annex) for annex in context.get("ovriga_bilagor", ())],
    }
