"""Helårsekvivalenter as a share of an age span's inhabitants: years, months and charts. Pure."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from app.funding.figures.domain import Gender, display
from app.funding.figures.domain.exhibits import (
    Cell,
    Chart,
    Row,
    RowWeight,
    Table,
    Unit,
    build_count_cell,
)
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import format_day, join_words
from app.reporting.goals.domain.goals import NOTHING, Reading

NATION, OURS = "Riket", "Förbundets kommuner"
USUAL_AGES = "20–64"
Key = tuple[str, Gender, int, int]  # region, gender, year, month
Figures = Mapping[Key, tuple[int, int]]  # helårsekvivalenter and inhabitants
_BOTH = (Gender.WOMEN, Gender.MEN)
_WHOM = {Gender.WOMEN: "kvinnor", Gender.MEN: "män", Gender.ALL: "totalt"}
_SOURCE = "Källa: SCB."


def _columns(ages: str) -> tuple[str, ...]:
    return "Helårsekvivalenter", f"Invånare {ages} år", "Andel", "Av kvinnor", "Av män"


def place_of(member: str) -> str:
    """Return "Piteå" for "Piteå kommun"; a genitive s is kept, since Vännäs has its own s."""
    return re.sub(r"\s+(?:kommun|stad)$|^region\s+", "", member.strip(), flags=re.IGNORECASE)


def among(regions: Iterable[str], places: Collection[str]) -> list[str]:
    """Return the regions that are members: Boden matches "Bodens kommun", Falun "Falu kommun"."""
    known = {one.casefold() + end for one in places for end in ("", "n")}
    return [one for one in regions if {one.casefold(), f"{one.casefold()}s"} & known]


def regions_in(figures: Figures) -> list[str]:
    """Return the kommuner in the order of the file, and the nation last."""
    return sorted(dict.fromkeys(key[0] for key in figures), key=NATION.__eq__)


def years_in(figures: Figures) -> list[int]:
    """Return the years that there are figures for."""
    return sorted({year for _, _, year, _ in figures})


@dataclass(frozen=True, slots=True)
class Mean:
    """Helårsekvivalenter and inhabitants, each added up over some months."""

    count: int
    inhabitants: int
    months: int

    @property
    def tenths(self) -> int:
        """The share in tenths of a per cent."""
        return display.compute_percent(10 * self.count, self.inhabitants)

    @property
    def monthly(self) -> tuple[int, int]:
        """The monthly means of helårsekvivalenter and inhabitants."""
        return round(self.count / self.months), round(self.inhabitants / self.months)


def _month(figures: Figures, key: Key) -> tuple[int, int] | None:
    """Return a month's figures, adding up women and men if the total is missing."""
    region, gender, year, month = key
    if key in figures or gender is not Gender.ALL:
        return figures.get(key)
    women, men = (figures.get((region, one, year, month)) for one in _BOTH)
    return (women[0] + men[0], women[1] + men[1]) if women and men else None


def mean(
    figures: Figures,
    regions: Sequence[str],
    year: int,
    months: Sequence[int],
    gender: Gender = Gender.ALL,
) -> Mean | None:
    """Add up some regions over some months; None if any figure is missing."""
    asked = [_month(figures, (one, gender, year, month)) for one in regions for month in months]
    found = [one for one in asked if one]
    if not found or len(found) < len(asked):
        return None
    return Mean(sum(one[0] for one in found), sum(one[1] for one in found), len(months))


def months_of(figures: Figures, year: int) -> list[int]:
    """Return the months of a year that there are figures for."""
    return sorted({month for _, _, when, month in figures if when == year})


def _whole_months(figures: Figures, places: Collection[str], year: int) -> list[int]:
    """Return the months that all the kommuner have, so that one ".." does not empty the year."""
    regions, months = regions_in(figures), months_of(figures, year)
    ours = among(regions, places) or regions
    return [one for one in months if mean(figures, ours, year, [one])] or months


def _comparable_months(figures: Figures, places: Collection[str], year: int) -> list[int]:
    """Return the complete months that last year has too, or else all complete months."""
    months, earlier = _whole_months(figures, places, year), _whole_months(figures, places, year - 1)
    return [month for month in months if month in earlier] or months


def months_words(year: int, months: Sequence[int]) -> str:
    """Return "januari–juni 2020"."""
    names = [format_day(date(year, one, 1), "MMMM") for one in months]
    unbroken = len(months) > 1 and months[-1] - months[0] == len(months) - 1
    return f"{f'{names[0]}–{names[-1]}' if unbroken else join_words(names)} {year}"


def _tenths(value: int) -> str:
    return f"{abs(value) // 10},{abs(value) % 10}"


def _share(found: Mean | None) -> Cell:
    if found is None:
        return Cell("–")
    return Cell(f"{_tenths(found.tenths)}{NBSP}%", found.tenths, Unit.PER_MILLE)


def _counts(found: Mean | None) -> list[Cell]:
    return [build_count_cell(one) for one in found.monthly] if found else [Cell("–")] * 2


def _change(now: Mean | None, before: Mean | None) -> Cell:
    if not (now and before):
        return Cell("–")
    points = now.tenths - before.tenths
    return Cell(f"{'+' if points > 0 else '−' if points else ''}{_tenths(points)}")


def _groups(figures: Figures, places: Collection[str]) -> dict[str, list[str]]:
    regions = regions_in(figures)
    ours = among(regions, places)
    found = {one: [one] for one in ours}
    found |= {OURS: ours} if len(ours) == len(places) > 1 else {}
    others = (one for one in regions if one not in {*ours, NATION})
    found |= {f"{one} (till jämförelse)" if ours else one: [one] for one in others}
    return found | ({NATION: [NATION]} if NATION in regions else {})


def exhibits(
    figures: Figures, places: Collection[str], year: int, ages: str = USUAL_AGES
) -> tuple[Table | Chart, ...]:
    """Build the chart and table comparing a year with the same months of the year before."""
    months = _whole_months(figures, places, year)
    if not months:
        return ()
    compared = _comparable_months(figures, places, year)
    shares, counts = [], []
    for name, regions in _groups(figures, places).items():
        now, before = (mean(figures, regions, one, compared) for one in (year, year - 1))
        genders = [mean(figures, regions, year, months, one) for one in _BOTH]
        shares.append(Row(name, name, (_share(now), _share(before), _change(now, before))))
        now = mean(figures, regions, year, months)
        weight = RowWeight.SUM if name == OURS else RowWeight.PLAIN
        counts.append(Row(name, name, (*_counts(now), _share(now), *map(_share, genders)), weight))
    when = months_words(year, months)
    return (
        Chart(
            Table(
                "equivalents",
                f"Helårsekvivalenter som andel av invånarna {ages} år, "
                f"{months_words(year, compared)}",
                ("Kommun", str(year), str(year - 1), "Ändring i procentenheter"),
                tuple(shares),
                f"Samma månader jämförs båda åren. {_SOURCE}",
            ),
            (0, 1),
            f"Staplar för varje kommuns andel {year} och {year - 1}.",
        ),
        Table(
            "equivalents_counted",
            f"Antal, kvinnor och män, {when}",
            ("Kommun", *_columns(ages)),
            tuple(counts),
            f"Medeltal för månaderna. {_SOURCE}",
        ),
    )


def by_month(figures: Figures, year: int, ages: str) -> list[Table]:
    """Return a table for each region with the months of a year."""
    tables = []
    for region in regions_in(figures):
        rows = []
        for month in months_of(figures, year):
            found = [mean(figures, [region], year, [month], one) for one in (Gender.ALL, *_BOTH)]
            label = months_words(year, [month]).capitalize()
            rows.append(Row(str(month), label, (*_counts(found[0]), *map(_share, found))))
        tables += [Table(region, region, ("Månad", *_columns(ages)), tuple(rows))] if rows else []
    return tables


def contents(figures: Figures) -> Table:
    """Build a table of the months and genders that a file has per region, for review."""
    rows = []
    for region in regions_in(figures):
        own = [key for key in figures if key[0] == region]
        months = sorted({(year, month) for _, _, year, month in own})
        span = (months_words(year, [month]) for year, month in (months[0], months[-1]))
        parted = {whom for _, whom, _, _ in own}
        whom = join_words(word for one, word in _WHOM.items() if one in parted).capitalize()
        cells = (*map(Cell, span), Cell(str(len(months)), len(months)), Cell(whom))
        rows.append(Row(region, region, cells))
    columns = ("Kommun", "Från", "Till och med", "Månader", "Kön")
    return Table("contents", "Filens innehåll", columns, tuple(rows))


def reading(figures: Figures, places: Collection[str], year: int) -> Reading:
    """Return a goal result on whether the members' share is lower than a year before."""
    months, ours = _comparable_months(figures, places, year), among(regions_in(figures), places)
    now, before = (mean(figures, ours, one, months) for one in (year, year - 1))
    if not (now and before):
        return NOTHING
    count, inhabitants = map(display.format_count, now.monthly)
    where = f" i {join_words(ours)}" if len(ours) < len(places) else ""
    return Reading(
        f"{count} av {inhabitants} invånare{where} ({_share(now).text}) "
        f"{months_words(year, months)}, mot {_share(before).text} året innan",
        int(now.tenths < before.tenths),
    )
