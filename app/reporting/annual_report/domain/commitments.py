"""What the board has granted for later years, which no statement shows. Pure."""

from datetime import date

from app.finance.statements.domain.tables import HEADINGS, Column, Item, build_amounts_table, total_item
from app.funding.figures.domain.exhibits import Table
from app.funding.ledger.domain.entries import Ledger, Measure
from app.kernel.text.swedish import format_day

KEY = "commitments"
_REMARK = "Beviljade medel, minus återförda. De blir kostnad det år de används och ingår inte i balansräkningen."


def build_table(grants: Ledger, balance_day: date) -> Table | None:
    """Build the table from the ledger as of the balance day, or None if nothing is granted.

    It has sums only, since an initiative's own amount may be masked in the minutes.
    """
    years = [year for year in grants.by_year(Measure.GRANTED) if year > balance_day.year and grants.committed(year)]
    if not years:
        return None
    ore = {str(year): grants.committed(year) for year in years}
    items = [*(Item(key, f"För {key}") for key in ore), total_item("total", "Summa")]
    column = Column(f"Den {format_day(balance_day)}", ore | {"total": sum(ore.values())})
    return build_amounts_table(KEY, HEADINGS[KEY], items, [column], _REMARK)
