"""An import's states, from draft to saved or undone, and its draft rows. Pure."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from app.kernel.text.cleaning import clean_text
from app.site.imports.domain.rows import Field, Group, ImportRow, Type, settled, texts


class MoveState(StrEnum):
    """How far an import has come."""

    DRAFT = "draft"
    SAVING = "saving"  # by the worker
    SAVED = "saved"
    TAKEN_BACK = "taken_back"


STATE_WORDS = {
    MoveState.DRAFT: ("draft", "Inte sparad"),
    MoveState.SAVING: ("current", "Sparas"),
    MoveState.SAVED: ("done", "Sparad"),
    MoveState.TAKEN_BACK: ("skipped", "Ångrad"),
}
MOST_FILES = 300
AT_ONCE = 400  # rows that are saved while somebody waits; more are left to the worker
DRAFT_DAYS = 14
_ON_A_PAGE = 150  # rows, children counted


def stored(groups: Mapping[str, Group], row: ImportRow) -> dict[str, Any]:
    """Serialize a validated row for a draft, with every value as text."""
    return {
        "group": row.group,
        "values": texts(groups[row.group], row),
        "read": row.read,
        "where": row.where,
        "doubts": dict(row.doubts),
        "left_out": row.left_out,
        "extra": dict(row.extra),
        "children": [stored(groups, child) for child in row.children],
    }


def _unsettled(data: Mapping[str, Any]) -> ImportRow:
    own = {name: value for name, value in data.items() if name not in {"refused", "children"}}
    return ImportRow(**own, children=tuple(map(_unsettled, data["children"])))


def restored(groups: Mapping[str, Group], data: Mapping[str, Any]) -> ImportRow:
    """Load and validate a draft's row, adding the errors from the last attempt to save it."""
    row = settled(groups, _unsettled(data))
    return replace(row, faults={**row.faults, **data.get("refused", {})})


@dataclass(frozen=True, slots=True)
class RowCorrection:
    """A row's field values as submitted from the review page."""

    values: Mapping[str, str]
    left_out: bool | None  # None: as the page showed it
    untouched: frozenset[str] = frozenset()  # which keep what a colleague has corrected since


def corrected(
    groups: Mapping[str, Group],
    data: Mapping[str, Any],
    place: str,
    given: Mapping[str, RowCorrection],
) -> dict[str, Any]:
    """Apply corrections to a draft's row, clearing the doubts about changed fields."""

    def one(row: ImportRow, at: str) -> ImportRow:
        if at not in given:
            return row
        unticked = {f.name: "" for f in groups[row.group].fields if f.type is Type.YES}
        typed = {
            name: clean_text(text) for name, text in given[at].values.items() if name in row.values
        }
        sent = {k: text for k, text in (unticked | typed).items() if k not in given[at].untouched}
        changed = {name for name, text in sent.items() if text != row.values[name]}
        doubts = {name: text for name, text in row.doubts.items() if name not in changed}
        left_out = row.left_out if (ticked := given[at].left_out) is None else ticked
        return replace(row, values={**row.values, **sent}, doubts=doubts, left_out=left_out)

    if place not in given:
        return dict(data)
    row = _unsettled(data)
    children = tuple(one(child, f"{place}-{n}") for n, child in enumerate(row.children))
    return stored(groups, settled(groups, replace(one(row, place), children=children)))


def carry_over(
    before: Sequence[Mapping[str, Any]],
    edited: Sequence[Mapping[str, Any]],
    after: Sequence[Mapping[str, Any]],
) -> list[dict[str, Any]]:
    """Return the rows of a new reading with the corrections that were made to the last one."""
    pairs = dict(zip(_identify(before), zip(before, edited, strict=False), strict=True))
    rows = []
    for identity, row in zip(_identify(after), after, strict=True):
        old, new = pairs.get(identity, (row, row))
        if new["group"] != old["group"]:  # turned into another sort of row
            rows.append(dict(new))
            continue
        typed = {name: text for name, text in new["values"].items() if text != old["values"][name]}
        added = new["children"][len(old["children"]) :]
        rows.append(
            {
                **row,
                "values": row["values"] | typed,
                "doubts": {name: text for name, text in row["doubts"].items() if name not in typed},
                "left_out": (row if new["left_out"] == old["left_out"] else new)["left_out"],
                "children": [
                    *carry_over(old["children"], new["children"], row["children"]),
                    *added,
                ],
            }
        )
    return rows


def list_orphans(
    before: Sequence[Mapping[str, Any]],
    edited: Sequence[Mapping[str, Any]],
    after: Sequence[Mapping[str, Any]],
) -> list[tuple[Mapping[str, Any], Mapping[str, Any]]]:
    """Return, as read and as corrected, the corrected rows that a new reading lacks."""
    present = set(_identify(after))
    rows = zip(_identify(before), before, edited, strict=False)
    return [(old, new) for identity, old, new in rows if identity not in present and old != new]


def _identify(rows: Sequence[Mapping[str, Any]]) -> Iterator[tuple[object, ...]]:
    """Yield a unique key for each row that does not depend on the column mapping."""
    seen: Counter[tuple[object, ...]] = Counter()
    for row in rows:
        identity = row["group"], row["where"] or row["read"] or row["values"].get("ore")
        seen[identity] += 1
        yield *identity, seen[identity]


def asked_of_all(group: Group, row: ImportRow) -> set[str]:
    """Return the row's flagged fields that usually have the same value in all rows.

    A row may name more such fields in ``extra["shared"]``. Its answers then stay within the rows
    that have the same ``extra["list"]``.
    """
    asked = row.doubts.keys() | row.faults.keys() if not row.left_out else set()
    shared = {one.name for one in group.fields if one.shared}
    return shared.union(row.extra.get("shared", ())) & asked


def filled_in(
    groups: Mapping[str, Group], rows: Sequence[Mapping[str, Any]], model: Mapping[str, Any]
) -> list[dict[str, Any]]:
    """Copy one row's answers to the draft rows that have the same open questions."""
    found = []
    for data in rows:
        names = asked_of_all(groups[data["group"]], restored(groups, data))
        if data["extra"].get("list") != model["extra"].get("list"):
            names = set()
        answers = {name: text for name in names if (text := model["values"].get(name))}
        doubts = {name: text for name, text in data["doubts"].items() if name not in answers}
        found.append({**data, "values": data["values"] | answers, "doubts": doubts})
    return found


def to_save(groups: Mapping[str, Group], row: ImportRow) -> bool:
    """Say whether a row is meant to be saved."""
    return groups[row.group].saved and not row.left_out


def faults(groups: Mapping[str, Group], row: ImportRow) -> Iterator[tuple[int | None, str, str]]:
    """Yield the errors that block saving a row: (child index or None, field, message)."""
    if to_save(groups, row):
        for child, one in ((None, row), *enumerate(row.children)):
            if to_save(groups, one):
                yield from ((child, name, sentence) for name, sentence in one.faults.items())


def title(group: Group, row: ImportRow) -> str:
    shown = texts(group, row)
    fields = {one.name: one for one in group.fields}
    words = "".join(_in_a_title(fields[name], shown[name]) for name in group.title if shown[name])
    words = words and f"{group.title_prefix} {words}"
    return " ".join(words.split())[:120] or row.where or group.label


def _in_a_title(one: Field, text: str) -> str:
    if one.type is Type.YES:
        return f" ({one.label.lower()})"
    return f"{':' if one.type is Type.MONEY else ''} {one.choices.get(text, text)}"


def page_numbers(sizes: Sequence[int]) -> list[int]:
    """Return each row's page number, from 1; a row stays with its children."""
    numbers, page, room = [], 1, _ON_A_PAGE
    for size in sizes:
        if size > room < _ON_A_PAGE:
            page, room = page + 1, _ON_A_PAGE
        room -= size
        numbers.append(page)
    return numbers


def marked(row: ImportRow) -> bool:
    """Say whether somebody should look at a row before it is saved."""
    return bool(row.faults or row.doubts) and not row.left_out


def outcome(saved: int, known: int) -> str:
    """Describe in Swedish how many rows were new and how many already existed."""
    new = {0: "Inget nytt", 1: "1 ny"}.get(saved, f"{saved} nya")
    return f"{new}, {known} fanns redan." if known else f"{new}."


def format_totals(totals: Mapping[int, int]) -> str:
    """Return totals as the value of the box that confirms them."""
    return " ".join(f"{year}:{ore}" for year, ore in totals.items())
