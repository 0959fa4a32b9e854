"""Moms is shown beside the cost wherever payments are listed, and changes neither the cost nor a debt."""

from io import BytesIO

from openpyxl import load_workbook

from app.funding.payments import queries
from tests.factories.economy import KR
from tests.integration.funding.payments.test_entries import GIRO, TODAY, void_entry


def pay_with_vat(desk):
    desk.write(staff="10 000", rent="8 500", vat="4 625")
    desk.step(desk.owner, "send")
    desk.step(desk.clerk, "check")
    desk.step(desk.director, "approve")
    desk.step(desk.clerk, "pay", day=TODAY)


def read_amounts(page) -> list[list[str]]:
    """Return the last three cells of each row in the table of payments."""
    (table,) = (table for table in page.tree.iter("table") if table.findtext("caption") == "Betalningar")
    return [[" ".join("".join(cell.itertext()).split()) for cell in row[-3:]] for row in table.iter("tr")]


def test_every_list_of_payments_shows_what_passed_the_bank(desk):
    pay_with_vat(desk)
    desk.enter("aterbetalning", rent="2 000", vat="500", day=TODAY)
    desk.enter("tidigare", staff="400", vat="100", day=TODAY)

    for path in ("/utbetalningar", "/aret/2017/revision", f"{desk.home}/pengar"):
        assert read_amounts(desk.clerk.get(path)) == [
            ["Utan moms", "Moms", "Med moms"],
            ["18 500 kr", "4 625 kr", "23 125 kr"],
            ["−2 000 kr", "−500 kr", "−2 500 kr"],
            ["400 kr", "100 kr", "500 kr"],
            ["16 900 kr", "4 225 kr", "21 125 kr"],
        ]
    assert desk.money.paid == 16_900 * KR
    void_entry(desk, "betalning")
    assert read_amounts(desk.clerk.get("/utbetalningar"))[-1] == ["16 500 kr", "4 125 kr", "20 625 kr"]


def test_the_workbook_has_each_transfer_once_and_totals_as_formulas(desk):
    pay_with_vat(desk)
    desk.enter("aterbetalning", rent="2 000", vat="500", day=TODAY)

    content = desk.clerk.get("/utbetalningar/betalningar.xlsx").data
    assert [row[7:10] for row in load_workbook(BytesIO(content), data_only=True).active.values] == [
        ("Belopp, kr", "Moms, kr", "Med moms, kr"),
        (10_000, 4_625, 23_125),
        (8_500, None, None),
        (-2_000, -500, -2_500),
        (None, None, None),
        (16_500, 4_125, 20_625),
    ]
    assert list(load_workbook(BytesIO(content)).active.values)[-1][7:10] == (
        "=SUM(H2:H4)",
        "=SUM(I2:I4)",
        "=SUM(J2:J4)",
    )


def test_a_claim_states_its_moms_and_is_owed_without_it(desk, outbox):
    pay_with_vat(desk)
    assert "mellan 0 kr och 1 000 kr" in desk.enter("aterkrav", disallowed="0", amount="4 000", vat="1 001", giro=GIRO)
    desk.enter("aterkrav", disallowed="0", amount="4 000", vat="1 000", giro=GIRO, may_exceed_debt="y")

    assert "betalar tillbaka 5 000 kr (varav moms 1 000 kr)" in " ".join(outbox()[-1].body.split())
    desk.enter("aterbetalning", staff="", rent="1 000", vat="250", day=TODAY)
    (claim,) = queries.list_outstanding_claims(desk.session)
    assert (claim.outstanding, claim.outstanding_vat, desk.money.paid) == (3_000 * KR, 750 * KR, 17_500 * KR)


def test_moms_is_asked_for_only_where_some_was_paid_and_no_more_comes_back(desk):
    desk.enter("tidigare", staff="8 000", day=TODAY)
    for page in ("aterkrav", "aterbetalning"):
        assert desk.clerk.get(f"{desk.home}/pengar/{page}").tree.find(".//input[@name='vat']") is None

    desk.enter("tidigare", staff="400", vat="100", day=TODAY)
    assert "högst 100 kr" in desk.enter("aterbetalning", staff="4 000", vat="101", day=TODAY)
    assert "högst 100 kr" in desk.enter("aterkrav", disallowed="0", amount="4 000", vat="101", giro=GIRO)
