"""What the national tools ask for, in the order that public texts describe. Pure.

Neither tool's own form or manual has been at hand: docs/exports.md says what rests on what.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum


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
    unverified: str
    thousands: bool  # amounts in tkr, until the office says otherwise
    blocks: Mapping[str, Block]


INITIATIVE = "initiative"  # the block that stands once for each initiative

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


def _by_group(**fields: tuple[str, str]) -> dict[str, Field]:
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
            _by_group(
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
            _by_group(
                fixed_assets=("Anläggningstillgångar", "10–13"),
                customers=("Kundfordringar", "15"),
                receivables=("Övriga kortfristiga fordringar", "16–17"),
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
            | _by_group(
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
