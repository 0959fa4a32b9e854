"""What a file of the books says, whatever its form: öre by account, credit negative. Pure."""

from dataclasses import asdict, dataclass, field
from datetime import date
from typing import Any, Self


def object_key(dimension: str, code: str) -> str:
    """Return "6:101"; the key of an account is its number, which has no colon."""
    return f"{dimension}:{code}"


def dimension_of(key: str) -> str:
    """Return the dimension of an object's key, and nothing for an account's."""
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

    def stored(self) -> dict[str, Any]:
        """Return it as JSON holds it."""
        return _with_days_written(asdict(self))

    @classmethod
    def restored(cls, stored: dict[str, Any]) -> Self:
        """Return what ``stored`` was made of."""
        return cls(**_with_days_read(stored))


@dataclass(slots=True)
class Ledger:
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
    checksum: int | None = None  # that the file states, and that was found right
    accounts: int = 0  # in its chart, with a balance or not
    names: dict[str, str] = field(default_factory=dict)  # of accounts and objects, by key
    dimensions: dict[str, str] = field(default_factory=dict)
    years: dict[int, Balances] = field(default_factory=dict)
    skipped: dict[str, int] = field(default_factory=dict)  # kinds of records, and how many
    remarks: list[str] = field(default_factory=list)

    def stored(self) -> dict[str, Any]:
        """Return it as JSON holds it."""
        years = {str(index): one.stored() for index, one in self.years.items()}
        return _with_days_written(asdict(self)) | {"years": years}

    @classmethod
    def restored(cls, stored: dict[str, Any]) -> Self:
        """Return what ``stored`` was made of."""
        years = {int(index): Balances.restored(one) for index, one in stored["years"].items()}
        return cls(**_with_days_read(stored) | {"years": years})


def _with_days_written(values: dict[str, Any]) -> dict[str, Any]:
    return {key: str(one) if isinstance(one, date) else one for key, one in values.items()}


def _with_days_read(values: dict[str, Any]) -> dict[str, Any]:
    return {
        key: date.fromisoformat(one) if one and key.endswith("_on") else one
        for key, one in values.items()
    }
