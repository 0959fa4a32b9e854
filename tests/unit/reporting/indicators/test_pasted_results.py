"""Tables as people paste them."""

import pytest

from app.kernel.text.parsing import ParseError
from app.reporting.indicators.documents import build_paste_template
from app.reporting.indicators.domain.entries import LABELS, FigureEntry, Source
from app.reporting.indicators.domain.pasted_results import parse_pasted_results

NATIONAL, OWN = Source.NATIONAL, Source.OWN
USEFUL = "Får du stödet på ett sätt som är till stor nytta för dig?"
RIKET = "Indikator\tGrupp\tRiket\n1\tDeltagare pågående\t"
COUNTS = "Indikator;Grupp;Positiva svar;Antal svar;Kvinnor;Män\n1;Pågående;"


@pytest.mark.parametrize(
    "cell", ["87%", "87\xa0%", "0,87", "0.87", "87", "86,5 %", "0,8712", "87 % (90 %)", "87 av 100"]
)
def test_ordinary_spellings_of_a_share(cell):
    assert parse_pasted_results(RIKET + cell, NATIONAL, 2024).entries == {"1.ongoing": FigureEntry("1.ongoing", 87)}


@pytest.mark.parametrize(
    "text",
    [
        f"Resultat riket 2024\r\n\r\n\tFRÅGA\tANDEL\r\n\t{USEFUL.upper()}\t87%\r\n\r\n",
        f'Fråga,Andel\n"{USEFUL} (Deltagare, pågående)","0,87"',
        "Indikator|Grupp|Älvbygden|Hela landet\n1|Pågående|50 %|87 %",
        "Indikator\tDeltagare pågående\tPersonal\tStyrelse\n1\t87 %\t–\n",
        "Indikator;Grupp;Andel negativa;Andel positiva\n1;Deltagare pågående;5%;87%",
        "Område;Grupp;Indikator;Andel\nÄlvbygden;Pågående;1;60 %\nRiket;Pågående;1;87 %",
        "Indikator;Grupp;Andel\n1;Pågående;60 %\n;Riket;87 %",
        "Förbund;Kod;Andel\nÄlvbygden;1.ongoing;60 %\nRiket;;87 %\nÄlvbygden;2.ongoing;61 %",
        f"Kod;Fråga;Riket\n1.ongoing;{USEFUL};87\nTotalt;;87\n2.ongoing",
        "Kod;Riket 2023;Riket 2024;Förändring\n1.ongoing;50;87;37",
        "Nr\tFörbundet\tRiket\nDeltagare pågående\n1\t50 %\t87 %\n2\t\t-",
        "År\tGrupp\tIndikator\tAndel\tKommentar\n2024\tpågående\tIndikator 1\t87\tChefen? Bra",
    ],
)
def test_ordinary_shapes_of_a_table(text):
    parsed = parse_pasted_results(text, NATIONAL, 2024)
    assert (list(parsed.entries.values()), parsed.left) == ([FigureEntry("1.ongoing", 87)], [])


def test_columns_in_any_order():
    parsed = parse_pasted_results("Män,Kvinnor,Riket,Grupp,Indikator\n73,76,75,Pågående,1", NATIONAL, 2024)
    assert parsed.entries["1.ongoing"] == FigureEntry("1.ongoing", 75, women_part=76, men_part=73)


@pytest.mark.parametrize(
    "text",
    [
        (";;Kvinnor;;Män;;Totalt\nIndikator;Grupp;2023;2024;2023;2024;2023;2024\n1;Pågående;70%;76%;71%;73%;72%;75%"),
        (
            "Indikator;Grupp;Förbundet;;;Riket;;\n;;Alla;Kvinnor;Män;Alla;Kvinnor;Män\n"
            "1;Pågående;80%;93%;82%;75%;76%;73%"
        ),
        "Grupp;Fråga;Kön;Andel\nPågående;1;Totalt;75\n;;Kvinnor;76\n;;Män;73",
    ],
)
def test_two_rows_of_headings_and_a_question_by_its_number(text):
    parsed = parse_pasted_results(text, NATIONAL, 2024)
    assert list(parsed.entries.values()) == [FigureEntry("1.ongoing", 75, women_part=76, men_part=73)]


def test_merged_cells_and_a_row_for_each_gender():
    text = "Indikator\tGrupp\tKön\tRiket\n1\tPågående\tKvinnor\t0,9\n\t\tMän\t0,8\n"
    text += "\tPågående\tTotalt\t0,85\n\tVid avslut\t\t1\n11\t\t\t0,4"
    assert list(parse_pasted_results(text, NATIONAL, 2024).entries.values()) == [
        FigureEntry("1.ongoing", 85, women_part=90, men_part=80),
        FigureEntry("1.ended", 100),
        FigureEntry("11", 40),
    ]


@pytest.mark.parametrize(
    ("text", "entry"),
    [
        (COUNTS + "20;25;13 av 14;7/11", FigureEntry("1.ongoing", 20, 25, 13, 14, 7, 11)),
        (COUNTS + "20.0;25.0", FigureEntry("1.ongoing", 20, 25)),
        (COUNTS + "0,8;25", FigureEntry("1.ongoing", 20, 25)),
        ("Kod;Sällan;Ofta;För det mesta;Alltid\n1.ongoing;2;3;12;8", FigureEntry("1.ongoing", 20, 25)),
        ("Kod;Alltid;Ofta;Vet ej;Totalt\n1.ongoing;18;7;2;27", FigureEntry("1.ongoing", 18, 25)),
        ("Grupp;Svar;Svarsfrekvens\nPersonal;22;71 %\nSumma;22", FigureEntry("svar.staff", 22)),
        ("Förbund;Kod;Positiva svar;Svar\nRiket;1.ongoing;75;100\nÄlven;;20;25", FigureEntry("1.ongoing", 20, 25)),
        ("Grupp;Svar;Tillfrågade;Svarsfrekvens\nPersonal;22;31;71 %", FigureEntry("svar.staff", 22, 31)),
    ],
)
def test_own_counts(text, entry):
    parsed = parse_pasted_results(text, OWN, 2024)
    assert (list(parsed.entries.values()), parsed.left) == ([entry], [])


@pytest.mark.parametrize(
    ("text", "source", "cause"),
    [
        (RIKET + "870", NATIONAL, "mellan 0 och 100"),
        (RIKET + "1", NATIONAL, "både 1 % och 100 %"),
        (RIKET + "bra 5", NATIONAL, "går inte att läsa"),
        ("Indikator\tGrupp\tRiket\n1\tAllmänheten\t50", NATIONAL, "”Allmänheten” finns inte"),
        ("\tPositiva svar\tRiket\nPersonal\t80 %\t75 %", NATIONAL, "frågan saknas"),
        ("Indikator\tRiket\n1\t50", NATIONAL, "Skriv gruppen också"),
        ("Indikator\tGrupp\tRiket\n8\tPersonal\t50", NATIONAL, "Skriv frågan också"),
        ("Indikator\tGrupp\tRiket\n1\tStyrelse\t50", NATIONAL, "finns inte bland"),
        ("Kod\tÅr\tRiket\n1.ongoing\t2023\t50", NATIONAL, "gäller 2023"),
        ("Kod\tRiket\tKvinnor\n1.ongoing\t\t50", NATIONAL, "Talet för alla saknas"),
        ("\tSvar\nPersonal\t22\nSAMKRAFT\t8", OWN, "vilken grupp och fråga"),
        ("Indikator;Grupp;Positiva;Svar\n;Personal;20;25", OWN, "frågan saknas"),
        ("Indikator;Grupp;Positiva;Svar\nn/a;Personal;20;25", OWN, "inget nummer"),
        (COUNTS + "26;25", OWN, "större än helheten"),
        (COUNTS + "20", OWN, "Antalet svar saknas"),
        (COUNTS + ";25", OWN, "Resultatet saknas"),
        (COUNTS + "-2;25", OWN, "mindre än noll"),
        (COUNTS + "80 %", OWN, "av hur många"),
        (COUNTS + "80 %;500", OWN, "flera antal"),
        (COUNTS + "20;25,5", OWN, "inget antal"),
        (COUNTS + "20;25;13 av 14;9 av 11", OWN, "tillsammans fler än alla"),
        ("Grupp;Fråga;Positiva;Svar\nPågående;7;20;25", OWN, "på blanketten är inte indikator 7"),
        ("Kod;Riket\n1.ongoing;50\nhär står en lång mening utan någon fråga;50", NATIONAL, "finns inte bland"),
        ("Kod;Ja;Nej\n4.ongoing;70%;30%", NATIONAL, "Lägg ihop"),
        ("Kod;Ja;Nej\n1.ongoing;2;3", OWN, "har inte svaret"),
    ],
)
def test_a_row_that_cannot_be_kept_is_named_with_its_cause(text, source, cause):
    (error,) = parse_pasted_results(text, source, 2024).left
    assert error.startswith("Rad ")
    assert cause in error


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("1\tPågående\t87", "med sin rubrikrad"),
        ("Kod\tRiket 2023\n1.ongoing\t87", "”Riket 2023”"),
        ("Fråga 1 Svar Riket\nDeltagare, pågående 80% (69 %) 75 % (77%)", "från en PDF"),
        ("a\n" * 501, "fler än 500 rader"),
    ],
)
def test_what_is_no_table_of_the_year_is_refused(text, cause):
    with pytest.raises(ParseError, match=cause):
        parse_pasted_results(text, NATIONAL, 2024)


def test_a_title_about_another_year_is_pointed_out():
    (remark,) = parse_pasted_results(f"Riket 2023\n{RIKET}87", NATIONAL, 2024).remarks
    assert remark == "Rubriken nämner 2023, men talen sparas på 2024."


@pytest.mark.parametrize(("source", "cells"), [(NATIONAL, ["50 %"]), (OWN, ["5", "10"])])
def test_the_sheet_to_fill_is_read_back_whole(source, cells):
    head, *rows = build_paste_template(source)
    text = "\n".join(map("\t".join, [head, *([*row, *cells] for row in rows)]))
    parsed = parse_pasted_results(text, source, 2024)
    assert (list(parsed.entries), parsed.left, parsed.remarks) == (list(LABELS), [], [])
    assert parsed.unread == []


def test_a_count_of_so_many_under_the_heading_svar_is_the_result():
    parsed = parse_pasted_results(f"Grupp\tFråga\tSvar\nDeltagare pågående\t{USEFUL}\t2 av 3", OWN, 2024)
    assert list(parsed.entries.values()) == [FigureEntry("1.ongoing", 2, 3)]


@pytest.mark.parametrize(
    ("text", "unread"),
    [
        (f"{RIKET}87", []),
        (f"2\tAvslutade\t55 %\n{RIKET}87", ["Rad 1: ”2”, ”Avslutade” och ”55 %”."]),
        (f"{RIKET}87\t44", ["En kolumn utan rubrik: ”44”."]),
        ("Kod;Riket 2023;Riket 2024\n1.ongoing;50;87", ["Kolumnen ”Riket 2023”: ”50”."]),
        ("Kod;Riket;Kommentar\n1.ongoing;87;Osäkert", ["Kolumnen ”Kommentar”: ”Osäkert”."]),
        ("Kod;Riket\n1.ongoing;87\nTotalt;80", ["Rad 3 (Totalt): ”80”."]),
        ("Nr;Pågående;Personal;Alla\n1;87;;80", ["En kolumn utan rubrik: ”80”."]),
    ],
)
def test_figures_that_are_not_read_are_listed(text, unread):
    understood = parse_pasted_results(text, NATIONAL, 2024)

    assert (list(understood.entries), understood.unread) == (["1.ongoing"], unread)
