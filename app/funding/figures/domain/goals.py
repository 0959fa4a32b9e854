"""Goals with their results, and whether a result meets its target. Pure."""

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum
from fractions import Fraction

from app.funding.figures.domain import measures
from app.funding.figures.domain.measures import BreakdownChoice, Common, FigureCount, Measure
from app.funding.figures.domain.small_groups import compute_percent, format_count, format_share
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import format_day


class GoalVerdict(StrEnum):
    """Whether a goal is reached."""

    REACHED = "reached"
    MISSED = "missed"
    OPEN = "open"


VERDICT_WORDS = {
    GoalVerdict.REACHED: "Uppnått",
    GoalVerdict.MISSED: "Inte uppnått",
    GoalVerdict.OPEN: "För tidigt att säga",
}
VERDICT_MARKS = {GoalVerdict.REACHED: "done", GoalVerdict.MISSED: "rejected", GoalVerdict.OPEN: "coming"}
COMPUTED = {
    "work": "Arbete eller studier, andel av de avslutade",
    "lasting": "Varaktig insats, arbete eller studier, andel av de avslutade",
    "participants": "Antal deltagare sedan starten, även de som bara räknas som antal",
}
# A typed result that its writer has said is not about persons, so rule SMALL does not apply.
THINGS = "things"
_CLASSES = {"work": measures.WORK_OR_STUDIES, "lasting": measures.WORK_OR_STUDIES | {Common.OTHER_LASTING}}


@dataclass(frozen=True, slots=True)
class JudgedGoal:
    """A goal as it was reported; ``value`` and ``whole`` where the result is a number."""

    text: str
    indicator: str
    target: str
    measure: str  # one of COMPUTED, THINGS, or nothing for a typed result that may be about persons
    result: str
    value: int | None
    whole: int | None
    verdict: GoalVerdict | None
    comment: str


@dataclass(frozen=True, slots=True)
class GoalResult:
    """A result in words and numbers; ``fault`` is the code of what is wrong with it."""

    words: str
    value: int | None = None
    whole: int | None = None
    fault: str = ""


def compute_result(measure: str, counts: Collection[FigureCount], choices: Iterable[BreakdownChoice]) -> GoalResult:
    """Compute a goal's result from the participant figures."""
    if measure not in _CLASSES:
        value = measures.sum_figures(counts, Measure.CARRIED, Measure.NEW, Measure.VOLUME)
        return GoalResult(f"{format_count(value)} deltagare", value)
    part = measures.sum_figures(
        counts, Measure.ENDED, breakdowns=measures.get_keys_in_classes(choices, _CLASSES[measure])
    )
    whole = measures.sum_figures(counts, Measure.ENDED)
    return GoalResult(format_share(part, whole, "avslutade"), part, whole)


_NUMBER = r"(\d{1,3}(?:\s\d{3}){1,2}|\d{1,9})"
_SHARE = re.compile(rf"{_NUMBER}\s*(?:st\.?\s)?(?:av|utav|/)\s*{_NUMBER}\b(.*)", re.IGNORECASE)
_PER_CENT = re.compile(r"[(=,]?\s*(\d+)(?:[.,]\d+)?\s*(?:%|procent\b)\)?", re.IGNORECASE)
_TARGET = re.compile(rf"(minst|högst|max)?\s*{_NUMBER}\s*(?:(%|procent\b)\D*|deltagare|personer|st)?\.?")


def _parse_int(digits: str) -> int:
    return int("".join(digits.split()))


def _percent_matches_share(typed_percents: Sequence[str], part: int, whole: int) -> bool:
    """Return whether a typed percentage equals the share, rounded or truncated."""
    return whole > 0 and list(map(int, typed_percents)) in ([compute_percent(part, whole)], [100 * part // whole])


def suggest_measure(indicator: str) -> str:
    """Return the measure that an indicator plainly names, for the owner to keep or change."""
    normalised = indicator.lower().strip(" .")
    if re.search(r"^andel\b.*arbete (eller|och) studier( vid avslut)?$", normalised) and not re.search(
        "kvinn|män|närm|redo", normalised
    ):
        return "work"
    return "participants" if normalised == "antal deltagare" else ""


def parse_result(text: str) -> GoalResult:
    """Parse "28 av 92 svarande", "5" or text; percentages are computed (rule SHARE)."""
    share_match = _SHARE.fullmatch(_PER_CENT.sub("", text, count=1).strip(" ,()"))
    typed_percents = _PER_CENT.findall(text)
    if typed_percents and not (
        share_match and _percent_matches_share(typed_percents, _parse_int(share_match[1]), _parse_int(share_match[2]))
    ):
        return GoalResult(text, fault="goal.per_cent")
    if share_match is None:
        return GoalResult(text, _parse_int(text) if re.fullmatch(_NUMBER, text) else None)
    part, whole, unit_text = (_parse_int(share_match[1]), _parse_int(share_match[2]), share_match[3].strip(" .,"))
    if part > whole:
        return GoalResult(text, fault="goal.over_whole")
    if not unit_text:
        return GoalResult(text, fault="goal.no_whole")
    # With further numbers in it, nobody could tell which of them the per cent is of.
    return (
        GoalResult(text)
        if re.search(r"\d", unit_text)
        else GoalResult(format_share(part, whole, unit_text), part, whole)
    )


def meets_target(target: str, result: GoalResult) -> bool | None:
    """Return whether a result meets "40 %" or "högst 85", unrounded; None if a person must judge."""
    target_match = _TARGET.fullmatch(target.strip().lower())
    if target_match is None or result.value is None or result.whole == 0:
        return None
    if bool(target_match[3]) is (result.whole is None):
        return None
    value = Fraction(100 * result.value, result.whole) if result.whole else result.value
    limit = _parse_int(target_match[2])
    return value <= limit if target_match[1] in {"högst", "max"} else value >= limit


def format_result(target: str, result: GoalResult) -> str:
    """Return a result's words, with decimals where the whole percentage would seem to meet a target that it misses."""
    if not (result.value and result.whole) or meets_target(target, result) is not False:
        return result.words
    percent, exact = compute_percent(result.value, result.whole), 100 * result.value / result.whole
    if not meets_target(target, GoalResult("", percent, 100)):
        return result.words
    decimals = next(count for count in range(1, 12) if round(exact, count) != percent)
    return result.words.replace(f"({percent}{NBSP}%)", f"({exact:.{decimals}f}{NBSP}%)".replace(".", ","))


def recompute_goal(goal: JudgedGoal, counts: Collection[FigureCount], choices: Iterable[BreakdownChoice]) -> JudgedGoal:
    """Recompute a goal from corrected figures, updating its verdict and comment."""
    current = compute_result(goal.measure, counts, choices)
    if goal.measure not in COMPUTED or (current.value, current.whole) == (goal.value, goal.whole):
        return goal
    met, verdict = meets_target(goal.target, current), goal.verdict
    crossed = met is not None and met is not meets_target(goal.target, GoalResult("", goal.value, goal.whole))
    if crossed and verdict is not GoalVerdict.OPEN:
        verdict = GoalVerdict.REACHED if met else GoalVerdict.MISSED
    comment = f"Omräknat efter en rättelse. Rapporten angav {goal.result}.\n{goal.comment}".strip()
    words = format_result(goal.target, current)
    return replace(goal, result=words, value=current.value, whole=current.whole, verdict=verdict, comment=comment)


def describe_counted_time(goals: Sequence[JudgedGoal], year: int, *, starts_on: date, reported_from: date) -> str:
    """Say from when the results are counted, since they stand beside a year's figures.

    A typed result is asked for since the start. A computed one knows only the reports in Klubba.
    """
    first_days = {reported_from if goal.measure in COMPUTED else starts_on for goal in goals}
    earliest = min(first_days)
    contrast = f", inte bara för {year}" if earliest.year < year else ""
    sentence = f"Resultaten är räknade från {format_day(earliest)}{contrast}."
    if len(first_days) > 1:
        sentence += f" De som bygger på deltagartabellen är räknade från {format_day(reported_from)}."
    return sentence


def describe_goals_reached(goals: Sequence[JudgedGoal]) -> str:
    """Format "3 av 5 uppnådda"; empty without goals."""
    reached = sum(goal.verdict is GoalVerdict.REACHED for goal in goals)
    undecided = sum(goal.verdict is GoalVerdict.OPEN for goal in goals)
    text = f"{reached} av {len(goals)} uppnådda" if goals else ""
    return f"{text}, {undecided} återstår att bedöma" if undecided else text
