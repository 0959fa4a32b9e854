"""SIE in the shapes that programs write it."""

import zlib
from datetime import date

import pytest

from app.finance.books.documents import parse_books_file
from app.finance.books.domain import checks
from app.finance.books.domain.checks import YearBalance
from tests.factories.books import BUREAU, CHART, DATA, OPEN, sie

PLAIN = parse_books_file(sie())
PROJECT = '#DIM 6 Projekt\n#OBJEKT 6 "1" Vägen vidare\n'
VOUCHER = """#VER A 1 20160315 "Rekvisition"
{
  #TRANS 4010 {6 "1" 7 "anna"} 500.00
  #BTRANS 4010 {6 "1"} 9.00
  #RTRANS 4010 {} 200.00
  #TRANS 4010 {} 200.00
  #TRANS 3980 -1000.00
  #TRANS 1930 {6 "1"} 300.00
}
"""


@pytest.mark.parametrize(
    "content",
    [
        *(sie(encoding=encoding) for encoding in ("cp1252", "mac_roman", "utf-8", "utf-8-sig", "utf-16")),
        sie().replace(b"\n", b"\r\n") + b"\x1a",
        sie().replace(b"\n", b"\r"),
        sie().replace(b" 0 ", b"\t0\t"),
        b"\n\n" + sie().replace(b'"', b""),
        sie().replace(b"1930 400.00", b'"1930" "400,0" 12 extra'),
        sie().replace(b"700.00", b"+700").replace(b"-100.00", b"-100.000"),
        sie().replace(b"#FLAGGA 0", b"#FLAGGA 1").replace(b"#RES", b"#res"),
        sie(OPEN.replace("700.00", "650\n#RES 0 4010 50")),
        sie(OPEN + "#UB 0 4010 700.00\n#RES 0 1930 300.00\n#RAR"),
    ],
)
def test_the_same_books_are_read_however_they_are_written(content):
    parsed = parse_books_file(content)

    assert (parsed.years, parsed.names) == (PLAIN.years, PLAIN.names)
    assert parsed.years[0].results == {"3980": -100_000, "4010": 70_000}
    assert parsed.names["1930"] == "Företagskonto"


def test_file_metadata_is_read_and_unknown_records_are_counted():
    parsed = parse_books_file(
        b'#FLAGGA 0\n#FNAMN Norra f\x94rbundet\n#PROGRAM "Bok \\"ett\\"" 2\n#ORGNR\n#GEN 2017\n'
        b"#VALUTA SEK\n#VALUTA EUR\n#NYHET 1\n#NYHET 2\nlos text\n#KONTO 4010 19121212-1212" + OPEN.encode()
    )

    assert (parsed.form, parsed.company, parsed.program) == ("SIE 1", "Norra förbundet", 'Bok "ett" 2')
    assert parsed.skipped == {"#NYHET": 2, "Rader utan #": 1}
    assert parsed.remarks == ["Filens valuta är EUR, inte kronor."]
    assert (parsed.organisation_number, parsed.made_on, checks.estimate_end_date(parsed)) == ("", None, None)
    assert "1212" not in parsed.names["4010"]


def test_accounts_are_text_of_any_length():
    parsed = parse_books_file(sie(OPEN.replace("4010", "04010A").replace("1930", "193")))

    assert parsed.list_keys_to_place() == ["04010A", "193", "2067", "3980"]


@pytest.mark.parametrize(
    "records",
    [
        VOUCHER,
        VOUCHER.replace("{\n ", "{").replace("00\n}", "00 }"),
        '#PSALDO 0 201601 4010 {} 700\n#PSALDO 0 201601 4010 {6 "1"} 200\n#PSALDO 0 201602 4010 {6 1} 300\n' + VOUCHER,
        "#OUB 0 4010 {6 1} 500\n#OUB 0 1930 {6 1} 40",
        '#PSALDO 0 201601 4010 {6 1 9 a 1 ""} 500\n#PBUDGET 0 201601 4010 {6 1} 900',
    ],
)
def test_an_object_is_a_part_of_its_account_and_is_counted_once(records):
    parsed = parse_books_file(sie(f"{PROJECT}{OPEN}{records}\n"))

    assert parsed.years[0].parts == {"6:1": {"4010": 50_000}}
    assert (parsed.years[0].results["4010"], parsed.format_label("6:1")) == (70_000, "1 Vägen vidare")
    assert not parsed.remarks


def test_objects_of_two_dimensions_are_kept_apart():
    parsed = parse_books_file(sie(OPEN + '#UNDERDIM 21 "Del" 1\n#PSALDO 0 201601 4010 {1 a 21 b 6 c} 500'))

    assert list(parsed.used_dimensions().values()) == ["Projekt", "Del", "Kostnadsställe"]
    assert parsed.list_keys_to_place(0, "21")[4:] == ["21:b"]


def test_type_2_has_no_objects():
    parsed = parse_books_file(sie(OPEN + "#PSALDO 0 201601 4010 {6 1} 500").replace(b"TYP 4", b"TYP 2"))

    assert (parsed.years[0].parts, parsed.skipped) == ({}, {"#PSALDO med objekt": 1})


def test_vouchers_mismatching_balances_are_remarked_and_other_years_ignored():
    later = VOUCHER.replace("20160315", "20170105")
    parsed = parse_books_file(sie(OPEN + VOUCHER.replace("{} 200.00", "{} 1") + later))

    assert (parsed.vouchers, parsed.years[0].parts) == (2, {"6:1": {"4010": 50_000}})
    assert "konto 4010" in parsed.remarks[0]


@pytest.mark.parametrize(
    ("records", "day"),
    [
        ("#GEN 20170210\n" + VOUCHER, date(2016, 3, 31)),
        ("#GEN 20170210", date(2016, 12, 31)),
        ("#GEN 20160410\n" + VOUCHER, date(2016, 3, 31)),
        ("#GEN 20160910\n#OMFATTN 20160831", date(2016, 8, 31)),
        ("#GEN 20160910\n#OMFATTN 20151231", date(2016, 9, 10)),
    ],
)
def test_the_day_that_the_books_reach_is_suggested(records, day):
    assert checks.estimate_end_date(parse_books_file(sie(OPEN + records))) == day


@pytest.mark.parametrize(
    ("records", "expected"),
    [
        (OPEN, YearBalance.OPEN),
        (OPEN.replace("-100.00", "-60.00"), YearBalance.UNMOVED),
        (OPEN + "#RES 0 8999 300\n#UB 0 2069 -300", YearBalance.CLOSED),
        (OPEN + "#UB 0 2069 -300", YearBalance.INTO_EQUITY),
    ],
)
def test_rule_books_a_year_balances_in_four_ways(records, expected):
    parsed = parse_books_file(sie(records))

    assert checks.classify_balance(parsed.years[0]) is expected
    assert any("40\u00a0kr" in remark for remark in parsed.remarks) == (expected is YearBalance.UNMOVED)


def _build_sie_with_checksum(encoding: str) -> bytes:
    fields = "".join((CHART + OPEN).replace('"', "").split())
    names = fields.replace("Balanseratresultat", "Balanserat resultat")
    names = names.replace("Driftbidragfrånstaten", "Driftbidrag från staten")
    crc = zlib.crc32(names.replace("deinsatser", "de insatser").encode("cp437"))
    return f"#FLAGGA 0\n#KSUMMA{CHART}{OPEN}#KSUMMA {crc}\n".encode(encoding)


def test_a_checksum_holds_also_when_the_letters_have_been_recoded_or_destroyed():
    assert parse_books_file((DATA / BUREAU).read_bytes()).checksum == 2263581860
    assert (
        parse_books_file(_build_sie_with_checksum("utf-8")).checksum
        == parse_books_file(_build_sie_with_checksum("cp437")).checksum
        is not None
    )

    destroyed = parse_books_file(_build_sie_with_checksum("cp437").decode(errors="replace").encode())
    assert destroyed.checksum is None
    assert "felkodade" in destroyed.remarks[0]


@pytest.mark.parametrize(
    ("content", "error"),
    [
        (sie(OPEN.replace("700.00", "733.25")), "det skiljer 33,25 kr"),
        (sie(OPEN.replace("700.00", "700.005")), "700.005 på rad 15 har fler än två decimaler"),
        (sie(OPEN.replace("700.00", "sju")), "Rad 15 i filen går inte att läsa: ”#RES 0 4010 sju”"),
        (sie("#UB noll 1930 1\n"), "Rad 9 i filen"),
        (sie("#UB 0\n"), "Rad 9 i filen"),
        (sie(VOUCHER), "verifikationer men inga saldon. Be om SIE 4 export (4E)."),
        (sie(""), "inga saldon"),
        (sie(OPEN.partition("#RES")[0]), "inga resultatkonton, och därför saknas 300 kr"),
        (sie("#RES 0 3980 -5"), "inga balanskonton"),
        (sie(OPEN + VOUCHER[:-3]), "slutar mitt i en verifikation"),
        (_build_sie_with_checksum("cp437")[:-30], "slutar mitt i rad 13"),
        (_build_sie_with_checksum("cp437").rpartition(b"#")[0], "slutar före sin kontrollsumma"),
        (_build_sie_with_checksum("cp437").replace(b"Balanserat", b"Annat"), "kontrollsumman ska vara"),
        (_build_sie_with_checksum("cp437")[:-1] + b"x\n", "i filen går inte att läsa"),
        (sie("\r" * 1_000_000), "fler än en miljon rader"),
        (sie() + sie(), "På rad 16 börjar ytterligare en SIE-fil"),
        (sie(OPEN + "".join(f"#RES 0 5{n} 1\n#RES 0 6{n} -1\n" for n in range(500))), "1 000 kon"),
        (sie(OPEN + "".join(f"#OUB 0 4010 {{6 {n}}} 1\n" for n in range(501))), "500 objekt"),
        (b"<!DOCTYPE html><title>404</title>", "Det här är ingen SIE-fil utan en sparad webbsida"),
        (b'<?xml version="1.0"?><Sie xmlns="x">', "SIE 5"),
        (b"%PDF-1.7", "Det här är ingen SIE-fil och ingen saldolista"),
        (b"# Anteckningar\nHej", "Det här är ingen SIE-fil"),
        (bytes(range(256)) * 9, "Det här är ingen SIE-fil"),
        (b" \n", "Filen är tom"),
    ],
    ids=lambda param: param[:25] if isinstance(param, str) else "",
)
def test_rule_books_a_refusal_names_cause_and_difference(refusal, content, error):
    assert error in refusal(content)


def test_a_broken_financial_year_is_read_but_makes_no_book(refusal):
    content = sie().replace(b"20160101 20161231", b"20150701 20160630")

    assert "2015-07-01–2016-06-30" in refusal(
        content, lambda file_content: checks.trim_for_storage(parse_books_file(file_content))
    )
    assert checks.trim_for_storage(parse_books_file(content.replace(b"20160630", b"20161231"))).years[0].results


def test_a_year_before_is_kept_only_when_it_is_sound():
    before = OPEN.replace(" 0 ", " -1 ")
    broken = parse_books_file(sie(OPEN + before.replace("700", "7")))

    assert list(checks.trim_for_storage(parse_books_file(sie(OPEN + before))).years) == [0, -1]
    assert list(checks.trim_for_storage(broken).years) == [0]
    assert "Föregående år" in broken.remarks[0]


def test_file_without_results_that_balances_by_chance_gets_remark():
    assert "varken intäkter" in parse_books_file(sie("#IB 0 1930 5\n#UB 0 1930 5")).remarks[0]


def test_a_checksum_that_was_never_opened_is_left():
    assert parse_books_file(sie(OPEN + "#KSUMMA 1")).checksum is None


@pytest.mark.parametrize(("end", "remarks"), [("", 1), ("\n", 0)])
def test_a_file_that_ends_within_a_projects_amount_is_remarked_on(end, remarks):
    assert len(parse_books_file(sie(f"{OPEN}#PSALDO 0 201606 4010 {{6 1}} 12{end}")).remarks) == remarks


def test_objects_are_chosen_for_each_dimension():
    vouchers = "#VER A 1 20160301 x\n{\n#TRANS 4010 {1 10 6 a} 400\n#TRANS 4010 {1 10 6 b} 300\n}"

    parsed = parse_books_file(
        sie(f"{OPEN}\n#PSALDO 0 201603 4010 {{1 10}} 650\n{vouchers}").replace(b"#SIETYP 1", b"#SIETYP 4")
    )

    parts = {key: amounts["4010"] for key, amounts in parsed.years[0].parts.items()}
    assert parts == {"1:10": 650_00, "6:a": 400_00, "6:b": 300_00}


@pytest.mark.parametrize(("made_on", "proposed"), [("20160108", False), ("20160401", True)])
def test_only_a_late_file_proposes_that_the_year_before_is_whole(made_on, proposed):
    assert checks.is_previous_year_likely_complete(parse_books_file(sie(f"#GEN {made_on}{OPEN}"))) is proposed


def test_a_file_that_says_it_ends_in_november_speaks_against_a_whole_year():
    parsed = parse_books_file(sie("\n#OMFATTN 20161130\n#GEN 20170220" + OPEN))

    doubts = [list(checks.list_period_warnings(parsed, 0, day)) for day in (date(2016, 11, 30), date(2016, 12, 31))]

    assert [len(sentences) for sentences in doubts] == [0, 1]
    assert "2016-11-30" in doubts[1][0]


def test_a_year_that_begins_in_april_has_to_be_explained():
    parsed = parse_books_file(sie().replace(b"20160101", b"20160401"))

    (warning,) = checks.list_period_warnings(parsed, 0, date(2016, 12, 31))

    assert warning.startswith("Bokföringen gäller 2016-04-01–2016-12-31, men")
    assert warning.endswith("Det behöver förklaras i årsredovisningen.")


def test_a_further_dimension_with_too_many_objects_is_left_out_with_a_remark():
    cost_centres = "".join(f"#OUB 0 4010 {{1 {number + 1}}} 1\n" for number in range(checks.MAX_OBJECTS))

    parsed = parse_books_file(sie(f"{OPEN}{PROJECT}#DIM 1 Ansvar\n#PSALDO 0 201603 4010 {{6 1}} 500\n{cost_centres}"))

    assert parsed.years[0].parts == {"6:1": {"4010": 500_00}}
    assert "Indelningen Ansvar har för många objekt och läses inte." in parsed.remarks
