"""An import's states, from draft to saved or undone, and its draft rows. Pure."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from app.imports.existing_data.domain.rows import Field, Group, ImportRow, Type, format_row_fields, validate_row
from app.kernel.text.cleaning import clean_text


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
MAX_FILES = 300
MAX_SYNCHRONOUS_ROWS = 400  # Rows saved within the request; larger imports go to the worker
DRAFT_DAYS = 14
_ROWS_PER_PAGE = 150  # rows, children counted


def serialize_row(groups: Mapping[str, Group], row: ImportRow) -> dict[str, Any]:
    """Serialize a validated row for a draft, with every value as text."""
    return {
        "group": row.group,
        "values": format_row_fields(groups[row.group], row),
        "read": row.read,
        "where": row.where,
        "doubts": dict(row.doubts),
        "left_out": row.left_out,
        "extra": dict(row.extra),
        "children": [serialize_row(groups, child) for child in row.children],
    }


def _load_raw_row(stored_row: Mapping[str, Any]) -> ImportRow:
    row_fields = {name: value for name, value in stored_row.items() if name not in {"refused", "children"}}
    return ImportRow(**row_fields, children=tuple(map(_load_raw_row, stored_row["children"])))


def deserialize_row(groups: Mapping[str, Group], stored_row: Mapping[str, Any]) -> ImportRow:
    """Load and validate a draft's row, adding the errors from the last attempt to save it."""
    row = validate_row(groups, _load_raw_row(stored_row))
    return replace(row, faults={**row.faults, **stored_row.get("refused", {})})


@dataclass(frozen=True, slots=True)
class RowCorrection:
    """A row's field values as submitted from the review page."""

    values: Mapping[str, str]
    left_out: bool | None  # None: as the page showed it
    # Unedited fields, which keep a colleague's later corrections
    untouched: frozenset[str] = frozenset()


def apply_corrections(
    groups: Mapping[str, Group], stored_row: Mapping[str, Any], place: str, corrections: Mapping[str, RowCorrection]
) -> dict[str, Any]:
    """Apply corrections to a draft's row, clearing the doubts about changed fields."""

    def correct_row(row: ImportRow, row_place: str) -> ImportRow:
        if row_place not in corrections:
            return row
        row = replace(row, values=format_row_fields(groups[row.group], row))  # An older draft may lack a field
        unticked = {f.name: "" for f in groups[row.group].fields if f.type is Type.YES}
        entered = {name: clean_text(text) for name, text in corrections[row_place].values.items() if name in row.values}
        submitted = {k: text for k, text in (unticked | entered).items() if k not in corrections[row_place].untouched}
        changed = {name for name, text in submitted.items() if text != row.values[name]}
        doubts = {name: text for name, text in row.doubts.items() if name not in changed}
        left_out = row.left_out if (ticked := corrections[row_place].left_out) is None else ticked
        return replace(row, values={**row.values, **submitted}, doubts=doubts, left_out=left_out)

    if place not in corrections:
        return dict(stored_row)
    row = _load_raw_row(stored_row)
    children = tuple(correct_row(child, f"{place}-{n}") for n, child in enumerate(row.children))
    return serialize_row(groups, validate_row(groups, replace(correct_row(row, place), children=children)))


def carry_over_corrections(
    before: Sequence[Mapping[str, Any]], edited: Sequence[Mapping[str, Any]], after: Sequence[Mapping[str, Any]]
) -> list[dict[str, Any]]:
    """Return the rows of a new reading with the corrections that were made to the last one."""
    pairs = dict(zip(_list_row_keys(before), zip(before, edited, strict=False), strict=True))
    rows = []
    for identity, row in zip(_list_row_keys(after), after, strict=True):
        old, new = pairs.get(identity, (row, row))
        if new["group"] != old["group"]:  # turned into another sort of row
            rows.append(dict(new))
            continue
        changed_values = {name: text for name, text in new["values"].items() if text != old["values"][name]}
        added = new["children"][len(old["children"]) :]
        rows.append(
            {
                **row,
                "values": row["values"] | changed_values,
                "doubts": {name: text for name, text in row["doubts"].items() if name not in changed_values},
                "left_out": (row if new["left_out"] == old["left_out"] else new)["left_out"],
                "children": [*carry_over_corrections(old["children"], new["children"], row["children"]), *added],
            }
        )
    return rows


def list_orphans(
    before: Sequence[Mapping[str, Any]], edited: Sequence[Mapping[str, Any]], after: Sequence[Mapping[str, Any]]
) -> list[tuple[Mapping[str, Any], Mapping[str, Any]]]:
    """List the corrected rows that a new reading lacks, as (original, corrected) pairs."""
    present = set(_list_row_keys(after))
    rows = zip(_list_row_keys(before), before, edited, strict=False)
    return [(old, new) for identity, old, new in rows if identity not in present and old != new]


def _list_row_keys(rows: Sequence[Mapping[str, Any]]) -> Iterator[tuple[object, ...]]:
    """Yield a unique key for each row that does not depend on the column mapping."""
    occurrences: Counter[tuple[object, ...]] = Counter()
    for row in rows:
        identity = row["group"], row["where"] or row["read"] or row["values"].get("ore")
        occurrences[identity] += 1
        yield *identity, occurrences[identity]


def list_shared_questions(group: Group, row: ImportRow) -> set[str]:
    """Return the row's flagged fields that usually have the same value in all rows.

    A row may name more such fields in ``extra["shared"]``. Its answers then stay within the rows
    that have the same ``extra["list"]``.
    """
    flagged_fields = row.doubts.keys() | row.faults.keys() if not row.left_out else set()
    shared = {field.name for field in group.fields if field.shared}
    return shared.union(row.extra.get("shared", ())) & flagged_fields


def fill_shared_answers(
    groups: Mapping[str, Group], rows: Sequence[Mapping[str, Any]], answered_row: Mapping[str, Any]
) -> list[dict[str, Any]]:
    """Copy one row's answers to the draft rows that have the same open questions."""
    filled_rows = []
    for stored_row in rows:
        names = list_shared_questions(groups[stored_row["group"]], deserialize_row(groups, stored_row))
        if stored_row["extra"].get("list") != answered_row["extra"].get("list"):
            names = set()
        answers = {name: text for name in names if (text := answered_row["values"].get(name))}
        doubts = {name: text for name, text in stored_row["doubts"].items() if name not in answers}
        filled_rows.append({**stored_row, "values": stored_row["values"] | answers, "doubts": doubts})
    return filled_rows


def will_be_saved(groups: Mapping[str, Group], row: ImportRow) -> bool:
    """Say whether a row belongs to a saved group and is not left out."""
    return groups[row.group].saved and not row.left_out


def list_faults(groups: Mapping[str, Group], row: ImportRow) -> Iterator[tuple[int | None, str, str]]:
    """Yield the errors that block saving a row: (child index or None, field, message)."""
    if will_be_saved(groups, row):
        for child_index, checked_row in ((None, row), *enumerate(row.children)):
            if will_be_saved(groups, checked_row):
                yield from ((child_index, name, message) for name, message in checked_row.faults.items())


def format_row_title(group: Group, row: ImportRow) -> str:
    texts_by_field = format_row_fields(group, row)
    fields = {field.name: field for field in group.fields}
    title_text = "".join(
        _format_title_part(fields[name], texts_by_field[name]) for name in group.title if texts_by_field[name]
    )
    title_text = title_text and f"{group.title_prefix} {title_text}"
    return " ".join(title_text.split())[:120] or row.where or group.label


def _format_title_part(field: Field, text: str) -> str:
    return f"{':' if field.type is Type.MONEY else ''} {field.choices.get(text, text)}"


def assign_page_numbers(sizes: Sequence[int]) -> list[int]:
    """Return each row's page number, from 1; a row stays with its children."""
    numbers, page, room = [], 1, _ROWS_PER_PAGE
    for size in sizes:
        if size > room < _ROWS_PER_PAGE:
            page, room = page + 1, _ROWS_PER_PAGE
        room -= size
        numbers.append(page)
    return numbers


def needs_review(row: ImportRow) -> bool:
    """Say whether a row has errors or doubts and is not left out."""
    return bool(row.faults or row.doubts) and not row.left_out


def choose_row_tag(group: Group, row: ImportRow, *, exists: bool, is_unsure: bool) -> tuple[str, str] | None:
    """Return the style and label of a row's state tag, or None if there is nothing to say."""
    if not group.saved or row.left_out:
        return "skipped", "Tas inte med"
    if row.faults:
        return "late", "Måste rättas"
    if exists:
        return "done", "Finns redan"
    return ("warning", "Osäkert") if is_unsure else None


def choose_minutes_tag(row: ImportRow) -> tuple[str, str]:
    """Return the style and label of a file of minutes, which must be confirmed."""
    if row.left_out:
        return "skipped", "Tas inte med"
    if row.faults:
        return "late", "Måste rättas"
    return ("done", "Bekräftat") if row["confirmed"] else ("draft", "Inte bekräftat")


def describe_outcome(saved_count: int, existing_count: int) -> str:
    """Describe in Swedish how many rows were new and how many already existed."""
    new_text = {0: "Inget nytt", 1: "1 ny"}.get(saved_count, f"{saved_count} nya")
    return f"{new_text}, {existing_count} fanns redan." if existing_count else f"{new_text}."


def format_totals(totals: Mapping[int, int]) -> str:
    """Format yearly totals as "year:öre" pairs, the confirmation checkbox's value."""
    return " ".join(f"{year}:{ore}" for year, ore in totals.items())
