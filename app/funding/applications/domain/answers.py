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
from app.funding.applications.domain.form import (
    BUDGET,
    COST_CATEGORIES,
    Answers,
    Field,
    Section,
    Sort,
    cost_kinds,
)
from app.funding.applications.domain.refusals import Fault, Faults, Path
from app.kernel.core.errors import DomainError
from app.kernel.text import cleaning, parsing, sensitive


def check_organisation_number(text: str) -> str:
    """Normalise to "894701-8480"; the third digit distinguishes it from a personnummer.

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


def check_bankgiro(text: str) -> str:
    """Normalise a bankgiro number to "670-6600" or "5051-4900"; raises DomainError."""
    digits = _digits(text)
    if not re.fullmatch(r"\d{7,8}", digits, re.ASCII) or not sensitive.is_luhn_valid(digits):
        raise DomainError("application.bad_bankgiro")
    return f"{digits[:-4]}-{digits[-4:]}"


def check_plusgiro(text: str) -> str:
    """Normalise a plusgiro number to "4 15 63-8"; raises DomainError."""
    digits = _digits(text)
    if not re.fullmatch(r"\d{2,8}", digits, re.ASCII) or not sensitive.is_luhn_valid(digits):
        raise DomainError("application.bad_plusgiro")
    head, last = digits[:-1], digits[-1]
    odd = len(head) % 2
    pairs = [head[:odd], *(head[at : at + 2] for at in range(odd, len(head), 2))]
    return f"{' '.join(filter(None, pairs))}-{last}"


def check_cfar(text: str) -> str:
    """Normalise a workplace's CFAR number to eight digits; raises DomainError."""
    digits = _digits(text)
    if not re.fullmatch(r"\d{8}", digits, re.ASCII) or not sensitive.is_luhn_valid(digits):
        raise DomainError("application.bad_cfar")
    return digits


def _digits(text: str) -> str:
    """Remove separators between the digits, and a prefix such as "BG" or "Plusgiro"."""
    return re.sub(r"^[a-z\s.:]+|[\s-]|[.,;]+$", "", cleaning.fold_for_search(text).lower())


LARGEST_WHOLE = 999_999_999
LARGEST_ORE = 10_000_000_000_000
"""A hundred thousand million kronor; more is a slip of the hand."""

CUT = "[avkortat]"
"""Ends an answer from a Word form that was too long."""

TELEPHONE = "telephone"
YES_NO_WORDS = {"yes": "Ja", "no": "Nej"}
_Reader = Callable[[Field, Any, Path, Faults], Any]
_DAY = re.compile(r"\d{4}-\d{2}-\d{2}", re.ASCII)
_NUMBERS: Mapping[Sort, Callable[[str], str]] = {
    Sort.ORGANISATION_NUMBER: check_organisation_number,
    Sort.BANKGIRO: check_bankgiro,
    Sort.PLUSGIRO: check_plusgiro,
    Sort.CFAR: check_cfar,
}


def read_value(field: Field, value: Any, path: Path, found: Faults) -> Any:
    """Return one answer in its stored form, or None if empty; problems go to ``errors``.

    An invalid value that can be redisplayed is returned too: ``errors`` shows that it must not be
    saved.
    """
    if value is None or value in ("", []):
        return None
    reader: _Reader = _READERS.get(field.sort, read_text)
    return reader(field, value, path, found)


def read_text(field: Field, value: Any, path: Path, found: Faults) -> str | None:
    """Clean a text answer; add an error if it is too long or contains a personnummer."""
    if not isinstance(value, str):
        found.add(path, "application.not_text")
        return None
    text = cleaning.clean_text(value)
    if len(text) > field.limit:
        found.add(path, "application.too_long", length=len(text), limit=field.limit)
    # Rule F4, rule F6. A telephone number may look like a date with a check digit by chance.
    elif field.name != TELEPHONE:
        for number in sensitive.find_personal_numbers(text):
            if number not in found.fine:
                found.add(path, "application.personal_number", number=number)
                break
    return text or None


def read_ore(value: Any, path: Path, found: Faults) -> int:
    """Validate an amount in whole öre; return 0 when it is empty."""
    if value is None:
        return 0
    if not isinstance(value, int) or isinstance(value, bool):
        found.add(path, "application.not_money")
        return 0
    if value < 0:
        found.add(path, "application.negative_money")
    elif value > LARGEST_ORE:
        found.add(path, "application.too_large")
    return value


def _email(field: Field, value: Any, path: Path, found: Faults) -> str | None:
    text = read_text(field, value, path, found)
    try:
        return text and parsing.parse_email(text)
    except parsing.ParseError as error:
        found.add(path, "application.not_email", why=error)
        return text


def _number(field: Field, value: Any, path: Path, found: Faults) -> str | None:
    if not isinstance(value, str):
        found.add(path, "application.not_text")
        return None
    if not value.strip():
        return None
    try:
        return _NUMBERS[field.sort](value)
    except DomainError as error:
        found.add(path, error.code)
        return value


def _day(_field: Field, value: Any, path: Path, found: Faults) -> str | None:
    try:
        return date.fromisoformat(_DAY.fullmatch(value)[0]).isoformat()  # type: ignore[index]
    except (ValueError, TypeError):  # not text, not such a text, or no such day
        found.add(path, "application.not_day")
        return None


def _whole(_field: Field, value: Any, path: Path, found: Faults) -> int | None:
    if not isinstance(value, int) or isinstance(value, bool):
        found.add(path, "application.not_whole")
        return None
    if value < 0:
        found.add(path, "application.negative")
    elif value > LARGEST_WHOLE:
        found.add(path, "application.too_large")
    return value


def _choice(field: Field, value: Any, path: Path, found: Faults) -> str | None:
    choices = YES_NO_WORDS if field.sort is Sort.YES_NO else field.choices or {}
    if not isinstance(value, str) or value not in choices:
        found.add(path, "application.not_choice")
        return None
    return value


def _choices(field: Field, value: Any, path: Path, found: Faults) -> list[str] | None:
    choices = field.choices or {}
    if not isinstance(value, list) or any(one not in list(choices) for one in value):
        found.add(path, "application.not_choice")
        return None
    return list(dict.fromkeys(value))


def _municipalities(field: Field, value: Any, path: Path, found: Faults) -> list[str] | None:
    if not isinstance(value, list):
        found.add(path, "application.not_choice")
        return None
    names = [read_text(field, name, path, found) for name in value]
    return list(dict.fromkeys(name for name in names if name)) or None


_READERS: Mapping[Sort, _Reader] = {
    Sort.EMAIL: _email,
    Sort.DAY: _day,
    Sort.WHOLE: _whole,
    Sort.EURO: _whole,
    Sort.MONEY: lambda _field, value, path, found: read_ore(value, path, found) or None,
    Sort.YES_NO: _choice,
    Sort.CHOICE: _choice,
    Sort.CHOICES: _choices,
    Sort.MUNICIPALITIES: _municipalities,
    **dict.fromkeys(_NUMBERS, _number),
}


MAX_COSTS = 40
"""Rows of one table that are kept; the page shows as many as there are."""

MAX_PERIODS = 12
PERIOD = Field("period", "Period", Sort.LINE, limit=60)
COST_TEXT = Field("text", "Kostnad", Sort.LINE, limit=300)
FINANCIER = Field("financier", "Finansiär", Sort.LINE, limit=300)
_TABLES = ("periods", "costs", "financing", "applied")
_YEAR = re.compile(r"(19|20|21)\d{2}", re.ASCII)


def read_budget(
    given: Mapping[str, Any], found: Faults, categories: Collection[str] = COST_CATEGORIES
) -> dict[str, Any]:
    """Return the budget answers in their stored form; problems go to ``errors``.

    ``raw_answers["applied"]`` is öre by year, or rows of year and öre as on the page. Amounts are
    whole öre by period name.
    """
    _refuse_unknown(given, (), set(_TABLES), found)
    tables = {
        name: _rows(given.get(name), (name,), found, MAX_COSTS) for name in ("costs", "financing")
    }
    periods = _periods(given.get("periods") or [], tables["costs"], found)
    costs = [_cost(row, ("costs", i), periods, found) for i, row in enumerate(tables["costs"])]
    for index, row in enumerate(costs):
        if row and row["category"] not in list(categories):
            found.add(("costs", index, "category"), "application.no_category")
    payers = [_payer(row, ("financing", i), found) for i, row in enumerate(tables["financing"])]
    return {
        "periods": periods,
        "costs": [row for row in costs if row],
        "financing": [row for row in payers if row],
        "applied": _applied(given.get("applied") or {}, found),
    }


def _rows(given: Any, path: Path, found: Faults, limit: int | None) -> list[Mapping[str, Any]]:
    rows = given or []
    if not isinstance(rows, list) or not all(isinstance(row, Mapping) for row in rows):
        found.add(path, "application.not_rows")
        return []
    if limit and len(rows) > limit:
        found.add(path, "application.too_many_rows", number=len(rows), limit=limit)
    return rows


def _periods(given: Any, costs: Sequence[Mapping[str, Any]], found: Faults) -> list[str]:
    """Return the period (column) names; an unnamed column must have no amounts."""
    if not isinstance(given, list):
        found.add(("periods",), "application.not_rows")
        return []
    if len(given) > MAX_PERIODS:
        number, limit = len(given), MAX_PERIODS
        found.add(("periods",), "application.too_many_rows", number=number, limit=limit)
    names: list[str] = []
    for index, value in enumerate(given):
        name = read_text(PERIOD, value, ("periods", index), found)
        if value == "" and any(_amounts(row).get("") for row in costs):
            found.add(("periods", index), "application.no_period_name")
        elif name in names:
            found.add(("periods", index), "application.same_period", name=name)
        elif name:
            names.append(name)
    return names


def _amounts(row: Mapping[str, Any]) -> Mapping[str, Any]:
    amounts = row.get("amounts")
    return amounts if isinstance(amounts, Mapping) else {}


def _cost(
    row: Mapping[str, Any], path: Path, periods: Sequence[str], found: Faults
) -> dict[str, Any] | None:
    """Parse one cost row; None when it is empty."""
    _refuse_unknown(row, path, {"category", "text", "financier", "amounts"}, found)
    texts = {
        field.name: read_text(field, row.get(field.name) or "", (*path, field.name), found) or ""
        for field in (COST_TEXT, FINANCIER)
    }
    amounts = _read_amounts(row, path, periods, found)
    category = row.get("category") or ""
    if not (category or any(texts.values()) or amounts):
        return None
    return {"category": category, **texts, "amounts": amounts}


def _read_amounts(
    row: Mapping[str, Any], path: Path, periods: Sequence[str], found: Faults
) -> dict[str, int]:
    kept = {}
    for name, value in _amounts(row).items():
        here = (*path, "amounts", name)
        ore = read_ore(value, here, found)
        if ore and name and name.strip() not in periods:
            found.add(here, "application.unknown_period", name=name)
        if ore:
            kept[name.strip()] = ore
    return kept


def _payer(row: Mapping[str, Any], path: Path, found: Faults) -> dict[str, Any] | None:
    """Parse one financing row; None when it is empty."""
    _refuse_unknown(row, path, {"financier", "form", "ore"}, found)
    name = read_text(FINANCIER, row.get("financier") or "", (*path, "financier"), found) or ""
    form = row.get("form") or ""
    ore = read_ore(row.get("ore"), (*path, "ore"), found)
    if not (name or form or ore):
        return None
    if not name:
        found.add((*path, "financier"), "application.no_financier")
    if form not in list(FINANCING_FORMS):
        found.add((*path, "form"), "application.no_financing_form")
    return {"financier": name, "form": form, "ore": ore}


def _applied(given: Any, found: Faults) -> dict[str, int]:
    """Parse the amounts applied for into öre by calendar year."""
    if isinstance(given, Mapping):
        given = [{"year": year, "ore": ore} for year, ore in given.items()]

    years: dict[str, int] = {}
    for index, row in enumerate(_rows(given, ("applied",), found, None)):
        year = str(row.get("year") or "").strip()
        ore = read_ore(row.get("ore"), ("applied", index, "ore"), found)
        if not year and not ore:
            continue
        if not _YEAR.fullmatch(year):
            found.add(("applied", index, "year"), "application.bad_year")
        elif year in years:
            found.add(("applied", index, "year"), "application.same_year", name=year)
        else:
            years[year] = ore
    return dict(sorted(years.items()))


def _refuse_unknown(row: Mapping[str, Any], path: Path, known: set[str], found: Faults) -> None:
    for name in row.keys() - known:
        found.add((*path, name), "application.unknown_field", name=name)


MAX_ROWS = 25
"""Rows of one table that are kept; the page shows as many as there are."""


def read_answers(
    section: Section, given: Answers, fine: Collection[str] = ()
) -> tuple[dict[str, Any], tuple[Fault, ...]]:
    """Return a page's answers in their stored form, and their validation errors.

    Text is stripped, numbers with check digits are normalised, and empty values and rows are
    dropped. Error paths count rows as they were submitted. ``approved_numbers`` have been confirmed
    not to be personnummer (rule F4).
    """
    found = Faults(fine)
    if section.key == BUDGET:
        return read_budget(given, found, cost_kinds(section)), tuple(found)

    kept = _read_fields(section.fields, given, (), found)
    _check_ages(kept, found)
    return kept, tuple(found)


def _read_fields(
    fields: Sequence[Field], given: Mapping[str, Any], path: Path, found: Faults
) -> dict[str, Any]:
    _refuse_unknown(given, path, {field.name for field in fields}, found)
    kept = {}
    for field in fields:
        here = (*path, field.name)
        reader = _read_rows if field.sort is Sort.ROWS else read_value
        value = reader(field, given.get(field.name), here, found)
        if value is not None:
            kept[field.name] = value
    _check_period(kept, path, found)
    return kept


def _read_rows(field: Field, value: Any, path: Path, found: Faults) -> list[dict[str, Any]] | None:
    given = _rows(value, path, found, MAX_ROWS)
    rows = [_read_fields(field.fields, row, (*path, at), found) for at, row in enumerate(given)]
    return [row for row in rows if row] or None


def _check_period(kept: Answers, path: Path, found: Faults) -> None:
    first, last = kept.get("starts_on"), kept.get("ends_on")
    if first and last and last < first:
        found.add((*path, "ends_on"), "application.ends_before_start")


def _check_ages(kept: Answers, found: Faults) -> None:
    low, high = kept.get("age_from"), kept.get("age_to")
    if low is not None and high is not None and high < low:
        found.add(("age_to",), "application.age_order")


def numbers_in(answers: Any) -> list[str]:
    """List each personnummer-like number in a page's answers once, as it was written."""
    return list(dict.fromkeys(_numbers(answers)))


def _numbers(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield from sensitive.find_personal_numbers(cleaning.clean_text(value))
    elif isinstance(value, Mapping):
        for name, inner in value.items():
            yield from () if name == TELEPHONE else _numbers(inner)
    elif isinstance(value, list):
        for inner in value:
            yield from _numbers(inner)
