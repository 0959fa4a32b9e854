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
    """Mark the equity as unknown, rather than zero, for a year whose imported books have no balance sheet."""
    has_balance_sheet = bool(figures.assets or figures.equity)
    return replace(figures, equity=None) if figures.booked and not has_balance_sheet else figures


def build_history_chart(
    years: Iterable[KeyFigures], forecast_years: Iterable[int] = (), limits: Mapping[int, int] | None = None
) -> Chart | None:
    """Build the chart from the first year that has figures, or return None unless two years have any.

    ``limits`` maps years to the association's upper limit on its equity, which is shown as a third bar.
    """

    def is_empty(figures: KeyFigures) -> bool:
        return figures.result is None and figures.equity is None

    in_order = sorted(map(drop_missing_equity, years), key=lambda figures: figures.year)
    shown = list(dropwhile(is_empty, in_order))
    if sum(not is_empty(figures) for figures in shown) < 2:  # noqa: PLR2004 -- one year is no development
        return None

    suffixes = dict.fromkeys(forecast_years, ", prognos")
    rows = []
    for figures in shown:
        cells = [kronor_cell(figures.result), kronor_cell(figures.equity)]
        if limits:
            cells.append(kronor_cell(limits.get(figures.year)))
        rows.append(Row(str(figures.year), f"{figures.year}{suffixes.get(figures.year, '')}", tuple(cells)))

    incomplete = join_words(str(figures.year) for figures in shown if None in (figures.result, figures.equity))
    remark = f"Uppgifter saknas för {incomplete}." if incomplete else ""
    columns = ("År", "Årets resultat", "Eget kapital")
    table = Table("history", "Resultat och eget kapital, kronor", columns, tuple(rows), remark)
    description = "Staplar för varje års resultat och det egna kapitalet vid årets slut"
    if not limits:
        return Chart(table, series=(0, 1), description=f"{description}.")
    table = replace(table, columns=(*columns, "Gräns för kapitalet"))
    return Chart(table, series=(0, 1, 2), description=f"{description}, och för förbundets gräns.")
