"""Goals, the gender index and participants' tables, with the figures of two real reports."""

from dataclasses import replace
from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.funding.figures.domain.goals import GoalVerdict
from app.funding.figures.domain.measures import FigureCount, Gender, Measure, merge_with_default_choices
from app.kernel.core.errors import DomainError
from app.reporting.goals.domain import chapters, gender_index, goals, require_valid_texts
from app.reporting.goals.domain.gender_index import Pair
from app.reporting.goals.domain.goals import YARDSTICKS, Area, Bound, Reading
from app.reporting.goals.domain.participants import aggregate_participants

LEAST, MOST = Bound.AT_LEAST, Bound.AT_MOST


def judge_goal(measure, target, result="", bound=LEAST, comment="", **readings):
    aim = goals.build_aim("Målet", YARDSTICKS[measure], bound, target)
    return goals.judge_goal(replace(aim, result=result, comment=comment), readings, 5)


def plain(text):
    return text.replace("\xa0", " ")


def get_error_code(act, *args, **kwargs):
    with pytest.raises(DomainError) as caught:
        act(*args, **kwargs)
    return caught.value.code


# Where the report for 2024 prints only per cent, the whole is its number of participants or ended.
ALL_115 = ("persons", 100, "115 av 115 deltagare")
GOALS_2024 = {
    "3 av 5": [
        ("persons", 100, "28 av 28 deltagare"),
        ("persons", 90, "18 av 20 svarande"),
        ("persons", 90, "18 av 20 svarande"),
        ("share", 50, "1 av 3 avslut"),
        ("yes", None, "Nej"),
    ],
    "7 av 8": [
        *[ALL_115] * 4,
        ("number", 4, "5"),
        ("number", 2, "3"),
        ("yes", None, "Ja"),
        ("persons", 40, "13 av 54 avslutade"),
    ],
    "1 av 3": [("yes", None, "Ja"), ("number", 4, "3"), ("persons", 40, "2 av 18 avslutade")],
    "4 av 5": [
        ("yes", None, "Ja"),
        ("persons", 50, "13 av 17 avslutade"),
        ("persons", 90, "18 av 20 svarande"),
        ("number", 10, "10"),
        ("yes", None, "Nej"),
    ],
}


@pytest.mark.parametrize("printed", GOALS_2024)
def test_the_goals_of_2024_are_counted_as_they_were_printed(printed):
    assert chapters.summarize_goals([judge_goal(*goal) for goal in GOALS_2024[printed]]).startswith(printed)


@pytest.mark.parametrize(
    ("goal", "verdict"),
    [
        (("number", 85, "84 st", MOST), GoalVerdict.REACHED),
        (("number", 85, "86", MOST), GoalVerdict.MISSED),
        (("number", 1200, "1 200"), GoalVerdict.REACHED),
        (("share", 66, "132 av 200 möten"), GoalVerdict.REACHED),
        (("share", 66, "131 av 200 möten"), GoalVerdict.MISSED),
        (("share", 66), GoalVerdict.OPEN),
        (("work", 40), GoalVerdict.OPEN),
    ],
)
def test_a_result_is_held_against_its_target_unrounded(goal, verdict):
    assert judge_goal(*goal).verdict is verdict


@pytest.mark.parametrize(
    ("result", "bound", "percent", "verdict"),
    [
        ("111 av 131", LEAST, "84,7", GoalVerdict.MISSED),
        ("8 499 av 10 000", LEAST, "84,99", GoalVerdict.MISSED),
        ("111 av 131", MOST, "85", GoalVerdict.REACHED),
        ("112 av 131", MOST, "85,5", GoalVerdict.MISSED),
        ("100 av 131", LEAST, "76", GoalVerdict.MISSED),
    ],
)
def test_a_share_that_misses_by_its_decimals_is_printed_with_them(result, bound, percent, verdict):
    outcome = judge_goal("share", 85, f"{result} möten", bound)

    assert (plain(outcome.result), outcome.verdict) == (f"{result} möten ({percent} %)", verdict)


def test_a_part_of_a_year_is_not_judged():
    outcome = judge_goal("new", 100, new=Reading("25", 25, early=True))

    assert (outcome.result, chapters.verdict_cell(outcome).text) == ("Hittills: 25", "Inte bedömt")
    assert chapters.summarize_goals([outcome]) == "Inget mål är bedömt."


@pytest.mark.parametrize(
    ("measure", "result", "code"),
    [
        ("persons", "77 % (77/104 svarande)", "social.no_share"),  # 2020: it is 74 %
        ("persons", "28 av 92 avslutade (31 %)", "social.no_share"),  # 2024: it is 30 %
        ("persons", "90 %", "social.no_share"),
        ("share", "de flesta", "social.no_share"),
        ("share", "28 av 92", "social.no_share"),
        ("share", "0 av 0 möten", "social.no_share"),
        ("share", "12 av 10 möten", "social.over_whole"),
        ("number", "40 %", "social.no_number"),
        ("number", "några", "social.no_number"),
    ],
)
def test_rule_share_a_typed_result_has_part_and_whole(measure, result, code):
    assert get_error_code(judge_goal, measure, 50, result) == code


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("77% (77/104) av de som svarat", "social.other_share"),
        ("Det gällde 28 av 92 avslutade (31 %).", "social.other_share"),
        ("Se 19121212-1212.", "social.personal_number"),
    ],
)
def test_prose_neither_contradicts_its_own_numbers_nor_names_a_person(text, code):
    require_valid_texts(text="74 % (77/104), 28 av 92 (30 procent) och 1 200 av 2 400 (50 %).")

    assert get_error_code(require_valid_texts, text=text) == code


@pytest.mark.parametrize(
    ("target", "code"), [(None, "social.no_target"), (-1, "social.no_target"), (101, "social.over_hundred")]
)
def test_a_target_suits_its_measure(target, code):
    assert get_error_code(judge_goal, "work", target) == code


@pytest.mark.parametrize(
    ("typed", "expected", "verdict"),
    [
        ("59 av 60 svarande", "Fler än 55 av 60 svarande", GoalVerdict.REACHED),  # 2020: the one
        ("2 av 18 avslutade", "Färre än 5 av 18 avslutade", GoalVerdict.MISSED),
        ("1 av 1 avslutade", "För få för att redovisas", GoalVerdict.OPEN),
    ],
)
def test_rule_small_a_result_tells_of_no_single_person(typed, expected, verdict):
    outcome = judge_goal("persons", 50, typed)

    assert (outcome.result, outcome.value, outcome.whole, outcome.verdict) == (expected, None, None, verdict)


def test_rule_goal_what_is_missed_or_unjudged_needs_a_comment():
    assert "inte är uppnått" in goals.describe_missing_input(judge_goal("yes", None, "Nej"))
    assert "behöver ett resultat" in goals.describe_missing_input(judge_goal("yes", None))
    assert not goals.describe_missing_input(judge_goal("yes", None, "Nej", comment="Flyttat."))
    assert not goals.describe_missing_input(judge_goal("persons", 50, "1 av 2 svarande"))


def test_the_scorecard_has_a_word_and_a_shape_for_each_goal_and_says_why():
    outcomes = (judge_goal("yes", None, "Ja", comment="Bra."), judge_goal("number", 4, "3", comment="Flyttat."))

    (chapter,) = chapters.build_scorecard([Area("Tomt", "", ()), Area("Samverkan", "", outcomes)], 2024)

    summary, table, comments = chapter.parts
    assert summary == "1 av 2 mål är uppnått."
    assert [(row.cells[-1].text, row.cells[-1].mark) for row in table.rows[1:]] == [
        ("Uppnått", "done"),
        ("Inte uppnått", "rejected"),
    ]
    assert comments == "- **Målet:** Flyttat."


# The eleven measures of 2020. Staff, board and steering groups are printed in per cent only.
MEASURES_2020 = [
    ("persons", Pair(415, 499)),
    ("seats", Pair(80, 20)),
    ("seats", Pair(60, 40)),
    ("seats", Pair(40, 60)),
    ("persons", Pair(20, 26)),
    ("persons", Pair(18, 16)),
    *(("difference", Pair(women, men, 44, 37)) for women, men in ((33, 30), (38, 31), (37, 26), (43, 37), (35, 28))),
]


def test_rule_even_the_gender_index_of_2020_is_91():
    comparisons = [gender_index.compare_genders("Mått", source, pair, 5) for source, pair in MEASURES_2020]

    assert gender_index.compute_index(comparisons) == Reading("91 (10 av 11 mått)", 91)
    assert [n for n, comparison in enumerate(comparisons) if not comparison.even] == [1]
    assert plain(comparisons[0].women) == "415 av 914 personer (45 %)"
    assert comparisons[9].women == "Fler än 39 av 44 svarande"  # 43 of 44 tells of one woman


@pytest.mark.parametrize(
    ("source", "pair", "women", "even"),
    [
        ("seats", Pair(39, 61), "39 av 100 personer (39 %)", False),
        ("seats", Pair(2, 1), "2 av 3 personer (67 %)", False),
        ("seats", Pair(121, 79), "121 av 200 personer (61 %)", False),
        ("asked:1.ongoing", Pair(13, 12, 16, 12), "13 av 16 svarande (81 %)", True),
        ("work", Pair(3, 4, hidden=True), "dolt", None),
        ("work", Pair(1, 6, hidden=True), "dolt", None),
        ("seats", Pair(0, 0), "–", None),
        ("seats", None, "–", None),
        ("difference", Pair(80, 60, 100, 100), "80 av 100 svarande (80 %)", True),
        ("difference", Pair(59, 80, 100, 100), "59 av 100 svarande (59 %)", False),
        ("difference", Pair(8, 2, 20, 3), "dolt", None),
        ("persons", Pair(20, 2), "dolt", False),
        ("work", Pair(10, 9, hidden=True), "dolt", True),
        ("work", Pair(1, 0), "dolt", None),
    ],
)
def test_rule_even_at_its_limits(source, pair, women, even):
    comparison = gender_index.compare_genders("Mått", source, pair, 5)

    assert (plain(comparison.women), comparison.even) == (women, even)
    assert bool(gender_index.build_gender_table([comparison]).remark) is (even is None)
    assert (gender_index.compute_index([comparison]).value is None) is (even is None)


def test_typed_gender_numbers_are_whole():
    both = {"women": 3, "men": 2, "women_whole": 9}

    assert gender_index.parse_entered_pair("seats", both) == Pair(3, 2)
    assert gender_index.parse_entered_pair("participants", both) is gender_index.parse_entered_pair("seats", {}) is None
    assert get_error_code(gender_index.parse_entered_pair, "difference", both) == "social.no_counts"
    assert get_error_code(gender_index.parse_entered_pair, "difference", both | {"men_whole": 1}) == "social.over_whole"


# 2020 by platform, women and men: participants, new; to work (with extratjänst), studies, other
# lasting (with those without capacity for work), health, other.
REASONS = ("work", "studies", "other_lasting", "health", "other")
YEAR_2020 = {
    "Ungdomstorget": [(131, 113), (38, 39), (12, 5), (7, 4), (9, 6), (5, 4), (3, 1)],
    "Vuxentorget": [(185, 249), (57, 65), (3, 9), (4, 3), (5, 5), (2, 5), (3, 1)],
    "Nordmaling": [(19, 34), (12, 20), (2, 4), (2, 2), (3, 8), (1, 0), (2, 2)],
    "Vännäs": [(38, 40), (20, 15), (1, 2), (3, 3), (3, 4), (6, 3), (1, 8)],
    "Bjurholm": [(8, 7), (5, 6), (1, 0), (0, 0), (0, 0), (0, 0), (0, 0)],
    "Vindeln": [(14, 19), (8, 10), (0, 4), (1, 2), (3, 3), (0, 0), (4, 2)],
    "Robertsfors": [(20, 37), (10, 22), (8, 9), (1, 2), (3, 4), (1, 2), (0, 4)],
}


def build_participant_tables(platforms, least):
    def counts(rows):
        for column, whom in enumerate((Gender.WOMEN, Gender.MEN)):
            total, new, *ended = (row[column] for row in rows)
            measures = [(Measure.CARRIED, total - new, ""), (Measure.NEW, new, "")]
            measures += [(Measure.ENDED, n, key) for key, n in zip(REASONS, ended, strict=True)]
            for measure, n, key in measures:
                yield FigureCount(measure, date(2020, 1, 1), date(2020, 12, 31), n, whom, key)

    reported = {n: list(counts(rows)) for n, rows in enumerate(platforms.values())}
    year_participants = aggregate_participants(
        reported, merge_with_default_choices([]), year=2020, min_group_size=least
    )
    tables = year_participants.tables(dict(enumerate(platforms)))
    return year_participants, {row.label: [c.text for c in row.cells] for table in tables for row in table.rows}


def test_the_tables_of_2020_add_up_since_no_total_is_typed():
    year_participants, rows = build_participant_tables(YEAR_2020, 5)

    assert rows["Deltagare under året"] == ["415", "499", "914"]
    assert rows["varav nya"] == ["150", "177", "327"]
    assert rows["Avslutade"] == ["99", "111", "210"]
    assert rows["varav annat"] == ["13", "18", "31"]  # the platforms' printed totals give 36
    assert plain(year_participants.readings()["lasting"].words) == "150 av 210 avslutade (71 %)"
    assert year_participants.pair("studies") == Pair(18, 16)
    _, alone = build_participant_tables({"Ungdomstorget": YEAR_2020["Ungdomstorget"]}, 0)
    assert alone["varav annat"] == ["3", "1", "4"]  # printed as 3, 1 and 9
    assert alone["Avslutade"] == ["36", "20", "56"]


def test_rule_small_single_woman_who_ended_in_bjurholm_is_hidden():
    _, rows = build_participant_tables(YEAR_2020, 5)
    year_participants, alone = build_participant_tables({"Bjurholm": YEAR_2020["Bjurholm"]}, 5)

    assert rows["Bjurholm"][3:] == alone["Bjurholm"][3:] == ["dolt", "dolt"]
    assert alone["Avslutade"][0] == "dolt"
    assert "varav till arbete" not in alone
    assert year_participants.readings()["work"] == goals.TOO_FEW


_ENDED = st.lists(st.tuples(st.integers(0, 9), st.integers(0, 9)), min_size=5, max_size=5)


@given(_ENDED)
def test_rule_small_no_row_lets_a_hidden_number_be_worked_out(ended):
    _, rows = build_participant_tables({"Insats": [(60, 60), (30, 30), *ended]}, 5)

    for label, cells in rows.items():
        assert not {"1", "2", "3", "4"} & set(cells)
        assert label in {"Insats", "Totalt"} or cells.count("dolt") != 1
