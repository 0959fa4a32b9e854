"""Distinguish total rows from item rows in a list of initiatives by adding up. Pure."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from enum import Enum, auto

from app.imports.existing_data.domain import grant_facts, times
from app.imports.existing_data.domain.headers import TableHeader
from app.imports.existing_data.domain.source import SourceLine

EMPTY_AMOUNT_PATTERN = re.compile(r"[-\s]*(?:0(?:,0+)?)?\s*(?:t?kr)?")
_SUM_WORD = re.compile(r"(?i)\b(?:(?:del|total)?summa|totalt?|s:a|sammanlagt)\b")
# Such a row is left for the user to decide on
_PART = re.compile(r"(?i)\W*(?:varav|därav)\b")
_DATED_COLUMNS = ("starts_on", "ends_on", "period", "decided_on", "paragraph", "case")


class RowRole(Enum):
    """What a row with amounts is."""

    ITEM = auto()
    SUM = auto()
    FALSE_SUM = auto()  # called a sum, or nothing at all, but the rows do not add up to it
    POSSIBLE_SUM = auto()  # adds up, but looks like an item
    BARE = auto()  # only a name and amounts, where other rows say more


class RowClassifier:
    """Classifies a table's rows. A label alone never makes a sum; it only confirms one."""

    def __init__(self, head: TableHeader, amount_columns: Sequence[int]) -> None:
        self.head = head
        self.amounts = [_read_amounts(line, amount_columns) for line in head.below]
        self.has_facts = any(map(self._has_facts, head.below))
        self.items = [
            index
            for index, line in enumerate(head.below)
            if (self._has_facts(line) and (self._is_dated(line) or not self._is_labelled_as_sum(line)))
            or not (self._is_labelled_as_sum(line) or (self.has_facts and head.text(line, "name")))
        ]

    def classify(self, index: int) -> RowRole:
        """Classify the data row at an index as an item, a sum or something doubtful."""
        line = self.head.below[index]
        is_labelled = self._is_labelled_as_sum(line)
        if _PART.match(self.head.text(line, "name")):
            return RowRole.BARE
        if self._has_facts(line):
            is_sum = is_labelled and not self._is_dated(line) and self._count_terms(index) > 1
            return RowRole.SUM if is_sum else RowRole.ITEM
        terms = self._count_terms(index)
        if is_labelled:
            return RowRole.SUM if terms else RowRole.FALSE_SUM
        if self.has_facts and self.head.text(line, "name"):
            return RowRole.SUM if terms > 1 else RowRole.BARE
        is_possible = terms > 1 and not self.head.text(line, "year")
        return RowRole.POSSIBLE_SUM if is_possible else RowRole.ITEM

    def _is_dated(self, line: SourceLine) -> bool:
        """Say whether a row has a digit in a date, period, § or case number column."""
        return any(re.search(r"\d", self.head.text(line, name)) for name in _DATED_COLUMNS)

    def _has_facts(self, line: SourceLine) -> bool:
        """Say whether a row is dated, or has both a name and a separate owner."""
        name, owner = self.head.text(line, "name"), self.head.text(line, "owner")
        return self._is_dated(line) or bool(name and owner and owner not in name)

    def _is_labelled_as_sum(self, line: SourceLine) -> bool:
        """Say whether a row has a word such as "summa", or no label at all."""
        has_words = re.search(r"[^\W\d]{4}", line.text) or self.head.text(line, "name")
        return bool(_SUM_WORD.search(line.text)) or not (has_words or self.head.text(line, "year"))

    def _count_terms(self, index: int) -> int:
        """Return how many items next to a row, or of its year, add up to it; 0 when none do."""
        year = times.find_year(self.head.below[index].text)
        runs = (
            (n for n in reversed(self.items) if n < index),
            (n for n in self.items if n > index),
            (n for n in self.items if n != index and self.head.text(self.head.below[n], "year") == str(year)),
        )
        return max(self._count_rows_to_reach(self.amounts[index], run) for run in runs)

    def _count_rows_to_reach(self, target: Counter[int], run: Iterable[int]) -> int:
        """Count the first rows of a run that add up to the target; 0 if none do."""
        total: Counter[int] = Counter()
        for count, index in enumerate(run if target else (), start=1):
            total.update(self.amounts[index])
            if all(total[column] == amount for column, amount in target.items()):
                return count
            if any(total[column] > amount > 0 for column, amount in target.items()):
                break
        return 0


def _read_amounts(line: SourceLine, columns: Sequence[int]) -> Counter[int]:
    texts = {n: times.normalize_text(line.at(n).text) for n in columns}
    amounts = {
        n: grant_facts.parse_amount(text) for n, text in texts.items() if not EMPTY_AMOUNT_PATTERN.fullmatch(text)
    }
    return Counter({n: amount for n, amount in amounts.items() if isinstance(amount, int)})
