"""The structure of a year document: standard sections, tables, annexes and flaws. Pure."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import cached_property
from itertools import takewhile

from app.finance.statements.domain import balance_sheet
from app.finance.statements.domain.tables import HEADINGS, FailedCheck, PaperKind, Statements
from app.funding.figures.domain import prose, secrecy
from app.funding.figures.domain.exhibits import Caption, Chapter, Part, Picture, Table, iter_tables, iter_words
from app.kernel.text import sensitive_content
from app.kernel.text.swedish import join_words
from app.reporting.annual_report.domain import commitments, figures, initiatives, notes
from app.reporting.annual_report.domain.disclosures import Disclosure, list_disclosures
from app.reporting.annual_report.domain.figures import Figure, iter_figures

GOALS = "goals"  # the table of the association's own goals
BOARD = "board"  # the table of the board and the auditors
_PLEDGES = "pledges"  # a section about some rows of the balansräkning

# Klubba numbers the annexes itself.
_ANNEX_LABEL = re.compile(r"^bilaga\s*\d+[\s.:–—-]+(?=\S)", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class SectionTemplate:
    """A section that a new document has; ``exhibits`` are the tables that follow its prose."""

    key: str
    heading: str
    hint: str
    level: int = 1
    exhibits: tuple[str, ...] = ()
    required: bool = False


def _computed_section(key: str, hint: str = "", level: int = 1) -> SectionTemplate:
    hint = hint or "Tabellen räknas fram. Skriv bara om den behöver en kommentar."
    return SectionTemplate(key, HEADINGS[key], hint, level, (key,))


def _required_section(key: str, heading: str, hint: str, *exhibits: str, level: int = 2) -> SectionTemplate:
    return SectionTemplate(key, heading, hint, level, exhibits, required=True)


_ADMINISTRATION = SectionTemplate(
    "administration",
    "Förvaltningsberättelse",
    "Några rader om förbundet: medlemmarna, uppdraget och hur det finansieras.",
)
_EVENTS = _required_section(
    "events",
    "Händelser av väsentlig betydelse",
    "Det som har hänt under perioden eller efter dess slut och som en läsare behöver veta.",
)
_ECONOMY = _required_section(
    "economy",
    "God ekonomisk hushållning och ekonomisk ställning",
    "Om målen för verksamheten och ekonomin nås, och hur det egna kapitalet står sig.",
    GOALS,
    "costs",
)
_NOTES = _computed_section(
    "notes",
    "Noterna räknas fram. Varje rubrik som du skriver här blir en egen not, som får nästa lediga "
    "nummer. Text utan rubrik blir en kommentar efter noterna.",
)

OUTLINES = {
    PaperKind.ANNUAL: (
        SectionTemplate("foreword", "Ordföranden har ordet", "Ett förord, om ni vill ha ett."),
        _ADMINISTRATION,
        _computed_section("overview", level=2),
        _required_section(
            "conditions",
            "Viktiga förhållanden för resultat och ekonomisk ställning",
            "Det som påverkar bedömningen men inte syns i räkningarna: omvärld, risker, åtaganden. "
            "Beviljade medel för kommande år räknas fram.",
            commitments.KEY,
        ),
        _EVENTS,
        _required_section(
            "governance",
            "Styrning och uppföljning av verksamheten",
            "Hur styrelsen styr, följer upp insatserna och sköter den interna kontrollen.",
            BOARD,
        ),
        _ECONOMY,
        _required_section(
            "balance",
            "Balanskravsresultat",
            "Utredningen räknas fram, och Klubba frågar särskilt om underskott. Oftast räcker: "
            "”Balanskravsresultatet är {{balanskravsresultat}}.”",
            "balance_requirement",
        ),
        _required_section(
            "staff",
            "Väsentliga personalförhållanden",
            "Hur många som är anställda, eller att förbundet saknar egen personal.",
        ),
        _required_section("outlook", "Förväntad utveckling", "Vad som väntar de närmaste åren."),
        _computed_section("income_statement"),
        _computed_section("balance_sheet"),
        SectionTemplate(
            _PLEDGES,
            "Panter och ansvarsförbindelser",
            "Beloppen står i balansräkningen. Skriv bara om de behöver en kommentar.",
            level=2,
        ),
        _computed_section("cash_flow"),
        _required_section(
            "principles",
            "Redovisningsprinciper",
            "Vilken lag och vilka rekommendationer som följs, när bidragen blir intäkt, hur fordringar "
            "och skulder värderas, och om principerna har ändrats sedan förra året.",
            level=1,
        ),
        _NOTES,
        _computed_section("operating"),
        _computed_section("investments"),
    ),
    PaperKind.INTERIM: (
        _ADMINISTRATION,
        _EVENTS,
        _ECONOMY,
        _required_section(
            "forecast",
            "Prognos för helåret",
            "Hur året väntas sluta jämfört med budgeten, och vad styrelsen gör åt avvikelser.",
            "operating",
        ),
        _computed_section("income_statement"),
        _computed_section("balance_sheet"),
        _NOTES,
    ),
    PaperKind.PLAN: (
        _required_section("purpose", "Förbundets uppdrag", "Medlemmarna, ändamålet och målgrupperna.", level=1),
        SectionTemplate("needs", "Omvärld och behov", "De behov som medlemmarna ser inför året."),
        _required_section("goals", "Mål och inriktning", "Vad förbundet ska uppnå under året.", GOALS, level=1),
        _computed_section("planned", "Vilka insatser som fortsätter, och vad det finns utrymme för."),
        SectionTemplate("followup", "Uppföljning", "Hur och när styrelsen följer målen och ekonomin."),
        _computed_section("budget", "Vad budgeten bygger på, och hur det egna kapitalet används."),
        _computed_section("contributions"),
    ),
}
CUSTOM_SECTION = SectionTemplate("", "", "Ett eget avsnitt. Det följer med till nästa års dokument.")
_CUSTOM_ANNEX = SectionTemplate("", "", "En egen bilaga. Rubriken och texten följer med till nästa års dokument.")
_ANNEX_PREFIX = "annex-"

# A document cannot be frozen without these tables; no explanation can replace them.
ESSENTIAL_EXHIBITS = {
    PaperKind.ANNUAL: ("income_statement", "balance_sheet"),
    PaperKind.INTERIM: ("income_statement",),
    PaperKind.PLAN: ("budget",),
}


def get_section_template(kind: PaperKind, key: str) -> SectionTemplate:
    """Return the template for a section key; an unknown key means a custom section or annex."""
    fallback = _CUSTOM_ANNEX if is_own_annex(key) else CUSTOM_SECTION
    return next((template for template in OUTLINES[kind] if template.key == key), fallback)


def is_own_annex(key: str) -> bool:
    return key.startswith(_ANNEX_PREFIX)


def next_annex_key(keys: Collection[str]) -> str:
    numbers = [int(key.removeprefix(_ANNEX_PREFIX)) for key in keys if is_own_annex(key)]
    return f"{_ANNEX_PREFIX}{max(numbers, default=0) + 1}"


class AnnexKind(StrEnum):
    """What may follow a document."""

    INITIATIVES = "initiatives"
    INDICATORS = "indicators"
    SOCIAL = "social"
    SCORECARD = "scorecard"
    VIEWS = "views"


ANNEX_LABELS = {
    AnnexKind.INITIATIVES: "Insatserna",
    AnnexKind.INDICATORS: "Indikatorrapport",
    AnnexKind.SOCIAL: "Socialt bokslut",
    AnnexKind.SCORECARD: "Styrkort",
    AnnexKind.VIEWS: "Medlemmarnas synpunkter vid samrådet",
}
ANNEXES = {  # a first document has the first of them
    PaperKind.ANNUAL: (AnnexKind.INITIATIVES, AnnexKind.INDICATORS, AnnexKind.SOCIAL, AnnexKind.SCORECARD),
    PaperKind.INTERIM: (AnnexKind.INITIATIVES, AnnexKind.SCORECARD),
    PaperKind.PLAN: (AnnexKind.VIEWS, AnnexKind.SCORECARD),
}


def move_in_order[T](order: Sequence[T], element: T, steps: int) -> list[T]:
    """Return the list with one element moved by some steps, stopping at either end."""
    others = [other for other in order if other != element]
    others.insert(max(0, order.index(element) + steps), element)
    return others


EXPLANATIONS_HEADING = "Upplysningar om avvikelser"


def make_section_text_key(key: str, section_id: int) -> str:
    """Return the key under which the figures of a section's text are stored. An own section has only its id."""
    return key or f"section:{section_id}"


def make_explanation_text_key(check_key: str) -> str:
    """Return the same for the explanation of a failed check, whose key may hold a typed name."""
    return f"check:{figures.make_key(check_key)}"


@dataclass(frozen=True, slots=True)
class DraftSection:
    """A section as it is written."""

    id: int
    key: str
    heading: str
    level: int
    text: str = ""
    from_year: int | None = None

    @property
    def is_annex(self) -> bool:
        return is_own_annex(self.key)

    @property
    def text_key(self) -> str:
        return make_section_text_key(self.key, self.id)


@dataclass(frozen=True, slots=True)
class Flaw:
    """What is left to do: in a section, about a failed check, or elsewhere (``href``)."""

    text: str
    stops: bool
    section_id: int | None = None
    check: bool = False
    href: str = ""
    initiative_id: int | None = None
    is_confirmable: bool = False  # a text from an earlier year or for other figures, which whoever locks may confirm


@dataclass(frozen=True, slots=True)
class WrittenText:
    """A section's text, a disclosure's answer or a check's explanation."""

    key: str
    heading: str
    text: str
    section_id: int | None = None  # an answer or explanation has none
    changes: Sequence[str] = ()  # of its figures, since it was written or confirmed


@dataclass(frozen=True)
class Draft:
    """The current content of a document: sections, computed tables and annexes."""

    sections: Sequence[DraftSection]
    computed: Statements
    goals: Table | None
    annexes: Mapping[str, tuple[Chapter, ...]]  # the computed ones that are chosen, even if empty
    explanations: Mapping[str, str]  # and the answers to disclosures
    annex_order: Sequence[str] = ()  # the keys of those chosen, the association's own included
    pictures: Mapping[int | None, Sequence[Picture]] = field(default_factory=dict)  # by section
    board: Table | None = None
    pages: Sequence[initiatives.InitiativePage] = ()
    secret_names: Sequence[str] = ()
    confirmed_figures: Mapping[str, Mapping[str, int]] = field(default_factory=dict)  # by ``WrittenText.key``

    @property
    def cover(self) -> Picture | None:
        return next(iter(self.pictures.get(None, ())), None)

    @property
    def body(self) -> list[DraftSection]:
        """The sections of the main text, excluding annexes and own notes."""
        return [section for section in self.sections if not (section.is_annex or self.is_note(section))]

    def is_note(self, section: DraftSection) -> bool:
        """Tell whether an own section is headed as a note, and so is printed among the notes."""
        has_notes = any(other.key == "notes" for other in self.sections)
        return has_notes and not section.key and notes.has_note_label(section.heading)

    @property
    def checks(self) -> tuple[FailedCheck, ...]:
        """The failed checks, including missing inputs, since the reader must be told of those."""
        missing_checks = (
            FailedCheck(f"lack:{missing.text}", "", missing.text, missing.href, missing.stops)
            for missing in self.computed.lacks
        )
        return (*missing_checks, *self.computed.faults)

    @cached_property
    def disclosures(self) -> list[Disclosure]:
        return list_disclosures(self.computed)

    def list_disclosures_in(self, section: DraftSection) -> list[Disclosure]:
        return [disclosure for disclosure in self.disclosures if disclosure.section_key == section.key]

    def _print_disclosures(self, section: DraftSection) -> tuple[Part, ...]:
        parts: list[Part] = []
        for disclosure in self.list_disclosures_in(section):
            if disclosure.key in self.explanations:
                answer = prose.fill_fields(self.explanations[disclosure.key], self.computed.fields)
                parts += [Caption(disclosure.heading), answer]
        return self._filter_publishable(parts)

    @property
    def confirmable_sections(self) -> list[DraftSection]:
        """The printed texts from an earlier year that can be confirmed together when locking."""
        confirmable_ids = {flaw.section_id for flaw in self._iter_carried_over() if flaw.is_confirmable}
        return [section for section in self.sections if section.id in confirmable_ids]

    def list_figures(self, key: str, text: str) -> list[Figure]:
        """List the figures that a text is about: the year's signs, its own tables and the fields that it holds."""
        used_fields = prose.list_used_fields(text, self.computed.fields)
        return [*self._signs, *self._list_table_figures(key), *figures.iter_field_figures(used_fields)]

    def hash_shown_figures(self, key: str) -> str:
        """Return a checksum of all that a text may be about, for the page where it is written."""
        all_fields = figures.iter_field_figures(self.computed.fields.values())
        return figures.make_key(repr(figures.map_values([*self.list_figures(key, ""), *all_fields])))

    @cached_property
    def _signs(self) -> list[Figure]:
        return [*figures.iter_signs(self.computed.tables)]

    def _list_table_figures(self, key: str) -> list[Figure]:
        if key == _PLEDGES:
            tables = (table for table in self.computed.tables if table.key == balance_sheet.KEY)
            return [*iter_figures(tables, balance_sheet.CONTINGENCY_ROWS)]
        exhibit_keys = get_section_template(self.computed.kind, key).exhibits
        chapters = (Chapter("", self.computed.exhibits.get(exhibit_key, ())) for exhibit_key in exhibit_keys)
        return [
            *iter_figures([self.goals] if self.goals and GOALS in exhibit_keys else [], words=True),
            *iter_figures(iter_tables(chapters)),
            *(figure for disclosure in self.disclosures if disclosure.key == key for figure in disclosure.figures),
        ]

    @property
    def written_texts(self) -> list[WrittenText]:
        """All printed texts that the office has written, with their fields unfilled."""
        sections = (
            WrittenText(section.text_key, section.heading, section.text, section.id)
            for section in self._chosen_sections
        )
        answers = (
            WrittenText(disclosure.key, disclosure.heading, self.explanations.get(disclosure.key, ""))
            for disclosure in self.disclosures
        )
        explanations = (
            WrittenText(
                make_explanation_text_key(check.key), EXPLANATIONS_HEADING, self.explanations.get(check.key, "")
            )
            for check in self.checks
        )
        return [written for written in (*sections, *answers, *explanations) if written.text]

    @cached_property
    def outdated_texts(self) -> dict[str, WrittenText]:
        """The texts that were written for other figures, by key and as they are printed."""
        return {
            written.key: replace(written, text=prose.fill_fields(written.text, self.computed.fields), changes=changes)
            for written in self.written_texts
            if (confirmed := self.confirmed_figures.get(written.key)) is not None
            if (changes := figures.describe_changes(confirmed, self.list_figures(written.key, written.text)))
        }

    def parts(self, section: DraftSection) -> tuple[Part, ...]:
        """Return what is printed under a heading: the prose, its pictures, its tables, then disclosures."""
        keys = get_section_template(self.computed.kind, section.key).exhibits
        tables = self._filter_publishable([part for key in keys for part in self._get_exhibits(key)])
        tables += self._print_disclosures(section)
        text = prose.fill_fields(section.text, self.computed.fields)
        pictures = [
            replace(picture, caption=prose.fill_fields(picture.caption, self.computed.fields))
            for picture in self.pictures.get(section.id, ())
        ]
        if section.key != "notes":
            # Without prose, a picture would part the heading from its table.
            return (text, *pictures, *tables) if text else (*tables, *pictures)
        comment, own_notes = notes.split_notes(text)
        own_notes += [
            notes.OwnNote(chapter.heading, chapter.parts)
            for chapter in map(self.chapter, filter(self.is_note, self.sections))
            if chapter.parts
        ]
        closing = (Caption(notes.COMMENT_HEADING), comment) if comment.strip() else ()
        return (*tables, *notes.number_notes(own_notes, tables), *closing, *pictures)

    def _get_exhibits(self, key: str) -> Sequence[Part]:
        """Return the parts for an exhibit key; goals give way to a Styrkort annex."""
        if key == GOALS and self.goals and AnnexKind.SCORECARD in self.annex_order:
            return [f"Förbundets mål redovisas i bilagan {ANNEX_LABELS[AnnexKind.SCORECARD]}."]
        if key in {GOALS, BOARD}:
            table = self.goals if key == GOALS else self.board
            return [table] if table else []
        return self.computed.exhibits.get(key, ())

    def _filter_publishable(self, computed: Sequence[Part]) -> tuple[Part, ...]:
        """Drop the tables that rule SMALL has emptied, and mask secret names."""
        return tuple(
            secrecy.mask_names(part, self.secret_names)
            for part in computed
            if not any(table.is_all_hidden for table in iter_tables([Chapter("", (part,))]))
        )

    def chapter(self, section: DraftSection) -> Chapter:
        """Return one section as it is printed."""
        heading = prose.fill_fields(section.heading, self.computed.fields)
        return Chapter(heading, self.parts(section), section.level)

    @property
    def chapters(self) -> tuple[Chapter, ...]:
        """The chapters of the main text, omitting headings with no content."""
        all_chapters = [self.chapter(section) for section in self.body]
        if explanations := self._filter_publishable(self._list_explanations()):
            keys = [section.key for section in self.body]
            insert_at = keys.index("notes") + 1 if "notes" in keys else len(keys)
            all_chapters.insert(insert_at, Chapter(EXPLANATIONS_HEADING, explanations, 2 if "notes" in keys else 1))
        printed = [chapter for index, chapter in enumerate(all_chapters) if _is_printed(all_chapters, index)]
        return tuple(chapter if index else replace(chapter, level=1) for index, chapter in enumerate(printed))

    @property
    def numbers(self) -> dict[int, str]:
        """The printed number, such as "2.1", of each printed section by id."""
        all_chapters = [self.chapter(section) for section in self.body]
        numbers_by_id, chapter, part = {}, 0, 0
        for index, section in enumerate(self.body):
            if _is_printed(all_chapters, index):
                chapter, part = (chapter, part + 1) if chapter and section.level > 1 else (chapter + 1, 0)
                numbers_by_id[section.id] = f"{chapter}.{part}" if part else str(chapter)
        return numbers_by_id

    def _list_explanations(self) -> tuple[str, ...]:
        return tuple(
            f"{check.text} {prose.fill_fields(self.explanations[check.key], self.computed.fields)}"
            for check in self.checks
            if check.key in self.explanations
        )

    @property
    def chosen_annexes(self) -> dict[str, tuple[Chapter, ...]]:
        """The chapters of each chosen annex in order; none for an empty one."""
        annexes = {
            key: tuple(replace(chapter, parts=self._filter_publishable(chapter.parts)) for chapter in annex)
            for key, annex in self.annexes.items()
        }
        for section in self.sections:
            if section.is_annex and section.key in self.annex_order:
                chapter = self.chapter(section)
                chapter = replace(chapter, heading=_ANNEX_LABEL.sub("", chapter.heading))
                annexes[section.key] = (chapter,) if chapter.parts else ()
        return {key: annexes[key] for key in (*self.annex_order, *annexes) if key in annexes}

    @property
    def annex_numbers(self) -> dict[str, int]:
        printed = (key for key, chapters in self.chosen_annexes.items() if chapters)
        return {key: number for number, key in enumerate(printed, start=1)}

    def get_annex_name(self, key: str) -> str:
        headings = (section.heading for section in self.sections if section.key == key)
        return next(headings) if is_own_annex(key) else ANNEX_LABELS[AnnexKind(key)]

    @property
    def annexed(self) -> tuple[Chapter, ...]:
        """The chapters of the annexes that have content."""
        return tuple(chapter for chapters in self.chosen_annexes.values() for chapter in chapters)

    @property
    def tables(self) -> tuple[Table, ...]:
        """Return every table that is printed."""
        return tuple(iter_tables((*self.chapters, *self.annexed)))

    def check_text(self, section: DraftSection) -> list[prose.Remark]:
        """Return remarks on a section's wording: fields, personnummer, secret names, notes."""
        captions = (picture.caption for picture in self.pictures.get(section.id, ()))
        text = "\n".join([section.heading, section.text, *captions])
        remarks = prose.check_prose(text, self.computed.fields) + [
            prose.Remark(f"{number} ser ut som ett personnummer.", stops=False)
            for number in sensitive_content.truncated_personal_numbers(text)
        ]
        if secrecy.find_names([text], self.secret_names):
            remarks.append(prose.Remark(secrecy.NAMED_IN_PROSE, stops=False))
        if notes.has_references(section.text):
            printed = [part for other in self.sections if other.key == "notes" for part in self.parts(other)]
            references = notes.describe_references(section.text, printed)
            remarks += [prose.Remark(sentence, stops=False) for sentence in references]
        if self.computed.kind is not PaperKind.PLAN and section.key != "notes":
            remarks += [
                prose.Remark(f"”{note.heading}” är en not. Flytta den till avsnittet Noter.")
                for note in notes.split_notes(section.text)[1]
                if notes.has_note_label(note.heading) and not section.is_annex
            ]
        return remarks

    def remarks(self, section: DraftSection) -> list[prose.Remark]:
        """Return all remarks on a section, including a missing text."""
        section_remarks = self.check_text(section)
        if not section.text and get_section_template(self.computed.kind, section.key).required:
            section_remarks.append(prose.Remark("Texten saknas."))
        return section_remarks

    @property
    def flaws(self) -> list[Flaw]:
        """All flaws: first those that block freezing, then warnings (rule ADD)."""
        in_sections = (
            Flaw(f"{section.heading}: {remark.text}", remark.stops, section.id)
            for section in self._chosen_sections
            for remark in self.remarks(section)
        )
        names = join_words(self.get_annex_name(key) for key, chapters in self.chosen_annexes.items() if not chapters)
        empty_annex_flaws = [Flaw(f"Tomma bilagor kommer inte med: {names}.", stops=False)] if names else []
        flaws = [*self._iter_figure_flaws()]
        for asked in self.disclosures:
            question = f"{asked.heading}: {asked.question}"
            flaws += self._iter_answer_flaws(asked.key, asked.heading, question, stops=asked.stops)
        flaws += [*in_sections, *self._iter_carried_over(), *self._iter_outdated()]
        flaws += [*self._list_unreviewed(), *empty_annex_flaws]
        return sorted(flaws, key=lambda flaw: not flaw.stops)

    @property
    def _chosen_sections(self) -> list[DraftSection]:
        return [section for section in self.sections if not section.is_annex or section.key in self.annex_order]

    def _iter_carried_over(self) -> Iterator[Flaw]:
        """Yield a flaw for each text that nobody has confirmed for this year."""
        for section in (section for section in self._chosen_sections if section.from_year):
            is_doubtful = any(disclosure.may_contradict for disclosure in self.list_disclosures_in(section))
            remedy = "Kontrollera vad den säger om underskott." if is_doubtful else "Bekräfta att den stämmer."
            text = f"{section.heading}: Texten är från {section.from_year}. {remedy}"
            yield Flaw(text, stops=True, section_id=section.id, is_confirmable=not is_doubtful)

    def _iter_outdated(self) -> Iterator[Flaw]:
        for outdated in self.outdated_texts.values():
            text = f"{outdated.heading}: Texten skrevs för andra siffror. {' '.join(outdated.changes)}"
            is_answer = outdated.section_id is None
            yield Flaw(text, stops=True, section_id=outdated.section_id, check=is_answer, is_confirmable=True)

    def _list_unreviewed(self) -> list[Flaw]:
        """Return one warning that names the initiatives whose texts are not reviewed."""
        unread = [page.facts for page in self.pages if page.needs_review]
        text = (
            f"Texten om {join_words(facts.name for facts in unread)} är inte granskad. "
            "Dokumentet blir offentligt, så kontrollera att ingen deltagare kan kännas igen."
        )
        return [Flaw(text, stops=False, initiative_id=unread[0].id)] if unread else []

    @property
    def missing_essential_headings(self) -> list[str]:
        """The headings of the essential tables that could not be computed."""
        needed = ESSENTIAL_EXHIBITS[self.computed.kind]
        return [HEADINGS[key] for key in needed if key not in self.computed.exhibits]

    def _iter_figure_flaws(self) -> Iterator[Flaw]:
        """Yield missing essential tables, or else unexplained checks and bad explanations."""
        if self.missing_essential_headings:
            stopping = (missing for missing in self.computed.lacks if missing.stops)
            lacks = [Flaw(missing.text, stops=True, href=missing.href) for missing in stopping]
            yield from lacks or [Flaw(f"{self.missing_essential_headings[0]} går inte att räkna fram.", stops=True)]
            return
        for check in self.checks:
            yield from self._iter_answer_flaws(check.key, EXPLANATIONS_HEADING, check.text, stops=check.stops)

    def _iter_answer_flaws(self, key: str, heading: str, question: str, *, stops: bool) -> Iterator[Flaw]:
        """Yield the question of an unanswered check or disclosure, or what is wrong with its answer."""
        if key not in self.explanations:
            yield Flaw(question, stops, check=True)
        for remark in prose.check_prose(self.explanations.get(key, ""), self.computed.fields):
            if remark.stops:
                yield Flaw(f"{heading}: {remark.text}", stops=True, check=True)

    def scan_for_personal_numbers(self, place: str) -> list[sensitive_content.SensitiveFinding]:
        """Return the personnummer in what would be printed (rule GDPR)."""
        cover = Chapter("Omslag", tuple(self.pictures.get(None, ())))
        return [
            finding
            for chapter in (cover, *self.chapters, *self.annexed)
            for part in (chapter.heading, *chapter.parts)
            for text in iter_words(part)
            for finding in sensitive_content.scan_text(text, place=place, where=f"avsnittet {chapter.heading}")
        ]


def _is_printed(chapters: Sequence[Chapter], index: int) -> bool:
    """Return whether a chapter or any of its subchapters has content."""
    subchapters = takewhile(lambda chapter: chapter.level > chapters[index].level, chapters[index + 1 :])
    return any(chapter.parts for chapter in (chapters[index], *subchapters))
