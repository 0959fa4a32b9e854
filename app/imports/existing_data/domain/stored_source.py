"""A source as JSON, so that a draft can be read again with another mapping. Pure."""

from collections.abc import Mapping
from datetime import date
from typing import Any

from app.imports.existing_data.domain.source import (
    Source,
    SourceCell,
    SourceFormat,
    SourceLine,
    SourceParagraph,
    SourceTable,
)

_Block = SourceParagraph | SourceTable


def dump_source(source: Source) -> dict[str, Any]:
    """Serialize the parts of a source that the list readers use."""
    return {
        "name": source.name,
        "form": source.form.value,
        "blocks": list(map(_dump_block, source.blocks)),
        "separated": source.separated and _dump_block(source.separated),
        "raw": source.raw,
        "remarks": list(source.remarks),
        "unread": list(source.unread),
    }


def load_source(data: Mapping[str, Any]) -> Source:
    """Rebuild a source from the output of ``dump_source``."""
    return Source(
        data["name"],
        SourceFormat(data["form"]),
        tuple(SourceParagraph(*b) if isinstance(b, list) else _load_table(b) for b in data["blocks"]),
        separated=data["separated"] and _load_table(data["separated"]),
        raw=data["raw"],
        remarks=tuple(data["remarks"]),
        unread=tuple(data["unread"]),
    )


def _dump_block(block: _Block) -> Any:
    if isinstance(block, SourceParagraph):
        return [block.text, block.label, block.bold, block.heading, block.page, block.wrapped]
    lines = [[line.number, *map(_dump_cell, line.cells)] for line in block.lines]
    return {"name": block.name, "hidden": block.hidden, "lines": lines}


def _dump_cell(cell: SourceCell) -> list[Any]:
    value = f"{cell.value:%Y-%m-%d}" if isinstance(cell.value, date) else None
    value_or_number = cell.value if isinstance(cell.value, float) else value
    return [cell.text, value_or_number, cell.bold, cell.struck, cell.hidden, cell.implied_unit]


def _load_table(data: Mapping[str, Any]) -> SourceTable:
    def load_cell(text: str, value: str | float | None, *marks: Any) -> SourceCell:
        return SourceCell(text, date.fromisoformat(value) if isinstance(value, str) else value, *marks)

    lines = (SourceLine(number, tuple(load_cell(*c) for c in cells)) for number, *cells in data["lines"])
    return SourceTable(tuple(lines), data["name"], data["hidden"])
