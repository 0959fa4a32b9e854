"""Which parts of a summons are readable without login, and how long (O3, GDPR). Pure."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

LASTS = timedelta(days=30)  # after the meeting
LARGEST_PACKET = 10_000_000  # a third larger in an e-mail, which most mail servers accept
PACKET_WAIT = timedelta(minutes=15)  # then the e-mails are sent without it


_CLOSED = "läses efter inloggning"
_SHOWN_OF_ALL = ("id", "nr", "tid")


@dataclass(frozen=True, slots=True)
class Withheld:
    """The items (their ids) and the annexes (their SHA-256) that are only read after logging in."""

    items: frozenset[int] = frozenset()
    files: frozenset[str] = frozenset()

    def __bool__(self) -> bool:
        return bool(self.items or self.files)


def annexes_in(context: Mapping[str, Any]) -> list[Mapping[str, str]]:
    """Return every annex that a summons names."""
    of_items = (annex for item in context.get("arenden", ()) for annex in item["bilagor"])
    return [*of_items, *context.get("ovriga_bilagor", ())]


def without(context: Mapping[str, Any], withheld: Withheld) -> dict[str, Any]:
    """Return the summons context with withheld items and annexes reduced to their numbers.

    The list of changes names items and annexes, so it is removed too.
    """

    def annexes(named: Iterable[Mapping[str, str]]) -> list[Mapping[str, str]]:
        return [
            {"nr": one["nr"], "text": f"Bilaga {one['nr']}, {_CLOSED}"}
            if one.get("sha256") in withheld.files
            else one
            for one in named
        ]

    def shown(item: Mapping[str, Any]) -> dict[str, Any]:
        if item["id"] in withheld.items:
            emptied = {name: type(value)() for name, value in item.items()}
            kept = {name: item.get(name) for name in _SHOWN_OF_ALL}
            return emptied | kept | {"rubrik": f"Ärendet {_CLOSED}"}
        return {**item, "bilagor": annexes(item["bilagor"])}

    return {
        **context,
        "andringar": [] if withheld else context.get("andringar", []),
        "arenden": [shown(item) for item in context.get("arenden", ())],
        "ovriga_bilagor": annexes(context.get("ovriga_bilagor", ())),
    }
