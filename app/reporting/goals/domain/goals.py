"""What a goal of the association is measured by, and whether it is reached. Pure."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum

from app.funding.figures.domain import goals
from app.funding.figures.domain.display import format_count, reveals_persons
from app.funding.figures.domain.goals import GoalResult, GoalVerdict, JudgedGoal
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


BOUND_WORDS = {Bound.AT_LEAST: "Minst", Bound.AT_MOST: "Högst"}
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
    one.key: one
    for one in (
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
ASKED = "asked:"  # before the key of a survey's question


@dataclass(frozen=True, slots=True)
class Reading:
    """A result: ``words`` may be shown to anybody, the numbers only unless ``hidden``.

    Without a value it cannot be judged; ``early`` while the figures cover a part of the year.
    """

    words: str
    value: int | None = None
    whole: int | None = None
    hidden: bool = False
    early: bool = False
    of: str = ""  # the question in the words of the year, which may be others than the goal's


NOTHING = Reading("Uppgift saknas")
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
        bound = BOUND_WORDS.get(self.bound)
        return f"{bound} {format_count(self.target)}{unit}" if bound else "Ja"


@dataclass(frozen=True, slots=True)
class Area:
    """A goal area with its prose and its goals as they came out."""

    name: str
    text: str
    goals: tuple[JudgedGoal, ...]


def aim(text: str, by: Yardstick, bound: Bound, target: int | None) -> Aim:
    """Build a goal, validating that its target suits its measure."""
    name = "" if by.origin == TYPED else by.name
    if by.scale is Scale.YES:
        return Aim(text, by.key, name, Bound.YES, None)
    if target is None or target < 0:
        raise DomainError("social.no_target", field="target")
    if by.scale is Scale.SHARE and target > 100:  # noqa: PLR2004
        raise DomainError("social.over_hundred", field="target")
    return Aim(text, by.key, name, bound, target)


def of_persons(found: GoalResult, least: int, *, hidden: bool = False) -> Reading:
    """Build the reading for a share of persons, masking small groups (rule SMALL).

    "59 av 60" would reveal the remaining one.
    """
    part, whole = found.value or 0, found.whole or 0
    if whole < least:
        return TOO_FEW if whole else NOTHING
    of_whom = found.words.partition(" av ")[2].rpartition(" (")[0]
    reveals = reveals_persons(part, whole, least)
    if reveals and part < least:
        return Reading(f"Färre än {least} av {of_whom}", part, whole, hidden=True)
    if reveals:
        return Reading(
            f"Fler än {format_count(whole - least)} av {of_whom}", part, whole, hidden=True
        )
    words = "Dolt, för att inte röja en liten grupp" if hidden else found.words
    return Reading(words, part, whole, hidden)


def typed(goal: Aim, least: int) -> Reading:
    """Parse a result entered by hand; percentages are computed, never entered (rule SHARE)."""
    if not goal.result:
        return NOTHING
    if goal.yardstick.scale is Scale.YES:
        return Reading(goal.result, int(goal.result == "Ja"))
    if goal.yardstick.scale is Scale.NUMBER:
        return _counted(goal.result)
    found = goals.parse_result(goal.result)
    if found.fault == "goal.over_whole":
        raise DomainError("social.over_whole", field="result")
    if not found.whole:
        raise DomainError("social.no_share", field="result")
    if goal.measure == "persons":
        return of_persons(found, least)
    return Reading(found.words, found.value, found.whole)


def _counted(text: str) -> Reading:
    try:
        value = parsing.parse_integer(text)
    except parsing.ParseError:
        value = -1
    if value < 0 or "%" in text or "procent" in text.lower():
        raise DomainError("social.no_number", field="result")
    return Reading(format_count(value), value)


def outcome(goal: Aim, readings: Mapping[str, Reading], least: int) -> JudgedGoal:
    """Compare a goal's result with its target, as both are printed."""
    by_hand = goal.yardstick.origin == TYPED
    found = typed(goal, least) if by_hand else readings.get(goal.measure, NOTHING)
    early = found.early and found.value is not None
    if found.value is None or early:
        met = None
    elif goal.bound is Bound.YES:
        met = bool(found.value)
    else:
        met = goals.meets_target(goal.target_words, GoalResult("", found.value, found.whole))
    shown = replace(found, value=None, whole=None) if found.hidden else found
    return JudgedGoal(
        text=goal.text,
        indicator=found.of or goal.indicator,
        target=goal.target_words,
        measure=goal.measure,
        result=f"Hittills: {found.words}" if early else found.words,
        value=shown.value,
        whole=shown.whole,
        verdict={True: GoalVerdict.REACHED, False: GoalVerdict.MISSED, None: GoalVerdict.OPEN}[met],
        comment=goal.comment,
    )


def lack(goal: JudgedGoal) -> str:
    """Return what a goal still needs before the year can be final, or "" (rule GOAL)."""
    if goal.comment or goal.verdict is GoalVerdict.REACHED or goal.result == TOO_FEW.words:
        return ""
    text = goal.text.rstrip(".")
    if goal.verdict is GoalVerdict.MISSED:
        return f"Kommentera varför ”{text}” inte är uppnått."
    return f"”{text}” behöver ett resultat, eller en kommentar om varför det inte kan bedömas."


def goals_in(areas: Iterable[Area]) -> list[JudgedGoal]:
    """Return the goals of all areas."""
    return [goal for area in areas for goal in area.goals]
