"""Parse SIE 1–4 as programs really write it: read balances and objects, count vouchers."""

import re
import zlib
from codecs import BOM_UTF8
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import date

from app.finance.books.domain.bookkeeping_file import Balances, ParsedFile, dimension_of, is_balance_account, object_key
from app.finance.books.domain.checks import MAX_OBJECTS
from app.kernel.core.errors import DomainError
from app.kernel.text import charsets
from app.kernel.text.spreadsheets import table_reader

REPLACEMENT_CHARACTER = "\ufffd"
_STARTS_WITH_LABEL = re.compile(r"[\s\ufeff]*#[A-Za-z]")
_KNOWN_HEADER_LABEL = re.compile(r"(?i)(?:^|[\r\n\ufeff])\s*#(?:FLAGGA|SIETYP|FORMAT|PROGRAM|RAR|KONTO)\b")
_FIELD = re.compile(r'"((?:\\"|[^"])*)"?|([{}])|([^ \t{}"][^ \t{}]*)')
_AMOUNT = re.compile(r"([-+]?)(?=[.,]?\d)(\d{0,13})(?:[.,](\d*))?", re.ASCII)
# Records that say nothing that a report needs.
_IGNORED_LABELS = re.compile(r"#(?:FORMAT|PROSA|FTYP|FNR|BKOD|ADRESS|TAXAR|KTYP|ENHET|SRU|OIB|PBUDGET|[RB]TRANS)")
_NAME_ATTRIBUTES = {"#FNAMN": "company", "#KPTYP": "chart"}
_DATE_ATTRIBUTES = {"#GEN": "made_on", "#OMFATTN": "covers_to_on"}
_PERSONAL_DIMENSIONS = {"7", "8", "9", "10"}  # the dimensions of employees, customers, suppliers and invoices
_MAX_LINES, _MAX_LINE_LENGTH = 1_000_000, 10_000
_EXCERPT_LENGTH = 60  # characters of a faulty line


def is_sie(content: bytes) -> bool:
    """Return whether the content starts like a SIE file."""
    start = charsets.decode_text(content[:4096].removeprefix(BOM_UTF8)).removeprefix("ï»¿")
    return bool(_STARTS_WITH_LABEL.match(start) and _KNOWN_HEADER_LABEL.search(start))


@dataclass(slots=True)
class _Record:
    row: int
    line: str
    label: str
    fields: list[str]  # an object list is one empty field
    objects: list[str]  # dimension, object, dimension, object …
    quoted: int  # The index of the first quoted field, or -1.
    summed: str  # The record's text as it enters the checksum.

    def get_field(self, position: int) -> str:
        """Return the stripped field at a position, or "" if there is none."""
        return self.fields[position].strip() if position < len(self.fields) else ""

    def get_name(self, position: int) -> str:
        """Return a name field; without quotation marks it runs to the end of the line."""
        return self.get_field(position) if self.quoted == position else " ".join(self.fields[position:]).strip()

    def get_date(self, position: int) -> date | None:
        """Parse the field at a position as a date; None if it is not one."""
        with suppress(ValueError):
            return date.fromisoformat(self.get_field(position))
        return None

    def get_year_index(self) -> int:
        """Parse the first field as a year index (0, -1, ...); raises DomainError."""
        if not re.fullmatch(r"[-+]?\d{1,2}", self.get_field(0), re.ASCII):
            raise self.build_error()
        return int(self.get_field(0))

    def get_ore(self, position: int) -> int:
        """Parse the field at a position as an amount in öre; raises DomainError."""
        match = _AMOUNT.fullmatch(self.get_field(position))
        if match is None:
            raise self.build_error()
        decimals = (match[3] or "").rstrip("0")
        if decimals[2:]:
            raise DomainError("books.decimals", row=self.row, text=match[0][:_EXCERPT_LENGTH])
        return int(f"{match[1]}{match[2]}{decimals:0<2}")

    def list_object_keys(self) -> list[str]:
        """List the keys of the record's objects, skipping dimensions that identify people."""
        pairs = zip(self.objects[::2], self.objects[1::2], strict=False)
        return [
            object_key(dimension, code) for dimension, code in pairs if code and dimension not in _PERSONAL_DIMENSIONS
        ]

    def build_error(self) -> DomainError:
        return DomainError("books.record", row=self.row, text=" ".join(self.line[:_EXCERPT_LENGTH].split()))


def _parse_record(row: int, line: str) -> _Record:
    fields: list[str] = []
    objects: list[str] = []
    checksum_parts: list[str] = []
    target, first_quoted = fields, -1
    for in_quotes, brace, bare in _FIELD.findall(line):
        if brace:
            fields += [""] * (brace == "{")
            target = objects if brace == "{" else fields
            continue
        if not bare and first_quoted < 0:
            first_quoted = len(fields) - 1
        target.append(bare or in_quotes.replace('\\"', '"'))
        checksum_parts.append(target[-1])
    return _Record(row, line, fields[0].upper(), fields[1:], objects, first_quoted, "".join(checksum_parts))


def parse_sie(content: bytes) -> ParsedFile:
    """Parse a SIE file without checking that it balances.

    Raises:
        DomainError: a line cannot be read, the file is cut off, or its checksum is wrong.
    """
    encoding = charsets.detect_encoding(content, dos="cp437")  # every file declares PC8, whatever it is in
    text = table_reader.fix_mojibake(content.decode(encoding, "replace"))
    parsed = ParsedFile("SIE 1", encoding=encoding.removesuffix("-sig"))  # a checksum covers no byte order mark
    reader = _Reader(parsed, has_corrupt_letters=REPLACEMENT_CHARACTER in text)
    text = text.replace("\r\n", "\n").replace("\r", "\n")
    if text.count("\n") > _MAX_LINES:
        raise DomainError("books.too_many", most="en miljon", what="rader")
    lines = text.split("\n")
    for row, line in enumerate(lines, start=1):
        try:
            reader.read_line(row, line.strip(" \t\ufeff\x1a\0"))
        except DomainError as error:
            if row == len(lines) and error.code == "books.record":
                raise DomainError("books.cut_off", where=f"mitt i rad {row}") from error
            raise
    if re.match("(?i)#PSALDO|#OUB", lines[-1]):  # the balances cannot tell that such a line is cut
        reader.parsed.remarks.append(
            f"Filen slutar utan radslut på rad {len(lines)} och kan vara ofullständig. Kontrollera "
            "beloppen per projekt, eller be om filen igen."
        )
    return reader.finish()


_Parts = defaultdict[str, Counter[str]]  # by object, then by account


class _Reader:
    """Parses a SIE file line by line."""

    def __init__(self, parsed: ParsedFile, *, has_corrupt_letters: bool) -> None:
        self.parsed, self.destroyed = parsed, has_corrupt_letters
        self.years: defaultdict[int, Balances] = defaultdict(Balances)
        self.chart: set[str] = set()
        self.skipped: Counter[str] = Counter()
        self.parts: defaultdict[tuple[str, int], _Parts] = defaultdict(lambda: defaultdict(Counter))
        # Öre by account, summed from this year's vouchers.
        self.booked: Counter[str] = Counter()
        self.voucher_year = 0
        self.in_voucher = False
        self.summed: list[str] | None = None  # from the first #KSUMMA to the second
        self.acts: dict[str, Callable[[_Record], None]] = {
            **dict.fromkeys(("#IB", "#UB", "#RES"), self.read_balance_record),
            **dict.fromkeys(("#DIM", "#UNDERDIM", "#OBJEKT", "#KONTO"), self.read_name_record),
            **dict.fromkeys(("#PSALDO", "#OUB"), self.read_object_balance_record),
            "#RAR": self.year,
            "#VER": self.read_voucher_record,
            "#TRANS": self.read_transaction_record,
        }

    def read_line(self, row: int, line: str) -> None:
        """Read one line: track voucher braces and the checksum, and dispatch its record."""
        if line[:1] in ("{", "}"):
            self.in_voucher, line = line[0] == "{", line[1:].lstrip()
        if not line.startswith("#"):
            self.skipped["Rader utan #"] += bool(line)
            return
        record = _parse_record(row, line[:_MAX_LINE_LENGTH])
        if record.label == "#KSUMMA":
            self.read_checksum_record(record)
            return
        if self.summed is not None:
            self.summed.append(record.summed)
        if not _IGNORED_LABELS.fullmatch(record.label):
            self.acts.get(record.label, self.read_header_record)(record)
        if line.endswith("}") and line.count("}") > line.count("{"):
            self.in_voucher = False

    def read_header_record(self, record: _Record) -> None:
        """Read file metadata, count unknown labels, and reject a second appended file."""
        parsed = self.parsed
        match record.label:
            case "#FLAGGA" if any(year.closing for year in self.years.values()):
                raise DomainError("books.two_files", row=record.row)
            case "#SIETYP":
                parsed.form = f"SIE {record.get_field(0)[:1] or 1}"
            case "#PROGRAM":
                parsed.program = " ".join(record.fields).strip()
            case "#ORGNR":
                parsed.organisation_number = record.get_field(0)
            case label if label in _NAME_ATTRIBUTES:
                setattr(parsed, _NAME_ATTRIBUTES[label], record.get_name(0))
            case label if label in _DATE_ATTRIBUTES:
                setattr(parsed, _DATE_ATTRIBUTES[label], record.get_date(0))
            case "#VALUTA" if record.get_field(0).upper() not in ("", "SEK"):
                parsed.remarks.append(f"Filens valuta är {record.get_field(0)[:3]}, inte kronor.")
            case label if label not in ("#FLAGGA", "#VALUTA"):
                self.skipped[label[:20]] += 1

    def read_name_record(self, record: _Record) -> None:
        if record.label == "#KONTO":
            self.chart.add(record.get_field(0))
            self.parsed.names[record.get_field(0)] = record.get_name(1)
        elif record.label == "#OBJEKT":
            self.parsed.names[object_key(record.get_field(0), record.get_field(1))] = record.get_name(2)
        else:
            name = record.get_name(1) if record.label == "#DIM" else record.get_field(1)
            self.parsed.dimensions[record.get_field(0)] = name

    def year(self, record: _Record) -> None:
        """Read a #RAR record: the first and last day of a financial year."""
        if record.fields:
            year = self.years[record.get_year_index()]
            year.starts_on, year.ends_on = record.get_date(1), record.get_date(2)

    def read_balance_record(self, record: _Record) -> None:
        year, account = self.years[record.get_year_index()], record.get_field(1)
        if not account or ":" in account:
            raise record.build_error()
        amounts = {"#IB": year.opening, "#UB": year.closing, "#RES": year.results}[record.label]
        amounts[account] = amounts.get(account, 0) + record.get_ore(2)

    def read_object_balance_record(self, record: _Record) -> None:
        keys, account_position = record.list_object_keys(), 2 if record.label == "#PSALDO" else 1
        if keys and self.parsed.form == "SIE 2":
            self.skipped[f"{record.label} med objekt"] += 1
            return
        source = "several" if keys[1:] else record.label
        for key in keys:
            self.parts[source, record.get_year_index()][key][record.get_field(account_position)] += record.get_ore(
                account_position + 2
            )

    def read_voucher_record(self, record: _Record) -> None:
        """Count a #VER record, note which year it is in and track the latest date."""
        self.parsed.vouchers += 1
        day, current_year = record.get_date(2), self.years.get(0, Balances())
        is_before_year = bool(day and current_year.starts_on and day < current_year.starts_on)
        is_after_year = bool(day and current_year.ends_on and day > current_year.ends_on)
        self.voucher_year = is_after_year - is_before_year
        if day and not self.voucher_year:
            self.parsed.last_voucher_on = max(day, self.parsed.last_voucher_on or day)

    def read_transaction_record(self, record: _Record) -> None:
        """Add a #TRANS amount to its objects and, for this year, to its account's total."""
        ore = record.get_ore(1 if record.get_field(1) else 2)  # a few programs leave out an empty object list
        if not self.voucher_year:
            self.booked[record.get_field(0)] += ore
        for key in record.list_object_keys():
            self.parts["#TRANS", self.voucher_year][key][record.get_field(0)] += ore

    def read_checksum_record(self, record: _Record) -> None:
        """Start the checksum at the first #KSUMMA, and verify it at the second."""
        if not record.get_field(0):
            self.summed = []
        elif self.summed is not None:
            text, self.summed = "".join(self.summed), None
            if not re.fullmatch(r"-?\d{1,10}", record.get_field(0), re.ASCII):
                raise record.build_error()
            stated = int(record.get_field(0)) % 2**32  # some write it with a sign
            computed_checksums = [
                zlib.crc32(text.encode(encoding, "replace")) for encoding in ("cp437", self.parsed.encoding)
            ]
            if stated in computed_checksums:
                self.parsed.checksum = stated
            elif not self.destroyed:
                raise DomainError("books.checksum", stated=stated, computed=computed_checksums[0])

    def finish(self) -> ParsedFile:
        """Check that the file was complete, and return the parsed result."""
        if self.in_voucher:
            raise DomainError("books.cut_off", where="mitt i en verifikation")
        if self.summed is not None:
            raise DomainError("books.cut_off", where="före sin kontrollsumma")
        for index, year in self.years.items():
            # listed as both a balance and a result
            for account in year.closing.keys() & year.results.keys():
                (year.results if is_balance_account(account) else year.closing).pop(account)
            year.parts = self._choose_object_amounts(index, year)
        parsed = self.parsed
        parsed.years, parsed.skipped = dict(self.years), dict(+self.skipped)
        parsed.accounts = len(self.chart)
        parsed.remarks += self._build_remarks()
        return parsed

    def _choose_object_amounts(self, index: int, year: Balances) -> dict[str, dict[str, int]]:
        """Take each dimension from the first kind of record that has amounts for it."""
        chosen: dict[str, dict[str, int]] = {}
        for source in self._iter_object_amount_sources(index, year):
            chosen_dimensions = set(map(dimension_of, chosen))
            for dimension in sorted(set(map(dimension_of, source)) - chosen_dimensions):
                parts = {key: source[key] for key in source if dimension_of(key) == dimension}
                if chosen_dimensions and len(chosen) + len(parts) > MAX_OBJECTS:
                    name = self.parsed.dimensions.get(dimension, dimension)
                    self.parsed.remarks.append(f"Indelningen {name} har för många objekt och läses inte.")
                else:
                    chosen |= parts
        return chosen

    def _iter_object_amount_sources(self, index: int, year: Balances) -> Iterator[dict[str, dict[str, int]]]:
        """Yield the result amounts by object and account, once per kind of record."""
        for source in ("#PSALDO", "#OUB", "#TRANS", "several"):
            amounts_by_object = {
                key: {
                    account: ore
                    for account, ore in amounts.items()
                    if ore and account not in year.closing and not is_balance_account(account)
                }
                for key, amounts in self.parts[source, index].items()
            }
            yield {key: amounts for key, amounts in amounts_by_object.items() if amounts}

    def _build_remarks(self) -> Iterator[str]:
        """Yield remarks on corrupt letters and on object amounts that may be incomplete."""
        if self.destroyed:
            yield "Bokstäverna å, ä och ö är felkodade i filen. Beloppen påverkas inte."
        results = self.years[0].results
        mismatched_accounts = [account for account, ore in results.items() if ore != self.booked[account]]
        dimensions_with_balances = set(map(dimension_of, self.parts["#PSALDO", 0] | self.parts["#OUB", 0]))
        voucher_dimensions = set(map(dimension_of, self.parts["#TRANS", 0]))
        has_objects = any(map(dimension_of, self.parsed.names))
        if (
            mismatched_accounts
            and self.parsed.vouchers
            and (voucher_dimensions - dimensions_with_balances or (has_objects and not dimensions_with_balances))
        ):
            yield (
                f"Verifikationerna ger inte samma belopp som saldot på konto {mismatched_accounts[0]}. Saldona "
                "gäller, men beloppen per projekt kan vara ofullständiga."
            )
