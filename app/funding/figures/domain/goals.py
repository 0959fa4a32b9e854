"""Goals with their results, and whether a result meets its target. Pure."""

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from app.funding.figures import domain
from app.funding.figures.domain import BreakdownChoice, Common, FigureCount, Measure
from app.funding.figures.domain.showing import number, percent, share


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
VERDICT_MARKS = {
    GoalVerdict.REACHED: "done",
    GoalVerdict.MISSED: "rejected",
    GoalVerdict.OPEN: "coming",
}
COMPUTED = {
    "work": "Arbete eller studier, andel av de avslutade",
    "lasting": "Varaktig insats, arbete eller studier, andel av de avslutade",
    "participants": "Antal deltagare sedan starten, även de som bara räknas som antal",
}
_CLASSES = {
    "work": domain.WORK_OR_STUDIES,
    "lasting": domain.WORK_OR_STUDIES | {Common.OTHER_LASTING},
}


@dataclass(frozen=True, slots=True)
class JudgedGoal:
    """A goal as it was reported; ``value`` and ``whole`` where the result is a number."""

    text: str
    indicator: str
    target: str
    measure: str  # one of COMPUTED, or nothing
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


def computed(
    measure: str, counts: Collection[FigureCount], choices: Iterable[BreakdownChoice]
) -> GoalResult:
    """Compute a goal's result from the participant figures."""
    if measure not in _CLASSES:
        value = domain.total(counts, Measure.CARRIED, Measure.NEW, Measure.VOLUME)
        return GoalResult(f"{number(value)} deltagare", value)
    part = domain.total(counts, Measure.ENDED, among=domain.keys_of(choices, _CLASSES[measure]))
    whole = domain.total(counts, Measure.ENDED)
    return GoalResult(share(part, whole, "avslutade"), part, whole)


_NUMBER = r"(\d{1,3}(?:\s\d{3}){1,2}|\d{1,9})"
_SHARE = re.compile(rf"{_NUMBER}\s*(?:st\.?\s)?(?:av|utav|/)\s*{_NUMBER}\b(.*)", re.IGNORECASE)
_PER_CENT = re.compile(r"[(=,]?\s*(\d+)(?:[.,]\d+)?\s*(?:%|procent\b)\)?", re.IGNORECASE)
_TARGET = re.compile(
    rf"(minst|högst|max)?\s*{_NUMBER}\s*(?:(%|procent\b)\D*|deltagare|personer|st)?\.?"
)


def _whole(digits: str) -> int:
    return int("".join(digits.split()))


def _agrees(said: Sequence[str], part: int, whole: int) -> bool:
    """Return whether a typed percentage equals the share, rounded or truncated."""
    return whole > 0 and list(map(int, said)) in ([percent(part, whole)], [100 * part // whole])


def suggested(indicator: str) -> str:
    """Return the measure that an indicator plainly names, for the owner to keep or change."""
    words = indicator.lower().strip(" .")
    if re.search(r"^andel\b.*arbete (eller|och) studier( vid avslut)?$", words) and not re.search(
        "kvinn|män|närm|redo", words
    ):
        return "work"
    return "participants" if words == "antal deltagare" else ""


def typed(text: str) -> GoalResult:
    """Parse "28 av 92 svarande", "5" or text; percentages are computed (rule SHARE)."""
    found = _SHARE.fullmatch(_PER_CENT.sub("", text, count=1).strip(" ,()"))
    said = _PER_CENT.findall(text)
    if said and not (found and _agrees(said, _whole(found[1]), _whole(found[2]))):
        return GoalResult(text, fault="goal.per_cent")
    if found is None:
        return GoalResult(text, _whole(text) if re.fullmatch(_NUMBER, text) else None)
    part, whole, of = _whole(found[1]), _whole(found[2]), found[3].strip(" .,")
    if part > whole:
        return GoalResult(text, fault="goal.over_whole")
    if not of:
        return GoalResult(text, fault="goal.no_whole")
    # With further numbers in it, nobody could tell which of them the per cent is of.
    return (
        GoalResult(text)
        if re.search(r"\d", of)
        else GoalResult(share(part, whole, of), part, whole)
    )


def reaches(target: str, result: GoalResult) -> bool | None:
    """Return whether a result meets "40 %" or "högst 85"; None if a person must judge."""
    found = _TARGET.fullmatch(target.strip().lower())
    if found is None or result.value is None or result.whole == 0:
        return None
    if bool(found[3]) is (result.whole is None):
        return None
    value = percent(result.value, result.whole) if result.whole else result.value
    limit = _whole(found[2])
    return value <= limit if found[1] in {"högst", "max"} else value >= limit


def recounted(
    goal: JudgedGoal, counts: Collection[FigureCount], choices: Iterable[BreakdownChoice]
) -> JudgedGoal:
    """Recompute a goal from the current figures; a report may have been corrected."""
    now = computed(goal.measure, counts, choices)
    if not goal.measure or (now.value, now.whole) == (goal.value, goal.whole):
        return goal
    met, verdict = reaches(goal.target, now), goal.verdict
    crossed = met is not None and met is not reaches(
        goal.target, GoalResult("", goal.value, goal.whole)
    )
    if crossed and verdict is not GoalVerdict.OPEN:
        verdict = GoalVerdict.REACHED if met else GoalVerdict.MISSED
    comment = f"Omräknat efter en rättelse. Rapporten angav {goal.result}.\n{goal.comment}".strip()
    return replace(
        goal, result=now.words, value=now.value, whole=now.whole, verdict=verdict, comment=comment
    )


def summary(goals: Sequence[JudgedGoal]) -> str:
    """Format "3 av 5 uppnådda"; empty without goals."""
    reached = sum(one.verdict is GoalVerdict.REACHED for one in goals)
    early = sum(one.verdict is GoalVerdict.OPEN for one in goals)
    words = f"{reached} av {len(goals)} uppnådda" if goals else ""
    return f"{words}, {early} återstår att bedöma" if early else words
