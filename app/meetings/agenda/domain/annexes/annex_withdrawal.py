"""The status of an annex that has been sent with a summons, and how the summons shows a withdrawn annex. Pure.

An annex that was sent by mistake can be withdrawn, so that only the office can read it. The stored summons never
changes, so the annex's title is hidden each time that the summons is shown.
"""

from collections.abc import Collection, Mapping
from enum import StrEnum
from typing import Any


class AnnexStatus(StrEnum):
    CURRENT = "current"
    REPLACED = "replaced"  # by a newer version of the same document
    REMOVED = "removed"


STATUS_WORDS = {
    AnnexStatus.CURRENT: "på dagordningen",
    AnnexStatus.REPLACED: "utbytt",
    AnnexStatus.REMOVED: "borttagen",
}


def hide_withdrawn_titles(context: Mapping[str, Any], numbers: Collection[int]) -> dict[str, Any]:
    """Return a summons's template context with "återkallad" instead of the titles of the annexes with these numbers."""

    def hide(annex: Mapping[str, str]) -> Mapping[str, str]:
        if int(annex["nr"]) in numbers:
            return {"nr": annex["nr"], "text": f"Bilaga {annex['nr']}, återkallad"}
        return annex

    # The context has the Swedish field names of the Word template: items, their annexes, and annexes without an item.
    items = [{**item, "bilagor": list(map(hide, item["bilagor"]))} for item in context.get("arenden", ())]
    other_annexes = list(map(hide, context.get("ovriga_bilagor", ())))
    return {**context, "arenden": items, "ovriga_bilagor": other_annexes}
