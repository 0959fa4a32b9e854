"""Parse, normalise and validate the answers on a form page. Pure.

Nothing is required here: partial answers may be saved. ``applying.domain.checks`` reports what is
missing.

The number parsers accept input with or without spaces and hyphens, and return the number in its
usual format.
"""

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from datetime import date
from typing import Any

from app.funding.applications.domain.budget import FINANCING_FORMS
from app.funding.applications.domain.error_messages import AnswerError, AnswerErrorList, Path
from app.funding.applications.domain.form import (
    BUDGET,
    COST_CATEGORIES,
    Answers,
    Field,
    FieldType,
    Section,
    get_cost_categories,
)
from app.kernel.core.errors import DomainError
from app.kernel.text import cleaning, parsing, sensitive_content
from app.kernel.text.rich.rich_text import has_own_blocks
from app.kernel.text.rich.stored_text import count_characters, pack_texts, spell_out_links, unpack_texts


def parse_organisation_number(text: str) -> str:
    """Normalise to "894701-8480", refusing a personnummer (third digit 0 or 1).

    Raises:
        DomainError: ``application.bad_organisation_number``,
            ``application.personal_organisation_number``.
    """
    try:
        number = parsing.parse_organisation_number(text)
    except parsing.ParseError:
        raise DomainError("application.bad_organisation_number") from None
    if number[2] in "01":
        raise DomainError("application.personal_organisation_number")
    return number


def parse_bankgiro(text: str) -> str:
    """Normalise a bankgiro number to "670-6600" or "5051-4900"; raises DomainError."""
    digits = _strip_to_digits(text)
    if not re.fullmatch(r"\d{7,8}", digits, re.ASCII) or not sensitive_content.is_luhn_valid(digits):
        raise DomainError("application.bad_bankgiro")
    return f"{digits[:-4]}-{digits[-4:]}"


def parse_plusgiro(text: str) -> str:
    """Normalise a plusgiro number to "4 15 63-8"; raises DomainError."""
    digits = _strip_to_digits(text)
    if not re.fullmatch(r"\d{2,8}", digits, re.ASCII) or not sensitive_content.is_luhn_valid(digits):
        raise DomainError("application.bad_plusgiro")
    leading_digits, check_digit = digits[:-1], digits[-1]
    odd = len(leading_digits) % 2
    pairs = [leading_digits[:odd], *(leading_digits[index : index + 2] for index in range(odd, len(leading_digits), 2))]
    return f"{' '.join(filter(None, pairs))}-{check_digit}"


def parse_cfar(text: str) -> str:
    """Normalise a workplace's CFAR number to eight digits; raises DomainError."""
    digits = _strip_to_digits(text)
    if not re.fullmatch(r"\d{8}", digits, re.ASCII) or not sensitive_content.is_luhn_valid(digits):
        raise DomainError("application.bad_cfar")
    return digits


def _strip_to_digits(text: str) -> str:
    """Remove separators between the digits, and a prefix such as "BG" or "Plusgiro"."""
    return re.sub(r"^[a-z\s.:]+|[\s-]|[.,;]+$", "", cleaning.fold_for_search(text).lower())


LARGEST_WHOLE = 999_999_999
LARGEST_ORE = 10_000_000_000_000
"""A hundred thousand million kronor; more is a slip of the hand."""

TRUNCATION_MARK = "[avkortat]"
"""Ends an answer from a Word form that was too long."""

TELEPHONE = "telephone"
YES_NO_WORDS = {"yes": "Ja", "no": "Nej"}
_Parser = Callable[[Field, Any, Path, AnswerErrorList], Any]
_DAY = re.compile(r"\d{4}-\d{2}-\d{2}", re.ASCII)
_NUMBER_PARSERS: Mapping[FieldType, Callable[[str], str]] = {
    FieldType.ORGANISATION_NUMBER: parse_organisation_number,
    FieldType.BANKGIRO: parse_bankgiro,
    FieldType.PLUSGIRO: parse_plusgiro,
    FieldType.CFAR: parse_cfar,
}


def parse_answer(field: Field, raw_value: Any, path: Path, errors: AnswerErrorList) -> Any:
    """Return one answer in its stored form, or None if empty; problems go to ``errors``.

    An invalid value that can be redisplayed is returned too: ``errors`` shows that it must not be
    saved.
    """
    if raw_value is None or raw_value in ("", []):
        return None
    reader: _Parser = _PARSERS.get(field.sort, parse_text)
    return reader(field, raw_value, path, errors)


def parse_text(field: Field, value: Any, path: Path, errors: AnswerErrorList) -> str | None:
    """Clean a text answer; add an error if it is too long or contains a personnummer."""
    if not isinstance(value, str):
        errors.add(path, "application.not_text")
        return None
    text = value if has_own_blocks(value) else cleaning.clean_text(value)
    if (length := count_characters(text)) > field.limit:
        errors.add(path, "application.too_long", length=length, limit=field.limit)
    # Rule F4, rule F6. A telephone number may look like a date with a check digit by chance.
    elif field.name != TELEPHONE:
        for number in sensitive_content.find_personal_numbers(spell_out_links(text)):
            if number not in errors.fine:
                errors.add(path, "application.personal_number", number=number)
                break
    return text or None


def parse_ore(value: Any, path: Path, errors: AnswerErrorList) -> int:
    """Validate an amount in whole öre; return 0 when it is empty."""
    if value is None:
        return 0
    if not isinstance(value, int) or isinstance(value, bool):
        errors.add(path, "application.not_money")
        return 0
    if value < 0:
        errors.add(path, "application.negative_money")
    elif value > LARGEST_ORE:
        errors.add(path, "application.too_large")
    return value


def _parse_email(field: Field, value: Any, path: Path, errors: AnswerErrorList) -> str | None:
    text = parse_text(field, value, path, errors)
    try:
        return text and parsing.parse_email(text)
    except parsing.ParseError as error:
        errors.add(path, "application.not_email", why=error)
        return text


def _parse_checked_number(field: Field, value: Any, path: Path, errors: AnswerErrorList) -> str | None:
    """Normalise an organisation, bankgiro, plusgiro or CFAR number, or add an error."""
    if not isinstance(value, str):
        errors.add(path, "application.not_text")
        return None
    if not value.strip():
        return None
    try:
        return _NUMBER_PARSERS[field.sort](value)
    except DomainError as error:
        errors.add(path, error.code)
        return value


def _parse_day(_field: Field, value: Any, path: Path, errors: AnswerErrorList) -> str | None:
    try:
        return date.fromisoformat(_DAY.fullmatch(value)[0]).isoformat()  # type: ignore[index]
    except ValueError, TypeError:  # not text, not such a text, or no such day
        errors.add(path, "application.not_day")
        return None


def _parse_whole_number(_field: Field, value: Any, path: Path, errors: AnswerErrorList) -> int | None:
    if not isinstance(value, int) or isinstance(value, bool):
        errors.add(path, "application.not_whole")
        return None
    if value < 0:
        errors.add(path, "application.negative")
    elif value > LARGEST_WHOLE:
        errors.add(path, "application.too_large")
    return value


def _parse_choice(field: Field, value: Any, path: Path, errors: AnswerErrorList) -> str | None:
    choices = YES_NO_WORDS if field.sort is FieldType.YES_NO else field.choices or {}
    if not isinstance(value, str) or value not in choices:
        errors.add(path, "application.not_choice")
        return None
    return value


def _parse_choices(field: Field, value: Any, path: Path, errors: AnswerErrorList) -> list[str] | None:
    choices = field.choices or {}
    if not isinstance(value, list) or any(choice not in list(choices) for choice in value):
        errors.add(path, "application.not_choice")
        return None
    return list(dict.fromkeys(value))


def _parse_municipalities(field: Field, value: Any, path: Path, errors: AnswerErrorList) -> list[str] | None:
    if not isinstance(value, list):
        errors.add(path, "application.not_choice")
        return None
    names = [parse_text(field, name, path, errors) for name in value]
    return list(dict.fromkeys(name for name in names if name)) or None


_PARSERS: Mapping[FieldType, _Parser] = {
    FieldType.EMAIL: _parse_email,
    FieldType.DAY: _parse_day,
    FieldType.WHOLE: _parse_whole_number,
    FieldType.EURO: _parse_whole_number,
    FieldType.MONEY: lambda _field, value, path, errors: parse_ore(value, path, errors) or None,
    FieldType.YES_NO: _parse_choice,
    FieldType.CHOICE: _parse_choice,
    FieldType.CHOICES: _parse_choices,
    FieldType.MUNICIPALITIES: _parse_municipalities,
    **dict.fromkeys(_NUMBER_PARSERS, _parse_checked_number),
}


MAX_COSTS = 40
"""Rows of one table that are kept; the page shows as many as there are."""

MAX_PERIODS = 12
PERIOD = Field("period", "Period", FieldType.LINE, limit=60)
COST_TEXT = Field("text", "Kostnad", FieldType.LINE, limit=300)
FINANCIER = Field("financier", "Finansiär", FieldType.LINE, limit=300)
_TABLES = ("periods", "costs", "financing", "applied")
_YEAR = re.compile(r"(19|20|21)\d{2}", re.ASCII)


def parse_budget(
    raw_answers: Mapping[str, Any], errors: AnswerErrorList, categories: Collection[str] = COST_CATEGORIES
) -> dict[str, Any]:
    """Return the budget answers in their stored form; problems go to ``errors``.

    ``raw_answers["applied"]`` is öre by year, or rows of year and öre as on the page. Amounts are
    whole öre by period name.
    """
    _check_unknown_fields(raw_answers, (), set(_TABLES), errors)
    cost_rows = _parse_row_list(raw_answers.get("costs"), ("costs",), errors, MAX_COSTS)
    financing_rows = _parse_row_list(raw_answers.get("financing"), ("financing",), errors, MAX_COSTS)
    periods = _parse_periods(raw_answers.get("periods") or [], cost_rows, errors)
    costs = [_parse_cost_row(row, ("costs", i), periods, errors) for i, row in enumerate(cost_rows)]
    for index, row in enumerate(costs):
        if row and row["category"] not in list(categories):
            errors.add(("costs", index, "category"), "application.no_category")
    payers = [_parse_financing_row(row, ("financing", i), errors) for i, row in enumerate(financing_rows)]
    return {
        "periods": periods,
        "costs": [row for row in costs if row],
        "financing": [row for row in payers if row],
        "applied": _parse_applied_amounts(raw_answers.get("applied") or {}, errors),
    }


def _parse_row_list(raw_rows: Any, path: Path, errors: AnswerErrorList, limit: int | None) -> list[Mapping[str, Any]]:
    """Return a table's raw rows; add an error if they are malformed or too many."""
    rows = raw_rows or []
    if not isinstance(rows, list) or not all(isinstance(row, Mapping) for row in rows):
        errors.add(path, "application.not_rows")
        return []
    if limit and len(rows) > limit:
        errors.add(path, "application.too_many_rows", number=len(rows), limit=limit)
    return rows


def _parse_periods(raw_periods: Any, costs: Sequence[Mapping[str, Any]], errors: AnswerErrorList) -> list[str]:
    """Return the period (column) names; an unnamed column must have no amounts."""
    if not isinstance(raw_periods, list):
        errors.add(("periods",), "application.not_rows")
        return []
    if len(raw_periods) > MAX_PERIODS:
        number, limit = len(raw_periods), MAX_PERIODS
        errors.add(("periods",), "application.too_many_rows", number=number, limit=limit)
    names: list[str] = []
    for index, raw_name in enumerate(raw_periods):
        name = parse_text(PERIOD, raw_name, ("periods", index), errors)
        if raw_name == "" and any(_get_row_amounts(row).get("") for row in costs):
            errors.add(("periods", index), "application.no_period_name")
        elif name in names:
            errors.add(("periods", index), "application.same_period", name=name)
        elif name:
            names.append(name)
    return names


def _get_row_amounts(row: Mapping[str, Any]) -> Mapping[str, Any]:
    amounts = row.get("amounts")
    return amounts if isinstance(amounts, Mapping) else {}


def _parse_cost_row(
    row: Mapping[str, Any], path: Path, periods: Sequence[str], errors: AnswerErrorList
) -> dict[str, Any] | None:
    """Parse one cost row; None when it is empty."""
    _check_unknown_fields(row, path, {"category", "text", "financier", "amounts"}, errors)
    texts = {
        field.name: parse_text(field, row.get(field.name) or "", (*path, field.name), errors) or ""
        for field in (COST_TEXT, FINANCIER)
    }
    amounts = _parse_amounts(row, path, periods, errors)
    category = row.get("category") or ""
    if not (category or any(texts.values()) or amounts):
        return None
    return {"category": category, **texts, "amounts": amounts}


def _parse_amounts(
    row: Mapping[str, Any], path: Path, periods: Sequence[str], errors: AnswerErrorList
) -> dict[str, int]:
    """Return a cost row's non-zero öre by period; an unknown period is an error."""
    ore_by_period = {}
    for name, value in _get_row_amounts(row).items():
        amount_path = (*path, "amounts", name)
        ore = parse_ore(value, amount_path, errors)
        if ore and name and name.strip() not in periods:
            errors.add(amount_path, "application.unknown_period", name=name)
        if ore:
            ore_by_period[name.strip()] = ore
    return ore_by_period


def _parse_financing_row(row: Mapping[str, Any], path: Path, errors: AnswerErrorList) -> dict[str, Any] | None:
    """Parse one financing row; None when it is empty."""
    _check_unknown_fields(row, path, {"financier", "form", "ore"}, errors)
    name = parse_text(FINANCIER, row.get("financier") or "", (*path, "financier"), errors) or ""
    form = row.get("form") or ""
    ore = parse_ore(row.get("ore"), (*path, "ore"), errors)
    if not (name or form or ore):
        return None
    if not name:
        errors.add((*path, "financier"), "application.no_financier")
    if form not in list(FINANCING_FORMS):
        errors.add((*path, "form"), "application.no_financing_form")
    return {"financier": name, "form": form, "ore": ore}


def _parse_applied_amounts(raw_amounts: Any, errors: AnswerErrorList) -> dict[str, int]:
    """Parse the amounts applied for into öre by calendar year."""
    if isinstance(raw_amounts, Mapping):
        raw_amounts = [{"year": year, "ore": ore} for year, ore in raw_amounts.items()]

    ore_by_year: dict[str, int] = {}
    for index, row in enumerate(_parse_row_list(raw_amounts, ("applied",), errors, None)):
        year = str(row.get("year") or "").strip()
        ore = parse_ore(row.get("ore"), ("applied", index, "ore"), errors)
        if not year and not ore:
            continue
        if not _YEAR.fullmatch(year):
            errors.add(("applied", index, "year"), "application.bad_year")
        elif year in ore_by_year:
            errors.add(("applied", index, "year"), "application.same_year", name=year)
        else:
            ore_by_year[year] = ore
    return dict(sorted(ore_by_year.items()))


def _check_unknown_fields(row: Mapping[str, Any], path: Path, known_names: set[str], errors: AnswerErrorList) -> None:
    for name in row.keys() - known_names:
        errors.add((*path, name), "application.unknown_field", name=name)


MAX_ROWS = 25
"""Rows of one table that are kept; the page shows as many as there are."""


def parse_answers(
    section: Section, raw_answers: Answers, approved_numbers: Collection[str] = ()
) -> tuple[dict[str, Any], tuple[AnswerError, ...]]:
    """Return a page's answers in their stored form, and their validation errors.

    Text is stripped, numbers with check digits are normalised, and empty values and rows are
    dropped. Error paths count rows as they were submitted. ``approved_numbers`` have been confirmed
    not to be personnummer (rule F4).
    """
    errors = AnswerErrorList(approved_numbers)
    if section.key == BUDGET:
        return parse_budget(raw_answers, errors, get_cost_categories(section)), tuple(errors)

    answers = pack_texts(_parse_fields(section.fields, unpack_texts(raw_answers), (), errors))
    age_from, age_to = answers.get("age_from"), answers.get("age_to")
    if age_from is not None and age_to is not None and age_to < age_from:
        errors.add(("age_to",), "application.age_order")
    return answers, tuple(errors)


def _parse_fields(
    fields: Sequence[Field], raw_answers: Mapping[str, Any], path: Path, errors: AnswerErrorList
) -> dict[str, Any]:
    """Parse a page's or row's fields, also checking for unknown names and date order."""
    _check_unknown_fields(raw_answers, path, {field.name for field in fields}, errors)
    answers = {}
    for field in fields:
        field_path = (*path, field.name)
        parser = _parse_rows if field.sort is FieldType.ROWS else parse_answer
        value = parser(field, raw_answers.get(field.name), field_path, errors)
        if value is not None:
            answers[field.name] = value
    starts_on, ends_on = answers.get("starts_on"), answers.get("ends_on")
    if starts_on and ends_on and ends_on < starts_on:
        errors.add((*path, "ends_on"), "application.ends_before_start")
    return answers


def _parse_rows(field: Field, value: Any, path: Path, errors: AnswerErrorList) -> list[dict[str, Any]] | None:
    raw_rows = _parse_row_list(value, path, errors, MAX_ROWS)
    rows = [_parse_fields(field.fields, row, (*path, index), errors) for index, row in enumerate(raw_rows)]
    return [row for row in rows if row] or None


def list_personal_numbers(answers: Any) -> list[str]:
    """List each personnummer-like number in a page's answers once, as it was written."""
    return list(dict.fromkeys(_iter_personal_numbers(answers)))


def _iter_personal_numbers(value: Any) -> Iterator[str]:
    """Yield personnummer-like numbers in nested answers, skipping telephone fields."""
    if isinstance(value, str):
        yield from sensitive_content.find_personal_numbers(cleaning.clean_text(spell_out_links(value)))
    elif isinstance(value, Mapping):
        for name, inner in unpack_texts(value).items():
            yield from () if name == TELEPHONE else _iter_personal_numbers(inner)
    elif isinstance(value, list):
        for inner in value:
            yield from _iter_personal_numbers(inner)


def read_signatory(answers: Mapping[str, Answers]) -> str:
    """Return the name and title of the person who signs for the applicant, as an application's answers give them."""
    contacts = answers.get("contacts", {}).get("people") or ()
    signatory: dict[str, Any] = next((contact for contact in contacts if contact.get("role") == "signatory"), {})
    return ", ".join(filter(None, (signatory.get("name"), signatory.get("title"))))
