"""What has become of an annex since it was shared, and how a summons shows a withdrawn one. Pure."""

from collections.abc import Collection, Iterable, Mapping
from enum import StrEnum
from typing import Any


class Standing(StrEnum):
    CURRENT = "current"
    REPLACED = "replaced"  # by a newer version of the same document
    REMOVED = "removed"


STANDING_WORDS = {Standing.CURRENT: "på dagordningen", Standing.REPLACED: "utbytt", Standing.REMOVED: "borttagen"}


def hide_withdrawn_titles(context: Mapping[str, Any], numbers: Collection[int]) -> dict[str, Any]:
    """Return a summons's context in which the annexes with these numbers are only named as withdrawn."""

    def hide(annexes: Iterable[Mapping[str, str]]) -> list[Mapping[str, str]]:
        return [
            {"nr": annex["nr"], "text": f"Bilaga {annex['nr']}, återkallad"} if int(annex["nr"]) in numbers else annex
            for annex in annexes
        ]

    return {
        **context,
        "arenden": [{**item, "bilagor": hide(item["bilagor"])} for item in context.get("arenden", ())],
        "ovriga_bilagor": hide(context.get("ovriga_bilagor", ())),
    }
