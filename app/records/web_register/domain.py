"""What the register shows of a record to everybody (OSL 5 kap. 2 §). Pure."""

from collections.abc import Set as AbstractSet
from datetime import date
from typing import NamedTuple

from app.association.register.domain.records import DIRECTION_WORDS, RecordDirection
from app.kernel.text.sensitive_content import list_numbers_and_masks

_ERASED = "Gallrad"


class RegisterRow(NamedTuple):
    """A record as the office has it. ``applicant`` is the organisation that applied in its case."""

    id: int
    case_number: str
    serial: int
    dated: date
    direction: RecordDirection
    counterpart: str
    content: str
    is_public: bool
    is_marked: bool
    is_erased: bool
    applicant: str | None

    @property
    def number(self) -> str:
        return f"{self.case_number}-{self.serial}"

    @property
    def obstacle(self) -> str:
        """The reason why the content can never be shown publicly, or ""."""
        if self.is_erased:
            return _ERASED
        if self.is_marked:
            return "Sekretess"
        has_number = list_numbers_and_masks(self.content) or list_numbers_and_masks(self.counterpart)
        return "Personnummer" if has_number else ""


class PublicRow(NamedTuple):
    number: str
    dated: date
    direction: str = ""
    counterpart: str = ""
    content: str = ""
    is_erased: bool = False

    @property
    def cells(self) -> tuple[str, date, str, str, str]:
        return self.number, self.dated, self.direction, self.counterpart, self.content


def preview_row(row: RegisterRow, members: AbstractSet[str]) -> PublicRow:
    """Build the row as if public, hiding a counterpart that is no member or applicant."""
    is_organisation = row.counterpart in members or row.counterpart == row.applicant
    counterpart = row.counterpart if is_organisation else ""
    return PublicRow(row.number, row.dated, DIRECTION_WORDS[row.direction], counterpart, row.content)


def to_public_row(row: RegisterRow, members: AbstractSet[str]) -> PublicRow:
    """Build the public row: in full if released, otherwise only its number and date."""
    if row.is_public and not row.obstacle:
        return preview_row(row, members)
    content = _ERASED if row.is_erased else ""
    return PublicRow(row.number, row.dated, content=content, is_erased=row.is_erased)
