"""Answers to the calls' own questions, as further columns of the export. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from typing import Any

from app.funding.applications.domain import answer_diff, call_form
from app.funding.applications.domain.form import Content, Field, FieldType
from app.kernel.text.spreadsheets.table_writer import Cell, Ore

Submitted = tuple[call_form.TailoredForm, Content]


def build_columns(
    application_ids: Sequence[int], submitted: Mapping[int, Submitted]
) -> tuple[list[str], list[tuple[Cell, ...]]]:
    """Return headings and a row per application; identical questions share a column."""
    labels: dict[str, str] = {}
    cells: dict[tuple[int, str], Cell] = {}
    for application_id in application_ids:
        if application_id not in submitted:
            continue
        for field, value in _list_answers(*submitted[application_id]):
            labels.setdefault(field.name, field.label)
            cells[application_id, field.name] = _to_cell(field, value)
    rows = [tuple(cells.get((key, name)) for name in labels) for key in application_ids]
    return list(labels.values()), rows


def _list_answers(form: call_form.TailoredForm, content: Content) -> Iterator[tuple[Field, Any]]:
    """Yield (field, answer) for each of the form's custom questions."""
    own_names = {question.name for _, question in form.custom_questions}
    for page in call_form.list_sections(form):
        for field in page.fields:
            if field.name in own_names:
                yield field, (content.get(page.key) or {}).get(field.name)


def _to_cell(field: Field, value: Any) -> Cell:
    if value is None:
        return None
    if field.sort is FieldType.MONEY:
        return Ore(value)
    if field.sort is FieldType.WHOLE:
        return int(value)
    if field.sort is FieldType.DAY:
        return date.fromisoformat(value)
    return answer_diff.format_answer(field, value)
