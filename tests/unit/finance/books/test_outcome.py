"""From accounts to lines."""

from datetime import date

import pytest

from app.finance.books.documents import parse_books_file
from app.finance.books.domain import book_tables, charts_of_accounts
from app.finance.books.domain.bookkeeping_file import Balances, ParsedFile
from app.finance.books.domain.lines import all_lines, build_member_line
from app.finance.books.domain.outcome import BookMapping, BookOutcome, KeyFigures, LinePlacement, whole_kronor
from app.finance.books.domain.states import AccountChart
from app.funding.ledger.domain.activities import ADMINISTRATION, UNALLOCATED, build_funded_activity
from app.kernel.core.money import sum_by_key
from tests.factories.books import BUREAU, DATA, OPEN, build_rows_from_outcomes, printed_rows, sie

MEMBERS = ("Region Norrbotten", "Luleå kommun", "Piteå kommun", "Boden kommun", "Älvsbyns kommun")
LINES = all_lines(build_member_line(number, name, is_region=number == 0) for number, name in enumerate(MEMBERS))
STEPS = build_funded_activity("Stegen", initiative_id=7)


def outcome(content: bytes, index: int = 0, chosen: dict[str, LinePlacement] | None = None) -> BookOutcome:
    """Return a year as the suggestions place it."""
    parsed = parse_books_file(content)
    chart, year = charts_of_accounts.detect_chart(parsed), parsed.years[index]
    keys = parsed.list_keys_to_place(0, "6")
    places = {key: LinePlacement(charts_of_accounts.suggest_line(parsed, chart, key, LINES)) for key in keys}
    posts = BookMapping(places | (chosen or {}), LINES, parsed.names, "6").build_posts
    opening = BookOutcome(0, date.min, 0, compared=True, posts=posts(Balances(closing=year.opening)))
    return BookOutcome(0, year.ends_on, 0, compared=False, posts=posts(year), opening=opening)


def test_the_suggestions_alone_give_the_printed_tables_of_2024():
    members = ("region", "lulea", "pitea", "boden", "alvsbyn")
    same = ("accounting", "administration", "audit", "individual", "rent", "structural")
    notes = {
        **{f"note_1.{name}": f"member-{number}" for number, name in enumerate(members)},
        **{f"note_2.{name}": name for name in same},
        "note_1.state": "state",
        "note_1.other": "other_income",
        "note_2.other": "other_cost",
        "note_3.accrued": "accrued_income",
        "note_3.other": "other_receivables",
        "note_3.vat": "vat",
        "note_4.consultants": "accrued_consultants",
        "note_4.other": "other_accrued",
        "note_4.prepaid": "prepaid",
        "note_4.projects": "accrued_projects",
        "note_4.suppliers": "suppliers",
    }
    years = [outcome((DATA / BUREAU).read_bytes(), index) for index in (0, -1)]

    assert build_rows_from_outcomes(years, notes) == printed_rows(BUREAU)


@pytest.mark.parametrize(
    "records",
    [
        OPEN,
        OPEN.replace("-100.00", "-60.00"),
        OPEN + "#RES 0 8999 300\n#UB 0 2069 -300",
        OPEN + "#UB 0 2069 -300",
        OPEN + "#KPTYP KOMMUNBAS\n#RES 0 8911 300\n#UB 0 2021 -300",
    ],
)
def test_result_and_equity_are_the_same_however_the_year_is_closed(records):
    book_outcome = outcome(sie(records))
    behind = book_tables.build_accounts_table(
        "", [book_outcome], lambda post: post.line.key == "equity_brought", equity=True
    )

    assert (book_outcome.result, book_outcome.lines["equity_brought"], book_outcome.equity) == (30_000, 10_000, 40_000)
    assert behind.rows[-1].cells[0].text == "100,00"


def test_an_object_takes_its_costs_to_its_line_and_initiative_and_leaves_its_income():
    parts = "#OUB 0 4010 {6 a} 500\n#OUB 0 3980 {6 a} -80\n#OUB 0 4010 {6 b} 50\n#OUB 0 4010 {1 c} 9"
    book_outcome = outcome(sie(OPEN + parts), chosen={"6:a": LinePlacement("structural", STEPS)})

    assert [book_outcome.lines[key] for key in ("state", "structural", "individual")] == [100_000, 50_000, 20_000]
    assert sum_by_key((post.purpose, post.ore) for post in book_outcome.posts if post.purpose) == {
        STEPS: 50_000,
        UNALLOCATED: 20_000,
    }


def test_a_projects_salaries_are_both_staff_costs_and_its_cost():
    records = OPEN.replace("4010 700.00", "4010 200\n#RES 0 7010 500")
    parts = "#OUB 0 4010 {6 a} 200\n#OUB 0 7010 {6 a} 300\n#OUB 0 7010 {6 b} 40"
    chosen = {"6:a": LinePlacement("structural", STEPS), "6:b": LinePlacement("board")}

    books = outcome(sie(records + parts), chosen=chosen)

    assert [books.lines[key] for key in ("structural", "staff", "board")] == [200_00, 460_00, 40_00]
    assert sum_by_key((post.purpose, post.ore) for post in books.posts if post.purpose) == {
        STEPS: 500_00,
        ADMINISTRATION: 200_00,
    }


def test_rule_place_an_account_without_a_place_meets_no_line():
    book_outcome = outcome(sie(OPEN.replace("4010", "9010")))

    assert [post.account for post in book_outcome.posts] == ["1930", "2067", "3980"]


@pytest.mark.parametrize(
    ("record", "key", "line"),
    [
        ('#KONTO 3980 "Bidrag Bodens kommun"', "3980", "member-3"),
        ('#KONTO 3980 "Driftbidrag från region"', "3980", "member-0"),
        ('#KONTO 3980 "Driftbidrag från kommun"', "3980", "contributions"),
        ('#KONTO 3980 "Bidrag Umeå kommun"', "3980", "contributions"),
        ('#KONTO 3980 "Försäkringskassan"', "3980", "state"),
        ('#KONTO 4010 "Lokalhyra"', "4010", "rent"),
        ('#KONTO 4010 "Inköp"', "4010", "other_cost"),
        ('#KONTO 1930 "Bank för moms"', "1930", "cash"),
        ("#OBJEKT 6 a Piteå\n#OUB 0 3980 {6 a} -5", "6:a", "member-2"),
        ("#OBJEKT 6 a Staten\n#OUB 0 3980 {6 a} -5", "6:a", "state"),
        ("#OBJEKT 6 a Piteå\n#OUB 0 4010 {6 a} 5", "6:a", None),
    ],
)
def test_a_name_says_more_than_a_number_within_its_section(record, key, line):
    assert charts_of_accounts.suggest_line(parse_books_file(sie(OPEN + record)), AccountChart.BAS, key, LINES) == line


def test_a_chart_without_a_name_is_known_by_its_contributions():
    assert (
        charts_of_accounts.detect_chart(parse_books_file(sie(OPEN.replace("3980", "3511")))) is AccountChart.KOMMUN_BAS
    )


def test_an_initiative_is_suggested_only_when_one_is_meant():
    names_by_id = {1: "Steget", 2: "Steget fram", 3: "Arena"}
    names = ("STEGET FRAM", "Projekt Arena", "Steget fram 2", "")

    assert [charts_of_accounts.suggest_initiative(name, names_by_id) for name in names] == [2, 3, None, None]


def test_half_kronor_are_rounded_away_from_zero():
    assert [whole_kronor(ore) for ore in (149, 150, -150, 138_795_970)] == [1, 2, -2, 1_387_960]
    assert KeyFigures(2018, equity=102_460_170, assets=152_625_390).solidity == 67
    assert KeyFigures(2018, equity=5).solidity is None


def test_a_kommuns_koncernkonto_is_suggested_as_cash():
    parsed = ParsedFile("SIE 4", names={"1685": "Avräkning koncernkonto"})

    assert charts_of_accounts.suggest_line(parsed, AccountChart.KOMMUN_BAS, "1685", LINES) == "cash"
