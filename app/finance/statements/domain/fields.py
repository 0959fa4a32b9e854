"""The fields that prose may hold. They are read from the tables, so the two agree. Pure."""

from collections.abc import Iterable, Iterator, Mapping

from app.finance.books.domain.outcome import rounded
from app.finance.statements.domain.checks import LAST_YEAR, Cells
from app.finance.statements.domain.initiatives import Participation
from app.finance.statements.domain.operations import DEVIATION
from app.funding.figures.domain.display import compute_percent, format_count, format_share
from app.funding.figures.domain.exhibits import Table
from app.funding.figures.domain.goals import describe_goals_reached
from app.funding.figures.domain.prose import ProseField
from app.kernel.core.money import NBSP

# Name, cell and description; each has a twin for last year. Costs are shown as positive.
_BOOKED = (
    ("intakter", "income_statement.income", "Verksamhetens intäkter"),
    ("kostnader", "-income_statement.cost", "Verksamhetens kostnader"),
    ("resultat", "income_statement.result", "Resultatet"),
    ("medlemsbidrag", "operating.fees", "Medlemmarnas bidrag"),
    ("nettokostnad", "-operating.net_cost", "Kostnaderna minus andra intäkter än bidragen"),
    ("kostnader.insatser", "-operating.initiatives", "Kostnaderna för insatser"),
    ("kostnader.administration", "-operating.administration", "Administration och övrigt"),
    ("eget_kapital", "balance_sheet.equity", "Eget kapital"),
    ("likvida_medel", "balance_sheet.cash", "Kassa och bank"),
)
_EXPECTED = (
    ("intakter", "income", 1, "intäkter"),
    ("kostnader", "cost", -1, "kostnader"),
    ("resultat", "result", 1, "resultat"),
    ("medlemsbidrag", "fees", 1, "bidrag från medlemmarna"),
    ("insatser", "initiatives", -1, "kostnader för insatser"),
    ("administration", "administration", -1, "administration och övrigt"),
)
_COUNTED = (
    ("deltagare", "participants", "Antal deltagare"),
    ("deltagare.kvinnor", "women", "Antal kvinnor bland deltagarna"),
    ("deltagare.man", "men", "Antal män bland deltagarna"),
    ("deltagare.avslutade", "ended", "Antal deltagare som har avslutats"),
    ("deltagare.pagaende", "ongoing", "Antal deltagare som är kvar"),
    ("deltagare.arbete_studier", "to_work", "Antal som gick till arbete eller studier"),
    ("deltagare.bara_antal", "volume", "Deltagare som bara räknas som antal"),
)
_SHARES = (
    ("andel.kvinnor", "women", "participants", "deltagare", "Andelen kvinnor"),
    ("andel.man", "men", "participants", "deltagare", "Andelen män"),
    ("andel.arbete_studier", "to_work", "ended", "avslutade", "Andelen till arbete eller studier"),
)


def _ore(cells: Cells, name: str, place: int | None) -> int | None:
    spot = None if place is None else cells.at(name, place)
    return None if spot is None or spot.value is None else spot.sign * spot.value


def _money(ore: int | None) -> str | None:
    return None if ore is None else rounded(ore)


def _share(part: int | None, whole: int | None, of: str = "") -> str | None:
    if part is None or not whole:
        return None
    return f"{format_count(compute_percent(part, whole))}{NBSP}% {of}".strip()


def of_books(tables: Iterable[Table]) -> Iterator[ProseField]:
    """Yield the prose fields for the booked amounts of the year and the year before."""
    cells = Cells(tables)
    for name, cell, words in _BOOKED:
        yield ProseField(name, words, _money(_ore(cells, cell, 0)))
        yield ProseField(
            f"{name}.i_fjol", f"{words} året innan", _money(_ore(cells, cell, LAST_YEAR))
        )
    equity, assets, initiatives, cost = (
        _ore(cells, name, 0)
        for name in (
            "balance_sheet.equity",
            "balance_sheet.assets",
            "-operating.initiatives",
            "-income_statement.cost",
        )
    )
    yield ProseField("soliditet", "Eget kapital i procent av tillgångarna", _share(equity, assets))
    part = _share(initiatives, cost, "av verksamhetens kostnader")
    yield ProseField("andel.insatser", "Insatsernas andel av kostnaderna", part)
    rows = cells.tables["costs"].rows if "costs" in cells.tables else ()
    paid = sum(row.key not in {"unnamed", "total"} and bool(row.cells[0].value) for row in rows)
    words = "Antal insatser med utfall i tabellen Kostnad per insats"
    yield ProseField("insatser.med_kostnad", words, format_count(paid) if paid else None)


def expected(word: str, ore: Mapping[str, int]) -> Iterator[ProseField]:
    """Yield the fields of a budget or a forecast, from its rows in the driftredovisning."""
    for name, row, sign, words in _EXPECTED:
        value = _money(sign * ore[row]) if ore else None
        yield ProseField(f"{word.lower()}.{name}", f"{word}: {words}", value)


def of_reports(found: Participation | None) -> Iterator[ProseField]:
    """Yield the participant fields; a hidden small group has no value (rule SMALL)."""
    whole = found.results.whole if found and found.results.lines else {}
    for name, key, words in _COUNTED:
        value = whole.get(key)
        yield ProseField(name, words, None if value is None else format_count(value))
    for name, key, among, of, words in _SHARES:
        part, every = whole.get(key), whole.get(among)
        yield ProseField(
            name, words, format_share(part, every, of) if part is not None and every else None
        )
    initiatives = found.initiatives if found else ()
    count = format_count(len(initiatives) + len(found.outside)) if found else None
    yield ProseField("insatser", "Antal insatser med överenskommelse i Klubba under året", count)
    goals = describe_goals_reached([goal for one in initiatives for goal in one.goals])
    yield ProseField("insatser.mal", "Hur många av insatsernas mål som är uppnådda", goals or None)


def of_whole_year(tables: Iterable[Table]) -> Iterator[ProseField]:
    """Yield the prose fields that only an årsredovisning has."""
    cells = Cells(tables)
    staff = cells.value("overview.staff")
    source = "Antal anställda registreras under Ekonomi, Bokföring, Nyckeltal."
    yield ProseField(
        "anstallda", "Antal anställda", None if staff is None else format_count(staff), source
    )
    for suffix, words, place in (("", "", 0), (".i_fjol", " året innan", LAST_YEAR)):
        ore = _ore(cells, "balance_requirement.total", place)
        yield ProseField(
            f"balanskravsresultat{suffix}", f"Balanskravsresultatet{words}", _money(ore)
        )
    deviation = _ore(cells, "operating.result", cells.column("operating", DEVIATION))
    yield ProseField("avvikelse", "Resultatet minus det budgeterade", _money(deviation))


def of_year(year: int) -> Iterator[ProseField]:
    """Yield the fields for this, last and next year, so that texts can be reused."""
    yield ProseField("ar", "Året som dokumentet gäller", str(year))
    yield ProseField("ar.i_fjol", "Året innan", str(year - 1))
    yield ProseField("ar.nasta", "Året efter", str(year + 1))
