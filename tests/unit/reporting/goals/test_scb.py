"""SCB's table in the layouts that Statistikdatabasen saves. The numbers are invented."""

import io

import pytest
import xlsxwriter

from app.funding.figures.domain.measures import Gender
from app.kernel.core.errors import DomainError
from app.reporting.goals.domain import equivalents
from app.reporting.goals.models import EquivalentsFile
from app.reporting.goals.queries import merge_figures, select_figures
from app.reporting.goals.services.equivalents import MAX_FILE_BYTES, parse_scb_file

OURS = ["Bodens", "Piteå"]
TITLE = (
    "Antal helårsekvivalenter i åldrarna 20-64 år som försörjdes med sociala ersättningar och "
    "bidrag efter region, kön, åldersgrupp, tabellinnehåll och månad"
)
FIGURES = {
    ("Boden", Gender.MEN, 2020, 1): (900, 8000),
    ("Boden", Gender.MEN, 2020, 2): (910, 8010),
    ("Boden", Gender.WOMEN, 2020, 1): (1100, 7400),
    ("Riket", Gender.MEN, 2020, 1): (340000, 2990000),
    ("Riket", Gender.MEN, 2020, 2): (341000, 2991000),
}
SUM = "Summa helårsekvivalenter"
WIDE = f"""\
"region","kön","åldersgrupp","{SUM} 2020M01","{SUM} 2020M02","Folkmängd 2020M01",\
"Folkmängd 2020M02","Andel av befolkningen 20-64 år 2020M01"
"00 Riket","män","20-64 år",340000,341000,2990000,2991000,11.4
"2582 Boden","män","20-64 år",900,910,8000,8010,11.3
"2582 Boden","män","20-65 år",920,930,8200,8210,11.2
"2582 Boden","kvinnor","20-64 år",1100,..,7400,7410,14.9
"""
LONG = f'"region";"kön";"månad";"tabellinnehåll";"{TITLE}"\n' + "".join(
    f'"{region}";"{"män" if whom is Gender.MEN else "kvinnor"}";"2020M0{month}";"{measure}";{n}\n'
    for (region, whom, _, month), numbers in FIGURES.items()
    for measure, n in zip((SUM, "Folkmängd"), numbers, strict=True)
)
SHEET = [
    [TITLE],
    [],
    ["", "", "", "", SUM, "", "Folkmängd"],
    ["", "", "", "", "2020M01", "2020M02", "2020M01", "2020M02"],
    ["00", "Riket", "1", "män", 340000, 341000, 2990000, 2991000],
    ["2582", "Boden 1)", "1", "män", 900, 910, "8 000", 8010],
    ["", "", "2", "kvinnor", 1100, "..", 7400, 7410],
    [],
    ["1) Uppgiften om ekonomiskt bistånd för kvinnor saknas 2020M02."],
    ["Senaste uppdatering:"],
    ["20210325 09:30"],
    ["Enhet:"],
    ["Folkmängd:", "antal"],
]
REGIONS_OVER = f"""\
;;Riket;Boden;
;;män;män;kvinnor
2020M01;{SUM};340000;900;1100
;Folkmängd;2990000;8000;7400
2020M02;{SUM};341000;910;..
;Folkmängd;2991000;8010;7410
"""


def workbook(*sheets):
    out = io.BytesIO()
    with xlsxwriter.Workbook(out, {"in_memory": True}) as book:
        for rows in sheets:
            sheet = book.add_worksheet()
            for n, row in enumerate(rows):
                sheet.write_row(n, 0, row)
    return out.getvalue()


LAYOUTS = {
    "commas": WIDE.encode("cp1252"),
    "commas under a title": f'"{TITLE}"\r\n\r\n{WIDE}'.encode("utf-8-sig"),
    "tabs": WIDE.replace(",", "\t").replace("-6", "–6").encode("utf-16"),
    "a sum of one's own": f"{WIDE}Summa,,,1,2,3,4,\n".encode(),
    "a number a row": LONG.encode(),
    "excel": workbook([["Om tabellen"]], SHEET),
    "a column of one's own": workbook([["", "Kollad" if row[4:] else "", *row] for row in SHEET]),
    "columns the other way": "\n".join(
        ";".join(reversed(line.split(";"))) + ";" for line in LONG.splitlines()
    ).encode(),
    "regions as columns": REGIONS_OVER.encode(),
}


@pytest.mark.parametrize("layout", LAYOUTS)
def test_every_layout_gives_the_same_figures(layout):
    parsed = parse_scb_file(LAYOUTS[layout], OURS)

    assert parsed.figures == FIGURES
    assert parsed.remarks[-1] == "Piteå kommun finns inte i filen."


@pytest.mark.parametrize("layout", LAYOUTS)
def test_only_what_somebody_has_added_is_listed_as_unread(layout):
    added = {
        "a sum of one's own": ("Rad 6: ”Summa”, ”1”, ”2”, ”3” och ”4”.",),
        "excel": ("Bladet Sheet1, en rad: ”Om tabellen”.",),
        "a column of one's own": ("Kolumnen ”Kollad”: ”Kollad”, ”Kollad” och ”Kollad”.",),
    }

    assert parse_scb_file(LAYOUTS[layout], OURS).unread == added.get(layout, ())


def test_two_dots_are_named_and_never_read_as_nought():
    remarks = parse_scb_file(WIDE.encode(), OURS).remarks

    assert remarks[0] == "Filen saknar uppgift för Boden, kvinnor, februari 2020."


def test_ten_years_side_by_side_in_a_workbook_are_all_read():
    months = [f"{year}M{month:02}" for year in range(2014, 2024) for month in range(1, 13)]
    heads = [["", SUM, *[""] * 119, "Folkmängd"], ["", *months, *months]]

    parsed = parse_scb_file(workbook([*heads, ["Boden", *[2000] * 120, *[15000] * 120]]), OURS)

    assert list(parsed.figures.values()) == [(2000, 15000)] * 120


def test_the_six_benefits_are_added_when_their_sum_was_not_chosen():
    text = (
        "region;månad;Sjukpenning;Sjuk- och aktivitetsersersättning;Arbetslöshetsersättning;"
        "Arbetsmarknadsåtgärder;Ekonomiskt bistånd;Etableringsersättning;Folkmängd\n"
        "Boden;2020M01;1;2;3;4;5;6,5;100\n"
    )

    assert parse_scb_file(text.encode(), OURS).figures == {("Boden", Gender.ALL, 2020, 1): (22, 100)}


MANY = f"region;månad;{SUM};Folkmängd\n" + "".join(f"By{'a' * n};2020M01;1;9\n" for n in range(31))


def test_of_the_whole_country_only_the_members_are_kept():
    parsed = parse_scb_file(f"{MANY}Boden;2020M01;2;9\n".encode(), OURS)

    assert [key[0] for key in parsed.figures] == ["Boden"]


@pytest.mark.parametrize(
    ("text", "code", "detail"),
    [
        (WIDE.replace("Folkmängd", "Sjukpenning"), "lacks", "Folkmängd"),
        (WIDE.replace(SUM, "Sjukpenning"), "lacks", SUM),
        (WIDE.replace('"20-64 år"', '"20-65 år"'), "twice", "Boden, män, januari 2020"),
        (f"kön;månad;{SUM};Folkmängd\nmän;2020M01;1;9\n", "lacks", "namn"),
        (WIDE.replace("20-65", "20-64"), "twice", "Boden, män, januari 2020"),
        (WIDE.replace("900,", "9000,"), "over_whole", "Boden, män, januari 2020"),
        (WIDE.replace("900,", "9oo,"), "unreadable", "9oo"),
        (WIDE.replace("M01", "").replace("M02", ""), "no_table", ""),
        (LONG.replace(";910", ";#SAKNAS!"), "unreadable", "#SAKNAS!"),
        ("", "no_table", ""),
        (MANY, "too_many", "30"),
        ("%PDF-1.7", "not_read", "ingen tabell"),
        ("x" * (MAX_FILE_BYTES + 1), "too_large", ""),
    ],
    ids=lambda value: value[:12],
)
def test_a_refusal_names_its_cause(text, code, detail):
    with pytest.raises(DomainError) as caught:
        parse_scb_file(text.encode(), OURS)

    assert caught.value.code == f"equivalents.{code}"
    assert detail in str(caught.value.details)


def test_half_a_year_is_compared_with_the_same_months_and_kommuner_are_weighed():
    figures = {
        (region, whom, year, month): (count + (500 if month == 12 else 0), inhabitants)
        for region, inhabitants, counts in (("Boden", 1000, (141, 133)), ("Piteå", 9000, (900, 900)))
        for year, count, months in zip((2019, 2020), counts, ((1, 2, 12), (1, 2)), strict=True)
        for month in months
        for whom in (Gender.WOMEN, Gender.MEN)
    }

    chart, _ = equivalents.build_exhibits(figures, OURS, 2020)

    assert [[row.label, *(cell.text for cell in row.cells)] for row in chart.table.rows] == [
        ["Boden", "13,3\xa0%", "14,1\xa0%", "−0,8"],
        ["Piteå", "10,0\xa0%", "10,0\xa0%", "0,0"],
        ["Förbundets kommuner", "10,3\xa0%", "10,4\xa0%", "−0,1"],
    ]
    assert chart.table.caption.endswith("januari–februari 2020")
    first, _ = equivalents.build_exhibits(figures, OURS, 2019)
    assert [cell.text for cell in first.table.rows[0].cells[1:]] == ["–", "–"]
    assert equivalents.compute_trend_reading(figures, OURS, 2020).value == 1
    assert equivalents.compute_trend_reading(figures, OURS, 2019).value is None
    assert equivalents.build_exhibits(figures, OURS, 2021) == ()
    del figures["Boden", Gender.MEN, 2020, 2]
    assert "i Boden och Piteå (10,3\xa0%) januari 2020" in (
        equivalents.compute_trend_reading(figures, [*OURS, "Luleå"], 2020).words
    )


def test_names_in_steps_with_a_row_each():
    text = f"{TITLE}\n\n;;;;2020M01\n2582 Boden\n;män\n;;20-64 år\n;;;{SUM};900\n;;;Folkmängd;8000\n"
    text += f";kvinnor\n;;20-64 år\n;;;{SUM};1100\n;;;Folkmängd;7400\n\nKälla: SCB\n"

    figures = parse_scb_file(text.encode(), OURS).figures

    assert figures == {key: numbers for key, numbers in FIGURES.items() if key[::3] == ("Boden", 1)}


def test_a_later_file_replaces_a_month_whole():
    by_gender = EquivalentsFile(rows=[[*key, *numbers] for key, numbers in FIGURES.items()])
    totals = EquivalentsFile(rows=[["Boden", "all", 2020, 1, 1900, 15400]])

    figures = merge_figures([by_gender, totals])

    assert [key[1:] for key in figures if key[0] == "Boden"] == [(Gender.MEN, 2020, 2), (Gender.ALL, 2020, 1)]


def with_assistance(*rows, ages="20–64"):
    head = f"region;åldersgrupp;kön;månad;{SUM};Ekonomiskt bistånd;Folkmängd\n"
    return (head + "".join(f"Boden;{ages} år;{row};15000\n" for row in rows)).encode()


@pytest.mark.parametrize("unreported", ["2024M02", "2025M02"])
def test_a_month_without_reported_assistance_is_left_out_of_both_years(unreported):
    counts = {"2024M01": 2010, "2024M02": 2010, "2025M01": 2110, "2025M02": 2110}
    rows = [
        f"totalt;{month};{count - 320};0" if month == unreported else f"totalt;{month};{count};320"
        for month, count in counts.items()
    ]

    file = parse_scb_file(with_assistance(*rows), ["Bodens"])

    assert (len(file.figures), len(file.remarks)) == (3, 1)
    reading = equivalents.compute_trend_reading(file.figures, ["Bodens"], 2025)
    assert reading.value == 0
    assert "(14,1\xa0%) januari 2025, mot 13,4" in reading.words


def test_no_assistance_for_one_gender_is_a_count():
    file = parse_scb_file(with_assistance("män;2024M01;90;0", "kvinnor;2024M01;80;2"), ["Bodens"])

    assert (len(file.figures), file.remarks) == (2, ())


def test_a_file_with_only_unreported_months_is_refused():
    with pytest.raises(DomainError, match=r"equivalents\.unreported"):
        parse_scb_file(with_assistance("totalt;2024M01;90;0"), OURS)


def test_the_age_span_is_read_from_the_file():
    file = parse_scb_file(with_assistance("totalt;2024M01;90;5", ages="20-65"), OURS)
    titled = f"Antal i åldrarna 20-66 år\n\nregion;månad;{SUM};Folkmängd\nBoden;2020M01;1;9\n"

    assert (file.ages, parse_scb_file(titled.encode(), OURS).ages) == ("20–65", "20–66")
    chart, table = equivalents.build_exhibits(file.figures, OURS, 2024, file.ages)
    assert "20–65 år" in chart.table.caption
    assert "Invånare 20–65 år" in table.columns
    assert parse_scb_file(WIDE.encode(), OURS, "20–65").figures["Boden", Gender.MEN, 2020, 1][0] == 920


def test_age_spans_are_never_compared():
    files = [
        EquivalentsFile(ages=ages, rows=[["Boden", "all", year, 1, 1900, 15400]])
        for ages, year in (("20–64", 2024), ("20–65", 2025))
    ]

    figures, ages = select_figures(files, 2025)

    assert (equivalents.list_years(figures), ages) == ([2025], "20–65")
    assert select_figures(files, 2024)[1] == "20–64"
