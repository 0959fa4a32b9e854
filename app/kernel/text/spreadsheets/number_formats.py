"""What Excel displays for a stored value, as far as the number format changes its meaning.

Only ``display_rounded`` rounds to the format's decimals. Dates are always written year first.
"""

import re
from datetime import date, datetime, time
from decimal import ROUND_HALF_UP, Decimal, localcontext
from functools import lru_cache
from typing import NamedTuple

_LITERAL = re.compile(r'"[^"]*"|\[[^\]]*\]|[\\_*].')
_SECTION = re.compile(r'(?:"[^"]*"|\\.|[^;])+')
_CONDITION = re.compile(r"\[[<>=]")
_SCALING_COMMAS = re.compile(r"[0#?.](,+)(?![,0#?])")  # each one divides by a thousand
_UNIT = re.compile(r"\b(?:[tkm]kr|mnkr|mdkr|[tkm]sek)\b", re.IGNORECASE)
_TEXT = rf"(?:{_LITERAL.pattern}|[-+()% $€£])*"
_PRINTED = re.compile(rf"(?P<before>{_TEXT})(?P<digits>(?i:general)|@|[#0?][#0?,]*(?:\.[0#?]+,*)?)?(?P<after>{_TEXT})")
_UNIT_BY_COMMAS = ("", "tkr", "mkr", "mdkr")


class Displayed(NamedTuple):
    """``implied_unit`` is "tkr" for a number that is scaled to thousands without saying so."""

    text: str
    implied_unit: str = ""


class _Format(NamedTuple):
    codes: str  # without literal text, in lower case
    commas: int
    unit: str


@lru_cache(maxsize=1024)
def _parse_format(number_format: str, *, negative: bool) -> _Format:
    sections = _SECTION.findall(number_format) or [""]
    section = sections[1] if negative and sections[1:] else sections[0]
    codes = _LITERAL.sub("", section).lower()
    if _CONDITION.search(number_format):  # the unit varies with the size; keep the stored number
        return _Format(codes, 0, "")
    commas = _SCALING_COMMAS.search(codes)
    unit = _UNIT.search(re.sub(r'["\\]', "", re.sub(r"[0#?]|_.", " ", section)))
    return _Format(codes, min(len(commas[1]), 3) if commas else 0, unit[0] if unit else "")


def display_value(value: object, number_format: str) -> Displayed:
    """Format a cell's value as Excel displays it: dates, percentages and scaled units."""
    if isinstance(value, int | float):
        return _display_number(value, _parse_format(number_format, negative=value < 0))
    if isinstance(value, datetime):
        return Displayed(f"{value:%Y-%m-%d %H:%M}")
    if isinstance(value, date):
        codes = _parse_format(number_format, negative=False).codes
        is_month = "y" in codes and "d" not in codes
        return Displayed(f"{value:%Y-%m}" if is_month else value.isoformat())
    return Displayed(f"{value:%H:%M}" if isinstance(value, time) else str(value))


def display_rounded(value: float, number_format: str) -> str | None:
    """Write a number as its format prints it; None for a format that is not understood."""
    sections = _SECTION.findall(number_format) or ["General"]
    index = 1 if value < 0 and sections[1:] else 2 if value == 0 and sections[2:] else 0
    parts = _PRINTED.fullmatch(sections[index])
    if parts is None or _CONDITION.search(number_format) or ";;" in number_format:
        return None
    before, digits, after = _print_literals(parts["before"]), parts["digits"] or "", _print_literals(parts["after"])
    is_percentage = "%" in _LITERAL.sub("", sections[index])
    number = abs(Decimal(str(value))).scaleb(2 * is_percentage - 3 * (len(digits) - len(digits.rstrip(","))))
    whole, _, decimals = digits.rstrip(",").partition(".")
    if digits.lower() in {"general", "@"}:
        text = _write_decimal(f"{number:.9f}")
    else:
        with localcontext(rounding=ROUND_HALF_UP):
            text = f"{number:{',' if ',' in whole else ''}.{len(decimals)}f}"
        text = text.replace(",", " ").replace(".", ",").zfill(whole.count("0"))
        text = text if "0" in digits or (digits and text.strip("0,")) else ""
    return " ".join(f"{'-' if value < 0 and not index else ''}{before}{text}{after}".replace("%", " %").split())


def _print_literals(codes: str) -> str:
    """Keep quoted and escaped text and currencies; drop colours and padding."""
    return re.sub(r'"([^"]*)"|\\(.)|\[\$([^\]-]*)[^\]]*\]|\[[^\]]*\]|[_*].', r"\1\2\3", codes)


def _display_number(value: float, form: _Format) -> Displayed:
    if "%" in form.codes:
        return Displayed(f"{_write_decimal(f'{value * 100:.6f}')} %")
    if form.commas:
        text = _write_decimal(f"{Decimal(f'{value:.2f}').scaleb(-3 * form.commas):f}")
    elif isinstance(value, int):
        text = str(value).zfill(len(form.codes) if re.fullmatch("0+", form.codes) else 0)
    else:
        text = _write_decimal(f"{value:.6f}")
    if not value:
        return Displayed(text)
    if form.unit:
        return Displayed(f"{text} {form.unit}")
    return Displayed(text, _UNIT_BY_COMMAS[form.commas])


def _write_decimal(number: str) -> str:
    """Strip a decimal number's trailing zeros, and use a decimal comma."""
    return number.rstrip("0").rstrip(".").replace(".", ",")
