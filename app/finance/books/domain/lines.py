"""The lines of the årsredovisning, on which booked and budgeted amounts are placed. Pure."""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum
from functools import cached_property


class StatementSection(StrEnum):
    """A row of resultaträkning or balansräkning, in the order of print; lines add up to it."""

    INCOME = "income"
    COST = "cost"
    DEPRECIATION = "depreciation"
    FIN_INCOME = "fin_income"
    FIN_COST = "fin_cost"
    EXTRAORDINARY = "extraordinary"
    CLOSING = "closing"  # the booking that moves the result to equity: in no table
    FIXED_ASSETS = "fixed_assets"
    RECEIVABLES = "receivables"
    PLACEMENTS = "placements"
    CASH = "cash"
    EQUITY = "equity"
    PROVISIONS = "provisions"
    LONG_DEBT = "long_debt"
    LIABILITIES = "liabilities"

    @property
    def is_balance(self) -> bool:
        """Whether the section belongs to the balance sheet (balansräkning)."""
        return self in ASSETS or self in DEBTS or self is StatementSection.EQUITY

    @cached_property
    def sign(self) -> int:
        """The factor that turns a booked amount (credit negative) into a note's amount."""
        return 1 if self in ASSETS or self in _COSTS else -1


CURRENT_ASSETS = (StatementSection.RECEIVABLES, StatementSection.PLACEMENTS, StatementSection.CASH)
ASSETS = (StatementSection.FIXED_ASSETS, *CURRENT_ASSETS)
DEBTS = (StatementSection.PROVISIONS, StatementSection.LONG_DEBT, StatementSection.LIABILITIES)
_COSTS = (StatementSection.COST, StatementSection.DEPRECIATION, StatementSection.FIN_COST)
RESULTS = (StatementSection.INCOME, *_COSTS, StatementSection.FIN_INCOME, StatementSection.EXTRAORDINARY)

SECTION_LABELS = {
    StatementSection.INCOME: "Verksamhetens intäkter",
    StatementSection.COST: "Verksamhetens kostnader",
    StatementSection.DEPRECIATION: "Avskrivningar",
    StatementSection.FIN_INCOME: "Finansiella intäkter",
    StatementSection.FIN_COST: "Finansiella kostnader",
    StatementSection.EXTRAORDINARY: "Extraordinära poster",
    StatementSection.CLOSING: "Bokslutsföring",
    StatementSection.FIXED_ASSETS: "Anläggningstillgångar",
    StatementSection.RECEIVABLES: "Kortfristiga fordringar",
    StatementSection.PLACEMENTS: "Kortfristiga placeringar",
    StatementSection.CASH: "Kassa och bank",
    StatementSection.EQUITY: "Eget kapital",
    StatementSection.PROVISIONS: "Avsättningar",
    StatementSection.LONG_DEBT: "Långfristiga skulder",
    StatementSection.LIABILITIES: "Kortfristiga skulder",
}
# The sections that have a note in every årsredovisning.
MAIN_SECTIONS = (
    StatementSection.INCOME,
    StatementSection.COST,
    StatementSection.RECEIVABLES,
    StatementSection.LIABILITIES,
    StatementSection.EQUITY,
)
# The sections that take the association's own lines.
NOTE_SECTIONS = tuple(
    section
    for section in StatementSection
    if section not in {StatementSection.CLOSING, StatementSection.FIXED_ASSETS, StatementSection.CASH}
)


@dataclass(frozen=True, slots=True)
class BookLine:
    """A report line. Its key is stored in the database and never changes."""

    key: str
    name: str
    section: StatementSection
    activity_id: int | None = None  # of an own line that was made for one project
    is_region: bool = False  # of a member's line: the member is a region, not a kommun

    @property
    def is_for_initiatives(self) -> bool:
        """Say whether everything on it is money to initiatives."""
        return self.key in FRAME_LINES or self.activity_id is not None


STATE, INDIVIDUAL, STRUCTURAL = "state", "individual", "structural"
FRAME_LINES = (INDIVIDUAL, STRUCTURAL)
OTHER_INCOME, OTHER_COST = "other_income", "other_cost"
VAT, TAXES = "vat", "taxes"
PENSIONS = "pensions"
EQUITY_BROUGHT = "equity_brought"
AUDIT, FINANCIAL_AUDIT = "audit", "financial_audit"
ACQUISITION, ACCUMULATED, FINANCIAL_ASSETS = "acquisition", "accumulated", "financial_assets"
INTANGIBLE, BUILDINGS, OTHER_TANGIBLE = "intangible", "buildings", "other_tangible"
# The fixed assets other than equipment. Each line holds both the cost and the depreciation.
NET_ASSET_LINES = (INTANGIBLE, BUILDINGS, OTHER_TANGIBLE)
EQUIPMENT_LINES = (ACQUISITION, ACCUMULATED)
TANGIBLE_LINES = (BUILDINGS, *EQUIPMENT_LINES, OTHER_TANGIBLE)
SALE_GAINS, FINANCIAL_SALE_GAINS, SALE_LOSSES = "sale_gains", "financial_sale_gains", "sale_losses"
UNREALISED_GAINS, UNREALISED_LOSSES = "unrealised_gains", "unrealised_losses"
UNREALISED_REVERSED = "unrealised_reversed"

_LEADING_LINES = (
    BookLine(STATE, "Driftbidrag från staten", StatementSection.INCOME),
    BookLine(INDIVIDUAL, "Individinriktade insatser", StatementSection.COST),
    BookLine(STRUCTURAL, "Strukturövergripande insatser", StatementSection.COST),
    BookLine("staff", "Personalkostnader", StatementSection.COST),
    BookLine("board", "Styrelsens arvoden och kostnader", StatementSection.COST),
    BookLine("administration", "Administration", StatementSection.COST),
    BookLine("rent", "Lokalhyra", StatementSection.COST),
    BookLine(AUDIT, "Revisionsarvoden", StatementSection.COST),
    BookLine("accounting", "Redovisningstjänster", StatementSection.COST),
    BookLine("education", "Utbildningar och konferenser", StatementSection.COST),
    BookLine("customers", "Kundfordringar", StatementSection.RECEIVABLES),
    BookLine(VAT, "Momsfordran", StatementSection.RECEIVABLES),
    BookLine("accrued_income", "Förutbetalda kostnader och upplupna intäkter", StatementSection.RECEIVABLES),
    BookLine(EQUITY_BROUGHT, "Balanserat resultat", StatementSection.EQUITY),
    BookLine("suppliers", "Leverantörsskulder", StatementSection.LIABILITIES),
    BookLine(TAXES, "Skatter, moms och avgifter", StatementSection.LIABILITIES),
    BookLine("prepaid", "Förutbetalda bidrag", StatementSection.LIABILITIES),
    BookLine("accrued_projects", "Upplupna projektkostnader", StatementSection.LIABILITIES),
    BookLine("accrued_consultants", "Upplupna konsultarvoden", StatementSection.LIABILITIES),
)
# After the members' lines and the association's own.
_TRAILING_LINES = (
    BookLine("contributions", "Medlemmarnas bidrag, ej uppdelade", StatementSection.INCOME),
    BookLine(OTHER_INCOME, "Övriga intäkter", StatementSection.INCOME),
    BookLine("other_cost", "Övriga externa kostnader", StatementSection.COST),
    BookLine("other_receivables", "Övriga fordringar", StatementSection.RECEIVABLES),
    BookLine("other_accrued", "Övriga upplupna kostnader", StatementSection.LIABILITIES),
    BookLine("other_liabilities", "Övriga kortfristiga skulder", StatementSection.LIABILITIES),
    BookLine("fixed_assets", "Anläggningstillgångar, ej uppdelade", StatementSection.FIXED_ASSETS),
    *(
        BookLine(section.value, name, section)
        for section, name in SECTION_LABELS.items()
        if section not in {*MAIN_SECTIONS, StatementSection.FIXED_ASSETS}
    ),
)
_DETAILS = {
    StatementSection.INCOME: {SALE_GAINS: "Realisationsvinster på anläggningstillgångar"},
    StatementSection.COST: {
        FINANCIAL_AUDIT: "Räkenskapsrevision",
        SALE_LOSSES: "Realisationsförluster på anläggningstillgångar",
    },
    StatementSection.DEPRECIATION: {"impairment": "Nedskrivningar"},
    StatementSection.FIN_INCOME: {
        UNREALISED_GAINS: "Orealiserade vinster i värdepapper",
        UNREALISED_REVERSED: "Återförda orealiserade vinster och förluster",
        FINANCIAL_SALE_GAINS: "Realisationsvinster på finansiella anläggningstillgångar",
    },
    StatementSection.FIN_COST: {UNREALISED_LOSSES: "Orealiserade förluster i värdepapper"},
    StatementSection.FIXED_ASSETS: {
        INTANGIBLE: "Immateriella anläggningstillgångar",
        BUILDINGS: "Mark, byggnader och tekniska anläggningar",
        ACQUISITION: "Maskiner och inventarier, anskaffningsvärde",
        ACCUMULATED: "Maskiner och inventarier, ackumulerade avskrivningar",
        OTHER_TANGIBLE: "Övriga materiella anläggningstillgångar",
        FINANCIAL_ASSETS: "Finansiella anläggningstillgångar",
    },
    StatementSection.PROVISIONS: {PENSIONS: "Avsättningar för pensioner"},
}
_DETAIL_LINES = tuple(
    BookLine(key, name, section) for section, names in _DETAILS.items() for key, name in names.items()
)
# Lines that the notes, the cash flow and the balanskravsutredning need apart from the totals. Books
# that were placed before these lines existed may hold such amounts on other lines.
DETAIL_KEYS = frozenset({StatementSection.PLACEMENTS.value, *(line.key for line in _DETAIL_LINES)})
UNBUDGETED_KEYS = DETAIL_KEYS - {FINANCIAL_AUDIT}


def line_url_slug(key: str) -> str:
    """Return the last URL segment of the page that lists a line's accounts.

    A section's general line has the section's key, and that path shows the whole section.
    """
    is_shared = key in NOTE_SECTIONS or key == StatementSection.FIXED_ASSETS
    return f"{LINE_PREFIX}{key}" if is_shared else key


LINE_PREFIX = "rad-"
MEMBER_PREFIX = "member-"


def member_line_key(member_id: int) -> str:
    """Return the key of the line for what a region or a kommun contributes."""
    return f"{MEMBER_PREFIX}{member_id}"


def is_member_line_key(key: str) -> bool:
    return key.startswith(MEMBER_PREFIX)


def build_member_line(member_id: int, name: str, *, is_region: bool = False) -> BookLine:
    """Build the income line for a member's contribution.

    The state's two members share ``STATE``.
    """
    return BookLine(
        member_line_key(member_id), f"Driftbidrag från {name}", StatementSection.INCOME, is_region=is_region
    )


def custom_line_key(line_id: int) -> str:
    """Return the key of a line that the association has added."""
    return f"own-{line_id}"


def all_lines(added_lines: Iterable[BookLine] = ()) -> dict[str, BookLine]:
    """Return the standard lines and the added ones, by key, in print order."""
    order = list(StatementSection)
    sorted_lines = sorted(
        [*_LEADING_LINES, *added_lines, *_DETAIL_LINES, *_TRAILING_LINES], key=lambda line: order.index(line.section)
    )
    return {line.key: line for line in sorted_lines}
