"""Compute a year's goal results and its two documents, or load them frozen once final."""

import json
from collections.abc import Collection, Sequence
from dataclasses import asdict, replace
from datetime import date
from functools import cached_property
from typing import Any

from sqlalchemy import select, union
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import PartyType
from app.finance.books.domain.lines import INDIVIDUAL, StatementSection
from app.finance.books.domain.outcome import whole_kronor
from app.finance.budget.domain.plan import is_contribution
from app.finance.ledger import queries as ledger_queries
from app.funding.figures import queries as figures
from app.funding.figures.domain import Gender, display, prose, secrecy, snapshots
from app.funding.figures.domain.exhibits import Chapter, Table, WholeDocument
from app.funding.figures.domain.goals import GoalVerdict, JudgedGoal
from app.funding.initiatives.queries import list_secret_names
from app.funding.ledger.domain import Measure, Stage
from app.funding.reports import queries as reports
from app.funding.reports.queries import Schedule, list_unreported_names, map_reported_figures
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.text.swedish import join_words
from app.reporting.goals import models
from app.reporting.goals.domain import DOCUMENT_WORDS, GoalDocument, equivalents, gender, goals
from app.reporting.goals.domain import chapters as telling
from app.reporting.goals.domain.examples import CHAIRS, ExampleState
from app.reporting.goals.domain.goals import ASKED, Area, Reading, Yardstick
from app.reporting.goals.domain.participants import Participants, participants
from app.reporting.goals.models import EquivalentsFile, GoalArea, GoalYear, GoodExample
from app.reporting.indicators import queries as indicators
from app.reporting.indicators.domain import KeyFigure
from app.reporting.surveys import queries as surveys
from app.reporting.surveys.domain import catalogue


def places(session: Session) -> list[str]:
    """Return the place names of the association's kommuner."""
    members = organisation.list_members(session)
    own = (one for one in members if one.party_type is PartyType.MUNICIPALITY)
    return [equivalents.place_of(one.name) for one in own]


def figures_of(files: Collection[EquivalentsFile]) -> equivalents.Figures:
    """Merge the figures of some SCB files; for the same month the later file wins."""
    latest = {(row[0], *row[2:4]): file for file in files for row in file.rows}
    return {
        (region, Gender(whom), year, month): (count, inhabitants)
        for file in files
        for region, whom, year, month, count, inhabitants in file.rows
        # take a month from one file only; never mix totals and genders
        if latest[region, year, month] is file
    }


def select_figures(files: Sequence[EquivalentsFile], year: int) -> tuple[equivalents.Figures, str]:
    """Return the figures to show for a year, and their age span: that of the year's latest file.

    Shares of different age spans cannot be compared, so the other files are left out.
    """
    spans = (file.ages for file in reversed(files) if any(row[2] == year for row in file.rows))
    ages = next(spans, equivalents.USUAL_AGES)
    return figures_of([file for file in files if file.ages == ages]), ages


def saved_files(session: Session) -> list[EquivalentsFile]:
    """Return the saved SCB files, oldest first."""
    asked = select(EquivalentsFile).where(EquivalentsFile.saved_at.is_not(None))
    return list(session.scalars(asked.order_by(EquivalentsFile.saved_at, EquivalentsFile.id)))


def questions(session: Session, year: int, *, by_gender: bool = False) -> dict[str, Yardstick]:
    """Map measure keys to the national questions and the association's recent ones."""
    lately = [one for one in reversed(surveys.every(session)) if year - 2 <= one.year <= year]
    offered = [({one.key: one for one in catalogue.GROUPS}, catalogue.QUESTIONS)]
    names = {
        ASKED + one.key: f"{groups[one.group].name}: {one.text}"
        for groups, asked in [*offered, *((one.groups, one.questions) for one in lately)]
        for one in asked
        if one.positive and (groups[one.group].asks_gender or not by_gender)
    }
    return {key: Yardstick(key, name, goals.SURVEYS) for key, name in names.items()}


class Sources:
    """The data behind a year's goal results, lazily loaded; ``as_of`` limits it to a day."""

    def __init__(self, session: Session, plan: GoalYear, as_of: date | None = None) -> None:
        self.session, self.plan, self.year, self.as_of = session, plan, plan.year, as_of
        self.least = organisation.get_charter(session).smallest_group
        self.runs = self.year >= clock.today().year or as_of is not None

    @cached_property
    def schedules(self) -> list[Schedule]:
        """The report schedules of all initiatives."""
        every = reports.list_all_schedules(self.session)
        return [schedule.until(self.as_of) for schedule in every]

    @cached_property
    def awaited(self) -> list[str]:
        """The names of the initiatives whose participants are not all reported."""
        return list_unreported_names(self.schedules, self.year)

    @cached_property
    def participants(self) -> Participants | None:
        """The year's participants, or None if no report has any."""
        counts = map_reported_figures(self.session, self.schedules, self.year)
        if not counts:
            return None
        choices = figures.list_breakdown_choices(self.session)
        return participants(counts, choices, year=self.year, least=self.least)

    @cached_property
    def key_figures(self) -> dict[str, KeyFigure]:
        """Return the surveys' results by the key of the measure."""
        found = indicators.key_figures(self.session, self.year)
        return {ASKED + one.ask.key: one for one in found if one.genders}  # not riket's alone

    @cached_property
    def equivalents(self) -> tuple[equivalents.Figures, str]:
        """Return SCB's figures and their age span."""
        return select_figures(saved_files(self.session), self.year)

    @cached_property
    def examples(self) -> list[GoodExample]:
        """Return the examples that a second person has passed (rule ANON)."""
        asked = select(GoodExample).filter_by(year=self.year, state=ExampleState.PASSED)
        return list(self.session.scalars(asked.order_by(GoodExample.id)))

    @cached_property
    def measures(self) -> list[gender.Compared]:
        """The computed gender measures."""
        return [
            gender.compared(one.name, one.source, self._pair(one), self.least)
            for one in self.plan.measures
        ]

    def _pair(self, measure: models.GenderMeasure) -> gender.Pair | None:
        if measure.women is not None:
            return db.from_row(gender.Pair, measure)
        if found := self.key_figures.get(measure.source):
            women, men = (found.genders.get(one) for one in (Gender.WOMEN, Gender.MEN))
            if women and men:
                return gender.Pair(women.part, men.part, women.whole, men.whole)
            return gender.Pair(0, 0, hidden=None in found.genders.values())
        source = gender.SOURCES.get(measure.source)
        if source and source.origin == goals.REPORTS and self.participants:
            return self.participants.pair(measure.source)
        return None

    def readings(self) -> dict[str, Reading]:
        """Compute the results that the year's goals need, by measure key."""
        origins = {one.aim.yardstick.origin for one in self.plan.goals}
        asked = {
            goals.REPORTS: self._of_reports,
            goals.SURVEYS: self._of_surveys,
            goals.BOOKS: self._of_books,
            goals.OWN: self._own,
        }
        found: dict[str, Reading] = {}
        for origin in origins & asked.keys():
            found |= asked[origin]()
        return found

    def _of_reports(self) -> dict[str, Reading]:
        found = self.participants.readings() if self.participants else {}
        return {key: replace(one, early=self.runs) for key, one in found.items()}

    def _of_surveys(self) -> dict[str, Reading]:
        """Return the survey results as the indicator report prints them, small groups hidden."""

        def read(figure: KeyFigure) -> Reading:
            found, asked = figure.share, f"{figure.ask.group_word}: {figure.ask.text}"
            if found is None:
                return replace(goals.TOO_FEW, of=asked)
            numbers = found.part, found.whole
            return Reading(display.format_share(*numbers, "svarande"), *numbers, of=asked)

        return {key: read(one) for key, one in self.key_figures.items()}

    def _of_books(self) -> dict[str, Reading]:
        sources = ledger_queries.Sources.read(self.session, self.year)
        booked = sources.find_books(self.year, self.as_of)
        if booked is None:
            return {}
        plan = ledger_queries.find_adopted_budget(self.session, self.year, booked.ends_on)
        outlook = sources.outlook(self.year, self.as_of, plan=plan)
        costs = outlook.total(StatementSection.COST, Stage.BOOKED)

        def of(part: int, whole: int, what: str) -> Reading:
            part, whole = whole_kronor(part), whole_kronor(whole)
            if whole <= 0:
                return goals.NOTHING
            return Reading(display.format_share(part, whole, f"kr i {what}"), part, whole)

        individual = sum(
            row.sum(Stage.BOOKED) or 0 for row in outlook.rows if row.line.key == INDIVIDUAL
        )
        contributed = sum(ore for key, ore in booked.lines.items() if is_contribution(key))
        found = {
            "individual": of(individual, costs, "kostnader"),
            "initiatives": of(
                outlook.ledger.sum_for_initiatives(Measure.BOOKED, self.year), costs, "kostnader"
            ),
            "equity": of(booked.equity, contributed, "medlemsbidrag"),
        }
        if plan:
            used, allowed = (
                whole_kronor(outlook.ledger.total(measure, self.year))
                for measure in (Measure.BOOKED, Measure.BUDGET)
            )
            words = (
                f"{display.format_count(used)} kr mot budgetens {display.format_count(allowed)} kr"
            )
            words += (
                ", avskrivningar inräknade" if booked.total(StatementSection.DEPRECIATION) else ""
            )
            found["budget"] = Reading(words, int(used <= allowed))
        return {key: replace(one, early=not booked.whole_year) for key, one in found.items()}

    def _own(self) -> dict[str, Reading]:
        passed, unjudged = len(self.examples), any(one.even is None for one in self.measures)
        falling = equivalents.reading(self.equivalents[0], places(self.session), self.year)
        return {
            "index": replace(gender.index(self.measures), early=self.runs and unjudged),
            "examples": Reading(str(passed), passed, early=self.runs),
            "equivalents": replace(falling, early=self.runs),
        }


def plan(session: Session, year: int) -> GoalYear | None:
    """Return a year's goals, or None if they have not been started."""
    return session.scalar(select(GoalYear).filter_by(year=year))


def last_before(session: Session, year: int) -> GoalYear | None:
    """Return the nearest earlier year that has goals."""
    asked = select(GoalYear).where(GoalYear.year < year, GoalYear.areas.any())
    return session.scalar(asked.order_by(GoalYear.year.desc()).limit(1))


def years(session: Session, *also: int) -> list[int]:
    """Return the years with goals or examples, and those around this one."""
    this = clock.today().year
    found = session.scalars(union(select(GoalYear.year), select(GoodExample.year)))
    return sorted({*found, *also, this - 1, this, this + 1}, reverse=True)


def final_year(session: Session, year: int) -> GoalYear | None:
    """Return a year whose styrkort and socialt bokslut are frozen."""
    return session.scalar(
        select(GoalYear).filter_by(year=year).where(GoalYear.final_at.is_not(None))
    )


def live_areas(sources: Sources) -> list[Area]:
    """Compute the areas and their goal results from today's figures."""
    readings = sources.readings()
    return [
        Area(
            area.name,
            area.text,
            tuple(goals.outcome(one.aim, readings, sources.least) for one in area.goals),
        )
        for area in sources.plan.areas
    ]


def areas(session: Session, year: int, as_of: date | None = None) -> list[Area]:
    """Return a year's areas and goal results: frozen if final, otherwise computed.

    Small groups are hidden. An ``as_of`` before the year's end computes them for that day.
    """
    found = plan(session, year)
    if found is None:
        return []
    if as_of and as_of < date(year, 12, 31):
        return live_areas(Sources(session, found, as_of))
    if found.final_at is None:
        return live_areas(Sources(session, found))
    return [
        Area(**area | {"goals": tuple(map(_outcome, area["goals"]))})
        for area in json.loads(found.frozen)["areas"]
    ]


def _outcome(kept: dict[str, Any]) -> JudgedGoal:
    return JudgedGoal(**kept | {"verdict": GoalVerdict(kept["verdict"])})


def measures(session: Session, found: GoalYear) -> list[gender.Compared]:
    """Return the gender index measures: frozen if final, otherwise computed."""
    if found.final_at is None:
        return Sources(session, found).measures
    return [gender.Compared(**one) for one in json.loads(found.frozen)["measures"]]


def goals_table(
    session: Session, year: int, *, results: bool, as_of: date | None = None
) -> Table | None:
    """Return the goals for a verksamhetsplan, or with ``results`` for an årsredovisning."""
    found = areas(session, year, as_of)
    return telling.goals_table(found, year, results=results) if goals.goals_in(found) else None


def _participants(sources: Sources) -> list[str | Table]:
    found = sources.participants
    if found is None:
        return []
    names = {own.initiative.id: own.initiative.name for own in sources.schedules}
    said = [found.results.summary(), "Den som deltar i två insatser räknas i båda."]
    if sources.awaited:
        said.append(
            f"Alla rapporter för året har inte kommit in från {join_words(sources.awaited)}."
        )
    return [" ".join(said).strip(), *found.tables(names)]


def fields_of(sources: Sources, found: Sequence[Area]) -> dict[str, prose.ProseField]:
    """Build the fields that the prose may use, from today's figures."""
    by_id = dict(zip((one.id for one in sources.plan.goals), goals.goals_in(found), strict=True))
    return telling.fields(sources.year, by_id, sources.participants, sources.measures)


def remarks(sources: Sources, found: Sequence[Area]) -> list[tuple[GoalArea | None, prose.Remark]]:
    """List the remarks on the prose, each with its area; None means the introduction."""
    known, plan = fields_of(sources, found), sources.plan
    texts = [(None, plan.text), *((one, one.text) for one in plan.areas)]
    names = list_secret_names(sources.session)
    secret = prose.Remark(f"{secrecy.NAMED_IN_PROSE} Namnet skrivs inte ut.", stops=False)
    return [
        *((area, remark) for area, text in texts for remark in prose.check_prose(text, known)),
        *((area, secret) for area, text in texts if secrecy.find_names([text], names)),
    ]


def live_paper(sources: Sources, document: GoalDocument, found: Sequence[Area]) -> WholeDocument:
    """Build a goal document from today's figures, with secret names masked (rule O3)."""
    session, year, kind = sources.session, sources.year, DOCUMENT_WORDS[document]
    if document is GoalDocument.SCORECARD:
        told = telling.scorecard(found, year)
    else:
        known = fields_of(sources, found)
        told = list(
            telling.accounts(
                year,
                intro=prose.fill_fields(sources.plan.text, known),
                areas=[replace(one, text=prose.fill_fields(one.text, known)) for one in found],
                before=areas(session, year - 1),
                participants=_participants(sources),
                measures=sources.measures,
                equivalents=equivalents.exhibits(
                    sources.equivalents[0], places(session), year, sources.equivalents[1]
                ),
                examples=[one.texts for one in sources.examples],
            )
        )
    masked = secrecy.mask_chapters(told, list_secret_names(session))
    return WholeDocument(kind, f"{kind} {year}", clock.today(), masked, state="Utkast")


def to_freeze(sources: Sources, found: Sequence[Area]) -> str:
    """Serialize the goals, the gender measures and both documents to JSON for freezing."""
    papers = {one: replace(live_paper(sources, one, found), state="") for one in GoalDocument}
    kept = {
        "areas": [asdict(one) for one in found],
        "measures": [asdict(one) for one in sources.measures],
        **{one.value: snapshots.serialize_document(paper) for one, paper in papers.items()},
    }
    return json.dumps(kept, ensure_ascii=False)


def paper(session: Session, year: int, document: GoalDocument) -> WholeDocument | None:
    """Return a goal document, frozen or computed; None for a year without goals."""
    found = plan(session, year)
    if found is None or not found.goals:
        return None
    if found.final_at:
        return snapshots.deserialize_document(json.loads(found.frozen)[document])
    sources = Sources(session, found)
    return live_paper(sources, document, live_areas(sources))


def find_public_paper(session: Session, year: int, document: GoalDocument) -> WholeDocument | None:
    """Return a document without the names that have become secret since it was frozen (rule O3)."""
    stored = paper(session, year, document)
    return secrecy.mask_paper(stored, list_secret_names(session)) if stored else None


def chapters(session: Session, year: int, document: GoalDocument) -> list[Chapter]:
    """Return a goal document's chapters for an annex; empty for a year without goals."""
    public_paper = find_public_paper(session, year, document)
    return list(public_paper.chapters) if public_paper else []


def is_outdated(session: Session, found: GoalYear) -> bool:
    """Return whether a final year's socialt bokslut would differ if computed today."""
    sources = Sources(session, found)
    now = live_paper(sources, GoalDocument.ACCOUNTS, live_areas(sources))
    return list(now.chapters) != chapters(session, found.year, GoalDocument.ACCOUNTS)


def examples(session: Session, year: int) -> Sequence[GoodExample]:
    """Return a year's examples, passed or not."""
    return session.scalars(select(GoodExample).filter_by(year=year).order_by(GoodExample.id)).all()


def example(session: Session, year: int, example_id: int) -> GoodExample:
    """Return one example; raises NotFound."""
    return db.or_404(session.scalar(select(GoodExample).filter_by(year=year, id=example_id)))


def waiting_examples(session: Session) -> Sequence[GoodExample]:
    """Return the examples that wait to be read or rewritten."""
    return db.execute(session, _select_waiting_examples()).scalars().all()


@db.prepared
def _select_waiting_examples() -> db.Statement:
    waiting = GoodExample.state.in_([ExampleState.ASKED, ExampleState.RETURNED])
    return select(GoodExample).where(waiting).order_by(GoodExample.id)


def readers(session: Session, found: GoodExample, *, chair: bool) -> list[organisation.SeatRow]:
    """List the chairs, or else the office staff, who did not write the example."""
    if chair:
        board = organisation.get_board(session)
        seats = organisation.list_seats_on(session, body_id=board.id, day=clock.today())
        seats = [seat for seat in seats if seat.role in CHAIRS]
    else:
        seats = organisation.list_office_seats(session, clock.today())
    return [seat for seat in seats if seat.person_id not in found.access.writers]


def equivalents_file(session: Session, file_id: int) -> EquivalentsFile:
    """Return an imported SCB file; raises NotFound."""
    return db.or_404(session.get(EquivalentsFile, file_id))


def unsaved_files(session: Session) -> Sequence[EquivalentsFile]:
    """Return the SCB files that are uploaded but not yet saved."""
    asked = select(EquivalentsFile).filter_by(saved_at=None).order_by(EquivalentsFile.id)
    return session.scalars(asked).all()
