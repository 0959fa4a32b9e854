"""What a goal of the association is measured by, and whether it is reached. Pure."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from operator import attrgetter

from app.funding.figures.domain import goals
from app.funding.figures.domain.goals import GoalResult, GoalVerdict, JudgedGoal
from app.funding.figures.domain.small_groups import format_count, reveals_persons
from app.kernel.core.errors import DomainError
from app.kernel.core.money import NBSP
from app.kernel.text import parsing


class Scale(StrEnum):
    """What a result is."""

    SHARE = "share"
    NUMBER = "number"
    YES = "yes"


class Bound(StrEnum):
    """How a result is compared with its target."""

    AT_LEAST = "at_least"
    AT_MOST = "at_most"
    YES = "yes"


BOUND_LABELS = {Bound.AT_LEAST: "Minst", Bound.AT_MOST: "Högst"}
TYPED, REPORTS, BOOKS = "Registreras", "Ur insatsernas rapporter", "Ur bokföringen"
OWN, SURVEYS = "Ur förbundets uppföljning", "Ur enkäterna"


@dataclass(frozen=True, slots=True)
class Yardstick:
    """Something to measure by; its key is stored, and never changes."""

    key: str
    name: str
    origin: str
    scale: Scale = Scale.SHARE


YARDSTICKS = {
    yardstick.key: yardstick
    for yardstick in (
        Yardstick("participants", "Antal deltagare under året", REPORTS, Scale.NUMBER),
        Yardstick("new", "Antal nya deltagare", REPORTS, Scale.NUMBER),
        Yardstick("work", goals.COMPUTED["work"], REPORTS),
        Yardstick("only_work", "Arbete, andel av de avslutade", REPORTS),
        Yardstick("only_studies", "Studier, andel av de avslutade", REPORTS),
        Yardstick("lasting", goals.COMPUTED["lasting"], REPORTS),
        Yardstick("budget", "Kostnaderna håller sig inom budgeten", BOOKS, Scale.YES),
        Yardstick("individual", "Individinriktade insatser, andel av kostnaderna", BOOKS),
        Yardstick("initiatives", "Alla insatser, andel av kostnaderna", BOOKS),
        Yardstick("equity", "Eget kapital, andel av medlemmarnas bidrag", BOOKS),
        Yardstick("index", "Jämställdhetsindex", OWN, Scale.NUMBER),
        Yardstick("examples", "Antal goda exempel", OWN, Scale.NUMBER),
        Yardstick("equivalents", "Andelen helårsekvivalenter minskar", OWN, Scale.YES),
        Yardstick("persons", "Andel av personer, där små grupper döljs", TYPED),
        Yardstick("share", "Andel av annat än personer", TYPED),
        Yardstick("number", "Antal", TYPED, Scale.NUMBER),
        Yardstick("yes", "Ja eller nej", TYPED, Scale.YES),
    )
}
SURVEY_PREFIX = "asked:"  # before the key of a survey's question


@dataclass(frozen=True, slots=True)
class Reading:
    """A goal's measured result; ``words`` is public, the numbers are not if ``hidden``.

    Without a value it cannot be judged. ``early`` is set while the figures cover a part of the
    year.
    """

    words: str
    value: int | None = None
    whole: int | None = None
    hidden: bool = False
    early: bool = False
    # This year's wording of the survey question, which may differ from the goal's.
    of: str = ""


NO_READING = Reading("Uppgift saknas")
AT_YEAR_END = Reading("Följs upp vid årets slut")  # for a part of a year, in place of a result without a date
TOO_FEW = Reading("För få för att redovisas", hidden=True)


@dataclass(frozen=True, slots=True)
class Aim:
    """A goal as the office defined it; ``result`` is set when it is entered by hand."""

    text: str
    measure: str
    indicator: str  # what the measure was called when it was chosen
    bound: Bound
    target: int | None
    result: str = ""
    comment: str = ""

    @property
    def yardstick(self) -> Yardstick:
        """The measure that the goal uses."""
        return YARDSTICKS.get(self.measure) or Yardstick(self.measure, self.indicator, SURVEYS)

    @property
    def target_words(self) -> str:
        """Return "Minst 40 %", "Högst 85" or "Ja"."""
        unit = f"{NBSP}%" if self.yardstick.scale is Scale.SHARE else ""
        bound = BOUND_LABELS.get(self.bound)
        return f"{bound} {format_count(self.target)}{unit}" if bound else "Ja"


@dataclass(frozen=True, slots=True)
class Area:
    """A goal area with its prose and its goals as they came out."""

    name: str
    text: str
    goals: tuple[JudgedGoal, ...]


def build_aim(text: str, yardstick: Yardstick, bound: Bound, target: int | None) -> Aim:
    """Build a goal, validating that its target suits its measure."""
    name = "" if yardstick.origin == TYPED else yardstick.name
    if yardstick.scale is Scale.YES:
        return Aim(text, yardstick.key, name, Bound.YES, None)
    if target is None or target < 0:
        raise DomainError("social.no_target", field="target")
    if yardstick.scale is Scale.SHARE and target > 100:  # noqa: PLR2004
        raise DomainError("social.over_hundred", field="target")
    return Aim(text, yardstick.key, name, bound, target)


def build_persons_reading(goal_result: GoalResult, min_group_size: int, *, hidden: bool = False) -> Reading:
    """Build the reading for a share of persons, masking small groups (rule SMALL).

    "59 av 60" would reveal the remaining one.
    """
    part, whole = goal_result.value or 0, goal_result.whole or 0
    if whole < min_group_size:
        return TOO_FEW if whole else NO_READING
    whole_text = goal_result.words.partition(" av ")[2].rpartition(" (")[0]
    reveals = reveals_persons(part, whole, min_group_size)
    if reveals and part < min_group_size:
        return Reading(f"Färre än {min_group_size} av {whole_text}", part, whole, hidden=True)
    if reveals:
        return Reading(f"Fler än {format_count(whole - min_group_size)} av {whole_text}", part, whole, hidden=True)
    words = "Dolt, för att inte röja en liten grupp" if hidden else goal_result.words
    return Reading(words, part, whole, hidden)


def parse_entered_result(goal: Aim, min_group_size: int) -> Reading:
    """Parse a result entered by hand; percentages are computed, never entered (rule SHARE)."""
    if not goal.result or goal.yardstick.origin != TYPED:
        return NO_READING
    if goal.yardstick.scale is Scale.YES:
        return Reading(goal.result, int(goal.result == "Ja"))
    if goal.yardstick.scale is Scale.NUMBER:
        return _parse_count(goal.result)
    parsed = goals.parse_result(goal.result)
    if parsed.fault == "goal.over_whole":
        raise DomainError("social.over_whole", field="result")
    if not parsed.whole:
        raise DomainError("social.no_share", field="result")
    if goal.measure == "persons":
        return build_persons_reading(parsed, min_group_size)
    return Reading(parsed.words, parsed.value, parsed.whole)


def _parse_count(text: str) -> Reading:
    try:
        count = parsing.parse_integer(text)
    except parsing.ParseError:
        count = -1
    if count < 0 or "%" in text or "procent" in text.lower():
        raise DomainError("social.no_number", field="result")
    return Reading(format_count(count), count)


def judge_goal(goal: Aim, readings: Mapping[str, Reading], min_group_size: int) -> JudgedGoal:
    """Compare a whole, unrounded result with its goal's target. One among ``readings`` replaces a typed one."""
    reading = readings.get(goal.measure) or parse_entered_result(goal, min_group_size)
    result = GoalResult(reading.words, reading.value, reading.whole)
    is_early = reading.early and reading.value is not None
    if reading.value is None or is_early:
        is_met = None
    elif goal.bound is Bound.YES:
        is_met = bool(reading.value)
    else:
        is_met = goals.meets_target(goal.target_words, result)
    printable = replace(reading, value=None, whole=None) if reading.hidden else reading
    return JudgedGoal(
        text=goal.text,
        indicator=reading.of or goal.indicator,
        target=goal.target_words,
        measure=goal.measure,
        result=f"Hittills: {reading.words}" if is_early else goals.format_result(goal.target_words, result),
        value=printable.value,
        whole=printable.whole,
        verdict={True: GoalVerdict.REACHED, False: GoalVerdict.MISSED, None: GoalVerdict.OPEN}[is_met],
        comment=goal.comment,
    )


def describe_missing_input(goal: JudgedGoal) -> str:
    """Return what a goal still needs before the year can be final, or "" (rule GOAL)."""
    if goal.comment or goal.verdict is GoalVerdict.REACHED or goal.result == TOO_FEW.words:
        return ""
    text = goal.text.rstrip(".")
    if goal.verdict is GoalVerdict.MISSED:
        return f"Kommentera varför ”{text}” inte är uppnått."
    return f"”{text}” behöver ett resultat, eller en kommentar om varför det inte kan bedömas."


def flatten_goals(areas: Iterable[Area]) -> list[JudgedGoal]:
    """Return the goals of all areas."""
    return [goal for area in areas for goal in area.goals]


def keep_verdicts(areas: Iterable[Area], locked: Iterable[Area]) -> list[Area]:
    """Return the areas with a locked year's goals wherever the numbers are the same, however they are judged today."""
    numbers = attrgetter("text", "target", "value", "whole")
    same = {numbers(goal): goal for goal in flatten_goals(locked) if goal.value is not None}
    return [replace(area, goals=tuple(same.get(numbers(goal), goal) for goal in area.goals)) for area in areas]
