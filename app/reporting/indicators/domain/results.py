"""Aggregate a year's survey answers into results, and compute trends. Pure."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from fractions import Fraction
from functools import cached_property

from app.funding.figures.domain import Gender
from app.funding.figures.domain.display import is_small, is_unanimous, reveals_persons
from app.reporting.indicators.domain import Ask, KeyFigure, Share, entries
from app.reporting.indicators.domain.entries import (
    ASKS,
    GROUP_WORDS,
    REGISTER,
    RESPONSES,
    FigureEntry,
)
from app.reporting.indicators.domain.hiding import (
    Margin,
    Origin,
    hidden,
    hide_unanimous,
    sum_margins,
)
from app.reporting.surveys.domain import AskedQuestion
from app.reporting.surveys.domain.counting import Answered, Counted

_POINTS = 2


class Trend(StrEnum):
    """How a result compares with another."""

    UP = "up"
    SAME = "same"
    DOWN = "down"


def trend(now: Share, other: Share | int) -> Trend:
    """Compare a result with another, or with a given percentage (rule MARGIN).

    There is a trend only if the printed figures differ by more than two points, and by more than
    one answer in the smaller group would move them.
    """
    then = other if isinstance(other, Share) else Share(other, 100)
    fewest = min(now.whole, then.whole) if isinstance(other, Share) else now.whole
    moved = Fraction(now.part, now.whole) - Fraction(then.part, then.whole)
    if abs(now.percent - then.percent) <= _POINTS or abs(moved) <= Fraction(1, fewest):
        return Trend.SAME
    return Trend.UP if moved > 0 else Trend.DOWN


@dataclass(frozen=True, slots=True)
class Turnout:
    """How many of a group answered; None among the parts is hidden.

    That so many answered tells no answer, so the group's own number is always shown.
    """

    word: str
    answers: int
    asked: Mapping[Margin, int]  # in all and by initiative, where it is known
    parts: Mapping[Margin, int | None]
    national: int | None  # riket's response rate


@dataclass(frozen=True, slots=True)
class Results:
    """A year's key figures and responses, without groups under ``least``."""

    year: int
    least: int
    figures: Mapping[Ask, KeyFigure]
    turnouts: Mapping[str, Turnout]

    @property
    def answered(self) -> list[KeyFigure]:
        """The figures that the association has answers to, hidden or not."""
        return [one for one in self.figures.values() if one.genders]

    @property
    def is_empty(self) -> bool:
        """Say whether the association has no answers of the year."""
        return not (self.turnouts or self.answered)


class _Figures(Mapping[Ask, KeyFigure]):
    """Key figures that are worked out when they are first read; many pages read few or none."""

    def __init__(self, asks: Iterable[Ask], compute: Callable[[Ask], KeyFigure]) -> None:
        self._asks = {ask: ask for ask in asks}  # another year's equal one may have another key
        self._figures: dict[Ask, KeyFigure] = {}
        self._compute = compute

    def __getitem__(self, ask: Ask) -> KeyFigure:
        if ask not in self._figures:
            self._figures[ask] = self._compute(self._asks[ask])
        return self._figures[ask]

    def __iter__(self) -> Iterator[Ask]:
        return iter(self._asks)

    def __len__(self) -> int:
        return len(self._asks)


_Cell = tuple[Origin, Gender]


@dataclass
class _Given:
    """The counts for one question from one survey, or from hand-entered figures."""

    cells: defaultdict[_Cell, Share] = field(default_factory=lambda: defaultdict(Share))
    spread: Counter[int] = field(default_factory=Counter)
    sheets: Counter[_Cell] = field(default_factory=Counter)  # of the question's whole group
    at_closing: Counter[_Cell] = field(default_factory=Counter)  # answers, before later bundles
    left_out: Counter[_Cell] = field(default_factory=Counter)  # answers that no longer count
    links: list[tuple[_Cell, Answered, AskedQuestion, Gender]] = field(default_factory=list)

    def add(self, cell: _Cell, link: Answered, question: AskedQuestion, gender: Gender) -> None:
        row = link.answers(question, gender)
        self.cells[cell] += Share(sum(row[len(row) - question.positive :]), sum(row))
        for place, count in enumerate(row):
            self.spread[place] += count
        self.sheets[cell] += link.sheets(gender)

    def add_link(
        self, cell: _Cell, link: Answered, question: AskedQuestion, gender: Gender
    ) -> None:
        self.at_closing[cell] += sum(link.as_closed.answers(question, gender))
        if link.is_left_out:
            self.left_out[cell] += sum(link.answers(question, gender))
            return
        self.add(cell, link, question, gender)
        self.links.append((cell, link, question, gender))

    def without_few_on_the_web(self, least: int) -> "_Given":
        """Return only the bundles, where they would otherwise lift a small group into view."""
        if not is_small(self.at_closing.total(), least):
            return self
        on_paper = _Given()
        for cell, link, question, gender in self.links:
            on_paper.add(cell, link.paper_only, question, gender)
        return on_paper if on_paper.grid.total() >= least else self

    def list_hidden_for_good(self, least: int) -> set[Margin]:
        """Return the margins that a change after closing would reveal as a difference."""
        has_changed = self.at_closing.total() and +self.at_closing != +self.grid
        earlier = [grid for grid in (self.at_closing, self.left_out) if grid.total()]
        return {margin for grid in earlier if has_changed for margin in hidden(grid, least)}

    @cached_property
    def grid(self) -> Counter[_Cell]:
        """The number of answers in each cell; read it only when all are added."""
        return Counter({cell: share.whole for cell, share in self.cells.items()})


@dataclass
class _Heap:
    """The counts of all sources, by question and survey id (None if entered), and by group."""

    given: defaultdict[Ask, defaultdict[int | None, _Given]] = field(
        default_factory=lambda: defaultdict(lambda: defaultdict(_Given))
    )
    sheets: defaultdict[str, Counter[_Cell]] = field(default_factory=lambda: defaultdict(Counter))
    asked: defaultdict[str, list[tuple[Origin, int | None]]] = field(
        default_factory=lambda: defaultdict(list)
    )
    words: dict[str, str] = field(default_factory=lambda: dict(GROUP_WORDS))

    def add_survey(self, survey: Counted, secret: Collection[int]) -> None:
        groups = {one.key: one for one in survey.groups}
        self.words |= {key: one.name for key, one in groups.items()}
        for link in survey.links:
            group = groups[link.group]
            place = Origin("" if link.initiative_id in secret else link.name)
            if not link.is_left_out and (link.asked is not None or link.sheets()):
                self.asked[group.key].append((place, link.asked))
            for gender in group.genders:
                cell = place, gender if group.asks_gender else Gender.NOT_STATED
                self.sheets[group.key][cell] += 0 if link.is_left_out else link.sheets(gender)
                for question in (one for one in survey.questions if one.group == group.key):
                    given = self.given[entries.ask_of(question, group.name)][survey.id]
                    given.add_link(cell, link, question, gender)

    def add_entry(self, entry: FigureEntry) -> None:
        group = entry.key.removeprefix(RESPONSES)
        if entry.is_responses:
            self.asked[group].append((Origin(), entry.whole))
        for gender, share in entry.shares.items():
            if entry.is_responses:
                self.sheets[group][Origin(), gender] += share.whole
            else:
                self.given[ASKS[entry.key]][None].cells[Origin(), gender] += share


def results(
    year: int,
    *,
    surveys: Iterable[Counted] = (),
    own: Iterable[FigureEntry] = (),
    national: Iterable[FigureEntry] = (),
    secret: Collection[int] = (),
    least: int,
    fewest_persons: int = 0,
) -> Results:
    """Add up a year's closed surveys and entered counts; ``secret`` initiatives get no rows.

    ``fewest_persons`` is 0 on the office's own screen. Elsewhere it is the smallest side of the
    register study, which counts persons, and no result may be unanimous.
    """
    heap = _Heap()
    for entry in own:
        heap.add_entry(entry)
    for survey in surveys:
        heap.add_survey(survey, secret)
    riket = {one.key: {key: part for key, (part, _) in one.pairs.items()} for one in national}

    def compute_figure(ask: Ask) -> KeyFigure:
        in_riket = riket.get(ask.key, {}) if ask in ASKS.values() else {}
        figure = _figure(ask, heap, in_riket, least, is_exact=not fewest_persons or ask == REGISTER)
        study = figure.share if ask == REGISTER else None
        if study and reveals_persons(study.part, study.whole, fewest_persons):
            return replace(figure, genders={Gender.ALL: None})
        return figure

    asks = _in_order([*heap.given, *(ASKS[key] for key in riket if key in ASKS)], heap)
    turnouts = {
        group: _turnout(group, heap, riket.get(RESPONSES + group, {}).get(Gender.ALL), least)
        for group in heap.words
        if heap.asked[group]
    }
    return Results(year, least, _Figures(asks, compute_figure), turnouts)


def _in_order(asks: Sequence[Ask], heap: _Heap) -> list[Ask]:
    groups, keys = [*heap.words, REGISTER.group], {key: at for at, key in enumerate(ASKS)}
    return sorted(
        asks,
        key=lambda ask: (
            ask.indicator is None,
            ask.indicator or 0,
            groups.index(ask.group),
            keys.get(ask.key, len(keys)),
        ),
    )


def _margins(cells: Mapping[_Cell, Share], gone: Collection[Margin]) -> dict[Margin, Share | None]:
    sums = sum_margins(cells).items()
    return {
        key: None if key in gone else share for key, share in sums if share.whole or key in gone
    }


def _figure(
    ask: Ask, heap: _Heap, national: Mapping[Gender, int], least: int, *, is_exact: bool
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
            return hidden(grid, least, already)
        return hide_unanimous(cells, least, already)

    given = [source for source in heap.given[ask].values() if source.grid.total()]
    every = [source.without_few_on_the_web(least) for source in given]
    large = [source for source in every if source.grid.total() >= least]
    # By the group's forms, so that the same rows are hidden under all of its questions.
    already = {margin for source in large for margin in hidden(source.sheets, least)}
    already.update(*(source.list_hidden_for_good(least) for source in large))
    if len(large) != 1:
        already.update(*(hide(source.cells) for source in large or every))
    sources = large or every
    cells: defaultdict[_Cell, Share] = defaultdict(Share)
    for source in sources:
        for cell, share in source.cells.items():
            cells[cell] += share
    shown = _margins(cells, hide(cells, already))
    everybody, spread = shown.get(Gender.ALL), sum((one.spread for one in sources), Counter[int]())
    known = everybody is not None and everybody.whole == spread.total()
    if known and not is_exact and is_unanimous(max(spread.values()), spread.total(), least):
        known = False
    answers = sum(source.grid.total() for source in given)
    return KeyFigure(
        ask,
        {one: shown[one] for one in (Gender.ALL, Gender.WOMEN, Gender.MEN) if one in shown},
        {key.name: one for key, one in shown.items() if isinstance(key, Origin) and key.name},
        national,
        tuple(spread[at] for at in range(len(ask.answers))) if known else (),
        some_left_out=sum(share.whole for share in cells.values()) < answers,
    )


def _turnout(group: str, heap: _Heap, national: int | None, least: int) -> Turnout:
    sheets, links = heap.sheets[group], heap.asked[group]
    gone = hidden(sheets, least) if sheets.total() else set()
    shown = _margins({cell: Share(n, n) for cell, n in sheets.items()}, gone)
    asked = {}
    margins: list[Margin] = [Gender.ALL, *(place for place, _ in links)]
    for margin in margins:
        numbers = [n for place, n in links if margin in {Gender.ALL, place}]
        if None not in numbers:
            asked[margin] = sum(n or 0 for n in numbers)
    parts = {key: share.whole if share else None for key, share in shown.items()}
    return Turnout(heap.words[group], sheets.total(), asked, parts, national)


def overanswered(found: Results) -> Iterator[str]:
    """Yield a warning for each group or initiative with more answers than people asked."""
    for one in found.turnouts.values():
        for margin, asked in one.asked.items():
            if (answers := one.parts.get(margin) or 0) > asked and margin != Origin():
                who = f"{one.word}, {margin.name}" if isinstance(margin, Origin) else one.word
                yield f"{who}: {answers} har svarat, men bara {asked} är tillfrågade."


def doubts(found: Results) -> Iterator[tuple[Ask, str]]:
    """Yield (question, warning) for figures that are inconsistent or implausible together."""
    for ask, figure in found.figures.items():
        share, turnout = figure.share, found.turnouts.get(ask.group)
        if share and turnout and share.whole > turnout.answers:
            yield ask, f"Frågan har {share.whole} svar, men gruppen har bara {turnout.answers}."
        own = {gender: one.percent for gender, one in figure.genders.items() if one}
        for whose, by in (("", own), ("Riket: ", figure.national)):
            said = by and entries.outside(by[Gender.ALL], by.get(Gender.WOMEN), by.get(Gender.MEN))
            if said:
                yield ask, f"{whose}{said}"
