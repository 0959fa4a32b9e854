"""Describe in Swedish what a revised summons changes (rule SUM). Pure, on frozen contexts."""

from collections.abc import Container, Iterable, Mapping, Sequence
from typing import Any

from app.kernel.text.swedish import join_words

Context = Mapping[str, Any]

_ITEM_PARTS = (
    ("rubrik", "rubriken"),
    ("dnr", "diarienumret"),
    ("tid", "tiden"),
    ("val", "vad som väljs"),
    ("foredragande", "föredraganden"),
    ("bakgrund", "bakgrunden"),
    ("punkter", "punkterna"),
    ("att", "förslaget till beslut"),
    ("bilagor", "bilagorna"),
)
_TIME_PARTS = (
    ("dag", "Sammanträdet är flyttat till {new} (tidigare {old})."),
    ("klockslag", "Ny tid: {new} (tidigare {old})."),
    ("plats", "Ny plats: {new} (tidigare {old})."),
    ("detaljer", "Upplysningarna om sammanträdet är ändrade."),
    ("lank", "Länken till det digitala mötet är ändrad."),
)
COLUMNS = ("ledamoter", "ersattare", "ovriga", "for_kannedom")  # the lists of convened people
_CONVENED_KEYS = ("sammankallande", *COLUMNS)


def mark_changes(old: Context, new: Context) -> dict[int, str]:
    """Return "Nytt" or "Ändrat" by item id, for the items that differ from the earlier summons."""
    old_items = _map_items_by_id(old)
    marks: dict[int, str] = {}
    for item_id, item in _map_items_by_id(new).items():
        if item_id not in old_items:
            marks[item_id] = "Nytt"
        elif _list_changed_parts(old_items[item_id], item):
            marks[item_id] = "Ändrat"
    return marks


def describe_changes(
    old: Context, new: Context, reasons: Mapping[str, str] | None = None, *, is_old_secret: bool = False
) -> list[str]:
    """Return one Swedish sentence for each change since the earlier summons. A secret one is not quoted (rule O3).

    ``reasons`` says, by case number, why an item is gone.
    """
    sentences = [
        *_describe_time_changes(old.get("tid", {}), new.get("tid", {})),
        *_describe_item_changes(old, new, reasons or {}, is_old_secret=is_old_secret),
        *_describe_convened_changes(old, new),
    ]
    key = "ovriga_bilagor"  # the annexes that belong to no item
    if key in old and key in new and old[key] != new[key]:
        sentences.append("Bilagorna utan ärende är ändrade.")
    return sentences


def only_convened_changed(old: Context, new: Context) -> bool:
    """Return whether the summonses differ only in who is convened."""
    same_convener = old.get("sammankallande") == new.get("sammankallande")
    # The new one may also take back something that was told between the two.
    sentences = {*describe_changes(old, new), *new.get("andringar", ())}
    return same_convener and sentences == set(_describe_convened_changes(old, new))


def forget_checksums(context: Context, checksums: Container[str]) -> Context:
    """Return a summons that compares as it will once the items' annexes with these checksums are made anew."""

    def forget(annex: Mapping[str, str]) -> Mapping[str, str]:
        return {**annex, "sha256": ""} if annex["sha256"] in checksums else annex

    return {**context, "arenden": [{**item, "bilagor": [*map(forget, item["bilagor"])]} for item in context["arenden"]]}


def has_removed_items(old: Context, new: Context) -> bool:
    return bool(_map_items_by_id(old).keys() - _map_items_by_id(new).keys())


def _map_items_by_id(context: Context) -> dict[int, Mapping[str, Any]]:
    return {int(item["id"]): item for item in context.get("arenden", ())}


def _list_changed_parts(old: Mapping[str, Any], new: Mapping[str, Any]) -> list[str]:
    return [word for name, word in _ITEM_PARTS if not _is_same_part(old.get(name), new.get(name))]


def _is_same_part(old: Any, new: Any) -> bool:
    """Compare two parts of an item, ignoring annex fields that only one of them has."""
    if not (old and new and isinstance(old[0], Mapping) and "nr" in old[0]):
        return (old or "") == (new or "")
    return len(old) == len(new) and all(
        before[key] == after[key]
        for before, after in zip(old, new, strict=True)
        for key in before.keys() & after.keys()
    )


def _describe_time_changes(old: Mapping[str, str], new: Mapping[str, str]) -> Iterable[str]:
    """Yield a sentence for each change of day, time, place, details or meeting link."""
    for name, sentence in _TIME_PARTS:
        if old.get(name, "") != new.get(name, ""):
            yield sentence.format(old=old.get(name) or "—", new=new.get(name) or "—")


def _describe_item_changes(
    old: Context, new: Context, reasons: Mapping[str, str], *, is_old_secret: bool
) -> Iterable[str]:
    """Yield a sentence for each new, changed or removed item, and one for a new order."""
    old_items, new_items = _map_items_by_id(old), _map_items_by_id(new)
    for item_id, item in new_items.items():
        title = f"Ärende {item['nr']}, {item['rubrik']}"
        if item_id not in old_items:
            yield f"{title}, är nytt."
        elif parts := _list_changed_parts(old_items[item_id], item):
            yield f"{title}: {join_words(parts)} {_inflect_changed(parts)}."
    for item_id, item in old_items.items():
        if item_id not in new_items and (is_old_secret or item.get("sekretess")):
            yield f"Ärende {item['nr']} i den förra kallelsen har utgått."
        elif item_id not in new_items:
            yield f"Ärendet {item['rubrik']} har utgått. {reasons.get(item.get('dnr', ''), '')}".strip()
    common_ids = [i for i in new_items if i in old_items]
    if common_ids != [i for i in old_items if i in new_items]:
        yield "Ärendena tas upp i en annan ordning."


def _inflect_changed(parts: Sequence[str]) -> str:
    """Return "är ändrad", inflected to agree with the names of the changed parts."""
    if parts[1:] or parts[0] in {"bilagorna", "punkterna"}:
        return "är ändrade"
    return "är ändrat" if parts[0].endswith(("et", "beslut")) else "är ändrad"


def _describe_convened_changes(old: Context, new: Context) -> Iterable[str]:
    if any(old.get(name) != new.get(name) for name in _CONVENED_KEYS):
        yield "Listan över kallade är ändrad."


def mark_items(context: Context, marks: Mapping[int, str]) -> dict[str, Any]:
    """Return a summons with these sentences, by item id, under the items' headings."""
    items = [
        {**item, "andrad": marks[item["id"]]} if item["id"] in marks else item for item in context.get("arenden", ())
    ]
    return {**context, "arenden": items}


def mark_changes_since_read(last_read: Context, current: Context) -> Context:
    """Mark the items that changed since the summons that the user last read (rule SUM)."""
    marks = mark_changes(last_read, current)
    items = [
        {**item, "andrad": f"{mark} sedan du läste" if (mark := marks.get(item["id"])) else ""}
        for item in current.get("arenden", ())
    ]
    return {**current, "arenden": items}
