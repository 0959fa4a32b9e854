"""The fields that prose may hold. They are read from the tables, so the two agree. Pure."""

from collections.abc import Iterable, Iterator, Mapping

from app.finance.books.domain.outcome import format_whole_kronor
from app.finance.statements.domain.budget_comparison import DEVIATION
from app.finance.statements.domain.checks import LAST_YEAR, Cells
from app.finance.statements.domain.initiatives import Participation
from app.funding.figures.domain.exhibits import Table
from app.funding.figures.domain.goals import describe_goals_reached
from app.funding.figures.domain.prose import ProseField
from app.funding.figures.domain.small_groups import compute_percent, format_count, format_share
from app.kernel.core.money import NBSP

# Name, cell and description; each has a twin for last year. Costs are shown as positive.
_BOOKED_FIELDS = (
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
_STATEMENT_TOTALS = {"income_statement": "income_statement.result", "balance_sheet": "balance_sheet.assets"}
_EXPECTED_FIELDS = (
    ("intakter", "income", 1, "intäkter"),
    ("kostnader", "cost", -1, "kostnader"),
    ("resultat", "result", 1, "resultat"),
    ("medlemsbidrag", "fees", 1, "bidrag från medlemmarna"),
    ("insatser", "initiatives", -1, "kostnader för insatser"),
    ("administration", "administration", -1, "administration och övrigt"),
)
_COUNT_FIELDS = (
    ("deltagare", "participants", "Antal deltagare"),
    ("deltagare.kvinnor", "women", "Antal kvinnor bland deltagarna"),
    ("deltagare.man", "men", "Antal män bland deltagarna"),
    ("deltagare.avslutade", "ended", "Antal deltagare som har avslutats"),
    ("deltagare.pagaende", "ongoing", "Antal deltagare som är kvar"),
    ("deltagare.arbete_studier", "to_work", "Antal som gick till arbete eller studier"),
    ("deltagare.bara_antal", "volume", "Deltagare som bara räknas som antal"),
)
_SHARE_FIELDS = (
    ("andel.kvinnor", "women", "participants", "deltagare", "Andelen kvinnor"),
    ("andel.man", "men", "participants", "deltagare", "Andelen män"),
    ("andel.arbete_studier", "to_work", "ended", "avslutade", "Andelen till arbete eller studier"),
)


def _get_signed_ore(cells: Cells, name: str, column_index: int | None) -> int | None:
    if column_index is None:
        return None
    if cell := cells.at(name, column_index):
        return None if cell.value is None else cell.sign * cell.value
    # A statement leaves out its empty rows, so in a column with a total they are zero.
    total = _STATEMENT_TOTALS.get(name.removeprefix("-").partition(".")[0])
    return 0 if total and cells.value(total, column_index) is not None else None


def _format_money(ore: int | None) -> str | None:
    return None if ore is None else format_whole_kronor(ore)


def _format_share(part: int | None, whole: int | None, suffix: str = "") -> str | None:
    if part is None or not whole:
        return None
    return f"{format_count(compute_percent(part, whole))}{NBSP}% {suffix}".strip()


def build_book_fields(tables: Iterable[Table], same_period: Iterable[Table] | None = None) -> Iterator[ProseField]:
    """Yield the prose fields for the booked amounts of the year and the year before.

    A part of a year has the tables of the ``same_period`` last year. Its balances are compared with 31 December.
    """
    cells, period_cells = Cells(tables), Cells(same_period or ())
    for name, cell, description in _BOOKED_FIELDS:
        yield ProseField(name, description, _format_money(_get_signed_ore(cells, cell, 0)))
        if same_period is None or cell.startswith("balance_sheet"):
            when, ore = "året innan", _get_signed_ore(cells, cell, LAST_YEAR)
        else:
            when, ore = "samma period året innan", _get_signed_ore(period_cells, cell, 0)
        yield ProseField(f"{name}.i_fjol", f"{description} {when}", _format_money(ore))
    equity, assets, initiatives, cost = (
        _get_signed_ore(cells, name, 0)
        for name in ("balance_sheet.equity", "balance_sheet.assets", "-operating.initiatives", "-income_statement.cost")
    )
    yield ProseField("soliditet", "Eget kapital i procent av tillgångarna", _format_share(equity, assets))
    share_text = _format_share(initiatives, cost, "av verksamhetens kostnader")
    yield ProseField("andel.insatser", "Insatsernas andel av kostnaderna", share_text)
    rows = cells.tables["costs"].rows if "costs" in cells.tables else ()
    initiative_count = sum(row.key not in {"unnamed", "total"} and bool(row.cells[0].value) for row in rows)
    description = "Antal insatser med utfall i tabellen Kostnad per insats"
    yield ProseField("insatser.med_kostnad", description, format_count(initiative_count) if initiative_count else None)


def build_expected_fields(prefix: str, ore: Mapping[str, int]) -> Iterator[ProseField]:
    """Yield the fields of a budget or a forecast, from its rows in the driftredovisning."""
    for name, row, sign, description in _EXPECTED_FIELDS:
        value = _format_money(sign * ore[row]) if ore else None
        yield ProseField(f"{prefix.lower()}.{name}", f"{prefix}: {description}", value)


def build_participation_fields(participation: Participation | None) -> Iterator[ProseField]:
    """Yield the participant fields; a hidden small group has no value (rule SMALL)."""
    totals = participation.results.whole if participation and participation.results.lines else {}
    for name, key, description in _COUNT_FIELDS:
        value = totals.get(key)
        yield ProseField(name, description, None if value is None else format_count(value))
    for name, key, group_key, suffix, description in _SHARE_FIELDS:
        part, group_size = totals.get(key), totals.get(group_key)
        yield ProseField(
            name, description, format_share(part, group_size, suffix) if part is not None and group_size else None
        )
    attended = participation.attended_total if participation else None
    yield ProseField("deltagare.aktiviteter", "Deltagare i utbildningar och andra aktiviteter", attended)
    initiatives = participation.initiatives if participation else ()
    count = format_count(len(initiatives) + len(participation.outside)) if participation else None
    yield ProseField("insatser", "Antal insatser med överenskommelse eller beskrivning under året", count)
    goals = describe_goals_reached([goal for initiative in initiatives for goal in initiative.goals])
    yield ProseField("insatser.mal", "Hur många av insatsernas mål som är uppnådda", goals or None)


def build_annual_report_fields(tables: Iterable[Table]) -> Iterator[ProseField]:
    """Yield the prose fields that only an årsredovisning has."""
    cells = Cells(tables)
    staff = cells.value("overview.staff")
    source = "Antal anställda registreras under Ekonomi, Bokföring, Nyckeltal."
    yield ProseField("anstallda", "Antal anställda", None if staff is None else format_count(staff), source)
    for suffix, label_suffix, column_index in (("", "", 0), (".i_fjol", " året innan", LAST_YEAR)):
        ore = _get_signed_ore(cells, "balance_requirement.total", column_index)
        yield ProseField(f"balanskravsresultat{suffix}", f"Balanskravsresultatet{label_suffix}", _format_money(ore))
    deviation = _get_signed_ore(cells, "operating.result", cells.column("operating", DEVIATION))
    yield ProseField("avvikelse", "Resultatet minus det budgeterade", _format_money(deviation))


def build_year_fields(year: int) -> Iterator[ProseField]:
    """Yield the fields for this, last and next year, so that texts can be reused."""
    yield ProseField("ar", "Året som dokumentet gäller", str(year))
    yield ProseField("ar.i_fjol", "Året innan", str(year - 1))
    yield ProseField("ar.nasta", "Året efter", str(year + 1))
