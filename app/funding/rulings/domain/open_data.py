"""What has been granted, as open data with the names of the 360Giving standard. Pure."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from app.funding.applications.domain import form, grant_changes
from app.funding.applications.domain.states import DIRECTION_WORDS, KIND_WORDS, ApplicationKind, InitiativeDirection
from app.kernel.core.money import format_kronor, to_kronor
from app.kernel.text.spreadsheets.table_writer import Cell, Ore

CURRENCY = "SEK"


def is_amount_in_text(ore: int, text: str) -> bool:
    """Return whether a text states exactly this amount; always true for zero."""
    digits_pattern = r"\s?".join(format_kronor(abs(ore), unit=False).split())
    return not ore or bool(re.search(rf"(?<!\d)(?<!\d\s){digits_pattern}(?!\s?\d)", text))


@dataclass(frozen=True, slots=True)
class PublicGrant:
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
    topic: grant_changes.Topic | None = None
    adds_time: bool = False
    applicant: str = ""  # another than ``organisation`` when that one takes over
    declined_on: date | None = None
    body_name: str = ""
    cause: str = ""  # of the revision, when the decision has replaced another
    court_status: str = ""  # "appealed", "stayed" or "annulled"
    court_sentence: str = ""
    is_board_initiated: bool = False  # nobody has applied, so ``applied_ore`` is None

    @property
    def purpose_words(self) -> tuple[str, ...]:
        """Return the purposes in FinsamL 7 § in words (rule F3)."""
        return tuple(form.PURPOSES[purpose] for purpose in self.purposes if purpose in form.PURPOSES)

    @property
    def kind_word(self) -> str:
        """Return what was applied for in words."""
        if self.topic:
            return grant_changes.get_topic_words(self.topic, adds_time=self.adds_time)
        return KIND_WORDS[self.kind]

    @property
    def direction_word(self) -> str:
        """Return the direction in a word, or nothing."""
        return DIRECTION_WORDS[self.direction] if self.direction else ""


@dataclass(frozen=True, slots=True)
class GrantTotals:
    """What some decisions have granted and taken back, as far as the public may know."""

    granted_ore: int
    initiatives: int  # that got new money
    returned_ore: int
    has_hidden_amounts: bool
    annulled_ore: int = 0  # a part of ``granted_ore``


def sum_grants(grants: Sequence[PublicGrant]) -> GrantTotals:
    """Sum the amounts that are public. If any grant is a change, initiatives are counted by name."""
    amounts = [grant.granted_ore for grant in grants if grant.granted_ore is not None]
    granting = [grant for grant in grants if (grant.granted_ore or 0) > 0]
    names = [grant.name.lower() for grant in granting]
    return GrantTotals(
        granted_ore=sum(ore for ore in amounts if ore > 0),
        initiatives=len(set(names)) if any(grant.topic for grant in granting) else len(names),
        returned_ore=-sum(ore for ore in amounts if ore < 0),
        has_hidden_amounts=len(amounts) < len(grants),
        annulled_ore=sum(grant.granted_ore or 0 for grant in granting if grant.court_status == "annulled"),
    )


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
    "Court Status",
)


def format_organisation_id(organisation_number: str) -> str:
    """Format an organisation's identifier: the country code and the ten digits."""
    digits = "".join(character for character in organisation_number if character.isdigit())
    return f"SE-{digits}" if digits else ""


def format_grant_id(funder: Funder, number: str) -> str:
    """Format a grant's identifier, which is the same in every publication."""
    return f"{format_organisation_id(funder.organisation_number)}-{number}"


def build_csv_row(grant: PublicGrant, funder: Funder) -> tuple[Cell, ...]:
    """Build one grant's row, in the order of ``CSV_HEAD``."""
    return (
        format_grant_id(funder, grant.number),
        grant.name,
        grant.summary,
        CURRENCY,
        *(None if ore is None else Ore(ore) for ore in (grant.applied_ore, grant.granted_ore)),
        grant.decided_on,
        grant.starts_on,
        grant.ends_on,
        format_organisation_id(grant.organisation_number),
        grant.organisation,
        format_organisation_id(funder.organisation_number),
        funder.name,
        ", ".join(grant.municipalities),
        grant.kind_word,
        grant.court_status,
    )


def as_360giving(rows: Iterable[PublicGrant], funder: Funder) -> dict[str, Any]:
    """Return the package of grants in the standard's JSON form; amounts are kronor."""
    return {"grants": [_build_grant_json(grant, funder) for grant in rows]}


def _build_grant_json(grant: PublicGrant, funder: Funder) -> dict[str, Any]:
    return {
        "id": format_grant_id(funder, grant.number),
        "title": grant.name,
        "description": grant.summary,
        "currency": CURRENCY,
        "amountAppliedFor": _to_json_kronor(grant.applied_ore),
        "amountAwarded": _to_json_kronor(grant.granted_ore),
        "awardDate": grant.decided_on.isoformat(),
        "plannedDates": [_build_planned_dates(grant)],
        "recipientOrganization": [
            {"id": format_organisation_id(grant.organisation_number), "name": grant.organisation}
        ],
        "fundingOrganization": [{"id": format_organisation_id(funder.organisation_number), "name": funder.name}],
        "beneficiaryLocation": [{"name": name} for name in grant.municipalities],
        "grantProgramme": [{"title": grant.kind_word}],
        **({"courtStatus": grant.court_status} if grant.court_status else {}),
    }


def _build_planned_dates(grant: PublicGrant) -> dict[str, str]:
    days = {"startDate": grant.starts_on, "endDate": grant.ends_on}
    return {name: day.isoformat() for name, day in days.items() if day}


def _to_json_kronor(ore: int | None) -> int | float | None:
    """Write kronor as JSON has numbers: whole where there are no öre."""
    if ore is None:
        return None
    return ore // 100 if ore % 100 == 0 else float(to_kronor(ore))
