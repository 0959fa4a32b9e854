"""Counts that are pasted from a spreadsheet: a row for each question. Pure.

What could be read in two ways is refused, since a row or column off would turn results around.
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import NamedTuple

from app.kernel.core.errors import DomainError
from app.kernel.text import parsing, skipped_content
from app.kernel.text.spreadsheets import table_reader
from app.kernel.text.spreadsheets.table_reader import get_cell
from app.reporting.surveys.domain import counts as count_rules
from app.reporting.surveys.domain.survey import AskedQuestion

SHEETS_WORD = "Antal blanketter"
_NUMBERED = re.compile(r"(?:fråga|f)? ?(\d+)\b[.:)]? ?(.*)")
_LETTER = re.compile(r"[^\W\d_]")
_NON_ANSWER_LABELS = {"summa", "totalt", "total", "fråga", "nr", "svar"}  # rows of sums, and of 1 2 3 …
_FORM_COUNT_LABELS = {SHEETS_WORD.casefold(), "blanketter", "antal enkäter"}
_EMPTY_CELLS = {"", "-", "–"}

Cells = list[str]


class PastedCounts(NamedTuple):
    """Parsed counts by question key, with the number of forms if it is stated."""

    counts: dict[str, list[int]]
    unread: list[str]


class _Line(NamedTuple):
    number: int
    cells: Cells
    heading: Cells  # the nearest above it
    first: int = 0  # where its counts begin when it has no heading


def parse_pasted_counts(text: str, questions: Sequence[AskedQuestion]) -> PastedCounts:
    """Parse pasted answer counts, listing content that is not a count, heading or sum.

    A row is identified by its question's number or text; rows of numbers only must cover all
    questions. Under a row of answer labels the columns are matched by label, in any order.
    """
    lines: dict[str, _Line] = {}
    unlabelled_lines: list[_Line] = []
    other_lines: list[_Line] = []
    for line in _iter_lines(text, questions):
        column = next((column for column, cell in enumerate(line.cells[:2]) if _is_label(cell)), None)
        if column is None:
            unlabelled_lines.append(line)
            continue
        label, line_with_label = line.cells[column], line._replace(first=column + 1)
        if _normalize(label) in _NON_ANSWER_LABELS or not re.search(r"\d", "".join(line.cells[column + 1 :])):
            other_lines.append(line_with_label)  # a title, a sum, or a question without answers
            continue
        key = count_rules.SHEETS if _normalize(label) in _FORM_COUNT_LABELS else _match_question(label, questions).key
        if lines.setdefault(key, line_with_label) is not line_with_label:
            raise DomainError("paste.twice", row=label)
    lines |= _match_rows_by_order(unlabelled_lines, questions, has_no_labelled_rows=set(lines) <= {count_rules.SHEETS})
    if not lines:
        raise DomainError("paste.nothing")
    by_key = {question.key: question for question in questions}
    columns_by_key = {key: _find_count_columns(line, by_key.get(key)) for key, line in lines.items()}
    counts = {
        key: [_parse_count(get_cell(line.cells, column)) for column in columns_by_key[key]]
        for key, line in lines.items()
    }
    question_lines = [line for key, line in lines.items() if key in by_key]
    unread_lines = (line for line in other_lines if not (_is_title(line) or _is_sum(line, question_lines)))
    unread_rows = [skipped_content.describe_row(line.number, line.cells) for line in unread_lines]
    return PastedCounts(counts, [*unread_rows, *_describe_spare_cells(lines, columns_by_key, counts)])


def _iter_lines(text: str, questions: Sequence[AskedQuestion]) -> Iterator[_Line]:
    """Yield the filled rows that are no headings."""
    heading: Cells = []
    known_answers = {_normalize(answer) for question in questions for answer in question.answers}
    for row_number, row in enumerate(table_reader.parse_pasted(text, "\t;"), start=1):
        cells = _split_bare_numbers(row)
        is_answer_heading = len(known_answers & set(map(_normalize, cells))) > 1 and _is_heading(cells, questions)
        if is_answer_heading or _is_other_heading(cells):
            heading = cells
        elif any(cells):
            yield _Line(row_number, cells, heading)


def _is_title(line: _Line) -> bool:
    """Return whether a labelled row has nothing after its label."""
    return set(line.cells[line.first :]) <= _EMPTY_CELLS


def _is_sum(line: _Line, question_lines: Sequence[_Line]) -> bool:
    """Say whether a row adds up the columns of the counts, or numbers them 1, 2, 3."""
    filled = {column: cell for column, cell in enumerate(line.cells) if column >= line.first and cell}
    with suppress(DomainError):
        numbers = [_parse_count(cell) for cell in filled.values()]
        sums = [sum(_parse_count(get_cell(row.cells, column)) for row in question_lines) for column in filled]
        return numbers in (sums, list(range(1, len(numbers) + 1)))
    return False


def _describe_spare_cells(
    lines: dict[str, _Line], columns_by_key: dict[str, list[int]], counts: dict[str, list[int]]
) -> Iterator[str]:
    """Name the columns beside the answers, but not one that holds each row's sum."""
    unused_cells: dict[tuple[int, str], Cells] = {}
    for key, line in lines.items():
        harmless = {*_EMPTY_CELLS, "0", str(sum(counts[key]))}
        for column, cell in enumerate(line.cells):
            heading = get_cell(line.heading, column)
            is_answer = bool(heading) and _normalize(heading) not in _NON_ANSWER_LABELS
            is_unread = cell not in ({*_EMPTY_CELLS, "0"} if is_answer else harmless)
            if column >= line.first and column not in columns_by_key[key] and is_unread:
                unused_cells.setdefault((column, heading), []).append(cell)
    return (skipped_content.describe_column(heading, cells) for (_, heading), cells in unused_cells.items())


def _split_bare_numbers(cells: Cells) -> Cells:
    """Read "3 0 12", typed with spaces, as three cells."""
    return cells[0].split() if len(cells) == 1 and not _LETTER.search(cells[0]) else cells


def _normalize(text: str) -> str:
    return " ".join(text.casefold().split()).rstrip("?:.")


def _is_label(cell: str) -> bool:
    """Return whether a cell is text or a number with a full stop, and not a count."""
    return bool(_LETTER.search(cell) and not re.fullmatch(r"\d+ ?st", cell)) or cell.endswith(".")


def _is_heading(cells: Cells, questions: Sequence[AskedQuestion]) -> bool:
    """Return whether a row holds answer labels rather than counts, even if they are "1"–"5"."""
    normalized = [_normalize(cell) for cell in cells]
    if sum(map(_is_label, cells[1:])) > 1 or all(map(_is_label, filter(None, cells))):
        return True
    scales = ({_normalize(answer) for answer in question.answers} for question in questions)
    return normalized[0] in {"", *_NON_ANSWER_LABELS} and any(scale <= set(normalized) for scale in scales)


def _is_other_heading(cells: Cells) -> bool:
    """Say whether a row heads the columns by words, "Fråga, Kvinnor, Män", whatever they are."""
    words = [text for text in map(_normalize, cells[1:]) if _is_label(text) and text not in _NON_ANSWER_LABELS]
    corner = _normalize(cells[0]) if cells else ""
    return corner in {"", *_NON_ANSWER_LABELS} and len(words) > 1 and not re.search(r"\d", "".join(cells))


def _match_question(label: str, questions: Sequence[AskedQuestion]) -> AskedQuestion:
    """Return the question that a label names by text or number; raises DomainError."""
    numbered = _NUMBERED.fullmatch(_normalize(label))
    candidate_texts = {_normalize(label), numbered[2] if numbered else ""}
    for question in questions:
        if _normalize(question.text) in candidate_texts:
            return question
    if numbered and not numbered[2] and 0 < int(numbered[1]) <= len(questions):
        return questions[int(numbered[1]) - 1]
    raise DomainError("paste.unknown", row=label)


def _match_rows_by_order(
    lines: list[_Line], questions: Sequence[AskedQuestion], *, has_no_labelled_rows: bool
) -> dict[str, _Line]:
    """Match rows that do not name their questions in words."""
    if not lines:
        return {}
    if not has_no_labelled_rows or len(lines) != len(questions):
        raise DomainError("paste.rows", found=len(lines), wanted=len(questions))
    pairs = list(zip(lines, questions, strict=True))
    numbered = all(
        line.cells[0] == str(number) and len(line.cells) > len(question.answers)
        for number, (line, question) in enumerate(pairs, 1)
    )
    return {question.key: line._replace(first=int(numbered)) for line, question in pairs}


def _find_count_columns(line: _Line, question: AskedQuestion | None) -> list[int]:
    """Return the column of each answer's count; without a question, of the number of forms."""
    if question is None:
        return [next(column for column, cell in enumerate(line.cells) if column >= line.first and cell)]
    answers, heading = list(map(_normalize, question.answers)), list(map(_normalize, line.heading))
    if heading and not set(answers) <= set(heading):
        raise DomainError("paste.heading", row=question.text, answers=", ".join(question.answers))
    if heading:
        return [heading.index(answer) for answer in answers]
    values = line.cells[line.first :]
    if len(values) < len(answers) or set(values[len(answers) :]) - _EMPTY_CELLS:
        raise DomainError("paste.columns", row=question.text, wanted=len(answers))
    return list(range(line.first, line.first + len(answers)))


def _parse_count(cell: str) -> int:
    if cell in _EMPTY_CELLS:
        return 0
    try:
        number = parsing.parse_integer(re.sub(r"[.,]0{1,2}$", "", cell))
    except parsing.ParseError:
        number = -1
    if number < 0 or "%" in cell:
        raise DomainError("paste.number", cell=cell)
    return number
