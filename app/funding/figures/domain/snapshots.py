"""Serialize a frozen document to JSON, read it back, and compare its figures. Pure."""

import hashlib
import json
from collections.abc import Iterable
from dataclasses import asdict, replace
from datetime import date
from typing import Any

from app.funding.figures.domain import exhibits
from app.kernel.text.rich.rich_text import RichText, has_own_blocks


def serialize_document(document: exhibits.WholeDocument) -> str:
    """Serialize a document to JSON."""
    fields = asdict(document)
    for chapter in (*fields["chapters"], *fields["annexes"]):
        chapter["parts"] = [{"blocks": part.blocks} if has_own_blocks(part) else part for part in chapter["parts"]]
    return json.dumps(fields, ensure_ascii=False, default=date.isoformat)


def deserialize_document(text: str) -> exhibits.WholeDocument:
    """Rebuild a document from the JSON of :func:`serialize_document`."""
    fields = json.loads(text)
    fields["day"] = date.fromisoformat(fields["day"])
    fields["signers"] = tuple(exhibits.DocumentSigner(**signer) for signer in fields["signers"])
    fields["cover"] = exhibits.Picture(**fields["cover"]) if fields.get("cover") else None
    fields["members"] = tuple(fields.get("members", ()))
    for name in ("chapters", "annexes"):
        fields[name] = tuple(map(_deserialize_chapter, fields[name]))
    return exhibits.WholeDocument(**fields)


def deserialize_tables(text: str) -> tuple[exhibits.Table, ...]:
    """Rebuild the tables of a document's chapters, and skip its annexes."""
    return tuple(exhibits.iter_tables([*map(_deserialize_chapter, json.loads(text)["chapters"])]))


def _deserialize_chapter(stored: dict[str, Any]) -> exhibits.Chapter:
    return exhibits.Chapter(**{**stored, "parts": tuple(map(_deserialize_part, stored["parts"]))})


def _deserialize_part(stored: str | dict[str, Any]) -> exhibits.Part:
    if isinstance(stored, str):
        return stored
    if "blocks" in stored:
        return RichText.from_blocks(stored["blocks"])
    if "sha256" in stored:
        return exhibits.Picture(**stored)
    if "text" in stored:
        return exhibits.Caption(**stored)
    if "table" in stored:
        return exhibits.Chart(
            **{**stored, "table": _deserialize_table(stored["table"]), "series": tuple(stored["series"])}
        )
    return _deserialize_table(stored)


def _deserialize_table(stored: dict[str, Any]) -> exhibits.Table:
    rows = tuple(map(_deserialize_row, stored["rows"]))
    return exhibits.Table(**{**stored, "columns": tuple(stored["columns"]), "rows": rows})


def _deserialize_row(stored: dict[str, Any]) -> exhibits.Row:
    cells = tuple(exhibits.Cell(**cell | {"unit": exhibits.Unit(cell["unit"])}) for cell in stored["cells"])
    return exhibits.Row(**{**stored, "cells": cells, "weight": exhibits.RowWeight(stored["weight"])})


def _serialize_numbers(table: exhibits.Table) -> str:
    """Serialize a table's numbers only; its text, links and sums may change freely."""
    detail_rows = (row for row in table.rows if row.weight is not exhibits.RowWeight.SUM)
    rows = ((row.key, [cell.value for cell in row.cells]) for row in detail_rows)
    return json.dumps([table.key, [row for row in rows if any(row[1])]])


def _sort_rows(table: exhibits.Table) -> exhibits.Table:
    return replace(table, rows=tuple(sorted(table.rows, key=lambda row: row.key)))


def hash_figures(tables: Iterable[exhibits.Table]) -> str:
    """Return the SHA-256 of the tables' numbers, ignoring sum rows and all-zero rows."""
    return hashlib.sha256("".join(map(_serialize_numbers, tables)).encode()).hexdigest()


def list_changed_tables(old_tables: Iterable[exhibits.Table], new_tables: Iterable[exhibits.Table]) -> list[str]:
    """List the captions of tables whose numbers differ, or that were added or removed.

    The order of rows does not count, since a new name moves a row.
    """
    before, after = (
        {_serialize_numbers(_sort_rows(table)): table.caption for table in tables}
        for tables in (old_tables, new_tables)
    )
    differing = (caption for figures, caption in (before | after).items() if (figures in before) != (figures in after))
    return list(dict.fromkeys(differing))
