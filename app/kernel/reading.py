"""Values as people type and paste them: one reader for each kind, for every form and import. Pure.

What has one plain meaning is read. What cannot be read or has two meanings raises
``UnreadableError`` with a sentence that names the cause.
"""

import re
from datetime import date, time
from decimal import Decimal
from itertools import accumulate, pairwise

from app.kernel.clock import today
from app.kernel.finding import luhn
from app.kernel.texts import clean, folded


class UnreadableError(ValueError):
    """A value that cannot be read; its text says in Swedish why, and how to write it."""


_YEARS = range(1900, 2101)
MONTHS = ("jan", "feb", "mar", "apr", "maj", "jun", "jul", "aug", "sep", "okt", "nov", "dec")
_WEEKDAYS = ("måndag", "tisdag", "onsdag", "torsdag", "fredag", "lördag", "söndag")
_IN_ENGLISH = {"may": "maj", "oct": "okt"}  # as a spreadsheet in English writes them
_MONTH = "|".join([*MONTHS, *_IN_ENGLISH])
_NAMED = re.compile(
    rf"(?P<day>\d{{1,2}})(?::?[ae])?[-.\s]*(?P<name>{_MONTH})[a-z]*[-.,\s]*'?(?P<year>\d+)?"
)
_NAMED_LAST = re.compile(
    rf"(?P<year>\d{{4}})[-,\s]*(?P<name>{_MONTH})[a-z]*[-\s]*(?P<day>\d{{1,2}})"
)
_YEAR_FIRST = re.compile(
    r"(?P<year>\d{2,4})\s*(?P<sign>[-/. ])\s*(?P<month>\d{1,2})\s*(?P=sign)\s*(?P<day>\d{1,2})"
)
_DAY_FIRST = re.compile(
    r"(?P<day>\d{1,2})\s*(?P<sign>[/.])\s*(?P<month>\d{1,2})(?:(?P<then>[-/. ]+)'?(?P<year>\d+))?"
)
_DAY_AND_HYPHENS = re.compile(r"(?P<day>\d{1,2})[- ](?P<month>\d{1,2})[- ](?P<year>\d{4})")
_IN_ONE = re.compile(r"(?P<year>(?:\d\d)?\d\d)(?P<month>\d\d)(?P<day>\d\d)")
_DAYLESS = re.compile(rf"(?P<month>(?:{_MONTH})[a-z]*)\.?\s+(?P<year>\d{{4}})|\d{{4}}-\d\d?")
_AT_A_TIME = re.compile(r"(?:[ t]\d\d?:\d\d(:\d\d(\.\d+)?)?z?|,? kl\.? ?\d\d?([.:]\d\d)?)$")
_HALF_A_YEAR = 6  # months
_YEARS_AHEAD = 30  # that two digits may mean
_HOW_DAY = "Skriv datumet som år-månad-dag, till exempel 2017-02-24."


def day(text: str, *, year: int | None = None) -> date:
    """Read "2017-02-24", "24/2 2017", "fredag 24 feb 2017" or "170224".

    ``year`` is the one that is meant when none is written, where that goes without saying.
    """
    typed = " ".join(folded(text).lower().split()).rstrip(".,; ")
    weekday, plain = _weekday(_AT_A_TIME.sub("", typed))
    found = next((m for p in _DAYS if (m := p.fullmatch(plain))), None)
    if found is None:
        dayless = _DAYLESS.fullmatch(plain)
        raise UnreadableError(f"Skriv vilken dag också. {_HOW_DAY}" if dayless else _HOW_DAY)
    read = _date(found, typed, year)
    if weekday and _WEEKDAYS[read.weekday()][:3] != weekday[:3]:
        actual = _WEEKDAYS[read.weekday()]
        raise UnreadableError(f"{read} är en {actual}, inte en {weekday}. Kontrollera dagen.")
    return read


_DAYS = (_IN_ONE, _DAY_FIRST, _YEAR_FIRST, _DAY_AND_HYPHENS, _NAMED, _NAMED_LAST)


def _weekday(text: str) -> tuple[str, str]:
    """Return a weekday that the text begins with, and the rest."""
    head, _, rest = text.partition(" ")
    word = head.rstrip(".,").removesuffix("en")
    named = next((name for name in _WEEKDAYS if len(word) > 1 and name.startswith(word)), "")
    return named, (rest if named else text).removeprefix("den ")


def _date(found: re.Match[str], typed: str, meant: int | None) -> date:
    parts = found.groupdict()
    name = parts.get("name")
    month = MONTHS.index(_IN_ENGLISH.get(name, name)) + 1 if name else int(parts["month"])
    year = parts["year"] or (str(meant) if meant else None)
    if year is None:
        raise UnreadableError(f"Skriv året också, till exempel {found[0]} {_nearest_year(month)}.")
    whole = _whole_year(year)
    if len(year) == len("17") and whole and _has_clear_year(found):
        year = whole
    if len(year) != len("2017") or int(year) not in _YEARS:
        raise UnreadableError(
            f"Året {year} kan inte stämma. Skriv det med fyra siffror: {whole or today().year}."
        )
    number = int(parts["day"])
    if found.re is _DAY_FIRST and "/" in typed and month > len(MONTHS) >= number:
        month, number = number, month  # 2/24/2017, as a spreadsheet in English writes it
    try:
        return date(int(year), month, number)
    except ValueError:
        raise UnreadableError(f"Datumet {typed} finns inte. Kontrollera dag och månad.") from None


def _nearest_year(month: int) -> int:
    """Return the year whose month is the nearest: in December "8 jan" is next year's."""
    away = month - today().month
    return today().year + (away < -_HALF_A_YEAR) - (away > _HALF_A_YEAR)


def _whole_year(year: str) -> str:
    """Return what two digits of a year mean, or nothing when they may mean another century."""
    near = len(year) == len("17") and int(year) + 2000 <= today().year + _YEARS_AHEAD
    return f"20{year}" if near else ""


def _has_clear_year(found: re.Match[str]) -> bool:
    """Say whether 1/3-27 or 1 mars 27 was written, and not 01-03-27 or 1/3/27."""
    if found.re is _DAY_FIRST:
        return found["then"].strip() != found["sign"]
    return found.re in (_NAMED, _IN_ONE)


_CLOCK = re.compile(
    r"(?:kl(?:ockan)?\.?\s*)?(?P<hour>\d{1,2}?)(?:\s*[.:, ]?\s*(?P<minute>\d{2})(?:[.:]\d{2})?)?"
)
_CLOCKS = re.compile(r"\d\s*(?:-|till|och)\s*(?:kl\.?\s*)?\d")


def clock(text: str) -> time:
    """Read "09.00", "9", "kl. 9" or "900" as a time of day."""
    typed = " ".join(folded(text).lower().split()).rstrip(".,")
    if _CLOCKS.search(typed):
        raise UnreadableError(f"{text.strip()} är två klockslag. Skriv ett, till exempel 09.00.")
    found = _CLOCK.fullmatch(typed)
    hour, minute = (int(part or 0) for part in found.groups()) if found else (99, 0)
    if (hour, minute) == (24, 0):
        return time(0)
    if hour not in range(24) or minute not in range(60):
        raise UnreadableError("Skriv klockslaget med timme och minut, till exempel 09.00.")
    return time(hour, minute)


_ABOUT = re.compile(r"^(?:c:?a\b\.?|cirka|ungefär|omkring|~|\+)\s*")
_AROUND_NUMBER = ' ";*'  # from other cells, a footnote
_SEVERAL = re.compile(r"\d\s*(?:-|till|eller)\s*\d")
_WHOLE = re.compile(
    r"(?P<number>-?(?:\d{1,3}(?:[ .]\d{3})+|\d+))(?:[,.]0{1,2})?"
    r"\s*(?P<unit>%|(?:st\.?\s+)?[a-zåäö]+\.?(?:\s*(?:/|per)\s*[a-zåäö]+)?)?"
)
_NO_UNIT = re.compile(r"halv|tusen|milj|dussin|tjog|och$")
_LARGEST = 999_999_999


def _number_in(text: str) -> str:
    """Return what was typed without the signs and words that change no number."""
    typed = " ".join(folded(text).lower().split()).lstrip("'=").strip(_AROUND_NUMBER).rstrip(".,")
    return "0" if typed == "-" else _ABOUT.sub("", typed)


def whole(text: str) -> int:
    """Read "7", "7 dagar", "50 %", "ca 20" or "1 000"."""
    typed = _number_in(text)
    if _SEVERAL.search(typed):
        raise UnreadableError(f"{text.strip()} är två tal. Skriv ett, till exempel 7.")
    found = _WHOLE.fullmatch(typed)
    if found is None or _NO_UNIT.match(found["unit"] or ""):
        raise UnreadableError("Skriv ett heltal med siffror, till exempel 7.")
    number = int(re.sub(r"[ .]", "", found["number"]))
    if abs(number) > _LARGEST:
        raise UnreadableError("Talet är för stort. Kontrollera det.")
    return number


_UNIT = re.compile(
    r"^(?:kr|sek)\.?\s*|(?<=[\d\s])(?:kr(?:onor)?\.?|sek|:-|,-)$|(?<=[a-z.] )kr(?:onor)?$"
)
_TIMES = (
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
_AFTER = re.compile(r"(?:\d|:-|kr)\s*(?P<words>(?:/|\+|per|inkl|exkl|om)\D*)$")
_HOW_MONEY = "Skriv beloppet i kronor med siffror, till exempel 600 000 eller 1 250,50."
_LARGEST_ORE = 10_000_000_000_000
_FEW_ORE = 1_000  # with decimals and without "kr", millions may be meant


def ore(text: str) -> int:
    """Read "600 000", "1.220.000 kr", "1,22 miljoner" or "1220 tkr" as whole öre."""
    cells = [cell.strip() for cell in re.split(r"[\t\n]+", clean(text)) if cell.strip()]
    if len(cells) > 1:
        raise UnreadableError(
            f"Det står flera belopp här: {' och '.join(cells)}. Skriv ett i varje ruta."
        )
    typed = _number_in(text)
    less = re.fullmatch(r"\((.+)\)", typed)  # as bookkeeping writes what is below nothing
    typed = f"-{less[1]}" if less else typed
    plain = _UNIT.sub("", typed).strip()
    times = next((number for end, number in _TIMES if end.search(plain)), 1)
    for end, _ in _TIMES:
        plain = end.sub("", plain)
    found = _AMOUNT.fullmatch(plain)
    if found is None:
        after = _AFTER.search(typed)
        raise UnreadableError(
            f"Skriv bara beloppet, utan ”{after['words'].strip()}”." if after else _HOW_MONEY
        )
    number = re.sub(r"[ .,']", "", found["whole"])
    amount = Decimal(f"{number}.{found['part'] or found['old'] or 0}") * times * 100
    _check_amount(amount, found, typed, plain, times=times)
    return int(-amount if found["sign"] else amount)


def _check_amount(
    amount: Decimal, found: re.Match[str], typed: str, plain: str, *, times: int
) -> None:
    """Ask about what has two meanings, and about what nobody means."""
    part = found["part"] or ""
    if times == 1 and len(part) == len("000") and found["whole"] != "0":
        # 1,220 is 1 220 in English, and 1,22 in Swedish
        raise UnreadableError(f"Menas {found['whole']} {part} kr? Skriv det då utan komma.")
    if typed == plain and part and 0 < amount < _FEW_ORE:
        raise UnreadableError(
            f"Menas {plain} miljoner eller {plain} kr? Skriv beloppet i kronor, till exempel "
            "1 500 000, eller skriv kr efter."
        )
    if amount != amount.to_integral_value():
        raise UnreadableError("Beloppet har en del av ett öre. Skriv högst två decimaler.")
    if amount > _LARGEST_ORE:
        raise UnreadableError("Beloppet är för stort. Kontrollera det.")


_EURO = re.compile(r"^(?:€|eur)\s*|\s*(?:€|eur|euro)$")
_KRONOR = re.compile(r"kr|sek|:-")


def euro(text: str) -> int:
    """Read "12 500 €", "EUR 12.500" or "12 500" as whole euro."""
    typed = _EURO.sub("", _number_in(text))
    if _KRONOR.search(typed):
        raise UnreadableError("Beloppet står i kronor. Räkna om det till euro.")
    try:
        amount, part = divmod(ore(f"{typed} kr"), 100)
    except UnreadableError:
        part = 1
    if part:
        raise UnreadableError("Skriv beloppet i hela euro med siffror, till exempel 12 500.")
    return amount


_EMAIL = re.compile(r"[^@\s,;<>\"]+@[^@\s,;<>\".]+(?:\.[^@\s,;<>\".]+)+")
_HOW_EMAIL = "Skriv e-postadressen med @ och punkt, till exempel anna@kommunen.se."
_AROUND = " \t\n<>'\"’‘”“,;.()[]|/"


def email(text: str) -> str:
    """Read "Helena Rosvall <h@x.se>", "mailto:h@x.se" or "H@X.SE;" as the address, "h@x.se"."""
    typed = folded(text).casefold()  # Word has made hyphens that are none in an address
    found = [one.strip(_AROUND) for one in re.split(r"[\s,;:<>()\[\]]+|\?\S*", typed)]
    addresses = list(dict.fromkeys(one for one in found if "@" in one))
    if len(addresses) > 1:
        raise UnreadableError(f"Det står flera adresser här: {' och '.join(addresses)}. Skriv en.")
    if not addresses or not _EMAIL.fullmatch(addresses[0]):
        raise UnreadableError(_HOW_EMAIL)
    return addresses[0]


_PREFIX = re.compile(r"^(?:org|moms|vat)[a-zåäö]*\.?\s*-?(?:nr|no|nummer)?[.:]*\s*")
_TEN = re.compile(r"(?:16)?(\d{6})(\d{4})", re.ASCII)
_VAT = re.compile(r"se(\d{10})01")


def organisation_number(text: str) -> str:
    """Read "2220001933", "Org.nr 222000-1933" or "SE222000193301" as "222000-1933"."""
    typed = re.sub(r"[\s-]|[.,;]+$", "", _PREFIX.sub("", folded(text).lower()))
    found = _TEN.fullmatch(_VAT.sub(r"\1", typed))
    if found is None or not luhn("".join(found.groups())):
        raise UnreadableError("Organisationsnumret stämmer inte. Kontrollera de tio siffrorna.")
    return "-".join(found.groups())


_TELEPHONE_WORD = re.compile(r"^(?:tel(?:efon)?|tfn|mobil|mob)\w*[.:\s]*")
_AREA = re.compile(
    r"08|077\d|07\d|0(?:1[013689]|2[0136]|3[1356]|4[0246]|54|6[03]|90)|0\d{3}"
)  # the numbering plan's short codes; the others have four digits


def telephone(text: str) -> str:
    """Read "+46 70 174 06 11", "070/1740611" or Excel's "701740611" as "070-174 06 11"."""
    typed = _TELEPHONE_WORD.sub("", folded(text).lower().lstrip("'")).replace("(0)", "")
    digits = re.sub(r"[\s()./-]", "", typed).rstrip(",;")
    digits = re.sub(r"^(?:\+460?|00460?|46(?=\d{9}$))", "0", digits)
    if re.fullmatch(r"(?:\+|00)\d{7,15}", digits):
        return " ".join(typed.split())  # abroad, where numbers are grouped in other ways
    digits = digits if digits.startswith("0") else f"0{digits}"
    area = _AREA.match(digits)
    if area is None or not re.fullmatch(r"\d{8,10}", digits):
        raise UnreadableError("Skriv ett telefonnummer med riktnummer, till exempel 070-174 06 11.")
    rest = digits[area.end() :]
    sizes = {5: (3, 2), 6: (2, 2, 2), 7: (3, 2, 2), 8: (3, 3, 2)}.get(len(rest), (len(rest),))
    ends = list(accumulate(sizes, initial=0))
    return f"{area[0]}-{' '.join(rest[start:end] for start, end in pairwise(ends))}"
