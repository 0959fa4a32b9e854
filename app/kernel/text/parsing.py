"""Lenient parsers for typed and pasted values, shared by all forms and imports. Pure.

Any input with one obvious meaning is accepted. Invalid or ambiguous input raises ``ParseError``
with a message that names the cause.
"""

import re
import unicodedata
from contextlib import suppress
from datetime import date, time
from decimal import Decimal
from itertools import accumulate, pairwise

from app.kernel.core.clock import today
from app.kernel.text.cleaning import clean_text, fold_for_search
from app.kernel.text.sensitive_content import is_luhn_valid


class ParseError(ValueError):
    """Invalid input. The message says in Swedish what is wrong and how to write the value."""


_VALID_YEARS = range(1900, 2101)
MONTHS = ("jan", "feb", "mar", "apr", "maj", "jun", "jul", "aug", "sep", "okt", "nov", "dec")
_WEEKDAYS = ("måndag", "tisdag", "onsdag", "torsdag", "fredag", "lördag", "söndag")
_ENGLISH_MONTHS = {"may": "maj", "oct": "okt"}  # from English-language spreadsheets
_MONTH = "|".join([*MONTHS, *_ENGLISH_MONTHS])
_DAY_MONTH_NAME = re.compile(rf"(?P<day>\d{{1,2}})(?::?[ae])?[-.\s]*(?P<name>{_MONTH})[a-z]*[-.,\s]*'?(?P<year>\d+)?")
_YEAR_MONTH_NAME = re.compile(rf"(?P<year>\d{{4}})[-,\s]*(?P<name>{_MONTH})[a-z]*[-\s]*(?P<day>\d{{1,2}})")
_YEAR_FIRST = re.compile(r"(?P<year>\d{2,4})\s*(?P<sign>[-/. ])\s*(?P<month>\d{1,2})\s*(?P=sign)\s*(?P<day>\d{1,2})")
_DAY_FIRST = re.compile(r"(?P<day>\d{1,2})\s*(?P<sign>[/.])\s*(?P<month>\d{1,2})(?:(?P<then>[-/. ]+)'?(?P<year>\d+))?")
_ISO_DATE = re.compile(r"(?:19|20)\d\d-\d\d-\d\d", re.ASCII)
_DAY_AND_HYPHENS = re.compile(r"(?P<day>\d{1,2})[- ](?P<month>\d{1,2})[- ](?P<year>\d{4})")
_COMPACT_DATE = re.compile(r"(?P<year>(?:\d\d)?\d\d)(?P<month>\d\d)(?P<day>\d\d)")
_MONTH_AND_YEAR = re.compile(rf"(?P<month>(?:{_MONTH})[a-z]*)\.?\s+(?P<year>\d{{4}})|\d{{4}}-\d\d?")
_TIME_SUFFIX = re.compile(r"(?:[ t]\d\d?:\d\d(:\d\d(\.\d+)?)?z?|,? kl\.? ?\d\d?([.:]\d\d)?)$")
_HALF_A_YEAR = 6  # months
_NEAR_DAYS = 120  # the same day in any other year is then twice as far away
_MAX_YEARS_AHEAD = 30  # how far into the future a two-digit year may lie
_DATE_HINT = "Skriv datumet som år-månad-dag, till exempel 2017-02-24."


def parse_date(text: str, *, year: int | None = None) -> date:
    """Parse "2017-02-24", "24/2 2017", "fredag 24 feb 2017" or "170224".

    ``year`` is the default for input without a year. Pass it only where the year is obvious.
    """
    if _ISO_DATE.fullmatch(text):  # fast path for long lists
        with suppress(ValueError):
            return date.fromisoformat(text)
    normalized = " ".join(fold_for_search(text).lower().split()).rstrip(".,; ")
    weekday, date_text = _split_weekday(_TIME_SUFFIX.sub("", normalized))
    match = next((candidate for pattern in _DATE_PATTERNS if (candidate := pattern.fullmatch(date_text))), None)
    if match is None:
        lacks_day = _MONTH_AND_YEAR.fullmatch(date_text)
        raise ParseError(f"Ange också dag. {_DATE_HINT}" if lacks_day else _DATE_HINT)
    parsed = _date_from_match(match, normalized, year)
    if weekday and _WEEKDAYS[parsed.weekday()][:3] != weekday[:3]:
        actual_weekday = _WEEKDAYS[parsed.weekday()]
        raise ParseError(f"{parsed} är en {actual_weekday}, inte en {weekday}. Kontrollera dagen.")
    return parsed


def parse_near_date(text: str) -> date:
    """Like ``parse_date``, but a date without a year is accepted when it is clearly near today.

    For what somebody types today. A date in a file may be of any year.
    """
    try:
        return parse_date(text)
    except ParseError:
        for year in range(today().year - 1, today().year + 2):
            with suppress(ParseError):
                day = parse_date(text, year=year)
                if abs((day - today()).days) <= _NEAR_DAYS:
                    return day
        raise


def parse_coming_date(text: str) -> date:
    """Like ``parse_near_date``, for a day that usually lies ahead: a past one needs its year."""
    try:
        return parse_date(text)
    except ParseError as error:
        days = []
        for year in range(today().year - 1, today().year + 2):
            with suppress(ParseError):
                days.append(parse_date(text, year=year))
        next_day = next((day for day in days if day >= today()), None)
        if next_day is None:
            raise
        if (next_day - today()).days > _NEAR_DAYS:
            examples = [day for day in days if -_NEAR_DAYS <= (day - today()).days < 0] + [next_day]
            raise ParseError(f"Skriv året också, till exempel {' eller '.join(map(str, examples))}.") from error
        return next_day


_DATE_PATTERNS = (_COMPACT_DATE, _DAY_FIRST, _YEAR_FIRST, _DAY_AND_HYPHENS, _DAY_MONTH_NAME, _YEAR_MONTH_NAME)


def _split_weekday(text: str) -> tuple[str, str]:
    """Split off a leading weekday. Returns (weekday or "", the rest)."""
    head, _, rest = text.partition(" ")
    word = head.rstrip(".,").removesuffix("en")
    weekday = next((name for name in _WEEKDAYS if len(word) > 1 and name.startswith(word)), "")
    return weekday, (rest if weekday else text).removeprefix("den ")


def _date_from_match(match: re.Match[str], normalized: str, default_year: int | None) -> date:
    parts = match.groupdict()
    name = parts.get("name")
    month = MONTHS.index(_ENGLISH_MONTHS.get(name, name)) + 1 if name else int(parts["month"])
    year = parts["year"] or (str(default_year) if default_year else None)
    if year is None:
        raise ParseError(f"Skriv året också, till exempel {match[0]} {_nearest_year(month)}.")
    full_year = _expand_year(year)
    if len(year) == len("17") and full_year and _has_clear_year(match):
        year = full_year
    if len(year) != len("2017") or int(year) not in _VALID_YEARS:
        raise ParseError(f"Året {year} kan inte stämma. Skriv det med fyra siffror: {full_year or today().year}.")
    day_of_month = int(parts["day"])
    if match.re is _DAY_FIRST and "/" in normalized and month > len(MONTHS) >= day_of_month:
        month, day_of_month = day_of_month, month  # US order: 2/24/2017
    try:
        return date(int(year), month, day_of_month)
    except ValueError:
        raise ParseError(f"Datumet {normalized} finns inte. Kontrollera dag och månad.") from None


def _nearest_year(month: int) -> int:
    """The year that puts the month closest to today: in December, "8 jan" is next year."""
    months_ahead = month - today().month
    return today().year + (months_ahead < -_HALF_A_YEAR) - (months_ahead > _HALF_A_YEAR)


def _expand_year(year: str) -> str:
    """Expand a two-digit year. Returns "" if it could belong to another century."""
    is_this_century = len(year) == len("17") and int(year) + 2000 <= today().year + _MAX_YEARS_AHEAD
    return f"20{year}" if is_this_century else ""


def _has_clear_year(match: re.Match[str]) -> bool:
    """Whether it is clear which part is the year: 1/3-27 or 1 mars 27, not 01-03-27 or 1/3/27."""
    if match.re is _DAY_FIRST:
        return match["then"].strip() != match["sign"]
    return match.re in (_DAY_MONTH_NAME, _COMPACT_DATE)


_TIME = re.compile(r"(?:kl(?:ockan)?\.?\s*)?(?P<hour>\d{1,2}?)(?:\s*[.:, ]?\s*(?P<minute>\d{2})(?:[.:]\d{2})?)?")
_TIME_RANGE = re.compile(r"\d\s*(?:-|till|och)\s*(?:kl\.?\s*)?\d")


def parse_time(text: str) -> time:
    """Parse "09.00", "9", "kl. 9" or "900" as a time of day."""
    normalized = " ".join(fold_for_search(text).lower().split()).rstrip(".,")
    if _TIME_RANGE.search(normalized):
        raise ParseError(f"{text.strip()} är två klockslag. Skriv ett, till exempel 09.00.")
    match = _TIME.fullmatch(normalized)
    hour, minute = (int(part or 0) for part in match.groups()) if match else (99, 0)
    if (hour, minute) == (24, 0):
        return time(0)
    if hour not in range(24) or minute not in range(60):
        raise ParseError("Skriv klockslaget med timme och minut, till exempel 09.00.")
    return time(hour, minute)


_APPROXIMATELY = re.compile(r"^(?:c:?a\b\.?|cirka|ungefär|omkring|~|\+)\s*")
_NUMBER_PADDING = ' ";*'  # left over from neighbouring cells or a footnote
_NUMBER_RANGE = re.compile(r"\d\s*(?:-|till|eller)\s*\d")
_INTEGER = re.compile(
    r"(?P<number>-?(?:\d{1,3}(?:[ .]\d{3})+|\d+))(?:[,.]0{1,2})?"
    r"\s*(?P<unit>%|(?:st\.?\s+)?[a-zåäö]+\.?(?:\s*(?:/|per)\s*[a-zåäö]+)?)?"
)
_NUMBER_WORD = re.compile(r"halv|tusen|milj|dussin|tjog|och$")
_MAX_INTEGER = 999_999_999


def _normalize_number(text: str) -> str:
    """Strip the characters and words that do not affect the value, such as "ca" or Excel's "="."""
    normalized = " ".join(fold_for_search(text).lower().split()).lstrip("'=").strip(_NUMBER_PADDING).rstrip(".,")
    return "0" if normalized == "-" else _APPROXIMATELY.sub("", normalized)


def parse_integer(text: str) -> int:
    """Parse "7", "7 dagar", "50 %", "ca 20" or "1 000"."""
    normalized = _normalize_number(text)
    if _NUMBER_RANGE.search(normalized):
        raise ParseError(f"{text.strip()} är två tal. Skriv ett, till exempel 7.")
    match = _INTEGER.fullmatch(normalized)
    if match is None or _NUMBER_WORD.match(match["unit"] or ""):
        raise ParseError("Skriv ett heltal med siffror, till exempel 7.")
    number = int(re.sub(r"[ .]", "", match["number"]))
    if abs(number) > _MAX_INTEGER:
        raise ParseError("Talet är för stort. Kontrollera det.")
    return number


_CURRENCY = re.compile(r"^(?:kr|sek)\.?\s*|(?<=[\d\s])(?:kr(?:onor)?\.?|sek|:-|,-)$|(?<=[a-z.] )kr(?:onor)?$")
_MULTIPLIERS = (
    (re.compile(r"\s*(?<![a-z])(?:tkr|kkr|tsek|ksek|tusen|k)\.?$"), 1_000),
    (re.compile(r"\s*(?<![a-z])(?:mkr|mnkr|msek|milj(?:on(?:er)?)?|m)\.?$"), 1_000_000),
    (re.compile(r"\s*(?:mdkr|mdr|miljard(?:er)?)\.?$"), 1_000_000_000),
)
_AMOUNT = re.compile(
    r"(?P<sign>-?)\s?"
    r"(?P<whole>\d{1,3}(?P<gap>[ .'])\d{3}(?:(?P=gap)\d{3})*|\d{1,3}(?:,\d{3}){2,}"
    r"|\d{1,3},\d{3}(?=\.\d)|\d+)"
    r"(?:[,.](?P<part>\d+)|:(?P<old>\d\d))?"
)
_TRAILING_WORDS = re.compile(r"(?:\d|:-|kr)\s*(?P<words>(?:/|\+|per|inkl|exkl|om)\D*)$")
_MONEY_HINT = "Skriv beloppet i kronor med siffror, till exempel 600 000."
_MAX_ORE = 10_000_000_000_000
_AMBIGUOUS_BELOW_ORE = 1_000  # below this, decimals without "kr" may mean millions


def parse_ore(text: str) -> int:
    """Parse "600 000", "1.220.000 kr", "1,22 miljoner" or "1220 tkr" into öre."""
    cells = [cell.strip() for cell in re.split(r"[\t\n]+", clean_text(text)) if cell.strip()]
    if len(cells) > 1:
        raise ParseError(f"Fältet innehåller flera belopp: {' och '.join(cells)}. Skriv ett i varje ruta.")
    normalized = _normalize_number(text)
    parenthesized = re.fullmatch(r"\((.+)\)", normalized)  # accounting style for negatives
    normalized = f"-{parenthesized[1]}" if parenthesized else normalized
    bare = _CURRENCY.sub("", normalized).strip()
    multiplier = next((factor for suffix, factor in _MULTIPLIERS if suffix.search(bare)), 1)
    for suffix, _ in _MULTIPLIERS:
        bare = suffix.sub("", bare)
    match = _AMOUNT.fullmatch(bare)
    if match is None:
        trailing = _TRAILING_WORDS.search(normalized)
        raise ParseError(f"Skriv bara beloppet, utan ”{trailing['words'].strip()}”." if trailing else _MONEY_HINT)
    digits = re.sub(r"[ .,']", "", match["whole"])
    amount = Decimal(f"{digits}.{match['part'] or match['old'] or 0}") * multiplier * 100
    _validate_amount(amount, match, normalized, bare, multiplier=multiplier)
    return int(-amount if match["sign"] else amount)


def _validate_amount(amount: Decimal, match: re.Match[str], normalized: str, bare: str, *, multiplier: int) -> None:
    """Reject ambiguous and implausible amounts."""
    decimals = match["part"] or ""
    if multiplier == 1 and len(decimals) == len("000") and match["whole"] != "0":
        # 1,220 is 1 220 in English, and 1,22 in Swedish
        raise ParseError(f"Menas {match['whole']} {decimals} kr? Skriv det då utan komma.")
    if normalized == bare and decimals and 0 < amount < _AMBIGUOUS_BELOW_ORE:
        raise ParseError(
            f"Menas {bare} miljoner eller {bare} kr? Skriv beloppet i kronor, till exempel "
            "1 500 000, eller skriv kr efter."
        )
    if amount != amount.to_integral_value():
        raise ParseError("Beloppet har för många decimaler. Skriv högst två decimaler.")
    if amount > _MAX_ORE:
        raise ParseError("Beloppet är för stort. Kontrollera det.")


_EURO = re.compile(r"^(?:€|eur)\s*|\s*(?:€|eur|euro)$")
_KRONOR = re.compile(r"kr|sek|:-")


def parse_euro(text: str) -> int:
    """Parse "12 500 €", "EUR 12.500" or "12 500" into whole euros."""
    normalized = _EURO.sub("", _normalize_number(text))
    if _KRONOR.search(normalized):
        raise ParseError("Beloppet är angivet i kronor. Räkna om det till euro.")
    try:
        amount, cents = divmod(parse_ore(f"{normalized} kr"), 100)
    except ParseError:
        cents = 1
    if cents:
        raise ParseError("Skriv beloppet i hela euro med siffror, till exempel 12 500.")
    return amount


_EMAIL = re.compile(r"[^@\s,;<>\"]+@[^@\s,;<>\".]+(?:\.[^@\s,;<>\".]+)+")
_EMAIL_HINT = "Skriv e-postadressen med @ och punkt, till exempel anna@kommunen.se."
_EMAIL_PADDING = " \t\n<>'\"’‘”“,;.()[]|/"
_BESIDE_ADDRESS = re.compile(
    r"""(?: (?<![^,;\n]) [^@,;.<>\n]{1,60}, | (?<![^\s,;<>(\[]) )  # the start of a word, or a surname and its comma
        [^@,;<>\n]{1,200} (?= : | [<(\[][^@<(\[]*@ )  # a name before a bracketed address, or a label such as "mailto:"
    | \([^@()]*\)  # a remark in brackets
    | \?\S*  # the query of a mailto link
    | \s(?:och|samt)\s""",
    re.VERBOSE,
)


def parse_email(text: str) -> str:
    """Extract "h@x.se" from "Helena Rosvall <h@x.se>", "mailto:h@x.se" or "H@X.SE;"."""
    addresses = parse_emails(text)
    if len(addresses) > 1:
        raise ParseError(f"Fältet innehåller flera adresser: {' och '.join(addresses)}. Skriv en.")
    return addresses[0]


def parse_emails(text: str) -> list[str]:
    """Extract one or more addresses, each once. Any other word is refused, since it may be a mistyped address."""
    normalized = fold_for_search(text.replace("\t", ":")).casefold()  # Word turns hyphens into dashes
    addresses = []
    for part in re.split(r"[,;\n]", _BESIDE_ADDRESS.sub(" ", normalized)):
        tokens = list(filter(None, (token.strip(_EMAIL_PADDING) for token in re.split(r"[\s:<>()\[\]]", part))))
        if not all(map(_EMAIL.fullmatch, tokens)):
            raise ParseError(f"”{part.strip(_EMAIL_PADDING)}” är ingen e-postadress. {_EMAIL_HINT}")
        addresses += tokens
    if not addresses:
        raise ParseError(_EMAIL_HINT)
    return list(dict.fromkeys(addresses))


_ORG_NUMBER_LABEL = re.compile(r"^(?:org|moms|vat)[a-zåäö]*\.?\s*-?(?:nr|no|nummer)?[.:]*\s*")
_ORG_NUMBER = re.compile(r"(?:16)?(\d{6})(\d{4})", re.ASCII)
_VAT_NUMBER = re.compile(r"se(\d{10})01")


def parse_organisation_number(text: str) -> str:
    """Normalize "2220001933", "Org.nr 222000-1933" or "SE222000193301" to "222000-1933"."""
    normalized = re.sub(r"[\s-]|[.,;]+$", "", _ORG_NUMBER_LABEL.sub("", fold_for_search(text).lower()))
    match = _ORG_NUMBER.fullmatch(_VAT_NUMBER.sub(r"\1", normalized))
    if match is None or not is_luhn_valid("".join(match.groups())):
        raise ParseError("Organisationsnumret stämmer inte. Kontrollera de tio siffrorna.")
    return "-".join(match.groups())


_PHONE_LABEL = re.compile(r"^(?:tel(?:efon)?|tfn|mobil|mob)\w*[.:\s]*")
_AREA_CODE = re.compile(
    r"08|077\d|07\d|0(?:1[013689]|2[0136]|3[1356]|4[0246]|54|6[03]|90)|0\d{3}"
)  # the short area codes of the Swedish numbering plan; all others have four digits


def parse_phone(text: str) -> str:
    """Normalize "+46 70 174 06 11", "070/1740611" or Excel's "701740611" to "070-174 06 11"."""
    normalized = _PHONE_LABEL.sub("", fold_for_search(unicodedata.normalize("NFKC", text)).lower().lstrip("'")).replace(
        "(0)", ""
    )
    digits = re.sub(r"[\s()./-]", "", normalized).rstrip(",;")
    digits = re.sub(r"^(?:\+460?|00460?|46(?=\d{9}$))", "0", digits)
    if re.fullmatch(r"(?:\+|00)\d{7,15}", digits):
        return " ".join(normalized.split())  # foreign numbers keep their own grouping
    digits = digits if digits.startswith("0") else f"0{digits}"
    area_code = _AREA_CODE.match(digits)
    if area_code is None or not re.fullmatch(r"\d{8,10}", digits):
        raise ParseError("Skriv ett telefonnummer med riktnummer, till exempel 070-174 06 11.")
    local = digits[area_code.end() :]
    group_sizes = {5: (3, 2), 6: (2, 2, 2), 7: (3, 2, 2), 8: (3, 3, 2)}.get(len(local), (len(local),))
    bounds = list(accumulate(group_sizes, initial=0))
    return f"{area_code[0]}-{' '.join(local[start:end] for start, end in pairwise(bounds))}"
