"""The demonstration's public logins, and the date by which production recognises the demonstration's data."""

from dataclasses import dataclass
from datetime import UTC, datetime

PUBLISHED_PASSWORD = "klubbslag-i-norr"  # noqa: S105 -- it is in the README
PUBLISHED_APP_SECRET = "KLUBBADEMOAPPKLUBBADEMOAPPKLUB22"  # noqa: S105 -- of the authenticator app, the same for all

LOGINS_CREATED_AT = datetime(2015, 4, 1, 8, 0, tzinfo=UTC)
"""Every release dates the demonstration's logins to this moment, years before Klubba existed, so no real login has it.

A database's first login cannot be removed and its date never changes, so the date identifies the demonstration even
after renaming, upgrades and restored backups. Never change it.
"""


@dataclass(frozen=True, slots=True)
class DemoRole:
    """A login that the demonstration offers with one click."""

    label: str
    email: str
    description: str


DIRECTOR = DemoRole("Förbundschef", "helena@klubba.example", "Helena kallar och skriver protokoll.")
GROUP_MEMBER = DemoRole("Utvecklingsgrupp", "david@klubba.example", "David bereder ansökningar.")
CHAIR = DemoRole("Ordförande", "ingrid@klubba.example", "Ingrid leder styrelsen.")
ATTESTER = DemoRole("Justerare", "karin@klubba.example", "Karin är ledamot och justerar.")
APPLICANT = DemoRole("Sökande", "fatima@klubba.example", "Fatima söker åt flera parter.")

ROLES = (DIRECTOR, GROUP_MEMBER, CHAIR, ATTESTER, APPLICANT)
