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
from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.documents.files.models import Document, FileVersion
from app.finance.books.domain.lines import INDIVIDUAL, StatementSection
from app.finance.books.domain.outcome import whole_kronor
from app.finance.ledger import queries as ledger_queries
from app.funding.figures import queries as figures
from app.funding.figures.domain import prose, secrecy, small_groups, snapshots
from app.funding.figures.domain.exhibits import Chapter, Picture, Table, WholeDocument
from app.funding.figures.domain.goals import GoalVerdict, JudgedGoal
from app.funding.figures.domain.measures import Gender
from app.funding.initiatives.queries.names import list_secret_names
from app.funding.ledger.domain.entries import Measure, Stage
from app.funding.reports.queries.results import (
    describe_reach,
    describe_unaccepted,
    list_unreported_names,
    map_reported_figures,
)
from app.funding.reports.queries.schedules import Schedule, list_schedules_since
from app.kernel.core import clock
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.text.swedish import join_words
from app.reporting.goals import models
from app.reporting.goals.domain import DOCUMENT_LABELS, GoalDocument, equivalents, gender_index, goals
from app.reporting.goals.domain import chapters as chapter_rules
from app.reporting.goals.domain.examples import CHAIRS, ExampleState
from app.reporting.goals.domain.goals import SURVEY_PREFIX, Area, Reading, Yardstick
from app.reporting.goals.domain.participants import Participants, aggregate_participants
from app.reporting.goals.models import EquivalentsFile, GoalArea, GoalYear, GoodExample
from app.reporting.indicators import queries as indicators
from app.reporting.indicators.domain.key_figures import KeyFigure
from app.reporting.surveys import queries as surveys
from app.reporting.surveys.domain import catalogue


def list_kommun_names(session: Session) -> list[str]:
    """Return the place names of the association's kommuner."""
    members = organisation.list_members(session)
    kommuner = (member for member in members if member.party_type is PartyType.MUNICIPALITY)
    return [equivalents.extract_place_name(member.name) for member in kommuner]


def merge_figures(files: Collection[EquivalentsFile]) -> equivalents.Figures:
    """Merge the figures of some SCB files; for the same month the later file wins."""
    latest_file = {(row[0], *row[2:4]): file for file in files for row in file.rows}
    return {
        (region, Gender(gender_value), year, month): (count, inhabitants)
        for file in files
        for region, gender_value, year, month, count, inhabitants in file.rows
        # take a month from one file only; never mix totals and genders
        if latest_file[region, year, month] is file
    }


def select_figures(files: Sequence[EquivalentsFile], year: int) -> tuple[equivalents.Figures, str]:
    """Return the figures to show for a year, and their age span: that of the year's latest file.

    Shares of different age spans cannot be compared, so the other files are left out.
    """
    spans = (file.ages for file in reversed(files) if any(row[2] == year for row in file.rows))
    ages = next(spans, equivalents.DEFAULT_AGES)
    return merge_figures([file for file in files if file.ages == ages]), ages


def list_saved_files(session: Session) -> list[EquivalentsFile]:
    """Return the saved SCB files, oldest first."""
    statement = select(EquivalentsFile).where(EquivalentsFile.saved_at.is_not(None))
    return list(session.scalars(statement.order_by(EquivalentsFile.saved_at, EquivalentsFile.id)))


def map_survey_yardsticks(session: Session, year: int, *, by_gender: bool = False) -> dict[str, Yardstick]:
    """Map measure keys to the national questions and the association's recent ones."""
    recent_surveys = [survey for survey in reversed(surveys.list_surveys(session)) if year - 2 <= survey.year <= year]
    offered = [({group.key: group for group in catalogue.GROUPS}, list(catalogue.QUESTIONS))]
    offered += [(survey.groups, survey.questions) for survey in recent_surveys]
    names = {
        SURVEY_PREFIX + question.key: f"{groups[question.group].name}: {question.text}"
        for groups, questions in offered
        for question in questions
        if question.positive and (groups[question.group].asks_gender or not by_gender)
    }
    return {key: Yardstick(key, name, goals.SURVEYS) for key, name in names.items()}


class Sources:
    """The data behind a year's goal results, lazily loaded; ``as_of`` limits it to a day."""

    def __init__(self, session: Session, plan: GoalYear, as_of: date | None = None) -> None:
        self.session, self.plan, self.year, self.as_of = session, plan, plan.year, as_of
        self.least = settings_queries.get_charter(session).smallest_group
        # True while the figures cover only a part of the year.
        self.runs = self.year >= clock.today().year or as_of is not None

    @cached_property
    def schedules(self) -> list[Schedule]:
        """The report schedules that can bear on the year."""
        return [schedule.until(self.as_of) for schedule in list_schedules_since(self.session, self.year)]

    @cached_property
    def awaited(self) -> list[str]:
        """The names of the initiatives whose participants are not all reported."""
        return list_unreported_names(self.schedules, self.year)

    @property
    def _indexes_participants(self) -> bool:
        gender_sources = (gender_index.SOURCES.get(measure.source) for measure in self.plan.measures)
        return any(source and source.origin == goals.REPORTS for source in gender_sources)

    @property
    def _counts_participants(self) -> bool:
        has_index = self._indexes_participants and any(goal.measure == "index" for goal in self.plan.goals)
        return has_index or any(goal.aim.yardstick.origin == goals.REPORTS for goal in self.plan.goals)

    @property
    def reach_note(self) -> str:
        """What a table of the results must say if a goal counts participants whose reports end early."""
        note = f"{describe_reach(self.schedules, self.year, self.as_of)} {self.awaited_note}"
        return note.strip() if self._counts_participants else ""

    @property
    def awaited_note(self) -> str:
        names = "" if self.as_of else join_words(self.awaited)
        return f"Alla rapporter för året har inte kommit in från {names}." if names else ""

    @property
    def unaccepted_note(self) -> str:
        """What a table of the results must say if a goal counts participants that are not accepted."""
        return describe_unaccepted(self.schedules, self.year) if self._counts_participants else ""

    @cached_property
    def participants(self) -> Participants | None:
        """The year's participants, or None if no report has any."""
        counts = map_reported_figures(self.session, self.schedules, self.year)
        if not counts:
            return None
        choices = figures.list_breakdown_choices(self.session)
        return aggregate_participants(counts, choices, year=self.year, min_group_size=self.least)

    @cached_property
    def key_figures(self) -> dict[str, KeyFigure]:
        """Return the surveys' results by the key of the measure."""
        if self.as_of and not indicators.is_answered_by(self.session, self.as_of):
            return {}
        results = indicators.compute_results(self.session, self.year)  # as they may be shown (rule SMALL)
        return {SURVEY_PREFIX + figure.ask.key: figure for figure in results.answered if figure.ask.positive}

    @cached_property
    def equivalents(self) -> tuple[equivalents.Figures, str]:
        """Return SCB's figures and their age span."""
        return select_figures(list_saved_files(self.session), self.year)

    @cached_property
    def examples(self) -> list[GoodExample]:
        """Return the examples that a second person has passed (rule ANON)."""
        return [row for row in list_examples(self.session, self.year) if row.state is ExampleState.PASSED]

    @cached_property
    def measures(self) -> list[gender_index.GenderComparison]:
        """The computed gender measures."""
        return [self._compare_genders(measure) for measure in self.plan.measures]

    def _compare_genders(self, measure: models.GenderMeasure) -> gender_index.GenderComparison:
        source = gender_index.SOURCES.get(measure.source)
        if source and source.origin == goals.REPORTS and self.participants:
            return self.participants.compare_genders(measure.name, measure.source)
        return gender_index.compare_genders(measure.name, measure.source, self._find_gender_counts(measure), self.least)

    def _find_gender_counts(self, measure: models.GenderMeasure) -> gender_index.Pair | None:
        """Return a measure's counts: entered by hand, or from a survey."""
        if measure.women is not None:
            return None if self.as_of else db.from_row(gender_index.Pair, measure)
        if figure := self.key_figures.get(measure.source):
            women, men = (figure.genders.get(each_gender) for each_gender in (Gender.WOMEN, Gender.MEN))
            if women and men:
                return gender_index.Pair(women.part, men.part, women.whole, men.whole)
            return gender_index.Pair(0, 0, hidden=None in figure.genders.values())
        return None

    def readings(self) -> dict[str, Reading]:
        """Compute the results that the year's goals need, by measure key."""
        origins = {goal.aim.yardstick.origin for goal in self.plan.goals}
        readers_by_origin = {
            goals.REPORTS: self._read_reports,
            goals.SURVEYS: self._read_surveys,
            goals.BOOKS: self._read_books,
            goals.OWN: self._read_own_follow_up,
        }
        # A part of a year leaves out what is typed or has no date, since it may be from a later time.
        undated = [
            goal.measure for goal in self.plan.goals if goal.aim.yardstick.origin in {goals.TYPED, goals.SURVEYS}
        ]
        readings_by_key = dict.fromkeys(undated if self.as_of else (), goals.AT_YEAR_END)
        for origin in origins & readers_by_origin.keys():
            readings_by_key |= readers_by_origin[origin]()
        return readings_by_key

    def _read_reports(self) -> dict[str, Reading]:
        readings = self.participants.readings() if self.participants else {}
        return {key: replace(reading, early=self.runs or bool(self.awaited)) for key, reading in readings.items()}

    def _read_surveys(self) -> dict[str, Reading]:
        """Return the survey results as the indicator report prints them, small groups hidden."""

        def to_reading(figure: KeyFigure) -> Reading:
            share, question_text = figure.share, f"{figure.ask.group_word}: {figure.ask.text}"
            if share is None:
                return replace(goals.TOO_FEW, of=question_text)
            numbers = share.part, share.whole
            return Reading(
                small_groups.format_share(*numbers, "svarande"), *numbers, early=bool(self.as_of), of=question_text
            )

        return {key: to_reading(key_figure) for key, key_figure in self.key_figures.items()}

    def _read_books(self) -> dict[str, Reading]:
        """Return readings from the books: cost shares, equity and budget compliance."""
        sources = ledger_queries.Sources.read(self.session, self.year)
        booked = sources.find_books(self.year, self.as_of)
        if booked is None:
            return {}
        plan = ledger_queries.find_adopted_budget(self.session, self.year, booked.ends_on)
        outlook = sources.outlook(self.year, self.as_of, plan=plan)
        costs = outlook.total(StatementSection.COST, Stage.BOOKED)

        def share_reading(part: int, whole: int, whole_label: str) -> Reading:
            part, whole = whole_kronor(part), whole_kronor(whole)
            if whole <= 0:
                return goals.NO_READING
            return Reading(small_groups.format_share(part, whole, f"kr i {whole_label}"), part, whole)

        individual = sum(row.sum(Stage.BOOKED) or 0 for row in outlook.rows if row.line.key == INDIVIDUAL)
        readings = {
            "individual": share_reading(individual, costs, "kostnader"),
            "initiatives": share_reading(
                outlook.ledger.sum_for_initiatives(Measure.BOOKED, self.year), costs, "kostnader"
            ),
            "equity": share_reading(
                booked.equity, outlook.contributions, "medlemsbidrag" if booked.whole_year else "årets medlemsbidrag"
            ),
        }
        if plan:
            used, allowed = (
                whole_kronor(outlook.ledger.total(measure, self.year)) for measure in (Measure.BOOKED, Measure.BUDGET)
            )
            words = f"{small_groups.format_count(used)} kr mot budgetens {small_groups.format_count(allowed)} kr"
            words += ", avskrivningar inräknade" if booked.total(StatementSection.DEPRECIATION) else ""
            readings["budget"] = Reading(words, int(used <= allowed))
        return {key: replace(reading, early=not booked.whole_year) for key, reading in readings.items()}

    def _read_own_follow_up(self) -> dict[str, Reading]:
        """Return the readings for the gender index, examples and helårsekvivalenter."""
        example_count, has_unjudged = (len(self.examples), any(measure.even is None for measure in self.measures))
        lacks_reports = self._indexes_participants and bool(self.runs or self.awaited)
        is_index_early = bool(self.as_of) or lacks_reports or (self.runs and has_unjudged)
        last_month = (self.year, self.as_of.month if self.as_of else 12)
        months = {key: counts for key, counts in self.equivalents[0].items() if key[2:] <= last_month}
        trend = equivalents.compute_trend_reading(months, list_kommun_names(self.session), self.year)
        return {
            "index": replace(gender_index.compute_index(self.measures), early=is_index_early),
            "examples": goals.AT_YEAR_END
            if self.as_of
            else Reading(str(example_count), example_count, early=self.runs),
            "equivalents": replace(trend, early=self.runs),
        }


def _get_sources(session: Session, goal_year: GoalYear) -> Sources:
    return memo.memoize(session, f"goal sources {goal_year.year}", lambda: Sources(session, goal_year))


def find_goal_year(session: Session, year: int) -> GoalYear | None:
    """Return a year's goals, or None if they have not been started."""
    return session.scalar(select(GoalYear).filter_by(year=year))


def find_previous_goal_year(session: Session, year: int) -> GoalYear | None:
    """Return the nearest earlier year that has goals."""
    statement = select(GoalYear).where(GoalYear.year < year, GoalYear.areas.any())
    return session.scalar(statement.order_by(GoalYear.year.desc()).limit(1))


def list_years(session: Session, *extra_years: int) -> list[int]:
    """Return the years with goals or examples, and those around this one."""
    current_year = clock.today().year
    stored_years = session.scalars(union(select(GoalYear.year), select(GoodExample.year)))
    return sorted({*stored_years, *extra_years, current_year - 1, current_year, current_year + 1}, reverse=True)


def find_final_year(session: Session, year: int) -> GoalYear | None:
    """Return a year whose styrkort and socialt bokslut are frozen."""
    return session.scalar(select(GoalYear).filter_by(year=year).where(GoalYear.final_at.is_not(None)))


def compute_areas(sources: Sources) -> list[Area]:
    """Compute the areas and their goal results from today's figures."""
    readings = sources.readings()
    return [
        Area(area.name, area.text, tuple(goals.judge_goal(goal.aim, readings, sources.least) for goal in area.goals))
        for area in sources.plan.areas
    ]


def load_areas(session: Session, year: int, as_of: date | None = None) -> list[Area]:
    """Return a year's areas and goal results: frozen if final, otherwise computed.

    Small groups are hidden. An ``as_of`` before the year's end computes them for that day.
    """
    goal_year = find_goal_year(session, year)
    if goal_year is None:
        return []
    sources = _find_live_sources(session, goal_year, as_of)
    return compute_areas(sources) if sources else _load_frozen_areas(goal_year)


def _find_live_sources(session: Session, goal_year: GoalYear, as_of: date | None) -> Sources | None:
    """Return what the results are computed from, or None if the frozen ones apply."""
    if as_of and as_of < date(goal_year.year, 12, 31):
        return Sources(session, goal_year, as_of)
    return _get_sources(session, goal_year) if goal_year.final_at is None else None


def _load_frozen_areas(goal_year: GoalYear) -> list[Area]:
    return [
        Area(**area | {"goals": tuple(map(_deserialize_goal, area["goals"]))})
        for area in json.loads(goal_year.frozen)["areas"]
    ]


def _deserialize_goal(stored: dict[str, Any]) -> JudgedGoal:
    return JudgedGoal(**{**stored, "verdict": GoalVerdict(stored["verdict"])})


def load_gender_measures(session: Session, goal_year: GoalYear) -> list[gender_index.GenderComparison]:
    """Return the gender index measures: frozen if final, otherwise computed."""
    if goal_year.final_at is None:
        return Sources(session, goal_year).measures
    return [gender_index.GenderComparison(**stored) for stored in json.loads(goal_year.frozen)["measures"]]


def build_goals_table(session: Session, year: int, *, results: bool, as_of: date | None = None) -> Table | None:
    """Return the goals for a verksamhetsplan, or with ``results`` for an årsredovisning."""
    goal_year = find_goal_year(session, year)
    if goal_year is None:
        return None
    sources = _find_live_sources(session, goal_year, as_of)
    goal_areas = compute_areas(sources) if sources else _load_frozen_areas(goal_year)
    if not goals.flatten_goals(goal_areas):
        return None
    table = chapter_rules.build_goals_table(goal_areas, year, results=results)
    if not results:
        return table
    if sources is None:
        return replace(table, remark=json.loads(goal_year.frozen).get("reach_note", ""))
    return replace(table, remark=f"{sources.reach_note} {sources.unaccepted_note}".strip())


def _build_participant_parts(sources: Sources) -> list[str | Table]:
    participants = sources.participants
    if participants is None:
        return []
    names = {schedule.initiative.id: schedule.initiative.name for schedule in sources.schedules}
    text = f"{participants.results.summary()} Den som deltar i två insatser räknas i båda. {sources.awaited_note}"
    return [text.strip(), *participants.tables(names)]


def build_prose_fields(sources: Sources, goal_areas: Sequence[Area]) -> dict[str, prose.ProseField]:
    """Build the fields that the prose may use, from today's figures."""
    goals_by_id = dict(zip((goal.id for goal in sources.plan.goals), goals.flatten_goals(goal_areas), strict=True))
    return chapter_rules.build_prose_fields(sources.year, goals_by_id, sources.participants, sources.measures)


def list_prose_remarks(sources: Sources, goal_areas: Sequence[Area]) -> list[tuple[GoalArea | None, prose.Remark]]:
    """List the remarks on the prose, each with its area; None means the introduction."""
    fields, plan = build_prose_fields(sources, goal_areas), sources.plan
    texts = [(None, plan.text), *((goal_area, goal_area.text) for goal_area in plan.areas)]
    secret_names = list_secret_names(sources.session)
    secrecy_remark = prose.Remark(f"{secrecy.NAMED_IN_PROSE} Namnet skrivs inte ut.", stops=False)
    return [
        *((area, remark) for area, text in texts for remark in prose.check_prose(text, fields)),
        *((area, secrecy_remark) for area, text in texts if secrecy.find_names([text], secret_names)),
    ]


def to_exhibit(year: int, picture: models.GoalPicture) -> Picture:
    file, href = picture.file, f"/resultat/{year}/bilder/{picture.file.sha256}"
    return Picture(file.sha256, file.media_type, picture.width, picture.height, picture.alt_text, picture.caption, href)


def _map_pictures_by_area(plan: GoalYear) -> dict[str | None, list[Picture]]:
    pictures: dict[str | None, list[Picture]] = {}
    for picture in plan.pictures:
        pictures.setdefault(picture.area.name if picture.area else None, []).append(to_exhibit(plan.year, picture))
    return pictures


def find_picture_file(session: Session, sha256: str) -> FileVersion | None:
    """Return a picture by its checksum, also a removed one that a locked årsredovisning still shows."""
    statement = select(FileVersion).join(FileVersion.document).where(Document.kind == "bild")
    return session.scalar(statement.where(FileVersion.sha256 == sha256).order_by(FileVersion.id).limit(1))


def build_draft_paper(sources: Sources, document: GoalDocument, goal_areas: Sequence[Area]) -> WholeDocument:
    """Build a goal document from today's figures, with secret names masked (rule O3)."""
    session, year, kind = sources.session, sources.year, DOCUMENT_LABELS[document]
    if document is GoalDocument.SCORECARD:
        document_chapters = chapter_rules.build_scorecard(goal_areas, year, sources.reach_note)
    else:
        fields = build_prose_fields(sources, goal_areas)
        document_chapters = list(
            chapter_rules.build_social_accounts(
                year,
                intro=prose.fill_fields(sources.plan.text, fields),
                areas=[replace(area, text=prose.fill_fields(area.text, fields)) for area in goal_areas],
                previous_areas=load_areas(session, year - 1),
                participants=_build_participant_parts(sources),
                measures=sources.measures,
                equivalents=equivalents.build_exhibits(
                    sources.equivalents[0], list_kommun_names(session), year, sources.equivalents[1]
                ),
                examples=[example.texts for example in sources.examples],
                pictures=_map_pictures_by_area(sources.plan),
            )
        )
    masked = secrecy.mask_chapters(document_chapters, list_secret_names(session))
    return WholeDocument(kind, f"{kind} {year}", clock.today(), masked, state="Utkast")


def serialize_snapshot(sources: Sources, goal_areas: Sequence[Area]) -> str:
    """Serialize the goals, the gender measures and both documents to JSON for freezing."""
    papers = {
        document: replace(build_draft_paper(sources, document, goal_areas), state="") for document in GoalDocument
    }
    snapshot = {
        "areas": [asdict(area) for area in goal_areas],
        "measures": [asdict(measure) for measure in sources.measures],
        "reach_note": sources.reach_note,
        **{document.value: snapshots.serialize_document(paper) for document, paper in papers.items()},
    }
    return json.dumps(snapshot, ensure_ascii=False)


def find_paper(session: Session, year: int, document: GoalDocument) -> WholeDocument | None:
    """Return a goal document, frozen or computed; None for a year without goals."""
    goal_year = find_goal_year(session, year)
    if goal_year is None or not goal_year.goals:
        return None
    if goal_year.final_at:
        return snapshots.deserialize_document(json.loads(goal_year.frozen)[document])
    sources = _get_sources(session, goal_year)
    return build_draft_paper(sources, document, compute_areas(sources))


def find_public_paper(session: Session, year: int, document: GoalDocument) -> WholeDocument | None:
    """Return a document without the names that have become secret since it was frozen (rule O3)."""
    stored = find_paper(session, year, document)
    return secrecy.mask_paper(stored, list_secret_names(session)) if stored else None


def list_public_chapters(session: Session, year: int, document: GoalDocument) -> list[Chapter]:
    """Return a goal document's chapters for an annex; empty for a year without goals."""
    public_paper = find_public_paper(session, year, document)
    return list(public_paper.chapters) if public_paper else []


def is_outdated(session: Session, goal_year: GoalYear) -> bool:
    """Return whether a final year's socialt bokslut would differ if computed today."""
    sources = Sources(session, goal_year)
    areas = goals.keep_verdicts(compute_areas(sources), _load_frozen_areas(goal_year))
    current_paper = build_draft_paper(sources, GoalDocument.ACCOUNTS, areas)
    return list(current_paper.chapters) != list_public_chapters(session, goal_year.year, GoalDocument.ACCOUNTS)


def list_examples(session: Session, year: int) -> Sequence[GoodExample]:
    """Return a year's examples, passed or not."""
    return session.scalars(select(GoodExample).filter_by(year=year).order_by(GoodExample.id)).all()


def get_example(session: Session, year: int, example_id: int) -> GoodExample:
    """Return one example; raises NotFound."""
    return db.or_404(session.scalar(select(GoodExample).filter_by(year=year, id=example_id)))


def list_pending_examples(session: Session) -> Sequence[GoodExample]:
    """Return the examples that wait to be read or rewritten."""
    return execute(session, _select_waiting_examples()).scalars().all()


@prepared
def _select_waiting_examples() -> Statement:
    waiting = GoodExample.state.in_([ExampleState.ASKED, ExampleState.RETURNED])
    return select(GoodExample).where(waiting).order_by(GoodExample.id)


def list_eligible_readers(session: Session, example: GoodExample, *, chair: bool) -> list[seat_queries.SeatRow]:
    """List the chairs, or else the office staff, who did not write the example."""
    if chair:
        board = organisation.get_board(session)
        seats = seat_queries.list_seats_on(session, body_id=board.id, day=clock.today())
        seats = [seat for seat in seats if seat.role in CHAIRS]
    else:
        seats = seat_queries.list_office_seats(session, clock.today())
    return [seat for seat in seats if seat.person_id not in example.access.writers]


def get_equivalents_file(session: Session, file_id: int) -> EquivalentsFile:
    """Return an imported SCB file; raises NotFound."""
    return db.or_404(session.get(EquivalentsFile, file_id))


def list_unsaved_files(session: Session) -> Sequence[EquivalentsFile]:
    """Return the SCB files that are uploaded but not yet saved."""
    statement = select(EquivalentsFile).filter_by(saved_at=None).order_by(EquivalentsFile.id)
    return session.scalars(statement).all()
