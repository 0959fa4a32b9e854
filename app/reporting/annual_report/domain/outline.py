"""What a document is made of: usual sections, tables and annexes, and its flaws. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from itertools import takewhile
from typing import TypeVar

from app.finance.statements.domain import HEADINGS, Exhibit, FailedCheck, PaperKind, Statements
from app.funding.figures.domain import prose
from app.funding.figures.domain.exhibits import Chapter, Table, tables_in
from app.kernel.text import sensitive
from app.kernel.text.swedish import join_words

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
    PaperKind.ANNUAL: (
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
            "Utredningen räknas fram. Skriv hur ett nytt eller tidigare underskott återställs, "
            "eller bara: ”Balanskravsresultatet är {{balanskravsresultat}}.”",
            "balance_requirement",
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
    PaperKind.INTERIM: (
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
    PaperKind.PLAN: (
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
    PaperKind.ANNUAL: ("income_statement", "balance_sheet"),
    PaperKind.INTERIM: ("income_statement",),
    PaperKind.PLAN: ("budget",),
}


def usual(kind: PaperKind, key: str) -> Usual:
    """Return what a section is; one without a known key is the association's own."""
    return next((one for one in OUTLINES[kind] if one.key == key), OWN)


class AnnexKind(StrEnum):
    """What may follow a document."""

    INITIATIVES = "initiatives"
    INDICATORS = "indicators"
    SOCIAL = "social"
    SCORECARD = "scorecard"
    VIEWS = "views"


ANNEX_WORDS = {
    AnnexKind.INITIATIVES: HEADINGS["initiatives"],
    AnnexKind.INDICATORS: "Indikatorrapport",
    AnnexKind.SOCIAL: "Socialt bokslut",
    AnnexKind.SCORECARD: "Styrkort",
    AnnexKind.VIEWS: "Medlemmarnas synpunkter vid samrådet",
}
ANNEXES = {  # a first document has the first of them
    PaperKind.ANNUAL: (
        AnnexKind.INITIATIVES,
        AnnexKind.INDICATORS,
        AnnexKind.SOCIAL,
        AnnexKind.SCORECARD,
    ),
    PaperKind.INTERIM: (AnnexKind.INITIATIVES, AnnexKind.SCORECARD),
    PaperKind.PLAN: (AnnexKind.VIEWS, AnnexKind.SCORECARD),
}


def moved(order: Sequence[T], one: T, steps: int) -> list[T]:
    """Return the order with one of it moved; never past an end."""
    others = [other for other in order if other != one]
    others.insert(max(0, order.index(one) + steps), one)
    return others


EXPLAINED = "Upplysningar om avvikelser"


@dataclass(frozen=True, slots=True)
class Written:
    """A section as it is written."""

    id: int
    key: str
    heading: str
    level: int
    text: str = ""
    from_year: int | None = None


@dataclass(frozen=True, slots=True)
class Flaw:
    """What is left to do: in a section, about a failed check, or elsewhere (``href``)."""

    text: str
    stops: bool
    section_id: int | None = None
    check: bool = False
    href: str = ""


@dataclass(frozen=True, slots=True)
class Draft:
    """All that a document is made of today."""

    sections: Sequence[Written]
    computed: Statements
    goals: Table | None
    annexes: Mapping[AnnexKind, tuple[Chapter, ...]]  # those chosen, also when they are empty
    explanations: Mapping[str, str]

    @property
    def checks(self) -> tuple[FailedCheck, ...]:
        """Return the failed checks; what the tables lack is one, since the reader must be told."""
        lacking = (
            FailedCheck(f"lack:{one.text}", "", one.text, one.href, one.stops)
            for one in self.computed.lacks
        )
        return (*lacking, *self.computed.faults)

    def parts(self, section: Written) -> tuple[Exhibit, ...]:
        """Return what is printed under a heading: the prose, then its tables."""
        known = {**self.computed.exhibits, GOALS: (self.goals,) if self.goals else ()}
        keys = usual(self.computed.kind, section.key).exhibits
        text = (prose.filled(section.text, self.computed.fields),) if section.text else ()
        return (*text, *(part for key in keys for part in known.get(key, ())))

    def chapter(self, section: Written) -> Chapter:
        """Return one section as it is printed."""
        heading = prose.filled(section.heading, self.computed.fields)
        return Chapter(heading, self.parts(section), section.level)

    @property
    def chapters(self) -> tuple[Chapter, ...]:
        """Return the document without its annexes; a heading over nothing is left out."""
        every = [self.chapter(one) for one in self.sections]
        if explained := self._explained():
            keys = [one.key for one in self.sections]
            after = keys.index("notes") + 1 if "notes" in keys else len(keys)
            every.insert(after, Chapter(EXPLAINED, explained, 2 if "notes" in keys else 1))
        kept = [one for at, one in enumerate(every) if _is_printed(every, at)]
        return tuple(one if at else replace(one, level=1) for at, one in enumerate(kept))

    @property
    def numbers(self) -> dict[int, str]:
        """Return "2.1" for each section that is printed, by its id."""
        every = [self.chapter(one) for one in self.sections]
        found, chapter, part = {}, 0, 0
        for at, one in enumerate(self.sections):
            if _is_printed(every, at):
                chapter, part = (
                    (chapter, part + 1) if chapter and one.level > 1 else (chapter + 1, 0)
                )
                found[one.id] = f"{chapter}.{part}" if part else str(chapter)
        return found

    def _explained(self) -> tuple[str, ...]:
        return tuple(
            f"{one.text} {prose.filled(self.explanations[one.key], self.computed.fields)}"
            for one in self.checks
            if one.key in self.explanations
        )

    @property
    def annexed(self) -> tuple[Chapter, ...]:
        """Return the annexes that have something in them."""
        return tuple(chapter for chapters in self.annexes.values() for chapter in chapters)

    @property
    def tables(self) -> tuple[Table, ...]:
        """Return every table that is printed."""
        return tuple(tables_in((*self.chapters, *self.annexed)))

    def in_text(self, section: Written) -> list[prose.Remark]:
        """Return what there is to say about the very words of a section."""
        text = f"{section.heading}\n{section.text}"
        return prose.remarks(text, self.computed.fields) + [
            prose.Remark(f"{number} ser ut som ett personnummer.", stops=False)
            for number in sensitive.truncated_personal_numbers(text)
        ]

    def remarks(self, section: Written) -> list[prose.Remark]:
        """Return the same, and whether its text is missing or last year's."""
        found = self.in_text(section)
        if not section.text and usual(self.computed.kind, section.key).required:
            found.append(prose.Remark("Texten saknas."))
        if section.from_year:
            told = f"Texten är från {section.from_year}. Läs att den stämmer."
            found.append(prose.Remark(told, stops=False))
        return found

    @property
    def flaws(self) -> list[Flaw]:
        """Return what stops the freezing, then what should be looked at (rule ADD)."""
        in_sections = (
            Flaw(f"{one.heading}: {remark.text}", remark.stops, one.id)
            for one in self.sections
            for remark in self.remarks(one)
        )
        names = join_words(
            ANNEX_WORDS[key] for key, chapters in self.annexes.items() if not chapters
        )
        empty = [Flaw(f"Tomma bilagor kommer inte med: {names}.", stops=False)] if names else []
        return sorted([*self._in_figures(), *in_sections, *empty], key=lambda one: not one.stops)

    @property
    def unmade(self) -> list[str]:
        """Return the headings of the tables that it cannot do without and does not have."""
        needed = ESSENTIAL[self.computed.kind]
        return [HEADINGS[key] for key in needed if key not in self.computed.exhibits]

    def _in_figures(self) -> Iterator[Flaw]:
        if self.unmade:
            stopping = (one for one in self.computed.lacks if one.stops)
            lacks = [Flaw(one.text, stops=True, href=one.href) for one in stopping]
            yield from lacks or [Flaw(f"{self.unmade[0]} går inte att räkna fram.", stops=True)]
            return
        for one in self.checks:
            if one.key not in self.explanations:
                yield Flaw(one.text, one.stops, check=True)
            for remark in prose.remarks(self.explanations.get(one.key, ""), self.computed.fields):
                if remark.stops:
                    yield Flaw(f"{EXPLAINED}: {remark.text}", stops=True, check=True)

    def finds(self, place: str) -> list[sensitive.SensitiveFinding]:
        """Return the personnummer in what would be printed (rule GDPR)."""
        return [
            find
            for one in (*self.chapters, *self.annexed)
            for text in (one.heading, *one.parts)
            if isinstance(text, str)
            for find in sensitive.scan_text(text, place=place, where=f"avsnittet {one.heading}")
        ]


def _is_printed(every: Sequence[Chapter], at: int) -> bool:
    """Say whether something stands under a heading, or under the lower ones that follow it."""
    lower = takewhile(lambda one: one.level > every[at].level, every[at + 1 :])
    return any(one.parts for one in (every[at], *lower))
