"""Format answers for display, and compare versions of them. Pure."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from app.funding.applications.domain import answers, budget
from app.funding.applications.domain.call_form import TailoredForm, list_sections, narrow_form_to_answers
from app.funding.applications.domain.form import (
    BUDGET,
    Answers,
    Column,
    Content,
    DisplayAnswer,
    DisplaySection,
    DisplayTable,
    Field,
    FieldType,
    Section,
)
from app.funding.applications.domain.grant_changes import label_new_cost_fields
from app.kernel.core.money import format_kronor
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText, has_own_blocks
from app.kernel.text.rich.stored_text import unpack_texts
from app.kernel.text.swedish import format_day


@dataclass(frozen=True, slots=True)
class FieldChange:
    """One answer before and after, ready to show."""

    label: str
    before: str
    after: str


@dataclass(frozen=True, slots=True)
class SectionChange:
    """What changed on one page of the form."""

    section: str
    title: str
    fields: tuple[FieldChange, ...]


def compare_answers(form: TailoredForm, before: Content, after: Content) -> tuple[SectionChange, ...]:
    """Return the changed answers per page in form order, omitting unchanged pages."""
    pairs = zip(
        format_answers(form, before, include_empty=True), format_answers(form, after, include_empty=True), strict=True
    )
    section_changes = [SectionChange(old.key, old.title, _compare_section(old, new)) for old, new in pairs]
    return tuple(change for change in section_changes if change.fields)


def compare_with_granted(form: TailoredForm, before: Content, after: Content) -> tuple[FieldChange, ...]:
    """Return the answers in which an extension or change differs from what was granted.

    The budget is skipped, since it is new money and not a replacement; so is the kind, which always
    differs.
    """
    old, new = (
        {key: {**page_answers, "kind": None} for key, page_answers in content.items() if key != BUDGET}
        for content in (before, after)
    )
    return tuple(field for section_change in compare_answers(form, old, new) for field in section_change.fields)


def _compare_section(old: DisplaySection, new: DisplaySection) -> tuple[FieldChange, ...]:
    before, after = ({answer.label: answer.words for answer in section.answers} for section in (old, new))
    labels = dict.fromkeys([*before, *after])
    pairs = {label: _make_comparable(before.get(label, ""), after.get(label, "")) for label in labels}
    return tuple(FieldChange(label, old, new) for label, (old, new) in pairs.items() if old != new)


def _make_comparable(*texts: str) -> list[str]:
    """Give older text its blocks if the other has some, so that "- " and "• " are no difference."""
    if not any(map(has_own_blocks, texts)):
        return list(texts)
    return [RichText.from_blocks(RichText.from_text(text, Notation.PASTED).blocks) for text in texts]


def format_answers(form: TailoredForm, content: Content, *, include_empty: bool = False) -> tuple[DisplaySection, ...]:
    """Format every page's answers for display, as label and text or table.

    ``include_empty`` also gives unanswered questions, with an empty text.
    """
    return tuple(
        DisplaySection(
            page.key, page.title, format_section_answers(page, content.get(page.key), include_empty=include_empty)
        )
        for page in list_sections(narrow_form_to_answers(form, content))
    )


def format_section_answers(
    section: Section, answers: Answers | None, *, include_empty: bool = False
) -> tuple[DisplayAnswer, ...]:
    """Format one page's answers for display."""
    page_answers = unpack_texts(answers or {})
    if section.key == BUDGET:
        formatted: Sequence[DisplayAnswer] = budget.format_budget(
            page_answers, costs_asked=any(field.name == "costs" for field in section.fields)
        )
    else:
        formatted = [
            _format_field(field, page_answers.get(field.name)) for field in label_new_cost_fields(section, page_answers)
        ]
    return tuple(answer for answer in formatted if include_empty or answer.words)


def _format_field(field: Field, value: Any) -> DisplayAnswer:
    if field.sort is FieldType.ROWS:
        return DisplayAnswer(field.label, table=_build_rows_table(field, value or ()))
    return DisplayAnswer(field.label, format_answer(field, value))


def _build_rows_table(field: Field, rows: Sequence[Mapping[str, Any]]) -> DisplayTable | None:
    columns = [column for column in field.fields if any(row.get(column.name) is not None for row in rows)]
    if not columns:
        return None
    return DisplayTable(
        tuple(Column(column.label, column.sort in _NUMERIC) for column in columns),
        tuple(tuple(format_answer(column, row.get(column.name)) for column in columns) for row in rows),
    )


_NUMERIC = {FieldType.WHOLE, FieldType.EURO}


def format_answer(field: Field, value: Any) -> str:
    """Format one answer as readable text; empty when there is no answer."""
    if value is None:
        return ""
    return _FORMATTERS[field.sort](field, value) if field.sort in _FORMATTERS else str(value)


def _format_choice(field: Field, value: str) -> str:
    return (field.choices or {}).get(value, value)


def _format_choices(field: Field, value: Sequence[str]) -> str:
    return "\n".join(_format_choice(field, choice) for choice in value)


_FORMATTERS: Mapping[FieldType, Callable[[Field, Any], str]] = {
    FieldType.TEXT: lambda _field, value: value if isinstance(value, str) else str(value),  # with its blocks
    FieldType.DAY: lambda _field, value: format_day(date.fromisoformat(value)),
    FieldType.YES_NO: lambda _field, value: answers.YES_NO_WORDS.get(value, value),
    FieldType.MONEY: lambda _field, value: format_kronor(value),
    FieldType.CHOICE: _format_choice,
    FieldType.CHOICES: _format_choices,
    FieldType.MUNICIPALITIES: lambda _field, value: ", ".join(value),
}
