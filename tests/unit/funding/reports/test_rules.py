"""What a report is refused for, and what is hidden."""

from dataclasses import replace
from datetime import date

import pytest

from app.funding.agreements.domain.terms import GrantedLine
from app.funding.figures.domain.goals import (
    JudgedGoal,
    describe_counted_time,
    describe_goals_reached,
    meets_target,
    parse_result,
    recompute_goal,
)
from app.funding.figures.domain.measures import BreakdownChoice, Listing, merge_with_default_choices
from app.funding.figures.domain.small_groups import hide_small_groups
from app.funding.reports.domain.error_messages import SENTENCES
from app.funding.reports.domain.periods import Period, ReportState, validate_extension
from app.funding.reports.domain.questions import Sheet, check_report, iter_money_warnings
from app.funding.reports.domain.results import compute_participant_results
from app.kernel.core.errors import DomainError

SPRING = Period(1, date(2024, 1, 1), date(2024, 6, 30), date(2024, 8, 15), final=False)
USUAL = merge_with_default_choices(())


def build_sheet(answers, **overrides):
    all_answers = {"happened": "Mycket.", "new-women": 0, **answers}
    return replace(Sheet(SPRING, True, USUAL, answers=all_answers), **overrides)


def list_error_messages(report_sheet):
    return [SENTENCES[fault.code].format_map(fault.details) for fault in check_report(report_sheet)]


def women(new=0, work=0, health=0):
    return {
        "new-women": new,
        "from-af": new,
        "ended-women": work + health,
        "why-work-women": work,
        "why-health-women": health,
    }


@pytest.mark.parametrize(
    ("measures", "expected"),
    [
        (["", "things"], "Resultaten är räknade från 1 maj 2023, inte bara för 2024."),
        (["work"], "Resultaten är räknade från 1 januari 2024."),
        (
            ["work", ""],
            (
                "Resultaten är räknade från 1 maj 2023, inte bara för 2024. "
                "De som bygger på deltagartabellen är räknade från 1 januari 2024."
            ),
        ),
    ],
)
def test_goals_say_from_when_they_are_counted(measures, expected):
    goals = [JudgedGoal("", "", "", measure, "", None, None, None, "") for measure in measures]

    sentences = describe_counted_time(goals, 2024, starts_on=date(2023, 5, 1), reported_from=date(2024, 1, 1))

    assert " ".join(sentences.split()) == expected


def test_rule_flow_nobody_ends_who_was_not_there():
    earlier = [build_sheet({**women(5, 1), "carried-women": 2, "carried-men": 9}).counts]
    assert list_error_messages(build_sheet(women(1, 7), earlier=earlier)) == []
    assert list_error_messages(build_sheet({**women(1, 8), "carried-women": 50}, earlier=earlier)) == [
        "Kvinnor: 8 har avslutats, men bara 7 har deltagit under perioden."
    ]


def test_rule_flow_a_correction_leaves_enough_for_each_later_report():
    later = [build_sheet(women(0, 5)).counts, build_sheet(women(20)).counts]
    assert list_error_messages(build_sheet(women(5), later=later)) == []
    assert "senare rapporter redovisar 2 fler avslutade" in list_error_messages(build_sheet(women(3), later=later))[0]


def test_rule_ends_reasons_add_up_for_each_gender():
    assert list_error_messages(build_sheet({**women(5, 2), "ended-women": 3, "why-work-men": 1})) == [
        ("Kvinnor: avslutade är 3, men summan av orsakerna är 2. Det saknas 1. Använd Okänd om ni inte vet."),
        "Män: avslutade är 0, men summan av orsakerna är 1. Det är 1 för många.",
    ]


def test_a_breakdown_that_has_ended_is_asked_for_only_where_it_is_answered():
    choices = merge_with_default_choices([BreakdownChoice("work", Listing.REASON, "Arbete", last_year=2023)])
    assert "why-work-men" not in build_sheet(women(1), choices=choices).questions
    assert "why-work-men" in build_sheet(women(1, 1), choices=choices).questions


@pytest.mark.parametrize(
    ("text", "read"),
    [
        ("28 av 92 avslutade.", "28 av 92 avslutade (30 %)"),
        ("1 st av 8 svar", "1 av 8 svar (13 %)"),
        ("600 av 1 200 besök", "600 av 1 200 besök (50 %)"),
        ("0 av 0 svar", "0 av 0 svar"),
        ("1 av 2 män, 3 av 4 kvinnor", "1 av 2 män, 3 av 4 kvinnor"),
        ("28 av 92 avslutade (30,4 %)", "28 av 92 avslutade (30 %)"),
        ("70 % (14 av 20 svar)", "14 av 20 svar (70 %)"),
        ("3/20 svar", "3 av 20 svar (15 %)"),
        ("31 %", "goal.per_cent"),
        ("28 av 92 avslutade (31 procent)", "goal.per_cent"),
        ("28 av 92", "goal.no_whole"),
        ("93 av 92 svar", "goal.over_whole"),
    ],
)
def test_rule_share_per_cent_is_counted_from_a_named_whole(text, read):
    assert (parse_result(text).fault or " ".join(parse_result(text).words.split())) == read


@pytest.mark.parametrize(
    ("target", "result", "met"),
    [
        ("40 %", "2 av 5 svar", True),
        ("40 procent mår bättre", "2 av 18 svar", False),
        ("Högst 85", "85", True),
        ("högst 85", "86", False),
        ("40 %", "50", None),
        ("4 per år", "5", None),
        ("10", "ja", None),
    ],
)
def test_a_plain_target_is_compared_with_the_result(target, result, met):
    assert meets_target(target, parse_result(result)) is met


def test_rule_goal_each_has_a_result_a_miss_a_comment_and_none_stays_open():
    goals = [{"goal": "Fler i arbete", "target": "40 %"}]
    [key] = build_sheet({}, agreed_goals=goals).goals

    def build_goal_sheet(period=SPRING, **goal_answers):
        answers = {f"{key}-{name}": value for name, value in goal_answers.items()}
        return build_sheet(women(20, 2, 16) | answers, agreed_goals=goals, period=period)

    def codes(**goal_answers):
        return [fault.code for fault in check_report(build_goal_sheet(**goal_answers))]

    assert codes() == ["goal.no_result", "goal.no_verdict"]
    assert codes(result="11 %", verdict="missed") == ["goal.per_cent", "goal.no_comment"]
    assert codes(measure="work", verdict="reached") == ["goal.disagrees"]
    assert codes(measure="work", verdict="missed", comment="Längre väg.") == codes(verdict="open") == []
    assert "goal.no_verdict" in codes(period=replace(SPRING, final=True), verdict="open")
    again = recompute_goal(
        build_goal_sheet(measure="work", verdict="missed").outcome(key), build_sheet(women(20, 3, 15)).counts, USUAL
    )
    assert (again.value, again.verdict) == (3, "missed")
    assert build_goal_sheet(measure="participants").result(key).words == "20 deltagare"
    assert (
        describe_goals_reached([build_goal_sheet(verdict="open").outcome(key)])
        == "0 av 1 uppnådda, 1 återstår att bedöma"
    )


def test_money_that_was_used_stays_when_its_line_is_moved():
    granted = [GrantedLine("Lokal", 2024, 500_00), GrantedLine("Lokal", 2025, 500_00)]
    [name] = build_sheet({}, granted=granted).lines
    first = build_sheet({name: 300_00, "forecast": 299_00}, granted=granted)
    assert [fault.code for fault in check_report(first)] == ["report.forecast"]
    assert name in build_sheet({}, sent=first.counts).lines
    over, lower = iter_money_warnings(build_sheet({name: 200_00}, earlier=[first.counts]))
    assert "200\xa0kr mer än beviljat" in over
    assert "lägre än förra rapportens 300" in lower
    assert first.carry_over_answers(first.answers, date(2024, 6, 30)) == {}
    assert first.carry_over_answers(first.answers, date(2024, 12, 31)) == {name: 300_00}


@pytest.mark.parametrize(
    ("parts", "expected"),
    [
        ((5, 0, 20), (5, 0, 20, 25)),
        ((4, 9, 20), (None, None, 20, 33)),
        ((3, 3, 20), (None, None, 20, 26)),
        ((1, 1, 20), (None, None, None, 22)),
        ((2, 0, 0), (None, 0, 0, None)),
    ],
)
def test_rule_small_hides_the_group_and_what_would_reveal_it(parts, expected):
    cells = dict(enumerate((*parts, sum(parts))))
    assert tuple(hide_small_groups(cells, [(3, [0, 1, 2])], 5).values()) == expected


def test_rule_small_neither_the_total_nor_the_rest_gives_anybody_away():
    counts = {1: build_sheet(women(40, 2, 16)).counts, 2: build_sheet(women(40, 10, 10)).counts}
    masked = compute_participant_results(counts, USUAL, least=5)
    assert [line["to_work"] for line in (*masked.lines.values(), masked.whole)] == [None, None, 12]
    all_but_one = compute_participant_results({1: build_sheet(women(40, 12, 1)).counts}, USUAL, least=5)
    assert (all_but_one.whole["ended"], all_but_one.whole["to_work"]) == (13, None)
    assert not all_but_one.reasons
    assert "arbete" not in all_but_one.summary()


def test_rule_small_a_nought_does_not_tell_how_it_went_for_a_few():
    counts = {1: build_sheet(women(40, 0, 2)).counts, 2: build_sheet(women(40, 10, 10)).counts}
    masked = compute_participant_results(counts, USUAL, least=5)
    assert [line["to_work"] for line in (*masked.lines.values(), masked.whole)] == [None, None, 10]


def test_rule_small_the_sentences_say_no_more_than_the_table():
    assert compute_participant_results({1: build_sheet(women(2)).counts}, USUAL, least=5).summary() == ""
    one_man = compute_participant_results({1: build_sheet(women(20) | {"new-men": 1}).counts}, USUAL, least=5)
    assert one_man.summary() == "Rapporterna omfattar 21 deltagare."


def test_only_a_report_that_is_owed_gets_a_later_deadline():
    day, today = date(2024, 9, 1), date(2024, 8, 1)

    assert validate_extension(replace(SPRING, state=ReportState.RETURNED), day, today) == day
    with pytest.raises(DomainError, match=r"report\.closed"):
        validate_extension(replace(SPRING, state=ReportState.ACCEPTED), day, today)


def test_the_agreed_sums_are_those_of_the_lines_so_far_and_of_the_forecasts_year():
    granted = [GrantedLine("Lokal", 2024, 500), GrantedLine("Personal", 2024, 30), GrantedLine("Lokal", 2025, 7)]
    spring = build_sheet({}, granted=granted)
    autumn = replace(spring, period=replace(SPRING, ends_on=date(2024, 12, 31)))

    assert (spring.agreed_ore, spring.forecast_year_ore) == (530, 530)
    assert (autumn.agreed_ore, autumn.forecast_year_ore) == (530, 7)
