"""What has been granted, as open data with the names of the 360Giving standard. Pure."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date
from typing import Any

from app.funding.applications import domain
from app.funding.applications.domain import ApplicationKind, InitiativeDirection, changes, form
from app.kernel.core.money import format_kronor, to_kronor
from app.kernel.text.table_writer import Cell, Ore

CURRENCY = "SEK"


def amount_stands(ore: int, text: str) -> bool:
    """Return whether a text states an amount, and not just a longer one with its digits."""
    figures = r"\s?".join(format_kronor(abs(ore), unit=False).split())
    return not ore or bool(re.search(rf"(?<!\d)(?<!\d\s){figures}(?!\s?\d)", text))


@dataclass(frozen=True, slots=True)
class Granted:
    """One granted application as the public may see it; it never includes persons.

    ``open`` is false for a confidential case, or a name that the minutes mask: then the recipient
    and subject are left out (rule O2). An amount is None when a masked § does not state it.
    """

    number: str
    name: str
    organisation: str
    organisation_number: str
    kind: ApplicationKind
    direction: InitiativeDirection | None
    summary: str
    purposes: tuple[str, ...]
    municipalities: tuple[str, ...]
    applied_ore: int | None
    granted_ore: int | None
    decided_on: date
    paragraph_label: str
    starts_on: date | None
    ends_on: date | None
    open: bool = True
    record_id: int = 0  # of the decision
    application_id: int = 0
    topic: changes.Topic | None = None
    applicant: str = ""  # another than ``organisation`` when that one takes over
    declined_on: date | None = None
    body_name: str = ""
    cause: str = ""  # of the revision, when the decision has replaced another

    @property
    def purpose_words(self) -> tuple[str, ...]:
        """Return the purposes in FinsamL 7 § in words (rule F3)."""
        return tuple(form.PURPOSES[one] for one in self.purposes if one in form.PURPOSES)

    @property
    def kind_word(self) -> str:
        """Return what was applied for in words."""
        return changes.TOPIC_WORDS[self.topic] if self.topic else domain.KIND_WORDS[self.kind]

    @property
    def direction_word(self) -> str:
        """Return the direction in a word, or nothing."""
        return domain.DIRECTION_WORDS[self.direction] if self.direction else ""


@dataclass(frozen=True, slots=True)
class Funder:
    """The association that grants."""

    name: str
    organisation_number: str


CSV_HEAD = (
    "Identifier",
    "Title",
    "Description",
    "Currency",
    "Amount Applied For",
    "Amount Awarded",
    "Award Date",
    "Planned Dates:Start Date",
    "Planned Dates:End Date",
    "Recipient Org:Identifier",
    "Recipient Org:Name",
    "Funding Org:Identifier",
    "Funding Org:Name",
    "Beneficiary Location:Name",
    "Grant Programme:Title",
)


def identifier(organisation_number: str) -> str:
    """Format an organisation's identifier: the country code and the ten digits."""
    digits = "".join(sign for sign in organisation_number if sign.isdigit())
    return f"SE-{digits}" if digits else ""


def grant_identifier(funder: Funder, number: str) -> str:
    """Format a grant's identifier, which is the same in every publication."""
    return f"{identifier(funder.organisation_number)}-{number}"


def csv_row(one: Granted, funder: Funder) -> tuple[Cell, ...]:
    """Build one grant's row, in the order of ``CSV_HEAD``."""
    return (
        grant_identifier(funder, one.number),
        one.name,
        one.summary,
        CURRENCY,
        *(None if ore is None else Ore(ore) for ore in (one.applied_ore, one.granted_ore)),
        one.decided_on,
        one.starts_on,
        one.ends_on,
        identifier(one.organisation_number),
        one.organisation,
        identifier(funder.organisation_number),
        funder.name,
        ", ".join(one.municipalities),
        one.kind_word,
    )


def as_360giving(rows: Iterable[Granted], funder: Funder) -> dict[str, Any]:
    """Return the package of grants in the standard's JSON form; amounts are kronor."""
    return {"grants": [_grant(one, funder) for one in rows]}


def _grant(one: Granted, funder: Funder) -> dict[str, Any]:
    return {
        "id": grant_identifier(funder, one.number),
        "title": one.name,
        "description": one.summary,
        "currency": CURRENCY,
        "amountAppliedFor": _number(one.applied_ore),
        "amountAwarded": _number(one.granted_ore),
        "awardDate": one.decided_on.isoformat(),
        "plannedDates": [_dates(one)],
        "recipientOrganization": [
            {"id": identifier(one.organisation_number), "name": one.organisation}
        ],
        "fundingOrganization": [
            {"id": identifier(funder.organisation_number), "name": funder.name}
        ],
        "beneficiaryLocation": [{"name": name} for name in one.municipalities],
        "grantProgramme": [{"title": one.kind_word}],
    }


def _dates(one: Granted) -> dict[str, str]:
    days = {"startDate": one.starts_on, "endDate": one.ends_on}
    return {name: day.isoformat() for name, day in days.items() if day}


def _number(ore: int | None) -> int | float | None:
    """Write kronor as JSON has numbers: whole where there are no öre."""
    if ore is None:
        return None
    return ore // 100 if ore % 100 == 0 else float(to_kronor(ore))
