"""No small group can be read, or worked out from what is shown (rule SMALL)."""

from dataclasses import replace
from itertools import product

from hypothesis import given
from hypothesis import strategies as st

from app.funding.figures.domain.measures import GENDERS, Gender
from app.reporting.indicators.domain.entries import FigureEntry
from app.reporting.indicators.domain.key_figures import Share
from app.reporting.indicators.domain.report import Report
from app.reporting.indicators.domain.results import aggregate_results
from app.reporting.indicators.domain.small_numbers import Origin, find_hidden_margins
from app.reporting.surveys.domain import catalogue
from app.reporting.surveys.domain.counts import Answered, Counted
from app.reporting.surveys.domain.survey import SurveyState

A, B, C = map(Origin, "ABC")
WOMEN, MEN, NOT_STATED = GENDERS


def test_rule_small_the_neighbour_that_would_reveal_a_group_is_hidden_with_it():
    grid = {(A, WOMEN): 43, (A, MEN): 20, (A, NOT_STATED): 4}
    assert find_hidden_margins(grid, 10) == {MEN, NOT_STATED}
    assert find_hidden_margins(grid, 4) == set()


def test_rule_small_an_initiative_less_the_women_is_never_one_man():
    assert find_hidden_margins({(A, WOMEN): 12, (A, MEN): 1, (B, MEN): 14}, 10) == {A, B}
    assert find_hidden_margins({(A, WOMEN): 12, (B, MEN): 14}, 10) == set()


@given(st.lists(st.sampled_from([0, 0, 0, 1, 2, 4, 9, 12, 30]), min_size=9, max_size=9))
def test_rule_small_no_sum_or_difference_of_what_is_shown_is_a_small_group(answers):
    grid = dict(zip(product((A, B, C), GENDERS), answers, strict=True))
    gone = find_hidden_margins(grid, 10)
    visible = [margin for margin in (Gender.ALL, *GENDERS, A, B, C) if margin not in gone]

    for signs in product((-1, 0, 1), repeat=len(visible)):
        weight = dict(zip(visible, signs, strict=True))
        touched = sum(n for cell, n in grid.items() if sum(weight.get(margin, 0) for margin in (*cell, Gender.ALL)))
        assert touched == 0 or touched >= 10
    assert find_hidden_margins(grid, 3) <= gone


def survey(number, **links):
    """Each link has women only: how many forms, and how many answered each of two questions."""
    questions = catalogue.QUESTIONS[:2]
    answered = tuple(
        Answered(
            "ongoing",
            None,
            name,
            None,
            {
                "women": {"sheets": [sheets]}
                | {question.key: [0] * 5 + [n] for question, n in zip(questions, answers, strict=True)}
            },
        )
        for name, (sheets, *answers) in links.items()
    )
    return Counted(number, 2024, "", SurveyState.CLOSED, catalogue.GROUPS, questions, answered)


def test_rule_small_the_same_rows_are_hidden_under_all_of_a_groups_questions():
    year_results = aggregate_results(
        2024, surveys=[survey(1, A=(25, 25, 20), B=(24, 24, 24), C=(1, 1, 0))], min_group_size=10
    )

    assert [figure.initiatives for figure in year_results.answered] == [
        {"A": Share(n, n), "B": None, "C": None} for n in (25, 20)
    ]


def test_rule_small_a_second_survey_cannot_be_read_as_the_difference_from_the_first():
    first = survey(1, A=(27, 27, 27), B=(20, 20, 20))
    before = aggregate_results(2024, surveys=[first], min_group_size=10).answered[0]

    few = aggregate_results(2024, surveys=[first, survey(2, A=(1, 1, 1))], min_group_size=10)
    many = aggregate_results(2024, surveys=[first, survey(2, A=(1, 1, 1), B=(12, 12, 12))], min_group_size=10)

    assert (few.answered[0].genders, few.answered[0].initiatives) == (before.genders, before.initiatives)
    assert "räknas inte in" in Report(few, few).chapter("1").parts[1].remark
    assert "räknas inte in" in Report(few, few).overview()[0].parts[0]
    assert many.answered[0].share == Share(60, 60)
    assert many.answered[0].initiatives == {"A": None, "B": None}


def test_rule_small_the_register_study_counts_persons():
    shares = [
        aggregate_results(2024, own_entries=[FigureEntry("11", part, 41)], min_group_size=10, fewest_persons=5)
        .answered[0]
        .share
        for part in (3, 5, 38)
    ]
    assert shares == [None, Share(5, 41), None]


def test_rule_small_too_few_answers_are_told_in_words_in_the_place_of_charts():
    own_question = replace(catalogue.QUESTIONS[0], key="own.1", indicator=None)
    reworded = replace(catalogue.QUESTIONS[1], text="Bestämmer du?")
    few = survey(1, A=(4, 4, 4))
    unused = Answered("ongoing", None, "B", None, {})
    counts = {"women": few.links[0].counts["women"] | {own_question.key: [4, 0, 0, 0, 0, 0]}}
    links = (replace(few.links[0], counts=counts), unused)
    year_results = aggregate_results(
        2024, surveys=[replace(few, questions=(own_question, reworded), links=links)], min_group_size=10
    )
    report = Report(year_results, aggregate_results(2023, min_group_size=10))

    summary, _, charts = report.overview()

    assert "2 frågor har för få svar" in summary.parts[0]
    assert charts.parts == ("Deltagare, pågående: för få svar för att visas, eller svar som röjer var och en.",)
    assert report.chapter("egna").parts[1].endswith("För få svar, eller svar som röjer var och en.")
    assert "inte den nationella" in report.chapter("2").parts[1].remark
