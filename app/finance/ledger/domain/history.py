"""Result and equity over five years, as a chart for Ekonomi and the årsredovisning. Pure."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from itertools import dropwhile

from app.finance.books.domain.book_tables import kronor_cell
from app.finance.books.domain.outcome import KeyFigures
from app.funding.figures.domain.exhibits import Chart, Row, Table
from app.kernel.text.swedish import join_words

OVERVIEW_YEARS = 5


def drop_missing_equity(figures: KeyFigures) -> KeyFigures:
    """Make the equity unknown for books that have no balansräkning, as comparison figures may lack."""
    return replace(figures, equity=None) if figures.booked and not (figures.assets or figures.equity) else figures


def build_history_chart(
    years: Iterable[KeyFigures], forecast_years: Iterable[int] = (), limits: Mapping[int, int] | None = None
) -> Chart | None:
    """Build the chart from the first year with figures; None unless two years have any. ``limits``: of the equity."""

    def is_empty(figures: KeyFigures) -> bool:
        return figures.result is None and figures.equity is None

    shown = list(dropwhile(is_empty, sorted(map(drop_missing_equity, years), key=lambda figures: figures.year)))
    if sum(not is_empty(figures) for figures in shown) < 2:  # noqa: PLR2004 -- one year is no development
        return None
    suffixes = dict.fromkeys(forecast_years, ", prognos")
    rows = tuple(
        Row(
            str(figures.year),
            f"{figures.year}{suffixes.get(figures.year, '')}",
            (kronor_cell(figures.result), kronor_cell(figures.equity)),
        )
        for figures in shown
    )
    incomplete = join_words(str(figures.year) for figures in shown if None in (figures.result, figures.equity))
    remark = f"Uppgifter saknas för {incomplete}." if incomplete else ""
    table = Table(
        "history", "Resultat och eget kapital, kronor", ("År", "Årets resultat", "Eget kapital"), rows, remark
    )
    description = "Staplar för varje års resultat och det egna kapitalet vid årets slut"
    if not limits:
        return Chart(table, (0, 1), f"{description}.")
    rows = tuple(replace(row, cells=(*row.cells, kronor_cell(limits.get(int(row.key))))) for row in rows)
    table = replace(table, columns=(*table.columns, "Gräns för kapitalet"), rows=rows)
    return Chart(table, (0, 1, 2), f"{description}, och för förbundets gräns.")
