"""A parsed bookkeeping file in any format: öre by account, credit negative. Pure."""

from dataclasses import asdict, dataclass, field
from datetime import date
from typing import Any, Self

_RESERVED_DIMENSIONS = {"1": "Kostnadsställe", "2": "Kostnadsbärare", "6": "Projekt"}


def object_key(dimension: str, code: str) -> str:
    """Build an object's key, such as "6:101". An account's key is its number, with no colon."""
    return f"{dimension}:{code}"


def is_balance_account(account: str) -> bool:
    """Return whether an account is a balance sheet account, in both BAS and Kommun-Bas."""
    return account.startswith(("1", "2"))


def dimension_of(key: str) -> str:
    """Return the dimension of an object's key, or "" for an account's key."""
    dimension, colon, _ = key.partition(":")
    return dimension if colon else ""


@dataclass(slots=True)
class Balances:
    """One year of a file. An account is in ``closing`` or in ``results``, never in both."""

    starts_on: date | None = None
    ends_on: date | None = None
    opening: dict[str, int] = field(default_factory=dict)
    closing: dict[str, int] = field(default_factory=dict)
    results: dict[str, int] = field(default_factory=dict)
    # By object, then by account: parts of ``results``, never to be added to them.
    parts: dict[str, dict[str, int]] = field(default_factory=dict)

    @property
    def sums(self) -> tuple[int, int, int]:
        """Return the sums of opening balances, closing balances and results."""
        return sum(self.opening.values()), sum(self.closing.values()), sum(self.results.values())

    @property
    def amounts(self) -> dict[str, int]:
        """The final balance by account, including 0 for those whose objects cancel out."""
        split_accounts = {account: 0 for amounts in self.parts.values() for account in amounts}
        return split_accounts | {key: ore for key, ore in (self.closing | self.results).items() if ore}


@dataclass(slots=True)
class ParsedFile:
    """A whole file; ``years`` has 0 for its own year and -1 for the one before."""

    form: str  # "SIE 4", "Saldolista"
    program: str = ""
    company: str = ""
    organisation_number: str = ""
    chart: str = ""  # as the file names it
    encoding: str = ""
    made_on: date | None = None
    covers_to_on: date | None = None  # the last day of the balances, where the file says so
    last_voucher_on: date | None = None
    vouchers: int = 0
    checksum: int | None = None  # Set only if the file states one and it is correct.
    accounts: int = 0  # The number of accounts in its chart, with or without a balance.
    names: dict[str, str] = field(default_factory=dict)  # of accounts and objects, by key
    dimensions: dict[str, str] = field(default_factory=dict)
    years: dict[int, Balances] = field(default_factory=dict)
    skipped: dict[str, int] = field(default_factory=dict)  # kinds of records, and how many
    passed_over: list[str] = field(default_factory=list)  # rows of a list, with their amounts
    headings: list[str] = field(default_factory=list)  # a list's titles and headings of groups
    # Warnings about content that is neither used nor a sum.
    unread: list[str] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)

    def list_keys_to_place(self, index: int = 0, dimension: str = "") -> list[str]:
        """Return the accounts with a balance in a year or the one before, then their objects."""
        years = [self.years[year_index] for year_index in (index, index - 1) if year_index in self.years]
        accounts = {key for year in years for key in year.amounts}
        accounts |= {key for year in years for key, ore in year.opening.items() if ore}
        objects = {key for year in years for key in year.parts if dimension_of(key) == dimension}
        return [*sorted(accounts), *sorted(objects)]

    def used_dimensions(self) -> dict[str, str]:
        """Return the names of the dimensions whose objects have amounts, the likeliest first."""
        used = {dimension_of(key) for year in self.years.values() for key in year.parts}
        order = sorted(used, key=lambda dimension: (dimension != "6", dimension == "1", dimension))
        return {
            dimension: self.dimensions.get(dimension) or _RESERVED_DIMENSIONS.get(dimension, dimension)
            for dimension in order
        }

    def facts(self) -> list[tuple[str, object]]:
        """List the file's metadata as (label, value) pairs; a value may be empty."""
        return [
            ("Företag", self.company),
            ("Organisationsnummer", self.organisation_number),
            ("Format", self.form),
            ("Program", self.program),
            ("Skriven", self.made_on),
            ("Konton i kontoplanen", self.accounts),
            ("Verifikationer", self.vouchers),
            ("Kontrollsumma", "Stämmer" if self.checksum is not None else ""),
            ("Överhoppat", ", ".join(f"{kind} ({n})" for kind, n in self.skipped.items())),
            ("Rader som inte är konton", ", ".join(self.passed_over)),
            ("Rubriker", ", ".join(self.headings)),
        ]

    def format_label(self, key: str) -> str:
        """Return "4010 Insatser" for an account, or "101 Orangeriet" for an object."""
        return f"{key.split(':', 1)[-1]} {self.names.get(key, '')}".strip()

    def to_json(self) -> dict[str, Any]:
        """Serialize to a JSON-compatible dict."""
        years = {str(index): _serialize_dates(asdict(balances)) for index, balances in self.years.items()}
        return _serialize_dates(asdict(self)) | {"years": years}

    @classmethod
    def from_json(cls, stored: dict[str, Any]) -> Self:
        """Deserialize the output of ``to_json``."""
        years = {int(index): Balances(**_deserialize_dates(year)) for index, year in stored["years"].items()}
        return cls(**{**_deserialize_dates(stored), "years": years})


def _serialize_dates(values: dict[str, Any]) -> dict[str, Any]:
    return {key: str(value) if isinstance(value, date) else value for key, value in values.items()}


def _deserialize_dates(values: dict[str, Any]) -> dict[str, Any]:
    return {key: date.fromisoformat(value) if value and key.endswith("_on") else value for key, value in values.items()}
