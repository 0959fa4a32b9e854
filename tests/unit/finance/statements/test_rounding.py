"""The rounding note on an initiative's table of amounts."""

import pytest

from app.finance.statements.domain import checks
from app.finance.statements.domain.tables import Column, Item, build_amounts_table, total_item


@pytest.mark.parametrize(("used", "remark"), [(600_50, checks.ROUNDING_NOTE), (600_00, "")])
def test_an_initiatives_table_says_when_its_rounded_rows_do_not_add_up(used, remark):
    items = [Item("granted", "Beviljat"), Item("unused", "Avgår: inte förbrukat"), total_item("used", "Förbrukat")]
    column = Column("2026", {"granted": 1000_00, "unused": used - 1000_00, "used": used})
    table = build_amounts_table("amounts-initiative-1", "Medel till Bron", items, [column])

    assert checks.add_rounding_note(table).remark == remark
