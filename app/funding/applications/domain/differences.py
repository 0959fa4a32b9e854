"""The answers in words, and what changed between versions. Pure."""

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
    """Return what differs, page by page in the form's order; pages without change are left out."""
    pairs = zip(shown(form, before, empty=True), shown(form, after, empty=True), strict=True)
    found = [SectionChange(old.key, old.title, _changes(old, new)) for old, new in pairs]
    return tuple(change for change in found if change.fields)


def asked_otherwise(form: TailoredForm, before: Content, after: Content) -> tuple[FieldChange, ...]:
    """Return what an extension or a change would change in what was granted.

    Its budget is new money and no other budget, and that it is another kind is known.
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
    """Return every page with its answers in words, as label and text or table.

    ``empty`` also shows what has not been answered, as an empty text.
    """
    return tuple(
        ShownSection(page.key, page.title, shown_section(page, content.get(page.key), empty=empty))
        for page in sections(as_answered(form, content))
    )


def shown_section(
    section: Section, answers: Answers | None, *, empty: bool = False
) -> tuple[Shown, ...]:
    """Return the answers of one page in words."""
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
    """Return one answer as a person reads it; nothing for no answer."""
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
