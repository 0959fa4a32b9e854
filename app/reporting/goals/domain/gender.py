"""Jämställdhetsindex: how many of the association's gender measures come out even. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from app.funding.figures.domain.display import HIDDEN, compute_percent, format_share
from app.funding.figures.domain.exhibits import Cell, Row, Table
from app.funding.figures.domain.goals import GoalResult
from app.kernel.core.errors import DomainError
from app.kernel.core.money import NBSP
from app.reporting.goals.domain import goals
from app.reporting.goals.domain.goals import Reading, Yardstick

MOST_SHARE, MOST_POINTS = 60, 20
DIFFERENCE = "difference"
NUMBERS = ("women", "men", "women_whole", "men_whole")
SOURCES = {
    one.key: one
    for one in (
        Yardstick("participants", "Fördelningen bland deltagarna", goals.REPORTS),
        Yardstick("work", "Fördelningen bland dem som gick till arbete", goals.REPORTS),
        Yardstick("studies", "Fördelningen bland dem som gick till studier", goals.REPORTS),
        Yardstick("seats", "Fördelningen i styrelse, styrgrupp eller personal", goals.TYPED),
        Yardstick("persons", "Fördelningen bland deltagare, där små grupper döljs", goals.TYPED),
        Yardstick(DIFFERENCE, "Skillnaden mellan kvinnors och mäns svar", goals.TYPED),
    )
}


@dataclass(frozen=True, slots=True)
class Pair:
    """Counts of women and men. With wholes, two shares are compared; else a group's split."""

    women: int
    men: int
    women_whole: int | None = None
    men_whole: int | None = None
    hidden: bool = False


@dataclass(frozen=True, slots=True)
class Compared:
    """One measure as it is printed; ``even`` is None when it cannot be judged."""

    name: str
    women: str
    men: str
    rule: str
    even: bool | None


def is_difference(source: str) -> bool:
    """Say whether a source compares two shares."""
    return source == DIFFERENCE or source.startswith(goals.ASKED)


def typed(source: str, numbers: Mapping[str, int | None]) -> Pair | None:
    """Validate the counts entered for a source; None if it takes none or none are given."""
    if source not in SOURCES or SOURCES[source].origin != goals.TYPED:
        return None
    names = NUMBERS if is_difference(source) else NUMBERS[:2]
    given = {name: value for name in names if (value := numbers.get(name)) is not None}
    if not given:
        return None
    for name in names:
        if given.get(name, -1) < 0:
            raise DomainError("social.no_counts", field=name)
        if given[name] > given.get(f"{name}_whole", given[name]) >= 0:
            raise DomainError("social.over_whole", field=name)
    return Pair(given["women"], given["men"], given.get("women_whole"), given.get("men_whole"))


def compared(name: str, source: str, pair: Pair | None, least: int) -> Compared:
    """Judge a measure by its printed percentages: 40–60, or at most 20 apart (rule EVEN)."""
    apart = is_difference(source)
    rule = f"Högst {MOST_POINTS} procentenheters skillnad" if apart else f"40–60{NBSP}%"
    if pair is None:
        return Compared(name, "–", "–", rule, None)
    both = pair.women + pair.men
    wholes = (pair.women_whole or 0, pair.men_whole or 0) if apart else (both, both)
    # Seat holders are public, and a survey's small groups are already hidden.
    least = 1 if source == "seats" or source.startswith(goals.ASKED) else max(least, 1)
    if min(wholes) < least:
        said = HIDDEN if max(wholes) or pair.hidden else "–"
        return Compared(name, said, said, rule, None)
    parts = list(zip((pair.women, pair.men), wholes, strict=True))
    women, men = (compute_percent(part, whole) for part, whole in parts)
    even = abs(women - men) <= MOST_POINTS if apart else max(women, men) <= MOST_SHARE
    of = "svarande" if apart else "personer"
    read = [goals.of_persons(GoalResult(format_share(*one, of), *one), least) for one in parts]
    if pair.hidden or (not apart and any(one.hidden for one in read)):
        # Of seven persons only three and four are even, so the verdict would reveal both groups.
        telling = not apart and both * (100 - MOST_SHARE) < least * 100
        return Compared(name, HIDDEN, HIDDEN, rule, None if telling else even)
    return Compared(name, read[0].words, read[1].words, rule, even)


def index(measures: Sequence[Compared]) -> Reading:
    """Return the share of even measures among those that can be judged."""
    judged = [one.even for one in measures if one.even is not None]
    if not judged:
        return goals.NOTHING
    value = compute_percent(sum(judged), len(judged))
    return Reading(f"{value} ({sum(judged)} av {len(judged)} mått)", value)


_STATES = {
    True: Cell("Jämställt", mark="done"),
    False: Cell("Inte jämställt", mark="rejected"),
    None: Cell("Räknas inte", mark="skipped"),
}


def table(measures: Sequence[Compared]) -> Table:
    """Build the table of gender measures, one row each."""
    rows = (
        Row(str(n), one.name, (Cell(one.women), Cell(one.men), Cell(one.rule), _STATES[one.even]))
        for n, one in enumerate(measures)
    )
    left_out = any(one.even is None for one in measures)
    return Table(
        "gender",
        "Kvinnor och män",
        ("Mått", "Kvinnor", "Män", "Gräns", "Status"),
        tuple(rows),
        "Mått som saknar uppgifter eller gäller för få räknas inte i indexet." if left_out else "",
    )
