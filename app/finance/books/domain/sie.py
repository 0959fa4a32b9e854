"""Parse SIE 1–4 as programs really write it: read balances and objects, count vouchers."""

import re
import zlib
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import date

from app.finance.books.domain.checks import MOST_OBJECTS
from app.finance.books.domain.parsed import (
    Balances,
    ParsedFile,
    dimension_of,
    is_balance,
    object_key,
)
from app.kernel.core.errors import DomainError
from app.kernel.text import table_reader

LOST = "\ufffd"
_BEGINS = re.compile(r"[\s\ufeff]*#[A-Za-z]")
_SURELY = re.compile(r"(?i)(?:^|[\r\n\ufeff])\s*#(?:FLAGGA|SIETYP|FORMAT|PROGRAM|RAR|KONTO)\b")
_FIELD = re.compile(r'"((?:\\"|[^"])*)"?|([{}])|([^ \t{}"][^ \t{}]*)')
_AMOUNT = re.compile(r"([-+]?)(?=[.,]?\d)(\d{0,13})(?:[.,](\d*))?", re.ASCII)
# Records that say nothing that a report needs.
_LEFT = re.compile(
    r"#(?:FORMAT|PROSA|FTYP|FNR|BKOD|ADRESS|TAXAR|KTYP|ENHET|SRU|OIB|PBUDGET|[RB]TRANS)"
)
_NAMES = {"#FNAMN": "company", "#KPTYP": "chart"}
_DAYS = {"#GEN": "made_on", "#OMFATTN": "covers_to_on"}
_PEOPLE = {"7", "8", "9", "10"}  # the dimensions of employees, customers, suppliers and invoices
_SWEDISH = "åäöÅÄÖé"
_MOST_LINES, _LONGEST_LINE = 1_000_000, 10_000
_SHOWN = 60  # characters of a faulty line


def is_sie(content: bytes) -> bool:
    """Return whether the content starts like a SIE file."""
    start = decoded(content[:4096])[0].removeprefix("∩╗┐").removeprefix("ï»¿")
    return bool(_BEGINS.match(start) and _SURELY.search(start))


def decoded(content: bytes) -> tuple[str, str]:
    """Decode a SIE file and return the text and the detected encoding.

    Every file declares PC8, so the encoding is guessed from the Swedish letters.
    """
    if b"\0" in content[:4]:
        return table_reader.decode_text(content[: len(content) // 2 * 2]), "utf-16"
    if not content.isascii():
        with suppress(UnicodeDecodeError):
            content.decode()
            return table_reader.decode_text(content), "utf-8"
    tried = [(content.decode(name, "replace"), name) for name in ("cp437", "cp1252", "mac_roman")]
    return max(tried, key=lambda one: sum(map(one[0].count, _SWEDISH)))


@dataclass(slots=True)
class _Record:
    row: int
    line: str
    label: str
    fields: list[str]  # an object list is one empty field
    objects: list[str]  # dimension, object, dimension, object …
    quoted: int  # the place of the first field in quotation marks
    summed: str  # what the checksum counts of it

    def at(self, place: int) -> str:
        """Return the stripped field at a position, or "" if there is none."""
        return self.fields[place].strip() if place < len(self.fields) else ""

    def name(self, place: int) -> str:
        """Return a name field; without quotation marks it runs to the end of the line."""
        return self.at(place) if self.quoted == place else " ".join(self.fields[place:]).strip()

    def day(self, place: int) -> date | None:
        """Parse the field at a position as a date; None if it is not one."""
        with suppress(ValueError):
            return date.fromisoformat(self.at(place))
        return None

    def index(self) -> int:
        """Parse the first field as a year index (0, -1, ...); raises DomainError."""
        if not re.fullmatch(r"[-+]?\d{1,2}", self.at(0), re.ASCII):
            raise self.fault()
        return int(self.at(0))

    def ore(self, place: int) -> int:
        """Parse the field at a position as an amount in öre; raises DomainError."""
        found = _AMOUNT.fullmatch(self.at(place))
        if found is None:
            raise self.fault()
        part = (found[3] or "").rstrip("0")
        if part[2:]:
            raise DomainError("books.decimals", row=self.row, text=found[0][:_SHOWN])
        return int(f"{found[1]}{found[2]}{part:0<2}")

    def marked(self) -> list[str]:
        """List the keys of the record's objects, skipping dimensions that identify people."""
        pairs = zip(self.objects[::2], self.objects[1::2], strict=False)
        return [object_key(dim, code) for dim, code in pairs if code and dim not in _PEOPLE]

    def fault(self) -> DomainError:
        return DomainError("books.record", row=self.row, text=" ".join(self.line[:_SHOWN].split()))


def _record(row: int, line: str) -> _Record:
    fields: list[str] = []
    objects: list[str] = []
    summed: list[str] = []
    into, quoted = fields, -1
    for in_quotes, brace, bare in _FIELD.findall(line):
        if brace:
            fields += [""] * (brace == "{")
            into = objects if brace == "{" else fields
            continue
        if not bare and quoted < 0:
            quoted = len(fields) - 1
        into.append(bare or in_quotes.replace('\\"', '"'))
        summed.append(into[-1])
    return _Record(row, line, fields[0].upper(), fields[1:], objects, quoted, "".join(summed))


def read(content: bytes) -> ParsedFile:
    """Parse a SIE file without checking that it balances.

    Raises:
        DomainError: a line cannot be read, the file is cut off, or its checksum is wrong.
    """
    text, encoding = decoded(content)
    reader = _Reader(ParsedFile("SIE 1", encoding=encoding), destroyed=LOST in text)
    text = text.replace("\r\n", "\n").replace("\r", "\n")
    if text.count("\n") > _MOST_LINES:
        raise DomainError("books.too_many", most="en miljon", what="rader")
    lines = text.split("\n")
    for row, line in enumerate(lines, start=1):
        try:
            reader.take(row, line.strip(" \t\ufeff\x1a\0"))
        except DomainError as error:
            if row == len(lines) and error.code == "books.record":
                raise DomainError("books.cut_off", where=f"mitt i rad {row}") from error
            raise
    if re.match("(?i)#PSALDO|#OUB", lines[-1]):  # the balances cannot tell that such a line is cut
        reader.parsed.remarks.append(
            f"Filen slutar utan radslut på rad {len(lines)} och kan vara ofullständig. Kontrollera "
            "beloppen per projekt, eller be om filen igen."
        )
    return reader.finished()


_Parts = defaultdict[str, Counter[str]]  # by object, then by account


class _Reader:
    """Parses a SIE file line by line."""

    def __init__(self, parsed: ParsedFile, *, destroyed: bool) -> None:
        self.parsed, self.destroyed = parsed, destroyed
        self.years: defaultdict[int, Balances] = defaultdict(Balances)
        self.chart: set[str] = set()
        self.skipped: Counter[str] = Counter()
        self.parts: defaultdict[tuple[str, int], _Parts] = defaultdict(lambda: defaultdict(Counter))
        self.booked: Counter[str] = Counter()  # by this year's vouchers
        self.voucher_year = 0
        self.in_voucher = False
        self.summed: list[str] | None = None  # from the first #KSUMMA to the second
        self.acts: dict[str, Callable[[_Record], None]] = {
            **dict.fromkeys(("#IB", "#UB", "#RES"), self.balance),
            **dict.fromkeys(("#DIM", "#UNDERDIM", "#OBJEKT", "#KONTO"), self.named),
            **dict.fromkeys(("#PSALDO", "#OUB"), self.part),
            "#RAR": self.year,
            "#VER": self.voucher,
            "#TRANS": self.entry,
        }

    def take(self, row: int, line: str) -> None:
        if line[:1] in ("{", "}"):
            self.in_voucher, line = line[0] == "{", line[1:].lstrip()
        if not line.startswith("#"):
            self.skipped["Rader utan #"] += bool(line)
            return
        record = _record(row, line[:_LONGEST_LINE])
        if record.label == "#KSUMMA":
            self.checksum(record)
            return
        if self.summed is not None:
            self.summed.append(record.summed)
        if not _LEFT.fullmatch(record.label):
            self.acts.get(record.label, self.identity)(record)
        if line.endswith("}") and line.count("}") > line.count("{"):
            self.in_voucher = False

    def identity(self, record: _Record) -> None:
        parsed = self.parsed
        match record.label:
            case "#FLAGGA" if any(one.closing for one in self.years.values()):
                raise DomainError("books.two_files", row=record.row)
            case "#SIETYP":
                parsed.form = f"SIE {record.at(0)[:1] or 1}"
            case "#PROGRAM":
                parsed.program = " ".join(record.fields).strip()
            case "#ORGNR":
                parsed.organisation_number = record.at(0)
            case label if label in _NAMES:
                setattr(parsed, _NAMES[label], record.name(0))
            case label if label in _DAYS:
                setattr(parsed, _DAYS[label], record.day(0))
            case "#VALUTA" if record.at(0).upper() not in ("", "SEK"):
                parsed.remarks.append(f"Filens valuta är {record.at(0)[:3]}, inte kronor.")
            case label if label not in ("#FLAGGA", "#VALUTA"):
                self.skipped[label[:20]] += 1

    def named(self, record: _Record) -> None:
        if record.label == "#KONTO":
            self.chart.add(record.at(0))
            self.parsed.names[record.at(0)] = record.name(1)
        elif record.label == "#OBJEKT":
            self.parsed.names[object_key(record.at(0), record.at(1))] = record.name(2)
        else:
            name = record.name(1) if record.label == "#DIM" else record.at(1)
            self.parsed.dimensions[record.at(0)] = name

    def year(self, record: _Record) -> None:
        """Read a #RAR record: the first and last day of a financial year."""
        if record.fields:
            year = self.years[record.index()]
            year.starts_on, year.ends_on = record.day(1), record.day(2)

    def balance(self, record: _Record) -> None:
        year, account = self.years[record.index()], record.at(1)
        if not account or ":" in account:
            raise record.fault()
        amounts = {"#IB": year.opening, "#UB": year.closing, "#RES": year.results}[record.label]
        amounts[account] = amounts.get(account, 0) + record.ore(2)

    def part(self, record: _Record) -> None:
        keys, account = record.marked(), 2 if record.label == "#PSALDO" else 1
        if keys and self.parsed.form == "SIE 2":
            self.skipped[f"{record.label} med objekt"] += 1
            return
        source = "several" if keys[1:] else record.label
        for key in keys:
            self.parts[source, record.index()][key][record.at(account)] += record.ore(account + 2)

    def voucher(self, record: _Record) -> None:
        self.parsed.vouchers += 1
        day, own = record.day(2), self.years.get(0, Balances())
        before = bool(day and own.starts_on and day < own.starts_on)
        after = bool(day and own.ends_on and day > own.ends_on)
        self.voucher_year = after - before
        if day and not self.voucher_year:
            self.parsed.last_voucher_on = max(day, self.parsed.last_voucher_on or day)

    def entry(self, record: _Record) -> None:
        ore = record.ore(1 if record.at(1) else 2)  # a few programs leave out an empty object list
        if not self.voucher_year:
            self.booked[record.at(0)] += ore
        for key in record.marked():
            self.parts["#TRANS", self.voucher_year][key][record.at(0)] += ore

    def checksum(self, record: _Record) -> None:
        """Start the checksum at the first #KSUMMA, and verify it at the second."""
        if not record.at(0):
            self.summed = []
        elif self.summed is not None:
            text, self.summed = "".join(self.summed), None
            if not re.fullmatch(r"-?\d{1,10}", record.at(0), re.ASCII):
                raise record.fault()
            stated = int(record.at(0)) % 2**32  # some write it with a sign
            sums = [
                zlib.crc32(text.encode(one, "replace")) for one in ("cp437", self.parsed.encoding)
            ]
            if stated in sums:
                self.parsed.checksum = stated
            elif not self.destroyed:
                raise DomainError("books.checksum", stated=stated, computed=sums[0])

    def finished(self) -> ParsedFile:
        """Check that the file was complete, and return the parsed result."""
        if self.in_voucher:
            raise DomainError("books.cut_off", where="mitt i en verifikation")
        if self.summed is not None:
            raise DomainError("books.cut_off", where="före sin kontrollsumma")
        for index, year in self.years.items():
            # listed as both a balance and a result
            for account in year.closing.keys() & year.results.keys():
                (year.results if is_balance(account) else year.closing).pop(account)
            year.parts = self._choose_parts(index, year)
        parsed = self.parsed
        parsed.years, parsed.skipped = dict(self.years), dict(+self.skipped)
        parsed.accounts = len(self.chart)
        parsed.remarks += self._remarks()
        return parsed

    def _choose_parts(self, index: int, year: Balances) -> dict[str, dict[str, int]]:
        """Take each dimension from the first kind of record that has amounts for it."""
        chosen: dict[str, dict[str, int]] = {}
        for source in self._sources(index, year):
            taken = set(map(dimension_of, chosen))
            for dimension in sorted(set(map(dimension_of, source)) - taken):
                parts = {key: source[key] for key in source if dimension_of(key) == dimension}
                if taken and len(chosen) + len(parts) > MOST_OBJECTS:
                    name = self.parsed.dimensions.get(dimension, dimension)
                    self.parsed.remarks.append(
                        f"Indelningen {name} har för många objekt och läses inte."
                    )
                else:
                    chosen |= parts
        return chosen

    def _sources(self, index: int, year: Balances) -> Iterator[dict[str, dict[str, int]]]:
        """Yield the result amounts by object and account, once per kind of record."""
        for source in ("#PSALDO", "#OUB", "#TRANS", "several"):
            found = {
                key: {
                    account: ore
                    for account, ore in amounts.items()
                    if ore and account not in year.closing and not is_balance(account)
                }
                for key, amounts in self.parts[source, index].items()
            }
            yield {key: amounts for key, amounts in found.items() if amounts}

    def _remarks(self) -> Iterator[str]:
        if self.destroyed:
            yield "Bokstäverna å, ä och ö är felkodade i filen. Beloppen påverkas inte."
        results = self.years[0].results
        apart = [account for account, ore in results.items() if ore != self.booked[account]]
        given = set(map(dimension_of, self.parts["#PSALDO", 0] | self.parts["#OUB", 0]))
        in_vouchers = set(map(dimension_of, self.parts["#TRANS", 0]))
        has_objects = any(map(dimension_of, self.parsed.names))
        if apart and self.parsed.vouchers and (in_vouchers - given or (has_objects and not given)):
            yield (
                f"Verifikationerna ger inte samma belopp som saldot på konto {apart[0]}. Saldona "
                "gäller, men beloppen per projekt kan vara ofullständiga."
            )
