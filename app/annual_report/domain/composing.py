"""Sections, computed tables and annexes put together, and what is wrong with the whole. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import takewhile

from app.annual_report.domain import outline
from app.annual_report.domain.outline import ANNEX_WORDS, Annex
from app.figures.domain import prose
from app.figures.domain.exhibits import Chapter, Table, tables_in
from app.kernel import finding
from app.kernel.words import listed
from app.statements.domain import HEADINGS, Fault, Part, Statements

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
    annexes: Mapping[Annex, tuple[Chapter, ...]]  # those chosen, also when they are empty
    explanations: Mapping[str, str]

    @property
    def checks(self) -> tuple[Fault, ...]:
        """Return the failed checks; what the tables lack is one, since the reader must be told."""
        lacking = (
            Fault(f"lack:{one.text}", "", one.text, one.href, one.stops)
            for one in self.computed.lacks
        )
        return (*lacking, *self.computed.faults)

    def parts(self, section: Written) -> tuple[Part, ...]:
        """Return what is printed under a heading: the prose, then its tables."""
        known = {**self.computed.exhibits, outline.GOALS: (self.goals,) if self.goals else ()}
        keys = outline.usual(self.computed.kind, section.key).exhibits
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

    def remarks(self, section: Written) -> list[prose.Remark]:
        """Return what there is to say about the text of a section."""
        found = prose.remarks(f"{section.heading}\n{section.text}", self.computed.fields)
        if not section.text and outline.usual(self.computed.kind, section.key).required:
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
        names = listed(ANNEX_WORDS[key] for key, chapters in self.annexes.items() if not chapters)
        empty = [Flaw(f"Tomma bilagor kommer inte med: {names}.", stops=False)] if names else []
        return sorted([*self._in_figures(), *in_sections, *empty], key=lambda one: not one.stops)

    @property
    def unmade(self) -> list[str]:
        """Return the headings of the tables that it cannot do without and does not have."""
        needed = outline.ESSENTIAL[self.computed.kind]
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

    def finds(self, place: str) -> list[finding.Find]:
        """Return the personnummer in what would be printed (rule GDPR)."""
        return [
            find
            for one in (*self.chapters, *self.annexed)
            for text in (one.heading, *one.parts)
            if isinstance(text, str)
            for find in finding.in_text(text, place=place, where=f"avsnittet {one.heading}")
        ]


def _is_printed(every: Sequence[Chapter], at: int) -> bool:
    """Say whether something stands under a heading, or under the lower ones that follow it."""
    lower = takewhile(lambda one: one.level > every[at].level, every[at + 1 :])
    return any(one.parts for one in (every[at], *lower))
