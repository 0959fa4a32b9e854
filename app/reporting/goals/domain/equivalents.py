"""Helårsekvivalenter as a share of an age span's inhabitants: years, months and charts. Pure."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from app.funding.figures.domain import small_groups
from app.funding.figures.domain.exhibits import Cell, Chart, Row, RowWeight, Table, Unit, build_count_cell
from app.funding.figures.domain.measures import Gender
from app.kernel.core.money import NBSP
from app.kernel.text.swedish import format_day, join_words
from app.reporting.goals.domain.goals import NO_READING, Reading

NATION, OWN_KOMMUNER_LABEL = "Riket", "Förbundets kommuner"
DEFAULT_AGES = "20–64"
Key = tuple[str, Gender, int, int]  # region, gender, year, month
Figures = Mapping[Key, tuple[int, int]]  # helårsekvivalenter and inhabitants
_WOMEN_AND_MEN = (Gender.WOMEN, Gender.MEN)
_GENDER_LABELS = {Gender.WOMEN: "kvinnor", Gender.MEN: "män", Gender.ALL: "totalt"}
_SOURCE = "Källa: SCB."


def _build_column_headings(ages: str) -> tuple[str, ...]:
    return "Helårsekvivalenter", f"Invånare {ages} år", "Andel", "Av kvinnor", "Av män"


def extract_place_name(member: str) -> str:
    """Return "Piteå" for "Piteå kommun"; a genitive s is kept, since Vännäs has its own s."""
    return re.sub(r"\s+(?:kommun|stad)$|^region\s+", "", member.strip(), flags=re.IGNORECASE)


def filter_member_regions(regions: Iterable[str], places: Collection[str]) -> list[str]:
    """Return the regions that are members: Boden matches "Bodens kommun", Falun "Falu kommun"."""
    member_names = {place.casefold() + suffix for place in places for suffix in ("", "n")}
    return [region for region in regions if {region.casefold(), f"{region.casefold()}s"} & member_names]


def list_regions(figures: Figures) -> list[str]:
    """Return the kommuner in the order of the file, and the nation last."""
    return sorted(dict.fromkeys(key[0] for key in figures), key=NATION.__eq__)


def list_years(figures: Figures) -> list[int]:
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
        return small_groups.compute_percent(10 * self.count, self.inhabitants)

    @property
    def monthly(self) -> tuple[int, int]:
        """The monthly means of helårsekvivalenter and inhabitants."""
        return round(self.count / self.months), round(self.inhabitants / self.months)


def _find_month_figures(figures: Figures, key: Key) -> tuple[int, int] | None:
    """Return a month's figures, adding up women and men if the total is missing."""
    region, gender, year, month = key
    if key in figures or gender is not Gender.ALL:
        return figures.get(key)
    women, men = (figures.get((region, each_gender, year, month)) for each_gender in _WOMEN_AND_MEN)
    return (women[0] + men[0], women[1] + men[1]) if women and men else None


def compute_mean(
    figures: Figures, regions: Sequence[str], year: int, months: Sequence[int], gender: Gender = Gender.ALL
) -> Mean | None:
    """Add up some regions over some months; None if any figure is missing."""
    monthly_figures = [
        _find_month_figures(figures, (region, gender, year, month)) for region in regions for month in months
    ]
    available = [pair for pair in monthly_figures if pair]
    if not available or len(available) < len(monthly_figures):
        return None
    return Mean(sum(pair[0] for pair in available), sum(pair[1] for pair in available), len(months))


def list_months(figures: Figures, year: int) -> list[int]:
    """Return the months of a year that there are figures for."""
    return sorted({month for _, _, figure_year, month in figures if figure_year == year})


def _list_complete_months(figures: Figures, places: Collection[str], year: int) -> list[int]:
    """Return the months that all the kommuner have, so that one ".." does not empty the year."""
    regions, months = list_regions(figures), list_months(figures, year)
    member_regions = filter_member_regions(regions, places) or regions
    return [month for month in months if compute_mean(figures, member_regions, year, [month])] or months


def _list_comparable_months(figures: Figures, places: Collection[str], year: int) -> list[int]:
    """Return the complete months that last year has too, or else all complete months."""
    months = _list_complete_months(figures, places, year)
    previous_months = _list_complete_months(figures, places, year - 1)
    return [month for month in months if month in previous_months] or months


def format_months(year: int, months: Sequence[int]) -> str:
    """Return "januari–juni 2020"."""
    names = [format_day(date(year, month, 1), "MMMM") for month in months]
    is_consecutive = len(months) > 1 and months[-1] - months[0] == len(months) - 1
    return f"{f'{names[0]}–{names[-1]}' if is_consecutive else join_words(names)} {year}"


def _format_tenths(tenths: int) -> str:
    return f"{abs(tenths) // 10},{abs(tenths) % 10}"


def _share_cell(mean: Mean | None) -> Cell:
    if mean is None:
        return Cell("–")
    return Cell(f"{_format_tenths(mean.tenths)}{NBSP}%", mean.tenths, Unit.PER_MILLE)


def _count_cells(mean: Mean | None) -> list[Cell]:
    return [build_count_cell(count) for count in mean.monthly] if mean else [Cell("–")] * 2


def _change_cell(current: Mean | None, previous: Mean | None) -> Cell:
    if not (current and previous):
        return Cell("–")
    points = current.tenths - previous.tenths
    return Cell(f"{'+' if points > 0 else '−' if points else ''}{_format_tenths(points)}")


def _group_regions_by_label(figures: Figures, places: Collection[str]) -> dict[str, list[str]]:
    """Map row labels to regions: members, their sum, comparison regions, the nation."""
    regions = list_regions(figures)
    member_regions = filter_member_regions(regions, places)
    groups = {region: [region] for region in member_regions}
    groups |= {OWN_KOMMUNER_LABEL: member_regions} if len(member_regions) == len(places) > 1 else {}
    others = (region for region in regions if region not in {*member_regions, NATION})
    groups |= {f"{region} (till jämförelse)" if member_regions else region: [region] for region in others}
    return groups | ({NATION: [NATION]} if NATION in regions else {})


def build_exhibits(
    figures: Figures, places: Collection[str], year: int, ages: str = DEFAULT_AGES
) -> tuple[Table | Chart, ...]:
    """Build the chart and table comparing a year with the same months of the year before."""
    months = _list_complete_months(figures, places, year)
    if not months:
        return ()
    comparable_months = _list_comparable_months(figures, places, year)
    share_rows, count_rows = [], []
    for name, regions in _group_regions_by_label(figures, places).items():
        current, previous = (
            compute_mean(figures, regions, each_year, comparable_months) for each_year in (year, year - 1)
        )
        genders = [compute_mean(figures, regions, year, months, gender) for gender in _WOMEN_AND_MEN]
        share_rows.append(
            Row(name, name, (_share_cell(current), _share_cell(previous), _change_cell(current, previous)))
        )
        current = compute_mean(figures, regions, year, months)
        weight = RowWeight.SUM if name == OWN_KOMMUNER_LABEL else RowWeight.PLAIN
        count_rows.append(
            Row(name, name, (*_count_cells(current), _share_cell(current), *map(_share_cell, genders)), weight)
        )
    period_text = format_months(year, months)
    return (
        Chart(
            Table(
                "equivalents",
                f"Helårsekvivalenter som andel av invånarna {ages} år, {format_months(year, comparable_months)}",
                ("Kommun", str(year), str(year - 1), "Ändring i procentenheter"),
                tuple(share_rows),
                f"Samma månader jämförs båda åren. {_SOURCE}",
            ),
            (0, 1),
            f"Staplar för varje kommuns andel {year} och {year - 1}.",
        ),
        Table(
            "equivalents_counted",
            f"Antal, kvinnor och män, {period_text}",
            ("Kommun", *_build_column_headings(ages)),
            tuple(count_rows),
            f"Medeltal för månaderna. {_SOURCE}",
        ),
    )


def build_monthly_tables(figures: Figures, year: int, ages: str) -> list[Table]:
    """Return a table for each region with the months of a year."""
    tables = []
    for region in list_regions(figures):
        rows = []
        for month in list_months(figures, year):
            means = [compute_mean(figures, [region], year, [month], gender) for gender in (Gender.ALL, *_WOMEN_AND_MEN)]
            label = format_months(year, [month]).capitalize()
            rows.append(Row(str(month), label, (*_count_cells(means[0]), *map(_share_cell, means))))
        tables += [Table(region, region, ("Månad", *_build_column_headings(ages)), tuple(rows))] if rows else []
    return tables


def build_contents_table(figures: Figures) -> Table:
    """Build a table of the months and genders that a file has per region, for review."""
    rows = []
    for region in list_regions(figures):
        region_keys = [key for key in figures if key[0] == region]
        months = sorted({(year, month) for _, _, year, month in region_keys})
        span = (format_months(year, [month]) for year, month in (months[0], months[-1]))
        genders = {whom for _, whom, _, _ in region_keys}
        whom = join_words(label for gender, label in _GENDER_LABELS.items() if gender in genders).capitalize()
        cells = (*map(Cell, span), Cell(str(len(months)), len(months)), Cell(whom))
        rows.append(Row(region, region, cells))
    columns = ("Kommun", "Från", "Till och med", "Månader", "Kön")
    return Table("contents", "Filens innehåll", columns, tuple(rows))


def compute_trend_reading(figures: Figures, places: Collection[str], year: int) -> Reading:
    """Return a goal result on whether the members' share is lower than a year before."""
    months = _list_comparable_months(figures, places, year)
    member_regions = filter_member_regions(list_regions(figures), places)
    current, previous = (compute_mean(figures, member_regions, each_year, months) for each_year in (year, year - 1))
    if not (current and previous):
        return NO_READING
    count, inhabitants = map(small_groups.format_count, current.monthly)
    region_text = f" i {join_words(member_regions)}" if len(member_regions) < len(places) else ""
    return Reading(
        f"{count} av {inhabitants} invånare{region_text} ({_share_cell(current).text}) "
        f"{format_months(year, months)}, mot {_share_cell(previous).text} året innan",
        int(current.tenths < previous.tenths),
    )
