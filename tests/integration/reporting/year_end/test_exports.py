"""Exports to Uppföljning Finsam and SCB: sources, order and ticked-off values."""

import io

import pytest
from openpyxl import load_workbook

from app.devtools.demo.bookkeeping import play_bookkeeping
from app.finance.books import queries as books
from app.kernel.core.actor import Role
from app.kernel.core.clock import today
from app.reporting.year_end.queries import exports as queries
from tests.factories.people import actor_for, create_world
from tests.factories.reports import create_initiative, send_report

FINSAM, SCB = "/aret/2017/export/finsam", "/aret/2016/export/scb"


@pytest.fixture
def office(db_session, client, sign_in, clock):
    clock.stop("2017-08-21T10:00")
    return sign_in(client, actor_for(create_world(db_session).director))


def post(client, path, **fields):
    return client.post(path, data={"csrf_token": client.token(), **fields}, follow_redirects=True)


def test_every_krona_of_the_books_is_on_one_row_of_each_part_for_scb(db_session, client, office):
    assert "Årets bokföring är inte inläst" in client.get(SCB).words
    play_bookkeeping(db_session, office, today())
    outcome = books.find_outcome(db_session, 2016)
    values = queries.build_export(db_session, "scb", 2016).values

    def ore(keys):
        return sum(values[key].fact.value for key in keys.split())

    assert ore("income fin_income extraordinary") - ore("cost depreciation fin_cost") == outcome.result
    assert ore("fixed_assets customers receivables cash") == outcome.assets > 0
    assert ore("equity pensions provisions long_debt suppliers liabilities") == outcome.assets
    assert ore("personnel efforts rent other_costs") == ore("cost") > 0
    assert ore("state region municipalities unparted other_income") == ore("income")
    assert values["assets"].figure == round(outcome.assets / 100_000)
    projects = [part.heading for part in queries.build_export(db_session, "finsam", 2016).parts[2:]]
    assert projects == sorted({post.activity.name for post in outcome.posts if post.activity}) != []
    assert "Bokföringen går bara till och med 2017-07-31" in client.get(FINSAM).words


def test_initiative_figures_come_from_application_and_reports(db_session, client, office):
    initiative = create_initiative(db_session, office)
    send_report(db_session, office, initiative)

    values = queries.build_export(db_session, "finsam", 2017).values
    figures = [values[f"{key}-{initiative.id}"].figure for key in ("women", "men", "participants", "esf")]
    assert figures == [18, 13, 31, "Ja"]
    assert "Inte godkänt ännu" in values[f"women-{initiative.id}"].note
    assert initiative.name not in client.get("/aret/2016/export/finsam").words
    rows = load_workbook(io.BytesIO(client.get(f"{FINSAM}/uppgifter.xlsx").data)).active.values
    assert (initiative.name, "Deltagare under året, kvinnor", 18) in [row[:3] for row in rows]


@pytest.mark.both_databases
def test_tick_is_kept_until_value_changes(db_session, client, new_client, sign_in, office):
    initiative = create_initiative(db_session, office)
    send_report(db_session, office, initiative)
    tick = f"{FINSAM}/bock/women-{initiative.id}"
    for _ in range(2):
        assert " 1 av " in post(client, tick, carried="18").words

    override_url = f"{FINSAM}/varde/women-{initiative.id}"
    assert "aldrig mindre än noll" in post(client, override_url, own="-1").words
    changed = post(client, override_url, own="20").words
    assert (" 0 av " in changed, "Ändrat, var 18" in changed, "Klubba har 18" in changed) == (True,) * 3
    assert "Värdet har ändrats" in post(client, tick, carried="18").text
    assert " 1 av " in post(client, tick, carried="20").words
    for _ in range(2):
        assert " 0 av " in post(client, override_url, own="").words
    assert "Ändrat" not in post(client, tick).words
    assert post(client, f"{FINSAM}/bock/nothing").status_code == 404
    board = new_client()
    sign_in(board, Role.CHAIR)
    assert board.get(FINSAM).status_code == 403


def test_the_office_changes_order_and_unit_for_all_years(db_session, client, office):
    post(client, f"{SCB}/varde/cash", own="1 234 500 kr")
    assert "1 235 tkr" in client.get(SCB).words
    for act in ("up:balance", "up:balance", "down:fixed_assets", "unit:kr", "unit:kr"):
        post(client, f"{SCB}/ordning", do=act)

    first = queries.build_export(db_session, "scb", 2017).parts[0]
    assert (first.heading, first.values[0].key) == ("Balansräkning", "customers")
    assert "1 234 500 kr" in client.get(SCB).words
    assert "Ordningen har ändrats" in post(client, f"{SCB}/ordning", order="cash,income").text
