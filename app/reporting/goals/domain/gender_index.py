"""Jämställdhetsindex: how many of the association's gender measures come out even. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from app.funding.figures.domain.exhibits import Cell, Row, Table
from app.funding.figures.domain.goals import GoalResult
from app.funding.figures.domain.small_groups import HIDDEN, compute_percent, format_share
from app.kernel.core.errors import DomainError
from app.kernel.core.money import NBSP
from app.reporting.goals.domain import goals
from app.reporting.goals.domain.goals import Reading, Yardstick

MAX_SHARE, MAX_POINTS_APART = 60, 20
DIFFERENCE = "difference"
COUNT_FIELDS = ("women", "men", "women_whole", "men_whole")
SOURCES = {
    source.key: source
    for source in (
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
class GenderComparison:
    """One measure as it is printed; ``even`` is None when it cannot be judged."""

    name: str
    women: str
    men: str
    rule: str
    even: bool | None


def is_difference(source: str) -> bool:
    """Say whether a source compares two shares."""
    return source == DIFFERENCE or source.startswith(goals.SURVEY_PREFIX)


def parse_entered_pair(source: str, numbers: Mapping[str, int | None]) -> Pair | None:
    """Validate the counts entered for a source; None if it takes none or none are given."""
    if source not in SOURCES or SOURCES[source].origin != goals.TYPED:
        return None
    names = COUNT_FIELDS if is_difference(source) else COUNT_FIELDS[:2]
    counts = {name: value for name in names if (value := numbers.get(name)) is not None}
    if not counts:
        return None
    for name in names:
        if counts.get(name, -1) < 0:
            raise DomainError("social.no_counts", field=name)
        if counts[name] > counts.get(f"{name}_whole", counts[name]) >= 0:
            raise DomainError("social.over_whole", field=name)
    return Pair(counts["women"], counts["men"], counts.get("women_whole"), counts.get("men_whole"))


def compare_genders(name: str, source: str, pair: Pair | None, min_group_size: int) -> GenderComparison:
    """Judge a measure by its printed percentages: 40–60, or at most 20 apart (rule EVEN)."""
    compares_shares = is_difference(source)
    rule = f"Högst {MAX_POINTS_APART} procentenheters skillnad" if compares_shares else f"40–60{NBSP}%"
    if pair is None:
        return GenderComparison(name, "–", "–", rule, None)
    total = pair.women + pair.men
    wholes = (pair.women_whole or 0, pair.men_whole or 0) if compares_shares else (total, total)
    # Seat holders are public, and a survey's small groups are already hidden.
    min_group_size = 1 if source == "seats" or source.startswith(goals.SURVEY_PREFIX) else max(min_group_size, 1)
    if min(wholes) < min_group_size:
        placeholder = HIDDEN if max(wholes) or pair.hidden else "–"
        return GenderComparison(name, placeholder, placeholder, rule, None)
    parts = list(zip((pair.women, pair.men), wholes, strict=True))
    women, men = (compute_percent(part, whole) for part, whole in parts)
    even = abs(women - men) <= MAX_POINTS_APART if compares_shares else max(women, men) <= MAX_SHARE
    unit = "svarande" if compares_shares else "personer"
    readings = [
        goals.build_persons_reading(GoalResult(format_share(*part, unit), *part), min_group_size) for part in parts
    ]
    if pair.hidden or (not compares_shares and any(reading.hidden for reading in readings)):
        # Of seven persons only three and four are even, so the verdict would reveal both groups.
        verdict_reveals = not compares_shares and total * (100 - MAX_SHARE) < min_group_size * 100
        return GenderComparison(name, HIDDEN, HIDDEN, rule, None if verdict_reveals else even)
    return GenderComparison(name, readings[0].words, readings[1].words, rule, even)


def compute_index(measures: Sequence[GenderComparison]) -> Reading:
    """Return the share of even measures among those that can be judged."""
    judged = [measure.even for measure in measures if measure.even is not None]
    if not judged:
        return goals.NO_READING
    value = compute_percent(sum(judged), len(judged))
    return Reading(f"{value} ({sum(judged)} av {len(judged)} mått)", value)


_VERDICT_CELLS = {
    True: Cell("Jämställt", mark="done"),
    False: Cell("Inte jämställt", mark="rejected"),
    None: Cell("Räknas inte", mark="skipped"),
}


def build_gender_table(measures: Sequence[GenderComparison]) -> Table:
    """Build the table of gender measures, one row each."""
    rows = []
    for number, measure in enumerate(measures):
        cells = (Cell(measure.women), Cell(measure.men), Cell(measure.rule), _VERDICT_CELLS[measure.even])
        rows.append(Row(str(number), measure.name, cells))
    has_unjudged = any(measure.even is None for measure in measures)
    remark = "Mått som saknar uppgifter eller gäller för få räknas inte i indexet." if has_unjudged else ""
    return Table("gender", "Kvinnor och män", ("Mått", "Kvinnor", "Män", "Gräns", "Status"), tuple(rows), remark)
