"""Balance lists as programs print them and as people save them."""

import io
import zipfile
from datetime import date

import pytest
import xlsxwriter

from app.finance.books.documents import parse_books_file
from tests.factories.books import BUREAU, DATA
from tests.factories.office_xml import excel_file

PLAIN = """Konto;Namn;Saldo
1930;Bank;1 400,10
2067;Kapital;-1 100,10
3980;Bidrag;-1 000
4010;Insatser;700
"""
AMOUNTS = {"1930": 140_010, "2067": -110_010, "3980": -100_000, "4010": 70_000}


def workbook(**sheets: str) -> bytes:
    out = io.BytesIO()
    with xlsxwriter.Workbook(out, {"strings_to_numbers": True}) as book:
        for name, text in sheets.items():
            sheet = book.add_worksheet(name)
            for number, row in enumerate(text.splitlines()):
                sheet.write_row(number, 1, row.split(";"))
    return out.getvalue()


def zipped(name: str, content: bytes) -> bytes:
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr(name, content)
    return out.getvalue()


@pytest.mark.parametrize("name", ["saldolista-2024.csv", "saldolista-2024.xlsx"])
def test_a_list_gives_the_same_year_as_the_sie_file(name):
    parsed, sie_year = (
        parse_books_file((DATA / name).read_bytes()),
        parse_books_file((DATA / BUREAU).read_bytes()).years[0],
    )
    sie_year.parts = {}

    assert (parsed.years, parsed.unread) == ({0: sie_year}, [])
    assert (parsed.made_on, parsed.covers_to_on) == (date(2025, 2, 10), date(2024, 12, 31))
    assert parsed.names["3984"] == "Driftbidrag från Piteå kommun"


@pytest.mark.parametrize(
    "text",
    [
        *(
            PLAIN.replace("-1 100,10", amount)
            for amount in ("1\u00a0100,10-", "−1 100,10", "(1 100,10)", "-1100.1", "1.100,10 K")
        ),
        *(PLAIN.replace("1 400,10", amount) for amount in ("1 400,1000000001", "1,400.0999999")),
        PLAIN.replace("1 400,10", "1400.0999999").replace("4010", "4.010").replace("700", "7E2"),
        PLAIN.replace("1930;Bank", "1 930,00;Bank").replace(";", "\t"),
        PLAIN.replace("Konto;Namn", "Konto").replace(";Bank", " Bank").replace(";Kapital", " K")
        .replace(";Bidrag", " - Bidrag").replace(";Insatser", " Insatser"),
        PLAIN.replace("Konto;Namn;Saldo", "KONTONR.;;Utg. saldo"),
        PLAIN.replace("3980", "\n19;Kassa;5\n1999;Summa bank;5\nKonto;Namn;Saldo\n3980"),
        ("Konto;Ing balans;Period;Ack;Fg år;Budget\n1930;;;1400,10\n2067;;;-1100,10\n"
        "3980;;-5;-1000;;9\n4010;-;5;700"),
        "Konto;IB;Debet;Kredit\n1930;1100,10;1000;700\n2067;-1100,10\n3980;;;1000\n4010;;700",
        "Konto;IB;Förändring\n1930;1100,10;300\n2067;-1100,10\n3980;;-1000\n4010;;700",
        ("Konto;Perioden;;Utgående saldo;\n;Debet;Kredit;Debet;Kredit\n1930;1;2;1400,10\n"
        "2067;;;;1100,10\n3980;;;;1000\n4010;;;700"),
        PLAIN.replace("-1 000", "1 000").replace(";700", ";-700"),
        PLAIN.replace("-1 100", "1 100"),
        PLAIN.replace("Konto;Namn;Saldo", ";;Utg balans"),
    ],
)  # fmt: skip
def test_the_same_balances_are_read_however_they_are_printed(text):
    assert parse_books_file(text.encode()).years[0].amounts == AMOUNTS


def test_sheets_with_other_accounts_are_one_list_and_a_copy_is_left():
    head, *rows = PLAIN.splitlines()
    sheets = {"Info": "Hej", "Blad2": "", "Tom": head, "Balans": "\n".join([head, *rows[:2]])}
    parsed = parse_books_file(workbook(**sheets, Resultat="\n".join([head, *rows[2:]]), Kopia=PLAIN))

    assert parsed.years[0].amounts == AMOUNTS
    assert [text.split(",")[0] for text in parsed.unread] == [
        "Bladet Info", "Bladet Tom", "Bladet Kopia",
    ]  # fmt: skip


def test_a_column_of_projects_gives_objects_with_or_without_a_row_for_the_account():
    rows = PLAIN.replace("Saldo", "Saldo;Projekt") + "4010;;400;11 Steget\n4010;;300;Arena"

    for text in (rows, rows.replace("4010;Insatser;700\n", "")):
        parsed = parse_books_file(text.encode())
        assert parsed.years[0].amounts == AMOUNTS
        assert parsed.years[0].parts == {"6:11": {"4010": 40_000}, "6:Arena": {"4010": 30_000}}


def test_a_kommuns_rows_for_each_part_of_an_account_are_added():
    parsed = parse_books_file(
        b"Verksamhet;Konto;Konto (T);Projekt;Utfall ack\n1;1930;Bank;;-600\n"
        b"1;4538;Bidrag;Arena;100\n2;4538;Bidrag;Arena;200\n2;4538;Bidrag;;300"
    )

    assert (parsed.years[0].results, parsed.names["4538"]) == ({"4538": 60_000}, "Bidrag")
    assert parsed.years[0].parts == {"6:Arena": {"4538": 30_000}}


def test_columns_called_by_years_give_the_year_before_too():
    parsed = parse_books_file(b"Konto;2015;2016\n1930;5;9\n3980;-5;-9")

    assert [year.results for year in parsed.years.values()] == [{"3980": -900}, {"3980": -500}]


def test_what_a_month_opened_with_is_no_opening_balance():
    assert not parse_books_file(b"Konto;Ing saldo;Saldo\n1930;5;9\n3980;-5;-9").years[0].opening


@pytest.mark.parametrize(
    ("title", "day"),
    [
        ("Räkenskapsår 2016-01-01 - 2016-12-31\nPeriod 20160101-20160831", date(2016, 8, 31)),
        ("Period 201601 - 201604;Utskriven;2016-05-09", date(2016, 4, 30)),
        ("Saldolista per 31/8 2016, inte 2016-02-31", date(2016, 8, 31)),
        ("222000-2016 Bokslut 2015", date(2015, 12, 31)),
        ("Räkenskapsår: 160101-161231\nPeriod: 1601-1608", date(2016, 8, 31)),
        ("Saldolista januari–augusti 2016", date(2016, 8, 31)),
        ("Saldolista per 5 Mars 2016", date(2016, 3, 5)),
        ("Marknad 2016", date(2016, 12, 31)),
        ("Saldolista", None),
    ],
)
def test_the_period_is_read_from_the_title(title, day):
    assert parse_books_file(f"{title}\n{PLAIN}".encode()).covers_to_on == day


@pytest.mark.parametrize(
    ("content", "error"),
    [
        (PLAIN.replace("700", "750,50"), "det skiljer 50,50 kr"),
        (PLAIN.replace("-1 100,10", "1 100"), "det skiljer 2 200,10 kr"),
        (PLAIN.replace("700", "#REF!"), "Rad 5, konto 4010: ”#REF!” går inte att läsa som belopp"),
        (PLAIN + "4010;Igen;1", "Konto 4010 står både på rad 5 och på rad 6"),
        (PLAIN.replace("Saldo", "Något"), "ingen rubrikrad med både Konto och"),
        (PLAIN.replace("Saldo", "Saldo;Saldo 2"), "Kolumnerna Saldo och Saldo 2"),
        ("Belopp i tkr\n" + PLAIN, "tusental kronor"),
        (PLAIN.replace(";", ","), "Rad 2 har fler celler än rubrikraden"),
        ("x" * 200_000, "ingen tabell"),
        (PLAIN + "x\n" * 20_000, "mer än 20 000 rader"),
        (workbook(Blad=PLAIN + "x\n" * 20_000), "mer än 20 000 rader"),
        (workbook(Blad=PLAIN)[:-40], "skadad"),
        (zipped("word/document.xml", b""), "dokument av annan typ"),
        (zipped("bok.se", b"#FLAGGA 0"), "Packa upp den"),
        (zipped("xl/workbook.xml", b" " * 11_000_000), "mer än 10 MB"),
        (bytes.fromhex("d0cf11e0a1b11ae1"), "äldre format"),
        (bytes.fromhex("d0cf11e0a1b11ae1") + "EncryptedPackage".encode("utf-16-le"), "lösenord"),
    ],
    ids=lambda param: param[:20] if isinstance(param, str) else "",
)
def test_a_refusal_names_the_row_and_the_cause(refusal, content, error):
    assert error in refusal(content.encode() if isinstance(content, str) else content)


def test_a_month_of_last_year_is_not_last_year():
    text = "Bokslut 2016\nKonto;Ackumulerat;Period fg år\n1930;9;1\n3980;-9;-1"

    assert [*parse_books_file(text.encode()).years] == [0]


def test_a_row_is_a_sum_by_its_amount_and_every_sum_is_named():
    parsed = parse_books_file(
        "Konto;Namn;Saldo\n1930;Bank;300\n3980;Bidrag;-1000\n4010;Insatser;450\n"
        "4020;Total rehabilitering;250\n4999;Summa insatser;700\n;Summa kostnader;700\n"
        "8999;Beräknat resultat;300".encode()
    )

    amounts = {"1930": 300_00, "3980": -1000_00, "4010": 450_00, "4020": 250_00}
    assert parsed.years[0].amounts == amounts
    assert parsed.passed_over == [
        "4999 Summa insatser (700\xa0kr)",
        "8999 Beräknat resultat (300\xa0kr)",
        "Summa kostnader (700)",
    ]


@pytest.mark.parametrize(
    ("rows", "accounts"),
    [
        ("4010;Insatser;350\n6310;Totalförsäkring;350", {"4010": 350_00, "6310": 350_00}),
        ("4010;Insatser;400\n4020;Tolk;300\n4999;Kostnader för insatser;700", {"4010": 400_00, "4020": 300_00}),
        ("4010;Insatser;200\n4020;Tolk;150\n4030;Resor;350", {"4010": 200_00, "4020": 150_00, "4030": 350_00}),
    ],
)
def test_the_amounts_decide_what_is_a_sum_whatever_it_is_called(rows, accounts):
    parsed = parse_books_file(PLAIN.replace("4010;Insatser;700", rows).encode())

    assert parsed.years[0].amounts == AMOUNTS | accounts
    assert len(parsed.passed_over) == rows.count("\n") + 1 - len(accounts)


def test_a_scaled_balance_is_read_in_kronor_and_a_hidden_row_is_pointed_out():
    def change(book, sheet):
        thousands = book.add_format({"num_format": "#,##0,"})
        sheet.write_column("B2", [1_400.1, -1_400.1], thousands)
        sheet.set_row(2, options={"hidden": True})

    parsed = parse_books_file(excel_file([["Konto", "Saldo"], [1930], [3980]], change))

    assert parsed.years[0].amounts == {"1930": 140_010, "3980": -140_010}
    assert any("rad 3 dold" in remark for remark in parsed.remarks)


def test_a_column_and_rows_that_are_not_read_are_listed_with_their_amounts():
    parsed = parse_books_file(
        "Konto;Namn;IB;Förändring;Saldo;Budget\nTillgångar\n1930;Bank;5;4;9\n;Summa bank;5;4;9\n"
        ";Summa handkassa;;;250\n2067;Kapital;-5;;-5\n3980;Bidrag;;-4;-4;-7\nEj avstämt".encode()
    )

    assert parsed.headings == ["Tillgångar"]
    assert parsed.unread == ["Rad 5: ”Summa handkassa” och ”250”.", "Rad 8: ”Ej avstämt”.", "Kolumnen ”Budget”: ”-7”."]


def test_two_accounts_called_totals_are_read_although_they_cancel():
    rows = "6310;Totalförsäkring;350\n3990;Totalentreprenad, ersättning;-350"

    assert parse_books_file(f"{PLAIN}{rows}".encode()).years[0].amounts == AMOUNTS | {"6310": 350_00, "3990": -350_00}


def test_a_sum_of_nothing_is_passed_over_and_an_empty_account_does_not_hide_a_subtotal():
    rows = "4010;Insatser;400\n4015;Lokaler;0\n4020;Tolk;300\n4999;Kostnader för insatser;700\n8499;Summa räntor;0"

    named = parse_books_file(f"{PLAIN}8499;Summa räntor;0".encode())
    unnamed = parse_books_file(PLAIN.replace("4010;Insatser;700", rows).encode())

    assert (named.years[0].amounts, named.passed_over) == (AMOUNTS, ["8499 Summa räntor (0\xa0kr)"])
    assert {account: ore for account, ore in unnamed.years[0].results.items() if ore} == {
        "3980": -1000_00, "4010": 400_00, "4020": 300_00,
    }  # fmt: skip
