"""The lines of the årsredovisning: where every krona of the books and of a budget stands. Pure."""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum


class Section(StrEnum):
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
    CASH = "cash"
    EQUITY = "equity"
    PROVISIONS = "provisions"
    LONG_DEBT = "long_debt"
    LIABILITIES = "liabilities"

    @property
    def is_balance(self) -> bool:
        """Say whether it stands in the balansräkning."""
        return self in ASSETS or self in DEBTS or self is Section.EQUITY

    @property
    def sign(self) -> int:
        """Return what turns a booked amount (credit negative) into the one of a note."""
        return 1 if self in ASSETS or self in _COSTS else -1


ASSETS = (Section.FIXED_ASSETS, Section.RECEIVABLES, Section.CASH)
DEBTS = (Section.PROVISIONS, Section.LONG_DEBT, Section.LIABILITIES)
_COSTS = (Section.COST, Section.DEPRECIATION, Section.FIN_COST)
RESULTS = (Section.INCOME, *_COSTS, Section.FIN_INCOME, Section.EXTRAORDINARY)

SECTION_WORDS = {
    Section.INCOME: "Verksamhetens intäkter",
    Section.COST: "Verksamhetens kostnader",
    Section.DEPRECIATION: "Avskrivningar",
    Section.FIN_INCOME: "Finansiella intäkter",
    Section.FIN_COST: "Finansiella kostnader",
    Section.EXTRAORDINARY: "Extraordinära poster",
    Section.CLOSING: "Bokslutsföring",
    Section.FIXED_ASSETS: "Anläggningstillgångar",
    Section.RECEIVABLES: "Kortfristiga fordringar",
    Section.CASH: "Kassa och bank",
    Section.EQUITY: "Eget kapital",
    Section.PROVISIONS: "Avsättningar",
    Section.LONG_DEBT: "Långfristiga skulder",
    Section.LIABILITIES: "Kortfristiga skulder",
}
# The sections whose lines are printed, by the number of their note; they take own lines too.
NOTES = {
    Section.INCOME: 1,
    Section.COST: 2,
    Section.RECEIVABLES: 3,
    Section.LIABILITIES: 4,
    Section.EQUITY: 5,
}


@dataclass(frozen=True, slots=True)
class BookLine:
    """One line; its key is stored, and never changes."""

    key: str
    name: str
    section: Section


STATE, INDIVIDUAL, STRUCTURAL = "state", "individual", "structural"
EQUITY_BROUGHT = "equity_brought"

_FIRST = (
    BookLine(STATE, "Driftbidrag från staten", Section.INCOME),
    BookLine(INDIVIDUAL, "Individinriktade insatser", Section.COST),
    BookLine(STRUCTURAL, "Strukturella insatser", Section.COST),
    BookLine("staff", "Personalkostnader", Section.COST),
    BookLine("board", "Styrelsens arvoden och kostnader", Section.COST),
    BookLine("administration", "Administration", Section.COST),
    BookLine("rent", "Lokalhyra", Section.COST),
    BookLine("audit", "Revisionsarvoden", Section.COST),
    BookLine("accounting", "Redovisningstjänster", Section.COST),
    BookLine("education", "Utbildningar och konferenser", Section.COST),
    BookLine("customers", "Kundfordringar", Section.RECEIVABLES),
    BookLine("vat", "Momsfordran", Section.RECEIVABLES),
    BookLine("accrued_income", "Förutbetalda kostnader och upplupna intäkter", Section.RECEIVABLES),
    BookLine(EQUITY_BROUGHT, "Balanserat resultat", Section.EQUITY),
    BookLine("suppliers", "Leverantörsskulder", Section.LIABILITIES),
    BookLine("taxes", "Skatter, moms och avgifter", Section.LIABILITIES),
    BookLine("prepaid", "Förutbetalda bidrag", Section.LIABILITIES),
    BookLine("accrued_projects", "Upplupna projektkostnader", Section.LIABILITIES),
    BookLine("accrued_consultants", "Upplupna konsultarvoden", Section.LIABILITIES),
)
# After the members' lines and the association's own.
_LAST = (
    BookLine("contributions", "Medlemmarnas bidrag, ej uppdelade", Section.INCOME),
    BookLine("other_income", "Övriga intäkter", Section.INCOME),
    BookLine("other_cost", "Övriga externa kostnader", Section.COST),
    BookLine("other_receivables", "Övriga fordringar", Section.RECEIVABLES),
    BookLine("other_accrued", "Övriga upplupna kostnader", Section.LIABILITIES),
    BookLine("other_liabilities", "Övriga kortfristiga skulder", Section.LIABILITIES),
    *(BookLine(one.value, name, one) for one, name in SECTION_WORDS.items() if one not in NOTES),
)


def member_key(member_id: int) -> str:
    """Return the key of the line for what a region or a kommun contributes."""
    return f"member-{member_id}"


def is_member(key: str) -> bool:
    """Say whether a key is such a one."""
    return key.startswith("member-")


def member_line(member_id: int, name: str) -> BookLine:
    """Return that line; the state's two members share ``STATE``."""
    return BookLine(member_key(member_id), f"Driftbidrag från {name}", Section.INCOME)


def own_key(line_id: int) -> str:
    """Return the key of a line that the association has added."""
    return f"own-{line_id}"


def all_lines(added: Iterable[BookLine] = ()) -> dict[str, BookLine]:
    """Return the lines that everybody has and those added, by key, in the order of print."""
    order = list(Section)
    found = sorted([*_FIRST, *added, *_LAST], key=lambda line: order.index(line.section))
    return {line.key: line for line in found}
