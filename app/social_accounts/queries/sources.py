"""The figures that goals are measured by, each asked for once and only when it is needed."""

from collections.abc import Collection
from dataclasses import replace
from functools import cached_property

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association import queries as association
from app.association.domain import PartyType
from app.books import queries as books
from app.books.domain.lines import INDIVIDUAL, STRUCTURAL, Section
from app.books.domain.outcome import whole_kronor
from app.budget import queries as budget
from app.budget.domain.plan import is_contribution
from app.figures import queries as figures
from app.figures.domain import Gender, showing
from app.indicators import queries as indicators
from app.indicators.domain import KeyFigure
from app.kernel import clock, db
from app.reports import queries as reports
from app.reports.queries import Schedule
from app.reports.queries.results import awaited, reported
from app.social_accounts.domain import equivalents, gender, goals
from app.social_accounts.domain.equivalents import Figures
from app.social_accounts.domain.examples import ExampleState
from app.social_accounts.domain.gender import Compared, Pair
from app.social_accounts.domain.goals import ASKED, Reading, Yardstick
from app.social_accounts.domain.participants import Participants, participants
from app.social_accounts.models import EquivalentsFile, GenderMeasure, GoalYear, GoodExample
from app.surveys import queries as surveys
from app.surveys.domain import catalogue

_SPENT = (Section.COST, Section.DEPRECIATION)  # the costs of the driftredovisning


def places(session: Session) -> list[str]:
    """Return what the association's kommuner are called."""
    members = association.members(session)
    own = (one for one in members if one.party_type is PartyType.MUNICIPALITY)
    return [equivalents.place_of(one.name) for one in own]


def figures_of(files: Collection[EquivalentsFile]) -> Figures:
    """Return what some files say together; of two that have the same month, the later holds."""
    latest = {(row[0], *row[2:4]): file for file in files for row in file.rows}
    return {
        (region, Gender(whom), year, month): (count, inhabitants)
        for file in files
        for region, whom, year, month, count, inhabitants in file.rows
        if latest[region, year, month] is file  # whole: not its total beside the other's genders
    }


def saved_files(session: Session) -> list[EquivalentsFile]:
    """Return SCB's files that count, the oldest first."""
    asked = select(EquivalentsFile).where(EquivalentsFile.saved_at.is_not(None))
    return list(session.scalars(asked.order_by(EquivalentsFile.saved_at, EquivalentsFile.id)))


def questions(session: Session, year: int, *, by_gender: bool = False) -> dict[str, Yardstick]:
    """Return the national questions, and those that the association has asked lately."""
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
    """What Klubba knows about a year."""

    def __init__(self, session: Session, plan: GoalYear) -> None:
        self.session, self.plan, self.year = session, plan, plan.year
        self.least = association.charter(session).smallest_group
        self.runs = self.year >= clock.today().year

    @cached_property
    def schedules(self) -> list[Schedule]:
        """Return the reports of all initiatives."""
        return db.remembered(
            self.session, "schedules", lambda: reports.every_schedule(self.session)
        )

    @cached_property
    def awaited(self) -> list[str]:
        """Return the initiatives whose participants are not all reported."""
        return awaited(self.schedules, self.year)

    @cached_property
    def participants(self) -> Participants | None:
        """Return the year's participants; None when no report tells of any."""
        counts = reported(self.session, self.schedules, self.year)
        if not counts:
            return None
        choices = figures.choices(self.session)
        return participants(counts, choices, year=self.year, least=self.least)

    @cached_property
    def key_figures(self) -> dict[str, KeyFigure]:
        """Return the surveys' results by the key of the measure."""
        found = indicators.key_figures(self.session, self.year)
        return {ASKED + one.ask.key: one for one in found if one.genders}  # not riket's alone

    @cached_property
    def equivalents(self) -> Figures:
        """Return SCB's figures."""
        return figures_of(saved_files(self.session))

    @cached_property
    def examples(self) -> list[GoodExample]:
        """Return the examples that a second person has passed (rule ANON)."""
        asked = select(GoodExample).filter_by(year=self.year, state=ExampleState.PASSED)
        return list(self.session.scalars(asked.order_by(GoodExample.id)))

    @cached_property
    def measures(self) -> list[Compared]:
        """Return the gender measures as they come out."""
        return [
            gender.compared(one.name, one.source, self._pair(one), self.least)
            for one in self.plan.measures
        ]

    def _pair(self, measure: GenderMeasure) -> Pair | None:
        if measure.women is not None:
            return db.part(Pair, measure)
        if found := self.key_figures.get(measure.source):
            women, men = (found.genders.get(one) for one in (Gender.WOMEN, Gender.MEN))
            if women and men:
                return Pair(women.part, men.part, women.whole, men.whole)
            return Pair(0, 0, hidden=None in found.genders.values())
        source = gender.SOURCES.get(measure.source)
        if source and source.origin == goals.REPORTS and self.participants:
            return self.participants.pair(measure.source)
        return None

    def readings(self) -> dict[str, Reading]:
        """Return the results that the year's goals ask for."""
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
        """Return each figure as the indicator report prints it, which has hidden what is small."""

        def read(figure: KeyFigure) -> Reading:
            found, asked = figure.share, f"{figure.ask.group_word}: {figure.ask.text}"
            if found is None:
                return replace(goals.TOO_FEW, of=asked)
            numbers = found.part, found.whole
            return Reading(showing.share(*numbers, "svarande"), *numbers, of=asked)

        return {key: read(one) for key, one in self.key_figures.items()}

    def _of_books(self) -> dict[str, Reading]:
        booked = books.outcome(self.session, self.year)
        if booked is None:
            return {}
        lines, costs = booked.lines, sum(map(booked.total, _SPENT))

        def of(part: int, whole: int, what: str) -> Reading:
            part, whole = whole_kronor(part), whole_kronor(whole)
            if whole <= 0:
                return goals.NOTHING
            return Reading(showing.share(part, whole, f"kr i {what}"), part, whole)

        individual = lines.get(INDIVIDUAL, 0)
        contributed = sum(ore for key, ore in lines.items() if is_contribution(key))
        found = {
            "individual": of(individual, costs, "kostnader"),
            "initiatives": of(individual + lines.get(STRUCTURAL, 0), costs, "kostnader"),
            "equity": of(booked.equity, contributed, "medlemsbidrag"),
        }
        plan = budget.plan(self.session, self.year)
        if plan and plan.adopted:
            used, allowed = whole_kronor(costs), whole_kronor(sum(map(plan.total, _SPENT)))
            words = f"{showing.number(used)} kr mot budgetens {showing.number(allowed)} kr"
            found["budget"] = Reading(words, int(used <= allowed))
        return {key: replace(one, early=not booked.whole_year) for key, one in found.items()}

    def _own(self) -> dict[str, Reading]:
        passed, unjudged = len(self.examples), any(one.even is None for one in self.measures)
        falling = equivalents.reading(self.equivalents, places(self.session), self.year)
        return {
            "index": replace(gender.index(self.measures), early=self.runs and unjudged),
            "examples": Reading(str(passed), passed, early=self.runs),
            "equivalents": replace(falling, early=self.runs),
        }
