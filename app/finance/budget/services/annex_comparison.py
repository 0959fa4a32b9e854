"""An adopted budget's rows against the table in its annex, for the audit of decisions. Read-only."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from sqlalchemy.orm import Session

from app.finance.budget import queries
from app.finance.budget.domain.plan import BudgetItem
from app.finance.budget.models import Budget
from app.funding.figures.domain.secrecy import UNNAMED
from app.kernel.text.swedish import join_words


class _Row(NamedTuple):
    label: str
    kronor: tuple[int, ...]


def compare_with_annexes(session: Session, budget: Budget, annexes: Sequence[Mapping[str, Any]]) -> str:
    """Name the rows that differ from the last annex with the budget's table, or return ""."""
    heading = f"Budget {budget.year} med plan för två år"
    tables = [table for annex in annexes for table in _find_tables(annex, heading)]
    lines = queries.load_plan(session, budget).lines
    adopted = []
    for row in budget.lines:
        label = _tidy(BudgetItem(row.line, row.name).label(lines))
        adopted.append(_Row(label, (row.ore // 100, row.next_ore // 100, row.last_ore // 100)))
    names = {_tidy(row.name) for row in budget.lines}
    differences = [_list_differing(adopted, _read_rows(table), names) for table in tables]
    if not differences or not all(differences):
        return ""
    return f"Den fastställda budgeten skiljer sig från paragrafens bilaga i fråga om {join_words(differences[-1])}."


def _list_differing(adopted: list[_Row], printed: list[_Row], names: set[str]) -> list[str]:
    """List the labels of rows that only one side has.

    A label may differ where a line has been renamed since, or where the annex hides a secret name.
    """
    ours, theirs = (Counter(row for row in rows if any(row.kronor)) for rows in (adopted, printed))
    unprinted, labels = [], {row.label for row in adopted}
    left = list((theirs - ours).elements())
    for row in (ours - theirs).elements():
        relabelled = (
            other
            for other in left
            if other.kronor == row.kronor
            and other.label not in labels
            and (row.label not in names or UNNAMED in other.label)
        )
        if same := next(relabelled, None):
            left.remove(same)
        else:
            unprinted.append(row)
    return list(dict.fromkeys(f"”{row.label}”" for row in (*unprinted, *left)))


def _find_tables(data: object, heading: str) -> Iterator[Mapping[str, Any]]:
    if isinstance(data, Mapping):
        if str(data.get("namn", "")).startswith(heading) and "rader" in data:
            yield data
        data = list(data.values())
    for part in data if isinstance(data, list) else ():
        yield from _find_tables(part, heading)


def _read_rows(table: Mapping[str, Any]) -> list[_Row]:
    """Read the rows that are neither headings nor sums; signs only say how a row is summed."""
    return [
        _Row(_tidy(row["celler"][0]), tuple(int(re.sub(r"\D", "", cell) or 0) for cell in row["celler"][1:]))
        for row in table["rader"]
        if not (row.get("summa") or row.get("rubrikrad"))
    ]


def _tidy(label: str) -> str:
    return " ".join(label.split())
