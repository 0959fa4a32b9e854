"""Format answers for display, and compare versions of them. Pure."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from app.funding.applications.domain import answers, budget
from app.funding.applications.domain.changes import named_costs
from app.funding.applications.domain.form import (
    BUDGET,
    Answers,
    Column,
    Content,
    Field,
    Section,
    Shown,
    ShownSection,
    ShownTable,
    Sort,
)
from app.funding.applications.domain.tailoring import TailoredForm, as_answered, sections
from app.kernel.core.money import format_kronor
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


def changed(form: TailoredForm, before: Content, after: Content) -> tuple[SectionChange, ...]:
    """Return the changed answers per page in form order, omitting unchanged pages."""
    pairs = zip(shown(form, before, empty=True), shown(form, after, empty=True), strict=True)
    found = [SectionChange(old.key, old.title, _changes(old, new)) for old, new in pairs]
    return tuple(change for change in found if change.fields)


def asked_otherwise(form: TailoredForm, before: Content, after: Content) -> tuple[FieldChange, ...]:
    """Return the answers in which an extension or change differs from what was granted.

    The budget is skipped, since it is new money and not a replacement; so is the kind, which always
    differs.
    """
    old, new = (
        {key: {**part, "kind": None} for key, part in one.items() if key != BUDGET}
        for one in (before, after)
    )
    return tuple(field for one in changed(form, old, new) for field in one.fields)


def _changes(old: ShownSection, new: ShownSection) -> tuple[FieldChange, ...]:
    before, after = ({one.label: one.words for one in s.answers} for s in (old, new))
    labels = dict.fromkeys([*before, *after])
    return tuple(
        FieldChange(label, before.get(label, ""), after.get(label, ""))
        for label in labels
        if before.get(label, "") != after.get(label, "")
    )


def shown(form: TailoredForm, content: Content, *, empty: bool = False) -> tuple[ShownSection, ...]:
    """Format every page's answers for display, as label and text or table.

    ``include_empty`` also gives unanswered questions, with an empty text.
    """
    return tuple(
        ShownSection(page.key, page.title, shown_section(page, content.get(page.key), empty=empty))
        for page in sections(as_answered(form, content))
    )


def shown_section(
    section: Section, answers: Answers | None, *, empty: bool = False
) -> tuple[Shown, ...]:
    """Format one page's answers for display."""
    given = answers or {}
    if section.key == BUDGET:
        found: Sequence[Shown] = budget.shown(
            given, costs_asked=any(one.name == "costs" for one in section.fields)
        )
    else:
        found = [_shown(field, given.get(field.name)) for field in named_costs(section, given)]
    return tuple(one for one in found if empty or one.words)


def _shown(field: Field, value: Any) -> Shown:
    if field.sort is Sort.ROWS:
        return Shown(field.label, table=_table(field, value or ()))
    return Shown(field.label, words(field, value))


def _table(field: Field, rows: Sequence[Mapping[str, Any]]) -> ShownTable | None:
    columns = [c for c in field.fields if any(row.get(c.name) is not None for row in rows)]
    if not columns:
        return None
    return ShownTable(
        tuple(Column(column.label, column.sort in _NUMERIC) for column in columns),
        tuple(tuple(words(column, row.get(column.name)) for column in columns) for row in rows),
    )


_NUMERIC = {Sort.WHOLE, Sort.EURO}


def words(field: Field, value: Any) -> str:
    """Format one answer as readable text; empty when there is no answer."""
    if value is None:
        return ""
    return _WORDS[field.sort](field, value) if field.sort in _WORDS else str(value)


def _choice(field: Field, value: str) -> str:
    return (field.choices or {}).get(value, value)


def _choices(field: Field, value: Sequence[str]) -> str:
    return "\n".join(_choice(field, one) for one in value)


_WORDS: Mapping[Sort, Callable[[Field, Any], str]] = {
    Sort.DAY: lambda _field, value: format_day(date.fromisoformat(value)),
    Sort.YES_NO: lambda _field, value: answers.YES_NO_WORDS.get(value, value),
    Sort.MONEY: lambda _field, value: format_kronor(value),
    Sort.CHOICE: _choice,
    Sort.CHOICES: _choices,
    Sort.MUNICIPALITIES: lambda _field, value: ", ".join(value),
}
