"""The indicator tables of two real årsredovisningar: the same figures, and none of their faults."""

import csv
from dataclasses import replace
from pathlib import Path

import pytest

from app.funding.figures.domain.measures import Gender
from app.kernel.text.rich.rich_text import RichText
from app.reporting.indicators.domain.entries import FigureEntry, Source
from app.reporting.indicators.domain.key_figures import KeyFigure, Question, Share
from app.reporting.indicators.domain.pasted_results import parse_pasted_results
from app.reporting.indicators.domain.report import OWN, SUMMARY, Report
from app.reporting.indicators.domain.results import Trend, aggregate_results, compute_trend, list_implausible_figures

TEXT = (Path(__file__).parents[3] / "data" / "indicators_2021.tsv").read_text(encoding="utf-8")
HEAD, *LINES = TEXT.splitlines()
ROWS = {int(row[0]): row for row in csv.reader(LINES, delimiter="\t")}
NO_COUNT_GIVES = {7, 8, 10, 12, 14, 15, 20}  # "75 % av 23": 17 are 74 %, and 18 are 78 %
RESPONSES = "Grupp\tInkomna svar\tVarav kvinnor\tVarav män\tEj uppgivet kön\n"


def read(text, source=Source.OWN, year=2021):
    return parse_pasted_results(text, source, year)


def table(number):
    return "\n".join([HEAD, "\t".join(ROWS[number])])


def build_report(own_entries, national=(), *, least=3, before=(), comments=None):
    now = aggregate_results(2021, own_entries=own_entries, national=national, min_group_size=least)
    return Report(now, aggregate_results(2020, own_entries=before, min_group_size=least), comments or {})


def read_table_rows(indicator_report, key):
    _, first, *_ = indicator_report.chapter(key).parts
    return {row.label: [cell.text.replace("\xa0", " ") for cell in row.cells] for row in first.rows}


def test_there_are_41_tables():
    assert len(ROWS) == 41


@pytest.mark.parametrize("number", sorted(ROWS.keys() - NO_COUNT_GIVES))
def test_a_table_of_2021_prints_its_key_figure_and_rikets(number):
    _, indicator, _, _, answers, own_share, _, _, riket, *_ = ROWS[number]
    indicator_report = build_report(*(read(table(number), source).entries.values() for source in Source))

    share, of, *_, national, _ = read_table_rows(indicator_report, indicator)["Alla"]

    assert share == ("76 %" if number == 9 else own_share)  # 22 of 29 is 75.9, which was cut
    assert (of.split()[-1], national) == (answers, riket)


@pytest.mark.parametrize("number", sorted(NO_COUNT_GIVES))
def test_rule_share_per_cent_that_no_count_gives_is_refused(number):
    parsed = read(table(number))
    assert not parsed.entries
    assert f"av {ROWS[number][4]} svar går inte ihop" in parsed.left[0]


@pytest.mark.parametrize("number", sorted(NO_COUNT_GIVES - {20}))  # 20 repeats riket's 51 %
def test_the_counts_that_a_refusal_names_print_the_key_figure(number):
    _, indicator, _, _, _, own_share, *_ = ROWS[number]
    counts = read(table(number)).left[0].partition("Skriv i så fall ")[2].partition(".")[0]

    indicator_report = build_report(read(table(number).replace(own_share, counts, 1)).entries.values())

    assert read_table_rows(indicator_report, indicator)["Alla"][:2] == [own_share, counts]


def test_the_tables_are_pasted_as_the_report_prints_them():
    text = "\n".join(
        f"Tabell {number}: {question} ({group}) n {answers}. (föregående års mätning i parentes)\n"
        f"Fråga {indicator}\t{'Svar ja' if indicator == '4' else 'Klart positiva svar'}\t"
        "Varav kvinnor\tVarav män\tRikssnittet\tVarav kvinnor\tVarav män\n\n"
        + "\t".join([group, *(share and f"{share} (50 %)" for share in shares[:6])])
        for number, indicator, group, question, answers, *shares in ROWS.values()
    )
    for source in Source:
        assert read(text, source).entries == read(TEXT, source).entries


@pytest.mark.parametrize("number", [2, 5, 14, 15, 18])
def test_a_total_outside_both_women_and_men_is_named(number):
    parsed = read(table(number))
    assert "ligger utanför både kvinnor" in " ".join(parsed.remarks + parsed.left)


def test_the_whole_report_is_pasted_at_once_and_its_repeated_question_is_named():
    parsed = read(TEXT, Source.NATIONAL)
    assert len(parsed.entries) == 40
    assert parsed.left[0].endswith("Samma fråga står redan på rad 41.")
    assert parsed.entries["1.ongoing"] == FigureEntry("1.ongoing", 75, women_part=76, men_part=73)


@pytest.mark.parametrize(
    ("row", "fault"),
    [
        ("Deltagare avslutade\t26 (26)\t6\t13\t6", "blir 25, men antalet svar är 26"),
        ("Deltagare pågående\t61\t26\t26\t8", "blir 60, men antalet svar är 61"),
    ],
)
def test_genders_that_do_not_add_up_to_the_answers_are_refused(row, fault):
    parsed = read(RESPONSES + row)
    assert not parsed.entries
    assert fault in parsed.left[0]


@pytest.mark.parametrize(
    ("answers", "total"), [((31, 26, 17, 25, 5), 98), ((26, 26, 17, 12, 4), 86), ((61, 16, 16, 16, 4), 112)]
)
def test_a_wrong_total_is_named_and_the_report_counts_its_own(answers, total):
    groups = ("Deltagare pågående", "Deltagare avslutade", "Personal", "Chefsgrupp", "Styrelse")
    rows = [f"{group}\t{n}" for group, n in zip(groups, answers, strict=True)]

    parsed = read(RESPONSES + "\n".join([*rows, f"Totalt antal enkäter\t{total}"]))

    assert parsed.left[0].endswith(f"Summan är {total}, men grupperna blir {sum(answers)}.")
    summary = build_report(parsed.entries.values()).overview()[0].parts[0]
    assert summary == f"År 2021 kom det in {sum(answers)} svar."


def test_a_question_with_more_answers_than_its_group_is_named():
    own_entries = [*read(RESPONSES + "Styrelse\t4 (5)").entries.values(), *read(table(30)).entries.values()]
    warnings = [text for _, text in list_implausible_figures(build_report(own_entries).now)]
    assert warnings == ["Frågan har 5 svar, men gruppen har bara 4."]


def test_rule_small_the_seven_managers_of_2024_are_hidden_and_the_eleven_are_not():
    indicator_report = build_report([FigureEntry("12.managers", 5, 7), FigureEntry("1.ended", 9, 11)], least=10)
    assert read_table_rows(indicator_report, "12")["Alla"][:2] == ["dolt", "dolt"]
    assert read_table_rows(indicator_report, "1")["Alla"][:2] == ["82 %", "9 av 11"]
    assert "De nationella indikatorerna är 16." in indicator_report.method().parts[2]


def test_a_comment_that_names_other_per_cent_than_the_tables_is_pointed_out():
    comments = {"1": "Nu 81 %, mot 100 procent förra året.", SUMMARY: "Hela 82% är nöjda."}
    indicator_report = build_report(
        [FigureEntry("1.ended", 9, 11)], before=[FigureEntry("1.ended", 16, 16)], comments=comments
    )
    assert (indicator_report.list_unmatched_percentages("1"), indicator_report.list_unmatched_percentages(SUMMARY)) == (
        ["81\xa0%"],
        [],
    )
    assert read_table_rows(indicator_report, "1")["Alla"][2:5] == ["100 %", "16 av 16", "↓ Lägre"]


@pytest.mark.parametrize(
    ("now", "other", "expected"),
    [
        (Share(9, 11), Share(16, 16), Trend.DOWN),  # two persons
        (Share(10, 11), Share(11, 11), Trend.SAME),  # exactly one
        (Share(80, 100), Share(8, 11), Trend.SAME),  # one answer of last year's
        (Share(820, 1000), Share(800, 1000), Trend.SAME),
        (Share(830, 1000), Share(800, 1000), Trend.UP),
        (Share(20, 25), 76, Trend.SAME),
        (Share(20, 25), 75, Trend.UP),
    ],
)
def test_rule_margin_an_arrow_needs_more_than_two_points_and_one_answer(now, other, expected):
    assert compute_trend(now, other) is expected


def test_women_and_men_are_printed_from_their_counts():
    entry = FigureEntry("1.ongoing", 20, 26, 13, 14, 7, 12)
    indicator_report = build_report([entry], [FigureEntry("1.ongoing", 75, women_part=76, men_part=73)], least=10)
    assert read_table_rows(indicator_report, "1")["Kvinnor"] == ["93 %", "13 av 14", "–", "–", "–", "76 %", "↑ Högre"]
    assert indicator_report.now.answered[0].genders[Gender.MEN] == Share(7, 12)


def test_rikets_total_outside_both_women_and_men_is_named():
    indicator_report = build_report([], [FigureEntry("1.ongoing", 70, None, 76, None, 73)])
    assert [text[:12] for _, text in list_implausible_figures(indicator_report.now)] == ["Riket: Alla "]


def test_a_formatted_comment_keeps_its_formats_after_the_label():
    def read_blocks(*blocks):
        report = build_report([FigureEntry("1.ended", 9, 11)], comments={"1": RichText.from_blocks(blocks)})
        return report.chapter("1").parts[-1].blocks

    bold, heading = {"fran": 0, "till": 10, "fet": True}, {"mellanrubrik": "Orsaker"}

    assert read_blocks({"stycke": "Bra år.", "utseende": [{"fran": 0, "till": 3, "kursiv": True}]}, heading) == [
        {"stycke": "Kommentar: Bra år.", "utseende": [bold, {"fran": 11, "till": 14, "kursiv": True}]},
        heading,
    ]
    assert read_blocks(heading) == [{"stycke": "Kommentar:", "utseende": [bold]}, heading]


def test_an_own_question_without_a_scale_has_a_chart_and_no_table():
    report = build_report([])
    question = Question("egen-1", "deltagare", "Deltagare", "Hur fick du veta om insatsen?", answers=("Brev", "Samtal"))
    now = replace(report.now, figures={question: KeyFigure(question, {Gender.ALL: Share(0, 10)}, spread=(4, 6))})

    parts = replace(report, now=now).chapter(OWN).parts

    assert [type(part).__name__ for part in parts] == ["Chart"]


def test_a_suggested_count_gives_the_per_cent_when_it_is_rounded():
    row = [*ROWS[7][:4], "23", "63 %", "", "", *ROWS[7][8:]]  # 14 of 22 is 63.6, which only cutting makes 63

    (refusal,) = read("\n".join([HEAD, "\t".join(row)])).left

    assert "15 av 24" in refusal
