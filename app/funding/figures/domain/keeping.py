"""Serialize a frozen document to JSON, read it back, and compare its figures. Pure."""

import hashlib
import json
from collections.abc import Iterable
from dataclasses import asdict
from datetime import date
from typing import Any

from app.funding.figures.domain import exhibits
from app.kernel.text.rich_text import RichText, has_own_blocks


def written(paper: exhibits.WholeDocument) -> str:
    """Serialize a document to JSON."""
    kept = asdict(paper)
    for chapter in (*kept["chapters"], *kept["annexes"]):
        chapter["parts"] = [
            {"blocks": part.blocks} if has_own_blocks(part) else part for part in chapter["parts"]
        ]
    return json.dumps(kept, ensure_ascii=False, default=date.isoformat)


def read(text: str) -> exhibits.WholeDocument:
    """Rebuild a document from the JSON of :func:`serialize_document`."""
    kept = json.loads(text)
    kept["day"] = date.fromisoformat(kept["day"])
    kept["signers"] = tuple(exhibits.DocumentSigner(**one) for one in kept["signers"])
    kept["cover"] = exhibits.Picture(**kept["cover"]) if kept.get("cover") else None
    kept["members"] = tuple(kept.get("members", ()))
    for name in ("chapters", "annexes"):
        kept[name] = tuple(
            exhibits.Chapter(**one | {"parts": tuple(map(_part, one["parts"]))})
            for one in kept[name]
        )
    return exhibits.WholeDocument(**kept)


def _part(kept: str | dict[str, Any]) -> exhibits.Part:
    if isinstance(kept, str):
        return kept
    if "blocks" in kept:
        return RichText.from_blocks(kept["blocks"])
    if "sha256" in kept:
        return exhibits.Picture(**kept)
    if "text" in kept:
        return exhibits.Caption(**kept)
    if "table" in kept:
        return exhibits.Chart(
            **kept | {"table": _table(kept["table"]), "series": tuple(kept["series"])}
        )
    return _table(kept)


def _table(kept: dict[str, Any]) -> exhibits.Table:
    rows = tuple(map(_row, kept["rows"]))
    return exhibits.Table(**kept | {"columns": tuple(kept["columns"]), "rows": rows})


def _row(kept: dict[str, Any]) -> exhibits.Row:
    cells = tuple(
        exhibits.Cell(**one | {"unit": exhibits.Unit(one["unit"])}) for one in kept["cells"]
    )
    return exhibits.Row(**kept | {"cells": cells, "weight": exhibits.RowWeight(kept["weight"])})


def _figures(table: exhibits.Table) -> str:
    """Serialize a table's numbers only; its text, links and sums may change freely."""
    own = (row for row in table.rows if row.weight is not exhibits.RowWeight.SUM)
    rows = ((row.key, [cell.value for cell in row.cells]) for row in own)
    return json.dumps([table.key, [row for row in rows if any(row[1])]])


def digest(tables: Iterable[exhibits.Table]) -> str:
    """Return the SHA-256 of the numbers in some tables."""
    return hashlib.sha256("".join(map(_figures, tables)).encode()).hexdigest()


def changed(then: Iterable[exhibits.Table], now: Iterable[exhibits.Table]) -> list[str]:
    """List the captions of tables whose numbers differ, or that were added or removed."""
    before, after = ({_figures(one): one.caption for one in tables} for tables in (then, now))
    differing = (
        caption
        for figures, caption in (before | after).items()
        if (figures in before) != (figures in after)
    )
    return list(dict.fromkeys(differing))
