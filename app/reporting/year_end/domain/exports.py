"""What the national tools ask for, what Klubba answers, and what is carried over. Pure.

Not tested against either tool; docs/reference/reporting.md lists the sources.
"""

import math
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from fractions import Fraction

from app.association.organisation.domain.bodies import PartyType
from app.finance.books.domain.lines import OTHER_COST, STATE, StatementSection
from app.finance.books.domain.outcome import AccountPost, BookOutcome, whole_kronor
from app.finance.budget.domain.plan import is_contribution
from app.finance.ledger.domain.outlook import Outlook
from app.funding.figures.domain.exhibits import Cell, Row, Table
from app.funding.figures.domain.small_groups import format_count
from app.funding.ledger.domain.activities import ADMINISTRATION
from app.funding.ledger.domain.entries import Measure
from app.kernel.core.actor import is_office, permission
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import join_words


class Kind(StrEnum):
    """What a value is."""

    MONEY = "money"
    COUNT = "count"
    TEXT = "text"


@dataclass(frozen=True, slots=True)
class Field:
    """One thing that is asked for; ticks and the office's order are kept by its key."""

    label: str
    kind: Kind = Kind.MONEY
    hint: str = ""


@dataclass(frozen=True, slots=True)
class Block:
    """Fields under one heading."""

    heading: str
    fields: Mapping[str, Field]


@dataclass(frozen=True, slots=True)
class Tool:
    """A tool that the office types into once a year."""

    title: str
    lead: str
    # A caveat on what has not been checked against the real tool.
    unverified: str
    thousands: bool  # amounts in tkr, until the office says otherwise
    blocks: Mapping[str, Block]


INITIATIVE = "initiative"  # The block that is repeated for each initiative.

_FINSAM = Tool(
    "Uppföljning Finsam",
    "Årets uppgifter att föra över till Försäkringskassans verktyg.",
    "Uppgifterna och ordningen följer beskrivningen på finsam.se. De är inte kontrollerade mot "
    "verktyget: rubriker, val, enhet och hur deltagare räknas kan skilja sig.",
    thousands=False,
    blocks={
        "funds": Block(
            "Tilldelade medel och eget kapital",
            {
                "from_state": Field("Tilldelade medel från staten"),
                "from_region": Field("Tilldelade medel från regionen"),
                "from_municipalities": Field("Tilldelade medel från kommunerna"),
                "allotted": Field("Tilldelade medel sammanlagt"),
                "equity_opening": Field("Eget kapital vid årets början"),
                "equity_closing": Field("Eget kapital vid årets slut"),
            },
        ),
        "administration": Block(
            "Administrativa kostnader",
            {
                "administration_budget": Field("Budget", hint="Alla kostnader utom insatserna."),
                "administration_outcome": Field("Utfall", hint="Alla kostnader utom insatserna."),
            },
        ),
        INITIATIVE: Block(
            "Insatser",
            {
                "name": Field("Namn", Kind.TEXT),
                "direction": Field("Inriktning", Kind.TEXT),
                "precise": Field("Preciserad inriktning", Kind.TEXT, "Väljs i verktyget."),
                "target_group": Field("Målgrupp", Kind.TEXT),
                "method": Field("Uppföljningsmetod", Kind.TEXT),
                "esf": Field("Finansiering från ESF", Kind.TEXT),
                "starts_on": Field("Startdatum", Kind.TEXT),
                "ends_on": Field("Slutdatum", Kind.TEXT),
                "budget": Field("Budget"),
                "outcome": Field("Utfall"),
                "planned": Field("Budgeterat antal deltagare", Kind.COUNT, "Hela insatsens tid."),
                "planned_women": Field("Budgeterat antal kvinnor", Kind.COUNT),
                "planned_men": Field("Budgeterat antal män", Kind.COUNT),
                "women": Field("Deltagare under året, kvinnor", Kind.COUNT),
                "men": Field("Deltagare under året, män", Kind.COUNT),
                "others": Field("Deltagare under året, annat eller okänt kön", Kind.COUNT),
                "volume": Field("Deltagare som bara räknas som antal", Kind.COUNT),
                "participants": Field("Deltagare under året, alla", Kind.COUNT),
            },
        ),
    },
)


def _fields_with_account_group(**fields: tuple[str, str]) -> dict[str, Field]:
    return {
        key: Field(label, hint=f"Kontogrupp {group} i Kommun-Bas." if group else "")
        for key, (label, group) in fields.items()
    }


_SCB = Tool(
    "SCB:s räkenskapssammandrag",
    "Årets bokslut att föra över till SCB:s webblankett, som ska vara inne i mars.",
    "Delarna följer SCB:s beskrivning av undersökningen, och raderna kontogrupperna i Kommun-Bas. "
    "De är inte kontrollerade mot blanketten: rader, tecken och enhet kan skilja sig. Kostnader "
    "och skulder står här utan minustecken.",
    thousands=True,
    blocks={
        "result": Block(
            "Resultaträkning",
            _fields_with_account_group(
                income=("Verksamhetens intäkter", "3"),
                cost=("Verksamhetens kostnader", "4–7"),
                depreciation=("Avskrivningar", "79"),
                fin_income=("Finansiella intäkter", "84"),
                fin_cost=("Finansiella kostnader", "85"),
                extraordinary=("Extraordinära poster, netto", ""),
                year_result=("Årets resultat", ""),
            ),
        ),
        "balance": Block(
            "Balansräkning",
            _fields_with_account_group(
                fixed_assets=("Anläggningstillgångar", "10–13"),
                customers=("Kundfordringar", "15"),
                receivables=("Övriga kortfristiga fordringar", "16–17"),
                placements=("Kortfristiga placeringar", "18"),
                cash=("Kassa och bank", "19"),
                assets=("Summa tillgångar", ""),
                equity=("Eget kapital, med årets resultat", "20"),
                pensions=("Avsättningar för pensioner", "221–222"),
                provisions=("Övriga avsättningar", "22"),
                long_debt=("Långfristiga skulder", "23"),
                suppliers=("Leverantörsskulder", "25"),
                liabilities=("Övriga kortfristiga skulder", "24, 26–29"),
                equity_and_debts=("Summa eget kapital, avsättningar och skulder", ""),
            ),
        ),
        "operations": Block(
            "Driftredovisning",
            {"branch": Field("Verksamhetsgren", Kind.TEXT, "Väljs ur SCB:s verksamhetsindelning.")}
            | _fields_with_account_group(
                personnel=("Löner, arvoden, sociala avgifter och pensioner", "5"),
                efforts=("Lämnade bidrag och köpt verksamhet", "45–46"),
                rent=("Lokalhyror", "60"),
                other_costs=("Övriga kostnader", ""),
                state=("Driftbidrag från staten", "35"),
                region=("Driftbidrag från regionen", "35"),
                municipalities=("Driftbidrag från kommunerna", "35"),
                unparted=("Driftbidrag som inte är bokförda per medlem", "35"),
                other_income=("Övriga intäkter", ""),
            ),
        ),
    },
)
TOOLS = {"finsam": _FINSAM, "scb": _SCB}


_PARTIES = {PartyType.REGION: "region", PartyType.MUNICIPALITY: "municipalities"}
_FIELD_BY_LINE = {
    "staff": "personnel",
    "rent": "rent",
    STATE: "state",
    "contributions": "unparted",
    "customers": "customers",
    "suppliers": "suppliers",
    "pensions": "pensions",
}
_PENSION_ACCOUNT_PREFIXES = ("221", "222")
_MAX_LISTED_ACCOUNTS = 8


@dataclass(frozen=True, slots=True)
class Fact:
    """A value, money in öre, and where it comes from."""

    value: int | str
    source: str = ""


Facts = dict[str, Fact]


def describe_books_source(books: BookOutcome) -> str:
    """Return the source note for a booked value, with the end date for a part-year."""
    return "Bokföringen." if books.whole_year else f"Bokföringen till och med {books.ends_on}."


def build_association_facts(
    outlook: Outlook, books: BookOutcome | None, decided: Mapping[str, int], parties: Mapping[str, PartyType]
) -> Facts:
    """Compute the association's values for Uppföljning Finsam; ``decided`` is öre by line."""
    facts: Facts = {}
    ledger, year, plan = outlook.ledger, outlook.year, outlook.plan
    booked = {key: ore for key, ore in books.lines.items() if is_contribution(key)} if books else {}
    if allotted := decided or booked:
        source = "Medlemmarnas beslutade bidrag." if decided or not books else describe_books_source(books)
        facts["allotted"] = Fact(sum(allotted.values()), source)
        for line, ore in () if allotted.get("contributions") else allotted.items():
            key = f"from_{_party_of_line(line, parties)}"
            facts[key] = Fact(int(facts.get(key, Fact(0)).value) + ore, source)
    if books:
        administration_ore = ledger.total(Measure.BOOKED, year, ADMINISTRATION)
        facts["administration_outcome"] = Fact(administration_ore, describe_books_source(books))
        facts["equity_opening"] = Fact(books.equity - books.result, "Bokföringen.")
    if books and books.whole_year:
        facts["equity_closing"] = Fact(books.equity, describe_books_source(books))
    if plan and plan.adopted:
        administration_ore = ledger.total(Measure.BUDGET, year, ADMINISTRATION)
        facts["administration_budget"] = Fact(administration_ore, f"Budgeten, {plan.words}.")
    return facts


def _party_of_line(line: str, parties: Mapping[str, PartyType]) -> str:
    return _PARTIES.get(parties.get(line, PartyType.STATE_FK), "state")


def build_scb_facts(books: BookOutcome, parties: Mapping[str, PartyType]) -> Facts:
    """Compute the amounts of the räkenskapssammandrag; each krona is on one row per part."""
    posts: defaultdict[str, list[AccountPost]] = defaultdict(list)
    for post in books.posts:
        for key in _list_scb_row_keys(post, parties):
            posts[key].append(post)
    keys = [key for block in TOOLS["scb"].blocks.values() for key in block.fields if key != "branch"]
    facts = {key: Fact(sum(key_post.ore for key_post in posts[key]), _describe_accounts(posts[key])) for key in keys}
    totals = {
        "year_result": books.result,
        "assets": books.assets,
        "equity": books.equity,
        "equity_and_debts": books.assets,
    }
    return facts | {key: Fact(ore) for key, ore in totals.items()}


def _list_scb_row_keys(post: AccountPost, parties: Mapping[str, PartyType]) -> list[str]:
    """Return the SCB rows that a post counts on.

    They follow the placed lines rather than account numbers, since not all use Kommun-Bas.
    """
    line, section = post.line.key, post.line.section
    if section is StatementSection.COST:
        is_board_fee = line == "board" and post.account.startswith("5")  # arvoden, not meetings
        kind = "personnel" if is_board_fee else _FIELD_BY_LINE.get(line, "other_costs")
        is_grant = line == OTHER_COST and post.activity is not None and post.activity.is_funded
        return [section, "efforts" if post.line.is_for_initiatives or is_grant else kind]
    if section is StatementSection.INCOME:
        other = _party_of_line(line, parties) if is_contribution(line) else "other_income"
        return [section, _FIELD_BY_LINE.get(line, other)]
    if section is StatementSection.PROVISIONS and post.account.startswith(_PENSION_ACCOUNT_PREFIXES):
        return ["pensions"]
    return [_FIELD_BY_LINE.get(line, section)]


def _describe_accounts(posts: Iterable[AccountPost]) -> str:
    accounts = sorted({post.account for post in posts})
    if len(accounts) > _MAX_LISTED_ACCOUNTS:
        return f"Bokfört på {len(accounts)} konton från {accounts[0]} till {accounts[-1]}."
    return f"Bokfört på {join_words(accounts)}." if accounts else ""


EXPORT = permission("year.export", is_office)

SENTENCES = {
    "export.changed": "Värdet har ändrats sedan sidan öppnades. För över det nya värdet.",
    "export.order": "Ordningen har ändrats sedan sidan öppnades. Öppna den igen.",
}


@dataclass(frozen=True, slots=True)
class OfficeInput:
    """The office's input for a value: its own override, and the value it has transferred."""

    override: str | None = None  # money in öre
    # The displayed text of the value when it was ticked as transferred.
    carried: str | None = None


@dataclass(frozen=True, slots=True)
class Value:
    """One row of the page."""

    key: str
    field: Field
    fact: Fact | None
    office_input: OfficeInput
    thousands: bool
    under: str  # the heading of its part

    @property
    def called(self) -> str:
        """The field's label with its part's heading, for use out of context."""
        return f"{self.field.label} ({self.under})"

    def _to_figure(self, raw: int | str) -> int | str:
        """Convert a stored value for the tool: öre to whole kronor or tkr, counts to int."""
        if self.field.kind is Kind.MONEY:
            return whole_kronor(math.trunc(Fraction(int(raw), 1000)) if self.thousands else int(raw))
        return int(raw) if self.field.kind is Kind.COUNT else raw

    def _format(self, raw: int | str) -> str:
        figure = self._to_figure(raw)
        unit = f"{NBSP}{'tkr' if self.thousands else 'kr'}" * (self.field.kind is Kind.MONEY)
        return figure if isinstance(figure, str) else format_count(figure) + unit

    @property
    def _raw(self) -> int | str | None:
        """The office's own value if there is one, otherwise Klubba's."""
        return self.fact.value if self.fact and self.office_input.override is None else self.office_input.override

    @property
    def figure(self) -> int | str | None:
        """The value to type into the tool, without spaces or unit."""
        return None if self._raw is None else self._to_figure(self._raw)

    @property
    def text(self) -> str:
        """The value formatted for reading, or "" if it is unknown."""
        return "" if self._raw is None else self._format(self._raw)

    @property
    def computed(self) -> str:
        """Klubba's own computed value, formatted."""
        return self._format(self.fact.value) if self.fact else ""

    @property
    def note(self) -> str:
        """A note on the value's source."""
        if self.office_input.override is not None:
            return f"Kansliets eget värde. {f'Klubba har {self.computed}.' * bool(self.fact)}".strip()
        return " ".join(filter(None, [self.field.hint, self.fact.source if self.fact else ""]))

    @property
    def ticked(self) -> bool:
        """Whether the current value has been transferred; a changed value loses its tick."""
        return self.office_input.carried == self.text

    @property
    def fallen(self) -> bool:
        """Whether the value has changed since it was transferred."""
        return self.office_input.carried is not None and not self.ticked


@dataclass(frozen=True, slots=True)
class ExportPart:
    """Values under one heading."""

    heading: str
    values: Sequence[Value]


@dataclass(frozen=True, slots=True)
class InitiativeValues:
    """What is known of one initiative; ``without`` are the fields that are not asked of it."""

    id: str
    name: str
    facts: Facts
    without: frozenset[str] = frozenset()


@dataclass(frozen=True, slots=True)
class Layout:
    """How the office wants a tool's page, in all years."""

    thousands: bool
    order: Sequence[str] = ()

    def sorted(self, keys: Iterable[str]) -> list[str]:
        """Return keys in the office's order; those that it has not placed come last."""
        positions = {key: position for position, key in enumerate(self.order)}
        return sorted(keys, key=lambda key: positions.get(key, len(positions)))


def build_export_parts(
    tool: Tool,
    layout: Layout,
    facts: Facts,
    initiatives: Sequence[InitiativeValues],
    office_inputs: Mapping[str, OfficeInput],
) -> Iterator[ExportPart]:
    """Yield the parts of a tool's page with their values, in the office's order."""
    for name in layout.sorted(tool.blocks):
        block = tool.blocks[name]
        for subject in initiatives if name == INITIATIVE else [InitiativeValues("", block.heading, facts)]:
            keys = {key: f"{key}-{subject.id}" if subject.id else key for key in layout.sorted(block.fields)}
            values = [
                Value(
                    value_key,
                    block.fields[key],
                    subject.facts.get(key),
                    office_inputs.get(value_key, OfficeInput()),
                    layout.thousands,
                    subject.name,
                )
                for key, value_key in keys.items()
                if key not in subject.without
            ]
            yield ExportPart(subject.name, values)


def list_sibling_keys(tool: Tool, layout: Layout, key: str) -> list[str]:
    """Return the ordered blocks, or fields of a block, that include a key; empty if unknown."""
    groups = [tool.blocks.keys(), *(block.fields.keys() for block in tool.blocks.values())]
    return next((layout.sorted(group) for group in groups if key in group), [])


def build_export_table(title: str, export_parts: Iterable[ExportPart], *, thousands: bool) -> Table:
    """Return the page for a workbook, a row for each value."""
    rows = []
    for part in export_parts:
        for value in part.values:
            amount = Cell(value.text, value.figure if isinstance(value.figure, int) else None)
            unit = Cell(("tkr" if thousands else "kr") * (value.field.kind is Kind.MONEY))
            tick = Cell("Ja" if value.ticked else "Ändrat sedan dess" if value.fallen else "Nej")
            rows.append(Row(value.key, part.heading, (Cell(value.field.label), amount, unit, tick, Cell(value.note))))
    columns = ("Del", "Uppgift", "Värde", "Enhet", "Överfört", "Varifrån")
    return Table("export", title, columns, tuple(rows))
