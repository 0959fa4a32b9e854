"""Format an application's stored answers as the text that its Word form shows (ADR 82). Pure.

``AnswerChange`` and ``NewAnswer`` describe the differences that are found when the form is uploaded again.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, NamedTuple

from app.funding.applications.domain import budget
from app.funding.applications.domain.form import Answers, Field, FieldType
from app.kernel.core.money import format_kronor
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.rich.stored_text import BLOCKS_SUFFIX, read_value
from app.kernel.text.word_diff import TextPiece, diff_words


class PrintedRow(NamedTuple):
    cells: list[str]
    values: Answers


def read_running_text(question: Field, answers: Answers) -> RichText:
    notation = Notation.NONE if question.is_list else Notation.PASTED
    return RichText.from_text(read_value(answers, question.name) or "", notation)


def list_chosen(question: Field, answers: Answers) -> list[str]:
    value = answers.get(question.name)
    if isinstance(value, list):
        return value
    return [value] if value else []


def format_cell(question: Field, answers: Answers) -> str:
    """Format an answer so that it is read back as the same value."""
    value = answers.get(question.name)
    if value is None:
        return ""
    if question.name == "ore":  # an amount is stored in öre and printed in kronor
        return format_kronor(value, unit=False)
    if question.choices or isinstance(value, list):
        labels = question.choices or {}
        return ", ".join(labels.get(key, key) for key in list_chosen(question, answers))
    return str(value)


def list_printed_rows(question: Field, answers: Answers) -> list[PrintedRow]:
    """List the rows of a question that is a table. A cost gets one row for each year or phase."""
    rows = answers.get(question.name) or ()
    if isinstance(rows, Mapping):  # amounts by year
        rows = [{"year": year, "ore": ore} for year, ore in rows.items()]
    elif question.name == "costs":
        rows = [row for cost in rows for row in _flatten_cost(cost, answers.get("periods", []))]
    return [PrintedRow([_format_column(question, column, row) for column in question.fields], row) for row in rows]


def _flatten_cost(cost: Answers, periods: list[str]) -> Iterator[Answers]:
    row = {name: value for name, value in cost.items() if name != "amounts"}
    amounts = cost.get("amounts") or {}
    if not amounts:
        yield row
    yield from (row | {"period": period, "ore": amounts[period]} for period in periods if period in amounts)


def _format_column(question: Field, column: Field, row: Answers) -> str:
    text = format_cell(column, row)
    return budget.format_financier_input(text) if (question.name, column.name) == ("costs", "financier") else text


def describe_answer(question: Field, answers: Answers) -> str:
    """Return a whole answer as text, for comparing on a page."""
    if question.fields:  # a table, whose fields are its columns
        return "\n".join(" · ".join(filter(None, row.cells)) for row in list_printed_rows(question, answers))
    if question.sort is FieldType.TEXT:
        return RichText.from_blocks(read_running_text(question, answers).blocks)
    return format_cell(question, answers)


def pick_values(name: str, answers: Answers) -> dict[str, Any]:
    """Return a question's answer and its companion value, with None for an empty one.

    The companion is the list of periods for the costs, and the formatting for any other answer.
    """
    companion = "periods" if name == "costs" else name + BLOCKS_SUFFIX
    return {key: None if answers.get(key) in ("", [], {}) else answers.get(key) for key in (name, companion)}


class NewAnswer(NamedTuple):
    """The values to save for the question ``name`` on the page ``key``."""

    key: str
    name: str
    values: Mapping[str, Any]
    replaced: str  # a hash of the stored answer that the user was shown beside it
    is_disputed: bool  # it may have been changed in Klubba since the file was fetched

    @property
    def path(self) -> str:
        return f"{self.key}.{self.name}"


@dataclass(frozen=True, slots=True)
class AnswerChange:
    """One answer as it is stored (``before``) and as the file has it (``after``)."""

    answer: NewAnswer
    label: str
    before: str
    after: str

    @property
    def difference(self) -> tuple[tuple[TextPiece, ...], tuple[TextPiece, ...]]:
        return diff_words(self.before, self.after)
