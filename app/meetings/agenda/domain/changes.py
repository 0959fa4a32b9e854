"""Describe in Swedish what a revised summons changes (rule SUM). Pure, on frozen contexts."""

from collections.abc import Iterable, Mapping, Sequence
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
    ("detaljer", "Detaljerna om sammanträdet är ändrade."),
    ("lank", "Länken till det digitala mötet är ändrad."),
)
COLUMNS = ("ledamoter", "ersattare", "ovriga", "for_kannedom")  # the lists of convened people
_CALLED = ("sammankallande", *COLUMNS)


def mark_changes(old: Context, new: Context) -> dict[int, str]:
    """Return "Nytt" or "Ändrat" by item id, for the items that differ from the earlier summons."""
    earlier = _by_id(old)
    marks: dict[int, str] = {}
    for item_id, item in _by_id(new).items():
        if item_id not in earlier:
            marks[item_id] = "Nytt"
        elif _changed_parts(earlier[item_id], item):
            marks[item_id] = "Ändrat"
    return marks


def change_sentences(old: Context, new: Context) -> list[str]:
    """Return one Swedish sentence for each change since the earlier summons."""
    return [
        *_time_sentences(old.get("tid", {}), new.get("tid", {})),
        *_item_sentences(old, new),
        *_called_sentences(old, new),
        *_paper_sentences(old, new),
    ]


def only_called_changed(old: Context, new: Context) -> bool:
    """Return whether the summonses differ only in who is convened."""
    alike = old.get("sammankallande") == new.get("sammankallande")
    return alike and change_sentences(old, new) == list(_called_sentences(old, new))


def _by_id(context: Context) -> dict[int, Mapping[str, Any]]:
    return {int(item["id"]): item for item in context.get("arenden", ())}


def _changed_parts(old: Mapping[str, Any], new: Mapping[str, Any]) -> list[str]:
    return [word for name, word in _ITEM_PARTS if not _same(old.get(name), new.get(name))]


def _same(old: Any, new: Any) -> bool:
    """Compare two parts of an item, ignoring annex fields that only one of them has."""
    if not (old and new and isinstance(old[0], Mapping) and "nr" in old[0]):
        return (old or "") == (new or "")
    return len(old) == len(new) and all(
        before[key] == after[key]
        for before, after in zip(old, new, strict=True)
        for key in before.keys() & after.keys()
    )


def _time_sentences(old: Mapping[str, str], new: Mapping[str, str]) -> Iterable[str]:
    for name, sentence in _TIME_PARTS:
        if old.get(name, "") != new.get(name, ""):
            yield sentence.format(old=old.get(name) or "—", new=new.get(name) or "—")


def _item_sentences(old: Context, new: Context) -> Iterable[str]:
    earlier, later = _by_id(old), _by_id(new)
    for item_id, item in later.items():
        title = f"Ärende {item['nr']}, {item['rubrik']}"
        if item_id not in earlier:
            yield f"{title}, är nytt."
        elif parts := _changed_parts(earlier[item_id], item):
            yield f"{title}: {join_words(parts)} {_are(parts)}."
    for item_id, item in earlier.items():
        if item_id not in later:
            yield f"Ärendet {item['rubrik']} har utgått."
    kept = [i for i in later if i in earlier]
    if kept != [i for i in earlier if i in later]:
        yield "Ärendena tas upp i en annan ordning."


def _are(parts: Sequence[str]) -> str:
    if parts[1:] or parts[0] in {"bilagorna", "punkterna"}:
        return "är ändrade"
    return "är ändrat" if parts[0].endswith(("et", "beslut")) else "är ändrad"


def _called_sentences(old: Context, new: Context) -> Iterable[str]:
    if any(old.get(name) != new.get(name) for name in _CALLED):
        yield "Uppgifterna om vilka som är sammankallade är ändrade."


def _paper_sentences(old: Context, new: Context) -> Iterable[str]:
    papers = "ovriga_bilagor"
    if papers in old and papers in new and old[papers] != new[papers]:
        yield "Bilagorna utan ärende är ändrade."


def since_read(read: Context, now: Context) -> Context:
    """Mark the items that changed since the summons that the user last read (rule SUM)."""
    marks = mark_changes(read, now)
    items = [
        {**item, "andrad": f"{mark} sedan du läste" if (mark := marks.get(item["id"])) else ""}
        for item in now.get("arenden", ())
    ]
    return {**now, "arenden": items}
