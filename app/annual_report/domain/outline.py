"""The usual sections of each kind of document, and the annexes that it may have. Pure."""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import TypeVar

from app.statements.domain import HEADINGS, Kind

T = TypeVar("T")

GOALS = "goals"  # the table of the association's own goals


@dataclass(frozen=True, slots=True)
class Usual:
    """A section that a new document has; ``exhibits`` are the tables that follow its prose."""

    key: str
    heading: str
    hint: str
    level: int = 1
    exhibits: tuple[str, ...] = ()
    required: bool = False


def _computed(key: str, hint: str = "", level: int = 1) -> Usual:
    hint = hint or "Tabellen räknas fram. Skriv bara om den behöver en kommentar."
    return Usual(key, HEADINGS[key], hint, level, (key,))


def _asked(key: str, heading: str, hint: str, *exhibits: str, level: int = 2) -> Usual:
    return Usual(key, heading, hint, level, exhibits, required=True)


_ADMINISTRATION = Usual(
    "administration",
    "Förvaltningsberättelse",
    "Några rader om förbundet: medlemmarna, uppdraget och hur det finansieras.",
)
_EVENTS = _asked(
    "events",
    "Händelser av väsentlig betydelse",
    "Det som har hänt under perioden eller efter dess slut och som en läsare behöver veta.",
)
_ECONOMY = _asked(
    "economy",
    "God ekonomisk hushållning och ekonomisk ställning",
    "Om målen för verksamheten och ekonomin nås, och hur det egna kapitalet står sig.",
    GOALS,
    "costs",
)
_NOTES = _computed("notes", "Noterna räknas fram. Skriv här om någon post behöver förklaras.")

OUTLINES = {
    Kind.ANNUAL: (
        Usual("foreword", "Ordföranden har ordet", "Ett förord, om ni vill ha ett."),
        _ADMINISTRATION,
        _computed("overview", level=2),
        _asked(
            "conditions",
            "Viktiga förhållanden för resultat och ekonomisk ställning",
            "Det som påverkar bedömningen men inte syns i räkningarna: omvärld, risker, åtaganden.",
        ),
        _EVENTS,
        _asked(
            "governance",
            "Styrning och uppföljning av verksamheten",
            "Hur styrelsen styr, följer upp insatserna och sköter den interna kontrollen.",
        ),
        _ECONOMY,
        _asked(
            "balance",
            "Balanskravsresultat",
            "Årets resultat efter balanskravsjusteringar, och hur ett underskott täcks. Utan "
            "justeringar räcker: ”Balanskravsresultatet är lika med årets resultat, {{resultat}}.”",
        ),
        _asked(
            "staff",
            "Väsentliga personalförhållanden",
            "Hur många som är anställda, eller att förbundet saknar egen personal.",
        ),
        _asked("outlook", "Förväntad utveckling", "Vad som väntar de närmaste åren."),
        _computed("income_statement"),
        _computed("balance_sheet"),
        _asked(
            "pledges",
            "Panter och ansvarsförbindelser",
            "Det som förbundet har pantsatt eller gått i borgen för. Oftast räcker: "
            "”Förbundet har inga panter eller ansvarsförbindelser.”",
        ),
        _computed("cash_flow"),
        _asked(
            "principles",
            "Redovisningsprinciper",
            "Vilken lag och vilka rekommendationer som följs, när bidragen blir intäkt, och om "
            "principerna har ändrats sedan förra året.",
            level=1,
        ),
        _NOTES,
        _computed("operating"),
        _computed("investments"),
    ),
    Kind.INTERIM: (
        _ADMINISTRATION,
        _EVENTS,
        _ECONOMY,
        _asked(
            "forecast",
            "Prognos för helåret",
            "Hur året väntas sluta jämfört med budgeten, och vad styrelsen gör åt avvikelser.",
            "operating",
        ),
        _computed("income_statement"),
        _computed("balance_sheet"),
        _NOTES,
    ),
    Kind.PLAN: (
        _asked(
            "purpose", "Förbundets uppdrag", "Medlemmarna, ändamålet och målgrupperna.", level=1
        ),
        Usual("needs", "Omvärld och behov", "De behov som medlemmarna ser inför året."),
        _asked(
            "goals", "Mål och inriktning", "Vad förbundet ska uppnå under året.", GOALS, level=1
        ),
        _computed("planned", "Vilka insatser som fortsätter, och vad det finns utrymme för."),
        Usual("followup", "Uppföljning", "Hur och när styrelsen följer målen och ekonomin."),
        _computed("budget", "Vad budgeten bygger på, och hur det egna kapitalet används."),
        _computed("contributions"),
    ),
}
OWN = Usual("", "", "Ett eget avsnitt. Det följer med till nästa års dokument.")

# Without these there is no document, whatever a note says.
ESSENTIAL = {
    Kind.ANNUAL: ("income_statement", "balance_sheet"),
    Kind.INTERIM: ("income_statement",),
    Kind.PLAN: ("budget",),
}


def usual(kind: Kind, key: str) -> Usual:
    """Return what a section is; one without a known key is the association's own."""
    return next((one for one in OUTLINES[kind] if one.key == key), OWN)


class Annex(StrEnum):
    """What may follow a document."""

    INITIATIVES = "initiatives"
    INDICATORS = "indicators"
    SOCIAL = "social"
    SCORECARD = "scorecard"
    VIEWS = "views"


ANNEX_WORDS = {
    Annex.INITIATIVES: HEADINGS["initiatives"],
    Annex.INDICATORS: "Indikatorrapport",
    Annex.SOCIAL: "Socialt bokslut",
    Annex.SCORECARD: "Styrkort",
    Annex.VIEWS: "Medlemmarnas synpunkter vid samrådet",
}
ANNEXES = {  # a first document has the first of them
    Kind.ANNUAL: (Annex.INITIATIVES, Annex.INDICATORS, Annex.SOCIAL, Annex.SCORECARD),
    Kind.INTERIM: (Annex.INITIATIVES, Annex.SCORECARD),
    Kind.PLAN: (Annex.VIEWS, Annex.SCORECARD),
}


def moved(order: Sequence[T], one: T, steps: int) -> list[T]:
    """Return the order with one of it moved; never past an end."""
    others = [other for other in order if other != one]
    others.insert(max(0, order.index(one) + steps), one)
    return others
