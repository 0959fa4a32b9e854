"""Aggregate a year's survey answers into results, and compute trends. Pure."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from fractions import Fraction
from functools import cached_property

from app.funding.figures.domain.measures import Gender
from app.funding.figures.domain.small_groups import is_small, is_unanimous, reveals_persons
from app.kernel.core.lazy import LazyMapping
from app.reporting.indicators.domain import entries
from app.reporting.indicators.domain.entries import (
    GROUP_LABELS,
    NATIONAL_QUESTIONS,
    REGISTER,
    RESPONSES_PREFIX,
    FigureEntry,
)
from app.reporting.indicators.domain.key_figures import KeyFigure, Question, Share
from app.reporting.indicators.domain.small_numbers import (
    Margin,
    Origin,
    find_hidden_margins,
    hide_unanimous,
    sum_margins,
)
from app.reporting.surveys.domain.counts import Answered, Counted
from app.reporting.surveys.domain.survey import AskedQuestion

_MARGIN_POINTS = 2


class Trend(StrEnum):
    """How a result compares with another."""

    UP = "up"
    SAME = "same"
    DOWN = "down"


def compute_trend(current: Share, other: Share | int) -> Trend:
    """Compare a result with another, or with a given percentage (rule MARGIN).

    There is a trend only if the printed figures differ by more than two points, and by more than
    one answer in the smaller group would move them.
    """
    other_share = other if isinstance(other, Share) else Share(other, 100)
    smallest_group = min(current.whole, other_share.whole) if isinstance(other, Share) else current.whole
    difference = Fraction(current.part, current.whole) - Fraction(other_share.part, other_share.whole)
    if abs(current.percent - other_share.percent) <= _MARGIN_POINTS or abs(difference) <= Fraction(1, smallest_group):
        return Trend.SAME
    return Trend.UP if difference > 0 else Trend.DOWN


@dataclass(frozen=True, slots=True)
class Turnout:
    """How many of a group answered; None among the parts is hidden.

    The number of respondents reveals no answer, so the group's total is always shown.
    """

    # The group's label.
    word: str
    answers: int
    invited: Mapping[Margin, int]  # in all and by initiative, where it is known
    parts: Mapping[Margin, int | None]
    national: int | None  # riket's response rate


@dataclass(frozen=True)
class Results:
    """A year's key figures and responses, without groups under ``least``."""

    year: int
    least: int
    figures: Mapping[Question, KeyFigure]
    turnouts: Mapping[str, Turnout]

    @cached_property
    def answered(self) -> Sequence[KeyFigure]:
        """The figures that the association has answers to, hidden or not."""
        return [figure for figure in self.figures.values() if figure.genders]

    @property
    def answers(self) -> int:
        return sum(turnout.answers for turnout in self.turnouts.values())

    @property
    def is_empty(self) -> bool:
        """Say whether the association has no answers of the year."""
        return not (self.turnouts or self.answered)


_Cell = tuple[Origin, Gender]


@dataclass
class _SourceCounts:
    """The counts for one question from one survey, or from hand-entered figures."""

    cells: defaultdict[_Cell, Share] = field(default_factory=lambda: defaultdict(Share))
    spread: Counter[int] = field(default_factory=Counter)
    sheets: Counter[_Cell] = field(default_factory=Counter)  # of the question's whole group
    at_closing: Counter[_Cell] = field(default_factory=Counter)  # answers, before later bundles
    left_out: Counter[_Cell] = field(default_factory=Counter)  # answers that no longer count
    links: list[tuple[_Cell, Answered, AskedQuestion, Gender]] = field(default_factory=list)

    def add(self, cell: _Cell, link: Answered, question: AskedQuestion, gender: Gender) -> None:
        answer_counts = link.answers(question, gender)
        self.cells[cell] += Share(sum(answer_counts[len(answer_counts) - question.positive :]), sum(answer_counts))
        for answer_index, count in enumerate(answer_counts):
            self.spread[answer_index] += count
        self.sheets[cell] += link.sheets(gender)

    def add_link(self, cell: _Cell, link: Answered, question: AskedQuestion, gender: Gender) -> None:
        self.at_closing[cell] += sum(link.as_closed.answers(question, gender))
        if link.is_left_out:
            self.left_out[cell] += sum(link.answers(question, gender))
            return
        self.add(cell, link, question, gender)
        self.links.append((cell, link, question, gender))

    def without_few_on_the_web(self, least: int) -> _SourceCounts:
        """Return only the bundles, where they would otherwise lift a small group into view."""
        if not is_small(self.at_closing.total(), least):
            return self
        on_paper = _SourceCounts()
        for cell, link, question, gender in self.links:
            on_paper.add(cell, link.paper_only, question, gender)
        return on_paper if on_paper.grid.total() >= least else self

    def list_hidden_for_good(self, least: int) -> set[Margin]:
        """Return the margins that a change after closing would reveal as a difference."""
        has_changed = self.at_closing.total() and +self.at_closing != +self.grid
        earlier_grids = [grid for grid in (self.at_closing, self.left_out) if grid.total()]
        return {margin for grid in earlier_grids if has_changed for margin in find_hidden_margins(grid, least)}

    @cached_property
    def grid(self) -> Counter[_Cell]:
        """The number of answers in each cell; read it only when all are added."""
        return Counter({cell: share.whole for cell, share in self.cells.items()})


@dataclass
class _AllCounts:
    """The counts of all sources, by question and survey id (None if entered), and by group."""

    by_question: defaultdict[Question, defaultdict[int | None, _SourceCounts]] = field(
        default_factory=lambda: defaultdict(lambda: defaultdict(_SourceCounts))
    )
    sheets: defaultdict[str, Counter[_Cell]] = field(default_factory=lambda: defaultdict(Counter))
    invited: defaultdict[str, list[tuple[Origin, int | None]]] = field(default_factory=lambda: defaultdict(list))
    words: dict[str, str] = field(default_factory=lambda: dict(GROUP_LABELS))

    def add_survey(self, survey: Counted, secret_ids: Collection[int]) -> None:
        """Add a survey's answers and turnout; secret initiatives count as unnamed."""
        groups = {survey_group.key: survey_group for survey_group in survey.groups}
        self.words |= {key: survey_group.name for key, survey_group in groups.items()}
        for link in survey.links:
            group = groups[link.group]
            questions = [
                (question, self.by_question[entries.to_result_question(question, group.name)][survey.id])
                for question in survey.questions
                if question.group == group.key
            ]
            origin = Origin("" if link.initiative_id in secret_ids else link.name)
            if not link.is_left_out and (link.asked is not None or link.sheets()):
                self.invited[group.key].append((origin, link.asked))
            for gender in group.genders:
                cell = origin, gender if group.asks_gender else Gender.NOT_STATED
                self.sheets[group.key][cell] += 0 if link.is_left_out else link.sheets(gender)
                for question, source in questions:
                    source.add_link(cell, link, question, gender)

    def add_entry(self, entry: FigureEntry) -> None:
        group = entry.key.removeprefix(RESPONSES_PREFIX)
        if entry.is_responses:
            self.invited[group].append((Origin(), entry.whole))
        for gender, share in entry.shares.items():
            if entry.is_responses:
                self.sheets[group][Origin(), gender] += share.whole
            else:
                self.by_question[NATIONAL_QUESTIONS[entry.key]][None].cells[Origin(), gender] += share


def aggregate_results(
    year: int,
    *,
    surveys: Iterable[Counted] = (),
    own_entries: Iterable[FigureEntry] = (),
    national: Iterable[FigureEntry] = (),
    secret: Collection[int] = (),
    min_group_size: int,
    fewest_persons: int = 0,
) -> Results:
    """Add up a year's closed surveys and entered counts; ``secret`` initiatives get no rows.

    ``fewest_persons`` is 0 on the office's own screen. Elsewhere it is the smallest side of the
    register study, which counts persons, and no result may be unanimous.
    """
    counts = _AllCounts()
    for entry in own_entries:
        counts.add_entry(entry)
    for survey in surveys:
        counts.add_survey(survey, secret)
    riket = {entry.key: {gender: part for gender, (part, _) in entry.pairs.items()} for entry in national}

    def compute_figure(ask: Question) -> KeyFigure:
        in_riket = riket.get(ask.key, {}) if ask in NATIONAL_QUESTIONS.values() else {}
        figure = _compute_key_figure(
            ask, counts, in_riket, min_group_size, is_exact=not fewest_persons or ask == REGISTER
        )
        study = figure.share if ask == REGISTER else None
        if study and reveals_persons(study.part, study.whole, fewest_persons):
            return replace(figure, genders={Gender.ALL: None})
        return figure

    asks = _sort_questions(
        [*counts.by_question, *(NATIONAL_QUESTIONS[key] for key in riket if key in NATIONAL_QUESTIONS)], counts
    )
    turnouts = {
        group: _compute_turnout(group, counts, riket.get(RESPONSES_PREFIX + group, {}).get(Gender.ALL), min_group_size)
        for group in counts.words
        if counts.invited[group]
    }
    # Many pages read few figures or none. Another year's equal question may have another key.
    return Results(year, min_group_size, LazyMapping({ask: ask for ask in asks}, compute_figure), turnouts)


def _sort_questions(asks: Sequence[Question], counts: _AllCounts) -> list[Question]:
    groups, keys = ([*counts.words, REGISTER.group], {key: position for position, key in enumerate(NATIONAL_QUESTIONS)})
    return sorted(
        asks,
        key=lambda ask: (
            ask.indicator is None,
            ask.indicator or 0,
            groups.index(ask.group),
            keys.get(ask.key, len(keys)),
        ),
    )


def _mask_margins(cells: Mapping[_Cell, Share], hidden_margins: Collection[Margin]) -> dict[Margin, Share | None]:
    sums = sum_margins(cells).items()
    return {
        key: None if key in hidden_margins else share for key, share in sums if share.whole or key in hidden_margins
    }


def _compute_key_figure(
    ask: Question, counts: _AllCounts, national: Mapping[Gender, int], min_group_size: int, *, is_exact: bool
) -> KeyFigure:
    """Add up a question's sources so that none is revealed as a difference (rule SMALL).

    One may have been printed before the next arrived. So a small source is left out beside a large
    one, and what a source hides by itself stays hidden in the sum. Small sources are never added
    up: the person who enters one could derive the other.
    """

    def hide(cells: Mapping[_Cell, Share], already: Collection[Margin] = ()) -> set[Margin]:
        grid = Counter({cell: share.whole for cell, share in cells.items()})
        if not grid.total():
            return set()
        if is_exact or not ask.positive:
            return find_hidden_margins(grid, min_group_size, already)
        return hide_unanimous(cells, min_group_size, already)

    answered_sources = [source for source in counts.by_question[ask].values() if source.grid.total()]
    all_sources = [source.without_few_on_the_web(min_group_size) for source in answered_sources]
    large_sources = [source for source in all_sources if source.grid.total() >= min_group_size]
    # By the group's forms, so that the same rows are hidden under all of its questions.
    already_hidden = {
        margin for source in large_sources for margin in find_hidden_margins(source.sheets, min_group_size)
    }
    already_hidden.update(*(source.list_hidden_for_good(min_group_size) for source in large_sources))
    if len(large_sources) != 1:
        already_hidden.update(*(hide(source.cells) for source in large_sources or all_sources))
    sources = large_sources or all_sources
    cells: defaultdict[_Cell, Share] = defaultdict(Share)
    for source in sources:
        for cell, share in source.cells.items():
            cells[cell] += share
    margins = _mask_margins(cells, hide(cells, already_hidden))
    everybody, spread = (margins.get(Gender.ALL), sum((included.spread for included in sources), Counter[int]()))
    has_spread = everybody is not None and everybody.whole == spread.total()
    if has_spread and not is_exact and is_unanimous(max(spread.values()), spread.total(), min_group_size):
        has_spread = False
    answers = sum(source.grid.total() for source in answered_sources)
    return KeyFigure(
        ask,
        {gender: margins[gender] for gender in (Gender.ALL, Gender.WOMEN, Gender.MEN) if gender in margins},
        {key.name: margin_share for key, margin_share in margins.items() if isinstance(key, Origin) and key.name},
        national,
        tuple(spread[answer_index] for answer_index in range(len(ask.answers))) if has_spread else (),
        some_left_out=sum(share.whole for share in cells.values()) < answers,
    )


def _compute_turnout(group: str, counts: _AllCounts, national: int | None, min_group_size: int) -> Turnout:
    """Count a group's respondents and people asked, hiding small parts."""
    sheets, links = counts.sheets[group], counts.invited[group]
    hidden_margins = find_hidden_margins(sheets, min_group_size) if sheets.total() else set()
    visible = _mask_margins({cell: Share(count, count) for cell, count in sheets.items()}, hidden_margins)
    asked_by_margin = {}
    margins: list[Margin] = [Gender.ALL, *(origin for origin, _ in links)]
    for margin in margins:
        asked_counts = [count for origin, count in links if margin in {Gender.ALL, origin}]
        if None not in asked_counts:
            asked_by_margin[margin] = sum(count or 0 for count in asked_counts)
    parts = {key: share.whole if share else None for key, share in visible.items()}
    return Turnout(counts.words[group], sheets.total(), asked_by_margin, parts, national)


def describe_excess_answers(year_results: Results) -> Iterator[str]:
    """Yield a warning for each group or initiative with more answers than people asked."""
    for turnout in year_results.turnouts.values():
        for margin, asked_count in turnout.invited.items():
            if (answers := turnout.parts.get(margin) or 0) > asked_count and margin != Origin():
                label = f"{turnout.word}, {margin.name}" if isinstance(margin, Origin) else turnout.word
                yield f"{label}: {answers} har svarat, men bara {asked_count} är tillfrågade."


def list_implausible_figures(year_results: Results) -> Iterator[tuple[Question, str]]:
    """Yield (question, warning) for figures that are inconsistent or implausible together."""
    for ask, figure in year_results.figures.items():
        share, turnout = figure.share, year_results.turnouts.get(ask.group)
        if share and turnout and share.whole > turnout.answers:
            yield ask, f"Frågan har {share.whole} svar, men gruppen har bara {turnout.answers}."
        own_percentages = {gender: result.percent for gender, result in figure.genders.items() if result}
        for prefix, percentages in (("", own_percentages), ("Riket: ", figure.national)):
            warning = percentages and entries.describe_total_outside_genders(
                percentages[Gender.ALL], percentages.get(Gender.WOMEN), percentages.get(Gender.MEN)
            )
            if warning:
                yield ask, f"{prefix}{warning}"
